/* sim/flights/sky_order.c -- checks the orders at the pads of honest ports.
 *
 * A pad group has orders for one aircraft (rule 1 of safety). No landing is
 * ordered on a closed or occupied pad (rule 2). Each order rests on a final
 * clearance, and ends with it. apron/rules.h checks all ten rules,
 * but without faulty nodes and without rogues.
 */
#include "sky_order.h"

#include <string.h>

#include "base/check.h"
#include "sky_check.h"
#include "sky_mail.h"
#include "sky_pad.h"

enum {
	/* A view is current for 4 s, and its timetable can be 3 s older. */
	STALE_MS = 8000,
	LATE_MESSAGE_MS = 5000, /* the longest delay of a bad link */
};

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

/* ---- permits of the final blocks ---- */

static void add_exception(struct sky *sky,
	const struct op_declare_emergency *op, const struct id *id)
{
	struct sky_orders *orders = &sky->orders;
	struct sky_exception *added =
		&orders->exceptions[orders->exception_count++ %
				    SKY_EXCEPTIONS_MAX];

	*added = (struct sky_exception){*id, state_height(sky->state)};
	if (op->port.size > 0 && op->insists != 0)
		sky_locate(sky, op->port, op->pad, &added->port, &added->pad);
}

/* A pad keeps a permit for each aircraft and movement. A new one takes the
 * place of the one that was lost first. */
static void add_permit(struct sky *sky, const struct record_reservation *record)
{
	struct sky_permit permit = {record->id,
		.is_arrival = record->movement == MOVEMENT_ARRIVAL,
		.until = (time_ms)record->until, .lost_at = INT64_MAX};

	sky_locate(sky, record->port, record->pad, &permit.port, &permit.pad);
	CHECK(record->aircraft.size < sizeof(permit.aircraft));
	if (record->aircraft.size > 0)
		memcpy(permit.aircraft, record->aircraft.data,
			record->aircraft.size);

	struct sky_permit *kept = sky->orders.permits[permit.port][permit.pad];
	struct sky_permit *place = kept;
	for (size_t i = 0; i < SKY_PERMITS_MAX; i++) {
		if (kept[i].is_arrival == permit.is_arrival &&
			strcmp(kept[i].aircraft, permit.aircraft) == 0) {
			place = &kept[i];
			break;
		}
		if (kept[i].lost_at < place->lost_at)
			place = &kept[i];
	}
	*place = permit;
}

static void read_permit(
	struct sky *sky, const struct record_reservation *record)
{
	if (record->state == RESERVATION_CLEARED)
		add_permit(sky, record);
}

/* A permit counts even if its own block withdraws it again. */
void sky_read_grants(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt)
{
	struct op_declare_emergency emergency;
	struct record_reservation record;
	struct id id;

	for (size_t i = 0; i < receipt->ops_count; i++) {
		const struct op *op = &tx->ops[i];

		if ((op->kind != OP_CLEAR &&
			    op->kind != OP_DECLARE_EMERGENCY) ||
			receipt->ops[i].code != REFUSAL_GRANTED ||
			receipt->ops[i].reservation.size != ID_SIZE)
			continue;
		memcpy(&id, receipt->ops[i].reservation.data, ID_SIZE);

		if (!state_reservation(sky->state, &id, &record))
			continue;

		if (op->kind == OP_DECLARE_EMERGENCY &&
			op_declare_emergency_decode(&emergency, op->body) ==
				ERR_OK)
			add_exception(sky, &emergency, &id);
		read_permit(sky, &record);
	}
}

static void read_pad(struct sky *sky, size_t port, size_t pad,
	const struct record_pad *record)
{
	struct sky_closure *closure = &sky->orders.closures[port][pad];
	struct sky_permit *permits = sky->orders.permits[port][pad];
	time_ms until = 0;

	for (size_t i = 0; i < SKY_PERMITS_MAX; i++) {
		if (permits[i].lost_at == INT64_MAX)
			permits[i].lost_at = sky->now;
	}

	for (size_t i = 0; i < record->closures_count; i++) {
		if (!record->closures[i].planned)
			until = later_of(
				until, (time_ms)record->closures[i].until);
	}
	if (closure->until <= sky->now)
		*closure = (struct sky_closure){
			state_height(sky->state), sky->now};
	closure->until = until;
}

void sky_read_permits(struct sky *sky)
{
	struct record_port record;

	for (size_t port = SIM_PORTS; port < ALL_PORTS; port++) {
		state_port_at(sky->state, port, &record);
		for (size_t pad = 0; pad < SKY_PADS; pad++)
			read_pad(sky, port, pad, &record.pads[pad]);
	}

	for (size_t i = 0; i < sky->record_count; i++)
		read_permit(sky, &sky->records[i]);
}

