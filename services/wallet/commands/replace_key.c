/* wallet/commands/replace_key.c -- `replace-key`: give a party a new key. Its
 * rights and reservations move to that key.
 */
#include "wallet/devices.h"
#include "wallet/policy.h"

static const struct setting own[] = {
	{"party", "KEY", "public key to replace, which was lost or stolen",
		NULL, true},
	{"by", "KEY", "new public key, from `perch-wallet key new`", NULL,
		true},
	{"end-devices-since", "TIME",
		"also remove the devices that were added or changed since this "
		"time: a time before the key was stolen, like -2h, or all"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_key party = wallet_key(wallet, "party");
	struct perch_key by = wallet_key(wallet, "by");

	if (perch_tx_replace_key(tx, &party, &by) != PERCH_OK)
		return EXIT_USAGE;
	if (wallet_text(wallet, "end-devices-since") == NULL)
		return EXIT_GRANTED;

	int64_t since = devices_read_since(wallet, "end-devices-since");
	wallet->granted = wallet_localize(wallet,
		"the new key is in force, and the devices that were "
		"added or changed since then are removed");
	return perch_tx_end_devices(tx, &by, since) == PERCH_OK ? EXIT_GRANTED
								: EXIT_USAGE;
}

const struct command command_replace_key = {
	.name = "replace-key",
	.group = GROUP_AUTHORITY,
	.summary = "replace the key of a party",
	.doc = "Replace the key of an operator, a controller, an observer or "
	       "an authority. Its reservations, ports, quota and tier move to "
	       "the new key, and the old key loses all rights. Its devices "
	       "stay, unless you give --end-devices-since. An authority must "
	       "sign this.",
	.examples = "  perch-wallet replace-key --party b1c4... --by 77a0... "
		    "\\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = N_("the new key is in force. The party's devices stay; if "
		      "the old key was stolen, check them with `perch-wallet "
		      "devices`, and use `end-devices`"),
	.submit = proposal_submit,
	.write_tx = write_tx,
};
