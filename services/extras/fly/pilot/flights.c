/* fly/pilot/flights.c -- go from one flight to the next, and give back those
 * that will not be flown.
 */
#include "internal.h"

#include <string.h>

#include "base/check.h"
#include "monitor/describe.h"
#include "plan/stop.h"

/* ---- following ---- */

void pilot_follow_first(struct pilot *pilot)
{
	struct pilot_flight *flight = &pilot->flight;

	for (size_t i = 0; i < 2; i++) {
		const struct perch_reservation *r = &pilot->booked[0].halves[i];

		flight->legs[i] = (struct pilot_leg){0};
		if (pilot->booked_count > 0)
			flight->legs[i] = (struct pilot_leg){
				.exists = r->state != 0,
				.reservation = *r,
				.has_requested = r->nonce != 0,
				.awaits_person =
					(r->flags & PERCH_WENT_AROUND) != 0,
				.stopped_nonce = r->nonce,
				.old_version = r->version,
			};
	}

	const struct pilot_leg *landing = &flight->legs[LEG_LANDING];
	if (landing->awaits_person) {
		struct pilot_action *shown = pilot_act(pilot, PILOT_SHOW_STOP);

		shown->end = LEG_LANDING;
		shown->reservation = landing->reservation;
	}

	flight->is_followed = true;
	flight->restarts = pilot->aircraft.restarts;
	flight->change_at = 0;
	flight->has_tried_ending = flight->has_ended_landing = false;
	pilot->current_at = pilot->now;
	pilot->head_height = pilot->survey.height;
	pilot->head_count++;
	pilot_poll_legs(pilot);
}

void pilot_forget(struct pilot *pilot)
{
	/* Record the clearances that this flight has used. Their proofs stay
	 * valid until they expire, and must not permit the next flight
	 * (on_proof). Drop the height after that: a restored ledger could use
	 * it again for a new clearance. */
	if (pilot->now >= pilot->used_until)
		pilot->used_height = 0;
	for (size_t i = 0; i < 2 && pilot->flight.was_in_air; i++) {
		const struct perch_clearance *proof =
			&pilot->flight.legs[i].proof;

		if (proof->height > pilot->used_height)
			pilot->used_height = proof->height;
		if (proof->until > pilot->used_until)
			pilot->used_until = proof->until;
	}

	pilot_drop_survey(pilot);
	pilot->booked_count = 0;
	pilot->flight = (struct pilot_flight){.planned = pilot->route.hops[0]};
}

void pilot_advance(struct pilot *pilot)
{
	size_t count =
		pilot->flight.has_dropped_later ? 1 : pilot->booked_count;

	pilot->next_leg = pilot->flight.planned.legs[LEG_LANDING] + 1;
	pilot->stop_generation = pilot->aircraft.mission.generation;
	pilot_forget(pilot);

	/* A flight that somebody has cancelled must not be booked again.
	 * Following it ends the mission. */
	if (count > 1 &&
		first_half(&pilot->booked[1])->state == PERCH_CANCELLED) {
		pilot->booked_count = count - 1;
		memmove(pilot->booked, pilot->booked + 1,
			pilot->booked_count * sizeof(*pilot->booked));
		pilot_follow_first(pilot);
	}
}

struct pilot_ending *pilot_end(
	struct pilot *pilot, enum pilot_outcome outcome, const char *word)
{
	const struct pilot_leg *legs = pilot->flight.legs;
	struct pilot_action *action = pilot_act(pilot, PILOT_END);
	bool is_stopped = pilot->has_ended || pilot->is_aborted ||
			  pilot->is_price_refused;

	pilot->outcome = outcome;
	pilot->has_ended = is_stopped || !pilot->settings.flies_again;
	action->id = legs[LEG_TAKE_OFF].reservation.id;
	action->ending = (struct pilot_ending){outcome, word, pilot->has_ended,
		.may_repeat = !is_stopped && !pilot->company.is_locked_out &&
			      !legs[LEG_TAKE_OFF].awaits_person};

	pilot->pause = (struct pilot_pause){
		.is_on = true,
		.generation = pilot->aircraft.mission.generation,
		.restarts = pilot->flight.was_in_air ? pilot->flight.restarts
						     : pilot->aircraft.restarts,
		.was_armed = pilot->aircraft.is_armed,
		.busy_at = pilot->now,
		.stay = legs[LEG_LANDING].reservation,
	};
	pilot_forget(pilot);
	return &action->ending;
}

/* ---- giving back ---- */

void pilot_write_cancels(
	struct pilot *pilot, size_t first, time_ms needed_until)
{
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);
	bool has_gap = false;

	for (size_t i = first; i < pilot->booked_count; i++) {
		const struct perch_reservation *half =
			first_half(&pilot->booked[i]);

		/* After a cancelled flight, the next one would begin at the
		 * wrong port. Only booked[0] is replaced by a new landing. */
		bool is_in_way = half->start < needed_until || has_gap;
		has_gap = is_in_way && i > 0;
		if (half->state != 0 && half->state < PERCH_RELEASED &&
			!describe_is_ended(half) &&
			(is_in_way || pilot_is_own(pilot, &half->id)))
			CHECK(perch_tx_cancel(tx, &half->id) == PERCH_OK);
	}
}

/* True if this is the first half of an unused flight that is not followed. A
 * take-off's `cancel` also ends its landing. */
static bool is_other_flight(
	const struct pilot *pilot, const struct perch_reservation *r)
{
	const struct pilot_leg *legs = pilot->flight.legs;

	return !history_same_id(&r->id, &legs[0].reservation.id) &&
	       !history_same_id(&r->id, &legs[1].reservation.id) &&
	       r->state <= PERCH_CONFIRMED &&
	       !(r->has_pair && r->movement == PERCH_ARRIVAL);
}

