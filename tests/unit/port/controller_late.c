/* tests/unit/port/controller_late.c -- receipts, blocks and timetables
 * that reach a controller after newer ones. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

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

/* The `revoke` would withdraw the new clearance. */
TEST(no_clearance_follows_while_a_revoke_is_on_its_way)
{
	struct perch_reservation *r = begin_cleared();
	struct core_tx tx = break_off();

	unclear(r);
	fixture.port.pads[PAD_A].lock_count = 0;
	request_clearance(r);
	assert_false(orders_a_movement());
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	send_receipt(&tx, NULL);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	send_ledger();
	grant_clear();
}

TEST(a_late_receipt_changes_nothing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	struct core_tx tx = request_clear(r);

	apply(&tx);
	unclear(r);
	send_ledger();
	send_receipt(&tx, NULL);
	assert_false(orders_a_movement());
}

/* ---- while the timetable is behind ---- */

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
	send_op((struct perch_op){PERCH_OP_REQUEST_CLEARANCE}, r);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(a_late_report_does_not_name_the_next_flight)
{
	struct perch_reservation *r = begin_cleared();

	set_pad(PAD_A, "JA01", true);
	set_pad(PAD_A, NULL, false);
	/* The staff end the lock, and the aircraft flies here again. */
	fixture.port.pads[PAD_A].lock_count = 0;
	fixture.saved.pads[PAD_A].movements[0].sequence = 0;
	fixture.now += MINUTE;
	r->id.bytes[1] = 1;
	set_lock(r, fixture.now + MINUTE);
	fixture.actions.count = 0;
	restart_core();
	assert_string_equal(submitted_tx(CORE_TX_LANDED).aircraft, "JA01");
	assert_int_equal(submitted_tx(CORE_TX_LANDED).lock, 1);
	assert_false(submitted_tx(CORE_TX_LANDED).has_reservation);
}

/* ---- movements around a restart ---- */

TEST(a_return_is_kept_whose_take_off_an_earlier_process_has_measured)
{
	begin_reserved(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	pass_time(2 * MINUTE);
	set_lock(add_reservation(PAD_A, "JA01", PERCH_DEPARTURE),
		fixture.now + MINUTE);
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

	begin_cleared();
	pad->is = PAD_UNKNOWN;
	start_core();
	fixture.now += 1000;
	pad->landed_at = fixture.now;
	fixture.now += 2000;
	set_pad(PAD_A, "JA01", true);

	pass_time(500);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, pad->landed_at);
}

TEST(an_order_ends_when_its_aircraft_lands_on_the_next_pad)
{
	for (int by_air = 0; by_air <= 1; by_air++) {
		begin_cleared();
		pass_time(1000);
		set_pad(PAD_C, "JA01", by_air);
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
		assert_false(orders_a_movement());
	}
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

TEST(an_aircraft_that_is_carried_here_from_another_port_has_not_landed)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE | PERCH_DISPUTED;
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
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
