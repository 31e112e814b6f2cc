/* plan/uncleared.c -- see uncleared.h. */
#include "plan/uncleared.h"

#include <string.h>

#include "client/history.h"
#include "contract/refusal.h"
#include "plan/facts_state.h"
#include "plan/locked.h"

static bool has_flag(const struct perch_reservation *flight, unsigned flag)
{
	return (flight->flags & flag) != 0;
}

bool uncleared_is_asking(const struct perch_reservation *flight)
{
	bool is_waiting_emergency = flight->state == PERCH_CONTINGENT &&
				    has_flag(flight, PERCH_EMERGENCY);

	return flight->asked != 0 && !landing_is_on_pad(flight) &&
	       (flight->state == PERCH_CONFIRMED || is_waiting_emergency);
}

bool uncleared_is_answer(unsigned code)
{
	return code == REFUSAL_GRANTED || code == REFUSAL_STATE ||
	       code == REFUSAL_WINDOW || code == REFUSAL_PAD_CLOSED ||
	       code == REFUSAL_PAD_UNUSABLE || code == REFUSAL_PAD_STALE ||
	       code == REFUSAL_PAD_BUSY || code == REFUSAL_PORT_RULE ||
	       code == REFUSAL_DESTINATION || code == REFUSAL_PAD_STOPPED ||
	       code == REFUSAL_LOCKED || code == REFUSAL_UNSEEN_EMERGENCY;
}

/* ---- pads ---- */

/* An immediate closure has begun, also if the reader's clock is slow. */
bool uncleared_closure_applies(const struct perch_closure *closure,
	const struct perch_reservation *flight, time_ms now)
{
	return (!closure->planned || closure->from <= now) &&
	       now < closure->until &&
	       !(has_flag(flight, PERCH_INSISTS) &&
		       closure->from < flight->asked);
}

static const struct perch_closure *find_closure(const struct perch_pad *pad,
	const struct perch_reservation *flight, time_ms now)
{
	for (size_t i = 0; i < pad->closures_count; i++) {
		if (uncleared_closure_applies(&pad->closures[i], flight, now))
			return &pad->closures[i];
	}
	return NULL;
}

static const struct perch_reservation *find_occupant(
	const struct uncleared_question *question)
{
	for (size_t i = 0; i < question->count; i++) {
		const struct perch_reservation *one =
			&question->reservations[i];

		if (landing_is_on_pad(one) &&
			strcmp(one->pad, question->flight->pad) == 0)
			return one;
	}
	return NULL;
}

/* `due`: when the pad must be open. `needs_empty_pad`: the aircraft wants to
 * land there now. */
static struct uncleared_reason judge_pad(
	const struct uncleared_question *question, time_ms due,
	bool needs_empty_pad)
{
	const struct perch_reservation *flight = question->flight;
	const struct perch_pad *pad =
		question->port != NULL
			? port_pad_named(question->port, flight->pad)
			: NULL;
	struct uncleared_reason reason = {.port = question->port, .pad = pad};

	if (pad == NULL)
		return (struct uncleared_reason){0};

	const struct perch_closure *closure = find_closure(pad, flight, due);
	const struct perch_reservation *occupant = find_occupant(question);

	if (pad->stops_count > 0) {
		reason.cause = UNCLEARED_STOPPED;
	} else if (closure != NULL ||
		   (!pad->open && !has_flag(flight, PERCH_INSISTS))) {
		reason.cause = UNCLEARED_CLOSED;
		reason.closure = closure;
	} else if (needs_empty_pad && pad->standing_count > 0 &&
		   pad->standing->by_person) {
		/* A sensor that has missed this aircraft makes the pad
		 * unusable, but the report says more. */
		reason.cause = UNCLEARED_STANDING;
	} else if (question->now < pad->unusable_until &&
		   !has_flag(flight, PERCH_EMERGENCY)) {
		reason.cause = UNCLEARED_UNUSABLE;
	} else if (pad->blocked && flight->movement != PERCH_DEPARTURE) {
		reason.cause = UNCLEARED_BLOCKED;
	} else if (needs_empty_pad && occupant != NULL) {
		reason.cause = UNCLEARED_OCCUPIED;
		reason.occupant = occupant;
	} else {
		return (struct uncleared_reason){0};
	}
	return reason;
}

struct uncleared_reason uncleared_pad(const struct uncleared_question *question)
{
	const struct perch_reservation *flight = question->flight;

	return judge_pad(question, question->now,
		flight->movement == PERCH_ARRIVAL &&
			!landing_is_on_pad(flight));
}

/* A closure that ends before the landing does not prevent the take-off. Neither
 * does an aircraft on that pad: it can leave in time, or be the one that waits.
 */
static struct uncleared_reason judge_landing_pad(
	const struct uncleared_question *question)
{
	if (question->flight->movement != PERCH_DEPARTURE ||
		question->other == NULL)
		return (struct uncleared_reason){0};

	struct uncleared_reason reason = judge_pad(
		&(struct uncleared_question){.flight = question->other,
			.now = question->now,
			.port = question->other_port},
		latest_of(question->now, question->other->start), false);
	reason.is_at_destination = reason.cause != UNCLEARED_NONE;
	return reason;
}

/* ---- ports, locks and refusals ---- */

