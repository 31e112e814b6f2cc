/* tests/unit/consensus/etcd/etcd_engine.c -- one node with the engine `etcd`.
 * The test answers for etcd and for the two other voters. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "replica/cache.h"
#include "consensus/raft/raft.h"

enum { SELF, B, C, VOTERS, NOBODY = VOTERS, HEARTBEAT = 10 };

static const struct engine_ops *ops;
static void *engine;
static struct effects out;
static time_ms now;
static struct etcd_request asked; /* the last request */
static uint64_t saved, reported;  /* numbers of the last SAVE, and SAVED */
static uint64_t signed_height, final, wanted_task;
static uint64_t vote_height, vote_term;
static size_t votes, reverts, faults, asks_of_peers;
static struct effect fault, wanted;
static bool halted;
static struct engine_block blocks[2][10]; /* two chains, by height */
static uint8_t field[ENGINE_FIELD_MAX];

static struct key key_of(size_t node)
{
	struct key key;
	memset(key.bytes, (int)('A' + node), sizeof(key.bytes));
	return key;
}

/* Note a question for blocks, or for a vote. */
static void note_message(struct view bytes)
{
	struct raft_message message;
	assert_int_equal(raft_message_decode(&message, bytes), ERR_OK);
	asks_of_peers += message.kind == RAFT_APPEND_REPLY;
	votes += message.kind == RAFT_PRE_VOTE_REPLY;
	if (message.kind != RAFT_PRE_VOTE)
		return;
	vote_height = message.height;
	vote_term = message.round;
}

static void note(const struct effect *effect)
{
	if (effect->type == EFFECT_SEND)
		note_message(effect->send.message);
	if (effect->type == EFFECT_ETCD)
		asked = effect->etcd;
	if (effect->type == EFFECT_SAVE)
		saved = effect->save.task;
	if (effect->type == EFFECT_SIGN)
		signed_height = effect->sign.height;
	if (effect->type == EFFECT_FINALISE)
		final = effect->finalise.height;
	halted = halted || effect->type == EFFECT_REPLAY;

	if (effect->type == EFFECT_PROPOSE ||
		effect->type == EFFECT_FETCH_SNAPSHOT ||
		effect->type == EFFECT_CANCEL_JOB) {
		wanted = *effect;
		wanted_task =
			effect->type == EFFECT_PROPOSE ? effect->job.task : 0;
	}

	if (effect->type == EFFECT_FAULT)
		fault = *effect;
	faults += effect->type == EFFECT_FAULT;
	reverts += effect->type == EFFECT_REVERT;
}

static void step(struct event event)
{
	event.now = event.wall = now;
	effects_clear(&out);
	ops->step(engine, &out, &event);
	for (size_t i = 0; i < out.count; i++)
		note(&out.items[i]);
	assert_true(ops->is_consistent(engine));
}

/* Report all writes as done, and those that follow. */
static void save_all(void)
{
	while (reported < saved) {
		reported = saved;
		step((struct event){
			.type = EVENT_SAVED, .saved.task = reported});
	}
}

/* Build two chains of blocks, which differ from `fork` on. */
static void make_chains(uint64_t fork)
{
	const struct raft_field first = {.term = 1};
	size_t size = raft_field_encode(field, sizeof(field), &first);
	for (size_t chain = 0; chain < 2; chain++) {
		for (uint64_t height = 1; height < 10; height++) {
			struct engine_block *block = &blocks[chain][height];
			int word = (int)height +
				   (height >= fork ? 16 * (int)chain : 0);
			memset(block, 0, sizeof(*block));
			memset(block->ref.hash.bytes, word, HASH_SIZE);
			block->ref.header.height = height;
			block->ref.header.parent =
				blocks[chain][height - 1].ref.hash;
			block->ref.header.engine = view_of(field, size);
			block->ref.bytes = view_of(field, size);
		}
	}
}

static size_t member_count = VOTERS;

