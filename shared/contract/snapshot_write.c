/* contract/snapshot_write.c -- writes a snapshot in steps.
 *
 * A walk saves the units of the state in order (state/changes.h). After each
 * block, the undo journal shows the state before that block once more, and the
 * units that the block has changed ahead of the walk are saved from there. No
 * earlier block has changed them, so they are as at the snapshot's height.
 *
 * A loader needs the parties and ports first, and in order. So until the walk
 * has passed them, the units that are saved early wait in two more buffers.
 */
#include "contract/snapshot.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/booking/outage.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/rule_changes.h"
#include "contract/governance/weight.h"
#include "contract/policy/policy.h"
#include "contract/policy/record.h"
#include "contract/state/account.h"
#include "contract/state/aircraft.h"
#include "contract/state/changes.h"
#include "contract/state/party.h"
#include "contract/state/profile.h"
#include "contract/state/record.h"
#include "contract/state/room.h"

enum {
	KIND_BYTES = 1, /* before each item */
	SIZE_BYTES = 2, /* before each record */

	PARTY_BYTES = KIND_BYTES + SIZE_BYTES + RECORD_PARTY_BYTES_MAX,
	PORT_BYTES = KIND_BYTES + 2 * SIZE_BYTES + RECORD_PORT_BYTES_MAX +
		     SNAPSHOT_LOCATION_BYTES_MAX,
	NETWORK_BYTES = KIND_BYTES + SIZE_BYTES + SNAPSHOT_NETWORK_BYTES_MAX +
			64 * (SIZE_BYTES + RECORD_NODE_BYTES_MAX) +
			9 * SIZE_BYTES + RECORD_RESTORES_BYTES_MAX +
			RECORD_LIMITS_BYTES_MAX + RECORD_TOLERANCE_BYTES_MAX +
			RECORD_REKEYS_BYTES_MAX + RECORD_PROTOCOL_BYTES_MAX +
			RECORD_APPROVALS_BYTES_MAX + RECORD_WEIGHTS_BYTES_MAX +
			RECORD_ENGINES_BYTES_MAX + RECORD_PAUSE_BYTES_MAX,
	FLEET_HEAD_BYTES =
		KIND_BYTES + 4 * SIZE_BYTES + SNAPSHOT_FLEET_BYTES_MAX,
	FLEET_BYTES = FLEET_HEAD_BYTES + RECORD_REGISTERED_BYTES_MAX +
		      RECORD_DESCRIBED_BYTES_MAX + RECORD_LOOSE_ENDS_BYTES_MAX,
	POLICY_BYTES = KIND_BYTES + 2 * SIZE_BYTES + POLICY_RECORD_BYTES_MAX +
		       RECORD_USAGE_BYTES_MAX,
	OWNER_BYTES = KIND_BYTES + 2 * SIZE_BYTES + SNAPSHOT_OWNER_BYTES_MAX,
	PROFILE_BYTES = OWNER_BYTES + RECORD_PROFILE_BYTES_MAX,
	ACCOUNT_BYTES = OWNER_BYTES + RECORD_ACCOUNT_BYTES_MAX,
	ACCOUNT_HEAD_BYTES =
		ACCOUNT_BYTES - RECORD_ACCOUNT_KEYS_MAX * RECORD_KEY_BYTES_MAX,
	MOVES_BYTES = OWNER_BYTES + RECORD_MOVES_BYTES_MAX,
	RESERVATION_BYTES =
		KIND_BYTES + SIZE_BYTES + RECORD_RESERVATION_BYTES_MAX,
	EXECUTED_BYTES = KIND_BYTES + SIZE_BYTES + RECORD_EXECUTED_TX_BYTES_MAX,

	UNIT_BYTES_MAX = SNAPSHOT_ITEM_BYTES_MAX,
	BUFFER_BYTES_MAX = 64 << 20,
};
_Static_assert(
	PORT_BYTES <= UINT16_MAX && NETWORK_BYTES <= UNIT_BYTES_MAX &&
		FLEET_BYTES + ACCOUNT_BYTES + MOVES_BYTES <= UNIT_BYTES_MAX &&
		POLICY_BYTES + PROFILE_BYTES <= UNIT_BYTES_MAX &&
		REPLAY_DROPS_MAX * EXECUTED_BYTES <= UNIT_BYTES_MAX,
	"a loader gets each item in one piece");

struct buffer {
	uint8_t *bytes;
	size_t size, max;
};

