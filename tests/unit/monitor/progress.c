/* tests/unit/monitor/progress.c -- verdicts on four voters, of which one may
 * lie. */
/* test: short */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "ledger/block.h"
#include "contract/rule_changes.h"
#include "monitor/progress.h"

enum { A, B, C, D, NODES };

static struct model model;
static struct perch_network network;
static char text[PROGRESS_TEXT_SIZE];
static int64_t now;

/* Let a second pass, in which each node reports its final height. */
static void report(uint64_t a, uint64_t b, uint64_t c, uint64_t d)
{
	const uint64_t heights[NODES] = {a, b, c, d};

	now += 1000;
	for (size_t i = 0; i < NODES; i++) {
		struct observed_chain *chain = model.nodes[i].chains;

		chain->height = chain->final_height = heights[i];
		progress_update(&model, &network, i, now);
	}
}

static void stay(uint64_t a, uint64_t b, uint64_t c, uint64_t d)
{
	for (int i = 0; i < 7; i++)
		report(a, b, c, d);
}

static void set(size_t node, const char *name, uint64_t value)
{
	struct observed_chain *chain = model.nodes[node].chains;
	struct perch_number *number = &chain->numbers[chain->number_count++];

	snprintf(number->name, sizeof(number->name), "%s", name);
	number->value = value;
}

static bool may_stop(size_t node)
{
	return progress_may_stop(&model, text, &network, node, false);
}

static void setup(void)
{
	memset(&model, 0, sizeof(model));
	network = (struct perch_network){.settled = true,
		.max_faulty = 1,
		.node_count = NODES,
		.signer_count = NODES,
		.signers_needed = 3};
	for (size_t i = 0; i < NODES; i++) {
		network.nodes[i].name[0] = (char)('a' + i);
		network.nodes[i].key.bytes[0] = (uint8_t)(NODES - i);
		network.signers[i] = network.nodes[i].key;
		network.weights[i] = 1;
	}

	model_set_members(&model, &network);
	for (size_t i = 0; i < NODES; i++) {
		model.nodes[i].liveness = LIVENESS_UP;
		model.nodes[i].has_leader = true;
		model.nodes[i].links = 15 & ~(1u << i);
		set(i, "engine", CHAIN_BFT);
	}
	report(5, 5, 5, 5);
}

AROUND_EACH(setup, NULL);

TEST(one_block_behind_for_seconds)
{
	stay(6, 6, 6, 5);
	assert_false(may_stop(A));
	assert_non_null(strstr(text, "Wait for d (behind)"));
	assert_true(may_stop(D));
	report(6, 6, 6, 6);
	assert_true(may_stop(A));
}

TEST(many_blocks_behind_for_a_moment)
{
	for (uint64_t at = 500; at < 9000; at += 500) {
		report(at, at, at, at - 400);
		assert_true(may_stop(A));
	}
}

TEST(slower_than_the_network)
{
	for (uint64_t at = 100; at < 5000; at += 100) {
		report(at, at, at, at / 2);
		assert_true(at < 1500 || model.nodes[D].is_behind);
	}
}

TEST(progress_must_be_seen)
{
	report(5, 6, 6, 6);
	progress_restart(&model, &network, now);
	assert_false(may_stop(B));
}

TEST(a_liar_accuses_nobody)
{
	set(D, "mute_voters", 15);
	model.nodes[D].mempool = 9;
	stay(5, 5, 5, 1000);
	assert_false(progress_is_stalled(&model));
	assert_true(may_stop(D));
}

TEST(a_liar_hides_no_stuck_node)
{
	stay(9, 9, 5, 5);
	assert_true(model.nodes[C].is_behind);
}

TEST(a_liar_hides_no_stall)
{
	model.nodes[A].mempool = model.nodes[B].mempool = 1;
	for (uint64_t lie = 6; lie < 13; lie++)
		report(5, 5, 5, lie);
	assert_true(progress_is_stalled(&model));
	assert_false(may_stop(A));
	report(6, 6, 6, 6);
	assert_false(progress_is_stalled(&model));
}

TEST(two_witnesses_of_a_mute_voter)
{
	set(A, "mute_voters", 1); /* D has the lowest key */
	set(B, "mute_voters", 1);
	report(5, 5, 5, 5);
	assert_false(may_stop(A));
	assert_non_null(strstr(text, "Wait for d (mute)"));
}

TEST(recovery_and_old_blocks)
{
	set(D, "log_missing", 3);
	assert_false(may_stop(A));
	assert_non_null(strstr(text, "d still fetches"));
	assert_true(progress_may_stop(&model, text, &network, A, true));
	set(D, "recovering", 1);
	assert_false(progress_may_stop(&model, text, &network, A, true));
	assert_false(may_stop(A));
	assert_non_null(strstr(text, "d (recovers)"));
	assert_true(may_stop(D));
}

TEST(the_others_need_links)
{
	model.nodes[C].links = model.nodes[D].links = 1 << A | 1 << B;
	assert_false(may_stop(A));
	assert_true(may_stop(C));
}

TEST(the_others_need_a_leader)
{
	for (size_t i = B; i < NODES; i++)
		model.nodes[i].has_leader = false;
	assert_false(may_stop(A));
}

TEST(the_others_need_a_confirmed_clock)
{
	for (size_t i = B; i < NODES; i++)
		set(i, "clock_unconfirmed", 1);
	assert_false(may_stop(A));
	assert_true(may_stop(B));
}

TEST(the_others_need_a_miner)
{
	set(A, "miners", 1);
	model.chain = CHAIN_POW;
	for (size_t i = 0; i < NODES; i++)
		model.nodes[i].chains[CHAIN_POW] = model.nodes[i].chains[0];
	assert_false(may_stop(A));
	assert_true(may_stop(B));
}

TEST(transactions_that_need_no_block)
{
	for (size_t i = 0; i < NODES; i++) {
		model.nodes[i].mempool = 1;
		set(i, "mempool_idle", 1);
	}
	stay(5, 5, 5, 5);
	assert_true(may_stop(A));
}

TEST(votes_have_weights)
{
	network.weights[A] = 2;
	network.signers_needed = 4;
	assert_false(may_stop(A));
	assert_true(may_stop(B));
}

TEST(an_upgrade_needs_all_nodes)
{
	for (size_t i = 0; i < NODES; i++) {
		assert_int_equal(
			progress_protocol(&model, &network).available, 0);
		set(i, "protocol_version", 1);
		set(i, "protocol_supported", i == D ? 9 : 2);
	}
	assert_true(progress_explain_protocol(
		text, progress_protocol(&model, &network)));
	assert_non_null(strstr(text, "upgrade --protocol-version 2"));

	set(A, "protocol_next", 2);
	set(B, "protocol_next", 2);
	assert_int_equal(progress_protocol(&model, &network).available, 0);
}

TEST(a_version_that_this_release_lacks_is_not_offered)
{
	for (size_t i = 0; i < NODES; i++) {
		set(i, "protocol_version", PROTOCOL_NEWEST);
		set(i, "protocol_supported", PROTOCOL_NEWEST + 1);
	}
	assert_int_equal(progress_protocol(&model, &network).available, 0);
}
