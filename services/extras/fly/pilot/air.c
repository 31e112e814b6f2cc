/* fly/pilot/air.c -- get an aircraft in the air a landing where it really goes.
 *
 * Its own later flights can be in the way of a new window. They are then given
 * back in the same transaction, and booked again after the landing.
 */
#include "internal.h"

#include <string.h>

#include "contract/policy/local_time.h"
#include "monitor/describe.h"
#include "plan/plan.h"

enum {
	EXTENSION_MS = 90000,
	EXTENDING_MS = 6000,    /* a request waits so long for an extension */
	AHEAD_MS = 180000,      /* from a new window's start to the touchdown */
	BLIND_AHEAD_MS = 45000, /* from a request to an unheard touchdown */
	/* A crew that was sent to another pad gets so much time to turn. While
	 * the mission flies on, its pad must soon be booked again. */
	TURN_MS = 7000,
	HELD_TURN_MS = 30000,
};

static const struct perch_reservation *landing_of(const struct pilot *pilot)
{
	return &pilot->flight.legs[LEG_LANDING].reservation;
}

/* ---- a new window ---- */

static void try_window(struct pilot *pilot);

/* Only a refusal leads to the next try: a timeout does not show that a flight
 * is in the way. */
static void on_window(struct pilot *pilot, const struct pilot_answer *answer)
{
	size_t cancels = pilot->change_tx.op_count - 1;

	pilot->flight.has_dropped_later |=
		cancels > 0 && answer->outcome == PILOT_UNKNOWN;
	if (answer->outcome == PILOT_REFUSED) {
		pilot->change.tries++;
		try_window(pilot);
	} else if (answer->outcome == PILOT_GRANTED && cancels > 0) {
		pilot->booked_count = 1;
		pilot_report(pilot, "given_back",
			N_("unused flights given back: %zu"), cancels);
	}
}

static void on_move(struct pilot *pilot, const struct pilot_answer *answer)
{
	const struct pilot_change *change = &pilot->change;

	pilot_note_block(pilot, answer);
	pilot_end_move(pilot, answer);
	budget_count_forfeit(
		pilot, &change->old, answer->outcome, change->forfeit);
	if (answer->outcome != PILOT_GRANTED) {
		if (answer->outcome == PILOT_UNKNOWN)
			on_window(pilot, answer);
		if (pilot->move_extra_ms < pilot->settings.timeout_ms)
			pilot->move_extra_ms += PILOT_SOON_MS;
		return;
	}

	pilot->move_extra_ms = 0;
	on_window(pilot, answer);
	pilot_report(
		pilot, "moved", N_("landing moved to %s"), change->site->name);

	/* Restart the wait before an emergency, so that the port has time to
	 * clear the new pad. Do not restart it for an earlier window on the
	 * booked pad: repeated moves would put off the emergency for ever.
	 * Neither restart it if an emergency was sent since this move began. */
	if (pilot->flight.emergency_call == 0 &&
		change->had_declared == pilot->flight.has_declared &&
		change->site == pilot->flight.goal.site &&
		(change->old.state != PERCH_CONFIRMED ||
			!site_is_booked(change->site, &change->old)))
		pilot->flight.goal.urgent_since = 0;
}

/* The move expires before its window begins, and before the next one is sent.
 */
static void submit_move(struct pilot *pilot)
{
	const struct site *site = pilot->change.site;

	pilot->change_tx.valid_until =
		earlier_of(pilot->now + pilot->settings.timeout_ms,
			pilot->change.start - 1);
	pilot_send_move(pilot, site->port, site->pad, on_move);
}

/* Submit the go-around only if its dry run has got the new window, and there is
 * time left for the transaction. The ledger also grants a go-around whose
 * window is not free. The landing then stays where it is, but loses its
 * clearance and its request. */
