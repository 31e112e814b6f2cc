/* contract/prices/fees.c -- the four rules that decide what is due.
 *
 * 1. Booked time is paid, unless it was given back before the port's notice.
 * 2. A flight that a port, the authority or a higher tier ended is free. From
 *    version 3 on, so are its earlier delays, but only the line's own port or
 *    the authority frees a line. The flight's other port, or the operator with
 *    the higher tier, may be the same company, so their acts are a doubt.
 * 3. Time that the port did not measure is no overstay.
 * 4. Any other doubt marks the line as disputed.
 *
 * A doubt never changes an amount. So an operator that provokes one gains only
 * a discussion with the port, in which the ledger is the evidence.
 */
#include "contract/prices/fees.h"

#include "contract/prices/lines.h"
#include "contract/prices/rate.h"
#include "contract/prices/recalled.h"
#include "contract/prices/terms.h"
#include "contract/readiness/outage.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/table.h"

/* A port's outage concerns the windows that begin within this time. */
enum { OUTAGE_AHEAD_MS = 60 * 60 * 1000 };

static time_ms later_of(time_ms a, time_ms b)
{
	return a > b ? a : b;
}

static const struct pad *pad_of(
	const struct state *state, const struct reservation *self)
{
	return &state->ports[self->port].pads[self->pad];
}

static bool is_airborne(const struct reservation *self)
{
	return (self->flags & FLAG_AIRBORNE) != 0;
}

/* An unidentified landing remains for a while after its pad was vacated. */
static bool has_landed(const struct reservation *self)
{
	return reservation_on_pad(self) || self->unidentified;
}

/* ---- rule 1: booked time is paid ---- */

/* `leave_early` can end a stay's window while its aircraft stays. The rest of
 * the booked time is no overstay, and must not be free. */
static time_ms used_until(
	const struct state *state, const struct reservation *self, time_ms now)
{
	if (!rule_active(state, RULE_STAY_IS_PAID))
		return earlier_of(now, self->end);
	return has_landed(self) ? now : earlier_of(now, self->end);
}

/* Return the end of the time that is paid if the window is left at `now`. */
static time_ms paid_until(const struct state *state,
	const struct reservation *self, const struct record_terms *terms,
	time_ms now)
{
	return earlier_of((time_ms)terms->until,
		used_until(state, self, now) + (time_ms)terms->rate[0].notice);
}

time_ms fees_paid_until(const struct state *state, uint32_t index, time_ms now)
{
	struct record_terms terms = terms_of(state, index);

	return paid_until(state, reservation_at(state, index), &terms, now);
}

/* Return how much of the window before `until` the next window keeps. */
static time_ms kept_time(const struct reservation *self, time_ms until,
	const struct window *next)
{
	if (next == NULL || next->port != self->port)
		return 0;
	return later_of(0, earlier_of(until, next->end) -
				   later_of(self->start, next->start));
}

/* ---- rule 2: a flight that others ended is free ---- */

static bool is_closed(const struct state *state, const struct reservation *self)
{
	return !pad_is_open(pad_of(state, self), self->start, self->end);
}

/* True if `half` is at another port than `self`, and the authority has not
 * closed its pad. */
static bool is_foreign(const struct state *state,
	const struct reservation *half, const struct reservation *self)
{
	if (!rule_active(state, RULE_OWN_FEES_ONLY))
		return false;

	for (size_t i = 0; i < CLOSURES_MAX; i++) {
		const struct pad_closure *one =
			&pad_of(state, half)->closures[i];

		if (one->by_authority && one->from < half->end &&
			half->start < one->until)
			return false;
	}
	return half->port != self->port;
}

/* True if the flight cannot take off because of its other port. */
static bool is_barred_elsewhere(
	const struct state *state, const struct reservation *self)
{
	uint32_t index = reservation_half(state, self);

	if (index == TABLE_NONE || is_airborne(self))
		return false;

	const struct reservation *half = reservation_at(state, index);
	bool is_lost = half->state == RESERVATION_CONTINGENT &&
		       half->end > state->time;
	return (is_lost || is_closed(state, half)) &&
	       is_foreign(state, half, self);
}

