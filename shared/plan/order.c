/* plan/order.c -- cut a plan into transactions.
 *
 * A plan can stop after any transaction, so each should leave whole flights
 * with their turnarounds. A half takes all halves along that it depends on. If
 * a transaction ends between a held landing and its take-off, the landing ends
 * with that take-off, whichever of the two has moved: it bridges the stop.
 *
 * The flights of a swap overlap in a chain. Where a transaction must cut that
 * chain, the next flight stays with the stand-in until the next transaction.
 */
#include "plan/steps.h"
#include "plan/timetable.h"

/* If more halves depend on each other than a transaction holds, the next level
 * is tried. */
enum cut_level { KEEPS_STOPS, KEEPS_FLIGHTS, KEEPS_SLOTS, CUT_LEVELS };

struct tx_cutter {
	struct plan_draft *draft;
	struct halves tx;    /* the halves of the present transaction */
	struct halves aside; /* later flights that must step aside for them */
	bool has_stand_in; /* a transaction leaves a flight with the stand-in */
	bool has_gap;      /* a transaction leaves a flight or a stop in two */
	struct half *stuck; /* no order of operations changes this half */
};

static bool is_pending(const struct half *half)
{
	return half != NULL && half->is_open &&
	       steps_are_left(half, half->want);
}

static time_ms shift_left(const struct half *half)
{
	return half->row == NULL || half->is_gone
		       ? 0
		       : half->want.start - half->at.start;
}

/* True for a half that changes only because a neighbour does. */
static bool follows(const struct half *half)
{
	return half != NULL && half->row != NULL && !half->is_gone &&
	       shift_left(half) == 0 && !half_changes_aircraft(half);
}

static bool can_bridge(const struct plan_draft *draft, const struct half *half)
{
	const struct half *landing =
		half_is_landing(half) ? half : half->partner;

	return half->partner != NULL && landing->is_held &&
	       !draft->is_reordered && draft->request->action == PLAN_DELAY &&
	       shift_left(half) != 0 &&
	       shift_left(half) == shift_left(half->partner) &&
	       landing->want.pad == landing->old.pad &&
	       landing->want.end - landing->old.end == shift_left(half) &&
	       !steps_split(landing);
}

/* Return the most operations that the present transaction can have. */
static size_t count_ops(const struct tx_cutter *self)
{
	size_t count = 0;

	for (size_t i = 0; i < self->tx.count; i++) {
		struct half *half = self->tx.items[i];
		bool is_first = half_live_pair(half) == NULL ||
				half == half_first(half);
		bool is_same = half->row != NULL &&
			       half->at.pad == half->want.pad &&
			       half->at.start == half->want.start &&
			       half->at.end == half->want.end;

		count += is_first &&
			 (half->is_gone || half_changes_aircraft(half));
		count += is_first && steps_can_step_aside(self->draft, half);
		count += !half->is_gone && !is_same;
		count += steps_split(half);
		count += half_is_take_off(half) &&
			 can_bridge(self->draft, half) &&
			 !half->partner->is_in_tx;
	}
	for (size_t i = 0; i < self->aside.count; i++)
		count += !self->aside.items[i]->is_in_tx;
	return count;
}

/* ---- a half and those that it depends on ---- */

static void take(struct tx_cutter *self, struct half *half)
{
	if (!is_pending(half) || half->is_in_tx)
		return;
	half->is_in_tx = true;
	half->goal = half->want;
	halves_add(&self->tx, half);
}

static void drop_from(struct tx_cutter *self, size_t count)
{
	while (self->tx.count > count) {
		struct half *half = self->tx.items[--self->tx.count];

		half->is_in_tx = false;
		half->goal = half->at;
	}
}

static void put_aside(struct tx_cutter *self, struct half *first)
{
	for (size_t i = 0; i < self->aside.count; i++) {
		if (self->aside.items[i] == first)
			return;
	}
	halves_add(&self->aside, first);
}

/* A half that only follows comes with its neighbour. */
static int by_turn(const void *a, const void *b)
{
	int order = follows(*(struct half *const *)a) -
		    follows(*(struct half *const *)b);

	return order != 0 ? order : steps_by_direction(a, b);
}

/* Take those of some halves that must change before a half can use `way`. */
static void take_blockers(struct tx_cutter *self, const struct half *half,
	struct pad_time way, struct halves others, enum cut_level level)
{
	for (size_t i = 0; i < others.count; i++) {
		struct half *other = others.items[i];

		if (other->row == NULL || other->is_in_tx ||
			!is_pending(other) || !steps_wait_for(half, way, other))
			continue;
		if (level > KEEPS_STOPS &&
			steps_pass(self->draft, half, way, other))
			put_aside(self, half_first(other));
		else
			take(self, other);
	}
}

static void take_ties(
	struct tx_cutter *self, struct half *half, enum cut_level level)
{
	struct plan_draft *draft = self->draft;
	struct half *around[] = {
		half->neighbour, half->old_neighbour, half->partner};
	struct pad_time way = half->want;

	take(self, half->twin);
	if ((half->is_edited || half->is_gone) &&
		(level < KEEPS_SLOTS || shift_left(half) == 0 ||
			steps_split(half) || half_changes_aircraft(half)))
		take(self, half->pair);
	for (size_t i = 0; i < 3; i++) {
		if (follows(half) || follows(around[i]))
			take(self, around[i]);
	}

	/* A bridge needs the pad between the old and the new window. */
	if (level == KEEPS_STOPS && !can_bridge(self->draft, half))
		take(self, half->partner);
	if (level == KEEPS_STOPS && shift_left(half) != 0)
		way = (struct pad_time){way.pad,
			earlier_of(way.start, half->at.start),
			latest_of(way.end, half->at.end)};