static void on_dry_move(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_change *change = &pilot->change;
	size_t last = pilot->change_tx.op_count - 1;

	if (answer->status == NULL || pilot_is_outdated(pilot) ||
		landing_of(pilot)->version != change->old.version)
		return;

	/* A return has turned away from the new pad meanwhile. */
	if (pilot->flight.goal.is_doubtful &&
		!site_is_booked(change->site, &change->old))
		return;

	/* The aircraft has a usable clearance by now, which the go-around would
	 * withdraw. */
	if (pilot_cleared_until(pilot, LEG_LANDING, change->site) != 0 &&
		!pilot->flight.legs[LEG_LANDING].is_cut_short)
		return;

	pilot->latency_ms = 2 * (pilot->now - change->called_at);
	if (change->called_at + pilot->latency_ms >= change->start) {
		/* The transaction would arrive after the window's start. Try
		 * once more, with the latency that this dry run has measured.
		 */
		if (!change->was_slow)
			try_window(pilot);
		change->was_slow = true;
	} else if (answer->outcome == PILOT_GRANTED &&
		   answer->status->ops[last].start == change->start) {
		submit_move(pilot);
	} else {
		change->tries++;
		try_window(pilot);
	}
}

static enum perch_err write_move(struct pilot *pilot, time_ms end)
{
	const struct goal *goal = &pilot->flight.goal;
	struct pilot_change *change = &pilot->change;

	change->start = pilot->now + PILOT_SOON_MS + pilot->latency_ms +
			pilot->move_extra_ms;
	if (!goal->is_near && goal->remaining_ms > AHEAD_MS)
		change->start += goal->remaining_ms - AHEAD_MS;

	return perch_tx_go_around(&pilot->change_tx,
		&(struct perch_go_around){
			.reservation = &change->old.id,
			.version = change->old.version,
			.port = change->site->port,
			.pad = change->site->pad,
			.start = change->start,
			.end = end,
			.price_max = change->bid,
			.hourly_max = pilot->settings.max_hourly,
			.currency = change->currency,
		});
}

static time_ms window_end(const struct pilot *pilot)
{
	return pilot->now + pilot->flight.goal.remaining_ms + GOAL_SPARE_MS +
	       (pilot->change.tries % 2 == 0 ? EXTENSION_MS : 0);
}

/* Write the cancellations that make room for the new window. While the aircraft
 * is far from another pad that it heads for, the desk's flights stay, because
 * the crew may yet resume the mission. The desk's flights of other missions are
 * cancelled only in the last try, which has the tightest window, and only for
 * an aircraft that is near its pad. */
static void write_cancels(struct pilot *pilot)
{
	const struct pilot_change *change = &pilot->change;
	bool is_near = pilot->flight.goal.is_near;
	time_ms until = window_end(pilot) + change->site->buffers_ms;

	pilot_write_cancels(pilot, 1, change->is_move && !is_near ? 0 : until);
	if (change->is_move && is_near)
		pilot_add_other_cancels(pilot, change->tries == 3 ? until : 0);
}

/* Move or extend the landing. Try a roomy window and a tight one, first with
 * the later flights and then without them. */
static void try_window(struct pilot *pilot)
{
	struct pilot_change *change = &pilot->change;
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	for (; change->tries == 2 || change->tries == 3; change->tries++) {
		write_cancels(pilot);
		if (tx->op_count > 0)
			break;
	}
	/* A dry run has no proof, so the next evaluator gets the next round. */
	if (change->tries == 4)
		pilot_act(pilot, PILOT_SWITCH_EVALUATOR);
	if (change->tries == 4 || pilot_is_outdated(pilot))
		return;

	time_ms end = window_end(pilot);
	if (change->is_move && write_move(pilot, end) == PERCH_OK)
		pilot_change(pilot, PILOT_DRY_RUN, on_dry_move);
	if (!change->is_move &&
		perch_tx_extend(tx, &change->old.id, end, 0, NULL) == PERCH_OK)
		pilot_try(pilot, on_window);
}

/* An aircraft must land, so the move goes ahead even without a quote. The whole
 * price of the old window then counts as forfeited. If the survey has failed,
 * too, the move bids nothing (budget_left). */
