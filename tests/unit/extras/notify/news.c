/* tests/unit/extras/notify/news.c -- the messages of `notify`, on the real
 * contract and a simulated clock. */
/* test: short */
#include "unit/fixtures/ledger_ops.h"

#include "base/hex.h"
#include "notify/message.h"

static struct news news;
static struct message_draft draft;
static struct message_options options;

static void forget_draft(void)
{
	free(draft.full.json);
	free(draft.bare.json);
	draft = (struct message_draft){0};
}

static void set_up(void)
{
	ledger_open();
	memset(&news, 0, sizeof(news));
	news.waits_ms = 2 * MINUTE;
	assert_true(state_party_number(
		f->memory.state, &keys_of(ALICE)->key, &news.company));
	options = (struct message_options){
		.reader = "alice", .desk = "http://d/"};
}

static void tear_down(void)
{
	news_clear(&news);
	forget_draft();
	ledger_close();
}

AROUND_EACH(set_up, tear_down);

/* End the block, whose transactions `who` has signed. */
static void take(enum who who)
{
	struct key signers[4] = {[3] = keys_of(who)->key};

	news_changes(&news, f->memory.state, f->transitions, signers);
	f->transitions->count = 0;
	news_tick(&news, f->memory.state, f->now, true);
}

static void pass(time_ms time)
{
	take(ALICE);
	next_block(time);
	take(OBSERVER);
}

static uint64_t shut(const char *port, const char *pad, time_ms from,
	time_ms until, const char *reason)
{
	struct key signers[4] = {[3] = keys_of(AUTHORITY)->key};

	take(ALICE);
	assert_int_equal(
		close_pad(AUTHORITY, port, pad, from, until, reason), 0);
	uint64_t number = closure_detail().closure.number;
	news_changes(&news, f->memory.state, f->transitions, signers);
	f->transitions->count = 0;
	news_closure(&news, view_text(port), number, true);
	news_tick(&news, f->memory.state, f->now, true);
	return number;
}

static size_t count_of(enum news_kind kind)
{
	size_t count = 0;

	for (size_t i = 0; i < news.count; i++)
		count += news.items[i].kind == kind;
	return count;
}

/* Return the text of the only item, and remove that. */
static const char *only(enum news_kind kind)
{
	assert_int_equal(news.count, 1);
	assert_int_equal(news.items[0].kind, kind);
	forget_draft();
	message_write(&draft, &news.items[0], f->memory.state, &options, 1);
	news_clear(&news);
	return draft.full.body;
}

static void assert_has(const char *text, const char *part)
{
	if (strstr(text, part) == NULL)
		fail_msg("\"%s\" lacks \"%s\"", text, part);
}

TEST(a_closure_is_one_item_for_all_pads_flights_and_transactions)
{
	struct flight_plan first = plan_flight(HOUR);
	time_ms until = f->now + 5 * HOUR;
	char hex[33];

	plan_flight(2 * HOUR);
	assert_int_equal(
		reserve(BOB, "east", "c", f->now + HOUR, f->now + 2 * HOUR), 0);
	for (const char *pad = "a\0b\0c\0"; *pad != '\0'; pad += 2) {
		shut("east", pad, 0, until, "wind");
		pass(1000);
		assert_int_equal(news.count, 0);
	}
	pass(1000);
	assert_has(only(NEWS_CLOSED),
		"east is closed from 2023-11-14 22:13 UTC until 2023-11-15 "
		"03:13 UTC (reason: wind); flights lost: 2, diverted: 0.\n"
		"http://d/#flights?flight=");
	assert_has(draft.full.body,
		hex_encode(hex, view_of(&first.departure, ID_SIZE)));

	pass(until - f->now - 1);
	assert_int_equal(news.count, 0);
	news_tick(&news, f->memory.state, until, false);
	assert_int_equal(news.count, 0);
	news_tick(&news, f->memory.state, until, true);
	assert_has(only(NEWS_OPENED), "east is open again");
}

