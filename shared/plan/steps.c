/* plan/steps.c -- write one transaction.
 *
 * The ledger checks each operation by itself. So a half changes only when no
 * other half of the transaction is in its way any more. In a delay, the latest
 * window moves first, and makes room for the one before it.
 *
 * In a swap, two flights wait for each other's aircraft. One of them then steps
 * aside: it passes through a stand-in, and keeps its slots. Only the flights of
 * one aircraft do that, so the stand-in never has two flights at once.
 */
#include "plan/steps.h"

bool steps_are_left(const struct half *half, struct pad_time goal)
{
	if (half->is_gone || !half->is_booked)
		return half->is_gone == half->is_booked;
	return half->at.pad != goal.pad || half->at.start != goal.start ||
	       half->at.end != goal.end ||
	       (!half->is_reassigned && half_changes_aircraft(half));
}

/* A landing starts at most a day after its take-off, also between the two
 * moves. */
bool steps_split(const struct half *half)
{
	const struct half *pair = half_live_pair(half);

	if (half->row == NULL || pair == NULL || !half->is_edited ||
		!pair->is_edited || half->is_gone)
		return false;

	const struct half *take_off = half_is_take_off(half) ? half : pair,
			  *landing = take_off->pair;
	return latest_of(landing->old.start, landing->want.start) >
	       earlier_of(take_off->old.end, take_off->want.end) +
		       PAIR_FLIGHT_MS_MAX;
}

static const char *present_aircraft(const struct half *half)
{
	if (half->row == NULL || half->is_reassigned)
		return half->aircraft;
	return half->stand_in != NULL ? half->stand_in
				      : half->row->record.aircraft;
}

/* Return the time for which a window and its other half keep their aircraft
 * busy. */
static struct period flight_time(
	struct pad_time own, const struct pad_time *other)
{
	if (other == NULL)
		return (struct period){own.start, own.end};
	return (struct period){earlier_of(own.start, other->start),
		latest_of(own.end, other->end)};
}

static bool shares_aircraft(const struct half *other, const struct half *half)
{
	return half->aircraft[0] != '\0' &&
	       strcmp(present_aircraft(other), half->aircraft) == 0;
}

static bool keeps_busy(const struct half *other, struct period time)
{
	const struct half *pair =
		other->is_split ? NULL : half_live_pair(other);
	struct period busy =
		flight_time(other->at, pair != NULL ? &pair->at : NULL);

	return busy.from < time.until && time.from < busy.until;
}

static bool needs_no_time(const struct half *half, struct pad_time time)
{
	return half->row != NULL && time.start >= half->at.start &&
	       time.end <= half->at.end;
}

static bool is_on_pad_of(
	const struct half *other, const struct half *half, struct pad_time time)
{
	time_ms gap = port_buffers(half->port);

	return other->port == half->port && other->at.start < time.end + gap &&
	       time.start < other->at.end + gap &&
	       (half->port->groups[time.pad] >> other->at.pad & 1) != 0 &&
	       !(time.pad == half->at.pad && needs_no_time(half, time));
}

bool steps_wait_for(
	const struct half *half, struct pad_time time, const struct half *other)
{
	if (other == half || half->is_gone || !other->is_booked)
		return false;
	if (is_on_pad_of(other, half, time))
		return true;
	if (other == half->pair)
		return half_live_pair(half) != NULL &&
		       (half_is_take_off(half) ? other->at.start - time.start
					       : time.start - other->at.start) <
			       PAIR_FLIGHT_MS_MIN;
	if (!shares_aircraft(other, half))
		return false;

	const struct half *pair = half_live_pair(half);
	bool is_busy_already =
		needs_no_time(half, time) &&
		(pair == NULL || needs_no_time(pair, pair->want));
	return (!is_busy_already || half_changes_aircraft(half)) &&
	       keeps_busy(other,
		       flight_time(time, pair != NULL ? &pair->want : NULL));
}

bool steps_can_step_aside(
	const struct plan_draft *draft, const struct half *half)
{
	return draft->request->action == PLAN_REASSIGN &&
	       draft->request->swaps && half_changes_aircraft(half) &&
	       !half->is_reassigned && half->stand_in == NULL &&
	       strcmp(half->aircraft, draft->request->aircraft) == 0;
}

