/* tests/unit/port/attendant_answers.c -- how a program's clearances end, and
 * what its answers report. */
/* test: short sanitized arm64 */
#include "attendant_fixture.h"

/* ---- the end of a clearance ---- */

TEST(a_new_controller_starts_from_the_locks)
{
	grant(ask("X", A, PERCH_DEPARTURE));
	grant(ask("Z", C, PERCH_ARRIVAL));
	start_attendant();
	assert_tasks("unreported X, clearance Z");
	assert_sent("revoke");
	assert_int_equal(last_sent()->pad, A);
}

TEST(a_clearance_without_an_answer_is_revoked)
{
	start_attendant();
	grant(ask("X", A, PERCH_ARRIVAL));
	commit();
	assert_tasks("unreported X");
	assert_sent("revoke");
}

TEST(a_clearance_that_has_ended_never_returns)
{
	for (enum perch_movement i = PERCH_DEPARTURE; i <= PERCH_ARRIVAL; i++) {
		tear_down();
		set_up();
		start_attendant();
		clear(ask("X", A, i));
		world.record.pads[A].blocked = true;
		world.record.pads[A].incursions++;
		commit();
		assert_tasks("unreported X");
		assert_sent("revoke");

		world.record.pads[A].blocked = false;
		commit();
		assert_tasks("unreported X");
	}
}

TEST(without_the_ledger_only_a_landing_goes_on)
{
	start_attendant();
	clear(ask("X", A, PERCH_DEPARTURE));
	clear(ask("Z", C, PERCH_ARRIVAL));
	world.is_cut_off = true;
	pass_time(CORE_SYNCED_MS + SECOND);
	assert_tasks("unreported X, clearance Z");

	world.is_cut_off = false;
	pass_time(5 * SECOND);
	assert_tasks("unreported X, clearance Z");
}

/* As after SIGSTOP, the program may run before the controller's thread does. */
TEST(a_take_off_ends_without_a_step)
{
	start_attendant();
	clear(ask("X", A, PERCH_DEPARTURE));
	world.elapsed += CORE_SYNCED_MS + SECOND;
	assert_tasks("unreported X");
}

TEST(a_clearance_that_expires_is_neither_revoked_nor_unused)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
	struct perch_task clearance = clear(r);

	assert_int_equal(clearance.until, r->until - CORE_MARGIN_MS);
	pass_time(clearance.until - true_time());
	assert_tasks("unreported X");
	answer_stayed(&attendant, &program.tasks.items[0]);
	pass_time(CORE_MARGIN_MS - SECOND);
	assert_tasks("");
	assert_sent("");
	pass_time(SECOND);
	assert_tasks("unreported X");
}

TEST(the_next_aircraft_is_cleared_on_the_answer_stayed)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
	struct perch_task clearance = clear(r);

	answer_revoke(&attendant, &clearance);
	assert_tasks("unreported X");
	assert_sent("revoke");
	withdraw(r);
	conclude(REFUSAL_GRANTED);

	struct perch_task unreported = task_of(PERCH_TASK_UNREPORTED, "X");
	answer_stayed(&attendant, &unreported);
	assert_tasks("");
	assert_sent("unused");
	assert_string_equal(last_sent()->aircraft, "X");

	world.record.pads[A].lock_count = 0;
	conclude(REFUSAL_GRANTED);
	clear(ask("Y", B, PERCH_ARRIVAL));
}

TEST(a_lock_that_the_staff_have_ended_frees_its_group)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	clear(r);
	withdraw(r);
	world.record.pads[A].lock_count = 0;
	clear(ask("Y", B, PERCH_ARRIVAL));
}

TEST(a_landing_renews_its_own_withdrawn_lock)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	clear(r);
	withdraw(r);
	r->asked = true_time();
	r->nonce++;
	commit();
	assert_tasks("unreported X, request X");
	answer_postpone(&attendant, &program.tasks.items[0], HOUR);

	clear(r);
	withdraw(r);
	commit();
	assert_tasks("unreported X");
}

TEST(an_old_task_ends_no_newer_lock)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task old = clear(r);

	withdraw(r);
	world.record.pads[A].lock_count = 0;
	r->asked = true_time();
	r->nonce++;
	clear(r);
	answer_revoke(&attendant, &old);
	answer_stayed(&attendant, &old);
	answer_moved(&attendant, &old, 0, true);
	assert_sent("");
	assert_tasks("clearance X");
}

/* ---- stop buttons ---- */

TEST(a_report_of_an_unusable_pad_ends_a_clearance)
{
	start_attendant();
	clear(ask("X", A, PERCH_ARRIVAL));
	world.record.pads[A].unusable[0] = 'x';
	world.record.pads[A].unusable_until = true_time() + MINUTE;
	commit();
	assert_tasks("unreported X");
}

TEST(an_emergency_in_the_group_ends_a_take_off)
{
	start_attendant();
	clear(ask("X", A, PERCH_DEPARTURE));
	declare("E", B);
	commit();
	assert_tasks("unreported X");
}

