/* pilot/leg.c -- follow a take-off and a landing on the ledger, and request
 * their clearances.
 */
#include "internal.h"

#include "monitor/describe.h"
#include "nonce.h"

enum {
	HEAD_MS = 2000, /* between two checks of the evaluator's height */
	BEHIND_MS = 6000,
	RESUME_MS = 10000,   /* to leave a hold, and to gain speed */
	TELEMETRY_MS = 5000, /* a silent link counts as lost sooner */
	/* A port answers a request to take off for 2 minutes, and not at all if
	 * it came before the aircraft or before the pad's release. */
	RENEW_MS = 20000,
	/* Nor does it answer a nonce up to this time after an abort. */
	ABORT_MS = 5000,
	/* A port puts a landing off by at least so much for a take-off. A
	   request could undo that before the other pilot has taken the room. */
	PUT_OFF_MS = 60000,
	YIELD_MS = 7000,
};

static struct pilot_action *about(const struct pilot *pilot, enum leg_end end,
	struct pilot_action *action)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];

	action->end = end;
	action->id = leg->reservation.id;
	action->reservation = leg->reservation;
	action->number = leg->nonce;
	return action;
}

/* ---- the state of the flight ---- */

bool leg_is_unknown(const struct pilot_leg *leg)
{
	return leg->cursor.height > 0 && leg->reservation.state == 0;
}

bool leg_is_over(const struct pilot_leg *leg)
{
	return leg->reservation.state >= PERCH_RELEASED ||
	       leg_is_unknown(leg) || describe_is_ended(&leg->reservation);
}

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
	const struct pilot_leg *leg = &pilot->flight.legs[LEG_TAKE_OFF];
	const struct perch_reservation *r = &leg->reservation;

	return pilot->is_aborted && r->state == PERCH_CONFIRMED &&
	       (r->flags & PERCH_UNREPORTED) == 0 &&
	       r->nonce >= leg->sent_nonce && r->asked == 0;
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

/* Without an evaluator, a revocation would not be seen. Waiting is safe on the
 * ground. In the air it is not, because no new clearance could end the hold. */
time_ms pilot_cleared_until(
	const struct pilot *pilot, enum leg_end end, const struct site *site)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];

	if (end == LEG_TAKE_OFF && pilot_is_stale(pilot))
		return 0;
	return goal_cleared_until(
		site, &leg->reservation, &leg->proof, pilot->now);
}

/* ---- requests ---- */

/* An abort refuses the nonces up to its own time. Those of a take-off count
 * from the flight's beginning, so none can undo an abort that was not read yet.
 */
static uint64_t next_nonce(const struct pilot *pilot, enum leg_end end)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	uint64_t last = leg->sent_nonce > leg->reservation.nonce
				? leg->sent_nonce
				: leg->reservation.nonce;
	uint64_t least =
		(uint64_t)(end == LEG_LANDING ? pilot->now : pilot->began);

	if (end == LEG_TAKE_OFF && pilot->began <= leg->aborted_at + ABORT_MS)
		least = (uint64_t)(leg->aborted_at + ABORT_MS + 1);
	return last < least ? least : last + 1;
}

static bool is_request_due(const struct pilot *pilot, enum leg_end end)
{
	const struct pilot_leg *leg = &pilot->flight.legs[end];
	/* The ledger keeps an ended window for minutes after an unused
	 * clearance. Only a request then makes the port give a new one. */
	bool is_over = pilot->now >= leg->reservation.end &&
		       !(end == LEG_LANDING && pilot->aircraft.is_held);

	if (leg->reservation.state != PERCH_CONFIRMED || leg->awaits_person ||
		leg->request_call != 0 || leg->signer_call != 0 || is_over ||
		pilot->now < leg->ask_at)
		return false;
	if (end == LEG_LANDING)
		return leg->nonce == 0 &&
		       (leg->read_height != 0 || pilot_is_stale(pilot));
	return !pilot->is_aborted && leg->read_height != 0 &&
	       !pilot_is_stale(pilot) &&
	       (leg->nonce == 0 || pilot->now >= leg->renew_at);
}

void pilot_request(struct pilot *pilot, enum leg_end end)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];

	if (!is_request_due(pilot, end))
		return;
	leg->is_renewal = leg->nonce != 0;
	leg->renew_at = pilot->now + RENEW_MS;
	if (!leg->is_renewal)
		leg->ask_at = leg->explain_at = pilot->now + PILOT_AGAIN_MS;

	struct perch_tx *tx = pilot_empty(&pilot->request_txs[end]);
	if (end == LEG_TAKE_OFF)
		tx->valid_until = pilot->now + PERCH_REQUEST_VALID_MS;
	leg->sent_nonce = next_nonce(pilot, end);
	if (perch_tx_request_clearance(tx, &leg->reservation.id,
		    leg->sent_nonce, pilot->settings.aircraft) == PERCH_OK)
		pilot_call(pilot, PILOT_SUBMIT, &leg->request_call)->tx = tx;
}

