/* wallet/commands/stop_pad.c -- `stop-pad`: stop all movements on a pad until
 * `release-pad`.
 *
 * Its user is in a hurry, so the command asks no evaluator, not even to correct
 * a name, and refuses no reason.
 */
#include "wallet/restrictions.h"
#include "wallet/values.h"

#include <stdio.h>

#define DEFAULT_REASON "keep clear"

enum { REASON_BYTES_MAX = 64 };

static const struct setting own[] = {
	SETTINGS_PADS,
	{"reason", "TEXT",
		"reason for the stop, which anybody can read; truncated to 64 "
		"bytes (default: " DEFAULT_REASON ")"},
	{0},
};

static bool write_stop(
	const struct wallet *wallet, struct perch_tx *tx, const char *text)
{
	char reason[REASON_BYTES_MAX + 2] = "";
	size_t size = REASON_BYTES_MAX;

	/* Do not cut within a character of UTF-8. */
	snprintf(reason, sizeof(reason), "%s", text);
	while (size > 0 && ((uint8_t)reason[size] & 0xc0) == 0x80)
		size--;
	reason[size] = '\0';

	return perch_tx_stop_pad(tx, wallet_text(wallet, "port"),
		       restrictions_pad(wallet), reason) == PERCH_OK;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *text = wallet_text(wallet, "reason");

	if ((text == NULL || !write_stop(wallet, tx, text)) &&
		!write_stop(wallet, tx, DEFAULT_REASON))
		wallet_refuse_values(wallet, "--port --pad");
	return EXIT_GRANTED;
}

const struct command command_stop_pad = {
	.name = "stop-pad",
	.group = GROUP_CONTROL,
	.summary = "stop all movements on a pad, until release-pad",
	.doc = "Stop a pad, for example because a person is on it. The stop "
	       "withdraws the pad's clearance, and the port orders no take-off "
	       "or landing there, even in an emergency. No reservation ends. "
	       "The stop belongs to your key, and lasts until you run "
	       "`release-pad`, so each person at the pad must send a stop of "
	       "their own. The port's key or any of its devices can sign this, "
	       "even while the port is suspended. The command needs no "
	       "evaluator. A controller that is cut off from the network does "
	       "not receive the stop, and does not obey it. An aircraft may "
	       "ignore the pad's signal, so call its pilot, too.",
	.examples = "  perch-wallet stop-pad --port haneda --pad A --config "
		    "haneda.conf",
	.settings = own,
	.granted = N_("the stop is on the ledger; it lasts until `perch-wallet "
		      "release-pad`\n"
		      "  Watch the pad: a controller that is cut off from the "
		      "network does not obey the stop."),
	.write_tx = write_tx,
};