TEST(a_foreign_lock_in_the_group_ends_a_clearance)
{
	start_attendant();
	clear(ask("X", A, PERCH_ARRIVAL));
	struct perch_reservation *other = ask("Y", B, PERCH_ARRIVAL);
	grant(other);
	withdraw(other);
	commit();
	assert_null(strstr(tasks(), "clearance"));
}

TEST(a_button_stops_a_pad_without_the_ledger)
{
	start_attendant();
	clear(ask("X", A, PERCH_ARRIVAL));
	world.is_cut_off = true;
	assert_int_equal(answer_stop_pad(&attendant, "A", ""), PERCH_OK);
	assert_tasks("unreported X");
	assert_sent("stop_pad revoke");
	assert_false(attendant_is_settled(&attendant));
	assert_int_equal(
		answer_stop_pad(&attendant, "Z", ""), PERCH_ERR_NOT_FOUND);
}

TEST(a_refused_stop_holds_and_is_repeated)
{
	start_attendant();
	ask("X", A, PERCH_ARRIVAL);
	answer_stop_pad(&attendant, "A", "a dog");
	assert_sent("stop_pad");
	conclude(REFUSAL_ROLE);
	pass_time(2 * SECOND);
	assert_tasks("");
	assert_sent("stop_pad");
	assert_string_equal(last_sent()->state.refusal, "a dog");
}

TEST(a_press_before_the_first_read_is_kept)
{
	attendant_start(&attendant, &port, &world.config, clocks());
	world.step = attend;
	program = (struct attending_program){0};
	port_start(&port, &world.config, clocks());
	assert_int_equal(answer_stop_pad(&attendant, "A", "a dog"), PERCH_OK);
	ask("X", A, PERCH_ARRIVAL);
	pass_time(SECOND);
	assert_sent("stop_pad");
	assert_tasks("");
}

/* ---- movements ---- */

static void count_report(
	struct perch_reservation *r, enum perch_reservation_state state)
{
	struct perch_pad *pad = pad_of(r);

	r->state = state;
	r->until = 0;
	pad->reports++;
	pad->used_lock = pad->lock->number;
	pad->lock_count = 0;
	conclude(REFUSAL_GRANTED);
}

TEST(a_landing_is_reported_once_and_keeps_its_clearance)
{
	start_attendant();
	world.record.pads[A].reports = 7;
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task clearance = clear(r);
	time_ms at = true_time() - 100;

	answer_moved(&attendant, &clearance, at, true);
	answer_moved(&attendant, &clearance, 0, true);
	assert_tasks("");
	assert_sent("landed");
	assert_int_equal(last_sent()->sequence, 8);
	assert_int_equal(last_sent()->lock, 1);
	assert_int_equal(last_sent()->time, at);
	assert_true(last_sent()->is_identified);

	count_report(r, PERCH_OCCUPIED);
	answer_moved(&attendant, &clearance, 0, true);
	assert_sent("");
	assert_true(attendant_is_settled(&attendant));
	assert_tasks("");
	pass_time(PERCH_POSTPONE_MS);
	assert_tasks("occupant X");
}

TEST(a_report_outlasts_an_outage)
{
	start_attendant();
	struct perch_task clearance = clear(ask("X", A, PERCH_ARRIVAL));

	world.is_cut_off = true;
	pass_time(10 * SECOND);
	answer_moved(&attendant, &clearance, 0, true);
	time_ms at = true_time();
	pass_time(3 * MINUTE);
	program.answered = program.count;

	world.is_cut_off = false;
	pass_time(CORE_VALID_MS);
	assert_true(program.count > program.answered);
	assert_int_equal(last_sent()->kind, CORE_TX_LANDED);
	assert_int_equal(last_sent()->sequence, 1);
	assert_int_equal(last_sent()->time, at);
	assert_tasks("");
}

TEST(times_are_those_of_the_programs_clock)
{
	world.wall_error = HOUR;
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task clearance = clear(r);
	time_ms until = r->until - CORE_MARGIN_MS + HOUR,
		at = true_time() - 5 * SECOND;

	assert_in_range(clearance.until, until - PORT_CLOCK_NEAR_MS,
		until + PORT_CLOCK_NEAR_MS);
	answer_moved(&attendant, &clearance, at + HOUR, true);
	assert_sent("landed");
	assert_in_range(last_sent()->time, at - PORT_CLOCK_NEAR_MS,
		at + PORT_CLOCK_NEAR_MS);
}

TEST(only_a_timely_report_of_a_take_off_frees_the_pad)
{
	for (int is_timely = 0; is_timely < 2; is_timely++) {
		tear_down();
		set_up();
		start_attendant();
		stand("X", A);
		struct perch_reservation *r = ask("X", A, PERCH_DEPARTURE);
		struct perch_task task = clear(r);

		task.kind = is_timely ? PERCH_TASK_CLEARANCE
				      : PERCH_TASK_UNREPORTED;
		answer_moved(&attendant, &task, 0, false);
		assert_sent("departed");
		world.count--;
		count_report(r, PERCH_RELEASED);
		assert_sent(is_timely ? "vacated" : "");
		assert_tasks(is_timely ? "" : "occupant X");
	}
}

