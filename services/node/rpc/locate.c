/* node/rpc/locate.c -- finds the height of a block hash or a transaction id.
 *
 * The index has a transaction under its signer and its id together. For an id
 * alone, this file tries each key of the state as the signer. So the cost grows
 * with the number of keys, not with the length of the ledger, and nobody can
 * hide a transaction by using its id again.
 */
#include "node/node.h"

#include <string.h>

#include "clock/clock.h"
#include "contract/keys.h"

enum {
	/* One query delays the consensus for so long, and for one party. */
	TURN_US = 2000,
	/* Newest blocks that are searched because the index may lack them. */
	UNINDEXED_MAX = 1024,
};

static void locate_block(
	struct node_chain *chain, const struct hash *hash, struct located *out)
{
	uint64_t applied = index_applied(chain->io->index);
	uint64_t final = replica_final(chain->io->replica);
	struct block_ref block;

	if (index_find_block(chain->io->index, hash, &out->heights[0])) {
		out->heights_count = 1;
		return;
	}

	for (uint64_t height = final;
		height > applied && final - height < UNINDEXED_MAX; height--) {
		if (io_open_block(chain->io, height, chain->node->block,
			    &block) == ERR_OK &&
			hash_equal(&block.hash, hash)) {
			out->heights[out->heights_count++] = height;
			return;
		}
	}
}

static void try_signer(struct node_chain *chain, const struct key *signer,
	const struct id *id, struct located *out)
{
	struct replica_tx_status found;

	if (out->heights_count < LOCATED_HEIGHTS_MAX &&
		find_tx_status(chain, signer, id, &found))
		out->heights[out->heights_count++] = found.height;
}

static void try_party(struct node_chain *chain, uint32_t party,
	const struct id *id, struct located *out)
{
	const struct state *state = io_ledger(chain->io);
	struct key own = state_party_key(state, party);
	struct record_account account;

	try_signer(chain, &own, id, out);
	state_account(state, party, &account);
	for (size_t i = 0; i < account.keys_count; i++)
		try_signer(chain, &account.keys[i].key, id, out);
}

/* Search from this party on. The first turn also tries the nodes. */
static void locate_tx(struct node_chain *chain, const struct id *id,
	uint32_t party, struct located *out)
{
	const struct state *state = io_ledger(chain->io);
	uint64_t until_us = clock_monotonic_us() + TURN_US;
	struct record_node node;

	for (size_t i = 0; party == 0 && i < state_node_count(state); i++) {
		state_node_at(state, i, &node);
		try_signer(chain, &node.key, id, out);
	}

	while (party < state_party_count(state)) {
		try_party(chain, party++, id, out);

		bool is_full = out->heights_count + RECORD_ACCOUNT_KEYS_MAX >=
			       LOCATED_HEIGHTS_MAX;
		if (is_full || clock_monotonic_us() >= until_us)
			break;
	}
	out->next = party < state_party_count(state) ? party : 0;
}

enum err serve_locate(struct node_chain *chain, const struct query *query)
{
	struct server *server = &chain->node->server;
	struct view wanted = query->locate.wanted;
	struct located located = {.since = searched_blocks(chain).since};

	if (wanted.size == HASH_SIZE) {
		struct hash hash;

		memcpy(&hash, wanted.data, HASH_SIZE);
		locate_block(chain, &hash, &located);
	} else if (wanted.size == ID_SIZE) {
		struct id id;

		memcpy(&id, wanted.data, ID_SIZE);
		locate_tx(chain, &id, (uint32_t)query->locate.next, &located);
	} else {
		return ERR_LENGTH;
	}

	server_answer(server, &query->origin, MESSAGE_LOCATED,
		located_encode(server->body, sizeof(server->body), &located));
	return ERR_OK;
}
