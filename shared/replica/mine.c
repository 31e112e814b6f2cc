/* replica/mine.c -- blocks for an engine that mines.
 *
 * A mining template is a block that was built, executed and reverted, so that
 * only its bytes are left. When a miner finds a nonce, these bytes become a
 * block like any received one, and the engine stores and connects it.
 */
#include "replica/replica_state.h"

#include <string.h>

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "gen/table.h"

/* Verify the signatures of the block's transactions before executing it. An
 * invalid signature is the fault of the block's proposer, not of this node. */
static enum err check_signatures(
	struct replica *replica, const struct engine_block *block)
{
	const struct hash *network = &replica->config.genesis->network;
	enum err err = block_decode(&replica->body, block->ref.bytes);
	for (size_t i = 0; err == ERR_OK && i < replica->body.txs_count; i++) {
		struct tx_view tx;
		err = tx_open(&tx, replica->body.txs[i]);
		if (err == ERR_OK && !mempool_contains(replica->pool, &tx))
			err = tx_verify(&tx, network);
	}
	return err;
}

static enum err connect_stored(struct replica *replica, const struct hash *hash,
	struct replica_effects *out)
{
	struct engine_block block;
	struct view bytes;

	if (!body_store_find(&replica->body_store, hash, &bytes))
		return ERR_NOT_FOUND; /* the block was reverted and not kept */

	enum err err = replica_open_block(replica, &block, bytes);
	if (err == ERR_OK)
		err = check_signatures(replica, &block);
	if (err == ERR_OK)
		err = replica_connect(replica, &block, out);
	if (err != ERR_OK)
		return err;

	uint64_t height = block.ref.header.height;
	cache_put(&replica->cache, height, bytes);
	if (replica->body.txs_count > 0)
		replica->nonempty_height = height;
	return ERR_OK;
}

void replica_connect_stored(struct replica *replica,
	const struct effect *request, struct replica_effects *out)
{
	CHECK(!replica->connecting.event_due);
	CHECK(request->connect.height == chain_tip(replica->chain).height + 1);
	replica->connecting.hash = request->connect.hash;
	replica->connecting.err =
		connect_stored(replica, &request->connect.hash, out);
	replica->connecting.event_due = true;
}

/* ---- templates: blocks to be mined ---- */

static bool should_mine(const struct replica *replica)
{
	if (replica->wanted.type != EFFECT_PROPOSE || replica->halted ||
		replica->tick.clock_unconfirmed ||
		!chain_supports_next(replica->chain) ||
		!replica_is_voter(replica, &replica->config.self->key))
		return false;

	switch (replica->config.mine) {
	case MINE_NEVER:
		return false;
	case MINE_ALWAYS:
		return true;
	case MINE_DEMAND:
		break;
	}

	return mempool_count(replica->pool) > 0 ||
	       replica->nonempty_height > replica->final ||
	       state_block_due(replica->state) <= replica->tick.wall;
}

static void stop_mining(struct replica *replica, struct replica_effects *out)
{
	struct mining_template *template = &replica->template;
	if (!template->active)
		return;
	template->active = false;
	template->task++;
	struct replica_effect *effect = replica_effects_add(out, REPLICA_MINE);
	effect->task = template->task;
}

/* Return when a newer template should replace the one that is being mined. */
static time_ms replace_at(const struct replica *replica)
{
	const struct mining_template *template = &replica->template;
	struct chain_tip tip = chain_tip(replica->chain);
	if (!template->active || !hash_equal(&template->parent, &tip.hash))
		return INT64_MIN;
	if (template->txs_added != replica->txs_added)
		return template->made_at + TEMPLATE_NEXT_MS;
	return template->made_at + TEMPLATE_STALE_MS;
}