TEST(a_closure_names_the_aircraft_in_the_air_first)
{
	struct flight_plan flight = take_off();
	char hex[33];

	shut("west", "b", f->now + 9 * HOUR, f->now + 10 * HOUR, "");
	pass(NEWS_SETTLE_MS);
	assert_null(strstr(only(NEWS_CLOSED), "X1"));
	shut("west", "a", 0, 0, "another pad");
	pass(NEWS_SETTLE_MS);
	assert_null(strstr(only(NEWS_CLOSED), "X1"));

	assert_int_equal(
		reserve(ALICE, "west", "b", f->now + HOUR, f->now + 2 * HOUR),
		0);
	shut("west", "b", 0, 0, "wind");
	pass(NEWS_SETTLE_MS);
	assert_has(only(NEWS_CLOSED),
		"(reason: wind); in the air, and due to land there: X1; "
		"flights lost: 1, diverted: 0.");
	assert_has(draft.full.body,
		hex_encode(hex, view_of(&flight.arrival, ID_SIZE)));
	assert_has(draft.full.json, "\"airborne\":true");
}

TEST(a_landing_that_loses_its_clearance_is_in_the_air_and_not_lost)
{
	memcpy(news.port, "west", 5);
	struct flight_plan flight = take_off();

	pass(flight.lands - f->now);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(
		clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
	shut("west", "", 0, 0, "wind");
	pass(NEWS_SETTLE_MS);
	assert_has(only(NEWS_CLOSED), "due to land there: X1.");
}

TEST(an_aircraft_in_the_air_lifts_no_rate_limit)
{
	take_off();
	for (int i = 0; i < NEWS_BURST; i++) {
		uint64_t number = shut("west", "b", 0, 0, "again");

		pass(NEWS_SETTLE_MS);
		assert_int_equal(
			open_number(AUTHORITY, "west", "b", number), 0);
		pass(1);
	}
	assert_int_equal(news.count, NEWS_BURST + 1);
}

TEST(a_closure_names_no_aircraft_of_another_company)
{
	assert_true(state_party_number(
		f->memory.state, &keys_of(BOB)->key, &news.company));
	take_off();
	assert_int_equal(
		reserve(BOB, "west", "b", f->now + HOUR, f->now + 2 * HOUR), 0);
	shut("west", "", 0, 0, "wind");
	pass(NEWS_SETTLE_MS);
	assert_null(strstr(only(NEWS_CLOSED), "X1"));
}

/* A stop hinders a confirmed flight, so that it expires. */
static void let_flight_expire(void)
{
	plan_flight(HOUR);
	assert_int_equal(
		stop_pad_in(new_tx(TOWER, TX_MODE_ALL), "east", "a", ""), 0);
	pass(50 * MINUTE);
	news_clear(&news);
	pass(HOUR);
}

static void let_hold_expire(void)
{
	ledger_restart_hold(0, MINUTE);
	memset(&news.memory, 0, sizeof(news.memory));
	assert_int_equal(reserve(ALICE, "west", "b", f->now + 5 * HOUR,
				 f->now + 6 * HOUR),
		0);
	pass(HOUR);
}

TEST(only_a_hold_is_reported_as_unconfirmed)
{
	let_flight_expire();
	assert_has(only(NEWS_FLIGHT_LOST), "no use of it was reported");
	let_hold_expire();
	assert_has(only(NEWS_FLIGHT_LOST), "not confirmed in time");
}

TEST(an_owner_gets_an_expired_flight_but_no_hold)
{
	memcpy(news.port, "west", 5);
	let_flight_expire();
	only(NEWS_FLIGHT_LOST);
	let_hold_expire();
	assert_int_equal(news.count, 0);
}

TEST(further_closures_delay_none_for_long)
{
	plan_flight(HOUR);
	for (time_ms at = 0; at < NEWS_SETTLE_MS_MAX; at += 1000) {
		uint64_t other = shut("east", "c", 0, 0, "again");

		if (at == 0)
			shut("east", "a", 0, 0, "wind");
		assert_int_equal(open_number(AUTHORITY, "east", "c", other), 0);
		pass(1000);
	}
	assert_has(only(NEWS_CLOSED), "east pad a is closed");
}

TEST(a_closure_that_is_over_at_once_still_reports_its_flights)
{
	plan_flight(HOUR);
	uint64_t number = shut("west", "b", 0, 0, "slip");

	assert_int_equal(open_number(AUTHORITY, "west", "b", number), 0);
	pass(NEWS_SETTLE_MS);
	assert_has(only(NEWS_FLIGHT_LOST),
		"X1 east → west is no longer booked at west pad b at "
		"2023-11-14 23:23 UTC: its pad was closed.");
}

TEST(an_unused_port_and_an_own_cancellation_are_no_news)
{
	struct flight_plan flight = plan_flight(HOUR);

	shut("north", "", 0, 0, "ice");
	assert_int_equal(cancel(ALICE, &flight.departure), 0);
	pass(MINUTE);
	assert_int_equal(news.count, 0);
	assert_int_equal(news.memory.head.port_count, 0);

	flight = plan_flight(HOUR);
	assert_int_equal(cancel(AUTHORITY, &flight.arrival), 0);
	take(AUTHORITY);
	assert_has(only(NEWS_FLIGHT_LOST), "the authority has ended it");

	plan_flight(HOUR);
	pass(2 * HOUR);
	assert_has(only(NEWS_FLIGHT_LOST), "not used in time");
}

TEST(a_planned_closure_is_reported_once_and_so_is_its_withdrawal)
{
	plan_flight(20 * HOUR);
	shut("east", "", f->now + HOUR, f->now + 2 * HOUR, "");
	pass(MINUTE);
	only(NEWS_CLOSED);
	pass(HOUR);
	assert_int_equal(news.count, 0);
	pass(HOUR);
	only(NEWS_OPENED);

	uint64_t number = shut("east", "", f->now + HOUR, 0, "");
	pass(MINUTE);
	assert_has(only(NEWS_CLOSED), "until further notice;");
	assert_int_equal(open_number(AUTHORITY, "east", "", number), 0);
	pass(1);
	only(NEWS_CLOSURE_WITHDRAWN);
}

TEST(a_displaced_landing_is_diverted)
{
	struct op_reserve op =
		reserve_op("east", "a", f->now + HOUR, f->now + 2 * HOUR);

	op.alternate_port = view_text("west");
	op.alternate_pad = view_text("b");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	take(ALICE);
	assert_int_equal(reserve_tier(BOB, "east", "a", f->now + HOUR,
				 f->now + 2 * HOUR, 1),
		0);
	take(BOB);
	assert_has(only(NEWS_FLIGHT_DIVERTED), "from east to west pad b");
}

TEST(a_wait_an_emergency_and_an_overdue_aircraft_are_reported_once)
{
	struct flight_plan flight = take_off();

	pass(flight.lands - f->now);
	for (uint64_t i = 1; i <= 4; i++) {
		assert_int_equal(news.count, 0);
		assert_int_equal(
			request_clearance(ALICE, &flight.arrival, i), 0);
		pass(30000);
	}
	assert_has(only(NEWS_WAITING), "waited for a clearance at west pad b");
	pass(MINUTE);
	assert_int_equal(news.count, 0);
	pass(30 * MINUTE);
	only(NEWS_SLOT_LOST);

	for (int i = 0; i < 2; i++) {
		assert_int_equal(emergency(ALICE, &flight.arrival, "", ""), 0);
		take(ALICE);
		assert_int_equal(news.count, 1);
		pass(MINUTE);
	}
	assert_has(only(NEWS_EMERGENCY), "must land at west pad b");
	assert_string_equal(draft.title, "EMERGENCY: X1");
}

TEST(a_port_that_floods_mutes_only_itself)
{
	plan_flight(50 * MINUTE);
	pass(NEWS_SURVEY_MS);
	for (int i = 0; i <= 100; i++) {
		assert_int_equal(stop_pad_in(new_tx(TOWER, TX_MODE_ALL), "east",
					 "", "dog"),
			0);
		uint64_t number = granted_stop();
		pass(1);
		if (i < 100)
			assert_int_equal(
				release_stop_in(new_tx(TOWER, TX_MODE_ALL),
					"east", "", number, false),
				0);
		pass(1);
	}
	assert_int_equal(count_of(NEWS_MUTED), 1);
	assert_int_equal(news.count, NEWS_BURST + 1);
	news_clear(&news);

	assert_int_equal(
		stop_pad_in(new_tx(WEST_TOWER, TX_MODE_ALL), "west", "b", ""),
		0);
	pass(1);
	assert_has(only(NEWS_STOPPED), "west pad b is stopped");
	pass(NEWS_PERIOD_MS);
	assert_has(only(NEWS_STOPPED), "east pad a is stopped");

	shut("east", "", 0, 0, "wind");
	pass(NEWS_SETTLE_MS);
	assert_has(only(NEWS_CLOSED), "flights lost: 1");
}

TEST(an_operator_that_floods_an_owner_hides_no_emergency)
{
	memcpy(news.port, "west", 5);
	struct flight_plan flight = take_off();

	take(ALICE);
	for (int i = 0; i < 100; i++) {
		assert_int_equal(reserve(ALICE, "west", "b", f->now + 9 * HOUR,
					 f->now + 10 * HOUR),
			0);
		struct id id = granted_id();
		assert_int_equal(cancel(AUTHORITY, &id), 0);
		take(AUTHORITY);
	}
	assert_int_equal(news.count, NEWS_BURST + 1);
	assert_string_equal(news.items[NEWS_BURST].name, "alice");
	news_clear(&news);

	assert_int_equal(emergency(ALICE, &flight.arrival, "", ""), 0);
	take(ALICE);
	only(NEWS_EMERGENCY);
}

TEST(an_owner_gets_one_item_for_the_closure_at_the_other_end)
{
	memcpy(news.port, "west", 5);
	plan_flight(HOUR);
	plan_flight(2 * HOUR);
	shut("east", "", 0, 0, "wind");
	pass(NEWS_SETTLE_MS);
	assert_has(only(NEWS_CLOSED), "flights lost: 2");
}

TEST(a_controller_is_down_only_after_a_while)
{
	struct view west = view_text("west");

	plan_flight(10 * MINUTE);
	pass(NEWS_SURVEY_MS);
	news_readiness(&news, west, READINESS_SILENT, f->now);
	news_readiness(&news, west, READINESS_READY, f->now + 5000);
	news_readiness(&news, west, READINESS_SILENT, f->now + 10000);
	news_readiness(&news, view_text("north"), READINESS_SILENT, f->now);
	assert_int_equal(news.count, 0);

	for (time_ms at = 20000; at < 60000; at += 2000)
		news_readiness(&news, west, READINESS_SILENT, f->now + at);
	news_readiness(&news, west, READINESS_UNKNOWN, f->now + 60000);
	assert_has(only(NEWS_CONTROLLER_DOWN), "its controller is silent");
	news_readiness(&news, west, READINESS_READY, f->now + 62000);
	only(NEWS_CONTROLLER_BACK);
}

TEST(the_text_of_another_party_is_harmless)
{
	plan_flight(HOUR);
	shut("east", "", 0, 0,
		"-x $(id);`a` <b> @all http://e 15m/s 10:30 強風");
	pass(NEWS_SETTLE_MS);
	options.is_japanese = true;
	assert_has(only(NEWS_CLOSED),
		"理由: x id a b all http e 15m/s 10:30 強風");
	assert_null(strstr(draft.bare.body, "強風"));
	assert_null(strstr(draft.bare.json, "強風"));
	assert_has(draft.bare.json, draft.id);
}
