/* wallet/ready.c -- wait until a change of a node does not stop the network. */
#include "lookup.h"

#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "client/host.h"
#include "client/members.h"
#include "ledger/block.h"

enum { RETRY_MS = 300, STATUS_MS = 2000 };

bool ready_has_votes(const struct wallet *wallet,
	const struct perch_peers *peers, const struct perch_peer *update,
	const unsigned *weight, char reason[READY_REASON_SIZE])
{
	struct signers now, later = {.count = 0};
	size_t all = 0, up = 0;

	members_signers(wallet->network, &now);
	for (size_t i = 0; i < peers->peers_count; i++) {
		const struct perch_peer *peer = &peers->peers[i];
		struct key key = write_key(&peer->key);
		bool is_target =
			memcmp(&peer->key, &update->key, KEY_SIZE) == 0;
		size_t votes = is_target && weight != NULL ? *weight
			       : signers_have(&now, &key)
				       ? signers_weight(&now, &key)
				       : 1;

		if ((is_target ? update->role : peer->role) != PERCH_NODE_VOTER)
			continue;
		signers_set(&later, &key, (uint32_t)votes);
		all += votes;
		up += peer->up ? votes : 0;
	}
	signers_set_needed(&later, wallet->network->max_faulty);

	/* A miner stops voting with the block that removes it. Where a node may
	 * lie, the others must make that block final as a quorum of the old
	 * voters. */
	if (wallet->network->chain == CHAIN_POW &&
		wallet->network->max_faulty > 0 && later.count < now.count) {
		all = now.count;
		later.needed = now.needed;
	}
	if (up >= later.needed)
		return true;
	snprintf(reason, READY_REASON_SIZE,
		wallet_localize(wallet,
			"this change would stop the network: voters with %zu "
			"of %zu votes would be up, and %zu are needed; start "
			"the other voters first; `perch-observer --status` "
			"shows which voters are behind or do not sign"),
		up, all, later.needed);
	return false;
}

/* Return true, and write to `reason` why, if this node cannot be changed yet:
 * too few voters would be up, or the new voter has not copied the ledger. */
static bool find_reason(const struct wallet *wallet,
	const struct perch_peers *peers, const struct perch_peer *update,
	const unsigned *weight, char reason[READY_REASON_SIZE])
{
	bool exists = false, is_copying = false;

	for (size_t i = 0; i < peers->peers_count; i++) {
		bool is_target = memcmp(&peers->peers[i].key, &update->key,
					 sizeof(update->key)) == 0;

		exists |= is_target;
		is_copying |= is_target && !peers->peers[i].up &&
			      peers->peers[i].role != PERCH_NODE_VOTER;
	}
	if (update->role == PERCH_NODE_VOTER && !exists)
		snprintf(reason, READY_REASON_SIZE, "%s",
			wallet_localize(wallet,
				"no node has this key yet; add it with "
				"--role learner and start it"));
	else if (update->role == PERCH_NODE_VOTER && is_copying)
		snprintf(reason, READY_REASON_SIZE, "%s",
			wallet_localize(wallet,
				"the node is not up, or has not copied "
				"the ledger yet; start it and wait"));
	else if (ready_has_votes(wallet, peers, update, weight, reason))
		return false;
	return true;
}

struct node_survey {
	struct perch_peers peers; /* `up`: connected, and makes progress */
	/* Each node's final height when it was first asked. The height stays,
	 * so that a distant node can reach it on a busy ledger. */
	uint64_t targets[PERCH_NODES_MAX];
	uint64_t silent; /* nodes that give this wallet no status, one bit each
			  */
};

/* True if a node reports that it lacks this final block, or has stopped. A node
 * that is hidden from this wallet is judged only by the others. */
static bool is_stuck(struct wallet *wallet, struct node_survey *survey,
	const struct perch_key *key, uint64_t height)
{
	for (size_t i = 0; i < wallet->network->node_count; i++) {
		if ((survey->silent >> i & 1) != 0 ||
			memcmp(&wallet->network->nodes[i].key, key, KEY_SIZE) !=
				0)
			continue;

		const struct perch_chain_status *status =
			lookup_status(wallet, i);
		if (status != NULL)
			return status->final_height < height ||
			       perch_status_number(status, "contradiction") !=
				       0;
		survey->silent |= UINT64_C(1) << i;
	}
	return false;
}

/* Copy a node's list of peers. Those that do not sign for that node, or stay
 * behind it, count as down. */
static void measure_progress(struct wallet *wallet, struct node_survey *survey,
	const struct perch_event *answer)
{
	uint64_t *target = &survey->targets[answer->node], mute = 0;

	survey->peers = *answer->peers;
	perch_set_timeout(wallet->client, STATUS_MS);
	const struct perch_chain_status *status =
		lookup_status(wallet, (size_t)answer->node);
	if (status != NULL) {
		mute = perch_status_number(status, "mute_voters");
		*target = *target == 0 ? status->final_height : *target;
	}

	/* The list and `mute_voters` both have the ledger's order. */
	for (size_t i = 0; i < survey->peers.peers_count; i++) {
		struct perch_peer *peer = &survey->peers.peers[i];

		peer->up = peer->up && (mute >> i & 1) == 0 &&
			   !is_stuck(wallet, survey, &peer->key, *target);
	}
	perch_set_timeout(wallet->client, wallet->timeout_ms);
}

/* Query another node each time, in case one lies or is cut off. A false "ready"
 * could stop the network, so enough nodes must agree to include an honest one.
 */
int ready_wait(struct wallet *wallet, const struct perch_peer *update,
	const unsigned *weight, const struct perch_peers **peers)
{
	static struct node_survey survey; /* the caller reads its peers */
	int64_t until = perch_now() + wallet->timeout_ms;
	char reason[READY_REASON_SIZE];
	struct perch_event event;
	uint64_t request, agreeing = 0, changed = wallet->network->changed;

	snprintf(reason, sizeof(reason), "%s",
		wallet_localize(wallet,
			"too few voters confirm that the network can continue "
			"after this change; start the other voters first"));
	for (size_t asked = 1;; asked++) {
		if (perch_ask_peers(wallet->client, &request) != PERCH_OK ||
			!wallet_wait(wallet, request, &event))
			return EXIT_UNKNOWN;
		if (event.type != PERCH_EVENT_PEERS)
			return wallet_print_failure(wallet, &event);

		if (changed != wallet->network->changed)
			agreeing = 0; /* the nodes have new indices */
		changed = wallet->network->changed;

		uint64_t bit = UINT64_C(1) << event.node, before = agreeing;
		agreeing &= ~bit;
		measure_progress(wallet, &survey, &event);
		if (!find_reason(wallet, &survey.peers, update, weight, reason))
			agreeing |= bit;
		if (perch_has_honest(wallet->client, agreeing)) {
			*peers = &survey.peers;
			return EXIT_GRANTED;
		}

		if (perch_now() >= until)
			return wallet_print_error(
				wallet, EXIT_REFUSED, "not_ready", reason);
		perch_prefer(
			wallet->client, asked % wallet->network->node_count);
		if (agreeing <= before)
			perch_next(wallet->client, &event, RETRY_MS);
	}
}
