/* fly/pilot/book.c -- book the missing flights of a mission in one transaction,
 * at the next free time.
 */
#include "internal.h"

#include <string.h>

#include "contract/contract.h"
#include "plan/stop.h"

enum { BOOKING_TRIES = 16 };

static time_ms buffers_at(const struct pilot *pilot, const char *port)
{
	const struct sites *sites = &pilot->settings.sites;

	for (size_t i = 0; i < sites->count; i++) {
		if (strcmp(sites->all[i].port, port) == 0)
			return sites->all[i].buffers_ms;
	}
	return 0;
}

/* ---- the transaction ---- */

/* Let the stay of an aircraft on its pad last exactly up to the take-off. */
static enum perch_err write_stay(struct pilot *pilot, struct perch_tx *tx)
{
	const struct perch_reservation *stay = &pilot->change.old;
	time_ms until = pilot->change.depart - buffers_at(pilot, stay->port);
	bool holds = !pilot->settings.is_carried_away;

	if (stay->state != PERCH_OCCUPIED || (until > stay->end && !holds))
		return PERCH_OK;

	enum perch_err err = stop_write(tx, stay, until, pilot->now);
	if (tx->op_count > 0 && until > stay->end) {
		struct pilot_action *shown =
			pilot_act(pilot, PILOT_SHOW_TURNAROUND);

		shown->reservation = *stay;
		shown->until = until;
	}
	return err;
}

static enum perch_err write_hop(
	struct pilot *pilot, struct perch_tx *tx, const struct hop *hop)
{
	struct perch_reserve halves[2] = {0};
	size_t count = 0;

	for (size_t i = 0; i < 2; i++) {
		if (hop->sites[i] == NULL)
			continue;
		pilot->change.windows[tx->op_count + count] =
			(struct pilot_window){hop->sites[i], hop->start[i]};
		halves[count++] = (struct perch_reserve){
			.port = hop->sites[i]->port,
			.pad = hop->sites[i]->pad,
			.start = hop->start[i],
			.end = hop->end[i],
			.aircraft = pilot->settings.aircraft,
			.movement = i == LEG_LANDING ? PERCH_ARRIVAL
						     : PERCH_DEPARTURE,
			.tier = pilot->settings.tier,
		};
	}
	return count == 2 ? perch_tx_pair(tx, &halves[0], &halves[1])
			  : perch_tx_reserve(tx, halves);
}

/* ---- the tries ---- */

static void give_up(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot->flight.has_tried_left_over = false;
	pilot->is_price_refused = answer->is_price_refused;
	pilot->flight.awaits_desk = answer->is_price_refused &&
				    pilot->flight.was_in_air &&
				    !pilot->change.must_land;
	pilot->flight.change_at = pilot->now + PILOT_REFUSED_MS;
	pilot_status(pilot, "not_reserved", N_("NOT cleared: not booked, %s"),
		answer->reason != NULL ? answer->reason : "timeout");
	if (answer->ticket != 0)
		pilot_act(pilot, PILOT_SHOW_REFUSAL);

	if (answer->outcome == PILOT_UNKNOWN)
		pilot->pending_until = answer->valid_until;
	else if (!pilot->flight.was_in_air && !pilot->aircraft.is_armed)
		pilot_end(pilot, PILOT_REFUSED, "not_reserved");
}

/* Return the position of the operation that was refused, or `op_count`. */
static size_t find_refused(const struct perch_tx_status *status)
{
	size_t i = 0;

	while (i < status->op_count &&
		(status->ops[i].code == REFUSAL_GRANTED ||
			status->ops[i].code == REFUSAL_ROLLED_BACK))
		i++;
	return i;
}

/* Return how much later a refused window could be granted, or 0. */
static time_ms delay_of(
	const struct perch_outcome *refusal, const struct pilot_window *wanted)
{
	for (size_t i = 0; i < refusal->free_count; i++) {
		const struct perch_slot *slot = &refusal->free[i];

		if (strcmp(slot->pad, wanted->site->pad) == 0 &&
			slot->start > wanted->start)
			return slot->start - wanted->start;
	}
	return 0;
}

/* Change the booking so that it avoids a refusal. False: nothing would. */
static bool adapt(struct pilot *pilot, const struct perch_tx_status *status)
{
	struct pilot_change *change = &pilot->change;
	size_t op = find_refused(status);

	if (op == status->op_count || op >= pilot->change_tx.op_count ||
		op < change->cancel_count)
		return false;

	const struct pilot_window *wanted = &change->windows[op];
	if (status->ops[op].code == REFUSAL_PAST) {
		change->depart +=
			pilot->now - change->called_at + PILOT_SOON_MS;
		return true;
	}
	if (wanted->site == NULL) {
		change->old.state = 0;
		return true;
	}

	time_ms delay = delay_of(&status->ops[op], wanted);
	if (delay == 0 || change->depart + delay > change->latest)
		return false;
	change->depart += delay;
	pilot->is_delayed |= change->first == 0;
	pilot_status(pilot, "taken", N_("%s/%s is taken: booking later"),
		wanted->site->port, wanted->site->pad);
	return true;
}

static void expect_flights(
	struct pilot *pilot, const struct perch_tx_status *status)
{
	for (size_t i = 0; i < status->op_count; i++) {
		if (status->ops[i].has_reservation &&
			pilot->change_tx.ops[i].kind == PERCH_OP_RESERVE)
			pilot_expect(pilot, &status->ops[i].reservation);
	}
}

static void try_booking(struct pilot *pilot);

