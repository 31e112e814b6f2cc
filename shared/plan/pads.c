/* plan/pads.c -- give each stay a pad.
 *
 * A stay is an aircraft's time on one pad: a landing, the next take-off, or
 * both. Its first half stands for it. Stays that have no choice go first, then
 * those whose own pad is free. The rest goes in order of start, which needs the
 * fewest pads.
 */
#include "plan/timetable.h"

static bool is_stay(const struct half *half)
{
	return !half->is_gone &&
	       (half->partner == NULL || half_is_landing(half));
}

static struct half *last_of(struct half *stay)
{
	return stay->partner != NULL ? stay->partner : stay;
}

/* Before a booked take-off without a landing, the aircraft may stand on its pad
 * already. */
static int fixed_pad(const struct plan_draft *draft, struct half *stay)
{
	if (half_has_fixed_pad(stay, draft) ||
		(stay->row != NULL && !half_is_landing(stay)))
		return stay->want.pad;
	return half_has_fixed_pad(last_of(stay), draft)
		       ? last_of(stay)->want.pad
		       : NO_PAD;
}

/* After a night off the pad, an aircraft still prefers the pad of its landing.
 */
static int wished_pad(struct half *stay)
{
	const struct half *last = last_of(stay), *other = stay->neighbour;

	if (stay->want.pad == NO_PAD && other != NULL &&
		other->port == stay->port)
		return other->want.pad;
	return stay->is_edited && !last->is_edited ? last->want.pad
						   : stay->want.pad;
}

/* Return those of some pads that are free for a whole stay. */
static unsigned find_free(struct plan_draft *draft, struct half *stay,
	struct pad_question *question)
{
	struct half *both[] = {stay, stay->partner};

	for (size_t i = 0; i < 2 && both[i] != NULL && question->pads != 0;
		i++) {
		question->half = both[i];
		question->start = both[i]->want.start;
		question->end = both[i]->want.end;
		question->pads = pads_free(draft, question);
	}
	return question->pads;
}

static void place(struct half *stay, int pad)
{
	struct half *both[] = {stay, last_of(stay)};

	for (size_t i = 0; i < 2; i++) {
		both[i]->want.pad = pad;
		both[i]->kept = both[i]->want;
		both[i]->is_placed = true;
	}
}

static bool overlaps(const struct half *half, time_ms start, time_ms end)
{
	time_ms gap = port_buffers(half->port);

	return half->want.start < end + gap && start < half->want.end + gap;
}

/* ---- aircraft that wait without a slot ---- */

/* A delayed aircraft probably stands on its pad if it has landed there on that
 * day, or if its take-off was near. */
static void find_wait(const struct plan_draft *draft, struct half *take_off)
{
	const struct half *landing = take_off->partner;

	if (take_off->row == NULL || !half_is_take_off(take_off) ||
		take_off->want.start <= take_off->old.start ||
		draft->request->is_carried)
		return;
	if (landing == NULL && take_off->old.start < draft->now + LOCAL_HOUR_MS)
		take_off->waits_from = take_off->old.start;
	else if (landing != NULL && !landing->is_held && !landing->is_edited &&
		 (half_is_on_pad(landing) ||
			 !port_is_night(landing->port, landing->old.start,
				 take_off->want.start)))
		take_off->waits_from =
			latest_of(take_off->old.start, landing->want.end);
}

static bool find_visitor(struct plan_draft *draft, const struct half *take_off,
	struct pad_question *question)
{
	*question = (struct pad_question){take_off, take_off->waits_from,
		take_off->want.start, 1u << take_off->want.pad,
		.skips_aircraft = true, .only_landings = true};
	return take_off->waits_from != 0 && pads_free(draft, question) == 0;
}

/* Return the pads on which a stay meets a waiting aircraft. With `is_strict`,
 * add those that other flights only leave: two stays cannot swap their pads. */
static unsigned find_unwanted(
	struct plan_draft *draft, const struct half *stay, bool is_strict)
{
	const struct half *last = stay->partner != NULL ? stay->partner : stay;
	unsigned pads = 0;

	if (draft->request->action == PLAN_BOOK ||
		draft->request->action == PLAN_REPEAT)
		return 0;

	time_ms gap = port_buffers(stay->port);
	struct halves near = index_near(draft, stay->port,
		earlier_of(stay->want.start, last->want.start) - gap,
		latest_of(stay->want.end, last->want.end) + gap);
	for (size_t i = 0; i < near.count; i++) {
		const struct half *other = near.items[i];

		if (other->row == NULL || other->port != stay->port ||
			other == stay || other == last || other->is_gone)
			continue;
		if (other->waits_from != 0 &&
			overlaps(stay, other->waits_from, other->want.start))
			pads |= stay->port->groups[other->want.pad];
		if (is_strict &&
			(overlaps(stay, other->old.start, other->old.end) ||
				overlaps(last, other->old.start,
					other->old.end)))
			pads |= stay->port->groups[other->old.pad];
	}
	return pads;
}

