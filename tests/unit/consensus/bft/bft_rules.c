/* tests/unit/consensus/bft/bft_rules.c -- single rules of the engine `bft`. */
/* test: short */
#include "bft_scene.h"

#include "consensus/bft/behind.h"
#include "consensus/bft/decide.h"
#include "consensus/bft/members.h"
#include "consensus/bft/send.h"
#include "consensus/bft/votes.h"

TEST(a_proposal_does_not_replace_a_block_to_precommit)
{
	propose(2, 1, a);
	finish_writes(m);
	go_to_round(2);
	all_vote(PREVOTE, 2, a); /* their proof is not on disk yet */
	propose(3, 2, b);
	finish_writes(m);
	assert_int_equal(signed_in(2, PRECOMMIT), a);
}

/* TENDERMINT, line 29. Otherwise two blocks can be final at one height. */
TEST(an_older_quorum_does_not_release_a_lock)
{
	struct bft_message again = {.kind = BFT_PROPOSAL,
		.height = 1,
		.round = 4,
		.valid_round = 1};
	go_to_round(2);
	all_vote(PREVOTE, 1, a);
	propose(3, 2, b);
	all_vote(PREVOTE, 2, b);
	finish_writes(m);
	assert_int_equal(signed_in(2, PRECOMMIT), b);
	go_to_round(4);
	all_vote(PREVOTE, 1, a);
	member_receive(m, 1, &again, &a, 1);
	finish_writes(m);
	assert_int_equal(m->bft.step, BFT_PREVOTED);
	assert_int_equal(signed_in(4, PREVOTE), 0);
}

/* Member 3 has shown a quorum of prevotes to member 1 alone. This member must
 * not report that it has the vote that completes it. */
TEST(a_vote_with_another_statement_counts_as_missing)
{
	struct engine_vote other = vote_of(3, PREVOTE, 1, a);
	struct bft_message again = {.kind = BFT_PROPOSAL,
		.height = 1,
		.round = 2,
		.valid_round = 1};
	struct bft_message state;
	struct effects *out = calloc(1, sizeof(*out));

	vote(1, PREVOTE, 1, a);
	vote(2, PREVOTE, 1, a);
	other.body.statement.state_root.bytes[0] ^= 1;
	assert_true(member_vote(m, &other));
	go_to_round(2);
	member_receive(m, 3, &again, &a, 1);

	bft_send_state(&m->bft, out, 1);
	assert_int_equal(
		bft_message_decode(&state, out->items[0].send.message), ERR_OK);
	assert_int_equal(state.seen[0].round, 1);
	assert_int_equal(state.seen[0].prevotes, 1 << 1 | 1 << 2);
	free(out);
}

TEST(another_voter_set_is_no_evidence_and_hides_none)
{
	struct engine_vote named = vote_of(3, PREVOTE, 1, a);

	named.body.statement.voter_set_count = 1;
	vote(3, PREVOTE, 1, a);
	assert_true(member_vote(m, &named));
	assert_int_equal(m->bft.peers[3].doubled, 0);
	vote(3, PREVOTE, 1, b);
	assert_int_equal(m->bft.peers[3].doubled, 1);
}

/* The only transaction is in the block of round 1, and the proposer of round 2
 * is down. */
TEST(a_block_without_a_quorum_keeps_the_rounds_going)
{
	struct event timer = {.type = EVENT_TIMER};
	propose(2, 1, a);
	finish_writes(m);
	go_to_round(2);
	m->now += 60000;
	member_step(m, &timer);
	finish_writes(m);
	assert_int_equal(m->bft.step, BFT_PREVOTED);
}

/* A member does not prevote a block whose time is too far ahead of its clock.
 * But if others have prevoted it, they may be locked on it. */
TEST(a_block_from_a_wrong_clock)
{
	m->early = a;
	propose(2, 1, a);
	vote(2, PREVOTE, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), 0);
	go_to_round(2);
	vote(3, PREVOTE, 2, a);
	propose(3, 2, a);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), a);
}

