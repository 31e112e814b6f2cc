/* fly/pilot/leg.c -- follow a take-off and a landing on the ledger, and request
 * their clearances.
 */
#include "internal.h"

#include <stdio.h>
#include <string.h>

#include "monitor/describe.h"
#include "ports.h"
#include "restore.h"

enum {
	HEAD_MS = 2000, /* between two checks of the evaluator's height */
	BEHIND_MS = 6000,
	RESUME_MS = 10000,   /* to leave a hold, and to gain speed */
	TELEMETRY_MS = 5000, /* a silent link counts as lost sooner */
	/* A port answers a request to take off for 2 minutes, and not at all if
	 * it came before the aircraft or before the pad's release. */
	RENEW_MS = 20000,
	RENEW_LANDING_MS = 2 * PILOT_AGAIN_MS,
	LATE_MS = 600000, /* see pilot_is_missing */
};

static struct pilot_action *about(const struct pilot *pilot, enum leg_end end,
	struct pilot_action *action)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];

	action->end = end;
	action->id = leg->reservation.id;
	action->reservation = leg->reservation;
	return action;
}

/* ---- the state of the flight ---- */

bool pilot_awaits_telemetry(const struct pilot *pilot, enum leg_end end)
{
	return pilot->now < pilot->flight.legs[end].changed_at + TELEMETRY_MS;
}

time_ms pilot_touchdown_at(const struct pilot *pilot)
{
	return pilot->now + pilot->flight.goal.remaining_ms +
	       (pilot->aircraft.is_held ? RESUME_MS : 0);
}

bool pilot_has_left(const struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_TAKE_OFF].reservation;

	if (r->state == PERCH_RELEASED || r->state == PERCH_CONTINGENT ||
		r->state == PERCH_EXPIRED)
		return true;
	return (r->flags & PERCH_UNREPORTED) != 0 &&
	       pilot->now >= r->until + PILOT_UNREPORTED_MS;
}

bool pilot_has_stayed(const struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_TAKE_OFF].reservation;

	return pilot->is_aborted && r->state == PERCH_CONFIRMED &&
	       (r->flags & PERCH_UNREPORTED) == 0 && r->asked == 0;
}

/* A slow link gets more time, as much as it has needed before. */
bool pilot_is_stale(const struct pilot *pilot)
{
	return pilot->flight.is_followed &&
	       pilot->now >= pilot->current_at + BEHIND_MS + pilot->head_ms;
}

bool pilot_has_caught_up(const struct pilot *pilot)
{
	for (size_t i = 0; i < 2 && pilot->flight.is_followed; i++) {
		const struct pilot_leg *leg = &pilot->flight.legs[i];

		if (leg->exists &&
			(leg->read_height == 0 ||
				leg->read_height < pilot->own_height))
			return pilot_is_stale(pilot);
	}
	return true;
}

/* Without a current evaluator, the pilot would miss a revocation. So a
 * take-off's clearance does not count then: waiting is safe on the ground. A
 * landing keeps its clearance, because the pilot could not read a new one, and
 * the aircraft would stay in its hold. */
time_ms pilot_cleared_until(
	const struct pilot *pilot, enum leg_end end, const struct site *site)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_clearance *proof =
		pilot_placed_clearance(pilot, end);

	if ((end == LEG_TAKE_OFF && pilot_is_stale(pilot)) ||
		leg->awaits_person || pilot->now < leg->repeat_until ||
		proof->height < leg->cleared_since)
		return 0;
	return goal_cleared_until(site, &leg->reservation, proof, pilot->now);
}

/* ---- a landing that a sensor has reported ---- */

bool pilot_is_above_pad(const struct pilot *pilot)
{
	return site_is_booked(
		sites_pad(&pilot->settings.sites, pilot->aircraft.position),
		&pilot->flight.legs[LEG_LANDING].reservation);
}

bool pilot_is_descending(const struct pilot *pilot)
{
	const struct aircraft_status *is = &pilot->aircraft;

	return pilot_is_above_pad(pilot) &&
	       (is->sink_m_s > 0 || (is->landed == LANDING && !is->is_held));
}