static void on_quote(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_change *change = &pilot->change;
	const char *currency = pilot->settings.currency;

	if (answer->outcome != PILOT_GRANTED) {
		change->forfeit = budget_price_of(&change->old);
	} else if (answer->quote != NULL) {
		change->forfeit = answer->quote->forfeit;
		/* The ledger takes a limit only in the port's own currency. */
		if (plan_limit_applies(currency, answer->quote->currency))
			currency = answer->quote->currency;
	}
	memcpy(change->currency, currency, sizeof(change->currency));
	try_window(pilot);
}

static void on_pad(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome != PILOT_GRANTED ||
		!traffic_is_pad_ready(
			answer->timetable, pilot->change.site, pilot->now))
		return;

	pilot_empty(&pilot->change_tx);
	if (pilot->settings.has_max_price &&
		write_move(pilot, window_end(pilot)) == PERCH_OK)
		pilot_change(pilot, PILOT_READ_QUOTE, on_quote);
	else
		on_quote(pilot,
			&(struct pilot_answer){.outcome = PILOT_GRANTED});
}

/* An emergency can bring an ended landing back, beside the one that was booked
 * in its place. Return that one while the port would still answer its request;
 * or NULL. */
static const struct perch_reservation *find_second(const struct pilot *pilot)
{
	const struct perch_reservation *landing = landing_of(pilot);

	if ((landing->flags & PERCH_AIRBORNE) == 0)
		return NULL;
	for (size_t i = 0; i < pilot->entry_count; i++) {
		const struct pilot_entry *entry = &pilot->entries[i];
		const struct perch_reservation *r = &entry->reservation;

		if (entry->is_listed && r->state == PERCH_CONFIRMED &&
			r->movement == PERCH_ARRIVAL && r->asked != 0 &&
			!r->has_pair && (r->flags & PERCH_AIRBORNE) == 0 &&
			!history_same_id(&r->id, &landing->id))
			return r;
	}
	return NULL;
}

static void drop_second_landing(struct pilot *pilot)
{
	const struct perch_reservation *second = find_second(pilot);

	if (second == NULL || !pilot_may_change(pilot) ||
		perch_tx_cancel(pilot_empty(&pilot->change_tx), &second->id) !=
			PERCH_OK)
		return;
	pilot->flight.has_dropped_later = true;
	pilot_try(pilot, NULL);
}

static void change_landing(struct pilot *pilot, struct landing_needs needs)
{
	struct pilot_change *change = &pilot->change;

	if (!(needs.booking || needs.move || needs.extension)) {
		drop_second_landing(pilot);
		return;
	}

	/* In an emergency, the price that was refused is signed at once. */
	if (pilot->flight.awaits_desk &&
		goal_is_emergency(&pilot->flight.goal, pilot->now)) {
		pilot->flight.awaits_desk = false;
		pilot->flight.change_at = 0;
	}
	if (!pilot_may_change(pilot))
		return;
	if (needs.booking) {
		/* The desk can sign a price that the limits have refused. So
		 * look for its booking before each further try. */
		if (pilot->flight.awaits_desk)
			pilot->flight.is_followed = false;
		else
			pilot_book_landing(pilot);
		pilot->flight.awaits_desk = false;
		return;
	}

	change->old = *landing_of(pilot);
	change->is_move = needs.move;
	change->bid = budget_left(pilot);
	if (needs.move) {
		change->on_answer = on_pad;
		pilot_call_timetable(
			pilot, &change->call, change->site->port, 1);
	} else {
		try_window(pilot);
	}
}

/* Cancel the mission's later flights if a go-around has put the landing behind
 * the next take-off. That take-off cannot be flown, and keeps the landing's
 * window from beginning early. Return true while it is still booked. */
static bool drop_overtaken(struct pilot *pilot)
{
	const struct perch_reservation *next =
		&pilot->booked[1].halves[LEG_TAKE_OFF];
	time_ms start = landing_of(pilot)->start;

	if (pilot->booked_count < 2 || next->state != PERCH_CONFIRMED ||
		next->start >= start || pilot->now >= start)
		return false;
	if (pilot_may_change(pilot))
		(void)pilot_give_back(pilot, 1, start);
	return true;
}

/* ---- an emergency ---- */

