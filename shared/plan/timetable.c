/* plan/timetable.c -- see timetable.h. */
#include "plan/timetable.h"

/* An aircraft may stand on a pad without a slot for so long. */
#define REST_MS (3 * LOCAL_HOUR_MS)
/* The length of a stop whose next leg is not booked yet. */
#define ASSUMED_STOP_MS LOCAL_HOUR_MS

/* Remove a block's pads from a set. */
static void take_block(struct pad_question *question, unsigned *pads,
	const struct known_block *block)
{
	if (*pads == question->pads && (*pads & block->pads) != 0)
		question->block = *block;
	*pads &= ~block->pads;
}

/* On its own pad, a window that keeps its start needs only the time that it
 * adds. */
static bool meets(const struct pad_question *question,
	const struct known_block *block, time_ms gap)
{
	const struct half *half = question->half;
	bool stays =
		half->row != NULL && question->pads == 1u << half->old.pad &&
		question->start == half->old.start && !question->only_landings;
	time_ms start = stays ? half->old.end : question->start;

	return start < question->end && start - gap < block->end &&
	       block->start < question->end + gap;
}

/* A search shortens a stop before a booked take-off minute by minute. So that
 * it needs few dry runs, a refusal also stands for a stop that begins a quarter
 * later. */
static bool was_refused(
	const struct pad_question *question, const struct known_block *block)
{
	const struct half *half = question->half;
	time_ms later_ms = question->start - block->start;
	bool is_booked = half->row != NULL && block->pad == half->old.pad &&
			 question->start == half->old.start &&
			 question->end == half->old.end;

	if (is_booked || later_ms < 0 ||
		strcmp(block->aircraft, half->aircraft) != 0)
		return false;
	if (question->end == block->end)
		return later_ms <= (block->end - block->start) / 4;
	return question->start < block->next_start &&
	       question->end >= block->end + later_ms;
}

unsigned pads_open(struct plan_draft *draft, struct pad_question *question)
{
	const struct half *half = question->half;
	const struct known_port *port = half->port;
	time_ms gap = port_buffers(port);
	unsigned pads = question->pads;

	(void)need_timetable(
		draft, port, question->start - gap, question->end + gap);
	if (!draft_spend(draft, 10 + port->closed_count + port->refused_count))
		return pads;
	for (size_t i = 0; i < port->closed_count; i++) {
		if (meets(question, &port->closed[i], 0))
			take_block(question, &pads, &port->closed[i]);
	}

	for (size_t i = 0; i < port->refused_count; i++) {
		if (was_refused(question, &port->refused[i]))
			take_block(question, &pads, &port->refused[i]);
	}
	return pads;
}

/* ---- the end of a closure ---- */

/* Return the closure with which a pad opens again, if a closure overlaps a
 * time. Closures can follow each other without a gap. */
static const struct known_block *last_closure(struct plan_draft *draft,
	const struct known_port *port, struct pad_time time)
{
	const struct known_block *last = NULL;

	for (size_t i = 0; i < port->closed_count && draft_spend(draft, 1);) {
		const struct known_block *block = &port->closed[i++];

		if (block->kind == NOTE_CLOSED &&
			(block->pads >> time.pad & 1) != 0 &&
			block->start < time.end && time.start < block->end) {
			last = block;
			time.start = block->end;
			time.end = earlier_of(block->end, PLAN_NO_END) + 1;
			i = 0;
		}
	}
	return last;
}

/* The same for the pad that opens first. NULL: a pad is open. */
static const struct known_block *port_closure(struct plan_draft *draft,
	const struct known_port *port, struct pad_time time)
{
	const struct known_block *first = NULL;

	for (time.pad = 0; time.pad < (int)port->record.pads_count;
		time.pad++) {
		const struct known_block *block =
			last_closure(draft, port, time);

		if (block == NULL)
			return NULL;
		if (first == NULL || block->end < first->end)
			first = block;
	}
	return first;
}

