/* replica/pool.c -- the way of a transaction until it is in a block. */
#include "replica/pool.h"

#include "contract/keys.h"
#include "contract/restores.h"
#include "gen/table.h"
#include "ledger/signed_batch.h"
#include "replica/replica_state.h"

enum {
	FORWARD_RETRY_MS = 1000,
	FORWARD_STEP_MS = 20,
	FORWARD_BATCH_MAX = 128, /* maximum of transactions resent in a step */
};

void pool_begin_step(struct replica *replica)
{
	replica->pool.shares.now = replica->tick.now;
}

/* ---- sending transactions to other nodes ---- */

/* Send a transaction to a member, unless that is this node. */
static void forward_to(const struct replica *replica, struct view tx,
	const struct key *to, struct replica_effects *out)
{
	if (key_equal(to, &replica->config.self->key) ||
		out->count >= REPLICA_EFFECTS_MAX / 2)
		return; /* if `out` is full, the transaction is sent later */
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_FORWARD);
	effect->to = *to;
	effect->bytes = tx;
}

static void forward_to_all(const struct replica *replica, struct view tx,
	struct replica_effects *out)
{
	const struct engine_status *status = &replica->host.status;
	for (size_t i = 0; i < status->member_count; i++)
		forward_to(replica, tx, &status->members[i].key, out);
}

void pool_forward(
	struct replica *replica, struct view tx, struct replica_effects *out)
{
	if (replica->config.mesh || !replica->host.ops->leads)
		forward_to_all(replica, tx, out);
	else if (replica->host.status.has_leader)
		forward_to(replica, tx, &replica->host.status.leader, out);
}

/* True if waiting transactions should be sent again. A new leader gets them at
 * once, a batch at a time. The same leader gets them again once a second,
 * because the last message may have been lost. */
static bool should_resend(struct replica *replica)
{
	const struct engine_status *status = &replica->host.status;

	if (!replica->host.ops->leads) {
		if (replica->tick.now < replica->pool.forward_at)
			return false;
		replica->pool.forward_at = replica->tick.now + FORWARD_RETRY_MS;
		return true;
	}

	if (!status->has_leader || status->role == ENGINE_LEADER)
		return false;
	if (key_equal(&status->leader, &replica->pool.forward_to) &&
		replica->tick.now < replica->pool.forward_at)
		return false;

	if (!key_equal(&status->leader, &replica->pool.forward_to))
		replica->pool.forward_cursor = 0;
	replica->pool.forward_to = status->leader;
	return true;
}

void pool_resend_soon(struct replica *replica)
{
	replica->pool.forward_at = 0;
}

/* True if a wallet may send, also in a block with the time `at`. */
static bool may_send_at(
	const struct replica *replica, const struct key *wallet, time_ms at)
{
	const struct state *state = replica->ledger.state;
	struct record_key record;
	uint32_t party;

	if (!state_device(state, wallet, &party, &record))
		return state_may_send(state, wallet);
	return key_record_is_valid(&record, state_time(state)) &&
	       key_record_is_valid(&record, at);
}

/* Return a time that all next blocks have reached, as this node's clock says.
 */
static time_ms trusted_wall(const struct replica *replica)
{
	return replica->tick.clock_unconfirmed ? 0 : replica->tick.wall;
}

/* True if no next block can have this transaction. If the authority has
 * corrected the ledger's time, those that were signed before are valid too far
 * ahead. */
static bool has_no_effect(
	const struct replica *replica, const struct mempool_item *item)
{
	struct record_executed_tx executed;
	time_ms now = state_time(replica->ledger.state);
	time_ms latest = now > replica->tick.wall ? now : replica->tick.wall;
	return item->valid_until <= now ||
	       item->valid_until > latest + 2 * TX_VALID_MS_MAX ||
	       !may_send_at(replica, &item->wallet, trusted_wall(replica)) ||
	       state_executed_tx(replica->ledger.state, &item->wallet,
		       &item->id, &executed);
}

