/* fly/pilot/divert.c -- an aircraft in the air waits for its pad: show the crew
 * the other places, or take one by the user's policy.
 *
 * No port moves a flight. Without a policy, the pilot moves none either, except
 * to where the aircraft is seen to go (air.c).
 */
#include "internal.h"

#include <string.h>

#include "plan/places.h"
#include "restore.h"

enum {
	/* Most landings are cleared sooner. The crew must see the places within
	 * 10 s. */
	LIST_MS = 5000,
};

static struct pilot_leg *landing_of(struct pilot *pilot)
{
	return &pilot->flight.legs[LEG_LANDING];
}

/* ---- the choice ---- */

/* The ledger does not steer an aircraft. One that still flies its mission would
 * come down on the pad that a diversion gives to others. */
static bool is_steerable(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;

	return !pilot->settings.has_autopilot ||
	       (is->is_connected && is->landed != LANDING &&
		       !pilot_is_on_ground(pilot) &&
		       (is->is_held || is->is_paused ||
			       is->mode == FLIGHT_PILOT));
}

/* True if the landing has an emergency that may yet be cleared. The policy does
 * not divert then, because a go-around would end the emergency. */
static bool keeps_emergency(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct pilot_traffic *traffic = &pilot->flight.traffic;

	return leg->is_emergency && pilot->now < leg->reservation.end &&
	       !traffic_bars_landing(traffic) && !traffic->is_lock_overdue &&
	       !traffic->exceeds_share;
}

/* True if the policy chooses now. After a colleague's go-around, or too many
 * diversions, a person does. */
static bool is_due(const struct pilot *pilot)
{
	const struct pilot_wait *wait = &pilot->flight.wait;

	return pilot->settings.divert_ms != 0 &&
	       !pilot->flight.legs[LEG_LANDING].awaits_person &&
	       pilot->now >= wait->since + pilot->settings.divert_ms &&
	       wait->left_count < PILOT_DIVERSIONS_MAX && is_steerable(pilot) &&
	       !keeps_emergency(pilot);
}

static bool is_at(
	const struct landing_place *place, const char *port, const char *pad)
{
	return strcmp(place->port->name, port) == 0 &&
	       strcmp(place->pad, pad) == 0;
}

/* Without a pad's position, the pilot would not see the aircraft arrive. */
static bool has_position(
	const struct pilot *pilot, const struct landing_place *place)
{
	const struct site *site = sites_find(
		&pilot->settings.sites, place->port->name, place->pad);

	return !pilot->settings.has_autopilot ||
	       (site != NULL && position_is_valid(site->position));
}

static bool was_left(
	const struct pilot *pilot, const struct landing_place *place)
{
	const struct pilot_wait *wait = &pilot->flight.wait;

	for (size_t i = 0; i < wait->left_count; i++) {
		if (place->kind != PLACE_SAME_PAD &&
			is_at(place, wait->left[i].port, wait->left[i].pad))
			return true;
	}
	return false;
}

/* True for the pad at which a colleague has broken off the landing. */
static bool is_broken_off(
	const struct pilot *pilot, const struct landing_place *place)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];

	return leg->awaits_person && place->kind == PLACE_SAME_PAD &&
	       !is_at(place, leg->sent_to.port, leg->sent_to.pad);
}

static struct place_wishes wishes_of(
	const struct pilot *pilot, const struct place_list *list)
{
	struct place_wishes wishes = {0};

	for (size_t i = 0; i < list->count; i++) {
		if (!has_position(pilot, list->places[i]) ||
			is_broken_off(pilot, list->places[i]))
			wishes.barred |= 1u << i;
		if (was_left(pilot, list->places[i]))
			wishes.last |= 1u << i;
	}
	return wishes;
}

/* ---- the go-around ---- */

/* True if an answer shows that the last diversion cannot get its place. The
 * ledger also grants a go-around whose window is not free. */
