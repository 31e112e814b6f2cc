/* controller/core/waiting.c -- see waiting.h. */
#include "waiting.h"

#include <string.h>

#include "actions.h"
#include "contract/contract.h"
#include "decision.h"
#include "offer.h"
#include "query.h"

enum {
	/* A new window begins after the `go_around` has reached a block. The
	 * delay doubles when that has taken longer. */
	LEAD_MS = 3000,
	LEAD_DOUBLINGS_MAX = 3,
	/* The least length of a new window is that of the old one, within these
	 * bounds. */
	LEAST_MS_MIN = 60000,
	LEAST_MS_MAX = 2 * 60000,
	WANTED_MS_MIN = 5 * 60000,
	BUSY_MS = 60000, /* expected time until a busy approach is free */
	ROOM_MS = 60000, /* time for a pilot to move a take-off forward */
	GAIN_MS = 20000, /* a move must promise a landing so much sooner */
	/* A new window waives the port's rules, such as a curfew. So it begins
	 * at most this long before the booked one. */
	EARLY_MS = 2 * 60000,
	REJECTIONS_MAX = 2, /* one refusal may be a passing fault */
};

#define NEVER INT64_MAX

static int64_t later_of(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* ---- when a pad can take an aircraft ---- */

static bool is_in_service(const struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];

	return p->ledger.open && !p->ledger.blocked && p->refused_since == 0 &&
	       p->unknown_since == 0 && !core_is_reported(p) &&
	       !core_is_stopped(core, pad) &&
	       p->closed_height <= core->read_height;
}

/* Return when the pad will be empty: after the take-off of the aircraft on it,
 * or at the end of a stay that is not parked. */
static int64_t empty_at(const struct core *core, size_t pad)
{
	const struct pad_state *state = &core->pads[pad].state;
	int64_t at = state->is == PAD_OCCUPIED ? NEVER : core->now;

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];
		const struct perch_reservation *r = &other->ledger;
		bool is_take_off = r->movement != PERCH_ARRIVAL &&
				   (r->state == PERCH_CONFIRMED ||
					   r->state == PERCH_CLEARED);
		bool is_visit = r->state == PERCH_OCCUPIED && r->until == 0;

		if (other->pad == pad && (is_take_off || is_visit) &&
			core_could_be(other, state->aircraft) &&
			core->now < r->end && r->end < at)
			at = r->end;
	}
	return at;
}

/* Return when the pad is expected to be empty, and its approach free. */
static int64_t ready_at(const struct core *core,
	const struct core_reservation *self, size_t pad)
{
	bool is_busy = core_is_kept(core, pad, self) ||
		       interlock_find_blocking(core->config.interlock, pad,
			       self->ledger.aircraft) != NULL;

	if (!is_in_service(core, pad) ||
		(core->pads[pad].state.is_bound && pad != self->pad))
		return NEVER;
	return later_of(empty_at(core, pad), is_busy ? core->now + BUSY_MS : 0);
}

/* Return the first time from `start` on at which a window on this pad meets a
 * closure or another reservation of the group, or NEVER. `after`: when a window
 * can begin behind that. */
static int64_t next_conflict(const struct core *core,
	const struct core_reservation *self, size_t pad, int64_t start,
	int64_t *after)
{
	const struct perch_pad *record = &core->pads[pad].ledger;
	int64_t gap = core->port.before + core->port.after;
	int64_t first = NEVER;

	for (size_t i = 0; i < record->closures_count; i++) {
		const struct perch_closure *closure = &record->closures[i];

		if (closure->until > start && closure->from < first) {
			first = closure->from;
			*after = closure->until;
		}
	}

	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];
		const struct perch_reservation *r = &other->ledger;

		if (other != self && core_same_group(core, other->pad, pad) &&
			r->state >= PERCH_HELD &&
			r->state <= PERCH_CONTINGENT && r->end + gap > start &&
			r->start - gap < first) {
			first = r->start - gap;
			*after = r->end + gap;
		}
	}
	return first;
}

/* Return the first start of another reservation of the aircraft here, from
 * `from` on. A window that overlaps it would be contingent. */
static int64_t next_leg_at(const struct core *core,
	const struct core_reservation *self, int64_t from)
{
	int64_t first = NEVER;

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (r != &self->ledger && r->start >= from &&
			strcmp(r->aircraft, self->ledger.aircraft) == 0)
			first = earlier_of(first, r->start);
	}
	return first;
}

/* Find the pad's first free window from `start` on, within the ledger's bounds.
 * If there is room, it is as long as the old one, and at least WANTED_MS_MIN.
 */
