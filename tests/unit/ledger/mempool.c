/* tests/unit/ledger/mempool.c -- the pool of waiting transactions, compared
 * with a plain list in order of arrival. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/random.h"
#include "ledger/mempool.h"

enum {
	TXS_MAX = 40,
	BYTES_MAX = 20000,
	WALLETS = 3,
	IDS = 30,
	TX_SIZE_MAX = 3000
};

/* A transaction of the model. Its bytes are computed from these fields, so that
 * the test can compare them at any time. */
struct waiting {
	uint32_t wallet, id, content, size;
	bool local;
};

struct model {
	size_t count, bytes;
	struct waiting items[TXS_MAX];
};

struct fixture {
	struct mempool *pool;
	void *memory;
};

static void fixture_init(struct fixture *f, uint32_t txs_max, size_t bytes_max)
{
	size_t size = mempool_bytes(txs_max, bytes_max);

	/* Allocate the exact size, so that a sanitizer detects an overrun. */
	f->memory = aligned_alloc(64, size);
	assert_non_null(f->memory);
	memset(f->memory, 0, size);
	f->pool = mempool_init(f->memory, txs_max, bytes_max);
}

static struct key wallet_of(uint32_t number)
{
	struct key key = {{0}};

	key.bytes[KEY_SIZE - 1] = (uint8_t)number;
	return key;
}

static struct id id_of(uint32_t number)
{
	struct id id = {{0}};

	/* Some ids differ only in the last byte. The pool must distinguish
	 * them. */
	id.bytes[number % 3 == 0 ? 15 : 0] = (uint8_t)(number + 1);
	return id;
}

static void fill(uint8_t *bytes, const struct waiting *w)
{
	struct random random;

	random_seed(&random,
		(uint64_t)w->wallet << 40 ^ (uint64_t)w->id << 20 ^ w->content);
	for (size_t i = 0; i < w->size; i++)
		bytes[i] = (uint8_t)random_next(&random);
}

static enum err put(struct mempool *pool, const struct waiting *w)
{
	uint8_t *bytes = malloc(w->size);
	static struct tx_view tx;

	assert_non_null(bytes);
	fill(bytes, w);
	tx.bytes = view_of(bytes, w->size);
	tx.hash = hash_bytes(tx.bytes);
	tx.body.wallet = wallet_of(w->wallet);
	tx.body.id = id_of(w->id);
	tx.body.valid_until = 1000 + w->content;
	/* The wallets 7, 8 and 9 are keys of one party. */
	struct key party =
		wallet_of(w->wallet == 8 || w->wallet == 9 ? 7 : w->wallet);
	enum err err = mempool_put(pool, &tx, &party, w->local);
	free(bytes); /* the pool has its own copy */
	return err;
}

static size_t model_find(const struct model *model, const struct waiting *w)
{
	size_t at = 0;

	while (at < model->count && (model->items[at].wallet != w->wallet ||
					    model->items[at].id != w->id))
		at++;
	return at;
}

static void model_remove(struct model *model, size_t at)
{
	model->bytes -= model->items[at].size;
	model->count--;
	memmove(&model->items[at], &model->items[at + 1],
		(model->count - at) * sizeof(model->items[0]));
}

static void compare_item(const struct mempool *pool,
	const struct mempool_item *item, const struct waiting *w)
{
	uint8_t bytes[TX_SIZE_MAX];
	struct key wallet = wallet_of(w->wallet);
	struct id id = id_of(w->id);
	struct hash hash;

	fill(bytes, w);
	assert_true(view_equal(item->bytes, view_of(bytes, w->size)));
	assert_true(key_equal(&item->wallet, &wallet));
	assert_true(id_equal(&item->id, &id));
	assert_true(item->valid_until == 1000 + w->content);
	assert_int_equal(item->local, w->local);
	assert_true(mempool_find(pool, &wallet, &id, &hash));
	assert_true(hash_equal(&hash, &item->hash));
	hash = hash_bytes(item->bytes);
	assert_true(hash_equal(&hash, &item->hash));
}

