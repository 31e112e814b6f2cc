/* tests/unit/replica/replica_unproved.c -- a node catches up over changes of
 * the members. Nodes 1 to 4 are the voters of the genesis, and one may lie. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/bft/bft.h"
#include "consensus/entries.h"
#include "consensus/pow/state.h"
#include "consensus/raft/raft.h"
#include "gen/vote.h"

enum { LIAR = 4, BLOCKS_MAX = 8 };

static struct {
	uint8_t bytes[BLOCKS_MAX][2048];
	struct block_ref blocks[BLOCKS_MAX + 1]; /* by height */
	uint64_t count;
	bool has_asked; /* for blocks */
	uint64_t cut;   /* the height of the last REPLICA_EFFECT_REPLAY */
	unsigned certificates, change_proofs, replays;
	uint64_t queried; /* highest block whose signatures were requested */
} bench;

static void record_effect(const struct replica_effect *effect)
{
	struct bft_message message;

	if (effect->type == REPLICA_EFFECT_SEND &&
		bft_message_decode(&message, effect->message) == ERR_OK &&
		message.kind == BFT_GET)
		bench.has_asked = true;
	if (effect->type == REPLICA_EFFECT_REPLAY)
		bench.cut = effect->height;
	bench.replays += effect->type == REPLICA_EFFECT_REPLAY;
	if (effect->type == REPLICA_EFFECT_PRECOMMIT_QUERY &&
		effect->height > bench.queried)
		bench.queried = effect->height;
	if (effect->type == REPLICA_EFFECT_CERTIFIED) {
		bench.certificates++;
		bench.change_proofs += effect->ok;
	}
}

static void make_chain(uint8_t chain)
{
	self.maker.chain = chain_init(
		self.maker.chain, self.maker.memory.state, self.genesis, chain);
}

static void begin(void)
{
	static const char *const names[] = {"a", "b", "c", "d", "e"};

	memset(&bench, 0, sizeof(bench));
	set_up();
	chain_fixture_close(&self.maker);
	self.genesis->max_faulty = 1;
	self.genesis->node_count = LIAR + 1;
	for (int i = LIAR; i >= 0; i--) {
		struct record_node *node = &self.genesis->nodes[i];
		*node = self.genesis->nodes[0];
		node->key = node_keys(i)->key;
		node->name = view_text(names[i]);
		node->role = i == 0 ? MEMBER_LEARNER : MEMBER_VOTER;
	}
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	make_chain(CHAIN_BFT);
	self.tick.wall = T0 + 1000;
}

AROUND_EACH(begin, tear_down);

static void add_block(void)
{
	uint8_t *bytes = bench.bytes[bench.count++];
	struct block_ref block =
		build_as(&self.maker, LIAR, self.tick.wall++, true);

	memcpy(bytes, block.bytes.data, block.bytes.size);
	assert_int_equal(block_open(&bench.blocks[bench.count],
				 view_of(bytes, block.bytes.size),
				 &self.genesis->network),
		ERR_OK);
}

static void add_change(int node, const char *name, uint8_t role)
{
	struct tx_builder builder;

	start_tx(&builder, AUTHORITY, bench.count + 1, self.tick.wall + MINUTE,
		0);
	add_set_node(&builder, node, name, role);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	add_block();
}

/* Add blocks that remove the nodes 1 to 3, and an empty one. */
static void leave_one_voter(void)
{
	for (int node = 1; node < LIAR; node++)
		add_change(node, "gone", MEMBER_LEAVES);
	add_block();
}

static void receive(
	struct bft_message message, const struct view *blocks, size_t count)
{
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	size_t size = bft_message_encode(bytes, sizeof(bytes), &message);

	assert_int_equal(step_receive(&node_keys(LIAR)->key,
				 view_of(bytes, size), blocks, count),
		ERR_OK);
	dispatch();
}

