/* contract/state/layout.h -- memory layout of a state; for shared/contract
 * only.
 *
 * Structs here are compact and of fixed size. The records of contract.cddl are
 * made from them for hashing, queries and snapshots. Call arena_touch before
 * any change, so that it can be rolled back. No result may depend on a table's
 * indexes, because they differ on a node that started from a snapshot. Only the
 * indexes of ports and parties are equal on all nodes: these are their numbers,
 * in order of registration.
 */
#ifndef PERCH_CONTRACT_STATE_LAYOUT_H
#define PERCH_CONTRACT_STATE_LAYOUT_H

#include "base/check.h"
#include "contract/contract.h"
#include "contract/keys.h"
#include "contract/state/entries.h"
#include "contract/state/pad_entries.h"
#include "contract/state/tree.h"
#include "contract/work.h"
#include "gen/snapshot.h"

enum {
	PADS_MAX = RECORD_PORT_PADS_MAX,
	/* Executed transactions are in slots, by the time of their expiry. */
	REPLAY_SLOTS = 256,
	REPLAY_SLOT_MS = 2000,
	/* A block drops up to so many expired transactions. It adds fewer. */
	REPLAY_DROPS_MAX = 512,
	WAITING_MAX = 8,  /* waitlisted reservations per pad group, at most */
	EFFORT_MAX = 512, /* limit of expensive steps per block */
};

/* Pads that share one approach. Their live reservations are in order of start,
 * and no two start together. They do not overlap, so they are in order of end
 * as well, except for irregular ones (timetable.h). */
struct group {
	struct name name;
	uint32_t root; /* offset in state->group_nodes, unless count is 0 */
	uint32_t count;
	uint32_t cleared; /* the reservation with a clearance, or TABLE_NONE */
	uint32_t irregular;
	uint32_t waiting_count;
	uint32_t waiting[WAITING_MAX]; /* waiting list, in order of service */
};

struct port {
	struct name name;
	struct key controller;
	time_ms lead, before, after, duration, hold, no_show;
	bool is_located, has_policy;
	uint32_t latitude, longitude; /* as in record_location */
	uint32_t live;        /* the set of its live reservations (live.h) */
	uint32_t next_number; /* restriction.h */
	uint8_t pad_count, group_count;
	uint8_t version;      /* as in record_port */
	struct pad *pads;     /* port_pool.h; set_port can move them */
	struct group *groups; /* likewise */
	struct pad_restrictions *restrictions; /* one for each pad */
	struct policy *policy; /* policy_layout.h; valid if has_policy */
	struct profile profile;
};

/* booking/unpaired_leg.h explains these. */
enum unpaired_leg_kind {
	UNPAIRED_DEPARTURE, /* the aircraft left at `time`, and had no landing
			     */
	UNPAIRED_LANDING, /* its landing that starts at `time` was taken away */
	UNPAIRED_MOVE, /* its landing left a usable pad at `time` (landing.h) */
	UNPAIRED_KINDS,
};
enum { UNPAIRED_LEGS_MAX = RECORD_LOOSE_ENDS_DEPARTURES_MAX };

struct unpaired_legs {
	uint32_t count;
	struct unpaired_leg {
		struct name aircraft;
		time_ms time;
	} items[UNPAIRED_LEGS_MAX]; /* the oldest first */
};

struct party {
	struct key key;
	struct name name;
	uint8_t role;
	bool up;
	uint8_t tier;
	uint32_t quota, live, emergencies;
	uint32_t waiting;  /* one of its waitlisted ones, or TABLE_NONE */
	uint32_t aircraft; /* the first one that it registered, or TABLE_NONE */
	/* Index of its first list in state->unpaired_legs, or TABLE_NONE until
	 * it has needed one. */
	uint32_t unpaired_legs;
	uint32_t keys; /* the oldest one in state->keys, or TABLE_NONE */
	uint32_t calendar;
	struct profile profile;
};

/* Executed transactions whose validity ends in the same interval of
 * REPLAY_SLOT_MS. tip = H(... H(base || first) ... || last), so that the state
 * root covers every entry and the first ones can be dropped. */
struct replay_slot {
	struct hash base, tip;
	uint32_t first, last, count;
};

/* A pad and a time on it. */
struct window {
	uint32_t port; /* index in state->ports */
	uint8_t pad;
	time_ms start, end;
};

struct state {
	struct arena *arena;
	size_t arena_from; /* offset of this state in the arena */
	struct state_limits limits;
	struct record_limits network_limits; /* never above `limits` */
	struct hash network;
	uint32_t max_faulty; /* Byzantine voters that the network tolerates */
	uint8_t chain;       /* number of the first engine */
	uint64_t height;
	time_ms time;

	uint32_t port_count;
	struct port *ports;            /* by number */
	struct table port_names;       /* its indexes are the numbers */
	struct table controllers;      /* the keys that control a port */
	struct port_order *port_order; /* see port.c */
	uint8_t *port_pool;            /* port_pool.h */
	size_t port_pool_used;
	struct pad_restrictions *restrictions; /* room for each pad's */
	struct tree ports_tree;
	struct tree locations_tree;
	uint32_t policy_count; /* number of ports that have a policy */
	struct tree policies_tree;