bool pilot_must_recall(const struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;

	return landing_can_be_recalled(r, pilot->now) &&
	       pilot->aircraft.is_connected && !pilot_is_on_ground(pilot) &&
	       !pilot->flight.has_touched_down && !pilot_is_descending(pilot) &&
	       !pilot_awaits_telemetry(pilot, LEG_LANDING);
}

/* ---- requests ---- */

/* Each new window keeps the pad from others, and keeps the port from ending the
 * landing. An aircraft without telemetry may long be in a field or a van, so
 * the pilot asks for new windows only for LATE_MS. A dispute does not shorten
 * that time, because any port can raise one. */
bool pilot_is_missing(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct perch_reservation *r = &leg->reservation;

	return !pilot->aircraft.is_connected && !leg->was_on_pad &&
	       !leg_is_over(leg) && r->state != PERCH_CLEARED &&
	       landing_needs_window(r, pilot->now) && leg->late_since != 0 &&
	       pilot->now >= leg->late_since + LATE_MS;
}

/* Only a new request lets a window begin when its pad has become free, or
 * replaces a window that is over. */
static bool is_landing_due(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct perch_reservation *r = &leg->reservation;
	bool is_ending = landing_needs_window(r, pilot->now);
	bool may_repeat = !leg->is_requested || pilot->now >= leg->renew_at;

	if (leg->read_height == 0 && !pilot_is_stale(pilot))
		return false;
	if (describe_is_ended(r) || pilot_is_missing(pilot))
		return false;
	if (leg->was_on_pad)
		return may_repeat && pilot_must_recall(pilot);
	if (r->state == PERCH_CONTINGENT)
		return may_repeat &&
		       (!leg->is_emergency || pilot->now >= r->end);
	return r->state == PERCH_CONFIRMED &&
	       (!leg->is_requested ||
		       (pilot->now >= leg->renew_at &&
			       (is_ending || pilot->now < r->start)));
}

/* The request names the version of the last change that was read. So it cannot
 * undo an abort that was not read yet, and none is sent after one that was. */
static bool is_take_off_due(const struct pilot *pilot)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_TAKE_OFF];

	return leg->reservation.state == PERCH_CONFIRMED &&
	       pilot->now < leg->reservation.end && !pilot->is_aborted &&
	       leg->read_height != 0 && !pilot_is_stale(pilot) &&
	       !pilot->flight.traffic.is_stopped &&
	       (!leg->is_requested || pilot->now >= leg->renew_at);
}

void pilot_request(struct pilot *pilot, enum leg_end end)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_reservation *r = &leg->reservation;
	bool is_landing = end == LEG_LANDING;

	if (leg->awaits_person || leg->request_call != 0 ||
		pilot->now < leg->ask_at || pilot->now < leg->repeat_until ||
		!(is_landing ? is_landing_due(pilot) : is_take_off_due(pilot)))
		return;

	leg->is_renewal = leg->is_requested;
	leg->renew_at = pilot->now + (is_landing ? RENEW_LANDING_MS : RENEW_MS);
	if (!leg->is_renewal)
		leg->ask_at = leg->explain_at = pilot->now + PILOT_AGAIN_MS;
	leg->has_requested = leg->is_unconfirmed = true;
	if (leg->late_since == 0 && landing_needs_window(r, pilot->now))
		leg->late_since = pilot->now;

	struct perch_tx *tx = pilot_empty(&pilot->request_txs[end]);
	if (!is_landing)
		tx->valid_until = pilot->now + PERCH_REQUEST_VALID_MS;

	struct perch_request_clearance seen = {&r->id,
		is_landing ? PERCH_ARRIVAL : PERCH_DEPARTURE, r->port, r->pad,
		r->version > leg->own_version ? r->version : leg->own_version,
		pilot->settings.aircraft};
	if (perch_tx_request_clearance(tx, &seen) == PERCH_OK)
		pilot_call(pilot, PILOT_SUBMIT, &leg->request_call)->tx = tx;
}

static void open_request(struct pilot *pilot, enum leg_end end, uint64_t height)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];

	leg->request_call = 0;
	leg->is_requested = true;
	leg->is_unconfirmed = false;
	leg->request_refusal = 0;
	leg->renewal_height = height;
	if (leg->is_renewal)
		return;

	leg->request_height = height;
	leg->refusal = 0;
	about(pilot, end, pilot_act(pilot, PILOT_SHOW_REQUEST));
}

