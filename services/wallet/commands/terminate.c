/* wallet/commands/terminate.c -- `terminate`: end a reservation that is
 * protected.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"reason", "TEXT",
		"reason, 1 to 64 bytes; it is recorded on the ledger", NULL,
		true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_terminate(tx, &id, wallet_text(wallet, "reason")) !=
		PERCH_OK)
		wallet_refuse(wallet, "--reason",
			"the reason must have 1 to 64 bytes");
	return EXIT_GRANTED;
}

const struct command command_terminate = {
	.name = "terminate",
	.group = GROUP_AUTHORITY,
	.summary = "end a lost flight, or a suspended operator's reservation",
	.doc = "End a reservation that `cancel` and `revoke` cannot end: any "
	       "reservation of a suspended operator, or the reservation of a "
	       "lost aircraft that the ledger records as in the air. The other "
	       "half of the flight ends, too. Make sure first that no aircraft "
	       "is on its way: it would have no landing place. If the aircraft "
	       "is on a pad, the pad stays blocked until it is measured empty. "
	       "ID is the id of the reservation. The authority must sign this.",
	.words = "ID",
	.examples = "  perch-wallet terminate 5f0c... --reason \"lost at sea\" "
		    "\\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = N_("terminated"),
	.write_tx = write_tx,
};
