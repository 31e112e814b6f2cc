/* tests/unit/controller/controller_late.c -- receipts, blocks and timetables
 * that reach a controller after newer ones. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static const struct perch_outcome occupied = {
	.has_fact = true, .state = PERCH_OCCUPIED};

static void make_contingent(struct perch_reservation *r)
{
	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE;
	r->version++;
	send_ledger();
}

static struct core_tx break_off(void)
{
	fixture.pads[PAD_A].broken_off++;
	send_pads();
	return submitted_tx(CORE_TX_REVOKE);
}

/* True if the core gives or repeats an order. */
static bool orders_a_movement(void)
{
	fixture.actions.count = 0;
	pass_time(2 * CORE_RETRY_MS);
	return has_action(ACTION_MOVE, CORE_TX_NONE);
}

/* ---- a receipt after a newer timetable ---- */

TEST(a_late_revoke_keeps_the_newer_permit)
{
	struct perch_reservation *r = begin_cleared();
	struct core_tx tx = break_off();

	declare_emergency(r, false);
	grant_at(fixture.height, &tx, NULL);
	assert_true(orders_a_movement());
}

TEST(an_order_is_still_aborted_after_a_late_revoke)
{
	struct perch_reservation *r = begin_cleared();
	struct core_tx tx = break_off();

	declare_emergency(r, false);
	grant_at(fixture.height, &tx, NULL);
	assert_true(orders_a_movement());

	fixture.count = 0;
	send_ledger();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(a_late_revoke_leads_to_a_new_clearance)
{
	struct perch_reservation *r = begin_cleared();
	struct core_tx tx = break_off();

	r->state = PERCH_CONFIRMED;
	send_ledger();
	grant_at(fixture.height, &tx, NULL);
	assert_false(orders_a_movement());
	clear(r);
}

TEST(a_late_clearance_keeps_the_permit_of_an_emergency)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	struct core_tx tx = request_clear(r);

	declare_emergency(r, false);
	grant_at(fixture.height, &tx, NULL);
	assert_true(orders_a_movement());
}

TEST(a_late_vacated_does_not_free_the_pad_of_the_next_aircraft)
{
	begin();
	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	struct core_tx tx = submitted_tx(CORE_TX_VACATED);
	uint64_t height = ++fixture.height;

	add_reservation(PAD_A, "JA02", PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	send_ledger();
	grant_at(height, &tx,
		&(struct perch_outcome){
			.has_fact = true, .state = PERCH_RELEASED});
	assert_true(fixture.core.pads[PAD_A].ledger.blocked);
	assert_int_equal(
		fixture.core.reservations[0].ledger.state, PERCH_OCCUPIED);
}

/* The count is part of the next report's id. */
TEST(a_late_incursion_counts_once)
{
	begin();
	set_pad(PAD_A, "JA02", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);

	fixture.port.pads[PAD_A].blocked = true;
	fixture.port.pads[PAD_A].incursions = 1;
	send_ledger();
	grant_at(fixture.height, &tx,
		&(struct perch_outcome){
			.has_fact = true, .incursion = true, .blocked = true});
	assert_int_equal(fixture.core.pads[PAD_A].ledger.incursions, 1);
}

TEST(a_late_usable_keeps_a_newer_report)
{
	begin();
	memcpy(fixture.port.pads[PAD_A].unusable, "ice", sizeof("ice"));
	send_ledger();
	pass_time(CORE_RECOVER_MS);
	struct core_tx tx = submitted_tx(CORE_TX_USABLE);
	uint64_t height = ++fixture.height;

	send_ledger();
	grant_at(height, &tx, NULL);
	assert_string_equal(fixture.core.pads[PAD_A].ledger.unusable, "ice");
}

/* ---- while the timetable is behind ---- */

TEST(a_late_clearance_does_not_undo_its_landing)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));
	uint64_t height = ++fixture.height;

	set_pad(PAD_A, "JA01", true);
	struct core_tx landed = submitted_tx(CORE_TX_LANDED);
	grant(&landed, &occupied);
	grant_at(height, &tx, NULL);
	assert_int_equal(
		fixture.core.reservations[0].ledger.state, PERCH_OCCUPIED);
}

