/* node/io/rollback.c -- is this node's directory its own, and the newest?
 *
 * A node does not start with the directory of another node: it would vote again
 * where it has voted already. If its disk was rolled back, it recovers as after
 * a lost disk. The replica finds that out from the node's own signatures
 * (replica/rollback.c).
 */
#include "io_state.h"

#include <stdio.h>

#include "base/hex.h"
#include "service/log.h"

/* True if this ledger lacks the block in which the authority reset the members
 * to one voter, or has another block at that height. */
static bool is_older_than_reset(struct io *io)
{
	const struct vote_statement *reset = &io->proved.current.reset;
	struct block_ref block;
	uint8_t bytes[BLOCK_BYTES_MAX];
	if (reset->height == 0 || block_log_must_recover(io->log))
		return false;
	if (block_log_tip(io->log) < reset->height)
		return true;
	return io_open_block(io, reset->height, bytes, &block) == ERR_OK &&
	       !hash_equal(&block.hash, &reset->hash);
}

/* Two nodes from before a reset could otherwise continue a history that all
 * other nodes have given up. */
bool io_predates_reset(struct io *io)
{
	if (!is_older_than_reset(io))
		return false;
	log_error("store",
		"%s is from before the authority reset the nodes in block "
		"%llu. Stop this node and delete that directory. Until then it "
		"votes for nobody",
		io->config.directory,
		(unsigned long long)io->proved.current.reset.height);
	return true;
}

/* Write a node's name to `room`, or the first digits of an unknown key. */
static const char *name_of(
	const struct io *io, const struct key *key, char room[33])
{
	struct record_node node;
	if (state_node(io_ledger(io), key, &node))
		snprintf(room, 33, "%.*s", (int)node.name.size,
			(const char *)node.name.data);
	else
		hex_encode(room, view_of(key, 5));
	return room;
}

enum err io_check_owner(struct io *io, char why[300])
{
	static const struct key unknown;
	const struct key *self = &io->config.self->key;
	struct key owner = block_log_owner(io->log);
	char names[2][33];

	if (key_equal(&owner, self))
		return ERR_OK;
	if (!key_equal(&owner, &unknown) && !block_log_must_recover(io->log)) {
		snprintf(why, 300,
			"%.80s has the votes of the node %s, but this key is "
			"that of %s. Give each node its own directory, or an "
			"empty one if that is lost",
			io->config.directory, name_of(io, &owner, names[0]),
			name_of(io, self, names[1]));
		return ERR_KEY;
	}

	block_log_set_owner(io->log, self);
	return ERR_OK;
}

void io_mark_rolled_back(struct io *io)
{
	char why[200];
	enum err err = block_log_mark_rolled_back(io->config.directory, why);
	if (err != ERR_OK)
		log_error("store", "%s", why);
}
