/* tests/unit/replica/certificate.c -- signatures of precommits are collected
 * into certificates, and a node that signs two precommits at one height is
 * detected. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "replica/certify.h"
#include "support/keys.h"

enum { NODES = 5, HEIGHTS = 4 };

static const struct hash network = {{0x55}};
static struct keypair pairs[NODES + 1]; /* the last key is no signer's */
static struct signers signers;
static struct certify *certify;

static void begin(void)
{
	static uint8_t memory[1 << 17] __attribute__((aligned(64)));

	memset(memory, 0, sizeof(memory));
	assert_true(certify_bytes(HEIGHTS) <= sizeof(memory));
	certify = certify_init(memory, HEIGHTS);
	signers = (struct signers){.needed = 0};
	for (uint8_t i = 0; i <= NODES; i++) {
		pairs[i] = pair_of(i);
		if (i < NODES)
			signers_set(&signers, &pairs[i].key, 1);
	}
	signers_set_needed(&signers, 0);
}

AROUND_EACH(begin, NULL);

static struct vote_statement statement_at(uint64_t height, uint8_t which)
{
	struct vote_statement statement = {.height = height};

	memset(&statement.hash, which, sizeof(statement.hash));
	memset(&statement.state_root, 0x77, sizeof(statement.state_root));
	return statement;
}

static enum certify_result add_statement(
	size_t node, const struct vote_statement *statement)
{
	struct signed_vote before;
	struct signed_vote precommit =
		vote_sign(MESSAGE_PRECOMMIT, statement, &pairs[node], &network);

	assert_int_equal(
		vote_verify(&precommit, MESSAGE_PRECOMMIT, &network), ERR_OK);
	enum certify_result seen = certify_classify(certify, &precommit);
	assert_int_equal(certify_add(certify, &precommit, &before), seen);
	if (seen == CERTIFY_DOUBLE_SIGNED)
		assert_false(statement_equal(
			&before.statement, &precommit.statement));
	return seen;
}

static enum certify_result add(size_t node, uint64_t height, uint8_t which)
{
	struct vote_statement statement = statement_at(height, which);

	return add_statement(node, &statement);
}

/* Add a node's vote for a block of height 5 in this round. */
static enum certify_result vote(size_t node, uint64_t round, uint8_t which)
{
	struct vote_statement statement = statement_at(5, which);

	statement.round = round;
	return add_statement(node, &statement);
}

/* Make a certificate of the votes for a block of height 5 in this round. */
static size_t count_votes(
	uint64_t round, uint8_t which, uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct vote_statement statement = statement_at(5, which);

	statement.round = round;
	return certify_build(certify, &statement, &signers, NULL, out);
}

static size_t make_certificate(uint64_t height, uint8_t which,
	const struct signers *also, uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct vote_statement statement = statement_at(height, which);

	return certify_build(certify, &statement, &signers, also, out);
}

static enum err verify(struct view bytes, const struct signers *by)
{
	struct certificate certificate;
	struct vote_statement out;
	enum err err = certificate_decode(&certificate, bytes);

	return err != ERR_OK
		       ? err
		       : certificate_verify(&out, &certificate, &network, by);
}

TEST(m_of_n)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	assert_int_equal(quorum_of(5, 0), 3);
	assert_int_equal(quorum_of(4, 0), 3);
	assert_int_equal(quorum_of(5, 1), 4);
	assert_int_equal(quorum_of(6, 1), 4);
	assert_int_equal(quorum_of(7, 2), 5);
	assert_int_equal(quorum_of(1, 1), 1);
	assert_int_equal(quorum_of_weights((uint32_t[]){0, 0}, 2, 0), 1);
	assert_int_equal(add(4, 9, 1), CERTIFY_NEW);
	assert_int_equal(add(4, 9, 1), CERTIFY_REPEATED);
	assert_int_equal(add(NODES, 9, 1), CERTIFY_NEW);
	assert_int_equal(add(2, 9, 1), CERTIFY_NEW);
	/* Node 3 signs another block at height 9. */
	assert_int_equal(add(3, 9, 2), CERTIFY_NEW);
	assert_int_equal(make_certificate(9, 1, NULL, bytes), 0);
	assert_int_equal(add(0, 9, 1), CERTIFY_NEW);
	size_t size = make_certificate(9, 1, NULL, bytes);
	assert_true(size > 0);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
	/* Each certificate is returned only once, unless certify_allow_again
	 * permits it again. */
	assert_int_equal(make_certificate(9, 1, NULL, bytes), 0);
	certify_allow_again(certify, 9);
	assert_int_equal(make_certificate(9, 1, NULL, bytes), size);
	assert_int_equal(make_certificate(9, 2, NULL, bytes), 0);
}

