/* lab/naive/ops.h -- the operations of the naive contract (naive.h). */
#ifndef PERCH_LAB_NAIVE_OPS_H
#define PERCH_LAB_NAIVE_OPS_H

#include "naive.h"

struct naive_context {
	const struct tx *tx;
	uint16_t tx_index;
	size_t index;                /* index of the operation */
	struct view body;            /* the encoded operation */
	struct record_party *signer; /* also if one of its devices signs */
};

enum {
	BY_OPERATOR = 1 << ROLE_OPERATOR,
	BY_CONTROLLER = 1 << ROLE_CONTROLLER,
	BY_AUTHORITY = 1 << ROLE_AUTHORITY,
	BY_NODE = 1 << ROLE_NODE,
};

enum {
	FROM_MANAGE = 1 << DEVICE_MANAGE,
	FROM_BOOK = 1 << DEVICE_BOOK,
	FROM_FLY = 1 << DEVICE_FLY,
	FROM_CONTROL = 1 << DEVICE_CONTROL | 1 << DEVICE_WIRED,
};

/* An operation repeats the annotations of its schema by hand, so that the
 * comparison also checks the generated table. */
struct naive_op {
	/* Execute the operation, whose signer has a permitted role. A refused
	 * operation changes nothing. */
	enum refusal (*apply)(
		struct naive *naive, const struct naive_context *context);
	unsigned roles;      /* roles that may sign the operation */
	unsigned devices;    /* the same for a party's devices */
	bool when_suspended; /* a suspended party may sign this operation */
	uint8_t since;       /* its first protocol version; 0: the first */
	uint8_t until;       /* its last protocol version; 0: none */
};

/* For each operation of the schemas, a file of this folder defines
 * naive_op_NAME. The linker names a missing definition. */
#define X(number, name) extern const struct naive_op naive_op_##name;
#include "gen/operations.def"
#undef X

#endif