/* A refusal shows the reservation's place and version, but the pilot takes
 * neither: only the history says who has changed them. */
static void on_request(struct pilot *pilot, enum leg_end end,
	const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_tx_status *status = answer->status;

	pilot_check_key(pilot, answer);
	if (answer->outcome == PILOT_GRANTED) {
		open_request(pilot, end, status->height);
		return;
	}

	/* A renewal is refused if the clearance has overtaken it. */
	if (leg->is_renewal || status == NULL)
		return;

	unsigned code = status->op_count > 0 ? status->ops->code : status->code;
	if (code != leg->request_refusal)
		pilot_act(pilot, PILOT_SHOW_REFUSAL);
	leg->request_refusal = code;
}

static bool needs_reason(const struct pilot *pilot, const struct pilot_leg *leg)
{
	return leg->is_requested && pilot->now >= leg->explain_at;
}

/* End the wait for a person if somebody has asked again. Each request and each
 * emergency takes a new nonce, and clears PERCH_WENT_AROUND. It cannot have
 * been a request of the pilot that was still on its way, because the ledger
 * refuses that for its old version. A restored ledger uses nonces a second
 * time, so the time of an open request counts too. */
static void check_person(
	struct pilot_leg *leg, const struct perch_reservation *newer)
{
	if ((newer->nonce > leg->stopped_nonce ||
		    newer->asked > leg->stopped_at) &&
		(newer->flags & PERCH_WENT_AROUND) == 0)
		leg->awaits_person = false;
}

/* A movement closes a request without an entry in the history, and the flight
 * then needs a new one. */
static void on_timetable(struct pilot *pilot, enum leg_end end,
	const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_reservation *live =
		answer->outcome == PILOT_GRANTED
			? history_find_live(
				  answer->timetable, &leg->reservation.id)
			: NULL;

	leg->has_flags = answer->outcome == PILOT_GRANTED &&
			 answer->timetable->as_of.height >=
				 pilot->flight.legs[LEG_TAKE_OFF].cursor.height;
	if (live != NULL && live->version == leg->reservation.version) {
		leg->reservation.flags |= live->flags & PERCH_AIRBORNE;
		check_person(leg, live);
		leg->reservation.nonce = live->nonce;
		if (answer->timetable->as_of.time > leg->stopped_at)
			leg->stopped_nonce = live->nonce;
	}
	if (leg->awaits_person)
		leg->explain_at = pilot->now + PILOT_AGAIN_MS;
	if (!needs_reason(pilot, leg))
		return;

	leg->explain_at = pilot->now + PILOT_AGAIN_MS;
	if (live != NULL &&
		answer->timetable->as_of.height >= leg->renewal_height &&
		live->version == leg->reservation.version && live->asked == 0) {
		leg->is_requested = false;
	} else if (live != NULL && leg->reason_call == 0) {
		struct pilot_action *call = about(pilot, end,
			pilot_call(
				pilot, PILOT_READ_REASON, &leg->reason_call));

		call->reservation = *live;
		call->number = leg->request_height;
	}
}

/* ---- proofs ---- */

static void ask_for_proof(struct pilot *pilot, enum leg_end end)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	bool is_wanted = pilot->settings.has_autopilot
				 ? leg->reservation.state == PERCH_CLEARED
				 : pilot->settings.wants_proofs;

	if (is_wanted && leg->cleared_height != 0 && leg->proof_call == 0)
		about(pilot, end,
			pilot_call(pilot, PILOT_READ_PROOF, &leg->proof_call))
			->number = leg->cleared_height;
}

static void on_proof(struct pilot *pilot, enum leg_end end,
	const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_clearance *proof = answer->clearance;

	/* Ask again after a failure, but not once the landing is over: the end
	 * of the flight waits for this call. */
	if (answer->outcome == PILOT_GRANTED ||
		leg_is_over(&pilot->flight.legs[LEG_LANDING]))
		leg->cleared_height = 0;
	if (answer->outcome != PILOT_GRANTED ||
		!pilot->settings.has_autopilot ||
		proof->height < leg->request_height ||
		(proof->height <= pilot->used_height &&
			pilot->now < pilot->used_until))
		return;

	leg->renewed = *pilot_placed_clearance(pilot, end);
	leg->proof = *proof;

	/* The port renews the clearance of an emergency. */
	bool is_short = end == LEG_LANDING && !leg->is_emergency &&
			proof->until < pilot_touchdown_at(pilot);
	leg->is_cut_short = is_short && proof->until >= leg->reservation.end;
	if (is_short)
		pilot_report(pilot, "short_clearance",
			N_("clearance may end before touchdown"));
}

