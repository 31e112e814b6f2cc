/* tests/unit/port/controller_reports.c -- a controller's reports about an
 * aircraft that does not move, and what it does with their receipts. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "port/core/receipts.h"

static struct pad_state *const measured = &fixture.pads[PAD_A];

/* Begin with JA01 on pad A. The core has not read its stay yet. */
static struct perch_reservation *begin_stay(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->state = PERCH_OCCUPIED;
	set_pad(PAD_A, "JA01", false);
	return r;
}

static void refuse_tx(const struct core_tx *tx, struct core_event event)
{
	event.type = CORE_TX_STATUS;
	event.id = tx->id;
	fixture.actions.count = 0;
	send_event(event);
}

/* Return how long it takes until the core submits this transaction. */
static int64_t wait_for(enum core_tx_kind kind)
{
	int64_t since = fixture.now;

	assert_true(comes_within(kind, 15 * MINUTE));
	return fixture.now - since;
}

/* ---- empty pads ---- */

TEST(a_pad_is_vacated_at_the_time_of_a_fresh_measurement)
{
	begin_stay();
	set_pad(PAD_A, NULL, false);
	fixture.now += CORE_MEASURED_MS + 1;
	send_ledger();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));

	send_pads();
	assert_int_equal(submitted_tx(CORE_TX_VACATED).time, fixture.now);
}

TEST(a_second_landing_names_no_lock_of_the_first)
{
	begin_cleared();
	for (int i = 0; i < 3; i++) { /* no timetable comes meanwhile */
		fixture.now += 1000;
		set_pad(PAD_A, i == 1 ? NULL : "JA01", i != 1);
		send_pads();
	}

	const struct journal_pad *kept = fixture.core.config.journal->pads;
	assert_int_equal(kept[PAD_A].count, 2);
	assert_int_not_equal(kept[PAD_A].movements[0].lock, 0);
	assert_int_equal(kept[PAD_A].movements[1].lock, 0);
}

TEST(an_object_after_a_take_off_is_not_the_aircraft_that_has_left)
{
	enum { CRATE, CARRIED_BACK, LATER_STAY, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *stay = begin_stay();

		set_pad(PAD_A, "JA01", false);
		send_pads();
		set_pad(PAD_A, NULL, true);
		send_pads();
		struct core_tx departed = submitted_tx(CORE_TX_DEPARTED);

		pass_time(1000);
		if (i == LATER_STAY) /* which the staff have reported */
			stay->start = fixture.now;
		set_pad(PAD_A, i == CARRIED_BACK ? "JA01" : "", false);
		send_pads();
		grant(&departed, NULL);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_VACATED), i == CRATE);
	}
}

/* JA02 leaves late, when the window of JA01 has begun. The device names no
 * aircraft that lands. */
TEST(a_take_off_does_not_vacate_the_stay_of_the_next_landing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_A, NULL, true);
	grant_next(CORE_TX_DEPARTED);
	grant_next(CORE_TX_VACATED);

	clear(r);
	set_pad(PAD_A, "", true);
	grant_next(CORE_TX_LANDED);
	assert_false(comes_within(CORE_TX_VACATED, 5000));
}

/* ---- take-offs that have not happened ---- */

TEST(an_idle_device_counts_only_from_the_abort_on)
{
	unclear(begin_take_off());
	lock_at(PAD_A)->by_operator = true;
	lock_at(PAD_A)->withdrawn = BEGIN + 5000;
	measured->is_idle = true;
	send_ledger();
	assert_int_equal(wait_for(CORE_TX_UNUSED), 5000 + CORE_IDLE_MS);
}

TEST(a_lock_runs_out_only_by_a_measurement_from_after_its_time)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_lock(r, BEGIN + MINUTE);
	unclear(r);
	send_ledger();
	fixture.now += MINUTE - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS - 1;
	send_pads();
	fixture.now++;
	send_sync();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSED));
	send_pads();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_UNUSED));
}

TEST(a_lock_stays_while_the_interlock_has_a_longer_order)
{
	unclear(begin_take_off());
	fixture.interlock.record.orders[0].movement.until = BEGIN + 3 * MINUTE;
	send_ledger();
	assert_int_equal(
		wait_for(CORE_TX_UNUSED), 3 * MINUTE + INTERLOCK_SETTLE_MS);
}

