/* replica/recovery.c -- how a node that lost its disk may vote again.
 *
 * The disk was lost, or was restored from an old copy. The other nodes still
 * count on what this node voted, acknowledged and signed before. So for now the
 * engine does none of the three, and the node announces its return: it signs a
 * transaction that does nothing. Once the block with this transaction is final,
 * the engine takes part again.
 */
#include "replica/recovery.h"

#include <string.h>

#include "base/check.h"
#include "replica/replica_state.h"

/*~ Why it is safe to vote again: let R be the block with the announcement. This
 * node signed nothing in the meantime, so a quorum of other voters has signed
 * R, or a block on top of R. Any other quorum shares an honest voter H with
 * that one, and H is not this node.
 *
 * - A block that was final before the loss is below R, because H signs only one
 *   chain. This node has the whole chain up to R again.
 * - An old vote of this node elects no leader any more. The candidate asked for
 *   it before R was made, so H has a longer log than the candidate and does not
 *   vote for it.
 * - A block that this node signed before the loss and that is not below R can
 *   never become final, because H would have to sign it, too.
 *
 * In Viewstamped Replication Revisited, section 4.3, the node asks the other
 * nodes for their state instead. In Perch, their answers could miss a vote that
 * is still on its way.
 */

enum { ANNOUNCED_MS = 4 * 60 * 1000 };

static bool is_member(const struct replica *replica, const struct key *key)
{
	struct record_node node;
	return state_node(replica->ledger.state, key, &node) && node.role != 0;
}

/* Return this node's time or the ledger's, whichever is later: the clock of a
 * new machine may be behind. */
static time_ms latest_time(const struct replica *replica)
{
	time_ms now = state_time(replica->ledger.state);
	return replica->tick.wall > now ? replica->tick.wall : now;
}

/* True if a block can have the announcement now. If a clock was hours ahead
 * when it was signed, it would be valid only hours later. And the mempool drops
 * it while this node executes old blocks in which it was no member. */
static bool is_announced(const struct replica *replica)
{
	time_ms left = replica->recovery.until - latest_time(replica);
	struct hash unused;

	return left >= 0 && left <= TX_VALID_MS_MAX &&
	       mempool_find(replica->pool.txs, &replica->config.self->key,
		       &replica->recovery.id, &unused);
}

static void announce(struct replica *replica, struct replica_effects *out)
{
	struct recovery *recovery = &replica->recovery;
	uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;
	struct tx body = {
		.wallet = replica->config.self->key,
		.valid_until = (uint64_t)(latest_time(replica) + ANNOUNCED_MS),
		.ops_count = 1,
	};
	uint64_t random[2] = {replica->host.random, body.valid_until};

	memcpy(body.id.bytes, random, sizeof(random));
	size_t size = tx_sign(bytes, &body, replica->config.self,
		&replica->config.genesis->network);
	CHECK(size > 0);
	enum err err =
		tx_open(&tx, replica_effects_copy(out, view_of(bytes, size)));
	CHECK(err == ERR_OK);

	if (pool_add(replica, &tx, true) != ERR_OK)
		return;
	recovery->id = body.id;
	recovery->until = (time_ms)body.valid_until;
	pool_forward(replica, tx.bytes, out);
}

bool recovery_work(struct replica *replica, struct replica_effects *out)
{
	struct recovery *recovery = &replica->recovery;
	const struct key *self = &replica->config.self->key;
	struct record_executed_tx executed;

	if (!recovery->needed || replica->halted)
		return false;

	if (recovery->height == 0 && recovery->until != 0 &&
		state_executed_tx(
			replica->ledger.state, self, &recovery->id, &executed))
		recovery->height = executed.height;
	if (recovery->height == 0) {
		if (!is_announced(replica) && is_member(replica, self))
			announce(replica, out);
		return false;
	}

	if (recovery->height > replica->ledger.final)
		return false;
	*recovery = (struct recovery){.lost_height = recovery->lost_height};
	return true;
}

void recovery_revert(struct replica *replica, uint64_t height)
{
	if (replica->recovery.height > height)
		replica->recovery.height = 0;
}

void recovery_forget_lost_blocks(
	struct replica *replica, struct replica_effects *out)
{
	if (replica->recovery.lost_height > replica->ledger.final &&
		!replica->recovery.needed)
		replica_effects_add(out, REPLICA_EFFECT_RECOVERED)->height =
			replica->ledger.final;
	replica->recovery.lost_height = 0;
}