/* ---- go-arounds ---- */

struct pilot_action *pilot_send_move(struct pilot *pilot, const char *port,
	const char *pad, pilot_handler *on_answer)
{
	struct pilot_move *move = &pilot->flight.legs[LEG_LANDING].move;
	struct pilot_action *call =
		pilot_change(pilot, PILOT_SUBMIT, on_answer);

	*move = (struct pilot_move){.is_unanswered = true,
		.valid_until = pilot->change_tx.valid_until};
	snprintf(move->to.port, sizeof(move->to.port), "%s", port);
	snprintf(move->to.pad, sizeof(move->to.pad), "%s", pad);
	call->timeout_ms = pilot->settings.timeout_ms;
	return call;
}

void pilot_end_move(struct pilot *pilot, const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	struct pilot_move *move = &leg->move;

	if (answer->outcome == PILOT_GRANTED)
		leg->own_version =
			answer->status->ops[answer->status->op_count - 1]
				.version;
	if (move->is_unanswered && answer->outcome == PILOT_GRANTED)
		move->height = answer->status->height;
	else if (answer->outcome == PILOT_REFUSED)
		*move = (struct pilot_move){0};
	move->is_unanswered = false;
}

/* The history does not name a signer. Without its receipt, the pilot knows its
 * own go-around by the new window. A restored ledger can give the receipt's
 * height to a later block. */
static bool is_own_move(
	const struct pilot_leg *leg, const struct perch_transition *change)
{
	const struct perch_reservation *r = &change->reservation;

	if (change->time > leg->move.valid_until)
		return false;
	return change->height == leg->move.height ||
	       (strcmp(r->port, leg->move.to.port) == 0 &&
		       strcmp(r->pad, leg->move.to.pad) == 0 &&
		       (r->start != leg->reservation.start ||
			       !history_same_pad(r, &leg->reservation)));
}

/* A go-around that has kept its slot can be the pilot's own, or a colleague's
 * "do not land". The receipt decides that. */
static bool awaits_receipt(
	const struct pilot_leg *leg, const struct perch_transition *change)
{
	return change->cause == PERCH_OP_GO_AROUND && leg->move.is_unanswered &&
	       !is_own_move(leg, change);
}

/* ---- the history ---- */

void pilot_end_declaring(struct pilot *pilot, enum pilot_outcome outcome)
{
	struct pilot_flight *flight = &pilot->flight;

	flight->emergency_call = 0;
	flight->has_declared |= outcome == PILOT_GRANTED;
	if (outcome != PILOT_UNKNOWN)
		pilot->settings.declares_emergency = false;

	/* After one timeout, a later emergency that the history shows may be
	 * that old one, and the newest may still be on its way. */
	if (outcome == PILOT_UNKNOWN || pilot->now < flight->unanswered_until)
		flight->unanswered_until = pilot->now + PERCH_VALID_MS;

	/* An emergency has no quote, and the old window can stay due. */
	budget_count_forfeit(pilot, &flight->declared, outcome,
		budget_price_of(&flight->declared));
}

/* True if a change was meant for this run of the pilot. */
static bool is_news(const struct pilot *pilot, const struct pilot_leg *leg,
	const struct perch_transition *change)
{
	return change->reservation.version > leg->old_version ||
	       (change->time >= pilot->began && change->time > leg->old_time);
}

/* A stop before the clearance only delays a take-off. After it, the crew has
 * begun to start, and must not be surprised by a second try. */
static bool stops_take_off(const struct perch_transition *change)
{
	return change->to == PERCH_CONFIRMED &&
	       (change->cause == PERCH_OP_REVOKE ||
		       (change->cause == PERCH_OP_STOP_PAD &&
			       change->from == PERCH_CLEARED));
}

/* Process the pilot's own diversion, as the history shows it. The leg still has
 * the reservation from before that go-around. */
