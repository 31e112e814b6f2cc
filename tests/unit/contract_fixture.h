/* tests/unit/contract_fixture.h -- a small world for tests of the contract: a
 * genesis with known keys, and a state with its own memory.
 *
 * Ports: "east" (pads a, b in one group, c in another), "north" (pad a; with a
 * lead time, and free time around each slot), "west" (pad a closed, pad b).
 */
#ifndef PERCH_TESTS_UNIT_CONTRACT_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_FIXTURE_H

#include "unit.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "contract/chain.h"
#include "contract/proof.h"
#include "contract/rule_changes.h"
#include "gen/table.h"
#include "service/memory.h"

#define UNUSED __attribute__((unused))

enum who {
	ALICE, /* operator, like BOB, CAROL and DOWN */
	BOB,
	CAROL, /* has a quota of two reservations */
	DOWN,  /* suspended (up is false) */
	AUTHORITY,
	OBSERVER,
	UNKNOWN_KEY, /* not in the genesis */
	TOWER,       /* controls all ports but west */
	WEST_TOWER,
	AUTHORITY_2, /* second key of the authority; some tests add it */
	WHO_COUNT,
};

enum { NODES = 3, JOURNAL_BYTES = 64 << 20 };

#define MINUTE INT64_C(60000)
#define HOUR (60 * MINUTE)
#define T0 INT64_C(1700000000000)

static inline const struct keypair *keys_of(enum who who)
{
	static struct keypair pairs[WHO_COUNT];
	uint8_t seed[32] = {(uint8_t)(who + 1), 7};
	if (pairs[who].secret[0] == 0) /* a secret begins with its seed */
		keypair_from_seed(&pairs[who], seed);
	return &pairs[who];
}

static inline const struct keypair *node_keys(int node)
{
	static struct keypair pairs[64];
	uint8_t seed[32] = {(uint8_t)(node + 1), 9};
	if (pairs[node].secret[0] == 0)
		keypair_from_seed(&pairs[node], seed);
	return &pairs[node];
}

/* True if the schema says that this operation can have this result. */
UNUSED static bool code_is_declared(uint64_t kind, uint64_t code)
{
	const struct schema_rule *rule = schema_of_op((uint8_t)kind);
	char word[64];

	snprintf(word, sizeof(word), " %s ", refusal_name((enum refusal)code));
	return code == REFUSAL_GRANTED || code == REFUSAL_ROLLED_BACK ||
	       code == REFUSAL_ROLE || code == REFUSAL_MALFORMED ||
	       (rule != NULL && strstr(rule->refusals, word) != NULL);
}

/* Sort reservations as proof_timetable requires. */
UNUSED static void sort_for_proof(
	struct record_reservation *records, size_t count)
{
	qsort(records, count, sizeof(*records), proof_order);
}

UNUSED static void add_port(struct genesis *genesis, const char *name,
	const char *pads, time_ms lead, time_ms before, time_ms after)
{
	static const char *const pad_names[] = {"a", "b", "c", "d"};
	struct record_port *port = &genesis->ports[genesis->port_count++];

	*port = (struct record_port){
		.name = view_text(name),
		.controller =
			keys_of(strcmp(name, "west") == 0 ? WEST_TOWER : TOWER)
				->key,
		.lead = (uint64_t)lead,
		.before = (uint64_t)before,
		.after = (uint64_t)after,
		.duration = (uint64_t)(10 * MINUTE),
	};
	/* Each letter of `pads` is the group of a pad. Upper case: the pad is
	 * closed. */
	for (size_t i = 0; pads[i] != '\0'; i++) {
		char group = pads[i];
		bool open = group >= 'a';

		port->pads[port->pads_count++] = (struct record_pad){
			.name = view_text(pad_names[i]),
			.group = view_text(
				pad_names[(open ? group - 'a' : group - 'A')]),
			.open = open,
		};
	}
}

