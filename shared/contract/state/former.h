/* contract/state/former.h -- the receipt's record of a setting that was
 * replaced.
 *
 * For shared/contract only. A port's clock or a party's quota has one value, so
 * a new one ends the old one. The receipt then has the operation that would set
 * the old one again: its signer sees what was lost, and can bring it back.
 */
#ifndef PERCH_CONTRACT_STATE_FORMER_H
#define PERCH_CONTRACT_STATE_FORMER_H

#include "contract/contract.h"

enum { FORMER_BYTES_MAX = 256 }; /* bytes in former_op.body */

/* Write detail_former with an operation of any kind. */
void former_write_as(
	struct op_context *context, uint64_t kind, struct view body);
/* Write it with the present kind, unless `body` is that of the present
 * operation. */
void former_write(struct op_context *context, struct view body);

/* Call former_write with the members of a `struct rule`, the present
 * operation's type. */
#define FORMER(context, rule, ...)                                             \
	do {                                                                   \
		uint8_t former[FORMER_BYTES_MAX];                              \
		size_t former_size = rule##_encode(                            \
			former, sizeof(former), &(struct rule){__VA_ARGS__});  \
		former_write(context, view_of(former, former_size));           \
	} while (0)

#endif