static void on_booking(struct pilot *pilot, const struct pilot_answer *answer)
{
	/* A booking in the air does not wait for an unanswered one to expire.
	 * So this refusal may mean that the earlier booking was granted and has
	 * the pad. Survey again before booking a later window. */
	bool may_be_booked = answer->outcome == PILOT_REFUSED &&
			     pilot->flight.was_in_air &&
			     pilot->pending_until != 0;

	if (answer->outcome == PILOT_UNKNOWN && pilot->flight.was_in_air &&
		answer->valid_until > pilot->air_booking_until)
		pilot->air_booking_until = answer->valid_until;

	pilot_note_block(pilot, answer);
	if (pilot->change.cancel_count > 0)
		pilot_note_cancels(pilot, answer, pilot->change.cancel_count);

	if (answer->outcome == PILOT_GRANTED) {
		pilot->is_price_refused = false;
		expect_flights(pilot, answer->status);
	} else if (may_be_booked) {
		pilot->pending_until = 0;
	} else if (answer->status == NULL || answer->is_price_refused ||
		   ++pilot->change.tries == BOOKING_TRIES ||
		   !adapt(pilot, answer->status)) {
		give_up(pilot, answer);
	} else if (!pilot_is_outdated(pilot)) {
		try_booking(pilot);
	}

	/* The next survey finds the new flights. */
	if (answer->outcome == PILOT_GRANTED || may_be_booked ||
		(answer->outcome == PILOT_UNKNOWN &&
			pilot->flight.was_in_air)) {
		pilot->flight.is_followed = false;
		pilot->flight.change_at = 0;
	}
}

static void try_booking(struct pilot *pilot)
{
	struct pilot_change *change = &pilot->change;
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	if (change->needed_until != 0)
		pilot_write_cancels(pilot, 0, change->needed_until);
	change->cancel_count = tx->op_count;

	enum perch_err err = write_stay(pilot, tx);
	struct pilot_booking booking = {
		/* An aircraft must land, whatever its mission has cost. */
		.spent = pilot->flight.was_in_air ? 0 : budget_spent(pilot),
		.is_retry = change->tries > 0,
		.is_unattended = pilot->aircraft.is_armed,
		.is_in_air = pilot->flight.was_in_air,
		.must_land = change->must_land,
	};

	change->windows[0].site = NULL;
	route_schedule(&change->route, change->first, change->depart,
		pilot->settings.window_ms);
	for (size_t i = change->first;
		i < change->route.count && err == PERCH_OK; i++)
		err = write_hop(pilot, tx, &change->route.hops[i]);

	const struct hop *hop = &change->route.hops[change->first];
	if (booking.is_in_air && hop->sites[LEG_TAKE_OFF] == NULL)
		booking.replaced = budget_of_landing(
			pilot, hop->end[LEG_LANDING] - hop->start[LEG_LANDING]);

	if (err == PERCH_OK)
		pilot_change(pilot, PILOT_BOOK, on_booking)->booking = booking;
	else
		give_up(pilot, &(struct pilot_answer){.outcome = PILOT_REFUSED,
				       .reason = "horizon"});
}

static void book(struct pilot *pilot, const struct trip_route *route,
	size_t first, time_ms depart)
{
	pilot->change.route = *route;
	pilot->change.first = first;
	pilot->change.depart = depart;
	pilot->change.latest = depart + PILOT_GAP_MS;
	try_booking(pilot);
}

/* ---- the windows to book ---- */

/* Return the first start of a take-off after this stay. Its window can end at
 * `soonest`, but only `leave_early` shortens it after an emergency. */
static time_ms leave_stay(struct pilot *pilot,
	const struct perch_reservation *stay, time_ms soonest)
{
	time_ms buffers_ms = buffers_at(pilot, stay->port);

	budget_count(pilot, &stay->id);
	pilot->change.old = *stay;
	pilot->is_delayed =
		stay->state == PERCH_CONTINGENT && stay->end > pilot->wanted_at;

	if (pilot->is_delayed || stay->end < soonest)
		return stay->end + buffers_ms;
	return stay->state == PERCH_OCCUPIED ? soonest + buffers_ms : soonest;
}

void pilot_book_rest(struct pilot *pilot)
{
	size_t first = pilot->booked_count;
	const struct site *from = pilot->route.hops[first].sites[LEG_TAKE_OFF];
	const struct pilot_entry *stay = pilot->survey.stay;
	time_ms depart = pilot_departure(pilot);
	time_ms soonest =
		pilot->now + PILOT_SOON_MS + (from != NULL ? from->lead_ms : 0);

	budget_count_booked(pilot);
	if (first > 0 && from != NULL)
		soonest = pilot->booked[first - 1].halves[LEG_LANDING].end +
			  from->buffers_ms;
	if (depart < soonest || pilot->next_leg > 0)
		depart = soonest;

	pilot->wanted_at = depart;
	if (first == 0 && stay != NULL)
		soonest = leave_stay(pilot, &stay->reservation, soonest);
	book(pilot, &pilot->route, first, depart > soonest ? depart : soonest);
}

void pilot_book_landing(struct pilot *pilot)
{
	const struct goal *goal = &pilot->flight.goal;
	time_ms depart = pilot->now + PILOT_SOON_MS;
	struct trip_route route = {.count = 1,
		.hops = {{.sites = {NULL, goal->site},
			.flight_ms = goal->remaining_ms}}};

	route_schedule(&route, 0, depart, pilot->settings.window_ms);
	pilot->change.needed_until =
		route.hops[0].end[LEG_LANDING] + goal->site->buffers_ms;
	pilot->change.must_land = goal_is_emergency(goal, pilot->now);
	if (!pilot_end_left_over(pilot))
		book(pilot, &route, 0, depart);
}