void pool_sweep(struct replica *replica, struct replica_effects *out)
{
	bool resend = should_resend(replica);
	if (!resend && replica->tick.now < replica->pool.forward_at)
		return;

	struct mempool_item item;
	size_t resent = 0;
	while (resent < FORWARD_BATCH_MAX &&
		mempool_next(replica->pool.txs, &replica->pool.forward_cursor,
			&item)) {
		struct key wallet = item.wallet;
		struct id id = item.id;
		if (has_no_effect(replica, &item)) {
			mempool_remove(replica->pool.txs, &wallet, &id);
		} else if (resend && item.local) {
			pool_forward(replica, item.bytes, out);
			resent++;
		}
	}

	if (resent == FORWARD_BATCH_MAX) {
		replica->pool.forward_at = replica->tick.now + FORWARD_STEP_MS;
		return;
	}
	replica->pool.forward_cursor = 0;
	replica->pool.forward_at = replica->tick.now + FORWARD_RETRY_MS;
}

/* ---- adding and removing transactions ---- */

enum err pool_add(struct replica *replica, const struct tx_view *tx, bool local)
{
	struct share share =
		state_share(replica->ledger.state, &tx->body.wallet);
	enum err err = mempool_put(replica->pool.txs, tx, &share.party, local);

	replica->pool.txs_added += err == ERR_OK;
	return err;
}

/* True if the mempool has no room for a new transaction of this wallet. A
 * party may use as much as is still free, so that one alone fills half of the
 * pool, and there is always room for another one (Choudhury and Hahne, "Dynamic
 * queue length thresholds", 1998). Room that is reserved for the transactions
 * of reverted blocks does not count.
 *
 * The transactions of a party that causes much work leave the pool slowly, so
 * this node takes only a few of them from its clients (`local`), and those of
 * its modest keys. */
static bool is_full(
	const struct replica *replica, const struct tx_view *tx, bool local)
{
	const struct replica_limits *limits = &replica->config.limits;
	const struct mempool *pool = replica->pool.txs;
	const struct key *wallet = &tx->body.wallet;
	struct share share = state_share(replica->ledger.state, wallet);
	struct fair_queue_use own = mempool_used_by(pool, &share);
	struct hash unused;
	if (mempool_find(pool, wallet, &tx->body.id, &unused))
		return false;
	if (local && !own.is_modest && own.items >= HEAVY_WAITING_MAX &&
		work_is_heavy(&replica->pool.shares, replica->ledger.state,
			wallet, tx_is_emergency(tx)))
		return true;
	return mempool_count(pool) + own.items >= limits->mempool_txs_max ||
	       mempool_bytes_used(pool) + own.bytes + tx->bytes.size >
		       limits->mempool_bytes_max ||
	       state_share_is_used(replica->ledger.state, wallet, own.items);
}

/* A restore may have lost a stop. So no clearance may enter a block before the
 * ledger has recorded the restore, which stops every pad. */
static bool waits_for_restore(
	const struct replica *replica, const struct tx *tx)
{
	uint64_t next = replica->config.disk.restored_next;

	for (size_t i = 0; next != 0 && i < tx->ops_count; i++) {
		if (tx->ops[i].kind == OP_CLEAR)
			return state_awaits_restore(replica->ledger.state,
				&replica->config.self->key, next - 1,
				replica->tick.wall);
	}
	return false;
}

enum err pool_submit(struct replica *replica, const struct tx_view *tx,
	bool local, struct replica_effects *out)
{
	struct record_executed_tx executed;
	time_ms valid_until = (time_ms)tx->body.valid_until;
	time_ms latest = state_time(replica->ledger.state);
	if (latest < replica->tick.wall)
		latest = replica->tick.wall;

	if (state_executed_tx(replica->ledger.state, &tx->body.wallet,
		    &tx->body.id, &executed))
		return hash_equal(&executed.tx, &tx->hash) ? ERR_EXISTS
							   : ERR_REPLAY;

	/* The time of later blocks is never much behind this node's clock, so
	 * none of them could contain an expired transaction. While the clock is
	 * unconfirmed, only the ledger decides. */
	if (valid_until <= state_time(replica->ledger.state) ||
		(!replica->tick.clock_unconfirmed &&
			(valid_until <= latest ||
				valid_until > latest + TX_VALID_MS_MAX)))
		return ERR_EXPIRED;

	if (!may_send_at(replica, &tx->body.wallet, trusted_wall(replica)))
		return ERR_ROLE;
	/* Refuse hidden characters here and not when a block is executed,
	 * because every release must execute a block in the same way. */
	if (!tx_is_plain(tx))
		return ERR_TEXT;
	/* The contract refuses a malformed operation, too, but its receipt
	 * cannot say which byte is wrong. */
	if (local && !tx_ops_are_canonical(tx))
		return ERR_ENCODING;
	if (is_full(replica, tx, local) ||
		waits_for_restore(replica, &tx->body))
		return ERR_BUSY;

	enum err err = pool_add(replica, tx, local);
	if (err == ERR_OK && local)
		pool_forward(replica, tx->bytes, out);
	return err;
}