static void setup(void)
{
	struct engine_config config = {
		.self = key_of(SELF),
		.member_count = member_count,
		.election_ms = 10 * HEARTBEAT,
		.heartbeat_ms = HEARTBEAT,
	};
	for (size_t i = 0; i < member_count; i++)
		config.members[i] = (struct engine_member){
			.key = key_of(i), .role = MEMBER_VOTER, .weight = 1};

	ops = engine_find("etcd");
	engine = calloc(1, ops->size);

	memset(blocks, 0, sizeof(blocks));
	memset(blocks[0][0].ref.hash.bytes, 99, HASH_SIZE); /* the genesis */
	blocks[1][0] = blocks[0][0];
	config.base_hash = config.network = blocks[0][0].ref.hash;
	make_chains(10);

	now = 1000;
	saved = reported = signed_height = final = wanted_task = 0;
	votes = reverts = faults = asks_of_peers = 0;
	halted = false;

	ops->init(engine, &config);
	step((struct event){.type = EVENT_START});
	save_all();
}

static void teardown(void)
{
	free(engine);
}

AROUND_EACH(setup, teardown);

/* Answer the last request: etcd has this chain up to `head`, and the blocks
 * above `deleted`. */
static void send_answer(
	size_t leader, size_t chain, uint64_t head, uint64_t deleted)
{
	uint64_t from = asked.from > deleted ? asked.from : deleted;
	struct event event = {.type = EVENT_ETCD};
	event.etcd.answer = (struct etcd_answer){
		.task = asked.task,
		.ok = true,
		.head = head,
		.head_hash = blocks[chain][head].ref.hash,
		.term = leader == NOBODY ? 0 : 5 + leader,
		.leader = key_of(leader),
	};
	if (from < head) {
		event.etcd.blocks = &blocks[chain][from + 1];
		event.etcd.block_count = head - from;
	}
	step(event);
}

static void answer(size_t leader, size_t chain, uint64_t head, uint64_t deleted)
{
	send_answer(leader, chain, head, deleted);
	save_all();
}

/* Make the block that the engine has requested. */
static void make_block(uint64_t height)
{
	assert_int_not_equal(wanted_task, 0);
	step((struct event){
		.type = EVENT_JOB_DONE,
		.job_done = {.task = wanted_task, .block = &blocks[0][height]},
	});
}

static void receive(size_t from, const struct raft_message *message)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct event event = {
		.type = EVENT_RECEIVE, .receive.from = key_of(from)};
	event.receive.message = view_of(
		bytes, raft_message_encode(bytes, sizeof(bytes), message));
	step(event);
}

/* Let a voter agree with this node as the leader. */
static void agree(size_t voter)
{
	const struct raft_message message = {
		.kind = RAFT_PRE_VOTE_REPLY,
		.term = 1,
		.round = vote_term,
	};
	receive(voter, &message);
}

/* Let this node lead, and make the first block. */
static void lead(void)
{
	answer(SELF, 0, 0, 0);
	agree(B);
	make_block(1);
}

static void beat(void)
{
	now += HEARTBEAT;
	step((struct event){.type = EVENT_TIMER});
}

static void time_out(void)
{
	step((struct event){
		.type = EVENT_ETCD, .etcd.answer.task = asked.task});
	beat();
}

static void certify(size_t chain, uint64_t height)
{
	step((struct event){
		.type = EVENT_CERTIFIED,
		.certified = {height, blocks[chain][height].ref.hash},
	});
}

TEST(a_block_is_signed_when_etcd_and_this_disk_have_it)
{
	lead();
	save_all();
	assert_true(asked.put);
	assert_int_equal(asked.from, 0);
	assert_int_equal(signed_height, 0); /* etcd has not answered */
	answer(SELF, 0, 1, 0);
	assert_int_equal(signed_height, 1);
	assert_int_equal(final, 0);
	certify(0, 1);
	assert_int_equal(final, 1);
}

/* etcd can lose a block, even if no node lies. */
TEST(a_signature_waits_for_its_promise)
{
	lead();
	save_all();
	send_answer(SELF, 0, 1, 0);
	assert_int_equal(signed_height, 0);
	save_all();
	assert_int_equal(signed_height, 1);
}

TEST(a_follower_signs_what_etcd_has)
{
	answer(B, 0, 3, 0);
	assert_int_equal(signed_height, 3);
	assert_false(asked.put);
	assert_int_equal(wanted_task, 0);
}

TEST(without_an_answer_the_same_block_is_sent_again)
{
	lead();
	time_out();
	assert_int_equal(signed_height, 0);
	assert_false(asked.put); /* first ask who leads */
	answer(SELF, 0, 0, 0);
	agree(B);
	assert_true(asked.put);
	assert_true(hash_equal(&asked.next, &blocks[0][1].ref.hash));
}

