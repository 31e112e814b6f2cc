/* wallet/trip/book.c -- find a mission's flights on the ledger, book the
 * missing ones in one transaction, and give back those that will not be flown.
 */
#include "trip.h"

#include <string.h>

#include "base/check.h"
#include "contract/refusal.h"
#include "wallet/company.h"
#include "wallet/policy.h"
#include "wallet/request_status.h"
#include "wallet/turnaround.h"

enum {
	LOG_MS = 24 * TRIP_GAP_MS,
	LOG_PAGES = 64,
	HALVES = 2 * MISSION_LEGS_MAX,
	BOOKING_TRIES = 16,
	REFUSED_PAUSE_MS = 10000,
	STAY_AHEAD_MS = 60000,
	BATTERY_CHANGE_MS = 16 * 60000,
	SHORTEST_STAY_MS = 2 * 60000,
};

_Static_assert(HALVES + 1 <= QUOTES_MAX, "each half and a stay have a price");

bool trip_may_change(struct trip *trip)
{
	if (perch_now() < trip->stage.change_at)
		return false;
	trip->stage.change_at = perch_now() + FLIGHT_ASK_AGAIN_MS;
	return true;
}

int trip_send(struct trip *trip, struct perch_tx *tx)
{
	uint64_t request;
	int code = wallet_send(trip->wallet, tx, &request).exit_code;

	if (code == EXIT_GRANTED)
		(void)wallet_check_evaluator(trip->wallet);
	return code;
}

int trip_send_checked(struct trip *trip, struct perch_tx *tx)
{
	time_ms began = perch_now();
	struct result dry_run = wallet_simulate(trip->wallet, tx);

	if (dry_run.exit_code == EXIT_REFUSED && dry_run.tx_status != NULL)
		return EXIT_REFUSED;

	int code = trip_send(trip, tx);
	if (code == EXIT_GRANTED)
		trip->latency_ms = perch_now() - began;
	return code;
}

bool trip_try(struct trip *trip, struct perch_tx *tx)
{
	return trip_send_checked(trip, tx) == EXIT_GRANTED;
}

/* ---- finding ---- */

static const struct perch_reservation *first_half(
	const struct booked_flight *flight)
{
	return &flight->halves[flight->halves[LEG_TAKE_OFF].state == 0];
}

/* An evaluator that lacks the last booking would cause a second one. */
static bool has_caught_up(struct trip *trip)
{
	struct perch_reservation last;

	if (!wallet_check_evaluator(trip->wallet))
		return false;
	if (trip->has_new_booking &&
		stops_reservation(trip->wallet, &trip->new_booking, &last))
		trip->has_new_booking = false;
	return !trip->has_new_booking;
}

/* The aircraft's unused reservations, in order of time. */
struct unused_list {
	struct perch_id ids[HALVES]; /* those of the wallet's company */
	size_t count;
	bool has_others; /* with a key that is not known as the company's */
};

static void take_unused(const struct trip *trip, struct unused_list *list,
	const struct perch_logged_flight *line)
{
	if (line->state < PERCH_HELD || line->state > PERCH_CONTINGENT ||
		line->landed != 0)
		return;
	if (company_has_key(trip->wallet, &line->operator_key) ||
		trip_is_own(trip, &line->reservation))
		list->ids[list->count++] = line->reservation;
	else
		list->has_others = true;
}

static bool read_unused(struct trip *trip, struct unused_list *out)
{
	struct wallet *wallet = trip->wallet;
	time_ms from = perch_now() - LOG_MS,
		until = wallet_time(wallet, "depart") + LOG_MS;
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	*out = (struct unused_list){0};
	for (size_t page = 0; page < LOG_PAGES; page++) {
		if (perch_ask_flight_log(wallet->client, NULL,
			    trip->flight.aircraft, NULL, from, until, next,
			    &request) != PERCH_OK ||
			!wallet_wait(wallet, request, &event) ||
			event.type != PERCH_EVENT_FLIGHT_LOG)
			return false;

		const struct perch_flight_log *log = event.flight_log;
		for (size_t i = 0;
			i < log->flights_count && out->count < HALVES; i++)
			take_unused(trip, out, &log->flights[i]);
		if (log->next.size == 0 || out->count == HALVES)
			return true;
		next.size = log->next.size;
		memcpy(cursor, log->next.data, next.size);
	}
	return false;
}

