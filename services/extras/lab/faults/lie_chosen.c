/* lab/faults/lie_chosen.c -- the lies that a person chooses in the laboratory.
 *
 * The random lies of lie.c search for bugs. These ones are consistent, so that
 * a class can follow them. The Byzantine node's replica stays honest: its
 * packets are translated when they leave, and the answers when they arrive.
 */
#include "lie_chosen.h"

#include <string.h>

#include "base/check.h"
#include "forge.h"
#include "lie.h"
#include "lab/world/pages.h"
#include "lab/world/world.h"

enum { SECOND_HEIGHTS_MAX = 4096, SECOND_JOURNAL_BYTES = 1 << 20 };

/* A ledger of the Byzantine nodes' own. A second block is valid only if it
 * names the state that it really leads to. */
struct second_chain {
	size_t size; /* bytes of this struct and of the memory after it */
	struct arena arena;
	struct chain *chain;
	struct mempool *pool;                               /* always empty */
	const struct sim_block *blocks[SECOND_HEIGHTS_MAX]; /* by height */
	_Alignas(64) uint8_t journal[SECOND_JOURNAL_BYTES];
};

void lie_clear(struct lies *lies)
{
	if (lies->second)
		pages_free(lies->second, lies->second->size);
	memset(lies, 0, sizeof(*lies));
}

void lie_choose(struct sim_world *world, uint32_t node, enum lie_way way)
{
	struct lies *lies = &world->lies;
	lies->ways[node] = way;
	if (way == LIE_NO || is_byzantine(world, node))
		return;
	lies->count++;
	lies->mask |= (uint32_t)1 << node;
}

/* ---- forged blocks ---- */

static size_t forged_count(const struct lies *lies)
{
	return lies->forged_count < LIE_FORGED_MAX ? lies->forged_count
						   : LIE_FORGED_MAX;
}

/* Return the block that was forged in this way from another one, or NULL. */
static const struct sim_block *forged_from(
	const struct lies *lies, enum lie_way way, const struct hash *original)
{
	for (size_t i = 0; i < forged_count(lies); i++) {
		if (lies->forged[i].way == way &&
			hash_equal(&lies->forged[i].original, original))
			return lies->forged[i].block;
	}
	return NULL;
}

static const struct sim_block *find_forged(
	const struct lies *lies, const struct hash *hash)
{
	for (size_t i = 0; i < forged_count(lies); i++) {
		if (hash_equal(&lies->forged[i].block->ref.hash, hash))
			return lies->forged[i].block;
	}
	return NULL;
}

bool lie_has_forged(const struct lies *lies, const struct hash *hash)
{
	return find_forged(lies, hash) != NULL;
}

static size_t aligned(size_t size)
{
	return (size + 63) / 64 * 64;
}

static struct second_chain *open_second_chain(const struct sim_world *world)
{
	const struct state_limits *limits = world->limits.state;
	const struct genesis *genesis = world->setup->genesis;
	size_t state_size = aligned(state_bytes(limits));
	size_t size = sizeof(struct second_chain) + state_size +
		      aligned(chain_bytes()) + mempool_bytes(1, TX_BYTES_MAX);

	struct second_chain *second = pages_new(size);
	uint8_t *at = (uint8_t *)(second + 1);
	struct state *state = NULL;
	second->size = size;

	arena_init(&second->arena, at, state_size, second->journal,
		sizeof(second->journal));
	enum err err = state_init(&state, &second->arena, limits, genesis);
	CHECK(err == ERR_OK);

	at += state_size;
	second->chain =
		chain_init(at, state, genesis, world->options->engine->chain);
	second->pool =
		mempool_init(at + aligned(chain_bytes()), 1, TX_BYTES_MAX);
	return second;
}

/* Make this block the tip of the second chain. False: that is not possible. */
static bool move_to(
	struct sim_world *world, uint64_t height, const struct hash *hash)
{
	struct second_chain *second = world->lies.second;
	if (height >= SECOND_HEIGHTS_MAX ||
		height < chain_undo_limit(second->chain))
		return false;
	if (height == 0 ||
		(height <= chain_tip(second->chain).height &&
			hash_equal(&second->blocks[height]->ref.hash, hash))) {
		chain_disconnect(second->chain, height);
		return true;
	}
	const struct sim_block *block = block_store_find(&world->store, hash);
	if (!block)
		block = find_forged(&world->lies, hash);
	if (!block || !move_to(world, height - 1, &block->ref.header.parent))
		return false;
	second->blocks[height] = block;
	return chain_connect(second->chain, &block->ref, NULL) == ERR_OK;
}

/* Return a valid block at the same height, without transactions, or NULL. A
 * leader continues its second chain; others fork anew each time. */
static const struct sim_block *second_block(struct sim_world *world,
	const struct keypair *byzantine, const struct header *first)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	static struct block body;
	const struct engine_ops *engine = world->options->engine;
	struct lies *lies = &world->lies;
	const struct sim_block *parent =
		engine->leads ? forged_from(lies, LIE_TWO, &first->parent)
			      : NULL;

	if (!lies->second)
		lies->second = open_second_chain(world);
	if (!move_to(world, first->height - 1,
		    parent ? &parent->ref.hash : &first->parent))
		return NULL;

	struct chain_template template = {
		.now = (time_ms)first->time + 1,
		.proposer = byzantine,
		.engine = first->engine,
		.txs_max = 1,
	};
	struct block_ref built;
	chain_build(lies->second->chain, lies->second->pool, &template, bytes,
		&built, NULL);
	chain_disconnect(lies->second->chain, first->height - 1);

	enum err err = block_decode(&body, built.bytes);
	CHECK(err == ERR_OK);
	return forge_block(
		world, byzantine, &built.header, &body, engine->mines);
}