static struct uncleared_reason judge_ports(
	const struct uncleared_question *question)
{
	const struct perch_port_verdict *destination = question->destination;

	if (question->readiness != PERCH_PORT_READY &&
		question->readiness != PERCH_PORT_UNKNOWN)
		return (struct uncleared_reason){
			UNCLEARED_UNREADY, .readiness = question->readiness};
	if (destination != NULL && destination->must_wait)
		return (struct uncleared_reason){
			UNCLEARED_DESTINATION, .readiness = destination->state};
	return (struct uncleared_reason){0};
}

static struct uncleared_reason judge_locks(
	const struct uncleared_question *question)
{
	const struct perch_reservation *flight = question->flight;
	const struct perch_port *port = question->port;

	if (port == NULL)
		return (struct uncleared_reason){0};

	const struct perch_pad *pad = locked_in_way(port, flight->pad, flight);
	if (pad != NULL)
		return (struct uncleared_reason){
			locked_is_overdue(pad->lock, question->now)
				? UNCLEARED_LOCK_OVERDUE
				: UNCLEARED_LOCKED,
			port, pad};

	pad = locked_share(port, flight->pad, flight, question->now);
	if (pad != NULL)
		return (struct uncleared_reason){
			UNCLEARED_UNSEEN_EMERGENCY, port, pad};
	return (struct uncleared_reason){0};
}

/* The port's record shows a stop or a lock, and also that it is over. So such a
 * refusal is outdated if the record has none. */
static struct uncleared_reason judge_refusal(
	const struct uncleared_question *question)
{
	const struct perch_outcome *refusal = question->refusal;

	if (refusal == NULL || refusal->code == REFUSAL_GRANTED)
		return (struct uncleared_reason){0};
	if (question->port != NULL && (refusal->code == REFUSAL_PAD_STOPPED ||
					      refusal->code == REFUSAL_LOCKED))
		return (struct uncleared_reason){0};
	return (struct uncleared_reason){UNCLEARED_REFUSED, .refusal = refusal};
}

struct uncleared_reason uncleared_obstacle(
	const struct uncleared_question *question)
{
	struct uncleared_reason reason = uncleared_pad(question);

	if (reason.cause == UNCLEARED_NONE)
		reason = judge_landing_pad(question);
	if (reason.cause == UNCLEARED_NONE)
		reason = judge_ports(question);
	if (reason.cause == UNCLEARED_NONE)
		reason = judge_locks(question);
	if (reason.cause == UNCLEARED_NONE)
		reason = judge_refusal(question);
	return reason;
}

struct uncleared_reason uncleared_why(const struct uncleared_question *question)
{
	const struct perch_reservation *flight = question->flight;
	bool is_airborne = has_flag(flight, PERCH_AIRBORNE);
	bool has_other = question->other != NULL;

	if (has_flag(flight, PERCH_STRANDED))
		return (struct uncleared_reason){UNCLEARED_STRANDED};
	if (flight->movement == PERCH_ARRIVAL && has_other && !is_airborne)
		return (struct uncleared_reason){UNCLEARED_NOT_LEFT};
	if (question->now < flight->start && !has_flag(flight, PERCH_EMERGENCY))
		return (struct uncleared_reason){is_airborne && !has_other
							 ? UNCLEARED_NOT_FREE
							 : UNCLEARED_EARLY};
	return uncleared_obstacle(question);
}

/* ---- codes ---- */

static const struct {
	const char *name;
	enum refusal refusal;
} uncleared_codes[] = {
	[UNCLEARED_NONE] = {"none", REFUSAL_GRANTED},
	[UNCLEARED_STRANDED] = {"stranded", REFUSAL_DESTINATION},
	[UNCLEARED_NOT_LEFT] = {"not_left", REFUSAL_GRANTED},
	[UNCLEARED_NOT_FREE] = {"not_free", REFUSAL_WINDOW},
	[UNCLEARED_EARLY] = {"early", REFUSAL_WINDOW},
	[UNCLEARED_STOPPED] = {"stopped", REFUSAL_PAD_STOPPED},
	[UNCLEARED_CLOSED] = {"closed", REFUSAL_PAD_CLOSED},
	[UNCLEARED_STANDING] = {"standing", REFUSAL_PAD_BUSY},
	[UNCLEARED_UNUSABLE] = {"unusable", REFUSAL_PAD_UNUSABLE},
	[UNCLEARED_BLOCKED] = {"blocked", REFUSAL_PAD_BUSY},
	[UNCLEARED_OCCUPIED] = {"occupied", REFUSAL_PAD_BUSY},
	[UNCLEARED_UNREADY] = {"unready", REFUSAL_GRANTED},
	[UNCLEARED_DESTINATION] = {"destination", REFUSAL_DESTINATION},
	[UNCLEARED_LOCKED] = {"locked", REFUSAL_LOCKED},
	[UNCLEARED_LOCK_OVERDUE] = {"lock_overdue", REFUSAL_LOCKED},
	[UNCLEARED_UNSEEN_EMERGENCY] = {"unseen_emergency",
		REFUSAL_UNSEEN_EMERGENCY},
	[UNCLEARED_REFUSED] = {"refused", REFUSAL_GRANTED},
};

const char *uncleared_name(enum uncleared_cause cause)
{
	return uncleared_codes[cause].name;
}

unsigned uncleared_refusal(const struct uncleared_reason *reason)
{
	if (reason->cause == UNCLEARED_REFUSED)
		return reason->refusal->code;
	return reason->is_at_destination
		       ? REFUSAL_DESTINATION
		       : uncleared_codes[reason->cause].refusal;
}
