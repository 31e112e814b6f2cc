/* node/runner_members.c -- proofs of member changes: keep, find, send them.
 *
 * Clients and new nodes need a proof of every change since the genesis. A node
 * lacks a proof if it joined later, lost its index, or was offline during the
 * change. It then searches from the genesis on, one change after another. At
 * each step it asks a peer, looks into its own index, and applies the earlier
 * change of the two. When the result matches the members in the ledger's state,
 * no change was left out.
 */
#include "runner_state.h"

#include "base/check.h"
#include "clock/clock.h"
#include "config/member_changes.h"
#include "service/log.h"

enum {
	SEARCH_LATE_MS = 2000, /* delay before the search for a missing proof */
	SEARCH_STEP_MS = 1000, /* time until another peer is asked */
	SEARCH_WARN_MS = 60000,
};

bool runner_has_all_proofs(const struct runner *runner)
{
	return members_match(&runner->proved.current, runner_ledger(runner));
}

void runner_signers(const struct runner *runner, struct signers *out)
{
	const struct members *members = &runner->proved.current;
	if (members->height > chain_tip(replica_chain(runner->replica)).height)
		*out = members->signers;
	else
		replica_signers(runner->replica, out);
}

/* ---- proofs on this machine, read at the start ---- */

static void apply_from_index(struct runner *runner, struct members *members)
{
	uint8_t bytes[CERTIFIED_BYTES_MAX];
	size_t size;
	while (index_find_change(runner->index, members->height, bytes, &size,
		       sizeof(bytes)) &&
		members_apply_stored(members, view_of(bytes, size),
			&runner->config.genesis->network) == ERR_OK)
		continue;
}

static void keep(struct runner *runner, uint64_t height, struct view certified)
{
	runner_index(runner, index_job_new(INDEX_CHANGE, height, certified));
}

/* Add the nodes in these changes to the table of peers, unless a later change
 * has removed or changed them. */
static void add_peers(
	struct runner *runner, const struct member_changes *changes)
{
	const struct members *members = &runner->proved.current;
	struct view certified;
	struct node_change change;
	size_t cursor = 0;
	while (member_changes_next(changes, &cursor, &certified)) {
		enum err err = node_change_open(
			&change, certified, &runner->config.genesis->network);
		if (err == ERR_OK && members_has_record(members, &change.node))
			links_add_proved(
				runner->links, &change.node, members->height);
	}
}

/* Apply the member changes in the file GENESIS.members. It may have some that
 * this node has not received: clients on this machine add changes, and the file
 * may come from another machine. */
static void apply_from_file(struct runner *runner)
{
	const struct runner_config *config = &runner->config;
	struct members *members = &runner->proved.current;
	char path[MEMBERS_PATH_MAX];
	struct member_changes changes;
	struct view certified;
	size_t cursor = 0;

	if (member_changes_path(path, config->genesis_file,
		    config->engine->chain) != ERR_OK)
		return;

	member_changes_read(&changes, path);
	while (member_changes_next(&changes, &cursor, &certified)) {
		if (members_apply_change(members, certified,
			    config->engine->chain,
			    &config->genesis->network) == ERR_OK)
			keep(runner, members->height, certified);
	}

	if (members->height > chain_tip(replica_chain(runner->replica)).height)
		add_peers(runner, &changes);
	member_changes_free(&changes);
}

void runner_members_start(struct runner *runner)
{
	members_from_genesis(&runner->proved.current, runner->config.genesis);
	apply_from_index(runner, &runner->proved.current);
	apply_from_file(runner);
}

/* ---- new member changes ---- */

void runner_keep_change(
	struct runner *runner, uint64_t height, struct view certified)
{
	struct members after = runner->proved.current;
	keep(runner, height, certified);
	/* If an earlier change is missing, runner_members_work searches for
	 * it. */
	if (members_apply_change(&after, certified,
		    runner->config.engine->chain,
		    &runner->config.genesis->network) == ERR_OK &&
		members_match(&after, runner_ledger(runner)))
		runner->proved.current = after;
}

/* ---- search for missing changes ---- */

static void ask(struct runner *runner, time_ms now)
{
	struct proved_members *proved = &runner->proved;
	struct change_query query = {
		.chain = runner->config.engine->chain,
		.after = proved->rebuilt.height,
	};
	uint8_t body[CHANGE_QUERY_BYTES_MAX];

	size_t size = change_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);

	proved->step_at = now + SEARCH_STEP_MS;
	struct links *links = runner->links;
	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer =
			links->items[proved->peer_index % links->count];
		if (peer->reached) {
			links_send(links, &peer->key, MESSAGE_CHANGE_QUERY,
				view_of(body, size));
			return;
		}
		proved->peer_index++;
	}
}