/* True if the flight was stopped by a party that may belong to its operator. */
static bool is_interrupted(const struct state *state,
	const struct reservation *self, const struct record_terms *terms)
{
	return terms->interrupted || is_barred_elsewhere(state, self);
}

/* The ledger does not record which company has an operator's key. If a tier
 * freed a fee, a company could displace its own paid day with a second key, and
 * pay for one minute. */
static bool is_outranked(const struct state *state,
	const struct reservation *self, const struct cause *cause)
{
	if (!rule_active(state, RULE_TIER_DISPUTES))
		return false;
	return cause->kind == OP_RESERVE && cause->signer != self->party;
}

void fees_note_displaced(
	struct state *state, uint32_t index, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);

	if (!self->has_terms || !is_outranked(state, self, cause))
		return;

	struct record_terms terms = terms_of(state, index);
	terms.interrupted = 1;
	terms_store(state, index, &terms);
}

/* True if another party ends the reservation, and that makes it free. A port's
 * report only records what the aircraft has done. */
static bool is_ended_by_others(const struct state *state,
	const struct reservation *self, const struct record_terms *terms,
	enum reservation_state to, const struct cause *cause)
{
	if (cause->kind == 0 || cause->signer == self->party ||
		landing_was_missed(self, state->time))
		return false;

	const struct party *signer = state_party_at(state, cause->signer);
	if (signer->role == ROLE_OPERATOR)
		return to == RESERVATION_PREEMPTED &&
		       !is_outranked(state, self, cause);
	if (signer->role != ROLE_AUTHORITY && !is_closed(state, self) &&
		is_interrupted(state, self, terms))
		return false;
	return to == RESERVATION_CANCELLED || to == RESERVATION_REVOKED ||
	       cause->kind == OP_CANCEL || cause->kind == OP_REVOKE ||
	       cause->kind == OP_TERMINATE;
}

static bool is_take_off_report(const struct cause *cause)
{
	return cause->kind == OP_DEPARTED || cause->kind == OP_DEPARTED_V2;
}

/* True if a closure or a suspension has ended the flight, but has left its
 * reservations. An emergency can choose a closed pad, so that does not count.
 */
static bool is_barred(const struct state *state, const struct reservation *self,
	const struct record_terms *terms)
{
	uint32_t half = reservation_half(state, self);

	if (terms->kind == DUE_BOOKED && is_closed(state, self))
		return true;
	return !is_airborne(self) &&
	       (!state_party_at(state, self->party)->up ||
		       (half != TABLE_NONE &&
			       is_closed(state, reservation_at(state, half)) &&
			       !is_barred_elsewhere(state, self)));
}

/* True if earlier windows were paid at this rate, and rule 2 can free them. It
 * cannot after a go-around or an emergency, with which an operator can choose
 * a window that the port has to end. */
static bool has_waivable_delays(const struct state *state,
	const struct reservation *self, const struct record_terms *terms)
{
	if (!rule_active(state, RULE_DELAYS_WAIVED))
		return false;
	return terms->carried > 0 &&
	       (terms->kind == DUE_BOOKED ||
		       (!is_airborne(self) &&
			       self->state <= RESERVATION_CONFIRMED));
}

static enum due_waiver waiver_of_end(const struct state *state,
	const struct reservation *self, const struct record_terms *terms,
	enum due_reason reason)
{
	if (!has_waivable_delays(state, self, terms))
		return DUE_FINAL;

	if (reason == DUE_TAKEN_AWAY ||
		(reason == DUE_IN_TIME && is_barred(state, self, terms)))
		return DUE_WAIVING;

	bool is_used = reason == DUE_USED || reason == DUE_UNCONFIRMED;
	return !is_used && is_interrupted(state, self, terms) ? DUE_DISPUTING
							      : DUE_FINAL;
}

