/* lab/world/registry.c -- finds transactions and blocks by their bytes. */
#include "registry.h"

#include <string.h>

#include "base/check.h"
#include "grow.h"
#include "ledger/signed_batch.h"
#include "world.h"

/* Keep the bytes of a signed transaction until the end of the run. */
static struct sim_tx *keep_tx(
	struct sim_world *world, struct view bytes, uint32_t owner)
{
	struct sim_tx *tx = block_store_alloc(&world->store, sizeof(*tx));
	memset(tx, 0, sizeof(*tx));
	enum err err =
		tx_open(&tx->view, block_store_copy(&world->store, bytes));
	CHECK(err == ERR_OK);
	tx->owner = owner;
	return tx;
}

/* Return a random id that contains the transaction's index. */
static struct id new_id(struct sim_world *world, uint32_t index)
{
	struct id id;
	uint64_t low = random_next(&world->random);
	uint64_t high = random_next(&world->random);
	memcpy(id.bytes, &low, 8);
	memcpy(id.bytes + 8, &high, 8);
	memcpy(id.bytes + 8, &index, sizeof(index));
	return id;
}

/* Sign every second transaction as a joined one. The hashes of earlier ones
 * fill its tree. So a node gets it without the others of its group, as after a
 * lost message. */
static size_t sign(const struct sim_world *world, uint8_t out[TX_BYTES_MAX],
	const struct tx *body, const struct keypair *pair)
{
	static uint8_t bytes[TX_BYTES_MAX];
	const struct hash *network = &world->setup->genesis->network;
	const struct clients *clients = &world->clients;
	size_t count = clients->tx_count % SIGNED_BATCH_MAX + 1;
	struct hash hashes[SIGNED_BATCH_MAX];
	struct signed_batch batch;

	if (count % 2 == 1)
		return tx_sign(out, body, pair, network);

	struct view encoded =
		view_of(bytes, tx_encode(bytes, sizeof(bytes), body));
	size_t place = clients->tx_count / SIGNED_BATCH_MAX % count;
	for (size_t i = 0; i < count; i++)
		hashes[i] = i == place
				    ? hash_bytes(encoded)
				    : clients->txs[i % (count - 1)]->view.hash;
	signed_batch_sign(&batch, hashes, count, pair, network);
	return signed_batch_write(out, TX_BYTES_MAX, &batch, place, encoded);
}

/* Give a client's signed transaction the next index. */
static struct sim_tx *add_tx(
	struct sim_world *world, struct view bytes, uint32_t owner)
{
	struct clients *clients = &world->clients;

	CHECK(bytes.size > 0);
	struct sim_tx *tx = keep_tx(world, bytes, owner);
	tx->index = (uint32_t)clients->tx_count;
	clients->txs = grow(clients->txs, &clients->tx_room,
		clients->tx_count + 1, sizeof(*clients->txs));
	clients->txs[clients->tx_count++] = tx;
	return tx;
}

struct sim_tx *registry_sign(struct sim_world *world,
	const struct keypair *pair, uint32_t owner, struct tx *body,
	struct sim_tx *same_id)
{
	static uint8_t bytes[TX_BYTES_MAX];
	uint32_t index = (uint32_t)world->clients.tx_count;

	body->wallet = pair->key;
	body->id = same_id ? same_id->view.body.id : new_id(world, index);
	size_t size = sign(world, bytes, body, pair);
	struct sim_tx *tx = add_tx(world, view_of(bytes, size), owner);
	tx->twin = same_id;
	if (same_id)
		same_id->twin = tx;
	return tx;
}

static struct sim_tx *find_in(struct sim_tx *list, struct view bytes)
{
	while (list && !view_equal(list->view.bytes, bytes))
		list = list->next;
	return list;
}

struct sim_tx *registry_sign_with_id(
	struct sim_world *world, const struct keypair *pair, struct tx *body)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct clients *clients = &world->clients;

	body->wallet = pair->key;
	struct view signed_tx = view_of(bytes,
		tx_sign(bytes, body, pair, &world->setup->genesis->network));
	struct sim_tx *tx = find_in(clients->controller_txs, signed_tx);
	if (tx)
		return tx;

	tx = add_tx(world, signed_tx, OPERATORS);
	tx->next = clients->controller_txs;
	clients->controller_txs = tx;
	return tx;
}

