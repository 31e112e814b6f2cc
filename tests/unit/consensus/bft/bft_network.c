/* tests/unit/consensus/bft/bft_network.c -- four members decide several
 * heights. */
/* test: short */
#include "bft_fixture.h"

AROUND_EACH(set_up, tear_down);

static void assert_final(size_t at, uint8_t height)
{
	const struct member *m = &net->members[at];
	assert_int_equal(m->final, height);
	for (uint8_t h = m->base + 1; h <= height; h++)
		assert_int_equal(m->chain[h], net->members[1].chain[h]);
}

static void assert_all_final(uint8_t height)
{
	for (size_t i = 0; i < MEMBERS; i++)
		assert_final(i, height);
}

static size_t builder_of(uint8_t number)
{
	return made[number].tag - 1u;
}

TEST(members_take_turns)
{
	unsigned turns[MEMBERS] = {0};
	start_all();
	want(20);
	assert_all_final(20); /* and no time has passed */
	for (uint8_t h = 1; h <= 20; h++)
		turns[builder_of(net->members[0].chain[h])]++;
	for (size_t i = 0; i < MEMBERS; i++)
		assert_in_range(turns[i], 4, 6);
}

TEST(nothing_happens_without_transactions)
{
	start_all();
	run(60000);
	assert_all_final(0);
	assert_int_equal(net->members[0].bft.round, 1);
}

TEST(a_silent_proposer_costs_one_timeout)
{
	start_all();
	net->cut[2] = true;
	want(1);
	run(ELECTION_MS - 1);
	assert_final(0, 0);
	run(1);
	assert_final(0, 1);
	assert_int_equal(builder_of(net->members[0].chain[1]), 3);
	want(12); /* its next turns cost little */
	run(ELECTION_MS);
	assert_final(0, 12);
}

TEST(old_blocks_are_sent_many_at_once)
{
	const struct member *late = &net->members[0];

	start_all();
	net->cut[0] = true;
	want(20);
	run(10 * ELECTION_MS);
	/* The others know the size of their newest block only. */
	for (size_t i = 1; i < MEMBERS; i++)
		net->members[i].bft.entries.ring_first = 20;

	net->cut[0] = false;
	for (time_ms ms = 0; ms < 10 * ELECTION_MS && late->tip == 0; ms++)
		run(1);
	assert_int_equal(late->tip, ENGINE_ATTACH_MAX);
	run(ELECTION_MS);
	assert_all_final(20);
}

TEST(lost_votes_are_sent_again)
{
	start_all();
	run(ELECTION_MS / 2);
	net->loses[PACKET_VOTE] = true;
	want(1);
	assert_all_final(0);
	net->loses[PACKET_VOTE] = false;
	run(ELECTION_MS - 1); /* no timeout passes */
	assert_all_final(1);
	assert_int_equal(net->members[0].bft.final_round, 1);
}

TEST(a_lost_proposal_is_sent_again)
{
	start_all();
	run(ELECTION_MS / 2);
	net->loses[PACKET_MESSAGE] = true;
	want(1);
	net->loses[PACKET_MESSAGE] = false;
	run(ELECTION_MS - 1); /* no timeout passes */
	assert_all_final(1);
	assert_int_equal(net->members[0].bft.final_round, 1);
}

TEST(a_member_that_was_cut_off_gets_the_blocks)
{
	start_all();
	net->cut[0] = true;
	want(20); /* more than one message can hold */
	run(20000);
	assert_final(2, 20);
	assert_final(0, 0);
	net->cut[0] = false;
	run(2 * ELECTION_MS);
	assert_all_final(20);
	want(24);
	run(ELECTION_MS);
	assert_all_final(24);
}

TEST(a_member_gets_a_state_if_the_blocks_are_gone)
{
	start_all();
	net->cut[0] = true;
	want(10);
	run(20000);
	for (size_t i = 1; i < MEMBERS; i++)
		member_compact(&net->members[i], 8);
	net->cut[0] = false;
	run(2 * ELECTION_MS);
	assert_all_final(10);
	assert_int_equal(net->members[0].base, 8);
	want(12);
	run(ELECTION_MS);
	assert_all_final(12);
}

/* Decide a few heights while member 1 restarts once. Without member 2, all
 * others must vote, and some heights take two rounds. The fixture finds second
 * votes. Return false if there were fewer writes. */
static bool decide_with_restart(unsigned after, bool kept, bool half)
{
	tear_down();
	set_up();
	net->restart.at = 1;
	net->restart.after = after;
	net->restart.kept = kept;
	net->restart.half = half;
	start_all();
	net->cut[2] = true;
	want(6);
	run(60 * ELECTION_MS);
	assert_final(0, 6);
	assert_final(1, 6);
	assert_final(3, 6);
	return net->restart.after == 0;
}

TEST(a_restart_between_any_two_writes_is_harmless)
{
	unsigned after = 1;
	while (decide_with_restart(after, false, false) &&
		decide_with_restart(after, false, true) &&
		decide_with_restart(after, true, false))
		after++;
	assert_true(after > 12);
}