enum due_waiver fees_waiver_of_move(const struct state *state, uint32_t index,
	const struct record_terms *left, enum due_reason reason,
	const struct record_terms *next, const struct cause *cause)
{
	if (!rule_active(state, RULE_DELAYS_WAIVED))
		return DUE_FINAL;
	if (cause->kind == OP_AMEND && next->carried > left->carried)
		return DUE_WAIVABLE;

	/* A window at the same rate relies on the delay's landing fee. */
	if (next->carried > 0)
		return DUE_FINAL;
	return waiver_of_end(state, reservation_at(state, index), left, reason);
}

/* ---- rule 3: only measured time is an overstay ---- */

/* Return a period as long as all measured overstay. It ends at `gone`, the last
 * measurement. Each gap has moved its start, `asked`, by the gap's length.
 * Before the first measurement, `asked` is 0 or belongs to `overdue`, and
 * `gone` can come from a go-around or from protocol version 1. */
static struct period overstay_of(const struct record_terms *terms)
{
	time_ms from = later_of((time_ms)terms->until,
		later_of((time_ms)terms->claimed, (time_ms)terms->asked));
	time_ms until = later_of(from, (time_ms)terms->gone);
	bool is_measured = terms->asked != 0 && terms->overdue == 0;

	return (struct period){is_measured ? from : until, until};
}

/* Account for a stay's time up to `time`. It is an overstay until `billed`. */
static void count_overstay(
	struct state *state, uint32_t stay, time_ms billed, time_ms time)
{
	struct record_terms terms = terms_of(state, stay);
	struct period known = overstay_of(&terms);

	if (terms.rate_count == 0 || time <= known.until)
		return;
	if (billed < known.until || time - known.until > MEASURED_GAP_MS)
		billed = known.until;

	terms.asked = (uint64_t)(known.from + time - billed);
	terms.gone = (uint64_t)time;
	terms.overdue = 0;
	terms_store(state, stay, &terms);
}

static time_ms buffers_of(
	const struct state *state, const struct reservation *self)
{
	return state->ports[self->port].before + state->ports[self->port].after;
}

/* Return from when the aircraft's next take-off pays for the pad. Buffers count
 * at once only if they follow the paid time. Otherwise an operator could keep a
 * take-off just ahead for ever. */
static time_ms covered_from(const struct state *state, uint32_t stay)
{
	const struct reservation *self = reservation_at(state, stay);
	uint32_t index = itinerary_neighbour(state, self, true);
	time_ms paid = (time_ms)terms_of(state, stay).until;

	if (index == TABLE_NONE)
		return INT64_MAX;

	const struct reservation *next = reservation_at(state, index);
	if (next->movement == MOVEMENT_ARRIVAL || next->port != self->port ||
		next->pad != self->pad)
		return INT64_MAX;
	return next->start <= paid + buffers_of(state, self) ? paid
							     : next->start;
}

void fees_note_presence(struct state *state, uint32_t stay, time_ms time)
{
	time = earlier_of(time, state->time);
	if (reservation_at(state, stay)->until != CLOSED_FOR_EVER) /* parked */
		count_overstay(state, stay,
			earlier_of(time, covered_from(state, stay)), time);
}

void fees_contradict_stay(
	struct state *state, uint32_t stay, const struct cause *cause)
{
	struct record_terms terms = terms_of(state, stay);

	if (terms.rate_count > 0)
		terms_list_overstay(state, stay, &terms, overstay_of(&terms),
			DUE_UNCONFIRMED, RESERVATION_CONTINGENT, cause);
}

