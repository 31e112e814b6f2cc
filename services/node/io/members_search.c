/* node/io/members_search.c -- find and send proofs of member changes.
 *
 * A node lacks a proof if it joined later, lost its index, or was offline
 * during the change. It then searches from the genesis on, one change after
 * another. At each step it asks a peer, looks into its own index, and applies
 * the earlier change of the two. When the result matches the members in the
 * ledger's state, the search is over. Otherwise it begins again with the next
 * peer.
 *
 * The replica needs proofs, too, for changes in blocks that are not final
 * (replica/unproved.h). The search waits for that: such members may be
 * invented.
 */
#include "io_state.h"

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"

enum {
	SEARCH_LATE_MS = 2000, /* delay before the search for a missing proof */
	SEARCH_STEP_MS = 1000, /* time until another peer is asked */
	SEARCH_STEP_MAX_MS = 8000,
	SEARCH_WARN_MS = 60000,
};

static void ask(struct io *io, uint64_t after, time_ms now)
{
	struct proved_members *proved = &io->proved;
	struct change_query query = {
		.chain = io->config.engine->chain,
		.after = after,
	};
	uint8_t body[CHANGE_QUERY_BYTES_MAX];

	size_t size = change_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);

	if (proved->step_ms == 0)
		proved->step_ms = SEARCH_STEP_MS;
	proved->step_at = now + proved->step_ms;
	struct links *links = io->links;
	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer =
			links->items[proved->peer_index % links->count];
		if (peer->reached) {
			proved->asked = peer->key;
			links_send(links, &peer->key, MESSAGE_CHANGE_QUERY,
				view_of(body, size));
			return;
		}
		proved->peer_index++;
	}
}

static void restart_rebuild(struct io *io)
{
	members_from_genesis(&io->proved.rebuilt, io->config.genesis);
	io->proved.peer_index++;
}

/* Warn once if the proof of the first change above `after` has been missing for
 * long. */
static void warn_if_late(struct io *io, time_ms missing_ms, uint64_t after,
	const char *consequence)
{
	if (io->proved.warned || missing_ms < SEARCH_WARN_MS)
		return;

	io->proved.warned = true;
	log_warn("members",
		"no node has the proof of the membership changes after block "
		"%llu, so %s. Copy %s.members from a machine that runs a "
		"client, and restart this node",
		(unsigned long long)after, consequence,
		io->config.genesis_file);
}

static void give_to_replica(struct io *io, struct view certified)
{
	struct replica_event event = {
		.type = REPLICA_EVENT_CHANGE, .change = certified};
	struct node_change change;

	if (node_change_open(&change, certified,
		    &io->config.genesis->network) == ERR_OK &&
		io_step(io, &event) == ERR_OK)
		io->proved.given = change.statement.height;
}

/* Get the proof of the replica's first unproved change. Most changes become
 * final within the first step, and need no query. */
static void prove_next_change(struct io *io, time_ms now)
{
	struct proved_members *proved = &io->proved;
	uint64_t after = replica_proved_height(io->replica);
	uint8_t bytes[CERTIFIED_BYTES_MAX];
	size_t size;

	proved->missing_at = 0; /* the search begins again afterwards */
	proved->step_ms = 0;
	if (proved->prove_at == 0 || after != proved->unproved_above) {
		proved->unproved_above = after;
		proved->unproved_at = now;
		proved->warned = false;
	}
	warn_if_late(io, now - proved->unproved_at, after,
		"later blocks may not become final on this node");

	if (proved->prove_at == 0)
		proved->prove_at = now + SEARCH_STEP_MS;
	if (proved->given != 0 && proved->given <= after)
		proved->given = 0;
	else if (now >= proved->prove_at)
		proved->peer_index++;
	else
		return;

	proved->prove_at = now + SEARCH_STEP_MS;
	ask(io, after, now);
	if (index_find_change(io->index, after, bytes, &size, sizeof(bytes)))
		give_to_replica(io, view_of(bytes, size));
}