/* Node 4 sends all blocks, and its signature of the last one. */
static void catch_up(void)
{
	struct vote_statement last = statement_of(&bench.blocks[bench.count]);
	struct view blocks[BLOCKS_MAX];
	struct signers voters;

	open_replica("bft", MINE_NEVER);
	start_replica();
	for (int i = 0; i < 100 && !bench.has_asked; i++) {
		self.tick.now += HEARTBEAT_MS;
		receive((struct bft_message){.kind = BFT_STATE,
				.height = bench.count + 1},
			NULL, 0);
	}
	for (size_t i = 0; i < bench.count; i++)
		blocks[i] = bench.blocks[i + 1].bytes;
	receive((struct bft_message){.kind = BFT_BLOCKS, .height = 1}, blocks,
		bench.count);
	replica_signers(self.replica, &voters);
	assert_int_equal(voters.count, 1);
	sign_as(LIAR, &last);
}

/* Give the replica a block that the nodes from `first` to 4 have signed. */
static enum err prove(const struct block_ref *block, int first)
{
	static uint8_t bytes[CERTIFIED_BYTES_MAX];
	struct vote_statement statement = statement_of(block);
	struct certified certified = {.block = block->bytes};

	for (int node = first; node <= LIAR; node++) {
		struct signed_vote vote = vote_sign(MESSAGE_PRECOMMIT,
			&statement, node_keys(node), &self.genesis->network);
		struct commit_signature *list = certified.signatures;
		size_t at = certified.signatures_count++;

		for (; at > 0 && memcmp(&list[at - 1].signer, &vote.signer,
					 KEY_SIZE) > 0;
			at--)
			list[at] = list[at - 1];
		list[at] =
			(struct commit_signature){vote.signer, vote.signature};
	}

	size_t size = certified_encode(bytes, sizeof(bytes), &certified);
	enum err err = step((struct replica_event){
		.type = REPLICA_EVENT_CHANGE, .change = view_of(bytes, size)});
	dispatch();
	return err;
}

TEST(a_voter_cannot_certify_its_private_chain)
{
	struct signers voters;

	leave_one_voter();
	catch_up();
	assert_int_equal(replica_final(self.replica), 0);
	assert_int_equal(prove(&bench.blocks[3], LIAR), ERR_SIGNERS);

	/* These must sign a snapshot. */
	replica_proved_signers(self.replica, &voters);
	assert_int_equal(voters.count, 4);
}

TEST(real_changes_are_followed_one_by_one)
{
	leave_one_voter();
	catch_up();
	for (int height = 1; height <= 3; height++) {
		assert_int_equal(replica_final(self.replica), height - 1);
		assert_int_equal(prove(&bench.blocks[height], height), ERR_OK);
	}
	assert_false(replica_has_unproved(self.replica));
	assert_int_equal(replica_final(self.replica), 4);
}

TEST(a_real_change_removes_the_private_chain)
{
	leave_one_voter();
	catch_up();

	chain_disconnect(self.maker.chain, 0);
	bench.count = 0;
	add_block();
	leave_one_voter();
	assert_int_equal(prove(&bench.blocks[2], 1), ERR_OK);
	assert_int_equal(bench.cut, 1);
	assert_int_equal(replica_final(self.replica), 0);
}

/* Start with a log that has `more` blocks after those of the bench. Return the
 * statement about the last one. */
static struct vote_statement start_with_log(const char *engine, uint64_t more)
{
	self.disk.tip = bench.count + more;
	open_replica(engine, MINE_NEVER);

	struct block_ref block;
	for (uint64_t height = 1; height <= self.disk.tip; height++) {
		block = height <= bench.count
				? bench.blocks[height]
				: build_as(&self.maker, LIAR, T0, true);
		assert_int_equal(replica_restore_block(self.replica, ERR_OK,
					 block.bytes, NULL)
					 .err,
			ERR_OK);
	}
	start_replica();
	return statement_of(&block);
}

static struct vote_statement restore(const char *engine, uint64_t more)
{
	make_chain(engine_find(engine)->chain);
	leave_one_voter();
	return start_with_log(engine, more);
}

/* Three voters of the genesis are no quorum once node 0 votes, too. They may
 * have signed a block in a round that was lost. */