void fees_note_delay(struct state *state, uint32_t index,
	const struct record_terms *left, const struct window *to)
{
	const struct reservation *self = reservation_at(state, index);
	time_ms from = self->start - buffers_of(state, self);
	time_ms until = earlier_of((time_ms)left->until, to->start) -
			buffers_of(state, self);

	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return;
	if (self->movement != MOVEMENT_DEPARTURE ||
		left->due + left->added == 0)
		return;

	for (uint32_t at = aircraft_first(
		     state, reservation_aircraft(state, self));
		at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party != self->party || one->port != self->port ||
			one->pad != self->pad || one->start >= self->start ||
			one->movement != MOVEMENT_ARRIVAL ||
			one->state == RESERVATION_WAITLISTED)
			continue;

		struct record_terms terms = terms_of(state, at);
		if (terms.rate_count == 0 || (time_ms)terms.until < from ||
			(time_ms)terms.until >= until ||
			terms.rate[0].hourly > left->rate[0].hourly)
			continue;
		terms.until = (uint64_t)until;
		terms_store(state, at, &terms);
	}
}

/* Return the priced stay from which a take-off leaves, or TABLE_NONE. */
static uint32_t stay_of(
	const struct state *state, const struct reservation *self)
{
	struct occupant_walk walk = occupants_of(state, self->port, self->pad);
	uint32_t at;

	if (self->movement == MOVEMENT_ARRIVAL || reservation_on_pad(self))
		return TABLE_NONE;
	while ((at = occupant_next(state, &walk)) != TABLE_NONE) {
		if (reservation_at(state, at)->aircraft == self->aircraft)
			return reservation_at(state, at)->has_terms
				       ? at
				       : TABLE_NONE;
	}
	return TABLE_NONE;
}

/* The buffers before a take-off that was used are no overstay. */
static void deduct_buffers(
	struct state *state, const struct reservation *take_off)
{
	uint32_t stay = stay_of(state, take_off);

	if (stay == TABLE_NONE)
		return;

	struct record_terms terms = terms_of(state, stay);
	struct period known = overstay_of(&terms);
	time_ms buffered = earlier_of(known.until, take_off->start) -
			   (take_off->start - buffers_of(state, take_off));
	terms.asked = (uint64_t)earlier_of(
		known.until, known.from + later_of(0, buffered));
	terms_store(state, stay, &terms);
}

/* An unused take-off has paid for its aircraft's time on the pad until then. */
static void cover_stay(
	struct state *state, const struct reservation *take_off, time_ms until)
{
	uint32_t stay = stay_of(state, take_off);

	if (stay != TABLE_NONE && take_off->start <= state->time)
		count_overstay(state, stay, 0, until);
}

/* ---- rule 4: a doubt makes the line disputed ---- */

struct dispute {
	enum due_reason reason; /* DUE_OPEN: there is none */
	time_ms since;
};

/* Find a request without an answer, or a clearance that was withdrawn. */
static struct dispute dispute_of_clearance(
	const struct record_terms *terms, time_ms now)
{
	if (terms->overdue == 0 || (time_ms)terms->overdue > now)
		return (struct dispute){DUE_OPEN};
	return terms->asked != 0
		       ? (struct dispute){DUE_UNANSWERED, (time_ms)terms->asked}
		       : (struct dispute){
				 DUE_WITHDRAWN, (time_ms)terms->overdue};
}

/* A report that the operator has not backed may be false, and has kept it from
 * cancelling. That matters only if cancelling would have been cheaper. */
static struct dispute dispute_of_report(const struct state *state,
	uint32_t index, const struct record_terms *terms, time_ms reported)
{
	struct record_terms cancelled = *terms;

	if (terms->backed || reported == 0)
		return (struct dispute){DUE_OPEN};

	terms_cut(state, index, &cancelled,
		paid_until(
			state, reservation_at(state, index), terms, reported));
	bool is_cheaper =
		cancelled.due + cancelled.added < terms->due + terms->added;
	return (struct dispute){
		is_cheaper ? DUE_UNCONFIRMED : DUE_OPEN, reported};
}

static bool awaits_take_off(const struct reservation *self)
{
	return self->paired && self->movement == MOVEMENT_ARRIVAL &&
	       !is_airborne(self);
}