/* Find the first transaction of a wallet at or after a position. */
static size_t next_of(const struct model *model, uint32_t wallet, size_t from)
{
	while (from < model->count && model->items[from].wallet != wallet)
		from++;
	return from;
}

/* A walk in turns returns every transaction once, and those of each wallet in
 * order of arrival. */
static void compare_order(const struct mempool *pool, const struct model *model)
{
	struct fair_queue_walk walk = mempool_walk_first(pool);
	struct mempool_item item;
	size_t next[WALLETS] = {0}, count = 0;

	while (mempool_walk_next(pool, &walk, &item)) {
		uint32_t wallet = item.wallet.bytes[KEY_SIZE - 1];
		size_t at = next_of(model, wallet, next[wallet]);

		assert_true(at < model->count);
		compare_item(pool, &item, &model->items[at]);
		next[wallet] = at + 1;
		count++;
	}
	assert_int_equal(count, model->count);
}

static void compare_use(const struct mempool *pool, const struct model *model)
{
	for (uint32_t i = 0; i < WALLETS; i++) {
		struct key wallet = wallet_of(i);
		struct fair_queue_use use =
			mempool_used_by(pool, &(struct share){wallet, wallet});

		for (size_t at = next_of(model, i, 0); at < model->count;
			at = next_of(model, i, at + 1)) {
			use.items--;
			use.bytes -= model->items[at].size;
		}
		assert_int_equal(use.items, 0);
		assert_int_equal(use.bytes, 0);
	}
}

static void compare(const struct mempool *pool, const struct model *model)
{
	struct mempool_item item;
	uint64_t cursor = 0;

	compare_order(pool, model);
	compare_use(pool, model);

	assert_int_equal(mempool_count(pool), model->count);
	assert_int_equal(mempool_bytes_used(pool), model->bytes);
	for (size_t i = 0; i < model->count; i++) {
		assert_true(mempool_next(pool, &cursor, &item));
		compare_item(pool, &item, &model->items[i]);
	}
	assert_false(mempool_next(pool, &cursor, &item));
	assert_false(mempool_next(pool, &cursor, &item));
}

static void random_put(struct fixture *f, struct model *model,
	struct random *random, unsigned *refused)
{
	struct waiting w = {
		.wallet = (uint32_t)random_below(random, WALLETS),
		.id = (uint32_t)random_below(random, IDS),
		.content = (uint32_t)random_below(random, 3),
		.local = random_chance(random, 500),
	};
	/* Many small transactions reach the pool's limit on their number, a few
	 * large ones its limit on bytes. */
	w.size = 1 + (w.wallet * IDS + w.id) * 7 % 300;
	if (w.content == 2)
		w.size = TX_SIZE_MAX;
	size_t at = model_find(model, &w);
	enum err expected = ERR_OK;

	if (at < model->count)
		expected = model->items[at].content == w.content ? ERR_EXISTS
								 : ERR_REPLAY;
	else if (model->count == TXS_MAX || model->bytes + w.size > BYTES_MAX)
		expected = ERR_BUSY;
	assert_int_equal(put(f->pool, &w), expected);
	refused[expected]++;
	/* A transaction from another node becomes local if a client submits
	 * it. */
	if (expected == ERR_EXISTS)
		model->items[at].local |= w.local;
	if (expected == ERR_OK) {
		model->items[model->count++] = w;
		model->bytes += w.size;
	}
}

static void random_remove(
	struct fixture *f, struct model *model, struct random *random)
{
	struct waiting w = {
		.wallet = (uint32_t)random_below(random, WALLETS),
		.id = (uint32_t)random_below(random, IDS),
	};
	struct hash hash;

