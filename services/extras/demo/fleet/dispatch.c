/* demo/fleet/dispatch.c -- book an aircraft's next leg, and hold its pad for
 * the turnaround before it. */
#include "fleet.h"

#include <math.h>
#include <perch/policy.h>
#include <string.h>

#include "base/check.h"
#include "geo/position.h"
#include "plan/stop.h"
#include "service/log.h"

#define CURRENCY "JPY"
#define NOTICE_MS_MAX (1440 * FLEET_MINUTE_MS)

enum {
	PRICE_MAX = 10000, /* limit for a window, and for an hour of overstay */
	SOON_MS = 5000,    /* from a booking to its take-off, at least */
	SHUTTLE_STOP_MS = 20000, /* from its landing to its next take-off */
	RETRY_MS = 20000,
	CLIMB_MINUTES = 1,     /* climb and descent together */
	CALL_MINUTES_MAX = 15, /* an aircraft on call waits up to this long */
};

/* The positions of a leg's operations in its transaction. */
enum { TAKE_OFF, LANDING, HOLD };

struct fleet_leg {
	const struct perch_port *ports[2];
	struct perch_reserve halves[2];
	bool holds; /* the landing `before` is extended up to the take-off */
	struct perch_reservation before;
};

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

/* A port without a location gets a position that is not valid. */
static struct position position_of(
	const struct demo_fleet *fleet, const char *port)
{
	for (size_t i = 0; i < fleet->ports.locations_count; i++) {
		const struct perch_location *at = &fleet->ports.locations[i];

		if (strcmp(at->port, port) == 0)
			return (struct position){(int32_t)(at->latitude * 1e7),
				(int32_t)(at->longitude * 1e7)};
	}
	return (struct position){0};
}

time_ms fleet_flight_ms(
	const struct demo_fleet *fleet, const char *from, const char *to)
{
	struct position a = position_of(fleet, from),
			b = position_of(fleet, to);
	double km = position_is_valid(a) && position_is_valid(b)
			    ? position_distance(a, b) / 1000
			    : 0;

	return ((time_ms)ceil(60 * km / fleet->speed_kmh) + CLIMB_MINUTES) *
	       FLEET_MINUTE_MS;
}

/* From a port that is not on its route, an aircraft returns to its base. */
static const struct fleet_stop *stop_after(
	const struct fleet_aircraft *aircraft, const char *port)
{
	for (size_t i = 0; i + 1 < aircraft->stop_count; i++) {
		if (strcmp(aircraft->route[i].port, port) == 0)
			return &aircraft->route[i + 1];
	}
	return &aircraft->route[0];
}

/* Return the start of the take-off after the landing `before`. A leg starts at
 * a full minute, unless it is a shuttle's, or is due at once. */
static time_ms start_after(const struct demo_fleet *fleet,
	const struct fleet_aircraft *aircraft,
	const struct perch_logged_flight *before,
	const struct perch_port *origin)
{
	time_ms soon = perch_now() + origin->lead + SOON_MS;

	if (aircraft->duty == FLEET_SHUTTLE)
		return later_of(soon, before->landed + SHUTTLE_STOP_MS);

	time_ms start = later_of(
		aircraft->free_at, before->start + fleet->turnaround_ms);
	if (aircraft->last.has_reservation)
		start = later_of(
			start, before->end + origin->before + origin->after);
	if (start < soon)
		return soon;
	start += FLEET_MINUTE_MS - 1;
	return start - start % FLEET_MINUTE_MS;
}

/* Plan the leg after the last one. False: a port is unknown. */
static bool plan(const struct demo_fleet *fleet,
	const struct fleet_aircraft *aircraft, struct fleet_leg *leg)
{
	bool is_booked = aircraft->last.has_reservation;
	const struct perch_logged_flight *before =
		is_booked ? &aircraft->last : &aircraft->arrived;
	const struct fleet_stop *base = &aircraft->route[0];
	const char *from = before->start != 0 ? before->port : base->port;
	const struct fleet_stop *to = stop_after(aircraft, from);
	const struct perch_port *origin = fleet_port(fleet, from);

	*leg = (struct fleet_leg){
		.ports = {origin, fleet_port(fleet, to->port)}};
	if (origin == NULL || leg->ports[LANDING] == NULL)
		return false;

	/* A round trip has both windows on one pad, so they cannot overlap. */
	time_ms start = start_after(fleet, aircraft, before, origin);
	time_ms flight_ms =
		origin == leg->ports[LANDING]
			? origin->duration + origin->before + origin->after
			: fleet_flight_ms(fleet, from, to->port);

	for (size_t i = TAKE_OFF; i <= LANDING; i++) {
		leg->halves[i] = (struct perch_reserve){
			.port = leg->ports[i]->name,
			.start = start,
			.end = start + leg->ports[i]->duration,
			.aircraft = aircraft->name,
			.tier = aircraft->duty == FLEET_ON_CALL && to != base
					? fleet->urgent_tier
					: 0,
			.price_max = PRICE_MAX,
			.hourly_max = PRICE_MAX,
			.currency = CURRENCY,
			.notice_max = NOTICE_MS_MAX,
		};
		start += flight_ms;
	}
	leg->halves[TAKE_OFF].pad =
		before->start != 0 ? before->pad : base->pad;
	leg->halves[LANDING].pad = to->pad;
	return true;
}

