/* tests/unit/port/controller.c -- when a port's controller clears an
 * aircraft and when it does not. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "port/core/actions.h"

TEST(nothing_moves_before_it_is_final)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	struct core_tx tx = request_clear(r);
	assert_string_equal(core_tx_name(tx.kind), "clear");
	assert_int_equal(tx.movement, PERCH_ARRIVAL);
	assert_int_equal(tx.nonce, r->nonce);
	assert_int_equal(tx.until, fixture.now + MINUTE);
	assert_int_equal(tx.state.is, PAD_EMPTY);
	assert_int_equal(tx.state.measured, fixture.now);
	pass_time(CORE_RESEND_MS);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_memory_equal(&find_action(ACTION_RESEND, CORE_TX_CLEAR)->tx, &tx,
		sizeof(tx));
	grant(&tx, NULL);
	const struct core_action *order =
		find_action(ACTION_MOVE, CORE_TX_NONE);
	assert_non_null(order);
	assert_true(order->movement.is_arrival);
	assert_string_equal(order->movement.aircraft, "JA01");
	assert_int_equal(order->movement.until, tx.until - CORE_MARGIN_MS);
}

TEST(departure_needs_its_aircraft)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	assert_true(has_action(ACTION_PREPARE, CORE_TX_NONE));
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_NOT_THERE);
	set_pad(PAD_A, "JA01", false);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	assert_string_equal(submitted_tx(CORE_TX_CLEAR).state.aircraft, "JA01");
}

static enum err check_aircraft(const void *device, const char *aircraft)
{
	assert_string_equal(aircraft, "JA01");
	return *(const enum err *)device;
}

TEST(an_unlisted_aircraft_waits_until_it_is_listed)
{
	static enum err answer = ERR_NOT_FOUND;
	static void *const device = &answer;
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.core.config.check_aircraft = check_aircraft;
	fixture.core.config.device = &device;
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNLISTED);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	answer = ERR_UNREACHABLE;
	fixture.actions.count = 0;
	send_ledger();
	assert_int_equal(found_obstacle(), OBSTACLE_SILENT);

	answer = ERR_OK;
	send_ledger();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(absence_answers_a_priced_request_once)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	r->terms_count = 1;
	send_ledger();
	request_clearance(r);
	struct core_tx tx = submitted_tx(CORE_TX_VACATED);
	assert_int_equal(tx.time, fixture.now);

	grant(&tx, NULL);
	pass_time(CORE_RESEND_MS);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_VACATED));

	/* A repetition has the same number, and needs an answer of its own. */
	r->asked = fixture.now;
	send_ledger();
	tx = submitted_tx(CORE_TX_VACATED);
	grant(&tx, NULL);
	set_pad(PAD_A, "JA01", false);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* If the aircraft is put on the pad after the request, that is never granted.
 */
TEST(absence_also_answers_a_request_in_the_minute_before_its_window)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	r->terms_count = 1;
	r->start = fixture.now + MINUTE + 1000;
	request_clearance(r);
	assert_false(comes_within(CORE_TX_VACATED, 500));
	assert_true(comes_within(CORE_TX_VACATED, 500));
}

TEST(an_early_request_of_a_landing_or_of_a_present_aircraft_is_no_absence)
{
	for (int lands = 0; lands <= 1; lands++) {
		struct perch_reservation *r =
			begin_with(lands ? PERCH_ARRIVAL : PERCH_DEPARTURE);

		r->terms_count = 1;
		r->start = fixture.now + 10000;
		set_pad(PAD_A, lands ? NULL : "JA01", false);
		request_clearance(r);
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	}
}

TEST(the_older_request_goes_first)
{
	struct perch_reservation *newer = begin_with(PERCH_ARRIVAL);

	newer->asked = fixture.now;
	add_reservation(PAD_B, "JA02", PERCH_ARRIVAL)->asked = fixture.now - 1;
	send_ledger();
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_B);
}

TEST(a_request_at_another_port_or_an_unknown_pad_is_ignored)
{
	for (int is_own_port = 0; is_own_port <= 1; is_own_port++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		if (is_own_port)
			r->pad[0] = 'D';
		else
			memcpy(r->port, "narita", sizeof("narita"));
		request_clearance(r);
		assert_int_equal(fixture.actions.count, 0);
	}
}

