/* contract/ops/upgrade.c -- `upgrade`: plan a later protocol version.
 *
 * The ledger follows the new version from a given height on. Each voter must
 * have reported that its release supports that version (`signal_version`).
 */
#include <string.h>

#include "contract/governance/protocol.h"
#include "contract/state/former.h"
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

enum refusal op_upgrade_apply(
	struct op_context *context, const struct op_upgrade *op)
{
	struct state *state = context->state;
	struct protocol protocol = state->protocol;

	if (op->version != 0) {
		const struct contract_node *node =
			protocol_unready(state, op->version);

		if (op->version <= protocol.version)
			return REFUSAL_PROTOCOL_VERSION;
		if (node != NULL) {
			write_unready(context, node);
			return REFUSAL_PROTOCOL_VERSION;
		}
		if (op->height <= context->height)
			return REFUSAL_PAST;
	}

	if (protocol.next != 0)
		FORMER(context, op_upgrade, protocol.next, protocol.height);
	protocol.next = (uint8_t)op->version;
	protocol.height = op->version == 0 ? 0 : op->height;
	protocol_set(state, protocol);
	return REFUSAL_GRANTED;
}
