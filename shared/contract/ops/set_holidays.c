/* contract/ops/set_holidays.c -- `set_holidays`: add dates to the holidays of a
 * port, or remove some.
 *
 * The port and the authority each have a list of their own. So neither erases
 * a date of the other, and no rule of the authority reads a date of the port.
 */
#include "contract/policy/clauses.h"
#include "contract/policy/rights.h"
#include "contract/state/freed.h"
#include "contract/state/party.h"
#include "gen/operations.h"

/* Apply the operation to a list in this year. False: a date is wrong, or the
 * list has no room for it. */
static bool change(
	struct holidays *list, const struct op_set_holidays *op, int64_t year)
{
	for (size_t i = 0; i < op->removed_count; i++) {
		if (!holidays_remove(list, (uint32_t)op->removed[i]))
			return false;
	}

	/* Keep last year's dates. On 1 January, opening hours that pass
	 * midnight still ask whether 31 December was a holiday. */
	holidays_drop_before(list, year - 1);
	for (size_t i = 0; i < op->added_count; i++) {
		int64_t its_year = (int64_t)op->added[i] / 10000;

		if (!holiday_date_exists(op->added[i]) ||
			its_year > year + HOLIDAY_YEARS_AHEAD ||
			(its_year >= year - 1 &&
				!holidays_add(list, (uint32_t)op->added[i])))
			return false;
	}
	return true;
}

enum refusal op_set_holidays_apply(
	struct op_context *context, const struct op_set_holidays *op)
{
	static const struct local_time utc;
	struct state *state = context->state;
	uint32_t port;

	RETURN_IF_REFUSED(policy_find_port(context, op->port, &port));

	struct holidays *list = policy_edit_holidays(
		state, policy_edit(state, port), is_by_authority(context));

	waiting_note_port(state, port);
	if (!change(list, op, local_date_at(&utc, context->now).year))
		return REFUSAL_HOLIDAY_DATE;
	return REFUSAL_GRANTED;
}
