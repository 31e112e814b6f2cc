/* tests/unit/contract/ops/report_outage.c -- the effect of `report_outage`, and
 * when a voter sends it. fees.c has its effect on fees.
 */
#include "contract/readiness/outage.h"
#include "contract/readiness/readiness.h"
#include "unit/fixtures/device_ops.h"
#include "unit/fixtures/ledger_ops.h"

TEST(a_voter_reports_an_outage_once)
{
	const struct key *node = &node_keys(1)->key;
	struct op_set_price price = {.port = view_text("east"),
		.name = view_text("fee"),
		.formula = view_text("100"),
		.currency = view_text("JPY")};

	if (test_protocol() < 3)
		skip();
	assert_int_equal(
		report_outage(1, "nowhere", true), REFUSAL_UNKNOWN_PAD);
	assert_false(outage_is_news(f->memory.state, 0, node, true));

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_set_price, &price);
	assert_int_equal(submit_op(), 0);
	for (int is_down = 1; is_down >= 0; is_down--) {
		assert_true(outage_is_news(f->memory.state, 0, node, is_down));
		assert_int_equal(report_outage(1, "east", is_down), 0);
		assert_false(outage_is_news(f->memory.state, 0, node, is_down));
		assert_snapshot_loads();
	}
}

TEST(a_restart_is_no_outage)
{
	struct outage_view view = {0};

	assert_false(outage_view_update(&view, READINESS_SILENT, 1000));
	assert_false(outage_view_update(&view, READINESS_READY, 9000));
	assert_false(outage_view_update(&view, READINESS_SILENT, 20000));
	assert_true(outage_view_update(&view, READINESS_CLOCK, 35000));
	assert_true(view.is_down);

	assert_false(outage_view_update(&view, READINESS_READY, MINUTE));
	assert_false(outage_view_update(&view, READINESS_PADS, 5 * MINUTE));
	assert_true(outage_view_update(&view, READINESS_UNKNOWN, 6 * MINUTE));
	assert_false(view.is_down);
}