/* Return the landing that remains after a wrong `end_flight`, if an emergency
 * needs it; or NULL. The ledger takes the aircraft to be on the ground, so it
 * refuses an emergency with a new landing until that is due. */
static const struct perch_reservation *find_ended(const struct pilot *pilot)
{
	const struct perch_reservation *r = landing_of(pilot);
	bool is_ahead = r->state == PERCH_CONFIRMED && !r->has_pair &&
			(r->flags & PERCH_AIRBORNE) == 0 &&
			pilot->now < r->start;

	if (r->state == PERCH_CONTINGENT && describe_is_ended(r))
		return r;
	if (r->state != 0 && !is_ahead)
		return NULL;

	for (size_t i = 0; i < pilot->entry_count; i++) {
		r = &pilot->entries[i].reservation;
		if (r->state == PERCH_CONTINGENT && describe_is_ended(r))
			return r;
	}
	return NULL;
}

/* The emergency never insists on a closed pad. A descent does not show that a
 * person has decided to land there: the crew may be absent. */
void pilot_declare(struct pilot *pilot, const struct site *site)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct perch_reservation *ended = find_ended(pilot);
	const struct perch_reservation *r =
		ended != NULL ? ended : landing_of(pilot);
	struct perch_tx *tx = &pilot->emergency_tx;

	/* Name the version only if it is current. The ledger ignores the pad of
	 * an emergency whose version was overtaken. So the landing could stay
	 * on a pad that the aircraft has left, for as long as the evaluator is
	 * silent. */
	bool is_current = !pilot_is_stale(pilot) && pilot_has_caught_up(pilot);
	const struct perch_declare_emergency op = {&r->id,
		site != NULL ? site->port : NULL,
		site != NULL ? site->pad : NULL, 0, is_current ? r->version : 0,
		r->port, r->pad, r->start};

	if (flight->emergency_call != 0 || pilot->now < flight->declare_at ||
		perch_tx_declare_emergency(pilot_empty(tx), &op) != PERCH_OK)
		return;

	/* An emergency without a version that arrives late would undo a later
	 * move, so let it expire soon. Repetitions stay valid for longer,
	 * because the link may be too slow for that limit. */
	if (flight->declare_at == 0 && site != NULL)
		tx->valid_until = pilot->now + pilot->settings.timeout_ms;
	flight->declare_at = pilot->now + PILOT_AGAIN_MS;
	flight->declared = *r;
	pilot_call(pilot, PILOT_SUBMIT, &flight->emergency_call)->tx = tx;
}

void pilot_on_emergency(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_flight *flight = &pilot->flight;
	struct pilot_leg *leg = &flight->legs[LEG_LANDING];

	if (!pilot_is_answer(&flight->emergency_call, answer))
		return;
	pilot_note_block(pilot, answer);
	pilot_check_key(pilot, answer);
	pilot_end_declaring(pilot, answer->outcome);

	/* The next survey finds the landing that is in the air again. */
	if (answer->outcome != PILOT_REFUSED &&
		!history_same_id(&flight->declared.id, &leg->reservation.id)) {
		pilot_drop_survey(pilot);
		flight->is_followed = false;
		flight->change_at = 0;
	}

	/* Leave a gap before the next try. No move and no request is sent while
	 * an emergency is unanswered, so tries without a gap would block them.
	 */
	if (answer->outcome == PILOT_GRANTED)
		leg->is_emergency |= leg->read_height < answer->status->height;
	else if (answer->status != NULL)
		flight->declare_at = pilot->now + PILOT_REFUSED_MS;
	else if (flight->declare_at <= pilot->now)
		flight->declare_at = pilot->now + 1;
}

/* True if a hold or the crew keeps the aircraft from coming down. */
static bool is_kept_up(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;

	return is->is_protected || is->is_held || is->is_paused ||
	       (is->mode == FLIGHT_PILOT &&
		       !goal_is_chosen(&pilot->flight.goal, pilot->now));
}

