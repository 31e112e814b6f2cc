/* contract/policy/enforce.c -- refuses an operation by a port's rules, and
 * writes the reason and the next free slots to its receipt.
 */
#include "contract/policy/enforce.h"

#include "contract/policy/check.h"
#include "contract/policy/fields.h"
#include "contract/policy/slots.h"

/* Return the first field of a clause that has no value, or else "result". */
static const char *unknown_field(
	const struct policy_check *check, const struct port_clause *clause)
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if ((clause->expression.fields >> i & 1) != 0 &&
			check->values[i] == NO_VALUE)
			return field_kinds[i].name;
	}
	return clause->is_hours && check->lacks_holidays
		       ? field_kinds[FIELD_HOLIDAY].name
		       : "result";
}

static enum refusal refuse(struct op_context *context,
	const struct policy_check *check, struct policy_verdict verdict,
	bool is_price)
{
	const struct booking_request *asked = &check->request;
	const struct port_clause *clause = verdict.clause;
	struct detail_port_rule detail = {
		.port = name_view(&check->port->name),
		.rule = name_view(&clause->name),
		.is_price = is_price,
		.text = view_of(clause->text, clause->text_size),
		.text_ja = view_of(clause->text_ja, clause->text_ja_size),
		.unknown = view_text(verdict.value == NO_VALUE
					     ? unknown_field(check, clause)
					     : ""),
	};

	/* Nobody waits for a free slot, so all rules decide about it. */
	struct booking_request anew = *asked;
	anew.skipped = 0;
	/* Displaced reservations come back after the refusal, so the slots that
	 * are free now may not stay so. */
	if (asked->part.until == 0 && !is_price && context->displaced == 0)
		detail.free_count =
			slots_find(context->state, &anew, false, detail.free);

	_Static_assert(DETAIL_PORT_RULE_BYTES_MAX <= sizeof(context->details),
		"the details fit");
	context->details_size = detail_port_rule_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	return REFUSAL_PORT_RULE;
}

static enum refusal apply(struct op_context *context,
	const struct booking_request *request, bool is_price)
{
	struct policy_check check;
	struct price_sum sum;

	if (!context->state->ports[request->window.port].has_policy)
		return REFUSAL_GRANTED;

	policy_check_begin(&check, context->state, request);
	struct policy_verdict verdict =
		is_price ? (struct policy_verdict){policy_check_price(
							   &check, &sum),
				   NO_VALUE}
			 : policy_check_refusal(&check);

	context->state->rules_work += check.work;
	if (verdict.clause != NULL)
		return refuse(context, &check, verdict, is_price);
	return REFUSAL_GRANTED;
}

enum refusal policy_enforce(
	struct op_context *context, const struct booking_request *request)
{
	return apply(context, request, false);
}

enum refusal policy_check_prices(
	struct op_context *context, const struct booking_request *request)
{
	return apply(context, request, true);
}