UNUSED static void add_party(struct genesis *genesis, enum who who,
	const char *name, enum party_role role, uint64_t quota, bool up)
{
	genesis->parties[genesis->party_count++] = (struct record_party){
		.key = keys_of(who)->key,
		.name = view_text(name),
		.role = role,
		.quota = quota,
		.up = up,
	};
}

/* Return the protocol version of the tests' ledgers: PERCH_PROTOCOL, or the
 * newest one. */
UNUSED static uint8_t test_protocol(void)
{
	const char *given = getenv("PERCH_PROTOCOL");

	return given != NULL ? (uint8_t)strtoul(given, NULL, 10)
			     : PROTOCOL_NEWEST;
}

UNUSED static struct genesis *genesis_new(void)
{
	static const char *const names[] = {"one", "two", "three"};
	struct genesis *genesis = calloc(1, sizeof(*genesis));

	assert_non_null(genesis);
	memset(&genesis->network, 0x55, sizeof(genesis->network));
	genesis->time = T0;
	genesis->protocol_version = test_protocol();
	add_port(genesis, "west", "Ab", 0, 0, 0);
	add_port(genesis, "east", "aab", 0, 0, 0);
	add_port(genesis, "north", "a", 5 * MINUTE, 2 * MINUTE, MINUTE);

	add_party(genesis, ALICE, "alice", ROLE_OPERATOR, 100, true);
	add_party(genesis, BOB, "bob", ROLE_OPERATOR, 100, true);
	add_party(genesis, CAROL, "carol", ROLE_OPERATOR, 2, true);
	add_party(genesis, DOWN, "down", ROLE_OPERATOR, 100, false);
	add_party(genesis, AUTHORITY, "authority", ROLE_AUTHORITY, 0, true);
	add_party(genesis, OBSERVER, "observer", ROLE_OBSERVER, 0, true);
	add_party(genesis, TOWER, "tower", ROLE_CONTROLLER, 0, true);
	add_party(genesis, WEST_TOWER, "west_tower", ROLE_CONTROLLER, 0, true);

	for (int i = 0; i < NODES; i++) {
		genesis->parties[genesis->party_count++] =
			(struct record_party){
				.key = node_keys(i)->key,
				.name = view_text(names[i]),
				.role = ROLE_NODE,
				.up = 1,
			};
		genesis->nodes[genesis->node_count++] = (struct record_node){
			.key = node_keys(i)->key,
			.name = view_text(names[i]),
			.role = 2,
			.request = view_text("tcp://127.0.0.1:1"),
			.publish = view_text("tcp://127.0.0.1:2"),
			.peer = view_text("tcp://127.0.0.1:3"),
		};
	}

	return genesis;
}

/* A state of the contract, with its own memory. */
struct state_memory {
	struct arena arena;
	void *bytes, *journal;
	struct state *state;
};

UNUSED static void state_memory_open(struct state_memory *memory,
	const struct genesis *genesis, const struct state_limits *limits,
	size_t journal_bytes)
{
	size_t size = state_bytes(limits);

	memory->bytes = memory_new(size);
	memory->journal = malloc(journal_bytes);
	assert_non_null(memory->journal);
	arena_init(&memory->arena, memory->bytes, size, memory->journal,
		journal_bytes);
	assert_int_equal(
		state_init(&memory->state, &memory->arena, limits, genesis),
		ERR_OK);
}

UNUSED static void state_memory_close(struct state_memory *memory)
{
	memory_free(memory->bytes, memory->arena.size);
	free(memory->journal);
}

/* Return the seed of this run: PERCH_SEED, or one made from the time. Print it,
 * so that a failure can be repeated. */
UNUSED static uint64_t test_seed(const char *what)
{
	const char *given = getenv("PERCH_SEED");
	uint64_t seed = given != NULL ? strtoull(given, NULL, 10)
				      : (uint64_t)time(NULL) * 1000003 +
						(uint64_t)getpid();

	printf("%s: PERCH_SEED=%llu\n", what, (unsigned long long)seed);
	return seed;
}

#endif