/* A liar attaches its own block to the final ones, and then proposes it. */
TEST(an_early_block_from_the_log)
{
	m->early = a;
	m->disk.blocks[++m->disk.tip] = a;
	member_start(m);
	go_to_round(2);
	propose(3, 2, a);
	vote(3, PREVOTE, 2, a);
	finish_writes(m);
	assert_int_equal(m->bft.step, BFT_PREVOTED);
	assert_int_equal(signed_in(2, PREVOTE), 0);
}

TEST(a_block_from_the_log_gets_a_prevote)
{
	m->disk.blocks[++m->disk.tip] = a;
	member_start(m);
	go_to_round(2);
	propose(3, 2, a);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), a);
}

TEST(the_time_of_an_early_block_comes)
{
	m->early = a;
	propose(2, 1, a);
	go_to_round(2);
	m->early = 0;
	propose(3, 2, a);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), a);
}

/* The others have lost their prevotes, but the proposer is still locked. */
TEST(a_repeated_block_from_a_wrong_clock)
{
	m->early = a;
	m->bft.max_faulty = 0;
	propose(2, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), 0);
	go_to_round(2);
	propose(3, 2, a);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), a);
}

TEST(a_proposal_does_not_replace_a_decided_block)
{
	propose(2, 1, a);
	finish_writes(m);
	go_to_round(2);
	propose(3, 2, b);
	all_vote(PRECOMMIT, 1, a);
	assert_int_equal(m->pending_count, 2);
	member_saved(m);
	member_saved(m);
	assert_int_equal(m->final, 1);
	assert_int_equal(m->chain[1], a);
}

/* A member that has decided helps others with its votes, after the certificate
 * was lost. But in earlier rounds, it may have voted for another block. */
TEST(a_restarted_member_helps_in_later_rounds_only)
{
	propose(2, 1, a);
	finish_writes(m);

	go_to_round(2);
	propose(3, 2, b);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), b);

	all_vote(PRECOMMIT, 1, a);
	finish_writes(m);
	assert_int_equal(m->final, 1);

	m->disk.certified = 0;
	member_restart(m, 0, false);
	report(1, 1, 2, BFT_PROPOSE);
	report(2, 1, 2, BFT_PROPOSE);
	assert_int_equal(signed_in(2, PREVOTE), b);
	assert_int_equal(signed_in(2, PRECOMMIT), 0);

	m->now += 1000;
	report(1, 1, 3, BFT_PROPOSE);
	report(2, 1, 3, BFT_PROPOSE);
	assert_int_equal(signed_in(3, PREVOTE), a);
	assert_int_equal(signed_in(3, PRECOMMIT), a);
}

/* The node is killed when the prevotes of round 2 are on disk, but not yet the
 * record of the lock. Many rounds later, it still has these prevotes: only they
 * can release members that are locked on another block. */
TEST(a_proof_that_is_newer_than_the_lock)
{
	propose(2, 1, a);
	all_vote(PREVOTE, 1, a);
	finish_writes(m);

	go_to_round(2);
	propose(3, 2, a);
	finish_writes(m);
	all_vote(PREVOTE, 2, a);
	member_proved(m);

	member_restart(m, 0, false);
	go_to_round(10);
	propose(3, 10, a);
	finish_writes(m);
	assert_int_equal(signed_in(10, PREVOTE), a);

	member_restart(m, 0, false);
	struct event timer = {.type = EVENT_TIMER}; /* the height begins */
	member_step(m, &timer);
	load_proof(m);
	const struct bft_round *round = bft_find_round(&m->bft, 1, 2);
	assert_true(round != NULL && round->prevotes.has_quorum);
	assert_int_equal(m->bft.locked.round, 2);
}

/* A Byzantine node may send its precommit only to one member, which then
 * decides. */
TEST(a_member_that_has_decided_sends_the_proof)
{
	propose(2, 1, a);
	all_vote(PRECOMMIT, 1, a);
	finish_writes(m);
	assert_int_equal(m->final, 1);
	net->count = 0;
	m->now += 1000;
	report(1, 1, 1, BFT_PRECOMMITTED);
	size_t proofs = 0;
	for (size_t i = 0; i < net->count; i++)
		proofs += net->queue[i].kind == PACKET_PROOF &&
			  net->queue[i].to == 1;
	assert_int_equal(proofs, 1);
}

