/* tests/unit/controller/controller_offer.c -- when the port offers another
 * window to an aircraft in the air, and what follows an offer.
 */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "controller/core/offer.h"

/* ---- early and diverted flights ---- */

TEST(an_early_request_gets_no_window_long_before_the_booked_one)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	send_ledger();
	r->flags = PERCH_AIRBORNE;
	request_clearance(r);
	send_ledger();
	pass_time(2 * MINUTE);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));

	set_pad(PAD_A, "", false);
	assert_int_equal(submitted_tx(CORE_TX_GO_AROUND).slot.start,
		r->start - 2 * MINUTE);
}

static void refuse_clear(enum refusal code)
{
	send_event((struct core_event){.type = CORE_TX_STATUS,
		.id = submitted_tx(CORE_TX_CLEAR).id,
		.tx_status = TX_STATUS_REFUSED,
		.code = code});
}

static struct perch_reservation *begin_flight(int64_t start, int64_t end)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->start = fixture.now + start;
	r->end = fixture.now + end;
	send_ledger();
	r->flags = PERCH_AIRBORNE;
	send_ledger();
	return r;
}

TEST(an_early_flight_keeps_its_pad_if_the_ledgers_clock_is_a_little_behind)
{
	for (int64_t wait = MINUTE; wait <= 3 * MINUTE; wait += 2 * MINUTE) {
		request_clearance(begin_flight(wait, wait + 5 * MINUTE));
		send_ledger();
		pass_time(wait);

		refuse_clear(REFUSAL_WINDOW);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));

		fixture.actions.count = 0;
		pass_time(CORE_RETRY_MS);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));
		assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	}
}

TEST(a_refusal_in_a_former_window_delays_no_offer)
{
	struct perch_reservation *r = begin_flight(0, 5 * MINUTE);

	request_clearance(r);
	refuse_clear(REFUSAL_WINDOW);
	set_pad(PAD_A, "JA09", false);
	r->asked = 0;
	r->start += 10 * MINUTE;
	r->end += 10 * MINUTE;
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	send_ledger();

	request_clearance(r);
	send_ledger();
	pass_time(CORE_WAIT_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));
}

TEST(a_diverted_flight_that_cannot_ask_gets_a_window)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	r->state = PERCH_CONTINGENT;
	r->has_pair = true;
	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	send_ledger();
	pass_time(CORE_WAIT_CONTINGENT_MS + 500);
	assert_int_equal(submitted_tx(CORE_TX_GO_AROUND).slot.start, r->start);
}

TEST(a_flight_that_comes_back_unseen_is_due_when_it_asks)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	r->asked = fixture.now;
	send_ledger();
	pass_time(CORE_WAIT_MS + 500);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_GO_AROUND));
}

TEST(a_diverted_flight_is_due_when_it_asks)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	request_clearance(r);
	send_ledger();
	pass_time(CORE_WAIT_MS + 500);
	assert_in_range(
		submitted_tx(CORE_TX_GO_AROUND).slot.start - fixture.now, 0,
		5000);
}

/* ---- an offer does not steer an aircraft ---- */

/* Begin with a landing that the port moves from pad A, which has a crate, to
 * pad C. The core has the receipt, and no new timetable. */
static struct perch_reservation *begin_offer(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	fixture.pads[PAD_B].is = PAD_UNKNOWN;
	set_pad(PAD_A, "", false);
	request_clearance(r);
	send_ledger();
	pass_time(CORE_WAIT_MS);

	struct core_tx tx = submitted_tx(CORE_TX_GO_AROUND);
	memcpy(r->pad, tx.slot.pad, sizeof(r->pad));
	r->asked = 0;
	grant(&tx, NULL);
	set_pad(PAD_A, NULL, false);
	return r;
}

TEST(a_request_that_an_offer_has_ended_is_not_answered)
{
	begin_offer();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_pad_stays_free_until_its_pilot_accepts_another_one)
{
	for (int variant = 0; variant < 4; variant++) {
		struct perch_reservation *r = begin_offer();
		struct perch_reservation *other =
			add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);

		if (variant == 1)
			restart_core();
		if (variant == 2)
			r->state = PERCH_CONTINGENT; /* the new slot is lost,
							too */
		if (variant == 3)
			r->nonce++; /* a request has crossed the offer */
		send_ledger();
		request_clearance(other);
		assert_int_equal(found_obstacle(), OBSTACLE_MOVING);

		r->state = PERCH_CONFIRMED;
		r->start = fixture.now + MINUTE;
		send_ledger();
		request_clearance(r);
		send_ledger();
		assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_A);
	}
}

TEST(a_restart_keeps_the_time_for_which_a_moved_flight_was_booked)
{
	struct perch_reservation *r = begin_offer();

	r->state = PERCH_CONTINGENT;
	r->nonce = 0;
	r->start = fixture.now + 10 * MINUTE;
	r->end = r->start + 5 * MINUTE;
	restart_core();
	pass_time(CORE_WAIT_CONTINGENT_MS + 500);
	assert_in_range(
		submitted_tx(CORE_TX_GO_AROUND).slot.start - fixture.now, 0,
		5000);
}

static void move_to_pad_c(struct perch_reservation *r)
{
	r->pad[0] = 'C';
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	send_ledger();
}

TEST(a_longer_window_is_kept_although_no_timetable_has_shown_it)
{
	const unsigned kinds[] = {PERCH_OP_EXTEND, PERCH_OP_AMEND};

	for (size_t i = 0; i < 2; i++) {
		struct perch_reservation *r = begin_flight(0, MINUTE);

		r->end += 4 * MINUTE;
		send_op((struct perch_op){kinds[i]}, r);
		move_to_pad_c(r);
		pass_time(2 * MINUTE);
		assert_true(core_is_kept(&fixture.core, PAD_A, NULL));
	}
}

TEST(an_old_extension_keeps_no_time_that_was_given_back)
{
	struct perch_reservation *r = begin_flight(0, MINUTE);
	uint64_t height = fixture.height - 1;
	struct perch_outcome longer = {.reservation = r->id,
		.port = "haneda",
		.pad = "A",
		.start = r->start,
		.end = r->end + 4 * MINUTE};

	send_ledger();
	move_to_pad_c(r);
	send_op_at(height, (struct perch_op){PERCH_OP_EXTEND}, longer);
	pass_time(2 * MINUTE);
	assert_false(core_is_kept(&fixture.core, PAD_A, NULL));
}
