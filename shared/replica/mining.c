/* replica/mining.c -- blocks for an engine that mines.
 *
 * A mining template is a block that was built, executed and reverted, so that
 * only its bytes are left. When a miner finds a nonce, these bytes become a
 * block like any received one, and the engine stores and connects it.
 */
#include "replica/mining.h"

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "gen/table.h"
#include "replica/replica_state.h"

/* After these times, replace the block that is being mined: to add new
 * transactions, and to renew its time. */
enum { TEMPLATE_NEXT_MS = 200, TEMPLATE_STALE_MS = 1000 };

static bool should_mine(const struct replica *replica)
{
	if (replica->host.job.type != EFFECT_PROPOSE || replica->halted ||
		replica->tick.clock_unconfirmed ||
		!chain_supports_next(replica->ledger.chain) ||
		!chain_has_time_left(replica->ledger.chain) ||
		!ledger_is_voter(replica, &replica->config.self->key))
		return false;

	switch (replica->config.mine) {
	case MINE_NEVER:
		return false;
	case MINE_ALWAYS:
		return true;
	case MINE_DEMAND:
		break;
	}

	return mempool_count(replica->pool.txs) > 0 ||
	       replica->ledger.nonempty_height > replica->ledger.final ||
	       state_block_due(replica->ledger.state) <= replica->tick.wall;
}

static void stop_mining(struct replica *replica, struct replica_effects *out)
{
	struct mining_template *template = &replica->mining;
	if (!template->active)
		return;
	template->active = false;
	template->task++;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_MINE);
	effect->task = template->task;
}

/* Return when a newer template should replace the one that is being mined. */
static time_ms replace_at(const struct replica *replica)
{
	const struct mining_template *template = &replica->mining;
	struct chain_tip tip = chain_tip(replica->ledger.chain);
	if (!template->active || !hash_equal(&template->parent, &tip.hash))
		return INT64_MIN;
	if (template->txs_added != replica->pool.txs_added)
		return template->made_at + TEMPLATE_NEXT_MS;
	return template->made_at + TEMPLATE_STALE_MS;
}

static void make_template(struct replica *replica, struct replica_effects *out)
{
	struct mining_template *template = &replica->mining;
	struct chain_tip tip = chain_tip(replica->ledger.chain);
	struct chain_template wanted = {
		.now = replica->tick.wall,
		.proposer = replica->config.self,
		.engine = view_of(replica->host.job.job.field,
			replica->host.job.job.field_size),
		.member_free = replica->host.job.job.member_free,
		/* Always allow `reset_nodes`: without elections, a miner cannot
		 * detect that voters are lost. */
		.may_reset_nodes = true,
		.txs_max = replica->config.limits.block_txs_max,
	};
	struct block_ref block;

	chain_build(replica->ledger.chain, replica->pool.txs, &wanted,
		template->bytes, &block, NULL);
	chain_disconnect(replica->ledger.chain, tip.height);

	template->active = true;
	template->task++;
	template->parent = tip.hash;
	template->made_at = replica->tick.now;
	template->txs_added = replica->pool.txs_added;
	template->size = block.bytes.size;
	template->header_at =
		(size_t)(block.header_bytes.data - template->bytes);
	template->header_size = block.header_bytes.size;
	template->field_at =
		(size_t)(block.header.engine.data - block.header_bytes.data);

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_MINE);
	effect->task = template->task;
	effect->height = block.header.height;
	effect->bytes = block.header_bytes;
	effect->field = template->field_at;
	effect->bits = pow_field_of(block.header.engine.data).bits;
}

void mining_update(struct replica *replica, struct replica_effects *out)
{
	if (!should_mine(replica)) {
		stop_mining(replica, out);
		return;
	}
	if (replica->tick.now >= replace_at(replica))
		make_template(replica, out);
	if (replace_at(replica) < replica->host.timer_at)
		replica_effects_add(out, REPLICA_EFFECT_TIMER)->at =
			replace_at(replica);
}

/* ---- a nonce was found ---- */

/* Put `field`, which has the nonce, into the template's header, and write the
 * signed block to `out`. Return the size. */
static size_t complete(struct replica *replica, const struct pow_field *field,
	uint8_t out[BLOCK_BYTES_MAX])
{
	struct mining_template *template = &replica->mining;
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

enum err mining_on_nonce(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	struct mining_template *template = &replica->mining;
	uint8_t *header = template->bytes + template->header_at;

	if (!template->active || event->mined.task != template->task)
		return ERR_OK;

	struct pow_field field = pow_field_of(header + template->field_at);
	field.extra = event->mined.extra;
	field.nonce = event->mined.nonce;
	uint8_t *bytes = ledger_room(replica);
	size_t size = complete(replica, &field, bytes);
	if (!pow_meets_target(
		    view_of(header, template->header_size), template->field_at))
		return ERR_ROOT;

	struct engine_block mined;
	enum err err = ledger_open_block(replica, &mined, view_of(bytes, size));
	CHECK(err == ERR_OK);
	mined.whole = true;
	template->active = false;

	host_job_done(replica, &mined, out);
	mining_update(replica, out);
	return ERR_OK;
}
