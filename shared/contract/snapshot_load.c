/* contract/snapshot_load.c -- loads a snapshot in steps.
 *
 * A snapshot is not trusted before its state root is the expected one. Until
 * then, false content can waste time but do no other harm.
 */
#include "contract/booking/tolerance.h"
#include "contract/snapshot.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/booking/outage.h"
#include "contract/booking/reservation.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/booking/restore.h"
#include "contract/governance/weight.h"
#include "contract/policy/policy.h"
#include "contract/policy/record.h"
#include "contract/prices/terms.h"
#include "contract/replay_cache.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/aircraft.h"
#include "contract/state/changes.h"
#include "contract/state/fill.h"
#include "contract/state/live_hash.h"
#include "contract/state/location.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/node.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/profile.h"
#include "contract/state/record.h"
#include "contract/state/rekey.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "gen/snapshot.h"

enum {
	SIZE_BYTES = 2,
	STEP_HASHES = 256, /* reservations; a step always finishes a port */
};

/* ---- the items ---- */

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

/* Replace a party's number by its key. */
static enum err put_key(const struct state *state, struct key *key)
{
	static const uint8_t zeros[KEY_SIZE - sizeof(uint32_t)];
	uint32_t party = big_get32(key->bytes);

	if (party >= state->parties.count ||
		memcmp(key->bytes + sizeof(party), zeros, sizeof(zeros)) != 0)
		return ERR_ENCODING;
	*key = state_party_at(state, party)->key;
	return ERR_OK;
}

static enum err load_head(struct state *state, struct view *rest)
{
	struct view bytes = next_record(rest);
	struct snapshot_head head;

	/* The version is the first field, whatever fields follow it. */
	if (bytes.size >= 2 && bytes.data[1] != SNAPSHOT_FORMAT)
		return ERR_VERSION;
	enum err err = snapshot_head_decode(&head, bytes);
	if (err != ERR_OK)
		return err;

	state->height = head.height;
	state->time = (time_ms)head.time;
	state->replay_swept = head.swept;
	return ERR_OK;
}

static enum err load_party(struct state *state, struct view *rest)
{
	struct record_party record;
	enum err err = LOAD(record_party, rest, &record);

	if (err != ERR_OK)
		return err;
	return record.live == 0 ? state_add_party(state, &record)
				: ERR_ENCODING;
}

static enum err load_port(struct state *state, struct view *rest)
{
	struct record_port record;
	struct snapshot_location location;

	enum err err = LOAD(record_port, rest, &record);
	if (err == ERR_OK)
		err = LOAD(snapshot_location, rest, &location);
	if (err == ERR_OK)
		err = state_add_port(state, &record);
	if (err != ERR_OK)
		return err;

	if (location.is_known != 0)
		location_set(state, state->port_count - 1, location.latitude,
			location.longitude);
	else if (location.latitude != 0 || location.longitude != 0)
		return ERR_ENCODING;
	return ERR_OK;
}

static enum err load_restores(struct state *state, struct view *rest)
{
	struct record_restores restores;

	if (!rule_active(state, RULE_RESTORES))
		return ERR_OK;

	enum err err = LOAD(record_restores, rest, &restores);
	return err == ERR_OK ? state_add_restores(state, &restores) : err;
}

/* Load the records of which a state has exactly one. */
static enum err load_singles(struct state *state, struct view *rest)
{
	struct record_protocol protocol;
	struct record_approvals approvals;
	struct record_weights weights;
	struct record_engines engines;
	struct record_pause outage;
	struct record_limits limits;
	struct record_rekeys rekeys;
	struct record_tolerance tolerance;

	enum err err = LOAD(record_protocol, rest, &protocol);
	if (err == ERR_OK)
		err = LOAD(record_approvals, rest, &approvals);
	if (err == ERR_OK)
		err = LOAD(record_weights, rest, &weights);
	if (err == ERR_OK)
		err = LOAD(record_engines, rest, &engines);
	if (err == ERR_OK)
		err = LOAD(record_pause, rest, &outage);
	if (err == ERR_OK)
		err = LOAD(record_limits, rest, &limits);
	if (err == ERR_OK)
		err = LOAD(record_rekeys, rest, &rekeys);
	if (err == ERR_OK)
		err = LOAD(record_tolerance, rest, &tolerance);

