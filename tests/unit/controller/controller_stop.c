/* tests/unit/controller/controller_stop.c -- stop means stop: closures, the
 * staff's stop, go-arounds, aborts, and which requests may start an aircraft.
 */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static bool is_stopped(void)
{
	return has_action(ACTION_ABORT, CORE_TX_NONE);
}

/* True if the pads get an order within this time. */
static bool gets_order(int64_t how_long)
{
	bool has_order = false;

	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		fixture.actions.count = 0;
		pass_time(500);
		has_order |= has_action(ACTION_MOVE, CORE_TX_NONE);
	}
	return has_order;
}

static struct perch_reservation *begin_landing(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	clear(r);
	return r;
}

static struct perch_reservation *begin_on_pad(enum perch_movement movement)
{
	struct perch_reservation *r = begin_reserved(movement);

	r->nonce = (uint64_t)fixture.now;
	set_pad(PAD_A, "JA01", false);
	return r;
}

static struct perch_op op_at_pad_a(unsigned kind)
{
	return (struct perch_op){kind, .port = "haneda", .pad = "A"};
}

/* The staff send `report_unusable`. */
static void report_by_staff(const char *reason)
{
	struct perch_op op = op_at_pad_a(PERCH_OP_REPORT_UNUSABLE);
	struct perch_pad *pad = &fixture.port.pads[PAD_A];

	snprintf(op.reason, sizeof(op.reason), "%s", reason);
	memcpy(pad->unusable, op.reason, sizeof(pad->unusable));
	pad->unusable_until = fixture.now + 10 * MINUTE;
	send_op_at(++fixture.height, op, (struct perch_outcome){0});
}

/* ---- closures ---- */

static void close_at_once(struct perch_reservation *r)
{
	close_pad(PAD_A, fixture.now, fixture.now + 60 * MINUTE);
	r->state = PERCH_CONTINGENT;
	send_op_at(++fixture.height, op_at_pad_a(PERCH_OP_CLOSE_PAD),
		(struct perch_outcome){0});
}

TEST(a_closure_stops_the_pad_before_the_timetable_shows_it)
{
	close_at_once(begin_landing());
	assert_true(is_stopped());
	assert_false(gets_order(2000));

	send_ledger();
	assert_false(gets_order(MINUTE));
}

TEST(a_closed_pad_opens_only_for_a_later_emergency_that_names_it)
{
	struct perch_reservation *r = begin_landing();

	close_at_once(r);
	pass_time(1000);
	declare_emergency(r, false);
	assert_false(gets_order(2000));
	declare_emergency(r, true);
	assert_true(gets_order(2000));

	fixture.port.pads[PAD_A].closures_count = 0;
	close_at_once(r);
	assert_true(is_stopped());
	send_ledger();
	assert_false(gets_order(2000));
}

TEST(a_closed_pad_does_not_open_for_a_pilot_who_wants_an_open_one)
{
	const struct perch_id if_open = {{[12] = 'o', 'p', 'e', 'n'}};
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.op_tx = if_open;
	declare_emergency(r, true);
	assert_true(gets_order(2000));

	close_at_once(r);
	pass_time(1000);
	declare_emergency(r, true);
	assert_false(gets_order(2000));

	fixture.op_tx = (struct perch_id){0};
	declare_emergency(r, true);
	assert_true(gets_order(2000));
}

/* The starts in a pad group differ, so a window can begin after its block. */
TEST(a_closure_holds_against_an_emergency_of_its_own_block)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	declare_emergency(r, true);
	close_pad(PAD_A, r->start - 1, fixture.now + MINUTE);
	send_op_at(fixture.height - 1, op_at_pad_a(PERCH_OP_CLOSE_PAD),
		(struct perch_outcome){0});
	send_ledger();
	assert_true(is_stopped());
}

TEST(a_clock_that_is_ahead_does_not_end_a_closure)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	close_pad(PAD_A, fixture.now - 3 * MINUTE, fixture.now - MINUTE);
	interlock_prove_time(&fixture.interlock, fixture.now - 2 * MINUTE);
	declare_emergency(r, false);
	assert_false(gets_order(2000));
	interlock_prove_time(&fixture.interlock, fixture.now);
	assert_true(gets_order(2000));
}

/* ---- emergencies and go-arounds ---- */