struct snapshot_writer {
	struct changes changes; /* first: state->changes leads to the writer */
	struct state *state;
	enum snapshot_status status;
	uint64_t height;
	/* The transactions of each slot that are not saved yet. */
	struct slot_rest {
		uint32_t first, count;
	} slots[REPLAY_SLOTS];

	struct buffer out;
	struct buffer kept;  /* early parties and ports, each after its size */
	uint32_t *kept_at;   /* for each of these units: its place in `kept` */
	struct buffer later; /* other early items; they follow the last port */
};

/* ---- the items ---- */

/* Write the size of a record at `at`, in front of the record itself. Returns
 * the position of the next record. */
static uint8_t *close_record(uint8_t *at, size_t size)
{
	CHECK(size > 0);
	at[0] = (uint8_t)(size >> 8);
	at[1] = (uint8_t)size;
	return at + SIZE_BYTES + size;
}

/* Encode a record of type `rule` at `at`, where there is room for it. Returns
 * the position of the next one. */
#define SAVE(rule, at, record)                                                 \
	close_record(at, rule##_encode(at + SIZE_BYTES, UINT16_MAX, record))

static uint8_t *save_head(const struct state *state, uint8_t *at)
{
	struct snapshot_head head = {
		.version = SNAPSHOT_FORMAT,
		.height = state->height,
		.time = (uint64_t)state->time,
		.swept = state->replay_swept,
	};

	return SAVE(snapshot_head, at, &head);
}

static uint8_t *save_party(
	const struct state *state, uint32_t party, uint8_t *at)
{
	struct record_party record;

	record_of_party(state_party_at(state, party), &record);
	record.live = 0; /* a loader counts them */
	*at++ = UNIT_PARTY;
	return SAVE(record_party, at, &record);
}

static uint8_t *save_port(const struct state *state, uint32_t port, uint8_t *at)
{
	const struct port *self = &state->ports[port];
	struct snapshot_location location = {
		self->is_located, self->latitude, self->longitude};
	struct record_port record;

	record_of_port(self, &record);
	*at++ = UNIT_PORT;
	at = SAVE(record_port, at, &record);
	return SAVE(snapshot_location, at, &location);
}

/* Save the state's only record of type record_`name`. */
#define SAVE_ONE(name, state, at)                                              \
	do {                                                                   \
		struct record_##name record;                                   \
		record_of_##name(state, &record);                              \
		at = SAVE(record_##name, at, &record);                         \
	} while (0)

static uint8_t *save_network(const struct state *state, uint8_t *at)
{
	struct snapshot_network head = {.nodes = state->node_count};

	for (uint32_t i = 0; i < REPLAY_SLOTS; i++) {
		if (!hash_is_zero(&state->replay_slots[i].base))
			head.slots[head.slots_count++] = (struct snapshot_slot){
				i, state->replay_slots[i].base};
	}
	*at++ = UNIT_NETWORK;
	at = SAVE(snapshot_network, at, &head);

	for (uint32_t i = 0; i < state->node_count; i++) {
		struct record_node record;

		record_of_node(&state->nodes[i], &record);
		at = SAVE(record_node, at, &record);
	}

	SAVE_ONE(protocol, state, at);
	SAVE_ONE(approvals, state, at);
	SAVE_ONE(weights, state, at);
	SAVE_ONE(engines, state, at);
	SAVE_ONE(pause, state, at);
	SAVE_ONE(limits, state, at);
	at = SAVE(record_rekeys, at, &state->rekeys);
	at = SAVE(record_tolerance, at, &state->tolerance);
	if (!rule_active(state, RULE_RESTORES))
		return at;
	return SAVE(record_restores, at, &state->restores);
}

static uint8_t *save_fleet(
	const struct state *state, uint32_t party, uint8_t *at)
{
	struct snapshot_fleet head = {party};
	struct record_registered registered;
	struct record_described described;
	struct record_loose_ends unpaired;

	record_of_registered(state, party, &registered);
	record_of_described(state, party, &described);
	record_of_loose_ends(state, party, &unpaired);
	if (registered.aircraft_count == 0 && unpaired.departures_count == 0 &&
		unpaired.landings_count == 0)
		return at;
	for (size_t i = 0; i < registered.loans_count; i++)
		party_key_to_number(state, &registered.loans[i].hirer);

	*at++ = UNIT_FLEET;
	at = SAVE(snapshot_fleet, at, &head);
	at = SAVE(record_registered, at, &registered);
	at = SAVE(record_described, at, &described);
	return SAVE(record_loose_ends, at, &unpaired);
}

static uint8_t *save_account(
	const struct state *state, uint32_t party, uint8_t *at)
{
	struct snapshot_owner head = {party};
	struct record_account record;

	if (account_is_empty(state, party))
		return at;
	state_account(state, party, &record);
	*at++ = ITEM_ACCOUNT;
	at = SAVE(snapshot_owner, at, &head);
	return SAVE(record_account, at, &record);
}

static uint8_t *save_moves(
	const struct state *state, uint32_t party, uint8_t *at)
{
	struct snapshot_owner head = {party};
	struct record_moves record;

	record_of_moves(state, party, &record);
	if (record.moves_count == 0)
		return at;
	*at++ = ITEM_MOVES;
	at = SAVE(snapshot_owner, at, &head);
	return SAVE(record_moves, at, &record);
}

static uint8_t *save_port_profile(
	const struct state *state, uint32_t port, uint8_t *at)
{
	const struct profile *profile = &state->ports[port].profile;
	struct snapshot_owner head = {port};
	struct record_profile record = record_of_profile(profile);

	if (profile_is_empty(profile))
		return at;
	*at++ = ITEM_PORT_PROFILE;
	at = SAVE(snapshot_owner, at, &head);
	return SAVE(record_profile, at, &record);
}

static uint8_t *save_policy(
	const struct state *state, uint32_t port, uint8_t *at)
{
	struct policy_record record;
	struct record_usage usage;

	if (!record_of_policy(state, port, &record))
		return at;
	record_of_usage(state, &state->ports[port].policy->usage, &usage);
	for (size_t i = 0; i < usage.in_week_count; i++)
		party_key_to_number(state, &usage.in_week[i].party);

	*at++ = UNIT_POLICY;
	at = SAVE(policy_record, at, &record);
	return SAVE(record_usage, at, &usage);
}

static uint8_t *save_reservation(
	const struct state *state, uint32_t index, uint8_t *at)
{
	struct record_reservation record;

	if (!table_has(&state->reservations, index))
		return at;
	record_of_reservation(state, reservation_at(state, index), &record);
	party_key_to_number(state, &record.operator_key);
	*at++ = UNIT_RESERVATION;
	return SAVE(record_reservation, at, &record);
}

/* Save the next transactions of a slot: as many as one block can drop. */
static uint8_t *save_executed(
	const struct state *state, struct slot_rest *rest, uint8_t *at)
{
	for (size_t i = 0; i < REPLAY_DROPS_MAX && rest->count > 0; i++) {
		const struct executed_tx *executed =
			table_at(&state->replay_cache, rest->first);
		struct record_executed_tx record;

		record_of_executed_tx(state, executed, &record);
		*at++ = UNIT_SLOT;
		at = SAVE(record_executed_tx, at, &record);
		rest->first = executed->next;
		rest->count--;
	}
	return at;
}

static enum unit_kind kind_of(const struct changes *changes, uint32_t unit)
{
	enum unit_kind kind = UNIT_SLOT;

	while (unit < changes->first[kind])
		kind--;
	return kind;
}

/* Append a unit's items to a buffer that has room for them. */
static void save_unit(
	struct snapshot_writer *writer, uint32_t unit, struct buffer *to)
{
	const struct state *state = writer->state;
	enum unit_kind kind = kind_of(&writer->changes, unit);
	uint32_t index = unit - writer->changes.first[kind];
	uint8_t *at = to->bytes + to->size;

	switch (kind) {
	case UNIT_PARTY:
		at = save_party(state, index, at);
		break;
	case UNIT_PORT:
		at = save_port(state, index, at);
		break;
	case UNIT_NETWORK:
		at = save_network(state, at);
		break;
	case UNIT_FLEET:
		at = save_fleet(state, index, at);
		at = save_account(state, index, at);
		at = save_moves(state, index, at);
		break;
	case UNIT_POLICY:
		at = save_policy(state, index, at);
		at = save_port_profile(state, index, at);
		break;
	case UNIT_RESERVATION:
		at = save_reservation(state, index, at);
		break;
	case UNIT_SLOT:
		at = save_executed(state, &writer->slots[index], at);
		break;
	case UNIT_KINDS:
		CHECK(false);
	}
	to->size = (size_t)(at - to->bytes);
}

/* ---- the walk ---- */

static bool has_room(const struct buffer *buffer, size_t size)
{
	return size <= buffer->max - buffer->size;
}

static void append(struct buffer *to, const uint8_t *bytes, size_t size)
{
	memcpy(to->bytes + to->size, bytes, size);
	to->size += size;
}

static void walk_start(struct snapshot_writer *writer)
{
	const struct state *state = writer->state;
	struct changes *changes = &writer->changes;
	const uint32_t counts[UNIT_KINDS] = {
		[UNIT_PARTY] = state->parties.count,
		[UNIT_PORT] = state->port_count,
		[UNIT_NETWORK] = 1,
		[UNIT_FLEET] = state->parties.count,
		[UNIT_POLICY] = state->port_count,
		[UNIT_RESERVATION] = state->reservations.used_max,
		[UNIT_SLOT] = REPLAY_SLOTS,
	};

	for (size_t i = 0; i < UNIT_KINDS; i++)
		changes->first[i + 1] = changes->first[i] + counts[i];
	changes->next = changes->count = 0;
	for (size_t i = 0; i < REPLAY_SLOTS; i++)
		writer->slots[i] = (struct slot_rest){
			state->replay_slots[i].first,
			state->replay_slots[i].count,
		};

	uint8_t *out = writer->out.bytes;
	writer->out.size = (size_t)(save_head(state, out) - out);
	writer->kept.size = writer->later.size = 0;
	writer->height = state->height;
	writer->status = SNAPSHOT_WRITING;
}

/* Write the walk's next unit, as it was saved early, or as it is now. */
static void walk_next(struct snapshot_writer *writer)
{
	struct changes *changes = &writer->changes;
	uint32_t unit = changes->next, slots = changes->first[UNIT_SLOT];

	if (!changes_has(changes, unit)) {
		save_unit(writer, unit, &writer->out);
	} else if (unit < changes->first[UNIT_NETWORK]) {
		const uint8_t *at = writer->kept.bytes + writer->kept_at[unit];

		append(&writer->out, at + sizeof(uint32_t), little_get32(at));
	} else if (unit == changes->first[UNIT_NETWORK]) {
		append(&writer->out, writer->later.bytes, writer->later.size);
		writer->later.size = 0;
	}

	if (unit < slots || writer->slots[unit - slots].count == 0)
		changes->next++;
	if (changes->next == changes->first[UNIT_KINDS])
		writer->status = SNAPSHOT_COMPLETE;
}

/* ---- units that change ahead of the walk ---- */

static void fail(struct snapshot_writer *writer)
{
	snapshot_abandon(writer);
	writer->status = SNAPSHOT_FAILED;
}

/* False: there is no room for the unit. */
static bool save_early(struct snapshot_writer *writer, uint32_t unit)
{
	struct changes *changes = &writer->changes;
	uint32_t network = changes->first[UNIT_NETWORK];
	struct buffer *to = unit < network             ? &writer->kept
			    : changes->next <= network ? &writer->later
						       : &writer->out;
	size_t from = to->size;

	if (!has_room(to, sizeof(uint32_t) + UNIT_BYTES_MAX))
		return false;
	if (unit < network) {
		writer->kept_at[unit] = (uint32_t)from;
		to->size += sizeof(uint32_t);
	}
	save_unit(writer, unit, to);
	if (unit < network)
		little_put32(to->bytes + from,
			(uint32_t)(to->size - from - sizeof(uint32_t)));

	/* The next block can drop more transactions of a slot. */
	if (unit >= changes->first[UNIT_SLOT])
		changes->noted[unit / 8] &= (uint8_t) ~(1u << unit % 8);
	return true;
}

static void save_noted(struct snapshot_writer *writer)
{
	struct changes *changes = &writer->changes;

	for (uint32_t i = 0; i < changes->count; i++) {
		if (!save_early(writer, changes->unsaved[i]))
			writer->status = SNAPSHOT_FAILED;
	}
	changes->count = 0;
}

void snapshot_after_block(struct state *state, arena_mark before)
{
	struct snapshot_writer *writer = (void *)state->changes;

	if (writer == NULL || writer->changes.count == 0)
		return;
	if (!arena_can_rollback(state->arena, before)) {
		fail(writer);
		return;
	}

	struct arena_past past = arena_look_back(state->arena, before);
	save_noted(writer);
	arena_return(state->arena, past);
	if (writer->status == SNAPSHOT_FAILED)
		fail(writer);
}

void snapshot_after_revert(struct state *state)
{
	struct snapshot_writer *writer = (void *)state->changes;

	if (writer != NULL && state->height < writer->height)
		fail(writer);
}

/* ---- a writer ---- */

static size_t units_max(const struct state_limits *limits)
{
	return 2 * (size_t)limits->parties_max + 2 * limits->ports_max + 1 +
	       limits->reservations_max + REPLAY_SLOTS;
}

/* A buffer holds the old versions of all that many blocks change. */
static size_t buffer_bytes(const struct state_limits *limits)
{
	size_t size = 2 * SNAPSHOT_READ_MIN +
		      (size_t)limits->reservations_max * RESERVATION_BYTES / 2;

	return size < BUFFER_BYTES_MAX ? size : BUFFER_BYTES_MAX;
}

size_t snapshot_writer_bytes(const struct state_limits *limits)
{
	size_t kept = limits->parties_max + limits->ports_max;

	return sizeof(struct snapshot_writer) +
	       (units_max(limits) + kept) * sizeof(uint32_t) +
	       units_max(limits) / 8 + 1 + 3 * buffer_bytes(limits) +
	       UNIT_BYTES_MAX;
}

struct snapshot_writer *snapshot_writer_init(void *memory, struct state *state)
{
	const struct state_limits *limits = &state->limits;
	struct snapshot_writer *writer = memory;
	size_t size = buffer_bytes(limits);

	writer->state = state;
	writer->kept_at = (uint32_t *)(void *)(writer + 1);
	writer->changes.unsaved =
		writer->kept_at + limits->parties_max + limits->ports_max;
	writer->changes.noted =
		(uint8_t *)(writer->changes.unsaved + units_max(limits));

	uint8_t *at = writer->changes.noted + units_max(limits) / 8 + 1;
	writer->kept = (struct buffer){at, 0, size};
	writer->later = (struct buffer){at + size, 0, size};
	writer->out = (struct buffer){at + 2 * size, 0, size + UNIT_BYTES_MAX};
	return writer;
}

void snapshot_begin(struct snapshot_writer *writer)
{
	struct changes *changes = &writer->changes;

	walk_start(writer);
	memset(changes->noted, 0, changes->first[UNIT_KINDS] / 8 + 1);
	writer->state->changes = changes;

	/* Each block changes this unit. */
	changes_note(writer->state, UNIT_NETWORK, 0);
	save_noted(writer);
}

void snapshot_step(struct snapshot_writer *writer, size_t bytes)
{
	struct buffer *out = &writer->out;
	size_t from = out->size;

	if (snapshot_status(writer) != SNAPSHOT_WRITING)
		return;

	/* These are the notes of dry runs, and of invalid blocks. */
	save_noted(writer);
	if (writer->status == SNAPSHOT_FAILED)
		fail(writer);

	/* A unit without content takes time, too: it counts as a byte. */
	for (size_t units = 0;
		writer->status == SNAPSHOT_WRITING &&
		out->size - from + units < bytes &&
		has_room(out, writer->later.size + UNIT_BYTES_MAX);
		units++)
		walk_next(writer);
}

struct view snapshot_take(struct snapshot_writer *writer)
{
	struct view bytes = view_of(writer->out.bytes, writer->out.size);

	writer->out.size = 0;
	return bytes;
}

enum snapshot_status snapshot_status(const struct snapshot_writer *writer)
{
	/* state_clear has cut the link. */
	if (writer->status != SNAPSHOT_IDLE &&
		writer->state->changes != &writer->changes)
		return SNAPSHOT_FAILED;
	return writer->status;
}

void snapshot_abandon(struct snapshot_writer *writer)
{
	writer->state->changes = NULL;
	writer->status = SNAPSHOT_IDLE;
	writer->out.size = 0;
}

/* ---- a whole snapshot at once ---- */

size_t state_save_bytes(const struct state *state)
{
	return SIZE_BYTES + SNAPSHOT_HEAD_BYTES_MAX + NETWORK_BYTES +
	       (size_t)state->parties.count *
		       (PARTY_BYTES + FLEET_HEAD_BYTES + ACCOUNT_HEAD_BYTES +
			       OWNER_BYTES) +
	       (size_t)state->keys.count * RECORD_KEY_BYTES_MAX +
	       registered_bytes(state) + unpaired_legs_bytes(state) +
	       (size_t)state->port_count * (PORT_BYTES + PROFILE_BYTES) +
	       (size_t)state->policy_count * POLICY_BYTES +
	       (size_t)state->reservations.count * RESERVATION_BYTES +
	       (size_t)state->replay_cache.count * EXECUTED_BYTES;
}

size_t state_save(const struct state *state, uint8_t *out)
{
	/* This writer is not linked to the state, so it only reads. */
	struct snapshot_writer writer = {
		.state = (struct state *)state,
		.out.bytes = out,
	};

	walk_start(&writer);
	while (writer.status == SNAPSHOT_WRITING)
		walk_next(&writer);
	return writer.out.size;
}
