/* tests/unit/consensus/raft/raft_chaos.c -- thousands of random steps with
 * faults, then a calm phase.
 *
 * The faults test safety: messages are lost, duplicated and reordered, disks
 * lag, nodes crash and lose what was not durable, clocks jump, members change,
 * and old blocks are dropped. The calm phase tests liveness: soon there is a
 * leader, and all logs are equal. The seed alone determines a run.
 */
/* test: ci */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "support/net/net.h"

enum { MOVES = 5000 };

/* number of runs per test; the program's first argument changes it */
static uint64_t seeds = 120;

struct chaos {
	struct net net;
	/* how many of 1,000 steps crash or restart a node; 0: connections are
	 * not cut, either */
	unsigned calm;
	uint64_t reads;
};

static size_t pick(struct net *net)
{
	return (size_t)random_below(&net->random, net->node_count);
}

static bool chance(struct net *net, unsigned permille)
{
	return random_chance(&net->random, permille);
}

static void move_message(struct net *net)
{
	if (net->message_count == 0)
		return;
	/* Pick one of the four oldest messages, or sometimes any message. */
	uint64_t span = chance(net, 900) && net->message_count > 4
				? 4
				: net->message_count;
	size_t at = (size_t)random_below(&net->random, span);
	size_t from = net->messages[at].from, to = net->messages[at].to;
	if (chance(net, 50))
		net_drop(net, from, to);
	else
		net_deliver_at(net, at, chance(net, 50));
}

static void move_node(struct net *net)
{
	size_t at = pick(net);
	struct net_node *node = &net->nodes[at];
	if (!node->up) {
		net_start(net, at);
		return;
	}
	net_crash(net, at,
		(size_t)random_below(&net->random, node->save_count + 1));
}

static void move_members(struct net *net)
{
	size_t leader = net_leader(net);
	if (leader == net->node_count)
		return;
	size_t who = pick(net);
	uint8_t role = (uint8_t)random_below(&net->random, 3);
	size_t voters = 0;
	struct engine_status status;
	engine_raft.status(net->nodes[leader].engine, &status);
	for (size_t i = 0; i < status.member_count; i++)
		voters += status.members[i].role == MEMBER_VOTER;
	if (role != MEMBER_VOTER && voters <= 2)
		return;
	net_propose_change(net, leader, who, role);
}

static void move_state(struct net *net)
{
	size_t at = pick(net);
	struct net_node *node = &net->nodes[at];
	if (!node->up)
		return;
	uint64_t final = node->final;
	if (chance(net, 300) && final > node->chain.base &&
		final <= net_log_tip(&node->disk) &&
		node->disk.base == node->chain.base)
		net_compact(net, at, final);
	else
		(void)net_fetch(net, at);
}

static void move(struct chaos *chaos)
{
	struct net *net = &chaos->net;
	uint64_t dice = random_below(&net->random, 1000);
	size_t at = pick(net);
	struct net_node *node = &net->nodes[at];

	if (dice < 600) {
		move_message(net);
	} else if (dice < 750) {
		if (node->up && node->save_count > 0)
			net_saved(net, at,
				1 + (size_t)random_below(
					    &net->random, node->save_count));
	} else if (dice < 850) {
		(void)net_propose(net, at);
	} else if (dice < 900) {
		net->now += (time_ms)random_below(
			&net->random, (uint64_t)net->heartbeat_ms);
		if (node->timer_at != INT64_MAX &&
			(chance(net, 30) ||
				node->timer_at <= net->now + node->skew))
			net_timer(net, at);
	} else if (dice < 930) {
		/* Reads are rare, because each one makes all voters answer. */
		if (node->up && chance(net, 100))
			net_read(net, at, ++chaos->reads);
	} else if (dice < 930 + chaos->calm) {
		move_node(net);
	} else if (dice < 960) {
		move_state(net);
	} else if (dice < 964) {
		move_members(net);
	} else if (dice < 968) {
		if (node->up)
			net_transfer(net, at);
	} else if (dice < 976 && chaos->calm > 0) {
		net_cut(net, at, chance(net, 400));
	}
}

static void fetch_all(struct net *net)
{
	for (size_t i = 0; i < net->node_count; i++)
		(void)net_fetch(net, i);
}