static bool may_declare(const struct pilot *pilot)
{
	const struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *leg = &flight->legs[LEG_LANDING];

	/* An emergency would lift a colleague's go-around, which may protect a
	 * person on the pad. */
	if (leg->awaits_person && is_kept_up(pilot))
		return false;
	/* A diversion has ended the emergency for an occupied pad. A second
	 * emergency would give the new pad up. */
	if ((pilot->aircraft.is_held || pilot->aircraft.is_paused) &&
		traffic_bars_landing(&flight->traffic) && flight->has_declared)
		return false;
	/* Without a current evaluator, the pilot would miss a colleague's
	 * go-around on the booked pad. So the same condition applies there. */
	if (pilot_is_stale(pilot))
		return !leg->is_emergency &&
		       !(is_kept_up(pilot) && site_is_booked(flight->goal.site,
						      &leg->reservation));
	return !leg->is_emergency || pilot_has_caught_up(pilot);
}

/* ---- each step ---- */

static void request_landing(struct pilot *pilot)
{
	if (pilot->flight.emergency_call == 0)
		pilot_request(pilot, LEG_LANDING);
}

/* Allow requests again when a colleague has moved the landing, and the aircraft
 * is seen to go to the new pad. In a manual mode, the goal is simply the booked
 * pad and shows no turn. So the aircraft must then be above that pad. */
static void check_turn(struct pilot *pilot)
{
	struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct goal *goal = &pilot->flight.goal;
	const struct aircraft_status *is = &pilot->aircraft;

	if (goal->site != NULL && goal->is_near &&
		strcmp(goal->site->port, leg->sent_to.port) == 0 &&
		strcmp(goal->site->pad, leg->sent_to.pad) == 0 &&
		(is->mode != FLIGHT_PILOT ||
			sites_pad(&pilot->settings.sites, is->position) ==
				goal->site)) {
		leg->awaits_person = false;
		leg->sent_to = (struct pilot_pad){0};
	}
}

/* True if a move must wait. For a recalled or contingent landing, a request is
 * tried first, because it gets a window by itself. And a crew that was just
 * sent to another pad gets time to turn, before the pilot moves the landing
 * back to the mission's pad. */
static bool is_move_early(const struct pilot *pilot, struct landing_needs needs)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct aircraft_status *is = &pilot->aircraft;

	if (needs.request &&
		(leg->was_on_pad || leg->reservation.state == PERCH_CONTINGENT))
		return leg->request_refusal == 0 && !leg->awaits_person;
	return is->mode == FLIGHT_MISSION &&
	       pilot->flight.goal.urgent_since == 0 &&
	       pilot->now < leg->sent_away_at +
				    (is->is_held ? HELD_TURN_MS : TURN_MS);
}

/* Record whether the window ends before the touchdown. The clearance ends with
 * the window, and a later touchdown is an incursion. That is still better than
 * to stop a descent, or an aircraft that must land. So only an aircraft that
 * can wait counts as short of time. */
static void check_time_left(struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;
	struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	bool can_wait = !is->is_battery_low && !is->is_failsafe &&
			(is->is_held || is->landed != LANDING);
	bool is_short =
		can_wait && leg->reservation.end < pilot_touchdown_at(pilot);

	leg->is_cut_short &= is_short;
	if (!is_short || leg->reservation.state != PERCH_CONFIRMED)
		leg->short_since = 0;
	else if (leg->short_since == 0)
		leg->short_since = pilot->now;
}

static void watch_goal(struct pilot *pilot)
{
	const struct goal *goal = &pilot->flight.goal;
	bool is_waiting =
		goal->is_near &&
		pilot_cleared_until(pilot, LEG_LANDING, goal->site) == 0;

	pilot_watch(pilot, is_waiting ? goal->site : NULL);
}

/* Work out what the landing needs. Only the timetable shows PERCH_AIRBORNE, so
 * assume that flag while no current timetable was read. Otherwise a silent
 * evaluator would cause a second booking, or prevent an emergency. */