TEST(a_later_change_needs_the_voters_before_it)
{
	struct tx_builder builder;

	start_tx(&builder, AUTHORITY, 9, self.tick.wall + MINUTE, 0);
	add_set_node(&builder, 0, "a", MEMBER_VOTER);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	add_block();
	leave_one_voter();
	start_with_log("bft", 0);
	assert_int_equal(prove(&bench.blocks[2], 2), ERR_SIGNERS);

	/* The same for a block that this node does not have. */
	chain_disconnect(self.maker.chain, 1);
	bench.count = 2;
	leave_one_voter();
	assert_int_equal(bench.blocks[3].header.height, 2);
	assert_int_equal(prove(&bench.blocks[3], 2), ERR_SIGNERS);

	assert_int_equal(replica_proved_height(self.replica), 0);
	assert_int_equal(prove(&bench.blocks[2], 1), ERR_OK);
	assert_int_equal(replica_proved_height(self.replica), 2);
}

/* A node stores the proof of a change with its own block of that height, and
 * does not verify it again. */
TEST(the_certificate_of_another_block_proves_no_change)
{
	struct tx_builder builder;

	make_chain(CHAIN_RAFT);
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	add_set_node(&builder, 1, "gone", MEMBER_LEAVES);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	add_block();
	struct vote_statement other = start_with_log("raft", 0);

	other.hash.bytes[0] ^= 1;
	for (int node = 2; node <= LIAR; node++)
		sign_as(node, &other);
	assert_int_equal(bench.certificates, 1);
	assert_int_equal(bench.change_proofs, 0);
}

/* etcd has lost the removal of node 1, which then signs the block that replaces
 * it. */
TEST(a_change_that_etcd_lost_gives_way_to_the_voters_before_it)
{
	make_chain(CHAIN_ETCD);
	add_change(1, "gone", MEMBER_LEAVES);
	struct vote_statement other = start_with_log("etcd", 0);

	other.hash.bytes[0] ^= 1;
	sign_as(1, &other);
	sign_as(2, &other);
	assert_false(replica_is_halted(self.replica));
	sign_as(3, &other);
	assert_true(replica_is_halted(self.replica));
	assert_int_equal(bench.replays, 1);
	/* The other block may be a change, too, and need further signatures. */
	assert_int_equal(bench.certificates, 0);
}

/* The voters that replaced the lost change may have left since. */
TEST(with_etcd_a_change_needs_its_proof_without_byzantine_voters)
{
	self.genesis->max_faulty = 0;
	chain_fixture_close(&self.maker);
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	restore("etcd", 0);
	assert_int_equal(replica_proved_height(self.replica), 0);
	assert_int_equal(prove(&bench.blocks[1], 1), ERR_OK);
	assert_int_equal(replica_final(self.replica), 1);
}

/* The engine no longer has the hashes of the changes' blocks. */
static void follow_old_changes(const char *engine, uint64_t depth)
{
	struct vote_statement last = restore(engine, depth + 10);

	sign_as(LIAR, &last);
	for (int height = 1; height <= 3; height++) {
		assert_int_equal(replica_final(self.replica), 0);
		assert_int_equal(
			replica_proved_height(self.replica), height - 1);
		assert_int_equal(prove(&bench.blocks[height], height), ERR_OK);
	}
	assert_int_equal(replica_final(self.replica), last.height);
}

TEST(old_changes_with_bft)
{
	follow_old_changes("bft", ENTRIES_RING_MAX);
}

TEST(old_changes_with_raft)
{
	follow_old_changes("raft", ENTRIES_RING_MAX);
}

TEST(old_changes_with_etcd)
{
	follow_old_changes("etcd", ENTRIES_RING_MAX);
}

TEST(old_changes_with_pow)
{
	follow_old_changes("pow", POW_REORG_MAX);
}

/* The engine does not prevote while it lacks a final block. */
TEST(pow_does_not_wait_for_an_old_change)
{
	restore("pow", POW_REORG_MAX + 10);
	const struct pow *pow = self.replica->host.engine;

	assert_int_equal(prove(&bench.blocks[1], 1), ERR_OK);
	assert_int_equal(pow->missing_certified.height, 0);
}

/* The engine does not know that a proved block is final, and may revert it. */
TEST(a_proof_does_not_cover_another_branch)
{
	struct signers voters;

	restore("pow", 0);
	assert_int_equal(prove(&bench.blocks[1], 1), ERR_OK);
	assert_int_equal(prove(&bench.blocks[2], 2), ERR_OK);

	struct unproved *unproved = &self.replica->ledger.unproved;
	struct engine_member second = {.key = node_keys(2)->key};
	ledger_revert(self.replica, 1, 0, direct_step());
	replica_proved_signers(self.replica, &voters);
	assert_int_equal(voters.count, 3);

	unproved_add(unproved, &bench.blocks[2], &second, &voters);
	assert_int_equal(replica_proved_height(self.replica), 1);
}

