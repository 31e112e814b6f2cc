/* wallet/commands/report_unusable.c -- `report-unusable`: say that a pad cannot
 * be used now, for ports that run no perch-controller.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
	{"reason", "TEXT",
		"why the pad cannot be used, up to 64 bytes (default: report "
		"that the pad is usable again)"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	if (perch_tx_report_unusable(tx, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"),
		    wallet_text(wallet, "reason")) != PERCH_OK)
		wallet_refuse_values(wallet, "--reason");
	return EXIT_GRANTED;
}

const struct command command_report_unusable = {
	.name = "report-unusable",
	.group = GROUP_CONTROL,
	.summary = "report that a pad cannot be used now",
	.doc = "Report that a pad cannot be used now. For 10 minutes, or until "
	       "a report without --reason, no movement is cleared on the pad, "
	       "and no take-off towards the pad is cleared. All reservations "
	       "stay. The port's controller must sign this. A running "
	       "perch-controller sends this report automatically. Use this "
	       "command for a device fault. If a person is on the pad, use "
	       "`stop-pad`.",
	.examples = "  perch-wallet report-unusable --port haneda --pad A "
		    "--reason shower \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.granted = N_("the pad's state is reported"),
	.write_tx = write_tx,
};