/* Others may know that the block is decided, and not have it. */
TEST(a_member_that_has_decided_sends_the_block)
{
	struct hash hash = hash_of(a);
	const struct bft_message want_block = {
		.kind = BFT_WANT,
		.height = 1,
		.hash = view_of(hash.bytes, HASH_SIZE),
	};
	propose(2, 1, a);
	all_vote(PRECOMMIT, 1, a);
	finish_writes(m);
	assert_int_equal(m->final, 1);
	net->count = 0;
	member_receive(m, 1, &want_block, NULL, 0);
	assert_int_equal(net->count, 1);
	assert_int_equal(net->queue[0].message.kind, BFT_BODY);
	assert_int_equal(net->queue[0].blocks[0], a);
}

TEST(a_double_vote_is_reported_once_and_still_counts)
{
	propose(2, 1, a);
	finish_writes(m);
	vote(3, PREVOTE, 1, b);
	vote(1, PREVOTE, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), 0);
	vote(3, PREVOTE, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), a);
	vote(3, PREVOTE, 1, b);
	vote(3, PREVOTE, 1, a);
	assert_int_equal(net->double_votes, 1);
}

TEST(a_restarted_member_waits_for_the_proposal)
{
	propose(2, 1, a);
	finish_writes(m);
	member_restart(m, 0, false);
	member_timer(m, m->now);
	assert_int_equal(m->bft.round, 2);
	propose(3, 2, b);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), b);
}

TEST(timeouts_grow)
{
	time_ms before = 0;
	m->due_to = 2; /* also after this member has proposed a block */
	member_timer(m, m->now);
	for (uint64_t round = 1; round <= 10; round++) {
		if (round > 1)
			go_to_round(round);
		if (bft_proposer(&m->bft, 1, round) == 0)
			continue; /* no member waits for itself */
		time_ms wait = bft_deadline(&m->bft) - m->now;
		assert_true(wait > before && wait < 10 * ELECTION_MS);
		before = wait;
	}
}

/* Without these votes, members with different locks may wait for ever. */
TEST(stored_prevotes_are_known_after_a_restart)
{
	propose(2, 1, a);
	finish_writes(m);
	go_to_round(3);
	all_vote(PREVOTE, 3, a);
	finish_writes(m);
	assert_int_equal(signed_in(3, PRECOMMIT), a);
	member_restart(m, 0, false);
	member_timer(m, m->now);
	assert_int_equal(m->bft.round, 4);
	const struct bft_round *round = bft_find_round(&m->bft, 1, 3);
	assert_true(round != NULL && round->prevotes.has_quorum);
}

static void report_final(size_t from, uint8_t number)
{
	struct hash hash = hash_of(number);
	const struct bft_message message = {
		.kind = BFT_STATE,
		.height = made[number].height + 1u,
		.round = 1,
		.hash = view_of(hash.bytes, HASH_SIZE),
	};
	member_receive(m, from, &message, NULL, 0);
}

/* The locked block was lost with a part of the log. Another member still has
 * it. Without this proposal, members with different locks may wait for ever. */
TEST(a_lost_block_returns_and_is_proposed)
{
	const struct bft_message body = {.kind = BFT_BODY, .height = 1};
	size_t proposals = 0;
	propose(2, 1, a);
	all_vote(PREVOTE, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), a);
	m->disk.tip = 0;
	member_restart(m, 0, false);
	member_timer(m, m->now);
	go_to_round(3);
	net->count = 0;
	member_receive(m, 1, &body, &a, 1);
	for (size_t i = 0; i < net->count; i++)
		proposals += net->queue[i].kind == PACKET_MESSAGE &&
			     net->queue[i].message.kind == BFT_PROPOSAL &&
			     net->queue[i].blocks[0] == a;
	assert_int_equal(proposals, 3);
}

