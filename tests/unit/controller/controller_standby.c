/* tests/unit/controller/controller_standby.c -- the orders, offers and stops
 * that a controller takes over from another one, or from its last process. */
/* test: short sanitized arm64 */
#include "controller/core/actions.h"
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

static bool is_pad_kept(void)
{
	return core_is_kept(&fixture.core, PAD_A, NULL);
}

static struct perch_reservation *begin_serving(void)
{
	struct perch_reservation *r = begin_airborne(false);

	fixture.core.is_in_service = true;
	return r;
}

TEST(anybodys_diversion_keeps_the_old_pad_until_the_pilot_asks)
{
	for (uint8_t key = OTHER_CONTROLLER; key <= UNKNOWN_DEVICE; key++) {
		struct perch_reservation *r = begin_serving();

		read_go_around(r, key);
		pass_time(MINUTE);
		assert_true(is_pad_kept());

		r->nonce++;
		r->asked = fixture.now;
		send_ledger();
		assert_false(is_pad_kept());
	}
}

TEST(a_diversion_keeps_the_old_pad_only_within_the_old_window)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	r->start = BEGIN + 2 * MINUTE;
	r->end = BEGIN + 3 * MINUTE;
	send_ledger();
	read_go_around(r, OPERATOR);
	assert_false(is_pad_kept());
	pass_time(2 * MINUTE);
	assert_true(is_pad_kept());
	pass_time(MINUTE);
	assert_false(is_pad_kept());
}

static void leave_port(
	struct perch_reservation *r, unsigned kind, bool is_timetable_first)
{
	uint64_t height = ++fixture.height;

	snprintf(r->port, sizeof(r->port), "naha");
	if (is_timetable_first)
		send_ledger();
	fixture.op_signer.bytes[0] = OPERATOR;
	send_op_at(height, (struct perch_op){kind, .reservation = r->id},
		(struct perch_outcome){.reservation = r->id,
			.has_slot = true,
			.port = "naha",
			.pad = "A",
			.state = PERCH_CONFIRMED});
	send_ledger();
	send_covered(fixture.height);
}

TEST(a_diversion_to_another_port_keeps_the_first_pad_for_five_minutes)
{
	for (int i = 0; i < 4; i++) {
		struct perch_reservation *r = begin_serving();

		if (i >= 2)
			read_go_around(r, OPERATOR);
		leave_port(r, PERCH_OP_GO_AROUND, i % 2 != 0);
		restart_core();
		pass_time(4 * MINUTE);
		assert_true(is_pad_kept());
		assert_false(core_is_kept(&fixture.core, PAD_C, NULL));
		pass_time(MINUTE);
		assert_false(is_pad_kept());
	}
}

TEST(a_pad_is_not_kept_against_the_next_flight_of_its_aircraft)
{
	leave_port(begin_serving(), PERCH_OP_GO_AROUND, true);
	add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);
	send_ledger();

	const struct core_reservation *listed = fixture.core.reservations;
	assert_false(core_is_kept(&fixture.core, PAD_A, &listed[0]));
	assert_true(core_is_kept(&fixture.core, PAD_A, &listed[1]));
}

TEST(an_emergency_at_another_port_ends_an_offer)
{
	struct perch_reservation *r = begin_serving();

	read_go_around(r, OPERATOR);
	leave_port(r, PERCH_OP_DECLARE_EMERGENCY, false);
	assert_false(is_pad_kept());
}

TEST(a_flight_keeps_no_pad_at_a_port_that_it_is_diverted_through)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	leave_port(r, PERCH_OP_GO_AROUND, false);
	assert_false(is_pad_kept());
}

TEST(any_move_keeps_the_old_slot_also_if_the_controller_is_down)
{
	for (int i = 0; i < 6; i++) {
		struct perch_reservation *r = begin_serving();

		/* As after a closure, no operation names the landing. */
		if (i / 2 == 0)
			r->pad[0] = 'C';
		else if (i / 2 == 1)
			snprintf(r->port, sizeof(r->port), "naha");
		else
			r->start = BEGIN + 10 * MINUTE;
		struct perch_reservation *other =
			add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);
		other->end = BEGIN + 10 * MINUTE;
		if (i % 2 != 0)
			restart_core();
		send_ledger();
		request_clearance(other);
		assert_int_equal(found_obstacle(), OBSTACLE_MOVING);

		fixture.now += 5 * MINUTE;
		pass_time(500);
		assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_A);
	}
}

