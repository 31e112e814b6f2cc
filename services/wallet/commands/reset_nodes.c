/* wallet/commands/reset_nodes.c -- `reset-nodes`: go on with a single voter
 * after most voters are lost.
 *
 * `reset-nodes` first prints which changes the ledger loses. Without --yes it
 * sends nothing.
 */
#include "wallet/lookup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/convert.h"
#include "client/host.h"
#include "client/members.h"

enum { SIGNING_MS = 4 * 60 * 1000 }; /* nodes accept a validity of 5 minutes */
enum { STATUS_MS = 2000, POLL_MS = 10, SEQUENCE_BITS = 53 };

static const struct setting own[] = {
	{"name", "NODE", "name of the voter to keep", NULL, true},
	{"request", "TCP",
		"that voter's address for clients, if the voter has moved or "
		"joined since this wallet was last used"},
	{"node-key", "KEY",
		"that voter's public key, if the voter has joined since this "
		"wallet was last used"},
	{"yes", NULL,
		"make the change (default: only show what would be lost)"},
	{0},
};

/* Return the node of --name. This machine's GENESIS.members may be old. */
static struct perch_node read_survivor(struct wallet *wallet)
{
	const char *name = wallet_text(wallet, "name");
	int index = perch_node_named(wallet->network, name);
	bool has_key = wallet_text(wallet, "node-key") != NULL;
	struct perch_node node = {0};

	if (index >= 0)
		node = wallet->network->nodes[index];
	else if (!has_key || wallet_text(wallet, "request") == NULL)
		wallet_refuse(wallet, name,
			"this machine's files list no node with this name; if "
			"the node joined later, give its --node-key and "
			"--request");

	snprintf(node.name, sizeof(node.name), "%s", name);
	if (has_key)
		node.key = wallet_key(wallet, "node-key");
	wallet_endpoint(wallet, "request", node.request);
	return node;
}

/* Fetch the changes of the members that this machine has missed. Return true if
 * there were any. */
static bool fetch_members(struct wallet *wallet, bool accepts_reset)
{
	uint64_t before = wallet->network->changed;
	struct perch_event event = {0};

	members_ask_survivor(wallet->client, accepts_reset);
	while (members_is_searching(wallet->client) &&
		event.type != PERCH_EVENT_WAKE)
		wallet_next(wallet, &event, POLL_MS);
	return wallet->network->changed > before;
}

/* True if the node answers, and is neither recovering nor stopped. `status`:
 * the node's answer, or NULL. */
static bool can_vote(const struct perch_chain_status *status)
{
	return status != NULL &&
	       perch_status_number(status, "recovering") == 0 &&
	       perch_status_number(status, "contradiction") == 0;
}

/* Return why a node that is no voter, or cannot vote, cannot stay. */
static const char *unfit_text(
	const struct perch_chain_status *status, bool is_voter)
{
	if (status == NULL)
		return N_("this node does not answer; start it, give its new "
			  "address as --request, or choose another voter");
	if (!is_voter)
		return N_("this node is not a voter; give a voter as --name");
	if (perch_status_number(status, "contradiction") != 0)
		return N_("this node has stopped, because two blocks "
			  "contradict each other; read its log first");
	return N_("this node is recovering its lost data; choose another "
		  "voter, or restore a backup");
}

/* Check that this node can go on as the only voter: it can vote, no other voter
 * has a later block, and too few voters are up to go on without a reset. Return
 * 0, or the exit code after printing the reason. */