/* Find a sign that the operator could not use its window. */
static struct dispute dispute_of_unused(const struct state *state,
	uint32_t index, const struct record_terms *terms, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	const struct pad *pad = pad_of(state, self);
	uint32_t half = reservation_half(state, self);
	struct dispute found = dispute_of_clearance(terms, now);

	if (is_interrupted(state, self, terms))
		return (struct dispute){DUE_INTERRUPTED, self->start};
	if (found.reason == DUE_OPEN && awaits_take_off(self) &&
		half != TABLE_NONE) {
		struct record_terms take_off = terms_of(state, half);

		found = dispute_of_clearance(&take_off, now);
	}
	if (found.reason != DUE_OPEN && awaits_take_off(self))
		found.reason = DUE_NO_TAKE_OFF;
	if (found.reason != DUE_OPEN)
		return found;

	/* The object on the pad is a passer-by that has kept the aircraft away,
	 * or it is the aircraft. */
	if (recalled_is_unidentified(state, self))
		return (struct dispute){DUE_UNCONFIRMED, pad->standing.time};

	if (is_closed(state, self) ||
		(pad_is_stopped(pad) &&
			self->start < state->time + UNUSABLE_MS) ||
		(pad_is_unusable(pad, state->time) &&
			pad->unusable_until > self->start))
		return (struct dispute){DUE_INTERRUPTED, self->start};

	/* The other half's port does not count: an operator could join any
	 * window to one at a dead port. */
	if (self->start <= now + OUTAGE_AHEAD_MS &&
		outage_is_confirmed(state, self->port))
		return (struct dispute){DUE_INTERRUPTED, self->start};
	return dispute_of_report(state, index, terms, (time_ms)terms->claimed);
}

/* Return the reason of a line that has its amount, and note its evidence. */
static enum due_reason unless_disputed(struct record_terms *terms,
	struct dispute found, enum due_reason reason)
{
	if (found.reason == DUE_OPEN || terms->due + terms->added == 0)
		return reason;
	terms->asked = (uint64_t)found.since;
	return found.reason;
}

/* ---- the settlement ---- */

/* Settle a window that was not used, and that rule 1 bills until `until`. */
static enum due_reason settle_unused(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms until, time_ms now,
	enum due_reason reason)
{
	const struct reservation *self = reservation_at(state, index);

	if (until <= self->start)
		return terms_waive(state, index, terms, until, DUE_IN_TIME);
	if (is_barred(state, self, terms))
		return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);

	terms_cut(state, index, terms, until);
	return unless_disputed(
		terms, dispute_of_unused(state, index, terms, now), reason);
}

enum due_reason fees_give_back(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	time_ms until = paid_until(state, self, terms, now);

	return settle_unused(state, index, terms,
		until - kept_time(self, until, next), now, DUE_GIVEN_BACK);
}

void fees_shorten(struct state *state, uint32_t index, time_ms end,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms kept = terms_of(state, index), lost = kept;
	struct window window = window_of(self);

	if (!self->has_terms || cause_is_by(cause, self->party))
		return;

	/* `lost` is what a cancellation of the rest would cost. A formula can
	 * ask less for more minutes. */
	terms_cut(state, index, &lost,
		later_of(end, paid_until(state, self, &lost, state->time)));
	terms_cut(state, index, &kept, end);
	lost.due -= amount_min(lost.due, kept.due);
	lost.added -= amount_min(lost.added, kept.added);
	if (is_outranked(state, self, cause) && lost.due + lost.added > 0) {
		lost.asked = (uint64_t)self->start;
		terms_list(state, index, &lost, &window, DUE_INTERRUPTED,
			self->state, cause);
		kept.window++;
		window.end = end;
		terms_list(state, index, &kept, &window, DUE_OPEN, self->state,
			cause);
	}
	terms_store(state, index, &kept);
}

/* An aircraft that leaves the pad gives the rest of its window back. It pays
 * for one minute at least. */
