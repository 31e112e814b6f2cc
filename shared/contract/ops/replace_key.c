/* contract/ops/replace_key.c -- `replace_key`: give a party a new key.
 *
 * This is for a key that was lost or stolen. Reservations refer to their party
 * by its index in the table, so they stay the same. Their records show the key,
 * so they are hashed again, in this block and the next ones (state/rekey.h).
 */
#include "contract/booking/rehash.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/fill.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "contract/state/read.h"
#include "contract/state/rekey.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

/* A step of hashing is slow, so it counts as this many of the
 * EFFORT_MAX expensive steps that a block may have. */
enum { EFFORT = 64 };

static void replace_controller(
	struct state *state, const struct op_replace_key *op)
{
	uint32_t index = table_find(&state->controllers, &op->party);

	if (index == TABLE_NONE)
		return;
	table_remove(&state->controllers, index);
	if (table_find(&state->controllers, &op->by) == TABLE_NONE)
		table_put(&state->controllers, &op->by);

	work_add(state, WORK_SCAN * (size_t)state->port_count);
	for (uint32_t i = 0; i < state->port_count; i++) {
		struct port *port = &state->ports[i];

		if (!key_equal(&port->controller, &op->party))
			continue;
		undo_charge(state, KEY_SIZE + UNDO_TRAILER);
		arena_touch(state->arena, &port->controller, KEY_SIZE);
		port->controller = op->by;
		mark_port(state, i);
	}
}

static size_t count_replaced(const struct state *state, uint32_t party)
{
	const struct party_key *key = NULL;
	size_t count = 0;

	while ((key = account_next_key(state, party, key)) != NULL)
		count += key->role == DEVICE_REPLACED;
	return count;
}

static void retire(struct state *state, uint32_t party, const struct key *key)
{
	if (!rule_active(state, RULE_KEYS_RETIRE))
		return;
	account_put_key(state, party,
		&(struct record_key){
			.key = *key,
			.role = DEVICE_REPLACED,
			.until = (uint64_t)state->time,
		});
}

enum refusal op_replace_key_apply(
	struct op_context *context, const struct op_replace_key *op)
{
	struct state *state = context->state;

	if (!key_is_valid(&op->by))
		return REFUSAL_MALFORMED;
	uint32_t party = table_find(&state->parties, &op->party);
	if (party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	RETURN_IF_REFUSED(key_check_unused(state, &op->by));
	if (count_replaced(state, party) == REPLACED_KEYS_MAX)
		return REFUSAL_FULL;
	if (state->effort + EFFORT > EFFORT_MAX)
		return REFUSAL_FULL;
	if (state_party_at(state, party)->role == ROLE_OPERATOR &&
		state->port_count > 0 && !rekey_add(state, &op->party, &op->by))
		return REFUSAL_FULL;

	set_u32(state, &state->effort, state->effort + EFFORT);
	state_replace_key(state, party, &op->by);
	retire(state, party, &op->party);
	replace_controller(state, op);
	locks_replace_key(state, &op->party, &op->by);
	rehash_step(state);
	return REFUSAL_GRANTED;
}
