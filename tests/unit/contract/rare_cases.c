/* tests/unit/contract/rare_cases.c -- rules that apply only after several
 * unusual steps, or in a block that is at one of its limits.
 *
 * These tests change the state only by transactions, so that tests/corpus can
 * record them.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

#define SECOND INT64_C(1000)
#define GRANTED(code) assert_int_equal(code, REFUSAL_GRANTED)

static uint64_t code_at(size_t op)
{
	return f->result.receipt.ops[op].code;
}

static struct id book_slot(enum who who, const char *port, const char *pad,
	time_ms start, time_ms length, const char *aircraft)
{
	add_reserve(new_tx(who, TX_MODE_ALL), port, pad, start, start + length,
		aircraft, 0, MOVEMENT_ANY);
	GRANTED(submit_op());
	return granted_id();
}

static void be_cleared(enum who by, const struct id *id, uint64_t movement)
{
	GRANTED(request_movement(ALICE, id, movement));
	GRANTED(clear(by, id, movement));
}

static uint64_t set_no_show(const char *port, time_ms no_show)
{
	struct op_set_port op = unchanged_port(port);

	op.no_show = (uint64_t)no_show;
	return set_port(&op);
}

/* Start again with room for many reservations. Equal times and ids keep the
 * recording small. */
static void restart_large(void)
{
	struct state_limits limits = state_limits_small;

	limits.reservations_max = limits.group_max = 2048;
	f->genesis->parties[ALICE].quota = f->genesis->parties[BOB].quota =
		2048;
	f->number = 0;
	f->now = T0;
	ledger_restart(&limits);
}

/* Fill `count` transactions of Bob with slots of a second on a port's pad a. */
static void crowd(const char *port, time_ms start, int count)
{
	while (count-- > 0) {
		new_tx(BOB, TX_MODE_ALL);
		for (int i = 0; i < TX_OPS_MAX; i++, start += SECOND)
			add_reserve(&f->builder, port, "a", start,
				start + SECOND, "", 0, 0);
		GRANTED(submit_op());
	}
}

/* ---- operations in a block that has left deadlines for the next one ---- */

static struct {
	struct id stale; /* an expired hold of X2 on busy/b, at `start` */
	struct id twin;  /* another one of X2, with the same deadline */
	struct id own;   /* confirmed on busy/b, in the minute before `start` */
	struct id waiting; /* for busy/d, but expired */
	time_ms start;
} scene;

/* Also, a slot on east/c at `start` has busy/b as its alternate. */
static void fall_behind(void)
{
	ledger_close();
	ledger_open();
	add_port(f->genesis, "busy", "abcd", 0, 0, 0);
	f->genesis->ports[f->genesis->port_count - 1].hold = MINUTE;
	restart_large();
	crowd("busy", f->now + HOUR, TIME_EFFECTS_MAX / TX_OPS_MAX);
	next_block(1);

	time_ms start = scene.start = f->now + 5 * MINUTE;
	scene.stale = book_slot(ALICE, "busy", "b", start, MINUTE, "X2");
	scene.twin = book_slot(ALICE, "busy", "c", start + HOUR, MINUTE, "X2");
	scene.own = book_slot(ALICE, "busy", "b", start - MINUTE, MINUTE, "X1");
	GRANTED(confirm(ALICE, &scene.own, 1));
	book_slot(ALICE, "busy", "d", f->now, HOUR, "");
	GRANTED(reserve_wait(BOB, "busy", "d", f->now + MINUTE, start));
	scene.waiting = granted_id();

	struct op_reserve op = reserve_op("east", "c", start, start + MINUTE);
	op.alternate_port = view_text("busy");
	op.alternate_pad = view_text("b");
	GRANTED(reserve_as(BOB, &op));

	next_block(MINUTE - SECOND);
	next_block_after_outage(2 * SECOND);
	assert_int_equal(state_of(&scene.stale), RESERVATION_HELD);
}

