/* contract/state/fill.c -- lays out a state in its arena, and fills it. */
#include "contract/state/fill.h"

#include <string.h>

#include "base/check.h"
#include "contract/limits.h"
#include "contract/state/aircraft.h"
#include "contract/state/freed.h"
#include "contract/state/group.h"
#include "contract/state/live.h"
#include "contract/state/location.h"
#include "contract/state/doubt.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/node.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/port_pool.h"
#include "contract/state/restriction.h"
#include "contract/state/room.h"
#include "contract/state/standing.h"

const struct state_limits state_limits_default = {
	.ports_max = LIMIT_PORTS_MAX,
	.parties_max = LIMIT_PARTIES_MAX,
	.operators_max = LIMIT_OPERATORS_MAX,
	.nodes_max = 16,
	.reservations_max = LIMIT_RESERVATIONS_MAX,
	.group_max = GROUP_LIVE_MAX,
	.port_max = PORT_LIVE_MAX,
	/* One wallet may fill half: 35,000 a second, each valid for 60 s. */
	.replay_cache_max = 1 << 22,
};

const struct state_limits state_limits_small = {
	.ports_max = 16,
	.parties_max = 96,
	.operators_max = 64,
	.nodes_max = 16,
	.reservations_max = 1024,
	.group_max = 128,
	.port_max = PORT_LIVE_MAX,
	.replay_cache_max = 16384,
};

static size_t aligned(size_t size)
{
	return (size + 63) / 64 * 64;
}

/* Leave room for one more reservation: while terms are replaced, the old and
 * the new terms both hold their tariffs. */
static uint32_t tariffs_max(const struct state_limits *limits)
{
	return (limits->reservations_max + 1) * TERMS_RATES;
}

size_t state_bytes(const struct state_limits *limits)
{
	size_t port = sizeof(struct port) +
		      PADS_MAX * sizeof(struct pad_restrictions) +
		      2 * sizeof(uint32_t) + sizeof(struct freed);

	return aligned(sizeof(struct state)) +
	       aligned(limits->ports_max * port) +
	       aligned(port_pool_bytes(limits)) +
	       aligned(tree_bytes(limits->ports_max)) +
	       aligned(table_bytes(sizeof(struct party), limits->parties_max)) +
	       aligned(table_bytes(sizeof(struct party_key),
		       limits->parties_max * RECORD_ACCOUNT_KEYS_MAX)) +
	       aligned(table_bytes(sizeof(struct name), limits->ports_max)) +
	       aligned(table_bytes(sizeof(struct key), limits->ports_max)) +
	       2 * aligned(tree_bytes(limits->parties_max)) +
	       aligned(limits->parties_max *
		       sizeof(struct unpaired_legs[UNPAIRED_KINDS])) +
	       aligned(table_bytes(sizeof(struct registration),
		       limits->parties_max * AIRCRAFT_MAX)) +
	       aligned(limits->nodes_max * sizeof(struct contract_node)) +
	       aligned(table_bytes(
		       sizeof(struct reservation), limits->reservations_max)) +
	       aligned(table_bytes(
		       sizeof(struct aircraft), limits->reservations_max)) +
	       aligned(table_bytes(
		       sizeof(struct commitment), limits->reservations_max)) +
	       aligned(group_nodes_bytes(limits)) +
	       aligned(limits->reservations_max * sizeof(struct deadline)) +
	       aligned(limits->reservations_max * sizeof(struct stored_terms)) +
	       aligned(table_bytes(
		       sizeof(struct stored_tariff), tariffs_max(limits))) +
	       aligned(table_bytes(sizeof(struct terms_piece),
		       limits->reservations_max * TERMS_PIECES_MAX)) +
	       4 * aligned(tree_bytes(limits->ports_max)) +
	       aligned(limits->reservations_max * sizeof(struct hash)) +
	       aligned(live_branches_max(limits->reservations_max) *
		       sizeof(struct live_branch)) +
	       aligned(table_bytes(
		       sizeof(struct executed_tx), limits->replay_cache_max)) +
	       aligned(table_bytes(
		       sizeof(struct sender), limits->replay_cache_max)) +
	       aligned(tree_bytes(REPLAY_SLOTS)) + 18 * 64;
}

