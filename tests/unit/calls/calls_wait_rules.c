/* tests/unit/calls/calls_wait_rules.c -- the decisions of a wait for a
 * clearance, with a simulated clock.
 *
 * `ledger` is the reservation as the ledger has it, on pad A of the port p.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>

#include "calls/wait_rules.h"
#include "contract/refusal.h"

enum { SECOND = 1000, BEGIN = 1000 * SECOND, PATIENCE = 10 * SECOND };

static struct wait rules;
static struct wait_clock now;
static struct perch_reservation ledger;
static struct perch_pad pad;
static struct past_changes history;
static uint64_t height;

static void pass(time_ms time)
{
	now.wall += time;
	now.steady += time;
}

/* Read the ledger as waiting.c does. Return the ending, or "". */
static const char *poll_ledger(void)
{
	const char *ending = NULL;

	rules.has_gone_around = false;
	height++;
	if (wait_has_changed(&rules, &ledger))
		ending = wait_end_blocks(&rules, &ledger, height);
	if (ending == NULL)
		ending = wait_check_present(&rules, &ledger);
	if (ending == NULL && !rules.has_record)
		ending = wait_check_first(&rules, &ledger, &history);
	if (ending == NULL)
		ending = wait_take_record(&rules, &ledger, height, &pad, now);
	return ending != NULL ? ending : "";
}

static void begin_unread(unsigned movement)
{
	now = (struct wait_clock){BEGIN, 0};
	pad = (struct perch_pad){"A", .open = true};
	history = (struct past_changes){0};
	ledger = (struct perch_reservation){{{1}}, "p", "A", BEGIN,
		BEGIN + 300 * SECOND, .state = PERCH_CONFIRMED, .version = 1,
		.has_pair = true, .pair = {{2}}, .movement = movement,
		.flags = movement == PERCH_ARRIVAL ? PERCH_AIRBORNE : 0};
	wait_begin(&rules, &ledger,
		&(struct perch_patience){
			.may_divert = movement == PERCH_ARRIVAL,
			.divert_after_ms = PATIENCE,
			.limit = {250, 0, "JPY"}},
		now);
}

static bool should_ask(void)
{
	return wait_should_ask(&rules, &pad, now);
}

static void ask(void)
{
	assert_true(should_ask());
	wait_will_ask(&rules, now);
	ledger.asked = now.wall;
	wait_has_asked(&rules, &ledger);
}

static void begin(unsigned movement)
{
	begin_unread(movement);
	assert_string_equal(poll_ledger(), "");
	ask();
}

/* Let a block have a granted operation that ends the request. */
static void apply(struct perch_op op, uint64_t price)
{
	struct perch_outcome granted = {.start = ledger.start,
		.end = ledger.end,
		.state = ledger.state,
		.version = ++ledger.version,
		.price = price};

	ledger.asked = 0;
	snprintf(granted.port, sizeof(granted.port), "%s", ledger.port);
	snprintf(granted.pad, sizeof(granted.pad), "%s", ledger.pad);
	wait_take_op(&rules, &op, &granted);
}

static void decide(unsigned kind, struct perch_id id)
{
	apply((struct perch_op){kind, .reservation = id}, 0);
}

static void stop(const char *name)
{
	struct perch_op op = {PERCH_OP_STOP_PAD, .port = "p"};

	snprintf(op.pad, sizeof(op.pad), "%s", name);
	apply(op, 0);
}

/* Send the wait's own go-around, and return it as its block has it. */
static struct perch_op send_move(const char *port, const char *name)
{
	struct perch_op op = {PERCH_OP_GO_AROUND, .reservation = ledger.id,
		.version = rules.seen.version};
	struct diversion_place place = {0};

	snprintf(op.port, sizeof(op.port), "%s", port);
	snprintf(place.port, sizeof(place.port), "%s", port);
	snprintf(op.pad, sizeof(op.pad), "%s", name);
	snprintf(place.pad, sizeof(place.pad), "%s", name);
	wait_will_divert(&rules, &place);
	return op;
}

static void divert(const char *port, const char *name, uint64_t price)
{
	assert_true(wait_begin_search(&rules, now));
	struct perch_op op = send_move(port, name);
	snprintf(ledger.pad, sizeof(ledger.pad), "%s",
		name[0] != '\0' ? name : "Z");
	apply(op, price);
	assert_string_equal(poll_ledger(), "");
	assert_true(rules.has_diverted);
}

