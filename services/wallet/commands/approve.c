/* wallet/commands/approve.c -- `approve`: sign the operations that another key
 * of the authority has proposed.
 *
 * The same command does not always give the same operations: `--until +3h`
 * depends on the present time. So this copies them, and verifies their hash.
 */
#include "wallet/closure.h"
#include "wallet/ledger/suspension.h"
#include "wallet/policy.h"

#include <string.h>

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_hash hash = proposal_named(wallet);
	struct perch_event event;
	uint64_t request;

	wallet_open(wallet, NEED_NODES | NEED_EVALUATOR | NEED_KEY);
	wallet_await_evaluator(wallet);
	int code = policy_await(wallet,
		perch_ask_proposals(wallet->client, &request), &request,
		&event);
	if (code != EXIT_GRANTED)
		return code;

	for (size_t i = 0; i < event.proposals->waiting_count; i++) {
		const struct perch_proposal *at = &event.proposals->waiting[i];

		if (memcmp(&at->hash, &hash, sizeof(hash)) == 0 &&
			proposal_copy(tx, at))
			return suspension_check_proposal(wallet, tx);
	}
	return wallet_print_not_found(wallet,
		"no pending proposal has this hash, or you must "
		"approve it by repeating the proposer's command; see "
		"`perch-wallet proposals`");
}

const struct command command_approve = {
	.name = "approve",
	.group = GROUP_AUTHORITY,
	.summary = "approve a change that another authority key has proposed",
	.doc = "Sign the operations that another key of the authority has "
	       "proposed (see set-approvals). `perch-wallet proposals` lists "
	       "the operations and the HASH of each proposal. The operations "
	       "take effect when enough keys have signed; until then, the "
	       "command is refused with the code approvals, and your approval "
	       "is recorded. You sign exactly the proposed times, even if the "
	       "proposer typed a relative time like +3h. To take your approval "
	       "back, use `withdraw`.",
	.words = "HASH",
	.examples = "  perch-wallet approve 7d1e... --config authority.conf",
	.granted = N_("enough keys have approved; the change is made"),
	.write_tx = write_tx,
	.submit = closure_submit,
};