/* The vote of one voter counts five times, and that of another one nothing. */
TEST(by_weight)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	signers_set(&signers, &pairs[0].key, 5);
	signers_set(&signers, &pairs[1].key, 0);
	signers_set_needed(&signers, 0);
	assert_int_equal(signers.needed, 5); /* 5 + 0 + 1 + 1 + 1 votes */
	for (size_t i = 1; i < NODES; i++)
		add(i, 9, 1);
	assert_int_equal(make_certificate(9, 1, NULL, bytes), 0);
	add(0, 9, 1);
	size_t size = make_certificate(9, 1, NULL, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
	add(0, 10, 1); /* its vote alone is a quorum, too */
	size = make_certificate(10, 1, NULL, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
	signers_set(&signers, &pairs[0].key, 1);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_SIGNERS);
	/* If no vote counts, no certificate is valid. */
	for (size_t i = 0; i < NODES; i++)
		signers_set(&signers, &pairs[i].key, 0);
	signers_set_needed(&signers, 0);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_SIGNERS);
}

static size_t weight_of(const uint32_t *weights, unsigned voters)
{
	size_t weight = 0;

	for (size_t i = 0; i < 4; i++)
		weight += (voters >> i & 1) * weights[i];
	return weight;
}

/* Two quorums share more weight than any Byzantine node has, and if the
 * Byzantine node's weight is tolerated, the others are a quorum without it.
 * Four voters have all combinations of the weights 0 to 4. */
TEST(quorums_share_an_honest_voter)
{
	for (unsigned code = 1; code < 5 * 5 * 5 * 5; code++) {
		uint32_t weights[4] = {
			code % 5, code / 5 % 5, code / 25 % 5, code / 125};
		size_t needed = quorum_of_weights(weights, 4, 1);
		size_t all = weight_of(weights, 15);
		bool tolerates = weights_margin(weights, 4, 1) > 0;

		for (unsigned byzantine = 1; byzantine < 16; byzantine *= 2) {
			size_t lies = weight_of(weights, byzantine);

			assert_true(!tolerates || all - lies >= needed);
			for (unsigned a = 0; a < 16 * 16; a++) {
				size_t first = weight_of(weights, a % 16);
				size_t second = weight_of(weights, a / 16);
				size_t both =
					weight_of(weights, a % 16 & a / 16);

				assert_true(first < needed || second < needed ||
					    both > lies || needed == all);
			}
		}
	}
}

TEST(of_the_genesis_too)
{
	struct signers genesis = {.needed = 2, .count = 2, .weights = {1, 1}};
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	genesis.keys[0] = pairs[3].key;
	genesis.keys[1] = pairs[4].key;
	for (size_t i = 0; i < 4; i++)
		add(i, 3, 1);
	assert_int_equal(make_certificate(3, 1, &genesis, bytes), 0);
	assert_true(make_certificate(3, 1, NULL, bytes) > 0);
	certify_allow_again(certify, 3);
	add(4, 3, 1);
	size_t size = make_certificate(3, 1, &genesis, bytes);
	assert_int_equal(verify(view_of(bytes, size), &genesis), ERR_OK);
	genesis.needed = 3;
	assert_int_equal(verify(view_of(bytes, size), &genesis), ERR_SIGNERS);
}

