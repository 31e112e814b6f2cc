/* tests/unit/controller/other_half.c -- an evaluator cannot hide a flight's
 * other half from a controller that has a second evaluator, and the search
 * reads few proofs. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "controller/io/other_half.h"

static unsigned queries, failovers, proofs, origins;
static uint64_t asked_after;

__typeof__(port_reader_request) __wrap_port_reader_request;
__typeof__(port_reader_on_answer) __wrap_port_reader_on_answer;
__typeof__(perch_history) __wrap_perch_history;
__typeof__(perch_switch_evaluator) __wrap_perch_switch_evaluator;

enum perch_err __wrap_perch_history(struct perch *client,
	const struct perch_id *reservation, const struct perch_key *wallet,
	const char *port, uint64_t after, uint64_t *request)
{
	(void)client, (void)reservation, (void)wallet, (void)port;
	asked_after = after;
	*request = ++queries;
	return PERCH_OK;
}

bool __wrap_perch_switch_evaluator(struct perch *client)
{
	(void)client;
	failovers++;
	return true;
}

static void on_origin(
	void *device, size_t pad, const struct perch_reservation *half)
{
	(void)device, (void)pad, (void)half;
	fail();
}

/* Search for the take-offs of two pads' landings, and always get this history.
 * Return the number of failovers: a second one would undo the first. */
static unsigned search_with(const struct perch_history *history, uint8_t flags)
{
	static const struct driver driver = {.origin = on_origin};
	static struct controller controller = {.driver = &driver};
	static struct core core;
	static struct core_reservation landing = {
		.ledger = {.has_pair = true,
			.pair = {{1}},
			.state = PERCH_CONFIRMED,
			.end = 60000},
	};
	static struct core_reservation landings[2];
	static struct other_halves halves;
	struct perch_event event = {
		.type = PERCH_EVENT_HISTORY, .history = history};

	memset(halves.searches, 0, sizeof(halves.searches));
	queries = failovers = 0;
	landing.ledger.flags = flags;
	landings[0] = landings[1] = landing;
	landings[1].pad = 1;
	core.reservations = landings;
	core.count = 2;

	for (int i = 0; i < 2 * (OTHER_HALF_TRIES + 1); i++) {
		core.now = i / 2 * CORE_RETRY_MS;
		other_halves_step(&halves, NULL, &core, &controller);
		while ((event.request = halves.request) != 0) {
			assert_in_range(queries, 1, 1000);
			other_halves_on_event(
				&halves, NULL, &event, &controller);
		}
	}
	return failovers;
}

static const struct perch_history empty;

TEST(an_empty_history_causes_a_failover)
{
	assert_int_equal(search_with(&empty, 0), 1);
}

TEST(an_endless_history_causes_a_failover)
{
	static const struct perch_history endless = {
		.more = true, .transitions_count = 1};

	assert_int_equal(search_with(&endless, 0), 1);
}

TEST(a_take_off_that_is_over_causes_none)
{
	assert_int_equal(search_with(&empty, PERCH_AIRBORNE), 0);
}

/* ---- how often a proof is read ---- */

static struct {
	struct core core;
	struct other_halves halves;
	unsigned evaluator;
	uint64_t sequence; /* the take-off's last entry at that evaluator */
	bool is_over;      /* its port's timetable no longer has the take-off */
} world;

void __wrap_port_reader_request(
	struct port_reader *reader, struct perch *client)
{
	(void)client;
	reader->request = ++proofs;
}

enum port_read_result __wrap_port_reader_on_answer(struct port_reader *reader,
	struct perch *client, const struct perch_event *event)
{
	(void)client, (void)event;
	reader->request = 0;
	reader->count = world.is_over ? 0 : 1;
	reader->list[0].id = world.core.reservations[0].ledger.pair;
	return PORT_READ_PROVED;
}

static void count_origin(
	void *device, size_t pad, const struct perch_reservation *half)
{
	(void)device, (void)pad, (void)half;
	origins++;
}

static void run(int64_t how_long)
{
	static const struct driver driver = {.origin = count_origin};
	static struct controller controller = {.driver = &driver};
	static struct perch_history history;
	struct other_halves *halves = &world.halves;

	for (int64_t time = 0; time < how_long; time += 100) {
		struct perch_event event = {.type = PERCH_EVENT_HISTORY,
			.evaluator = world.evaluator,
			.history = &history};

		other_halves_step(halves, NULL, &world.core, &controller);
		history.transitions_count = asked_after < world.sequence;
		history.transitions[0].sequence = world.sequence;
		event.request = halves->request;
		other_halves_on_event(halves, NULL, &event, &controller);

		event.type = PERCH_EVENT_PROOF;
		event.request = halves->reader.request;
		other_halves_on_event(halves, NULL, &event, &controller);
		world.core.now += 100;
	}
}

static void await_landing(bool is_take_off_over)
{
	static struct core_reservation landing = {
		.ledger = {.has_pair = true,
			.pair = {{1}},
			.state = PERCH_CONFIRMED,
			.end = 2 * OTHER_HALF_AHEAD_MS},
	};

	memset(&world, 0, sizeof(world));
	queries = failovers = proofs = origins = 0;
	landing.ledger.flags = is_take_off_over ? PERCH_AIRBORNE : 0;
	world.core.reservations = &landing;
	world.core.count = 1;
	world.core.now = OTHER_HALF_AHEAD_MS;
	world.sequence = 700;
	world.is_over = is_take_off_over;
}

TEST(without_news_a_proof_is_read_every_five_minutes)
{
	for (int is_over = 0; is_over <= 1; is_over++) {
		await_landing(is_over);
		run(OTHER_HALF_PROVE_MS);
		assert_int_equal(proofs, 1);
		assert_int_equal(queries,
			1 + OTHER_HALF_PROVE_MS / OTHER_HALF_REFRESH_MS);

		run(OTHER_HALF_REFRESH_MS);
		assert_int_equal(proofs, 2);
		assert_int_equal(origins, is_over ? 0 : 2);
		assert_int_equal(failovers, 0);
	}
}

TEST(news_in_the_history_cause_one_proof)
{
	for (int is_over = 0; is_over <= 1; is_over++) {
		await_landing(is_over);
		run(60000);
		world.sequence++;
		run(OTHER_HALF_REFRESH_MS);
		assert_int_equal(proofs, 2);
		run(60000);
		assert_int_equal(proofs, 2);
	}
}

/* The port's own read has failed over to an evaluator with lower numbers. */
TEST(another_evaluator_is_asked_for_its_whole_history)
{
	await_landing(false);
	run(60000);
	world.evaluator = 1;
	world.sequence = 30;
	run(2 * OTHER_HALF_REFRESH_MS);
	assert_int_equal(origins, 2);
	run(60000);
	assert_int_equal(proofs, 2);
}
