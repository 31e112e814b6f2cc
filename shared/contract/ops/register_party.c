/* contract/ops/register_party.c -- `register_party`: add a party to the ledger.
 *
 * The party is an operator, a controller or an observer. Its role never
 * changes.
 *
 * Needs: a new key (`exists`).
 */
#include "contract/booking/window.h"
#include "contract/state/fill.h"
#include "contract/state/name.h"
#include "contract/state/read.h"
#include "contract/state/room.h"
#include "gen/operations.h"

static bool is_role(uint64_t role)
{
	return role == ROLE_OPERATOR || role == ROLE_CONTROLLER ||
	       role == ROLE_OBSERVER;
}

enum refusal op_register_party_apply(
	struct op_context *context, const struct op_register_party *op)
{
	struct state *state = context->state;

	if (!is_role(op->role) || !is_name(op->name) ||
		!key_is_valid(&op->party))
		return REFUSAL_MALFORMED;
	if (key_is_used(state, &op->party))
		return REFUSAL_EXISTS;
	if (!room_for_party(state, op->role))
		return REFUSAL_LIMIT;
	struct record_party record = {
		.key = op->party,
		.name = op->name,
		.role = op->role,
		.quota = op->role == ROLE_OPERATOR ? op->quota : 0,
		.up = 1,
	};
	if (!effort_spend(state) || state_add_party(state, &record) != ERR_OK)
		return REFUSAL_FULL;
	return REFUSAL_GRANTED;
}
