/* contract/state.h -- the ledger's complete state at one height.
 *
 * Parties, ports, pads, live reservations, recent transactions and nodes are in
 * one arena of fixed capacity: nothing is allocated later. A reservation that
 * has ended leaves the state; its history is in the blocks.
 */
#ifndef PERCH_CONTRACT_STATE_H
#define PERCH_CONTRACT_STATE_H

#include "base/arena.h"
#include "base/table.h"
#include "contract/flags.h"
#include "contract/genesis.h"
#include "contract/policy/expression.h"
#include "contract/policy/local_time.h"
#include "gen/contract.h"
#include "ledger/block.h"

/* States of a reservation. run/docs/explanation/reservations.md explains them
 * and their changes. */
enum reservation_state {
	RESERVATION_NONE,
	RESERVATION_HELD,
	RESERVATION_CONFIRMED,
	RESERVATION_CLEARED,
	RESERVATION_OCCUPIED,
	RESERVATION_OVERSTAY,
	RESERVATION_CONTINGENT,
	RESERVATION_WAITLISTED,
	RESERVATION_RELEASED,
	RESERVATION_CANCELLED,
	RESERVATION_EXPIRED,
	RESERVATION_NO_SHOW,
	RESERVATION_PREEMPTED,
	RESERVATION_REVOKED,
};

enum { MOVEMENT_ANY, MOVEMENT_DEPARTURE, MOVEMENT_ARRIVAL };

/* A commitment that begins with this many zero bytes is a public label. */
enum { LABEL_ZEROS = 4 };

/* How long a report lasts that a pad is unusable. */
enum { UNUSABLE_MS = 10 * 60 * 1000 };

enum party_role {
	ROLE_NONE,
	ROLE_OPERATOR,
	ROLE_CONTROLLER,
	ROLE_AUTHORITY,
	ROLE_OBSERVER,
	ROLE_NODE,
};

/* The role of a key in its party (record_key.role). contract.cddl lists the
 * roles that may sign each operation. */
enum device_role {
	DEVICE_REMOVED,
	DEVICE_MANAGE,
	DEVICE_BOOK,
	DEVICE_FLY,
	DEVICE_CONTROL,
	DEVICE_REPLACED, /* no device, but an earlier key of the party itself */
	/* Signs as DEVICE_CONTROL. Only this role gets the port's lease. */
	DEVICE_WIRED,
};

/* How many aircraft one party can register. The state has room for as many of
 * each party, so nobody can take the room of others. */
enum { AIRCRAFT_MAX = RECORD_REGISTERED_AIRCRAFT_MAX }; /* 256 */

/* Capacities of a state: its address space, and the highest limits that its
 * network can have (limits.h). All nodes of a network use the same ones. */
struct state_limits {
	uint32_t ports_max;
	uint32_t parties_max, operators_max; /* all roles, and one of them */
	uint32_t nodes_max;
	uint32_t reservations_max;    /* live or waitlisted reservations */
	uint32_t group_max, port_max; /* live ones of a pad group, of a port */
	uint32_t replay_cache_max;    /* executed txs that have not expired */
};

extern const struct state_limits state_limits_default; /* for real nodes */
extern const struct state_limits state_limits_small;   /* for tests */

/* The protocol version that the ledger follows, and the planned next one
 * with the height at which it starts (next 0: none is planned). */
struct protocol {
	uint8_t version, next;
	uint64_t height;
};

/* An epoch is the time in which one engine makes the blocks. */
struct epoch {
	uint8_t engine; /* such as CHAIN_RAFT */
	uint64_t since; /* last block of the epoch before; 0: there was none */
};

/* A planned change of the engine (`set_engine`). */
struct engine_plan {
	uint8_t engine;
	uint64_t height; /* last block of the present engine; 0: no plan */
};

struct state; /* opaque; stored in the caller's arena */

