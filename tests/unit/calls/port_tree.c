/* tests/unit/calls/port_tree.c -- finding the changed ports, with paths from
 * the ledger's own tree.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <stdio.h>

#include "calls/changes/port_tree.h"

enum { PORTS_MAX = 300 };

static struct hash leaves[PORTS_MAX];
static char names[PORTS_MAX][8];
static size_t port_count;
static struct port_tree tree;

static void tear_down(void)
{
	port_tree_free(&tree);
}
AROUND_EACH(NULL, tear_down);

/* Return the hash of the `width` ports from this one on. */
static struct hash subtree(size_t first, size_t width)
{
	struct hash children[TREE_WIDTH];

	if (first >= port_count)
		return (struct hash){0};
	if (width == 1)
		return leaves[first];
	for (size_t i = 0; i < TREE_WIDTH; i++)
		children[i] = subtree(
			first + i * width / TREE_WIDTH, width / TREE_WIDTH);
	return tree_node(children);
}

static void prove(size_t port, uint64_t round)
{
	static struct perch_proof proof;
	struct hash path[TREE_PATH_MAX], root = leaves[port];
	size_t length = 0, width = 1;

	for (; width < port_count; width *= TREE_WIDTH) {
		size_t at = port / width, first = at - at % TREE_WIDTH;

		for (size_t i = first; i < first + TREE_WIDTH; i++) {
			if (i != at)
				path[length++] = subtree(i * width, width);
		}
	}
	struct hash whole = subtree(0, width);
	assert_int_equal(
		tree_climb(&root, port, port_count, path, length), ERR_OK);
	assert_true(hash_equal(&root, &whole));

	proof.port_index = (unsigned)port;
	proof.port_count = (unsigned)port_count;
	memcpy(&proof.live.hash, &leaves[port], HASH_SIZE);
	memcpy(proof.siblings, path, length * HASH_SIZE);
	port_tree_note(&tree, &proof, names[port], round);
}

static void change(size_t port)
{
	leaves[port] = hash_bytes(view_of(&leaves[port], HASH_SIZE));
}

/* Make a network, and read all its ports in round 1. */
static void begin(size_t count)
{
	port_tree_free(&tree);
	port_count = count;
	for (size_t i = 0; i < PORTS_MAX; i++) {
		snprintf(names[i], sizeof(names[i]), "%zu", i);
		leaves[i] = hash_bytes(view_text(names[i]));
	}
	for (size_t i = 0; i < count; i++)
		prove(i, 1);
}

/* Prove ports until none is stale. Return the number of proofs. */
static size_t finish_round(uint64_t round)
{
	const char *name;
	size_t count = 0;

	for (; port_tree_find_stale(&tree, round, &name); count++) {
		assert_non_null(name);
		prove(strtoul(name, NULL, 10), round);
	}
	for (size_t i = 0; i < port_count; i++)
		assert_true(hash_equal(&tree.levels[0][i].hash, &leaves[i]));
	return count;
}

TEST(the_proofs_of_the_changed_ports_confirm_all_others)
{
	begin(300);
	for (size_t port = 7; port < 300; port += 73)
		change(port);
	for (size_t port = 7; port < 300; port += 73)
		prove(port, 2);
	assert_int_equal(finish_round(2), 0);
	assert_int_equal(finish_round(3), 1);
}

TEST(a_hidden_change_is_found_with_one_proof_for_each_level)
{
	for (size_t count = 1; count <= 64; count += 3) {
		begin(count);
		for (size_t port = 0; port < count; port++) {
			change(port);
			assert_in_range(finish_round(2 + port), 1, 4);
		}
	}
}

TEST(a_new_port_is_stale_until_it_is_proved)
{
	const char *name = "";

	begin(16);
	port_count++;
	prove(3, 2);
	assert_true(port_tree_find_stale(&tree, 2, &name));
	assert_null(name);
	prove(16, 2);
	assert_int_equal(finish_round(2), 0);
}
