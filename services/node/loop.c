/* node/loop.c -- the main loop: one thread that owns all sockets and all state.
 *
 * Each round reads a bounded number of messages from each socket, and then
 * verifies signatures, builds blocks and sends once. So messages that arrive
 * together are processed as one batch.
 */
#include "loop.h"

#include "clock/clock.h"
#include "service/log.h"
#include "service/progress_line.h"

/* Periodic work has no timer of its own: it is done in the next round. By
 * default, an idle leader's heartbeats start one every 250 ms, so ROUND_MS_MAX
 * is above that. */
enum { ROUND_MS_MAX = 300, SWEEP_MS = 1000, TRANSFER_MS = 300 };
/* A removed node runs for a while longer. Meanwhile the other nodes receive
 * that the removal is final, and clients change to another node. And a node
 * that was too busy to read its peers learns if it is a member again. */
enum { REMOVED_MS = 3000 };
enum { OLD_BLOCK_MS = 10000 };

static void log_role(struct node_chain *chain)
{
	static const char *const words[] = {
		"follower", "candidate", "leader", "learner", "miner", "voter"};
	struct engine_status *logged = &chain->logged, now;
	replica_status(chain->io->replica, &now);
	if (now.role != logged->role || now.term != logged->term)
		log_info("role", "%s in term %llu at height %llu",
			words[now.role], (unsigned long long)now.term,
			(unsigned long long)now.tip);
	*logged = now;
}

/* Serve requests, and run one round of each chain. Return true if more is
 * waiting. */
static bool work(struct node *node)
{
	bool more = serve_requests(node);
	for (size_t i = 0; i < node->chain_count; i++)
		more |= leases_report_outages(
			&node->chains[i].leases, node->chains[i].io);
	for (size_t i = 0; i < node->chain_count; i++)
		more = io_work(node->chains[i].io) || more;
	for (size_t i = 0; i < node->chain_count; i++)
		ask_majority(&node->chains[i]);
	for (size_t i = 0; i < node->chain_count; i++) {
		struct node_chain *chain = &node->chains[i];
		io_flush(chain->io);
		while (io_load(chain->io))
			refuse_requests(node);
		more = more ||
		       (chain->reads_unasked > 0 && chain->read_task == 0);
	}
	return more;
}

static bool is_leader(const struct node *node)
{
	bool leads = false;
	for (size_t i = 0; i < node->chain_count; i++)
		leads = leads || node->chains[i].logged.role == ENGINE_LEADER;
	return leads;
}

static bool is_idle(const struct node *node)
{
	bool idle = true;
	for (size_t i = 0; i < node->chain_count; i++)
		idle = idle && io_is_idle(node->chains[i].io);
	return idle;
}

/* Wait for a socket or until a timer is due. Return true after a signal. */
static bool wait(struct node *node, int signal_fd, time_ms most)
{
	struct bus_socket *sockets[NODE_CHAINS_MAX * IO_SOCKETS_MAX + 1];
	bool ready[NODE_CHAINS_MAX * IO_SOCKETS_MAX + 1], signalled = false;
	size_t count = 0;
	time_ms publish_due = publish_timeout(node);

	most = publish_due < most ? publish_due : most;
	for (size_t i = 0; i < node->chain_count; i++) {
		struct io *io = node->chains[i].io;
		count += io_sockets(io, sockets + count);
		time_ms due = io_timeout(io), now = clock_monotonic();
		most = due < most ? due : most;
		due = node->chains[i].next_due;
		if (due < now + most)
			most = due > now ? due - now : 0;
	}

	sockets[count++] = node->server.socket;
	bus_wait(node->bus, sockets, ready, count, signal_fd, &signalled, most);

	/* A peer's message may carry a clearance, so it comes before a turn. */
	for (size_t i = 0; i < count - 1; i++) {
		if (ready[i])
			bus_set_idle(node->server.socket, false);
	}
	return signalled;
}

static void sweep(struct node_chain *chain)
{
	waiters_sweep(chain, (time_ms)searched_blocks(chain).until);
}

