/* tests/unit/observer/observer_report.c -- the observer's requests for the
 * status of nodes, and for evidence of double signing. The test replaces
 * libperch, and decides in which order the answers come. */
/* test: short */
#include "unit/unit.h"

#include <string.h>

#include "client/host.h"
#include "observer/observer.h"

enum { NODES = 2, EVENTS_MAX = 8 };

static struct {
	struct perch_network network;
	struct observer observer;
	struct perch_node_status status[NODES];
	struct perch_evidence evidence[EVENTS_MAX];
	size_t event_count;
	/* events that perch_next will return, the last one first */
	struct perch_event events[EVENTS_MAX];
	uint64_t requests;
	uint64_t round; /* the round of each double signing */
	/* nodes, one bit each */
	uint64_t unreached; /* do not answer this machine */
	uint64_t resolving; /* answer when their names are found, after 5 s */
	int64_t timeout_ms;
	struct perch_peers peers; /* the answer of each node */
} scene;

/* ---- functions that replace those of libperch ---- */

const struct perch_network *perch_network_of(const struct perch *client)
{
	(void)client;
	return &scene.network;
}

bool perch_node_at(
	const struct perch *client, int index, struct perch_node_info *out)
{
	(void)client;
	(void)index;
	memset(out, 0, sizeof(*out));
	return true;
}

bool perch_is_reached(const struct perch *client)
{
	(void)client;
	return false;
}

bool perch_has_honest(const struct perch *client, uint64_t nodes)
{
	(void)client;
	return nodes != 0;
}

bool perch_is_resolving(const struct perch *client, size_t node)
{
	(void)client;
	return (scene.resolving >> node & 1) != 0;
}

void perch_set_timeout(struct perch *client, int64_t timeout_ms)
{
	(void)client;
	scene.timeout_ms = timeout_ms;
}

bool perch_next(
	struct perch *client, struct perch_event *event, int64_t timeout_ms)
{
	(void)client;
	(void)timeout_ms;
	/* Without an event, the observer would wait for ever. */
	assert_true(scene.event_count > 0);
	*event = scene.events[--scene.event_count];
	return true;
}

/* Add an event that perch_next will return before all others. */
static struct perch_event *add_event(enum perch_event_type type, size_t node)
{
	struct perch_event *event = &scene.events[scene.event_count++];

	assert_true(scene.event_count <= EVENTS_MAX);
	*event = (struct perch_event){.type = type, .node = (int)node};
	return event;
}

enum perch_err perch_poll_status(
	struct perch *client, size_t node, uint64_t *request)
{
	uint64_t silent = scene.unreached |
			  (scene.timeout_ms < 5000 ? scene.resolving : 0);
	struct perch_event *event =
		add_event((silent >> node & 1) != 0 ? PERCH_EVENT_FAILED
						    : PERCH_EVENT_STATUS,
			node);

	(void)client;
	event->status = &scene.status[node];
	event->request = *request = ++scene.requests;
	return PERCH_OK;
}

enum perch_err perch_ask_status(
	struct perch *client, size_t node, uint64_t *request)
{
	return perch_poll_status(client, node, request);
}

enum perch_err perch_ask_evidence(
	struct perch *client, size_t node, unsigned skip, uint64_t *request)
{
	struct perch_event *event = add_event(PERCH_EVENT_EVIDENCE, node);
	struct perch_evidence *evidence =
		&scene.evidence[scene.requests % EVENTS_MAX];
	size_t total = scene.status[node].chains[0].numbers[0].value;

	(void)client;
	*evidence = (struct perch_evidence){.total = total};
	for (size_t i = skip; i < total; i++)
		evidence->items[evidence->count++] =
			(struct perch_double_signing){
				.height = 1 + i, .round = scene.round};
	event->evidence = evidence;
	event->request = *request = ++scene.requests;
	return PERCH_OK;
}

