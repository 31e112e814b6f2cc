/* wallet/commands/set_party.c -- `set-party`: set an operator's quota, and
 * whether the ledger accepts a party's transactions.
 */
#include "wallet/ledger/suspension.h"
#include "wallet/policy.h"

#include <string.h>

static const struct setting own[] = {
	{"party", "KEY", "public key of the party", NULL, true},
	{"quota", "N",
		"how many pad-hours the party may reserve at a time (default: "
		"as before)"},
	{"set", "WORD",
		"suspended, or active to readmit the party (default: as "
		"before)"},
	{"force", NULL,
		"suspend a port even if an aircraft is on its way there"},
	SETTING_APPROVALS,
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
			"missing; give at least one of these options");

	if (set != NULL && strcmp(set, "active") != 0 &&
		strcmp(set, "suspended") != 0)
		wallet_refuse(wallet, "--set", "expected active or suspended");
	if (set != NULL)
		up = strcmp(set, "active") == 0;

	/* The authority must have enough keys after each operation. */
	if (up == 0)
		approvals_write(wallet, tx, "approvals");
	if (perch_tx_set_party(tx, &party, quota, up) != PERCH_OK)
		return EXIT_USAGE;
	if (up != 0)
		approvals_write(wallet, tx, "approvals");
	if (up == UP_KEPT)
		return EXIT_GRANTED;

	enum suspension_change change = SUSPENSION_END;
	if (up == 0)
		change = options_flag(&wallet->options, "force")
				 ? SUSPENSION_FORCE
				 : SUSPENSION_BEGIN;
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	return suspension_write_ports(wallet, tx, &party, change);
}

const struct command command_set_party = {
	.name = "set-party",
	.group = GROUP_AUTHORITY,
	.summary = "set a party's quota, or suspend it",
	.doc = "Set the quota of a party, and suspend or readmit it. A "
	       "suspended party can only report movements and land aircraft. "
	       "In a closed network, a suspended operator loses read access "
	       "once its aircraft have landed. A suspended port keeps read "
	       "access, and gets a rule that refuses all bookings; adding this "
	       "rule needs an evaluator. From protocol version 3 on, a key of "
	       "the authority can be suspended; its approvals then no longer "
	       "count. The authority must sign this.",
	.examples = "  perch-wallet set-party --party b1c4... --set suspended "
		    "\\\n      --config authority.conf",
	.settings = own,
	.granted = N_("the party is updated"),
	.write_tx = write_tx,
};
