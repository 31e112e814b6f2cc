/* tests/unit/port/controller_waiting.c -- an aircraft waits in the air.
 * The controller says why, and leaves the choice of a place to its operator. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static struct perch_reservation *begin_in_the_air(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	fixture.actions.count = 0;
	return r;
}

/* The controller must report this obstacle once, and send nothing. */
static void assert_only_explains(enum core_obstacle obstacle)
{
	assert_int_equal(found_obstacle(), obstacle);
	for (int i = 0; i < 6; i++) {
		fixture.actions.count = 0;
		pass_time(MINUTE / 2);
		assert_false(has_action(ACTION_OBSTACLE, CORE_TX_NONE));
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
		assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	}
}

TEST(a_request_waits_for_its_own_pad_although_another_is_free)
{
	struct perch_reservation *r = begin_in_the_air();

	set_pad(PAD_A, "JA09", false);
	request_clearance(r);
	send_ledger();
	assert_only_explains(OBSTACLE_OCCUPIED);

	set_pad(PAD_A, NULL, false);
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_A);
}

/* Pad B is in the group of pad A, and pad C is in another group. */
TEST(pads_less_than_10_m_apart_count_as_one_group)
{
	static const struct {
		size_t neighbour;
		double metres;
	} rows[] = {{PAD_A, 2}, {PAD_A, 9.9}, {PAD_B, 2}, {PAD_A, 10.1}};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct perch_reservation *first = begin_in_the_air();
		struct perch_pad *near = &fixture.port.pads[rows[i].neighbour];
		struct perch_pad *other = &fixture.port.pads[PAD_C];

		near->position_count = other->position_count = 1;
		*near->position = (struct perch_pad_position){35, 139};
		*other->position = (struct perch_pad_position){
			35 + rows[i].metres / 111195, 139};
		clear(first);

		fixture.actions.count = 0;
		request_clearance(
			add_reservation(PAD_C, "JA02", PERCH_ARRIVAL));
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_CLEAR),
			rows[i].metres > 10);
	}
}

TEST(a_contingent_landing_without_an_emergency_permits_nothing)
{
	begin_in_the_air()->state = PERCH_CONTINGENT;
	send_ledger();
	assert_only_explains(OBSTACLE_NO_SLOT);
}

TEST(a_contingent_landing_causes_no_warning_before_its_aircraft_has_left)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_CONTINGENT;
	send_ledger();
	assert_only_explains(OBSTACLE_NONE);
}

TEST(a_clearance_on_its_way_is_no_obstacle_to_its_own_request)
{
	request_clear(begin_in_the_air());
	pass_time(CORE_RESEND_MS);
	assert_int_equal(found_obstacle(), OBSTACLE_NONE);
}

TEST(the_log_says_why_an_emergency_waits)
{
	struct perch_reservation *r = begin_in_the_air();

	set_pad(PAD_A, "JA09", false);
	declare_emergency(r, false);
	assert_only_explains(OBSTACLE_OCCUPIED);

	close_pad(PAD_A, fixture.now, fixture.now + 60 * MINUTE);
	send_ledger();
	assert_only_explains(OBSTACLE_CLOSED);
}

TEST(an_emergency_gets_no_clearance_in_a_third_group)
{
	struct perch_reservation *r = begin_in_the_air();
	const struct movement order = {"JA01", true, fixture.now + 5 * MINUTE};

	interlock_regroup(&fixture.interlock, PAD_B, "third");
	interlock_assume(&fixture.interlock, PAD_B, &order);
	interlock_assume(&fixture.interlock, PAD_C, &order);
	declare_emergency(r, false);
	assert_only_explains(OBSTACLE_TOO_MANY);
}

TEST(another_operators_orders_take_no_group_from_an_emergency)
{
	struct perch_reservation *r = begin_in_the_air();

	memcpy(fixture.port.pads[PAD_B].group, "third", sizeof("third"));
	interlock_regroup(&fixture.interlock, PAD_B, "third");
	restart_core();
	for (size_t pad = PAD_B; pad <= PAD_C; pad++) {
		struct perch_reservation *made_up =
			add_reservation(pad, "JA01", PERCH_ARRIVAL);

		made_up->operator_key.bytes[0] = 1;
		clear(made_up);
	}
	declare_emergency(r, false);
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_A);
}

TEST(the_pad_that_a_landing_has_left_is_free_for_the_next_one)
{
	struct perch_reservation *r = begin_in_the_air();

	r->pad[0] = 'C';
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	struct perch_reservation *next =
		add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);
	send_ledger();
	clear(next);
}

TEST(the_aircraft_on_the_pad_leaves_before_a_landing_in_the_same_window)
{
	struct perch_reservation *landing = begin_in_the_air();
	struct pad_state *dock = &fixture.pads[PAD_A];

	dock->must_be_ready = true;
	set_pad(PAD_A, "JA02", false);
	request_clearance(landing);
	pass_time(MINUTE);

	struct perch_reservation *take_off =
		add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	fixture.actions.count = 0;
	send_ledger();
	const struct core_action *prepare =
		find_action(ACTION_PREPARE, CORE_TX_NONE);
	assert_non_null(prepare);
	assert_string_equal(prepare->movement.aircraft, "JA02");

	dock->ready = prepare->movement;
	send_pads();
	clear(take_off);
	dock->ready = (struct movement){"JA01", .is_arrival = true};
	set_pad(PAD_A, NULL, true);
	struct core_tx departed = submitted_tx(CORE_TX_DEPARTED);
	grant(&departed, NULL);
	assert_string_equal(submitted_tx(CORE_TX_CLEAR).aircraft, "JA01");
}