TEST(a_late_stay_does_not_report_the_next_take_off)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	r->flags = PERCH_UNREPORTED;
	r->until = fixture.now - 10 * MINUTE;
	send_ledger();
	struct core_tx stayed = submitted_tx(CORE_TX_STAYED);
	uint64_t height = ++fixture.height;

	struct core_tx tx = request_clear(r);
	grant(&tx, NULL);
	grant_at(height, &stayed,
		&(struct perch_outcome){
			.has_fact = true, .state = PERCH_CONFIRMED});
	assert_int_equal(
		fixture.core.reservations[0].ledger.flags, PERCH_UNREPORTED);
}

/* The operator has gone around, and asks again. */
TEST(an_older_timetable_does_not_restore_the_clearance_before_a_request)
{
	struct perch_reservation *r = begin_cleared();
	struct perch_reservation before = *r;

	fixture.height++;
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	send_event((struct core_event){.type = CORE_LEDGER,
		.height = fixture.height - 1,
		.port = &fixture.port,
		.reservations = &before,
		.count = 1});
	assert_false(orders_a_movement());
}

TEST(a_request_waits_for_the_timetable_that_shows_its_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	memcpy(r->pad, "C", sizeof("C"));
	r->nonce++;
	r->asked = fixture.now;
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	send_ledger();
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_C);
}

TEST(a_request_is_answered_although_each_timetable_lacks_a_repetition)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	r->nonce++;
	r->asked = fixture.now;
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	for (int i = 0; i < 2; i++) {
		send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
		send_event((struct core_event){.type = CORE_LEDGER,
			.height = fixture.height - 1,
			.port = &fixture.port,
			.reservations = r,
			.count = 1});
	}
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_repetition_in_the_block_of_the_clearance_stops_nothing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	struct core_tx tx = request_clear(r);

	grant(&tx, NULL);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
	fixture.height--;
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

/* A node of the feed has hidden the block that diverted the reservation. */
TEST(the_guards_watch_the_pad_that_the_receipt_names)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	tx.pad = PAD_C;
	grant(&tx, NULL);
	set_pad(PAD_C, "JA02", false);
	assert_int_equal(submitted_tx(CORE_TX_REVOKE).pad, PAD_C);
}

TEST(a_clearance_at_another_port_moves_nothing_here)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));
	struct perch_outcome outcome = clear_outcome(&tx);

	memcpy(outcome.port, "narita", sizeof("narita"));
	grant(&tx, &outcome);
	assert_false(orders_a_movement());
}

TEST(a_late_report_does_not_name_the_next_flight)
{
	struct perch_reservation *r = begin_cleared();

	set_pad(PAD_A, "JA01", true);
	set_pad(PAD_A, NULL, false);
	/* The first report has expired, and the aircraft flies here again. */
	fixture.saved.pads[PAD_A].movements[0].valid_until = 0;
	r->id.bytes[1] = 1;
	r->state = PERCH_CONFIRMED;
	r->flags = PERCH_AIRBORNE;
	fixture.actions.count = 0;
	restart_core();
	assert_string_equal(submitted_tx(CORE_TX_LANDED).aircraft, "JA01");
	assert_false(submitted_tx(CORE_TX_LANDED).has_reservation);
}

/* Let the first report get lost, and return the one that replaces it. */
static struct core_tx renew(enum core_tx_kind kind)
{
	struct core_tx lost = submitted_tx(kind);

	fixture.now += 10 * MINUTE;
	fixture.actions.count = 0;
	send_ledger();
	pass_time(500);
	send_event((struct core_event){CORE_TX_STATUS, .id = lost.id,
		.tx_status = TX_STATUS_UNKNOWN, .height = fixture.height,
		.as_of = fixture.now, .since = 1});
	pass_time(CORE_ASK_MS);
	return submitted_tx(kind);
}