/* Assert that a decision is due after exactly this time. */
static void expect_after(time_ms time, bool (*is_due)(void))
{
	assert_string_equal(poll_ledger(), "");
	pass(time - 1);
	assert_false(is_due());
	pass(1);
	assert_true(is_due());
}

static bool begins_search(void)
{
	return wait_begin_search(&rules, now);
}

/* ---- requests ---- */

TEST(a_take_off_renews_its_request)
{
	begin(PERCH_DEPARTURE);
	expect_after(WAIT_RENEW_MS, should_ask);
}

TEST(a_refused_request_is_repeated_after_a_pause)
{
	begin_unread(PERCH_DEPARTURE);
	assert_string_equal(poll_ledger(), "");
	wait_will_ask(&rules, now);
	assert_true(wait_take_refusal(&rules, "pad_closed"));
	expect_after(WAIT_RETRY_MS, should_ask);
	assert_false(wait_take_refusal(&rules, "aircraft"));
}

TEST(a_take_off_asks_again_right_after_a_stop)
{
	begin(PERCH_DEPARTURE);
	stop("");
	pad.stops_count = 1;
	assert_string_equal(poll_ledger(), "");
	assert_false(should_ask());

	pad.stops_count = 0;
	assert_true(should_ask());
}

TEST(a_landing_asks_again_only_for_a_new_window)
{
	begin(PERCH_ARRIVAL);
	expect_after(300 * SECOND - WAIT_WINDOW_LEFT_MS + 1, should_ask);

	begin(PERCH_ARRIVAL);
	ledger.start += 100 * SECOND;
	expect_after(WAIT_RENEW_MS, should_ask);
}

TEST(an_emergency_is_neither_renewed_nor_diverted)
{
	begin(PERCH_ARRIVAL);
	decide(PERCH_OP_DECLARE_EMERGENCY, ledger.id);
	ledger.state = PERCH_CONTINGENT;
	ledger.flags |= PERCH_EMERGENCY;
	pass(1000 * SECOND);
	assert_string_equal(poll_ledger(), "");
	assert_false(should_ask() || begins_search());

	ledger.flags = PERCH_AIRBORNE;
	expect_after(PATIENCE, begins_search);
}

/* ---- decisions of others ---- */

TEST(a_stop_hides_no_decision_about_either_half_of_a_take_off)
{
	static const struct {
		unsigned kind;
		const char *ending;
	} rows[] = {{PERCH_OP_ABORT_TAKE_OFF, "aborted"},
		{PERCH_OP_ABORT_TAKE_OFF_V2, "aborted"},
		{PERCH_OP_REASSIGN, "reassigned"}, {PERCH_OP_AMEND, "moved"},
		{PERCH_OP_GO_AROUND, "moved"}, {PERCH_OP_REVOKE, "withdrawn"},
		{PERCH_OP_DECLARE_EMERGENCY, "emergency"}};

	for (size_t i = 0; i < 2 * sizeof(rows) / sizeof(*rows); i++) {
		begin(PERCH_DEPARTURE);
		stop("A");
		decide(rows[i / 2].kind, i % 2 == 0 ? ledger.id : ledger.pair);
		decide(PERCH_OP_EXTEND, ledger.id);
		assert_string_equal(poll_ledger(), rows[i / 2].ending);
	}
}

TEST(a_refused_abort_and_that_of_another_flight_end_nothing)
{
	begin(PERCH_DEPARTURE);
	wait_take_op(&rules,
		&(struct perch_op){
			PERCH_OP_ABORT_TAKE_OFF, .reservation = ledger.id},
		&(struct perch_outcome){REFUSAL_NOT_OWNER});
	decide(PERCH_OP_ABORT_TAKE_OFF, (struct perch_id){{3}});
	stop("A");
	assert_string_equal(poll_ledger(), "");
}

TEST(a_request_that_ends_before_the_next_read_is_not_renewed)
{
	begin(PERCH_DEPARTURE);
	stop("B");
	ledger.version--;
	assert_string_equal(poll_ledger(), "withdrawn");
}

TEST(a_take_off_must_be_as_its_caller_has_seen_it)
{
	begin_unread(PERCH_DEPARTURE);
	ledger.version++;
	assert_string_equal(poll_ledger(), "version");
	ledger.state = PERCH_CLEARED;
	ledger.movement = PERCH_ARRIVAL;
	assert_string_equal(poll_ledger(), "state");
	ledger.movement = PERCH_DEPARTURE;
	assert_string_equal(poll_ledger(), "");
}

