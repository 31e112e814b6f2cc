/* port/view/rules.c -- see rules.h. */
#include "rules.h"

#include <string.h>

#include "contract/contract.h"
#include "contract/policy/hours.h"
#include "view.h"

/* Ask for the rules as of this height, in case that a change was missed. */
static void read_again(const struct step *step, uint64_t height)
{
	struct rules *self = &step->view->rules;

	if (self->height == 0)
		self->is_routine = true;
	if (self->height < height)
		self->height = height;
	self->wanted_at = step->now;
	self->has_timetable = false;
}

void rules_on_timetable(const struct step *step, uint64_t height)
{
	struct rules *self = &step->view->rules;

	if (self->set_height == 0) {
		self->height = self->set_height = height;
		self->wanted_at = step->now;
	} else {
		self->has_timetable = true;
	}
}

void rules_on_takeover(const struct step *step)
{
	read_again(step, step->view->reading.proved.height);
	step->view->rules.is_routine = false;
	step->core->weather.sent = (struct core_weather){0};
}

void rules_on_op(const struct step *step, const struct port_event *event)
{
	struct rules *self = &step->view->rules;

	if (event->op->kind != PERCH_OP_SET_PORT_RULE ||
		strcmp(event->op->port, step->core->config.port) != 0 ||
		event->block.height <= self->set_height)
		return;

	self->height = self->set_height = event->block.height;
	self->is_routine = false;
	/* Until the rules are read, they may need any weather. */
	step_to_core(step, (struct core_event){.type = CORE_RULES,
				   .height = event->block.height,
				   .needs_weather = true});
}

void rules_on_answer(const struct step *step, const struct port_event *event)
{
	struct rules *self = &step->view->rules;

	self->is_open = false;
	self->has_tried = true;
	if (event->err != PERCH_OK || event->block.height < self->height)
		return;

	self->height = 0;
	if (self->is_routine &&
		event->weather_fields == step->core->weather.fields)
		return;
	step_to_core(step, (struct core_event){.type = CORE_RULES,
				   .needs_weather = event->weather_fields != 0,
				   .weather_fields = event->weather_fields,
				   .weather = event->weather});
}

void rules_ask(const struct step *step)
{
	struct rules *self = &step->view->rules;

	if (self->has_timetable && step->now - self->wanted_at > RULES_AGAIN_MS)
		read_again(step, step->view->reading.proved.height);
	if (self->height == 0 || self->is_open || step->now < self->next_at)
		return;
	self->is_open = true;
	self->next_at = step->now + RULES_RETRY_MS;
	step_add(step, PORT_READ_RULES);
}

/* Return the bits of the weather that a rule reads. A rule that does not parse
 * is of a later release, and may read anything. */
static unsigned weather_bits(struct view rule)
{
	struct expression expression;
	struct expression_error error;
	uint32_t fields =
		expression_parse(&expression, &error, rule, EXPRESSION_RULE)
			? expression.fields
			: FIELDS_WEATHER;

	return (fields & FIELDS_WEATHER) >> FIELD_WIND;
}

void rules_read_policy(
	struct port_event *out, const struct perch_policy *policy)
{
	const struct perch_weather *last = &policy->weather;

	for (size_t i = 0; i < policy->rules_count; i++)
		out->weather_fields |=
			weather_bits(view_text(policy->rules[i].expression));
	for (size_t i = 0; i < policy->hours_count; i++) {
		struct view when =
			hours_split(view_text(policy->hours[i].expression))
				.when;

		if (when.size > 0)
			out->weather_fields |= weather_bits(when);
	}

	out->weather = (struct core_weather){last->measured, last->has,
		{last->wind, last->gust, last->rain, last->visibility}};
}

/* A landing begins up to a day after the end of its take-off's window, which
 * itself can last a day. */
bool rules_expect_landing(const struct port_timetable *timetable, time_ms now)
{
	for (size_t i = 0; i < timetable->count; i++) {
		const struct perch_reservation *r = &timetable->list[i];

		if (r->movement != PERCH_DEPARTURE &&
			r->state != PERCH_OCCUPIED &&
			r->state != PERCH_OVERSTAY &&
			r->start <= now + 2 * WINDOW_MS_MAX)
			return true;
	}

	/* One may be among those that were not read. */
	return timetable->has_more && timetable->count > 0 &&
	       timetable->list[timetable->count - 1].start <=
		       now + 2 * WINDOW_MS_MAX;
}