/* Another key may be that of the wallet's company, or its new one. In the air,
 * ask about that only if there is no reservation to land with. */
static bool list_unused(struct trip *trip, struct unused_list *out)
{
	if (!read_unused(trip, out))
		return false;
	if (!out->has_others || (trip->stage.was_in_air && out->count > 0))
		return true;
	return company_ask(trip->wallet) && read_unused(trip, out);
}

/* True if a take-off is that of the mission's first flight. A pilot who is
 * hours early must not pay for a second flight, unless --depart asks for it. */
static bool is_awaited(struct trip *trip, const struct perch_reservation *r)
{
	const struct hop *hop = &trip->route.hops[0];
	struct perch_reservation landing;

	return trip->booked_count == 0 && trip->next_leg == 0 &&
	       !trip->stage.was_in_air &&
	       !options_was_given(&trip->wallet->options, "depart") &&
	       r->has_pair && site_is_booked(hop->sites[LEG_TAKE_OFF], r) &&
	       (!stops_reservation(trip->wallet, &r->pair, &landing) ||
		       site_is_booked(hop->sites[LEG_LANDING], &landing));
}

/* Read the next flights into `booked`. False: the evaluator has not answered.
 */
static bool find_flights(struct trip *trip)
{
	struct unused_list unused;
	struct booked_flight *open = NULL; /* the flight that lacks a landing */
	time_ms last = wallet_time(trip->wallet, "depart");

	trip->booked_count = 0;
	trip->stage.generation = trip->aircraft.mission.generation;
	if (!has_caught_up(trip) || !list_unused(trip, &unused))
		return false;
	if (last < perch_now())
		last = perch_now();

	for (size_t i = 0; i < unused.count; i++) {
		struct perch_reservation r;

		if (!stops_reservation(trip->wallet, &unused.ids[i], &r))
			return false;
		(void)request_status_refresh(trip->wallet, &r);

		bool is_airborne = (r.flags & PERCH_AIRBORNE) != 0;
		bool is_landing = is_airborne || r.movement == PERCH_ARRIVAL;
		if (!is_airborne &&
			(r.state > PERCH_CLEARED || r.movement == PERCH_ANY))
			continue;

		if (!is_landing || open == NULL) {
			if (trip->booked_count == MISSION_LEGS_MAX ||
				(!is_airborne && !trip_is_own(trip, &r.id) &&
					!is_awaited(trip, &r) &&
					r.start > last + TRIP_GAP_MS))
				break;
			open = &trip->booked[trip->booked_count++];
			*open = (struct booked_flight){0};
		}
		open->halves[is_landing] = r;
		last = r.end;
		if (is_landing)
			open = NULL;
	}
	return true;
}

size_t trip_matches(const struct trip *trip)
{
	size_t i = 0;

	for (; i < trip->booked_count && i < trip->route.count; i++) {
		const struct perch_reservation *halves = trip->booked[i].halves;
		const struct hop *hop = &trip->route.hops[i];

		if (i == 0 && trip->stage.was_in_air)
			continue;
		if (!site_is_booked(hop->sites[0], &halves[0]) ||
			!site_is_booked(hop->sites[1], &halves[1]))
			break;
	}
	return i;
}

/* Confirm the flights at ports that ask for it. One half confirms both. */
static bool confirm_flights(struct trip *trip)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < trip->booked_count; i++) {
		const struct perch_reservation *halves = trip->booked[i].halves;
		const struct perch_reservation *r =
			&halves[halves[0].state != PERCH_HELD];

		if (r->state == PERCH_HELD)
			CHECK(perch_tx_confirm(&tx, &r->id, r->version) ==
				PERCH_OK);
	}
	return tx.op_count == 0 || trip_try(trip, &tx);
}