TEST(a_double_signer)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	assert_int_equal(add(1, 5, 1), CERTIFY_NEW);
	assert_int_equal(add(1, 5, 2), CERTIFY_DOUBLE_SIGNED);
	assert_int_equal(add(1, 5, 2), CERTIFY_REPEATED);
	/* Node 1 was already reported as a double signer, so a third block that
	 * it signs is not reported. */
	assert_int_equal(add(1, 5, 3), CERTIFY_REPEATED);
	assert_int_equal(add(1, 6, 3), CERTIFY_NEW);
	add(0, 5, 1);
	add(2, 5, 2);
	add(3, 5, 2);
	/* Three nodes signed the second of two rival blocks at height 5. Node 1
	 * had signed the first one before, so its second signature does not
	 * count, and two are too few. */
	assert_int_equal(make_certificate(5, 2, NULL, bytes), 0);
}

/* A node signs one block for this node, and another block for all other nodes.
 * This node must still be able to make a certificate of the second block,
 * although it received the signature of the first one earlier. */
TEST(a_double_signer_blocks_no_certificate)
{
	uint8_t out[CERTIFICATE_BYTES_MAX];
	assert_int_equal(add(0, 5, 1), CERTIFY_NEW);
	assert_int_equal(add(0, 5, 2), CERTIFY_DOUBLE_SIGNED);
	/* No other node has signed this third rival block at height 5, so node
	 * 0's signature is ignored. */
	assert_int_equal(add(0, 5, 3), CERTIFY_REPEATED);
	for (size_t i = 1; i < signers.needed; i++)
		assert_int_equal(add(i, 5, 3), CERTIFY_NEW);
	assert_int_equal(make_certificate(5, 3, NULL, out), 0);
	assert_int_equal(add(0, 5, 3), CERTIFY_REPLACED);
	assert_true(make_certificate(5, 3, NULL, out) > 0);
}

/* The votes of one round make a certificate of that round. Votes of different
 * rounds never count together: otherwise two blocks could be final. */
TEST(rounds_do_not_add_up)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct certificate certificate;
	struct vote_statement statement;

	vote(0, 1, 1);
	vote(1, 1, 1);
	vote(2, 2, 1);
	vote(3, 0, 1);
	for (uint64_t round = 0; round < 3; round++)
		assert_int_equal(count_votes(round, 1, bytes), 0);
	vote(4, 1, 1);
	size_t size = count_votes(1, 1, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
	/* The same signatures prove nothing about another round. */
	assert_int_equal(
		certificate_decode(&certificate, view_of(bytes, size)), ERR_OK);
	for (uint64_t round = 0; round < 3; round++) {
		uint8_t other[VOTE_STATEMENT_BYTES_MAX];

		statement = statement_at(5, 1);
		statement.round = round;
		certificate.statement =
			view_of(other, vote_statement_encode(other,
					       sizeof(other), &statement));
		assert_int_equal(certificate_verify(&statement, &certificate,
					 &network, &signers),
			round == 1 ? ERR_OK : ERR_SIGNATURE);
	}
}

/* A node may vote for another block in a later round. Its latest vote counts,
 * and "final" (round 0) is later than every vote. */
TEST(the_latest_round_counts)
{
	assert_int_equal(vote(0, 2, 1), CERTIFY_NEW);
	assert_int_equal(vote(0, 1, 2), CERTIFY_REPEATED);
	assert_int_equal(vote(0, 3, 2), CERTIFY_REPLACED);
	assert_int_equal(vote(0, 2, 1), CERTIFY_REPEATED);
	assert_int_equal(vote(0, 3, 1), CERTIFY_DOUBLE_SIGNED);
	assert_int_equal(vote(0, 0, 1), CERTIFY_REPLACED);
	assert_int_equal(vote(0, 4, 1), CERTIFY_REPEATED);
	assert_int_equal(vote(1, 0, 1), CERTIFY_NEW);
	assert_int_equal(vote(1, 0, 2), CERTIFY_DOUBLE_SIGNED);
}

/* Each round can have its own certificate until the height is final. From then
 * on, later votes for the block do not replace the signatures that prove it. */