	/* Remove mostly the oldest transaction, as a block does. */
	if (model->count > 0 && random_chance(random, 700))
		w = model->items[0];
	struct key wallet = wallet_of(w.wallet);
	struct id id = id_of(w.id);
	size_t at = model_find(model, &w);
	if (at < model->count)
		model_remove(model, at);
	mempool_remove(f->pool, &wallet, &id);
	assert_false(mempool_find(f->pool, &wallet, &id, &hash));
}

TEST(random_against_model)
{
	unsigned answers[ERR_BEHIND + 1] = {0};
	struct model model = {0};
	struct random random;
	struct fixture f;

	random_seed(&random, 4);
	fixture_init(&f, TXS_MAX, BYTES_MAX);
	for (int step = 0; step < RUNS_OF(40000); step++) {
		unsigned up = step / 500 % 3 == 0 ? 300 : 600;

		if (random_chance(&random, up))
			random_put(&f, &model, &random, answers);
		else
			random_remove(&f, &model, &random);
		if (step % 11 == 0)
			compare(f.pool, &model);
	}
	assert_true(answers[ERR_OK] > RUNS_OF(5000));
	assert_true(answers[ERR_EXISTS] > RUNS_OF(500));
	assert_true(answers[ERR_REPLAY] > RUNS_OF(500));
	assert_true(answers[ERR_BUSY] > RUNS_OF(500));
	free(f.memory);
}

enum { NEWCOMER = 100 }; /* a wallet that the model does not use */

/* Change the pool while the test iterates over it: perhaps remove a transaction
 * that was there at the start, and perhaps add a new one. When one is added,
 * the pool sometimes closes the gaps in its queue. */
static void disturb(struct fixture *f, const struct model *start, bool *removed,
	uint32_t *newcomers, struct random *random)
{
	size_t any = (size_t)random_below(random, start->count);
	struct key wallet = wallet_of(start->items[any].wallet);
	struct id id = id_of(start->items[any].id);
	struct waiting w = {.wallet = NEWCOMER, .size = 500};

	if (random_chance(random, 400)) {
		mempool_remove(f->pool, &wallet, &id);
		removed[any] = true;
	}
	if (random_chance(random, 400) && *newcomers < 15) {
		w.id = *newcomers;
		if (put(f->pool, &w) == ERR_OK)
			(*newcomers)++;
	}
}

static void walk_and_disturb(struct fixture *f, struct random *random)
{
	unsigned answers[ERR_BEHIND + 1] = {0};
	bool removed[TXS_MAX] = {false};
	struct model start = {0};
	struct mempool_item item;
	uint32_t newcomers = 0, newcomers_seen = 0;
	uint64_t cursor = 0;
	size_t at = 0;

	for (int i = 0; i < 30; i++)
		random_put(f, &start, random, answers);
	while (mempool_next(f->pool, &cursor, &item)) {
		if (item.wallet.bytes[KEY_SIZE - 1] == NEWCOMER) {
			struct id id = id_of(newcomers_seen++);
			assert_true(id_equal(&item.id, &id));
		} else {
			while (at < start.count && removed[at])
				at++;
			assert_true(at < start.count);
			compare_item(f->pool, &item, &start.items[at++]);
			if (random_chance(random, 500))
				mempool_remove(f->pool, &item.wallet, &item.id);
		}
		disturb(f, &start, removed, &newcomers, random);
	}
	while (at < start.count && removed[at])
		at++;
	assert_int_equal(at, start.count);
	assert_int_equal(newcomers_seen, newcomers);
}

/* An iteration over the pool returns every transaction that stays there or is
 * added meanwhile, once and in order. */
TEST(walk_while_changing)
{
	struct mempool_item item;
	struct random random;
	struct fixture f;

	random_seed(&random, 5);
	fixture_init(&f, TXS_MAX, BYTES_MAX);
	for (int round = 0; round < RUNS_OF(1000); round++) {
		uint64_t cursor = 0;

		walk_and_disturb(&f, &random);
		while (mempool_next(f.pool, &cursor, &item))
			mempool_remove(f.pool, &item.wallet, &item.id);
		assert_int_equal(mempool_count(f.pool), 0);
		assert_int_equal(mempool_bytes_used(f.pool), 0);
	}
	free(f.memory);
}

