/* wallet/approvals.c -- read the options about proposals and approvals. */
#include "policy.h"

#include "base/check.h"

void approvals_write(
	struct wallet *wallet, struct perch_tx *tx, const char *option)
{
	if (options_text(&wallet->options, option) == NULL)
		return;

	unsigned needed =
		(unsigned)options_number(&wallet->options, option, 1, 8);
	CHECK(perch_tx_set_approvals(tx, needed) == PERCH_OK);
}

struct perch_hash proposal_named(const struct wallet *wallet)
{
	struct perch_hash hash;

	if (perch_unhex(&hash, sizeof(hash), wallet->options.args[0]) !=
		PERCH_OK)
		wallet_refuse(wallet, "HASH",
			"give the 64 hex digits that `perch-wallet proposals` "
			"shows");
	return hash;
}
