/* wallet/commands/request_clearance.c -- `request-clearance`: request a
 * clearance to take off or land.
 *
 * The port's controller answers with a clearance, or not at all.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"aircraft", "SERIAL",
		"serial number of the aircraft; needed if the reservation has "
		"none, but refused for a pair"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_request_clearance(tx, &id, (uint64_t)perch_now(),
		    wallet_aircraft(wallet, wallet_text(wallet, "aircraft"))) !=
		PERCH_OK)
		return EXIT_USAGE;
	return EXIT_GRANTED;
}

const struct command command_request_clearance = {
	.name = "request-clearance",
	.group = GROUP_FLY,
	.summary = "ask for a clearance to take off or land",
	.doc = "Ask the port's controller for a clearance to take off or "
	       "land. The answer comes later: see `perch-wallet history ID`. "
	       "That also shows a rule of the port that refuses the clearance "
	       "in this weather.",
	.words = "ID",
	.examples =
		"  perch-wallet request-clearance 5f0c... --config alice.conf",
	.settings = own,
	.granted = N_("asked; the controller answers"),
	.write_tx = write_tx,
};
