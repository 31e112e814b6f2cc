/* tests/unit/crypto/merkle.c -- Merkle roots and paths against a recursive
 * version that follows the text of RFC 6962 §2.1. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "crypto/merkle.h"

enum { LEAVES_MAX = 64 };

static struct hash leaves[LEAVES_MAX];

static size_t split_of(size_t n)
{
	size_t k = 1;

	while (k << 1 < n)
		k <<= 1;
	return k;
}

/* Return the Merkle root MTH(D[n]), computed as RFC 6962 defines it. */
static struct hash naive_root(const struct hash *d, size_t n)
{
	uint8_t bytes[65] = {1};

	if (n == 0)
		return hash_bytes(view_of(NULL, 0));
	if (n == 1)
		return d[0];
	size_t k = split_of(n);
	struct hash left = naive_root(d, k);
	struct hash right = naive_root(d + k, n - k);
	memcpy(bytes + 1, left.bytes, 32);
	memcpy(bytes + 33, right.bytes, 32);
	return hash_bytes(view_of(bytes, sizeof(bytes)));
}

/* Compute PATH(m, D[n]) of RFC 6962: the path in leaf m's half, then the other
 * half's root. */
static size_t naive_path(
	struct hash *out, const struct hash *d, size_t n, size_t m)
{
	size_t length;

	if (n == 1)
		return 0;
	size_t k = split_of(n);
	if (m < k) {
		length = naive_path(out, d, k, m);
		out[length] = naive_root(d + k, n - k);
	} else {
		length = naive_path(out, d + k, n - k, m - k);
		out[length] = naive_root(d, k);
	}
	return length + 1;
}

static void make_leaves(void)
{
	for (size_t i = 0; i < LEAVES_MAX; i++) {
		uint8_t data[2] = {0, (uint8_t)i};

		leaves[i] = merkle_leaf(view_of(data + 1, 1));
		/* RFC 6962 hashes a leaf as a zero byte and the data. */
		struct hash spelled = hash_bytes(view_of(data, 2));
		assert_true(hash_equal(&leaves[i], &spelled));
	}
}

AROUND_ALL(make_leaves, NULL);

TEST(roots)
{
	for (size_t n = 0; n <= LEAVES_MAX; n++) {
		struct hash root = merkle_root(leaves, n);
		struct hash expected = naive_root(leaves, n);

		assert_true(hash_equal(&root, &expected));
	}
}

TEST(paths)
{
	static struct merkle_tree tree;
	uint8_t data[LEAVES_MAX];
	struct view items[LEAVES_MAX];

	for (size_t n = 1; n <= LEAVES_MAX; n++) {
		struct hash root = merkle_root(leaves, n);

		data[n - 1] = (uint8_t)(n - 1);
		items[n - 1] = view_of(&data[n - 1], 1);
		merkle_tree_build(&tree, items, n);
		for (size_t m = 0; m < n; m++) {
			struct hash path[MERKLE_TREE_PATH_MAX], expected[8];
			uint64_t sides;
			size_t length =
				merkle_tree_path(&tree, m, path, &sides);

			assert_int_equal(
				length, naive_path(expected, leaves, n, m));
			assert_memory_equal(
				path, expected, length * sizeof(path[0]));
			assert_true(merkle_path_leads_to(
				&root, items[m], path, length, sides));
			for (size_t bit = 0; bit <= length; bit++)
				assert_false(merkle_path_leads_to(&root,
					items[m], path, length,
					sides ^ 1U << bit));
		}
	}
}

TEST(a_node_is_no_leaf)
{
	uint8_t pair[2 * HASH_SIZE];

	memcpy(pair, leaves[0].bytes, HASH_SIZE);
	memcpy(pair + HASH_SIZE, leaves[1].bytes, HASH_SIZE);
	struct hash as_leaf = merkle_leaf(view_of(pair, sizeof(pair)));
	struct hash as_node = merkle_node(&leaves[0], &leaves[1]);
	assert_false(hash_equal(&as_leaf, &as_node));
}