TEST(a_blind_pad_does_not_show_that_the_next_flight_has_landed)
{
	struct perch_reservation *r = begin_cleared();

	set_pad(PAD_A, "JA01", true);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	r->id.bytes[1] = 1;
	r->state = PERCH_CONFIRMED;
	r->flags = PERCH_AIRBORNE;
	assert_true(renew(CORE_TX_LANDED).has_reservation);

	r->id.bytes[1] = 2;
	r->start = fixture.now;
	r->end = r->start + 15 * MINUTE;
	assert_false(renew(CORE_TX_LANDED).has_reservation);
}

static struct perch_reservation *leave_early(enum perch_movement movement)
{
	struct perch_reservation *r = begin_with(movement);

	r->start = fixture.now + 12 * MINUTE;
	r->end = r->start + MINUTE;
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	set_pad(PAD_A, NULL, true);
	return r;
}

TEST(a_late_report_names_no_take_off_that_was_booked_since)
{
	leave_early(PERCH_DEPARTURE);
	assert_true(renew(CORE_TX_DEPARTED).has_reservation);

	leave_early(PERCH_DEPARTURE)->id.bytes[1] = 1;
	assert_false(renew(CORE_TX_DEPARTED).has_reservation);
}

/* Leave with a take-off that the controller reads only later. Its block is
 * `after_ms` younger than the lift-off. */
static struct perch_reservation *book_in_outage(int64_t after_ms)
{
	struct perch_reservation *r = leave_early(PERCH_DEPARTURE);

	r->id.bytes[1] = 1;
	r->height = ++fixture.height;
	send_event((struct core_event){.type = CORE_OP,
		.height = r->height,
		.as_of = submitted_tx(CORE_TX_DEPARTED).time + after_ms,
		.op = &(struct perch_op){PERCH_OP_RESERVE},
		.outcome = &(struct perch_outcome){0}});
	return r;
}

TEST(the_blocks_of_an_outage_show_what_was_booked_before_a_take_off)
{
	book_in_outage(0);
	assert_true(renew(CORE_TX_DEPARTED).has_reservation);

	book_in_outage(1);
	assert_false(renew(CORE_TX_DEPARTED).has_reservation);

	book_in_outage(0)->version = 2; /* as after `reassign` */
	assert_false(renew(CORE_TX_DEPARTED).has_reservation);

	book_in_outage(0);
	core_correct_clock(&fixture.core, -MINUTE);
	assert_false(renew(CORE_TX_DEPARTED).has_reservation);
}

TEST(a_request_shows_what_was_booked_before_a_take_off)
{
	struct perch_reservation *r = leave_early(PERCH_DEPARTURE);

	r->id.bytes[1] = 1;
	r->asked = submitted_tx(CORE_TX_DEPARTED).time;
	assert_true(renew(CORE_TX_DEPARTED).has_reservation);
}

TEST(a_take_off_names_no_later_slot_that_may_be_its_landing)
{
	leave_early(PERCH_ANY);
	assert_true(submitted_tx(CORE_TX_DEPARTED).has_reservation);

	add_reservation(PAD_C, "JA01", PERCH_DEPARTURE);
	assert_false(renew(CORE_TX_DEPARTED).has_reservation);
}

TEST(a_report_does_not_name_an_ended_flight_before_the_present_one)
{
	struct perch_reservation *ended = begin_reserved(PERCH_ARRIVAL);
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);

	ended->state = PERCH_CONTINGENT;
	ended->flags = PERCH_PRESUMED;
	ended->start = ended->end = fixture.now - 60 * MINUTE;
	send_ledger();
	set_pad(PAD_A, "JA01", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
}

/* ---- an emergency that ends while the controller is off ---- */

static void restart_with_emergency(struct perch_reservation *r)
{
	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE;
	fixture.pads[PAD_A] =
		(struct pad_state){.is = PAD_OCCUPIED, .aircraft = "JA01"};
	fixture.actions.count = 0;
	restart_core();
}

