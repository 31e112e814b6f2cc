/* plan/facts.c -- store the facts, and find them. */
#include "plan/facts.h"

#include "plan/facts_state.h"
#include "plan/stop.h"

/* An array's room is the next power of two, so it needs no field. */
void known_copy(char *out, size_t size, const char *text)
{
	size_t length = strlen(text);

	if (length >= size)
		length = size - 1;
	memmove(out, text, length);
	out[length] = '\0';
}

struct plan_facts *plan_facts_new(void)
{
	struct plan_facts *facts = calloc(1, sizeof(*facts));

	CHECK(facts != NULL);
	return facts;
}

void plan_facts_free(struct plan_facts **facts)
{
	struct plan_facts *self = *facts;

	if (self == NULL)
		return;
	for (size_t i = 0; i < self->port_count; i++) {
		struct known_port *port = self->ports[i];

		free(port->taken);
		free(port->present);
		free(port->closed);
		free(port->refused);
		free(port->covered);
		free(port);
	}
	for (size_t i = 0; i < self->row_count; i++)
		free(self->rows[i].changes);

	free(self->ports);
	free(self->rows);
	free(self->done);
	free(self->by_id);
	free(self);
	*facts = NULL;
}

/* ---- ports ---- */

struct known_port *known_find_port(
	const struct plan_facts *facts, const char *name)
{
	for (size_t i = 0; i < facts->port_count; i++) {
		if (strcmp(facts->ports[i]->record.name, name) == 0)
			return facts->ports[i];
	}
	return NULL;
}

static struct known_port *put_port(struct plan_facts *facts, const char *name)
{
	struct known_port *port = known_find_port(facts, name);

	if (port != NULL)
		return port;
	port = calloc(1, sizeof(*port));
	CHECK(port != NULL);
	SET_TEXT(port->record.name, name);
	SET_TEXT(port->title, name);
	port->number = facts->port_count;
	*APPEND(facts->ports, facts->port_count) = port;
	return port;
}

int known_find_pad(const struct known_port *port, const char *name)
{
	for (size_t i = 0; i < port->record.pads_count; i++) {
		if (strcmp(port->record.pads[i].name, name) == 0)
			return (int)i;
	}
	return NO_PAD;
}

static void add_closure(struct known_port *port, size_t pad,
	const struct perch_closure *closure)
{
	struct known_block *block = APPEND(port->closed, port->closed_count);

	*block = (struct known_block){
		NOTE_CLOSED, 1u << pad, closure->from, closure->until};
	SET_TEXT(block->detail, closure->reason);
}

void plan_add_port(struct plan_facts *facts, const struct perch_port *port,
	const struct local_time *clock, const char *title)
{
	struct known_port *self = put_port(facts, port->name);

	if (self->exists || port->pads_count == 0)
		return;
	self->exists = true;
	self->record = *port;
	self->clock = *clock;
	if (title != NULL && title[0] != '\0')
		SET_TEXT(self->title, title);

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		for (size_t k = 0; k < port->pads_count; k++) {
			if (strcmp(port->pads[k].group, pad->group) == 0)
				self->groups[i] |= 1u << k;
		}
		if (!pad->open)
			add_closure(self, i,
				&(struct perch_closure){.until = INT64_MAX});
		for (size_t k = 0; k < pad->closures_count; k++)
			add_closure(self, i, &pad->closures[k]);
	}
}

