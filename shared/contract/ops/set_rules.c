/* contract/ops/set_rules.c -- `set_rules`: plan a later version of the rules.
 *
 * The ledger follows the new version from a given height on. Each voter must
 * have reported that its release supports that version (`know_rules`).
 */
#include "contract/policy/former.h"
#include "contract/governance/rules.h"
#include "contract/booking/window.h"

#include <string.h>

#include "gen/operations.h"

/* Write the name of a node that does not support the version to the receipt. */
static void write_unready(
	struct op_context *context, const struct contract_node *node)
{
	struct detail_unready detail = {.node = name_view(&node->name)};

	context->details_size = detail_unready_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
}

enum refusal op_set_rules_apply(
	struct op_context *context, const struct op_set_rules *op)
{
	struct state *state = context->state;
	struct rules rules = state->rules;

	if (op->version != 0) {
		const struct contract_node *node =
			rules_unready(state, op->version);

		if (op->version <= rules.version)
			return REFUSAL_RULES;
		if (node != NULL) {
			write_unready(context, node);
			return REFUSAL_RULES;
		}
		if (op->height <= context->height)
			return REFUSAL_PAST;
	}

	if (rules.next != 0)
		FORMER(context, op_set_rules, rules.next, rules.height);
	rules.next = (uint8_t)op->version;
	rules.height = op->version == 0 ? 0 : op->height;
	rules_set(state, rules);
	return REFUSAL_GRANTED;
}
