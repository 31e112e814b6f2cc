/* calls/tx_file.h -- signed transactions that outlast a call, as bytes or in
 * call->file.
 */
#ifndef PERCH_CALLS_TX_FILE_H
#define PERCH_CALLS_TX_FILE_H

#include "client/call.h"
#include "crypto/crypto.h"

struct signed_tx {
	const char *source; /* its name in errors */
	bool is_new; /* this call has signed it, so no other has sent it */
	struct perch_key wallet;
	struct hash hash;
	size_t size; /* 0: it is new, and perch_submit signs it */
	uint8_t bytes[PERCH_TX_BYTES_MAX];
};

/* Verify self->bytes, and decode them into `tx`. */
bool signed_tx_open(
	struct perch_call *call, struct signed_tx *self, struct perch_tx *tx);
/* The same for the bytes in call->file. */
bool tx_file_read(
	struct perch_call *call, struct signed_tx *out, struct perch_tx *tx);
/* Sign a transaction, and store it in call->file. If the file exists, it must
 * have the same operations; `tx` then gets its id and its validity. */
bool tx_file_store(
	struct perch_call *call, struct signed_tx *out, struct perch_tx *tx);
/* Fail because call->file has other operations than the caller asks for. */
bool tx_file_refuse(struct perch_call *call);

#endif