/* End all faults, and check that soon there is one leader and one log. */
static void calm_down(struct chaos *chaos)
{
	struct net *net = &chaos->net;

	for (size_t i = 0; i < net->node_count; i++) {
		net_cut(net, i, false);
		net->nodes[i].skew = 0;
		net->nodes[i].timer_at = INT64_MAX;
		if (net->nodes[i].up)
			net_crash(net, i, net->nodes[i].save_count);
	}

	net->message_count = 0;
	net->saves_at_once = true;
	net_start_all(net);
	for (int i = 0; i < 60; i++) {
		net_run(net, net->election_ms / 2);
		fetch_all(net);
	}

	size_t leader = net_leader(net);
	assert_true(leader < net->node_count);
	assert_true(net_propose(net, leader));
	net_run(net, net->election_ms);
	const struct net_log *log = &net->nodes[leader].chain;
	assert_int_equal(net->nodes[leader].final, (long)net_log_tip(log));

	struct engine_status status;
	engine_raft.status(net->nodes[leader].engine, &status);
	for (size_t i = 0; i < status.member_count; i++) {
		size_t at = net_find(net, &status.members[i].key);
		const struct raft *r = net->nodes[at].engine;
		if (engine_find_member(r->members.list, r->members.count,
			    &net->nodes[leader].engine->self) == NULL)
			continue; /* node was offline when the leader joined */
		assert_int_equal(
			net->nodes[at].final, (long)net->nodes[leader].final);
	}
}

/* True if one of many runs detects this deliberate fault. */
static bool finds_fault(enum net_bug fault)
{
	for (uint64_t seed = 1; seed <= 2000; seed++) {
		struct chaos *chaos = calloc(1, sizeof(*chaos));
		struct net *net = &chaos->net;

		assert_non_null(chaos);
		net_init(net, 3, 0, 0);
		random_seed(&net->random, seed);
		net->draws_random = true;
		net->saves_at_once = fault != NET_DISK_LIES;
		net->bug = fault;
		net->only_global = true;
		chaos->calm = 10;

		net_start_all(net);
		for (int i = 0; i < MOVES && net->violation == NULL; i++)
			move(chaos);

		const char *violation = net->violation;
		net_free(net);
		free(chaos);
		if (violation != NULL) {
			print_message("fault %d, seed %lu: %s\n", (int)fault,
				seed, violation);
			return true;
		}
	}
	return false;
}

/* The test unit_raft_exhaustive detects the other deliberate faults. */
TEST(planted_faults_are_found)
{
	assert_true(finds_fault(NET_DISK_LIES));
	assert_true(finds_fault(NET_RECORD_LOST));
	assert_true(finds_fault(NET_VOTES_TWICE));
}

static uint64_t run(
	uint64_t seed, size_t voters, size_t learners, size_t others)
{
	struct chaos *chaos = calloc(1, sizeof(*chaos));
	struct net *net = &chaos->net;

	assert_non_null(chaos);
	net_init(net, voters, learners, others);
	random_seed(&net->random, seed);
	net->draws_random = true;
	net->certificates = NET_SIGNED;
	chaos->calm = (unsigned)(seed % 3) * 5;
	net->saves_at_once = seed % 4 == 3;
	net->is_distant = seed % 5 < 2;

	net_start_all(net);
	for (int i = 0; i < MOVES && net->violation == NULL; i++)
		move(chaos);
	if (net->violation == NULL)
		calm_down(chaos);

	if (net->violation != NULL)
		print_message("seed %lu: %s\n", seed, net->violation);
	assert_null(net->violation);

	uint64_t final = net_log_tip(&net->final);
	net_free(net);
	free(chaos);
	return final;
}

static void runs(uint64_t first, size_t voters, size_t learners, size_t others)
{
	uint64_t final = 0;
	for (uint64_t seed = first; seed < first + seeds; seed++)
		final += run(seed, voters, learners, others);
	print_message("%lu runs of %d moves: %lu final blocks\n", seeds, MOVES,
		final);
	/* A run in which nothing becomes final tests nothing. */
	assert_true(final > seeds * 20);
}

TEST(one_voter)
{
	runs(1000000, 1, 0, 0);
}

TEST(three_voters)
{
	runs(2000000, 3, 0, 0);
}

TEST(five_voters)
{
	runs(3000000, 5, 0, 0);
}

TEST(members_come_and_go)
{
	runs(4000000, 3, 1, 2);
}

int main(int argc, char **argv)
{
	if (argc > 1)
		seeds = strtoul(argv[1], NULL, 10);
	return unit_run_tests();
}