/* The others would wait in vain for the quorum that the proposal claims. */
TEST(a_lock_on_an_invalid_signature_is_proposed_like_a_new_block)
{
	struct engine_vote forged = vote_of(3, PREVOTE, 1, a);
	size_t proposals = 0;

	forged.is_unverified = true;
	propose(2, 1, a);
	finish_writes(m);
	vote(1, PREVOTE, 1, a);
	assert_true(member_vote(m, &forged));
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), a);

	net->count = 0;
	go_to_round(3);
	for (size_t i = 0; i < net->count; i++)
		proposals += net->queue[i].message.kind == BFT_PROPOSAL &&
			     net->queue[i].message.valid_round == 0 &&
			     net->queue[i].blocks[0] == a;
	assert_int_equal(proposals, 3);
}

/* Otherwise member 3 could delay each height until the votes are sent again. */
TEST(an_invalid_prevote_displaces_no_valid_one)
{
	struct engine_vote forged = vote_of(3, PREVOTE, 1, a);
	struct engine_vote last = vote_of(2, PREVOTE, 1, a);

	forged.is_unverified = true;
	propose(2, 1, a);
	finish_writes(m);
	assert_true(member_vote(m, &forged));
	vote(1, PREVOTE, 1, a);
	assert_true(member_vote(m, &last));

	m->now += HEARTBEAT_MS;
	report(3, 1, 1, BFT_PREVOTED);
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), a);
}

/* Members say that they are ahead, and one offers a state that never comes.
 * Then it turns out that nobody is ahead. */
TEST(a_false_state_does_not_keep_a_member_from_its_turn)
{
	const struct bft_message offer = {.kind = BFT_SNAPSHOT, .height = 8};
	report(1, 9, 1, BFT_PROPOSE);
	report(2, 9, 1, BFT_PROPOSE);
	member_receive(m, 1, &offer, NULL, 0);
	assert_int_equal(m->wanted.type, EFFECT_FETCH_SNAPSHOT);
	go_to_round(3);
	assert_int_equal(m->tip, 1);
}

TEST(false_blocks_do_not_keep_a_member_behind)
{
	const uint8_t blocks[2] = {b, make_block(b, 1)};
	report_final(1, a);
	report_final(2, a);
	send_blocks(3, blocks, 2);
	finish_writes(m);
	report_final(1, a);
	assert_int_equal(m->tip, 0); /* so it asks for height 1 again */
}

/* Member 0 is behind, and fetches the blocks 1 to 3. Return the last one. */
static uint8_t fetch_three(void)
{
	uint8_t blocks[3] = {a};
	for (size_t i = 1; i < 3; i++)
		blocks[i] = make_block(blocks[i - 1], 1);
	report(1, 4, 1, BFT_PROPOSE);
	report(2, 5, 1, BFT_PROPOSE);
	send_blocks(3, blocks, 3);
	return blocks[2];
}

/* The ledger refuses the blocks of a Byzantine node, which have replaced a
 * block that this member has prevoted. Both are gone then. */
TEST(a_prevote_whose_block_was_replaced)
{
	const uint8_t blocks[1] = {b};
	propose(2, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), a);
	report(1, 4, 1, BFT_PROPOSE);
	report(2, 4, 1, BFT_PROPOSE);
	send_blocks(3, blocks, 1);
	finish_writes(m);
	assert_int_equal(m->chain[1], b);
	m->disk.tip = 0;
	member_restart(m, 0, false);
	member_timer(m, m->now);
	assert_int_equal(m->bft.round, 2);
}

/* The blocks came from one peer. Only a certificate proves that they are final,
 * because the others name different blocks. */
TEST(fetched_blocks_wait_for_their_proof)
{
	uint8_t last = fetch_three();
	finish_writes(m);
	assert_int_equal(m->tip, 3);
	assert_int_equal(m->final, 0);
	member_certified(m, last);
	assert_int_equal(m->final, 3);
}

TEST(a_proof_of_other_blocks_does_not_finalise_the_fetched_ones)
{
	fetch_three();
	finish_writes(m);
	member_certified(m, make_block(make_block(b, 1), 1));
	assert_int_equal(m->final, 0);
	assert_true(m->tip < 3);
}

/* Two members crash, and forget which blocks were final last. */
TEST(members_that_go_back)
{
	report(1, 4, 1, BFT_PROPOSE);
	report(2, 4, 1, BFT_PROPOSE);
	send_blocks(1, &a, 1);
	finish_writes(m);
	assert_int_equal(m->final, 0);
	report_final(1, a);
	report_final(2, a);
	finish_writes(m);
	assert_int_equal(m->final, 1);
	assert_false(bft_is_behind(&m->bft));
}

