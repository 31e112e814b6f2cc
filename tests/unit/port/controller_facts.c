/* tests/unit/port/controller_facts.c -- a controller reports the
 * movements on its pads to the ledger, and acts when a pad is no longer safe.
 */
/* test: short sanitized arm64 */
#include "core_fixture.h"

TEST(a_whole_arrival)
{
	struct perch_reservation *r = begin_cleared();

	set_pad(PAD_A, "JA01", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_true(tx.has_reservation);
	assert_string_equal(tx.aircraft, "JA01");
	assert_true(tx.lock == 1 && tx.sequence == 1 && tx.is_identified);
	grant(&tx, NULL);
	/* An aircraft that stays long after its reservation's end still
	 * occupies the pad. */
	r->state = PERCH_OVERSTAY;
	fixture.now = r->end + 30 * MINUTE;
	send_ledger();
	pass_time(3000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	set_pad(PAD_A, NULL, false);
	tx = submitted_tx(CORE_TX_VACATED);
	grant(&tx, NULL);
	pass_time(3000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

TEST(a_whole_departure)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	set_pad(PAD_A, NULL, true);
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
	grant(&tx, NULL);
	fixture.count = 0;
	send_ledger();
	pass_time(3000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

/* A neighbour makes the pad unknown as soon as its aircraft has left. */
TEST(a_departure_that_leaves_the_pad_unknown)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	fixture.pads[PAD_A] = (struct pad_state){.departed = "JA02"};
	send_pads();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));

	fixture.pads[PAD_A] = (struct pad_state){.departed = "JA01"};
	send_pads();
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	grant(&tx, NULL);
	pass_time(3000);
	set_pad(PAD_A, NULL, true);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

/* JA02 comes down in a failsafe. A movement that has begun goes on. */
TEST(an_intruder_in_the_group_ends_an_unused_clearance)
{
	enum { WAITS, MOVES, IS_DONE, CASES };

	for (int i = 0; i < 2 * CASES; i++) {
		bool lands = i < CASES;
		struct perch_reservation *r =
			begin_reserved(lands ? PERCH_ARRIVAL : PERCH_DEPARTURE);

		r->flags = lands ? PERCH_AIRBORNE : 0;
		set_pad(PAD_A, lands ? NULL : "JA01", false);
		clear(r);
		set_overhead(PAD_C, "JA03");
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));

		if (i % CASES == MOVES)
			set_overhead(PAD_A, "JA01");
		if (i % CASES == IS_DONE)
			set_pad(PAD_A, lands ? "JA01" : NULL, true);
		fixture.pads[PAD_B].is = PAD_UNKNOWN;
		set_overhead(PAD_B, "JA02");
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_REVOKE),
			i % CASES == WAITS);
	}
}

/* The ledger moves the start of the window to the time of the request. */
TEST(an_early_clearance_to_land_covers_the_planned_time)
{
	const int64_t cases[][2] = {
		{0, 60000}, {50000, 110000}, {280000, 60000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		r->flags = PERCH_AIRBORNE;
		r->start = fixture.now + cases[i][0];
		r->end = r->start + 5 * MINUTE;
		send_ledger();
		r->start = fixture.now;
		send_ledger();
		r->flags = PERCH_UNIDENTIFIED; /* a passer-by, and a recall */
		send_ledger();
		r->flags = PERCH_AIRBORNE;
		r->end = fixture.now + 3 * MINUTE;
		assert_int_equal(
			request_clear(r).until - r->start, cases[i][1]);
	}
}

/* An aircraft that landed and rolled off before the ledger answered is not
 * cleared to land again. */
TEST(a_landing_happens_once)
{
	begin_cleared();

	set_pad(PAD_A, "JA01", true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	fixture.actions.count = 0;
	set_pad(PAD_A, NULL, false);
	pass_time(2 * CORE_RETRY_MS);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
}

/* The port is cut off. The aircraft lands and leaves again, and the staff
 * restart the computer. */
TEST(measured_movements_outlast_a_restart)
{
	begin_cleared();
	set_pad(PAD_A, "JA01", true);
	struct core_tx landed = submitted_tx(CORE_TX_LANDED);
	assert_true(find_action(ACTION_SAVE, CORE_TX_NONE) <
		    find_action(ACTION_SUBMIT, CORE_TX_LANDED));
	fixture.now += 5000;
	set_pad(PAD_A, NULL, true);
	int64_t left_at = fixture.now;

	fixture.now += 5000;
	fixture.actions.count = 0;
	restart_core();
	struct core_tx again = submitted_tx(CORE_TX_LANDED);
	assert_int_equal(again.time, landed.time);
	assert_int_equal(again.sequence, landed.sequence);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));

	grant(&again, NULL);
	struct core_tx departed = submitted_tx(CORE_TX_DEPARTED);
	assert_int_equal(departed.time, left_at);
	assert_true(departed.sequence == 2 && departed.lock == 0);
	grant(&departed, NULL);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 0);
}