TEST(a_proof_stays_whole)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	for (uint64_t round = 1; round <= 2; round++) {
		for (size_t i = 0; i < signers.needed; i++)
			vote(i, round, 1);
		assert_true(count_votes(round, 1, bytes) > 0);
		assert_int_equal(count_votes(round, 1, bytes), 0);
	}
	certify_set_final(certify, 5);
	assert_int_equal(vote(0, 3, 1), CERTIFY_REPEATED);
	certify_allow_again(certify, 5);
	assert_true(count_votes(2, 1, bytes) > 0);
	/* A client asks for the certificate: the nodes sign "final". */
	certify_allow_again(certify, 5);
	assert_int_equal(vote(0, 0, 1), CERTIFY_REPLACED);
}

/* A statement that node 1 has signed, for the evidence against it. */
struct signed_statement {
	enum message_type type;
	uint64_t round;
	uint8_t which;
};

static enum err verify_evidence(const struct signed_statement by[2])
{
	uint8_t bytes[2][VOTE_STATEMENT_BYTES_MAX];
	struct signature signatures[2];
	struct view views[2];

	for (size_t i = 0; i < 2; i++) {
		struct vote_statement statement = statement_at(5, by[i].which);

		statement.round = by[i].round;
		signatures[i] =
			vote_sign(by[i].type, &statement, &pairs[1], &network)
				.signature;
		views[i] = view_of(
			bytes[i], vote_statement_encode(bytes[i],
					  sizeof(bytes[i]), &statement));
	}
	struct double_signing evidence = {
		.signer = pairs[1].key,
		.first = views[0],
		.first_signature = signatures[0],
		.second = views[1],
		.second_signature = signatures[1],
	};
	return double_signing_verify(&evidence, &network);
}

