/* wallet/verb_set_party.c -- `set-party`: set an operator's quota, and whether
 * the ledger accepts a party's transactions.
 */
#include "wallet.h"

#include <string.h>

static const struct setting own[] = {
	{"party", "KEY", "public key of the party", NULL, true},
	{"quota", "N",
		"how many pad-hours it may reserve at a time; always needed, "
		"because it replaces the old quota"},
	{"set", "WORD", "up (default), or down to suspend the party", "up"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t quota;
	const char *set;
	struct perch_key party = wallet_key(wallet, "party");

	if (wallet_text(wallet, "quota") == NULL)
		wallet_refuse(wallet, "--quota",
			"missing; the ledger sets it together with --set, and "
			"does not keep the old quota",
			"指定してください。--set "
			"と一緒に設定され、前の値は残りません");
	quota = options_number(&wallet->options, "quota", 0, 1000000);
	set = wallet_text(wallet, "set");
	if (strcmp(set, "up") != 0 && strcmp(set, "down") != 0)
		wallet_refuse(wallet, "--set", "say up or down",
			"up か down にしてください");
	return perch_tx_set_party(tx, &party, (unsigned)quota,
		       strcmp(set, "up") == 0) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct verb verb_set_party = {
	.name = "set-party",
	.group = GROUP_AUTHORITY,
	.summary = "set a party's quota, or suspend it",
	.doc = "Set the quota of a party, and suspend or readmit it. While it "
	       "is suspended, it can only report movements and go around. The "
	       "authority must sign this.",
	.examples = "  perch-wallet set-party --party b1c4... --set down "
		    "--quota 100 \\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = "the party is set",
	.granted_ja = "参加者を設定しました",
	.write_tx = write_tx,
};