static void put_many(struct fixture *f, uint32_t wallet, uint32_t count)
{
	static uint32_t id;

	for (uint32_t i = 0; i < count; i++) {
		struct waiting w = {
			.wallet = wallet, .id = id++ % 250, .size = 10};
		assert_int_equal(put(f->pool, &w), ERR_OK);
	}
}

/* Take transactions as a block does: `wallets` has the expected number of the
 * wallet of each. */
static void expect_order(struct fixture *f, const char *wallets)
{
	struct fair_queue_walk walk = mempool_walk_first(f->pool);
	struct mempool_item item;

	for (; *wallets != '\0'; wallets++) {
		assert_true(mempool_walk_next(f->pool, &walk, &item));
		assert_int_equal(
			item.wallet.bytes[KEY_SIZE - 1], *wallets - '0');
		mempool_remove(f->pool, &item.wallet, &item.id);
	}
}

TEST(wallets_take_turns)
{
	struct fixture f;

	fixture_init(&f, TXS_MAX, BYTES_MAX);
	put_many(&f, 1, 20);
	put_many(&f, 2, 3);
	put_many(&f, 3, 1);
	expect_order(&f, "12312");
	/* A newcomer need not wait for turns that were before its time. */
	put_many(&f, 4, 2);
	expect_order(&f, "1241411");
	/* The turns of a wallet that sends more go on where they were. */
	put_many(&f, 5, 2);
	put_many(&f, 1, 2);
	expect_order(&f, "151511111111111111");
	assert_int_equal(mempool_count(f.pool), 0);
	free(f.memory);
}

TEST(the_keys_of_a_party_share_its_turns)
{
	struct fixture f;

	fixture_init(&f, TXS_MAX, BYTES_MAX);
	put_many(&f, 7, 2);
	put_many(&f, 8, 2);
	put_many(&f, 9, 2);
	put_many(&f, 1, 6);
	expect_order(&f, "717181819191");
	free(f.memory);
}

TEST(a_modest_key_passes_one_that_floods)
{
	struct share flooder = {wallet_of(7), wallet_of(7)};
	struct share modest = {wallet_of(7), wallet_of(8)};
	struct fixture f;

	fixture_init(&f, TXS_MAX, BYTES_MAX);
	put_many(&f, 7, 12);
	expect_order(&f, "77777");
	put_many(&f, 8, 1);
	assert_int_equal(mempool_used_by(f.pool, &flooder).items, 8);
	assert_int_equal(mempool_used_by(f.pool, &modest).items, 4);
	assert_int_equal(mempool_used_by(f.pool, &modest).bytes, 45);

	/* The party loses a later turn for it. */
	put_many(&f, 7, 1);
	put_many(&f, 1, 9);
	expect_order(&f, "781717171717171171");
	free(f.memory);
}

/* One transaction stays for ever, and others of its wallet come and go. Their
 * turns must not run out. */
TEST(turns_beside_one_that_stays)
{
	struct fixture f;

	fixture_init(&f, 4, BYTES_MAX);
	struct waiting stays = {.wallet = 1, .id = 0, .size = 10};
	assert_int_equal(put(f.pool, &stays), ERR_OK);
	for (uint32_t i = 1; i < 200; i++) {
		struct waiting w = {.wallet = 1, .id = i, .size = 10};
		struct key wallet = wallet_of(1);
		struct id id = id_of(i);
		struct fair_queue_walk walk = mempool_walk_first(f.pool);
		struct mempool_item item;

		assert_int_equal(put(f.pool, &w), ERR_OK);
		assert_true(mempool_walk_next(f.pool, &walk, &item));
		assert_true(mempool_walk_next(f.pool, &walk, &item));
		assert_true(id_equal(&item.id, &id));
		assert_false(mempool_walk_next(f.pool, &walk, &item));
		mempool_remove(f.pool, &wallet, &id);
	}
	free(f.memory);
}