static void restart_rebuild(struct runner *runner)
{
	members_from_genesis(&runner->proved.rebuilt, runner->config.genesis);
	runner->proved.peer_index++;
}

void runner_members_work(struct runner *runner, time_ms now)
{
	struct proved_members *proved = &runner->proved;
	if (now < proved->step_at)
		return;

	proved->step_at = now + SEARCH_STEP_MS;
	if (runner->links->joining || runner_has_all_proofs(runner)) {
		proved->missing_at = 0;
		return;
	}

	if (proved->missing_at == 0) {
		proved->missing_at = now;
		proved->warned = false;
		restart_rebuild(runner);
	}
	if (now < proved->missing_at + SEARCH_LATE_MS)
		return;

	if (!proved->warned && now >= proved->missing_at + SEARCH_WARN_MS) {
		proved->warned = true;
		log_warn("members",
			"no node has the proof of how the members changed "
			"after block %llu, so new clients cannot follow. Copy "
			"%s.members from a machine with a client, and start "
			"this node again",
			(unsigned long long)proved->rebuilt.height,
			runner->config.genesis_file);
	}

	/* The peer has not answered. Continue the search in this node's own
	 * index. If that has no further member change, restart the search at
	 * the genesis with another peer. */
	uint64_t height = proved->rebuilt.height;
	apply_from_index(runner, &proved->rebuilt);
	if (proved->rebuilt.height == height)
		restart_rebuild(runner);
	ask(runner, now);
}

/* Check a reset, which removes all members but one voter, against this node's
 * ledger. Only that voter signs the reset, so it could invent one. ERR_RESET:
 * the ledger has another block at that height. Other errors are those of
 * runner_statement. */
static enum err check_reset(
	struct runner *runner, const struct members *received)
{
	struct checkpoint_statement own;
	if (received->reset.height != received->height)
		return ERR_OK; /* not a reset: nothing to check */
	enum err err = runner_statement(runner, received->height, &own);
	return err == ERR_OK && !statement_same_block(&own, &received->reset)
		       ? ERR_RESET
		       : err;
}

/* Apply the next member change: the peer's or the one in this node's index,
 * whichever is earlier. */
static enum err apply_next_change(struct runner *runner, struct view certified)
{
	const struct hash *network = &runner->config.genesis->network;
	struct members *rebuilt = &runner->proved.rebuilt;
	struct members received = *rebuilt;
	uint8_t own[CERTIFIED_BYTES_MAX];
	size_t size;

	enum err err = members_apply_change(
		&received, certified, runner->config.engine->chain, network);
	if (err == ERR_OK)
		err = check_reset(runner, &received);

	if (err == ERR_OK &&
		(!index_find_change(runner->index, rebuilt->height, own, &size,
			 sizeof(own)) ||
			members_apply_stored(rebuilt, view_of(own, size),
				network) != ERR_OK ||
			received.height < rebuilt->height)) {
		*rebuilt = received;
		keep(runner, received.height, certified);
	}
	return err;
}

static void take_change(
	struct runner *runner, const struct peer *peer, struct view certified)
{
	struct proved_members *proved = &runner->proved;
	if (proved->missing_at == 0)
		return;

	enum err err = apply_next_change(runner, certified);
	if (err != ERR_OK) {
		log_debug("members", "%s shows no next change: %s", peer->name,
			err_text(err));
		return;
	}

	if (!members_match(&proved->rebuilt, runner_ledger(runner))) {
		ask(runner, clock_monotonic());
		return;
	}

	proved->current = proved->rebuilt;
	proved->missing_at = 0;
	log_info("members", "every change of the members is proved here");
}

static void answer_change(
	struct runner *runner, const struct peer *peer, struct view body)
{
	struct change_query query;
	uint8_t bytes[CERTIFIED_BYTES_MAX];
	size_t size;
	if (change_query_decode(&query, body) == ERR_OK &&
		query.chain == runner->config.engine->chain &&
		index_find_change(runner->index, query.after, bytes, &size,
			sizeof(bytes)))
		links_send(runner->links, &peer->key, MESSAGE_CERTIFIED,
			view_of(bytes, size));
}

void runner_members_receive(struct runner *runner, const struct peer *peer,
	enum message_type type, struct view body)
{
	if (type == MESSAGE_CHANGE_QUERY)
		answer_change(runner, peer, body);
	else
		take_change(runner, peer, body);
}