static struct landing_needs find_needs(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	struct perch_reservation landing = leg->reservation;

	if (landing.state == PERCH_CONFIRMED &&
		(!leg->has_flags || pilot_is_stale(pilot)))
		landing.flags |= PERCH_AIRBORNE;

	/* A request, a move and an emergency each recall a reported landing,
	 * and make it a contingent one in the air. */
	if (leg->was_on_pad) {
		landing.state = PERCH_CONTINGENT;
		landing.flags |= PERCH_AIRBORNE;
	}

	struct landing_needs needs = goal_needs(
		&pilot->flight.goal, &landing, leg->is_emergency, pilot->now);
	needs.request |= leg->was_on_pad;
	needs.emergency |= find_ended(pilot) != NULL &&
			   pilot->flight.goal.site != NULL &&
			   goal_is_emergency(&pilot->flight.goal, pilot->now);
	return needs;
}

void pilot_serve_landing(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	const struct pilot_leg *leg = &flight->legs[LEG_LANDING];
	struct goal *goal = &flight->goal;

	budget_note_landing(pilot);
	goal_update(goal, &pilot->settings.sites, &pilot->aircraft,
		&pilot->route, &leg->reservation, pilot->now);
	struct landing_needs needs = find_needs(pilot);
	check_time_left(pilot);
	check_turn(pilot);
	watch_goal(pilot);

	bool has_fault =
		(goal->site == NULL && pilot->aircraft.is_held) ||
		(pilot->route.fault.fit != SITE_PAD && goal->is_planned &&
			(!goal->is_near || goal->site == NULL)) ||
		(pilot->route.overflight.site != NULL &&
			(!goal->is_near || pilot->aircraft.is_held));
	if (!has_fault || !pilot_show_fault(pilot))
		pilot_show_clearance(pilot, LEG_LANDING, goal->site);

	/* Only an emergency and a request work without an evaluator. */
	if (needs.emergency && may_declare(pilot))
		pilot_declare(pilot, goal->site);
	/* A cleared landing cannot be extended. So if the window is too short,
	 * the request waits up to EXTENDING_MS for the extension. */
	if (needs.request && pilot->now >= leg->short_since + EXTENDING_MS)
		request_landing(pilot);
	pilot_serve_wait(pilot,
		goal->is_near && site_is_booked(goal->site, &leg->reservation));
	if (pilot_is_stale(pilot) || flight->emergency_call != 0 ||
		!pilot_has_caught_up(pilot))
		return;

	needs.move &= !is_move_early(pilot, needs);
	/* The aircraft is held because its clearance ends before the touchdown.
	 * Get a new window now, or the hold would last until that clearance has
	 * run out. */
	needs.move |= leg->is_cut_short && pilot->aircraft.is_held &&
		      pilot_cleared_until(pilot, LEG_LANDING, goal->site) != 0;
	pilot_find_later(pilot);
	if (!needs.request ||
		!(drop_overtaken(pilot) || pilot_serve_inbound(pilot)))
		change_landing(pilot, needs);
}

/* Serve a flight without telemetry. The aircraft flies on, and the ports may
 * still hear it. So request its landing by the last estimate, but only if its
 * last goal is the booked pad. A request for another pad would confirm a
 * colleague's move that the aircraft may not follow. */
void pilot_serve_unheard(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;
	struct goal *goal = &flight->goal;

	flight->was_in_air |=
		flight->legs[LEG_TAKE_OFF].reservation.state == PERCH_RELEASED;
	if (flight->was_in_air && !flight->is_followed) {
		pilot_find(pilot);
		return;
	}
	if (pilot_is_missing(pilot))
		pilot_show_missing(pilot);
	else
		pilot_status(pilot, "unheard",
			N_("waiting for the aircraft's telemetry"));
	if (!flight->was_in_air || flight->is_down)
		return;

	if (goal->since == 0)
		goal_update(goal, &pilot->settings.sites, &pilot->aircraft,
			&pilot->route, landing_of(pilot), pilot->now);
	goal->course_since = 0;
	pilot_serve_wait(pilot, false);
	pilot->in_air_at = pilot->now;
	if (site_is_booked(goal->site, landing_of(pilot)) &&
		(goal->is_near ||
			pilot->now + BLIND_AHEAD_MS >=
				pilot->received_at + goal->remaining_ms))
		request_landing(pilot);
	watch_goal(pilot);
}
