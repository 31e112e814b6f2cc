/* wallet/commands/parked.c -- `parked`: let an aircraft rest on its pad. */
#include "wallet/lookup.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_reservation stay;
	int code = lookup_stay(wallet, wallet->options.args[0], &stay);

	if (code != EXIT_GRANTED)
		return code;
	return perch_tx_parked(tx, stay.port, stay.pad, stay.aircraft) ==
			       PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_parked = {
	.name = "parked",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft is parked on its pad",
	.doc = "Report that an aircraft is parked on the pad on which it has "
	       "landed, such as its home dock. Its reservation lasts until the "
	       "aircraft leaves, and does not count as an overstay. No other "
	       "aircraft is cleared for the pad meanwhile. ID is the id of the "
	       "landing. The port's controller must sign this.",
	.words = "ID",
	.examples = "  perch-wallet parked 5f0c... --config haneda.conf",
	.granted = N_("reported"),
	.write_tx = write_tx,
};
