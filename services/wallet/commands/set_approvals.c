/* wallet/commands/set_approvals.c -- `set-approvals`: set how many keys of the
 * authority must sign a change like set-node.
 */
#include "wallet/policy.h"

static const struct setting own[] = {
	{"keys", "N", "number of keys that must sign, 1 to 8", NULL, true},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	approvals_write(wallet, tx, "keys");
	return EXIT_GRANTED;
}

const struct command command_set_approvals = {
	.name = "set-approvals",
	.group = GROUP_AUTHORITY,
	.summary = "set how many authority keys must approve a change",
	.doc = "Set how many keys of the authority must sign each of its "
	       "operations, including close-pad, cancel and register-aircraft. "
	       "With two or more, a single stolen key cannot change anything. "
	       "The first key runs the command, which is refused with the code "
	       "approvals. `perch-wallet proposals` then lists the proposal, "
	       "and the other keys must approve it within a day, with "
	       "`perch-wallet approve` or the same command. A key can withdraw "
	       "its approval until then. A port's controller still closes its "
	       "pads alone.",
	.examples = "  perch-wallet set-approvals --keys 2 --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("the number of required approvals is set"),
	.write_tx = write_tx,
};