TEST(a_flight_from_a_field_is_reported_after_a_restart)
{
	restart_with_emergency(begin_reserved(PERCH_ARRIVAL));
	assert_true(submitted_tx(CORE_TX_LANDED).has_reservation);
}

TEST(a_stay_ends_after_a_restart_only_if_its_aircraft_was_seen_to_leave)
{
	for (int has_left = 0; has_left < 2; has_left++) {
		begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
		set_pad(PAD_A, "JA01", false);
		send_ledger();
		if (has_left) {
			fixture.pads[PAD_A] = (struct pad_state){
				.is = PAD_UNKNOWN, .departed = "JA01"};
			send_pads();
			struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
			grant(&tx, NULL);
		}

		restart_with_emergency(
			add_reservation(PAD_A, "JA01", PERCH_ARRIVAL));
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_VACATED), has_left);
	}
}

TEST(a_return_that_has_asked_for_a_later_window_is_reported_with_it)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	r->start = fixture.now + 2 * MINUTE;
	r->asked = fixture.now;
	fixture.pads[PAD_A] =
		(struct pad_state){.is = PAD_OCCUPIED, .aircraft = "JA01"};
	restart_core();
	assert_true(submitted_tx(CORE_TX_LANDED).has_reservation);
}

TEST(a_round_trip_that_is_back_before_its_window_ends_the_old_stay)
{
	begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	r->has_pair = true;
	r->start = fixture.now + 2 * MINUTE;
	r->asked = fixture.now;
	fixture.pads[PAD_A] =
		(struct pad_state){.is = PAD_OCCUPIED, .aircraft = "JA01"};
	fixture.actions.count = 0;
	restart_core();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
}

TEST(a_return_is_kept_whose_take_off_an_earlier_process_has_measured)
{
	begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	pass_time(2 * MINUTE);
	add_reservation(PAD_A, "JA01", PERCH_DEPARTURE)->flags =
		PERCH_UNREPORTED;
	send_ledger();
	set_pad(PAD_A, NULL, true);
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);

	restart_core();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	send_pads();
	grant(&tx, NULL);
	fixture.count = 1;
	send_ledger();
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 1);
}

TEST(a_return_is_kept_whose_aircraft_a_new_process_finds_above_its_pad)
{
	struct pad_state *pad = &fixture.pads[PAD_A];

	begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	pad->is = PAD_UNKNOWN;
	memcpy(pad->settled_overhead, "JA01", sizeof("JA01"));
	restart_core();
	pass_time(2000);

	pad->settled_overhead[0] = '\0';
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 1);
}

TEST(a_return_is_kept_although_the_last_stay_is_contingent)
{
	struct perch_reservation *stay = begin_with(PERCH_ARRIVAL);

	stay->state = PERCH_CONTINGENT;
	stay->flags = PERCH_ON_PAD;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	pass_time(2 * MINUTE);
	set_pad(PAD_A, NULL, true);
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	send_pads();
	grant(&tx, NULL);
	send_ledger();
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 1);
}

TEST(a_touchdown_that_is_the_first_measurement_keeps_its_time)
{
	struct pad_state *pad = &fixture.pads[PAD_A];

	begin();
	pad->is = PAD_UNKNOWN;
	start_core();
	fixture.now += 1000;
	pad->landed_at = fixture.now;
	fixture.now += 2000;
	set_pad(PAD_A, "JA01", true);

	pass_time(500);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, pad->landed_at);
}

TEST(an_emergency_that_the_timetable_lacks_ends_on_the_next_pad)
{
	struct perch_reservation *r = begin_cleared();
	struct perch_reservation emergency = *r;

	emergency.state = PERCH_CONTINGENT;
	emergency.end = fixture.now + 15 * MINUTE;
	send_op((struct perch_op){PERCH_OP_DECLARE_EMERGENCY}, &emergency);
	pass_time(1000);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));

	set_pad(PAD_C, "JA01", true);
	assert_false(fixture.core.pads[PAD_A].has_order);
}

/* ---- aircraft that only seem to have landed ---- */