TEST(without_an_answer_the_block_may_be_there)
{
	lead();
	time_out();
	answer(SELF, 0, 1, 0);
	assert_int_equal(reverts, 0);
	assert_int_equal(signed_height, 1);
}

TEST(the_block_of_a_faster_leader_replaces_this_one)
{
	make_chains(1);
	lead();
	answer(B, 1, 1, 0);
	assert_int_equal(reverts, 1);
	assert_int_equal(signed_height, 1);
	assert_int_equal(faults, 0);
}

/* True if the node names block `height` as the last common one, and does not
 * lead. */
static bool complains(uint64_t height)
{
	beat();
	return faults == 1 && fault.fault.fault == ENGINE_FAULT_ETCD &&
	       fault.fault.height == height &&
	       hash_equal(&fault.fault.hash, &blocks[0][height].ref.hash) &&
	       !asked.lead;
}

TEST(an_etcd_that_lost_a_block_is_reported)
{
	answer(SELF, 0, 3, 0);
	answer(SELF, 0, 2, 0);
	assert_true(complains(3));
	assert_int_equal(wanted_task, 0);
	answer(SELF, 0, 2, 0);
	beat();
	assert_int_equal(faults, 1);
	answer(SELF, 0, 1, 0); /* etcd was restored once more */
	beat();
	assert_int_equal(faults, 2);
	/* The operators write the head back. */
	answer(B, 0, 3, 3);
	answer(B, 0, 4, 3);
	assert_int_equal(signed_height, 4);
}

/* Let block 3 become final while a request from block 2 waits for etcd. */
static void finalise_while_asking(void)
{
	answer(B, 0, 2, 0);
	certify(0, 2);
	answer(SELF, 0, 2, 0);
	agree(B);
	make_block(3);
	save_all();
	certify(0, 3);
	assert_int_equal(final, 3);
	assert_int_equal(asked.from, 2);
}

/* The operators would otherwise write a head back that all nodes refuse. */
TEST(the_reported_block_is_not_below_a_final_one)
{
	finalise_while_asking();
	answer(B, 0, 1, 0);
	assert_true(complains(3));
}

TEST(the_reported_block_has_its_hash_after_a_snapshot)
{
	finalise_while_asking();
	step((struct event){.type = EVENT_COMPACTED, .compacted.height = 3});
	answer(B, 0, 1, 0);
	assert_true(complains(3));
}

/* The others go on, and this node has not got each certificate. */
TEST(a_block_that_etcd_lost_goes_if_a_quorum_goes_on)
{
	make_chains(3);
	answer(B, 0, 3, 0);
	assert_int_equal(signed_height, 3);
	certify(1, 5);
	assert_false(halted);
	answer(B, 1, 5, 0);
	assert_true(halted);
	assert_int_equal(faults, 0);
}

/* Otherwise it signs them later, when the others have other blocks there. */
TEST(blocks_that_etcd_lost_go_if_this_node_has_not_signed_them)
{
	make_chains(2);
	send_answer(B, 0, 3, 0);
	assert_int_equal(signed_height, 0);
	answer(B, 1, 4, 0);
	beat();
	answer(B, 1, 4, 0);
	assert_int_equal(reverts, 1);
	assert_int_equal(faults, 0);
	certify(1, 4);
	assert_int_equal(final, 4);
}

TEST(a_new_leader_needs_the_votes_of_a_quorum)
{
	answer(SELF, 0, 2, 0);
	assert_int_equal(vote_height, 2);
	assert_int_equal(wanted_task, 0);
	agree(SELF);
	assert_int_equal(wanted_task, 0);
	agree(C);
	assert_int_not_equal(wanted_task, 0);
}

TEST(a_leader_that_is_left_alone_needs_no_votes)
{
	answer(SELF, 0, 0, 0);
	assert_int_equal(wanted_task, 0);
	step((struct event){.type = EVENT_LEAD_ALONE});
	assert_int_not_equal(wanted_task, 0);
}

TEST(a_leader_with_a_wrong_clock_makes_no_block)
{
	step((struct event){.type = EVENT_ABSTAIN, .abstain.on = true});
	answer(SELF, 0, 0, 0);
	agree(B);
	assert_int_equal(wanted_task, 0);
	step((struct event){.type = EVENT_ABSTAIN, .abstain.on = false});
	assert_int_not_equal(wanted_task, 0);
}