TEST(the_aircraft_on_the_pad_leaves_before_an_emergency)
{
	struct perch_reservation *emergency = begin_in_the_air();
	struct perch_reservation *beside =
		add_reservation(PAD_B, "JA03", PERCH_DEPARTURE);
	struct perch_reservation *take_off =
		add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);

	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_B, "JA03", false);
	emergency->flags |= PERCH_SEEN;
	declare_emergency(emergency, false);
	request_clearance(beside);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	clear(take_off);
	set_pad(PAD_A, NULL, true);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	struct core_tx departed = submitted_tx(CORE_TX_DEPARTED);
	grant(&departed, NULL);
	assert_string_equal(submitted_tx(CORE_TX_CLEAR).aircraft, "JA01");
}

TEST(a_take_off_without_its_aircraft_keeps_no_dock_from_a_landing)
{
	struct perch_reservation *landing = begin_in_the_air();

	fixture.pads[PAD_A].must_be_ready = true;
	add_reservation(PAD_A, "JA02", PERCH_DEPARTURE)->start -= MINUTE;
	send_pads();
	request_clearance(landing);
	fixture.actions.count = 0;
	pass_time(10000);

	assert_true(has_action(ACTION_PREPARE, CORE_TX_NONE));
	for (size_t i = 0; i < fixture.actions.count; i++)
		assert_true(fixture.actions.items[i].movement.is_arrival);
}

TEST(an_old_network_gets_no_clearance_and_no_order)
{
	struct perch_reservation *r = begin_in_the_air();

	fixture.port.version = 0;
	request_clearance(r);
	assert_only_explains(OBSTACLE_NONE);
	declare_emergency(r, false);
	assert_only_explains(OBSTACLE_NONE);
}

TEST(a_crate_is_reported_while_a_landing_waits_for_its_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_A, "", false);
	pass_time(MINUTE);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));

	request_clearance(r);
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
	assert_string_equal(
		tx.state.refusal, "an unknown object is on the pad");
	grant(&tx, NULL);

	/* A booked take-off does not make the object an aircraft. */
	struct perch_reservation *take_off =
		add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	fixture.actions.count = 0;
	send_ledger();
	pass_time(2 * CORE_RECOVER_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_USABLE));

	/* Its pilot's request does, and an aircraft must be able to leave. */
	request_clearance(take_off);
	pass_time(CORE_RECOVER_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_USABLE));
}

/* ---- the length of a clearance ---- */

/* The ledger has moved the start to the time of the request, by its clock. */
TEST(an_early_landing_keeps_its_planned_time_if_the_ports_clock_is_behind)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
	int64_t planned = fixture.now + 50000;

	r->flags = PERCH_AIRBORNE;
	r->start = planned;
	send_ledger();
	r->start = fixture.now + 2 * CORE_SKEW_MS;
	request_clearance(r);
	assert_true(comes_within(CORE_TX_CLEAR, 2 * CORE_SKEW_MS));
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).until, planned + MINUTE);
}

/* A longer clearance would keep the pad group from others for nothing. */
TEST(the_clearance_of_an_advanced_take_off_does_not_cover_its_old_time)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	r->start = fixture.now + 50000;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	r->start = fixture.now;
	assert_int_equal(request_clear(r).until, fixture.now + MINUTE);
}

/* ---- the weather ---- */

/* Begin with an aircraft in the air, and a port whose rules read the wind. */
static struct perch_reservation *begin_in_the_wind(void)
{
	struct perch_reservation *r = begin_in_the_air();

	send_event((struct core_event){CORE_RULES, .needs_weather = true});
	fixture.pads[PAD_A].weather[WEATHER_WIND] =
		(struct weather_reading){15, fixture.now};
	send_pads();
	return r;
}

static void refuse_clear(unsigned code)
{
	struct core_tx tx = submitted_tx(CORE_TX_CLEAR);

	fixture.actions.count = 0;
	send_event(
		(struct core_event){CORE_TX_STATUS, .id = tx.id, .code = code});
}

TEST(a_landing_waits_for_other_weather_only_if_a_rule_has_refused_it_last)
{
	struct perch_reservation *r = begin_in_the_wind();

	request_clearance(r);
	refuse_clear(REFUSAL_PORT_RULE);
	request_clearance(r);
	refuse_clear(REFUSAL_PAD_STALE);
	assert_true(comes_within(CORE_TX_CLEAR, CORE_RETRY_MS));
}

/* A separate report would take another block. */
TEST(the_weather_that_a_clearance_has_carried_is_not_reported_again)
{
	struct perch_reservation *r = begin_in_the_wind();

	for (int64_t time = 0; time <= 2 * MINUTE; time += 1000) {
		fixture.pads[PAD_A].weather[WEATHER_WIND].at = fixture.now;
		pass_time(1000);
	}
	fixture.expects_landing = true;
	fixture.actions.count = 0;
	r->asked = fixture.now;
	send_ledger();
	assert_int_equal(
		submitted_tx(CORE_TX_CLEAR).weather.values[WEATHER_WIND], 15);
	assert_false(comes_within(CORE_TX_WEATHER, CORE_WORSE_MS));
}

/* Other ports would clear take-offs to this one by the older, calmer report. */
TEST(a_gust_is_reported_although_the_clearance_that_would_carry_it_is_not_sent)
{
	struct perch_reservation *r = begin_in_the_wind();

	fixture.expects_landing = true;
	request_clearance(r);
	refuse_clear(REFUSAL_PAD_STALE);
	fixture.pads[PAD_A].weather[WEATHER_WIND].value = 25;
	send_pads();

	r->asked = 0;
	send_ledger();
	assert_true(comes_within(CORE_TX_WEATHER, CORE_WORSE_MS));
	assert_int_equal(
		submitted_tx(CORE_TX_WEATHER).weather.values[WEATHER_WIND], 25);
}