enum perch_err perch_follow(
	struct perch *client, uint64_t from, const struct perch_hash *parent)
{
	(void)client;
	(void)from;
	(void)parent;
	return PERCH_OK;
}

void perch_unfollow(struct perch *client)
{
	(void)client;
}

enum perch_err perch_subscribe(
	struct perch *client, size_t node, unsigned topics)
{
	(void)client;
	(void)node;
	(void)topics;
	return PERCH_OK;
}

enum perch_err perch_ask_peers_of(
	struct perch *client, size_t node, uint64_t *request)
{
	struct perch_event *event = add_event(PERCH_EVENT_PEERS, node);

	(void)client;
	event->peers = &scene.peers;
	event->request = *request = ++scene.requests;
	return PERCH_OK;
}

/* The test calls no function that needs these. */

enum perch_err perch_open(
	struct perch **out, const struct perch_config *config, char *why)
{
	(void)out;
	(void)config;
	(void)why;
	fail();
	return PERCH_ERR_CONFIG;
}

int perch_node_named(const struct perch_network *network, const char *name)
{
	(void)network;
	(void)name;
	fail();
	return -1;
}

void perch_close(struct perch **client)
{
	(void)client;
	fail();
}

void perch_prefer(struct perch *client, size_t index)
{
	(void)client;
	(void)index;
	fail();
}

enum perch_err perch_ask_state(struct perch *client, uint64_t height,
	uint64_t offset, uint64_t *request)
{
	(void)client;
	(void)height;
	(void)offset;
	(void)request;
	fail();
	return PERCH_ERR_CONFIG;
}

enum perch_err perch_ask_state_of(struct perch *client, size_t node,
	uint64_t height, uint64_t offset, uint64_t *request)
{
	(void)node;
	return perch_ask_state(client, height, offset, request);
}

enum perch_err perch_ask_certificate(
	struct perch *client, uint64_t height, uint64_t *request)
{
	(void)client;
	(void)height;
	(void)request;
	fail();
	return PERCH_ERR_CONFIG;
}

/* ---- tests ---- */

/* Set how many cases of double signing a node reports. */
static void set_cases(size_t node, uint64_t count)
{
	scene.status[node].chains_count = 1;
	scene.status[node].chains[0].numbers_count = 1;
	scene.status[node].chains[0].numbers[0] =
		(struct perch_number){.name = "evidence", .value = count};
}

static void setup(void)
{
	memset(&scene, 0, sizeof(scene));
	scene.round = 1;
	scene.network.settled = true;
	scene.network.node_count = NODES;
	for (size_t i = 0; i < NODES; i++) {
		scene.network.nodes[i].key.bytes[0] = (uint8_t)(1 + i);
		set_cases(i, 0);
		scene.status[i].has_leader = true;
	}
	model_set_members(&scene.observer.monitor.model, &scene.network);
}

AROUND_EACH(setup, NULL);

/* --status waits for the status of every node, even if it must also request
 * evidence from the first one. */
TEST(status_of_all)
{
	for (size_t i = 0; i < NODES; i++)
		set_cases(i, 1);
	assert_int_equal(report_status(&scene.observer, false), 1);
	for (size_t i = 0; i < NODES; i++)
		assert_int_equal(scene.observer.monitor.model.nodes[i].liveness,
			LIVENESS_UP);
	assert_int_equal(scene.observer.monitor.model.alarms, 1);
}

/* The name server answers late. --status waits for it. */
TEST(status_by_slow_names)
{
	for (uint64_t slow = 1; slow < 1 << NODES; slow++) {
		setup();
		scene.resolving = slow;
		assert_int_equal(report_status(&scene.observer, false), 0);
		for (size_t i = 0; i < NODES; i++)
			assert_int_equal(
				scene.observer.monitor.model.nodes[i].liveness,
				LIVENESS_UP);
	}
}

static void take_answers(void)
{
	struct perch_event event;

	while (scene.event_count > 0 && perch_next(NULL, &event, 0))
		monitor_event(&scene.observer.monitor, &event);
}

