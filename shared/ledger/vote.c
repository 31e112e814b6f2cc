/* ledger/vote.c -- sign, encode and verify votes, certificates and
 * evidence.
 */
#include "ledger/vote.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"

size_t quorum_of(size_t voters, size_t max_faulty)
{
	size_t quorum = (voters + max_faulty + 2) / 2;

	return quorum < voters ? quorum : voters;
}

/* True if fewer than `count` voters have a greater weight than this one. Of
 * equal weights, the first ones are the greater ones. */
static bool is_among_greatest(
	const uint32_t *weights, size_t voters, size_t at, size_t count)
{
	size_t greater = 0;

	for (size_t i = 0; i < voters && greater < count; i++)
		greater += weights[i] > weights[at] ||
			   (weights[i] == weights[at] && i < at);
	return greater < count;
}

/* Return the sum of the `most` greatest weights. */
static size_t sum_greatest(const uint32_t *weights, size_t count, size_t most)
{
	size_t sum = 0;

	for (size_t i = 0; i < count; i++) {
		if (is_among_greatest(weights, count, i, most))
			sum += weights[i];
	}
	return sum;
}

size_t quorum_of_weights(
	const uint32_t *weights, size_t count, size_t max_faulty)
{
	size_t all = sum_greatest(weights, count, count);

	/* If no vote counts, nothing can become final. */
	if (count > 0 && all == 0)
		return 1;
	return quorum_of(all, sum_greatest(weights, count, max_faulty));
}

int64_t weights_margin(const uint32_t *weights, size_t count, size_t max_faulty)
{
	int64_t all = (int64_t)sum_greatest(weights, count, count);
	int64_t lies = (int64_t)sum_greatest(weights, count, max_faulty);

	return all > 0 ? all - 3 * lies : INT64_MIN;
}

static size_t find(const struct signers *signers, const struct key *key)
{
	size_t at = 0;

	while (at < signers->count && !key_equal(&signers->keys[at], key))
		at++;
	return at;
}

bool signers_have(const struct signers *signers, const struct key *key)
{
	return find(signers, key) < signers->count;
}

size_t signers_weight(const struct signers *signers, const struct key *key)
{
	size_t at = find(signers, key);

	return at < signers->count ? signers->weights[at] : 0;
}

void signers_set(
	struct signers *signers, const struct key *key, uint32_t weight)
{
	size_t at = find(signers, key);

	if (at == SIGNERS_MAX)
		return; /* cannot happen: the ledger allows fewer nodes */
	signers->keys[at] = *key;
	signers->weights[at] = weight;
	signers->count += at == signers->count;
}

void signers_remove(struct signers *signers, const struct key *key)
{
	size_t at = find(signers, key);

	if (at == signers->count)
		return;
	signers->count--;
	signers->keys[at] = signers->keys[signers->count];
	signers->weights[at] = signers->weights[signers->count];
}

void signers_set_needed(struct signers *signers, size_t max_faulty)
{
	signers->needed =
		quorum_of_weights(signers->weights, signers->count, max_faulty);
}

bool signers_suffice(const struct signers *signers, size_t weight)
{
	return weight > 0 && weight >= signers->needed;
}

/* Return how many voters with a weight have a lower key than this one. */
static size_t rank_of(const struct signers *signers, const struct key *key)
{
	size_t lower = 0;

	for (size_t i = 0; i < signers->count; i++)
		lower += signers->weights[i] > 0 &&
			 memcmp(&signers->keys[i], key, KEY_SIZE) < 0;
	return lower;
}

struct id signers_id(const struct signers *signers)
{
	uint8_t voters[SIGNERS_MAX][KEY_SIZE + sizeof(uint32_t)];
	size_t count = 0;
	struct id id;

	for (size_t i = 0; i < signers->count; i++) {
		if (signers->weights[i] == 0)
			continue;
		uint8_t *voter = voters[rank_of(signers, &signers->keys[i])];
		memcpy(voter, &signers->keys[i], KEY_SIZE);
		big_put32(voter + KEY_SIZE, signers->weights[i]);
		count++;
	}