/* Let the stay of a half that the request does not concern take another pad. */
static void open_stay(
	struct plan_draft *draft, struct half *half, size_t flight)
{
	if (!need_flights(draft, PLAN_NEED_FLIGHTS, half->aircraft, draft->now))
		return;
	connect_booked(draft, half->aircraft);

	struct half *other = half->old_neighbour;
	if (other != NULL &&
		(other->port != half->port || other->old.pad != half->old.pad))
		other = NULL;
	if (!need_record(draft, half) || !need_record(draft, other) ||
		half_has_fixed_pad(half, draft))
		return;
	if (other == NULL ? !half_is_landing(half)
			  : other->is_open || half_has_fixed_pad(other, draft))
		return;

	draft_touch(draft, half, flight);
	if (other != NULL) {
		draft_touch(draft, other, flight);
		half->partner = other;
		other->partner = half;
	}
}

/* The company's other aircraft give way to a delayed one that cannot change its
 * pad. */
static void clear_way(struct plan_draft *draft, struct half *stay)
{
	const struct half *last = last_of(stay);
	int pad = fixed_pad(draft, stay);
	struct pad_question question;

	if (pad == NO_PAD ||
		(find_free(draft, stay,
			 &(struct pad_question){.pads = 1u << pad}) != 0 &&
			!find_visitor(draft, last, &question)))
		return;

	const struct known_port *port = stay->port;
	time_ms from =
		last->waits_from != 0 ? last->waits_from : last->want.start;
	time_ms first = earlier_of(from, stay->want.start) - port_buffers(port),
		until = latest_of(stay->want.end, last->want.end) +
			port_buffers(port);
	if (!need_timetable(draft, port, first, until))
		return;

	for (size_t i = known_seek(port, first - port->longest_ms);
		i < port->taken_count && port->taken[i].start < until &&
		draft_spend(draft, 4);
		i++) {
		struct half *other = draft_find(draft, &port->taken[i].id);

		if (other != NULL && other->port == port && !other->is_open &&
			half_is_live(other) && other->aircraft[0] != '\0' &&
			other->old.pad != NO_PAD &&
			(port->groups[pad] >> other->old.pad & 1) != 0 &&
			(overlaps(other, stay->want.start, stay->want.end) ||
				overlaps(other, from, last->want.end)))
			open_stay(draft, other, last->flight);
	}
}

/* ---- the choice ---- */

static void describe_block(
	struct plan_note *note, const struct pad_question *question, int pad)
{
	const struct known_block *block = &question->block;
	bool is_reservation =
		block->kind == NOTE_TAKEN && block->next_start == 0;

	note->other = half_window(question->half,
		is_reservation ? (struct pad_time){block->pad, block->start,
					 block->end}
			       : (struct pad_time){
					 pad, question->start, question->end});
	note->other.id = block->id;
	note->other.movement = block->movement;
	SET_TEXT(note->other.aircraft, is_reservation ? block->aircraft : "");
	SET_TEXT(note->detail, block->detail);
}

/* Put a stay on a pad in any case, and name what is in its way there. */
static void force(struct plan_draft *draft, struct half *stay, int pad)
{
	struct pad_question question = {.pads = 1u << pad, .displaces = true};
	struct half *last = last_of(stay);

	place(stay, pad);
	if (find_free(draft, stay, &question) != 0)
		return;

	const struct known_block *block = &question.block;
	time_ms gap = block->kind == NOTE_TAKEN ? port_buffers(stay->port) : 0;
	bool is_after_landing = !stay->is_edited || question.half != stay ||
				block->start - gap >= stay->own_end;
	struct plan_note *note = draft_note(draft, PLAN_OBSTACLE, block->kind,
		is_after_landing && last->is_edited ? last : stay, NULL);

	describe_block(note, &question, pad);
	if (block->kind == NOTE_CLOSED)
		pads_explain(draft, note, question.half,
			(struct pad_time){pad, question.start, question.end});
	note->is_in_stop = stay->is_held && is_after_landing &&
			   (question.half == stay || block->kind == NOTE_TAKEN);
	note->landing = half_window(stay, stay->want).id;
	if (draft->request->changes_pads || stay == last ||
		!half_can_change_pad(stay, draft->now) ||
		!half_can_change_pad(last, draft->now))
		return;

	unsigned pads = find_free(draft, stay,
		&(struct pad_question){.pads = all_pads(stay->port)});
	if (pads != 0)
		SET_TEXT(note->free_pad,
			stay->port->record
				.pads[pads_best(draft, stay, last, pads)]
				.name);
}

static void place_fixed(struct plan_draft *draft, struct half *stay)
{
	int pad = fixed_pad(draft, stay);

	if (pad != NO_PAD)
		force(draft, stay, pad);
}

static void place_wished(struct plan_draft *draft, struct half *stay)
{
	int pad = wished_pad(stay);

	if (pad != NO_PAD &&
		(find_free(draft, stay,
			 &(struct pad_question){.pads = 1u << pad}) &
			~find_unwanted(draft, stay, false)) != 0)
		place(stay, pad);
}