/* Run an operation in a new scene. It must end the stale hold first. */
#define CATCHES_UP(operation, code)                                            \
	do {                                                                   \
		fall_behind();                                                 \
		assert_int_equal(operation, code);                             \
		assert_int_equal(state_of(&scene.stale), RESERVATION_NONE);    \
	} while (0)

TEST(an_expired_hold_cannot_be_named)
{
	const struct id *id = &scene.stale;
	uint64_t unknown = REFUSAL_UNKNOWN_RESERVATION;

	CATCHES_UP(revoke_clearance(TOWER, id), unknown);
	CATCHES_UP(split(ALICE, id), unknown);
	CATCHES_UP(terminate(AUTHORITY, id), unknown);
	CATCHES_UP(join(ALICE, id, &scene.twin), unknown);
	assert_int_equal(state_of(&scene.twin), RESERVATION_NONE);
	CATCHES_UP(extend(ALICE, id, f->now + HOUR), unknown);
	CATCHES_UP(go_around(ALICE, id, NULL, NULL, 0, 0), unknown);
	CATCHES_UP(stayed_at(f->now, TOWER, "busy", "b", id, ""), 0);
	CATCHES_UP(departed(TOWER, "busy", "b", id, "X2"), 0);
	CATCHES_UP(landed(TOWER, "east", "a", NULL, "X2"), 0);
	assert_int_equal(state_of(&scene.twin), RESERVATION_NONE);
}