TEST(an_aircraft_that_has_landed_since_its_lock_was_withdrawn_has_not_stayed)
{
	const int64_t touchdowns[] = {0, BEGIN - MINUTE, BEGIN + MINUTE};

	for (size_t i = 0; i < sizeof(touchdowns) / sizeof(touchdowns[0]);
		i++) {
		unclear(begin_take_off());
		send_ledger();
		fixture.now += 5 * MINUTE;
		measured->by_air = true;
		measured->landed_at = touchdowns[i];
		lose_disk();
		assert_string_equal(submitted_tx(CORE_TX_UNUSED).aircraft,
			touchdowns[i] > BEGIN ? "" : "JA01");
	}
}

TEST(a_stay_is_measured_after_the_end_of_its_clearance)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	r->flags = PERCH_UNREPORTED;
	r->until = BEGIN + 2000;
	send_ledger();
	pass_time(1000);
	assert_int_equal(found_obstacle(), OBSTACLE_NONE);

	set_pad(PAD_A, "JA01", false);
	assert_int_equal(wait_for(CORE_TX_STAYED), 1000);
	assert_int_equal(submitted_tx(CORE_TX_STAYED).time, r->until);
}

TEST(an_empty_pad_is_no_object_without_a_name)
{
	begin_with(PERCH_DEPARTURE)->flags = PERCH_UNREPORTED;
	send_ledger();
	assert_int_equal(found_obstacle(), OBSTACLE_NONE);
}

/* ---- parking ---- */

TEST(only_the_stay_s_own_aircraft_is_parked_and_only_at_rest)
{
	enum { RESTS, MAY_LEAVE, NAMELESS, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_stay();
		measured->is_home = true;
		measured->may_leave = i == MAY_LEAVE;
		set_pad(PAD_A, i == NAMELESS ? "" : "JA01", false);
		send_ledger();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_PARKED), i == RESTS);
		if (i == RESTS)
			assert_string_equal(
				submitted_tx(CORE_TX_PARKED).aircraft, "JA01");
	}
}

TEST(only_its_own_take_off_within_the_margins_makes_parking_needless)
{
	enum { BOOKED, CLEARED, HELD, LANDING, OTHER_PAD, LATER, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *stay = begin_stay();
		struct perch_reservation *next =
			add_reservation(i == OTHER_PAD ? PAD_C : PAD_A, "JA01",
				i == LANDING ? PERCH_ARRIVAL : PERCH_DEPARTURE);

		fixture.port.before = 1000;
		fixture.port.after = 2000;
		next->start = stay->end + 3000 + (i == LATER);
		if (i == CLEARED || i == HELD)
			next->state = i == HELD ? PERCH_HELD : PERCH_CLEARED;
		measured->is_home = true;
		send_pads();
		send_ledger();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_PARKED), i > CLEARED);
	}
}

/* ---- overstays ---- */

/* The core has not read it yet. */
static struct perch_reservation *begin_overstay(void)
{
	struct perch_reservation *r = begin_stay();

	r->state = PERCH_OVERSTAY;
	r->terms_count = r->terms->rate_count = 1;
	r->terms->rate->hourly_max = 6000;
	r->terms->until = BEGIN - 1;
	return r;
}

TEST(an_overstay_is_reported_only_if_it_can_be_billed)
{
	enum { DUE, NO_TERMS, NO_RATE, FREE, HOME, PARKED, CUT_OFF, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_overstay();

		r->terms_count = i != NO_TERMS;
		r->terms->rate_count = i != NO_RATE;
		r->terms->rate->hourly_max = i != FREE;
		r->until = i == PARKED ? CLOSED_FOR_EVER : 0;
		measured->is_home = i == HOME;
		fixture.now += i == CUT_OFF ? CORE_SYNCED_MS + 1 : 0;
		send_pads();
		send_ledger();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_STAYED), i == DUE);
	}
}

/* Begin with an object on pad A, whose landing JA01 has recalled. */
static struct perch_recalled *begin_recalled(void)
{
	struct perch_pad *pad = &fixture.port.pads[PAD_A];

	begin_with(PERCH_ARRIVAL);
	pad->blocked = true;
	pad->standing_count = pad->standing->recalled_count = 1;
	pad->standing->recalled[0] = (struct perch_recalled){.aircraft = "JA01",
		.hourly = 6000,
		.until = fixture.now - CORE_OVERSTAY_MS};
	set_pad(PAD_A, "", false);
	return pad->standing->recalled;
}

