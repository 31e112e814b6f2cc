/* tests/unit/ledger_fixture.h -- a state of the contract, to which a test
 * submits transactions one by one. A program has one such ledger, `f`. Usually
 * it opens a new one for each test: AROUND_EACH(ledger_open, ledger_close).
 */
#ifndef PERCH_TESTS_UNIT_LEDGER_FIXTURE_H
#define PERCH_TESTS_UNIT_LEDGER_FIXTURE_H

#include "tx_builder.h"

struct ledger_fixture {
	struct genesis *genesis;
	struct state_memory memory;
	struct tx_builder builder;
	struct tx_result result;
	struct transitions *transitions;
	uint64_t number; /* number of the last transaction */
	uint64_t height;
	time_ms now;
	bool member_free;
};

UNUSED static struct ledger_fixture *f;

/* Refusal codes that occurred in this test program. */
UNUSED static bool reproduced[256];
/* Refusal codes that occurred, by kind of operation: [kind][code]. */
UNUSED static bool refused_with[256][256];

UNUSED static void begin_block(time_ms now)
{
	f->now = now;
	f->height++;
	f->member_free = true;
	contract_begin(f->memory.state, f->height, f->now, f->transitions);
}

/* Begin the next block after this time, and before it those that are due in the
 * meantime. */
UNUSED static void next_block(time_ms later)
{
	time_ms now = f->now + later, due;

	f->transitions->count = 0;
	while ((due = state_block_due(f->memory.state)) < now &&
		f->now + 1 < now)
		begin_block(due > f->now ? due : f->now + 1);
	begin_block(now);
}

/* Begin the next block after an outage: no block was made when it was due. */
UNUSED static void next_block_after_outage(time_ms later)
{
	f->transitions->count = 0;
	begin_block(f->now + later);
}

UNUSED static void ledger_open(void)
{
	f = calloc(1, sizeof(*f));
	assert_non_null(f);
	f->genesis = genesis_new();
	f->transitions = calloc(1, sizeof(*f->transitions));
	state_memory_open(
		&f->memory, f->genesis, &state_limits_small, JOURNAL_BYTES);
	f->now = T0;
	next_block(1);
}

/* Start the ledger again from its genesis, which the test may have changed. */
UNUSED static void ledger_restart(const struct state_limits *limits)
{
	state_memory_close(&f->memory);
	state_memory_open(&f->memory, f->genesis, limits, JOURNAL_BYTES);
	f->height = 0;
	next_block(1);
}

/* Make a second state from a snapshot of the ledger's state. Loading computes
 * all hashes anew, so it detects a hash that was not updated. */
UNUSED static void ledger_copy(struct state_memory *copy)
{
	struct hash root = state_root(f->memory.state);
	uint8_t *bytes = malloc(state_save_bytes(f->memory.state));
	size_t size = state_save(f->memory.state, bytes);

	state_memory_open(copy, f->genesis, &state_limits_small, JOURNAL_BYTES);
	assert_int_equal(state_load(copy->state, f->genesis,
				 view_of(bytes, size), &root),
		ERR_OK);
	free(bytes);
}

UNUSED static void ledger_close(void)
{
	state_memory_close(&f->memory);
	free(f->genesis);
	free(f->transitions);
	free(f);
}

UNUSED static struct tx_builder *new_tx(enum who who, uint64_t mode)
{
	start_tx(&f->builder, who, ++f->number, f->now + MINUTE, mode);
	return &f->builder;
}

/* Run the transaction. Return the result code of the whole transaction. */
UNUSED static uint64_t submit(void)
{
	execute_tx(f->memory.state, &f->builder, 3, &f->member_free, &f->result,
		f->transitions);
	assert_true(f->result.fresh);
	reproduced[f->result.receipt.code] = true;
	for (size_t i = 0; i < f->result.receipt.ops_count; i++) {
		uint64_t code = f->result.receipt.ops[i].code;

		reproduced[code] = true;
		refused_with[f->builder.tx.ops[i].kind][code] = true;
	}
	return f->result.receipt.code;
}

/* Run a transaction, which must not be refused as a whole. Return the result
 * code of its first operation. */
UNUSED static uint64_t submit_op(void)
{
	assert_int_equal(submit(), REFUSAL_GRANTED);
	assert_int_equal(f->result.receipt.ops_count, f->builder.tx.ops_count);
	return f->result.receipt.ops[0].code;
}

UNUSED static uint64_t reserve(enum who who, const char *port, const char *pad,
	time_ms start, time_ms end)
{
	add_reserve(new_tx(who, TX_MODE_ALL), port, pad, start, end, "", 0,
		MOVEMENT_ANY);
	return submit_op();
}

UNUSED static uint64_t amend(enum who who, const struct id *id,
	uint64_t version, const char *pad, time_ms start, time_ms end)
{
	add_amend(new_tx(who, TX_MODE_ALL), id, version, pad, start, end);
	return submit_op();
}

UNUSED static uint64_t cancel(enum who who, const struct id *id)
{
	add_cancel(new_tx(who, TX_MODE_ALL), id);
	return submit_op();
}

UNUSED static struct id granted_id(void)
{
	return receipt_id(&f->result.receipt, 0);
}

UNUSED static void new_flight_tx(
	uint64_t mode, time_ms departure, time_ms arrival, const char *arriving)
{
	struct tx_builder *builder = new_tx(ALICE, mode);

	add_reserve(builder, "east", "a", departure, departure + 5 * MINUTE,
		"X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(builder, "west", "b", arrival, arrival + 5 * MINUTE,
		arriving, 1, MOVEMENT_ARRIVAL);
}

#endif
