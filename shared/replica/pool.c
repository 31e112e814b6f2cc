/* replica/pool.c -- sending waiting transactions to the leader, and
 * checking that it orders them.
 */
#include "replica/pool.h"

#include <string.h>

/* Send a transaction to a member, unless that is this node. */
static void forward_to(const struct replica *replica, struct view tx,
	const struct key *to, struct replica_effects *out)
{
	if (key_equal(to, &replica->config.self->key) ||
		out->count >= REPLICA_EFFECTS_MAX / 2)
		return; /* if `out` is full, the transaction is sent later */
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_FORWARD);
	effect->to = *to;
	effect->bytes = tx;
}

static void forward_to_all(const struct replica *replica, struct view tx,
	struct replica_effects *out)
{
	const struct engine_status *status = &replica->status;
	for (size_t i = 0; i < status->member_count; i++)
		forward_to(replica, tx, &status->members[i].key, out);
}

void replica_forward(
	struct replica *replica, struct view tx, struct replica_effects *out)
{
	if (replica->config.mesh || !replica->ops->leads)
		forward_to_all(replica, tx, out);
	else if (replica->status.has_leader)
		forward_to(replica, tx, &replica->status.leader, out);
}

/* True if waiting transactions should be sent again. A new leader gets them at
 * once, a batch at a time. The same leader gets them again once a second,
 * because the last message may have been lost. */
static bool should_resend(struct replica *replica)
{
	const struct engine_status *status = &replica->status;

	if (!replica->ops->leads) {
		if (replica->tick.now < replica->forward_at)
			return false;
		replica->forward_at = replica->tick.now + FORWARD_RETRY_MS;
		return true;
	}

	if (!status->has_leader || status->role == ENGINE_LEADER)
		return false;
	if (key_equal(&status->leader, &replica->forward_to) &&
		replica->tick.now < replica->forward_at)
		return false;

	if (!key_equal(&status->leader, &replica->forward_to))
		replica->forward_cursor = 0;
	replica->forward_to = status->leader;
	return true;
}

/* True if no next block can have this transaction. If the authority has
 * corrected the ledger's time, those that were signed before are valid too far
 * ahead. */
static bool has_no_effect(
	const struct replica *replica, const struct mempool_item *item)
{
	struct record_executed_tx executed;
	time_ms now = state_time(replica->state);
	time_ms latest = now > replica->tick.wall ? now : replica->tick.wall;
	return item->valid_until <= now ||
	       item->valid_until > latest + 2 * TX_VALID_MS_MAX ||
	       state_executed_tx(
		       replica->state, &item->wallet, &item->id, &executed);
}

void replica_sweep_pool(struct replica *replica, struct replica_effects *out)
{
	bool resend = should_resend(replica);
	if (!resend && replica->tick.now < replica->forward_at)
		return;

	struct mempool_item item;
	size_t resent = 0;
	while (resent < FORWARD_BATCH_MAX &&
		mempool_next(replica->pool, &replica->forward_cursor, &item)) {
		struct key wallet = item.wallet;
		struct id id = item.id;
		if (has_no_effect(replica, &item)) {
			mempool_remove(replica->pool, &wallet, &id);
		} else if (resend && item.local) {
			replica_forward(replica, item.bytes, out);
			resent++;
		}
	}

	if (resent == FORWARD_BATCH_MAX) {
		replica->forward_at = replica->tick.now + FORWARD_STEP_MS;
		return;
	}
	replica->forward_cursor = 0;
	replica->forward_at = replica->tick.now + FORWARD_RETRY_MS;
}

/* ---- a leader that leaves a transaction out ---- */

/* Return how long a transaction waits before this node suspects the leader. A
 * leader puts transactions into its next block, in order of arrival. So the
 * leader left this one out if a later block had room for it, or if there was no
 * block at all. The timeout is long enough to repeat one lost message. */
static time_ms censorship_timeout(const struct replica *replica)
{
	return 3 * replica->config.election_ms + FORWARD_RETRY_MS;
}

static void begin_overdue(
	struct replica *replica, const struct mempool_item *item)
{
	replica->overdue_tx = (struct overdue_tx){
		.wallet = item->wallet,
		.id = item->id,
		.leader = replica->status.leader,
		.since = replica->tick.now,
	};
}

/* True if the next block may leave this transaction out. The leader's clock may
 * be ahead, so perhaps the transaction is already expired for the leader. Or
 * the wallet has used its share of the executed transactions, or of work. */
static bool may_be_missing(
	const struct replica *replica, const struct mempool_item *item)
{
	return item->valid_until <=
		       replica->tick.wall + replica->config.skew_ms ||
	       state_share_is_used(replica->state, &item->wallet, 0) ||
	       work_is_heavy(&replica->shares, replica->state, &item->wallet,
		       item->is_emergency);
}

static bool is_left_out(
	const struct replica *replica, const struct mempool_item *item)
{
	const struct overdue_tx *overdue = &replica->overdue_tx;
	if (has_no_effect(replica, item))
		return false;
	return replica->had_room_at >=
		       overdue->since + censorship_timeout(replica) ||
	       replica->tick.now >=
		       replica->block_at + censorship_timeout(replica);
}

static void report(struct replica *replica, const struct mempool_item *item,
	struct replica_effects *out)
{
	replica_report_fault(&replica->status.leader, ENGINE_FAULT_CENSORSHIP,
		0, &item->hash, out);
	if (item->local)
		forward_to_all(replica, item->bytes, out);
	replica->overdue_tx.reported = true;
}

/* Find the transaction that has waited longest, among those that the next block
 * must have. */
static bool find_oldest(
	const struct replica *replica, struct mempool_item *oldest)
{
	uint64_t cursor = 0;
	while (mempool_next(replica->pool, &cursor, oldest)) {
		if (!may_be_missing(replica, oldest))
			return true;
	}
	return false;
}

/* If the leader leaves out a transaction, the node whose client sent it reports
 * the leader, and sends the transaction to all members. Each member then waits
 * on its own, and rejects the leader if the transaction is still left out. So
 * only a quorum can replace a leader, and a single lying node cannot. */
void replica_watch_leader(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->status;
	struct overdue_tx *overdue = &replica->overdue_tx;
	struct mempool_item item;

	/* A node that recovers from a lost disk executes old blocks. They
	 * cannot contain the transaction that announces its return, so the
	 * leader has not left it out. */
	if (!replica->ops->leads || replica->recovery.needed ||
		!status->has_leader || status->role == ENGINE_LEADER ||
		!find_oldest(replica, &item)) {
		overdue->since = 0;
		return;
	}

	if (overdue->since == 0 ||
		!key_equal(&overdue->leader, &status->leader) ||
		((!id_equal(&overdue->id, &item.id) ||
			 !key_equal(&overdue->wallet, &item.wallet)) &&
			replica->block_at > overdue->since)) {
		begin_overdue(replica, &item);
		return;
	}

	/* Without a new block, the one before has expired, and the leader still
	 * owes a block. */
	overdue->wallet = item.wallet;
	overdue->id = item.id;

	time_ms waited = replica->tick.now - overdue->since;
	if (waited < censorship_timeout(replica) ||
		!is_left_out(replica, &item))
		return;

	if (!overdue->reported)
		report(replica, &item, out);
	if (item.local && waited < 2 * censorship_timeout(replica))
		return;

	struct event event = {.type = EVENT_REJECT_LEADER};
	overdue->since = 0;
	replica_step(replica, &event, out);
}