size_t state_bytes(const struct state_limits *limits);
/* Create the state of height 0 in the arena. `limits` is copied. ERR_FULL: they
 * are below the genesis's. ERR_CONFIG: it names a port, pad or key twice. */
MUST_CHECK enum err state_init(struct state **out, struct arena *arena,
	const struct state_limits *limits, const struct genesis *genesis);

/* Set which engine makes the first blocks: its number in messages, 0 if this is
 * not called. The number is no part of the state root, but operations may
 * depend on it. */
void state_set_chain(struct state *state, uint8_t chain);

struct arena *state_arena(const struct state *state);
/* Return the height, the block time and the state root after the last block. */
uint64_t state_height(const struct state *state);
time_ms state_time(const struct state *state);
struct hash state_root(struct state *state);

/* Return the earliest block time at which time alone changes a reservation, or
 * INT64_MAX. */
time_ms state_deadline(const struct state *state);
/* Return when a leader must propose a block even if it is empty, or INT64_MAX:
 * at the next deadline, every few seconds before it, and until a planned change
 * has begun (outage.c). */
time_ms state_block_due(const struct state *state);
/* Return the time that the next block's must exceed: that of the last block, or
 * an earlier one after `set_time`. */
time_ms state_time_floor(const struct state *state);

/* Return the latest protocol version that this release supports. */
uint8_t protocol_supported(void);
struct protocol state_protocol(const struct state *state);
/* Return the protocol version that a release needs for a block of this height,
 * if the planned version and the voters stay as they are. */
uint8_t state_protocol_at(const struct state *state, uint64_t height);
/* Return the protocol version that a node supports; 0: not reported. */
uint8_t state_node_protocol(const struct state *state, const struct key *key);
/* Return how much the vote of a node counts (`set_weight`): 1 at first. */
uint32_t state_node_weight(const struct state *state, const struct key *key);
/* True if this voter would lose its weight for signing twice. Too few voters
 * may be left for that. */
bool state_can_slash(const struct state *state, const struct key *key);

/* Return the epoch of the next block. It depends only on the state after the
 * newest block: if that is the last block before a planned change, and the
 * change takes place, this is the new epoch already. */
struct epoch state_epoch(const struct state *state);
struct engine_plan state_engine_plan(const struct state *state);
/* Return the engines that a node has reported (`signal_engines`): the sum of
 * 2^n for the number n of each; 0: not reported. */
uint8_t state_node_engines(const struct state *state, const struct key *key);

/* ---- queries; texts in a record borrow from the state ---- */
bool state_reservation(const struct state *state, const struct id *id,
	struct record_reservation *out);
/* Write the next reservation, live or waiting, to `out`, in no order; false
 * after the last one. `cursor` starts at 0. */
bool state_reservation_next(const struct state *state, uint32_t *cursor,
	struct record_reservation *out);
/* Find the party for which a key signs at the state's time: the key is its own,
 * which `out` has, or that of a valid device (keys.h). */
bool state_party(const struct state *state, const struct key *key,
	struct record_party *out);
uint32_t state_party_count(const struct state *state);
/* Parties are numbered in order of registration: [0, state_party_count). */
struct key state_party_key(const struct state *state, uint32_t number);
/* Like state_party, for the party's number. */
bool state_party_number(
	const struct state *state, const struct key *key, uint32_t *out);
/* Return the party that an aircraft belongs to: the one that registered it, or
 * else one that has a live reservation for it. False: there is none. */
bool state_aircraft_party(const struct state *state, struct view serial,
	struct record_party *out, bool *registered);

/* Return the class and mass of an aircraft. False: nobody has described it. */
bool state_aircraft_description(const struct state *state, struct view serial,
	struct record_description *out);

/* True if this party may reserve for the aircraft: it is its owner or its
 * hirer, or the aircraft is nobody's. */
bool state_aircraft_is_usable(
	const struct state *state, struct view serial, const struct key *key);
/* Write the next live reservation for an aircraft to `out`, in no order; false
 * after the last one. `cursor` starts at 0. */