static enum due_reason settle_used(
	const struct state *state, uint32_t index, struct record_terms *terms)
{
	const struct reservation *self = reservation_at(state, index);
	bool was_vacated = self->unidentified && !reservation_on_pad(self);
	time_ms left = was_vacated ? self->until : state->time;
	time_ms reported = terms->claimed != 0 ? (time_ms)terms->claimed : left;

	terms_cut(state, index, terms,
		later_of(
			paid_until(state, self, terms, left), self->start + 1));
	return unless_disputed(terms,
		dispute_of_report(state, index, terms, reported), DUE_USED);
}

static enum due_reason settle(const struct state *state, uint32_t index,
	struct record_terms *terms, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	time_ms now = state->time;

	if (self->state == RESERVATION_WAITLISTED)
		return terms_waive(
			state, index, terms, self->start, DUE_IN_TIME);
	if (is_ended_by_others(state, self, terms, to, cause))
		return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);
	if (to == RESERVATION_RELEASED &&
		(has_landed(self) || is_take_off_report(cause)))
		return settle_used(state, index, terms);
	if (to == RESERVATION_NO_SHOW)
		return settle_unused(
			state, index, terms, INT64_MAX, now, DUE_NO_SHOW);
	if (to == RESERVATION_EXPIRED && self->state == RESERVATION_HELD)
		return fees_give_back(state, index, terms, NULL,
			earlier_of(now, self->until));

	enum due_reason reason = fees_give_back(state, index, terms, NULL, now);
	if (to == RESERVATION_EXPIRED && reason == DUE_GIVEN_BACK)
		return unless_disputed(terms,
			(struct dispute){DUE_INTERRUPTED, self->start},
			DUE_EXPIRED);
	return reason;
}

/* The other half of a flight on the ground ends next, and can then no longer
 * see this half's closure or request. */
static void pass_to_half(struct state *state, const struct reservation *self,
	const struct record_terms *own, const struct cause *cause)
{
	uint32_t index = reservation_half(state, self);

	if (index == TABLE_NONE)
		return;
	const struct reservation *half = reservation_at(state, index);
	if (!half->has_terms || is_airborne(half))
		return;

	struct record_terms terms = terms_of(state, index);
	if (is_closed(state, self) && is_foreign(state, self, half)) {
		terms.interrupted = 1;
		terms_store(state, index, &terms);
		return;
	}
	if (is_closed(state, self) &&
		has_waivable_delays(state, half, &terms)) {
		struct window window = window_of(half);

		terms_list_as(state, index, &terms, &window,
			(struct settlement){DUE_OPEN, DUE_WAIVING}, half->state,
			cause);
		terms.carried = 0;
	}
	if (is_closed(state, self))
		terms.due = terms.added = 0;
	if (awaits_take_off(half) &&
		dispute_of_clearance(own, state->time).reason != DUE_OPEN) {
		terms.asked = own->asked;
		terms.overdue = own->overdue;
	}
	terms_store(state, index, &terms);
}

void fees_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	struct record_terms terms = terms_of(state, index);
	struct period overstay = overstay_of(&terms);
	struct window window = window_of(self);

	terms.interrupted |= is_outranked(state, self, cause);
	if (to != RESERVATION_RELEASED)
		pass_to_half(state, self, &terms, cause);
	else if (is_take_off_report(cause))
		deduct_buffers(state, self);
	if (!self->has_terms)
		return;

	enum due_reason reason = settle(state, index, &terms, to, cause);
	struct settlement settlement = {
		reason, waiver_of_end(state, self, &terms, reason)};
	terms_list_as(state, index, &terms, &window, settlement, to, cause);
	terms_store(state, index, &terms);
	if (terms.rate_count == 0 || due_is_free(reason))
		return;

	if (has_landed(self))
		terms_list_overstay(state, index, &terms, overstay,
			terms.backed ? DUE_USED : DUE_UNCONFIRMED, to, cause);
	else if (to != RESERVATION_RELEASED)
		cover_stay(state, self, (time_ms)terms.until);
}
