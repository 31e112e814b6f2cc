/* tests/unit/replica/replica_precommit.c -- a replica turns signatures of nodes
 * into certificates and final blocks, and into evidence of double signing. */
/* test: short */
#include "replica_fixture.h"

AROUND_EACH(set_up, tear_down);

static struct {
	uint64_t final;
	/* effects of each kind; reset_counts() clears the first three */
	unsigned certified, passed, evidence, contradictions;
	struct key first_passed; /* signer of the first signature passed on */
	size_t certificate_size;
	uint8_t certificate[CERTIFICATE_BYTES_MAX];
	struct double_signing double_signing;
	uint8_t double_signing_bytes[DOUBLE_SIGNING_BYTES_MAX];
	/* the last requests: a header to mine, and a block to sign */
	uint64_t mine_task;
	size_t header_size, field;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
	bool sign;
	struct vote_statement wanted;
	/* this node's last prevote, and the proof that a quorum prevoted a
	 * block */
	struct vote_statement prevoted;
	bool is_slow; /* true: the proof does not become durable */
	size_t justified_size;
	uint8_t justified[CERTIFICATE_BYTES_MAX];
} bench;

static void take_evidence(const struct replica_effect *effect)
{
	bench.evidence++;
	memcpy(bench.double_signing_bytes, effect->bytes.data,
		effect->bytes.size);
	assert_int_equal(double_signing_decode(&bench.double_signing,
				 view_of(bench.double_signing_bytes,
					 effect->bytes.size)),
		ERR_OK);
	assert_int_equal(double_signing_verify(
				 &bench.double_signing, &self.genesis->network),
		ERR_OK);
}

static void record_effect(const struct replica_effect *effect)
{
	struct signed_vote precommit;

	if (effect->type == REPLICA_EFFECT_CERTIFIED) {
		bench.certified++;
		bench.certificate_size = effect->bytes.size;
		memcpy(bench.certificate, effect->bytes.data,
			effect->bytes.size);
	} else if (effect->type == REPLICA_EFFECT_CONTRADICTION) {
		bench.contradictions++;
	} else if (effect->type == REPLICA_EFFECT_PRECOMMIT) {
		assert_int_equal(vote_open(&precommit, effect->bytes), ERR_OK);
		if (bench.passed++ == 0)
			bench.first_passed = precommit.signer;
	} else if (effect->type == REPLICA_EFFECT_EVIDENCE) {
		take_evidence(effect);
	} else if (effect->type == REPLICA_EFFECT_FINAL) {
		bench.final = effect->height;
	} else if (effect->type == REPLICA_EFFECT_MINE) {
		bench.mine_task = effect->task;
		bench.header_size = effect->bytes.size;
		bench.field = effect->field;
		if (effect->bytes.size > 0)
			memcpy(bench.header, effect->bytes.data,
				effect->bytes.size);
	} else if (effect->type == REPLICA_EFFECT_PREVOTE) {
		assert_int_equal(vote_open(&precommit, effect->bytes), ERR_OK);
		if (key_equal(&precommit.signer, &node_keys(0)->key) &&
			precommit.statement.height > bench.prevoted.height)
			bench.prevoted = precommit.statement;
	} else if (effect->type == REPLICA_EFFECT_JUSTIFIED) {
		bench.justified_size = effect->bytes.size;
		memcpy(bench.justified, effect->bytes.data, effect->bytes.size);
	} else if (effect->type == REPLICA_EFFECT_SIGN) {
		struct block_ref block = block_at(effect->height);
		bench.sign = true;
		bench.wanted = statement_of(&block);
		assert_true(hash_equal(&block.hash, &effect->hash));
	}
}

static void keep_justified(void)
{
	struct view bytes = view_of(bench.justified, bench.justified_size);
	if (bytes.size == 0 || bench.is_slow)
		return;
	bench.justified_size = 0;
	assert_int_equal(
		step((struct replica_event){
			.type = REPLICA_EVENT_JUSTIFIED, .certificate = bytes}),
		ERR_OK);
	dispatch();
}

static void begin(const char *engine)
{
	memset(&bench, 0, sizeof(bench));
	open_replica(engine, MINE_ALWAYS);
	start_replica();
}

static void reset_counts(void)
{
	bench.certified = bench.passed = bench.evidence = 0;
}

static struct vote_statement statement_at(uint64_t height, uint8_t which)
{
	struct vote_statement statement = {.height = height};

	memset(&statement.hash, which, sizeof(statement.hash));
	return statement;
}

static struct signed_vote signed_by(
	int node, const struct vote_statement *statement)
{
	return vote_sign(MESSAGE_PRECOMMIT, statement, node_keys(node),
		&self.genesis->network);
}