static void write_leg(struct perch_tx *tx, const struct fleet_leg *leg)
{
	static const struct perch_outcome limits = {
		.has_quote = true, .price = PRICE_MAX, .currency = CURRENCY};
	time_ms end =
		stop_end(leg->ports[TAKE_OFF], leg->halves[TAKE_OFF].start);

	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_pair(tx, &leg->halves[TAKE_OFF],
		      &leg->halves[LANDING]) == PERCH_OK);
	if (leg->holds && leg->before.end < end)
		CHECK(stop_write(tx, &leg->before, end, perch_now()) ==
			PERCH_OK);
	if (tx->op_count > HOLD)
		CHECK(perch_tx_agree(tx, HOLD, &limits) == PERCH_OK);
}

/* Book a leg, on other pads if its own are refused. Dry runs find them, so an
 * urgent flight displaces no visitor. `is_hasty`: the first try has no dry run,
 * so a conflict shows on the ledger. Return NULL, or why it is not booked. */
static const char *book(
	struct demo_fleet *fleet, struct fleet_leg *leg, bool is_hasty)
{
	size_t tried[2] = {0};
	struct perch_tx tx;

	for (bool is_real = is_hasty;;) {
		write_leg(&tx, leg);
		const struct perch_tx_status *receipt =
			is_real ? fleet_send(fleet, &tx)
				: fleet_try(fleet, &tx);
		if (receipt == NULL)
			return "no answer";

		size_t op = fleet_find_obstacle(receipt);
		if (is_real && op == PERCH_OPS_MAX)
			return NULL;
		is_real = op == PERCH_OPS_MAX;
		if (is_real)
			continue;

		/* Without its hold, the aircraft waits in the hangar. */
		if (op != LANDING)
			leg->holds = false;
		if (op >= HOLD)
			continue;
		if (tried[op] == leg->ports[op]->pads_count)
			return perch_refusal_name(receipt->ops[op].code);
		leg->halves[op].pad = leg->ports[op]->pads[tried[op]++].name;
	}
}

/* Return true if a shuttle's last landing is in the way of a leg, and try to
 * shorten it. The leg waits for the next round, whose dry run has the change.
 */
static bool shortens_landing(struct demo_fleet *fleet,
	const struct fleet_aircraft *aircraft, const struct fleet_leg *leg)
{
	time_ms end =
		stop_end(leg->ports[TAKE_OFF], leg->halves[TAKE_OFF].start);
	struct perch_reservation landing;
	struct perch_tx tx;

	if (aircraft->arrived.end <= end || aircraft->arrived.vacated != 0)
		return false;

	perch_tx_start(&tx, PERCH_ALL);
	if (fleet_read_reservation(fleet, &aircraft->arrived, &landing) &&
		stop_write(&tx, &landing, end, perch_now()) == PERCH_OK &&
		tx.op_count > 0)
		(void)fleet_send_checked(fleet, &tx);
	return true;
}

bool fleet_dispatch(struct demo_fleet *fleet, struct fleet_aircraft *aircraft)
{
	time_ms ahead_ms = aircraft->duty == FLEET_ON_CALL ? 2 * FLEET_MINUTE_MS
							   : fleet->ahead_ms;
	struct fleet_leg leg;
	const struct perch_reserve *from = &leg.halves[TAKE_OFF],
				   *to = &leg.halves[LANDING];

	if (perch_now() < aircraft->retry_at || !plan(fleet, aircraft, &leg) ||
		from->start > perch_now() + ahead_ms)
		return false;
	if (aircraft->duty == FLEET_SHUTTLE &&
		(aircraft->last.has_reservation ||
			shortens_landing(fleet, aircraft, &leg)))
		return false;

	leg.holds = aircraft->last.has_reservation &&
		    fleet_read_reservation(fleet, &aircraft->last, &leg.before);

	bool ends_call = aircraft->duty == FLEET_ON_CALL &&
			 strcmp(to->port, aircraft->route[0].port) == 0;
	const char *why =
		book(fleet, &leg, ends_call && aircraft->retry_at == 0);
	if (why != NULL) {
		log_warn("dispatch", "%s is not booked from %s to %s: %s",
			aircraft->name, from->port, to->port, why);
		aircraft->retry_at = perch_now() + RETRY_MS;
		aircraft->free_at = from->start + FLEET_MINUTE_MS;
		return false;
	}

	aircraft->retry_at = 0;
	aircraft->free_at = to->start + fleet->turnaround_ms;
	if (ends_call)
		aircraft->free_at +=
			(time_ms)(clock_random() % CALL_MINUTES_MAX) *
			FLEET_MINUTE_MS;
	return true;
}
