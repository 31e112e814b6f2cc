/* tests/unit/contract/busy_port.c -- a port can be booked for all 30 days.
 * Usual operations cost no more there, and the largest ones fit into a block.
 */
/* test: ci */
#include "contract/invariants.h"
#include "contract/state/undo.h"
#include "terms_fixture.h"
#include "unit/fixtures/device_ops.h"

#include "contract/booking/deadline.h"
#include "contract/booking/reservation.h"
#include "contract/booking/tolerance.h"
#include "contract/state/fill.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"

enum {
	SLOT = 2 * MINUTE, /* 30 movements an hour */
	SLOTS = 30 * 24 * 30 - 30,
	PADS = 5,
	PAD_SHARE = GROUP_LIVE_MAX / 8 * 7,
};

static const char *const pads[PADS] = {"a", "b", "c", "d", "e"};
static struct state *state;
static time_ms first;

/* The port "hub" has five pads, each in its own group, and no buffers. */
static void begin(void)
{
	ledger_open();
	add_port(f->genesis, "hub", "a", 0, 0, 0);

	struct record_port *port =
		&f->genesis->ports[f->genesis->port_count - 1];
	port->controller = keys_of(TOWER)->key;
	port->pads_count = PADS;
	for (size_t i = 0; i < PADS; i++)
		port->pads[i] = (struct record_pad){.name = view_text(pads[i]),
			.group = view_text(pads[i]),
			.open = 1};
	f->genesis->parties[0].quota = 2 * PORT_LIVE_MAX;
	ledger_restart(&state_limits_default);
	state = f->memory.state;
	first = f->now + HOUR;
}

AROUND_EACH(begin, ledger_close);

/* Give Alice the first half of so many slots of a pad, without transactions. */
static void fill(uint8_t pad, time_ms from, time_ms slot, uint32_t count)
{
	struct reservation draft = {
		.state = RESERVATION_CONFIRMED,
		.pad = pad,
		.party = table_find(&state->parties, &keys_of(ALICE)->key),
		.alternate_port = TABLE_NONE,
	};

	assert_true(port_find(state, view_text("hub"), &draft.port));
	for (uint32_t i = 0; i < count; i++) {
		struct hash id = hash_bytes(
			view_of(&state->reservations.count, sizeof(uint32_t)));

		memcpy(&draft.id, &id, sizeof(draft.id));
		draft.start = from + i * slot;
		draft.end = draft.start + slot / 2;
		reservation_insert(
			state, &draft, view_of(NULL, 0), view_of(NULL, 0));
		state_drop_undo(state);
	}
	next_block(1);
}

/* The pads have their turns, so that two groups can be merged. */
static void fill_port(uint32_t count)
{
	for (uint8_t pad = 0; pad < 4; pad++)
		fill(pad, first + pad % 2 * MINUTE / 2, MINUTE, count);
}

static arena_mark clean_mark(void)
{
	(void)state_root(state);
	state_drop_undo(state);
	return arena_now(state->arena);
}

/* Check that the block's transactions and their hashes have saved no more than
 * their charges. */
static void assert_charged(const char *what, arena_mark mark)
{
	(void)state_root(state);
	uint64_t saved = arena_now(state->arena) - mark;

	printf("%s: %llu bytes saved, %llu charged\n", what,
		(unsigned long long)saved, (unsigned long long)state->undo);
	assert_in_range(saved, 1, state->undo);
	assert_true(state->undo <= UNDO_REFUSE_MAX);
}

/* ---- room ---- */

