/* tests/unit/contract/boundaries.c -- rules at their exact bounds, and rare
 * refusals.
 *
 * These tests change the state only by transactions, so that tests/corpus can
 * record them.
 */
/* test: short sanitized version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

AROUND_EACH(ledger_open, ledger_close);

#define DAY (24 * HOUR)

TEST(the_longest_window_and_the_horizon)
{
	time_ms start = f->now + HOUR, last = f->now + HORIZON_MS;

	assert_int_equal(reserve(ALICE, "east", "a", start, start + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(
		extend(ALICE, &id, start + DAY + 1), REFUSAL_BAD_WINDOW);
	assert_int_equal(extend(ALICE, &id, start + DAY), 0);

	assert_int_equal(reserve(ALICE, "east", "a", last - HOUR, last - 1), 0);
	id = granted_id();
	assert_int_equal(extend(ALICE, &id, last + 1), REFUSAL_HORIZON);
	assert_int_equal(extend(ALICE, &id, last), 0);
	assert_int_equal(set_notice(TOWER, "east", HORIZON_MS), 0);
}

TEST(a_shorter_take_off_stays_within_a_day_of_its_landing)
{
	time_ms start = f->now;

	new_flight_tx(TX_MODE_ALL, start, start + 4 * MINUTE + DAY, "X1");
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();

	next_block(1);
	assert_int_equal(
		amend(ALICE, &id, 1, "a", start, start + 4 * MINUTE - 1),
		REFUSAL_PAIR_TIME);
	assert_int_equal(
		amend(ALICE, &id, 1, "a", start, start + 4 * MINUTE), 0);
}

TEST(an_expired_transaction_id_makes_no_second_reservation)
{
	assert_int_equal(reserve_soon(ALICE, "east"), 0);
	next_block(2 * MINUTE);
	f->number--;
	assert_int_equal(reserve_soon(ALICE, "east"), REFUSAL_REPLAY);
}

TEST(a_closure_spares_the_slots_that_touch_it)
{
	time_ms from = f->now + HOUR, until = from + HOUR;

	assert_int_equal(reserve(ALICE, "east", "a", from - MINUTE, from), 0);
	assert_int_equal(reserve(ALICE, "east", "a", until, until + MINUTE), 0);
	assert_int_equal(close_pad(TOWER, "east", "a", from, until, ""), 0);
	assert_int_equal(closure_detail().ended, 0);

	assert_int_equal(close_pad(AUTHORITY, "east", "c", 0, 0, "ice"), 0);
	assert_int_equal(
		close_pad(TOWER, "east", "c", 0, f->now + 1, "ice"), 0);
	next_block(1);
	assert_int_equal(open_pad(TOWER, "east", "c"), REFUSAL_OTHER_CLOSURE);
}

/* One closure ends 256 reservations. The others get no clearance, and a flight
 * that is cancelled then costs nothing. */
TEST(a_closure_leaves_reservations)
{
	struct state_limits limits = state_limits_small;

	limits.group_max = 1024;
	f->genesis->parties[BOB].quota = 1000;
	ledger_restart(&limits);
	assert_int_equal(set_price(TOWER, "east", "fee", "100"), 0);
	assert_int_equal(set_notice(TOWER, "east", DAY), 0);
	struct flight_plan flight = plan_flight(5 * MINUTE);
	for (time_ms i = 0; i < 256; i++)
		assert_int_equal(reserve(BOB, "east", "a", f->now + i * 1000,
					 f->now + (i + 1) * 1000),
			0);

	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().left, 1);
	next_block(5 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_PAD_CLOSED);
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(
		f->transitions->dues[f->transitions->due_count - 1].amount, 0);
}

static uint64_t register_port(const struct key *controller)
{
	struct op_register_port op = {
		.name = view_text("south"),
		.controller = *controller,
		.duration = WINDOW_MS_MIN,
		.lead = HORIZON_MS,
		.pads_count = 1,
		.pads = {{view_text("a"), view_text("a")}},
	};

	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_register_port, &op);
	return submit_op();
}

TEST(a_block_has_room_for_a_limited_effort)
{
	const struct key *key = &node_keys(20)->key;
	int changes = 0;

	assert_int_equal(
		register_party(AUTHORITY, key, "south", ROLE_CONTROLLER), 0);
	next_block(1);
	while (replace_key(key, &node_keys(21 + changes)->key) == 0) {
		key = &node_keys(21 + changes)->key;
		assert_in_range(++changes, 1, 40);
	}
	assert_int_equal(register_party(AUTHORITY, &node_keys(12)->key, "late",
				 ROLE_OBSERVER),
		REFUSAL_FULL);
	assert_int_equal(register_port(key), REFUSAL_FULL);

	next_block(1);
	assert_int_equal(register_port(key), 0);
	assert_int_equal(reserve_soon(ALICE, "south"), REFUSAL_HORIZON);
}

