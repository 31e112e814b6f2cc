/* tests/model/random_policy.h -- writes likely operations about the rules,
 * prices, local time and weather of a port, for random_op.h.
 */
#ifndef PERCH_TESTS_MODEL_RANDOM_POLICY_H
#define PERCH_TESTS_MODEL_RANDOM_POLICY_H

#include "random_op.h"

enum { RANDOM_RULE_BYTES = 160 };

/* Write the expression of a rule for a port; `port` is its position in order of
 * name. Most rules refuse a small part of the next requests. Some are wrong. */
struct view random_rule(const struct op_source *source, size_t port,
	char out[RANDOM_RULE_BYTES]);
/* Write the body of an operation. Return its size, or 0 if this kind is not
 * about the policy of a port. */
size_t random_policy_op(const struct op_source *source, uint64_t kind,
	size_t port, uint8_t out[OP_BODY_BYTES_MAX]);

#endif