/* Only member 1 has decided height 1. It says so, and dies. */
TEST(the_others_do_not_wait_for_a_dead_member_that_was_ahead)
{
	m->bft.max_faulty = 0;
	report(1, 2, 1, BFT_PROPOSE);
	assert_true(bft_is_behind(&m->bft));

	m->now += BFT_SILENT_TIMEOUTS * ELECTION_MS;
	report(2, 1, 1, BFT_PROPOSE);
	assert_true(bft_is_behind(&m->bft)); /* no quorum is left */
	report(3, 1, 1, BFT_PROPOSE);
	assert_false(bft_is_behind(&m->bft));

	report(2, 1, 2, BFT_PROPOSE);
	propose(3, 2, a);
	finish_writes(m);
	assert_int_equal(signed_in(2, PREVOTE), a);
}

/* A member with a slow disk gets the certificate of a block, and then the votes
 * for a lower one. It hears of the certificate only once. */
TEST(a_lower_decision_after_a_certificate)
{
	uint8_t last = fetch_three();
	member_certified(m, last);
	all_vote(PRECOMMIT, 1, a);
	assert_int_equal(m->final, 0);
	finish_writes(m);
	assert_int_equal(m->final, 3);
}

/* Member 0 has lost its disk, so it cannot vote. Begin a time in which it
 * accepts the word of a single member. */
static void lose_disk(void)
{
	const time_ms period = BFT_ACCEPT_TIMEOUTS * ELECTION_MS;
	m->bft.must_recover = true;
	m->now += period - m->now % period;
	m->now += m->now / period % 2 == 0 ? period : 0;
}

/* Most nodes are lost, and only member 1 still has the ledger. */
TEST(the_last_one_with_the_ledger)
{
	lose_disk();
	report(1, 2, 1, BFT_PROPOSE);
	send_blocks(1, &a, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 1);
	member_certified(m, a);
	assert_int_equal(m->final, 1);
}

/* The member that lost its disk has an old state, from a time when it was the
 * only voter. So it must listen to nodes that it does not know. */
TEST(alone_in_an_old_state)
{
	lose_disk();
	m->bft.member_count = 1;
	report(OUTSIDER, 5, 1, BFT_PROPOSE);
	assert_true(bft_is_behind(&m->bft));
}

/* The member has lost final blocks. In what is left, no other node has a vote.
 */
TEST(alone_with_a_damaged_log)
{
	lose_disk();
	m->bft.must_recover = false;
	for (size_t i = 1; i < MEMBERS; i++)
		m->bft.members[i].weight = 0;
	report(1, 5, 1, BFT_PROPOSE);
	assert_false(bft_is_behind(&m->bft));
	m->bft.lost = 4;
	assert_true(bft_is_behind(&m->bft));
}

/* Nor can a Byzantine node that invents blocks keep such a member from the
 * others. */
TEST(a_lost_disk_and_a_byzantine_node)
{
	const uint8_t blocks[2] = {b, make_block(b, 1)};
	lose_disk();
	report(3, 9, 1, BFT_PROPOSE);
	send_blocks(3, blocks, 2);
	finish_writes(m);
	assert_int_equal(m->tip, 2);
	report_final(1, a);
	report_final(2, a);
	finish_writes(m);
	send_blocks(1, &a, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 1);
	member_certified(m, a);
	assert_int_equal(m->final, 1);
}

/* Member 3 sends a false block without being asked, while this member fetches
 * blocks from another one. */
TEST(an_unsolicited_block)
{
	const struct bft_message message = {.kind = BFT_BLOCKS, .height = 1};
	uint8_t chain[4] = {a};
	for (size_t i = 1; i < 4; i++)
		chain[i] = make_block(chain[i - 1], 1);
	report(1, 200, 1, BFT_PROPOSE);
	report(2, 200, 1, BFT_PROPOSE);
	send_blocks(1, chain, 4);
	finish_writes(m);
	m->bft.peers[3].asked_height = 0;
	member_receive(m, 3, &message, &b, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 4);
}

