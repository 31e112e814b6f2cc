/* tests/unit/port/attendant_tasks.c -- which tasks a program gets, and when its
 * port is ready. */
/* test: short sanitized arm64 */
#include "attendant_fixture.h"

/* ---- requests ---- */

TEST(nothing_is_sent_without_an_answer)
{
	start_attendant();
	ask("X", A, PERCH_ARRIVAL);
	stand("Z", C);
	commit();
	pass_time(5 * MINUTE);
	assert_tasks("request X, occupant Z");
	assert_sent("");
}

TEST(a_clear_has_the_time_of_its_answer_and_permits_nothing)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	commit();

	time_ms answered = true_time();
	confirm(r);
	assert_sent("clear");
	assert_int_equal(last_sent()->state.measured, answered);
	assert_int_equal(last_sent()->state.is, PAD_EMPTY);
	assert_tasks("");
}

TEST(an_answer_clears_only_its_own_request_and_only_once)
{
	start_attendant();
	ask("X", A, PERCH_ARRIVAL);
	struct perch_reservation *second = ask("Y", A, PERCH_ARRIVAL);
	commit();
	confirm(second);
	assert_sent("clear");
	assert_string_equal(last_sent()->aircraft, "Y");

	conclude(REFUSAL_PAD_STALE);
	pass_time(3 * SECOND);
	assert_sent("");
	assert_tasks("request X, request Y");
}

TEST(a_refused_request_returns_later)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	commit();
	confirm(r);
	conclude(REFUSAL_PORT_RULE);
	pass_time(PERCH_POSTPONE_MS - 2 * SECOND);
	assert_tasks("");
	pass_time(CORE_RULE_SAME_MS);
	assert_tasks("request X");
}

TEST(a_take_off_waits_for_its_destination)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
	commit();
	program.destination = READINESS_SILENT;
	confirm(r);
	pass_time(PERCH_POSTPONE_MS - SECOND);
	assert_sent("");
	assert_tasks("");
	pass_time(2 * SECOND);
	assert_tasks("request X");
}

TEST(a_slow_block_still_brings_the_order)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
	commit();
	confirm(r);
	pass_time(15 * SECOND);
	grant(r);
	conclude(REFUSAL_GRANTED);
	assert_tasks("clearance X");
}

TEST(a_lock_holds_its_pad_group)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	clear(r);
	ask("Y", B, PERCH_ARRIVAL);
	ask("Z", C, PERCH_ARRIVAL);
	commit();
	assert_tasks("clearance X, request Z");

	withdraw(r);
	commit();
	pass_time(5 * MINUTE);
	assert_tasks("unreported X, request Z");
	assert_sent("");

	answer_postpone(&attendant, &program.tasks.items[0], MINUTE);
	assert_tasks("request Z");
}

TEST(no_routine_task_is_next_while_a_clear_is_on_its_way)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	ask("Y", B, PERCH_ARRIVAL);
	ask("Z", C, PERCH_ARRIVAL);
	commit();
	confirm(r);
	assert_tasks("request Z");
	assert_null(tasks_next(&attendant, &program.tasks));

	declare("E", C);
	commit();
	tasks();
	assert_string_equal(
		tasks_next(&attendant, &program.tasks)->aircraft, "E");
}

TEST(some_requests_are_no_task)
{
	start_attendant();
	ask("old", A, PERCH_DEPARTURE)->asked -= CORE_REQUEST_MS;
	ask("early", A, PERCH_ARRIVAL)->start += MINUTE;
	ask("late", A, PERCH_ARRIVAL)->end = true_time() + CORE_MARGIN_MS;
	ask("stopped", C, PERCH_ARRIVAL);
	world.record.pads[C].stops_count = 1;
	commit();
	assert_tasks("");
}

TEST(a_take_off_needs_a_request_from_after_a_fault)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
	world.record.pads[A].unusable[0] = 'x';
	commit();
	pass_time(10 * SECOND);
	assert_sent("");
	world.record.pads[A].unusable[0] = '\0';
	commit();
	assert_tasks("");

	r->asked = true_time();
	commit();
	assert_tasks("request X");
}

