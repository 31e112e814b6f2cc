/* contract/root.c -- computes the state root.
 *
 *   state root = H("perch/state" || count of ports || root over the ports ||
 *                  root over their live reservations || rest || record_rekeys)
 *   a port     = leaf(record_port); state/live.h has its reservations
 *   rest       = H(root over parties || root over fleets || nodes ||
 *                  root over replay slots ||
 *                  root over the waiting lists of each port ||
 *                  root over the ports' locations ||
 *                  root over the ports' policies || height || time ||
 *                  replay_swept || count of parties || the single records)
 *   a party    = leaf(record_party || record_loose_ends || record_moves)
 *   a fleet    = leaf(record_registered || record_described), or zero
 *
 * A party's record_account joins its fleet, and a port's record_profile its
 * location, as node(that, leaf(record)). Empty ones, as in protocol version 1,
 * are left out. So is an empty record_moves.
 *
 * The roots are those of state/tree.h, with ports and parties by number. A
 * party's `live` counts as 0, because it follows from the reservations. So a
 * new reservation changes one path, and no record but its own. Loans, waiting
 * lists and usage name a party by its number, so a new key changes none.
 */
#include "base/check.h"
#include "base/integers.h"
#include "contract/booking/outage.h"
#include "contract/booking/tolerance.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/contract.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/booking/restore.h"
#include "contract/governance/weight.h"
#include "contract/policy/record.h"
#include "contract/proof.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/aircraft.h"
#include "contract/state/live_hash.h"
#include "contract/state/location.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/record.h"
#include "contract/state/room.h"

static struct view encode_port(
	const struct port *port, uint8_t bytes[RECORD_PORT_BYTES_MAX])
{
	struct record_port record;

	record_of_port(port, &record);
	size_t size = record_port_encode(bytes, RECORD_PORT_BYTES_MAX, &record);
	CHECK(size > 0);
	return view_of(bytes, size);
}

static void list_port(struct transitions *changed, uint32_t port)
{
	if (changed != NULL && changed->port_count++ < TRANSITIONS_MAX)
		changed->ports[changed->port_count - 1] = port;
}

static struct hash ports_root(struct state *state, struct transitions *changed)
{
	uint8_t bytes[RECORD_PORT_BYTES_MAX];
	uint32_t at;

	while (tree_next_marked(&state->ports_tree, &at)) {
		tree_set(&state->ports_tree, at,
			merkle_leaf(encode_port(&state->ports[at], bytes)));
		list_port(changed, at);
	}
	return tree_root(&state->ports_tree);
}

static struct hash live_root(struct state *state, struct transitions *changed)
{
	uint32_t at;

	while (tree_next_marked(&state->live_tree, &at)) {
		tree_set(&state->live_tree, at, live_hash(state, at));
		list_port(changed, at);
	}
	return tree_root(&state->live_tree);
}

/* A port has changed if its leaf is out of date. So no operation can forget to
 * report a change that a proof would show. */
void transitions_list_ports(
	struct transitions *transitions, struct state *state)
{
	if (transitions == NULL)
		return;
	transitions->port_count = 0;
	(void)ports_root(state, transitions);
	(void)live_root(state, transitions);
}

static struct hash party_leaf(const struct state *state, uint32_t number)
{
	uint8_t bytes[RECORD_PARTY_BYTES_MAX + RECORD_LOOSE_ENDS_BYTES_MAX +
		      RECORD_MOVES_BYTES_MAX];
	struct record_party party;
	struct record_loose_ends unpaired_legs;
	struct record_moves moves;

	record_of_party(state_party_at(state, number), &party);
	party.live = 0;
	record_of_loose_ends(state, number, &unpaired_legs);
	record_of_moves(state, number, &moves);

	size_t size = record_party_encode(bytes, sizeof(bytes), &party);
	size_t more = record_loose_ends_encode(
		bytes + size, sizeof(bytes) - size, &unpaired_legs);
	CHECK(size > 0 && more > 0);
	size += more;
	if (moves.moves_count > 0) {
		more = record_moves_encode(
			bytes + size, sizeof(bytes) - size, &moves);
		CHECK(more > 0);
		size += more;
	}
	return merkle_leaf(view_of(bytes, size));
}

static struct hash parties_root(struct state *state)
{
	uint32_t at;

	while (tree_next_marked(&state->parties_tree, &at))
		tree_set(&state->parties_tree, at, party_leaf(state, at));
	return tree_root(&state->parties_tree);
}

static struct hash fleet_leaf(const struct state *state, uint32_t party)
{
	uint8_t bytes[RECORD_REGISTERED_BYTES_MAX + RECORD_DESCRIBED_BYTES_MAX];
	struct record_registered registered;
	struct record_described described;

	record_of_registered(state, party, &registered);
	if (registered.aircraft_count == 0)
		return (struct hash){{0}};
	for (size_t i = 0; i < registered.loans_count; i++)
		party_key_to_number(state, &registered.loans[i].hirer);
	record_of_described(state, party, &described);

	size_t size =
		record_registered_encode(bytes, sizeof(bytes), &registered);
	size_t more = record_described_encode(
		bytes + size, sizeof(bytes) - size, &described);
	CHECK(size > 0 && more > 0);
	return merkle_leaf(view_of(bytes, size + more));
}

static struct hash with_account(
	struct hash fleet, const struct state *state, uint32_t party)
{
	uint8_t bytes[RECORD_ACCOUNT_BYTES_MAX];
	struct record_account record;

