/* wallet/commands/replace_key.c -- `replace-key`: give a party a new key. Its
 * rights and reservations move to that key.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"party", "KEY", "public key to replace, which was lost or stolen",
		NULL, true},
	{"by", "KEY", "new public key, from `perch-wallet key new`", NULL,
		true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_key party = wallet_key(wallet, "party");
	struct perch_key by = wallet_key(wallet, "by");

	return perch_tx_replace_key(tx, &party, &by) == PERCH_OK ? EXIT_GRANTED
								 : EXIT_USAGE;
}

const struct command command_replace_key = {
	.name = "replace-key",
	.group = GROUP_AUTHORITY,
	.summary = "replace the key of a party",
	.doc = "Replace the key of an operator, a controller, an observer or "
	       "an authority. Its reservations, ports, quota and tier move to "
	       "the new key, and the old key loses all rights. An authority "
	       "must sign this.",
	.examples = "  perch-wallet replace-key --party b1c4... --by 77a0... "
		    "\\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = N_("the new key is in force"),
	.write_tx = write_tx,
};