static bool has_leader(void)
{
	struct engine_status status;
	ops->status(engine, &status);
	return status.has_leader;
}

/* Otherwise nodes that reach etcd, but not the voters, take turns. */
TEST(a_node_replaces_the_leader_only_with_the_votes_of_a_quorum)
{
	struct event reject = {.type = EVENT_REJECT_LEADER};

	answer(B, 0, 2, 0);
	step(reject);
	assert_int_equal(vote_height, 2);
	beat();
	assert_int_equal(asked.replace, 0);
	assert_false(
		has_leader()); /* so the authority may let it go on alone */

	agree(C);
	assert_int_not_equal(asked.replace, 0);

	/* The leader stays if the cause has gone. */
	for (time_ms until = now + 80 * HEARTBEAT; now < until; beat())
		answer(B, 0, 2, 0);
	assert_int_equal(asked.replace, 0);
	assert_true(has_leader());

	/* The votes were for this term. */
	answer(C, 0, 2, 0);
	step(reject);
	beat();
	assert_int_equal(asked.replace, 0);
}

TEST(a_voter_agrees_if_the_leader_has_what_it_signed)
{
	struct raft_message message = {.kind = RAFT_PRE_VOTE, .term = 1};
	answer(B, 0, 3, 0);
	message.height = 2; /* etcd was restored, and B did not have block 3 */
	receive(B, &message);
	answer(B, 0, 3, 0);
	assert_int_equal(votes, 0);
	message.height = 3;
	message.hash = blocks[0][3].ref.hash;
	receive(B, &message);
	answer(B, 0, 3, 0);
	assert_int_equal(votes, 1);
}

TEST(a_voter_refuses_a_leader_that_lacks_what_it_is_about_to_sign)
{
	struct raft_message message = {
		.kind = RAFT_PRE_VOTE, .term = 1, .height = 2};

	send_answer(B, 0, 3, 0); /* the blocks still wait for the disk */
	assert_int_equal(signed_height, 0);
	receive(B, &message);
	time_out();
	assert_int_equal(votes, 0);
	save_all();
	assert_int_equal(signed_height, 3);
}

/* Let C ask for a vote with block 2, while a request waits for etcd. */
static void ask_for_vote(void)
{
	struct raft_message message = {.kind = RAFT_PRE_VOTE,
		.term = 1,
		.height = 2,
		.hash = blocks[0][2].ref.hash};

	answer(B, 0, 2, 0);
	receive(C, &message);
}

TEST(a_voter_refuses_a_leader_that_lacks_the_block_of_a_late_answer)
{
	ask_for_vote();
	answer(B, 0, 3, 0); /* from before etcd was restored */
	assert_int_equal(signed_height, 3);
	assert_int_equal(votes, 0);
}

TEST(a_voter_refuses_a_leader_that_has_replaced_the_block_of_a_late_answer)
{
	make_chains(3);
	answer(B, 0, 2, 0);
	receive(C, &(struct raft_message){.kind = RAFT_PRE_VOTE,
			   .term = 1,
			   .height = 3,
			   .hash = blocks[1][3].ref.hash});
	answer(B, 0, 3, 0);
	assert_int_equal(signed_height, 3);
	assert_int_equal(votes, 0);
}

TEST(a_voter_agrees_once_when_its_request_has_ended)
{
	ask_for_vote();
	answer(C, 0, 2, 0);
	answer(C, 0, 2, 0);
	assert_int_equal(votes, 1);
}

TEST(a_voter_agrees_without_etcd)
{
	ask_for_vote();
	time_out();
	assert_int_equal(votes, 1);
}

/* The backup has this node as the leader, in the same term. Other voters may
 * have signed the block that etcd has lost. */
TEST(a_leader_that_drops_a_lost_block_needs_new_votes)
{
	lead();
	uint64_t old = vote_term;
	send_answer(SELF, 0, 1, 0); /* the block still waits for the disk */
	answer(SELF, 0, 0, 0);
	assert_int_equal(reverts, 1);
	assert_int_equal(wanted_task, 0);

	uint64_t new = vote_term;
	vote_term = old;
	agree(C); /* a late reply to the first question */
	assert_int_equal(wanted_task, 0);
	vote_term = new;
	agree(C);
	assert_int_not_equal(wanted_task, 0);
}