TEST(no_clearance_reaches_into_a_planned_closure)
{
	for (int64_t gap = -1; gap <= 0; gap++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		close_pad(PAD_A, fixture.now - MINUTE, fixture.now);
		close_pad(PAD_A, fixture.now + MINUTE + gap, r->end);
		request_clearance(r);
		assert_int_equal(found_obstacle(),
			gap < 0 ? OBSTACLE_CLOSED : OBSTACLE_NONE);
	}
}

/* Add an order to land to the interlock, as if the controller had given it
 * before a restart. */
static void add_old_order(size_t pad, const char *aircraft)
{
	struct movement movement = {
		.is_arrival = true, .until = fixture.now + MINUTE};
	bool is_new;

	snprintf(movement.aircraft, sizeof(movement.aircraft), "%s", aircraft);
	assert_true(interlock_order(
		&fixture.interlock, pad, &movement, fixture.now, &is_new));
}

/* A restarted controller aborts an earlier order to land if its clearance was
 * revoked, either before the restart or after it. */
TEST(orders_outlive_the_process)
{
	for (int revoked_later = 0; revoked_later < 2; revoked_later++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		add_old_order(PAD_A, "JA01");
		if (revoked_later)
			set_lock(r, fixture.now + MINUTE);
		restart_core();
		assert_int_equal(
			has_action(ACTION_ABORT, CORE_TX_NONE), !revoked_later);
		send_op((struct perch_op){PERCH_OP_REVOKE}, r);
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	}
}

/* The aircraft missed an earlier window on this pad, but its present clearance
 * is valid. So a restart does not abort its order to land. */