TEST(a_city_books_all_30_days)
{
	for (uint32_t i = 0; i < SLOTS;) {
		struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

		for (size_t k = 0; k < TX_OPS_MAX && i < SLOTS; k++, i++)
			add_reserve(builder, "hub", "a",
				first + (time_ms)i * SLOT,
				first + (time_ms)(i + 1) * SLOT, "", 0,
				MOVEMENT_ANY);
		assert_int_equal(submit_op(), 0);
		next_block(1);
		state_drop_undo(state);
	}
	for (uint8_t pad = 1; pad < 4; pad++)
		fill(pad, first, SLOT, SLOTS);
	assert_int_equal(state_live_count(state), 4 * SLOTS);
	assert_int_equal(reserve(ALICE, "hub", "d", first - SLOT, first), 0);

	/* A query begins at its time, also in the middle of a window. */
	struct record_reservation found;
	time_ms late = first + (time_ms)(SLOTS - 1) * SLOT;
	size_t port;
	assert_true(state_port_find(state, view_text("hub"), &port));
	state->work = 0;
	uint64_t cursor = state_timetable_seek(state, port, late + 1);
	for (size_t pad = 0; pad < 4; pad++) {
		assert_true(state_timetable_next(
			state, port, late + 1, &cursor, &found));
		assert_int_equal(found.start, late);
		assert_true(view_equal(found.pad, view_text(pads[pad])));
	}
	assert_false(
		state_timetable_next(state, port, late + 1, &cursor, &found));
	assert_true(state->work < 100);
}

TEST(a_full_port_keeps_shares_and_its_last_places)
{
	enum { BOOKABLE = PORT_LIVE_MAX / 32 * 31 };
	time_ms soon = first - 10 * MINUTE;

	fill_port(PAD_SHARE);
	assert_int_equal(
		reserve(ALICE, "hub", "e", soon, soon + MINUTE), REFUSAL_FULL);
	assert_int_equal(reserve(BOB, "hub", "e", soon, soon + MINUTE), 0);
	assert_int_equal(reserve(BOB, "hub", "a", soon, soon + MINUTE), 0);

	fill(4, first, MINUTE, BOOKABLE - 4 * PAD_SHARE - 2);
	assert_int_equal(
		reserve(BOB, "hub", "b", soon, soon + MINUTE), REFUSAL_FULL);

	/* An emergency gets the last place, and the next one its own pad. */
	struct id landing = lose_aircraft_with_landing();
	fill(4, first + 20 * 24 * HOUR, MINUTE / 10,
		PORT_LIVE_MAX - BOOKABLE - 1);
	assert_int_equal(emergency(ALICE, &landing, "hub", "e"), 0);
	assert_true(view_equal(grant_detail().port, view_text("hub")));
	assert_int_equal(emergency(ALICE, &landing, "north", "a"), 0);
	fill(4, first + 25 * 24 * HOUR, MINUTE, 1);
	assert_int_equal(emergency(ALICE, &landing, "hub", "e"), 0);
	assert_true(view_equal(grant_detail().port, view_text("north")));
}

/* ---- costs ---- */

static void assert_cheap(uint64_t code, uint64_t expected)
{
	assert_int_equal(code, expected);
	assert_in_range(state->work, 1, SLOTS / 4);
}

static struct id land_now(const char *aircraft)
{
	add_reserve(new_tx(BOB, TX_MODE_ALL), "hub", "a", f->now + 1,
		f->now + MINUTE, aircraft, 0, MOVEMENT_ANY);
	assert_cheap(submit_op(), 0);
	struct id id = granted_id();

	next_block(1);
	assert_cheap(request_movement(BOB, &id, MOVEMENT_ARRIVAL), 0);
	return id;
}