TEST(a_recalled_landing_is_reported_only_if_it_can_be_billed)
{
	enum { OBJECT, NAMED, OTHER, FREE, PAID, NO_BILL, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_recalled *bill = begin_recalled();

		bill->hourly = i != FREE;
		bill->until += i == PAID ? MINUTE : 0;
		fixture.port.pads[PAD_A].standing->recalled_count =
			i != NO_BILL;
		if (i == NAMED || i == OTHER)
			set_pad(PAD_A, i == NAMED ? "JA01" : "JA02", false);
		send_pads();
		send_ledger();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_STAYED), i <= NAMED);
	}
}

TEST(a_recalled_landing_is_not_reported_for_the_staffs_other_aircraft)
{
	for (int is_other = 0; is_other < 2; is_other++) {
		struct perch_standing *seen = fixture.port.pads[PAD_A].standing;

		begin_recalled();
		seen->by_person = true;
		memcpy(seen->aircraft, is_other ? "JA02" : "JA01",
			sizeof("JA01"));
		send_pads();
		send_ledger();
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_STAYED), !is_other);
	}
}

/* The ledger bills no gap of more than a minute between two reports. */
TEST(a_recalled_landing_is_reported_every_30_seconds_without_a_name)
{
	begin_recalled();
	send_pads();
	send_ledger();

	struct core_tx tx = submitted_tx(CORE_TX_STAYED);
	assert_false(tx.has_reservation);
	assert_string_equal(tx.aircraft, "");
	grant(&tx, &(struct perch_outcome){.has_fact = true});
	fixture.actions.count = 0;
	assert_in_range(wait_for(CORE_TX_STAYED), CORE_OVERSTAY_MS,
		CORE_OVERSTAY_MS + 2000);
}

TEST(no_overstay_is_reported_while_the_pad_has_an_order)
{
	begin_overstay();
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);

	r->start = BEGIN + MINUTE;
	set_lock(r, BEGIN + 2 * MINUTE);
	restart_core();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
}

TEST(the_reports_of_an_overstay_end_when_no_more_is_billed)
{
	struct perch_reservation *r = begin_overstay();
	struct perch_outcome noted = {.state = PERCH_OVERSTAY};

	/* A report before the window's end does not count. */
	r->state = PERCH_OCCUPIED;
	send_ledger();
	r->state = PERCH_OVERSTAY;
	for (int i = 0; i <= CORE_OVERSTAY_REPORTS; i++) {
		struct core_tx tx = submitted_tx(CORE_TX_STAYED);

		assert_int_equal(tx.time, fixture.now);
		assert_string_equal(tx.aircraft, "JA01");
		grant(&tx, &noted);
		fixture.now += CORE_OVERSTAY_MS - 500;
		pass_time(500);
	}
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
}

TEST(a_report_that_must_wait_does_not_count_as_sent)
{
	begin_overstay();
	send_ledger();
	grant_next(CORE_TX_STAYED); /* the ledger ignores it */
	fixture.now += 1000;
	assert_int_equal(wait_for(CORE_TX_STAYED), CORE_IGNORED_MS - 1000);
	assert_int_equal(fixture.core.reservations->overstay_reports, 2);
}

TEST(parking_waits_until_the_report_of_an_overstay_is_final)
{
	begin_overstay();
	send_ledger();
	struct core_tx stayed = submitted_tx(CORE_TX_STAYED);

	measured->is_home = true;
	assert_false(comes_within(CORE_TX_PARKED, 5000));
	grant(&stayed, &(struct perch_outcome){.state = PERCH_OVERSTAY});
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_PARKED));
}

/* ---- receipts ---- */

TEST(a_refusal_is_reported_with_its_code_and_its_receipt)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));
	struct perch_outcome outcome = {0};

	refuse_tx(&tx, (struct core_event){
			       .code = REFUSAL_PAD_STALE, .outcome = &outcome});
	const struct core_action *action =
		find_action(ACTION_REFUSED, CORE_TX_CLEAR);
	assert_int_equal(action->code, REFUSAL_PAD_STALE);
	assert_ptr_equal(action->outcome, &outcome);

	/* A second node gives the same answer. */
	refuse_tx(&tx, (struct core_event){.code = REFUSAL_PAD_STALE});
	assert_false(has_action(ACTION_REFUSED, CORE_TX_NONE));
}