/* While the ledger's time is ahead, it refuses the landing as expired. The
 * aircraft leaves the pad before the time is right. */
TEST(a_landing_while_the_ledger_is_ahead)
{
	begin_cleared();
	set_pad(PAD_A, "JA01", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	send_event((struct core_event){
		.type = CORE_TX_STATUS, .id = tx.id, .is_expired = true});
	set_pad(PAD_A, NULL, false);
	fixture.actions.count = 0;
	assert_true(comes_within(CORE_TX_LANDED, CORE_RETRY_MS));
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, tx.time);
}

/* The controller was killed after it ordered a landing. The aircraft landed
 * meanwhile, so the restarted controller reports it. */
TEST(a_landing_before_a_restart_is_reported)
{
	begin_cleared();

	fixture.pads[PAD_A].is = PAD_OCCUPIED;
	snprintf(fixture.pads[PAD_A].aircraft, DRIVER_NAME_SIZE, "JA01");
	restart_core();
	assert_true(submitted_tx(CORE_TX_LANDED).has_reservation);
}

/* The aircraft was sent around, and has landed all the same. */
TEST(a_landing_before_a_restart_is_reported_after_a_go_around)
{
	struct perch_reservation *r = begin_cleared();

	r->state = PERCH_CONFIRMED;
	r->flags = PERCH_AIRBORNE;
	r->start = r->until;
	fixture.now = r->until + 1;
	fixture.pads[PAD_A].is = PAD_OCCUPIED;
	snprintf(fixture.pads[PAD_A].aircraft, DRIVER_NAME_SIZE, "JA01");
	restart_core();

	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
}

/* The controller was killed at touchdown, and started again when the clearance
 * was over. Its device does not know how the aircraft came. */
TEST(a_landing_is_reported_after_its_clearance)
{
	struct perch_reservation *r = begin_cleared();

	r->state = PERCH_CONFIRMED;
	fixture.now = r->until + 1;
	fixture.pads[PAD_A].is = PAD_OCCUPIED;
	snprintf(fixture.pads[PAD_A].aircraft, DRIVER_NAME_SIZE, "JA02");
	restart_core(); /* another aircraft has rolled in */
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	begin_cleared();
	r->state = PERCH_CONFIRMED;
	fixture.now = r->until + 1;
	fixture.pads[PAD_A].is = PAD_OCCUPIED;
	snprintf(fixture.pads[PAD_A].aircraft, DRIVER_NAME_SIZE, "JA01");
	restart_core();
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
	assert_int_equal(tx.time, fixture.now);
}

/* `landed` would end the landing place of an aircraft that may be in the air.
 */
TEST(a_mere_object_has_not_landed)
{
	for (int is_flight = 0; is_flight < 2; is_flight++) {
		struct perch_reservation *r = begin_cleared();

		r->flags = is_flight ? PERCH_AIRBORNE : 0;
		send_ledger();
		set_pad(PAD_A, "", false);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
		assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
		assert_int_equal(found_obstacle(), OBSTACLE_OBJECT);
	}

	begin_cleared();
	set_pad(PAD_A, "", true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

/* Nothing shows how or when it has come. The next pilot learns of it. */
TEST(an_aircraft_that_a_new_process_finds_without_a_lock_is_no_landing)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	fixture.pads[PAD_A] =
		(struct pad_state){PAD_OCCUPIED, "JA02", .by_air = true};
	restart_core();
	assert_false(comes_within(CORE_TX_NONE, CORE_UNKNOWN_MS - 500));
	assert_true(comes_within(CORE_TX_UNUSABLE, 500));
}

static size_t count_obstacles(enum core_obstacle obstacle)
{
	size_t count = 0;

	for (size_t i = 0; i < fixture.actions.count; i++)
		count += fixture.actions.items[i].type == ACTION_OBSTACLE &&
			 fixture.actions.items[i].obstacle == obstacle;
	return count;
}

/* Another port reports that the aircraft has landed there. That is reported
 * once, and an emergency flight may still land here. */
TEST(a_disputed_landing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	r->flags = PERCH_DISPUTED;
	fixture.actions.count = 0;
	declare_emergency(r, false);
	assert_int_equal(count_obstacles(OBSTACLE_DISPUTED), 1);
	send_ledger();
	pass_time(2000);
	assert_int_equal(count_obstacles(OBSTACLE_DISPUTED), 1);
	r->flags ^= PERCH_DISPUTED;
	send_ledger();
	r->flags |= PERCH_DISPUTED;
	send_ledger();
	assert_int_equal(count_obstacles(OBSTACLE_DISPUTED), 2);
	grant_clear();
}

/* This port has reported a landing, and the ledger has the aircraft on its way
 * to another port. */
TEST(a_landing_that_another_port_expects)
{
	begin();
	struct perch_outcome outcome = {.has_fact = true,
		.incursion = true,
		.blocked = true,
		.has_reservation = true};

	set_pad(PAD_A, "X", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	fixture.actions.count = 0;
	grant(&tx, &outcome);
	assert_int_equal(count_obstacles(OBSTACLE_ELSEWHERE), 1);
}

/* The controller was killed after it ordered a take-off, and started again when
 * the clearance was over. Without the report, the aircraft would lose its
 * landing place. */
TEST(a_departure_before_a_restart_is_reported)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	r->state = PERCH_CONFIRMED;
	fixture.now = r->until + 1;
	fixture.pads[PAD_A] = (struct pad_state){.is = PAD_EMPTY};
	restart_core(); /* the aircraft has rolled off */
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
	fixture.pads[PAD_A].by_air = true;
	restart_core();
	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
}

/* The controller was killed before it ordered the movement, and the clearance
 * is still valid. */
TEST(a_clearance_outlives_its_issuer)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	apply(&tx);
	fixture.now += 2000;
	fixture.actions.count = 0;
	start_core();
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));

	send_sync();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	assert_int_equal(find_action(ACTION_MOVE, CORE_TX_NONE)->movement.until,
		tx.until - CORE_MARGIN_MS);
}

