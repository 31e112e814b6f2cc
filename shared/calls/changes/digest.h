/* calls/changes/digest.h -- the facts of a certified block that the stream of
 * changes needs.
 */
#ifndef PERCH_CALLS_CHANGES_DIGEST_H
#define PERCH_CALLS_CHANGES_DIGEST_H

#include <perch/block.h>

/* A granted operation. */
struct digest_op {
	enum digest_kind : uint8_t {
		DIGEST_BOOKING,
		DIGEST_REQUEST,
		DIGEST_CLEARANCE,
		DIGEST_DEVICE,  /* `party` has added the device `key` */
		DIGEST_NEW_KEY, /* `key` has replaced `party` */
	} kind;
	struct perch_key party; /* the signer, except for a new key */
	struct perch_key key;
	struct perch_id id;            /* the reservation */
	char port[PERCH_NAME_MAX + 1]; /* its port; an old request names none */
	bool is_waitlisted;            /* a booking without a slot */
	/* An old request has its own nonce, and its receipt has no version. */
	bool has_nonce;
	uint64_t nonce;
	unsigned version;
};

struct digest {
	uint64_t height;
	int64_t time;
	struct perch_hash hash, parent;
	/* The kinds of all operations, also refused ones, by perch_op_newest.
	 */
	bool has_kind[UINT8_MAX + 1];
	size_t count;
	struct digest_op *ops;
};

void digest_read(struct digest *out, const struct perch_block *block);
void digest_free(struct digest *self);

#endif