static int check_reset(struct wallet *wallet, struct perch_chain_status *out)
{
	const struct perch_network *network = wallet->network;
	char reason[PERCH_WHY_MAX];
	struct signers signers;

	int64_t begun = perch_now();
	const struct perch_chain_status *status =
		lookup_status(wallet, members_survivor_index(wallet->client));
	/* Over a slow link, the other nodes need as much time as this one. */
	perch_set_timeout(wallet->client, STATUS_MS + perch_now() - begun);
	if (status != NULL) {
		fetch_members(wallet, false);
		status = lookup_status(
			wallet, members_survivor_index(wallet->client));
	}

	size_t survivor = members_survivor_index(wallet->client);
	struct key key = write_key(&network->nodes[survivor].key);
	members_signers(network, &signers);
	if (!can_vote(status) || !signers_have(&signers, &key))
		return wallet_print_error(wallet, EXIT_REFUSED, "not_ready",
			wallet_localize(
				wallet, unfit_text(status,
						signers_have(&signers, &key))));

	*out = *status;
	size_t votes = 0, best = survivor;
	uint64_t highest = status->height;
	for (size_t i = 0; i < network->node_count; i++) {
		status = lookup_status(wallet, i);
		key = write_key(&network->nodes[i].key);
		if (!can_vote(status) || !signers_have(&signers, &key))
			continue;
		votes += signers_weight(&signers, &key);
		if (status->height > highest) {
			highest = status->height;
			best = i;
		}
	}
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	if (votes >= network->signers_needed)
		return wallet_print_error(wallet, EXIT_REFUSED, "not_ready",
			wallet_localize(wallet,
				"enough voters are up, so no reset is needed; "
				"replace the other nodes with set-node"));

	/* This wallet would never accept a reset below a change that it has. */
	if (best == survivor && highest < network->changed)
		return wallet_print_error(wallet, EXIT_REFUSED, "not_ready",
			wallet_localize(wallet,
				"this node has missed a membership change; to "
				"discard that change, stop all other nodes, "
				"and move GENESIS.members aside"));
	if (best == survivor)
		return 0;
	snprintf(reason, sizeof(reason),
		wallet_localize(wallet,
			"%s has a later block; give that node as --name"),
		network->nodes[best].name);
	return wallet_print_error(wallet, EXIT_REFUSED, "not_ready", reason);
}

/* ---- lost changes ---- */

/* Set a cursor to the last state change up to this height.
 * Heights ascend with sequence numbers, so this is a binary search. */
static bool find_last(
	struct wallet *wallet, uint64_t height, struct history_cursor *last)
{
	uint64_t low = 0, high = UINT64_C(1) << SEQUENCE_BITS;
	unsigned evaluator = 0;

	while (low < high) {
		uint64_t middle = low + (high - low) / 2;
		struct history_reader history = {.cursor = {evaluator, middle}};
		const struct perch_transition *transition =
			history_next(wallet, &history);

		if (history.event.type != PERCH_EVENT_HISTORY)
			return false;
		if (history.cursor.evaluator != evaluator) { /* a failover */
			evaluator = history.cursor.evaluator;
			low = 0;
			high = UINT64_C(1) << SEQUENCE_BITS;
		} else if (transition == NULL || transition->height > height) {
			high = middle;
		} else {
			low = transition->sequence;
		}
	}
	*last = (struct history_cursor){evaluator, low, height + 1};
	return true;
}

/* Print the changes after this height, which the reset loses. Read them from
 * the evaluator: it can have blocks that no node has any more. Return false if
 * there is no evaluator, or no answer. */
static bool list_lost(struct wallet *wallet, uint64_t height)
{
	struct history_reader history = {0};

	if (!wallet_has_evaluator(wallet) ||
		!find_last(wallet, height, &history.cursor))
		return false;
	const struct perch_transition *transition =
		history_next(wallet, &history);
	if (history.event.type != PERCH_EVENT_HISTORY)
		return false;

	uint64_t newest = history.event.history->as_of.height;
	if (!wallet->json && newest <= height)
		puts(wallet_localize(
			wallet, "The evaluator has no later block, either."));
	else if (!wallet->json)
		printf(wallet_localize(wallet,
			       "The evaluator has blocks up to %" PRIu64
			       ". These blocks contain the following "
			       "changes:\n"),
			newest);

	for (; transition != NULL; transition = history_next(wallet, &history))
		wallet_print_transition(wallet, transition);
	return history.event.type == PERCH_EVENT_HISTORY;
}

static void print_plan(struct wallet *wallet, const char *name,
	const struct perch_chain_status *status)
{
	char when[64];
	struct json json;

	if (wallet->json) {
		json = wallet_json();
		json_text(&json, "node", name);
		json_number(&json, "height", (int64_t)status->height);
		json_number(&json, "time", status->time);
		wallet_json_print(&json);
	} else {
		printf(wallet_localize(wallet,
			       "%s has the ledger up to block %" PRIu64
			       " of %s. All later blocks are lost.\n"),
			name, status->height,
			wallet_format_time(when, status->time));
	}
	if (!list_lost(wallet, status->height) && !wallet->json)
		puts(wallet_localize(wallet,
			"No evaluator returned the later changes. Ask the "
			"ports and the operators what has changed."));
}