static void lay_out_reservations(struct state *state)
{
	const struct state_limits *limits = &state->limits;
	struct arena *arena = state->arena;

	table_init(&state->reservations, arena, sizeof(struct id),
		sizeof(struct reservation), limits->reservations_max);
	table_init(&state->commitments, arena, sizeof(uint32_t),
		sizeof(struct commitment), limits->reservations_max);
	state->terms = arena_take(
		arena, limits->reservations_max * sizeof(struct stored_terms));
	table_init(&state->tariffs, arena, sizeof(struct tariff_key),
		sizeof(struct stored_tariff), tariffs_max(limits));
	table_init(&state->terms_pieces, arena, sizeof(struct terms_piece_key),
		sizeof(struct terms_piece),
		limits->reservations_max * TERMS_PIECES_MAX);
	table_init(&state->aircraft, arena, sizeof(struct name),
		sizeof(struct aircraft), limits->reservations_max);
	state->group_nodes = arena_take(arena, group_nodes_bytes(limits));
	state->group_node_free[false] = state->group_node_free[true] =
		TABLE_NONE;
	for (size_t i = 0; i < HEAPS; i++)
		state->heaps[i] = TABLE_NONE;
	state->deadlines = arena_take(
		arena, limits->reservations_max * sizeof(struct deadline));
}

static void lay_out_hashes(struct state *state)
{
	const struct state_limits *limits = &state->limits;
	struct arena *arena = state->arena;

	tree_init(&state->replay_tree, arena, REPLAY_SLOTS, REPLAY_SLOTS);
	tree_init(&state->ports_tree, arena, limits->ports_max, 0);
	tree_init(&state->live_tree, arena, limits->ports_max, 0);
	tree_init(&state->waiting_tree, arena, limits->ports_max, 0);
	tree_init(&state->locations_tree, arena, limits->ports_max, 0);
	tree_init(&state->policies_tree, arena, limits->ports_max, 0);
	tree_init(&state->parties_tree, arena, limits->parties_max, 0);
	tree_init(&state->fleets_tree, arena, limits->parties_max, 0);

	state->leaves = arena_take(
		arena, limits->reservations_max * sizeof(struct hash));
	state->branches =
		arena_take(arena, live_branches_max(limits->reservations_max) *
					  sizeof(struct live_branch));
	state->branch_free = TABLE_NONE;
}

static struct record_limits highest_limits(const struct state_limits *limits)
{
	return (struct record_limits){
		.reservations = limits->reservations_max,
		.ports = limits->ports_max,
		.operators = limits->operators_max,
	};
}

/* The memory may hold an older state. So neither this function nor a table
 * reads bytes that it has not written. */
void state_clear(struct state *state)
{
	struct arena *arena = state->arena;
	struct state_limits limits = state->limits;
	struct hash network = state->network;
	uint32_t max_faulty = state->max_faulty;
	uint8_t chain = state->chain;
	size_t from = state->arena_from;
	uint32_t version = state->keys_version;

	memset(state, 0, sizeof(*state));
	arena->used = from;
	CHECK(arena_take(arena, sizeof(*state)) == state);

	state->arena = arena;
	state->arena_from = from;
	state->limits = limits;
	state->network_limits = highest_limits(&limits);
	state->network = network;
	state->max_faulty = max_faulty;
	state->chain = chain;
	state->keys_version = version;
	state->protocol.version = 1;
	state->approvals_needed = 1;
	state->ports =
		arena_take(arena, limits.ports_max * sizeof(struct port));
	table_init(&state->port_names, arena, sizeof(struct name),
		sizeof(struct name), limits.ports_max);
	table_init(&state->controllers, arena, sizeof(struct key),
		sizeof(struct key), limits.ports_max);
	state->port_order =
		arena_take(arena, sizeof(struct port_order) +
					  limits.ports_max * sizeof(uint32_t));
	state->port_order->count = 0;
	state->freed =
		arena_take(arena, limits.ports_max * sizeof(struct freed));
	state->freed_at =
		arena_take(arena, limits.ports_max * sizeof(uint32_t));
	state->port_pool = arena_take(arena, port_pool_bytes(&limits));
	state->restrictions =
		arena_take(arena, (size_t)limits.ports_max * PADS_MAX *
					  sizeof(struct pad_restrictions));

	table_init(&state->parties, arena, sizeof(struct key),
		sizeof(struct party), limits.parties_max);
	table_init(&state->keys, arena, sizeof(struct key),
		sizeof(struct party_key),
		limits.parties_max * RECORD_ACCOUNT_KEYS_MAX);
	state->unpaired_legs = arena_take(
		arena, limits.parties_max *
			       sizeof(struct unpaired_legs[UNPAIRED_KINDS]));
	table_init(&state->registrations, arena, sizeof(struct name),
		sizeof(struct registration), limits.parties_max * AIRCRAFT_MAX);

	state->nodes = arena_take(
		arena, limits.nodes_max * sizeof(struct contract_node));

	lay_out_reservations(state);

	table_init(&state->replay_cache, arena, sizeof(struct executed_tx_key),
		sizeof(struct executed_tx), limits.replay_cache_max);
	table_init(&state->senders, arena, sizeof(struct key),
		sizeof(struct sender), limits.replay_cache_max);

	lay_out_hashes(state);
}