/* ---- orders ---- */

static const struct station_order *order_at(
	struct sky *sky, size_t port, size_t pad)
{
	return &sky_station(sky, port)->pads[pad].order;
}

static const struct sky_permit *find_permit(
	struct sky *sky, size_t port, size_t pad)
{
	const struct station_order *order = order_at(sky, port, pad);

	for (size_t i = 0; i < SKY_PERMITS_MAX; i++) {
		const struct sky_permit *at =
			&sky->orders.permits[port][pad][i];

		if (at->is_arrival == order->is_arrival &&
			strcmp(at->aircraft, order->aircraft) == 0)
			return at;
	}
	return NULL;
}

static void fail(struct sky *sky, size_t port, size_t pad, const char *why)
{
	const struct station_order *order = order_at(sky, port, pad);
	struct view name = sky_pad_name(sky, port, pad);

	sky_fail(sky, "pad %.*s of %s has `%s` for %s, %s", (int)name.size,
		(const char *)name.data, sky_station(sky, port)->config.port,
		order->is_arrival ? "land" : "depart", order->aircraft, why);
}

static bool has_rival(struct sky *sky, size_t port, size_t pad)
{
	const struct record_pad *pads = sky->setup->genesis->ports[port].pads;
	const struct station_order *order = order_at(sky, port, pad);

	for (size_t i = 0; i < SKY_PADS; i++) {
		const struct station_order *other = order_at(sky, port, i);

		if (view_equal(pads[i].group, pads[pad].group) &&
			sky->now < other->until &&
			strcmp(other->aircraft, order->aircraft) != 0)
			return true;
	}
	return false;
}

/* A closed pad opens for an emergency that names it after the closure. */
static bool is_closed(const struct sky *sky, const struct sky_permit *permit)
{
	const struct sky_closure *closure =
		&sky->orders.closures[permit->port][permit->pad];

	if (sky->now >= closure->until || sky->now <= closure->since + STALE_MS)
		return false;

	for (size_t i = 0; i < SKY_EXCEPTIONS_MAX; i++) {
		const struct sky_exception *at = &sky->orders.exceptions[i];

		if (id_equal(&at->reservation, &permit->reservation) &&
			at->port == permit->port && at->pad == permit->pad &&
			at->height >= closure->height)
			return false;
	}
	return true;
}

const struct sky_permit *sky_check_order(
	struct sky *sky, size_t port, size_t pad)
{
	const struct station_pad *device = &sky_station(sky, port)->pads[pad];
	const struct station_order *order = &device->order;
	const struct sky_permit *permit = find_permit(sky, port, pad);
	const struct sky_aircraft *on_pad = sky_on_pad(sky, port, pad);
	const char *why = NULL;

	if (!permit || permit->lost_at < sky->now - STALE_MS)
		why = "without a final clearance";
	else if (order->until > permit->until)
		why = "for longer than its clearance";
	else if (has_rival(sky, port, pad))
		why = "while its group has an order for another aircraft";
	else if (order->is_arrival && is_closed(sky, permit))
		why = "although it is closed";
	else if (order->is_arrival && on_pad &&
		 strcmp(on_pad->name, order->aircraft) != 0 &&
		 device->changed_at < sky->now)
		why = "although another aircraft is on it";

	if (why)
		fail(sky, port, pad, why);
	return why ? NULL : permit;
}

/* A controller without the ledger lets a landing finish. */
void sky_check_standing_orders(struct sky *sky, size_t port)
{
	const struct station *station = sky_station(sky, port);
	const time_ms *until = station->until;
	time_ms connected =
		later_of(later_of(until[STATION_OFF], until[STATION_CUT]),
			later_of(until[STATION_FLAKY] + LATE_MESSAGE_MS,
				sky->archive.leaderless_until));

	for (size_t pad = 0; pad < SKY_PADS; pad++) {
		const struct station_pad *device = &station->pads[pad];
		const struct station_order *order = &device->order;

		if (sky->now >= order->until ||
			(strcmp(device->aircraft, order->aircraft) == 0) ==
				order->is_arrival)
			continue;

		const struct sky_permit *permit = find_permit(sky, port, pad);
		if (permit && later_of(permit->lost_at, connected) <
				      sky->now - STALE_MS)
			fail(sky, port, pad, "long after its permit has ended");
	}
}