static bool find_on_pad(const struct core *core,
	const struct core_reservation *self, size_t pad, int64_t start,
	struct perch_slot *out)
{
	int64_t old =
		later_of(self->ledger.end - self->ledger.start, LEAST_MS_MIN);
	int64_t least = earlier_of(old, LEAST_MS_MAX);
	int64_t wanted = earlier_of(later_of(old, WANTED_MS_MIN), EMERGENCY_MS);
	int64_t last = core->now + GO_AROUND_MS_MAX - CORE_MEASURED_MS;

	while (start <= last - least) {
		int64_t after = NEVER;
		int64_t conflict =
			next_conflict(core, self, pad, start, &after);

		if (conflict < start + least) {
			start = after;
			continue;
		}
		memcpy(out->pad, core->pads[pad].ledger.name, sizeof(out->pad));
		out->start = start;
		out->end =
			earlier_of(earlier_of(conflict, last), start + wanted);
		out->end = earlier_of(
			out->end, next_leg_at(core, self, start + least));
		return true;
	}
	return false;
}

static int64_t soonest_start(
	const struct core *core, const struct core_reservation *self)
{
	unsigned lapses = self->pending.lapses;

	return core->now +
	       (LEAD_MS << (lapses < LEAD_DOUBLINGS_MAX ? lapses
							: LEAD_DOUBLINGS_MAX));
}

/* Find the port's earliest window from `from` on. The reservation's own pad
 * wins a tie, because its next leg starts there; otherwise the longer window
 * does. `out` has no pad if there is no window. */
static void find_window(const struct core *core,
	const struct core_reservation *self, int64_t from, bool with_own,
	struct perch_slot *out)
{
	*out = (struct perch_slot){.start = NEVER};
	bool has_own = false;

	for (size_t i = 0; i < core->port.pads_count; i++) {
		int64_t start = later_of(from, ready_at(core, self, i));
		bool is_own = i == self->pad;
		struct perch_slot slot = {0};

		if ((is_own && !with_own) ||
			!find_on_pad(core, self, i, start, &slot))
			continue;
		if (slot.start < out->start ||
			(slot.start == out->start && !has_own &&
				(is_own || slot.end > out->end))) {
			*out = slot;
			has_own = is_own;
		}
	}
}

/* ---- the aircraft on the pad leaves first ---- */

/* Return the next take-off of the aircraft on the pad, unless it is due
 * already. */
static const struct core_reservation *later_take_off(
	const struct core *core, size_t pad)
{
	for (size_t i = 0; i < core->count; i++) {
		const struct core_reservation *other = &core->reservations[i];
		const struct perch_reservation *r = &other->ledger;

		if (other->pad == pad && r->movement == PERCH_DEPARTURE &&
			core->now < r->end &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			core_stands_on(core, pad, r->aircraft))
			return core->now < r->start ? other : NULL;
	}
	return NULL;
}

/* True if a take-off has the first window that was free from `start` on. So its
 * pilot probably wants to leave sooner. */
static bool is_queued(const struct core *core,
	const struct core_reservation *take_off, int64_t start)
{
	const struct perch_reservation *r = &take_off->ledger;

	while (start < r->start - ROOM_MS) {
		int64_t after = NEVER;

		if (next_conflict(core, take_off, take_off->pad, start,
			    &after) >= start + r->end - r->start)
			return false;
		start = after;
	}
	return true;
}

/* If a landing's window keeps the aircraft on its pad from leaving, return when
 * it could begin behind a take-off that is moved to now. Otherwise 0. */
static int64_t room_needed_until(
	const struct core *core, const struct core_reservation *self)
{
	const struct core_reservation *take_off =
		later_take_off(core, self->pad);

	if (take_off == NULL || take_off->ledger.start < self->ledger.start ||
		self->ledger.end <= core->now ||
		core_is_barred(core, self->pad, NULL) ||
		!is_queued(core, take_off, self->ledger.end))
		return 0;

	int64_t until = core->now + LEAD_MS + core->port.lead +
			take_off->ledger.end - take_off->ledger.start +
			core->port.before + core->port.after;
	return self->ledger.start < until ? until : 0;
}

/* ---- aircraft that wait ---- */

static bool has_slot(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (r->state == PERCH_CONTINGENT)
		return core_has_contingent_right(core, reservation);
	return r->end - core->now >= CORE_CLEARANCE_MIN;
}

/* True if the pilot has asked to land. In a contingent window the pilot cannot
 * ask, so an earlier request or emergency counts. */
