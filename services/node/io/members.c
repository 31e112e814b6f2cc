/* node/io/members.c -- the proofs of member changes that this node has.
 *
 * Clients and new nodes need a proof of every change since the genesis. The
 * index keeps them, and members_search.c gets those that are missing.
 */
#include "io_state.h"

#include "base/check.h"
#include "config/member_changes.h"

bool io_has_all_proofs(const struct io *io)
{
	return members_match(&io->proved.current, io_ledger(io));
}

const struct members *io_newest_members(const struct io *io)
{
	const struct proved_members *proved = &io->proved;

	return proved->ahead.height > proved->current.height &&
			       proved->ahead.reset.height >=
				       proved->current.reset.height
		       ? &proved->ahead
		       : &proved->current;
}

void io_signers(const struct io *io, struct signers *out)
{
	const struct members *members = io_newest_members(io);

	if (members->height > replica_proved_height(io->replica))
		*out = members->signers;
	else
		replica_proved_signers(io->replica, out);
}

/* ---- proofs on this machine, read at the start ---- */

void io_members_from_index(struct io *io, struct members *members)
{
	uint8_t bytes[CERTIFIED_BYTES_MAX];
	size_t size;
	while (index_find_change(io->index, members->height, bytes, &size,
		       sizeof(bytes)) &&
		members_apply_stored(members, view_of(bytes, size),
			&io->config.genesis->network) == ERR_OK)
		continue;
}

void io_index_change(struct io *io, uint64_t height, struct view certified)
{
	io_index(io, index_job_new(INDEX_CHANGE, height, certified));
}

/* Add the nodes in these changes to the table of peers, unless a later change
 * has removed or changed them. */
static void add_peers(struct io *io, const struct member_changes *changes)
{
	const struct members *members = io_newest_members(io);
	struct view certified;
	struct node_change change;
	size_t cursor = 0;
	while (member_changes_next(changes, &cursor, &certified)) {
		enum err err = node_change_open(
			&change, certified, &io->config.genesis->network);
		if (err == ERR_OK && members_has_record(members, &change.node))
			links_add_proved(
				io->links, &change.node, members->height);
	}
}

/* True if this node's ledger has reached a valid change. It has not if it has
 * another block there: a reset may give the change up. A reset itself counts
 * even then, because it must keep this node from voting. */
static bool has_reached(struct io *io, struct view certified)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct node_change change;
	struct block_ref block;

	CHECK(node_change_open(&change, certified,
		      &io->config.genesis->network) == ERR_OK);
	uint64_t height = change.statement.height;
	if (height > chain_tip(replica_chain(io->replica)).height)
		return false;
	if (change.node.role == NODE_ALONE ||
		io_open_block(io, height, bytes, &block) != ERR_OK)
		return true;

	struct vote_statement own = statement_of(&block);
	return statement_same_block(&own, &change.statement);
}

void io_members_from_file(struct io *io)
{
	const struct io_config *config = &io->config;
	struct members *members = &io->proved.ahead;
	uint64_t tip = chain_tip(replica_chain(io->replica)).height;
	char path[MEMBERS_PATH_MAX];
	struct member_changes changes;
	struct view certified;
	size_t cursor = 0;
	bool is_ahead = false;

	if (member_changes_path(path, config->genesis_file,
		    config->engine->chain) != ERR_OK)
		return;

	*members = io->proved.current;
	member_changes_read(&changes, path);
	while (member_changes_next(&changes, &cursor, &certified)) {
		if (members_apply_change(members, certified,
			    config->engine->chain,
			    &config->genesis->network) != ERR_OK)
			continue;
		is_ahead = is_ahead || !has_reached(io, certified);
		if (is_ahead)
			continue;
		io_index_change(io, members->height, certified);
		io->proved.current = *members;
	}

	if (members->height > tip)
		add_peers(io, &changes);
	member_changes_free(&changes);
}

void io_members_start(struct io *io)
{
	members_from_genesis(&io->proved.current, io->config.genesis);
	io_members_from_index(io, &io->proved.current);
	io_members_from_file(io);
}

/* ---- new member changes ---- */

void io_keep_change(struct io *io, uint64_t height, struct view certified)
{
	struct members after = io->proved.current;
	io_index_change(io, height, certified);
	/* If an earlier change is missing, io_members_work searches for
	 * it. */
	if (members_apply_change(&after, certified, io->config.engine->chain,
		    &io->config.genesis->network) == ERR_OK &&
		members_match(&after, io_ledger(io)))
		io->proved.current = after;
}