TEST(the_first_read_finds_an_unseen_go_around)
{
	struct perch_transition change = {
		.cause = PERCH_OP_GO_AROUND, .reservation.version = 2};

	begin_unread(PERCH_ARRIVAL);
	ledger.version++;
	ledger.flags |= PERCH_WENT_AROUND;
	assert_string_equal(poll_ledger(), "moved");

	rules.seen.flags |= PERCH_WENT_AROUND;
	history = (struct past_changes){1, 1, &change};
	assert_string_equal(poll_ledger(), "moved");
	change.cause = PERCH_OP_EXTEND;
	assert_string_equal(poll_ledger(), "");
}

TEST(a_landing_that_is_over_ends_the_wait)
{
	begin(PERCH_ARRIVAL);
	ledger.state = PERCH_CONTINGENT;
	ledger.flags = PERCH_UNIDENTIFIED;
	assert_string_equal(poll_ledger(), "landed");
	ledger.flags = PERCH_PRESUMED;
	assert_string_equal(poll_ledger(), "ended");
	ledger.state = PERCH_CANCELLED;
	assert_string_equal(poll_ledger(), "ended");
}

TEST(a_colleagues_go_around_overtakes_a_request)
{
	begin_unread(PERCH_ARRIVAL);
	assert_string_equal(poll_ledger(), "");
	wait_will_ask(&rules, now);
	decide(PERCH_OP_GO_AROUND, ledger.id);
	assert_true(wait_take_refusal(&rules, "version"));
	assert_string_equal(poll_ledger(), "moved");
}

TEST(a_colleagues_go_around_overtakes_a_diversion)
{
	begin(PERCH_ARRIVAL);
	struct perch_op op = send_move("p", "B");
	snprintf(op.pad, sizeof(op.pad), "%s", "A");
	apply(op, 0);
	assert_string_equal(poll_ledger(), "moved");
}

/* ---- diversions ---- */

TEST(only_the_time_in_the_air_counts)
{
	begin(PERCH_ARRIVAL);
	ledger.flags = 0;
	pass(100 * SECOND);
	assert_string_equal(poll_ledger(), "");
	ledger.flags = PERCH_AIRBORNE;
	expect_after(PATIENCE, begins_search);
	expect_after(WAIT_RETRY_MS, begins_search);
}

TEST(the_way_to_a_new_pad_and_its_window_do_not_count_as_waiting)
{
	begin(PERCH_ARRIVAL);
	pass(PATIENCE);
	ledger.start = now.wall + 50 * SECOND;
	divert("p", "B", 0);
	assert_true(should_ask());

	pass(30 * SECOND);
	wait_resume(&rules, now);
	expect_after(20 * SECOND + PATIENCE, begins_search);
}

TEST(the_price_limit_counts_for_all_diversions_together)
{
	begin(PERCH_ARRIVAL);
	pass(PATIENCE);
	divert("p", "B", 100);
	pass(PATIENCE);
	divert("", "", 900); /* the booking has signed the alternate's price */
	assert_int_equal(rules.wishes.limit.price, 150);
	assert_string_equal(rules.wishes.left[1].pad, "B");
	pass(PATIENCE);
	divert("p", "C", 200);
	assert_int_equal(rules.wishes.limit.price, 0);
}

TEST(a_wait_makes_only_so_many_diversions)
{
	begin(PERCH_ARRIVAL);
	for (int i = 0; i < DIVERSIONS_MAX; i++) {
		pass(PATIENCE);
		divert("p", i % 2 == 0 ? "B" : "A", 0);
	}
	pass(PATIENCE);
	assert_false(begins_search());
}

TEST(a_go_around_that_gets_no_window_is_no_diversion)
{
	begin(PERCH_ARRIVAL);
	apply(send_move("p", "B"), 0);
	assert_string_equal(poll_ledger(), "");
	assert_false(rules.has_diverted);
	assert_true(should_ask());
}

TEST(a_rule_of_the_port_sends_a_landing_to_another_port)
{
	begin(PERCH_ARRIVAL);
	pass(PATIENCE);
	assert_true(wait_should_explain(&rules, now));
	wait_take_explanation(&rules, REFUSAL_PORT_RULE, now);
	assert_true(begins_search() && rules.wishes.must_leave_port);
}
