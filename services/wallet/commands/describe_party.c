/* wallet/commands/describe_party.c -- `describe-party`: set an operator's
 * display name and telephone number.
 */
#include "wallet/profile.h"

static const struct setting own[] = {
	{"party", "KEY",
		"for the authority: public key of the operator (default: the "
		"signer's party)"},
	SETTING_DISPLAY_NAME,
	SETTING_TELEPHONE,
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const struct perch_key *party = NULL;
	struct perch_profile profile;
	struct perch_key key;

	if (wallet_text(wallet, "party") != NULL) {
		key = wallet_key(wallet, "party");
		party = &key;
	}

	int code = profile_change(wallet, NULL, party, &profile);
	if (code != EXIT_GRANTED)
		return code;
	return perch_tx_describe_party(tx, party, profile.display_name,
		       profile.telephone) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_describe_party = {
	.name = "describe-party",
	.group = GROUP_RESERVE,
	.summary = "set an operator's display name and telephone",
	.doc = "Set an operator's display name and telephone number. An "
	       "omitted value stays unchanged, and an empty value removes the "
	       "entry. The whole network can read both. The operator or the "
	       "authority must sign this.",
	.examples = "  perch-wallet describe-party --display-name 'Alice Air "
		    "Cargo' \\\n"
		    "      --telephone 03-0000-0000",
	.settings = own,
	.granted = N_("the party is updated"),
	.write_tx = write_tx,
};
