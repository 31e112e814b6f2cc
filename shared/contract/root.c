/* contract/root.c -- computes the state root.
 *
 *   state root = H("perch/state" || root over ports || rest)
 *   a port     = leaf(record_port || root over 256 buckets)
 *   a bucket   = H(its live reservations, in order of id), or zero
 *   a party    = leaf(record_party || record_registered || record_described ||
 *                     record_loose_ends)
 *   rest       = H(root over parties || nodes || root over replay slots ||
 *                  root over the waiting lists of each port ||
 *                  root over the ports' locations ||
 *                  root over the ports' policies || height || time ||
 *                  replay_swept || record_protocol || record_approvals ||
 *                  record_weights || record_engines || record_pause ||
 *                  record_limits)
 *
 * This structure gives the timetable of one port a short proof, and after a
 * change of a reservation, only its bucket and the two paths above it are
 * hashed again.
 */
#include "contract/root.h"

#include "base/check.h"
#include "base/integers.h"
#include "contract/booking/loose_end.h"
#include "contract/booking/pause.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/governance/weight.h"
#include "contract/policy/record.h"
#include "contract/proof.h"
#include "contract/state/aircraft.h"
#include "contract/state/location.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/record.h"
#include "contract/state/room.h"

static struct hash bucket_hash(
	const struct state *state, const struct port *port, uint32_t bucket)
{
	uint32_t index = port->buckets[bucket];
	struct hash hash = {{0}};
	struct hasher hasher;

	if (index == TABLE_NONE)
		return hash;
	hash_start(&hasher);
	while (index != TABLE_NONE) {
		const struct reservation *at = reservation_at(state, index);
		struct record_reservation record;

		index = at->bucket_next;
		/* Load the next reservation while this one is hashed. */
		if (index != TABLE_NONE) {
			const uint8_t *next =
				(const void *)reservation_at(state, index);

			for (size_t i = 0; i < sizeof(*at); i += 64)
				__builtin_prefetch(next + i);
		}
		record_of_reservation(state, at, &record);
		proof_add_record(&hasher, &record);
	}
	return hash_end(&hasher);
}

static struct view encode_port(
	const struct port *port, uint8_t bytes[RECORD_PORT_BYTES_MAX])
{
	struct record_port record;

	record_of_port(port, &record);
	size_t size = record_port_encode(bytes, RECORD_PORT_BYTES_MAX, &record);
	CHECK(size > 0);
	return view_of(bytes, size);
}

static struct hash ports_root(struct state *state)
{
	uint32_t at, bucket;

	for (uint32_t from = 0; tree_next_marked(&state->ports_tree, from, &at);
		from = at + 1) {
		struct port *port = &state->ports[at];
		uint8_t record[RECORD_PORT_BYTES_MAX];

		for (uint32_t next = 0;
			tree_next_marked(&port->live, next, &bucket);
			next = bucket + 1) {
			struct hash hash = bucket_hash(state, port, bucket);
			tree_set(&port->live, bucket, &hash);
		}
		struct hash live = tree_root(&port->live);
		struct hash leaf = port_leaf(encode_port(port, record), &live);
		tree_set(&state->ports_tree, at, &leaf);
	}
	return tree_root(&state->ports_tree);
}

/* Hash a party's record, followed by those of its aircraft. */
static struct hash party_leaf(const struct state *state, uint32_t index)
{
	uint8_t bytes[RECORD_PARTY_BYTES_MAX + RECORD_REGISTERED_BYTES_MAX +
		      RECORD_DESCRIBED_BYTES_MAX + RECORD_LOOSE_ENDS_BYTES_MAX];
	struct record_party party;
	struct record_registered registered;
	struct record_described described;
	struct record_loose_ends loose_ends;

	record_of_party(state_party_at(state, index), &party);
	record_of_registered(state, index, &registered);
	record_of_described(state, index, &described);
	record_of_loose_ends(state, index, &loose_ends);

	size_t first =
		record_party_encode(bytes, RECORD_PARTY_BYTES_MAX, &party);
	size_t second = record_registered_encode(
		bytes + first, RECORD_REGISTERED_BYTES_MAX, &registered);
	size_t third = record_described_encode(
		bytes + first + second, RECORD_DESCRIBED_BYTES_MAX, &described);
	size_t fourth = record_loose_ends_encode(bytes + first + second + third,
		RECORD_LOOSE_ENDS_BYTES_MAX, &loose_ends);
	CHECK(first > 0 && second > 0 && third > 0 && fourth > 0);
	return merkle_leaf(view_of(bytes, first + second + third + fourth));
}

