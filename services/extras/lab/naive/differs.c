/* lab/naive/differs.c -- notes the first difference between the ledger and the
 * naive contract.
 */
#include "differs.h"

#include <stdio.h>

bool naive_differs(
	struct naive *naive, const char *what, uint64_t own, uint64_t ledger)
{
	if (own != ledger)
		snprintf(naive->why, sizeof(naive->why),
			"%s: the naive contract says %llu, the ledger %llu",
			what, (unsigned long long)own,
			(unsigned long long)ledger);
	return own != ledger;
}