/* Deliver the signature of node `by` for a block. Node `from` sends it. */
static enum err deliver_precommit(
	int by, int from, const struct vote_statement *statement)
{
	struct signed_vote precommit = signed_by(by, statement);

	reset_counts();
	return deliver_signed(from, &precommit);
}

/* Let the tested node sign a block. */
static void sign_own(const struct vote_statement *statement)
{
	struct signed_vote own = signed_by(0, statement);

	reset_counts();
	votes_add_own(self.replica, &own, direct_step());
	dispatch();
}

static void assert_certifies(
	const struct vote_statement *statement, size_t signers_count)
{
	struct signers signers;
	struct certificate certificate;
	struct vote_statement out;

	replica_signers(self.replica, &signers);
	assert_int_equal(
		certificate_decode(&certificate,
			view_of(bench.certificate, bench.certificate_size)),
		ERR_OK);
	assert_int_equal(certificate.signatures_count, signers_count);
	assert_int_equal(certificate_verify(&out, &certificate,
				 &self.genesis->network, &signers),
		ERR_OK);
	assert_true(statement_equal(&out, statement));
}

/* ---- certificates, with the engine `raft` ---- */

TEST(a_certificate)
{
	struct vote_statement at = statement_at(3, 1);

	begin("raft");
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(bench.certified + bench.passed, 0);
	/* Node 2 passes on node 1's signature, which counts only once. */
	assert_int_equal(deliver_precommit(1, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	assert_int_equal(deliver_precommit(2, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 1);
	assert_int_equal(bench.passed, 0);
	assert_certifies(&at, 2);
	/* A later copy of the certificate has this node's signature, too. */
	sign_own(&at);
	assert_int_equal(bench.certified, 0);
	votes_certify(self.replica, &at, true, direct_step());
	dispatch();
	assert_int_equal(bench.certified, 1);
	assert_certifies(&at, 3);
}

TEST(what_is_refused)
{
	struct vote_statement at = statement_at(3, 1), other = at;
	uint8_t message[PRECOMMIT_BYTES_MAX];

	begin("raft");
	other.chain = 1;
	assert_int_equal(deliver_precommit(1, 1, &other), ERR_NETWORK);
	struct signed_vote precommit = signed_by(1, &at);
	precommit.signature.bytes[9] ^= 1;
	assert_int_equal(deliver_signed(1, &precommit), ERR_SIGNATURE);
	size_t size = vote_to_bytes(message, &precommit);
	assert_int_equal(step_vote(REPLICA_EVENT_PRECOMMIT, &node_keys(1)->key,
				 view_of(message, size - 1)),
		ERR_ENCODING);
	/* Signatures of non-voters are not counted, nor those for the genesis
	 * or for a height far above the chain. */
	assert_int_equal(deliver_precommit(7, 1, &at), ERR_OK);
	assert_int_equal(deliver_precommit(8, 1, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	at = statement_at(0, 1); /* height 0 is the genesis */
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(deliver_precommit(2, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	at = statement_at(1000000, 1);
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(deliver_precommit(2, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	votes_certify(self.replica, &at, true, direct_step());
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(deliver_precommit(2, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 1);
}

TEST(a_double_signer)
{
	struct vote_statement one = statement_at(3, 1);
	struct vote_statement two = statement_at(3, 2);
	struct vote_statement three = statement_at(3, 3);

	begin("raft");
	assert_int_equal(deliver_precommit(1, 1, &one), ERR_OK);
	assert_int_equal(deliver_precommit(1, 2, &two), ERR_OK);
	assert_int_equal(bench.evidence, 1);
	assert_true(
		key_equal(&bench.double_signing.signer, &node_keys(1)->key));
	/* This node passes the first signature on to both other nodes, but the
	 * second one not back to its sender. */
	assert_int_equal(bench.passed, 3);
	assert_int_equal(deliver_precommit(1, 1, &two), ERR_OK);
	assert_int_equal(deliver_precommit(1, 1, &three), ERR_OK);
	assert_int_equal(bench.evidence + bench.passed, 0);
}

/* ---- finality, with the engine `pow` ---- */

static void mine(void)
{
	uint64_t tip = tip_height();

	assert_true(bench.header_size > 0);
	for (uint32_t nonce = 0; nonce < TRIES; nonce++) {
		self.tick.now += 1000;
		self.tick.wall += 1000;
		bool good = step_mined(bench.mine_task, nonce, nonce);
		dispatch();
		if (good)
			break;
	}
	assert_int_equal(tip_height(), tip + 1);
}

/* Let the other nodes announce the same tip, and their final height. */
static void announce_tips(void)
{
	uint8_t bytes[POW_MESSAGE_BYTES_MAX], header[REPLICA_HEADER_MAX];
	struct chain_tip tip = chain_tip(replica_chain(self.replica));
	struct pow_message message = {
		.kind = 1,
		.height = tip.height,
		.hash = tip.hash,
		.heights_count = 2,
	};
	struct view block;
	size_t size = pow_message_encode(bytes, sizeof(bytes), &message);

	assert_true(replica_block(self.replica, tip.height, &block));
	block = view_of(header, replica_header_only(header, block));
	for (int from = 1; from < 4; from++) {
		assert_int_equal(step_receive(&node_keys(from)->key,
					 view_of(bytes, size), &block, 1),
			ERR_OK);
		dispatch();
	}
}

/* Deliver a prevote of node `by`. */
static enum err deliver_prevote(int by, const struct signed_vote *prevote)
{
	uint8_t message[PRECOMMIT_BYTES_MAX];
	size_t size = vote_to_bytes(message, prevote);
	enum err err = step_vote(REPLICA_EVENT_PREVOTE, &node_keys(by)->key,
		view_of(message, size));

	if (err == ERR_OK) {
		dispatch();
		keep_justified();
	}
	return err;
}

/* Let a node prevote the block that this node has prevoted. */
static struct signed_vote prevoted_by(int node)
{
	return vote_sign(MESSAGE_PREVOTE, &bench.prevoted, node_keys(node),
		&self.genesis->network);
}

static void prevote(int by)
{
	struct signed_vote prevote = prevoted_by(by);

	assert_int_equal(deliver_prevote(by, &prevote), ERR_OK);
}

/* Mine blocks, and let all voters prevote them, until the replica requests this
 * node's signature for a block at this height. */
static void mine_until_signed(uint64_t height)
{
	while (bench.wanted.height < height) {
		mine();
		announce_tips();
		for (int by = 1; by < 4 && bench.prevoted.height > 0; by++)
			prevote(by);
	}
}

TEST(justified_when_that_is_durable)
{
	begin("pow");
	while (bench.prevoted.height == 0) {
		mine();
		announce_tips();
	}
	assert_int_equal(tip_height(), 3);

	struct signed_vote precommit = prevoted_by(1);
	precommit.signature.bytes[9] ^= 1;
	assert_int_equal(deliver_prevote(1, &precommit), ERR_SIGNATURE);
	assert_int_equal(bench.justified_size, 0);

	bench.is_slow = true;
	prevote(1);
	assert_true(bench.justified_size > 0);
	assert_false(bench.sign);

	bench.is_slow = false;
	keep_justified();
	assert_true(bench.sign);

	/* A prevote does not count as a signature, nor vice versa. */
	precommit = prevoted_by(2);
	assert_int_equal(deliver_signed(2, &precommit), ERR_SIGNATURE);
	precommit = signed_by(2, &bench.prevoted);
	precommit.statement.hash.bytes[0] ^= 1;
	assert_int_equal(deliver_prevote(2, &precommit), ERR_SIGNATURE);
}

/* The proof comes back from the disk, where it may have been damaged. */
TEST(a_damaged_proof_justifies_nothing)
{
	struct replica_event event = {.type = REPLICA_EVENT_JUSTIFIED};

	begin("pow");
	while (bench.prevoted.height == 0) {
		mine();
		announce_tips();
	}
	bench.is_slow = true;
	prevote(1);

	event.certificate = view_of(bench.justified, bench.justified_size - 1);
	assert_int_equal(step(event), ERR_ENCODING);
	dispatch();

	event.certificate.size++;
	bench.justified[bench.justified_size - 1] ^= 1;
	assert_int_not_equal(step(event), ERR_OK);
	dispatch();
	assert_false(bench.sign);
}

TEST(finality)
{
	begin("pow");
	mine_until_signed(1);
	struct vote_statement at = bench.wanted;

	sign_own(&at);
	assert_int_equal(bench.passed, 2); /* sent to both other nodes */
	assert_int_equal(bench.certified, 0);
	assert_int_equal(bench.final, 0);

	/* The second signature is passed on, and makes the block final. */
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(bench.passed, 1);
	assert_int_equal(bench.certified, 1);
	assert_certifies(&at, 2);
	assert_int_equal(bench.final, 1);
	assert_int_equal(replica_final(self.replica), 1);

	/* The same signature is not passed on again. */
	assert_int_equal(deliver_precommit(1, 2, &at), ERR_OK);
	assert_int_equal(bench.passed, 0);

	/* A signature for another block at a final height is still evidence of
	 * double signing. */
	struct vote_statement other = at;
	other.hash.bytes[0] ^= 1;
	assert_int_equal(deliver_precommit(1, 2, &other), ERR_OK);
	assert_int_equal(bench.evidence, 1);
}

/* Node 1 has lost its disk, and signs another block at a final height. With
 * node 2's signature, that block has a quorum, too. */
TEST(a_contradiction)
{
	struct replica_head head;

	begin("pow");
	mine_until_signed(1);
	struct vote_statement at = bench.wanted, other = at;
	other.hash.bytes[0] ^= 1;
	sign_own(&at);
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(bench.final, 1);
	assert_int_equal(deliver_precommit(1, 1, &other), ERR_OK);
	assert_int_equal(bench.evidence, 1);
	/* This node sends its own signature first, then those of node 1. So a
	 * node with the other block detects the contradiction, too. */
	assert_int_equal(bench.passed, 5);
	assert_true(key_equal(&bench.first_passed, &node_keys(0)->key));
	assert_int_equal(deliver_precommit(2, 2, &other), ERR_OK);
	assert_int_equal(bench.contradictions, 0);
	assert_int_equal(deliver_precommit(1, 2, &other), ERR_OK);
	assert_int_equal(bench.contradictions, 1);
	assert_int_equal(bench.certified, 0);
	/* This node keeps the block that it made final. */
	replica_final_head(self.replica, &head);
	assert_true(hash_equal(&head.tip.hash, &at.hash));

	/* It has halted, but still signs that block for the other side. */
	bench.passed = 0;
	assert_true(replica_is_halted(self.replica));
	assert_int_equal(
		step((struct replica_event){.type = REPLICA_EVENT_QUERY,
			.query = {node_keys(2)->key, 1, &at}}),
		ERR_OK);
	dispatch();
	assert_int_equal(bench.passed, 1);
	assert_true(key_equal(&bench.first_passed, &node_keys(0)->key));
}

/* Restart the replica with the blocks of its log. */
static void restart(void)
{
	struct replica *old = self.replica;
	void *memory = self.memory;
	uint64_t tip = tip_height();
	struct view bytes;

	self.disk.tip = tip;
	open_replica("pow", MINE_ALWAYS);
	for (uint64_t height = 1; height <= tip; height++) {
		assert_true(replica_block(old, height, &bytes));
		assert_int_equal(
			replica_restore_block(self.replica, ERR_OK, bytes, NULL)
				.err,
			ERR_OK);
	}
	free(memory);
	start_replica();
}

/* The disk has room for only one proof that a quorum prevoted a block. Late
 * votes for a lower block must not replace the proof for a higher one. */
TEST(the_highest_proof_stays_after_a_restart)
{
	static uint8_t proof[CERTIFICATE_BYTES_MAX];

	begin("pow");
	mine_until_signed(1);
	struct vote_statement low = bench.wanted;
	bench.is_slow = true;
	while (bench.justified_size == 0) {
		mine();
		announce_tips();
		prevote(1);
	}
	assert_true(bench.prevoted.height > low.height);
	size_t size = bench.justified_size;
	memcpy(proof, bench.justified, size);
	restart();
	assert_int_equal(
		step((struct replica_event){.type = REPLICA_EVENT_JUSTIFIED,
			.certificate = view_of(proof, size)}),
		ERR_OK);
	dispatch();
	bench.justified_size = 0;
	bench.prevoted = low;
	prevote(1);
	prevote(2);
	assert_int_equal(bench.justified_size, 0);
}

/* The fourth voter leaves. From then on two of three are a quorum, but the
 * block with this change needs three of the four, because a client that has
 * only the old members must be able to verify it. The node that leaves is one
 * of the four. */
TEST(a_change_of_members)
{
	static struct tx_builder builder;
	struct genesis *genesis = self.genesis;

	genesis->nodes[3] = genesis->nodes[0];
	genesis->nodes[3].key = node_keys(3)->key;
	genesis->nodes[3].name = view_text("fourth");
	genesis->node_count = 4;
	begin("pow");
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	add_set_node(&builder, 3, "fourth", 0);
	submit_tx(&builder, AUTHORITY);
	mine_until_signed(2); /* block 2 has the change */
	struct vote_statement at = bench.wanted;
	restart();
	sign_own(&at);
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	assert_int_equal(deliver_precommit(3, 3, &at), ERR_OK);
	assert_int_equal(bench.certified, 1);
	assert_certifies(&at, 3);
}

/* Node 2 gets five of seven votes. From then on no quorum can do without it,
 * and neither can the block with this change. */
TEST(a_change_of_weights)
{
	static struct tx_builder builder;
	struct op_set_weight op = {node_keys(2)->key, 5};

	begin("pow");
	state_set_chain(chain_state(replica_chain(self.replica)), CHAIN_BFT);
	start_tx(&builder, AUTHORITY, 1, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_set_weight, &op);
	submit_tx(&builder, AUTHORITY);
	mine_until_signed(2); /* block 2 has the change */
	struct vote_statement at = bench.wanted;
	sign_own(&at);
	assert_int_equal(deliver_precommit(1, 1, &at), ERR_OK);
	assert_int_equal(bench.certified, 0);
	assert_int_equal(deliver_precommit(2, 2, &at), ERR_OK);
	assert_int_equal(bench.certified, 1);
	assert_certifies(&at, 3);
}