TEST(an_expired_hold_is_in_no_way)
{
	const struct id *id = &scene.own;

	CATCHES_UP(extend(ALICE, id, scene.start + 1), 0);
	CATCHES_UP(
		amend(ALICE, id, 2, "b", scene.start, scene.start + MINUTE), 0);
	CATCHES_UP(go_around(ALICE, id, "busy", "b", scene.start,
			   scene.start + MINUTE),
		REFUSAL_STATE);
	CATCHES_UP(emergency(ALICE, id, NULL, NULL), REFUSAL_GROUNDED);
	CATCHES_UP(emergency(ALICE, id, "busy", "b"), REFUSAL_GROUNDED);
	CATCHES_UP(report_unusable(TOWER, "busy", "b", "ice"), 0);
	CATCHES_UP(vacated(TOWER, "busy", "b"), 0);
	if (!ledger_is_v2()) {
		CATCHES_UP(stop_pad_in(new_tx(TOWER, 0), "busy", "", ""), 0);
		CATCHES_UP(release_stop_in(
				   new_tx(TOWER, 0), "busy", "b", 9, false),
			REFUSAL_UNKNOWN_STOP);
	}
	CATCHES_UP(close_pad(TOWER, "east", "c", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().diverted, 1);

	CATCHES_UP(reserve_soon(ALICE, "busy"), 0);
	assert_int_equal(state_of(&scene.waiting), RESERVATION_NONE);
	assert_int_equal(reserve_soon(ALICE, "south"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(open_pad(TOWER, "busy", "b"),
		ledger_is_v2() ? 0 : REFUSAL_UNKNOWN_CLOSURE);
}

/* ---- other limits of a block ---- */

/* With 16 pad groups, a step reaches 64 reservations of each. */
TEST(a_new_tolerance_takes_several_blocks)
{
	restart_large();
	for (char name[2] = "d"; name[0] <= 'q'; name[0]++)
		assert_int_equal(set_group("east", name, name),
			name[0] < 'q' ? 0 : REFUSAL_FULL);
	GRANTED(set_group("east", "b", "own"));
	crowd("east", f->now + SECOND, 3);
	struct id last =
		book_slot(ALICE, "east", "c", f->now + 4 * MINUTE, HOUR, "");

	next_block(1);
	GRANTED(set_no_show("east", MINUTE));
	next_block(1);
	assert_int_equal(set_no_show("west", MINUTE), REFUSAL_FULL);
	next_block(1);
	GRANTED(set_no_show("west", MINUTE));
	next_block(5 * MINUTE);
	assert_int_equal(state_of(&last), RESERVATION_NONE);
}

TEST(replaced_keys_wait_in_a_bounded_list)
{
	const struct key *key = &keys_of(BOB)->key;
	int count = 0;

	restart_large();
	crowd("east", f->now + HOUR, 8);
	while (replace_key(key, &node_keys(10 + count)->key) == 0) {
		key = &node_keys(10 + count)->key;
		assert_true(++count < 2 * RECORD_REKEYS_KEYS_MAX);
		if (count % 7 == 0)
			next_block(1);
	}
	assert_int_equal(code_at(0), REFUSAL_FULL);
	assert_true(count >= RECORD_REKEYS_KEYS_MAX);
	next_block(SECOND);
	GRANTED(replace_key(key, &node_keys(9)->key));
}

/* Give X1 as many further landings in the air as one transaction can book. */
static void launch_flights(time_ms start)
{
	new_tx(ALICE, TX_MODE_ALL);
	for (uint64_t i = 1; i <= TX_OPS_MAX / 2; i++, start += 2 * SECOND) {
		add_reserve(&f->builder, "east", "a", start, start + SECOND,
			"X1", 0, MOVEMENT_DEPARTURE);
		add_reserve(&f->builder, "west", "b", start + SECOND,
			start + 2 * SECOND, "X1", 0, MOVEMENT_ARRIVAL);
	}
	GRANTED(submit_op());

	new_tx(TOWER, TX_MODE_ALL);
	for (size_t i = 0; i < TX_OPS_MAX; i += 2) {
		struct op_departed_v2 op = {view_text("east"), view_text("a"),
			f->result.receipt.ops[i].reservation, view_text("X1"),
			T0};

		ADD_OP(&f->builder, op_departed_v2, &op);
	}
	GRANTED(submit_op());
}

/* Each report disputes all landings of the aircraft, or ends that dispute. */
TEST(a_full_undo_journal_refuses_further_operations)
{
	only_before_locks();

	struct op_landed_v2 down = {view_text("east"), view_text("c"),
		.aircraft = view_text("X1"), .time = T0};
	struct op_departed_v2 up = {
		down.port, down.pad, .aircraft = down.aircraft, .time = T0};

	restart_large();
	for (time_ms i = 0; i < 12; i++) {
		if (i == 6)
			next_block(1);
		launch_flights(f->now + i * 70 * SECOND);
	}

	new_tx(TOWER, TX_MODE_EACH);
	for (size_t i = 0; i < TX_OPS_MAX; i += 2) {
		ADD_OP(&f->builder, op_landed_v2, &down);
		ADD_OP(&f->builder, op_departed_v2, &up);
	}
	GRANTED(submit_op());
	assert_int_equal(code_at(TX_OPS_MAX - 1), REFUSAL_FULL);
}

TEST(nobody_is_displaced_beyond_the_limit_of_work)
{
	struct op_reserve op =
		reserve_op("west", "b", WEDNESDAY, WEDNESDAY + DAY);
	char when[512] = "gap < 1 and (minute == 1";

	book_slot(BOB, "east", "c", WEDNESDAY, HOUR, "");
	GRANTED(grant_tier(AUTHORITY, &keys_of(ALICE)->key, 1));

	/* The first rules take much work, and the last one refuses. */
	for (int i = 3; i < 30; i += 2)
		snprintf(when + strlen(when), 32, " or minute == %d%s", i,
			i == 29 ? ")" : "");
	GRANTED(set_local_time(WEST_TOWER, "west", 0, 0, 0));
	for (char name[2] = "1"; name[0] < '4'; name[0]++)
		GRANTED(set_rule(WEST_TOWER, "west", name, when));
	GRANTED(set_rule(WEST_TOWER, "west", "9", "gap > 5"));

	new_tx(ALICE, TX_MODE_EACH);
	for (int i = 0; i < TX_OPS_MAX - 2; i++)
		ADD_OP(&f->builder, op_reserve, &op);
	op.tier = 1;
	op.port = view_text("east");
	ADD_OP(&f->builder, op_reserve, &op);
	op.pad = view_text("c");
	ADD_OP(&f->builder, op_reserve, &op);
	assert_int_equal(submit_op(), REFUSAL_PORT_RULE);
	GRANTED(code_at(TX_OPS_MAX - 2));
	assert_int_equal(code_at(TX_OPS_MAX - 1), REFUSAL_FULL);
}

/* ---- closures ---- */

TEST(a_block_without_effort_left_still_closes_pads)
{
	struct op_close_pad op = {
		view_text("east"), view_text("a"), .reason = view_text("ice")};
	struct id first = book_slot(BOB, "east", "a", f->now, HOUR, "");
	struct id cleared = book_half("east", "c", f->now, MOVEMENT_ARRIVAL);
	struct id left = book_slot(BOB, "east", "c", f->now + HOUR, HOUR, "");

	be_cleared(TOWER, &cleared, MOVEMENT_ARRIVAL);
	GRANTED(set_no_show("north", MINUTE));
	add_close_op(new_tx(TOWER, TX_MODE_ALL), &op);
	op.pad = view_text("c");
	add_close_op(&f->builder, &op);
	GRANTED(submit_op());
	assert_int_equal(state_of(&first), RESERVATION_NONE);
	assert_int_equal(state_of(&cleared), state_without_a_place());
	assert_int_equal(state_of(&left), RESERVATION_CONFIRMED);
}

TEST(a_closure_spares_a_clearance_that_touches_it)
{
	struct id id = book_slot(ALICE, "east", "a", f->now, 2 * HOUR, "X1");
	time_ms from = f->now + HOUR;

	be_cleared(TOWER, &id, MOVEMENT_DEPARTURE);
	GRANTED(close_pad(TOWER, "east", "a", from, 0, ""));
	struct op_close_pad again = {view_text("east"), view_text("a"),
		(uint64_t)from, .number = closure_detail().closure.number};
	next_block(HOUR - MINUTE);
	be_cleared(TOWER, &id, MOVEMENT_DEPARTURE);
	add_close_op(new_tx(TOWER, TX_MODE_ALL), &again);
	GRANTED(submit_op());
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
}

TEST(a_closure_counts_no_window_that_has_ended_within_an_emergency)
{
	struct flight_plan flight = take_off();
	struct id id =
		book_slot(BOB, "west", "b", f->now + MINUTE, MINUTE, "X2");

	GRANTED(emergency(ALICE, &flight.arrival, NULL, NULL));
	GRANTED(landed(WEST_TOWER, "west", "b", &id, "X2"));
	next_block(2 * MINUTE);
	GRANTED(close_pad(WEST_TOWER, "west", "b", 0, 0, "ice"));
	assert_int_equal(closure_detail().left, 1);
}

TEST(an_aircraft_stays_after_a_closure)
{
	struct flight_plan flight = begin_flight();

	GRANTED(close_pad(WEST_TOWER, "west", "b", 0, f->now + HOUR, "ice"));
	next_block(MINUTE);
	stay(&flight);
	assert_int_equal(fact_detail().state,
		ledger_is_v2() ? RESERVATION_REVOKED : RESERVATION_CONFIRMED);
	if (!ledger_is_v2()) { /* the closure has left the landing */
		GRANTED(request_clearance(ALICE, &flight.departure, 2));
		assert_int_equal(
			clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
			REFUSAL_DESTINATION);
		GRANTED(cancel(ALICE, &flight.departure));
	}

	/* A window that is over needs no other pad. */
	flight = begin_flight();
	GRANTED(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	next_block_after_outage(5 * MINUTE);
	stay(&flight);
	assert_int_equal(fact_detail().state, RESERVATION_CONFIRMED);
}

/* ---- waiting lists ---- */

/* Return a reservation for Wednesday that waits behind `*first`. */
static struct id wait_behind(struct id *first)
{
	*first = book_slot(BOB, "east", "a", WEDNESDAY, MINUTE, "");
	GRANTED(reserve_wait(ALICE, "east", "a", WEDNESDAY, WEDNESDAY + HOUR));
	return granted_id();
}

/* Return a reservation that waits only because of this rule. */
static struct id wait_for_rule(const char *when)
{
	struct id first, id = wait_behind(&first);

	GRANTED(set_rule(TOWER, "east", "rule", when));
	GRANTED(cancel(BOB, &first));
	assert_int_equal(state_of(&id), RESERVATION_WAITLISTED);
	return id;
}

TEST(an_opened_pad_serves_its_list)
{
	struct id first, id = wait_behind(&first);

	GRANTED(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	GRANTED(open_pad(TOWER, "east", "a"));
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(a_new_local_time_serves_the_lists)
{
	GRANTED(set_local_time(TOWER, "east", 0, 0, 0));
	struct id id = wait_for_rule("minute < 06:00");

	GRANTED(set_local_time(TOWER, "east", 9, 0, 0));
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(a_moved_holiday_serves_the_lists)
{
	GRANTED(set_local_time(TOWER, "east", 0, 0, 0));
	GRANTED(set_holiday(TOWER, "east", 20231115, 0));
	struct id id = wait_for_rule("holiday");

	GRANTED(set_holiday(TOWER, "east", 20231116, 20231115));
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(the_authority_ends_the_waiting_of_a_suspended_operator)
{
	struct id first, id = wait_behind(&first);

	GRANTED(set_party(AUTHORITY, &keys_of(ALICE)->key, 100, 0));
	GRANTED(terminate(AUTHORITY, &id));
	assert_int_equal(f->transitions->items[f->transitions->count - 1].to,
		RESERVATION_CANCELLED);
}

/* ---- holds and flights ---- */

TEST(a_confidential_hold_ends_with_its_shortened_window)
{
	struct hash commitment = hash_bytes(view_text("cargo"));

	ledger_restart_hold(HOUR, 0);
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + HOUR);
	op.commitment = view_of(&commitment, HASH_SIZE);
	GRANTED(reserve_as(ALICE, &op));
	struct id id = granted_id();

	next_block(1);
	GRANTED(amend(ALICE, &id, 1, "a", f->now - 1, f->now + MINUTE));
	assert_int_equal(record_at(&id).until, f->now + MINUTE);
	next_block(MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}

TEST(a_held_landing_does_not_expire_in_flight)
{
	only_before_locks();

	ledger_restart_hold(MINUTE, 0);
	struct flight_plan flight = plan_flight(0);

	GRANTED(departed(TOWER, "east", "a", &flight.departure, "X1"));
	next_block(2 * MINUTE);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
}

TEST(an_unusable_pad_spares_both_halves)
{
	GRANTED(set_no_show("east", MINUTE));
	struct flight_plan flight = plan_flight(0);

	GRANTED(report_unusable(TOWER, "east", "a", "ice"));
	next_block(2 * MINUTE);
	assert_int_not_equal(record_at(&flight.arrival).flags, 0);
	assert_int_equal(record_at(&flight.arrival).flags,
		record_at(&flight.departure).flags);
}

TEST(an_expected_aircraft_takes_off_from_its_landing_place)
{
	struct id up = book_half("east", "a", f->now, MOVEMENT_ANY);
	struct id down = book_half("west", "b", f->now + HOUR, MOVEMENT_ANY);

	be_cleared(TOWER, &up, MOVEMENT_DEPARTURE);
	GRANTED(departed(TOWER, "east", "a", &up, "X1"));
	next_block(HOUR);
	if (!ledger_is_v2())
		skip(); /* the request is refused: ops/request_clearance.c */
	be_cleared(WEST_TOWER, &down, MOVEMENT_DEPARTURE);
	assert_sound();
}

TEST(version_1_confirms_a_take_off_without_its_landing)
{
	f->genesis->protocol_version = 1;
	ledger_restart_hold(MINUTE, 0);
	struct tx *tx = &new_tx(ALICE, TX_MODE_ALL)->tx;
	struct op_confirm op = {reservation_id_of(&tx->wallet, &tx->id, 0), 1};

	add_reserve(&f->builder, "east", "a", f->now, f->now + HOUR, "X1", 1,
		MOVEMENT_DEPARTURE);
	ADD_OP(&f->builder, op_confirm, &op);
	add_reserve(&f->builder, "west", "b", f->now + HOUR, f->now + 2 * HOUR,
		"X1", 1, MOVEMENT_ARRIVAL);
	GRANTED(submit_op());

	struct id landing = receipt_id(&f->result.receipt, 2);
	assert_int_equal(confirm(ALICE, &landing, 1), REFUSAL_STATE);
	next_block(MINUTE);
	assert_int_equal(f->transitions->items[1].to, RESERVATION_NO_SHOW);
}

TEST(only_version_1_cancels_a_landing_that_was_named_in_the_air)
{
	only_before_locks();

	struct id left = book_half("east", "c", f->now, MOVEMENT_DEPARTURE);
	struct id up = book_slot(ALICE, "east", "a", f->now, MINUTE, "");
	struct id down =
		book_slot(ALICE, "west", "b", f->now + HOUR, MINUTE, "");

	GRANTED(join(ALICE, &up, &down));
	GRANTED(departed(TOWER, "east", "c", &left, "X1"));
	GRANTED(departed(TOWER, "east", "a", &up, ""));
	GRANTED(request_naming(ALICE, &down, "X1"));
	assert_int_equal(cancel(ALICE, &down),
		test_protocol() == 1 ? 0 : REFUSAL_AIRBORNE);
}

/* ---- prices ---- */

TEST(a_stay_is_shortened_and_ends_with_a_landing_elsewhere)
{
	GRANTED(set_price(TOWER, "east", "fee", "10 * length"));
	time_ms start = f->now;
	struct id id = book_half("east", "a", start, MOVEMENT_ARRIVAL);

	be_cleared(TOWER, &id, MOVEMENT_ARRIVAL);
	GRANTED(landed(TOWER, "east", "a", &id, "X1"));
	next_block(1);
	assert_int_equal(amend(ALICE, &id, 3, "a", start, start + 5 * MINUTE),
		REFUSAL_STATE);
	GRANTED(amend(ALICE, &id, 3, "a", start, start + MINUTE));
	GRANTED(landed(WEST_TOWER, "west", "b", NULL, "X1"));
	/* Version 2 bills only measured time, so it notes no end. */
	assert_int_equal(
		record_at(&id).terms[0].gone, test_protocol() < 2 ? f->now : 0);
}

TEST(a_price_without_a_value_refuses_a_move)
{
	struct id id = book_half("east", "a", f->now, MOVEMENT_ANY);

	GRANTED(set_price(TOWER, "east", "fee", "100 / (length - 60)"));
	assert_int_equal(amend(ALICE, &id, 1, "c", f->now, f->now + HOUR),
		REFUSAL_PORT_RULE);
}

TEST(a_report_that_unblocks_a_pad_answers_no_request)
{
	GRANTED(set_price(TOWER, "east", "fee", "100"));
	struct id id = book_half("east", "a", f->now, MOVEMENT_DEPARTURE);

	GRANTED(landed(TOWER, "east", "a", NULL, "X2"));
	GRANTED(request_clearance(ALICE, &id, 1));
	GRANTED(vacated(TOWER, "east", "a"));
	assert_int_equal(record_at(&id).terms[0].asked, f->now);
	GRANTED(vacated(TOWER, "east", "a"));
	assert_int_equal(record_at(&id).terms[0].asked, 0);
}

TEST(the_bid_of_a_go_around_pays_for_no_later_operation)
{
	GRANTED(set_price(TOWER, "east", "fee", "100"));
	GRANTED(set_price(WEST_TOWER, "west", "fee", "900"));
	struct id id = book_half("east", "a", f->now, MOVEMENT_ARRIVAL);
	struct op_declare_emergency away = {.reservation = id,
		.port = view_text("west"),
		.pad = view_text("b")};

	be_cleared(TOWER, &id, MOVEMENT_ARRIVAL);
	struct op_go_around around = go_around_op(&id, NULL, NULL, 0, 0);
	add_go_around_op(new_tx(ALICE, TX_MODE_ALL), &around);
	add_emergency_op(&f->builder, &away);
	GRANTED(submit_op());
	assert_true(record_at(&id).terms[0].limit < 900);

	/* Back at the booked port, the booked rate applies on any pad. */
	GRANTED(set_price(TOWER, "east", "fee", "500"));
	next_block(2 * MINUTE); /* the rate of moves is limited */
	GRANTED(go_around(ALICE, &id, "east", "c", f->now, f->now + MINUTE));
	be_cleared(TOWER, &id, MOVEMENT_ARRIVAL);
	GRANTED(landed(TOWER, "east", "c", &id, "X1"));
	GRANTED(vacated(TOWER, "east", "c"));
	assert_int_equal(
		f->transitions->dues[f->transitions->due_count - 1].amount,
		100);
}

/* ---- the authority ---- */

TEST(a_downgraded_voter_drops_the_planned_upgrade)
{
	enum { LATER = 200, VOTER = 2 };

	for (int i = 0; i < NODES; i++)
		GRANTED(signal_version(i, LATER));
	GRANTED(upgrade(LATER, f->height + 2));
	GRANTED(set_node(1, VOTER));
	GRANTED(signal_version(1, LATER - 1));

	next_block(1);
	assert_int_equal(set_node(1, VOTER), REFUSAL_PROTOCOL_VERSION);
	next_block(1);
	GRANTED(set_node(1, VOTER));
	assert_int_equal(
		state_protocol(f->memory.state).version, test_protocol());
}

TEST(the_first_key_learns_that_its_proposal_lacks_a_setting)
{
	ledger_restart_two_keys();
	GRANTED(set_location(TOWER, "east", 1, 1));
	assert_int_equal(set_rule(AUTHORITY, "east", "day", "daylight"),
		REFUSAL_PORT_SETTING);
}

TEST(a_controller_gets_no_second_port_with_a_new_key)
{
	struct op_register_port op = {
		.name = view_text("south"),
		.controller = keys_of(UNKNOWN_KEY)->key,
		.duration = MINUTE,
		.pads_count = 1,
		.pads = {{view_text("a"), view_text("a")}},
	};

	GRANTED(replace_key(&keys_of(WEST_TOWER)->key, &op.controller));
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_register_port, &op);
	assert_int_equal(submit_op(), REFUSAL_EXISTS);
}

TEST(a_withdrawal_leaves_the_approvals_of_other_keys)
{
	add_party(f->genesis, AUTHORITY_2, "second", ROLE_AUTHORITY, 0, true);
	add_party(f->genesis, UNKNOWN_KEY, "third", ROLE_AUTHORITY, 0, true);
	ledger_restart(&state_limits_small);
	GRANTED(set_approvals(AUTHORITY, 3));

	assert_int_equal(set_approvals(AUTHORITY, 1), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY_2, 1), REFUSAL_APPROVALS);
	struct hash proposal = approval_hash(&f->builder.tx);
	GRANTED(withdraw(AUTHORITY, &proposal));
	assert_int_equal(set_approvals(UNKNOWN_KEY, 1), REFUSAL_APPROVALS);
	GRANTED(set_approvals(AUTHORITY, 1));
}

/* The port has reported nothing about either clearance. */
TEST(a_nameless_departure_uses_the_last_take_off_whose_clearance_has_lapsed)
{
	only_before_locks();

	struct id take_offs[2];

	if (test_protocol() < 2)
		skip();

	for (int i = 0; i < 2; i++) {
		add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
			f->now + MINUTE, "X1", 0, MOVEMENT_DEPARTURE);
		GRANTED(submit_op());
		take_offs[i] = granted_id();
		be_cleared(TOWER, &take_offs[i], MOVEMENT_DEPARTURE);
		next_block(2 * MINUTE);
	}

	GRANTED(departed(TOWER, "east", "a", NULL, "X1"));
	assert_int_equal(state_of(&take_offs[0]), RESERVATION_CONFIRMED);
	assert_int_not_equal(state_of(&take_offs[1]), RESERVATION_CONFIRMED);
}
