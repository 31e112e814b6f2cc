/* tests/unit/controller/controller_standby.c -- the orders, offers and stops
 * that a controller takes over from another one, or from its last process. */
/* test: short sanitized arm64 */
#include "controller/core/offer.h"
#include "controller/core/predecessor.h"
#include "core_fixture.h"

enum {
	OTHER_CONTROLLER = 1,
	OPERATOR,
	UNKNOWN_DEVICE
}; /* first bytes of keys */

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
			.id = fixture.op_tx, .signer = fixture.op_signer,
			.op = &op, .outcome = &result},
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

/* ---- offers ---- */

static struct perch_reservation *begin_airborne(bool knows_predecessor)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	r->end = BEGIN + 15 * MINUTE;
	r->operator_key.bytes[0] = OPERATOR;
	restart_waiting();
	fixture.op_signer.bytes[0] = OTHER_CONTROLLER;
	if (knows_predecessor)
		read_op(1, PERCH_OP_CLEAR,
			(struct perch_outcome){.port = "haneda", .pad = "B"});
	return r;
}

/* Move the landing to pad C. */
static void read_go_around(struct perch_reservation *r, uint8_t signer)
{
	fixture.op_signer.bytes[0] = signer;
	read_op(++fixture.height, PERCH_OP_GO_AROUND,
		(struct perch_outcome){.reservation = r->id,
			.has_slot = true,
			.port = "haneda",
			.pad = "C",
			.start = r->start,
			.state = r->state});
	r->pad[0] = 'C';
	send_ledger();
}

/* The same with an id such as a controller's. */
static void read_move(struct perch_reservation *r, uint8_t signer)
{
	memcpy(&fixture.op_tx.bytes[12], "ctrl", 4);
	read_go_around(r, signer);
}

static bool keeps_pad_after(uint8_t signer, bool is_closed)
{
	struct perch_reservation *r = begin_airborne(false);

	fixture.core.is_in_service = true;
	fixture.core.port.controller.bytes[0] = OTHER_CONTROLLER;
	fixture.core.pads[PAD_A].closed_height =
		is_closed ? ++fixture.height : 0;
	read_go_around(r, signer);
	return core_is_kept(&fixture.core, PAD_A, NULL);
}

TEST(an_offer_of_the_staff_keeps_the_old_pad)
{
	assert_true(keeps_pad_after(OTHER_CONTROLLER, false));
	assert_true(keeps_pad_after(UNKNOWN_DEVICE, true));
	assert_false(keeps_pad_after(UNKNOWN_DEVICE, false));
	assert_false(keeps_pad_after(OPERATOR, true));
}

TEST(an_offer_counts_with_an_unknown_key_but_not_with_the_operators)
{
	read_move(begin_airborne(true), UNKNOWN_DEVICE);
	assert_true(core_is_kept(&fixture.core, PAD_A, NULL));
	read_move(begin_airborne(false), OPERATOR);
	assert_false(core_is_kept(&fixture.core, PAD_A, NULL));
}

TEST(an_offer_counts_from_when_the_standby_reads_it)
{
	for (int is_known = 0; is_known <= 1; is_known++) {
		struct perch_reservation *r = begin_airborne(is_known);

		fixture.now += 6 * MINUTE;
		read_move(r, OTHER_CONTROLLER);
		assert_true(core_is_kept(&fixture.core, PAD_A, NULL));
	}
}

TEST(a_window_that_the_other_device_has_assigned_stays_valid)
{
	struct perch_reservation *r = begin_airborne(true);

	r->state = PERCH_CONTINGENT;
	read_move(r, OTHER_CONTROLLER);
	assert_true(core_has_contingent_right(
		&fixture.core, core_find(&fixture.core, &r->id)));
}

/* ---- released stops ---- */

static void stop_and_release(void)
{
	struct perch_op op = {PERCH_OP_REPORT_UNUSABLE, .port = "haneda",
		.pad = "A", .reason = "a person"};

	send_op_at(++fixture.height, op, (struct perch_outcome){0});
	op.reason[0] = '\0';
	send_op_at(++fixture.height, op, (struct perch_outcome){0});
}

static void check_called_off(int64_t released_after, bool restarts)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	struct core_tx tx = request_clear(r);
	struct perch_outcome clearance = clear_outcome(&tx);
	uint64_t height = ++fixture.height;

	fixture.now += released_after;
	stop_and_release();
	r->state = PERCH_CLEARED;
	r->until = tx.until;
	r->asked = 0;
	if (restarts)
		restart_core();
	grant_at(height, &tx, &clearance);
	send_ledger();
	pass_time(1000);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(a_restart_does_not_start_a_take_off_that_was_stopped)
{
	check_called_off(1000, true);
}

TEST(a_release_at_the_time_of_the_clearance_ends_a_take_off)
{
	check_called_off(0, false);
}

TEST(a_release_bars_no_take_off_after_the_ledgers_time_is_set_back)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	fixture.now += 60 * MINUTE;
	stop_and_release();
	fixture.now = BEGIN;
	restart_core();
	set_pad(PAD_A, "JA01", false);
	clear(r);
}