static bool find_group(
	const struct port *port, struct view name, uint8_t *group)
{
	for (uint8_t i = 0; i < port->group_count; i++) {
		if (view_equal(name_view(&port->groups[i].name), name)) {
			*group = i;
			return true;
		}
	}
	return false;
}

static void set_unusable(
	struct port *port, uint8_t index, const struct record_pad *record)
{
	struct pad *pad = &port->pads[index];

	pad->unusable_until = (time_ms)record->unusable_until;
	pad->unusable_size = (uint8_t)record->unusable.size;
	if (record->unusable.size > 0)
		memcpy(port->restrictions[index].unusable,
			record->unusable.data, record->unusable.size);
}

static enum err add_pad(struct port *port, const struct record_pad *record)
{
	struct pad *pad = &port->pads[port->pad_count];

	for (size_t i = 0; i < port->pad_count; i++) {
		if (view_equal(name_view(&port->pads[i].name), record->name))
			return ERR_CONFIG;
	}
	if (!find_group(port, record->group, &pad->group)) {
		pad->group = port->group_count++;
		name_set(&port->groups[pad->group].name, record->group);
		port->groups[pad->group].cleared = TABLE_NONE;
	}
	name_set(&pad->name, record->name);
	pad->open = record->open != 0;
	pad->blocked = record->blocked != 0;
	set_unusable(port, port->pad_count, record);
	pad->incursions = (uint32_t)record->incursions;
	pad->departing_until = (time_ms)record->departing_until;
	if (record->position_count > 0)
		pad->position = (struct pad_position){true,
			(uint32_t)record->position->latitude,
			(uint32_t)record->position->longitude,
			(uint32_t)record->position->elevation};
	standing_fill(port, port->pad_count, record);
	doubts_fill(port, port->pad_count, record);
	if (!lock_fill(pad, record))
		return ERR_ENCODING;
	return restrictions_fill(port, port->pad_count++, record);
}

/* Fill the port that gets the next number. */
static enum err fill_port(struct state *state, const struct record_port *record)
{
	struct port *port = &state->ports[state->port_count];

	memset(port, 0, sizeof(*port));
	name_set(&port->name, record->name);
	port->controller = record->controller;
	port->lead = (time_ms)record->lead;
	port->before = (time_ms)record->before;
	port->after = (time_ms)record->after;
	port->duration = (time_ms)record->duration;
	port->hold = (time_ms)record->hold;
	port->no_show = (time_ms)record->no_show;
	port->next_number = (uint32_t)record->next_number;
	port->version = (uint8_t)record->version;
	port->restrictions =
		&state->restrictions[(size_t)state->port_count * PADS_MAX];
	port_make_room(state, port, record->pads_count);
	for (size_t i = 0; i < record->pads_count; i++) {
		enum err err = add_pad(port, &record->pads[i]);

		if (err != ERR_OK)
			return err;
	}
	port->live = TABLE_NONE;
	return ERR_OK;
}

enum err state_add_port(struct state *state, const struct record_port *record)
{
	uint32_t index = state->port_count, existing;
	size_t pool_used = state->port_pool_used;

	if (!room_for_port(state))
		return ERR_FULL;
	if (port_find(state, record->name, &existing))
		return ERR_CONFIG;
	/* The port's old bytes need not be saved. A rollback lowers port_count,
	 * and then nothing reads them. */
	enum err err = fill_port(state, record);
	if (err != ERR_OK) {
		state->port_pool_used = pool_used;
		return err;
	}