TEST(the_pause_grows_with_each_refusal)
{
	static const unsigned codes[] = {0, REFUSAL_PAD_STALE,
		REFUSAL_NOT_CONTROLLER, REFUSAL_SUSPENDED};

	for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
		struct core_event refusal = {.code = codes[i]};

		begin();
		fixture.port.pads[PAD_A].blocked = true;
		send_ledger();
		for (int64_t count = 1; count <= 22; count++) {
			struct core_tx tx = submitted_tx(CORE_TX_VACATED);
			int64_t pause = count * CORE_RETRY_MS;

			refuse_tx(&tx, refusal);
			assert_int_equal(wait_for(CORE_TX_VACATED),
				pause < CORE_RULE_SAME_MS ? pause
							  : CORE_RULE_SAME_MS);
		}
		assert_int_equal(fixture.core.park_at, 0);

		grant_next(CORE_TX_VACATED);
		assert_int_equal(fixture.core.pads[PAD_A].pending.refusals, 0);
	}
}

static void refuse_often(enum core_tx_kind kind)
{
	for (int i = 0; i < 10; i++) {
		wait_for(kind);
		struct core_tx tx = submitted_tx(kind);

		refuse_tx(&tx, (struct core_event){.code = REFUSAL_PAD_STALE});
	}
}

TEST(no_aircraft_in_the_air_waits_for_a_long_pause)
{
	for (size_t pad = PAD_A; pad <= PAD_C; pad++) {
		begin();
		fixture.port.pads[PAD_A].blocked = true;
		send_ledger();
		refuse_often(CORE_TX_VACATED);

		request_clearance(add_reservation(pad, "JA02", PERCH_ARRIVAL));
		assert_int_equal(wait_for(CORE_TX_VACATED),
			(pad == PAD_C ? 10 : 1) * CORE_RETRY_MS);
	}

	request_clearance(begin_reserved(PERCH_ARRIVAL));
	refuse_often(CORE_TX_CLEAR);
	assert_int_equal(wait_for(CORE_TX_CLEAR), CORE_RETRY_MS);

	begin();
	set_pad(PAD_A, "JA01", false);
	set_pad(PAD_A, NULL, true);
	refuse_often(CORE_TX_DEPARTED);
	assert_int_equal(wait_for(CORE_TX_DEPARTED), CORE_RETRY_MS);
}

TEST(a_landing_that_is_only_booked_shortens_no_pause)
{
	begin_with(PERCH_ARRIVAL);
	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	refuse_often(CORE_TX_VACATED);
	assert_int_equal(wait_for(CORE_TX_VACATED), 10 * CORE_RETRY_MS);
}

TEST(a_parking_that_came_at_a_bad_moment_is_repeated_soon)
{
	static const struct core_event refusals[] = {
		{.code = REFUSAL_STATE}, {.is_expired = true}};

	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		begin_stay();
		measured->is_home = true;
		send_pads();
		send_ledger();

		struct core_tx tx = submitted_tx(CORE_TX_PARKED);
		refuse_tx(&tx, refusals[i]);
		assert_int_equal(wait_for(CORE_TX_PARKED), CORE_RETRY_MS);
	}
}

TEST(a_rule_s_refusal_shows_that_the_port_needs_weather)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	refuse_tx(&tx, (struct core_event){.code = REFUSAL_PORT_RULE});
	assert_true(fixture.core.weather.is_needed);
	assert_int_equal(fixture.core.reservations->ruled_at, fixture.now);
}

TEST(only_a_receipt_from_a_block_confirms_the_weather)
{
	for (uint64_t height = 0; height <= 1; height++) {
		struct core_tx tx =
			request_clear(begin_reserved(PERCH_ARRIVAL));

		fixture.core.weather.is_unconfirmed = true;
		refuse_tx(&tx, (struct core_event){.height = height});
		assert_int_equal(fixture.core.weather.is_unconfirmed, !height);
	}
}

TEST(only_a_trouble_after_a_granted_recovery_is_a_relapse)
{
	begin_reserved(PERCH_ARRIVAL);
	for (unsigned relapses = 0; relapses <= 1; relapses++) {
		measured->is = PAD_UNKNOWN;
		wait_for(CORE_TX_UNUSABLE);
		grant_next(CORE_TX_UNUSABLE);
		set_pad(PAD_A, NULL, false);
		assert_int_equal(
			wait_for(CORE_TX_USABLE), CORE_RECOVER_MS << relapses);
		grant_next(CORE_TX_USABLE);
	}
}