void pool_remove_block(struct replica *replica, const struct block *body)
{
	replica->pool.block_txs = (uint32_t)body->txs_count;
	for (size_t i = 0; i < body->txs_count; i++) {
		struct key wallet;
		struct id id;
		tx_read_id(&wallet, &id, body->txs[i]);
		mempool_remove(replica->pool.txs, &wallet, &id);
	}
}

void pool_note_block(
	struct replica *replica, const struct block *body, size_t size)
{
	replica->pool.block_at = replica->tick.now;
	/* With fewer transactions, no wallet has had all its turns. */
	if (size < BLOCK_BYTES_MAX / 4 &&
		body->txs_count < BLOCK_WALLET_TXS_MAX &&
		body->txs_count < replica->config.limits.block_txs_max)
		replica->pool.had_room_at = replica->tick.now;
}

/* True if the signature of a reverted block's transaction is valid. A mined
 * block was verified before it was executed. A leader's block is verified
 * meanwhile, and may be reverted because a signature is invalid. */
static bool is_signed(const struct replica *replica, struct seals *seals,
	const struct tx_view *tx)
{
	return replica->host.ops->mines ||
	       tx_verify_once(seals, tx, &replica->config.genesis->network) ==
		       ERR_OK;
}

void pool_return_block(struct replica *replica, const struct block *body)
{
	struct seals seals;

	seals.count = 0;
	for (size_t i = 0; i < body->txs_count; i++) {
		struct tx_view tx;
		/* If the pool is full, the transaction is lost here. Its wallet
		 * learns that when it queries the id. */
		if (tx_open(&tx, body->txs[i]) == ERR_OK &&
			is_signed(replica, &seals, &tx))
			(void)pool_add(replica, &tx, true);
	}
}

time_ms pool_first_tx_at(const struct replica *replica)
{
	struct fair_queue_walk walk = mempool_walk_first(replica->pool.txs);
	struct mempool_item item;
	time_ms first = INT64_MAX;

	while (first > replica->tick.now &&
		mempool_walk_next(replica->pool.txs, &walk, &item)) {
		time_ms at = work_free_at(&replica->pool.shares,
			replica->ledger.state, &item.wallet, item.is_emergency);
		first = at < first ? at : first;
	}
	return first;
}

bool pool_has_txs(const struct replica *replica)
{
	return pool_first_tx_at(replica) <= replica->tick.now;
}

bool replica_mempool_is_idle(const struct replica *replica)
{
	struct mempool_item item;
	uint64_t cursor = 0;

	while (mempool_next(replica->pool.txs, &cursor, &item)) {
		if (!item.has_reset && item.valid_until > replica->tick.wall &&
			!state_share_is_used(
				replica->ledger.state, &item.wallet, 0))
			return false;
	}
	return mempool_count(replica->pool.txs) > 0;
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
	replica->pool.overdue_tx = (struct overdue_tx){
		.wallet = item->wallet,
		.id = item->id,
		.leader = replica->host.status.leader,
		.since = replica->tick.now,
	};
}

/* True if the leader rightly lets this transaction wait for effects of time.
 * Those may take longer than the timeout, but their blocks follow closely. */