TEST(landings_go_before_take_offs_and_emergencies_before_both)
{
	start_attendant();
	ask("V", A, PERCH_DEPARTURE)->asked -= 3;
	ask("W", A, PERCH_ARRIVAL)->asked -= 2;
	declare("X", B)->flags &= ~(unsigned)PERCH_SEEN;
	declare("Y", C);
	commit();
	assert_tasks("request Y, request X, request W, request V");
}

TEST(the_most_urgent_tasks_have_room)
{
	start_attendant();
	for (size_t i = 0; i < PERCH_TASKS_MAX + 5; i++)
		ask("X", A, PERCH_ARRIVAL);
	declare("E", C);
	commit();
	assert_int_equal(program.tasks.count, PERCH_TASKS_MAX);
	assert_string_equal(program.tasks.items[0].aircraft, "E");
}

/* ---- emergencies ---- */

TEST(the_newest_alarm_comes_first)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	clear(r);
	declare("Z", C);
	commit();
	assert_tasks("request Z, clearance X");

	withdraw(r);
	commit();
	assert_tasks("unreported X, request Z");
	world.booked[1].asked = true_time();
	commit();
	assert_tasks("request Z, unreported X");
}

TEST(only_a_pilot_who_insists_gets_a_closed_pad)
{
	start_attendant();
	world.record.pads[A].closures_count = 1;
	world.record.pads[A].closures[0] =
		(struct perch_closure){.from = BEGIN, .until = BEGIN + HOUR};
	struct perch_reservation *r = declare("X", A);
	commit();
	assert_tasks("");

	r->flags |= PERCH_INSISTS;
	commit();
	assert_true(task_of(PERCH_TASK_REQUEST, "X").is_closed);
}

static struct perch_task await_renewal(struct perch_reservation *emergency)
{
	struct perch_task clearance = clear(emergency);

	pass_time(clearance.until - ATTENDANT_RENEW_MS - true_time() - SECOND);
	assert_tasks("clearance X");
	pass_time(2 * SECOND);
	assert_tasks("request X, clearance X");
	assert_true(program.tasks.items[0].is_renewal);
	return clearance;
}

TEST(a_renewal_interrupts_no_clearance)
{
	start_attendant();
	struct perch_reservation *r = declare("X", A);
	struct perch_task first = await_renewal(r);

	confirm(r);
	assert_tasks("clearance X");
	grant(r);
	conclude(REFUSAL_GRANTED);

	struct perch_task renewed = task_of(PERCH_TASK_CLEARANCE, "X");
	assert_true(perch_task_equals(&first, &renewed));
	assert_true(renewed.until > first.until + MINUTE);
	assert_int_equal(world.core_counts[ACTION_ABORT], 0);
}

TEST(a_renewal_does_not_undo_a_revoke)
{
	start_attendant();
	struct perch_reservation *r = declare("X", A);
	struct perch_task clearance = await_renewal(r);

	confirm(r);
	answer_revoke(&attendant, &clearance);
	grant(r);
	conclude(REFUSAL_GRANTED);
	pass_time(2 * SECOND);
	assert_tasks("unreported X");
	assert_sent("revoke");
}

/* The program has not reported the take-off yet. */
TEST(an_answer_before_a_take_off_ends_no_emergency)
{
	start_attendant();
	clear(ask("X", A, PERCH_DEPARTURE));
	declare("X", C);
	commit();
	pass_time(20 * SECOND);
	assert_sent("");
	assert_tasks("request X, clearance X");
}

/* ---- occupants ---- */

TEST(an_aircraft_with_a_take_off_stays_until_its_pad_is_needed)
{
	start_attendant();
	stand("X", A);
	commit();
	assert_tasks("occupant X");

	struct perch_reservation *take_off = ask("X", A, PERCH_DEPARTURE);
	commit();
	assert_tasks("request X");
	take_off->asked = 0;
	commit();
	assert_tasks("");

	ask("Y", A, PERCH_ARRIVAL);
	commit();
	assert_tasks("occupant X");
}

