/* controller/io/rule_reader.c -- see rule_reader.h.
 */
#include "rule_reader.h"

#include <perch/policy.h>

#include "contract/contract.h"
#include "contract/policy/hours.h"

enum { ASK_AGAIN_MS = 2000 };

void rule_reader_step(struct rule_reader *reader, struct perch *client,
	const char *port, int64_t now)
{
	if (reader->height == 0 || reader->request != 0 || now < reader->ask_at)
		return;
	reader->ask_at = now + ASK_AGAIN_MS;
	if (perch_ask_policy(client, port, &reader->request) != PERCH_OK)
		reader->has_tried = true;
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

bool rule_reader_on_answer(struct rule_reader *reader, struct core_event *out,
	const struct perch_event *event)
{
	reader->request = 0;
	reader->has_tried = true;
	if (event->type != PERCH_EVENT_POLICY ||
		event->policy->as_of.height < reader->height)
		return false;

	const struct perch_policy *policy = &event->policy->policy;
	const struct perch_weather *last = &policy->weather;
	reader->height = 0;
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

	out->needs_weather = out->weather_fields != 0;
	out->weather = (struct core_weather){last->measured, last->has,
		{last->wind, last->gust, last->rain, last->visibility}};
	return true;
}

/* A landing begins up to a day after the end of its take-off's window, which
 * itself can last a day. */
bool rule_reader_expects_landing(
	const struct port_reader *timetable, int64_t now)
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
	return timetable->has_more &&
	       timetable->list[timetable->count - 1].start <=
		       now + 2 * WINDOW_MS_MAX;
}