/* A node that is no member has invented a height, and then the others are down
 * for a while. When they are back, this member votes on. */
TEST(an_outage_after_an_outsiders_lie)
{
	report(OUTSIDER, 1000000, 1, BFT_PROPOSE);
	propose(2, 1, a);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), a);
	member_timer(m, m->now + 20 * ELECTION_MS);
	finish_writes(m);
	report(1, 1, 1, BFT_PREVOTED);
	report(2, 1, 1, BFT_PREVOTED);
	vote(1, PREVOTE, 1, a);
	vote(2, PREVOTE, 1, a);
	finish_writes(m);
	member_timer(m, m->now);
	finish_writes(m);
	assert_int_equal(signed_in(1, PRECOMMIT), a);
}

/* A block that was only proposed does not keep a member from fetching the state
 * at its height. The final block there may be another one. */
TEST(a_state_replaces_a_block_that_is_not_final)
{
	const struct bft_message offer = {.kind = BFT_SNAPSHOT, .height = 1};
	report(1, 4, 1, BFT_PROPOSE);
	report(2, 4, 1, BFT_PROPOSE);
	send_blocks(3, &a, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 1);
	member_receive(m, 1, &offer, NULL, 0);
	assert_int_equal(m->bft.wanted.type, EFFECT_FETCH_SNAPSHOT);
}

/* Member 0 has proposed a block in round 3, and was restarted since. It must
 * not make another one when the others have prevoted the first one. */
TEST(a_forgotten_proposal)
{
	m->due_to = 0;
	propose(2, 1, a);
	finish_writes(m);
	go_to_round(3);
	all_vote(PREVOTE, 3, a);
	finish_writes(m);
	assert_int_equal(signed_in(3, PRECOMMIT), a);
}

/* A fetched state empties the log. So the blocks that were above it must be
 * written again. */
TEST(a_fetched_state_empties_the_log)
{
	const struct bft_message offer = {.kind = BFT_SNAPSHOT, .height = 1};
	const struct bft_message body = {.kind = BFT_BODY, .height = 2};
	const uint8_t sent[2] = {a, make_block(a, 1)};
	struct engine_block state = block_of(a);
	struct event event = {.type = EVENT_JOB_DONE};

	report(1, 4, 1, BFT_PROPOSE);
	report(2, 4, 1, BFT_PROPOSE);
	send_blocks(3, sent, 2);
	finish_writes(m);
	assert_int_equal(m->disk.tip, 2);

	member_receive(m, 1, &offer, NULL, 0);
	event.job_done.task = m->bft.job_task;
	event.job_done.block = &state;
	m->tip = m->final = m->disk.tip = 1;
	member_step(m, &event);
	finish_writes(m);

	all_vote(PRECOMMIT, 1, sent[1]);
	member_receive(m, 1, &body, &sent[1], 1);
	finish_writes(m);
	assert_int_equal(m->final, 2);
	assert_int_equal(m->disk.tip, 2);
}

/* A restarted member takes its log for final up to the height of its record. So
 * after a repair, no proposed block may fill the gap. */
TEST(a_repaired_log_gets_no_proposed_block)
{
	uint8_t next = make_block(a, 1);
	propose(2, 1, a);
	all_vote(PREVOTE, 1, a);
	all_vote(PRECOMMIT, 1, a);
	finish_writes(m);
	want(2); /* this member proposes `next` */
	all_vote(PREVOTE, 1, next);
	finish_writes(m);
	assert_int_equal(m->bft.record.height, 2);
	m->disk.tip = m->disk.final = m->disk.certified = 0;
	member_restart(m, 0, false);
	report(1, 1, 1, BFT_PROPOSE);
	propose(2, 1, b);
	finish_writes(m);
	member_restart(m, 0, false);
	assert_int_equal(m->final, 0);
}

/* Nor may the blocks that a peer sends into the gap pass for final: it may lie.
 */
