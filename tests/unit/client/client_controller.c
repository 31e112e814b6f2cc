/* tests/unit/client/client_controller.c -- the calls of perch/controller.h. */
/* test: short sanitized */
#include "unit/fixtures/client_fixture.h"

#include <perch/controller.h>

#include "contract/readiness/lease_book.h"

static struct lease leases[FAKE_NODES];
static time_ms skipped_ms;

__typeof__(clock_uptime) __real_clock_uptime, __wrap_clock_uptime;
__typeof__(perch_next) __real_perch_next, __wrap_perch_next;

time_ms __wrap_clock_uptime(void)
{
	return __real_clock_uptime() + skipped_ms;
}

/* The fake nodes run in this thread, so an unlimited wait must serve them. */
bool __wrap_perch_next(
	struct perch *client, struct perch_event *event, int64_t timeout_ms)
{
	if (timeout_ms >= 0)
		return __real_perch_next(client, event, timeout_ms);
	while (!fake_network_step(&net))
		;
	*event = net.event;
	return true;
}

static void setup(void)
{
	net_setup();
	net.network.max_faulty = 1;
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].lease = &leases[i];
	open_connected();
}

AROUND_EACH(setup, net_teardown);

static void beat(struct perch_tenure *tenure, const char *holders)
{
	for (size_t i = 0; i < FAKE_NODES; i++)
		leases[i] =
			(struct lease){.holder = (uint64_t)(holders[i] - '0'),
				.other_age = 7000 + i};
	assert_int_equal(
		perch_send_heartbeat(net.client, tenure, PERCH_PORT_READY),
		PERCH_OK);
}

TEST(a_quorum_grants_the_lease_for_12_seconds)
{
	struct perch_tenure tenure = {.port = "haneda"};

	assert_false(perch_has_lease(&tenure));
	beat(&tenure, "111");
	assert_int_equal(net.nodes[0].beat.claim, LEASE_ASKS);
	assert_true(perch_has_lease(&tenure));
	assert_int_equal(tenure.other_age_ms, 7000);

	beat(&tenure, "111");
	assert_int_equal(net.nodes[0].beat.claim, LEASE_SERVES);
	skipped_ms += 12000;
	assert_false(perch_has_lease(&tenure));
}

TEST(the_grants_of_a_minority_are_given_back)
{
	struct perch_tenure tenure = {.port = "haneda"};

	beat(&tenure, "103");
	assert_false(perch_has_lease(&tenure) || tenure.is_taken);
	assert_int_equal(net.nodes[0].beat.claim, LEASE_DECLINES);
	beat(&tenure, "133");
	assert_true(tenure.is_taken);
}

TEST(wrong_arguments_send_nothing)
{
	struct perch_tenure tenure = {.port = "haneda"}, unnamed = {0};
	struct perch_port_verdict verdict;

	assert_int_equal(
		perch_send_heartbeat(net.client, &tenure, PERCH_PORT_UNKNOWN),
		PERCH_ERR_CONFIG);
	assert_int_equal(
		perch_send_heartbeat(net.client, &unnamed, PERCH_PORT_READY),
		PERCH_ERR_LENGTH);
	assert_int_equal(perch_read_readiness(net.client, "", &verdict),
		PERCH_ERR_LENGTH);
	assert_int_equal(tenure.sequence + unnamed.sequence, 0);
}

/* Let all nodes report these states: of the destination, and the alternate. */
static void report(const char *states)
{
	static uint8_t body[READINESS_BYTES_MAX];
	struct readiness answer = {.ports_count = strlen(states)};

	for (size_t i = 0; i < answer.ports_count; i++)
		answer.ports[i] = (struct port_readiness){
			view_text("naha"), (uint64_t)(states[i] - '0')};
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].readiness = view_of(
			body, readiness_encode(body, sizeof(body), &answer));
}

static bool must_wait(const char *states)
{
	struct perch_port_verdict verdict;

	report(states);
	assert_int_equal(perch_read_destination(net.client,
				 &(struct perch_id){{1}}, 0, &verdict),
		PERCH_OK);
	return verdict.must_wait;
}

TEST(a_take_off_waits_unless_a_port_of_its_flight_is_ready)
{
	assert_true(must_wait("0") && must_wait("2") && must_wait("20"));
	assert_false(must_wait("1") || must_wait("01") || must_wait(""));
}

TEST(the_state_of_a_port_needs_answers)
{
	struct perch_port_verdict verdict;

	assert_int_equal(perch_read_readiness(net.client, "naha", &verdict),
		PERCH_ERR_TIMEOUT);
	report("4");
	assert_int_equal(
		perch_read_readiness(net.client, "naha", &verdict), PERCH_OK);
	assert_string_equal(perch_port_state_name(verdict.state), "clock");
	assert_true(verdict.must_wait);
}