TEST(evidence)
{
	static const struct {
		struct signed_statement by[2];
		enum err err;
	} cases[] = {
		{{{MESSAGE_PRECOMMIT, 0, 1}, {MESSAGE_PRECOMMIT, 0, 2}},
			ERR_OK},
		{{{MESSAGE_PRECOMMIT, 0, 1}, {MESSAGE_PRECOMMIT, 0, 1}},
			ERR_ENCODING},
		{{{MESSAGE_PRECOMMIT, 3, 1}, {MESSAGE_PRECOMMIT, 3, 2}},
			ERR_OK},
		{{{MESSAGE_PREVOTE, 3, 1}, {MESSAGE_PREVOTE, 3, 2}}, ERR_OK},
		/* With engine `pow`, a prevote is no promise. */
		{{{MESSAGE_PREVOTE, 0, 1}, {MESSAGE_PREVOTE, 0, 2}},
			ERR_SIGNATURE},
		/* An honest node may prevote one block and precommit another
		 * one, or vote for another one in the next round. */
		{{{MESSAGE_PREVOTE, 3, 1}, {MESSAGE_PRECOMMIT, 3, 2}},
			ERR_SIGNATURE},
		{{{MESSAGE_PRECOMMIT, 3, 1}, {MESSAGE_PREVOTE, 3, 2}},
			ERR_SIGNATURE},
		{{{MESSAGE_PRECOMMIT, 3, 1}, {MESSAGE_PRECOMMIT, 4, 2}},
			ERR_ENCODING},
		{{{MESSAGE_PRECOMMIT, 3, 1}, {MESSAGE_PRECOMMIT, 0, 2}},
			ERR_ENCODING},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(verify_evidence(cases[i].by), cases[i].err);
}

TEST(the_least_used_height_goes)
{
	struct signed_vote precommit;

	for (uint64_t height = 1; height <= HEIGHTS; height++)
		add(0, height, 1);
	add(1, 1, 1); /* height 1 got the newest signature */
	add(0, HEIGHTS + 1, 1);
	assert_true(certify_find(certify, 1, &pairs[0].key, &precommit));
	assert_false(certify_find(certify, 2, &pairs[0].key, &precommit));
	assert_true(
		certify_find(certify, HEIGHTS + 1, &pairs[0].key, &precommit));
}

/* A single node that signs arbitrary heights cannot push other heights out of
 * the table of signatures: neither those that other nodes signed, nor those
 * whose certificate was requested. */
TEST(one_signer_replaces_no_height)
{
	struct signed_vote precommit;

	add(0, 1, 1);
	add(1, 1, 1);
	certify_add_height(certify, 2);
	for (uint64_t height = 100; height < 200; height++)
		add(4, height, 1);
	assert_true(certify_find(certify, 1, &pairs[0].key, &precommit));
	assert_true(certify_has_height(certify, 2));
	assert_true(certify_find(certify, 199, &pairs[4].key, &precommit));
	assert_false(certify_find(certify, 197, &pairs[4].key, &precommit));
}

/* When the table of signatures is full, final heights are replaced first. If
 * two heights that are not final replaced each other, their signatures would
 * count as new whenever they arrive. */
TEST(what_is_final_makes_room)
{
	struct signed_vote precommit;

	for (uint64_t height = 1; height <= HEIGHTS; height++) {
		add(0, height, 1);
		add(1, height, 1);
	}
	certify_set_final(certify, HEIGHTS);
	for (uint64_t height = HEIGHTS + 1; height <= HEIGHTS + 2; height++)
		add(0, height, 1);
	for (uint64_t height = HEIGHTS + 1; height <= HEIGHTS + 2; height++)
		assert_true(certify_find(
			certify, height, &pairs[0].key, &precommit));
	/* The newest final heights stay in the table, so that double signing is
	 * still detected there. */
	assert_true(certify_has_height(certify, HEIGHTS));
	assert_false(certify_has_height(certify, 1));
}

/* A final height stays in the table if its certificate was requested. */
TEST(what_is_wanted_stays)
{
	certify_add_height(certify, 1);
	certify_set_final(certify, 100);
	for (uint64_t height = 2; height < 50; height++)
		add(0, height, 1);
	assert_true(certify_has_height(certify, 1));
}

TEST(so_many_cases_are_enough)
{
	unsigned cases = 0;

	for (uint64_t height = 1; height < 100; height++) {
		add(1, height, 1);
		cases += add(1, height, 2) == CERTIFY_DOUBLE_SIGNED;
	}
	assert_int_equal(cases, CERTIFY_CASES_MAX);
	add(2, 500, 1);
	assert_int_equal(add(2, 500, 2), CERTIFY_DOUBLE_SIGNED);
}

/* A signed precommit is decoded unchanged. A change of any byte is refused. */
TEST(a_message)
{
	struct vote_statement statement = statement_at(1000, 4);
	struct signed_vote back;
	struct signed_vote precommit =
		vote_sign(MESSAGE_PRECOMMIT, &statement, &pairs[0], &network);
	uint8_t bytes[PRECOMMIT_BYTES_MAX];

	size_t size = vote_to_bytes(bytes, &precommit);
	assert_int_equal(vote_open(&back, view_of(bytes, size)), ERR_OK);
	assert_true(statement_equal(&back.statement, &statement));
	assert_int_equal(
		vote_verify(&back, MESSAGE_PRECOMMIT, &network), ERR_OK);
	for (size_t i = 0; i < size; i++) {
		bytes[i] ^= 1;
		if (vote_open(&back, view_of(bytes, size)) == ERR_OK)
			assert_int_not_equal(
				vote_verify(&back, MESSAGE_PRECOMMIT, &network),
				ERR_OK);
		bytes[i] ^= 1;
	}
}

/* A certificate with any changed byte is refused. Several values are tried for
 * each byte. */
TEST(a_changed_certificate)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	for (size_t i = 0; i < NODES; i++)
		add(i, 7, 1);
	size_t size = make_certificate(7, 1, NULL, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
	for (size_t i = 0; i < size; i++) {
		uint8_t was = bytes[i];

		for (int step = 1; step < 256; step += i % 8 == 0 ? 5 : 85) {
			bytes[i] = (uint8_t)(was + step);
			assert_int_not_equal(
				verify(view_of(bytes, size), &signers), ERR_OK);
		}
		bytes[i] = was;
	}
	struct hash other = {{0x56}};
	struct certificate certificate;
	struct vote_statement out;
	assert_int_equal(
		certificate_decode(&certificate, view_of(bytes, size)), ERR_OK);
	assert_int_equal(
		certificate_verify(&out, &certificate, &other, &signers),
		ERR_SIGNATURE);
	/* A certificate with the same signer twice is refused. */
	certificate.signatures[1] = certificate.signatures[0];
	assert_int_equal(
		certificate_verify(&out, &certificate, &network, &signers),
		ERR_ENCODING);
}

/* ---- voter sets ---- */

static struct vote_statement named_at(
	uint64_t height, uint8_t which, const struct signers *voters)
{
	struct vote_statement statement = statement_at(height, which);

	statement.voter_set_count = 1;
	statement.voter_set[0] = signers_id(voters);
	return statement;
}

TEST(the_id_of_a_voter_set)
{
	struct id id = signers_id(&signers), other;

	signers_remove(&signers, &pairs[0].key);
	other = signers_id(&signers);
	assert_false(id_equal(&id, &other));

	/* Neither the order counts, nor a voter without a weight. */
	signers_set(&signers, &pairs[NODES].key, 0);
	signers_set(&signers, &pairs[0].key, 1);
	other = signers_id(&signers);
	assert_true(id_equal(&id, &other));

	signers_set(&signers, &pairs[0].key, 2);
	other = signers_id(&signers);
	assert_false(id_equal(&id, &other));
}

/* Three signatures are a quorum of these five voters, but not of six. */
TEST(votes_count_only_for_their_voter_set)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct signers six = signers;

	signers_set(&six, &pairs[NODES].key, 1);
	signers_set_needed(&six, 0);
	struct vote_statement lost = named_at(5, 1, &six);
	for (size_t node = 0; node < 3; node++)
		add_statement(node, &lost);

	size_t size = certify_build(certify, &lost, &signers, NULL, bytes);
	assert_true(size > 0);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_SIGNERS);
	assert_int_equal(verify(view_of(bytes, size), &six), ERR_SIGNERS);
}

