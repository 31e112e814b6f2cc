/* pilot/nonce.c -- see nonce.h. */
#include "nonce.h"

#include "base/check.h"
#include "contract/refusal.h"

void nonce_write_abort(struct perch_tx *tx, const struct perch_id *take_off,
	uint64_t sent_nonce, int64_t now)
{
	uint64_t least = (uint64_t)now;
	enum perch_err err = perch_tx_abort_take_off(
		tx, take_off, sent_nonce > least ? sent_nonce : least);

	/* The request has failed on the same nonce, and was not sent. */
	if (err != PERCH_OK)
		err = perch_tx_abort_take_off(tx, take_off, least);
	CHECK(err == PERCH_OK);
}

bool nonce_learn(const struct perch_tx_status *status, uint64_t *nonce)
{
	if (status == NULL || status->op_count != 1 ||
		status->ops[0].code != REFUSAL_NONCE ||
		status->ops[0].details.size == 0)
		return false;
	*nonce = status->ops[0].nonce;
	return true;
}