TEST(only_the_aircraft_on_a_blocked_pad_may_move)
{
	start_attendant();
	world.record.pads[A].blocked = true;
	ask("Y", A, PERCH_ARRIVAL);
	commit();
	assert_tasks("occupant ");

	stand("X", A);
	clear(ask("X", A, PERCH_DEPARTURE));
	assert_tasks("clearance X");
}

/* ---- readiness ---- */

static uint64_t state_after(time_ms how_long)
{
	pass_time(how_long);
	return state_at_voter();
}

TEST(a_port_without_a_usable_pad_is_not_ready)
{
	start_attendant();
	assert_int_equal(state_after(MINUTE), READINESS_READY);
	attendant.is_working = false;
	assert_int_equal(state_after(SECOND), READINESS_PADS);
	attendant.is_working = true;

	for (size_t i = A; i <= C; i++) {
		assert_int_equal(state_after(SECOND), READINESS_READY);
		world.record.pads[i].stops_count = 1;
		commit();
	}
	assert_int_equal(state_after(SECOND), READINESS_PADS);
}

TEST(a_port_without_its_attendant_is_not_ready)
{
	start_attendant();
	ask("X", A, PERCH_ARRIVAL);
	commit();
	assert_int_equal(state_after(MINUTE - 2 * SECOND), READINESS_READY);
	assert_int_equal(state_after(4 * SECOND), READINESS_PADS);

	answer_postpone(&attendant, &program.tasks.items[0], SECOND);
	assert_int_equal(state_after(SECOND), READINESS_READY);
}

TEST(a_long_movement_leaves_the_port_ready)
{
	start_attendant();
	clear(ask("X", A, PERCH_ARRIVAL));
	ask("Y", B, PERCH_ARRIVAL);
	commit();
	assert_int_equal(state_after(90 * SECOND), READINESS_READY);
}

TEST(a_program_that_hangs_is_silent_and_loses_its_take_off)
{
	start_attendant();
	clear(ask("X", A, PERCH_DEPARTURE));
	program.is_hung = true;
	assert_int_equal(
		state_after(ATTENDANT_HUNG_MS - SECOND), READINESS_READY);
	assert_int_equal(state_after(2 * SECOND), READINESS_SILENT);
	assert_int_equal(state_after(MINUTE), READINESS_SILENT);
	assert_false(
		lease_book_read(&world.books[0], view_text(""), true_time())
			.second);

	program.is_hung = false;
	assert_int_equal(state_after(5 * SECOND), READINESS_READY);
	assert_tasks("unreported X");
}

TEST(no_task_comes_before_the_nodes_have_the_port_as_ready)
{
	start_attendant();
	ask("X", A, PERCH_DEPARTURE);
	memset(world.books, 0, sizeof(world.books));
	port_end(&port);
	attendant_start(&attendant, &port, &world.config, clocks());
	port_start(&port, &world.config, clocks());

	for (time_ms i = 0; tasks()[0] == '\0'; i += STEP_MS) {
		assert_true(i < 2 * SECOND);
		pass_time(STEP_MS);
	}
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(a_second_controller_gives_up)
{
	struct heartbeat other = {.port = view_text("haneda"),
		.controller = {{7}},
		.state = READINESS_READY,
		.claim = LEASE_SERVES};

	ask("X", A, PERCH_ARRIVAL);
	for (time_ms i = 0; i < 10; i++) {
		for (uint8_t voter = 0; voter < VOTERS; voter++)
			answer_of(voter, other);
		if (i == 0)
			start_attendant();
		pass_time(SECOND);
		assert_tasks("");
	}
	assert_int_equal(attendant.end, ATTENDANT_REPLACED);
}

TEST(an_older_network_ends_the_controller)
{
	start_attendant();
	world.record.version = 0;
	commit();
	assert_int_equal(attendant.end, ATTENDANT_OLD_NETWORK);
}