static void on_diverted(struct pilot *pilot, const struct perch_reservation *to)
{
	struct pilot_wait *wait = &pilot->flight.wait;
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct perch_reservation *from = &leg->reservation;
	struct pilot_pad *left = &wait->left[wait->left_count];

	if (wait->left_count < PILOT_DIVERSIONS_MAX) {
		memcpy(left->port, from->port, sizeof(left->port));
		memcpy(left->pad, from->pad, sizeof(left->pad));
		wait->left_count++;
	}
	wait->since = 0;
	wait->arrives_at = leg->move.arrives_at;
	if (history_same_pad(from, to))
		return;

	pilot->flight.goal.is_diverted = true;
	pilot_report(pilot, "diverted",
		pilot->settings.has_autopilot
			? N_("DIVERT: fly to %s/%s by hand")
			: N_("DIVERT: fly to %s/%s"),
		to->port, to->pad);
	pilot_show_way(pilot, to->port, to->pad, leg->move.position);
}

/* True if somebody else has broken off or moved the landing. Without an
 * autopilot, nothing shows whether the aircraft follows a move. A request would
 * then give its old pad to others. */
static bool take_move(
	struct pilot *pilot, const struct perch_transition *change)
{
	struct pilot_leg *leg = &pilot->flight.legs[LEG_LANDING];
	const struct perch_reservation *r = &change->reservation;
	bool is_moved = !history_same_pad(r, &leg->reservation);

	if (is_moved)
		pilot->flight.goal.is_diverted = false;
	if (change->cause != PERCH_OP_GO_AROUND)
		return is_moved && !pilot->settings.has_autopilot &&
		       (r->flags & PERCH_AIRBORNE) != 0 &&
		       change->cause != PERCH_OP_DECLARE_EMERGENCY;

	if (is_own_move(leg, change)) {
		if (leg->move.arrives_at != 0) {
			on_diverted(pilot, r);
			leg->sent_away_at = pilot->now;
		}
		leg->move = (struct pilot_move){0};
		return false;
	}

	leg->sent_away_at = pilot->now;
	leg->sent_to = (struct pilot_pad){0};
	if (is_moved) {
		memcpy(leg->sent_to.port, r->port, sizeof(r->port));
		memcpy(leg->sent_to.pad, r->pad, sizeof(r->pad));
	}
	if (is_moved && r->version > leg->old_version)
		pilot_show_way(pilot, r->port, r->pad, (struct position){0});
	return true;
}

/* The history does not say who has signed a go-around of an earlier run, so it
 * counts as a colleague's. A move then waits only until the aircraft comes to
 * the new pad (check_turn). A further move lifts no go-around before it. */
static void take_old_move(
	struct pilot_leg *leg, const struct perch_transition *change)
{
	const struct perch_reservation *r = &change->reservation;
	const struct perch_reservation *before = &leg->reservation;

	/* After a restore, the moves before the stop are read again. */
	if (change->time < leg->stopped_at)
		return;

	leg->stopped_at = change->time;
	if (history_same_pad(r, before)) {
		leg->sent_to = (struct pilot_pad){0};
	} else if ((before->flags & PERCH_WENT_AROUND) == 0 ||
		   before->nonce != r->nonce) {
		memcpy(leg->sent_to.port, r->port, sizeof(r->port));
		memcpy(leg->sent_to.pad, r->pad, sizeof(r->pad));
	}
}

