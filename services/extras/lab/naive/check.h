/* lab/naive/check.h -- compares the ledger's receipts and states with those of
 * the naive contract.
 */
#ifndef PERCH_LAB_NAIVE_CHECK_H
#define PERCH_LAB_NAIVE_CHECK_H

#include "naive.h"

/* Compare the code of each operation. */
bool naive_codes_equal(struct naive *naive, const enum refusal *codes,
	const struct receipt *receipt);
/* Compare what the receipt of the last operation says about a reservation, a
 * taken window or the signer's quota. */
bool naive_details_equal(struct naive *naive, const struct record_party *signer,
	const struct op_receipt *receipt);

#endif
