/* tests/unit/calls/calls_exchange.c -- the transactions of a flight's step. */
/* test: short sanitized */
#include "unit/unit.h"

#include "calls/exchange.h"

static const struct perch_tx_status *grant(
	struct exchange *self, struct perch_tx *, bool)
{
	static const struct perch_tx_status granted = {.op_count = 1};

	assert_null(self->call->file);
	return &granted;
}

TEST(a_leftover_file_blocks_no_abort_and_no_emergency)
{
	struct perch_call call = {.file = "booking.tx"};
	struct exchange exchange = {&call, grant};
	struct perch_reservation flight = {0};
	bool may_start;

	assert_true(exchange_abort(&exchange, &flight.id, &may_start));
	assert_true(exchange_emergency(&exchange, &flight, NULL, false));
	assert_string_equal(call.file, "booking.tx");
}