static void apply(struct pilot *pilot, enum leg_end end,
	const struct perch_transition *change)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_reservation *r = &change->reservation;
	bool is_declared = change->cause == PERCH_OP_DECLARE_EMERGENCY;

	/* The history can overtake the answer to a transaction. */
	if (is_declared && pilot->flight.emergency_call != 0 &&
		r->version > pilot->flight.declared.version)
		pilot_end_declaring(pilot, PILOT_GRANTED);
	/* An emergency brings a flight back that the pilot has ended. */
	if (is_declared && change->height >= pilot->own_height)
		pilot->flight.has_tried_ending =
			pilot->flight.has_ended_landing = false;
	if (leg->request_call != 0 && change->cause == PERCH_OP_CLEAR &&
		r->nonce > leg->reservation.nonce)
		open_request(pilot, end, change->height);
	if (is_news(pilot, leg, change))
		check_person(leg, r);
	else if (leg->awaits_person && change->cause == PERCH_OP_GO_AROUND)
		take_old_move(leg, change);
	bool is_stopped = is_news(pilot, leg, change) &&
			  (end == LEG_LANDING ? take_move(pilot, change)
					      : stops_take_off(change));
	bool is_abort = is_news(pilot, leg, change) &&
			change->cause == PERCH_OP_ABORT_TAKE_OFF;

	leg->reservation = pilot->booked[0].halves[end] = *r;
	pilot->flight.legs[LEG_LANDING].has_flags = false;
	leg->changed_at = pilot->now;
	leg->is_used = change->from == PERCH_CLEARED &&
		       (end == LEG_LANDING ? landing_is_on_pad(r)
					   : change->to == PERCH_RELEASED);
	leg->was_on_pad = landing_is_on_pad(r) ||
			  (leg->was_on_pad && (r->flags & PERCH_AIRBORNE) == 0);
	leg->is_doubted &= leg->was_on_pad;
	leg->is_emergency = (r->flags & PERCH_EMERGENCY) != 0;
	if (change->to != PERCH_CONFIRMED || r->asked == 0)
		leg->is_requested = false;
	/* The report of the take-off voids an earlier request to land. */
	if (end == LEG_TAKE_OFF)
		pilot->flight.legs[LEG_LANDING].is_requested = false;
	if (change->to == PERCH_CLEARED && change->from != PERCH_CLEARED)
		leg->cleared_since = change->height;
	if (change->cause == PERCH_OP_CLEAR) {
		leg->cleared_height = change->height;
		leg->proof_call = 0;
	}
	if (change->cause == PERCH_OP_GO_AROUND)
		leg->late_since = 0;
	pilot->is_aborted |= is_abort;

	about(pilot, end, pilot_act(pilot, PILOT_SHOW_STATE));
	if (change->cause == PERCH_OP_CLOSE_PAD &&
		change->height > pilot->closure_height)
		about(pilot, end, pilot_act(pilot, PILOT_SHOW_CLOSURE))
			->number = pilot->closure_height = change->height;
	/* A restore can lose an abort, too, and bring its clearance back. */
	if (is_stopped || (is_abort && end == LEG_TAKE_OFF)) {
		leg->awaits_person = true;
		leg->stopped_at = change->time;
		leg->stopped_nonce = r->nonce;
	}
	if (is_stopped || (leg->awaits_person && pilot->restored_at != 0 &&
				  change->to == PERCH_CLEARED))
		about(pilot, end, pilot_act(pilot, PILOT_SHOW_STOP));
}

/* A spare aircraft skips what happened before it got the flight. */
static void apply_if_own(struct pilot *pilot, enum leg_end end,
	const struct perch_transition *change)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	struct perch_transition own = *change;

	if (history_view_for(&own, pilot->settings.aircraft, leg->old_version))
		apply(pilot, end, &own);
}

static void ask_for_history(struct pilot *pilot, struct pilot_leg *leg)
{
	if (leg->history_call != 0)
		return;
	leg->asked_height = pilot->head_height;
	leg->asked_count = pilot->head_count;
	pilot_call_history(
		pilot, &leg->history_call, &leg->reservation.id, &leg->cursor);
}

/* Advance `current_at` if the history of both legs has reached a newer height
 * of the nodes. An evaluator that has lost its nodes still answers, and would
 * hide a revocation. Each answer is compared with the height that was known at
 * its call, so a slow answer does not count as behind. */
static void compare_heights(struct pilot *pilot)
{
	uint64_t count = pilot->head_count;

	for (size_t i = 0; i < 2; i++) {
		const struct pilot_leg *leg = &pilot->flight.legs[i];

		if (leg->exists && leg->shown_count < count)
			count = leg->shown_count;
	}
	if (count > pilot->shown_count) {
		pilot->shown_count = count;
		pilot->current_at = pilot->now;
	}
}

/* The evaluator can execute a new booking between the queries for its halves.
 * The take-off is shown first all the same. */
static bool overtakes_take_off(
	const struct pilot *pilot, const struct perch_history *landing)
{
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_TAKE_OFF];

	return leg->exists && leg->reservation.state == 0 &&
	       landing->transitions_count > 0 &&
	       leg->read_height < landing->transitions[0].height;
}