bool state_aircraft_booking_next(const struct state *state, struct view serial,
	uint64_t *cursor, struct record_reservation *out);
/* Write the aircraft that a party has registered, and their loans. */
void state_registered(const struct state *state, const struct key *key,
	struct record_registered *out);
bool state_node(const struct state *state, const struct key *key,
	struct record_node *out);
/* Queries count ports in order of name: [0, state_port_count). */
size_t state_port_count(const struct state *state);
void state_port_at(
	const struct state *state, size_t index, struct record_port *out);
/* False: this port has no location. */
bool state_location_at(
	const struct state *state, size_t index, struct record_location *out);
bool state_port_find(
	const struct state *state, struct view name, size_t *index);
/* Find a port's number, in order of registration. Unlike its position in order
 * of name, the number never changes. */
bool state_port_number(
	const struct state *state, struct view name, uint32_t *out);
size_t state_node_count(const struct state *state);
void state_node_at(
	const struct state *state, size_t index, struct record_node *out);
/* Write the next reservation of a port's timetable to `out`; false at its end.
 * The timetable has the live reservations that end after `from`, or whose
 * aircraft is on the pad or in the air, in order of (start, pad). `cursor`
 * starts at 0. */
bool state_timetable_next(const struct state *state, size_t port, time_ms from,
	uint64_t *cursor, struct record_reservation *out);
/* Return a cursor that skips reservations that have ended at `from`. */
uint64_t state_timetable_seek(
	const struct state *state, size_t port, time_ms from);
/* Return a cursor that skips reservations that start before `start`. */
uint64_t state_timetable_cursor(time_ms start);
/* Like state_timetable_next, for the live reservations that start at `from` or
 * later, in the group of the port's pad with this index. */
bool state_group_next(const struct state *state, size_t port, size_t pad,
	time_ms from, uint64_t *cursor, struct record_reservation *out);
size_t state_live_count(const struct state *state);

/* True if this key may send transactions: that of a party, of a valid device or
 * of a node. */
bool state_may_send(const struct state *state, const struct key *wallet);
/* True if this wallet's share of the executed transactions is full, so that no
 * block can have another one until some have expired. All keys of a party have
 * one share. `waiting`: number of its transactions that wait already. */
bool state_share_is_used(
	const struct state *state, const struct key *wallet, uint32_t waiting);
/* How many executed transactions the state stores, and who sent most. */
struct replay_cache_use {
	uint32_t count, max;
	uint32_t most_count;
	struct key most;
};
struct replay_cache_use state_replay_cache_use(const struct state *state);

/* True if the transaction (wallet, id) was executed recently. The state stores
 * a transaction until its `valid_until` is past, and a little longer. */
bool state_executed_tx(const struct state *state, const struct key *wallet,
	const struct id *id, struct record_executed_tx *out);

/* Write the proof that a port's record belongs to the state root: all of the
 * message `proof` (gen/request.h) but the block's header and signature. `port`
 * is its position in order of name. Writes the encoded record to `record`. */
struct proof;
void state_proof(struct state *state, size_t port, struct proof *out,
	uint8_t record[RECORD_PORT_BYTES_MAX]);

/* ---- whole snapshots in memory; snapshot.h does the same in steps ---- */
/* Return an upper bound for the size of a snapshot of this state. */
size_t state_save_bytes(const struct state *state);
/* Write a snapshot to `out`, which has state_save_bytes. Returns the size. */
size_t state_save(const struct state *state, uint8_t *out);
/* Replace the state by a snapshot, and drop the undo journal. ERR_ROOT: the
 * snapshot has another root. ERR_ENCODING, ERR_VERSION, ERR_FULL. On an error
 * the state is that of the genesis: the caller starts over or stops. */
MUST_CHECK enum err state_load(struct state *state,
	const struct genesis *genesis, struct view bytes,
	const struct hash *root);

#endif