size_t known_seek(const struct known_port *port, time_ms start)
{
	size_t low = 0, high = port->taken_count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (port->taken[middle].start < start)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void plan_add_taken(struct plan_facts *facts,
	const struct perch_reservation *reservation, const char *operator_name)
{
	struct known_port *port = put_port(facts, reservation->port);
	int pad = known_find_pad(port, reservation->pad);
	size_t at = known_seek(port, reservation->start);

	if (pad == NO_PAD || reservation->state >= PERCH_WAITLISTED)
		return;
	for (; at < port->taken_count &&
		port->taken[at].start == reservation->start;
		at++) {
		if (memcmp(&port->taken[at].id, &reservation->id, ID_SIZE) == 0)
			return;
	}

	struct known_block block = {NOTE_TAKEN, port->groups[pad],
		reservation->start, reservation->end, .id = reservation->id,
		.pad = pad, .movement = reservation->movement,
		.tier = reservation->tier,
		.is_parked =
			stop_is_on_pad(reservation) && reservation->until != 0,
		.is_in_air = reservation->state == PERCH_CONFIRMED &&
			     (reservation->flags & PERCH_AIRBORNE) != 0,
		.is_asked = reservation->asked != 0,
		.is_unseen_emergency =
			(reservation->flags & (PERCH_EMERGENCY | PERCH_SEEN |
						      PERCH_ON_PAD)) ==
			PERCH_EMERGENCY};
	SET_TEXT(block.aircraft, reservation->aircraft);
	SET_TEXT(block.detail, operator_name);
	/* No tier displaces a movement that has begun, or is about to. */
	if (reservation->state > PERCH_CONFIRMED ||
		(reservation->state == PERCH_CONFIRMED &&
			reservation->movement == PERCH_ARRIVAL &&
			(reservation->until != 0 || block.is_asked)) ||
		(reservation->flags & (PERCH_AIRBORNE | PERCH_UNREPORTED)) != 0)
		block.tier = UINT8_MAX;

	(void)APPEND(port->taken, port->taken_count);
	memmove(&port->taken[at + 1], &port->taken[at],
		(port->taken_count - 1 - at) * sizeof(block));
	port->taken[at] = block;
	port->longest_ms = latest_of(port->longest_ms, block.end - block.start);
	if (stop_is_on_pad(reservation))
		*APPEND(port->present, port->present_count) = block;
}

void plan_add_closed(struct plan_facts *facts, const char *port,
	const char *pad, struct period time, const char *why)
{
	struct known_port *self = put_port(facts, port);
	int index = known_find_pad(self, pad);

	if ((pad[0] != '\0' && index == NO_PAD) || time.from >= time.until)
		return;

	struct known_block *block = APPEND(self->closed, self->closed_count);
	*block = (struct known_block){NOTE_RULE,
		index == NO_PAD ? all_pads(self) : 1u << index, time.from,
		time.until};
	SET_TEXT(block->detail, why);
}

bool plan_avoid(struct plan_facts *facts, const struct plan_step *step,
	const struct perch_outcome *refusal)
{
	const struct plan_window *window = &step->after;
	struct known_port *port = known_find_port(facts, window->port);
	bool gives_back = step->is_neighbour && window->end < step->before.end;
	bool is_taken = refusal->code == REFUSAL_SLOT_TAKEN ||
			refusal->code == REFUSAL_PRIORITY;

	if (port == NULL || (step->kind != PERCH_OP_RESERVE &&
				    step->kind != PERCH_OP_AMEND &&
				    step->kind != PERCH_OP_EXTEND))
		return false;
	if (!is_taken && !gives_back && refusal->code != REFUSAL_PAD_CLOSED &&
		refusal->code != REFUSAL_PORT_RULE)
		return false;

	int pad = known_find_pad(port, window->pad);
	CHECK(pad != NO_PAD);
	struct known_block block = {is_taken ? NOTE_TAKEN
				    : refusal->code == REFUSAL_PAD_CLOSED
					    ? NOTE_CLOSED
					    : NOTE_RULE,
		1u << pad, window->start, window->end, .pad = pad,
		.next_start =
			refusal->free_count > 0 &&
					refusal->free[0].start > window->start
				? refusal->free[0].start
				: window->end};
	SET_TEXT(block.aircraft, window->aircraft);
	SET_TEXT(block.detail, refusal->text);

	for (size_t i = 0; i < port->refused_count; i++) {
		const struct known_block *old = &port->refused[i];

		if (old->pad == pad && old->start == block.start &&
			old->end == block.end &&
			strcmp(old->aircraft, block.aircraft) == 0)
			return false;
	}
	*APPEND(port->refused, port->refused_count) = block;
	return true;
}

/* ---- the company's reservations ---- */

/* An id is a hash, so its first bytes are one, too. */
static size_t *entry_of(
	const struct plan_facts *facts, const struct perch_id *id)
{
	size_t hash;

	memcpy(&hash, id, sizeof(hash));
	for (;; hash++) {
		size_t *entry = &facts->by_id[hash % facts->by_id_size];

		if (*entry == 0 || memcmp(&facts->rows[*entry - 1].record.id,
					   id, sizeof(*id)) == 0)
			return entry;
	}
}

struct known_row *known_find_row(
	const struct plan_facts *facts, const struct perch_id *id)
{
	size_t entry = facts->row_count == 0 ? 0 : *entry_of(facts, id);

	return entry == 0 ? NULL : &facts->rows[entry - 1];
}

static struct known_row *put_row(
	struct plan_facts *facts, const struct perch_id *id)
{
	if (2 * facts->row_count >= facts->by_id_size) {
		free(facts->by_id);
		facts->by_id_size = 8 * facts->row_count + 61;
		facts->by_id = calloc(facts->by_id_size, sizeof(*facts->by_id));
		CHECK(facts->by_id != NULL);
		for (size_t i = 0; i < facts->row_count; i++)
			*entry_of(facts, &facts->rows[i].record.id) = i + 1;
	}

	size_t *entry = entry_of(facts, id);
	if (*entry == 0) {
		APPEND(facts->rows, facts->row_count)->record.id = *id;
		*entry = facts->row_count;
	}
	return &facts->rows[*entry - 1];
}

void plan_add_own(struct plan_facts *facts,
	const struct perch_reservation *reservation, time_ms own_ms)
{
	struct known_row *row = put_row(facts, &reservation->id);

	if (row->is_proved)
		return;
	row->record = *reservation;
	row->port = put_port(facts, reservation->port);
	if (own_ms > 0)
		row->own_ms = own_ms;
}

const struct perch_reservation *plan_find_own(
	const struct plan_facts *facts, const struct perch_id *id)
{
	const struct known_row *row = known_find_row(facts, id);

	return row != NULL && row->record.version != 0 ? &row->record : NULL;
}

/* Only an unidentified landing is still live when its pad is vacated. */
static unsigned flags_of_line(const struct perch_logged_flight *line)
{
	if (line->state != PERCH_CONTINGENT || line->landed == 0)
		return 0;
	return line->vacated != 0 ? PERCH_UNIDENTIFIED : PERCH_ON_PAD;
}

void plan_add_line(
	struct plan_facts *facts, const struct perch_logged_flight *line)
{
	if (!line->has_reservation || line->state == 0)
		return;

	struct known_row *row = put_row(facts, &line->reservation);
	row->planned_port = put_port(facts, line->planned_port);
	SET_TEXT(row->planned_pad, line->planned_pad);
	row->planned_start = line->planned_start;
	row->has_moved = line->departed != 0 || line->landed != 0;
	if (row->record.version != 0)
		return;

	row->port = put_port(facts, line->port);
	row->record = (struct perch_reservation){
		.id = line->reservation,
		.start = line->start,
		.end = line->end,
		.state = line->state,
		.has_pair = line->has_pair,
		.pair = line->pair,
		.movement = line->movement,
		.flags = flags_of_line(line),
	};
	SET_TEXT(row->record.port, line->port);
	SET_TEXT(row->record.pad, line->pad);
	SET_TEXT(row->record.aircraft, line->aircraft);
}

void plan_add_change(
	struct plan_facts *facts, const struct perch_transition *change)
{
	const struct perch_reservation *then = &change->reservation;
	struct known_row *row = known_find_row(facts, &then->id);

	if (row == NULL || row->is_history_done)
		return;
	/* An evaluator can lack old blocks. A history without its beginning
	 * would give wrong answers, so it counts as missing. */
	if (change->from == RESERVATION_NONE)
		row->change_count = 0;
	else if (row->change_count == 0)
		return;

	struct known_change *added = APPEND(row->changes, row->change_count);
	*added = (struct known_change){
		change->height, change->cause, then->start, then->end};
	SET_TEXT(added->aircraft, then->aircraft);
	if (row->change_count == 1) {
		SET_TEXT(row->alternate_port, then->alternate_port);
		SET_TEXT(row->alternate_pad, then->alternate_pad);
		SET_TEXT(row->booked_pad, then->pad);
	}
}

/* ---- needs ---- */

static void cover(struct known_port *port, struct period time)
{
	size_t kept = 0;

	for (size_t i = 0; i < port->covered_count; i++) {
		struct period old = port->covered[i];

		if (old.until < time.from || time.until < old.from)
			port->covered[kept++] = old;
		else
			time = (struct period){earlier_of(old.from, time.from),
				latest_of(old.until, time.until)};
	}
	port->covered_count = kept;
	*APPEND(port->covered, port->covered_count) = time;
}

void plan_need_done(struct plan_facts *facts, const struct plan_need *need)
{
	struct known_row *row = known_find_row(facts, &need->id);

	if (need->kind == PLAN_NEED_TIMETABLE)
		cover(put_port(facts, need->name), need->period);
	else if (need->kind != PLAN_NEED_HISTORY)
		*APPEND(facts->done, facts->done_count) = *need;
	else if (row != NULL)
		row->is_history_done = true;
}

bool known_is_done(const struct plan_facts *facts, const struct plan_need *need)
{
	for (size_t i = 0; i < facts->done_count; i++) {
		const struct plan_need *done = &facts->done[i];

		if (done->kind == need->kind &&
			(done->name[0] == '\0' ||
				strcmp(done->name, need->name) == 0) &&
			done->period.from <= need->period.from &&
			need->period.until <= done->period.until &&
			memcmp(&done->id, &need->id, ID_SIZE) == 0)
			return true;
	}
	return false;
}