static void make_template(struct replica *replica, struct replica_effects *out)
{
	struct mining_template *template = &replica->template;
	struct chain_tip tip = chain_tip(replica->chain);
	struct chain_template wanted = {
		.now = replica->tick.wall,
		.proposer = replica->config.self,
		.engine = view_of(replica->wanted.job.field,
			replica->wanted.job.field_size),
		.member_free = replica->wanted.job.member_free,
		/* Always allow `reset_nodes`: without elections, a miner cannot
		 * detect that voters are lost. */
		.may_reset_nodes = true,
		.txs_max = replica->config.limits.block_txs_max,
	};
	struct block_ref block;

	chain_build(replica->chain, replica->pool, &wanted, template->bytes,
		&block, NULL);
	chain_disconnect(replica->chain, tip.height);

	template->active = true;
	template->task++;
	template->parent = tip.hash;
	template->made_at = replica->tick.now;
	template->txs_added = replica->txs_added;
	template->size = block.bytes.size;
	template->header_at =
		(size_t)(block.header_bytes.data - template->bytes);
	template->header_size = block.header_bytes.size;
	template->field_at =
		(size_t)(block.header.engine.data - block.header_bytes.data);

	struct replica_effect *effect = replica_effects_add(out, REPLICA_MINE);
	effect->task = template->task;
	effect->height = block.header.height;
	effect->bytes = block.header_bytes;
	effect->field = template->field_at;
	effect->bits = pow_field_of(block.header.engine.data).bits;
}

void replica_update_template(
	struct replica *replica, struct replica_effects *out)
{
	if (!should_mine(replica)) {
		stop_mining(replica, out);
		return;
	}
	if (replica->tick.now >= replace_at(replica))
		make_template(replica, out);
	if (replace_at(replica) < replica->timer_at)
		replica_effects_add(out, REPLICA_TIMER)->at =
			replace_at(replica);
}

/* ---- a nonce was found ---- */

/* Put `field`, which has the nonce, into the template's header, and write the
 * signed block to `out`. Return the size. */
static size_t complete(struct replica *replica, const struct pow_field *field,
	uint8_t out[BLOCK_BYTES_MAX])
{
	struct mining_template *template = &replica->template;
	struct block *body = &replica->body;
	enum err err =
		block_decode(body, view_of(template->bytes, template->size));
	CHECK(err == ERR_OK);
	pow_field_put(
		template->bytes + template->header_at + template->field_at,
		field);
	signature_make(&body->signature, replica->config.self,
		message_name(MESSAGE_BLOCK), &replica->config.genesis->network,
		body->header);
	size_t size = block_encode(out, BLOCK_BYTES_MAX, body);
	CHECK(size > 0);
	return size;
}

bool replica_mined(struct replica *replica, const struct tick *tick,
	uint64_t task, uint64_t extra, uint32_t nonce,
	struct replica_effects *out)
{
	struct mining_template *template = &replica->template;
	uint8_t *header = template->bytes + template->header_at;

	replica_begin(replica, tick, out);
	if (!template->active || task != template->task)
		return true;

	struct pow_field field = pow_field_of(header + template->field_at);
	field.extra = extra;
	field.nonce = nonce;
	uint8_t *bytes = cache_room(&replica->cache);
	size_t size = complete(replica, &field, bytes);
	if (!pow_meets_target(
		    view_of(header, template->header_size), template->field_at))
		return false;

	struct engine_block mined;
	enum err err =
		replica_open_block(replica, &mined, view_of(bytes, size));
	CHECK(err == ERR_OK);
	template->active = false;

	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = replica->wanted.job.task;
	event.job_done.block = &mined;
	replica_step(replica, &event, out);
	replica_update_template(replica, out);
	return true;
}

/* ---- blocks to send to peers ---- */

bool replica_attached(const struct replica *replica,
	const struct replica_effect *effect, uint64_t index, struct view *bytes)
{
	if (hash_is_zero(&effect->hash))
		return replica_block(
			replica, effect->blocks_from + index, bytes);
	return body_store_find(&replica->body_store, &effect->hash, bytes);
}

size_t replica_header_only(uint8_t *out, struct view bytes)
{
	struct wire_reader reader = wire_reader_of(bytes);
	struct block block = {0};
	wire_read_array(&reader, 4);
	block.header = wire_read_bytes(&reader, 200, BLOCK_HEADER_BYTES_MAX);
	wire_read_fixed(&reader, block.signature.bytes, SIGNATURE_SIZE);
	CHECK(reader.err == ERR_OK);
	size_t size = block_encode(out, REPLICA_HEADER_MAX, &block);
	CHECK(size > 0);
	return size;
}
