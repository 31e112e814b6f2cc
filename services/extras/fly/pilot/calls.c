/* fly/pilot/calls.c -- see calls.h. */
#include "internal.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"

struct pilot_action *pilot_act(struct pilot *pilot, enum pilot_action_kind kind)
{
	CHECK(pilot->out->count < PILOT_ACTIONS_MAX);
	struct pilot_action *action = &pilot->out->all[pilot->out->count++];

	*action = (struct pilot_action){.kind = kind};
	return action;
}

struct pilot_action *pilot_call(
	struct pilot *pilot, enum pilot_action_kind kind, uint64_t *call)
{
	struct pilot_action *action = pilot_act(pilot, kind);

	action->ticket = *call = ++pilot->tickets;
	if (kind != PILOT_SUBMIT && kind != PILOT_BOOK)
		action->timeout_ms = pilot->settings.timeout_ms;
	return action;
}

void pilot_call_timetable(
	struct pilot *pilot, uint64_t *call, const char *port, time_ms from)
{
	struct pilot_action *action =
		pilot_call(pilot, PILOT_READ_TIMETABLE, call);

	snprintf(action->port, sizeof(action->port), "%s", port);
	action->from = from;
}

void pilot_call_history(struct pilot *pilot, uint64_t *call,
	const struct perch_id *id, const struct history_cursor *cursor)
{
	struct pilot_action *action =
		pilot_call(pilot, PILOT_READ_HISTORY, call);

	action->id = *id;
	action->number = cursor->after;
}

void pilot_drop_survey(struct pilot *pilot)
{
	pilot->survey.stage = SURVEY_IDLE;
	pilot->survey.call = 0;
	for (size_t i = 0; i < pilot->entry_count; i++)
		pilot->entries[i].call = 0;
}

struct pilot_action *pilot_change(struct pilot *pilot,
	enum pilot_action_kind kind, pilot_handler *on_answer)
{
	struct pilot_action *action =
		pilot_call(pilot, kind, &pilot->change.call);

	action->tx = &pilot->change_tx;
	pilot->change.on_answer = on_answer;
	pilot->change.called_at = pilot->now;
	pilot->change.is_sent = kind == PILOT_SUBMIT || kind == PILOT_BOOK;
	return action;
}

bool pilot_is_answer(uint64_t *call, const struct pilot_answer *answer)
{
	if (*call != answer->ticket)
		return false;
	*call = 0;
	return true;
}

struct perch_tx *pilot_empty(struct perch_tx *tx)
{
	tx->mode = PERCH_ALL;
	tx->valid_until = 0;
	tx->op_count = tx->pairs = 0;
	return tx;
}

void pilot_note_block(struct pilot *pilot, const struct pilot_answer *answer)
{
	if (answer->outcome != PILOT_GRANTED ||
		answer->status->height < pilot->own_height)
		return;
	pilot->own_height = answer->status->height;
	pilot->own_at = pilot->now;
}

/* ---- texts ---- */

static enum mav_severity severity_of(const char *code)
{
	if (strcmp(code, "cleared") == 0)
		return SEVERITY_NOTICE;
	if (strcmp(code, "booked") == 0 || strcmp(code, "en_route") == 0 ||
		strcmp(code, "landed") == 0 || strcmp(code, "idle") == 0 ||
		strcmp(code, "asking") == 0)
		return SEVERITY_INFO;
	return SEVERITY_WARNING;
}

__attribute__((format(printf, 4, 0))) static void show(struct pilot *pilot,
	bool is_status, const char *code, const char *format, va_list values)
{
	enum mav_severity severity = severity_of(code);
	char text[PILOT_TEXT_SIZE];
	va_list copy;

	va_copy(copy, values);
	vsnprintf(text, sizeof(text), format, copy);
	va_end(copy);

	bool is_new = !is_status || strcmp(text, pilot->status) != 0;
	if (!is_new &&
		(pilot->now < pilot->repeat_at || severity == SEVERITY_INFO))
		return;

	if (is_status) {
		pilot->flight.cleared_site = NULL;
		memcpy(pilot->status, text, sizeof(text));
		pilot->repeat_at = pilot->now + PILOT_REPEAT_MS;
	}

	struct pilot_text *out = &pilot_act(pilot, PILOT_SHOW_TEXT)->text;
	*out = (struct pilot_text){code, severity};
	/* Many texts come only once, and a gap may be in one direction. */
	if (pilot->aircraft.is_connected ||
		(pilot->received_at != 0 && strcmp(code, "unheard") != 0))
		memcpy(out->station, text, sizeof(text));
	if (is_new)
		vsnprintf(out->terminal, sizeof(out->terminal),
			po_text(pilot->settings.is_japanese, format), values);
}

void pilot_report(
	struct pilot *pilot, const char *code, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	show(pilot, false, code, format, values);
	va_end(values);
}

void pilot_status(
	struct pilot *pilot, const char *code, const char *format, ...)
{
	va_list values;

	va_start(values, format);
	show(pilot, true, code, format, values);
	va_end(values);
}

void pilot_show_way(struct pilot *pilot, const char *port, const char *pad,
	struct position listed)
{
	const struct site *site = sites_find(&pilot->settings.sites, port, pad);
	struct position from = pilot->aircraft.position;
	struct position to = site != NULL ? site->position : listed;

	if (!position_is_valid(to))
		return;

	if (pilot->aircraft.is_connected && position_is_valid(from))
		pilot_report(pilot, "way",
			N_("%s/%s: %.0f m, bearing %03u true"), port, pad,
			position_distance(from, to),
			position_bearing(from, to));
	pilot_report(pilot, "way", N_("%s/%s is at %.6f,%.6f"), port, pad,
		to.latitude / 1e7, to.longitude / 1e7);
}