static bool has_asked(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_note *note = core_note_of(core, &r->id);

	return r->asked != 0 ||
	       (r->state == PERCH_CONTINGENT &&
		       (r->nonce != 0 ||
			       (note != NULL && note->word_height != 0 &&
				       !note->has_gone_around)));
}

/* True if more than the clearance of its take-off says that a flight has begun.
 */
static bool has_left(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_note *note = core_note_of(core, &r->id);

	return !r->has_pair || r->nonce != 0 ||
	       (note != NULL &&
		       (note->origin.has_departed || note->word_height != 0));
}

/* A flight that does not ask gets a few windows, so that people can end it in
 * the end. A `go_around` also says that the aircraft flies, so it waits while
 * the port of departure may still report that the aircraft has stayed. After a
 * diversion, that port's report may have gone elsewhere. */
static bool gets_new_window(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (core->now >= r->end + EMERGENCY_MS ||
		r->start + LEAST_MS_MAX >= core->now + GO_AROUND_MS_MAX)
		return false;
	if (!has_left(core, reservation) &&
		(core->now < r->end ? core->now < r->start - BUSY_MS &&
					      !reservation->was_diverted
				    : core->now < r->end + INTERLOCK_SETTLE_MS))
		return false;
	return reservation->unasked < CORE_UNASKED_MAX ||
	       reservation->unasked_nonce != r->nonce ||
	       core_is_emergency(core, reservation);
}

static void count_rejection(
	const struct core *core, struct core_reservation *self)
{
	const struct perch_reservation *r = &self->ledger;

	if (core_is_cleared(core, self) && r->movement == PERCH_ARRIVAL &&
		core_is_unusable(&core->pads[self->pad]) &&
		self->rejected_nonce != r->nonce) {
		self->rejected_nonce = r->nonce;
		self->rejections++;
	}
}

/* True if the port's devices seem to refuse this very aircraft, which has an
 * alternate. Their pads look free again after each refusal. */
static bool is_rejected(const struct core_reservation *self)
{
	const struct perch_reservation *r = &self->ledger;

	return self->rejections >= REJECTIONS_MAX &&
	       self->rejected_nonce == r->nonce && r->state == PERCH_CLEARED &&
	       r->alternate_pad[0] != '\0';
}

/* True if an aircraft in the air needs a pad now, and has no order. */
static bool is_waiting(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct perch_reservation *r = &reservation->ledger;
	const struct core_pad *p = &core->pads[reservation->pad];

	if (core_is_cleared(core, reservation))
		return r->movement == PERCH_ARRIVAL &&
		       (core_is_unusable(p) || is_rejected(reservation)) &&
		       !core_is_on_ground(core, reservation);
	if (!core_may_fly(core, reservation) ||
		core_is_on_ground(core, reservation))
		return false;
	if (r->state == PERCH_CONFIRMED)
		return r->asked != 0 ||
		       (r->start <= core->now && has_left(core, reservation) &&
			       room_needed_until(core, reservation) != 0);
	return r->state == PERCH_CONTINGENT &&
	       (!core_is_ordered(core, reservation) || core_is_unusable(p)) &&
	       gets_new_window(core, reservation);
}

/* True if the aircraft is silent, or its pad is just recovering from that. It
 * may stand there, and a move would make its landing an incursion. But if a
 * pilot asks in vain for long, the port's own radio may have failed. */
static bool is_unheard(
	const struct core *core, const struct core_reservation *self)
{
	const struct perch_reservation *r = &self->ledger;
	bool asks_in_vain = r->until == 0 && has_asked(core, self) &&
			    core->now - self->waiting_since > 2 * BUSY_MS;

	return core->now < core_unheard_at(core, self->pad, r->aircraft) +
				   CORE_PRECAUTION_MS &&
	       !core_is_barred(core, self->pad, self) && !asks_in_vain;
}

/* ---- choosing a slot ---- */

/* True if the present slot promises no landing. A movement on the approach is
 * usually over within two minutes, and so is the stay of an aircraft that is
 * cleared to leave. A kept pad opens for an emergency. */
static bool is_hopeless(struct core *core, struct core_reservation *self)
{
	const struct core_reservation *cleared =
		core_find_cleared(core, self->pad);
	bool is_taken = core->pads[self->pad].state.is == PAD_OCCUPIED &&
			(cleared == NULL ||
				cleared->ledger.movement != PERCH_DEPARTURE);

	if (!has_slot(core, self) || self->ruled_since != 0)
		return true;
	if (core->now < self->ledger.start)
		return false;
	return is_taken || !is_in_service(core, self->pad) ||
	       core->now - self->waiting_since > 2 * BUSY_MS ||
	       (core_is_kept(core, self->pad, self) &&
		       !core_is_emergency(core, self)) ||
	       core_is_barred(core, self->pad, self) ||
	       core_holds_too_many(core, self) ||
	       core_check_aircraft(core, self->ledger.aircraft) ==
		       ERR_NOT_FOUND ||
	       core_group_is_contingent(core, self);
}