TEST(a_slot_is_kept_however_early_it_was_lost_but_delays_no_earlier_one)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
	struct core_reservation other = {.ledger.aircraft = "JA02"};

	r->flags = PERCH_AIRBORNE;
	r->start = BEGIN + 10 * MINUTE;
	r->end = BEGIN + 20 * MINUTE;
	send_ledger();
	read_go_around(r, OPERATOR);
	fixture.now = r->start - MINUTE;
	pass_time(500);

	other.ledger.end = r->start;
	assert_false(core_is_kept(&fixture.core, PAD_A, &other));
	other.ledger.end = r->end;
	assert_true(core_is_kept(&fixture.core, PAD_A, &other));
}

TEST(a_flight_that_has_ended_keeps_no_pad)
{
	for (int is_timetable_first = 0; is_timetable_first <= 1;
		is_timetable_first++) {
		leave_port(begin_serving(), PERCH_OP_END_FLIGHT,
			is_timetable_first);
		assert_false(is_pad_kept());
	}
}

TEST(a_flight_that_is_ended_by_its_take_off_keeps_no_pad)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->has_pair = true;
	r->pair.bytes[0] = 99;
	send_ledger();
	r->flags = PERCH_AIRBORNE;
	send_ledger();

	send_op_at(++fixture.height,
		(struct perch_op){PERCH_OP_TERMINATE, .reservation = r->pair},
		(struct perch_outcome){0});
	fixture.count = 0;
	send_ledger();
	assert_false(is_pad_kept());
}

TEST(an_emergency_waits_for_the_approach_to_a_kept_pad_and_lands_there)
{
	struct perch_reservation *first = begin_serving();

	clear(first);
	first->state = PERCH_CONFIRMED;
	read_go_around(first, OPERATOR);
	assert_true(is_pad_kept());

	struct perch_reservation *urgent =
		add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);
	snprintf(urgent->alternate_pad, sizeof(urgent->alternate_pad), "A");
	declare_emergency(urgent, true);

	int64_t deadline = fixture.now + 2 * MINUTE;
	do {
		assert_true(fixture.now < deadline);
		fixture.actions.count = 0;
		pass_time(500);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));
	} while (!has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(a_kept_pad_is_freed_by_its_own_ports_report_but_not_by_a_third_ports)
{
	struct perch_op landed = {PERCH_OP_LANDED, .port = "kansai", .pad = "C",
		.aircraft = "JA01"};

	leave_port(begin_serving(), PERCH_OP_GO_AROUND, true);
	send_op_at(++fixture.height, landed, (struct perch_outcome){0});
	assert_true(is_pad_kept());

	snprintf(landed.port, sizeof(landed.port), "haneda");
	send_op_at(++fixture.height, landed, (struct perch_outcome){0});
	assert_false(is_pad_kept());
}

TEST(the_staff_free_a_kept_pad_but_not_by_ending_a_stop)
{
	const struct perch_op stop = {PERCH_OP_REPORT_UNUSABLE,
		.port = "haneda", .pad = "A", .reason = "a dog"};
	const struct perch_op release = {
		PERCH_OP_REPORT_UNUSABLE, .port = "haneda", .pad = "A"};
	struct perch_reservation *r = begin_serving();

	send_op(stop, r);
	read_go_around(r, OPERATOR);
	for (int i = 0; i < 2; i++) {
		pass_time(1000);
		send_op(release, r);
		assert_true(is_pad_kept());
	}

	fixture.now += MINUTE;
	send_op(release, r);
	assert_false(is_pad_kept());
}

TEST(an_unseen_offer_counts_with_an_unknown_key_but_not_with_the_operators)
{
	for (uint8_t key = OPERATOR; key <= UNKNOWN_DEVICE; key++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
		struct core_tx offer = {CORE_TX_GO_AROUND, .pad = PAD_A};
		struct pending_submit pending = {0};

		core_submit(
			&fixture.core, &pending, &offer, 0, &fixture.actions);
		fixture.op_tx = pending.tx.id;
		fixture.op_signer.bytes[0] = key;
		r->operator_key.bytes[0] = OPERATOR;
		r->flags = PERCH_AIRBORNE;
		r->pad[0] = 'C';
		restart_waiting();
		read_op(fixture.height, PERCH_OP_GO_AROUND,
			(struct perch_outcome){.reservation = r->id});
		pass_time(500);
		assert_int_equal(is_pad_kept(), key == UNKNOWN_DEVICE);
	}
}

TEST(an_offer_counts_from_when_the_standby_reads_it)
{
	for (int is_known = 0; is_known <= 1; is_known++) {
		struct perch_reservation *r = begin_airborne(is_known);

		fixture.now += 6 * MINUTE;
		read_move(r, OTHER_CONTROLLER);
		send_sync();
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