static const struct sim_block *false_state(struct sim_world *world,
	const struct keypair *byzantine, const struct sim_block *block)
{
	static struct block body;
	struct header header = block->ref.header;
	enum err err = block_decode(&body, block->ref.bytes);
	CHECK(err == ERR_OK);
	header.state_root.bytes[0] ^= 1;
	return forge_block(world, byzantine, &header, &body,
		world->options->engine->mines);
}

const struct sim_block *lie_chosen_block(struct sim_world *world,
	uint32_t byzantine, const struct sim_block *block)
{
	struct lies *lies = &world->lies;
	const struct keypair *pair = world->nodes[byzantine].self;
	const struct block_ref *ref = &block->ref;
	enum lie_way way = lies->ways[byzantine];

	if (!key_equal(&ref->header.proposer, &pair->key))
		return block;

	const struct sim_block *forged = forged_from(lies, way, &ref->hash);
	if (forged)
		return forged;
	if (ref->header.height <= world->checker.final_tip ||
		find_forged(lies, &ref->hash))
		return block;

	forged = way == LIE_TWO ? second_block(world, pair, &ref->header)
				: false_state(world, pair, block);
	if (!forged)
		return block;

	lies->forged[lies->forged_count++ % LIE_FORGED_MAX] =
		(struct forgery){way, ref->hash, forged};
	return forged;
}

/* ---- packets ---- */

/* True if the Byzantine node sends its forged blocks to this node. The last
 * half of the others, rounded down, gets the second of two blocks. */
static bool is_deceived(
	const struct sim_world *world, uint32_t byzantine, uint32_t node)
{
	enum lie_way way = world->lies.ways[byzantine];
	if (node >= SIM_CLIENT)
		return false;
	size_t place = node > byzantine ? node - 1 : node;
	return way == LIE_STATE ||
	       (way == LIE_TWO && place >= world->node_count / 2);
}

/* Replace a hash wherever a message has it. */
static void replace_hash(
	struct packet *packet, const struct hash *from, const struct hash *to)
{
	for (size_t at = 0; at + HASH_SIZE <= packet->message_size; at++) {
		if (packet->message[at] == from->bytes[0] &&
			memcmp(packet->message + at, from, HASH_SIZE) == 0)
			memcpy(packet->message + at, to, HASH_SIZE);
	}
}

static void send_relay(struct sim_world *world, struct packet *packet)
{
	const struct lies *lies = &world->lies;
	for (size_t i = 0; i < packet->block_count; i++) {
		const struct sim_block *block = packet->blocks[i];
		packet->blocks[i] =
			lie_chosen_block(world, packet->from, block);
		packet->is_false |= packet->blocks[i] != block;
	}
	for (size_t i = 0; i < forged_count(lies); i++) {
		const struct forgery *one = &lies->forged[i];
		if (one->way == lies->ways[packet->from] &&
			key_equal(&one->block->ref.header.proposer,
				&world->nodes[packet->from].self->key))
			replace_hash(
				packet, &one->original, &one->block->ref.hash);
	}
}

/* Sign the forged block in place of the true one. Without such a block, sign a
 * hash or a state that no block has. */
static void send_signature(struct sim_world *world, struct packet *packet)
{
	enum lie_way way = world->lies.ways[packet->from];
	struct signed_vote own;
	struct view message = view_of(packet->message, packet->message_size);
	if (vote_open(&own, message) != ERR_OK ||
		!key_equal(&own.signer, &world->nodes[packet->from].self->key))
		return;
	struct vote_statement statement = own.statement;
	const struct sim_block *forged =
		forged_from(&world->lies, way, &statement.hash);
	if (forged)
		statement = statement_in_round(&forged->ref, statement.round,
			own.statement.voter_set, own.statement.voter_set_count);
	else if (way == LIE_TWO)
		statement.hash.bytes[0] ^= 1;
	else
		statement.state_root.bytes[0] ^= 1;
	forge_vote(world, packet, &statement);
	packet->is_false = true;
}

bool lie_send(struct sim_world *world, struct packet *packet)
{
	if (!is_deceived(world, packet->from, packet->to))
		return world->lies.ways[packet->from] != LIE_SILENT;
	if (packet->kind == PACKET_RELAY)
		send_relay(world, packet);
	if (packet->kind == PACKET_PRECOMMIT || packet->kind == PACKET_PREVOTE)
		send_signature(world, packet);
	return true;
}

bool lie_receive(struct sim_world *world, struct packet *packet)
{
	const struct lies *lies = &world->lies;
	if (lies->ways[packet->to] == LIE_CENSOR)
		return !packet->tx || packet->tx->owner != 0;
	if (packet->kind != PACKET_RELAY || packet->block_count > 0 ||
		!is_deceived(world, packet->to, packet->from))
		return true;
	/* A node asks for a forged block: let the replica send the true one. */
	for (size_t i = 0; i < forged_count(lies); i++)
		replace_hash(packet, &lies->forged[i].block->ref.hash,
			&lies->forged[i].original);
	return true;
}
