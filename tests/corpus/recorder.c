/* corpus/recorder.c -- logs the input that a unit test gives to the contract.
 *
 * With the option PERCH_RECORD, the linker wraps the contract's entry points in
 * each unit test. The log is the file that PERCH_RECORDING names. Each line
 * begins with the address of its state, because a test may have several.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/hex.h"
#include "contract/contract.h"
#include "history.h"

#define WRAPPED(name) __typeof__(name) __real_##name, __wrap_##name
WRAPPED(state_init);
WRAPPED(state_set_chain);
WRAPPED(contract_begin);
WRAPPED(contract_execute);

static uint8_t bytes[TX_BYTES_MAX];
static char text[2 * sizeof(bytes) + 1];

#define ENCODED(rule, value)                                                   \
	hex_encode(text,                                                       \
		view_of(bytes, rule##_encode(bytes, sizeof(bytes), value)))

static FILE *line_of(const struct state *state)
{
	static FILE *file;

	if (file == NULL) {
		const char *path = getenv("PERCH_RECORDING");

		file = fopen(path != NULL ? path : "/dev/null", "w");
		CHECK(file != NULL);
	}
	fprintf(file, "%p ", (const void *)state);
	return file;
}

static void log_genesis(
	const struct state *state, const struct genesis *genesis)
{
	fprintf(line_of(state), "genesis " GENESIS_FORMAT "\n",
		genesis->protocol_version, genesis->time, genesis->max_faulty);
	fprintf(line_of(state), "network %s\n",
		hex_encode(text, view_of(&genesis->network, HASH_SIZE)));
	fprintf(line_of(state), "limits %s\n",
		ENCODED(record_limits, &genesis->limits));
	if (genesis->approvals != 0)
		fprintf(line_of(state), "approvals %u\n", genesis->approvals);

	for (size_t i = 0; i < genesis->port_count; i++) {
		fprintf(line_of(state), "port %s\n",
			ENCODED(record_port, &genesis->ports[i]));
		if (genesis->locations[i].port.size > 0)
			fprintf(line_of(state), "location %s\n",
				ENCODED(record_location,
					&genesis->locations[i]));
	}
	for (size_t i = 0; i < genesis->party_count; i++)
		fprintf(line_of(state), "party %s\n",
			ENCODED(record_party, &genesis->parties[i]));
	for (size_t i = 0; i < genesis->node_count; i++)
		fprintf(line_of(state), "node %s\n",
			ENCODED(record_node, &genesis->nodes[i]));
}

enum err __wrap_state_init(struct state **out, struct arena *arena,
	const struct state_limits *limits, const struct genesis *genesis)
{
	enum err err = __real_state_init(out, arena, limits, genesis);

	if (err != ERR_OK)
		return err;
	log_genesis(*out, genesis);
	fprintf(line_of(*out), "start " CAPACITIES_FORMAT "\n",
		CAPACITIES(limits->));
	return ERR_OK;
}

void __wrap_state_set_chain(struct state *state, uint8_t chain)
{
	fprintf(line_of(state), "chain %u\n", chain);
	__real_state_set_chain(state, chain);
}

void __wrap_contract_begin(struct state *state, uint64_t height, time_ms now,
	struct transitions *transitions)
{
	fprintf(line_of(state), "block %+" PRId64 " %" PRIu64 "\n",
		now - state_time(state), height);
	__real_contract_begin(state, height, now, transitions);
}

bool __wrap_contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions)
{
	fprintf(line_of(state), "tx %u %d %s\n", tx_index, *member_free,
		ENCODED(tx, &tx->body));
	return __real_contract_execute(state, tx, tx_index, member_free,
		receipt, scratch, transitions);
}