static void follow_first(struct trip *trip)
{
	for (size_t i = 0; i < 2; i++) {
		struct leg *leg = &trip->flight.legs[i];

		*leg = (struct leg){.is_arrival = i == LEG_LANDING};
		if (trip->booked_count > 0)
			leg->reservation = trip->booked[0].halves[i];
		leg->sent_nonce = leg->reservation.nonce;
		leg->old_version = leg->reservation.version;
		trip->stage.proofs[i] = (struct perch_clearance){0};
	}
	trip->stage.is_followed = true;
	trip->stage.change_at = 0;
}

void trip_find_later(struct trip *trip)
{
	trip->booked_count = find_flights(trip) ? trip_matches(trip) : 0;
	trip_count_booked(trip);
}

void trip_forget(struct trip *trip)
{
	/* A used clearance has a valid proof until it expires. */
	for (size_t i = 0; i < 2 && trip->stage.was_in_air; i++) {
		if (trip->stage.proofs[i].height > trip->used_height)
			trip->used_height = trip->stage.proofs[i].height;
	}

	trip->booked_count = 0;
	follow_first(trip);
	trip->stage = (struct trip_stage){0};
}

void trip_advance(struct trip *trip)
{
	size_t count = trip->booked_count;
	struct perch_reservation next = {0};

	if (count > 1 && !stops_reservation(trip->wallet,
				 &first_half(&trip->booked[1])->id, &next))
		return;
	trip->next_leg = trip->stage.planned.legs[LEG_LANDING] + 1;
	trip->stop_generation = trip->aircraft.mission.generation;
	trip_forget(trip);

	/* A flight that somebody has cancelled must not be booked again.
	 * Following it ends the mission. */
	if (next.state == PERCH_CANCELLED) {
		trip->booked_count = count - 1;
		memmove(trip->booked, trip->booked + 1,
			trip->booked_count * sizeof(*trip->booked));
		follow_first(trip);
	}
}

/* ---- giving back ---- */

void trip_write_cancels(struct trip *trip, struct perch_tx *tx, size_t first,
	time_ms needed_until)
{
	bool has_gap = false;

	for (size_t i = first; i < trip->booked_count; i++) {
		const struct perch_reservation *half =
			first_half(&trip->booked[i]);
		struct perch_reservation r = *half;

		/* After a cancelled flight, the next one would begin at the
		 * wrong port. Only booked[0] is replaced by a new landing. */
		bool is_in_way = half->start < needed_until || has_gap;
		has_gap = is_in_way && i > 0;
		if (!is_in_way && !trip_is_own(trip, &half->id))
			continue;
		(void)stops_reservation(trip->wallet, &half->id, &r);
		if (r.state < PERCH_RELEASED)
			CHECK(perch_tx_cancel(tx, &half->id) == PERCH_OK);
	}
}

static bool send_cancels(struct trip *trip, struct perch_tx *tx)
{
	if (tx->op_count == 0)
		return true;
	if (!trip_try(trip, tx))
		return false;
	trip_report(trip, "given_back", N_("unused flights given back: %zu"),
		tx->op_count);
	return true;
}

bool trip_give_back(struct trip *trip, size_t first, time_ms needed_until)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	trip_write_cancels(trip, &tx, first, needed_until);
	return send_cancels(trip, &tx);
}

static bool is_followed(const struct trip *trip, const struct perch_id *id)
{
	const struct leg *legs = trip->flight.legs;

	return memcmp(id, &legs[0].reservation.id, sizeof(*id)) == 0 ||
	       memcmp(id, &legs[1].reservation.id, sizeof(*id)) == 0;
}

