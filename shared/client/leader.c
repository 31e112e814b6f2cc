/* client/leader.c -- send transactions to the leader, which answers them first.
 *
 * A follower forwards each transaction to the leader, and learns later that it
 * is final. The `status` of any node names the leader. The client asks for it
 * beside its second transaction, because a wallet often has only one, and that
 * one would have to wait for the answer. All other queries stay at the
 * preferred node, so that not every client reads from the leader.
 *
 * The ledger can get another engine while the client runs. So the nodes'
 * status decides whether there is a leader, not the number of the chain.
 */
#include "client/leader.h"

#include <string.h>

#include "client/renumber.h"

enum {
	/* Submissions between two queries. An old leader forwards them, so the
	 * client notices a change late, but loses little time. */
	SEARCH_TXS = 32,
	/* Role in the status of a node that takes turns to make blocks. */
	ROLE_VOTER = 5,
};

void leader_search(struct perch *client, time_ms now)
{
	struct request *request;

	if (client->txs_before_search > 0) {
		client->txs_before_search--;
		return;
	}
	/* Miners have no leader, and no other engine replaces them. */
	if (client->chain == CHAIN_POW ||
		request_find(client, client->leader_request) != NULL)
		return;
	client->txs_before_search = SEARCH_TXS;
	if (request_new(client, &request, REQUEST_LEADER, MESSAGE_STATUS_QUERY,
		    MESSAGE_STATUS,
		    ENCODE(client, status_query, .zero = 0)) != ERR_OK)
		return;
	client->leader_request = request->id;
	conns_send(client, request, now);
}

enum err leader_on_answer(struct perch *client, struct view body)
{
	struct status *status = &client->decoded->message.status;
	struct key key;
	enum err err = status_decode(status, body);

	if (err != ERR_OK)
		return err;
	/* A voter names the node that makes the next block. This is no leader:
	 * another node makes the block after that. */
	if (status->role == ROLE_VOTER) {
		client->leader = NO_LEADER;
		return ERR_OK;
	}
	/* During an election there is no leader: keep the last one. */
	if (status->leader.size == 0)
		return ERR_OK;
	memcpy(&key, status->leader.data, sizeof(key));
	client->leader = node_index_of(client, &key);
	if (client->leader >= 0 &&
		client->conns[client->leader].state == PERCH_IDLE)
		conn_open(client, &client->conns[client->leader]);
	return ERR_OK;
}
