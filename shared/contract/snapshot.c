/* contract/snapshot.c -- saves a state as bytes, and loads it.
 *
 * The bytes are canonical: a state has one snapshot, even if its tables grew in
 * another order. A loaded snapshot is not trusted before its state root is the
 * expected one. Until then, false content can waste time but do no other harm.
 */
#include <string.h>

#include "base/check.h"
#include "contract/booking/loose_end.h"
#include "contract/booking/pause.h"
#include "contract/booking/reservation.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/governance/weight.h"
#include "contract/policy/policy.h"
#include "contract/policy/record.h"
#include "contract/prices/terms.h"
#include "contract/replay_cache.h"
#include "contract/state/aircraft.h"
#include "contract/state/fill.h"
#include "contract/state/location.h"
#include "contract/state/name.h"
#include "contract/state/node.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/record.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "gen/snapshot.h"

enum {
	SNAPSHOT_FORMAT = 13,
	SIZE_BYTES = 2,
};

/* ---- saving a snapshot ---- */

static size_t policies_bytes(const struct state *state)
{
	return (size_t)state->policy_count *
	       (2 * SIZE_BYTES + POLICY_RECORD_BYTES_MAX +
		       RECORD_USAGE_BYTES_MAX);
}

size_t state_save_bytes(const struct state *state)
{
	return SIZE_BYTES + SNAPSHOT_HEAD_BYTES_MAX +
	       state->port_count * (SIZE_BYTES + RECORD_PORT_BYTES_MAX) +
	       state->parties.count * (SIZE_BYTES + RECORD_PARTY_BYTES_MAX) +
	       state->node_count * (SIZE_BYTES + RECORD_NODE_BYTES_MAX) +
	       SIZE_BYTES + RECORD_PROTOCOL_BYTES_MAX + SIZE_BYTES +
	       RECORD_APPROVALS_BYTES_MAX + SIZE_BYTES +
	       RECORD_LOCATIONS_BYTES_MAX + SIZE_BYTES +
	       RECORD_WEIGHTS_BYTES_MAX + SIZE_BYTES +
	       RECORD_ENGINES_BYTES_MAX + SIZE_BYTES + RECORD_PAUSE_BYTES_MAX +
	       SIZE_BYTES + RECORD_LIMITS_BYTES_MAX +
	       state->parties.count * 3 * SIZE_BYTES + registered_bytes(state) +
	       loose_ends_bytes(state) + SIZE_BYTES +
	       SNAPSHOT_POLICIES_BYTES_MAX + policies_bytes(state) +
	       state->reservations.count *
		       (SIZE_BYTES + RECORD_RESERVATION_BYTES_MAX) +
	       REPLAY_SLOTS * (SIZE_BYTES + SNAPSHOT_SLOT_BYTES_MAX) +
	       state->replay_cache.count *
		       (SIZE_BYTES + RECORD_EXECUTED_TX_BYTES_MAX);
}

/* Write the size of a record at `at`, in front of the record itself. Returns
 * the position of the next record. */
static uint8_t *close_record(uint8_t *at, size_t size)
{
	CHECK(size > 0);
	at[0] = (uint8_t)(size >> 8);
	at[1] = (uint8_t)size;
	return at + SIZE_BYTES + size;
}

/* Encode a record of type `rule` at `at`. Returns the position of the next one.
 * There is room: see state_save_bytes. */