/* `booked` lacks the flights of a mission that was changed in the air. */
bool trip_give_rest_back(struct trip *trip)
{
	struct unused_list unused;
	struct perch_tx tx;

	if (!read_unused(trip, &unused))
		return false;

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < unused.count; i++) {
		const struct perch_id *id = &unused.ids[i];
		struct perch_reservation r;

		if (!trip_is_own(trip, id) || is_followed(trip, id))
			continue;
		if (!stops_reservation(trip->wallet, id, &r))
			return false;

		/* A take-off's `cancel` also ends its landing. */
		if (r.state <= PERCH_CONFIRMED &&
			!(r.has_pair && r.movement == PERCH_ARRIVAL))
			CHECK(perch_tx_cancel(&tx, &r.id) == PERCH_OK);
	}
	return send_cancels(trip, &tx);
}

/* ---- booking ---- */

/* A transaction that books, and the window of each of its operations. */
struct trip_booking {
	struct perch_tx tx;
	struct perch_reserve wanted[QUOTES_MAX]; /* zero for the stay before */
	struct quotes quotes;
};

static void write_hop(
	struct trip *trip, struct trip_booking *booking, const struct hop *hop)
{
	struct perch_tx *tx = &booking->tx;
	struct perch_reserve *halves = &booking->wanted[tx->op_count];
	size_t count = 0;

	for (size_t i = 0; i < 2; i++) {
		if (hop->sites[i] != NULL)
			halves[count++] = (struct perch_reserve){
				.port = hop->sites[i]->port,
				.pad = hop->sites[i]->pad,
				.start = hop->start[i],
				.end = hop->end[i],
				.aircraft = trip->flight.aircraft,
				.movement = i == LEG_LANDING ? PERCH_ARRIVAL
							     : PERCH_DEPARTURE,
				.tier = (unsigned)options_number(
					&trip->wallet->options, "tier", 0, 7),
			};
	}

	if ((count == 2 ? perch_tx_pair(tx, &halves[0], &halves[1])
			: perch_tx_reserve(tx, halves)) != PERCH_OK)
		wallet_refuse(trip->wallet, "--depart --for",
			"the mission must end before 2100");
}

/* Without --max-price, the agreed prices become the limits. */
static void keep_booking(struct trip *trip, const struct trip_booking *booking,
	const struct perch_tx_status *status)
{
	struct quotes *limits = &trip->limits;

	trip->has_new_booking = true;
	trip->new_booking = status->ops[booking->tx.op_count - 1].reservation;
	for (size_t i = 0; i < booking->tx.op_count; i++) {
		const struct perch_outcome *quote = &booking->quotes.agreed[i];

		if (!trip->wallet->json)
			policy_print_price(trip->wallet, &status->ops[i]);
		if (booking->quotes.has_max_price || !quote->has_quote)
			continue;
		limits->max_price += quote->price;
		if (!booking->quotes.has_max_hourly &&
			quote->hourly > limits->max_hourly) {
			limits->has_max_hourly = true;
			limits->max_hourly = quote->hourly;
		}
	}
}

/* Return the position of the operation that was refused, or QUOTES_MAX. */
static size_t find_refused(const struct perch_tx_status *status)
{
	for (size_t i = 0;
		status != NULL && i < status->op_count && i < QUOTES_MAX; i++) {
		if (status->ops[i].code != REFUSAL_GRANTED &&
			status->ops[i].code != REFUSAL_ROLLED_BACK)
			return i;
	}
	return QUOTES_MAX;
}

/* Return how much later a refused window could be granted, or 0. */
static time_ms delay_of(
	const struct perch_outcome *refusal, const struct perch_reserve *wanted)
{
	for (size_t i = 0; i < refusal->free_count; i++) {
		const struct perch_slot *slot = &refusal->free[i];

		if (strcmp(slot->pad, wanted->pad) == 0 &&
			slot->start > wanted->start)
			return slot->start - wanted->start;
	}
	return 0;
}