	if (err == ERR_OK)
		err = state_add_protocol(state, &protocol);
	if (err == ERR_OK)
		err = state_add_approvals(state, &approvals);
	if (err == ERR_OK)
		err = state_add_weights(state, &weights);
	if (err == ERR_OK)
		err = state_add_engines(state, &engines);
	if (err == ERR_OK)
		err = state_set_limits(state, &limits);
	if (err == ERR_OK)
		err = state_add_rekeys(state, &rekeys);
	if (err == ERR_OK)
		err = state_add_tolerance(state, &tolerance);
	if (err == ERR_OK)
		err = load_restores(state, rest);
	if (err == ERR_OK)
		state_add_outage(state, &outage);
	return err;
}

/* Ports had no numbers in the draft of protocol version 3 of release
 * 1.2.0-rc.1. Such a snapshot is not damaged, so nobody may delete it. */
static bool is_draft(const struct state *state)
{
	if (!rule_active(state, RULE_NUMBERED_RECORDS))
		return false;
	return state->port_count > 0 && state->ports[0].next_number == 0;
}

static enum err load_network(struct state *state, struct view *rest)
{
	struct snapshot_network head;
	enum err err = LOAD(snapshot_network, rest, &head);

	for (size_t i = 0; err == ERR_OK && i < head.slots_count; i++) {
		const struct snapshot_slot *from = &head.slots[i];
		struct replay_slot *slot = &state->replay_slots[from->place];

		slot->base = slot->tip = from->base;
		if (hash_is_zero(&from->base) ||
			(i > 0 && from->place <= from[-1].place))
			err = ERR_ENCODING;
	}

	for (uint64_t i = 0; err == ERR_OK && i < head.nodes; i++) {
		struct record_node record;
		err = LOAD(record_node, rest, &record);
		if (err == ERR_OK)
			err = state_add_node(state, &record);
		if (err == ERR_OK &&
			!key_equal(&state->nodes[i].key, &record.key))
			err = ERR_ENCODING;
	}

	if (err == ERR_OK)
		err = load_singles(state, rest);
	state->nodes_hash = nodes_hash(state);
	return err == ERR_OK && is_draft(state) ? ERR_VERSION : err;
}

static enum err load_fleet(struct state *state, struct view *rest)
{
	struct snapshot_fleet head;
	struct record_registered registered;
	struct record_described described;
	struct record_loose_ends unpaired_legs;

	enum err err = LOAD(snapshot_fleet, rest, &head);
	if (err == ERR_OK)
		err = LOAD(record_registered, rest, &registered);
	if (err == ERR_OK)
		err = LOAD(record_described, rest, &described);
	if (err == ERR_OK)
		err = LOAD(record_loose_ends, rest, &unpaired_legs);
	for (size_t i = 0; err == ERR_OK && i < registered.loans_count; i++)
		err = put_key(state, &registered.loans[i].hirer);
	if (err != ERR_OK)
		return err;

	/* A second fleet could give a party more than AIRCRAFT_MAX. */
	uint32_t party = (uint32_t)head.party;
	if (party >= state->parties.count || aircraft_count(state, party) > 0)
		return ERR_ENCODING;
	state_set_unpaired_legs(state, party, &unpaired_legs);
	err = state_add_registered(state, party, &registered);
	return err == ERR_OK ? state_add_described(state, party, &described)
			     : err;
}

static enum err load_account(struct state *state, struct view *rest)
{
	struct snapshot_owner head;
	struct record_account record;

	enum err err = LOAD(snapshot_owner, rest, &head);
	if (err == ERR_OK)
		err = LOAD(record_account, rest, &record);
	if (err != ERR_OK)
		return err;
	return state_add_account(state, (uint32_t)head.number, &record);
}

static enum err load_moves(struct state *state, struct view *rest)
{
	struct snapshot_owner head;
	struct record_moves record;

	enum err err = LOAD(snapshot_owner, rest, &head);
	if (err == ERR_OK)
		err = LOAD(record_moves, rest, &record);
	if (err != ERR_OK)
		return err;
	if (head.number >= state->parties.count)
		return ERR_ENCODING;
	state_set_moves(state, (uint32_t)head.number, &record);
	return ERR_OK;
}

