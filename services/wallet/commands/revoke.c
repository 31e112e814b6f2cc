/* wallet/commands/revoke.c -- `revoke`: withdraw a clearance, or end an
 * emergency.
 */
#include "wallet/wallet.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_revoke(tx, &id) != PERCH_OK)
		wallet_refuse(wallet, wallet->options.args[0],
			"this is not a valid reservation id");
	return EXIT_GRANTED;
}

const struct command command_revoke = {
	.name = "revoke",
	.group = GROUP_CONTROL,
	.summary = "withdraw an unused clearance, or end an emergency",
	.doc = "Withdraw a clearance that was not used yet. For a reservation "
	       "with an emergency, end its window: the aircraft keeps "
	       "its reservation, but needs another window. For a landing whose "
	       "aircraft has not arrived an hour after its window, end the "
	       "reservation. ID is the id of the reservation. The port's "
	       "controller or the authority must sign this. A running "
	       "perch-controller then keeps the pad stopped, until the port's "
	       "staff run `release-pad`. One of release 1.1 or older does not.",
	.words = "ID",
	.examples = "  perch-wallet revoke 5f0c... --config authority.conf",
	.granted = N_("revoked; the port's controller keeps the pad stopped "
		      "until `perch-wallet release-pad`"),
	.write_tx = write_tx,
};