TEST(a_repaired_log_and_a_byzantine_node)
{
	propose(2, 1, a);
	all_vote(PREVOTE, 1, a);
	all_vote(PRECOMMIT, 1, a);
	finish_writes(m);
	want(2);
	all_vote(PREVOTE, 1, make_block(a, 1));
	finish_writes(m);
	m->disk.tip = m->disk.final = m->disk.certified = 0;
	member_restart(m, 0, false);
	report(1, 4, 1, BFT_PROPOSE);
	report(2, 5, 1, BFT_PROPOSE);
	send_blocks(3, &b, 1);
	finish_writes(m);
	assert_int_equal(m->tip, 1);
	assert_int_equal(m->final, 0);
	member_restart(m, 0, false);
	assert_int_equal(m->final, 0);
}

/* Go to the next round of another proposer, which proposes a new block. */
static uint8_t propose_in_next_round(void)
{
	uint64_t round = m->bft.round + 1;

	round += bft_proposer(&m->bft, 1, round) == 0;
	uint8_t block = make_block(0, (uint8_t)(10 + round));

	go_to_round(round);
	propose(bft_proposer(&m->bft, 1, round), round, block);
	finish_writes(m);
	assert_true(m->stored[block]);
	return block;
}

TEST(many_proposals_do_not_displace_the_locked_block)
{
	uint8_t locked = 0;

	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++)
		locked = propose_in_next_round();
	all_vote(PREVOTE, m->bft.round, locked);
	finish_writes(m);
	assert_int_equal(signed_in(m->bft.round, PRECOMMIT), locked);

	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++)
		propose_in_next_round();
	assert_true(m->stored[locked]);

	size_t count = 0;
	for (size_t i = 0; i < BLOCKS_MAX; i++)
		count += m->stored[i];
	assert_int_equal(count, BFT_BLOCKS_MAX);
}

TEST(a_member_with_a_wrong_clock_proposes_nothing)
{
	struct event event = {.type = EVENT_ABSTAIN, .abstain.on = true};

	member_step(m, &event);
	go_to_round(3);
	assert_int_equal(m->tip, 0);

	event.abstain.on = false;
	member_step(m, &event);
	assert_int_equal(m->tip, 1);
}

/* Let the ledger execute block `a`, and give it to the engine. */
static void finish_building(uint64_t task)
{
	struct engine_block block = block_of(a);
	struct event event = {.type = EVENT_JOB_DONE};

	event.job_done.task = task;
	event.job_done.block = &block;
	ledger_add(m, a);
	member_step(m, &event);
	finish_writes(m);
}

/* Without the authority's order, one member must not decide a block. */
TEST(a_member_that_is_left_alone_decides_no_ordinary_block)
{
	struct event event = {.type = EVENT_LEAD_ALONE};

	m->due_to = 0;
	member_step(m, &event);
	assert_int_equal(m->wanted.type, EFFECT_PROPOSE);
	finish_building(m->wanted.job.task);
	assert_int_equal(m->tip, 0);
}

TEST(a_block_that_is_built_too_late_is_reverted)
{
	m->due_to = 0;
	go_to_round(3);
	assert_int_equal(m->wanted.type, EFFECT_PROPOSE);
	uint64_t task = m->wanted.job.task;

	go_to_round(4);
	finish_building(task);
	assert_int_equal(m->tip, 0);
}

/* ---- answers that have room for only one block ---- */

static void answer_singly(size_t from, const uint8_t *chain, uint8_t count)
{
	uint64_t height = m->bft.peers[from].asked_height;
	struct bft_message answer = {.kind = BFT_BLOCKS, .height = height};

	if (height > 0 && height <= count)
		member_receive(m, from, &answer, &chain[height - 1], 1);
	finish_writes(m);
}

/* Let the others be far ahead, and answer each request for blocks with one
 * block of this chain, for some seconds. */
static void serve_singly(const uint8_t *chain, uint8_t count)
{
	for (int i = 0; i < 30; i++) {
		net->count = 0;
		for (size_t from = 1; from < MEMBERS; from++)
			report(from, 20, 1, BFT_PROPOSE);
		member_timer(m, m->now + HEARTBEAT_MS);

		for (size_t from = 1; from < MEMBERS; from++)
			answer_singly(from, chain, count);
	}
}

static void extend_chain(uint8_t *chain, size_t from, size_t count, uint8_t tag)
{
	for (size_t i = from; i < count; i++)
		chain[i] = make_block(chain[i - 1], tag);
}