TEST(an_incursion_is_reported_once)
{
	begin();
	struct perch_outcome incursion = {
		.has_fact = true, .incursion = true, .blocked = true};

	set_pad(PAD_A, "X", true);
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_false(tx.has_reservation);
	grant(&tx, &incursion);
	fixture.port.pads[PAD_A].blocked = true;
	fixture.port.pads[PAD_A].incursions = 1;
	send_ledger();
	pass_time(3000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	set_pad(PAD_A, NULL, false);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_VACATED));
}

/* This may be a mechanic's test hover. */
TEST(an_uncleared_departure_names_no_flight)
{
	begin_reserved(PERCH_DEPARTURE);
	set_pad(PAD_A, "JA01", false);
	set_pad(PAD_A, NULL, true);

	struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);
	assert_true(tx.lock == 0 && !tx.has_reservation);
	assert_string_equal(tx.aircraft, "JA01");
}

/* An aircraft that rolled onto the pad and off again is not reported. */
TEST(rolling_is_no_flight)
{
	begin();

	set_pad(PAD_A, "JA01", false);
	set_pad(PAD_A, NULL, false);
	pass_time(2000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

/* ---- unsafe pads ---- */

/* A pad whose state is unknown is reported. The clearance to land there is
 * withdrawn. */
TEST(unknown_is_unusable)
{
	begin_cleared();

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(CORE_UNKNOWN_MS - 1000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	pass_time(2000);
	struct core_tx report = submitted_tx(CORE_TX_UNUSABLE);
	assert_true(has_action(ACTION_CLOSE, CORE_TX_NONE));
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	grant(&report, NULL);
	pass_time(10000);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_USABLE));

	set_pad(PAD_A, NULL, false);
	pass_time(CORE_RECOVER_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_USABLE));
}

/* JA01 is switched off on its pad, as in a dock at night. It keeps its
 * take-off, also if the controller restarts. An arrival is warned in time. */
TEST(a_silent_aircraft_is_still_there)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	r->start = fixture.now + MINUTE / 2;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(2 * CORE_UNKNOWN_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
	restart_core();
	fixture.pads[PAD_A] =
		(struct pad_state){.refusal = "JA01 is off", .is_silent = true};
	pass_time(2 * CORE_UNKNOWN_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
	r->movement = PERCH_ARRIVAL;
	send_ledger();
	pass_time(CORE_UNKNOWN_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_UNUSABLE));
}

/* A flight keeps its window, and only loses the clearance. */
TEST(unknown_revokes)
{
	begin_cleared()->flags = PERCH_AIRBORNE;

	send_ledger();
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(CORE_UNKNOWN_MS + 1000);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
}

/* An aircraft takes off while its pad is not measured, and its clearance ends
 * meanwhile. The departure is still reported. */