static bool is_in_vain(struct pilot *pilot, const struct pilot_answer *answer)
{
	const struct pilot_diversion *diversion = &landing_of(pilot)->diversion;

	if (answer->outcome != PILOT_GRANTED)
		return answer->outcome == PILOT_REFUSED &&
		       !pilot_is_refused_for_version(answer);

	const struct perch_outcome *got = answer->status->ops;
	return strcmp(got->port, diversion->to.port) != 0 ||
	       strcmp(got->pad, diversion->to.pad) != 0 ||
	       got->end < diversion->end;
}

static void on_diversion(struct pilot *pilot, const struct pilot_answer *answer)
{
	/* An evaluator that offers false places must not use up all
	 * diversions. */
	if (is_in_vain(pilot, answer))
		pilot_act(pilot, PILOT_SWITCH_EVALUATOR);

	pilot_note_block(pilot, answer);
	pilot_check_key(pilot, answer);
	pilot_end_move(pilot, answer);
	budget_count_forfeit(pilot, &pilot->change.old, answer->outcome,
		pilot->change.forfeit);
}

/* Submit `change_tx`, in place of a change that has sent nothing. */
static void send_go_around(struct pilot *pilot, const char *port,
	const char *pad, pilot_handler *on_answer)
{
	/* A survey that is under way would begin another change. */
	pilot_drop_survey(pilot);
	pilot->change = (struct pilot_change){0};
	pilot->change_tx.valid_until =
		pilot->now +
		earlier_of(pilot->settings.timeout_ms, PLACES_LEAD_MS);
	pilot_send_move(pilot, port, pad, on_answer);
}

/* A go-around would end an emergency that is on its way. It need not wait for a
 * change that has sent nothing: slow dry runs can follow each other without a
 * gap. */
static bool may_send(const struct pilot *pilot)
{
	return (pilot->change.call == 0 || !pilot->change.is_sent) &&
	       pilot->flight.emergency_call == 0;
}

static void divert(struct pilot *pilot, const struct place_list *list,
	const struct landing_place *place)
{
	struct perch_tx *tx = pilot_empty(&pilot->change_tx);

	if (places_write(tx, list, place) != PERCH_OK) {
		pilot_act(pilot, PILOT_SWITCH_EVALUATOR);
		return;
	}

	struct pilot_leg *leg = landing_of(pilot);
	send_go_around(pilot, place->port->name, place->pad, on_diversion);
	pilot->change.old = list->question.landing;
	pilot->change.forfeit = place->price.forfeit;
	leg->move.arrives_at = place->port->arrival;
	leg->move.position = place->position;

	leg->diversion = (struct pilot_diversion){leg->move.to, place->start,
		place->end, place->port->arrival, place->position,
		place->price.price, place->price.hourly};
	memcpy(leg->diversion.currency, place->price.currency,
		sizeof(leg->diversion.currency));
}

/* ---- after a restore ---- */

/* The budget has counted the forfeit of the lost go-around already. */
static void on_repeated(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_leg *leg = landing_of(pilot);

	pilot_note_block(pilot, answer);
	pilot_check_key(pilot, answer);
	pilot_end_move(pilot, answer);
	if (is_in_vain(pilot, answer))
		leg->repeat_until = earlier_of(leg->repeat_until, pilot->now);
}

static bool repeat(struct pilot *pilot, struct perch_go_around op)
{
	struct pilot_leg *leg = landing_of(pilot);

	op.reservation = &leg->reservation.id;
	op.version = leg->reservation.version;
	leg->repeat_at = pilot->now + PILOT_SOON_MS;
	if (perch_tx_go_around(pilot_empty(&pilot->change_tx), &op) != PERCH_OK)
		return false;
	send_go_around(pilot, op.port, op.pad, on_repeated);
	return true;
}

/* The crew was told to fly there. The window keeps its length and its price
 * limit. */