/* Return the start of the window that the flight had before a port moved it. If
 * that is unknown, a flight that asks is due now. */
static int64_t planned_start(
	const struct core *core, const struct core_reservation *self)
{
	int64_t start = self->wanted_at != 0 ? earlier_of(self->wanted_at,
						       self->ledger.start)
					     : self->ledger.start;

	return self->came_airborne && has_asked(core, self)
		       ? earlier_of(core->now, start)
		       : start;
}

/* No pad takes an aircraft that the port's devices would not see, or whose task
 * its dock lacks. That may pass, so a flight without a slot still gets one. */
static bool may_land_here(
	const struct core *core, const struct core_reservation *self)
{
	const struct pad_state *state = &core->pads[self->pad].state;
	const char *aircraft = self->ledger.aircraft;
	enum err err = core_check_aircraft(core, aircraft);

	if (!has_slot(core, self))
		return err != ERR_NOT_FOUND;
	return err == ERR_OK &&
	       (!state->is_bound ||
		       strcmp(state->ready.aircraft, aircraft) == 0);
}

/* The ledger's clock may be behind, and refuse the window's first `clear`. */
static bool is_early_for_ledger(
	const struct core *core, const struct core_reservation *self)
{
	int64_t start = self->ledger.start;

	return self->ledger.state == PERCH_CONFIRMED &&
	       self->pending.tx.kind == CORE_TX_CLEAR &&
	       self->pending.code == REFUSAL_WINDOW && start <= core->now &&
	       core->now < start + CORE_SKEW_MS;
}

/* Find a better slot at this port, or else choose the alternate, for which
 * `out` has no pad. Return false if the flight shall keep its slot. */
static bool choose_slot(struct core *core, struct core_reservation *self,
	struct perch_slot *out)
{
	const struct perch_reservation *r = &self->ledger;
	int64_t soonest = soonest_start(core, self);
	int64_t planned = planned_start(core, self);
	int64_t from = later_of(
		soonest, has_asked(core, self) ? planned - EARLY_MS : planned);
	bool is_lost = is_hopeless(core, self);
	int64_t present =
		is_lost ? NEVER : later_of(r->start, core->now + BUSY_MS);

	if (is_rejected(self)) {
		*out = (struct perch_slot){0};
		return true;
	}

	/* A flight that is early waits for its window, if that is in order. */
	if (!is_lost && core->now < planned &&
		ready_at(core, self, self->pad) <= planned)
		return false;

	if (is_early_for_ledger(core, self))
		return false;

	/* The room that was made for a take-off stays free. */
	bool with_own =
		is_lost ||
		(planned < r->start && later_take_off(core, self->pad) == NULL);

	*out = (struct perch_slot){.start = NEVER};
	if (may_land_here(core, self))
		find_window(core, self, from, with_own, out);
	if (out->start <= from)
		return out->start < present - GAIN_MS;

	bool is_put_off = planned < r->start &&
			  r->start > core->now + GAIN_MS &&
			  has_asked(core, self);

	/* If the alternate is not free, the ledger makes the flight contingent.
	 * So the next turn is that of a later window here. */
	if ((is_lost || is_put_off) && r->alternate_pad[0] != '\0' &&
		core->now - self->alternate_tried_at > CORE_WAIT_MS) {
		*out = (struct perch_slot){0};
		return true;
	}
	if (out->start < present - GAIN_MS)
		return true;

	/* The pilot can ask for a clearance only with a confirmed window. */
	return !has_slot(core, self) && is_in_service(core, self->pad) &&
	       core->pads[self->pad].state.is == PAD_OCCUPIED &&
	       find_on_pad(core, self, self->pad, from, out);
}

/* Like choose_slot, but make room for the aircraft on the pad, unless the
 * flight can land elsewhere sooner. A flight that has not asked stays on its
 * pad. */
static bool choose_move(struct core *core, struct core_reservation *self,
	struct perch_slot *out)
{
	const struct perch_reservation *r = &self->ledger;
	int64_t until = room_needed_until(core, self);
	bool is_chosen = (r->state != PERCH_CONFIRMED || r->asked != 0) &&
			 choose_slot(core, self, out);

	if (until == 0 || (is_chosen && strcmp(out->pad, r->pad) != 0 &&
				  out->start < until))
		return is_chosen;

