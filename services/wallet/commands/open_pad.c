/* wallet/commands/open_pad.c -- `open-pad`: end a pad's closure, or cancel a
 * planned one.
 */
#include "wallet/policy.h"
#include "wallet/values.h"

#include <stdio.h>

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad"},
	{"all-pads", NULL,
		"all pads of the port in one transaction, in place of --pad; "
		"a pad that you have closed by itself stays "
		"closed; needs an evaluator"},
	{"planned", NULL, "end the planned closure, not the immediate one"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	bool is_planned = options_flag(&wallet->options, "planned");
	struct closure_pads pads;
	int code = closure_read_pads(wallet, &pads);
	if (code != EXIT_GRANTED)
		return code;

	/* A pad that only another party has closed refuses the operation. */
	if (pads.count > 1)
		tx->mode = PERCH_EACH;
	for (size_t i = 0; i < pads.count; i++) {
		if ((pads.own_until[i] != 0 || pads.was_never_open[i]) &&
			!is_planned) {
			fprintf(stderr,
				wallet_localize(wallet,
					"pad %s has a closure of its own, and "
					"stays closed; open it with --pad\n"),
				pads.names[i]);
			wallet->granted = wallet_localize(wallet,
				"your closure of the other pads is ended");
			continue;
		}
		if (perch_tx_open_pad(tx, wallet_text(wallet, "port"),
			    pads.names[i], is_planned) != PERCH_OK)
			wallet_refuse_values(wallet, "--port --pad");
	}

	if (tx->op_count == 0)
		return wallet_print_not_found(wallet,
			"nothing was opened, because each pad has a "
			"closure of its own");
	return EXIT_GRANTED;
}

const struct command command_open_pad = {
	.name = "open-pad",
	.group = GROUP_CONTROL,
	.summary = "open a closed pad, or a whole port",
	.doc = "End your own closure of a pad, or your planned one. The port's "
	       "controller or the authority must sign this. Neither can end a "
	       "closure of the other, so the pad may stay closed.",
	.examples = "  perch-wallet open-pad --port haneda --pad A --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("your closure is ended"),
	.one_is_enough = true,
	.write_tx = write_tx,
};