static void open_request(struct pilot *pilot, enum leg_end end, uint64_t height)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];

	leg->request_call = 0;
	leg->nonce = leg->granted_nonce = leg->sent_nonce;
	if (leg->is_renewal)
		return;

	leg->request_height = height;
	leg->refusal = 0;
	about(pilot, end, pilot_act(pilot, PILOT_SHOW_REQUEST));
}

static void on_request(struct pilot *pilot, enum leg_end end,
	const struct pilot_answer *answer)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];

	pilot_check_key(pilot, answer);
	if (answer->outcome == PILOT_GRANTED) {
		open_request(pilot, end, answer->status->height);
		return;
	}

	/* A renewal is refused if the clearance has overtaken it. */
	if (leg->is_renewal || answer->status == NULL)
		return;
	if (leg->reservation.state == PERCH_CONFIRMED &&
		nonce_learn(answer->status, &leg->reservation.nonce))
		leg->sent_nonce = leg->reservation.nonce;
	pilot_act(pilot, PILOT_SHOW_REFUSAL);
}

static bool needs_reason(const struct pilot *pilot, const struct pilot_leg *leg)
{
	return leg->nonce != 0 && pilot->now >= leg->explain_at;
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
	if (live != NULL && live->version == leg->reservation.version)
		leg->reservation.flags |= live->flags & PERCH_AIRBORNE;
	if (!needs_reason(pilot, leg))
		return;

	leg->explain_at = pilot->now + PILOT_AGAIN_MS;
	if (live != NULL && live->nonce == leg->nonce &&
		live->version == leg->reservation.version && live->asked == 0) {
		leg->nonce = 0;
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

	/* The end of a flight waits for the last try. */
	if (answer->outcome == PILOT_GRANTED ||
		leg_is_over(&pilot->flight.legs[LEG_LANDING]))
		leg->cleared_height = 0;
	if (answer->outcome != PILOT_GRANTED ||
		!pilot->settings.has_autopilot ||
		proof->nonce < leg->granted_nonce ||
		proof->height <= pilot->used_height)
		return;

	leg->proof = *proof;

	bool is_short =
		end == LEG_LANDING && proof->until < pilot_touchdown_at(pilot);
	leg->is_cut_short = is_short && proof->until >= leg->reservation.end;
	if (is_short)
		pilot_report(pilot, "short_clearance",
			N_("clearance may end before touchdown"));
}

/* ---- the history ---- */

void pilot_end_declaring(struct pilot *pilot, enum pilot_outcome outcome)
{
	struct pilot_flight *flight = &pilot->flight;

	flight->emergency_call = 0;
	flight->has_declared |= outcome == PILOT_GRANTED;
	if (outcome == PILOT_GRANTED || !flight->is_insisting)
		flight->was_if_open = !flight->is_insisting;
	if (outcome != PILOT_UNKNOWN)
		pilot->settings.declares_emergency = false;

	/* An emergency has no quote, and the old window can stay due. */
	budget_count_forfeit(pilot, &flight->declared, outcome,
		budget_price_of(&flight->declared));
}

static void await_person(struct pilot *pilot, enum leg_end end)
{
	pilot->flight.legs[end].awaits_person = true;
	about(pilot, end, pilot_act(pilot, PILOT_SHOW_STOP));
}

/* An abort's nonce is the time of its signer, who is often at this machine. One
 * that is ahead of this clock says nothing, so the block's time decides. */
static void on_abort(struct pilot *pilot, struct pilot_leg *leg,
	const struct perch_transition *abort)
{
	time_ms signed_at = (time_ms)abort->reservation.nonce;

	leg->aborted_at = abort->time;
	pilot->is_aborted |=
		abort->reservation.version > leg->old_version ||
		(signed_at > pilot->now ? abort->time : signed_at) >=
			pilot->began;
}

/* A person must decide whether the aircraft tries again. The history does not
 * show who has revoked, or who has signed a go-around. */
static void check_stop(struct pilot *pilot, enum leg_end end,
	const struct perch_transition *change)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];

	if (change->reservation.version <= leg->old_version &&
		change->time < pilot->began)
		return;
	if (end == LEG_TAKE_OFF && change->cause == PERCH_OP_REVOKE &&
		change->to == PERCH_CONFIRMED)
		await_person(pilot, end);
	if (end == LEG_LANDING && change->cause == PERCH_OP_GO_AROUND &&
		change->time > leg->moves_until)
		about(pilot, end,
			pilot_call(pilot, PILOT_READ_SIGNER, &leg->signer_call))
			->number = change->height;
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
	if (leg->request_call != 0 && change->to == PERCH_CLEARED &&
		r->nonce == leg->sent_nonce)
		open_request(pilot, end, change->height);
	/* A new request or an emergency is the person's decision. */
	if ((r->nonce > leg->reservation.nonce && r->nonce > leg->sent_nonce) ||
		is_declared)
		leg->awaits_person = false;
	if (change->cause == PERCH_OP_GO_AROUND &&
		change->time > leg->moves_until) {
		leg->yields_until = pilot->now + YIELD_MS;
		if (r->start > pilot->now + PUT_OFF_MS)
			leg->ask_at = leg->yields_until;
	}

	leg->reservation = pilot->booked[0].halves[end] = *r;
	pilot->flight.legs[LEG_LANDING].has_flags = false;
	leg->changed_at = pilot->now;
	leg->is_used = change->from == PERCH_CLEARED &&
		       change->to == (end == LEG_LANDING ? PERCH_OCCUPIED
							 : PERCH_RELEASED);
	leg->was_on_pad |= landing_is_on_pad(r);
	leg->is_left_over = landing_is_left_over(change);
	leg->is_emergency = change->to == PERCH_CONTINGENT &&
			    change->cause != PERCH_OP_GO_AROUND &&
			    (leg->is_emergency || is_declared);
	if (change->to != PERCH_CONFIRMED || r->asked == 0)
		leg->nonce = 0;
	/* The report of the take-off voids an earlier request to land. */
	if (end == LEG_TAKE_OFF)
		pilot->flight.legs[LEG_LANDING].nonce = 0;
	if (change->to == PERCH_CLEARED && change->from != PERCH_CLEARED) {
		leg->cleared_height = change->height;
		leg->proof_call = 0;
	}
	if (change->cause == PERCH_OP_ABORT_TAKE_OFF)
		on_abort(pilot, leg, change);

	about(pilot, end, pilot_act(pilot, PILOT_SHOW_STATE));
	if (change->cause == PERCH_OP_CLOSE_PAD &&
		change->height > pilot->closure_height)
		about(pilot, end, pilot_act(pilot, PILOT_SHOW_CLOSURE))
			->number = pilot->closure_height = change->height;
	check_stop(pilot, end, change);
}

