/* tests/unit/client/client_failover.c -- a client with two evaluators. */
/* test: short sanitized arm64 seconds=10 */
#include "unit/fixtures/client_fixture.h"

#include "client/host.h"

static struct fake spare;
static struct perch_node both[2];
static time_ms skipped_ms;

__typeof__(clock_monotonic) __real_clock_monotonic, __wrap_clock_monotonic;

time_ms __wrap_clock_monotonic(void)
{
	return __real_clock_monotonic() + skipped_ms;
}

static void start(void)
{
	net_setup();
	fake_start(&spare, &net.chain, 10);
	both[0] = both[1] = net.config_evaluator;
	memcpy(&both[1].key, &spare.pair.key, sizeof(both[1].key));
	memcpy(both[1].request, spare.request_at, sizeof(spare.request_at));
	net.config.evaluator = both;
	net.config.evaluator_count = 2;
}

static void stop(void)
{
	fake_stop(&spare);
	net_teardown();
}

static void connect_first(void)
{
	struct perch_node_info info;

	fake_network_open(&net);
	assert_true(fake_network_until_link(
		&net, PERCH_EVALUATOR, PERCH_UP, &info));
}

static const struct perch_event *finish(uint64_t request)
{
	do
		fake_step(&spare, 0);
	while (!fake_network_step(&net) || net.event.request != request);
	return &net.event;
}

static const struct perch_event *query(void)
{
	uint64_t request;

	assert_int_equal(
		perch_history(net.client, NULL, NULL, "haneda", 0, &request),
		PERCH_OK);
	return finish(request);
}

/* The evaluator answers, and the next query goes to it alone. */
static void assert_served_by(unsigned evaluator)
{
	struct fake *other = evaluator == 0 ? &spare : &net.evaluator;

	for (int i = 0; i < 2; i++) {
		other->request_counts[MESSAGE_HISTORY_QUERY] = 0;
		assert_int_equal(query()->type, PERCH_EVENT_HISTORY);
		assert_int_equal(net.event.evaluator, evaluator);
	}
	assert_int_equal(other->request_counts[MESSAGE_HISTORY_QUERY], 0);
}

TEST(the_spare_is_idle_until_a_switch)
{
	struct perch_node_info info;

	start();
	connect_first();
	assert_served_by(0);
	assert_true(perch_evaluator_at(net.client, 1, &info));
	assert_int_equal(info.link, PERCH_IDLE);

	assert_true(perch_switch_evaluator(net.client));
	assert_served_by(1);
	assert_true(perch_switch_evaluator(net.client));
	assert_served_by(0);
	stop();
}

TEST(dead_from_the_start)
{
	start();
	snprintf(both[0].request, sizeof(both[0].request), "tcp://127.0.0.1:1");
	fake_network_open(&net);
	assert_served_by(1);

	spare.refusal = "not_found";
	assert_int_equal(query()->err, PERCH_ERR_NOT_FOUND);
	stop();
}

TEST(frozen)
{
	start();
	connect_first();
	net.evaluator.mute = true;
	assert_served_by(1);
	stop();
}

TEST(garbage)
{
	start();
	connect_first();
	net.evaluator.lie = FAKE_GARBAGE;
	assert_served_by(1);
	stop();
}

TEST(any_refusal)
{
	static const char *const codes[] = {
		"root", "busy", "behind", "not_found", "role"};

	start();
	connect_first();
	for (unsigned i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
		net.evaluator.refusal = i % 2 == 0 ? codes[i] : NULL;
		spare.refusal = i % 2 == 0 ? NULL : codes[i];
		assert_served_by(1 - i % 2);
	}
	stop();
}

TEST(the_best_refusal_is_reported)
{
	start();
	connect_first();
	net.evaluator.refusal = "not_found";
	spare.refusal = "behind";
	assert_int_equal(query()->err, PERCH_ERR_NOT_FOUND);

	net.evaluator.refusal = "root";
	spare.refusal = "not_found";
	assert_int_equal(query()->err, PERCH_ERR_NOT_FOUND);
	stop();
}

TEST(the_one_that_lags_least)
{
	uint64_t request;

	start();
	for (int i = 0; i < 9; i++)
		fake_chain_add(&net.chain, (struct view){0});
	connect_first();
	assert_int_equal(perch_ask_head(net.client, false, &request), PERCH_OK);
	assert_int_equal(finish(request)->head->final_height, 9);

	time_ms until = clock_monotonic() + 20000;
	do {
		assert_true(clock_monotonic() < until);
		net.evaluator.lag = 8;
		spare.lag = 4;
	} while (query()->evaluator == 0);
	assert_served_by(1);
	stop();
}

/* A controller asks for no head: its leases name the final height. */
TEST(an_evaluator_that_lacks_a_noted_height_is_left)
{
	start();
	for (int i = 0; i < 9; i++)
		fake_chain_add(&net.chain, (struct view){0});
	connect_first();
	net.evaluator.lag = 8;
	skipped_ms += 1000;
	assert_served_by(0);

	perch_note_height(net.client, 9);
	perch_note_height(net.client, 1); /* a late lease lowers nothing */
	skipped_ms += 1000;
	assert_served_by(1);
	stop();
}

TEST(a_probe_of_all_fails_only_with_the_last_evaluator)
{
	uint64_t request;

	start();
	connect_first();
	net.evaluator.refusal = "root";
	assert_int_equal(
		perch_probe_evaluators(net.client, &request), PERCH_OK);
	assert_int_equal(finish(request)->type, PERCH_EVENT_HISTORY);
	assert_int_equal(net.event.evaluator, 1);

	spare.refusal = "root";
	assert_int_equal(
		perch_probe_evaluators(net.client, &request), PERCH_OK);
	assert_int_equal(finish(request)->err, PERCH_ERR_ROOT);
	stop();
}

TEST(a_probe_does_not_fail_over)
{
	uint64_t request;

	start();
	connect_first();
	spare.refusal = "root";
	assert_int_equal(
		perch_probe_evaluator(net.client, 1, &request), PERCH_OK);
	assert_int_equal(finish(request)->err, PERCH_ERR_ROOT);
	assert_int_equal(net.event.evaluator, 1);
	stop();
}

#define DIGITS "0123456789abcdef0123456789abcdef"
#define ONE DIGITS DIGITS "@tcp://a:1"
#define FOUR ONE "," ONE "," ONE ", " ONE

TEST(a_list_in_the_settings)
{
	struct perch_node list[PERCH_EVALUATORS_MAX];
	size_t count;

	assert_null(perch_evaluators_parse(list, &count, FOUR "," FOUR "2"));
	assert_int_equal(count, 8);
	assert_string_equal(list[6].request, "tcp://a:1");
	assert_string_equal(list[7].request, "tcp://a:12");
	assert_non_null(perch_evaluators_parse(list, &count, ONE ","));
	assert_non_null(perch_evaluators_parse(list, &count, "," ONE));
	assert_non_null(
		perch_evaluators_parse(list, &count, FOUR "," FOUR "," ONE));
}
