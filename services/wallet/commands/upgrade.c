/* wallet/commands/upgrade.c -- `upgrade`: switch the ledger to a later
 * protocol version.
 *
 * `upgrade` first waits until every node's release supports that version.
 */
#include "wallet/lookup.h"
#include "wallet/policy.h"

#include <stdio.h>

#include "client/host.h"

enum { STATUS_MS = 2000, RETRY_MS = 300 };

static const struct setting own[] = {
	{"protocol-version", "VERSION",
		"new protocol version; 0: cancel a planned one", NULL, true},
	{"height", "N",
		"first block with the new version (default: 10 blocks from "
		"now)"},
	{0},
};

/* True if the node supports this version, and has reported that on the ledger.
 * It reports no version that is in force already. */
static bool is_ready(const struct perch_chain_status *chain, uint64_t version)
{
	return perch_status_number(chain, "protocol_supported") >= version &&
	       (perch_status_number(chain, "protocol_signalled") >= version ||
		       perch_status_number(chain, "protocol_version") >=
			       version);
}

/* Return the name of a node that does not answer, or that supports only older
 * versions; NULL: there is none. */
static const char *find_outdated_node(struct wallet *wallet, uint64_t version)
{
	const struct perch_network *network = wallet->network;

	for (size_t i = 0; i < network->node_count; i++) {
		const struct perch_chain_status *chain =
			lookup_status(wallet, i);

		if (chain == NULL || !is_ready(chain, version))
			return network->nodes[i].name;
	}
	return NULL;
}

/* Wait until every node supports this protocol version, or the time is up.
 * Return NULL, or the name of a node that does not support it. */
static const char *wait_for_all(
	struct wallet *wallet, uint64_t version, int64_t until)
{
	struct perch_event event;
	const char *name;

	perch_set_timeout(wallet->client, STATUS_MS);
	while ((name = find_outdated_node(wallet, version)) != NULL &&
		perch_now() < until)
		perch_next(wallet->client, &event, RETRY_MS);
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	return name;
}

/* Wait until every node supports this version, at most for --timeout. Return 0,
 * or the exit code. */
static int wait_until_ready(struct wallet *wallet, uint64_t version)
{
	int64_t until = perch_now() + wallet->timeout_ms;
	char reason[PERCH_WHY_MAX];
	const char *name = wait_for_all(wallet, version, until);

	if (name == NULL)
		return 0;
	snprintf(reason, sizeof(reason),
		wallet_localize(wallet,
			"%s does not support this protocol version, or "
			"is down; upgrade it and start it first"),
		name);
	return wallet_print_error(wallet, EXIT_REFUSED, "not_ready", reason);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t version, height = 0;
	int code;

	version = options_number(&wallet->options, "protocol-version", 0, 255);
	if (wallet_text(wallet, "height") != NULL)
		height = options_number(
			&wallet->options, "height", 1, INT64_MAX >> 10);
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVERY_NODE);
	code = version == 0 ? EXIT_GRANTED : wait_until_ready(wallet, version);
	if (version == 0 && height == 0)
		height = 1; /* ignored, but the same for all keys */
	if (code == EXIT_GRANTED && height == 0)
		code = lookup_planned_height(wallet, &height);
	if (code != EXIT_GRANTED)
		return code;
	return perch_tx_upgrade(tx, (unsigned)version, height) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_upgrade = {
	.name = "upgrade",
	.group = GROUP_AUTHORITY,
	.summary = "switch to a later protocol version",
	.doc = "Switch the ledger to a later protocol version. First "
	       "upgrade all nodes, evaluators, observers and controllers: the "
	       "change is refused while a node does not support that version, "
	       "and no program can go back to an older release afterwards. "
	       "`perch-observer --status --json` shows the current version "
	       "(protocol_version), and the one that each node supports "
	       "(protocol_supported). "
	       "The authority must sign this. If several keys must sign, the "
	       "default height leaves them about ten minutes at the present "
	       "rate of blocks.",
	.examples = "  perch-wallet upgrade --protocol-version 2 "
		    "--config authority.conf",
	.settings = own,
	.granted = N_("the upgrade is planned"),
	.write_tx = write_tx,
	.submit = proposal_submit,
};
