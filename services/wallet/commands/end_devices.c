/* wallet/commands/end_devices.c -- `end-devices`: remove the devices that a
 * thief may have added.
 */
#include "wallet/devices.h"
#include "wallet/policy.h"

static const struct setting own[] = {
	{"party", "KEY", "public key of the party itself, not of a device",
		NULL, true},
	{"since", "TIME",
		"remove the devices that were added or changed since this "
		"time: a time before the key was stolen, like -2h or "
		"2026-01-31T08:30, or all",
		NULL, true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t since = devices_read_since(wallet, "since");
	struct perch_key party = wallet_key(wallet, "party");

	return perch_tx_end_devices(tx, &party, since) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_end_devices = {
	.name = "end-devices",
	.group = GROUP_AUTHORITY,
	.summary = "remove the devices that a party has added since a time",
	.doc = "Remove the devices of a party that were added or changed since "
	       "a time. Older devices stay. If the party's own key was stolen, "
	       "use `replace-key --end-devices-since` instead, because the "
	       "thief could otherwise add more devices. An authority must sign "
	       "this.",
	.examples = "  perch-wallet end-devices --party b1c4... --since -2h "
		    "\\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = N_("the devices that were added or changed since then are "
		      "removed"),
	.submit = proposal_submit,
	.write_tx = write_tx,
};
