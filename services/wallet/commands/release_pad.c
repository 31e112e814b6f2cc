/* wallet/commands/release_pad.c -- `release-pad`: end one stop of a pad.
 *
 * A release names a stop's number, so a late one ends no later stop. The
 * command finds only the signer's own number. Whoever overrides a colleague's
 * stop must have read it, and so types its number.
 */
#include "wallet/restrictions.h"
#include "wallet/values.h"

static const struct setting own[] = {
	SETTINGS_PADS,
	{"number", "N",
		"number of the stop (default: your own stop; finding it needs "
		"an evaluator)"},
	{"override", NULL,
		"release another key's stop, given by --number; needs the "
		"port's own key or the role manage"},
	{0},
};

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int find_own_stop(struct wallet *wallet, uint64_t *number)
{
	static struct restrictions stops;
	size_t count = 0;
	int code = restrictions_read(wallet, &stops, RESTRICTION_STOP);

	if (code != EXIT_GRANTED)
		return code;
	for (size_t i = 0; i < stops.count; i++) {
		if (stops.items[i].is_own) {
			*number = stops.items[i].number;
			count++;
		}
	}

	if (stops.count == 0)
		return restrictions_refuse(wallet, &stops, "unknown_stop",
			wallet_localize(wallet,
				"there is no stop to release; `perch-wallet "
				"inquire` shows closures and faults"));
	if (count == 0)
		return restrictions_refuse(wallet, &stops, "other_stop",
			wallet_localize(wallet,
				"this key has no stop here. Ask those who have "
				"stopped the pad to release it. If they are "
				"absent, a manager must check the pad, and "
				"then give --override and --number"));
	if (count > 1)
		return restrictions_refuse(wallet, &stops, "several",
			wallet_localize(wallet,
				"this key has several stops here; choose one "
				"with --number"));
	return EXIT_GRANTED;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t number = 0;
	bool has_number = restrictions_number(wallet, &number);
	int code = has_number ? EXIT_GRANTED : find_own_stop(wallet, &number);

	if (code != EXIT_GRANTED)
		return code;

	/* A config file must not make each release an override. */
	bool overrides = has_number &&
			 options_was_given(&wallet->options, "override") &&
			 options_flag(&wallet->options, "override");
	if (perch_tx_release_stop(tx, wallet_text(wallet, "port"),
		    restrictions_pad(wallet), (unsigned)number,
		    overrides) != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");
	return EXIT_GRANTED;
}

const struct command command_release_pad = {
	.name = "release-pad",
	.group = GROUP_CONTROL,
	.summary = "release your stop of a pad",
	.doc = "Release your own stop of a pad, which you made with "
	       "`stop-pad`, `revoke` or `go-around`. Look at the pad first: if "
	       "yours is the last stop, a waiting aircraft can land at once. "
	       "The command lists the remaining stops and closures, each with "
	       "its number, owner and reason. A manager can release an absent "
	       "colleague's stop with --override and --number; the ledger "
	       "records the override. This command does not end a closure, or "
	       "a fault of the pad's device.",
	.examples = "  perch-wallet release-pad --port haneda --pad A --config "
		    "haneda.conf\n"
		    "  perch-wallet release-pad --port haneda --pad A --number "
		    "7 --override \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.granted = N_("the stop is released; stay clear: a waiting aircraft "
		      "can now land or start"),
	.write_tx = write_tx,
	.submit = restrictions_submit,
};