TEST(an_unseen_departure_is_reported)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	send_ledger();
	clear(r);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(CORE_UNKNOWN_MS + 1000);
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
	fixture.count = 0; /* the reservation has ended */
	grant(&tx, NULL);
	send_ledger();
	set_pad(PAD_A, NULL, true);
	pass_time(CORE_RETRY_MS);
	tx = submitted_tx(CORE_TX_DEPARTED);
	assert_string_equal(tx.aircraft, "JA01");
	assert_int_equal(tx.lock, 1);
	grant(&tx, NULL);
	/* An aircraft that rolled off its pad has not flown, even if the pad
	 * was not measured meanwhile. */
	set_pad(PAD_C, "JA02", false);
	fixture.pads[PAD_C].is = PAD_UNKNOWN;
	pass_time(1000);
	set_pad(PAD_C, NULL, false);
	pass_time(CORE_RETRY_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

TEST(another_on_the_pad_revokes)
{
	begin_cleared()->flags = PERCH_AIRBORNE;
	send_ledger();

	set_pad(PAD_A, "X", false);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
}

/* An ordered movement is aborted when its clearance was revoked by the
 * authority or has expired. */
TEST(not_cleared_any_more)
{
	for (int revoked = 0; revoked < 2; revoked++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		send_ledger();
		clear(r);
		if (revoked != 0)
			send_op((struct perch_op){PERCH_OP_REVOKE}, r);
		else
			pass_time(MINUTE + 1000);
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	}
}

TEST(a_broken_off_approach_ends_its_clearance_and_no_later_one)
{
	struct perch_reservation *r = begin_cleared();

	fixture.pads[PAD_A].broken_off++;
	send_pads();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	struct core_tx tx = submitted_tx(CORE_TX_REVOKE);

	grant(&tx, NULL);
	assert_true(comes_within(CORE_TX_UNUSED, 500));
	grant_next(CORE_TX_UNUSED);
	clear(r);
	pass_time(3000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
}

/* An aircraft was rolled onto the pad, but then its reservation ended. The pad
 * is prepared for the next aircraft. */
TEST(a_displaced_aircraft_is_moved)
{
	begin();
	struct perch_reservation *first, *next;

	first = add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	next = add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	next->start += MINUTE;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	pass_time(3000);
	assert_false(has_action(ACTION_PREPARE, CORE_TX_NONE));
	*first = *next; /* the first reservation is gone */
	fixture.count--;
	send_ledger();
	const struct core_action *action =
		find_action(ACTION_PREPARE, CORE_TX_NONE);
	assert_non_null(action);
	assert_string_equal(action->movement.aircraft, "JA02");
	fixture.actions.count = 0;
	/* An aircraft that landed on the pad is not moved automatically. */
	set_pad(PAD_A, "JA01", true);
	fixture.actions.count = 0;
	pass_time(3000);
	assert_false(has_action(ACTION_PREPARE, CORE_TX_NONE));
}

TEST(old_readings_are_ignored)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	struct core_tx tx = request_clear(r);
	grant(&tx, NULL);
	fixture.height -= 3;
	fixture.actions.count = 0;
	unclear(r);
	r->asked = fixture.now;
	send_ledger(); /* an older state, without the clearance */
	pass_time(2000);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* Let JA01 stand on its pad at the end of the time that it has paid for. */
static struct perch_reservation *begin_overstay(void)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	r->state = PERCH_OVERSTAY;
	r->terms_count = r->terms->rate_count = 1;
	r->terms->rate->hourly_max = 6000;
	r->terms->until = fixture.now;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
	return r;
}

TEST(an_overstay_is_reported_while_it_is_measured)
{
	struct perch_outcome noted = {
		.has_fact = true, .state = PERCH_OVERSTAY};
	struct perch_reservation *r = begin_overstay();

	for (int i = 0; i < 2; i++) {
		pass_time(2000);
		struct core_tx tx = submitted_tx(CORE_TX_STAYED);
		assert_memory_equal(&tx.reservation, &r->id, sizeof(r->id));
		grant(&tx, &noted);
		pass_time(tx.time + CORE_OVERSTAY_MS - 1000 - fixture.now);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
	}

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(2000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
}

TEST(an_overstay_is_reported_after_the_clock_was_set_back)
{
	begin_overstay()->terms->until -= 120 * MINUTE;
	send_ledger();
	struct core_tx tx = submitted_tx(CORE_TX_STAYED);
	grant(&tx, &(struct perch_outcome){
			   .has_fact = true, .state = PERCH_OVERSTAY});

	core_correct_clock(&fixture.core, -60 * MINUTE);
	fixture.now -= 60 * MINUTE;
	fixture.actions.count = 0;
	assert_true(comes_within(CORE_TX_STAYED, CORE_OVERSTAY_MS + 1000));
}

/* The order to start, and `departed`, would wait for such a report. */
TEST(no_overstay_is_reported_during_the_next_take_off)
{
	begin_overstay();
	struct perch_reservation *next =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);

	send_ledger();
	pass_time(2000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STAYED));

	next->start = fixture.now + MINUTE;
	send_ledger();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_STAYED));
}
