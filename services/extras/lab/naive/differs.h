/* lab/naive/differs.h -- notes the first difference between the ledger and the
 * naive contract.
 */
#ifndef PERCH_LAB_NAIVE_DIFFERS_H
#define PERCH_LAB_NAIVE_DIFFERS_H

#include "naive.h"

/* Compare a value with the ledger's. Return true if they differ, and write both
 * to `why`. */
bool naive_differs(
	struct naive *naive, const char *what, uint64_t own, uint64_t ledger);

#endif