/* A spare aircraft skips what happened before it got the flight. Only its
 * nonces must still be above those of an abort. */
static void apply_if_own(struct pilot *pilot, enum leg_end end,
	const struct perch_transition *change)
{
	struct pilot_leg *leg = &pilot->flight.legs[end];
	struct perch_transition own = *change;

	if (history_view_for(&own, pilot->settings.aircraft, leg->old_version))
		apply(pilot, end, &own);
	else if (change->cause == PERCH_OP_ABORT_TAKE_OFF)
		leg->aborted_at = change->time;
}

static void ask_for_history(struct pilot *pilot, struct pilot_leg *leg)
{
	if (leg->history_call != 0 || leg->signer_call != 0)
		return;
	leg->asked_height = pilot->head_height;
	leg->asked_count = pilot->head_count;
	pilot_call_history(
		pilot, &leg->history_call, &leg->reservation.id, &leg->cursor);
}

/* An evaluator that has lost its nodes still answers, and would hide a
 * revocation. A slow answer need not have blocks that came after its call. */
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

/* Reading pauses at a go-around until its signer is known. */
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
		!history_begin_page(&leg->cursor, answer->evaluator))
		return;

	for (size_t i = 0; i < page->transitions_count; i++) {
		if (leg->signer_call != 0)
			return;
		if (history_advance(&leg->cursor, &page->transitions[i]))
			apply_if_own(pilot, end, &page->transitions[i]);
	}
	if (page->more)
		return;

	leg->read_height = page->as_of.height;
	if (leg->read_height >= leg->asked_height)
		leg->shown_count = leg->asked_count;
	compare_heights(pilot);
	/* Without an autopilot, nobody relies on the pilot for a revocation. */
	if (!pilot->settings.has_autopilot)
		pilot->current_at = pilot->now;
	ask_for_proof(pilot, end);
}

static void on_head(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome == PILOT_GRANTED) {
		pilot->head_height = answer->number;
		pilot->head_count++;
		compare_heights(pilot);

		/* More time must not make an old check count again. */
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
			(lacks_flag || needs_reason(pilot, leg)))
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
		if (pilot_is_answer(&leg->signer_call, answer) && is_granted &&
			answer->number != 0)
			await_person(pilot, end);
	}
	return false;
}