TEST(a_good_order_goes_on)
{
	begin();
	struct perch_reservation *r;

	add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	r = add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	set_lock(r, fixture.now + MINUTE);
	add_old_order(PAD_A, "JA01");
	restart_core();
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

static void cause_obstacle(
	struct perch_reservation *r, enum core_obstacle obstacle)
{
	switch (obstacle) {
	case OBSTACLE_CUT_OFF:
		fixture.now += CORE_SYNCED_MS + 1;
		break;
	case OBSTACLE_UNMEASURED:
		fixture.pads[PAD_A].is = PAD_UNKNOWN;
		break;
	case OBSTACLE_OCCUPIED:
		fixture.pads[PAD_A].is = PAD_OCCUPIED;
		break;
	case OBSTACLE_BLOCKED:
		fixture.port.pads[PAD_A].blocked = true;
		fixture.pads[PAD_A].is = PAD_OCCUPIED;
		break;
	case OBSTACLE_RECOVERING:
		memcpy(fixture.port.pads[PAD_A].unusable, "rain", 5);
		break;
	case OBSTACLE_CLOSED:
		close_pad(PAD_A, fixture.now, fixture.now + MINUTE);
		break;
	case OBSTACLE_EARLY:
		r->start = fixture.now + 1000;
		break;
	case OBSTACLE_LATE:
		r->end = fixture.now + CORE_CLEARANCE_MIN - 1;
		break;
	case OBSTACLE_GROUND:
		r->has_pair = true;
		break;
	case OBSTACLE_NO_NAME:
		r->aircraft[0] = '\0';
		break;
	case OBSTACLE_GROUP:
		set_lock(add_reservation(PAD_B, "JA02", PERCH_ARRIVAL),
			fixture.now + MINUTE);
		fixture.pads[PAD_B].is =
			PAD_UNKNOWN; /* not measured: JA02 gets no order */
		break;
	case OBSTACLE_MOVING:
		add_old_order(PAD_B, "JA02");
		break;
	case OBSTACLE_NONE:
	case OBSTACLE_NO_LEDGER:
	case OBSTACLE_NOT_THERE:
	case OBSTACLE_UNLISTED:
	case OBSTACLE_SILENT:
	case OBSTACLE_REFUSED: /* see controller_refusal.c */
	case OBSTACLE_UNREADY:
	case OBSTACLE_STOPPED: /* see controller_stop.c */
	case OBSTACLE_OLD_REQUEST:
	case OBSTACLE_WEATHER:     /* see controller_weather.c */
	case OBSTACLE_DESTINATION: /* see controller_destination.c */
	case OBSTACLE_UNANSWERED:
	case OBSTACLE_NO_SLOT: /* see controller_waiting.c */
	case OBSTACLE_TOO_MANY:
	case OBSTACLE_UNSEEN: /* see controller_emergency.c */
	case OBSTACLE_DISPUTED:
	case OBSTACLE_ELSEWHERE:
	case OBSTACLE_UNIDENTIFIED:
	case OBSTACLE_OBJECT:
	case OBSTACLES:
		break;
	}
}

/* Each reason not to clear an aircraft is reported, and no clearance is
 * issued. */
TEST(every_obstacle)
{
	static const enum core_obstacle obstacles[] = {OBSTACLE_CUT_OFF,
		OBSTACLE_UNMEASURED, OBSTACLE_OCCUPIED, OBSTACLE_BLOCKED,
		OBSTACLE_RECOVERING, OBSTACLE_CLOSED, OBSTACLE_EARLY,
		OBSTACLE_LATE, OBSTACLE_GROUND, OBSTACLE_NO_NAME,
		OBSTACLE_GROUP, OBSTACLE_MOVING};

	for (size_t i = 0; i < sizeof(obstacles) / sizeof(obstacles[0]); i++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		cause_obstacle(r, obstacles[i]);
		if (obstacles[i] != OBSTACLE_CUT_OFF)
			send_sync();
		send_pads();
		send_ledger();
		request_clearance(r);
		assert_int_equal(found_obstacle(), obstacles[i]);
		assert_memory_equal(&find_action(ACTION_OBSTACLE, CORE_TX_NONE)
					     ->tx.reservation,
			&r->id, sizeof(r->id));
		assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
		assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
		assert_true(
			strlen(core_obstacle_text(obstacles[i], false)) > 0);
		assert_true(strlen(core_obstacle_text(obstacles[i], true)) > 0);
	}
}

/* A controller uses a pad's measurement for 4 s. The contract allows 5 s. */
TEST(old_measurements_do_not_count)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.now += CORE_MEASURED_MS + 1;
	send_sync();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNMEASURED);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	send_pads();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(one_at_a_time_and_the_highest_first)
{
	begin();
	struct perch_reservation *low =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	struct perch_reservation *high =
		add_reservation(PAD_B, "JA02", PERCH_ARRIVAL);
	struct perch_reservation *other =
		add_reservation(PAD_C, "JA03", PERCH_ARRIVAL);

	high->tier = 3;
	low->nonce = high->nonce = other->nonce = 1;
	low->asked = other->asked = fixture.now;
	high->asked = fixture.now + 1;
	send_ledger();
	size_t clears = 0;
	for (size_t i = 0; i < fixture.actions.count; i++) {
		const struct core_action *a = &fixture.actions.items[i];

		if (a->type != ACTION_SUBMIT || a->tx.kind != CORE_TX_CLEAR)
			continue;
		clears++;
		assert_int_not_equal(a->tx.pad, PAD_A);
	}
	assert_int_equal(clears, 2);
	assert_int_equal(found_obstacle(), OBSTACLE_GROUP);
}

/* A refused `clear` is sent again after a delay, under another id. */
TEST(refused_is_tried_again_under_another_id)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	struct core_tx first = request_clear(r);
	fixture.actions.count = 0;
	send_event((struct core_event){.type = CORE_TX_STATUS,
		.id = first.id,
		.code = REFUSAL_PAD_STALE});
	assert_true(has_action(ACTION_REFUSED, CORE_TX_CLEAR));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	pass_time(CORE_RETRY_MS + 500);
	struct core_tx second = submitted_tx(CORE_TX_CLEAR);
	assert_memory_not_equal(&first.id, &second.id, sizeof(first.id));
}

TEST(a_receipt_moves_nothing)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	apply(&tx);
	send_receipt(&tx, NULL);
	assert_true(has_action(ACTION_DONE, CORE_TX_CLEAR));
	pass_time(CORE_PRECAUTION_MS);
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	assert_false(has_action(ACTION_RESEND, CORE_TX_NONE));

	send_ledger();
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
}