	const struct view parts[] = {view_text("perch/voters"),
		view_of(voters, count * sizeof(voters[0]))};
	struct hash hash = hash_parts(parts, 2);
	memcpy(id.bytes, hash.bytes, ID_SIZE);
	return id;
}

struct vote_statement statement_of(const struct block_ref *block)
{
	return (struct vote_statement){
		.chain = block->header.chain,
		.height = block->header.height,
		.hash = block->hash,
		.state_root = block->header.state_root,
	};
}

struct vote_statement statement_in_round(const struct block_ref *block,
	uint64_t round, const struct id *voter_set, size_t voter_set_count)
{
	struct vote_statement statement = statement_of(block);

	statement.round = round;
	statement.voter_set_count = voter_set_count;
	if (voter_set_count > 0)
		statement.voter_set[0] = *voter_set;
	return statement;
}

bool statement_counts_for(
	const struct vote_statement *statement, const struct id *voter_set)
{
	return statement->voter_set_count == 0 ||
	       id_equal(statement->voter_set, voter_set);
}

bool statement_is_unsettled(const struct vote_statement *statement)
{
	static const struct id zero = {{0}};

	return statement->voter_set_count > 0 &&
	       id_equal(statement->voter_set, &zero);
}

bool statement_same_block(
	const struct vote_statement *a, const struct vote_statement *b)
{
	return a->chain == b->chain && a->height == b->height &&
	       hash_equal(&a->hash, &b->hash) &&
	       hash_equal(&a->state_root, &b->state_root);
}

bool statement_equal(
	const struct vote_statement *a, const struct vote_statement *b)
{
	return a->round == b->round && statement_same_block(a, b) &&
	       a->voter_set_count == b->voter_set_count &&
	       statement_counts_for(a, b->voter_set);
}

static struct view encode(uint8_t out[VOTE_STATEMENT_BYTES_MAX],
	const struct vote_statement *statement)
{
	size_t size =
		vote_statement_encode(out, VOTE_STATEMENT_BYTES_MAX, statement);

	CHECK(size > 0);
	return view_of(out, size);
}

static enum err check(enum message_type type, struct view statement,
	const struct key *signer, const struct signature *signature,
	const struct hash *network)
{
	return signature_check(signature, signer, message_name((uint8_t)type),
		network, statement);
}

struct signed_vote vote_sign(enum message_type type,
	const struct vote_statement *statement, const struct keypair *pair,
	const struct hash *network)
{
	struct signed_vote out = {.statement = *statement, .signer = pair->key};
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];

	signature_make(&out.signature, pair, message_name((uint8_t)type),
		network, encode(bytes, statement));
	return out;
}

enum err vote_verify(const struct signed_vote *vote, enum message_type type,
	const struct hash *network)
{
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];

	return signature_check(&vote->signature, &vote->signer,
		message_name((uint8_t)type), network,
		encode(bytes, &vote->statement));
}

size_t vote_to_bytes(
	uint8_t out[PRECOMMIT_BYTES_MAX], const struct signed_vote *vote)
{
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	struct precommit message = {
		.body = encode(bytes, &vote->statement),
		.signer = vote->signer,
		.signature = vote->signature,
	};
	size_t size = precommit_encode(out, PRECOMMIT_BYTES_MAX, &message);

	CHECK(size > 0);
	return size;
}

enum err vote_open(struct signed_vote *out, struct view bytes)
{
	struct precommit message;
	struct vote_statement statement;
	enum err err = precommit_decode(&message, bytes);

	if (err == ERR_OK)
		err = vote_statement_decode(&statement, message.body);
	if (err != ERR_OK)
		return err;
	out->statement = statement;
	out->signer = message.signer;
	out->signature = message.signature;
	return ERR_OK;
}

/*~ Every signature in a certificate must be valid, even one by a key that does
 * not count. So a changed byte anywhere is detected. The keys must be in
 * strictly ascending order, so a key that signs twice never counts twice.
 */