#define SAVE(rule, at, record)                                                 \
	close_record(at, rule##_encode(at + SIZE_BYTES, UINT16_MAX, record))

static uint8_t *save_port(
	const struct state *state, const struct port *port, uint8_t *at)
{
	struct record_reservation record;

	for (size_t i = 0; i < LIVE_BUCKETS; i++) {
		uint32_t index = port->buckets[i];

		while (index != TABLE_NONE) {
			const struct reservation *live =
				reservation_at(state, index);
			record_of_reservation(state, live, &record);
			at = SAVE(record_reservation, at, &record);
			index = live->bucket_next;
		}
	}
	return at;
}

static uint8_t *save_waiting(
	const struct state *state, const struct port *port, uint8_t *at)
{
	struct record_reservation record;

	for (size_t i = 0; i < port->group_count; i++) {
		const struct group *group = &port->groups[i];

		for (uint32_t k = 0; k < group->waiting_count; k++) {
			record_of_reservation(state,
				reservation_at(state, group->waiting[k]),
				&record);
			at = SAVE(record_reservation, at, &record);
		}
	}
	return at;
}

static uint8_t *save_registered(const struct state *state, uint8_t *at)
{
	for (uint32_t i = 0; i < state->parties.count; i++) {
		struct record_registered record;
		struct record_loose_ends loose_ends;

		record_of_registered(state, i, &record);
		record_of_loose_ends(state, i, &loose_ends);
		at = SAVE(record_registered, at, &record);
		at = SAVE(record_loose_ends, at, &loose_ends);
	}
	return at;
}

static uint8_t *save_policies(const struct state *state, uint8_t *at)
{
	struct snapshot_policies head = {state->policy_count};

	for (uint32_t i = 0; i < state->parties.count; i++) {
		struct record_described record;
		record_of_described(state, i, &record);
		at = SAVE(record_described, at, &record);
	}

	at = SAVE(snapshot_policies, at, &head);
	for (uint32_t i = 0; i < state->port_count; i++) {
		struct policy_record record;
		struct record_usage usage;
		if (!record_of_policy(state, i, &record))
			continue;

		record_of_usage(state, &state->ports[i].policy->usage, &usage);
		at = SAVE(policy_record, at, &record);
		at = SAVE(record_usage, at, &usage);
	}
	return at;
}

static uint8_t *save_replay_cache(const struct state *state, uint8_t *at)
{
	for (size_t i = 0; i < REPLAY_SLOTS; i++) {
		const struct replay_slot *slot = &state->replay_slots[i];
		struct snapshot_slot head = {
			.place = i,
			.base = slot->base,
			.count = slot->count,
		};
		uint32_t index = slot->first;

		if (slot->count == 0)
			continue;
		at = SAVE(snapshot_slot, at, &head);
		for (uint32_t k = 0; k < slot->count; k++) {
			const struct executed_tx *executed =
				table_at(&state->replay_cache, index);
			struct record_executed_tx record;

			record_of_executed_tx(state, executed, &record);
			at = SAVE(record_executed_tx, at, &record);
			index = executed->next;
		}
	}
	return at;
}

static uint64_t slots_in_use(const struct state *state)
{
	uint64_t count = 0;

	for (size_t i = 0; i < REPLAY_SLOTS; i++)
		count += state->replay_slots[i].count > 0;
	return count;
}

static uint8_t *save_fixed(const struct state *state, uint8_t *at)
{
	for (uint32_t i = 0; i < state->port_count; i++) {
		struct record_port record;
		record_of_port(&state->ports[i], &record);
		at = SAVE(record_port, at, &record);
	}

	for (uint32_t i = 0; i < state->parties.count; i++) {
		struct record_party record;
		record_of_party(state_party_at(state, i), &record);
		at = SAVE(record_party, at, &record);
	}

	for (uint32_t i = 0; i < state->node_count; i++) {
		struct record_node record;
		record_of_node(&state->nodes[i], &record);
		at = SAVE(record_node, at, &record);
	}
	return at;
}

/* Save the records of which a state has exactly one. */
static uint8_t *save_singles(const struct state *state, uint8_t *at)
{
	struct record_protocol protocol;
	struct record_approvals approvals;
	struct record_locations locations;
	struct record_weights weights;
	struct record_engines engines;
	struct record_pause pause;
	struct record_limits limits;

	record_of_protocol(state, &protocol);
	record_of_approvals(state, &approvals);
	record_of_locations(state, &locations);
	record_of_weights(state, &weights);
	record_of_engines(state, &engines);
	record_of_pause(state, &pause);
	record_of_limits(state, &limits);

	at = SAVE(record_protocol, at, &protocol);
	at = SAVE(record_approvals, at, &approvals);
	at = SAVE(record_locations, at, &locations);
	at = SAVE(record_weights, at, &weights);
	at = SAVE(record_engines, at, &engines);
	at = SAVE(record_pause, at, &pause);
	return SAVE(record_limits, at, &limits);
}

size_t state_save(const struct state *state, uint8_t *out)
{
	struct snapshot_head head = {
		.version = SNAPSHOT_FORMAT,
		.height = state->height,
		.time = (uint64_t)state->time,
		.swept = state->replay_swept,
		.ports = state->port_count,
		.parties = state->parties.count,
		.nodes = state->node_count,
		.reservations =
			state->reservations.count - state->waiting_count,
		.waiting = state->waiting_count,
		.slots = slots_in_use(state),
	};

	uint8_t *at = SAVE(snapshot_head, out, &head);
	at = save_fixed(state, at);
	at = save_singles(state, at);
	at = save_registered(state, at);
	at = save_policies(state, at);

	for (uint32_t i = 0; i < state->port_count; i++)
		at = save_port(state, port_ranked(state, i), at);
	for (uint32_t i = 0; i < state->port_count; i++)
		at = save_waiting(state, port_ranked(state, i), at);
	return (size_t)(save_replay_cache(state, at) - out);
}

/* ---- loading a snapshot ---- */

/* Return the bytes of the next record; empty: there is none. */
static struct view next_record(struct view *rest)
{
	struct view none = view_of(NULL, 0);

	if (rest->size < SIZE_BYTES)
		return none;
	size_t size = (size_t)rest->data[0] << 8 | rest->data[1];
	if (size > rest->size - SIZE_BYTES)
		return none;
	struct view record = view_of(rest->data + SIZE_BYTES, size);
	rest->data += SIZE_BYTES + size;
	rest->size -= SIZE_BYTES + size;
	return record;
}

/* Decode the next record, of type `rule`. */
#define LOAD(rule, rest, record) rule##_decode(record, next_record(rest))

/* Load the ports and the parties by number, then the nodes in order of key. */
static enum err load_fixed(struct state *state,
	const struct snapshot_head *head, struct view *rest)
{
	enum err err = ERR_OK;

	for (uint64_t i = 0; err == ERR_OK && i < head->ports; i++) {
		struct record_port record;
		err = LOAD(record_port, rest, &record);
		if (err == ERR_OK)
			err = state_add_port(state, &record);
	}

	for (uint64_t i = 0; err == ERR_OK && i < head->parties; i++) {
		struct record_party record;
		err = LOAD(record_party, rest, &record);
		if (err == ERR_OK)
			err = state_add_party(state, &record);
	}

	for (uint64_t i = 0; err == ERR_OK && i < head->nodes; i++) {
		struct record_node record;
		err = LOAD(record_node, rest, &record);
		if (err == ERR_OK)
			err = state_add_node(state, &record);
		if (err == ERR_OK &&
			!key_equal(&state->nodes[i].key, &record.key))
			err = ERR_ENCODING;
	}
	return err;
}

/* Load the records of which a state has exactly one. */
static enum err load_singles(struct state *state, struct view *rest)
{
	struct record_protocol protocol;
	struct record_approvals approvals;
	struct record_locations locations;
	struct record_weights weights;
	struct record_engines engines;
	struct record_pause pause;
	struct record_limits limits;

	enum err err = LOAD(record_protocol, rest, &protocol);
	if (err == ERR_OK)
		err = LOAD(record_approvals, rest, &approvals);
	if (err == ERR_OK)
		err = LOAD(record_locations, rest, &locations);
	if (err == ERR_OK)
		err = LOAD(record_weights, rest, &weights);
	if (err == ERR_OK)
		err = LOAD(record_engines, rest, &engines);
	if (err == ERR_OK)
		err = LOAD(record_pause, rest, &pause);
	if (err == ERR_OK)
		err = LOAD(record_limits, rest, &limits);

	if (err == ERR_OK)
		err = state_add_protocol(state, &protocol);
	if (err == ERR_OK)
		err = state_add_approvals(state, &approvals);
	if (err == ERR_OK)
		err = state_add_locations(state, &locations);
	if (err == ERR_OK)
		err = state_add_weights(state, &weights);
	if (err == ERR_OK)
		err = state_add_engines(state, &engines);
	if (err == ERR_OK)
		err = state_set_limits(state, &limits);
	if (err == ERR_OK)
		state_add_pause(state, &pause);
	return err;
}

static enum err load_registered(struct state *state, struct view *rest)
{
	enum err err = ERR_OK;

	for (uint32_t i = 0; err == ERR_OK && i < state->parties.count; i++) {
		uint32_t party = i;
		struct record_registered record;
		struct record_loose_ends loose_ends;

		err = LOAD(record_registered, rest, &record);
		if (err == ERR_OK)
			err = state_add_registered(state, party, &record);
		if (err == ERR_OK)
			err = LOAD(record_loose_ends, rest, &loose_ends);
		if (err == ERR_OK)
			state_set_loose_ends(state, party, &loose_ends);
	}
	return err;
}

static enum err load_policies(struct state *state, struct view *rest)
{
	struct snapshot_policies head;
	enum err err = ERR_OK;

	for (uint32_t i = 0; err == ERR_OK && i < state->parties.count; i++) {
		struct record_described record;
		err = LOAD(record_described, rest, &record);
		if (err == ERR_OK)
			err = state_add_described(state, i, &record);
	}

	if (err == ERR_OK)
		err = LOAD(snapshot_policies, rest, &head);
	for (uint64_t i = 0; err == ERR_OK && i < head.count; i++) {
		struct policy_record record;
		struct record_usage usage;
		err = LOAD(policy_record, rest, &record);
		if (err == ERR_OK)
			err = LOAD(record_usage, rest, &usage);
		if (err == ERR_OK)
			err = state_add_policy(state, &record, &usage);
	}
	return err;
}

static bool load_alternate(const struct state *state,
	const struct record_reservation *record, struct reservation *draft)
{
	struct window alternate;

	draft->alternate_port = TABLE_NONE;
	if (record->alternate_port.size == 0)
		return record->alternate_pad.size == 0;
	if (window_find_pad(state, record->alternate_port,
		    record->alternate_pad, &alternate) != REFUSAL_GRANTED)
		return false;
	draft->alternate_port = alternate.port;
	draft->alternate_pad = alternate.pad;
	return true;
}

static bool is_live(uint64_t state)
{
	return state >= RESERVATION_HELD && state <= RESERVATION_CONTINGENT;
}

/* False for a reservation that the contract never makes. It could break other
 * code before the state root is compared. */
static bool is_possible(
	const struct state *state, const struct reservation *draft)
{
	const struct group *group = group_of(state, draft->port, draft->pad);

	if (draft->state == RESERVATION_WAITLISTED)
		return group->waiting_count < WAITING_MAX;
	return is_live(draft->state) && (draft->state != RESERVATION_CLEARED ||
						group->cleared == TABLE_NONE);
}

static enum err load_reservation(struct state *state,
	const struct record_reservation *record, bool waiting)
{
	uint32_t party = table_find(&state->parties, &record->operator_key);
	struct reservation draft = {
		.id = record->id,
		.state = (uint8_t)record->state,
		.movement = (uint8_t)record->movement,
		.party = party,
		.version = (uint32_t)record->version,
		.start = (time_ms)record->start,
		.end = (time_ms)record->end,
		.height = record->height,
		.paired = record->pair.size > 0,
		.place = (uint32_t)record->place,
		.until = (time_ms)record->until,
		.nonce = record->nonce,
		.asked = (time_ms)record->asked,
		.tier = (uint8_t)record->tier,
		.flags = (uint8_t)record->flags,
	};
	struct window where;

	if (party == TABLE_NONE ||
		waiting != (record->state == RESERVATION_WAITLISTED) ||
		window_find_pad(state, record->port, record->pad, &where) !=
			REFUSAL_GRANTED ||
		(draft.paired && record->pair.size != ID_SIZE) ||
		!load_alternate(state, record, &draft) ||
		(record->commitment.size != 0 &&
			record->commitment.size != HASH_SIZE) ||
		reservation_find(state, &draft.id) != TABLE_NONE)
		return ERR_ENCODING;
	draft.port = where.port;
	draft.pad = where.pad;
	if (!is_possible(state, &draft))
		return ERR_ENCODING;
	if (waiting ? state->reservations.count >=
				state->limits.reservations_max
		    : !reservation_has_room(state, draft.port, draft.pad))
		return ERR_FULL;
	if (draft.paired)
		memcpy(&draft.pair, record->pair.data, ID_SIZE);
	uint32_t index = reservation_insert(
		state, &draft, record->aircraft, record->commitment);
	if (record->terms_count > 0)
		terms_store(state, index, record->terms);
	return ERR_OK;
}

/* True if the records are in order of port, then id. */
static bool in_order(const struct record_reservation *before,
	const struct record_reservation *after)
{
	int order = view_order(before->port, after->port);

	return order < 0 ||
	       (order == 0 && memcmp(&before->id, &after->id, ID_SIZE) < 0);
}

static enum err load_list(
	struct state *state, uint64_t count, bool waiting, struct view *rest)
{
	struct record_reservation record, before;

	for (uint64_t i = 0; i < count; i++) {
		enum err err = LOAD(record_reservation, rest, &record);

		if (err == ERR_OK && i > 0 && !waiting &&
			!in_order(&before, &record))
			err = ERR_ENCODING;
		if (err == ERR_OK)
			err = load_reservation(state, &record, waiting);
		if (err != ERR_OK)
			return err;
		before = record;
	}
	return ERR_OK;
}

static enum err load_slot(
	struct state *state, uint64_t from, struct view *rest, uint64_t *place)
{
	struct snapshot_slot head;
	struct record_executed_tx record;

	enum err err = LOAD(snapshot_slot, rest, &head);
	if (err != ERR_OK)
		return err;
	if (head.place < from || head.count == 0)
		return ERR_ENCODING;
	struct replay_slot *slot = &state->replay_slots[head.place];
	slot->base = head.base;
	slot->tip = head.base;
	for (uint64_t i = 0; i < head.count; i++) {
		err = LOAD(record_executed_tx, rest, &record);
		if (err != ERR_OK)
			return err;
		if (record.valid_until / REPLAY_SLOT_MS % REPLAY_SLOTS !=
				head.place ||
			replay_cache_find(state, &record.wallet, &record.id) !=
				NULL)
			return ERR_ENCODING;
		if (!replay_cache_put(state, &record))
			return ERR_FULL;
	}
	*place = head.place;
	return ERR_OK;
}

/* Check that each party's record has the right count of live reservations. */
static enum err check_live(const struct state *state, struct view rest)
{
	struct snapshot_head head;
	struct record_port port;
	struct record_party record;
	enum err err = LOAD(snapshot_head, &rest, &head);

	for (uint64_t i = 0; err == ERR_OK && i < head.ports; i++)
		err = LOAD(record_port, &rest, &port);
	for (uint64_t i = 0; err == ERR_OK && i < head.parties; i++) {
		err = LOAD(record_party, &rest, &record);
		uint32_t index = (uint32_t)i;

		if (err == ERR_OK &&
			record.live != state_party_at(state, index)->live)
			err = ERR_ENCODING;
	}
	return err;
}

static enum err load(struct state *state, struct view bytes)
{
	struct view rest = bytes;
	struct snapshot_head head;
	uint64_t from = 0, place = 0;

	enum err err = LOAD(snapshot_head, &rest, &head);
	if (err != ERR_OK)
		return err;
	if (head.version != SNAPSHOT_FORMAT)
		return ERR_VERSION;
	state->height = head.height;
	state->time = (time_ms)head.time;
	state->replay_swept = head.swept;
	err = load_fixed(state, &head, &rest);
	if (err == ERR_OK)
		err = load_singles(state, &rest);
	if (err == ERR_OK)
		err = load_registered(state, &rest);
	if (err == ERR_OK)
		err = load_policies(state, &rest);
	if (err != ERR_OK)
		return err;
	state->nodes_hash = nodes_hash(state);
	err = load_list(state, head.reservations, false, &rest);
	if (err == ERR_OK)
		err = load_list(state, head.waiting, true, &rest);
	for (uint64_t i = 0; err == ERR_OK && i < head.slots; i++) {
		err = load_slot(state, from, &rest, &place);
		from = place + 1;
	}
	if (err == ERR_OK)
		err = check_live(state, bytes);
	if (err == ERR_OK && rest.size > 0)
		err = ERR_ENCODING;
	return err;
}

enum err state_load(struct state *state, const struct genesis *genesis,
	struct view bytes, const struct hash *root)
{
	state_clear(state);
	enum err err = load(state, bytes);
	if (err == ERR_OK) {
		struct hash loaded = state_root(state);
		err = hash_equal(&loaded, root) ? ERR_OK : ERR_ROOT;
	}
	if (err != ERR_OK) {
		enum err again = state_fill(state, genesis);
		CHECK(again == ERR_OK);
	}
	state_drop_undo(state);
	return err == ERR_CONFIG ? ERR_ENCODING : err;
}
