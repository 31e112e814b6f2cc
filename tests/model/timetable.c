/* tests/model/timetable.c -- a list of reservations, in which every question is
 * answered by a search from end to end. */
#include "timetable.h"

#include <string.h>

#include "base/check.h"

static void copy_name(char to[MODEL_NAME_BYTES], struct view name)
{
	CHECK(name.size < MODEL_NAME_BYTES);
	if (name.size > 0)
		memcpy(to, name.data, name.size);
}

struct model_window model_window_of(
	struct view port, struct view pad, time_ms start, time_ms end)
{
	struct model_window window = {.start = start, .end = end};

	copy_name(window.port, port);
	copy_name(window.pad, pad);
	return window;
}

static struct model_reservation reservation_of(
	const struct record_reservation *record)
{
	struct model_reservation reservation = {
		.id = record->id,
		.window = model_window_of(record->port, record->pad,
			(time_ms)record->start, (time_ms)record->end),
		.state = (enum reservation_state)record->state,
		.version = record->version,
		.tier = record->tier,
	};

	copy_name(reservation.aircraft, record->aircraft);
	if (record->pair.size == ID_SIZE)
		memcpy(&reservation.pair, record->pair.data, ID_SIZE);
	return reservation;
}

void model_copy(struct model_timetable *to, const struct model_timetable *from)
{
	to->count = from->count;
	memcpy(to->list, from->list, from->count * sizeof(from->list[0]));
}

const struct model_reservation *model_find(
	const struct model_timetable *model, const struct id *id)
{
	for (size_t i = 0; i < model->count; i++) {
		if (id_equal(&model->list[i].id, id))
			return &model->list[i];
	}
	return NULL;
}

/* ---- reported changes ---- */

const char *model_apply(
	struct model_timetable *model, const struct transition *change)
{
	const struct model_reservation *before =
		model_find(model, &change->record.id);

	if (change->from != (before ? before->state : RESERVATION_NONE))
		return "a change begins in another state than the last one "
		       "ended in";
	if (change->to != change->record.state)
		return "a change ends in another state than its record has";

	size_t index = before ? (size_t)(before - model->list) : model->count++;
	CHECK(index < MODEL_RESERVATIONS_MAX);
	model->list[index] = reservation_of(&change->record);

	bool has_ended = change->to > RESERVATION_WAITLISTED;
	if (has_ended)
		model->list[index] = model->list[--model->count];
	return NULL;
}

/* ---- overlaps ---- */

static struct view group_of(const struct record_port *port, const char *pad)
{
	size_t i = 0;

	while (!view_equal(port->pads[i].name, view_text(pad)))
		CHECK(++i < port->pads_count);
	return port->pads[i].group;
}

static bool collides_at(const struct record_port *port,
	const struct model_reservation *reservation,
	const struct model_window *window)
{
	const struct model_window *own = &reservation->window;
	time_ms gap = (time_ms)(port->before + port->after);

	return reservation->state != RESERVATION_WAITLISTED &&
	       own->start < window->end + gap &&
	       window->start < own->end + gap &&
	       strcmp(own->port, window->port) == 0 &&
	       view_equal(
		       group_of(port, own->pad), group_of(port, window->pad));
}

bool model_collides(const struct model_reservation *reservation,
	const struct model_window *window, const struct state *state)
{
	struct record_port port;
	size_t index;

	if (strcmp(reservation->window.port, window->port) != 0)
		return false;

	bool exists = state_port_find(state, view_text(window->port), &index);
	CHECK(exists);
	state_port_at(state, index, &port);
	return collides_at(&port, reservation, window);
}

/* The rule has exceptions for aircraft that cannot wait: a flight that did not
 * go as planned, an emergency, and a take-off that frees the pad for a landing.
 * The pad's lock keeps these aircraft apart. */
static bool may_overlap(
	const struct model_reservation *reservation, const struct state *state)
{
	struct record_reservation record;

	return reservation->state == RESERVATION_CONTINGENT ||
	       (state_reservation(state, &reservation->id, &record) &&
		       (record.flags & (RECORD_EMERGENCY | RECORD_OVERLAPS)));
}

static bool has_overlap(const struct model_timetable *model,
	const struct record_port *port, const struct state *state)
{
	for (size_t i = 0; i < model->count; i++) {
		const struct model_reservation *one = &model->list[i];

		if (one->state == RESERVATION_WAITLISTED ||
			!view_equal(port->name, view_text(one->window.port)))
			continue;
		for (size_t k = 0; k < i; k++) {
			const struct model_reservation *other = &model->list[k];

			if (collides_at(port, other, &one->window) &&
				!may_overlap(one, state) &&
				!may_overlap(other, state))
				return true;
		}
	}
	return false;
}

/* ---- comparison with a state ---- */

static bool is_same(
	const struct model_reservation *a, const struct model_reservation *b)
{
	return a->state == b->state && a->version == b->version &&
	       a->tier == b->tier && a->window.start == b->window.start &&
	       a->window.end == b->window.end &&
	       strcmp(a->window.port, b->window.port) == 0 &&
	       strcmp(a->window.pad, b->window.pad) == 0;
}

const char *model_check(
	const struct model_timetable *model, const struct state *state)
{
	struct record_reservation record;
	size_t stored = 0, live = 0;

	for (size_t i = 0; i < model->count; i++) {
		if (!state_reservation(state, &model->list[i].id, &record))
			return "a reported reservation is not in the state";

		struct model_reservation real = reservation_of(&record);
		if (!is_same(&model->list[i], &real))
			return "a reservation differs from its last reported "
			       "change";
		live += real.state != RESERVATION_WAITLISTED;
	}

	for (uint32_t at = 0; state_reservation_next(state, &at, &record);)
		stored++;
	if (stored != model->count || live != state_live_count(state))
		return "the state has a reservation that no change has "
		       "reported";

	for (size_t i = 0; i < state_port_count(state); i++) {
		struct record_port port;

		state_port_at(state, i, &port);
		if (has_overlap(model, &port, state))
			return "two reservations of one pad group overlap";
	}
	return NULL;
}

/* Before protocol version 3, an operator's new emergency ends the windows of
 * its other contingent reservations, and no change reports that. */
static void end_windows_v2(
	struct model_timetable *model, const struct state *state)
{
	struct record_reservation record;

	for (size_t i = 0; i < model->count; i++) {
		struct model_reservation *one = &model->list[i];

		if (one->state == RESERVATION_CONTINGENT &&
			state_reservation(state, &one->id, &record) &&
			(time_ms)record.end < one->window.end)
			one->window.end = (time_ms)record.end;
	}
}

const char *model_follow(struct model_timetable *model,
	const struct transitions *changes, const struct state *state)
{
	CHECK(changes->lost == 0);
	for (size_t i = 0; i < changes->count; i++) {
		const char *wrong = model_apply(model, &changes->items[i]);

		if (wrong != NULL)
			return wrong;
	}
	if (state_protocol(state).version < 3)
		end_windows_v2(model, state);
	return model_check(model, state);
}