static void place_unedited(struct plan_draft *draft, struct half *stay)
{
	if (!stay->is_edited)
		place_wished(draft, stay);
}

static void place_anywhere(struct plan_draft *draft, struct half *stay)
{
	unsigned all = all_pads(stay->port);
	int wished = wished_pad(stay);

	place_wished(draft, stay);
	if (stay->is_placed)
		return;

	unsigned pads =
		find_free(draft, stay, &(struct pad_question){.pads = all});
	unsigned wanted = pads & ~find_unwanted(draft, stay, true);
	if (wanted == 0 && wished != NO_PAD)
		wanted = pads & 1u << wished;
	if (wanted == 0)
		wanted = pads != 0 ? pads
				   : find_free(draft, stay,
					     &(struct pad_question){.pads = all,
						     .displaces = true});
	if (wanted != 0) {
		place(stay, pads_best(draft, stay, last_of(stay), wanted));
		return;
	}

	/* An open pad gives the more useful refusal. */
	pads = pads_open(draft, &(struct pad_question){stay, stay->want.start,
					stay->want.end, all});
	force(draft, stay,
		wished != NO_PAD ? wished
				 : pads_best(draft, stay, last_of(stay),
					   pads != 0 ? pads : all));
}

/* ---- the result ---- */

static void note_pad(struct plan_draft *draft, struct half *half)
{
	const struct half *other = half->partner, *old = half->old_neighbour,
			  *before = half->neighbour;
	int usual = half->usual_pad;
	struct pad_question question;

	if (other == NULL && half->row == NULL && half_is_take_off(half) &&
		before != NULL && before->port == half->port &&
		!draft->request->is_carried)
		usual = before->want.pad;
	/* One note is enough for a stay. */
	if (usual != NO_PAD && usual != half->want.pad &&
		(other == NULL ||
			(half->row != NULL &&
				(is_stay(half) || other->row == NULL ||
					other->usual_pad != usual))))
		SET_TEXT(draft_note(draft, PLAN_WARNING, NOTE_OTHER_PAD, half,
				 half)
				 ->detail,
			half->port->record.pads[usual].name);

	question = (struct pad_question){
		half, half->want.start, half->want.end, 1u << half->want.pad};
	if (half->tier > 0 && pads_free(draft, &question) == 0 &&
		question.block.kind == NOTE_TAKEN &&
		question.block.tier < half->tier)
		describe_block(draft_note(draft, PLAN_WARNING, NOTE_DISPLACES,
				       half, NULL),
			&question, half->want.pad);

	if (half->waits_from != 0)
		draft_note(draft, PLAN_WARNING, NOTE_WAITING, half, half);
	if (find_visitor(draft, half, &question))
		describe_block(draft_note(draft, PLAN_WARNING, NOTE_CARRY_OFF,
				       half, NULL),
			&question, half->want.pad);
	/* The replaced aircraft stands where the spare one takes off. */
	if (half_is_take_off(half) && half_changes_aircraft(half) &&
		old != NULL && !half_changes_aircraft(old) &&
		old->port == half->port && old->want.pad == half->want.pad)
		draft_note(draft, PLAN_WARNING, NOTE_CARRY_OFF, old, half)
			->flight = half->flight;
}

static void note_turnaround(
	struct plan_draft *draft, const struct half *landing)
{
	const struct half *next = landing->partner;

	if (landing->is_held && !(landing->is_edited && next->is_edited))
		draft_note(draft, PLAN_REMARK, NOTE_HELD,
			landing->is_edited ? landing : next, landing);
	if (!landing->is_edited && landing->want.end < landing->old.end)
		draft_note(draft, PLAN_REMARK, NOTE_RETURNED, landing, NULL)
			->other = half_window(
			landing, (struct pad_time){landing->old.pad,
					 landing->want.end, landing->old.end});
}

void choose_pads(struct plan_draft *draft)
{
	void (*const passes[])(struct plan_draft *, struct half *) = {
		place_fixed, place_unedited, place_wished, place_anywhere};
	struct halves *open = &draft->open;
	size_t count = open->count;

	index_ports(draft);
	for (size_t i = 0; i < count; i++)
		find_wait(draft, open->items[i]);
	for (size_t i = 0; i < count; i++) {
		if (draft->request->action == PLAN_DELAY &&
			draft->request->changes_pads && is_stay(open->items[i]))
			clear_way(draft, open->items[i]);
	}

	halves_sort(open, halves_by_start);
	index_ports(draft);
	for (size_t k = 0; k < sizeof(passes) / sizeof(*passes); k++) {
		for (size_t i = 0; i < open->count && !draft->is_too_large;
			i++) {
			if (is_stay(open->items[i]) &&
				!open->items[i]->is_placed)
				passes[k](draft, open->items[i]);
		}
	}

	for (size_t i = 0; i < open->count && !draft->is_too_large; i++) {
		if (open->items[i]->is_gone)
			continue;
		note_pad(draft, open->items[i]);
		note_turnaround(draft, open->items[i]);
	}
}