TEST(an_emergency_does_not_interrupt_a_landing_on_its_pad)
{
	declare_emergency(begin_landing(), false);
	assert_false(is_stopped());
}

TEST(the_order_of_an_emergency_is_short_and_renewed)
{
	declare_emergency(begin_reserved(PERCH_ARRIVAL), false);
	for (int i = 0; i < 10; i++) {
		assert_true(gets_order(20000));
		assert_in_range(
			fixture.core.pads[PAD_A].order.until - fixture.now,
			MINUTE / 2 - 1000, MINUTE);
	}

	/* Without the ledger, the landing may finish, and no more. */
	int64_t until = fixture.core.pads[PAD_A].order.until;
	fixture.now += CORE_SYNCED_MS;
	fixture.actions.count = 0;
	while (!is_stopped() && fixture.now < until + MINUTE) {
		fixture.now += 1000;
		fixture.actions.count = 0;
		send_pads();
	}
	assert_in_range(fixture.now - until, 0, CORE_MARGIN_MS + 1000);
}

TEST(a_go_around_ends_the_order_even_of_an_emergency)
{
	struct perch_reservation *r = begin_landing();

	declare_emergency(r, false);
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	assert_true(is_stopped());
	send_ledger();
	assert_false(gets_order(MINUTE));
}

TEST(an_emergency_stops_a_take_off_whose_pair_the_timetable_lacks)
{
	struct perch_reservation *r = begin_on_pad(PERCH_ANY);
	const struct perch_reservation *landing =
		add_reservation(PAD_C, "JA01", PERCH_ANY);

	send_ledger();
	struct core_tx tx = request_clear(r);
	grant(&tx, NULL);
	send_op((struct perch_op){PERCH_OP_DECLARE_EMERGENCY}, landing);
	assert_true(is_stopped());
}

TEST(a_moved_emergency_leaves_its_old_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	declare_emergency(r, false);
	memcpy(r->pad, "C", sizeof("C"));
	fixture.actions.count = 0;
	declare_emergency(r, true);
	assert_int_equal(find_action(ACTION_ABORT, CORE_TX_NONE)->pad, PAD_A);
	assert_int_equal(find_action(ACTION_MOVE, CORE_TX_NONE)->pad, PAD_C);
}

TEST(only_the_port_of_departure_ends_an_emergency_on_the_ground)
{
	for (int is_origin = 0; is_origin <= 1; is_origin++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
		struct perch_op op = {PERCH_OP_STAYED, .port = "naha"};

		r->has_pair = true;
		op.reservation = r->pair = (struct perch_id){{9}};
		declare_emergency(r, false);
		fixture.actions.count = 0;
		r->flags |= PERCH_DISPUTED;
		send_op_at(++fixture.height, op,
			(struct perch_outcome){.has_fact = true,
				.state = is_origin ? PERCH_RELEASED
						   : PERCH_NONE});
		send_ledger();
		assert_int_equal(is_stopped(), is_origin);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_REVOKE), is_origin);
	}
}

/* Pass a report of the landing's port of departure. */
static void report_take_off(
	uint64_t height, unsigned kind, struct perch_reservation *landing)
{
	landing->has_pair = true;
	landing->pair.bytes[0] = 99;
	send_op_at(height,
		(struct perch_op){
			kind, .port = "naha", .reservation = landing->pair},
		(struct perch_outcome){.state = PERCH_RELEASED});
}

TEST(a_stay_counts_if_it_comes_before_the_timetables)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	report_take_off(fixture.height + 3, PERCH_OP_STAYED, r);
	declare_emergency(r, false);
	r->flags |= PERCH_DISPUTED;
	send_ledger();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_false(gets_order(2000));
}

TEST(an_emergency_goes_on_while_a_new_process_reads_old_blocks)
{
	struct perch_reservation *r = begin_landing();
	struct perch_reservation before = *r;

	declare_emergency(r, false);
	fixture.actions.count = 0;
	start_core();
	fixture.height = 0;
	send_op((struct perch_op){PERCH_OP_CLEAR}, &before);
	send_op((struct perch_op){PERCH_OP_DECLARE_EMERGENCY}, r);
	send_sync();
	assert_false(is_stopped());
	assert_true(gets_order(2 * MINUTE));
}

