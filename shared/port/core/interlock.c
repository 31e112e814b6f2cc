/* port/core/interlock.c -- see interlock.h.
 */
#include "interlock.h"

#include <string.h>

#include "base/check.h"

void interlock_start(
	struct interlock *interlock, const struct interlock_record *record)
{
	memset(interlock, 0, sizeof(*interlock));
	interlock->record = *record;
	for (size_t i = 0; i < record->count; i++) {
		struct interlock_order *order = &interlock->record.orders[i];

		order->counted_at = order->gone_around = 0;
		order->is_called_off = false;
		order->is_superseded = false;
	}
}

void interlock_add_pad(
	struct interlock *interlock, const char *name, const char *group)
{
	struct interlock_pad *pad = &interlock->pads[interlock->pad_count++];

	CHECK(interlock->pad_count <= PERCH_PADS_MAX);
	memcpy(pad->name, name, strlen(name) + 1);
	memcpy(pad->group, group, strlen(group) + 1);
}

void interlock_regroup(
	struct interlock *interlock, size_t pad, const char *group)
{
	CHECK(pad < interlock->pad_count);
	memcpy(interlock->pads[pad].group, group, strlen(group) + 1);
}

void interlock_prove_time(struct interlock *interlock, time_ms at_least)
{
	interlock->proved_time = at_least > 0 ? at_least : 1;
}

/* ---- end of a movement ---- */

static bool stands_there(const struct pad_state *state, const char *aircraft)
{
	return state->is == PAD_OCCUPIED &&
	       strcmp(state->aircraft, aircraft) == 0;
}

static bool is_ready(
	const struct movement *movement, const struct pad_state *state)
{
	return state->is != PAD_UNKNOWN &&
	       stands_there(state, movement->aircraft) != movement->is_arrival;
}

/* True if the measurement shows the aircraft where the movement ends. An
 * unidentified object may be a passer-by, with the aircraft still on its way.
 * But one that takes off under the aircraft's later order was that aircraft. */
static bool is_done(
	const struct interlock_order *order, const struct pad_state *state)
{
	if (!order->was_ready)
		return false;
	if (order->is_superseded &&
		driver_has_departed(state, order->movement.aircraft))
		return true;
	return order->movement.is_arrival
		       ? stands_there(state, order->movement.aircraft) &&
				 !state->is_unidentified
		       : driver_has_departed(state, order->movement.aircraft);
}

/* A device begins no movement after `until`, so INTERLOCK_SETTLE_MS later the
 * movement is over or will never happen, unless the aircraft can leave by
 * itself. An order to land ends earlier if the device has accepted an abort
 * after a go-around. */
static bool has_expired(const struct interlock *interlock,
	const struct interlock_order *order, const struct pad_state *state)
{
	const struct movement *movement = &order->movement;
	time_ms proved = interlock->proved_time;
	time_ms time = proved != 0 && proved < state->measured
			       ? proved
			       : state->measured;

	if (!movement->is_arrival && state->may_leave)
		return false;
	return state->is != PAD_UNKNOWN &&
	       (time >= movement->until + INTERLOCK_SETTLE_MS ||
		       (movement->is_arrival && order->is_called_off));
}

static void update_order(
	struct interlock_order *order, const struct pad_state *state)
{
	if (is_ready(&order->movement, state))
		order->was_ready = true;
	if (state->is == PAD_UNKNOWN)
		return;
	if (order->counted_at != 0 && order->broken_off != state->broken_off)
		order->gone_around = order->counted_at;
	order->counted_at = state->measured;
	order->broken_off = state->broken_off;
}

static void remove_order(struct interlock *interlock, size_t i)
{
	struct interlock_record *record = &interlock->record;

	record->orders[i] = record->orders[--record->count];
	memset(&record->orders[record->count], 0, sizeof(record->orders[0]));
}

enum interlock_end interlock_measured(
	struct interlock *interlock, size_t pad, const struct pad_state *state)
{
	struct interlock_record *record = &interlock->record;
	struct interlock_pad *p = &interlock->pads[pad];
	enum interlock_end end = INTERLOCK_GOES_ON;

	p->state = *state;
	for (size_t i = record->count; i-- > 0;) {
		struct interlock_order *order = &record->orders[i];

		if (strcmp(order->pad, p->name) != 0)
			continue;
		update_order(order, state);
		if (is_done(order, state))
			end = INTERLOCK_DONE;
		else if (!has_expired(interlock, order, state))
			continue;
		else if (end == INTERLOCK_GOES_ON)
			end = INTERLOCK_EXPIRED;
		remove_order(interlock, i);
	}
	return end;
}

/* An aircraft that has just gone around needs longer than INTERLOCK_FRESH_MS to
 * come back, so the abort ends its order. Any other aircraft is possibly on its
 * approach and ignores the abort, so its order stays. */
void interlock_aborted(struct interlock *interlock, size_t pad, time_ms now)
{
	struct interlock_record *record = &interlock->record;

	for (size_t i = 0; i < record->count; i++) {
		struct interlock_order *order = &record->orders[i];

		if (strcmp(order->pad, interlock->pads[pad].name) == 0 &&
			order->gone_around != 0 && now >= order->gone_around &&
			now - order->gone_around <= INTERLOCK_FRESH_MS)
			order->is_called_off = true;
	}
}

/* ---- permission to move ---- */

static const char *group_of(const struct interlock *interlock, const char *pad)
{
	for (size_t i = 0; i < interlock->pad_count; i++) {
		if (strcmp(interlock->pads[i].name, pad) == 0)
			return interlock->pads[i].group;
	}
	return NULL;
}