/* Begin a transaction with a flight's take-off, and return that one's id. */
static struct id begin_with_take_off(void)
{
	ledger_restart(&state_limits_small);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + MINUTE, "", 1, MOVEMENT_DEPARTURE);
	return reservation_id_of(&f->builder.tx.wallet, &f->builder.tx.id, 0);
}

static uint64_t end_with_landing(void)
{
	add_reserve(&f->builder, "west", "b", f->now + HOUR, f->now + 2 * HOUR,
		"", 1, MOVEMENT_ARRIVAL);
	submit_op();
	return f->result.receipt.ops[2].code;
}

TEST(a_take_off_is_unchanged_until_its_landing_is_reserved)
{
	uint64_t code = test_protocol() == 1 ? 0 : REFUSAL_PAIR_TIME;

	struct id id = begin_with_take_off();
	add_cancel(&f->builder, &id);
	assert_int_equal(end_with_landing(), code);

	id = begin_with_take_off();
	add_amend(
		&f->builder, &id, 1, "a", f->now + DAY, f->now + DAY + MINUTE);
	assert_int_equal(end_with_landing(), code);

	struct id take_off = begin_with_take_off();
	struct op_request_clearance request = request_op(&take_off);
	request.aircraft = view_text("X1");
	add_request_op(&f->builder, &request, 1);
	assert_int_equal(end_with_landing(), code);

	begin_with_take_off();
	add_reserve(
		&f->builder, "east", "c", f->now, f->now + MINUTE, "", 0, 0);
	assert_int_equal(end_with_landing(), 0);
}

/* The landing's take-off has not left, so the reservation cannot be on the pad.
 */
TEST(a_late_report_of_a_joined_landing_blocks_the_pad)
{
	time_ms start = f->now + MINUTE;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now,
		start + HOUR, "", 0, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "east", "a", start, start + HOUR, "X1", 0,
		MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id take_off = granted_id(),
		  landing = receipt_id(&f->result.receipt, 1);

	next_block(MINUTE);
	assert_int_equal(request_clearance(ALICE, &landing, 1), 0);
	assert_int_equal(clear(TOWER, &landing, MOVEMENT_ARRIVAL), 0);
	next_block(2 * MINUTE);
	assert_int_equal(join(ALICE, &take_off, &landing), 0);

	assert_int_equal(
		landed_at(start + 1, TOWER, "east", "a", &landing, "X1"), 0);
	assert_int_equal(pad_at("east", 0).blocked, test_protocol() > 1);
}

static uint64_t plan_closure(
	enum who who, time_ms from, time_ms until, uint64_t number)
{
	struct op_close_pad op = {.port = view_text("east"),
		.pad = view_text("a"),
		.from = (uint64_t)from,
		.until = (uint64_t)until,
		.number = number};

	add_close_op(new_tx(who, TX_MODE_ALL), &op);
	uint64_t code = submit();
	return code != 0 ? code : f->result.receipt.ops[0].code;
}

TEST(one_key_repeats_only_the_same_planned_closure)
{
	time_ms from = f->now + HOUR, until = from + HOUR;

	add_party(f->genesis, AUTHORITY_2, "second", ROLE_AUTHORITY, 0, true);
	f->genesis->approvals = 2;
	ledger_restart(&state_limits_small);
	assert_int_equal(
		plan_closure(AUTHORITY, from, until, 0), REFUSAL_APPROVALS);
	assert_int_equal(plan_closure(AUTHORITY_2, from, until, 0), 0);

	uint64_t number = closure_detail().closure.number;
	assert_int_equal(plan_closure(AUTHORITY, from, until, number),
		test_protocol() < 2 ? REFUSAL_APPROVALS : 0);
	assert_int_equal(
		plan_closure(AUTHORITY, from + 1, until, 0), REFUSAL_APPROVALS);
	assert_int_equal(plan_closure(AUTHORITY_2, from, until - 1, 0),
		REFUSAL_APPROVALS);
}

TEST(a_second_party_with_the_same_name)
{
	assert_int_equal(register_party(AUTHORITY, &node_keys(8)->key, "alice",
				 ROLE_OPERATOR),
		test_protocol() < 2 ? 0 : REFUSAL_NAME_TAKEN);
}
