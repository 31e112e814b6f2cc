/* wallet/commands/set_party.c -- `set-party`: set an operator's quota, and
 * whether the ledger accepts a party's transactions.
 */
#include "wallet/wallet.h"

#include <string.h>

static const struct setting own[] = {
	{"party", "KEY", "public key of the party", NULL, true},
	{"quota", "N",
		"how many pad-hours the party may reserve at a time (default: "
		"as before)"},
	{"set", "WORD",
		"suspended, or active to readmit the party (default: as "
		"before)"},
	{0},
};

/* These values leave a setting as it is (new_quota and new_flag). */
enum { QUOTA_KEPT = 1000001, UP_KEPT = 2 };

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_key party = wallet_key(wallet, "party");
	const char *set = wallet_text(wallet, "set");
	unsigned quota = QUOTA_KEPT, up = UP_KEPT;

	if (wallet_text(wallet, "quota") != NULL)
		quota = (unsigned)options_number(
			&wallet->options, "quota", 0, QUOTA_KEPT - 1);
	else if (set == NULL)
		wallet_refuse(wallet, "--quota --set",
			"missing; give one of the two, or both");

	if (set != NULL && strcmp(set, "active") != 0 &&
		strcmp(set, "suspended") != 0)
		wallet_refuse(wallet, "--set", "expected active or suspended");
	if (set != NULL)
		up = strcmp(set, "active") == 0;

	return perch_tx_set_party(tx, &party, quota, up) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_set_party = {
	.name = "set-party",
	.group = GROUP_AUTHORITY,
	.summary = "set a party's quota, or suspend it",
	.doc = "Set the quota of a party, and suspend or readmit it. While it "
	       "is suspended, it can only report movements and go around. The "
	       "authority must sign this.",
	.examples = "  perch-wallet set-party --party b1c4... --set suspended "
		    "\\\n      --config authority.conf",
	.settings = own,
	.granted = N_("the party is set"),
	.write_tx = write_tx,
};