	if (half->is_gone)
		return;

	/* A stand-in is in no index, and steps aside in the order of turns. */
	if (draft->request->action == PLAN_REASSIGN) {
		if (draft_spend(draft, draft->open.count))
			take_blockers(self, half, way, draft->open, level);
		return;
	}

	time_ms gap = port_buffers(half->port);
	size_t count = self->tx.count;
	take_blockers(self, half, way,
		index_near(draft, half->port, way.start - gap, way.end + gap),
		level);
	take_blockers(self, half, way, index_of_aircraft(draft, half->aircraft),
		level);
	take_blockers(self, half, way,
		(struct halves){&half->pair, half->pair != NULL}, level);

	/* The order of the facts must not matter. */
	halves_sort(&(struct halves){self->tx.items + count,
			    self->tx.count - count},
		by_turn);
}

/* Add a half with all that it depends on. False: the transaction has no room.
 */
static bool take_group(
	struct tx_cutter *self, struct half *half, enum cut_level level)
{
	size_t count = self->tx.count, at = count, aside = self->aside.count;

	take(self, half);
	while (at < self->tx.count &&
		draft_spend(self->draft, 2 * self->tx.count) &&
		count_ops(self) <= PERCH_OPS_MAX)
		take_ties(self, self->tx.items[at++], level);
	if (at == self->tx.count && (self->aside.count == aside ||
					    count_ops(self) <= PERCH_OPS_MAX))
		return true;
	drop_from(self, count);
	self->aside.count = aside;
	return false;
}

/* ---- transactions ---- */

static void bridge(struct tx_cutter *self, struct half *landing)
{
	struct plan_draft *draft = self->draft;
	struct pad_time time = {landing->at.pad, landing->goal.start,
		stop_end(&landing->port->record, landing->partner->goal.start)};

	time_ms gap = port_buffers(landing->port);
	struct halves near = index_near(
		draft, landing->port, time.start - gap, time.end + gap);
	for (size_t i = 0; i < near.count; i++)
		near.items[i]->kept = near.items[i]->goal;

	if (time.end - time.start < landing->old.end - landing->old.start ||
		time.end - time.start > WINDOW_MS_MAX ||
		pads_free(draft, &(struct pad_question){landing, time.start,
					 time.end, 1u << time.pad}) == 0) {
		self->has_gap = true;
		return;
	}
	take(self, landing);
	landing->goal = time;
}

static bool is_left_behind(const struct half *half)
{
	return is_pending(half) && !half->is_in_tx;
}

static void finish_tx(struct tx_cutter *self)
{
	size_t count = self->tx.count;

	for (size_t i = 0; i < count; i++) {
		struct half *half = self->tx.items[i];

		self->has_gap |= shift_left(half) != 0 &&
				 is_left_behind(half->pair) &&
				 shift_left(half->pair) != 0;
		if (half->row == NULL || half->is_gone ||
			!is_left_behind(half->partner))
			continue;
		if (can_bridge(self->draft, half))
			bridge(self,
				half_is_landing(half) ? half : half->partner);
		else
			self->has_gap |= half->is_held ||
					 half->partner->is_held ||
					 half->at.pad != half->want.pad;
	}

	if (self->stuck == NULL)
		self->stuck = steps_write(self->draft, &self->tx, &self->aside);
	for (size_t i = 0; i < self->aside.count; i++)
		self->has_stand_in |= !self->aside.items[i]->is_in_tx;
	self->aside.count = 0;
	drop_from(self, 0);
}

/* Add the pending halves in their order, up to the first that has no room. */
static void fill_tx(struct tx_cutter *self, const struct halves *order,
	enum cut_level level)
{
	for (size_t i = 0; i < order->count && draft_spend(self->draft, 2);
		i++) {
		struct half *half = order->items[i];

		if (!is_pending(half) || half->is_in_tx)
			continue;
		if (!take_group(self, half, level) ||
			self->draft->request->is_one_by_one)
			return;
	}
}

void order_steps(struct plan_draft *draft)
{
	struct tx_cutter self = {draft};
	struct halves *open = &draft->open;
	enum cut_level best =
		draft->request->is_one_by_one ? KEEPS_FLIGHTS : KEEPS_STOPS;

	halves_sort(open, by_turn);
	for (size_t i = 0; i < open->count; i++) {
		struct half *half = open->items[i];

		if (half->row == NULL && half_first(half)->twin != NULL &&
			half->port->record.hold > 0)
			draft_note(draft, PLAN_WARNING, NOTE_UNCONFIRMED, half,
				NULL);
	}

	for (size_t i = 0; i < open->count && self.stuck == NULL;) {
		const struct halves rest = {open->items + i, open->count - i};

		if (!is_pending(open->items[i])) {
			i++;
			continue;
		}
		for (enum cut_level level = best;
			level < CUT_LEVELS && self.tx.count == 0; level++)
			fill_tx(&self, &rest, level);
		if (self.tx.count == 0)
			self.stuck = open->items[i];
		finish_tx(&self);
	}

	if (self.stuck != NULL) {
		draft->plan->step_count = draft->plan->tx_count = 0;
		if (draft->plan->obstacle_count == 0)
			draft_note(draft, PLAN_OBSTACLE, NOTE_NO_ORDER,
				self.stuck, NULL);
	} else if (self.has_stand_in) {
		SET_TEXT(draft_note(
				 draft, PLAN_WARNING, NOTE_STAND_IN, NULL, NULL)
				 ->detail,
			draft->stand_in);
	} else if (self.has_gap) {
		draft_note(draft, PLAN_WARNING, NOTE_TWO_STEPS, NULL, NULL);
	}
	free(self.tx.items);
	free(self.aside.items);
}