	if (account_is_empty(state, party))
		return fleet;
	state_account(state, party, &record);
	size_t size = record_account_encode(bytes, sizeof(bytes), &record);
	CHECK(size > 0);
	struct hash account = merkle_leaf(view_of(bytes, size));
	return merkle_node(&fleet, &account);
}

static struct hash fleets_root(struct state *state)
{
	uint32_t at;

	while (tree_next_marked(&state->fleets_tree, &at))
		tree_set(&state->fleets_tree, at,
			with_account(fleet_leaf(state, at), state, at));
	return tree_root(&state->fleets_tree);
}

/* Return H(the leaves of a port's waiting lists, group by group), or zero if
 * all are empty. */
static struct hash waiting_leaf(const struct state *state, uint32_t number)
{
	const struct port *port = &state->ports[number];
	struct hasher hasher;
	uint32_t count = 0;

	hash_start(&hasher);
	for (size_t i = 0; i < port->group_count; i++) {
		const struct group *group = &port->groups[i];

		for (uint32_t k = 0; k < group->waiting_count; k++, count++) {
			struct record_reservation record;

			record_of_reservation(state,
				reservation_at(state, group->waiting[k]),
				&record);
			party_key_to_number(state, &record.operator_key);
			struct hash leaf = live_leaf(&record);
			hash_add(&hasher, view_of(&leaf, HASH_SIZE));
		}
	}
	return count > 0 ? hash_end(&hasher) : (struct hash){{0}};
}

static struct hash waiting_root(struct state *state)
{
	uint32_t at;

	while (tree_next_marked(&state->waiting_tree, &at))
		tree_set(&state->waiting_tree, at, waiting_leaf(state, at));
	return tree_root(&state->waiting_tree);
}

static struct hash replay_cache_root(struct state *state)
{
	uint32_t place;

	while (tree_next_marked(&state->replay_tree, &place)) {
		const struct replay_slot *slot = &state->replay_slots[place];
		struct hash leaf = {{0}};

		if (slot->count > 0)
			leaf = merkle_node(&slot->base, &slot->tip);
		tree_set(&state->replay_tree, place, leaf);
	}
	return tree_root(&state->replay_tree);
}

/* Add the state's only record of type record_`name` to a hash. */
#define ADD_RECORD(hasher, state, name, bytes_max)                             \
	do {                                                                   \
		uint8_t bytes[bytes_max];                                      \
		struct record_##name record;                                   \
		record_of_##name(state, &record);                              \
		size_t size =                                                  \
			record_##name##_encode(bytes, bytes_max, &record);     \
		CHECK(size > 0);                                               \
		hash_add(hasher, view_of(bytes, size));                        \
	} while (0)

static void add_restores(struct hasher *hasher, const struct state *state)
{
	if (!rule_active(state, RULE_RESTORES))
		return;
	ADD_RECORD(hasher, state, restores, RECORD_RESTORES_BYTES_MAX);
}

static struct hash state_rest(struct state *state)
{
	struct hash roots[] = {
		parties_root(state),
		fleets_root(state),
		state->nodes_hash,
		replay_cache_root(state),
		waiting_root(state),
		locations_root(state),
		policies_root(state),
	};
	uint8_t numbers[3 * sizeof(uint64_t) + sizeof(uint32_t)];
	struct hasher hasher;

	big_put64(numbers, state->height);
	big_put64(numbers + 8, (uint64_t)state->time);
	big_put64(numbers + 16, state->replay_swept);
	big_put32(numbers + 24, state->parties.count);

	hash_start(&hasher);
	hash_add(&hasher, view_of(roots, sizeof(roots)));
	hash_add(&hasher, view_of(numbers, sizeof(numbers)));
	ADD_RECORD(&hasher, state, protocol, RECORD_PROTOCOL_BYTES_MAX);
	ADD_RECORD(&hasher, state, approvals, RECORD_APPROVALS_BYTES_MAX);
	ADD_RECORD(&hasher, state, weights, RECORD_WEIGHTS_BYTES_MAX);
	ADD_RECORD(&hasher, state, engines, RECORD_ENGINES_BYTES_MAX);
	ADD_RECORD(&hasher, state, pause, RECORD_PAUSE_BYTES_MAX);
	ADD_RECORD(&hasher, state, limits, RECORD_LIMITS_BYTES_MAX);
	if (state->tolerance.from != 0)
		ADD_RECORD(
			&hasher, state, tolerance, RECORD_TOLERANCE_BYTES_MAX);
	add_restores(&hasher, state);
	return hash_end(&hasher);
}

static struct root_parts parts_of(struct state *state)
{
	return (struct root_parts){
		.ports = ports_root(state, NULL),
		.live = live_root(state, NULL),
		.rest = state_rest(state),
		.port_count = state->port_count,
		.rekeys = &state->rekeys,
	};
}

struct hash state_root(struct state *state)
{
	struct root_parts parts = parts_of(state);

	return state_root_of(&parts);
}

void state_proof(struct state *state, size_t port, struct proof *out,
	uint8_t record[RECORD_PORT_BYTES_MAX])
{
	uint32_t number = port_number(state, port);

	out->rest = parts_of(state).rest;
	out->port = encode_port(&state->ports[number], record);
	out->live = tree_leaf(&state->live_tree, number);
	out->index = number;
	out->count = state->port_count;
	out->path_count = tree_path(&state->ports_tree, number, out->path);
	out->live_path_count =
		tree_path(&state->live_tree, number, out->live_path);
	out->rekeys = state->rekeys;
	out->signatures_count = 0;
	out->round = 0;
	out->voter_set_count = 0;
}