/* ---- a quorum of other voters than those at the block's height ---- */

/* Add two voters, and block 3. It needs four signatures. With those of the
 * nodes 2 to 4 alone, another block can still replace it. */
static struct vote_statement add_two_voters(void)
{
	add_change(0, "a", MEMBER_VOTER);
	add_change(5, "f", MEMBER_VOTER);
	add_block();
	return statement_of(&bench.blocks[3]);
}

static void sign_as_three(const struct vote_statement *statement)
{
	for (int node = 2; node <= LIAR; node++)
		sign_as(node, statement);
}

/* Three signatures of the last block arrive, and then all blocks. */
static void receive_signatures_first(void)
{
	struct vote_statement last = statement_of(&bench.blocks[bench.count]);
	struct raft_message append = {
		.kind = RAFT_APPEND,
		.term = 7,
		.hash = bench.blocks[1].header.parent,
	};
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	size_t size = raft_message_encode(bytes, sizeof(bytes), &append);
	struct view blocks[BLOCKS_MAX];

	open_replica("raft", MINE_NEVER);
	start_replica();
	sign_as_three(&last);
	for (size_t i = 0; i < bench.count; i++)
		blocks[i] = bench.blocks[i + 1].bytes;
	assert_int_equal(step_receive(&node_keys(LIAR)->key,
				 view_of(bytes, size), blocks, bench.count),
		ERR_OK);
	dispatch();
	assert_int_equal(tip_height(), bench.count);
}

TEST(early_signatures_count_when_their_block_arrives)
{
	make_chain(CHAIN_RAFT);
	add_block();
	add_block();
	receive_signatures_first();
	assert_int_equal(replica_final(self.replica), 2);
}

TEST(early_signatures_need_the_voters_that_have_joined)
{
	make_chain(CHAIN_RAFT);
	struct vote_statement last = add_two_voters();

	receive_signatures_first();
	assert_int_equal(replica_final(self.replica), 0);
	sign_as(5, &last);
	assert_int_equal(replica_final(self.replica), 3);
}

/* The liar continues the lost block with removals that the authority has signed
 * for the real chain. */
TEST(later_removals_do_not_lower_the_quorum)
{
	make_chain(CHAIN_RAFT);
	struct vote_statement lost = add_two_voters();

	add_change(0, "a", MEMBER_LEAVES);
	add_change(5, "f", MEMBER_LEAVES);
	start_with_log("raft", 0);
	sign_as_three(&lost);
	assert_int_equal(replica_final(self.replica), 0);
	sign_as(1, &lost);
	assert_int_equal(replica_final(self.replica), 3);
}

/* ---- votes that name their voter set ---- */

static const struct id unsettled = {{0}};

/* Return the id of the voters from `first` to `last`. */
static struct id set_of(int first, int last)
{
	struct signers voters = {.count = 0};

	for (int node = first; node <= last; node++)
		signers_set(&voters, &node_keys(node)->key, 1);
	return signers_id(&voters);
}

static struct vote_statement vote_at(uint64_t height, struct id voter_set)
{
	return statement_in_round(&bench.blocks[height], 0, &voter_set, 1);
}

static void assert_own_vote(uint64_t height, struct vote_statement expected)
{
	struct vote_statement own = statement_of(&bench.blocks[height]);

	assert_true(ledger_name_voters(self.replica, &own));
	assert_true(statement_equal(&own, &expected));
}

TEST(a_vote_names_the_voters_before_its_block)
{
	make_chain(CHAIN_POW);
	struct vote_statement other = add_two_voters();

	start_with_log("pow", 0);
	assert_own_vote(1, vote_at(1, set_of(1, 4)));
	assert_own_vote(2, vote_at(2, set_of(0, 4)));
	assert_own_vote(3, vote_at(3, unsettled));
	assert_int_equal(prove(&bench.blocks[1], 1), ERR_OK);
	assert_own_vote(1, vote_at(1, set_of(1, 4)));
	assert_own_vote(3, vote_at(3, set_of(0, 5)));

	other.hash.bytes[0] ^= 1;
	assert_false(ledger_name_voters(self.replica, &other));
}