static enum err load_port_profile(struct state *state, struct view *rest)
{
	struct snapshot_owner head;
	struct record_profile record;

	enum err err = LOAD(snapshot_owner, rest, &head);
	if (err == ERR_OK)
		err = LOAD(record_profile, rest, &record);
	if (err != ERR_OK)
		return err;

	uint32_t port = (uint32_t)head.number;
	if (port >= state->port_count ||
		!profile_is_empty(&state->ports[port].profile))
		return ERR_ENCODING;
	profile_set(state, &state->ports[port].profile, &record);
	mark_port_profile(state, port);
	return profile_is_empty(&state->ports[port].profile) ? ERR_ENCODING
							     : ERR_OK;
}

static enum err load_policy(struct state *state, struct view *rest)
{
	struct policy_record record;
	struct record_usage usage;

	enum err err = LOAD(policy_record, rest, &record);
	if (err == ERR_OK)
		err = LOAD(record_usage, rest, &usage);
	for (size_t i = 0; err == ERR_OK && i < usage.in_week_count; i++)
		err = put_key(state, &usage.in_week[i].party);
	return err == ERR_OK ? state_add_policy(state, &record, &usage) : err;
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

/* Reservations of one start share a bucket (live.h). A false snapshot with many
 * of them would take quadratic time. */
static bool has_start(
	const struct state *state, const struct group *group, time_ms start)
{
	struct group_reader reader = {
		.group = group, .place = group_place(state, group, start)};

	return group_peek(state, &reader) != NULL &&
	       reader.next->start == start;
}

/* False for a reservation that the contract never makes. It could break other
 * code before the state root is compared. */
static bool is_possible(
	const struct state *state, const struct reservation *draft)
{
	const struct group *group = group_of(state, draft->port, draft->pad);

	if (draft->end <= draft->start)
		return false;
	if (draft->state == RESERVATION_WAITLISTED)
		return group->waiting_count < WAITING_MAX;
	return is_live(draft->state) &&
	       !has_start(state, group, draft->start) &&
	       (draft->state != RESERVATION_CLEARED ||
		       group->cleared == TABLE_NONE);
}

static enum err add_reservation(
	struct state *state, const struct record_reservation *record)
{
	bool waiting = record->state == RESERVATION_WAITLISTED;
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
		.overlaps = (record->flags & RECORD_OVERLAPS) != 0,
		.seen = (record->flags & RECORD_SEEN) != 0,
		.emergency = (record->flags & RECORD_EMERGENCY) != 0,
		.insists = (record->flags & RECORD_INSISTS) != 0,
		.unidentified = (record->flags & RECORD_UNIDENTIFIED) != 0,
		.went_around = (record->flags & RECORD_WENT_AROUND) != 0,
		.unbooked = (record->flags & RECORD_UNBOOKED) != 0,
	};
	struct window where;

	if (window_find_pad(state, record->port, record->pad, &where) !=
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
	if (state->reservations.count >= state->limits.reservations_max ||
		(!waiting && !room_at_pad(state, &where, NULL)))
		return ERR_FULL;
	if (draft.paired)
		memcpy(&draft.pair, record->pair.data, ID_SIZE);
	uint32_t index = reservation_insert(
		state, &draft, record->aircraft, record->commitment);
	if (record->terms_count > 0)
		terms_store(state, index, record->terms);
	return ERR_OK;
}

static enum err load_reservation(struct state *state, struct view *rest)
{
	struct record_reservation record;
	enum err err = LOAD(record_reservation, rest, &record);

	if (err == ERR_OK)
		err = put_key(state, &record.operator_key);
	return err == ERR_OK ? add_reservation(state, &record) : err;
}

static enum err load_executed(struct state *state, struct view *rest)
{
	struct record_executed_tx record, known;
	enum err err = LOAD(record_executed_tx, rest, &record);

	if (err != ERR_OK)
		return err;
	if (state_executed_tx(state, &record.wallet, &record.id, &known))
		return ERR_ENCODING;
	return replay_cache_put(state, &record) ? ERR_OK : ERR_FULL;
}

/* Load the next item, of which `rest` has at least a byte. */
static enum err load_item(struct snapshot_loader *loader, struct view *rest)
{
	struct state *state = loader->state;
	uint8_t kind = rest->data[0];

