/* contract/ops/set_port.c -- `set_port`: change a port's times, pads and
 * groups.
 *
 * Reservations stay as they are. So a change is refused if it would make two of
 * them overlap. A pad keeps its index and is never removed, because records
 * of the past name it.
 */
#include <string.h>

#include "contract/booking/tolerance.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/state/freed.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/port.h"
#include "contract/state/port_pool.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

enum { UNCHANGED_BITS = 53 };
#define UNCHANGED ((UINT64_C(1) << UNCHANGED_BITS) - 1)

/* Set one of the port's times, unless the new value is UNCHANGED. False: it is
 * longer than HORIZON_MS. */
static bool set_time(time_ms *time, uint64_t value)
{
	if (value == UNCHANGED)
		return true;
	*time = (time_ms)value;
	return value <= (uint64_t)HORIZON_MS;
}

static bool set_times(struct port *port, const struct op_set_port *op)
{
	return set_time(&port->lead, op->lead) &&
	       set_time(&port->before, op->before) &&
	       set_time(&port->after, op->after) &&
	       set_time(&port->duration, op->duration) &&
	       op->duration >= WINDOW_MS_MIN &&
	       set_time(&port->hold, op->hold) &&
	       set_time(&port->no_show, op->no_show);
}

/* Find or add a pad. Returns its index; PADS_MAX: there is no room. */
static size_t find_or_add_pad(
	struct state *state, struct port *port, struct view name)
{
	size_t at = 0;

	while (at < port->pad_count &&
		!view_equal(name_view(&port->pads[at].name), name))
		at++;
	if (at == port->pad_count && at < PADS_MAX) {
		port_make_room(state, port, at + 1);
		name_set(&port->pads[at].name, name);
		port->pads[at].open = true;
		port->pad_count++;
	}
	return at;
}

/* Number the pad groups in the order of their first pads, as a snapshot
 * does. */
static void set_groups(struct port *port, const struct name names[PADS_MAX])
{
	port->group_count = 0;
	for (size_t i = 0; i < port->pad_count; i++) {
		uint8_t group = 0;

		while (group < port->group_count &&
			!view_equal(name_view(&port->groups[group].name),
				name_view(&names[i])))
			group++;
		if (group == port->group_count)
			port->groups[port->group_count++].name = names[i];
		if (port->groups[group].count == 0) /* the group may be new */
			port->groups[group].cleared = TABLE_NONE;
		port->pads[i].group = group;
	}
}

static enum refusal set_pads(
	struct state *state, struct port *port, const struct op_set_port *op)
{
	struct name names[PADS_MAX] = {0};

	for (size_t i = 0; i < port->pad_count; i++)
		names[i] = port->groups[port->pads[i].group].name;
	for (size_t i = 0; i < op->pads_count; i++) {
		if (!is_name(op->pads[i].name) || !is_name(op->pads[i].group))
			return REFUSAL_MALFORMED;
		size_t known = port->pad_count;
		size_t at = find_or_add_pad(state, port, op->pads[i].name);
		if (at == PADS_MAX)
			return REFUSAL_FULL;
		if (op->pads[i].group.size > 0)
			name_set(&names[at], op->pads[i].group);
		else if (at == known)
			names[at] = port->pads[at].name;
	}
	set_groups(port, names);
	return REFUSAL_GRANTED;
}

static void write_conflict(struct op_context *context, uint32_t index)
{
	const struct reservation *self = reservation_at(context->state, index);
	struct window window = window_of(self);
	struct booking_request request =
		booking_request_of(context->state, index, &window);
	window_write_conflicts(context, &request, true, &index, 1);
}

/* True if the pads of a port have the groups of its former pads. */
static bool keeps_groups(const struct port *port, const struct port *former)
{
	for (size_t i = 0; i < former->pad_count; i++) {
		if (port->pads[i].group != former->pads[i].group)
			return false;
	}
	return true;
}

/* Check that the reservations fit into the changed port. A busy port has many,
 * so they are searched only for changed groups or longer buffers. */
static enum refusal fit_reservations(
	struct op_context *context, uint32_t index, const struct port *former)
{
	struct state *state = context->state;
	const struct port *port = &state->ports[index];

	if (!keeps_groups(port, former)) {
		if (locks_clash(state, port))
			return REFUSAL_PAD_BUSY;
		RETURN_IF_REFUSED(reservation_regroup(state, index));
	} else if (port->before + port->after <=
		   former->before + former->after) {
		return REFUSAL_GRANTED;
	}

	uint32_t conflict = reservation_find_overlap(state, index);
	if (conflict == TABLE_NONE)
		return REFUSAL_GRANTED;
	write_conflict(context, conflict);
	return REFUSAL_SLOT_TAKEN;
}

enum refusal op_set_port_apply(
	struct op_context *context, const struct op_set_port *op)
{
	struct state *state = context->state;
	uint32_t index;

	if (!port_find(state, op->port, &index))
		return REFUSAL_UNKNOWN_PAD;
	if (state->effort > 0) /* one set_port per block: it can be slow */
		return REFUSAL_FULL;
	set_u32(state, &state->effort, EFFORT_MAX);

	struct port *port = &state->ports[index];
	struct port former = *port;
	struct pad former_pads[PADS_MAX];
	former.pads = memcpy(
		former_pads, port->pads, port->pad_count * sizeof(*port->pads));

	port_touch(state, port);
	if (!set_times(port, op))
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(set_pads(state, port, op));
	RETURN_IF_REFUSED(fit_reservations(context, index, &former));
	if (port->no_show != former.no_show &&
		!tolerance_change(state, index, former.no_show))
		return REFUSAL_FULL;

	for (uint8_t i = 0; i < port->pad_count; i++)
		waiting_note_pad(state, index, i);
	mark_port(state, index);
	return REFUSAL_GRANTED;
}