/* For one node the block is final, while the others still collect its votes. */
TEST(a_signature_on_request_keeps_the_vote)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct vote_statement named = named_at(5, 1, &signers);

	for (size_t node = 0; node < 3; node++) {
		assert_int_equal(
			certify_build(certify, &named, &signers, NULL, bytes),
			0);
		assert_int_equal(add_statement(node, &named), CERTIFY_NEW);
		assert_int_equal(add(node, 5, 1), CERTIFY_NEW);
	}
	size_t size = certify_build(certify, &named, &signers, NULL, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);

	certify_allow_again(certify, 5);
	size = make_certificate(5, 1, NULL, bytes);
	assert_int_equal(verify(view_of(bytes, size), &signers), ERR_OK);
}

TEST(a_settled_vote_replaces_an_unsettled_one)
{
	struct vote_statement named = named_at(5, 1, &signers);
	struct vote_statement unsettled = named;

	unsettled.voter_set[0] = (struct id){{0}};
	assert_int_equal(add_statement(0, &unsettled), CERTIFY_NEW);
	assert_int_equal(add_statement(0, &named), CERTIFY_REPLACED);
	assert_int_equal(add_statement(1, &unsettled), CERTIFY_NEW);
	assert_int_equal(add_statement(0, &unsettled), CERTIFY_REPEATED);
}

/* A node that is behind gets these votes as the proof. */
TEST(a_quorum_of_unsettled_votes_stays_whole)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct vote_statement named = named_at(5, 1, &signers);
	struct vote_statement unsettled = named;

	unsettled.voter_set[0] = (struct id){{0}};
	for (size_t node = 0; node < 3; node++)
		add_statement(node, &unsettled);
	assert_true(certify_build(certify, &unsettled, &signers, NULL, bytes));
	assert_int_equal(add_statement(0, &named), CERTIFY_REPEATED);
}

TEST(only_another_block_is_double_signing)
{
	struct vote_statement named = named_at(5, 1, &signers);

	assert_int_equal(add_statement(0, &named), CERTIFY_NEW);
	named.voter_set[0].bytes[0] ^= 1;
	assert_int_equal(add_statement(0, &named), CERTIFY_REPEATED);
	assert_int_equal(add_statement(1, &named), CERTIFY_NEW);
	assert_int_equal(add_statement(0, &named), CERTIFY_REPLACED);
	assert_int_equal(add(0, 5, 2), CERTIFY_DOUBLE_SIGNED);
}
