/* node/rpc/waiting.c -- queries whose answer waits for other nodes.
 *
 * Before a node says what its ledger's end is, that a transaction is unknown,
 * or that a port has not changed, a majority confirms that it is not behind.
 * One question to the majority serves all queries that waited when it was
 * asked.
 */
#include "node/node.h"

#include "clock/clock.h"

/* A question is answered sooner, unless this node loses it. */
enum { QUESTION_MS = 5000 };

struct waiting_query *waiting_add(struct waiting_query *table, size_t max,
	struct node_chain *chain, const struct query *query)
{
	struct waiting_query *place = NULL;
	size_t free = 0, all = 0, own = 0;

	for (size_t i = 0; i < max; i++) {
		const struct share *share = &table[i].query.share;

		if (table[i].chain == NULL) {
			place = &table[i];
			free++;
		} else if (key_equal(&share->party, &query->share.party)) {
			all++;
			own += key_equal(&share->key, &query->share.key);
		}
	}
	if (share_counted(all, own, own) >= free)
		return NULL;
	*place = (struct waiting_query){.chain = chain, .query = *query};
	return place;
}

void answer_head(struct node_chain *chain, const struct origin *origin)
{
	struct server *server = &chain->node->server;
	const struct replica *replica = chain->io->replica;
	struct chain_tip tip = chain_tip(replica_chain(replica));
	struct replica_head final;

	replica_final_head(replica, &final);
	struct head head = {
		.chain = chain->number,
		.height = tip.height,
		.hash = tip.hash,
		.time = (uint64_t)tip.time,
		.final_height = final.tip.height,
		.final_hash = final.tip.hash,
		.state_root = final.state_root,
		.first_height = io_first_height(chain->io),
	};

	server_answer(server, origin, MESSAGE_HEAD,
		head_encode(server->body, sizeof(server->body), &head));
}

enum err wait_for_majority(struct node_chain *chain, const struct query *query)
{
	if (waiting_add(chain->node->read_queries, READ_QUERIES_MAX, chain,
		    query) == NULL)
		return ERR_BUSY;
	chain->reads_unasked++;
	return ERR_OK;
}

/* ---- heartbeats ---- */

static void send_lease(struct node_chain *chain, const struct origin *origin,
	struct lease lease)
{
	struct server *server = &chain->node->server;

	lease.time = (uint64_t)clock_wall();
	server_answer(server, origin, MESSAGE_LEASE,
		lease_encode(server->body, sizeof(server->body), &lease));
}

/* A heartbeat is never refused for want of a majority or of a place to wait:
 * the lease must work while no block becomes final. */
enum err serve_heartbeat(struct node_chain *chain, const struct query *query)
{
	const struct state *state = io_ledger(chain->io);
	struct lease lease = leases_record(&chain->leases, state, query);
	struct waiting_query *entry = NULL;

	if (query->beat.fresh == 1)
		entry = waiting_add(chain->node->read_queries, READ_QUERIES_MAX,
			chain, query);
	if (entry == NULL) {
		send_lease(chain, &query->origin, lease);
		return ERR_OK;
	}

	entry->lease = lease;
	if (!state_port_number(state, query->beat.port, &entry->subject))
		entry->subject = FEED_EVERYBODY;
	chain->reads_unasked++;
	return ERR_OK;
}

static void answer_heartbeat(struct node_chain *chain,
	const struct waiting_query *entry, bool is_confirmed)
{
	struct lease lease = entry->lease;

	if (is_confirmed) {
		lease.height = replica_final(chain->io->replica);
		lease.changed = feed_index_last(
			&chain->io->feeds, entry->subject, lease.height);
	}
	send_lease(chain, &entry->query.origin, lease);
}

/* ---- the question to the majority ---- */

void ask_majority(struct node_chain *chain)
{
	struct node *node = chain->node;
	time_ms now = clock_monotonic();

	if (chain->read_task != 0 && now >= chain->read_until)
		finish_read(chain, chain->read_task, false);
	if (chain->reads_unasked == 0 || chain->read_task != 0)
		return;
	chain->reads_unasked = 0;
	chain->read_task = node->read_next++;
	chain->read_until = now + QUESTION_MS;
	for (size_t i = 0; i < READ_QUERIES_MAX; i++) {
		struct waiting_query *entry = &node->read_queries[i];
		if (entry->chain == chain && entry->task == 0)
			entry->task = chain->read_task;
	}
	io_confirm_current(chain->io, chain->read_task);
}

/* Refuse a submission of a device that has ended, which waiters.c has put into
 * `query->tx`. If the blocks that have come meanwhile have the transaction, or
 * a later end, let the client send it again. */
static void refuse_ended(struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	const struct tx_query *tx = &query->tx;
	struct key_refusal refusal = parties_refusal(&node->parties,
		io_ledger(chain->io), &tx->wallet, clock_wall());
	struct replica_tx_status tx_status;

	if (refusal.text == NULL ||
		(find_tx_status(chain, &tx->wallet, &tx->id, &tx_status) &&
			tx_status.status >= TX_ORDERED))
		server_refuse(&node->server, &query->origin, ERR_BEHIND);
	else
		server_refuse_because(
			&node->server, &query->origin, ERR_ROLE, refusal.text);
}

/* Without a majority, refuse also the queries that wait for the next question:
 * it would take seconds to fail, too. */
void finish_read(struct node_chain *chain, uint64_t task, bool ok)
{
	struct node *node = chain->node;

	for (size_t i = 0; i < READ_QUERIES_MAX; i++) {
		struct waiting_query *entry = &node->read_queries[i];
		const struct query *query = &entry->query;
		if (entry->chain != chain || (ok && entry->task != task))
			continue;
		entry->chain = NULL;
		if (query->type == MESSAGE_HEARTBEAT)
			answer_heartbeat(chain, entry, ok);
		else if (!ok)
			server_refuse(
				&node->server, &query->origin, ERR_BEHIND);
		else if (query->type == MESSAGE_HEAD_QUERY)
			answer_head(chain, &query->origin);
		else if (query->type == MESSAGE_SUBMIT)
			refuse_ended(chain, query);
		else
			answer_tx_status(chain, &query->origin,
				&query->tx.wallet, &query->tx.id);
	}
	if (!ok)
		chain->reads_unasked = 0;
	if (chain->read_task == task)
		chain->read_task = 0;
}