static void on_history(struct pilot *pilot, enum leg_end end,
	const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	const struct perch_history *page = answer->history;

	if (answer->outcome != PILOT_GRANTED) {
		pilot_check_key(pilot, answer);
		return;
	}
	if ((end == LEG_LANDING && overtakes_take_off(pilot, page)) ||
		!pilot_begin_page(
			pilot, &leg->cursor, answer, pilot->head_height))
		return;

	for (size_t i = 0; i < page->transitions_count; i++) {
		if (awaits_receipt(leg, &page->transitions[i]))
			return;
		if (history_advance(&leg->cursor, &page->transitions[i]))
			apply_if_own(pilot, end, &page->transitions[i]);
	}
	if (page->more)
		return;

	if (leg->may_be_lost && history_is_gone(&leg->cursor, page)) {
		struct perch_transition loss =
			restore_loss_of(&leg->reservation);

		apply(pilot, end, &loss);
		leg->may_be_lost = false;
	}
	leg->may_be_lost &= leg->cursor.height == 0;
	leg->read_height = page->as_of.height;
	if (leg->read_height >= leg->asked_height)
		leg->shown_count = leg->asked_count;
	compare_heights(pilot);
	/* Without an autopilot, nobody relies on the pilot for a revocation. */
	if (!pilot->settings.has_autopilot)
		pilot->current_at = pilot->now;
	ask_for_proof(pilot, end);
	pilot_prove_cleared_port(pilot);
}

static void on_head(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome == PILOT_GRANTED) {
		pilot->head_height = answer->number;
		pilot->head_count++;
		compare_heights(pilot);

		/* A slower call raises `head_ms`, and with it the limit of
		 * pilot_is_stale. That must not make a stale view count as
		 * current again. */
		if (pilot_is_stale(pilot))
			pilot->current_at = 0;
		pilot->head_ms = pilot->now - pilot->head_at;
	}
	pilot->head_at = pilot->now;
}

/* ---- both legs ---- */

void pilot_poll_legs(struct pilot *pilot)
{
	if (!pilot->flight.is_followed)
		return;
	if (pilot->head_call == 0 && pilot->now >= pilot->head_at + HEAD_MS) {
		pilot_call(pilot, PILOT_READ_HEAD, &pilot->head_call);
		pilot->head_at = pilot->now;
	}

	for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++) {
		struct pilot_leg *leg = &pilot->flight.legs[end];
		const struct perch_reservation *r = &leg->reservation;
		bool lacks_flag = end == LEG_LANDING &&
				  pilot->flight.was_in_air &&
				  (r->flags & PERCH_AIRBORNE) == 0;

		if (!leg->exists)
			continue;
		ask_for_history(pilot, leg);
		if (leg->read_height != 0)
			ask_for_proof(pilot, end);
		if (r->state == PERCH_CONFIRMED && leg->timetable_call == 0 &&
			(lacks_flag || needs_reason(pilot, leg) ||
				(leg->awaits_person &&
					pilot->now >= leg->explain_at)))
			pilot_call_timetable(
				pilot, &leg->timetable_call, r->port, r->start);
	}
}

bool pilot_on_legs(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (pilot_is_answer(&pilot->head_call, answer)) {
		on_head(pilot, answer);
		return true;
	}

	for (enum leg_end end = LEG_TAKE_OFF; end <= LEG_LANDING; end++) {
		struct pilot_leg *leg = &pilot->flight.legs[end];
		bool is_granted = answer->outcome == PILOT_GRANTED;

		if (pilot_is_answer(&leg->history_call, answer)) {
			on_history(pilot, end, answer);
			return pilot->out->count == 0;
		}
		if (pilot_is_answer(&leg->request_call, answer))
			on_request(pilot, end, answer);
		if (pilot_is_answer(&leg->proof_call, answer))
			on_proof(pilot, end, answer);
		if (pilot_is_answer(&leg->timetable_call, answer))
			on_timetable(pilot, end, answer);
		if (pilot_is_answer(&leg->reason_call, answer) && is_granted)
			leg->refusal = (unsigned)answer->number;
	}
	return false;
}