void registry_sign_together(struct sim_world *world, struct sim_tx **out,
	uint32_t owner, struct tx *const *bodies, size_t count)
{
	static uint8_t body[TX_BYTES_MAX], bytes[TX_BYTES_MAX];
	const struct keypair *pair = &world->setup->operators[owner];
	struct hash hashes[SIGNED_BATCH_MAX];
	struct signed_batch batch;

	CHECK(count >= 2 && count <= SIGNED_BATCH_MAX);
	for (size_t i = 0; i < count; i++) {
		bodies[i]->wallet = pair->key;
		bodies[i]->id =
			new_id(world, (uint32_t)(world->clients.tx_count + i));
		size_t size = tx_encode(body, sizeof(body), bodies[i]);
		hashes[i] = hash_bytes(view_of(body, size));
	}
	signed_batch_sign(
		&batch, hashes, count, pair, &world->setup->genesis->network);

	for (size_t i = 0; i < count; i++) {
		size_t size = tx_encode(body, sizeof(body), bodies[i]);
		size = signed_batch_write(
			bytes, sizeof(bytes), &batch, i, view_of(body, size));
		out[i] = add_tx(world, view_of(bytes, size), owner);
	}
}

/* Return a transaction that a node signed. Register it if it is new. A node
 * that lost its disk signs one to announce its return. */
static struct sim_tx *tx_of_node(struct sim_world *world, struct view bytes)
{
	struct clients *clients = &world->clients;
	struct sim_tx *tx = find_in(clients->node_txs, bytes);
	if (tx)
		return tx;
	tx = keep_tx(world, bytes, OPERATORS);
	tx->next = clients->node_txs;
	clients->node_txs = tx;
	return tx;
}

struct sim_tx *registry_tx(struct sim_world *world, struct view bytes)
{
	struct tx_view view;
	uint32_t index;
	if (tx_open(&view, bytes) != ERR_OK)
		return NULL;
	if (world_node_of(world, &view.body.wallet))
		return tx_of_node(world, bytes);
	memcpy(&index, view.body.id.bytes + 8, sizeof(index));
	struct sim_tx *tx = index < world->clients.tx_count
				    ? world->clients.txs[index]
				    : NULL;
	for (int i = 0; i < 2 && tx; i++, tx = tx->twin) {
		if (view_equal(tx->view.bytes, bytes))
			return tx;
	}
	return find_in(world->clients.controller_txs, bytes);
}

void registry_drop_promises(
	struct sim_world *world, const struct sim_node *node)
{
	for (size_t i = 0; i < world->clients.tx_count; i++) {
		struct sim_tx *tx = world->clients.txs[i];
		if (tx->promised_by == node->number)
			tx->promised = false;
	}
}

static bool open_body(struct sim_world *world, struct sim_block *block)
{
	static struct block body;
	if (block_decode(&body, block->ref.bytes) != ERR_OK ||
		body.txs_count != body.receipts_count)
		return false;
	block->tx_count = body.txs_count;
	block->txs = block_store_alloc(
		&world->store, body.txs_count * sizeof(*block->txs) + 1);
	block->receipts = block_store_alloc(
		&world->store, body.txs_count * sizeof(*block->receipts) + 1);
	for (size_t i = 0; i < body.txs_count; i++) {
		block->txs[i] = registry_tx(world, body.txs[i]);
		block->receipts[i] = body.receipts[i];
		if (!block->txs[i])
			return false;
	}
	return true;
}

const struct sim_block *registry_block(
	struct sim_world *world, const struct block_ref *ref)
{
	const struct hash *network = &world->setup->genesis->network;
	unsigned long long height = ref->header.height;
	const struct sim_block *listed =
		block_store_find(&world->store, &ref->hash);

	if (listed && view_equal(listed->ref.bytes, ref->bytes))
		return listed;

	/* A Byzantine node's block with an invalid signature can have the hash
	 * of another one, so do not list it. */
	if (world->lies.count > 0 && block_verify(ref, network) != ERR_OK) {
		struct sim_block *block =
			block_store_unlisted(&world->store, ref, network);
		return open_body(world, block) ? block : NULL;
	}

	struct sim_block *block = block_store_put(&world->store, ref, network);
	if (!block)
		world_fail(world, RESULT_WRONG,
			"two blocks at height %llu have one hash", height);
	if (!block)
		return NULL;

	if (!open_body(world, block)) {
		world_fail(world, RESULT_WRONG,
			"a block at height %llu holds a transaction that "
			"nobody made",
			height);
		return NULL;
	}
	return block;
}
