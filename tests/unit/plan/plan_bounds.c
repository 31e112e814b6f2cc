/* tests/unit/plan/plan_bounds.c -- the check refuses a plan that does more than
 * its request asks for. dispatcher.h shows that it accepts honest plans.
 *
 * Times are minutes after 09:00 UTC on a Monday. A flight has a letter, and its
 * halves are that letter with 0 and 1, as in "a0". Each half costs 100 JPY.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "base/random.h"
#include "contract/prices/due.h"
#include "gen/contract.h"
#include "plan/bounds.h"

#define MINUTE LOCAL_MINUTE_MS
#define AT(minutes) (INT64_C(1799053200000) + (minutes)*MINUTE)
#define SET_NAME(array, text) snprintf(array, sizeof(array), "%s", text)

enum { DAY = 1440, ROWS_MAX = 128, OPS_MAX = 128 };

static struct bounds_row rows[ROWS_MAX];
static struct bounds_port ports[3];
static struct bounds_op ops[OPS_MAX];
static uint8_t bodies[OPS_MAX][OP_RESERVE_BYTES_MAX];
static struct plan_wish wishes[2];
static struct plan_selected selected[2];
static struct plan_request request;
static struct bounds_input input;
static size_t tx;

/* ---- booked flights ---- */

static struct perch_id id_of(const char *name)
{
	return (struct perch_id){{(uint8_t)name[0], (uint8_t)name[1]}};
}

static struct id wire_id(const char *name)
{
	return (struct id){{(uint8_t)name[0], (uint8_t)name[1]}};
}

static struct bounds_row *row(const char *name)
{
	size_t at = 0;

	while (memcmp(rows[at].window.id.bytes, name, 2) != 0)
		assert_true(++at < input.row_count);
	return &rows[at];
}

/* Remove a row, as a proof of another port would lack it. */
static void hide(const char *name)
{
	struct bounds_row *hidden = row(name);

	*hidden = rows[--input.row_count];
}

/* The take-off lasts 5 minutes, and the landing begins after 15. */
static void booked(char letter, const char *aircraft, const char *from,
	const char *to, int start, int end)
{
	for (unsigned i = 0; i < 2; i++) {
		struct bounds_row *half = &rows[input.row_count++];

		*half = (struct bounds_row){
			{id_of((char[]){letter, i ? '1' : '0'}), .pad = "A",
				.start = AT(i ? start + 15 : start),
				.end = AT(i ? end : start + 5),
				.movement = PERCH_DEPARTURE + i},
			true, id_of((char[]){letter, i ? '0' : '1'}),
			PERCH_CONFIRMED, 1, .rate = {"JPY", 100},
			.has_history = true};
		SET_NAME(half->window.aircraft, aircraft);
		SET_NAME(half->window.port, i ? to : from);
	}
}

static void end_last(unsigned state)
{
	rows[input.row_count - 1].state = state;
	rows[input.row_count - 2].state = state;
}

static void open_day(void)
{
	static const char *const names[] = {"haneda", "kansai", "naha"};

	input = (struct bounds_input){
		&request, ops, rows, ports, .port_count = 3};
	tx = 0;
	for (size_t i = 0; i < 3; i++) {
		ports[i] = (struct bounds_port){
			.before = MINUTE, .duration = 10 * MINUTE};
		SET_NAME(ports[i].name, names[i]);
	}

	booked('a', "JA1", "haneda", "kansai", 0, 60);
	booked('b', "JA1", "kansai", "naha", 60, 120);
	booked('c', "JA2", "haneda", "kansai", 90, 110);
	booked('d', "JA1", "naha", "haneda", 120, 140);
	booked('e', "JA1", "haneda", "naha", 300, 320);
	end_last(PERCH_CANCELLED);
	booked('f', "JA1", "kansai", "naha", DAY + 60, DAY + 80);
}

AROUND_EACH(open_day, NULL);

/* ---- requests ---- */

static void ask(enum plan_action action, const char *name)
{
	selected[0] = (struct plan_selected){id_of(name)};
	request = (struct plan_request){
		action, .selected = selected, .selected_count = 1};
}

