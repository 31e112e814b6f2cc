/* wallet/commands/upgrade.c -- `upgrade`: switch the ledger to a later
 * protocol version.
 *
 * `upgrade` first waits until every node's release supports that version. It
 * then checks the wallet's evaluators, because a port whose evaluator cannot
 * execute the new blocks clears no landing. The user chooses that list, so no
 * evaluator's owner can block an upgrade.
 */
#include "wallet/lookup.h"
#include "wallet/policy.h"

#include <stdio.h>
#include <string.h>

#include "client/host.h"
#include "service/release.h"

enum { STATUS_MS = 2000, RETRY_MS = 300 };

static const struct setting own[] = {
	{"protocol-version", "VERSION",
		"new protocol version; 0: cancel a planned upgrade", NULL,
		true},
	{"height", "N",
		"earliest block with the new version (default: 10 blocks from "
		"now)"},
	{"force", NULL,
		"plan the upgrade even if an aircraft may be in the air"},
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
		struct perch_node_info info;

		/* Release 1.2.0-rc.1 reports version 3, but has a draft of it.
		 */
		if (chain == NULL || !is_ready(chain, version) ||
			!perch_node_at(wallet->client, (int)i, &info) ||
			release_lacks(info.release, version))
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

/* Connect to each evaluator that has not named its release yet. Return false if
 * another attempt is needed; after a signal, it is not. */
static bool greet_evaluators(struct wallet *wallet)
{
	struct perch *client = wallet->client;
	struct perch_node_info info;
	struct perch_event event;
	uint64_t request;
	bool has_all = true;

	for (unsigned i = 0; perch_evaluator_at(client, i, &info); i++) {
		if (info.release[0] == '\0' &&
			perch_probe_evaluator(client, i, &request) ==
				PERCH_OK &&
			!wallet_wait(wallet, request, &event))
			return true;
		has_all &= perch_evaluator_at(client, i, &info) &&
			   info.release[0] != '\0';
	}
	return has_all;
}

/* Append a clause for each evaluator that is silent or too old. */
static void list_unready(
	const struct wallet *wallet, char *out, size_t size, uint64_t version)
{
	char label[PERCH_LABEL_SIZE];
	struct perch_node_info info;

	for (unsigned i = 0; perch_evaluator_at(wallet->client, i, &info);
		i++) {
		size_t used = strlen(out);

		if (info.release[0] == '\0')
			snprintf(out + used, size - used,
				wallet_localize(wallet,
					"the evaluator %s does not answer; "),
				perch_evaluator_label(label, &info.node));
		else if (release_lacks(info.release, version))
			snprintf(out + used, size - used,
				wallet_localize(wallet, "the evaluator %s has "
							"the old release %s; "),
				info.node.request, info.release);
	}
}

/* Check that each evaluator supports this version. Retry silent evaluators for
 * --timeout. Return 0, or the exit code. */
static int check_evaluators(struct wallet *wallet, uint64_t version)
{
	int64_t until = perch_now() + wallet->timeout_ms;
	char reason[PERCH_EVALUATORS_MAX * PERCH_WHY_MAX] = "";
	struct perch_event event;

	bool has_evaluator = wallet_has_evaluator(wallet);
	perch_set_timeout(wallet->client, STATUS_MS);
	while (!greet_evaluators(wallet) && perch_now() < until)
		perch_next(wallet->client, &event, RETRY_MS);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return code;
	if (!has_evaluator)
		fprintf(stderr, "%s: %s\n", wallet->program,
			wallet_localize(wallet,
				"no evaluator was checked, because --evaluator "
				"is not set and the nodes list no evaluator"));

	list_unready(wallet, reason, sizeof(reason), version);
	size_t used = strlen(reason);
	if (used == 0)
		return EXIT_GRANTED;
	snprintf(reason + used, sizeof(reason) - used, "%s",
		wallet_localize(wallet,
			"a port that uses only these evaluators could not "
			"clear any landing. Upgrade and start each of them, or "
			"leave it out of --evaluator if no port needs it"));
	return wallet_print_error(wallet, EXIT_REFUSED, "not_ready", reason);
}

/* True if a node has this number in its status. */
static bool is_reported(struct wallet *wallet, const char *name)
{
	for (size_t i = 0; i < wallet->network->node_count; i++) {
		const struct perch_chain_status *chain =
			lookup_status(wallet, i);

		if (chain != NULL && perch_status_number(chain, name) != 0)
			return true;
	}
	return false;
}

/* The ledger begins a version only when no aircraft may be in the air, and
 * version 4 only when the pads of different ports are apart. So a plan could
 * wait unnoticed. Return 0, or the exit code. */
static int check_delays(struct wallet *wallet, uint64_t version)
{
	if (version >= 4 && is_reported(wallet, "protocol_close_pads"))
		return wallet_print_error(wallet, EXIT_REFUSED, "not_ready",
			wallet_localize(wallet,
				"two pads of different ports are less than 10 "
				"m apart, so the new version cannot begin. "
				"Move one of the pads with set-pad, or give "
				"--force to plan the upgrade anyway; each node "
				"then logs the two pads"));
	if (is_reported(wallet, "protocol_flights"))
		return wallet_print_error(wallet, EXIT_REFUSED, "not_ready",
			wallet_localize(wallet,
				"an aircraft may be in the air, so the new "
				"version cannot begin. Give --force to plan "
				"the upgrade anyway; each node then logs the "
				"flights that it waits for"));
	return wallet_check_signal(wallet);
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
	if (code == EXIT_GRANTED && version != 0)
		code = check_evaluators(wallet, version);
	if (code == EXIT_GRANTED && version >= 3 &&
		!options_flag(&wallet->options, "force"))
		code = check_delays(wallet, version);
	if (version == 0)
		wallet->granted =
			wallet_localize(wallet, "the upgrade is cancelled");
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

/* The ledger grants a cancellation also if nothing is planned. That happens
 * when the cancellation's own block begins a version that has waited. The
 * wallet must not report success then. */
static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	bool cancels = options_number(&wallet->options, "protocol-version", 0,
			       255) == 0;
	struct result result = proposal_send(wallet, tx);

	if (!cancels || result.exit_code != EXIT_GRANTED ||
		result.tx_status == NULL || result.tx_status->ops[0].has_former)
		return wallet_finish(wallet, tx, &result);

	int code = wallet_print_error(wallet, EXIT_REFUSED, "not_planned",
		wallet_localize(wallet,
			"nothing was cancelled: no upgrade is planned, "
			"so the new version may already be in force. "
			"Check protocol_version in `perch-observer "
			"--status --json`"));
	return wallet_close(wallet, code);
}

const struct command command_upgrade = {
	.name = "upgrade",
	.group = GROUP_AUTHORITY,
	.summary = "switch to a later protocol version",
	.doc = "Switch the ledger to a later protocol version. First upgrade "
	       "all nodes and evaluators. The change is refused while a node "
	       "or an evaluator is down or too old. It is also refused while "
	       "an aircraft may be in the air. With --force, the change is "
	       "planned anyway, and waits until no aircraft is in the air. "
	       "Upgrade the controllers and the other clients afterwards. No "
	       "program can go back to an older release afterwards. "
	       "`perch-observer --status --json` shows the current version "
	       "(protocol_version), and the version that each node supports "
	       "(protocol_supported). The authority must sign this. If several "
	       "keys must sign, the default height leaves them about ten "
	       "minutes at the present rate of blocks.",
	.examples = "  perch-wallet upgrade --protocol-version 4 "
		    "--config authority.conf",
	.settings = own,
	.granted = N_("the upgrade is planned"),
	.write_tx = write_tx,
	.submit = submit,
};
