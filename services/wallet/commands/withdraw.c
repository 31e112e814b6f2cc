/* wallet/commands/withdraw.c -- `withdraw`: take back this key's approval of a
 * proposal.
 */
#include "wallet/policy.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_hash hash = proposal_named(wallet);

	return perch_tx_withdraw(tx, &hash) == PERCH_OK ? EXIT_GRANTED
							: EXIT_USAGE;
}

const struct command command_withdraw = {
	.name = "withdraw",
	.group = GROUP_AUTHORITY,
	.summary = "take back your approval of a proposed change",
	.doc = "Take back your key's approval of a change that waits for more "
	       "keys of the authority (see set-approvals), for example after a "
	       "typo. `perch-wallet proposals` shows the HASH of the proposal. "
	       "Your key alone is enough. The approvals of other keys stay; "
	       "the proposal is deleted when its last approval is withdrawn.",
	.words = "HASH",
	.examples = "  perch-wallet withdraw 7d1e... --config authority.conf",
	.granted = N_("your approval is withdrawn"),
	.write_tx = write_tx,
};