/* The interlock's record is in no particular order. */
TEST(an_emergency_goes_on_beside_the_open_order_of_its_take_off)
{
	declare_emergency(begin_landing(), false);
	interlock_assume(&fixture.interlock, PAD_A,
		&(struct movement){"JA01", .until = fixture.now + MINUTE});
	fixture.actions.count = 0;
	start_core();
	assert_false(is_stopped());
}

TEST(a_landing_goes_on_after_a_restore)
{
	begin_landing();
	send_event((struct core_event){.type = CORE_RESTORED});
	send_pads();
	send_ledger();
	send_sync();
	assert_false(is_stopped());
}

/* ---- the staff's stop ---- */

TEST(a_stop_ends_the_preparation_for_an_emergency_on_a_closed_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	close_at_once(r);
	send_ledger();
	snprintf(fixture.pads[PAD_B].overhead, DRIVER_NAME_SIZE, "JA02");
	pass_time(1000);
	declare_emergency(r, true);
	assert_false(gets_order(5000));

	fixture.actions.count = 0;
	report_by_staff("a person");
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 1);
}

TEST(a_clearance_is_withdrawn_if_its_order_cannot_be_saved)
{
	begin_landing();
	fixture.core.pads[PAD_A].has_order_failed = true;
	assert_true(gets_order(CORE_PRECAUTION_MS));
	pass_time(500);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
}

TEST(no_order_follows_a_withdrawal_that_a_block_may_have)
{
	begin_landing();
	set_pad(PAD_A, "", false);
	struct core_tx tx = submitted_tx(CORE_TX_REVOKE);
	assert_false(gets_order(CORE_VALID_MS + CORE_SYNCED_MS));
	set_pad(PAD_A, NULL, false);

	send_event((struct core_event){.type = CORE_TX_STATUS,
		.id = tx.id,
		.height = fixture.height,
		.as_of = BEGIN});
	assert_false(gets_order(5000));
}

TEST(a_device_learns_of_a_stop_and_of_its_release)
{
	begin();
	report_by_staff("stop: a person");
	fixture.actions.count = 0;
	restart_core();
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 1);

	fixture.actions.count = 0;
	report_by_staff("");
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 0);
}

TEST(a_stop_holds_against_an_emergency_until_it_is_released)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.pads[PAD_B].is = fixture.pads[PAD_C].is = PAD_UNKNOWN;
	declare_emergency(r, true);
	report_by_staff("stop: a person");
	assert_true(is_stopped());
	declare_emergency(r, true);
	assert_false(gets_order(MINUTE));

	report_by_staff("");
	send_ledger();
	assert_true(gets_order(2000));
}

TEST(the_disk_or_the_ledger_alone_continues_a_stop)
{
	for (int has_disk = 0; has_disk <= 1; has_disk++) {
		struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

		report_by_staff("stop: a person");
		if (has_disk)
			fixture.port.pads[PAD_A].unusable[0] = '\0';
		else
			memset(&fixture.saved, 0, sizeof(fixture.saved));
		fixture.now += 11 * MINUTE;
		r->end = fixture.now + 5 * MINUTE;
		restart_core();

		assert_string_equal(
			submitted_tx(CORE_TX_UNUSABLE).state.refusal,
			"stop: a person");
		request_clearance(r);
		assert_int_equal(found_obstacle(), OBSTACLE_STOPPED);
	}
}

TEST(a_repeated_stop_does_not_undo_the_release_that_it_overtakes)
{
	begin();
	report_by_staff("a shower");
	send_ledger();
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);
	assert_string_equal(tx.state.refusal, "stop: a shower");

	report_by_staff("");
	grant(&tx, NULL);
	send_ledger();
	pass_time(CORE_RECOVER_MS);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_USABLE));
}

TEST(a_device_cannot_stop_its_pad_for_good)
{
	begin();
	memcpy(fixture.pads[PAD_A].refusal, "stop: lid", sizeof("stop: lid"));
	pass_time(CORE_UNKNOWN_MS + 1000);
	struct core_tx tx = submitted_tx(CORE_TX_UNUSABLE);

	grant(&tx, NULL);
	send_ledger();
	assert_false(core_is_stopped(&fixture.core, PAD_A));
}

static void revoke_by_staff(struct perch_reservation *r)
{
	r->state = PERCH_CONFIRMED;
	r->until = fixture.now;
}

