/* contract/policy/rights.c -- the settings on which the hours, rules and prices
 * of a port depend: its local time, location and holidays.
 *
 * A port could escape a curfew of the authority with another clock, or another
 * place under the sun. So the authority signs these before it relies on them,
 * and the port cannot change them while it does.
 */
#include "contract/policy/rights.h"

#include <string.h>

#include "contract/policy/calendar.h"
#include "contract/state/port.h"
#include "gen/table.h"

enum refusal policy_find_port(
	const struct op_context *context, struct view name, uint32_t *port)
{
	struct window where = {.pad = 0};

	if (!port_find(context->state, name, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	*port = where.port;
	return window_check_signer(context, &where);
}

bool authority_reads(
	const struct state *state, const struct port *port, uint32_t fields)
{
	for (unsigned use = 0; use < CLAUSE_LISTS && port->has_policy; use++) {
		for (size_t i = 0; i < port->policy->lists[use].count; i++) {
			const struct port_clause *clause =
				policy_clause(port->policy, use, i);

			if (clause->by_authority &&
				state->time < clause->time.until &&
				(fields == 0 || (clause->reads & fields) != 0))
				return true;
		}
	}
	return false;
}

struct view former_local_time(uint8_t room[FORMER_BYTES_MAX], struct view port,
	const struct local_time *local)
{
	struct op_set_local_time op = {
		port, local->offset, .changes_count = local->count};

	memcpy(op.changes, local->changes, sizeof(op.changes));
	return view_of(
		room, op_set_local_time_encode(room, FORMER_BYTES_MAX, &op));
}

/* Refuse with the operation by which the authority signs the port's setting. */
static enum refusal refuse_setting(
	struct op_context *context, const struct port *port, bool is_location)
{
	struct view name = name_view(&port->name);
	struct op_set_location place = {name, port->latitude, port->longitude};
	uint8_t body[FORMER_BYTES_MAX];

	if (is_location)
		former_write_as(context, OP_SET_LOCATION,
			view_of(body, op_set_location_encode(
					      body, sizeof(body), &place)));
	else
		former_write_as(context, OP_SET_LOCAL_TIME,
			former_local_time(body, name, &port->policy->local));
	return REFUSAL_PORT_SETTING;
}

enum refusal policy_check_settings(struct op_context *context,
	const struct port *port, const struct port_clause *clause,
	time_ms start)
{
	const struct policy *policy = port->policy;
	struct local_date date = local_date_at(&policy->local, start);
	bool reads_sun = (clause->reads & FIELD_BIT(DAYLIGHT)) != 0;
	bool reads_clock = (clause->reads & FIELDS_LOCAL) != 0;

	if (reads_sun && !port->is_located)
		return REFUSAL_NO_LOCATION;
	if ((clause->reads & FIELD_BIT(HOLIDAY)) != 0 &&
		policy_holiday(policy, clause->by_authority, &date) == NO_VALUE)
		return REFUSAL_NO_HOLIDAYS;

	if (clause->by_authority && reads_sun && policy->own_location)
		return refuse_setting(context, port, true);
	if (clause->by_authority && reads_clock && policy->own_time)
		return refuse_setting(context, port, false);
	return REFUSAL_GRANTED;
}