/* The pilot looks at the ground station, and may take off without an answer. */
static bool on_question(void *context)
{
	struct trip *trip = context;

	if (perch_now() >= trip->remind_at) {
		trip->remind_at = perch_now() + TRIP_REPEAT_MS;
		autopilot_show(trip->autopilot, SEVERITY_WARNING,
			"NOT cleared: sign the price in the terminal");
	}
	autopilot_status(trip->autopilot, &trip->aircraft);
	return !trip->aircraft.is_armed;
}

static void on_send(void *context, const struct perch_tx *tx)
{
	trip_add_own(context, &tx->id);
}

/* Return false if the mission's price is unknown. */
static bool read_limits(struct trip *trip, struct quotes *out)
{
	struct quotes limits = quotes_read(trip->wallet);

	/* An aircraft in the air must land, whatever its mission has cost. */
	if (limits.has_max_price && !trip->stage.was_in_air &&
		!trip_spent(trip, &limits.spent))
		return false;
	/* An armed aircraft cannot wait for an answer on the terminal. */
	if (!limits.has_max_price && trip->aircraft.is_armed &&
		quotes_would_ask(trip->wallet))
		limits = trip->limits;

	limits.is_in_air = trip->stage.was_in_air;
	limits.may_wait = on_question;
	limits.will_send = on_send;
	limits.context = trip;
	*out = limits;
	return true;
}

/* Book the hops from `first` on, at `depart` or the next free time. `stay`: the
 * landing before them. Return an exit code. */
static int book_route(struct trip *trip, struct trip_route *route, size_t first,
	time_ms depart, struct stop stay)
{
	static struct trip_booking booking;
	struct wallet *wallet = trip->wallet;
	time_ms length = wallet_duration(wallet, "for"),
		latest = depart + TRIP_GAP_MS;
	struct result result;
	uint64_t request;

	if (!read_limits(trip, &booking.quotes)) {
		trip->stage.change_at = perch_now() + FLIGHT_ASK_AGAIN_MS;
		trip_status(trip, "not_cleared",
			N_("NOT cleared: no answer from the ledger"));
		return EXIT_UNKNOWN;
	}

	for (size_t tries = 0; tries < BOOKING_TRIES; tries++) {
		time_ms began = perch_now();

		perch_tx_start(&booking.tx, PERCH_ALL);
		booking.wanted[0] = (struct perch_reserve){0};
		if (stay.exists)
			turnaround_fit(wallet, &booking.tx, &stay, depart,
				depart + length);
		booking.quotes.is_turnaround[0] = booking.tx.op_count > 0;
		route_schedule(route, first, depart, length);
		for (size_t i = first; i < route->count; i++)
			write_hop(trip, &booking, &route->hops[i]);

		result = quotes_send(
			wallet, &booking.quotes, &booking.tx, &request);
		if (result.exit_code != EXIT_REFUSED && !result.not_sent)
			trip_keep_own(trip);
		if (result.exit_code == EXIT_GRANTED) {
			keep_booking(trip, &booking, result.tx_status);
			return EXIT_GRANTED;
		}
		size_t op = find_refused(result.tx_status);
		if (op >= booking.tx.op_count || booking.quotes.was_refused)
			break;

		const struct perch_outcome *refusal =
			&result.tx_status->ops[op];
		const struct perch_reserve *wanted = &booking.wanted[op];
		if (refusal->code == REFUSAL_PAST) {
			depart += perch_now() - began + TRIP_SOON_MS;
		} else if (wanted->port == NULL) {
			stay.exists = false;
		} else {
			time_ms delay = delay_of(refusal, wanted);

			if (delay == 0 || depart + delay > latest)
				break;
			depart += delay;
			trip->is_delayed |= first == 0;
			trip_status(trip, "taken",
				N_("%s/%s is taken: booking later"),
				wanted->port, wanted->pad);
		}
	}

	if (result.exit_code == EXIT_UNKNOWN)
		trip->pending_until = result.valid_until;
	trip->flight.quotes.was_refused = booking.quotes.was_refused;
	trip->stage.change_at = perch_now() + REFUSED_PAUSE_MS;
	trip_status(trip, "not_reserved", N_("NOT cleared: not booked, %s"),
		result.reason);
	return wallet_print_result(wallet, &result);
}

