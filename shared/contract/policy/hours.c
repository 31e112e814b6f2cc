/* contract/policy/hours.c -- the text of a port's opening hours. */
#include "contract/policy/hours.h"

#include <string.h>

struct hours_parts hours_split(struct view text)
{
	const size_t size = sizeof(HOURS_IF) - 1;

	for (size_t at = 0; at + size <= text.size; at++) {
		if (memcmp(text.data + at, HOURS_IF, size) == 0)
			return (struct hours_parts){view_of(text.data, at),
				view_of(text.data + at + size,
					text.size - at - size)};
	}
	return (struct hours_parts){.open = text};
}

bool hours_parse(struct opening_hours *open, struct expression *when,
	struct text_fault *fault, struct view text, bool checks)
{
	struct hours_parts parts = hours_split(text);
	struct opening_error in_hours;
	struct expression_error in_condition;

	if (!opening_hours_parse(open, &in_hours, parts.open)) {
		*fault = (struct text_fault){
			&opening_faults[in_hours.fault], in_hours.span};
		return false;
	}

	*when = (struct expression){.count = 0};
	if (parts.when.data == NULL ||
		(checks ? expression_check : expression_parse)(
			when, &in_condition, parts.when, EXPRESSION_RULE))
		return true;

	in_condition.span.at =
		(uint16_t)(in_condition.span.at + text.size - parts.when.size);
	*fault = (struct text_fault){
		&fault_kinds[in_condition.fault], in_condition.span};
	return false;
}

uint32_t hours_fields(const struct opening_hours *open)
{
	return FIELD_BIT(MINUTE) | (open->uses_sun ? FIELD_BIT(DAYLIGHT) : 0) |
	       (open->uses_holidays ? FIELD_BIT(HOLIDAY) : 0);
}