/* A transaction's bytes stay valid until the next put, also after removal. */
TEST(remove_moves_nothing)
{
	struct mempool_item items[20];
	struct fixture f;
	uint64_t cursor = 0;

	fixture_init(&f, TXS_MAX, BYTES_MAX);
	for (uint32_t i = 0; i < 20; i++) {
		struct waiting w = {.id = i, .size = 100};
		assert_int_equal(put(f.pool, &w), ERR_OK);
	}
	for (uint32_t i = 0; i < 20; i++)
		assert_true(mempool_next(f.pool, &cursor, &items[i]));
	for (uint32_t i = 0; i < 20; i++) {
		struct waiting w = {.id = i, .size = 100};
		uint8_t bytes[100];

		mempool_remove(f.pool, &items[i].wallet, &items[i].id);
		fill(bytes, &w);
		assert_memory_equal(items[i].bytes.data, bytes, 100);
	}
	free(f.memory);
}

/* Keep one transaction in the pool while 5,000 others come and go. The pool
 * must reuse the memory of those that left. */
static void come_and_go(uint32_t size_of_stays, uint32_t size_max)
{
	struct waiting stays = {.wallet = 9, .id = 1, .size = size_of_stays};
	struct mempool_item item;
	struct fixture f;

	fixture_init(&f, 4, 4000);
	assert_int_equal(put(f.pool, &stays), ERR_OK);
	for (uint32_t i = 0; i < 5000; i++) {
		struct waiting w = {.id = i % 100, .size = 1 + i % size_max};
		struct key wallet = wallet_of(0);
		struct id id = id_of(w.id);
		uint64_t cursor = 0;

		assert_int_equal(put(f.pool, &w), ERR_OK);
		assert_true(mempool_next(f.pool, &cursor, &item));
		assert_int_equal(item.wallet.bytes[KEY_SIZE - 1], 9);
		assert_true(mempool_next(f.pool, &cursor, &item));
		assert_true(id_equal(&item.id, &id));
		mempool_remove(f.pool, &wallet, &id);
	}
	free(f.memory);
}

TEST(one_that_stays)
{
	come_and_go(10, 3990);
	come_and_go(3000, 1);
}

TEST(limits)
{
	struct waiting w = {.size = 100};
	struct fixture f;

	fixture_init(&f, 2, 200);
	w.size = 201;
	assert_int_equal(put(f.pool, &w), ERR_BUSY);
	w.size = 200;
	assert_int_equal(put(f.pool, &w), ERR_OK);
	w.id = 1;
	w.size = 1;
	assert_int_equal(put(f.pool, &w), ERR_BUSY);
	free(f.memory);

	fixture_init(&f, 2, 200);
	for (w.id = 0; w.id < 2; w.id++)
		assert_int_equal(put(f.pool, &w), ERR_OK);
	assert_int_equal(put(f.pool, &w), ERR_BUSY);
	/* A full pool still recognizes the transactions that it has. */
	w.id = 1;
	assert_int_equal(put(f.pool, &w), ERR_EXISTS);
	w.content = 1;
	assert_int_equal(put(f.pool, &w), ERR_REPLAY);
	struct key wallet = wallet_of(0);
	struct id id = id_of(1);
	mempool_remove(f.pool, &wallet, &id);
	mempool_remove(f.pool, &wallet, &id);
	assert_int_equal(mempool_count(f.pool), 1);
	assert_int_equal(put(f.pool, &w), ERR_OK);
	free(f.memory);
}

static void init_unaligned(void *memory)
{
	mempool_init((uint8_t *)memory + 8, 1, 1);
}

TEST(misuse_aborts)
{
	struct fixture f;

	fixture_init(&f, TXS_MAX, BYTES_MAX);
	assert_true(unit_aborts(init_unaligned, f.memory));
	free(f.memory);
}
