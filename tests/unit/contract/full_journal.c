/* tests/unit/contract/full_journal.c -- operations with a full undo journal.
 *
 * The linker adds a charge that no transaction has caused, so tests/corpus
 * cannot record this test.
 */
/* test: short sanitized version_1 version_2 version_3 */
#include "contract/booking/overdue.h"
#include "contract/state/undo.h"
#include "unit/fixtures/ledger_ops.h"

AROUND_EACH(ledger_open, ledger_close);

/* The effects of time before the next transaction fill the journal. */
static bool fills_journal;

__typeof__(overdue_apply) __real_overdue_apply, __wrap_overdue_apply;

void __wrap_overdue_apply(
	struct state *state, const struct tx *tx, const struct cause *cause)
{
	__real_overdue_apply(state, tx, cause);
	if (fills_journal)
		undo_charge(state, UNDO_OPS_MAX);
	fills_journal = false;
}

TEST(a_full_journal_admits_only_a_fact_or_an_emergency_that_comes_first)
{
	struct flight_plan flight = begin_flight();
	struct op_declare_emergency emergency = {flight.arrival};

	fills_journal = true;
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	next_block(1);
	fills_journal = true;
	assert_int_equal(
		reserve(BOB, "west", "b", f->now + HOUR, f->now + 2 * HOUR),
		REFUSAL_FULL);
	next_block(1);

	struct tx_builder *builder = new_tx(ALICE, TX_MODE_EACH);
	add_emergency_op(builder, &emergency);
	add_emergency_op(builder, &emergency);
	fills_journal = true;
	assert_int_equal(submit(), 0);
	assert_int_equal(f->result.receipt.ops[0].code, 0);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_FULL);
}