static void add_wish(
	const char *aircraft, const char *from, const char *to, int start)
{
	struct plan_wish *wish = &wishes[request.flight_count++];

	*wish = (struct plan_wish){
		.halves = {{"", "A", AT(start), 5 * MINUTE},
			{"", "A", AT(start + 15), 5 * MINUTE}}};
	SET_NAME(wish->aircraft, aircraft);
	SET_NAME(wish->halves[0].port, from);
	SET_NAME(wish->halves[1].port, to);
}

static void ask_flight(
	const char *aircraft, const char *from, const char *to, int start)
{
	request = (struct plan_request){PLAN_BOOK, wishes};
	add_wish(aircraft, from, to, start);
}

/* ---- plans ---- */

#define ADD(number, rule, value)                                               \
	add_op(PERCH_OP_##number,                                              \
		rule##_encode(bodies[input.op_count], sizeof(*bodies), value))

static void add_op(unsigned kind, size_t size)
{
	assert_true(size > 0);
	ops[input.op_count] = (struct bounds_op){
		tx, kind, view_of(bodies[input.op_count], size)};
	input.op_count++;
}

/* The halves that the next book() adds. */
static struct op_reserve take_off, landing;

static void prepare(
	const char *aircraft, const char *from, const char *to, int start)
{
	take_off = (struct op_reserve){view_text(from), view_text("A"),
		(uint64_t)AT(start), (uint64_t)AT(start + 5),
		view_text(aircraft), 1, PERCH_DEPARTURE,
		.currency = view_text("JPY")};
	landing = take_off;
	landing.port = view_text(to);
	landing.start += 15 * MINUTE;
	landing.end += 15 * MINUTE;
	landing.movement = PERCH_ARRIVAL;
}

static void book(void)
{
	ADD(RESERVE, op_reserve, &take_off);
	ADD(RESERVE, op_reserve, &landing);
}

static void reserve(
	const char *aircraft, const char *from, const char *to, int start)
{
	prepare(aircraft, from, to, start);
	book();
}

static struct op_amend amendment(const char *name, int start, int end)
{
	return (struct op_amend){wire_id(name), 1, view_text("A"),
		(uint64_t)AT(start), (uint64_t)AT(end),
		.currency = view_text("JPY")};
}

static void amend_to(const char *name, const char *pad, int start, int end)
{
	struct op_amend op = amendment(name, start, end);

	op.pad = view_text(pad);
	ADD(AMEND, op_amend, &op);
}

static void amend(const char *name, int start, int end)
{
	amend_to(name, "A", start, end);
}

static void extend_for(const char *name, int end, uint64_t price)
{
	struct op_extend op = {
		wire_id(name), (uint64_t)AT(end), price, view_text("JPY")};

	ADD(EXTEND, op_extend, &op);
}

static void extend(const char *name, int end)
{
	extend_for(name, end, 0);
}

static void cancel(const char *name)
{
	ADD(CANCEL, op_cancel, &(struct op_cancel){wire_id(name)});
}

static void give(const char *name, const char *aircraft)
{
	struct op_reassign op = {wire_id(name), 1, view_text(aircraft)};

	ADD(REASSIGN, op_reassign, &op);
}

static void split(const char *name)
{
	ADD(SPLIT, op_split, &(struct op_split){wire_id(name)});
}

static void join(const char *first, const char *second)
{
	struct op_join op = {wire_id(first), wire_id(second)};

	ADD(JOIN, op_join, &op);
}

static void next_tx(void)
{
	tx++;
}

/* Return the plan so far, and begin another one. It is valid until the next
 * call. */
static const struct bounds *take_plan(void)
{
	static struct bounds_input taken;
	static struct bounds *bounds;

	bounds_free(&bounds);
	taken = input;
	input.op_count = tx = 0;
	return bounds = bounds_new(&taken);
}

/* Expect a verdict for the plan that some calls make. */
#define EXPECT(verdict, ...)                                                   \
	do {                                                                   \
		__VA_ARGS__;                                                   \
		assert_string_equal(bounds_word(bounds_check(take_plan())),    \
			bounds_word(BOUNDS_##verdict));                        \
	} while (0)

/* ---- selections ---- */

static const char *selection(void)
{
	static char letters[ROWS_MAX];
	const struct bounds *bounds = take_plan();
	size_t count = 0;

	for (size_t i = 0; i < input.row_count; i++) {
		if (rows[i].window.movement == PERCH_ARRIVAL &&
			bounds_selects(bounds, i))
			letters[count++] = (char)rows[i].window.id.bytes[0];
	}
	letters[count] = '\0';
	return letters;
}

TEST(a_selection_has_a_flight_its_day_the_fleet_or_later_days)
{
	ask(PLAN_CANCEL, "b1");
	assert_string_equal(selection(), "b");
	request.scope = PLAN_DAY;
	assert_string_equal(selection(), "bde");
	request.scope = PLAN_FLEET;
	assert_string_equal(selection(), "bcde");

	ask(PLAN_CANCEL, "b1");
	request.is_series = true;
	assert_string_equal(selection(), "bf");
}

TEST(the_day_of_a_landing_begins_with_its_unlisted_take_off)
{
	ask(PLAN_DELAY, "d1");
	request.scope = PLAN_FLEET;
	row("d0")->window.id = id_of("x0");
	row("x0")->window.start = AT(-DAY);
	assert_string_equal(selection(), "abcde");
}

TEST(a_working_day_follows_the_clock_of_its_port)
{
	ask(PLAN_CANCEL, "a0");
	request.scope = PLAN_DAY;
	booked('g', "JA1", "haneda", "naha", 700, 720);
	assert_string_equal(selection(), "abdeg");

	assert_true(local_time_set(&ports[0].clock, OFFSET_UTC + 540, NULL, 0));
	assert_string_equal(selection(), "abde");
}

/* ---- bookings ---- */

static void prepare_wished(void)
{
	prepare("JA1", "haneda", "naha", 200);
}

static void book_honestly(void)
{
	prepare_wished();
	book();
	extend("d1", 200);
}

#define EXPECT_OTHER_BOOKING(...)                                              \
	EXPECT(BOOKING, prepare_wished(), __VA_ARGS__, book())

TEST(a_booking_has_only_the_wished_flight)
{
	ask_flight("JA1", "haneda", "naha", 200);
	EXPECT(KEPT, book_honestly());
	EXPECT(BOOKING, book_honestly(), book());
	EXPECT(BOOKING, book_honestly(), next_tx(), book());

	EXPECT_OTHER_BOOKING(landing.port = view_text("kansai"));
	EXPECT_OTHER_BOOKING(landing.pad = view_text("B"));
	EXPECT_OTHER_BOOKING(landing.aircraft = view_text("JA2"));
	EXPECT_OTHER_BOOKING(landing.start += MINUTE);
	EXPECT_OTHER_BOOKING(landing.end -= MINUTE);
	EXPECT_OTHER_BOOKING(landing.end += MINUTE);
	EXPECT_OTHER_BOOKING(take_off.end += MINUTE);
	EXPECT_OTHER_BOOKING(take_off.movement = PERCH_ANY);
	EXPECT_OTHER_BOOKING(landing.pair = 0);
	EXPECT_OTHER_BOOKING(landing.tier = 1);
	EXPECT_OTHER_BOOKING(landing.wait = 1);
	EXPECT_OTHER_BOOKING(landing.alternate_port = view_text("kansai"));
	EXPECT_OTHER_BOOKING(landing.sealed = view_text("x"));
	EXPECT(OPERATION, prepare_wished(), landing.pad = view_of("A\0B", 3),
		book());
}

TEST(a_booking_changes_only_the_landing_before_it)
{
	ask_flight("JA1", "haneda", "naha", 200);
	EXPECT(OPERATION, book_honestly(), cancel("c0"));
	EXPECT(OPERATION, cancel("c0"), ops[0].kind = PERCH_OP_REMOVE_DEVICE);
	EXPECT(OPERATION, extend("d1", 200), ops[0].body.size--);
	EXPECT(UNKNOWN, extend("z1", 200));
	EXPECT(UNKNOWN, extend("e1", 330));
	EXPECT(LENGTH, book_honestly(), extend("d1", 2 * DAY));
	EXPECT(FLIGHT, book_honestly(), amend("a1", 15, 20));
	EXPECT(FLIGHT, book_honestly(), amend("c1", 105, 110));
	EXPECT(TIME, book_honestly(), amend("d1", 136, 200));

	EXPECT(PAD, book_honestly(), amend_to("c0", "B", 90, 95));
	request.changes_pads = true;
	EXPECT(KEPT, book_honestly(), amend_to("c0", "B", 90, 95));
	EXPECT(PAD, book_honestly(), amend_to("c1", "B", 105, 110));
}

TEST(a_longer_landing_must_hold_the_pad_of_the_next_take_off)
{
	ask_flight("JA1", "haneda", "naha", 200);
	row("d1")->window.pad[0] = 'B';
	EXPECT(LENGTH, book_honestly());

	ask_flight("JA2", "naha", "haneda", 30);
	EXPECT(KEPT, prepare("JA2", "naha", "haneda", 30),
		landing.end = (uint64_t)AT(90), book());
	EXPECT(BOOKING, landing.end++, book());
	row("c0")->window.pad[0] = 'B';
	EXPECT(BOOKING, landing.end--, book());
}

TEST(a_landing_with_another_take_off_after_it_is_no_stop)
{
	ask_flight("JA1", "haneda", "naha", 200);
	hide("b1");
	hide("d0");
	hide("d1");
	EXPECT(FLIGHT, prepare_wished(), book(), amend("a1", 15, 20));
}

TEST(a_search_books_later_flights_in_any_order)
{
	ask_flight("JA3", "haneda", "naha", 0);
	EXPECT(BOOKING, reserve("JA3", "haneda", "naha", 1));
	request.searches = true;
	EXPECT(KEPT, reserve("JA3", "haneda", "naha", 1));
	EXPECT(BOOKING, reserve("JA3", "haneda", "naha", -1));

	add_wish("JA3", "haneda", "naha", 60);
	EXPECT(KEPT, reserve("JA3", "haneda", "naha", 60), next_tx(),
		reserve("JA3", "haneda", "naha", 0));
	EXPECT(BOOKING, book(), next_tx(), book());
}

TEST(a_plan_cannot_drop_an_alternate)
{
	ask_flight("JA3", "haneda", "naha", 0);
	SET_NAME(wishes[0].alternate_port, "kansai");
	EXPECT(BOOKING, reserve("JA3", "haneda", "naha", 0));
	EXPECT(KEPT, landing.alternate_port = view_text("kansai"), book());
}

/* ---- changes ---- */

static void delay_honestly(void)
{
	amend("b1", 85, 120);
	amend("b0", 70, 75);
	extend("a1", 70);
}

TEST(a_delay_moves_the_selection_by_its_time)
{
	ask(PLAN_DELAY, "b0");
	request.by_ms = 10 * MINUTE;
	EXPECT(KEPT, delay_honestly());
	EXPECT(TIME, amend("b1", 85, 120), amend("b0", 71, 76));
	EXPECT(HALF, amend("b1", 85, 120));
	EXPECT(FLIGHT, delay_honestly(), next_tx(), amend("d0", 130, 135));
	EXPECT(LENGTH, amend("b1", 85, 120), amend("b0", 70, 71));

	EXPECT(KEPT, split("b0"), delay_honestly(), join("b0", "b1"));
	EXPECT(LOSS, split("b0"), delay_honestly(), next_tx(),
		join("b0", "b1"));
	EXPECT(LOSS, split("b0"), delay_honestly(), join("b0", "d1"));

	SET_NAME(request.pads[0], "B");
	EXPECT(KEPT, amend("b1", 85, 120), amend_to("b0", "B", 70, 75));
	EXPECT(PAD, amend("b1", 85, 120), amend_to("b0", "C", 70, 75));
}

TEST(a_delay_needs_both_halves_unless_the_flight_is_in_the_air)
{
	ask(PLAN_DELAY, "c0");
	request.by_ms = 10 * MINUTE;
	hide("c0");
	EXPECT(HALF, amend("c1", 115, 120));
	row("c1")->is_airborne = true;
	EXPECT(KEPT, amend("c1", 115, 120));
}

TEST(the_rest_of_a_delay_moves_nothing_twice)
{
	ask(PLAN_DELAY, "b0");
	request.by_ms = 10 * MINUTE;
	selected[0].start = AT(60);
	EXPECT(KEPT, amend("b0", 70, 75), extend("a1", 70));
	EXPECT(TIME, delay_honestly());
	selected[0].start = AT(50);
	EXPECT(TIME, amend("b0", 70, 75));
}

TEST(a_cancellation_ends_only_the_selection)
{
	ask(PLAN_CANCEL, "b0");
	request.scope = PLAN_DAY;
	EXPECT(KEPT, cancel("b0"), cancel("d1"), amend("a1", 15, 20));
	EXPECT(FLIGHT, cancel("a0"));
	EXPECT(FLIGHT, cancel("c0"));
	EXPECT(FLIGHT, cancel("f0"));
	EXPECT(TIME, amend("b0", 70, 75));
	EXPECT(LENGTH, cancel("b0"), cancel("d0"), extend("a1", DAY + 60));
}

static void cut_for_booking(int end)
{
	ask_flight("JA1", "kansai", "naha", 40);
	amend("a1", 15, end);
	reserve("JA1", "kansai", "naha", 40);
}

static void cut_for_cancellation(int end)
{
	ask(PLAN_CANCEL, "b0");
	amend("a1", 15, end);
	cancel("b0");
}

TEST(a_landing_keeps_the_time_that_its_aircraft_needs)
{
	EXPECT(CUT, cut_for_booking(16));
	EXPECT(CUT, cut_for_cancellation(19));
	EXPECT(KEPT, cut_for_cancellation(20));

	for (int is_there = 0; is_there < 2; is_there++) {
		row("a1")->is_airborne = !is_there;
		row("a1")->state = is_there ? PERCH_OCCUPIED : PERCH_CONFIRMED;
		EXPECT(KEPT, cut_for_booking(39));
		EXPECT(CUT, cut_for_booking(38));
		EXPECT(CUT, cut_for_cancellation(20));
	}

	ask(PLAN_AMEND, "c1");
	request.length_ms = 2 * MINUTE;
	EXPECT(KEPT, amend("c1", 105, 107));
	EXPECT(CUT, amend("c1", 105, 106));
}

TEST(no_landing_gets_shorter_at_an_unknown_port)
{
	input.port_count = 1;
	EXPECT(CUT, cut_for_cancellation(20));
}

TEST(a_series_can_have_a_delayed_copy_but_only_one_on_a_day)
{
	ask(PLAN_CANCEL, "b0");
	request.is_series = true;
	booked('g', "JA1", "kansai", "naha", DAY + 200, DAY + 220);
	EXPECT(FLIGHT, cancel("b0"), cancel("g0"));
	row("g0")->version = 2;
	EXPECT(KEPT, cancel("b0"), cancel("g0"));
	EXPECT(FLIGHT, cancel("b0"), cancel("f0"), cancel("g0"));
}

TEST(a_spare_aircraft_gets_only_the_selection)
{
	ask(PLAN_REASSIGN, "b0");
	SET_NAME(request.aircraft, "JA3");
	EXPECT(KEPT, give("b0", "JA3"));
	EXPECT(AIRCRAFT, give("b0", "JA2"));
	EXPECT(FLIGHT, give("d0", "JA3"));
	EXPECT(OPERATION, cancel("b0"), reserve("JA3", "kansai", "naha", 60));
}

static void ask_swap(const char *name)
{
	ask(PLAN_REASSIGN, name);
	request.scope = PLAN_DAY;
	request.swaps = true;
	SET_NAME(request.aircraft, "JA2");
	SET_NAME(request.stand_in, "JA9");
}

static void swap_through(const char *stand_in)
{
	give("b0", stand_in);
	give("c0", "JA1");
	give("b0", "JA2");
}

TEST(a_swap_exchanges_the_flights_of_two_aircraft)
{
	ask_swap("b0");
	EXPECT(KEPT, swap_through("JA9"));
	EXPECT(AIRCRAFT, swap_through("JA3"));
	EXPECT(FLIGHT, swap_through("JA9"), give("a0", "JA2"));
	EXPECT(FLIGHT, swap_through("JA9"), give("f0", "JA2"));
	EXPECT(AIRCRAFT, give("b0", "JA9"), give("c0", "JA1"));
	EXPECT(AIRCRAFT, give("c0", "JA3"));
	EXPECT(AIRCRAFT, give("c0", "JA9"), give("b0", "JA2"),
		give("c0", "JA1"));
	EXPECT(AIRCRAFT, give("b0", "JA9"), give("c0", "JA1"), next_tx(),
		give("b0", "JA2"));

	request.scope = PLAN_FLIGHT;
	EXPECT(FLIGHT, swap_through("JA9"));

	selected[0] = (struct plan_selected){id_of("c0"), .aircraft = "JA1"};
	EXPECT(KEPT, give("c0", "JA1"));
	EXPECT(AIRCRAFT, give("c0", "JA3"));
	EXPECT(FLIGHT, swap_through("JA9"));
}

static void give_first(int count)
{
	for (int i = 0; i < count; i++)
		give((char[]){(char)('A' + i), '0'}, "JA2");
}

TEST(only_a_long_swap_leaves_a_flight_with_its_stand_in)
{
	input.row_count = 0;
	for (int i = 0; i < 33; i++)
		booked((char)('A' + i), "JA1", "haneda", "haneda", 20 * i,
			20 * i + 20);
	ask_swap("A0");
	EXPECT(KEPT, give("A0", "JA9"), next_tx(), give_first(33));
	EXPECT(AIRCRAFT, give("A0", "JA9"), next_tx(), give_first(32));

	give("A0", "JA9");
	next_tx();
	give_first(1);
	assert_true(bounds_rests_with_stand_in(take_plan()));
	give("A0", "JA9");
	give_first(1);
	assert_false(bounds_rests_with_stand_in(take_plan()));
}

/* ---- copies and imports ---- */

TEST(copies_have_their_days)
{
	ask(PLAN_REPEAT, "c0");
	request.weekdays = 1u << 1;
	request.last_date = AT(7 * DAY);
	EXPECT(KEPT, reserve("JA2", "haneda", "kansai", DAY + 90));
	EXPECT(BOOKING, reserve("JA2", "haneda", "kansai", DAY + 91));
	EXPECT(BOOKING, reserve("JA2", "haneda", "kansai", 2 * DAY + 90));
	EXPECT(BOOKING, reserve("JA2", "haneda", "kansai", 8 * DAY + 90));

	struct offset_change summer = {(uint64_t)AT(900), OFFSET_UTC + 60};
	assert_true(local_time_set(&ports[0].clock, OFFSET_UTC, &summer, 1));
	EXPECT(KEPT, reserve("JA2", "haneda", "kansai", DAY + 30));
	EXPECT(BOOKING, reserve("JA2", "haneda", "kansai", DAY + 90));
}

TEST(only_an_ended_flight_is_booked_again)
{
	ask(PLAN_REBOOK, "e0");
	EXPECT(KEPT, reserve("JA1", "haneda", "naha", 310));
	ask(PLAN_REBOOK, "d0");
	EXPECT(BOOKING, reserve("JA1", "naha", "haneda", 310));
}

TEST(a_series_is_booked_again_even_if_the_rows_lack_a_part)
{
	ask(PLAN_REBOOK, "e0");
	request.is_series = true;
	EXPECT(BOOKING, reserve("JA1", "haneda", "naha", 300), next_tx(),
		reserve("JA1", "haneda", "naha", DAY + 300));
	input.lacks_ended = true;
	EXPECT(KEPT, reserve("JA1", "haneda", "naha", 300), next_tx(),
		reserve("JA1", "haneda", "naha", DAY + 300));
	EXPECT(BOOKING, reserve("JA2", "haneda", "naha", DAY + 300));
}

TEST(a_diverted_flight_keeps_its_series_and_its_booked_destination)
{
	booked('g', "JA1", "haneda", "naha", DAY, DAY + 20);
	booked('h', "JA3", "haneda", "naha", 90, 110);
	end_last(PERCH_REVOKED);
	row("g1")->version = row("h1")->version = 2;

	ask(PLAN_CANCEL, "a0");
	request.is_series = true;
	EXPECT(FLIGHT, cancel("g0"));
	row("g1")->has_history = false;
	EXPECT(KEPT, cancel("g0"));

	ask(PLAN_REBOOK, "h0");
	request.changes_pads = true;
	EXPECT(BOOKING, reserve("JA3", "haneda", "kansai", 90));
	row("h1")->has_setback = true;
	EXPECT(KEPT, amend_to("c1", "B", 105, 110), book());
	EXPECT(KEPT, prepare("JA3", "haneda", "naha", 90),
		landing.alternate_port = view_text("kansai"), book());
}

static void correct(void)
{
	amend("c1", 110, 115);
	amend("c0", 95, 100);
}

TEST(an_import_changes_a_flight_only_on_request_and_only_to_its_row)
{
	ask_flight("JA2", "haneda", "kansai", 95);
	request.action = PLAN_IMPORT;
	EXPECT(FLIGHT, correct());

	request.changes = PLAN_APPLY;
	EXPECT(KEPT, correct());
	EXPECT(CUT, amend("c1", 110, 111), amend("c0", 95, 100));
	EXPECT(LENGTH, amend("c1", 110, 115), amend("c0", 95, 96));
	EXPECT(BOOKING, amend("c1", 111, 116), amend("c0", 96, 101));
	EXPECT(BOOKING, correct(), reserve("JA2", "haneda", "kansai", 95));
	EXPECT(KEPT, cancel("c0"), book());
	EXPECT(LOSS, cancel("c0"), next_tx(), book());
	EXPECT(FLIGHT, cancel("a0"), book());
	EXPECT(FLIGHT, cancel("b0"), book());
}

/* ---- plans that no person reviews ---- */

TEST(an_unreviewed_plan_leaves_nothing_out)
{
	input.is_unreviewed = true;
	ask_flight("JA3", "haneda", "naha", 0);
	add_wish("JA4", "haneda", "naha", 60);
	EXPECT(BOOKING, reserve("JA3", "haneda", "naha", 0));

	ask(PLAN_CANCEL, "d1");
	selected[request.selected_count++] =
		(struct plan_selected){id_of("c1")};
	EXPECT(KEPT, cancel("c0"), cancel("d0"));
	EXPECT(INCOMPLETE, cancel("d0"));

	request.action = PLAN_DELAY;
	request.by_ms = MINUTE;
	EXPECT(INCOMPLETE, amend("c1", 106, 111), amend("c0", 91, 96));

	request.action = PLAN_REASSIGN;
	SET_NAME(request.aircraft, "JA2");
	EXPECT(KEPT, give("d0", "JA2"));
	SET_NAME(request.aircraft, "JA3");
	EXPECT(INCOMPLETE, give("d0", "JA3"));
}

TEST(an_unreviewed_delay_keeps_its_pads)
{
	ask(PLAN_DELAY, "c0");
	request.by_ms = MINUTE;
	EXPECT(KEPT, amend_to("c1", "B", 106, 111), amend("c0", 91, 96));
	input.is_unreviewed = true;
	EXPECT(PAD, amend_to("c1", "B", 106, 111), amend("c0", 91, 96));
}

TEST(a_stored_transaction_is_recognised_without_rows)
{
	input.row_count = 0;
	ask_flight("JA1", "haneda", "naha", 200);
	book_honestly();
	assert_true(bounds_has_same_aim(take_plan()));
	reserve("JA1", "haneda", "naha", 201);
	assert_false(bounds_has_same_aim(take_plan()));

	ask(PLAN_DELAY, "b0");
	cut_for_cancellation(20);
	request.action = PLAN_DELAY;
	assert_false(bounds_has_same_aim(take_plan()));

	ask(PLAN_REASSIGN, "b0");
	SET_NAME(request.aircraft, "JA3");
	give("b0", "JA3");
	assert_true(bounds_has_same_aim(take_plan()));
	give("b0", "JA2");
	assert_false(bounds_has_same_aim(take_plan()));

	give("b0", "JA3");
	assert_true(bounds_acts_on(take_plan(), &selected->id));
	amend("b0", 60, 65);
	assert_false(bounds_acts_on(take_plan(), &selected->id));
}

/* ---- prices ---- */

static struct plan_cost cost_of(int64_t more)
{
	return (struct plan_cost){1, {{"JPY", more}}};
}

static bool keeps_cost(int64_t more, const struct op_amend *op)
{
	struct plan_cost stated = cost_of(more);

	ADD(AMEND, op_amend, op);
	extend_for("a1", 70, 30);
	return bounds_keeps_cost(take_plan(), &stated);
}

TEST(the_limits_permit_no_more_than_the_stated_cost)
{
	struct op_amend op = amendment("b0", 70, 75);

	ask(PLAN_AMEND, "b0");
	op.price_max = 120;
	assert_true(keeps_cost(50, &op));
	assert_false(keeps_cost(49, &op));

	op.hourly_max = PRICE_ANY;
	assert_false(keeps_cost(50, &op));
	op.hourly_max = 0;
	op.currency = view_text("EUR");
	assert_false(keeps_cost(500, &op));

	struct plan_cost twice = {2, {{"JPY", 0}, {"JPY", 0}}};
	assert_false(bounds_keeps_cost(take_plan(), &twice));
}

static struct bounds_rate excess;

static bool keeps_limit(int64_t more, struct bounds_rate limit)
{
	struct plan_cost stated = cost_of(more);

	return bounds_keeps_limits(take_plan(), &excess, &stated, &limit, 1);
}

static bool booking_keeps(int64_t more, struct bounds_rate limit)
{
	book();
	extend_for("d1", 200, 30);
	return keeps_limit(more, limit);
}

TEST(all_added_prices_count_against_the_limit_of_a_program)
{
	const struct bounds_rate limit = {"JPY", 100, 600, MINUTE};

	ask_flight("JA1", "haneda", "naha", 200);
	prepare_wished();
	landing.price_max = 70;
	landing.hourly_max = 600;
	landing.notice_max = MINUTE;
	assert_true(booking_keeps(0, limit));
	assert_false(booking_keeps(101, limit));
	assert_false(booking_keeps(0, (struct bounds_rate){"JPY", 100, 600}));
	assert_false(booking_keeps(
		0, (struct bounds_rate){"JPY", 100, 599, MINUTE}));

	take_off.price_max = 1;
	assert_false(booking_keeps(0, limit));
	assert_int_equal(excess.price, 101);
	take_off.currency = view_text("EUR");
	assert_false(booking_keeps(0, limit));
	assert_string_equal(excess.currency, "EUR");

	take_off = landing;
	take_off.price_max = PRICE_ANY;
	assert_false(booking_keeps(
		0, (struct bounds_rate){"JPY", 2 * PRICE_ANY, 600, MINUTE}));
}

TEST(a_moved_window_counts_only_beyond_its_agreed_price)
{
	struct op_amend op = amendment("b0", 70, 75);

	ask(PLAN_AMEND, "b0");
	op.price_max = 120;
	ADD(AMEND, op_amend, &op);
	assert_true(keeps_limit(0, (struct bounds_rate){"JPY", 20}));
	ADD(AMEND, op_amend, &op);
	assert_false(keeps_limit(0, (struct bounds_rate){"JPY", 19}));
}

TEST(an_extension_in_the_air_costs_the_agreed_rate)
{
	struct plan_cost stated = cost_of(599);

	ask_flight("JA1", "haneda", "naha", 200);
	row("d1")->is_airborne = true;
	row("d1")->rate.hourly = 600;
	row("d1")->paid_until = AT(140);

	book_honestly();
	assert_true(keeps_limit(0, (struct bounds_rate){"JPY", 600}));
	book_honestly();
	assert_false(keeps_limit(0, (struct bounds_rate){"JPY", 599}));
	book_honestly();
	assert_false(bounds_keeps_cost(take_plan(), &stated));
}

/* ---- any bytes ---- */

TEST(a_damaged_booking_is_refused_or_is_the_wished_one)
{
	struct random dice;

	random_seed(&dice, 1);
	ask_flight("JA1", "haneda", "naha", 200);
	for (int round = 0; round < 20000; round++) {
		book_honestly();
		size_t at = random_below(&dice, 3);
		bodies[at][random_below(&dice, ops[at].body.size)] =
			(uint8_t)random_below(&dice, 256);
		if (bounds_check(take_plan()) != BOUNDS_KEPT)
			continue;

		assert_int_equal(
			op_reserve_decode(&landing, ops[1].body), ERR_OK);
		assert_true(view_equal(landing.port, view_text("naha")) &&
			    landing.start == (uint64_t)AT(215) &&
			    landing.end == (uint64_t)AT(220));
	}
}