TEST(a_revoked_take_off_needs_a_release_and_then_a_request)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	clear(r);
	revoke_by_staff(r);
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_true(is_stopped());
	request_clearance(r);
	send_ledger();
	assert_int_equal(found_obstacle(), OBSTACLE_STOPPED);

	pass_time(1000);
	fixture.actions.count = 0;
	report_by_staff("");
	send_ledger();
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
	pass_time(1000);
	r->nonce = (uint64_t)fixture.now;
	request_clear(r);
}

TEST(a_request_waits_until_a_withdrawal_is_explained)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	clear(r);
	fixture.hides_blocks = true;
	revoke_by_staff(r);
	r->nonce++;
	r->asked = fixture.now;
	send_ledger();
	assert_true(is_stopped());
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	fixture.hides_blocks = false;
	send_covered(fixture.height);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_revoke_that_comes_twice_stops_one_pad)
{
	struct perch_reservation *r = begin_landing();
	struct perch_op op = {PERCH_OP_REVOKE, .reservation = r->id};
	uint64_t height = ++fixture.height;

	fixture.hides_blocks = true;
	send_op_at(height, op, (struct perch_outcome){0});
	r->state = PERCH_CONFIRMED;
	for (char pad = 'B'; pad <= 'C'; pad++) {
		r->pad[0] = pad;
		send_ledger();
	}
	send_op_at(height, op, (struct perch_outcome){0});
	assert_string_not_equal(fixture.journal.pads[PAD_A].stop, "");
	assert_string_equal(fixture.journal.pads[PAD_B].stop, "");
}

/* Pass a `revoke`, and then the emergency on pad C that came before it. */
static void revoke_out_of_order(
	const struct perch_reservation *r, uint64_t height)
{
	fixture.hides_blocks = true;
	send_op_at(height,
		(struct perch_op){PERCH_OP_REVOKE, .reservation = r->id},
		(struct perch_outcome){0});
	send_op_at(height - 1, (struct perch_op){PERCH_OP_DECLARE_EMERGENCY},
		(struct perch_outcome){.reservation = r->id,
			.has_slot = true,
			.port = "haneda",
			.pad = "C"});
	fixture.hides_blocks = false;
	send_covered(height);
}

TEST(a_revoke_that_overtakes_a_move_stops_the_new_pad)
{
	const struct perch_reservation *r = begin_landing();

	revoke_out_of_order(r, fixture.height + 2);
	assert_true(core_is_stopped(&fixture.core, PAD_C));
}

TEST(a_new_process_does_not_guess_the_pad_of_a_revoke)
{
	const struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	fixture.height += 5;
	start_core();
	revoke_out_of_order(r, fixture.height - 2);
	assert_true(core_is_stopped(&fixture.core, PAD_C));
	assert_false(core_is_stopped(&fixture.core, PAD_A));
}

TEST(a_new_process_stops_a_revoked_emergency_at_once)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	declare_emergency(r, false);
	start_core();
	assert_false(is_stopped());
	fixture.hides_blocks = true;
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_true(is_stopped());
}

TEST(the_end_of_a_missing_flight_stops_no_pad_if_it_is_read_late)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	declare_emergency(r, false);
	fixture.now = r->end + 61 * MINUTE;
	send_ledger();
	fixture.count = 0;
	send_ledger();
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_false(core_is_stopped(&fixture.core, PAD_A));
}

TEST(a_revoke_follows_a_go_around_that_the_timetable_lacks)
{
	struct perch_reservation *r = begin_landing();

	r->pad[0] = 'C';
	r->state = PERCH_CONTINGENT;
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_true(core_is_stopped(&fixture.core, PAD_C));
}

TEST(a_revoke_follows_a_flight_that_a_closure_has_diverted)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	declare_emergency(r, false);
	r->pad[0] = 'C';
	send_ledger();
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_true(core_is_stopped(&fixture.core, PAD_C));
}

TEST(a_revoke_stops_the_pad_of_a_reservation_that_it_has_ended)
{
	struct perch_reservation *r = begin_landing();
	struct perch_op op = {PERCH_OP_CLEAR};

	op.reservation = r->id;
	send_op_at(fixture.height, op,
		(struct perch_outcome){
			.has_clearance = true, .port = "haneda", .pad = "A"});

	uint64_t height = ++fixture.height;
	fixture.count = 0;
	send_ledger();
	op.kind = PERCH_OP_REVOKE;
	send_op_at(height, op, (struct perch_outcome){0});
	assert_string_not_equal(fixture.journal.pads[PAD_A].stop, "");
}