static void repeat_diversion(struct pilot *pilot)
{
	struct pilot_leg *leg = landing_of(pilot);
	struct pilot_diversion *lost = &leg->diversion;

	if (lost->start < pilot->now) {
		lost->end += pilot->now - lost->start;
		lost->start = pilot->now;
	}
	if (!repeat(pilot, (struct perch_go_around){.port = lost->to.port,
				   .pad = lost->to.pad,
				   .start = lost->start,
				   .end = lost->end,
				   .price_max = lost->price,
				   .hourly_max = lost->hourly,
				   .currency = lost->currency}))
		return;
	leg->move.arrives_at = lost->arrives_at;
	leg->move.position = lost->position;
}

static void give_up_diversion(struct pilot *pilot)
{
	struct pilot_leg *leg = landing_of(pilot);
	const struct perch_reservation *r = &leg->reservation;

	leg->repeat_until = 0;
	pilot_report(pilot, "diversion_lost",
		N_("LOST %s/%s: your pad is %s/%s"), leg->diversion.to.port,
		leg->diversion.to.pad, r->port, r->pad);
	pilot_show_way(pilot, r->port, r->pad, (struct position){0});
}

/* Withdraw a clearance that a colleague has broken off. The colleague's place
 * has no proof, so the pilot does not sign it. A go-around without a port would
 * take the alternate, but one whose window is too short keeps the slot. */
static void repeat_stop(struct pilot *pilot)
{
	const struct perch_reservation *r = &landing_of(pilot)->reservation;

	(void)repeat(pilot, (struct perch_go_around){.port = r->port,
				    .pad = r->pad,
				    .start = pilot->now,
				    .end = pilot->now + 1});
}

void pilot_repeat_go_around(struct pilot *pilot)
{
	struct pilot_leg *leg = landing_of(pilot);

	if (pilot->restored_at == 0 || leg->read_height == 0 ||
		!pilot_has_caught_up(pilot))
		return;

	/* A later decision of the crew or of a colleague stands. */
	bool is_settled =
		leg->is_emergency || leg->was_on_pad || leg_is_over(leg);
	if (is_settled || leg->awaits_person || !is_steerable(pilot) ||
		pilot_has_diversions_pad(leg))
		leg->repeat_until = 0;
	if (is_settled || pilot->now < leg->repeat_at || !may_send(pilot))
		return;

	/* An old history may lack a repetition that the nodes have granted, so
	 * only a current one shows that the diversion is lost. */
	if (pilot->now < leg->repeat_until)
		repeat_diversion(pilot);
	else if (leg->repeat_until != 0 && !pilot_is_stale(pilot))
		give_up_diversion(pilot);
	else if (leg->awaits_person && leg->reservation.state == PERCH_CLEARED)
		repeat_stop(pilot);
}

/* ---- the list ---- */

/* Show the list once in each wait, and again if its advice changes. */
static void show_places(struct pilot *pilot, const struct place_list *list,
	const struct landing_place *choice)
{
	struct pilot_wait *wait = &pilot->flight.wait;
	struct pilot_pad advice = {0};

	if (choice != NULL) {
		memcpy(advice.port, choice->port->name, sizeof(advice.port));
		memcpy(advice.pad, choice->pad, sizeof(advice.pad));
	}
	if (wait->has_listed && strcmp(advice.port, wait->advice.port) == 0 &&
		strcmp(advice.pad, wait->advice.pad) == 0)
		return;

	wait->has_listed = true;
	wait->advice = advice;
	pilot_act(pilot, PILOT_SHOW_PLACES)->places =
		(struct pilot_places){list, choice};
	if (choice == NULL || choice->kind == PLACE_SAME_PAD)
		return;

	pilot_report(pilot, "place", N_("another place is free: %s/%s"),
		advice.port, advice.pad);
	pilot_show_way(pilot, advice.port, advice.pad, choice->position);
}

/* A list has no proof, so "no usable place" stands only when each evaluator has
 * had its turn. Return true if the next one is asked. That happens at once,
 * because the switches of air.c could otherwise give each list to the same
 * evaluator. */
