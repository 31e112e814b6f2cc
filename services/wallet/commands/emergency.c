/* wallet/commands/emergency.c -- `emergency`: declare an emergency for a
 * reservation.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: as reserved)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_declare_emergency(tx, &id, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad")) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}
	return EXIT_GRANTED;
}

const struct command command_emergency = {
	.name = "emergency",
	.group = GROUP_FLY,
	.summary = "declare an emergency",
	.doc = "Declare an emergency for an aircraft that is in the air, "
	       "cleared, or on a pad. ID is its reservation. The emergency is "
	       "granted at once, without regard to quotas and other "
	       "reservations: for 15 minutes, the aircraft has its reserved "
	       "pad, or the one that --port and --pad name, even if that pad "
	       "is taken. The port orders the landing when the pad is free. A "
	       "closed pad opens only if --port and --pad name it, and a pad "
	       "that its staff have stopped never does. If the port moves the "
	       "landing to another pad, request a clearance there. If 15 "
	       "minutes are not enough, declare the emergency "
	       "again.",
	.words = "ID",
	.examples = "  perch-wallet emergency 5f0c... --port haneda --pad A "
		    "--config alice.conf",
	.settings = own,
	.granted = N_("the emergency is on the ledger"),
	.write_tx = write_tx,
};