/* Return another aircraft that climbs or descends in the pad's group. */
static const char *find_overhead(
	const struct interlock *interlock, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < interlock->pad_count; i++) {
		const struct interlock_pad *other = &interlock->pads[i];
		const char *overhead = other->state.overhead;

		if (overhead[0] != '\0' && strcmp(overhead, aircraft) != 0 &&
			strcmp(other->group, interlock->pads[pad].group) == 0)
			return overhead;
	}
	return NULL;
}

/* An aircraft is not blocked by movements that were ordered for itself. An
 * order for a pad that the port no longer has blocks every pad group, because
 * the pad's group is unknown. */
const char *interlock_find_blocking(
	const struct interlock *interlock, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < interlock->record.count; i++) {
		const struct interlock_order *order =
			&interlock->record.orders[i];
		const char *group = group_of(interlock, order->pad);

		if (strcmp(order->movement.aircraft, aircraft) != 0 &&
			(group == NULL ||
				strcmp(group, interlock->pads[pad].group) == 0))
			return order->movement.aircraft;
	}
	return find_overhead(interlock, pad, aircraft);
}

bool interlock_has_order(
	const struct interlock *interlock, size_t pad, bool is_arrival)
{
	for (size_t i = 0; i < interlock->record.count; i++) {
		const struct interlock_order *order =
			&interlock->record.orders[i];

		if (order->movement.is_arrival == is_arrival &&
			strcmp(order->pad, interlock->pads[pad].name) == 0)
			return true;
	}
	return false;
}

size_t interlock_count_landings(
	const struct interlock *interlock, size_t pad, const char *aircraft)
{
	size_t count = 0;

	for (size_t i = 0; i < interlock->record.count; i++) {
		const struct interlock_order *order =
			&interlock->record.orders[i];
		const char *group = group_of(interlock, order->pad);

		count +=
			order->movement.is_arrival &&
			strcmp(order->movement.aircraft, aircraft) == 0 &&
			(group == NULL ||
				strcmp(group, interlock->pads[pad].group) != 0);
	}
	return count;
}

/* A landing needs a fresh measurement that shows no other aircraft on the
 * pad. */
static bool has_room(const struct pad_state *state,
	const struct movement *movement, time_ms now)
{
	return !movement->is_arrival ||
	       (now - state->measured <= INTERLOCK_FRESH_MS &&
		       (state->is == PAD_EMPTY ||
			       stands_there(state, movement->aircraft)));
}

static struct interlock_order *find(struct interlock *interlock,
	const char *pad, const struct movement *movement)
{
	struct interlock_record *record = &interlock->record;

	for (size_t i = 0; i < record->count; i++) {
		struct interlock_order *order = &record->orders[i];

		if (strcmp(order->pad, pad) == 0 &&
			order->movement.is_arrival == movement->is_arrival)
			return order;
	}
	return NULL;
}

/* Note whether the aircraft's newest order on this pad is one to leave it. */
static void note_newest(struct interlock *interlock,
	const struct interlock_pad *pad, const struct movement *movement)
{
	struct interlock_order *landing = find(
		interlock, pad->name, &(struct movement){.is_arrival = true});

	if (landing != NULL)
		landing->is_superseded =
			!movement->is_arrival &&
			(landing->is_superseded ||
				stands_there(&pad->state, movement->aircraft));
}

bool interlock_order(struct interlock *interlock, size_t pad,
	const struct movement *movement, time_ms now, bool *is_new)
{
	struct interlock_record *record = &interlock->record;
	const struct interlock_pad *p = &interlock->pads[pad];
	struct interlock_order *order = find(interlock, p->name, movement);
	const char *blocking =
		interlock_find_blocking(interlock, pad, movement->aircraft);

	if (blocking != NULL || !has_room(&p->state, movement, now) ||
		(order == NULL && record->count == INTERLOCK_ORDERS_MAX))
		return false;
	note_newest(interlock, p, movement);
	*is_new = order == NULL || order->is_called_off ||
		  order->movement.until < movement->until;
	if (!*is_new)
		return true;
	if (order == NULL)
		order = &record->orders[record->count++];
	*order = (struct interlock_order){
		.movement = *movement,
		.was_ready = is_ready(movement, &p->state),
		.broken_off = p->state.broken_off,
		.counted_at =
			p->state.is == PAD_UNKNOWN ? 0 : p->state.measured,
	};
	memcpy(order->pad, p->name, sizeof(order->pad));
	return true;
}

void interlock_assume(struct interlock *interlock, size_t pad,
	const struct movement *movement)
{
	struct interlock_record *record = &interlock->record;
	const char *name = interlock->pads[pad].name;
	struct interlock_order *order = find(interlock, name, movement);

	if (order != NULL) {
		if (strcmp(order->movement.aircraft, movement->aircraft) != 0)
			memcpy(order->movement.aircraft, DRIVER_SEVERAL,
				sizeof(DRIVER_SEVERAL));
		if (order->movement.until < movement->until)
			order->movement.until = movement->until;
		order->is_superseded = false;
		return;
	}

	/* Only orders for lost pads can fill the record, and block all pads. */
	if (record->count == INTERLOCK_ORDERS_MAX)
		return;
	order = &record->orders[record->count++];
	*order = (struct interlock_order){
		.movement = *movement, .was_ready = true};
	memcpy(order->pad, name, sizeof(order->pad));
}

bool interlock_remove_orders(struct interlock *interlock, const char *pad)
{
	struct interlock_record *record = &interlock->record;
	size_t before = record->count;

	for (size_t i = before; i-- > 0;) {
		if (strcmp(record->orders[i].pad, pad) == 0)
			remove_order(interlock, i);
	}
	return record->count < before;
}
