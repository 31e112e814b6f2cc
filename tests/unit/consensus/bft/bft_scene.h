/* tests/unit/consensus/bft/bft_scene.h -- a test plays the members 1 to 3 for
 * member 0.
 *
 * At height 1, the members 2, 3, 0 and 1 propose, in this order.
 */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_SCENE_H
#define PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_SCENE_H

#include "bft_fixture.h"

enum { PREVOTE, PRECOMMIT };

static struct member *m;
static uint8_t a, b; /* two blocks for height 1 */

/* Deliver a vote, even if the engine says that it needs none. */
static inline void vote(
	size_t from, int precommit, uint64_t round, uint8_t number)
{
	struct engine_vote given = vote_of(from, precommit, round, number);
	struct event event = {.type = EVENT_VOTE, .vote.vote = &given};
	member_step(m, &event);
}

static inline void all_vote(int precommit, uint64_t round, uint8_t number)
{
	for (size_t from = 1; from < MEMBERS; from++)
		vote(from, precommit, round, number);
}

static inline void propose(size_t from, uint64_t round, uint8_t number)
{
	const struct bft_message message = {
		.kind = BFT_PROPOSAL, .height = 1, .round = round};
	member_receive(m, from, &message, &number, 1);
}

static inline void report(
	size_t from, uint64_t height, uint64_t round, uint64_t step)
{
	const struct bft_message message = {
		.kind = BFT_STATE,
		.height = height,
		.round = round,
		.step = step,
	};
	member_receive(m, from, &message, NULL, 0);
}

/* Let a member answer a request for blocks from height 1 on. */
static inline void send_blocks(size_t from, const uint8_t *blocks, size_t count)
{
	const struct bft_message message = {.kind = BFT_BLOCKS, .height = 1};
	m->bft.peers[from].asked_height = 1;
	member_receive(m, from, &message, blocks, count);
}

/* Let two others report a later round, so that member 0 follows. */
static inline void go_to_round(uint64_t round)
{
	report(1, 1, round, BFT_PROPOSE);
	report(2, 1, round, BFT_PROPOSE);
	assert_int_equal(m->bft.round, round);
}

static inline void begin(void)
{
	set_up();
	m = &net->members[0];
	a = make_block(0, 1);
	b = make_block(0, 2);
	start(0);
	for (size_t from = 1; from < MEMBERS; from++)
		report(from, 1, 1, BFT_PROPOSE);
	want(1);
}

AROUND_EACH(begin, tear_down);

static inline uint8_t signed_in(uint64_t round, int precommit)
{
	return net->votes[0][1][slot_of(round)][precommit];
}

#endif
