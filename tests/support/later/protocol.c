/* tests/support/later/protocol.c -- a later protocol version, for tests only.
 *
 * A program that is linked with this file acts like a later release. Its
 * version changes one operation and adds one: a window of `reserve` lasts 12
 * hours at most, and the authority can send OP_LATER, which does nothing.
 */
#include "protocol.h"

#include "contract/contract.h"
#include "gen/contract.h"
#include "gen/table.h"

const struct op_kind *__real_op_find(uint64_t number);
const struct op_kind *__wrap_op_find(uint64_t number);
enum refusal __real_op_apply(struct op_context *context, const struct op *op);
enum refusal __wrap_op_apply(struct op_context *context, const struct op *op);
uint8_t __wrap_protocol_supported(void);

uint8_t __wrap_protocol_supported(void)
{
	return PROTOCOL_LATER;
}

const struct op_kind *__wrap_op_find(uint64_t number)
{
	static const struct op_kind later = {
		.name = "later",
		.since = PROTOCOL_LATER,
		.until = UINT8_MAX,
		.roles = 1u << ROLE_AUTHORITY,
	};

	return number == OP_LATER ? &later : __real_op_find(number);
}

static bool is_too_long(const struct op *op)
{
	struct op_reserve reserve;

	return op->kind == OP_RESERVE &&
	       op_reserve_decode(&reserve, op->body) == ERR_OK &&
	       reserve.end > reserve.start + LATER_WINDOW_MS_MAX;
}

enum refusal __wrap_op_apply(struct op_context *context, const struct op *op)
{
	if (op->kind == OP_LATER)
		return REFUSAL_GRANTED;
	if (state_protocol(context->state).version >= PROTOCOL_LATER &&
		is_too_long(op))
		return REFUSAL_BAD_WINDOW;
	return __real_op_apply(context, op);
}