	/* If the ledger has the pad as empty, the next request would move the
	 * window back to now, unless the take-off lies in between. */
	if (core_occupant(core, self->pad) == NULL &&
		!core->pads[self->pad].ledger.blocked &&
		find_on_pad(core, self, self->pad,
			later_of(until + ROOM_MS,
				later_take_off(core, self->pad)->ledger.end),
			out))
		return true;
	return find_on_pad(core, self, self->pad, until + ROOM_MS, out) ||
	       is_chosen;
}

static bool send_around(struct core *core, struct core_reservation *self,
	const struct perch_slot *slot, struct core_actions *out)
{
	struct core_tx tx = core_tx_of(CORE_TX_GO_AROUND, self->pad, self);
	bool has_window = slot->pad[0] != '\0';

	/* The timetable can show an emergency before its operation has come.
	 * The second try ignores that, because the operation may never come. */
	if (core->covered_height < core->read_height &&
		!core_is_emergency(core, self) &&
		self->pending.code != REFUSAL_VERSION)
		tx.version = 0;

	tx.slot = *slot;
	tx.time = self->ledger.end <= core->now ? self->ledger.end : 0;
	/* A later block would give the flight its alternate instead. */
	if (has_window && slot->start < core->now + CORE_VALID_MS)
		tx.valid_until = slot->start;
	if (!core_submit(core, &self->pending, &tx, (uint64_t)core->now, out))
		return false;

	self->waiting_since = core->now;
	self->wanted_at = planned_start(core, self);
	if (!has_window)
		self->alternate_tried_at = core->now;
	core_track_landings(core); /* saves `wanted_at` */
	return true;
}

/* An emergency holds no approach while its aircraft is on the ground elsewhere.
 * The flight keeps its landing place. */
static void end_false_emergency(struct core *core,
	struct core_reservation *reservation, struct core_actions *out)
{
	const struct perch_reservation *r = &reservation->ledger;

	if (r->state == PERCH_CONTINGENT && (r->flags & PERCH_AIRBORNE) != 0 &&
		core->now + CORE_WAIT_CONTINGENT_MS < r->end &&
		reservation->withdrawn_height <= core->read_height &&
		core_is_synced(core) && core_is_on_ground(core, reservation) &&
		!core_has_unreported_landing(core, r->aircraft) &&
		(!core_stands_on(core, reservation->pad, r->aircraft) ||
			core->pads[reservation->pad].ledger.blocked)) {
		struct core_tx tx = core_tx_of(
			CORE_TX_REVOKE, reservation->pad, reservation);

		core_submit(core, &reservation->pending, &tx, r->version, out);
	}
}

void core_serve_waiting(struct core *core, struct core_reservation *reservation,
	struct core_actions *out)
{
	struct perch_slot slot;

	end_false_emergency(core, reservation, out);
	count_rejection(core, reservation);
	if (!is_waiting(core, reservation)) {
		reservation->waiting_since = 0;
		return;
	}
	if (reservation->waiting_since == 0)
		reservation->waiting_since = core->now;

	bool is_urgent = room_needed_until(core, reservation) != 0 ||
			 (reservation->ledger.state == PERCH_CONTINGENT &&
				 is_hopeless(core, reservation));
	int64_t due = core->now -
		      (is_urgent ? CORE_WAIT_CONTINGENT_MS : CORE_WAIT_MS);

	/* After an outage, the present slot gets its chance first. */
	if (!core_is_synced(core))
		reservation->waiting_since = later_of(
			reservation->waiting_since, due + CORE_SYNCED_MS);
	if (reservation->waiting_since <= due &&
		!reservation->pending.is_sent &&
		!is_unheard(core, reservation) &&
		reservation->withdrawn_height <= core->read_height &&
		choose_move(core, reservation, &slot))
		send_around(core, reservation, &slot, out);
}

void core_serve_broken_off(
	struct core *core, size_t pad, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	struct perch_slot slot;

	if (p->state.broken_off == p->broken_off ||
		!core_pad_is_fresh(core, pad))
		return;

	struct core_reservation *cleared = core_find_cleared(core, pad);
	if (cleared != NULL && cleared->ledger.movement == PERCH_ARRIVAL) {
		int64_t from = soonest_start(core, cleared);

		find_window(core, cleared, from, true, &slot);
		if (slot.pad[0] == '\0' &&
			!find_on_pad(core, cleared, pad, from, &slot))
			slot = (struct perch_slot){0};
		if (!send_around(core, cleared, &slot, out))
			return;
	}
	p->broken_off = p->state.broken_off;
}