static bool waits_for_time(
	const struct replica *replica, const struct mempool_item *item)
{
	const struct state *state = replica->ledger.state;
	struct tx_view tx;

	if (state_deadline(state) > state_time(state) ||
		replica->tick.now >=
			replica->pool.block_at + censorship_timeout(replica))
		return false;

	tx_open_again(&tx, item->bytes, &item->hash);
	return contract_should_wait(state, &tx);
}

/* True if the next block may leave this transaction out. The leader's clock may
 * be ahead, so perhaps the transaction or its device has already ended for the
 * leader. Or the party has used its share of the executed transactions, or of
 * work. */
static bool may_be_missing(
	const struct replica *replica, const struct mempool_item *item)
{
	time_ms latest = replica->tick.wall + replica->config.skew_ms;

	return item->valid_until <= latest ||
	       !may_send_at(replica, &item->wallet, latest) ||
	       state_share_is_used(replica->ledger.state, &item->wallet, 0) ||
	       work_is_heavy(&replica->pool.shares, replica->ledger.state,
		       &item->wallet, item->is_emergency) ||
	       waits_for_time(replica, item);
}

static bool is_left_out(
	const struct replica *replica, const struct mempool_item *item)
{
	const struct overdue_tx *overdue = &replica->pool.overdue_tx;
	if (has_no_effect(replica, item))
		return false;
	return replica->pool.had_room_at >=
		       overdue->since + censorship_timeout(replica) ||
	       replica->tick.now >=
		       replica->pool.block_at + censorship_timeout(replica);
}

static void report(struct replica *replica, const struct mempool_item *item,
	struct replica_effects *out)
{
	replica_effects_add_fault(out, &replica->host.status.leader,
		ENGINE_FAULT_CENSORSHIP, 0, &item->hash);
	if (item->local)
		forward_to_all(replica, item->bytes, out);
	replica->pool.overdue_tx.reported = true;
}

/* Find the transaction that has waited longest, among those that the next block
 * must have. Skip a `reset_nodes` that still lacks signatures of the
 * authority's keys: the leader rightly leaves it out. */
static bool find_oldest(
	const struct replica *replica, struct mempool_item *oldest)
{
	uint64_t cursor = 0;
	bool lacks_keys = false;

	while (mempool_next(replica->pool.txs, &cursor, oldest)) {
		if ((oldest->has_reset && lacks_keys) ||
			may_be_missing(replica, oldest))
			continue;
		lacks_keys = oldest->has_reset &&
			     chain_reset_lacks_keys(
				     replica->ledger.chain, replica->pool.txs);
		if (!lacks_keys)
			return true;
	}
	return false;
}

/* If the leader leaves out a transaction, the node whose client sent it reports
 * the leader, and sends the transaction to all members. Each member then waits
 * on its own, and rejects the leader if the transaction is still left out. So
 * only a quorum can replace a leader, and a single lying node cannot. */
bool pool_watch_leader(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->host.status;
	struct overdue_tx *overdue = &replica->pool.overdue_tx;
	struct mempool_item item;

	/* A node that recovers from a lost disk executes old blocks. They
	 * cannot contain the transaction that announces its return, so the
	 * leader has not left it out. */
	if (!replica->host.ops->leads || replica->recovery.needed ||
		!status->has_leader || status->role == ENGINE_LEADER ||
		!find_oldest(replica, &item)) {
		overdue->since = 0;
		return false;
	}

	if (overdue->since == 0 ||
		!key_equal(&overdue->leader, &status->leader) ||
		((!id_equal(&overdue->id, &item.id) ||
			 !key_equal(&overdue->wallet, &item.wallet)) &&
			replica->pool.block_at > overdue->since)) {
		begin_overdue(replica, &item);
		return false;
	}

	/* If the oldest transaction has changed without a new block, the
	 * previous one has expired. The leader still owes a block, so the wait
	 * goes on. */
	overdue->wallet = item.wallet;
	overdue->id = item.id;

	time_ms waited = replica->tick.now - overdue->since;
	if (waited < censorship_timeout(replica) ||
		!is_left_out(replica, &item))
		return false;

	if (!overdue->reported)
		report(replica, &item, out);
	if (item.local && waited < 2 * censorship_timeout(replica))
		return false;

	overdue->since = 0;
	return true;
}
