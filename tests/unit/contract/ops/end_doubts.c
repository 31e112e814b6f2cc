/* tests/unit/contract/ops/end_doubts.c -- each refusal of `end_doubts`.
 * report_doubt.c tests its effect. */
#include "unit/contract/pads_fixture.h"

static uint64_t end_doubts(const char *port, const char *pad)
{
	struct op_end_doubts op = {view_text(port), view_text(pad)};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_end_doubts, &op);
	return submit_op();
}

TEST(only_its_controller_ends_the_doubts_of_a_pad)
{
	needs_version_4();
	assert_int_equal(end_doubts("east", "z"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(end_doubts("west", "b"), REFUSAL_NOT_CONTROLLER);
	GRANT(end_doubts("east", "a"));
}