/* Only the engine has the height of the other nodes. So the node counts as
 * catching up while it executes blocks that are more than OLD_BLOCK_MS old. */
static void show_catch_up(const struct node *node, uint64_t *last_height)
{
	const struct state *ledger = io_ledger(node->chains[0].io);
	uint64_t height = state_height(ledger);

	if (height > *last_height &&
		state_time(ledger) < clock_wall() - OLD_BLOCK_MS)
		progress_line_show(
			"catching up: block %llu", (unsigned long long)height);
	else
		progress_line_end();
	*last_height = height;
}

/* Admit the clients whose keys are valid on the ledger, and no others. Return
 * true if work is left. */
static bool update_keys(struct node *node)
{
	uint64_t revoked = node->parties.revoked;
	bool more = parties_update(&node->parties, node->bus,
		io_ledger(node->chains[0].io), clock_wall());

	for (size_t i = 0; i < node->chain_count; i++)
		node->chains[i].next_recheck |= node->parties.revoked > revoked;
	return more;
}

/* True if this node has been a removed one for REMOVED_MS. Only a member that
 * lets it in ends that: refusals also pause while it tries other addresses. */
static bool must_leave(const struct node *node, time_ms *since, time_ms now)
{
	const struct io *io = node->chains[0].io;
	bool is_removed = io_was_removed(io);

	if (!is_removed && io_is_connected(io))
		*since = 0;
	else if (is_removed && *since == 0)
		*since = now;
	return *since != 0 && now - *since >= REMOVED_MS;
}

int node_run(struct node *node, int signal_fd)
{
	bool stop = false, more = true;
	time_ms sweep_at = 0, removed_since = 0, leave_at = INT64_MAX;
	uint64_t height = state_height(io_ledger(node->chains[0].io));

	/* This can take seconds, so it comes before the engines' timers run. */
	while (update_keys(node))
		continue;
	for (size_t i = 0; i < node->chain_count; i++)
		io_start(node->chains[i].io);

	while (!node->halted && clock_monotonic() < leave_at) {
		bus_set_idle(node->server.socket, !more && is_idle(node));
		bool signalled = wait(node, signal_fd, more ? 0 : ROUND_MS_MAX);
		more = work(node);
		more |= update_keys(node);

		time_ms now = clock_monotonic();
		publish_status(node, now);
		if (publish_timeout(node) == 0)
			publish_queued(node);

		bool leads = is_leader(node);
		for (size_t i = 0; i < node->chain_count; i++) {
			log_role(&node->chains[i]);
			answer_next(&node->chains[i], now);
			answer_feeds(&node->chains[i], now);
			/* With two engines, the leader of the raft chain
			 * does not mine. */
			io_let_mine(node->chains[i].io, !leads);
			if (now >= sweep_at)
				sweep(&node->chains[i]);
			if (replica_is_rolled_back(node->chains[i].io->replica))
				node->halted = node->restart = true;
		}

		server_flush(&node->server);
		if (now >= sweep_at) {
			server_log_refused(node->bus);
			show_catch_up(node, &height);
			sweep_at = now + SWEEP_MS;
		}

		if (signalled && !stop) {
			/* Hand over leadership before stopping, so that the
			 * network need not wait for an election. */
			stop = true;
			log_info("node", "stopping");
			leave_at = is_leader(node) ? now + TRANSFER_MS : now;
			for (size_t i = 0; i < node->chain_count; i++)
				io_transfer(node->chains[i].io);
		}
		if (stop && !is_leader(node))
			break;

		if (must_leave(node, &removed_since, now)) {
			log_warn("node", "the authority has taken this node "
					 "out of the network, so the node "
					 "stops. Its data can be deleted");
			break;
		}
	}

	for (size_t i = 0; stop && i < node->chain_count; i++) {
		/* The engine now saves what it has put off. */
		io_transfer(node->chains[i].io);
		io_flush(node->chains[i].io);
	}
	publish_queued(node);
	return node->halted ? 1 : 0;
}
