/* wallet/trip/air.c -- get an aircraft in the air a landing where it really
 * goes.
 *
 * Its own later flights can be in the way of a new window. They are then given
 * back in the same transaction, and booked again after the landing.
 */
#include "trip.h"

#include <string.h>

enum {
	SLOW_TRIES = 2, /* the first dry run measures the link */
	EXTENSION_MS = 90000,
	AHEAD_MS = 180000, /* a new window begins at most so long before
			      touchdown */
};

static const struct perch_reservation *landing_of(const struct trip *trip)
{
	return &trip->flight.legs[LEG_LANDING].reservation;
}

/* The answer is valid until the next request. NULL: there is none. */
static const struct perch_timetable *read_timetable(
	struct trip *trip, const struct site *site)
{
	struct perch_event event;
	uint64_t request;

	if (perch_timetable(trip->wallet->client, site->port, 1, &request) !=
			PERCH_OK ||
		!wallet_wait(trip->wallet, request, &event) ||
		event.type != PERCH_EVENT_TIMETABLE)
		return NULL;
	return event.timetable;
}

/* A pad can be free in the timetable, and yet have an aircraft on it. */
static bool is_pad_ready(struct trip *trip, const struct site *site)
{
	const struct perch_timetable *found = read_timetable(trip, site);

	if (found == NULL)
		return false;
	for (size_t i = 0; i < found->reservations_count; i++) {
		if (site_is_booked(site, &found->reservations[i]) &&
			stops_is_on_pad(&found->reservations[i]))
			return false;
	}
	for (size_t i = 0; i < found->port.pads_count; i++) {
		const struct perch_pad *pad = &found->port.pads[i];

		if (strcmp(pad->name, site->pad) == 0)
			return !pad->blocked &&
			       perch_pad_unusable(pad, perch_now()) == NULL;
	}
	return false;
}

/* An aircraft that people have put on a pad shows only by its take-off. */
static bool occupies_pad(const struct perch_reservation *r, time_ms now)
{
	return stops_is_on_pad(r) || r->state == PERCH_CLEARED ||
	       (r->movement == PERCH_DEPARTURE && r->start <= now);
}

static bool shows_other_aircraft(
	const struct trip *trip, const struct perch_timetable *timetable)
{
	const struct site *site = trip->stage.goal.site;

	for (size_t i = 0; i < timetable->reservations_count; i++) {
		const struct perch_reservation *r = &timetable->reservations[i];

		if (site_is_booked(site, r) && occupies_pad(r, perch_now()) &&
			strcmp(r->aircraft, trip->flight.aircraft) != 0)
			return true;
	}
	for (size_t i = 0; i < timetable->port.pads_count; i++) {
		if (strcmp(timetable->port.pads[i].name, site->pad) == 0)
			return timetable->port.pads[i].blocked;
	}
	return false;
}

void trip_watch_pad(struct trip *trip)
{
	struct trip_stage *stage = &trip->stage;
	const struct site *site = stage->goal.site;

	if (site == NULL || !stage->goal.is_near ||
		trip_cleared_until(trip, LEG_LANDING, site) != 0) {
		stage->occupied_pad = NULL;
		return;
	}
	if (stage->is_stale || perch_now() < stage->watch_at)
		return;

	const struct perch_timetable *found = read_timetable(trip, site);
	if (found != NULL)
		stage->occupied_pad =
			shows_other_aircraft(trip, found) ? site : NULL;
	stage->watch_at = perch_now() + FLIGHT_ASK_AGAIN_MS;
}

static bool has_timed_out(const struct trip *trip, time_ms began)
{
	return perch_now() - began >= trip->wallet->timeout_ms;
}

/* Plan a move to the goal, with the rest of --max-price as its bid. `quote` has
 * its currency, and gets the price that stays due for the old window.
 *
 * An aircraft must land, so unknown amounts prevent no move: it then bids
 * nothing, and the whole old window counts. Return false only after a timeout,
 * because more queries would delay an emergency. */
static bool plan_move(struct trip *trip, struct perch_go_around *out,
	struct perch_outcome *quote)
{
	const struct quotes limits = quotes_read(trip->wallet);
	struct perch_go_around move = {
		.reservation = &landing_of(trip)->id,
		.port = trip->stage.goal.site->port,
		.pad = trip->stage.goal.site->pad,
		.hourly_max = limits.has_max_hourly ? limits.max_hourly
						    : limits.max_price,
		.currency = quote->currency,
	};
	struct perch_tx tx;
	time_ms began = perch_now();