enum err commit_signatures_verify(struct view statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers)
{
	size_t weight = 0;

	for (size_t i = 0; i < count; i++) {
		const struct commit_signature *by = &signatures[i];

		if (i > 0 && memcmp(by->signer.bytes, by[-1].signer.bytes,
				     KEY_SIZE) <= 0)
			return ERR_ENCODING;
		enum err err = check(MESSAGE_PRECOMMIT, statement, &by->signer,
			&by->signature, network);
		if (err != ERR_OK)
			return err;
		weight += signers_weight(signers, &by->signer);
	}
	return signers_suffice(signers, weight) ? ERR_OK : ERR_SIGNERS;
}

enum err statement_signed_by(const struct vote_statement *statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers)
{
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	size_t size = vote_statement_encode(bytes, sizeof(bytes), statement);

	CHECK(size > 0);
	return commit_signatures_verify(
		view_of(bytes, size), signatures, count, network, signers);
}

enum err statement_verify(const struct vote_statement *statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers)
{
	struct id voter_set = signers_id(signers);
	enum err err = statement_signed_by(
		statement, signatures, count, network, signers);

	if (err == ERR_OK && !statement_counts_for(statement, &voter_set))
		return ERR_SIGNERS;
	return err;
}

enum err certificate_open(struct certificate *out,
	struct vote_statement *statement, struct view bytes)
{
	enum err err = certificate_decode(out, bytes);

	return err == ERR_OK ? vote_statement_decode(statement, out->statement)
			     : err;
}

size_t certified_build(uint8_t out[CERTIFIED_BYTES_MAX], struct view block,
	struct view certificate)
{
	struct certificate decoded;
	struct vote_statement statement = {.round = 0};

	if (certificate_open(&decoded, &statement, certificate) != ERR_OK)
		return 0;

	struct certified certified = {
		.block = block,
		.signatures_count = decoded.signatures_count,
		.round = statement.round,
		.voter_set_count = statement.voter_set_count,
		.voter_set = {statement.voter_set[0]},
	};
	memcpy(certified.signatures, decoded.signatures,
		sizeof(certified.signatures));
	return certified_encode(out, CERTIFIED_BYTES_MAX, &certified);
}

enum err certificate_verify(struct vote_statement *out,
	const struct certificate *certificate, const struct hash *network,
	const struct signers *signers)
{
	struct vote_statement statement;
	enum err err =
		vote_statement_decode(&statement, certificate->statement);

	if (err == ERR_OK)
		err = statement_verify(&statement, certificate->signatures,
			certificate->signatures_count, network, signers);
	if (err != ERR_OK)
		return err;
	*out = statement;
	return ERR_OK;
}

static enum err check_both(enum message_type type,
	const struct double_signing *evidence, const struct hash *network)
{
	enum err err = check(type, evidence->first, &evidence->signer,
		&evidence->first_signature, network);

	return err != ERR_OK ? err
			     : check(type, evidence->second, &evidence->signer,
				       &evidence->second_signature, network);
}

enum err double_signing_verify(
	const struct double_signing *evidence, const struct hash *network)
{
	struct vote_statement first, second;
	enum err err = vote_statement_decode(&first, evidence->first);

	if (err == ERR_OK)
		err = vote_statement_decode(&second, evidence->second);
	if (err == ERR_OK &&
		(first.chain != second.chain || first.height != second.height ||
			first.round != second.round ||
			statement_same_block(&first, &second)))
		err = ERR_ENCODING;
	if (err != ERR_OK)
		return err;
	err = check_both(MESSAGE_PRECOMMIT, evidence, network);
	/* A node may prevote one block and precommit another one in the same
	 * round, so two votes contradict each other only if their types are
	 * equal. In round 0, a prevote promises nothing. */
	return err == ERR_SIGNATURE && first.round > 0
		       ? check_both(MESSAGE_PREVOTE, evidence, network)
		       : err;
}