TEST(the_lock_of_an_unidentified_landing_runs_out)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task clearance = clear(r);

	answer_moved(&attendant, &clearance, 0, false);
	assert_sent("landed");
	assert_false(last_sent()->is_identified);
	withdraw(r);
	r->state = PERCH_OCCUPIED;
	r->flags = PERCH_UNIDENTIFIED;
	r->until = 0;
	world.record.pads[A].reports++;
	ask("Y", B, PERCH_ARRIVAL);
	conclude(REFUSAL_GRANTED);

	answer_moved(&attendant, &clearance, 0, false);
	pass_time(MINUTE);
	assert_sent("");
	assert_tasks("occupant X");
	pass_time(MINUTE);
	assert_tasks("unreported X");
	answer_moved(&attendant, &program.tasks.items[0], 0, false);
	assert_sent("unused");
	assert_string_equal(last_sent()->aircraft, "");
}

TEST(a_movement_is_reported_once_after_the_staff_have_ended_its_lock)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task clearance = clear(r);

	withdraw(r);
	world.record.pads[A].lock_count = 0;
	commit();
	answer_moved(&attendant, &clearance, 0, true);
	assert_sent("landed");

	world.record.pads[A].reports++;
	conclude(REFUSAL_GRANTED);
	answer_moved(&attendant, &clearance, 0, true);
	assert_sent("");
}

TEST(a_movement_that_the_staff_have_reported_is_not_repeated)
{
	start_attendant();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	struct perch_task clearance = clear(r);

	count_report(r, PERCH_OCCUPIED);
	answer_moved(&attendant, &clearance, 0, true);
	assert_sent("");
}

TEST(no_unused_overtakes_the_former_controllers_landing)
{
	struct perch_reservation *blocked = ask("X", A, PERCH_ARRIVAL),
				 *empty = ask("Z", C, PERCH_ARRIVAL);

	grant(blocked);
	withdraw(blocked);
	grant(empty);
	withdraw(empty);
	world.record.pads[A].blocked = true;
	start_attendant();

	struct perch_task first = task_of(PERCH_TASK_UNREPORTED, "X"),
			  second = task_of(PERCH_TASK_UNREPORTED, "Z");
	answer_stayed(&attendant, &first);
	answer_stayed(&attendant, &second);
	assert_sent("unused");
	assert_int_equal(last_sent()->pad, C);
	world.record.pads[C].lock_count = 0;
	conclude(REFUSAL_GRANTED);

	pass_time(CORE_VALID_MS + CORE_SKEW_MS);
	assert_tasks("unreported X");
	answer_stayed(&attendant, &first);
	assert_sent("unused");
}

/* ---- empty pads ---- */

static void let_staff_report(const char *aircraft)
{
	struct perch_pad *pad = &world.record.pads[A];

	pad->standing_count = 1;
	pad->standing[0] =
		(struct perch_standing){.time = true_time(), .by_person = true};
	memcpy(pad->standing->aircraft, aircraft, strlen(aircraft));
}

TEST(only_a_person_frees_a_pad_that_the_staff_call_occupied)
{
	start_attendant();
	let_staff_report("Z");
	ask("Y", A, PERCH_ARRIVAL);
	commit();

	struct perch_task occupant = task_of(PERCH_TASK_OCCUPANT, "Z");
	assert_true(answer_vacated(&attendant, &occupant, false));
	assert_false(answer_vacated(&attendant, &occupant, false));
	assert_sent("");
	assert_tasks("");

	answer_vacated(&attendant, &occupant, true);
	assert_sent("vacated");
	assert_true(last_sent()->by_person);

	let_staff_report("W");
	conclude(REFUSAL_GRANTED);
	pass_time(2 * SECOND);
	assert_sent("");
	assert_tasks("occupant W");
}

TEST(the_answer_before_a_landing_refutes_nothing_later)
{
	start_attendant();
	clear(ask("X", A, PERCH_ARRIVAL));
	world.record.pads[A].doubts_count = 1;
	world.record.pads[A].doubts[0].time = true_time();
	commit();
	assert_sent("");

	let_staff_report("Z");
	commit();
	assert_sent("revoke");
	assert_tasks("unreported X");
}

TEST(an_empty_pad_ends_its_doubts)
{
	start_attendant();
	world.record.pads[A].doubts_count = 1;
	world.record.pads[A].doubts[0] = (struct perch_doubt){"X", true_time()};
	commit();
	assert_sent("");

	struct perch_task occupant = task_of(PERCH_TASK_OCCUPANT, "X");
	answer_vacated(&attendant, &occupant, false);
	assert_tasks("");
	assert_sent("end_doubts");
}

TEST(the_answer_to_a_landing_ends_earlier_doubts)
{
	start_attendant();
	world.record.pads[A].doubts_count = 1;
	world.record.pads[A].doubts[0].time = true_time();
	struct perch_reservation *r = ask("X", A, PERCH_ARRIVAL);
	commit();
	confirm(r);
	assert_sent("end_doubts clear");
}