/* One node could name a height that no timetable ever reaches. */
TEST(a_receipt_without_a_certificate_holds_nothing_up)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	fixture.no_certificates = true;
	send_receipt(&tx, NULL);
	assert_false(comes_within(CORE_TX_CLEAR, CORE_RETRY_MS - 500));
	assert_true(comes_within(CORE_TX_CLEAR, 500));
}

TEST(an_unanswered_transaction_is_repeated_until_it_expires)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	assert_int_equal(tx.valid_until, fixture.now + CORE_VALID_MS);
	for (int i = 1; i < CORE_VALID_MS / CORE_RESEND_MS; i++) {
		fixture.actions.count = 0;
		pass_time(CORE_RESEND_MS - 500);
		assert_false(has_action(ACTION_RESEND, CORE_TX_CLEAR));
		pass_time(500);
		assert_true(has_action(ACTION_RESEND, CORE_TX_CLEAR));
	}
	assert_true(comes_within(CORE_TX_CLEAR, CORE_RESEND_MS));
	assert_int_equal(fixture.now, tx.valid_until);
}

TEST(a_transaction_from_a_clock_that_was_ahead_is_replaced)
{
	begin();
	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();

	fixture.actions.count = 0;
	core_correct_clock(&fixture.core, -10 * MINUTE);
	fixture.now -= 10 * MINUTE;
	assert_true(comes_within(CORE_TX_VACATED, 500));
}

TEST(an_excused_view_clears_nothing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.now += CORE_SYNCED_MS + 1;
	fixture.core.is_excused = true;
	send_pads();
	request_clearance(r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	assert_int_equal(found_obstacle(), OBSTACLE_NONE);

	fixture.core.is_excused = false;
	send_pads();
	assert_int_equal(found_obstacle(), OBSTACLE_CUT_OFF);
	send_sync();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(new_rules_do_not_void_the_answer_of_a_destination)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	clear(r);
	send_event((struct core_event){.type = CORE_RULES});
	assert_int_equal(fixture.actions.count, 0);
}

TEST(each_clearance_has_one_warning_about_an_object_on_its_pad)
{
	struct perch_reservation *r = begin_cleared();

	for (int i = 0; i < 2; i++) {
		set_pad(PAD_A, "", false);
		assert_int_equal(found_obstacle(), OBSTACLE_OBJECT);
		struct core_tx revoke = submitted_tx(CORE_TX_REVOKE);

		fixture.actions.count = 0;
		send_ledger();
		assert_int_equal(found_obstacle(), OBSTACLE_NONE);

		grant(&revoke, NULL);
		set_pad(PAD_A, NULL, false);
		pass_time(CORE_RETRY_MS);
		set_lock(r, fixture.now + MINUTE);
		send_ledger();
	}
}

/* ---- a full list of actions ---- */

TEST(every_dispute_is_reported_although_one_step_has_no_room_for_all)
{
	enum { COUNT = CORE_ACTIONS_MAX + 10 };
	static struct perch_reservation disputed[COUNT];
	const struct perch_reservation *model = begin_with(PERCH_ANY);

	for (size_t i = 0; i < COUNT; i++) {
		disputed[i] = *model;
		disputed[i].id.bytes[0] = (uint8_t)i;
		disputed[i].flags = PERCH_DISPUTED;
	}
	pass_time(CORE_SAVE_MS);
	send_event((struct core_event){CORE_LEDGER, .height = ++fixture.height,
		.port = &fixture.port, .reservations = disputed,
		.count = COUNT});
	assert_true(has_action(ACTION_SAVE, CORE_TX_NONE));
	size_t first = fixture.actions.count - 1;

	fixture.actions.count = 0;
	send_pads();
	assert_int_equal(first + fixture.actions.count, COUNT);
}

TEST(a_transaction_that_finds_no_room_does_not_count_as_sent)
{
	static struct core_actions full = {.count = CORE_ACTIONS_MAX - 1};
	const struct core_tx tx = {.kind = CORE_TX_VACATED};
	struct pending_submit pending = {0};

	begin();
	assert_false(core_submit(&fixture.core, &pending, &tx, &full));
	assert_true(
		core_submit(&fixture.core, &pending, &tx, &fixture.actions));
}