/* Other voters may have signed it before they executed the next block. */
TEST(a_block_of_version_2_gets_the_old_votes)
{
	struct tx_builder builder;
	struct op_signal_version signal = {3};
	struct op_upgrade upgrade = {3, 3};

	chain_fixture_close(&self.maker);
	self.genesis->protocol_version = 2;
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
	make_chain(CHAIN_RAFT);
	for (int node = 1; node <= LIAR; node++) {
		start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
		builder.tx.wallet = node_keys(node)->key;
		ADD_OP(&builder, op_signal_version, &signal);
		assert_int_equal(pool_put_signed(&self.maker, &builder,
					 node_keys(node), self.genesis),
			ERR_OK);
	}
	add_block();
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_upgrade, &upgrade);
	assert_int_equal(
		pool_put(&self.maker, &builder, AUTHORITY, self.genesis),
		ERR_OK);
	add_block();
	add_block();

	start_with_log("raft", 0);
	assert_own_vote(2, statement_of(&bench.blocks[2]));
	assert_own_vote(3, vote_at(3, set_of(1, 4)));
}

/* Without the blocks, a mining node cannot see that two voters have joined. */
TEST(early_votes_of_other_voters_only_cause_a_query)
{
	make_chain(CHAIN_POW);
	struct vote_statement final = add_two_voters();
	struct vote_statement vote = vote_at(3, set_of(0, 5));

	open_replica("pow", MINE_NEVER);
	start_replica();
	sign_as_three(&vote);
	assert_int_equal(bench.certificates, 0);

	for (int i = 0; i < 100 && bench.queried < 3; i++) {
		self.tick.now += HEARTBEAT_MS;
		step_type(REPLICA_EVENT_TIMER);
		dispatch();
	}
	assert_int_equal(bench.queried, 3);
	sign_as_three(&final);
	assert_int_equal(bench.certificates, 1);
}

/* This node's own changes may be on the branch that loses. */
TEST(votes_of_the_proved_voters_count_on_another_branch)
{
	make_chain(CHAIN_RAFT);
	add_change(1, "gone", MEMBER_LEAVES);
	add_block();
	start_with_log("raft", 0);

	struct vote_statement other = vote_at(2, set_of(1, 4));
	other.hash.bytes[0] ^= 1;
	sign_as_three(&other);
	assert_int_equal(bench.certificates, 1);
}

TEST(unsettled_votes_count_only_for_an_executed_block)
{
	make_chain(CHAIN_RAFT);
	add_two_voters();
	start_with_log("raft", 0);

	struct vote_statement vote = vote_at(3, unsettled);
	struct vote_statement later = vote;
	later.height++;
	for (int node = 1; node <= LIAR; node++)
		sign_as(node, &later);
	assert_int_equal(bench.certificates, 0);
	for (int node = 1; node <= LIAR; node++)
		sign_as(node, &vote);
	assert_int_equal(replica_final(self.replica), 3);
}

/* The additions may be final elsewhere, and the removals may be lost. */
TEST(unsettled_votes_need_a_quorum_of_each_voter_set)
{
	make_chain(CHAIN_RAFT);
	add_two_voters();
	add_change(0, "a", MEMBER_LEAVES);
	add_change(5, "f", MEMBER_LEAVES);
	add_block();
	start_with_log("raft", 0);

	struct vote_statement vote = vote_at(6, unsettled);
	sign_as_three(&vote);
	assert_int_equal(replica_final(self.replica), 0);
	sign_as(1, &vote);
	assert_int_equal(replica_final(self.replica), 6);
}

/* The engine `bft` counts the votes of a round itself. */
TEST(bft_ignores_votes_of_other_voters)
{
	add_block();
	start_with_log("bft", 0);

	struct vote_statement vote = vote_at(1, set_of(0, 5));
	vote.round = 1;
	sign_as_three(&vote);
	assert_int_equal(replica_final(self.replica), 0);
	vote.voter_set[0] = set_of(1, 4);
	sign_as_three(&vote);
	assert_int_equal(replica_final(self.replica), 1);
}