/* True if this wallet has verified that the node is the only voter. */
static bool is_only_voter(
	const struct wallet *wallet, const struct perch_node *node)
{
	return wallet->network->signer_count == 1 &&
	       memcmp(&wallet->network->signers[0], &node->key,
		       sizeof(node->key)) == 0;
}

static int print_done(const struct wallet *wallet)
{
	struct result result = {
		.status = PERCH_FINAL,
		.exit_code = EXIT_GRANTED,
		.reason = perch_refusal_name(0),
		.text = wallet_localize(wallet, wallet->command->granted),
	};

	if (wallet->json)
		return wallet_print_result(wallet, &result);
	puts(result.text);
	return EXIT_GRANTED;
}

static int run_command(struct wallet *wallet)
{
	struct perch_tx tx;
	struct perch_chain_status status = {0};
	int code;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVERY_NODE);
	struct perch_node survivor = read_survivor(wallet);
	members_trust_survivor(wallet->client, &survivor);
	code = check_reset(wallet, &status);
	if (code == 0 && options_flag(&wallet->options, "yes") &&
		fetch_members(wallet, true)) {
		/* An earlier try has reset the nodes. If voters were added
		 * since, they may be lost again. */
		if (is_only_voter(wallet, &survivor))
			return wallet_close(wallet, print_done(wallet));
		code = check_reset(wallet, &status);
	}
	if (code != 0)
		return wallet_close(wallet, code);
	print_plan(wallet, wallet_text(wallet, "name"), &status);
	if (!options_flag(&wallet->options, "yes")) {
		if (!wallet->json)
			puts(wallet_localize(wallet,
				"Nothing is changed yet. To reset the nodes, "
				"repeat the command with --yes."));
		return wallet_close(wallet, EXIT_GRANTED);
	}

	perch_prefer(wallet->client, members_survivor_index(wallet->client));
	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_reset_nodes(&tx, &survivor.key) != PERCH_OK)
		return wallet_close(wallet, EXIT_USAGE);

	/* No block can store an approval now. It waits in the node's mempool
	 * for those of the other keys. */
	tx.valid_until = perch_now() + SIGNING_MS;
	struct result result = wallet_send(wallet, &tx);

	/* Only the approval that is executed last is granted, and it need not
	 * be the one that was sent last. The others are refused for lack of
	 * approvals. The wallet can verify such a receipt only after it has
	 * accepted the reset, so the members show the outcome. */
	if (result.exit_code != EXIT_GRANTED &&
		is_only_voter(wallet, &survivor))
		return wallet_close(wallet, print_done(wallet));
	if (result.exit_code == EXIT_UNKNOWN && !result.not_sent)
		fputs(wallet_localize(wallet,
			      "If several keys must agree, the others must run "
			      "this command within four minutes.\n"),
			stderr);
	return wallet_finish(wallet, &tx, &result);
}

const struct command command_reset_nodes = {
	.name = "reset-nodes",
	.group = GROUP_AUTHORITY,
	.summary = "continue with one voter after most voters are lost",
	.doc = "Continue with a single voter after most voters have "
	       "permanently lost their disks. All other nodes are removed, and "
	       "everything that became final after this voter's last block is "
	       "lost. Without --yes, the command only shows what would be "
	       "lost; with --evaluator, it lists the reservations that have "
	       "changed since.\n"
	       "Afterwards, start new nodes, and add them with set-node. Copy "
	       "the file GENESIS.members from this machine to all clients, "
	       "which accept the change only with that file. The authority "
	       "must sign this; if several keys are required, all of them must "
	       "sign within four minutes.",
	.examples = "  perch-wallet reset-nodes --name sky --config "
		    "authority.conf\n"
		    "  perch-wallet reset-nodes --name sky --yes --config "
		    "authority.conf",
	.settings = own,
	.granted =
		N_("this node continues as the only voter; copy the file "
		   "GENESIS.members from this machine to all other machines"),
	.run = run_command,
};
