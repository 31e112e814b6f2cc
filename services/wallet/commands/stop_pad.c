/* wallet/commands/stop_pad.c -- `stop-pad`: stop all movements on a pad until
 * `release-pad`.
 *
 * The stop is a `report_unusable` whose reason begins with "stop: ". Its user
 * is in a hurry, so the command asks no evaluator, and refuses no reason.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

#include <stdio.h>

#define DEFAULT_REASON "keep clear"

enum { REASON_BYTES_MAX = 64 };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
	{"reason", "TEXT",
		"why the pad is stopped, which anybody can read; cut after 58 "
		"bytes (default: " DEFAULT_REASON ")"},
	{0},
};

static bool write_stop(
	const struct wallet *wallet, struct perch_tx *tx, const char *text)
{
	char reason[REASON_BYTES_MAX + 2] = "";
	size_t size = REASON_BYTES_MAX;

	/* Do not cut within a character of UTF-8. */
	snprintf(reason, sizeof(reason), "stop: %s", text);
	while (((uint8_t)reason[size] & 0xc0) == 0x80)
		size--;
	reason[size] = '\0';

	return perch_tx_report_unusable(tx, wallet_text(wallet, "port"),
		       wallet_text(wallet, "pad"), reason) == PERCH_OK;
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
	.doc = "Stop a pad, for example because a person is on it. The port's "
	       "controller withdraws the pad's order, and gives no new one "
	       "until `release-pad`, even in an emergency. No reservation "
	       "ends. The port's key or any of its devices can sign this. A "
	       "controller of release 1.1 or older does not obey, nor does one "
	       "that is cut off from the network. An aircraft may not obey its "
	       "pad, so call its pilot, too.",
	.examples = "  perch-wallet stop-pad --port haneda --pad A --config "
		    "haneda.conf",
	.settings = own,
	.granted = N_("the stop is on the ledger; it lasts until `perch-wallet "
		      "release-pad`\n"
		      "  Watch the pad: a controller that is cut off, or of "
		      "release 1.1 or older, does not obey."),
	.write_tx = write_tx,
};