TEST(a_movement_passes_no_later_day)
{
	fill(0, first, SLOT, SLOTS);

	struct id id = land_now("B1");
	assert_cheap(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_cheap(landed(TOWER, "hub", "a", &id, "B1"), 0);
	next_block(MINUTE);

	/* The aircraft stays, and has an emergency. */
	struct id next = land_now("B2");
	assert_cheap(clear(TOWER, &next, MOVEMENT_ARRIVAL), REFUSAL_PAD_BUSY);
	assert_cheap(emergency(BOB, &id, "", ""), 0);
	time_ms gap = first + 29 * 24 * HOUR + SLOT / 2;
	assert_cheap(reserve(BOB, "hub", "a", gap, gap + SLOT / 2), 0);
	assert_cheap(reserve(BOB, "hub", "a", f->now + 5 * MINUTE,
			     f->now + 6 * MINUTE),
		REFUSAL_SLOT_TAKEN);

	assert_cheap(vacated(TOWER, "hub", "a"), 0);
	assert_cheap(clear(TOWER, &next, MOVEMENT_ARRIVAL), 0);
}

TEST(a_block_checks_its_changes_and_a_part_of_the_others)
{
	enum { WRONG = SLOTS / 2, TURNS = SLOTS / 64 };
	struct record_reservation record;
	struct violation found = {0};
	size_t alarms = 0;

	fill(0, first, SLOT, SLOTS);
	struct reservation *wrong = reservation_at(state, WRONG);
	wrong->end += SLOT;

	for (uint32_t i = WRONG - 2; i < WRONG + 3; i++) {
		assert_true(state_reservation(
			state, &reservation_at(state, i)->id, &record));
		assert_int_equal(violation_in_booking(state, &record, &found),
			i == WRONG || i == WRONG + 1);
	}

	for (size_t i = 0; i < TURNS; i++) {
		next_block(1);
		state->work = 0;
		alarms += violation_in_port(state, wrong->port, false, &found);
		assert_true(state->work < 1000);
	}
	assert_int_equal(alarms, 1);
	assert_int_equal(found.rule, 2);
}

TEST(a_snapshot_with_equal_starts_is_not_loaded)
{
	fill(0, first, SLOT, 1);
	fill(0, first, SLOT, 1);

	struct hash root = state_root(state);
	uint8_t *bytes = malloc(state_save_bytes(state));
	size_t size = state_save(state, bytes);
	assert_int_equal(
		state_load(state, f->genesis, view_of(bytes, size), &root),
		ERR_ENCODING);
	free(bytes);
}

TEST(a_plan_is_repeated_until_the_pad_is_empty)
{
	fill(0, first, SLOT, 600);

	struct op_close_pad op = {view_text("hub"), view_text("a"),
		(uint64_t)f->now + CLOSURE_NOTICE_MS_MIN};
	for (size_t i = 0; i < 3; i++) {
		add_close_op(new_tx(TOWER, TX_MODE_ALL), &op);
		assert_int_equal(submit_op(), 0);
		op.number = closure_detail().closure.number;
		next_block(1);
	}
	assert_int_equal(state_live_count(state), 0);
	assert_int_equal(pad_named("hub", "a").closures_count, 1);
}

TEST(no_closure_takes_the_turn_of_another)
{
	fill(0, first, SLOT, 600);
	fill(1, first, SLOT, 200);

	for (size_t i = 0; i < 2; i++)
		assert_int_equal(close_pad(TOWER, "hub", "a", 0, 0, "ice"), 0);
	assert_int_equal(close_pad(AUTHORITY, "hub", "b", 0, 0, "ice"), 0);
	assert_int_equal(state_live_count(state), 600 - 2 * 256);
}

/* Nobody repeats the closure. Bob's flight is beyond what it has handled. */
TEST(a_flight_that_a_closure_has_left_is_no_no_show)
{
	time_ms at = first + 300 * SLOT;

	fill(0, first, SLOT, 256);
	struct tx_builder *builder = new_tx(BOB, TX_MODE_ALL);
	add_reserve(builder, "hub", "b", at, at + MINUTE, "B1", 1,
		MOVEMENT_DEPARTURE);
	add_reserve(builder, "hub", "a", at + SLOT, at + 2 * SLOT, "B1", 1,
		MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id take_off = granted_id();
	assert_int_equal(close_pad(TOWER, "hub", "a", 0, 0, "ice"), 0);
	assert_int_equal(state_live_count(state), 2);

	state_set_chain(state, CHAIN_POW); /* no pauses */
	next_block_after_outage(at - f->now);
	assert_int_equal(request_clearance(BOB, &take_off, 1), 0);
	assert_int_equal(clear(TOWER, &take_off, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);

	next_block_after_outage(HOUR);
	assert_int_equal(state_live_count(state), 0);
	assert_int_equal(f->transitions->count, 2);
	for (size_t i = 0; i < 2; i++)
		assert_int_equal(f->transitions->items[i].record.state,
			RESERVATION_EXPIRED);
}

/* Bob cancels by one half, and then by the other one. */
TEST(a_flight_that_a_closure_has_left_is_cancelled_for_nothing)
{
	struct id halves[2][2];

	fill(0, first, SLOT, 256);
	assert_int_equal(set_price(TOWER, "hub", "p", "100"), 0);
	assert_int_equal(set_notice(TOWER, "hub", DAY), 0);
	for (size_t i = 0; i < 2; i++) {
		time_ms at = first + (time_ms)(300 + 10 * i) * SLOT;
		struct op_reserve ops[2] = {
			reserve_op("hub", "b", at, at + MINUTE),
			reserve_op("hub", "a", at + SLOT, at + 2 * SLOT)};
		struct tx_builder *builder = new_tx(BOB, TX_MODE_ALL);

		for (size_t half = 0; half < 2; half++) {
			ops[half].aircraft = view_text("B1");
			ops[half].pair = 1;
			ops[half].movement = MOVEMENT_DEPARTURE + half;
			ADD_OP(builder, op_reserve, &ops[half]);
		}
		assert_int_equal(submit_op(), 0);
		for (size_t half = 0; half < 2; half++)
			memcpy(&halves[i][half],
				f->result.receipt.ops[half].reservation.data,
				sizeof(struct id));
	}
	assert_int_equal(close_pad(TOWER, "hub", "a", 0, 0, "ice"), 0);
	assert_int_equal(state_live_count(state), 4);

	for (size_t i = 0; i < 2; i++) {
		assert_int_equal(cancel(BOB, &halves[i][i]), 0);
		assert_int_equal(bill(&halves[i][0]) + bill(&halves[i][1]), 0);
	}
}

/* ---- the largest changes ---- */

static uint64_t set_no_show(const char *port, time_ms no_show)
{
	struct op_set_port change = unchanged_port(port);

	change.no_show = (uint64_t)no_show;
	return set_port(&change);
}

/* Take all deadlines from the heaps, and check that they are in order, and so
 * long after their starts. */
static void assert_deadlines(struct state *of, time_ms after, size_t count)
{
	for (time_ms last = 0; count > 0; count--) {
		uint32_t index = deadline_first(of);

		assert_true(state_deadline(of) >= last);
		last = state_deadline(of);
		assert_int_equal(
			last, reservation_at(of, index)->start + after);
		deadline_remove(of, index);
		state_drop_undo(of);
	}
	assert_int_equal(deadline_first(of), TABLE_NONE);
}

/* Do the same as ledger_copy, with the default limits. */
static void load_copy(struct state_memory *copy)
{
	struct hash root = state_root(state);
	uint8_t *bytes = malloc(state_save_bytes(state));
	size_t size = state_save(state, bytes);

	state_memory_open(
		copy, f->genesis, &state_limits_default, JOURNAL_BYTES);
	assert_int_equal(state_load(copy->state, f->genesis,
				 view_of(bytes, size), &root),
		ERR_OK);
	free(bytes);
}

TEST(a_new_no_show_reaches_all_reservations)
{
	enum { EACH = 3000 };
	struct state_memory copy;
	size_t blocks = 0;

	fill_port(EACH);
	arena_mark mark = clean_mark();
	assert_int_equal(set_no_show("hub", 1000), 0);
	assert_charged("no_show", mark);
	assert_int_equal(state_deadline(state), first + 1000);
	next_block(1);
	assert_int_equal(set_no_show("west", 1000), REFUSAL_FULL);

	/* A node that starts from a snapshot goes on with the change. */
	load_copy(&copy);
	struct hash root = state_root(state);
	state->tolerance.from++;
	struct hash other = state_root(state);
	assert_false(hash_equal(&root, &other));
	state->tolerance.from--;

	for (; state_block_due(state) == f->now + 1; blocks++) {
		next_block(1);
		contract_begin(copy.state, f->height, f->now, NULL);
	}
	assert_in_range(blocks * TOLERANCE_STEP_MAX, 3 * EACH, 6 * EACH);
	assert_int_equal(set_no_show("west", 1000), 0);
	assert_deadlines(state, 1000, 4 * EACH);
	assert_deadlines(copy.state, 1000, 4 * EACH);
	state_memory_close(&copy);
}

TEST(the_largest_operations_keep_to_their_charges)
{
	fill_port(GROUP_LIVE_MAX);

	/* Other times and a further pad change no group. */
	struct op_set_port change = unchanged_port("hub");
	change.lead = MINUTE;
	change.pads[change.pads_count++].name = view_text("f");
	assert_cheap(set_port(&change), 0);
	next_block(1);
	change.after = MINUTE;
	assert_int_equal(set_port(&change), REFUSAL_SLOT_TAKEN);
	assert_int_equal(set_group("hub", "b", "a"), REFUSAL_FULL);

	next_block(1);
	arena_mark mark = clean_mark();
	assert_int_equal(set_group("hub", "e", "a"), 0);
	assert_charged("new groups", mark);

	next_block(1);
	mark = clean_mark();
	struct tx_builder *builder = new_tx(TOWER, TX_MODE_EACH);
	struct op_close_pad closure = {.port = view_text("hub"),
		.pad = view_text("a"),
		.reason = view_text("ice")};
	for (size_t i = 0; i < TX_OPS_MAX; i++) {
		add_close_op(builder, &closure);
		closure.number = 1;
	}
	assert_int_equal(submit_op(), 0);
	assert_charged("closures", mark);

	/* A block hashes one such port again, however many keys it replaces. */
	const struct key *keys[] = {
		&keys_of(ALICE)->key, &node_keys(7)->key, &node_keys(8)->key};
	next_block(1);
	mark = clean_mark();
	builder = new_tx(AUTHORITY, TX_MODE_ALL);
	for (size_t i = 0; i < 2; i++)
		ADD_OP(builder, op_replace_key,
			(&(struct op_replace_key){*keys[i], *keys[i + 1]}));
	assert_int_equal(submit_op(), 0);
	assert_charged("a new key", mark);
	assert_true(state->undo < UNDO_STEP_MAX);

	/* With `pow`, a time without blocks is no pause. */
	state_set_chain(state, CHAIN_POW);
	for (int i = 0; i < 2; i++) {
		mark = clean_mark();
		next_block_after_outage(30 * 24 * HOUR);
		(void)state_root(state);
		assert_true(arena_now(state->arena) - mark < UNDO_BEGIN_MAX);
	}
	assert_true(f->transitions->count > TIME_EFFECTS_MAX / 2);
}

/* Add the port "big". Each of its 16 pads has a request to take off for every
 * second of the next two minutes, which is the most that a stop ends. */
static void add_busiest_port(void)
{
	struct record_port port = {.name = view_text("big"),
		.controller = keys_of(TOWER)->key,
		.pads_count = PADS_MAX,
		.next_number = 1};
	struct reservation draft = {.state = RESERVATION_CONFIRMED,
		.movement = MOVEMENT_DEPARTURE,
		.port = state->port_count,
		.alternate_port = TABLE_NONE,
		.asked = f->now};

	for (size_t i = 0; i < PADS_MAX; i++)
		port.pads[i] = (struct record_pad){
			.name = view_of(&"abcdefghijklmnop"[i], 1),
			.group = view_of(&"abcdefghijklmnop"[i], 1),
			.open = 1};
	assert_int_equal(state_add_port(state, &port), ERR_OK);

	for (uint32_t i = 0; i < PADS_MAX * 121; i++) {
		memcpy(&draft.id,
			hash_bytes(view_of(&draft, sizeof(draft))).bytes,
			sizeof(draft.id));
		draft.pad = i % PADS_MAX;
		draft.start = f->now + i / PADS_MAX * 1000;
		draft.end = draft.start + 1000;
		reservation_insert(
			state, &draft, view_of(NULL, 0), view_of(NULL, 0));
	}
	next_block(1);
}

TEST(the_largest_stops_and_closures_keep_to_their_charges)
{
	static const char longest[] = "0123456789012345678901234567890123456789"
				      "012345678901234567890123";
	const struct op_stop_pad stop = {
		view_text("big"), .reason = view_text(longest)};
	struct state_memory copy;

	fill_port(GROUP_LIVE_MAX / 4);
	add_busiest_port();

	/* A stop is granted even as the last transaction of a full block. */
	arena_mark mark = clean_mark();
	state->undo = UNDO_TXS_MAX;
	struct tx_builder *builder = new_tx(TOWER, TX_MODE_EACH);
	for (size_t i = 0; i < TX_OPS_MAX; i++)
		ADD_OP(builder, op_stop_pad, &stop);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(f->transitions->count, PADS_MAX * 121);
	state->undo -= UNDO_TXS_MAX;
	assert_charged("stops", mark);
	assert_true(state->undo < UNDO_STEP_MAX);

	/* Then every pad gets all the records that it can have. */
	for (int i = 0; i < 8; i++) {
		next_block(1);
		mark = clean_mark();
		assert_int_equal(add_device(TOWER, i, DEVICE_CONTROL), 0);
		assert_int_equal(
			stop_pad_in(phone_tx(i), "big", "", longest), 0);
		assert_int_equal(close_pad(i % 2 ? TOWER : AUTHORITY, "big", "",
					 0, 0, longest),
			0);
		assert_charged("records", mark);
	}
	assert_int_equal(pad_named("big", "p").stops_count, 8);
	assert_int_equal(pad_named("big", "p").closures_count, 8);

	load_copy(&copy);
	state_memory_close(&copy);
}

/* ---- a block without room ---- */

/* The charges decide which blocks are valid, so all releases of one protocol
 * version must agree on them. They follow from the sizes of structs. */
TEST(the_charges_are_part_of_the_protocol)
{
	fill(0, first, SLOT, 1000);
	assert_int_equal(set_price(TOWER, "hub", "p", "1"), 0);
	struct flight_plan flight = plan_flight(HOUR);
	assert_int_equal(reserve(BOB, "hub", "a", first - SLOT, first), 0);
	struct id id = granted_id();
	assert_int_equal(cancel(BOB, &id), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(state->undo, 79888);
}

/* Others' transactions have used the block's room, and others' flights on the
 * pad are overdue. */
TEST(overdue_flights_leave_room_for_an_operation)
{
	enum { FLIGHTS = 1024, AT_ONCE = TX_OPS_MAX / 2 };

	for (uint8_t pad = 0; pad < 2; pad++)
		fill(pad, first + 5 * 24 * HOUR, MINUTE, 10000);
	for (uint32_t i = 0; i < FLIGHTS;) {
		struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

		for (uint64_t pair = 1; pair <= AT_ONCE; pair++, i++) {
			time_ms at = first + (time_ms)i * SLOT;

			add_reserve(builder, "hub", "a", at, at + MINUTE, "",
				pair, MOVEMENT_DEPARTURE);
			add_reserve(builder, "hub", "b", at + MINUTE, at + SLOT,
				"", pair, MOVEMENT_ARRIVAL);
		}
		assert_int_equal(submit_op(), 0);
		next_block(1);
	}

	state_set_chain(state, CHAIN_POW); /* no pauses */
	next_block_after_outage(4 * 24 * HOUR);
	assert_true(state->is_behind);
	state->undo = UNDO_TXS_MAX;
	assert_int_equal(
		close_pad(TOWER, "hub", "a", 0, f->now + HOUR, "ice"), 0);
	/* Prices and a fuller ledger add less than half. */
	assert_true((state->undo - UNDO_TXS_MAX) * 3 / 2 <
		    UNDO_OPS_MAX - UNDO_TXS_MAX);
}

/* Let an aircraft be on the pad with so many reservations. */
static void occupy(uint32_t count)
{
	struct reservation draft = {
		.state = RESERVATION_CONTINGENT,
		.flags = FLAG_ON_PAD | FLAG_AIRBORNE,
		.alternate_port = TABLE_NONE,
	};

	assert_true(port_find(state, view_text("hub"), &draft.port));
	for (uint32_t i = 0; i < count; i++) {
		memcpy(&draft.id, hash_bytes(view_of(&i, sizeof(i))).bytes,
			sizeof(draft.id));
		draft.start = T0 + i;
		draft.end = T0 + HOUR;
		reservation_insert(
			state, &draft, view_text("X1"), view_of(NULL, 0));
	}
	next_block(1);
}

TEST(a_report_releases_what_the_block_can_hold)
{
	enum { COUNT = 4000 };
	size_t reports = 0;

	occupy(COUNT);
	for (; state_live_count(state) > 0; reports++) {
		arena_mark mark = clean_mark();

		assert_int_equal(vacated(TOWER, "hub", "a"), 0);
		assert_charged("vacated", mark);
		next_block(1);
	}
	assert_in_range(reports, 2, 4);
}

/* Alice waits for many windows that have become free while she was suspended.
 */
TEST(waiting_lists_beyond_the_journal_come_before_a_newcomer)
{
	enum { PORTS = 48, COUNT = PORTS * PADS_MAX * WAITING_MAX };
	struct reservation draft = {
		.state = RESERVATION_WAITLISTED, .alternate_port = TABLE_NONE};
	char name[8];

	for (int i = 0; i < PORTS; i++) {
		snprintf(name, sizeof(name), "x%02d", i);
		struct record_port port = {
			.name = view_text(name), .pads_count = PADS_MAX};

		for (size_t k = 0; k < PADS_MAX; k++)
			port.pads[k] = (struct record_pad){
				.name = view_of(&"abcdefghijklmnop"[k], 1),
				.group = view_of(&"abcdefghijklmnop"[k], 1),
				.open = 1};
		assert_int_equal(state_add_port(state, &port), ERR_OK);
	}
	for (uint32_t i = 0; i < COUNT; i++) {
		memcpy(&draft.id, hash_bytes(view_of(&i, sizeof(i))).bytes,
			sizeof(draft.id));
		draft.port =
			state->port_count - 1 - i / (PADS_MAX * WAITING_MAX);
		draft.pad = (uint8_t)(i / WAITING_MAX % PADS_MAX);
		draft.place = i;
		draft.start = first + i % WAITING_MAX * HOUR;
		draft.end = draft.start + MINUTE;
		reservation_insert(
			state, &draft, view_of(NULL, 0), view_of(NULL, 0));
	}
	next_block(1);

	arena_mark mark = clean_mark();
	assert_int_equal(
		set_party(AUTHORITY, &keys_of(ALICE)->key, COUNT, 1), 0);
	assert_charged("waiting lists", mark);
	assert_in_range(state_live_count(state), COUNT / 4, COUNT - 128);

	next_block(1);
	assert_int_equal(reserve(BOB, name, "p", first, first + MINUTE),
		REFUSAL_SLOT_TAKEN);
}

static void add_landed(struct tx_builder *builder)
{
	add_landed_op(builder, T0 - HOUR, "hub", "b", NULL, "X1");
}

TEST(operations_beyond_the_journal_are_refused)
{
	/* Each of these reports changes all reservations of the aircraft. */
	occupy(8192);
	arena_mark mark = clean_mark();
	struct tx_builder *builder = new_tx(TOWER, TX_MODE_EACH);
	for (size_t i = 0; i < TX_OPS_MAX / 2; i++) {
		add_landed(builder);
		add_departed_op(builder, T0, "hub", "b", NULL, "X1");
	}
	assert_int_equal(submit_op(), 0);
	assert_int_equal(f->result.receipt.ops[1].code, 0);
	assert_int_equal(
		f->result.receipt.ops[TX_OPS_MAX - 1].code, REFUSAL_FULL);
	assert_charged("reports", mark);

	/* One operation stops in its middle, and changes nothing. */
	ledger_restart(&state_limits_default);
	state = f->memory.state;
	occupy(GROUP_LIVE_MAX);
	state->undo = UNDO_TXS_MAX;
	add_landed(new_tx(TOWER, TX_MODE_ALL));
	assert_int_equal(submit_op(), REFUSAL_FULL);
	assert_true(state->undo < UNDO_REFUSE_MAX + UNDO_OP);
	assert_int_equal(reservation_at(state, 0)->flags & FLAG_DISPUTED, 0);
}