TEST(a_request_to_land_before_the_take_off_is_no_landing)
{
	begin_reserved(PERCH_DEPARTURE);
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);

	set_pad(PAD_A, "JA01", false);
	fixture.now += 1000;
	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	r->asked = fixture.now;
	restart_core();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

/* After a take-off to a field, the ledger takes the next slot for a landing. */
TEST(an_aircraft_that_is_carried_to_a_guessed_landing_has_not_landed)
{
	for (uint64_t nonce = 0; nonce < 2; nonce++) {
		struct perch_reservation *r = begin_with(PERCH_ANY);

		r->flags = PERCH_AIRBORNE;
		r->nonce = nonce;
		send_ledger();
		set_pad(PAD_A, "JA01", false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	}
}

TEST(an_aircraft_that_outlasts_its_guessed_landing_has_landed)
{
	struct perch_reservation *r = begin_with(PERCH_ANY);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	make_contingent(r);
	assert_true(submitted_tx(CORE_TX_LANDED).has_reservation);
}

TEST(an_aircraft_that_is_carried_here_from_another_port_has_not_landed)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE | PERCH_DISPUTED;
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

/* The predecessor has reported the take-off of a round trip. */
TEST(a_measurement_from_before_the_take_off_ends_no_flight)
{
	begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	set_pad(PAD_A, "JA01", false);
	start_core();
	fixture.now += 500;

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	r->flags = PERCH_AIRBORNE;
	r->has_pair = true;
	r->start = fixture.now + 2 * MINUTE;
	fixture.actions.count = 0;
	send_op_at(++fixture.height,
		(struct perch_op){PERCH_OP_DEPARTED, .port = "haneda",
			.pad = "A", .aircraft = "JA01", .time = fixture.now},
		(struct perch_outcome){0});
	send_ledger();
	send_sync();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
}

TEST(the_end_of_a_silence_is_not_reported_as_a_silent_device)
{
	begin();
	fixture.pads[PAD_A] = (struct pad_state){
		.is = PAD_UNKNOWN, .is_silent = true, .refusal = "not heard"};
	send_pads();
	fixture.pads[PAD_A] = (struct pad_state){.is = PAD_UNKNOWN};
	pass_time(CORE_UNKNOWN_MS + 1000);
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
	assert_string_equal(tx.state.refusal, "not heard");
}

/* Report a landing, and restart with a new key before the receipt comes. */
static struct core_tx rotate_key_during_report(void)
{
	begin_cleared();
	fixture.core.config.key.bytes[0] = 1;
	set_pad(PAD_A, "JA01", true);
	struct core_tx landed = submitted_tx(CORE_TX_LANDED);

	fixture.key.bytes[0] = 2;
	fixture.actions.count = 0;
	restart_core();
	assert_false(has_action(ACTION_RESEND, CORE_TX_LANDED));
	assert_true(has_action(ACTION_ASK, CORE_TX_LANDED));
	assert_int_equal(
		core_report_signer(&fixture.core, &landed.id)->bytes[0], 1);
	return landed;
}

TEST(a_new_key_does_not_repeat_a_report)
{
	struct core_tx landed = rotate_key_during_report();

	grant(&landed, &(struct perch_outcome){
			       .has_fact = true, .state = PERCH_OCCUPIED});
	assert_int_equal(fixture.saved.pads[PAD_A].count, 0);
}

TEST(a_new_key_replaces_a_report_that_has_expired)
{
	struct core_tx landed = rotate_key_during_report();

	pass_time(CORE_VALID_MS + CORE_SYNCED_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	send_event((struct core_event){CORE_TX_STATUS, .id = landed.id,
		.tx_status = TX_STATUS_UNKNOWN, .height = fixture.height,
		.as_of = fixture.now, .since = 1});
	pass_time(CORE_ASK_MS);

	struct core_tx again = submitted_tx(CORE_TX_LANDED);
	assert_int_equal(again.time, landed.time);
	assert_int_equal(
		core_report_signer(&fixture.core, &again.id)->bytes[0], 2);
}
