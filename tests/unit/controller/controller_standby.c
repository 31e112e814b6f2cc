/* tests/unit/controller/controller_standby.c -- the orders
 * that a controller takes over from another one, or from its last process. */
/* test: short sanitized arm64 */
#include "controller/core/predecessor.h"
#include "core_fixture.h"

/* ---- emergencies ---- */

static void restart_waiting(void)
{
	restart_core();
	fixture.core.is_in_service = false;
}

/* Pass an operation of an old block, without entering service. */
static void read_op(uint64_t height, unsigned kind, struct perch_outcome result)
{
	struct core_actions out = {0};
	struct perch_op op = {
		kind, .reservation = result.reservation, .start = result.start};

	core_update(&fixture.core,
		&(struct core_event){CORE_OP, .now = fixture.now,
			.height = height, .as_of = BEGIN + (int64_t)height,
			.signer = fixture.op_signer, .op = &op,
			.outcome = &result},
		&out);
	if (fixture.core.is_unsaved)
		fixture.saved = fixture.journal;
}

static void read_emergency(uint64_t height, const char *port)
{
	struct perch_outcome outcome = {.reservation = {{7}},
		.has_slot = true,
		.pad = "A",
		.state = PERCH_CONTINGENT,
		.end = BEGIN + 15 * MINUTE};

	snprintf(outcome.port, sizeof(outcome.port), "%s", port);
	read_op(height, PERCH_OP_DECLARE_EMERGENCY, outcome);
}

static void read_diverted_emergency(void)
{
	read_emergency(1, "haneda");
	read_emergency(2, "naha");
}

static bool inherits_order(void)
{
	predecessor_hand_over(
		&fixture.core, &fixture.interlock, fixture.now, true);
	return interlock_has_order(&fixture.interlock, PAD_A, true);
}

TEST(a_restart_does_not_revive_the_order_of_an_old_emergency)
{
	for (int has_served = 0; has_served <= 1; has_served++) {
		begin();
		fixture.core.is_in_service = has_served;
		read_diverted_emergency();
		fixture.now += 3 * MINUTE;
		restart_waiting();
		read_diverted_emergency();
		assert_false(inherits_order());
	}
}

TEST(an_old_block_may_have_become_final_just_now)
{
	begin();
	fixture.now += 5 * MINUTE;
	restart_waiting();
	read_diverted_emergency();
	fixture.now += MINUTE;
	assert_true(inherits_order());
}

TEST(a_slow_clock_does_not_shorten_an_assumed_order)
{
	for (int restarts = 0; restarts <= 1; restarts++) {
		begin();
		restart_waiting();
		read_diverted_emergency();
		fixture.core.is_unsaved = false;
		core_correct_clock(&fixture.core, 5 * MINUTE);
		fixture.now += 5 * MINUTE;
		fixture.core.now = fixture.now;
		if (restarts) {
			if (fixture.core.is_unsaved)
				fixture.saved = fixture.journal;
			restart_waiting();
			read_diverted_emergency();
		}
		assert_true(inherits_order());
	}
}

/* ---- reports ---- */

static void read_report(unsigned kind, const char *aircraft, bool is_incursion)
{
	struct core_actions out = {0};
	struct perch_op op = {kind, .port = "haneda", .pad = "A"};
	struct core_event event = {CORE_OP, .now = fixture.now,
		.height = ++fixture.height, .as_of = fixture.now, .op = &op,
		.outcome = &(struct perch_outcome){.incursion = is_incursion}};

	snprintf(op.aircraft, sizeof(op.aircraft), "%s", aircraft);
	core_update(&fixture.core, &event, &out);
}

/* JA01 has landed, a report about JA02 follows, and the staff free the pad.
 * True if the next controller, which finds `found` there, reports it. */
static bool reports_landing_after(
	const char *found, unsigned kind, bool is_incursion)
{
	begin();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	restart_waiting();
	read_report(PERCH_OP_LANDED, "JA01", false);
	read_report(kind, "JA02", is_incursion);

	send_ledger();
	set_pad(PAD_A, found, true);
	pass_time(1000);
	return has_action(ACTION_SUBMIT, CORE_TX_LANDED);
}

TEST(a_false_report_of_another_aircraft_does_not_repeat_a_landing)
{
	assert_true(reports_landing_after("JA01", PERCH_OP_LANDED, false));
	assert_false(reports_landing_after("JA01", PERCH_OP_LANDED, true));
	assert_false(reports_landing_after("JA01", PERCH_OP_DEPARTED, true));
	assert_false(reports_landing_after("JA02", PERCH_OP_LANDED, true));
}