/* True if the reservation is a half of booked[first], or of a later flight. */
static bool is_in_booked(
	const struct pilot *pilot, size_t first, const struct perch_id *id)
{
	for (size_t i = 2 * first; i < 2 * pilot->booked_count; i++) {
		if (history_same_id(id, &pilot->booked[i / 2].halves[i % 2].id))
			return true;
	}
	return false;
}

void pilot_add_other_cancels(struct pilot *pilot, time_ms needed_until)
{
	for (size_t i = 0;
		pilot->survey.is_complete && i < pilot->survey.unused_count;
		i++) {
		const struct pilot_entry *entry = pilot->survey.unused[i];
		const struct perch_reservation *r = &entry->reservation;

		if (is_other_flight(pilot, r) &&
			!is_in_booked(pilot, 0, &r->id) && r->until == 0 &&
			(r->flags & PERCH_AIRBORNE) == 0 &&
			(entry->is_own || r->start < needed_until))
			CHECK(perch_tx_cancel(&pilot->change_tx, &r->id) ==
				PERCH_OK);
	}
}

void pilot_note_cancels(
	struct pilot *pilot, const struct pilot_answer *answer, size_t count)
{
	pilot->flight.has_given_back |= answer->outcome != PILOT_REFUSED;
	pilot->flight.has_dropped_later |=
		pilot->flight.was_in_air && answer->outcome != PILOT_REFUSED;
	if (answer->outcome != PILOT_GRANTED)
		return;
	pilot->flight.change_at = 0;
	pilot_report(pilot, "given_back", N_("unused flights given back: %zu"),
		count);
}

static void on_cancels(struct pilot *pilot, const struct pilot_answer *answer)
{
	pilot_note_cancels(pilot, answer, pilot->change_tx.op_count);
}

static bool send_cancels(struct pilot *pilot, pilot_handler *on_end)
{
	if (pilot->change_tx.op_count == 0)
		return true;
	pilot_try(pilot, on_end);
	return false;
}

bool pilot_give_back(struct pilot *pilot, size_t first, time_ms needed_until)
{
	pilot_write_cancels(pilot, first, needed_until);
	return send_cancels(pilot, on_cancels);
}

/* True if the aircraft may yet use this landing. Without telemetry, it may have
 * started again: a request since the touchdown, or a clearance that has
 * answered one, can be for that flight. */
static bool may_be_needed(const struct pilot *pilot,
	const struct perch_reservation *r, bool goes_on)
{
	bool is_later = is_in_booked(pilot, 1, &r->id);

	if (pilot->aircraft.is_connected)
		return goes_on && is_later;
	return is_later || !pilot->flight.is_down ||
	       r->asked > pilot->in_air_at ||
	       (r->state == PERCH_CLEARED && r->asked == 0);
}

/* True if an emergency has left this landing in the air, beside the one that is
 * followed. */
static bool is_second_landing(
	const struct pilot *pilot, const struct pilot_entry *entry)
{
	const struct pilot_flight *flight = &pilot->flight;
	const struct perch_reservation *r = &entry->reservation;

	return (r->flags & PERCH_AIRBORNE) != 0 &&
	       !history_same_id(
		       &r->id, &flight->legs[LEG_LANDING].reservation.id) &&
	       (entry->is_own || history_same_id(&r->id, &flight->declared.id));
}

static void on_second_landing(
	struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome == PILOT_GRANTED)
		pilot->flight.change_at = 0;
}

/* `booked` lacks the flights of a mission that was changed in the air. A
 * mission that `goes_on` keeps its later legs. */
bool pilot_give_rest_back(struct pilot *pilot, bool goes_on)
{
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	for (size_t i = 0; i < pilot->survey.unused_count; i++) {
		const struct pilot_entry *entry = pilot->survey.unused[i];
		const struct perch_reservation *r = &entry->reservation;
		bool is_second = is_second_landing(pilot, entry);

		if (is_second && may_be_needed(pilot, r, goes_on))
			continue;

		/* A landing that the ledger has only guessed to be in the air
		 * must be cancelled, so that is tried first. */
		if (is_second && (pilot->flight.has_tried_cancels ||
					 r->state > PERCH_CONFIRMED))
			CHECK(perch_tx_end_flight(tx, &r->id, r->version) ==
				PERCH_OK);
		else if (is_second || (!goes_on && entry->is_own &&
					      is_other_flight(pilot, r)))
			CHECK(perch_tx_cancel(tx, &r->id) == PERCH_OK);
	}
	return send_cancels(pilot, goes_on ? on_second_landing : on_cancels);
}

static void on_left_over(struct pilot *pilot, const struct pilot_answer *answer)
{
	/* The next survey shows whether the landing is still left over. */
	if (pilot_is_refused_for_version(answer))
		return;

	pilot->flight.has_tried_left_over = answer->outcome != PILOT_UNKNOWN;
	pilot->flight.change_at = 0;
}

/* An unidentified landing keeps its window when its pad is vacated, and a new
 * flight may need that pad. Return true while the window is being given back.
 * The landing itself remains, so try only once for each booking. */
bool pilot_end_left_over(struct pilot *pilot)
{
	for (size_t i = 0;
		i < pilot->entry_count && !pilot->flight.has_tried_left_over;
		i++) {
		const struct pilot_entry *entry = &pilot->entries[i];
		const struct perch_reservation *r = &entry->reservation;

		if (entry->is_listed && stop_is_vacated(r) &&
			r->end > pilot->now &&
			perch_tx_end_flight(pilot_empty(&pilot->change_tx),
				&r->id, r->version) == PERCH_OK) {
			pilot_try(pilot, on_left_over);
			return true;
		}
	}
	return false;
}