/* After a restart, a booking without a record would count as the desk's, and
 * would not be given back. */
static bool can_record(struct trip *trip)
{
	int error = trip_save_own(trip);

	if (error == 0)
		return true;
	trip_status(trip, "not_reserved",
		N_("NOT cleared: not booked, see the terminal"));
	fprintf(stderr,
		wallet_localize(trip->wallet,
			"%s.%s.booked: %s, so the mission is not booked; put "
			"the key file, or a link to it, into a folder that "
			"you can write to\n"),
		wallet_text(trip->wallet, "key"), trip->flight.aircraft,
		strerror(error));
	trip->stage.change_at = perch_now() + REFUSED_PAUSE_MS;
	return false;
}

static int book_rest(struct trip *trip)
{
	size_t first = trip->booked_count;
	const struct site *from = trip->route.hops[first].sites[LEG_TAKE_OFF];
	time_ms depart = wallet_time(trip->wallet, "depart");
	time_ms soonest =
		perch_now() + TRIP_SOON_MS + (from != NULL ? from->lead_ms : 0);
	struct stops stops = {0};
	struct stop *stay = &stops.before;

	trip_count_booked(trip);
	if (first > 0)
		soonest = trip->booked[first - 1].halves[LEG_LANDING].end +
			  from->buffers_ms;
	if (depart < soonest || trip->next_leg > 0)
		depart = soonest;

	trip->wanted_at = depart;
	if (first == 0 &&
		stops_find(trip->wallet, &stops, trip->flight.aircraft, depart,
			depart, NULL) &&
		stay->exists) {
		trip_count(trip, &stay->other);

		/* Only `leave_early` shortens the stay after an emergency. */
		trip->is_delayed = stay->other.state == PERCH_CONTINGENT &&
				   stay->other.end > depart;
		soonest = trip->is_delayed ? stay->other.end + stay->buffers_ms
					   : stops_first_start(stay, soonest);
		if (depart < soonest)
			depart = soonest;
	}
	return book_route(trip, &trip->route, first, depart, *stay);
}

void trip_book_landing(struct trip *trip)
{
	const struct goal *goal = &trip->stage.goal;
	struct trip_route route = {.count = 1,
		.hops = {{.sites = {NULL, goal->site},
			.flight_ms = goal->remaining_ms}}};

	route_schedule(&route, 0, perch_now() + TRIP_SOON_MS,
		wallet_duration(trip->wallet, "for"));
	if (trip_give_back(trip, 0,
		    route.hops[0].end[LEG_LANDING] + goal->site->buffers_ms) &&
		book_route(trip, &route, 0, perch_now() + TRIP_SOON_MS,
			(struct stop){0}) != EXIT_REFUSED) {
		trip->stage.is_followed = false;
		trip->stage.change_at = 0;
	}
}

/* Add the longest time that is free and within the limit. Return false if an
 * answer is missing, so that another try is needed. */
static bool extend_stay(struct trip *trip, struct perch_reservation *stay)
{
	const struct quotes limits = quotes_read(trip->wallet);
	const char *currency = limits.currency[0] != '\0'
				       ? limits.currency
				       : stay->terms->rate->currency;
	struct perch_tx tx;
	uint64_t left;

	if (!trip_price_left(trip, &left))
		return false;

	for (time_ms more = BATTERY_CHANGE_MS; more >= SHORTEST_STAY_MS;
		more /= 2) {
		perch_tx_start(&tx, PERCH_ALL);
		if (perch_tx_extend(&tx, &stay->id, stay->end + more, left,
			    currency) != PERCH_OK)
			break;

		int code = trip_send_checked(trip, &tx);
		if (code == EXIT_GRANTED)
			stay->end += more;
		if (code == EXIT_UNKNOWN)
			trip->unanswered_end = stay->end;
		if (code != EXIT_REFUSED)
			return code == EXIT_GRANTED;
	}
	return true;
}