	struct table parties;
	struct table keys; /* their other keys (account.h) */
	uint32_t operator_count;
	struct tree parties_tree;
	struct tree fleets_tree;     /* each party's aircraft and account */
	struct record_rekeys rekeys; /* rekey.h */
	uint32_t keys_version; /* grows when a key changes; never rolled back */
	/* For each group of parties: keys_version at its last change. */
	uint32_t group_versions[KEY_GROUPS];
	struct unpaired_legs
		*unpaired_legs; /* UNPAIRED_KINDS lists for a party */
	uint32_t unpaired_legs_used;
	struct table registrations; /* aircraft (aircraft.h) */
	uint32_t described_count;   /* registrations with a class and a mass */

	uint32_t node_count;
	struct contract_node *nodes; /* the network's nodes, sorted by key */
	struct hash nodes_hash;
	struct protocol protocol;
	struct epoch epoch; /* since 0: the first, of the engine `chain` */
	struct engine_plan engine_plan;
	struct ledger_outage outage;
	struct record_tolerance tolerance; /* booking/tolerance.h */
	struct record_restores restores;   /* booking/restore.h */
	/* Number of the authority's keys that must sign (0 means 1), and the
	 * operations that wait for more signatures, oldest first. */
	uint32_t approvals_needed;
	uint32_t approval_count;
	struct approval approvals[APPROVALS_WAITING_MAX];

	struct table reservations;
	struct table commitments, terms_pieces, tariffs;
	struct stored_terms *terms; /* one for each entry of `reservations` */
	struct table aircraft;
	uint8_t *group_nodes;
	uint32_t group_nodes_used; /* bytes; those after them were never used */
	/* By `is_small`: the first free node, or TABLE_NONE. */
	uint32_t group_node_free[2];
	struct deadline *deadlines; /* one for each entry of `reservations` */
	uint32_t heaps[HEAPS];      /* their roots, or TABLE_NONE */

	/* live.h explains these. */
	struct tree live_tree; /* the hash of each port's set */
	struct hash *leaves;   /* one for each entry of `reservations` */
	struct live_branch *branches;
	uint32_t branches_used; /* those from this one on were never used */
	uint32_t branch_free;   /* the first free one as a set, or TABLE_NONE */

	struct tree waiting_tree; /* hashes of the ports' waiting lists */
	uint32_t waiting_count;
	uint32_t effort; /* expensive steps in this block, up to EFFORT_MAX */
	bool is_behind;  /* this block has left effects of time (overdue.h) */
	uint64_t undo;   /* charges of this block (undo.h) */
	uint32_t rehash_cost; /* this block's (rehash.c) */
	uint32_t walked;      /* the aircraft that `work` has counted last */
	uint32_t lines;    /* statement lines in this block, up to DUES_MAX */
	size_t rules_work; /* booking_request.h; no rollback restores it */
	size_t work;       /* all other work of this transaction (work.h) */
	/* Ports with windows freed since waiting lists were served. */
	uint32_t freed_count;
	struct freed *freed; /* a port is there once at most */
	uint32_t *freed_at;  /* for each port, where `freed` may have it */

	struct table replay_cache;
	struct table senders;
	/* Expired entries were removed up to this time / REPLAY_SLOT_MS. */
	uint64_t replay_swept;
	struct replay_slot replay_slots[REPLAY_SLOTS];
	struct tree replay_tree;

	struct changes *changes; /* changes.h; NULL: no snapshot is begun */
};

/* Count work of the present transaction. The counter is no part of the ledger,
 * so code that only reads the state counts, too. */
static inline void work_add(const struct state *state, size_t steps)
{
	((struct state *)state)->work += steps;
}
static inline struct view name_view(const struct name *name)
{
	return view_of(name->text, name->size);
}

static inline void set_u32(struct state *state, uint32_t *at, uint32_t value)
{
	arena_touch(state->arena, at, sizeof(*at));
	*at = value;
}

/* Return the reservation at a valid index. Unlike table_at, this does not check
 * that the entry is live, which would cost a cache miss in each search step.
 * Every search comes here, so this is where its work is counted. */
static inline struct reservation *reservation_at(
	const struct state *state, uint32_t index)
{
	CHECK(index < state->reservations.used_max);
	work_add(state, WORK_VISIT);
	return (struct reservation *)(void *)state->reservations.records +
	       index;
}

/* Return the index of a reservation that lies in the state. */
static inline uint32_t reservation_index(
	const struct state *state, const struct reservation *self)
{
	size_t offset =
		(uintptr_t)self - (uintptr_t)state->reservations.records;

	CHECK(offset / sizeof(*self) < state->reservations.used_max);
	return (uint32_t)(offset / sizeof(*self));
}

static inline bool cause_is_by(const struct cause *cause, uint32_t party)
{
	return cause->kind != 0 && cause->signer == party;
}

#endif