TEST(a_terminated_landing_ends_before_the_timetable_shows_it)
{
	send_op((struct perch_op){PERCH_OP_TERMINATE}, begin_landing());
	assert_true(is_stopped());
}

/* ---- no start by surprise ---- */

TEST(a_request_to_land_never_starts_the_aircraft)
{
	struct perch_reservation *r = begin_with(PERCH_ANY);

	r->start = fixture.now + 20000;
	send_ledger();
	request_clearance(r);
	pass_time(1000);
	set_pad(PAD_A, "JA01", false);
	fixture.actions.count = 0;
	pass_time(20000);
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
	assert_int_equal(request_clear(r).movement, PERCH_DEPARTURE);
}

TEST(an_aircraft_does_not_inherit_the_time_of_a_crate)
{
	struct perch_reservation *r = begin_reserved(PERCH_ANY);

	set_pad(PAD_A, "", false);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(1000);
	request_clearance(r);
	pass_time(10000);
	set_pad(PAD_A, "JA01", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_stop_that_is_read_after_its_release_ends_older_requests)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);
	struct perch_op stop = op_at_pad_a(PERCH_OP_REPORT_UNUSABLE);
	uint64_t height = ++fixture.height;

	r->asked = fixture.now;
	stop.reason[0] = 'x';
	report_by_staff("");
	send_op_at(height, stop, (struct perch_outcome){0});
	send_ledger();
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
}

TEST(a_corrected_clock_does_not_date_a_landing_before_its_request)
{
	struct perch_reservation *r = begin_reserved(PERCH_ANY);

	r->start += 3 * MINUTE;
	r->nonce = (uint64_t)(r->asked = r->start - 10000);
	send_ledger();
	fixture.pads[PAD_A].landed_at = fixture.now;
	core_correct_clock(&fixture.core, 3 * MINUTE);
	fixture.now += 3 * MINUTE;
	fixture.actions.count = 0;
	set_pad(PAD_A, "JA01", false);
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_clock_that_is_set_during_the_start_revives_no_old_request)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);
	struct core_config config = fixture.core.config;

	r->asked = fixture.now - MINUTE;
	core_end(&fixture.core);
	core_start(&fixture.core, &config);
	core_correct_clock(&fixture.core, 60 * MINUTE);
	send_ledger();
	pass_time(1000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* `perch-wallet fly` counts its nonces from its own start. */
TEST(a_request_to_take_off_may_have_an_old_nonce)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	r->nonce -= MINUTE;
	request_clear(r);
}

TEST(a_request_to_take_off_counts_for_two_minutes)
{
	for (int is_old = 0; is_old <= 1; is_old++) {
		struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

		r->start = fixture.now + CORE_REQUEST_MS + 500 * is_old;
		send_ledger();
		request_clearance(r);
		pass_time(CORE_REQUEST_MS + 1000);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_CLEAR), !is_old);
	}
}

TEST(a_request_from_a_fast_clock_does_not_pass_an_abort)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	send_op((struct perch_op){PERCH_OP_ABORT_TAKE_OFF}, r);
	r->nonce = (uint64_t)fixture.now + 3000;
	pass_time(6000);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);

	r->nonce = (uint64_t)fixture.now;
	request_clear(r);
}

TEST(an_abort_that_is_read_late_stops_the_start_of_such_a_request)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);
	uint64_t height = ++fixture.height;

	r->nonce += 3000;
	clear(r);
	send_op_at(height, (struct perch_op){PERCH_OP_ABORT_TAKE_OFF},
		(struct perch_outcome){.reservation = r->id});
	assert_true(is_stopped());
	assert_false(gets_order(5000));
}

TEST(a_take_off_ends_with_the_ledger_and_a_landing_goes_on)
{
	for (int is_take_off = 0; is_take_off <= 1; is_take_off++) {
		if (is_take_off)
			clear(begin_on_pad(PERCH_DEPARTURE));
		else
			begin_landing();
		fixture.now += CORE_SYNCED_MS + 1;
		send_pads();
		assert_int_equal(is_stopped(), is_take_off);
	}
}