	rest->data++;
	rest->size--;
	if (loader->has_network != (kind > UNIT_NETWORK))
		return ERR_ENCODING;

	switch (kind) {
	case UNIT_PARTY:
		return load_party(state, rest);
	case UNIT_PORT:
		return load_port(state, rest);
	case UNIT_NETWORK:
		loader->has_network = true;
		return load_network(state, rest);
	case UNIT_FLEET:
		return load_fleet(state, rest);
	case UNIT_POLICY:
		return load_policy(state, rest);
	case UNIT_RESERVATION:
		return load_reservation(state, rest);
	case UNIT_SLOT:
		return load_executed(state, rest);
	case ITEM_ACCOUNT:
		return load_account(state, rest);
	case ITEM_PORT_PROFILE:
		return load_port_profile(state, rest);
	case ITEM_MOVES:
		return load_moves(state, rest);
	}
	return ERR_ENCODING;
}

/* ---- a loader ---- */

/* The state root does not cover the base of a slot that is empty. */
static bool has_idle_base(const struct state *state)
{
	for (size_t i = 0; i < REPLAY_SLOTS; i++) {
		const struct replay_slot *slot = &state->replay_slots[i];

		if (slot->count == 0 && !hash_is_zero(&slot->base))
			return true;
	}
	return false;
}

/* Hash the reservations of the next ports. True: none is left. */
static bool hash_some(struct state *state)
{
	uint32_t at, count = 0;

	while (tree_next_marked(&state->live_tree, &at)) {
		const struct port *port = &state->ports[at];

		if (count >= STEP_HASHES)
			return false;
		tree_set(&state->live_tree, at, live_hash(state, at));
		state_drop_undo(state);
		for (size_t i = 0; i < port->group_count; i++)
			count += port->groups[i].count;
	}
	return true;
}

/* ERR_BUSY: more is to be hashed. */
static enum err check_loaded(const struct snapshot_loader *loader)
{
	if (!loader->has_network)
		return ERR_ENCODING;
	if (!hash_some(loader->state))
		return ERR_BUSY;
	if (has_idle_base(loader->state))
		return ERR_ENCODING;

	struct hash root = state_root(loader->state);
	return hash_equal(&root, &loader->root) ? ERR_OK : ERR_ROOT;
}

void snapshot_load_begin(struct snapshot_loader *loader, struct state *state,
	const struct genesis *genesis, uint64_t size, const struct hash *root)
{
	*loader = (struct snapshot_loader){
		.state = state,
		.genesis = genesis,
		.size = size,
		.root = *root,
	};
	state_clear(state);
}

enum err snapshot_load_step(struct snapshot_loader *loader, struct view bytes)
{
	struct state *state = loader->state;
	bool is_last = bytes.size == loader->size - loader->offset;
	struct view rest = bytes;

	CHECK(bytes.size <= loader->size - loader->offset);
	CHECK(is_last || bytes.size >= SNAPSHOT_READ_MIN);
	enum err err = loader->offset == 0 ? load_head(state, &rest) : ERR_OK;
	while (err == ERR_OK &&
		rest.size >= (is_last ? 1 : SNAPSHOT_ITEM_BYTES_MAX)) {
		err = load_item(loader, &rest);
		state_drop_undo(state); /* or the whole journal gets touched */
	}
	loader->offset += bytes.size - rest.size;
	if (err == ERR_OK)
		err = is_last ? check_loaded(loader) : ERR_BUSY;
	if (err == ERR_BUSY)
		return err;

	if (err != ERR_OK) {
		enum err again = state_fill(state, loader->genesis);
		CHECK(again == ERR_OK);
	}
	state_drop_undo(state);
	return err == ERR_CONFIG ? ERR_ENCODING : err;
}

enum err state_load(struct state *state, const struct genesis *genesis,
	struct view bytes, const struct hash *root)
{
	struct snapshot_loader loader;

	snapshot_load_begin(&loader, state, genesis, bytes.size, root);
	enum err err = snapshot_load_step(&loader, bytes);
	while (err == ERR_BUSY)
		err = snapshot_load_step(&loader, view_of(NULL, 0));
	return err;
}