TEST(a_member_catches_up_one_block_at_a_time)
{
	uint8_t chain[4] = {a};

	extend_chain(chain, 1, 4, 1);
	serve_singly(chain, 4);
	assert_int_equal(m->tip, 4);
}

TEST(false_blocks_are_replaced_although_the_first_answer_agrees)
{
	uint8_t chain[5] = {a};

	extend_chain(chain, 1, 4, 2);
	for (size_t from = 1; from < MEMBERS; from++)
		report(from, 20, 1, BFT_PROPOSE);
	send_blocks(3, chain, 4);
	assert_int_equal(m->tip, 4);

	extend_chain(chain, 2, 5, 1);
	serve_singly(chain, 5);
	assert_int_equal(m->tip, 5);
	assert_int_equal(m->chain[5], chain[4]);
}

TEST(a_single_false_block_is_replaced)
{
	serve_singly(&b, 1);
	serve_singly(&a, 1);
	assert_int_equal(m->chain[1], a);
}

/* Member 3 answers each request with a block of another chain. */
TEST(a_lying_member_does_not_prevent_catching_up)
{
	enum { COUNT = 12 };
	uint8_t chain[COUNT] = {a}, other[COUNT] = {b};

	extend_chain(chain, 1, COUNT, 1);
	extend_chain(other, 1, COUNT, 2);
	for (int i = 0; i < 300 && m->chain[COUNT] != chain[COUNT - 1]; i++) {
		net->count = 0;
		for (size_t from = 1; from < MEMBERS; from++)
			report(from, 20, 1, BFT_PROPOSE);
		member_timer(m, m->now + HEARTBEAT_MS);
		for (size_t from = 1; from < MEMBERS; from++)
			answer_singly(from, from == 3 ? other : chain, COUNT);
	}
	assert_int_equal(m->chain[COUNT], chain[COUNT - 1]);
	assert_int_equal(m->replay_to, 0);
}

/* ---- bad input ---- */

static struct bft before;

static void store_state(void)
{
	before = m->bft;
	net->count = 0;
}

/* The last event has changed nothing, except when a peer was heard. */
static void assert_unchanged(void)
{
	for (size_t i = 0; i < MEMBERS; i++)
		before.peers[i].received_at = m->bft.peers[i].received_at;
	assert_memory_equal(&before, &m->bft, sizeof(before));
	assert_int_equal(net->count + m->pending_count, 0);
}

TEST(votes_that_cannot_count_change_nothing)
{
	uint8_t two = make_block(a, 1), three = make_block(two, 1);
	store_state();
	vote(OUTSIDER, PREVOTE, 1, a);
	vote(OUTSIDER, PRECOMMIT, 1, a);
	vote(1, PREVOTE, 0, a);
	vote(1, PRECOMMIT, 2 + BFT_AHEAD, a);
	vote(1, PRECOMMIT, UINT64_MAX, a);
	vote(1, PREVOTE, 1, three);
	vote(1, PRECOMMIT, 1 + BFT_AHEAD, two);
	assert_unchanged();
	vote(1, PREVOTE, 1, a); /* a good one */
	assert_int_not_equal(memcmp(&before, &m->bft, sizeof(before)), 0);
}

TEST(proposals_that_break_a_rule_change_nothing)
{
	struct bft_message good = {
		.kind = BFT_PROPOSAL, .height = 1, .round = 1};
	struct bft_message bad[] = {good, good, good, good, good};
	bad[0].height = 2; /* the block has height 1 */
	bad[1].round = 0;
	bad[2].round = 5; /* too far ahead */
	bad[3].valid_round = 1;
	bad[4].round = 2; /* member 3 proposes then */
	store_state();
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		member_receive(m, 2, &bad[i], &a, 1);
	member_receive(m, 1, &good, &a, 1);
	member_receive(m, OUTSIDER, &good, &a, 1);
	member_receive(m, 2, &good, NULL, 0);
	assert_unchanged();
	member_receive(m, 2, &good, &a, 1);
	finish_writes(m);
	assert_int_equal(signed_in(1, PREVOTE), a);
}
