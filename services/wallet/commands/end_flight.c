/* wallet/commands/end_flight.c -- `end-flight`: give up the landing place of an
 * aircraft that has landed elsewhere.
 */
#include "wallet/wallet.h"

#include <string.h>

#include "base/check.h"
#include "contract/contract.h"
#include "wallet/ledger/diversion.h"
#include "wallet/lookup.h"

enum { LOOKUP_MS = 2000 };

#define UNSEEN UINT32_MAX /* a version that no reservation has */

static const struct setting own[] = {
	{"seen-version", "N",
		"the landing's version that you have seen; refuse if it has "
		"another (default: read it now)"},
	{0},
};

static struct result send_end(struct wallet *wallet, struct perch_tx *tx,
	uint64_t *request, const struct perch_id *id, unsigned version)
{
	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_end_flight(tx, id, version) == PERCH_OK);

	/* Only a receipt shows the version. */
	if (version == UNSEEN && wallet->wait < PERCH_ORDERED)
		wallet->wait = PERCH_ORDERED;
	return wallet_send(wallet, tx, request);
}

static int run_command(struct wallet *wallet)
{
	int64_t began = perch_now();
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	unsigned version = UNSEEN;
	struct perch_reservation seen;
	struct perch_tx tx;
	uint64_t request;

	if (options_was_given(&wallet->options, "seen-version"))
		version = (unsigned)options_number(
			&wallet->options, "seen-version", 0, UNSEEN - 1);

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (version == UNSEEN && lookup_quickly(wallet, &id, &seen, LOOKUP_MS))
		version = seen.version;
	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	struct result result = send_end(wallet, &tx, &request, &id, version);
	const struct perch_tx_status *status = result.tx_status;
	if (version == UNSEEN && status != NULL && status->op_count > 0 &&
		status->ops[0].code == REFUSAL_VERSION &&
		diversion_is_older(status->ops, began))
		result = send_end(
			wallet, &tx, &request, &id, status->ops[0].version);

	if (strcmp(result.reason, "version") == 0)
		result.text = wallet_localize(wallet,
			"the landing has changed, perhaps because the aircraft "
			"still flies. If it is on the ground, repeat the "
			"command with --seen-version");
	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_end_flight = {
	.name = "end-flight",
	.group = GROUP_FLY,
	.summary = "end a flight that has landed in a field",
	.doc = "End a flight whose aircraft is on the ground, but not on the "
	       "pad of its landing. The aircraft loses its landing place, so "
	       "never use this while it flies. It costs the same as `cancel`. "
	       "ID is the id of the landing. If the take-off is still cleared, "
	       "`abort` it first. The command is refused if the landing "
	       "changes after it began, for example by an emergency.",
	.words = "ID",
	.examples = "  perch-wallet end-flight 5f0c... --config alice.conf",
	.settings = own,
	.granted = N_("the flight has ended"),
	.run = run_command,
};
