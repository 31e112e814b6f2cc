/* tests/unit/consensus/bft/bft_restore.c -- the engine `bft` after all nodes
 * have restored a backup. */
/* test: short */
#include "bft_scene.h"

#include "consensus/bft/members.h"
#include "consensus/bft/votes.h"

static const uint64_t first = 3 * ROUNDS_MINUTE + 1;

/* Replace the disk by an empty backup. */
static void restore(void)
{
	m->disk = (struct member_disk){.restored.round = first};
	member_start(m);
	member_timer(m, m->now);
}

/* Let the members decide the block in this round. */
static void decide_in(uint64_t round, uint8_t number)
{
	propose(bft_proposer(&m->bft, 1, round), round, number);
	all_vote(PREVOTE, round, number);
	finish_writes(m);
	member_proved(m);
	finish_writes(m);
	assert_int_equal(signed_in(round, PRECOMMIT), number);
	all_vote(PRECOMMIT, round, number);
	finish_writes(m);
	assert_int_equal(m->final, 1);
}

/* Its votes from before the restore prove nothing against it. */
TEST(a_restored_member_votes_in_new_rounds)
{
	propose(2, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), a);
	restore();
	assert_int_equal(m->bft.round, first);
	made_in = first;
	decide_in(first, b);
	/* So does a member that joins later. */
	for (int i = 0; i < 2; i++) {
		assert_int_equal(m->bft.first_round, first);
		assert_int_equal(m->bft.round, first);
		m->disk.restored.round = 0;
		member_restart(m, 0, false);
		member_timer(m, m->now);
	}
	made_in = 1;
}

/* A Byzantine node may have kept them. */
TEST(lost_votes_and_blocks_count_for_nothing)
{
	const uint8_t blocks[1] = {a};

	restore();
	all_vote(PREVOTE, 1, a);
	all_vote(PRECOMMIT, 1, a);
	assert_null(bft_find_round(&m->bft, 1, 1));

	propose(bft_proposer(&m->bft, 1, first), first, a);
	finish_writes(m);
	assert_int_equal(signed_in(first, PREVOTE), 0);

	report(1, 4, 1, BFT_PROPOSE);
	report(2, 4, 1, BFT_PROPOSE);
	send_blocks(3, blocks, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 0);
	/* But two members have them, so one honest one was not restored. */
	assert_int_equal(net->faults, 1);

	made_in = first;
	send_blocks(3, blocks, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 1);
	made_in = 1;
}