void pads_explain(struct plan_draft *draft, struct plan_note *note,
	const struct half *half, struct pad_time time)
{
	const struct known_block *closure =
		port_closure(draft, half->port, time);
	const struct known_block *own =
		time.pad != NO_PAD ? last_closure(draft, half->port, time)
				   : NULL;
	bool is_port =
		closure != NULL && (own == NULL || own->end == closure->end ||
					   !half_has_fixed_pad(half, draft));

	if (!is_port)
		closure = own;
	if (closure == NULL)
		return;

	time_ms until = earlier_of(closure->end, PLAN_NO_END);
	until = (until + LOCAL_MINUTE_MS - 1) / LOCAL_MINUTE_MS *
		LOCAL_MINUTE_MS;
	if (until <= note->closed_until)
		return;

	note->closed_until = until;
	note->other = half_window(half, time);
	note->other.id = (struct perch_id){0};
	note->other.aircraft[0] = '\0';
	if (is_port)
		note->other.pad[0] = '\0';
	SET_TEXT(note->detail, closure->detail);
}

/* ---- reservations ---- */

/* A walk over the windows of a port in a period: the timetable's, and in place
 * of open halves those that are placed. */
struct window_walk {
	const struct half *half; /* is left out, with its partner */
	struct period time;
	size_t taken;
	struct halves open; /* those that are left */
	struct known_block placed;
};

static struct window_walk walk_begin(struct plan_draft *draft,
	const struct half *half, time_ms from, time_ms until)
{
	(void)need_timetable(draft, half->port, from, until);
	return (struct window_walk){half, {from, until},
		known_seek(half->port, from - half->port->longest_ms),
		index_near(draft, half->port, from, until)};
}

static const struct known_block *walk_next(
	struct plan_draft *draft, struct window_walk *walk)
{
	const struct known_port *port = walk->half->port;

	while (walk->taken < port->taken_count &&
		port->taken[walk->taken].start < walk->time.until &&
		draft_spend(draft, 2)) {
		const struct known_block *block = &port->taken[walk->taken++];
		if (block->end <= walk->time.from)
			continue;

		const struct half *own = draft_find(draft, &block->id);
		if (own == NULL || !own->is_open)
			return block;
	}

	while (walk->open.count > 0) {
		const struct half *own = *walk->open.items++;

		walk->open.count--;
		if (own->port != port || own->kept.start >= walk->time.until ||
			own->kept.end <= walk->time.from || !own->is_placed ||
			own == walk->half || own == walk->half->partner)
			continue;
		walk->placed = (struct known_block){NOTE_TAKEN,
			port->groups[own->kept.pad], own->kept.start,
			own->kept.end, .pad = own->kept.pad,
			.movement = own->movement, .tier = UINT8_MAX};
		SET_TEXT(walk->placed.aircraft, own->aircraft);
		(void)draft_spend(draft, 10);
		return &walk->placed;
	}
	return NULL;
}

static bool is_of_aircraft(
	const struct known_block *block, const struct half *half)
{
	return half->aircraft[0] != '\0' &&
	       strcmp(block->aircraft, half->aircraft) == 0;
}

/* True for a take-off from the pad that an aircraft in the air waits for. That
 * aircraft cannot land before this one has left, so the ledger lets both
 * windows overlap. The planner never chooses such a pad by itself. */
static bool leaves_first(const struct plan_draft *draft,
	const struct half *half, time_ms end, const struct known_block *landing)
{
	const struct known_port *port = half->port;
	bool is_there = end <= draft->now + GO_AROUND_MS_MAX &&
			((half->row != NULL && half->old.pad == landing->pad) ||
				(half->has_fixed_pad &&
					half->want.pad == landing->pad));

	if (!half_is_take_off(half) || !landing->is_in_air ||
		(draft->now < landing->start && !landing->is_asked) ||
		is_of_aircraft(landing, half))
		return false;

	for (size_t i = 0; i < port->present_count; i++)
		is_there |= port->present[i].pad == landing->pad &&
			    is_of_aircraft(&port->present[i], half);
	return is_there;
}