TEST(a_leader_whose_term_returns_with_a_backup_needs_new_votes)
{
	answer(SELF, 0, 0, 0);
	agree(B);
	answer(B, 0, 0, 0);
	answer(SELF, 0, 0, 0);
	assert_int_equal(wanted_task, 0);
}

/* Lead with the vote of B alone, and make a block that changes a member. */
static void change_member(size_t node, uint8_t role)
{
	blocks[0][1].has_change = true;
	blocks[0][1].change = (struct engine_member){
		.key = key_of(node), .role = role, .weight = 1};
	lead();
	save_all();
}

/* C may have signed a block that etcd has lost. Without B, no quorum could then
 * sign the removal, and no later block could become final. */
TEST(a_removal_waits_for_the_votes_of_the_remaining_voters)
{
	change_member(B, MEMBER_LEAVES);
	assert_false(asked.put);
	answer(SELF, 0, 0, 0);
	beat();
	assert_false(asked.put);
	agree(C);
	assert_true(asked.put);
}

TEST(a_waiting_removal_gives_way_to_the_block_that_etcd_lost)
{
	make_chains(1);
	change_member(B, MEMBER_LEAVES);
	assert_false(asked.put);
	answer(SELF, 1, 1, 0);
	assert_int_equal(reverts, 1);
	assert_int_equal(signed_height, 1);
}

TEST(a_voter_that_is_down_can_be_removed)
{
	change_member(C, MEMBER_LEAVES);
	assert_true(asked.put);
}

/* A learner signs the block that promotes it, and etcd may have lost that. */
TEST(a_promotion_waits_for_the_votes_of_the_new_voters)
{
	change_member(VOTERS + 1, MEMBER_VOTER);
	assert_false(asked.put);
	agree(VOTERS + 1);
	assert_true(asked.put);
}

/* The votes of the new term must come from the voters before the change, too.
 */
TEST(a_leader_makes_a_change_of_members_again_in_a_new_term)
{
	change_member(C, MEMBER_LEAVES);
	time_out();
	answer(SELF, 0, 0, 0);
	assert_int_equal(reverts, 1);
	agree(C);
	assert_int_equal(wanted.job.height, 1);
}

TEST(an_etcd_with_another_block_is_reported)
{
	make_chains(3);
	answer(B, 0, 3, 0);
	answer(B, 1, 4, 0);
	assert_true(complains(3));
	assert_int_equal(signed_height, 3);
	assert_int_equal(reverts, 0);
}

TEST(an_invalid_block_is_reported)
{
	struct event refused = {.type = EVENT_REJECT_LEADER};
	answer(B, 0, 2, 0);
	send_answer(B, 0, 3, 0);
	refused.reject_leader.height = 3;
	step(refused);
	save_all();
	assert_int_equal(reverts, 1);
	answer(B, 0, 3, 0); /* to a request from before */
	beat();
	answer(B, 0, 3, 0);
	assert_true(complains(2));
	assert_int_equal(signed_height, 2);
}

/* Both peers send the first three blocks. Only one of them was asked. */
static void send_deleted(void)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct raft_message message = {.kind = RAFT_APPEND, .term = 1};
	message.hash = blocks[0][0].ref.hash;
	struct event event = {.type = EVENT_RECEIVE};
	event.receive.message = view_of(
		bytes, raft_message_encode(bytes, sizeof(bytes), &message));
	event.receive.blocks = &blocks[0][1];
	event.receive.block_count = 3;
	for (size_t peer = B; peer <= C; peer++) {
		event.receive.from = key_of(peer);
		step(event);
	}
}

TEST(blocks_that_etcd_has_deleted_come_from_a_peer)
{
	answer(B, 0, 6, 3);
	assert_int_equal(asks_of_peers, 1);
	assert_int_equal(signed_height, 0);
	send_deleted();
	save_all();
	assert_int_equal(signed_height, 0);
	beat();
	assert_int_equal(asked.from, 3);
	answer(B, 0, 6, 3);
	assert_int_equal(signed_height, 6);
}

/* The check of its signatures ends when this node follows etcd again. */
TEST(a_false_copy_from_a_peer_does_not_bar_the_block)
{
	answer(B, 0, 6, 3);
	send_deleted();
	beat();
	send_answer(B, 0, 6, 3);
	step((struct event){
		.type = EVENT_REJECT_LEADER, .reject_leader.height = 1});
	save_all();
	for (int i = 0; i < 4; i++) {
		beat();
		answer(B, 0, 6, 3);
		send_deleted();
		save_all();
	}
	assert_int_equal(signed_height, 6);
}