void io_members_work(struct io *io, time_ms now)
{
	struct proved_members *proved = &io->proved;

	if (replica_has_unproved(io->replica)) {
		prove_next_change(io, now);
		return;
	}
	proved->prove_at = 0;
	if (now < proved->step_at)
		return;

	proved->step_at = now + SEARCH_STEP_MS;
	/* A node that has fetched a state has skipped the changes' blocks. */
	if (io_newest_members(io) == &proved->ahead &&
		proved->ahead.height <= replica_final(io->replica))
		io_members_from_file(io);
	if (io->links->joining || io_has_all_proofs(io)) {
		proved->missing_at = 0;
		return;
	}

	if (proved->missing_at == 0) {
		proved->missing_at = now;
		proved->step_ms = 0;
		proved->warned = false;
		restart_rebuild(io);
	}
	if (now < proved->missing_at + SEARCH_LATE_MS)
		return;

	warn_if_late(io, now - proved->missing_at, proved->rebuilt.height,
		"new clients cannot follow the chain");

	/* The peer has not answered. Continue the search in this node's own
	 * index. If that has no further member change, restart the search at
	 * the genesis with another peer, and wait longer: the links may be
	 * slow. */
	uint64_t height = proved->rebuilt.height;
	io_members_from_index(io, &proved->rebuilt);
	if (proved->rebuilt.height == height) {
		restart_rebuild(io);
		if (proved->step_ms < SEARCH_STEP_MAX_MS)
			proved->step_ms *= 2;
	}
	ask(io, proved->rebuilt.height, now);
}

/* Check a change against this node's ledger, because the index keeps it for
 * good. A lying peer could invent a reset, which only one voter signs. It could
 * also send only the removals, until it seems to be the only voter. Above the
 * final block, no state shows that gap, and io_signers would use such voters.
 *
 * ERR_RESET: the ledger has another block at that height. Other errors are
 * those of io_statement. */
static enum err check_change(struct io *io, struct view certified)
{
	struct node_change change;
	struct vote_statement own;

	CHECK(node_change_open(&change, certified,
		      &io->config.genesis->network) == ERR_OK);
	enum err err = io_statement(io, change.statement.height, &own);
	if (err == ERR_OK && !statement_same_block(&own, &change.statement))
		return ERR_RESET;
	if (err != ERR_BEHIND && change.node.role != NODE_ALONE &&
		members_are_trusted(&io->proved.rebuilt))
		return ERR_OK; /* even if this node lacks the block */
	return err;
}

/* Apply the next member change: the peer's or the one in this node's index,
 * whichever is earlier. */
static enum err apply_next_change(struct io *io, struct view certified)
{
	const struct hash *network = &io->config.genesis->network;
	struct members *rebuilt = &io->proved.rebuilt;
	struct members received = *rebuilt;
	uint8_t own[CERTIFIED_BYTES_MAX];
	size_t size;

	enum err err = members_apply_change(
		&received, certified, io->config.engine->chain, network);
	if (err == ERR_OK)
		err = check_change(io, certified);

	if (err == ERR_OK &&
		(!index_find_change(
			 io->index, rebuilt->height, own, &size, sizeof(own)) ||
			members_apply_stored(rebuilt, view_of(own, size),
				network) != ERR_OK ||
			received.height < rebuilt->height)) {
		*rebuilt = received;
		io_index_change(io, received.height, certified);
	}
	return err;
}

static void take_change(
	struct io *io, const struct peer *peer, struct view certified)
{
	struct proved_members *proved = &io->proved;

	/* Accept a change only from the peer that was asked. Otherwise a lying
	 * peer could always answer first with a later change, and the search
	 * would never get the change in between. */
	if (proved->missing_at == 0 || !key_equal(&peer->key, &proved->asked))
		return;

	enum err err = apply_next_change(io, certified);
	if (err != ERR_OK) {
		log_debug("members",
			"%s sent no valid proof of the next membership change: "
			"%s",
			peer->name, err_text(err));
		return;
	}

	if (!members_match(&proved->rebuilt, io_ledger(io))) {
		ask(io, proved->rebuilt.height, clock_monotonic());
		return;
	}

	proved->current = proved->rebuilt;
	proved->missing_at = 0;
	log_info("members",
		"this node has the proof of every membership change");
}

static void answer_change(
	struct io *io, const struct peer *peer, struct view body)
{
	struct change_query query;
	uint8_t bytes[CERTIFIED_BYTES_MAX];
	size_t size;
	if (change_query_decode(&query, body) == ERR_OK &&
		query.chain == io->config.engine->chain &&
		index_find_change(
			io->index, query.after, bytes, &size, sizeof(bytes)))
		links_send(io->links, &peer->key, MESSAGE_CERTIFIED,
			view_of(bytes, size));
}

void io_members_receive(struct io *io, const struct peer *peer,
	enum message_type type, struct view body)
{
	if (type == MESSAGE_CHANGE_QUERY)
		answer_change(io, peer, body);
	else if (replica_has_unproved(io->replica))
		give_to_replica(io, body);
	else
		take_change(io, peer, body);
}