unsigned pads_free(struct plan_draft *draft, struct pad_question *question)
{
	const struct half *half = question->half;
	time_ms gap = port_buffers(half->port);
	unsigned pads = question->only_landings ? question->pads
						: pads_open(draft, question);
	struct window_walk walk = walk_begin(
		draft, half, question->start - gap, question->end + gap);
	const struct known_block *block;

	while (pads != 0 && (block = walk_next(draft, &walk)) != NULL) {
		if ((question->skips_aircraft && is_of_aircraft(block, half)) ||
			(question->only_landings &&
				block->movement == PERCH_DEPARTURE) ||
			(question->displaces && block->tier < half->tier))
			continue;
		if (block != &walk.placed && !meets(question, block, gap))
			continue;

		unsigned shared =
			leaves_first(draft, half, question->end, block)
				? pads & 1u << block->pad
				: 0;
		take_block(question, &pads, block);
		pads |= shared;
	}
	return pads;
}

/* ---- the best pad ---- */

/* Drawbacks of a free pad. Each outweighs all smaller ones together. The
 * smallest is each minute by which another aircraft's take-off is closer than
 * SPACING_MINUTES: that aircraft may be late. */
enum {
	SPACING_MINUTES = 60,
	COST_LATER = 64,    /* another aircraft comes, and may meet this one */
	COST_EARLIER = 128, /* another aircraft has landed, and may stay */
	COST_NO_ROOM = 256, /* there is no time for a turnaround */
	COST_PRESENT = 512, /* another aircraft is on the pad now */
};

/* The nearest window on one side of a stop. */
struct nearest_window {
	time_ms start; /* 0: there is none */
	unsigned movement;
};

static void count_costs(struct plan_draft *draft, unsigned *costs,
	const struct half *first, const struct half *last)
{
	struct nearest_window before[PERCH_PADS_MAX] = {0},
			      after[PERCH_PADS_MAX] = {0};
	struct window_walk walk = walk_begin(draft, first,
		first->want.start - REST_MS, last->want.end + REST_MS);
	const struct known_block *block;
	bool stays = half_is_landing(last);

	while ((block = walk_next(draft, &walk)) != NULL) {
		bool is_before = block->start < first->want.start;
		struct nearest_window *side =
			is_before ? &before[block->pad] : &after[block->pad];

		if (!is_of_aircraft(block, first) &&
			(side->start == 0 ||
				(block->start > side->start) == is_before))
			*side = (struct nearest_window){
				block->start, block->movement};
	}

	for (size_t i = 0; i < PERCH_PADS_MAX; i++) {
		time_ms minutes =
			(first->want.start - before[i].start) / LOCAL_MINUTE_MS;

		if (minutes < SPACING_MINUTES)
			costs[i] = (unsigned)(SPACING_MINUTES - minutes);
		/* Before its first take-off, this aircraft stands there, too.
		 */
		if (before[i].movement == PERCH_ARRIVAL)
			costs[i] |= COST_EARLIER;
		else if (before[i].start != 0 && half_is_take_off(first))
			costs[i] |= COST_LATER;
		if (after[i].start != 0 &&
			(stays || after[i].movement == PERCH_DEPARTURE))
			costs[i] |= COST_LATER;
		if (after[i].start != 0 && stays &&
			after[i].start < last->want.end + ASSUMED_STOP_MS)
			costs[i] |= COST_NO_ROOM;
	}
}

int pads_best(struct plan_draft *draft, const struct half *first,
	const struct half *last, unsigned pads)
{
	const struct known_port *port = first->port;
	unsigned costs[PERCH_PADS_MAX] = {0};
	int best = NO_PAD;

	CHECK(pads != 0);
	if ((pads & (pads - 1)) != 0)
		count_costs(draft, costs, first, last);
	for (size_t i = 0; i < port->present_count; i++) {
		if (!is_of_aircraft(&port->present[i], first))
			costs[port->present[i].pad] |= COST_PRESENT;
	}

	for (size_t i = 0; i < port->record.pads_count; i++) {
		int pad = (int)((draft->request->first_pad %
						port->record.pads_count +
					i) %
				port->record.pads_count);

		if ((pads >> pad & 1) != 0 &&
			(best == NO_PAD || costs[pad] < costs[best]))
			best = pad;
	}
	return best;
}
