/* tests/unit/controller/other_half.c -- an evaluator cannot hide a flight's
 * other half from a controller that has a second evaluator. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "controller/io/other_half.h"

static unsigned queries, failovers;

__typeof__(perch_history) __wrap_perch_history;
__typeof__(perch_switch_evaluator) __wrap_perch_switch_evaluator;

enum perch_err __wrap_perch_history(struct perch *client,
	const struct perch_id *reservation, const struct perch_key *wallet,
	const char *port, uint64_t after, uint64_t *request)
{
	(void)client, (void)reservation, (void)wallet, (void)port, (void)after;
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