/* This machine does not reach a voter. Its vote counts if the other one is
 * connected to it. */
static void check_hidden_voter(unsigned peers, size_t votes)
{
	struct perch_network *network = &scene.network;

	setup();
	network->signer_count = network->signers_needed = NODES;
	scene.peers.peers_count = NODES;
	for (size_t i = 0; i < NODES; i++) {
		network->signers[i] = network->nodes[i].key;
		network->weights[i] = 1;
		scene.peers.peers[i].key = network->nodes[i].key;
		scene.peers.peers[i].up = true;
	}
	scene.unreached = 2;
	scene.status[0].peers = peers;
	assert_int_equal(
		report_status(&scene.observer, false), votes == NODES ? 0 : 1);
	assert_int_equal(monitor_quorum(&scene.observer.monitor).up, votes);
}

TEST(a_hidden_voter)
{
	check_hidden_voter(0, 0);
	check_hidden_voter(1, NODES);
	/* New members have new indices: the lists are asked for again. */
	struct perch_event event = {.type = PERCH_EVENT_MEMBERS};
	monitor_event(&scene.observer.monitor, &event);
	take_answers();
	assert_int_equal(monitor_quorum(&scene.observer.monitor).up, NODES);
}

static void publish_status(size_t node)
{
	struct perch_event event = {
		.type = PERCH_EVENT_HINT_STATUS,
		.node = (int)node,
		.status = &scene.status[node],
	};

	monitor_event(&scene.observer.monitor, &event);
}

/* A node reports one case of double signing twice before its evidence arrives.
 * That raises one alarm, and the next case raises another one. */
TEST(each_case)
{
	set_cases(0, 1);
	publish_status(0);
	publish_status(0);
	take_answers();
	assert_int_equal(scene.observer.monitor.model.alarms, 1);
	set_cases(0, 2);
	publish_status(0);
	take_answers();
	assert_int_equal(scene.observer.monitor.model.alarms, 2);
	assert_true(monitor_distrusts_ledger(&scene.observer.monitor, 0));
	assert_false(monitor_distrusts_ledger(&scene.observer.monitor, 1));
}

/* Let a node report signatures of round 0, by one of four voters.
 * Return the number of alarms so far. */
static unsigned accuse(size_t node, uint64_t count, unsigned max_faulty)
{
	struct perch_network *network = &scene.network;

	scene.round = 0;
	network->max_faulty = max_faulty;
	network->signer_count = 4; /* the last one is accused */
	network->signers[2].bytes[0] = 3;
	for (size_t i = 0; i < NODES; i++)
		network->signers[i] = network->nodes[i].key;
	set_cases(node, count);
	publish_status(node);
	take_answers();
	return scene.observer.monitor.model.alarms;
}

/* The liar has kept signatures from before that voter's new disk. */
TEST(a_liar_alone_convicts_nobody)
{
	assert_int_equal(accuse(0, 1, 1), 0);
	assert_int_equal(accuse(0, 2, 1), 0);
	assert_int_equal(accuse(1, 1, 1), 1);
}

TEST(one_voter_convicts_if_none_may_lie)
{
	assert_int_equal(accuse(0, 1, 0), 1);
}

static void set_final_height(size_t node, uint64_t height)
{
	scene.status[node].chains[0].height = height;
	scene.status[node].chains[0].final_height = height;
}

/* A node that has stopped at the same block as the monitor does not make its
 * state current. */
TEST(stale_until_no_node_has_more)
{
	struct model *model = &scene.observer.monitor.model;

	model->height = 5;
	model->is_stale = true;
	set_final_height(0, 9);
	set_final_height(1, 5);
	publish_status(0);
	publish_status(1);
	assert_true(model->is_stale);
	set_final_height(0, 5); /* the network was quiet all the time */
	publish_status(0);
	assert_false(model->is_stale);
}