static struct hash parties_root(struct state *state)
{
	uint32_t at;

	for (uint32_t from = 0;
		tree_next_marked(&state->parties_tree, from, &at);
		from = at + 1) {
		struct hash leaf = party_leaf(state, at);
		tree_set(&state->parties_tree, at, &leaf);
	}
	return tree_root(&state->parties_tree);
}

/* Return the root over all ports' waiting lists. A leaf is H(a port's lists,
 * group by group), or zero if all are empty. */
static struct hash waiting_root(struct state *state)
{
	uint32_t at;

	for (uint32_t from = 0;
		tree_next_marked(&state->waiting_tree, from, &at);
		from = at + 1) {
		const struct port *port = &state->ports[at];
		struct hash leaf = {{0}};
		struct hasher hasher;
		uint32_t count = 0;

		hash_start(&hasher);
		for (size_t i = 0; i < port->group_count; i++) {
			const struct group *group = &port->groups[i];

			for (uint32_t k = 0; k < group->waiting_count; k++) {
				struct record_reservation record;

				record_of_reservation(state,
					reservation_at(
						state, group->waiting[k]),
					&record);
				proof_add_record(&hasher, &record);
				count++;
			}
		}
		if (count > 0)
			leaf = hash_end(&hasher);
		tree_set(&state->waiting_tree, at, &leaf);
	}
	return tree_root(&state->waiting_tree);
}

static struct hash replay_cache_root(struct state *state)
{
	uint32_t place;

	for (uint32_t from = 0;
		tree_next_marked(&state->replay_tree, from, &place);
		from = place + 1) {
		const struct replay_slot *slot = &state->replay_slots[place];
		struct hash leaf = {{0}};

		if (slot->count > 0)
			leaf = merkle_node(&slot->base, &slot->tip);
		tree_set(&state->replay_tree, place, &leaf);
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

struct hash state_rest(struct state *state)
{
	struct hash roots[] = {
		parties_root(state),
		state->nodes_hash,
		replay_cache_root(state),
		waiting_root(state),
		locations_root(state),
		policies_root(state),
	};
	uint8_t numbers[3 * sizeof(uint64_t)];
	struct hasher hasher;

	big_put64(numbers, state->height);
	big_put64(numbers + 8, (uint64_t)state->time);
	big_put64(numbers + 16, state->replay_swept);

	hash_start(&hasher);
	hash_add(&hasher, view_of(roots, sizeof(roots)));
	hash_add(&hasher, view_of(numbers, sizeof(numbers)));
	ADD_RECORD(&hasher, state, protocol, RECORD_PROTOCOL_BYTES_MAX);
	ADD_RECORD(&hasher, state, approvals, RECORD_APPROVALS_BYTES_MAX);
	ADD_RECORD(&hasher, state, weights, RECORD_WEIGHTS_BYTES_MAX);
	ADD_RECORD(&hasher, state, engines, RECORD_ENGINES_BYTES_MAX);
	ADD_RECORD(&hasher, state, pause, RECORD_PAUSE_BYTES_MAX);
	ADD_RECORD(&hasher, state, limits, RECORD_LIMITS_BYTES_MAX);
	return hash_end(&hasher);
}

struct hash state_root(struct state *state)
{
	struct hash ports = ports_root(state), rest = state_rest(state);

	return state_root_of(&ports, &rest);
}

void state_proof(struct state *state, size_t port, struct proof *out,
	uint8_t record[RECORD_PORT_BYTES_MAX])
{
	uint32_t number = port_number(state, port);
	struct hash ports = ports_root(state);
	struct port *at = &state->ports[number];
	(void)ports; /* ports_root was called to update the trees */

	out->port = encode_port(at, record);
	out->live = tree_root(&at->live);
	out->buckets_count = LIVE_BUCKETS;
	for (uint32_t i = 0; i < LIVE_BUCKETS; i++)
		out->buckets[i] = tree_leaf(&at->live, i);
	out->index = number;
	out->count = state->port_count;
	out->path_count = tree_path(&state->ports_tree, number, out->path);
	out->rest = state_rest(state);
}