bool steps_pass(const struct plan_draft *draft, const struct half *half,
	struct pad_time time, const struct half *other)
{
	return steps_can_step_aside(draft, other) && other != half->pair &&
	       steps_wait_for(half, time, other) &&
	       !is_on_pad_of(other, half, time);
}

/* ---- operations ---- */

static struct plan_step *add_step(
	struct plan_draft *draft, unsigned kind, struct half *half)
{
	struct plan *plan = draft->plan;
	struct plan_step *step = APPEND(plan->steps, plan->step_count);
	struct half *pair = half_live_pair(half);

	*step = (struct plan_step){kind, half->flight,
		.is_neighbour = !half->is_edited && !half->is_gone &&
				!half->has_fixed_end,
		.version = half->version++};
	if (half->row != NULL) {
		step->before = half_window(half, half->at);
		SET_TEXT(step->before.aircraft, present_aircraft(half));
	}
	if (pair != NULL && pair->row != NULL)
		step->other = pair->row->record.id;
	return step;
}

/* Add an operation that applies to both halves. */
static void add_for_flight(
	struct plan_draft *draft, unsigned kind, struct half *half)
{
	struct plan_step *step = add_step(draft, kind, half);
	struct half *both[] = {half, half_live_pair(half)};

	if (kind != PERCH_OP_CANCEL)
		step->after = half_window(half, half->at);
	for (size_t i = 0; i < 2 && both[i] != NULL; i++) {
		both[i]->version += i == 1;
		both[i]->is_booked = kind != PERCH_OP_CANCEL;
		both[i]->is_reassigned |= kind == PERCH_OP_REASSIGN;
		both[i]->is_split = kind == PERCH_OP_SPLIT;
	}
}

/* The default id has a part of a reservation's id, so that no other company
 * happens to use it. A rival can foresee it, so clients send a random id. */
static const char *name_stand_in(struct plan_draft *draft)
{
	const struct plan_request *request = draft->request;
	const uint8_t *id = (const uint8_t *)&request->selected[0].id;

	if (request->stand_in[0] != '\0')
		SET_TEXT(draft->stand_in, request->stand_in);
	else
		snprintf(draft->stand_in, sizeof(draft->stand_in),
			"SWAP%02X%02X%02X%02X", id[0], id[1], id[2], id[3]);
	return draft->stand_in;
}

static void step_aside(struct plan_draft *draft, struct half *half)
{
	struct half *first = half_first(half), *landing = half_live_pair(first);
	struct plan_step *step = add_step(draft, PERCH_OP_REASSIGN, first);

	first->stand_in = name_stand_in(draft);
	step->after = step->before;
	SET_TEXT(step->after.aircraft, first->stand_in);
	if (landing != NULL) {
		landing->stand_in = first->stand_in;
		landing->version++;
	}
}

/* Only `extend` works after the start. */
static void add_window(struct plan_draft *draft, struct half *half)
{
	bool is_extension = half->row != NULL &&
			    half->row->record.state != PERCH_HELD &&
			    half->goal.pad == half->old.pad &&
			    half->goal.start == half->old.start &&
			    half->goal.end > half->at.end &&
			    !(draft->request->action == PLAN_AMEND &&
				    (half->is_edited || half->has_fixed_end));
	struct plan_step *step = add_step(draft,
		half->row == NULL ? PERCH_OP_RESERVE
		: is_extension    ? PERCH_OP_EXTEND
				  : PERCH_OP_AMEND,
		half);

	step->after = half_window(half, half->goal);
	step->holds_stop =
		half->partner != NULL && half_is_landing(half) &&
		!half->has_fixed_end &&
		(half->is_edited ? half->is_held &&
					   half->goal.end > half->own_end
				 : half->goal.end > half->at.end);
	half->at = half->goal;
	half->is_booked = true;
}

static bool is_free(const struct halves *tx, const struct half *half)
{
	for (size_t i = 0; half != NULL && i < tx->count; i++) {
		const struct half *other = tx->items[i];

		if (steps_are_left(other, other->goal) &&
			steps_wait_for(half, half->goal, other))
			return false;
	}
	return true;
}

/* The new aircraft must be free for a flight's present windows. So a landing
 * gives its old turnaround back first, and gets a new one afterwards. */