	if (!trip_price_left(trip, &move.price_max) &&
		has_timed_out(trip, began))
		return false;

	/* The ledger would take a limit without a currency for 0. */
	began = perch_now();
	move.start = began + TRIP_SOON_MS + trip->latency_ms;
	move.end = move.start + AHEAD_MS;
	perch_tx_start(&tx, PERCH_ALL);
	if (limits.has_max_price &&
		perch_tx_go_around(&tx, &move) == PERCH_OK &&
		!quote_request(trip->wallet, &tx, 0, quote)) {
		if (has_timed_out(trip, began))
			return false;
		quote->forfeit = trip_price_of(landing_of(trip));
	}

	if (limits.currency[0] != '\0')
		memcpy(quote->currency, limits.currency, CURRENCY_SIZE);
	*out = move;
	return true;
}

/* The move expires before its window begins, and before the next one is sent.
 * Its dry run has passed, so a failure does not show that a flight is in the
 * way. */
static int send_move(
	struct trip *trip, struct perch_tx *tx, time_ms start, uint64_t forfeit)
{
	time_ms timeout_ms = trip->wallet->timeout_ms;

	tx->valid_until = perch_now() + timeout_ms;
	if (tx->valid_until >= start)
		tx->valid_until = start - 1;
	trip->flight.legs[LEG_LANDING].moves_until = tx->valid_until;
	int code = trip_send(trip, tx);
	trip_count_forfeit(trip, landing_of(trip), code, forfeit);

	if (code == EXIT_GRANTED)
		trip->move_extra_ms = 0;
	else if (trip->move_extra_ms < timeout_ms)
		trip->move_extra_ms += TRIP_SOON_MS;
	return code == EXIT_GRANTED ? code : EXIT_UNKNOWN;
}

/* A go-around to a window that is not free, or has begun, is granted, too, and
 * loses the old window. So a dry run must show the new one, and leave time for
 * the transaction. `tx` may have cancellations. Return an exit code. */
static int try_move(struct trip *trip, struct perch_tx *tx,
	struct perch_go_around move, time_ms end, uint64_t forfeit)
{
	const struct goal *goal = &trip->stage.goal;
	const struct perch_tx cancels = *tx;
	time_ms wait = goal->is_near || goal->remaining_ms < AHEAD_MS
			       ? 0
			       : goal->remaining_ms - AHEAD_MS;

	for (size_t tries = 0; tries < SLOW_TRIES; tries++) {
		time_ms began = perch_now();

		*tx = cancels;
		move.start = began + TRIP_SOON_MS + trip->latency_ms +
			     trip->move_extra_ms + wait;
		move.end = end;
		if (perch_tx_go_around(tx, &move) != PERCH_OK)
			return EXIT_REFUSED;

		struct result dry_run = wallet_simulate(trip->wallet, tx);
		if (dry_run.tx_status == NULL)
			break;
		trip->latency_ms = 2 * (perch_now() - began);
		if (began + trip->latency_ms >= move.start)
			continue;

		bool is_free = dry_run.exit_code == EXIT_GRANTED &&
			       dry_run.tx_status->ops[tx->op_count - 1].start ==
				       move.start;
		return is_free ? send_move(trip, tx, move.start, forfeit)
			       : EXIT_REFUSED;
	}
	return EXIT_UNKNOWN;
}

static int try_extension(struct trip *trip, struct perch_tx *tx, time_ms end)
{
	if (perch_tx_extend(tx, &landing_of(trip)->id, end, 0, NULL) !=
		PERCH_OK)
		return EXIT_REFUSED;
	return trip_send_checked(trip, tx);
}

/* Move or extend the landing. Try a roomy window and a tight one, first with
 * the later flights and then without them. Only a refusal leads to the next
 * try: a timeout does not show that a flight is in the way. */
