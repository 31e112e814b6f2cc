/* ledger/signed_batch.c -- see signed_batch.h. */
#include "ledger/signed_batch.h"

#include <string.h>

#include "base/check.h"
#include "crypto/merkle.h"
#include "ledger/envelope.h"

/* The type in the signed bytes. No message has this name. */
static const char signed_type[] = "joined";

/* ---- signing ---- */

/* A node without a sibling moves up as it is, as in crypto/merkle.h. */
void signed_batch_sign(struct signed_batch *out, const struct hash *hashes,
	size_t count, const struct keypair *pair, const struct hash *network)
{
	size_t level = 0;

	CHECK(count >= 2 && count <= SIGNED_BATCH_MAX);
	out->wallet = pair->key;
	out->count = count;
	memcpy(out->levels[0], hashes, count * sizeof(*hashes));

	for (size_t width = count; width > 1; width = (width + 1) / 2) {
		const struct hash *below = out->levels[level++];

		for (size_t i = 0; i < width; i += 2)
			out->levels[level][i / 2] =
				i + 1 < width
					? merkle_node(&below[i], &below[i + 1])
					: below[i];
	}
	signature_make(&out->signature, pair, signed_type, network,
		view_of(&out->levels[level][0], HASH_SIZE));
}

size_t signed_batch_write(uint8_t *out, size_t size,
	const struct signed_batch *batch, size_t index, struct view body)
{
	uint8_t field[SIGNATURE_SIZE + 1 + SIGNED_BATCH_PATH_MAX * HASH_SIZE];
	uint8_t *sides = field + SIGNATURE_SIZE, *hashes = sides + 1;
	size_t length = 0, level = 0;

	CHECK(index < batch->count);
	memcpy(field, batch->signature.bytes, SIGNATURE_SIZE);
	*sides = 0;
	for (size_t width = batch->count; width > 1;
		width = (width + 1) / 2, index /= 2, level++) {
		if ((index ^ 1) >= width)
			continue;
		*sides |= (uint8_t)((index & 1) << length);
		memcpy(hashes + length++ * HASH_SIZE,
			&batch->levels[level][index ^ 1], HASH_SIZE);
	}

	struct envelope envelope = {
		.version = ENCODING_VERSION,
		.type = MESSAGE_TX,
		.sender = batch->wallet,
		.body = body,
		.signature =
			view_of(field, SIGNATURE_SIZE + 1 + length * HASH_SIZE),
	};
	return envelope_encode(out, size, &envelope);
}

/* ---- verifying ---- */

/* Unused bits are 0, so nobody but the wallet can give a transaction other
 * bytes that are valid. */
bool signed_batch_path_is_valid(struct view path)
{
	size_t length = path.size / HASH_SIZE;

	return path.size % HASH_SIZE == 1 && length >= 1 &&
	       length <= SIGNED_BATCH_PATH_MAX && path.data[0] >> length == 0;
}

static struct hash node_at(struct last_path *last, size_t level,
	const struct hash *left, const struct hash *right)
{
	if (level == last->count)
		last->count++;
	else if (hash_equal(left, &last->left[level]) &&
		 hash_equal(right, &last->right[level]))
		return last->node[level];

	last->left[level] = *left;
	last->right[level] = *right;
	last->node[level] = merkle_node(left, right);
	return last->node[level];
}

struct seal seal_of_next(struct last_path *last, const struct tx_view *tx)
{
	struct seal seal = {tx->hash, tx->body.wallet, tx->signature};

	for (size_t i = 0; i < tx->path.size / HASH_SIZE; i++) {
		struct hash sibling;

		memcpy(&sibling, tx->path.data + 1 + i * HASH_SIZE, HASH_SIZE);
		seal.hash = (tx->path.data[0] >> i & 1) == 1
				    ? node_at(last, i, &sibling, &seal.hash)
				    : node_at(last, i, &seal.hash, &sibling);
	}
	return seal;
}

struct seal seal_of(const struct tx_view *tx)
{
	struct last_path last = {.count = 0};

	return seal_of_next(&last, tx);
}

bool seal_equal(const struct seal *a, const struct seal *b)
{
	return hash_equal(&a->hash, &b->hash) &&
	       key_equal(&a->wallet, &b->wallet) &&
	       memcmp(&a->signature, &b->signature, sizeof(a->signature)) == 0;
}

enum err seal_verify(const struct seal *seal, const struct hash *network)
{
	return signature_check(&seal->signature, &seal->wallet, signed_type,
		network, view_of(&seal->hash, HASH_SIZE));
}