static void reassign(struct plan_draft *draft, struct half *half)
{
	struct half *landing =
		half->pair != NULL ? half_first(half)->pair : half;

	if (landing->goal.end < landing->at.end &&
		landing->goal.start == landing->at.start)
		add_window(draft, landing);
	add_for_flight(draft, PERCH_OP_REASSIGN, half_first(half));
}

/* Add the next steps for a half. False: it must wait. */
static bool advance(
	struct plan_draft *draft, const struct halves *tx, struct half *half)
{
	struct half *pair = half_live_pair(half);
	bool is_reassigned =
		!half->is_reassigned && half_changes_aircraft(half);

	if (!is_free(tx, half) ||
		((half->row == NULL || is_reassigned) && !is_free(tx, pair)))
		return false;

	if (half->is_gone) {
		add_for_flight(draft, PERCH_OP_CANCEL,
			pair != NULL ? half_first(half) : half);
	} else if (half->row == NULL) {
		add_window(draft, half_first(half));
		if (pair != NULL)
			add_window(draft, half_first(half)->pair);
	} else if (is_reassigned) {
		reassign(draft, half);
	} else if (half->is_split) {
		add_window(draft, half);
		add_for_flight(draft, PERCH_OP_JOIN, half_first(half));
	} else {
		if (pair != NULL && steps_split(half) &&
			steps_are_left(pair, pair->goal))
			add_for_flight(draft, PERCH_OP_SPLIT, half_first(half));
		add_window(draft, half);
	}
	return true;
}

/* Time is given back first, for the quota. A turnaround is extended last, when
 * its take-off has paid for the time that it has left. */
static int rank_of(const struct half *half)
{
	if (half->is_gone)
		return 0;
	if (half->row == NULL || half->goal.start != half->at.start)
		return 2;
	return half->goal.end < half->at.end ? 1 : half->is_edited ? 2 : 3;
}

static int by_rank(const void *a, const void *b)
{
	int order = rank_of(*(struct half *const *)a) -
		    rank_of(*(struct half *const *)b);

	return order != 0 ? order : steps_by_direction(a, b);
}

static bool goes_backwards(const struct half *half)
{
	return half->row != NULL &&
	       (half->is_gone ? half->twin == NULL
			      : half->want.start > half->old.start);
}

int steps_by_direction(const void *a, const void *b)
{
	bool is_late = goes_backwards(*(struct half *const *)a);

	if (is_late != goes_backwards(*(struct half *const *)b))
		return is_late ? -1 : 1;
	return is_late ? halves_by_start(b, a) : halves_by_start(a, b);
}

/* Let the first flight step aside that a half waits for. False: there is none.
 */
static bool break_cycle(struct plan_draft *draft, const struct halves *tx)
{
	for (size_t i = 0; i < tx->count && draft_spend(draft, tx->count);
		i++) {
		for (size_t k = 0; k < tx->count; k++) {
			const struct half *half = tx->items[k];

			if (steps_are_left(half, half->goal) &&
				steps_pass(draft, half, half->goal,
					tx->items[i])) {
				step_aside(draft, tx->items[i]);
				return true;
			}
		}
	}
	return false;
}

struct half *steps_write(
	struct plan_draft *draft, struct halves *tx, const struct halves *aside)
{
	struct plan *plan = draft->plan;
	size_t first = plan->step_count, done = 0;

	for (size_t i = 0; i < aside->count; i++) {
		if (!aside->items[i]->is_in_tx)
			step_aside(draft, aside->items[i]);
	}

	halves_sort(tx, by_rank);
	for (size_t i = 0; i < tx->count;) {
		struct half *half = tx->items[i];

		if (!steps_are_left(half, half->goal)) {
			done += i == done;
			i++;
		} else if (draft_spend(draft, 100 + 3 * tx->count) &&
			   advance(draft, tx, half)) {
			i = done;
		} else {
			i++;
		}
		if (i == tx->count && done < i && break_cycle(draft, tx))
			i = done;
	}

	CHECK(plan->step_count - first <= PERCH_OPS_MAX);
	if (plan->step_count > first)
		*APPEND(plan->txs, plan->tx_count) =
			(struct plan_tx){first, plan->step_count - first};
	return done < tx->count ? tx->items[done] : NULL;
}
