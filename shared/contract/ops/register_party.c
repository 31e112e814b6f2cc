/* contract/ops/register_party.c -- `register_party`: add a party to the ledger.
 *
 * The party is an operator, a controller, an observer, or a further key of the
 * authority. Its role never changes.
 */
#include "contract/booking/window.h"
#include "contract/rule_changes.h"
#include "contract/state/fill.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/read.h"
#include "contract/state/room.h"
#include "gen/operations.h"

static bool is_role(const struct state *state, uint64_t role)
{
	if (role == ROLE_OPERATOR || role == ROLE_CONTROLLER ||
		role == ROLE_OBSERVER)
		return true;
	if (!rule_active(state, RULE_SEATS))
		return false;
	return role == ROLE_AUTHORITY;
}

static bool name_is_taken(const struct state *state, struct view name)
{
	if (!rule_active(state, RULE_UNIQUE_NAMES))
		return false;

	struct name wanted = name_in_small_letters(name);
	work_add(state, WORK_VISIT * (size_t)state->parties.count);
	for (uint32_t i = 0; i < state->parties.count; i++) {
		const struct name *at = &state_party_at(state, i)->name;

		if (at->size != wanted.size)
			continue;
		struct name taken = name_in_small_letters(name_view(at));
		if (view_equal(name_view(&taken), name_view(&wanted)))
			return true;
	}
	return false;
}

enum refusal op_register_party_apply(
	struct op_context *context, const struct op_register_party *op)
{
	struct state *state = context->state;

	if (!is_role(state, op->role) || !is_name(op->name) ||
		!key_is_valid(&op->party))
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(key_check_unused(state, &op->party));
	if (name_is_taken(state, op->name))
		return REFUSAL_NAME_TAKEN;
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
