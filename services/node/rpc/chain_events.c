/* node/rpc/chain_events.c -- reports a chain's events to clients and
 * subscribers. */
#include "node/node.h"

#include "base/check.h"
#include "gen/topic.h"
#include "service/log.h"

enum { CHAIN_CONNECTED = 1, CHAIN_DISCONNECTED = 2, CHAIN_FINAL = 3 };

static void set_recent(struct node_chain *chain, const struct block_ref *block)
{
	uint64_t height = block->header.height;
	chain->recent[height % RECENT_KEPT] = (struct recent_block){
		.height = height,
		.hash = block->hash,
		.proposer = block->header.proposer,
	};
}

/* Return the hash of one of the last blocks, or zeros if it is not kept any
 * more. */
static struct hash recent_hash(const struct node_chain *chain, uint64_t height)
{
	const struct recent_block *recent =
		&chain->recent[height % RECENT_KEPT];
	return recent->height == height ? recent->hash : (struct hash){{0}};
}

/* Publish one message for each reverted block, the newest first. */
static void on_reverted(struct node_chain *chain, uint64_t height)
{
	for (; chain->connected_height > height; chain->connected_height--) {
		uint64_t gone = chain->connected_height;
		struct recent_block *recent =
			&chain->recent[gone % RECENT_KEPT];
		struct hash hash = recent_hash(chain, gone);
		struct hash parent = recent_hash(chain, gone - 1);

		if (recent->height == gone)
			recent->height = 0;
		publish_chain(chain, CHAIN_DISCONNECTED, gone, &hash, &parent);

		/* Publish that the block's transactions wait for a block
		 * again. */
		struct topic_tx *txs = &chain->recent_txs[gone % RECENT_KEPT];
		if (txs->steps_count > 0 && txs->steps[0].height == gone)
			publish_txs(chain->node, txs, TX_RECEIVED);
		txs->steps_count = 0;
	}
}

static bool ends_a_key(struct view bytes)
{
	struct tx_view tx;
	enum err err = tx_open(&tx, bytes);

	CHECK(err == ERR_OK); /* an executed block is valid */
	for (size_t i = 0; i < tx.body.ops_count; i++) {
		if (tx.body.ops[i].kind == OP_REMOVE_DEVICE ||
			tx.body.ops[i].kind == OP_REPLACE_KEY)
			return true;
	}
	return false;
}

/* Find the keys that have removed or replaced themselves in this block. Every
 * node lets them ask for the outcome, because clients ask several. */
static void note_leavers(
	struct node_chain *chain, const struct block_ref *block)
{
	struct node *node = chain->node;
	enum err err = block_decode(&node->decoded, block->bytes);

	CHECK(err == ERR_OK);
	for (size_t i = 0; i < node->decoded.txs_count; i++) {
		struct key wallet;
		struct id id;

		tx_read_id(&wallet, &id, node->decoded.txs[i]);
		if (!state_may_send(io_ledger(chain->io), &wallet) &&
			ends_a_key(node->decoded.txs[i]))
			parties_note_leaver(
				&node->parties, &wallet, block->header.height);
	}
}

static void on_new_tip(
	struct node_chain *chain, const struct replica_effect *effect)
{
	const struct block_ref *block = &effect->block;

	set_recent(chain, block);
	chain->connected_height = effect->height;
	publish_chain(chain, CHAIN_CONNECTED, effect->height, &block->hash,
		&block->header.parent);

	/* With mining, a block is ordered long before it is final, so publish
	 * that its transactions are ordered, too. */
	if (chain->mines) {
		chain->node->publisher.new_tip = true;
		struct topic_tx *txs =
			&chain->recent_txs[effect->height % RECENT_KEPT];
		fill_tx_topic(chain->node, block, txs);
		publish_txs(chain->node, txs, TX_ORDERED);
	}

	if (chain == &chain->node->chains[0] && block->bytes.size > 0)
		note_leavers(chain, block);
	waiters_block(chain, block, TX_ORDERED);
}

static void on_final(
	struct node_chain *chain, const struct replica_effect *effect)
{
	struct node *node = chain->node;
	const struct block_ref *block = &effect->block;
	if (block->bytes.size == 0)
		return; /* the block was already final before a restart */
	set_recent(chain, block);
	waiters_block(chain, block, TX_FINAL);
	publish_block(node, effect);
	publish_final_txs(node, block);
	publish_chain(chain, CHAIN_FINAL, effect->height, &block->hash,
		&block->header.parent);
}

static void on_halt(struct node *node, const struct replica_effect *effect)
{
	if (effect->err == ERR_VERSION)
		log_error("node",
			"stops before block %llu: starting at that block, the "
			"ledger uses a protocol version that this release does "
			"not support. Install a newer release, and start the "
			"node again. No data is lost",
			(unsigned long long)effect->height);
	else
		log_error("node",
			"stops: the other nodes have signed block %llu, but "
			"this node cannot execute it (%s). Start this node "
			"again. If it stops again, compare its release with "
			"that of the other nodes, and test the machine's "
			"memory",
			(unsigned long long)effect->height,
			err_name(effect->err));

	node->halted = true;
}

static void on_replay(struct node *node, const struct replica_effect *effect)
{
	log_warn("node",
		"restarts to replay from block %llu: the nodes have signed a "
		"fork that is too deep to revert while running. No action is "
		"needed",
		(unsigned long long)effect->height);
	node->halted = node->restart = true;
}

static void on_effect(void *context, const struct replica_effect *effect)
{
	struct node_chain *chain = context;
	if (effect->type == REPLICA_EFFECT_NEW_TIP)
		on_new_tip(chain, effect);
	else if (effect->type == REPLICA_EFFECT_FINAL)
		on_final(chain, effect);
	else if (effect->type == REPLICA_EFFECT_REVERTED)
		on_reverted(chain, effect->height);
	else if (effect->type == REPLICA_EFFECT_READ_DONE)
		finish_read(chain, effect->task, effect->ok);
	else if (effect->type == REPLICA_EFFECT_CERTIFIED)
		answer_certificates(chain, effect);
	else if (effect->type == REPLICA_EFFECT_HALT)
		on_halt(chain->node, effect);
	else if (effect->type == REPLICA_EFFECT_REPLAY)
		on_replay(chain->node, effect);
}

void node_set_callbacks(struct node_chain *chain, struct io_config *config)
{
	config->on_effect = on_effect;
	config->on_submit_result = on_submit_result;
	config->on_received = on_received;
	config->context = chain;
}
