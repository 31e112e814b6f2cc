/* wallet/commands/grant_tier.c -- `grant-tier`: set the highest priority tier
 * with which an operator may reserve.
 */
#include "wallet/wallet.h"

static const struct setting own[] = {
	{"party", "KEY", "public key of the operator", NULL, true},
	{"tier", "N", "highest tier that is granted, 0 to 7", NULL, true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_key party = wallet_key(wallet, "party");
	uint64_t tier = options_number(&wallet->options, "tier", 0, 7);

	return perch_tx_grant_tier(tx, &party, (unsigned)tier) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_grant_tier = {
	.name = "grant-tier",
	.group = GROUP_AUTHORITY,
	.summary = "set an operator's highest priority",
	.doc = "Set the highest priority tier with which an operator may "
	       "reserve. A reservation of a higher tier displaces reservations "
	       "of lower tiers. The authority must sign this.",
	.examples = "  perch-wallet grant-tier --party b1c4... --tier 3 "
		    "--config authority.conf",
	.settings = own,
	.granted = N_("the tier is granted"),
	.write_tx = write_tx,
};