TEST(an_invalid_block_is_reported_where_a_peer_had_sent_one)
{
	struct event refused = {
		.type = EVENT_REJECT_LEADER, .reject_leader.height = 1};
	answer(B, 0, 6, 3);
	send_deleted();
	step(refused);
	save_all();
	beat();
	send_answer(B, 0, 1, 0);
	step(refused);
	save_all();
	for (int i = 0; i < 2; i++) {
		beat();
		answer(B, 0, 1, 0);
	}
	assert_true(complains(0));
}

/* ---- an etcd that sends anything ---- */

enum { SEEDS = 2000, MOVES = 200, CACHED = 4 /* blocks, if all are large */ };

static struct random dice;

static uint64_t draw(uint64_t below)
{
	return random_below(&dice, below);
}

static const struct engine_block *some_blocks(size_t *count)
{
	uint64_t first = 1 + draw(9);
	*count = draw(11 - first);
	return &blocks[draw(2)][first];
}

static void answer_anything(void)
{
	static const uint64_t most = (UINT64_C(1) << 53) - 1;
	struct event event = {.type = EVENT_ETCD};
	struct etcd_answer *answer = &event.etcd.answer;
	answer->task = asked.task;
	answer->ok = draw(8) > 0;
	answer->head = draw(20) == 0 ? most : draw(10);
	if (answer->head < 10 && draw(8) > 0)
		answer->head_hash = blocks[draw(2)][answer->head].ref.hash;
	answer->term = draw(20) == 0 ? most : draw(3) == 0 ? draw(8) : 5;
	answer->leader = key_of(draw(4) == 0 ? draw(VOTERS) : SELF);
	event.etcd.blocks = some_blocks(&event.etcd.block_count);
	step(event);
}

/* Let both other voters agree with any leader, or send blocks. */
static void receive_anything(void)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct event event = {.type = EVENT_RECEIVE};
	struct engine_status status;

	ops->status(engine, &status);
	struct raft_message message = {
		.kind = RAFT_PRE_VOTE_REPLY, .term = 1, .round = status.term};

	if (draw(2) == 0) {
		event.receive.blocks = some_blocks(&event.receive.block_count);
		message.kind = RAFT_APPEND;
		message.height = event.receive.blocks->ref.header.height - 1;
		message.hash = event.receive.blocks->ref.header.parent;
	}

	event.receive.message = view_of(
		bytes, raft_message_encode(bytes, sizeof(bytes), &message));
	for (size_t peer = B; peer <= C; peer++) {
		event.receive.from = key_of(peer);
		step(event);
	}
}

static void make_anything(void)
{
	for (size_t chain = 0; chain < 2 && wanted_task != 0; chain++) {
		const struct engine_block *block = &blocks[chain][9];
		while (block->ref.header.height > wanted.job.height)
			block--;
		if (hash_equal(&block->ref.header.parent, &wanted.job.hash))
			step((struct event){.type = EVENT_JOB_DONE,
				.job_done = {wanted_task, .block = block}});
	}
}

static void move(void)
{
	switch (draw(6)) {
	case 0:
	case 1:
		answer_anything();
		break;
	case 2:
		receive_anything();
		break;
	case 3:
		make_anything();
		break;
	case 4:
		save_all();
		break;
	default:
		beat();
	}
}

/* The first node of the network has lost its disk. The others joined later, so
 * it knows none of them. */
TEST(a_node_that_knows_nobody_asks_the_leader)
{
	teardown();
	member_count = 1;
	setup();
	member_count = VOTERS;
	answer(B, 0, 9, 5);
	now += 20 * HEARTBEAT;
	beat();
	assert_int_not_equal(asks_of_peers, 0);
}

/* No answer stops a node. A block that the engine sends to etcd is still in the
 * node's cache. */
TEST(any_answer)
{
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		teardown();
		setup();
		random_seed(&dice, seed);
		make_chains(1 + draw(10));
		for (int i = 0; i < MOVES && !halted; i++) {
			struct engine_status status;
			uint64_t last = asked.task;
			move();
			ops->status(engine, &status);
			if (asked.task != last && asked.put &&
				asked.from + CACHED < status.tip)
				fail_msg("seed %d: block %d of %d is sent",
					(int)seed, (int)asked.from + 1,
					(int)status.tip);
		}
	}
}