static bool ask_next_evaluator(
	struct pilot *pilot, const struct pilot_answer *answer, bool has_place)
{
	struct pilot_wait *wait = &pilot->flight.wait;

	if (has_place || ++wait->tries >= answer->number) {
		wait->tries = 0;
		return false;
	}
	pilot_act(pilot, PILOT_SWITCH_EVALUATOR);
	return true;
}

void pilot_on_places(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_wait *wait = &pilot->flight.wait;
	const struct place_list *list = answer->places;

	if (!pilot_is_answer(&wait->call, answer))
		return;
	wait->read_at = pilot->now;
	wait->has_failed = answer->outcome != PILOT_GRANTED ||
			   list->question.landing.version !=
				   landing_of(pilot)->reservation.version;
	if (wait->has_failed) {
		(void)ask_next_evaluator(
			pilot, answer, answer->outcome == PILOT_GRANTED);
		return;
	}

	struct place_wishes wishes = wishes_of(pilot, list);
	const struct landing_place *any = places_choose(list, &wishes);
	budget_limit_places(pilot, &wishes);
	const struct landing_place *choice = places_choose(list, &wishes);

	if (ask_next_evaluator(
		    pilot, answer, (is_due(pilot) ? choice : any) != NULL))
		return;
	if (is_due(pilot) && choice != NULL) {
		if (may_send(pilot))
			divert(pilot, list, choice);
		return;
	}

	if (is_due(pilot) && any != NULL && !wait->is_too_dear)
		pilot_report(pilot, "too_dear",
			N_("not diverted: %s/%s is above --max-price"),
			any->port->name, any->pad);
	wait->is_too_dear = is_due(pilot) && any != NULL;
	show_places(pilot, list, any);
}

static time_ms next_list_at(const struct pilot *pilot)
{
	const struct pilot_wait *wait = &pilot->flight.wait;

	if (wait->tries > 0)
		return pilot->now;
	if (is_due(pilot))
		return wait->read_at < wait->since + pilot->settings.divert_ms
			       ? pilot->now
			       : wait->read_at + LIST_MS;
	if (wait->read_at == 0)
		return wait->since + LIST_MS;
	return wait->read_at +
	       (wait->has_failed ? PILOT_AGAIN_MS : PILOT_REPEAT_MS);
}

/* True if the landing waits, and the pilot may look for other places. A
 * restored ledger can have a clearance that a colleague has broken off. */
static bool is_left_waiting(struct pilot *pilot)
{
	const struct pilot_leg *leg = landing_of(pilot);
	unsigned state = leg->reservation.state;

	return (state == PERCH_CONFIRMED || state == PERCH_CONTINGENT ||
		       (state == PERCH_CLEARED && leg->awaits_person)) &&
	       !leg->was_on_pad && !pilot_is_missing(pilot);
}

void pilot_serve_wait(struct pilot *pilot, bool wants_to_land)
{
	struct pilot_wait *wait = &pilot->flight.wait;
	bool awaits_person = landing_of(pilot)->awaits_person;

	if (!wants_to_land || !is_left_waiting(pilot)) {
		wait->since = 0;
		wait->call = 0;
		return;
	}
	/* The policy's time begins anew with a person's request. */
	if (wait->since == 0 || wait->awaits_person != awaits_person) {
		wait->awaits_person = awaits_person;
		wait->since = pilot->now;
		wait->read_at = 0;
		wait->tries = 0;
		wait->has_listed = wait->is_too_dear = false;
	}

	if (wait->call == 0 && pilot->now >= next_list_at(pilot) &&
		!pilot_is_stale(pilot) && pilot_has_caught_up(pilot)) {
		struct pilot_action *call =
			pilot_call(pilot, PILOT_READ_PLACES, &wait->call);

		/* The history lacks requests, and without one the list would
		 * expect the aircraft only when its window begins. */
		call->reservation = landing_of(pilot)->reservation;
		call->reservation.asked = wait->since;
		call->id = call->reservation.id;
	}
}
