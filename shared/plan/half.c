/* plan/half.c -- questions about the halves of flights, or about one port. */
#include "plan/internal.h"

struct plan_window half_window(const struct half *half, struct pad_time time)
{
	struct plan_window window = {.start = time.start,
		.end = time.end,
		.movement = half->movement};

	SET_TEXT(window.aircraft, half->aircraft);
	SET_TEXT(window.port, half->port->record.name);
	if (half->row != NULL) {
		window.id = half->row->record.id;
		SET_TEXT(window.pad, half->row->record.pad);
	}
	if (time.pad != NO_PAD)
		SET_TEXT(window.pad, half->port->record.pads[time.pad].name);
	return window;
}

struct half *half_first(struct half *half)
{
	return half->pair != NULL && half->movement == PERCH_ARRIVAL
		       ? half->pair
		       : half;
}

/* A contingent take-off only keeps its pad: the aircraft has left. */
bool half_is_live(const struct half *half)
{
	unsigned state =
		half->row == NULL ? PERCH_CONFIRMED : half->row->record.state;

	return state < PERCH_CONTINGENT ||
	       (state == PERCH_CONTINGENT &&
		       !stop_is_vacated(&half->row->record) &&
		       (half_is_on_pad(half) ||
			       half->movement == PERCH_ARRIVAL));
}

struct half *half_live_pair(const struct half *half)
{
	return half->pair != NULL && half_is_live(half) &&
			       half_is_live(half->pair)
		       ? half->pair
		       : NULL;
}

bool half_is_planned(const struct half *half)
{
	return half->row == NULL ||
	       (half->row->record.state <= PERCH_CONFIRMED &&
		       (half->row->record.flags &
			       (PERCH_AIRBORNE | PERCH_UNREPORTED)) == 0);
}

bool half_can_change(const struct half *half)
{
	return half_is_planned(half) &&
	       (half->pair == NULL || half_is_planned(half->pair));
}

bool half_is_dropped(const struct half *half)
{
	const struct half *pair = half->pair != NULL ? half->pair : half;

	return half->row->record.state >= PERCH_CANCELLED &&
	       !half->row->has_moved &&
	       pair->row->record.state >= PERCH_CANCELLED;
}

bool half_is_on_pad(const struct half *half)
{
	return half->row != NULL &&
	       half->row->record.state < PERCH_WAITLISTED &&
	       stop_is_on_pad(&half->row->record);
}

bool half_changes_aircraft(const struct half *half)
{
	return half->row != NULL &&
	       half->aircraft != half->row->record.aircraft &&
	       strcmp(half->aircraft, half->row->record.aircraft) != 0;
}

bool half_can_change_pad(const struct half *half, time_ms now)
{
	return half_is_planned(half) &&
	       (half->row == NULL ||
		       half->want.start >
			       now + half->port->record.lead + PLAN_SIGNING_MS);
}

bool half_has_fixed_pad(const struct half *half, const struct plan_draft *draft)
{
	return half->has_fixed_pad ||
	       (half->row != NULL &&
		       !(draft->request->changes_pads &&
			       half_can_change_pad(half, draft->now)));
}

bool half_rests_off_pad(const struct half *landing, const struct half *take_off,
	const struct plan_request *request)
{
	return !request->holds_nights && !half_is_on_pad(landing) &&
	       port_is_night(take_off->port, landing->want.start,
		       take_off->want.start);
}

/* A diverted landing has used its alternate. */
bool half_lacks_alternate(
	const struct half *landing, const struct plan_wish *wish)
{
	const struct perch_reservation *record = &landing->row->record;
	bool is_diverted = landing->row->planned_port != NULL &&
			   landing->row->planned_port != landing->port;

	return wish->alternate_port[0] != '\0' && !is_diverted &&
	       (strcmp(wish->alternate_port, record->alternate_port) != 0 ||
		       (wish->alternate_pad[0] != '\0' &&
			       strcmp(wish->alternate_pad,
				       record->alternate_pad) != 0));
}

enum stop_limit half_limit(const struct half *landing, time_ms end, time_ms now)
{
	struct perch_reservation record = {.state = PERCH_CONFIRMED};

	if (landing->row != NULL)
		record = landing->row->record;
	record.start = landing->want.start;
	return stop_limit_of(&record, end, now);
}

/* A landing that is still to come keeps a window as long as the take-off's. */
time_ms half_first_end(
	const struct half *half, time_ms take_off_ms, time_ms now)
{
	const struct pad_time *time = &half->want;

	if (half->row == NULL || half->has_fixed_end || !half_is_landing(half))
		return time->end;

	unsigned state = half->row->record.state;
	if (state == PERCH_OCCUPIED &&
		time->start < now + half->port->record.lead)
		return earlier_of(time->end,
			latest_of(now + 1, time->start + WINDOW_MS_MIN));
	/* The clearance of a take-off relies on the whole landing. */
	if (state > PERCH_CONFIRMED ||
		(!half_is_planned(half) && half_live_pair(half) != NULL))
		return time->end;
	return earlier_of(
		time->end, latest_of(now + 1, time->start + take_off_ms));
}

/* ---- lists ---- */

void halves_add(struct halves *list, struct half *half)
{
	*APPEND(list->items, list->count) = half;
}

void halves_sort(
	struct halves *list, int (*compare)(const void *, const void *))
{
	if (list->count > 1)
		qsort(list->items, list->count, sizeof(*list->items), compare);
}

int halves_by_start(const void *a, const void *b)
{
	const struct half *one = *(struct half *const *)a,
			  *other = *(struct half *const *)b;
	int by_aircraft = strcmp(one->aircraft, other->aircraft);

	if (one->want.start != other->want.start)
		return one->want.start < other->want.start ? -1 : 1;
	if (by_aircraft != 0)
		return by_aircraft;
	if (one->row != NULL && other->row != NULL)
		return memcmp(
			&one->row->record.id, &other->row->record.id, ID_SIZE);
	return (one > other) - (one < other);
}

/* ---- ports ---- */

time_ms port_buffers(const struct known_port *port)
{
	return port->record.before + port->record.after;
}

static time_ms local_of(const struct known_port *port, time_ms at)
{
	return at + local_offset_minutes(&port->clock, at) * LOCAL_MINUTE_MS;
}

time_ms port_time_of_day(const struct known_port *port, time_ms at)
{
	return local_of(port, at) % LOCAL_DAY_MS;
}

time_ms port_date(const struct known_port *port, time_ms at)
{
	return local_of(port, at) - port_time_of_day(port, at);
}

bool port_is_night(const struct known_port *port, time_ms lands, time_ms leaves)
{
	return stop_is_night(&port->clock, lands, leaves);
}
