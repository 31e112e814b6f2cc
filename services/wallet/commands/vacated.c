/* wallet/commands/vacated.c -- `vacated`: the port's staff report that a pad is
 * empty.
 */
#include "wallet/lookup.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "port of the pad, in place of ID"},
	{"pad", "NAME", "pad that is empty, in place of ID"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *port = wallet_text(wallet, "port");
	const char *pad = wallet_text(wallet, "pad");
	bool has_id = wallet->options.args[0] != NULL;
	struct perch_reservation stay;

	/* A pad from a config file is not one that somebody has looked at. */
	if (has_id == options_was_given(&wallet->options, "pad"))
		wallet_refuse(wallet, "ID --port --pad",
			"give either a reservation, or a port and a pad");

	if (has_id) {
		int code = lookup_stay(wallet, wallet->options.args[0], &stay);
		if (code != EXIT_GRANTED)
			return code;
		port = stay.port;
		pad = stay.pad;
	}

	if (perch_tx_vacated(tx, port, pad, perch_now(), true, 0) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");
	return EXIT_GRANTED;
}

const struct command command_vacated = {
	.name = "vacated",
	.group = GROUP_CONTROL,
	.summary = "report that a pad is empty",
	.doc = "Report that a pad is empty. This ends the reservations of all "
	       "aircraft on it, including an overstay, and unblocks the pad. "
	       "perch-controller sends this report automatically. Use this "
	       "command if an aircraft was carried away, and only while you "
	       "see the empty pad. The port still clears no landing while a "
	       "sensor detects something there. ID is the id of the aircraft's "
	       "landing. The port's controller must sign this.",
	.words = "[ID]",
	.examples = "  perch-wallet vacated 5f0c... --config haneda.conf\n"
		    "  perch-wallet vacated --port haneda --pad B --config "
		    "haneda.conf",
	.settings = own,
	.granted = N_("reported"),
	.write_tx = write_tx,
};