TEST(only_a_landing_that_has_changed_no_named_flight_is_expected_elsewhere)
{
	static const struct perch_outcome outcomes[] = {
		{.has_reservation = true, .reservation = {{9}}},
		{.has_reservation = true, .state = PERCH_OCCUPIED}, {0}};

	for (size_t i = 0; i < sizeof(outcomes) / sizeof(outcomes[0]); i++) {
		begin();
		set_pad(PAD_A, "JA01", true);
		struct core_tx tx = submitted_tx(CORE_TX_LANDED);

		grant(&tx, &outcomes[i]);
		assert_int_equal(found_obstacle(),
			i == 0 ? OBSTACLE_ELSEWHERE : OBSTACLE_NONE);
		if (i > 0)
			continue;
		tx = find_action(ACTION_OBSTACLE, CORE_TX_NONE)->tx;
		assert_int_equal(tx.reservation.bytes[0], 9);
		assert_string_equal(tx.aircraft, "JA01");
	}
}

TEST(a_full_list_of_actions_only_delays_a_repetition)
{
	static struct core_actions full;

	begin();
	set_pad(PAD_A, "JA01", true);
	fixture.now += CORE_RESEND_MS;
	fixture.core.now = fixture.now;
	full.count = CORE_ACTIONS_MAX - 1;
	core_repeat_transactions(&fixture.core, &full);
	send_sync();
	assert_true(has_action(ACTION_RESEND, CORE_TX_LANDED));
}

TEST(a_full_list_of_actions_loses_only_the_messages_about_a_receipt)
{
	static struct core_actions full = {.count = CORE_ACTIONS_MAX - 1};
	struct perch_outcome elsewhere = {.has_reservation = true};

	begin();
	set_pad(PAD_A, "JA01", true);
	struct core_event receipt = {.type = CORE_TX_STATUS,
		.now = fixture.now,
		.id = submitted_tx(CORE_TX_LANDED).id,
		.is_granted = true,
		.outcome = &elsewhere};

	core_update(&fixture.core, &receipt, &full);
	assert_int_equal(full.count, CORE_ACTIONS_MAX - 1);

	fixture.port.pads[PAD_A].reports = 1;
	send_ledger();
	pass_time(CORE_RESEND_MS);
	assert_false(has_action(ACTION_RESEND, CORE_TX_LANDED));
}

TEST(the_weather_report_is_the_last_transaction_that_can_be_open)
{
	struct pending_submit *pending, *last = NULL;
	size_t cursor = 0;

	begin_reserved(PERCH_ARRIVAL);
	while ((pending = core_next_pending(&fixture.core, &cursor)) != NULL)
		last = pending;
	assert_ptr_equal(last, &fixture.core.weather_report);
}

TEST(an_absence_that_the_ledger_has_not_taken_is_reported_again)
{
	for (int is_refused = 0; is_refused <= 1; is_refused++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		r->terms_count = 1;
		request_clearance(r);
		struct core_tx tx = submitted_tx(CORE_TX_VACATED);
		fixture.actions.count = 0;
		if (is_refused)
			send_event((struct core_event){.type = CORE_TX_STATUS,
				.id = tx.id,
				.is_expired = true});
		assert_true(comes_within(CORE_TX_VACATED, 2 * CORE_VALID_MS));
	}
}

/* The ledger would refuse it again, and a landing's request would wait. */
TEST(an_absence_that_a_block_has_refused_is_not_reported_again)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	r->terms_count = 1;
	request_clearance(r);
	struct core_tx tx = submitted_tx(CORE_TX_VACATED);
	fixture.actions.count = 0;
	send_event((struct core_event){CORE_TX_STATUS, .id = tx.id,
		.height = fixture.height, .code = REFUSAL_NOT_CONTROLLER});
	assert_false(comes_within(CORE_TX_VACATED, MINUTE));
}

/* A node refuses them at once if the port's clock is far behind. */
TEST(two_refused_absences_do_not_take_turns_without_a_pause)
{
	begin();
	for (int i = 0; i < 2; i++) {
		struct perch_reservation *r = add_reservation(
			PAD_A, i == 0 ? "JA01" : "JA02", PERCH_DEPARTURE);

		r->terms_count = 1;
		request_clearance(r);
	}

	struct core_tx tx = submitted_tx(CORE_TX_VACATED);
	for (int i = 0; i < 2; i++) {
		fixture.actions.count = 0;
		send_event((struct core_event){
			CORE_TX_STATUS, .id = tx.id, .is_expired = true});
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
		assert_true(comes_within(CORE_TX_VACATED, MINUTE));
		tx = submitted_tx(CORE_TX_VACATED);
	}
}