	port_enter(state, &state->ports[index]);
	mark_new_port(state, index);
	return ERR_OK;
}

enum err state_add_party(struct state *state, const struct record_party *record)
{
	uint32_t count = state->parties.count;

	if (!room_for_party(state, record->role))
		return ERR_FULL;
	if (table_find(&state->parties, &record->key) != TABLE_NONE)
		return ERR_CONFIG;
	if (record->role == ROLE_OPERATOR)
		set_u32(state, &state->operator_count,
			state->operator_count + 1);
	uint32_t index = table_put(&state->parties, &record->key);
	struct party *party = state_party_at(state, index);
	name_set(&party->name, record->name);
	party->role = (uint8_t)record->role;
	party->up = record->up != 0;
	party->quota = (uint32_t)record->quota;
	party->tier = (uint8_t)record->tier;
	party->emergencies = (uint32_t)record->emergencies;
	party->aircraft = party->waiting = party->unpaired_legs = TABLE_NONE;
	party->keys = TABLE_NONE;
	CHECK(index == count);
	mark_new_party(state, index);
	mark_key_group(state, index);
	return ERR_OK;
}

void state_replace_key(
	struct state *state, uint32_t index, const struct key *key)
{
	table_change_key(&state->parties, index, key);
	mark_party(state, index);
	mark_key_group(state, index);
}

enum err state_add_node(struct state *state, const struct record_node *record)
{
	uint32_t place = state_node_place(state, &record->key);
	struct contract_node *node = &state->nodes[place];

	if (state->node_count == state->limits.nodes_max)
		return ERR_FULL;
	if (place < state->node_count && key_equal(&node->key, &record->key))
		return ERR_CONFIG;
	memmove(node + 1, node, (state->node_count - place) * sizeof(*node));
	node_set(node, record);
	state->node_count++;
	return ERR_OK;
}

void state_drop_undo(struct state *state)
{
	arena_keep(state->arena, arena_now(state->arena));
}

enum err state_fill(struct state *state, const struct genesis *genesis)
{
	enum err err = ERR_OK;

	state_clear(state);
	if (genesis->limits.reservations != 0)
		err = state_set_limits(state, &genesis->limits);
	state->time = genesis->time;
	state->replay_swept = (uint64_t)genesis->time / REPLAY_SLOT_MS;
	for (size_t i = 0; err == ERR_OK && i < genesis->port_count; i++) {
		const struct record_location *location = &genesis->locations[i];

		err = state_add_port(state, &genesis->ports[i]);
		if (err == ERR_OK && location->port.size > 0)
			location_set(state, (uint32_t)i, location->latitude,
				location->longitude);
	}
	for (size_t i = 0; err == ERR_OK && i < genesis->party_count; i++)
		err = state_add_party(state, &genesis->parties[i]);
	for (size_t i = 0; err == ERR_OK && i < genesis->node_count; i++)
		err = state_add_node(state, &genesis->nodes[i]);
	state->nodes_hash = nodes_hash(state);
	CHECK(genesis->approvals <= APPROVALS_MAX);
	if (genesis->approvals != 0)
		state->approvals_needed = genesis->approvals;
	if (genesis->protocol_version != 0)
		state->protocol.version = genesis->protocol_version;
	restrictions_begin_all(state);
	state_drop_undo(state);
	return err;
}

void state_set_chain(struct state *state, uint8_t chain)
{
	state->chain = chain;
}

enum err state_init(struct state **out, struct arena *arena,
	const struct state_limits *limits, const struct genesis *genesis)
{
	size_t from = arena->used;
	struct state *state = arena_take(arena, sizeof(*state));

	CHECK(limits->parties_max <= TREE_LEAVES_MAX);
	CHECK(limits->ports_max <= TREE_LEAVES_MAX);
	CHECK(limits->port_max > 0 && limits->port_max <= PORT_LIVE_MAX);
	CHECK(limits->operators_max <= limits->parties_max);
	state->arena = arena;
	state->arena_from = from;
	state->limits = *limits;
	state->network = genesis->network;
	state->max_faulty = genesis->max_faulty;
	state->chain = 0;
	enum err err = state_fill(state, genesis);
	if (err != ERR_OK) {
		arena->used = from;
		return err;
	}
	CHECK(arena->used - from <= state_bytes(limits));
	*out = state;
	return ERR_OK;
}