void trip_extend_stay(struct trip *trip)
{
	struct perch_reservation *stay = &trip->stay;
	const struct perch_id id = stay->id;

	if (stay->state != PERCH_OCCUPIED ||
		perch_now() + STAY_AHEAD_MS < stay->end ||
		!trip_may_change(trip) ||
		!stops_reservation(trip->wallet, &id, stay))
		return;

	bool was_extended =
		trip->unanswered_end != 0 && stay->end > trip->unanswered_end;
	if (stay->state != PERCH_OCCUPIED ||
		(!was_extended && perch_now() + STAY_AHEAD_MS < stay->end))
		return;

	/* A parked aircraft has an `until`, and does not overstay. */
	if (!was_extended && stay->until == 0 && !extend_stay(trip, stay))
		return;
	trip_show_stay(trip);
	*stay = (struct perch_reservation){0};
}

/* Show how booked[index] differs from the mission, and the way out. */
static void show_other_flight(struct trip *trip, size_t index)
{
	const struct perch_reservation *halves = trip->booked[index].halves;
	const struct perch_reservation *first =
		first_half(&trip->booked[index]);
	const struct hop *hop = &trip->route.hops[index];
	enum leg_end end = site_is_booked(hop->sites[0], &halves[0])
				   ? LEG_LANDING
				   : LEG_TAKE_OFF;
	time_ms repeat_at = trip->repeat_at;
	char hex[2 * sizeof(first->id) + 1];

	/* With a wrong --aircraft, this would be the landing of another one. So
	 * only a run that has seen the flight ends it. */
	bool is_airborne = (first->flags & PERCH_AIRBORNE) != 0;
	if (is_airborne)
		trip_status(trip, "airborne",
			N_("NOT cleared: the last flight has not ended"));
	else
		trip_show_mismatch(trip, end, hop->sites[end], &halves[end]);

	if (trip->repeat_at != repeat_at)
		fprintf(stderr,
			wallet_localize(trip->wallet,
				"  if that flight will not be "
				"flown: perch-wallet %s %s\n"),
			is_airborne ? "end-flight" : "cancel",
			perch_hex(hex, &first->id, sizeof(first->id)));
}

int trip_book(struct trip *trip)
{
	const struct hop *hop = &trip->route.hops[0];

	if (!trip_may_change(trip))
		return TRIP_GOES_ON;
	if (!find_flights(trip)) {
		trip_status(trip, "not_cleared",
			N_("NOT cleared: no answer from the ledger"));
		return TRIP_GOES_ON;
	}

	size_t count = trip_matches(trip);
	if (trip->stage.was_in_air) {
		if (trip->booked_count > 0)
			trip->booked_count = count > 0 ? count : 1;
		trip_count_booked(trip);
	} else if (count == trip->route.count) {
		(void)trip_give_back(trip, count, 0);
		trip->booked_count = count;
		trip_count_booked(trip);
		if (trip->next_leg == 0)
			trip_show_plan(trip);
	} else if (count < trip->booked_count) {
		show_other_flight(trip, count);
		(void)trip_give_back(trip, count, 0);
		return TRIP_GOES_ON;
	} else if (hop->sites[0] == NULL && hop->sites[1] == NULL) {
		trip_status(trip, "bad_mission",
			N_("NOT cleared: the mission uses no pad of "
			   "--mavlink-pads"));
		return TRIP_GOES_ON;
	} else if (perch_now() < trip->pending_until) {
		/* A second booking would find its pads taken by the first, and
		 * move behind it. */
		return TRIP_GOES_ON;
	} else {
		trip->stage.change_at = 0;
		return !can_record(trip) || book_rest(trip) == EXIT_REFUSED
			       ? EXIT_REFUSED
			       : TRIP_GOES_ON;
	}

	if (confirm_flights(trip))
		follow_first(trip);
	return TRIP_GOES_ON;
}
