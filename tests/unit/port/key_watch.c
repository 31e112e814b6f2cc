/* tests/unit/port/key_watch.c -- only the ledger decides whether the
 * controller's key may clear, whatever the evaluator says. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "contract/refusal.h"
#include "contract/state.h"
#include "port/io/key_watch.h"

enum { QUERY = 1, PROBE, OTHER, ROUND_MS = 5000, HOUR_MS = 3600000 };

static const struct perch_key PORT = {{1}}, DEVICE = {{2}};
static struct key_watch watch;

static struct key_scene {
	int64_t now;
	struct perch_party_info info; /* the evaluator's answer */
	bool is_unanswered;
	unsigned code; /* the ledger's answer to a probe */
	size_t queries, probes;
} scene;

#define WRAP(type, name, ...)                                                  \
	type __wrap_##name(__VA_ARGS__);                                       \
	type __wrap_##name(__VA_ARGS__)

WRAP(enum perch_err, perch_ask_party, struct perch *client,
	const struct perch_key *key, uint64_t *request)
{
	scene.queries++;
	*request = QUERY;
	return PERCH_OK;
}

WRAP(enum perch_err, perch_submit, struct perch *client, struct perch_tx *tx,
	enum perch_status wait, uint64_t *request)
{
	scene.probes++;
	*request = PROBE;
	return PERCH_OK;
}

static void set_up(void)
{
	scene = (struct key_scene){
		.now = HOUR_MS,
		.info = {.has_party = true,
			.party = PORT,
			.keys_count = 1,
			.keys = {{DEVICE, DEVICE_CONTROL}}},
		.code = REFUSAL_MEASURED,
	};
	watch = (struct key_watch){.self = DEVICE};
	key_watch_on_port(&watch, &(struct perch_port){.controller = PORT});
}
AROUND_EACH(set_up, NULL);

static bool receive(struct perch_event event)
{
	return key_watch_on_event(&watch, NULL, &event, "haneda", scene.now);
}

static bool receive_receipt(uint64_t request, unsigned code)
{
	const struct perch_tx_status status = {.status = PERCH_FINAL,
		.has_receipt = true,
		.op_count = 1,
		.ops = {{.code = code}}};

	return receive((struct perch_event){.type = PERCH_EVENT_TX_STATUS,
		.request = request,
		.tx_status = &status});
}

static void run_for(int64_t ms)
{
	for (int64_t end = scene.now + ms; scene.now < end;
		scene.now += ROUND_MS) {
		key_watch_step(&watch, NULL, scene.now);
		if (watch.query != 0)
			assert_true(receive((struct perch_event){
				.type = scene.is_unanswered ? PERCH_EVENT_FAILED
							    : PERCH_EVENT_PARTY,
				.request = QUERY,
				.party = &scene.info}));
		if (watch.probe != 0)
			assert_true(receive_receipt(PROBE, scene.code));
	}
}

TEST(the_ports_own_key_needs_no_query)
{
	key_watch_on_port(&watch, &(struct perch_port){.controller = DEVICE});
	run_for(HOUR_MS);
	assert_int_equal(scene.queries, 0);
}

TEST(a_valid_device_needs_no_probe)
{
	run_for(HOUR_MS);
	assert_int_equal(watch.verdict, KEY_IN_ORDER);
	assert_int_equal(scene.probes, 0);
}

TEST(a_slander_costs_a_transaction_a_minute_and_changes_nothing)
{
	scene.info.keys[0].role = DEVICE_REMOVED;
	run_for(HOUR_MS);
	assert_int_equal(watch.verdict, KEY_IN_ORDER);
	assert_in_range(scene.probes, 50, 65);
}

TEST(a_refusal_shows_a_fault_that_the_evaluator_hides)
{
	scene.code = REFUSAL_DEVICE_ROLE;
	assert_false(receive_receipt(OTHER, REFUSAL_DEVICE_ROLE));
	run_for(ROUND_MS);
	assert_int_equal(watch.verdict, KEY_MANAGES);
}

TEST(a_grant_shows_a_fix_that_the_evaluator_hides)
{
	scene.info.keys[0].role = DEVICE_MANAGE;
	scene.code = REFUSAL_DEVICE_ROLE;
	run_for(HOUR_MS);
	assert_int_equal(watch.verdict, KEY_MANAGES);
	assert_int_equal(scene.probes, 1);

	scene.code = REFUSAL_MEASURED;
	receive_receipt(OTHER, REFUSAL_GRANTED);
	run_for(ROUND_MS);
	assert_int_equal(watch.verdict, KEY_IN_ORDER);
}

TEST(another_ports_device_is_foreign)
{
	scene.info.party = (struct perch_key){{3}};
	scene.code = REFUSAL_NOT_CONTROLLER;
	run_for(ROUND_MS);
	assert_int_equal(watch.verdict, KEY_FOREIGN);
}

TEST(a_silent_evaluator_does_not_hide_a_wrong_key)
{
	scene.is_unanswered = true;
	scene.code = REFUSAL_ROLE;
	run_for(ROUND_MS);
	assert_int_equal(watch.verdict, KEY_FOREIGN);
}

TEST(the_end_of_a_device_is_announced_each_hour_of_its_last_day)
{
	size_t warnings = 0;

	scene.info.keys[0].until = scene.now + 30 * HOUR_MS;
	while (scene.now < scene.info.keys[0].until) {
		run_for(ROUND_MS);
		warnings += key_watch_must_warn(&watch, scene.now);
	}
	assert_int_equal(warnings, 24);

	scene.code = REFUSAL_ROLE;
	run_for(ROUND_MS);
	assert_int_equal(watch.verdict, KEY_ENDED);
}
