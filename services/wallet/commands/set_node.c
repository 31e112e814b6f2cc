/* wallet/commands/set_node.c -- `set-node`: add, change or remove a node of the
 * network.
 */
#include "wallet/lookup.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wallet/values.h"

static const struct setting own[] = {
	{"name", "NAME", "name of the node", NULL, true},
	{"node-key", "KEY", "public key of the node, 64 hex digits", NULL,
		true},
	{"role", "ROLE", "voter, learner, or none to remove the node", NULL,
		true},
	{"request", "TCP",
		"address where clients send requests, like "
		"tcp://192.0.2.4:7001 (default: as before)"},
	{"publish", "TCP",
		"address where the node publishes to subscribers (default: as "
		"before)"},
	{"peer", "TCP", "address for other nodes (default: as before)"},
	{0},
};

static enum perch_node_role read_role(const struct wallet *wallet)
{
	static const char *const names[] = {"none", "learner", "voter"};
	const char *text = wallet_text(wallet, "role");

	for (int i = 0; i < 3; i++) {
		if (strcmp(names[i], text) == 0)
			return (enum perch_node_role)i;
	}
	wallet_refuse(wallet, "--role", "expected voter, learner or none");
}

static void keep_endpoints(
	const struct perch_peers *peers, struct perch_peer *update)
{
	for (size_t i = 0; i < peers->peers_count; i++) {
		const struct perch_peer *current = &peers->peers[i];

		if (memcmp(&current->key, &update->key, sizeof(current->key)) !=
			0)
			continue;
		if (update->request[0] == '\0')
			memcpy(update->request, current->request,
				sizeof(current->request));
		if (update->publish[0] == '\0')
			memcpy(update->publish, current->publish,
				sizeof(current->publish));
		if (update->peer[0] == '\0')
			memcpy(update->peer, current->peer,
				sizeof(update->peer));
	}
}

/* Exit if an endpoint is not given and the network tolerates lying nodes. The
 * endpoint would be copied from a node's answer, and the authority must not
 * sign a false address. */
static void check_endpoints(
	const struct wallet *wallet, const struct perch_peer *update)
{
	if (wallet->network->max_faulty == 0 ||
		update->role == PERCH_NODE_NONE ||
		(update->request[0] != '\0' && update->publish[0] != '\0' &&
			update->peer[0] != '\0'))
		return;
	wallet_refuse(wallet, "--request, --publish, --peer",
		"give all three addresses, because this network allows for "
		"Byzantine nodes, which could report wrong addresses");
}

/* Exit if the ledger would lack an address of the node. Others could not reach
 * it, but its vote would count. */
static void check_complete(
	const struct wallet *wallet, const struct perch_peer *update)
{
	char missing[40];

	if (update->role == PERCH_NODE_NONE)
		return;
	snprintf(missing, sizeof(missing), "%s%s%s",
		update->request[0] == '\0' ? " --request" : "",
		update->publish[0] == '\0' ? " --publish" : "",
		update->peer[0] == '\0' ? " --peer" : "");
	if (missing[0] != '\0')
		wallet_refuse(wallet, missing + 1,
			"missing, and the ledger has no such address for this "
			"node; give the address, so that other programs can "
			"reach the node");
}

static void write_change(const struct wallet *wallet, struct perch_tx *tx,
	const struct perch_peer *update)
{
	struct perch_set_node change = {
		.node = &update->key,
		.name = update->name,
		.role = update->role,
		.request = update->request,
		.publish = update->publish,
		.peer = update->peer,
	};

	perch_tx_start(tx, PERCH_ALL);
	if (perch_tx_set_node(tx, &change) != PERCH_OK)
		wallet_refuse_values(wallet, "--name");
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_peer update = {0};
	const struct perch_peers *peers;
	int code;

	update.role = read_role(wallet);
	update.key = wallet_key(wallet, "node-key");
	if (strlen(wallet_text(wallet, "name")) <= PERCH_NAME_MAX)
		snprintf(update.name, sizeof(update.name), "%s",
			wallet_text(wallet, "name"));
	wallet_endpoint(wallet, "request", update.request);
	wallet_endpoint(wallet, "publish", update.publish);
	wallet_endpoint(wallet, "peer", update.peer);
	write_change(wallet, tx, &update); /* this call only checks the name */
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVERY_NODE);
	check_endpoints(wallet, &update);
	code = ready_wait(wallet, &update, NULL, &peers);
	if (code != EXIT_GRANTED)
		return code;
	if (wallet->network->max_faulty == 0)
		keep_endpoints(peers, &update);
	check_complete(wallet, &update);
	write_change(wallet, tx, &update);
	return EXIT_GRANTED;
}

const struct command command_set_node = {
	.name = "set-node",
	.group = GROUP_AUTHORITY,
	.summary = "add, change or remove a node",
	.doc = "Add, change or remove a node. Add a new node as a learner "
	       "first, with its three addresses. The learner can become a "
	       "voter when it has copied the ledger. The change is not sent if "
	       "it would stop the network. If nodes may be Byzantine "
	       "(perch/max-faulty in the genesis), give all three addresses, "
	       "even for an existing node. The authority must sign this.",
	.examples = "  perch-wallet set-node --name green_planet --node-key "
		    "b1c4... --role voter \\\n"
		    "      --request tcp://10.0.0.5:7001 --publish "
		    "tcp://10.0.0.5:7002 \\\n"
		    "      --peer tcp://10.0.0.5:7003 --config authority.conf",
	.settings = own,
	.granted = N_("the cluster has changed"),
	.write_tx = write_tx,
};