static bool change_window(struct trip *trip, bool is_move)
{
	const struct goal *goal = &trip->stage.goal;
	struct perch_outcome quote = {0};
	struct perch_go_around move = {0};
	struct perch_tx tx;

	if (is_move && !plan_move(trip, &move, &quote))
		return false;

	for (size_t i = 0; i < (trip->booked_count > 1 ? 4 : 2); i++) {
		time_ms end = perch_now() + goal->remaining_ms + GOAL_SPARE_MS +
			      (i % 2 == 0 ? EXTENSION_MS : 0);

		perch_tx_start(&tx, PERCH_ALL);
		/* Far from the other pad, the pilot may yet resume the mission.
		 */
		if (i >= 2)
			trip_write_cancels(trip, &tx, 1,
				is_move && !goal->is_near
					? 0
					: end + goal->site->buffers_ms);
		int code =
			is_move ? try_move(trip, &tx, move, end, quote.forfeit)
				: try_extension(trip, &tx, end);
		if (code == EXIT_REFUSED)
			continue;
		if (code != EXIT_GRANTED)
			return false;

		if (tx.op_count > 1) {
			trip->booked_count = 1;
			trip_report(trip, "given_back",
				N_("unused flights given back: %zu"),
				tx.op_count - 1);
		}
		if (is_move)
			trip_report(trip, "moved", N_("landing moved to %s"),
				goal->site->name);
		return true;
	}
	return false;
}

static bool declare_emergency(struct trip *trip)
{
	const struct site *site = trip->stage.goal.site;
	struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_declare_emergency(&tx, &landing_of(trip)->id, site->port,
		    site->pad) != PERCH_OK)
		return false;

	/* An emergency has no quote, and the old window can stay due. */
	struct result result = wallet_send(trip->wallet, &tx, &request);
	int code = result.exit_code;
	flight_note_result(&trip->flight, &result);
	trip_count_forfeit(
		trip, landing_of(trip), code, trip_price_of(landing_of(trip)));
	if (code != EXIT_GRANTED)
		return false;

	trip->flight.legs[LEG_LANDING].is_emergency = true;
	trip->stage.has_declared = true;
	return true;
}

/* Return true if the reservation must be read again. */
static bool change_landing(struct trip *trip, struct landing_needs needs)
{
	if (!(needs.booking || needs.move || needs.emergency ||
		    needs.extension) ||
		!trip_may_change(trip))
		return false;

	if (needs.booking) {
		trip_book_landing(trip);
		return true;
	}
	if (needs.move && is_pad_ready(trip, trip->stage.goal.site) &&
		change_window(trip, true)) {
		/* A new pad gets time to clear. Earlier and earlier windows on
		 * the booked one must not put off the emergency. */
		if (landing_of(trip)->state != PERCH_CONFIRMED ||
			!site_is_booked(
				trip->stage.goal.site, landing_of(trip)))
			trip->stage.goal.urgent_since = 0;
		return true;
	}
	return (needs.emergency && declare_emergency(trip)) ||
	       (needs.extension && change_window(trip, false));
}

void trip_serve_landing(struct trip *trip)
{
	struct leg *leg = &trip->flight.legs[LEG_LANDING];
	const struct perch_reservation *landing = &leg->reservation;
	struct goal *goal = &trip->stage.goal;
	time_ms now = perch_now();

	goal_update(goal, &trip->sites, &trip->aircraft, &trip->route, landing,
		now);
	struct landing_needs needs =
		goal_needs(goal, landing, leg->is_emergency, now);

	/* The ledger may not answer, and the pilot must not wait for that. */
	if (goal->site != NULL || !trip->aircraft.is_held ||
		!trip_show_fault(trip))
		trip_show_clearance(trip, LEG_LANDING, goal->site);

	/* Only a request and an emergency work without an evaluator. On the
	 * booked pad, an emergency could end a clearance that was not seen. */
	if (trip->stage.is_stale) {
		needs.booking = needs.move = needs.extension = false;
		needs.emergency &= !leg->is_emergency &&
				   !site_is_booked(goal->site, landing);
	}
	/* The port answers an emergency for an occupied pad with another
	 * window. A second emergency would give that up. */
	if (trip->aircraft.is_held && trip->stage.occupied_pad != NULL)
		needs.emergency &= !trip->stage.has_declared;
	if (change_landing(trip, needs))
		return;

	/* Only a new request lets the window begin when the pad has become
	 * free. */
	if (now < landing->start &&
		now >= leg->ask_at + 2 * FLIGHT_ASK_AGAIN_MS &&
		!trip->is_version_1)
		leg->nonce = 0;
	if (needs.request)
		flight_request(&trip->flight, leg);
	if (!trip->stage.is_stale)
		flight_explain_wait(&trip->flight, leg);
}
