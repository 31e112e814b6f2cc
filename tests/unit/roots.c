/* tests/unit/roots.c -- compares the state roots and receipts of a long ledger
 * with those that older releases computed.
 *
 * Old and new releases run in one network, so the same transactions must give
 * the same bytes in all of them. Other tests compare the contract with a second
 * one of the same release, so they cannot find a change that both share. New
 * operations do not change this ledger: it uses only those listed here.
 */
#include "chain_fixture.h"

#include "base/hex.h"
#include "base/random.h"

enum { BLOCKS = 1500, TXS = 4, OPS = 6, IDS = 256 };

/* The hash over all blocks of release 0.2.0, with the newest rules that it has.
 * It must never change. */
enum { RULES = 5 };
static const char expected[] =
	"d75f33c5977ac3123686d21e2bb522e4b433e72ffcfbec3c5a8689bf32527755";

struct ledger {
	struct genesis *genesis;
	struct chain_fixture fixture;
	struct tx_builder builder;
	struct random random;
	struct id ids[IDS]; /* reservations that were granted last */
	uint64_t id_count, number, granted;
	struct hash all;
	time_ms now;
};

static uint64_t draw(struct ledger *l, uint64_t bound)
{
	return random_below(&l->random, bound);
}

static void add_random_reserve(struct ledger *l)
{
	static const char *const serials[] = {"", "X1", "X2", "X3", "X4", "X5"};
	static const char *const pads[] = {"a", "b", "c"};
	static const char *const ports[] = {"east", "north", "west"};
	uint64_t start = (uint64_t)l->now + draw(l, 1500) * (uint64_t)MINUTE;
	struct op_reserve op = {
		.port = view_text(ports[draw(l, 10) ? 0 : draw(l, 3)]),
		.pad = view_text(pads[draw(l, 3)]),
		.start = start,
		.end = start + (1 + draw(l, 6)) * (uint64_t)MINUTE,
		.aircraft = view_text(serials[draw(l, 2) ? 0 : draw(l, 6)]),
		.wait = draw(l, 4) == 0,
		.tier = draw(l, 8) == 0,
	};

	ADD_OP(&l->builder, op_reserve, &op);
}

static void add_random_op(struct ledger *l)
{
	const struct id *id = &l->ids[draw(l, IDS)];
	uint64_t kind = draw(l, 12);
	time_ms start = l->now + (time_ms)draw(l, 1500) * MINUTE;

	if (kind == 0) {
		add_cancel(&l->builder, id);
	} else if (kind == 1) {
		add_amend(&l->builder, id, 1, draw(l, 2) ? "a" : "b", start,
			start + 3 * MINUTE);
	} else if (kind == 2) {
		struct op_confirm op = {.reservation = *id, .version = 1};
		ADD_OP(&l->builder, op_confirm, &op);
	} else if (kind == 3) {
		add_reservation(&l->builder, "east");
	} else {
		add_random_reserve(l);
	}
}

static void store_granted(struct ledger *l, const struct block_ref *block)
{
	struct receipt receipt;
	struct block body;

	assert_int_equal(block_decode(&body, block->bytes), ERR_OK);
	for (size_t i = 0; i < body.receipts_count; i++) {
		assert_int_equal(
			receipt_decode(&receipt, body.receipts[i]), ERR_OK);
		for (size_t k = 0; k < receipt.ops_count; k++) {
			if (receipt.ops[k].reservation.size == 0)
				continue;
			l->ids[l->id_count++ % IDS] = receipt_id(&receipt, k);
			l->granted++;
		}
	}
}

/* Build a block. Revert some blocks, and build them again from the same
 * transactions. */
static void one_block(struct ledger *l)
{
	uint64_t height = chain_tip(l->fixture.chain).height;
	struct mempool_item item;
	uint64_t cursor = 0;

	l->now += 1 + (time_ms)draw(l, 2 * (uint64_t)MINUTE);
	enum who who = draw(l, 2) ? ALICE : BOB;
	for (uint64_t i = draw(l, TXS); i > 0; i--) {
		start_tx(&l->builder, who, ++l->number, l->now + MINUTE,
			draw(l, 3) == 0 ? TX_MODE_ALL : TX_MODE_EACH);
		for (uint64_t k = draw(l, OPS); k < OPS; k++)
			add_random_op(l);
		assert_int_equal(
			pool_put(&l->fixture, &l->builder, who, l->genesis),
			ERR_OK);
	}
	struct block_ref block = build(&l->fixture, l->now, false);
	if (draw(l, 8) == 0) {
		struct hash root = block.header.state_root;

		chain_disconnect(l->fixture.chain, height);
		if (draw(l, 2))
			root_of(&l->fixture);
		block = build(&l->fixture, l->now, false);
		assert_true(hash_equal(&block.header.state_root, &root));
	}
	store_granted(l, &block);
	struct view parts[] = {view_of(&l->all, HASH_SIZE),
		view_of(&block.header.state_root, HASH_SIZE),
		view_of(&block.header.receipt_root, HASH_SIZE)};
	l->all = hash_parts(parts, 3);
	while (mempool_next(l->fixture.pool, &cursor, &item)) {
		struct key wallet = item.wallet;
		struct id id = item.id;
		mempool_remove(l->fixture.pool, &wallet, &id);
	}
}

TEST(same_as_older_releases)
{
	struct ledger *l = calloc(1, sizeof(*l));
	char hex[2 * HASH_SIZE + 1];

	assert_non_null(l);
	l->genesis = genesis_new();
	l->genesis->rules = RULES;
	l->genesis->ports[1].hold = 30 * (uint64_t)MINUTE;
	l->genesis->parties[0].quota = l->genesis->parties[1].quota = 1000;
	l->genesis->parties[0].tier = 1;
	chain_fixture_open(&l->fixture, l->genesis, &state_limits_small);
	random_seed(&l->random, 1);
	l->now = T0;
	for (int i = 0; i < BLOCKS; i++)
		one_block(l);
	hex_encode(hex, view_of(&l->all, HASH_SIZE));
	assert_true(l->granted > BLOCKS);
	assert_string_equal(hex, expected);
	chain_fixture_close(&l->fixture);
	free(l->genesis);
	free(l);
}
