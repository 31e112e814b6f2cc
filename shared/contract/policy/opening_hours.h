/* contract/policy/opening_hours.h -- hours in OpenStreetMap's notation, such as
 * "Mo-Fr 08:00-12:00,13:00-sunset; PH off".
 *
 * A text has OpenStreetMap's meaning, or it is refused.
 * run/docs/reference/hours.md has the grammar and the meaning. Nodes must
 * agree on both.
 */
#ifndef PERCH_CONTRACT_POLICY_OPENING_HOURS_H
#define PERCH_CONTRACT_POLICY_OPENING_HOURS_H

#include "contract/policy/expression.h"
#include "contract/policy/local_time.h"

enum {
	OPENING_BYTES_MAX = 512,
	OPENING_RULES_MAX = 24,
	OPENING_SPANS_MAX = 32, /* all rules share these, and the dates */
	OPENING_DATES_MAX = 32,
};

/* Compiled hours. They have no pointer, so they can be copied. Only the flags
 * and counts are for callers; opening_hours_parts.h explains the rest. */
struct opening_hours {
	bool uses_sun, uses_holidays, uses_dates;
	uint8_t rule_count, span_count, dates_count;
	struct opening_rule {
		uint16_t weeks[7]; /* for each weekday: a set of WEEK_ bits */
		uint8_t spans_from, spans_until, dates_from, dates_until;
		bool on_holidays, replaces, closes;
		/* These minutes are the latest end by the clock, and how far
		 * from noon a time by the sun can be. Each is 0 without one. */
		int16_t clock_end, sun_reach;
	} rules[OPENING_RULES_MAX];
	struct opening_span {
		struct opening_time {
			int16_t minutes; /* after midnight, or the event */
			uint8_t event;   /* an enum sun_event, or BY_CLOCK */
			uint8_t days;    /* 1: the next day's event */
		} from, until;
	} spans[OPENING_SPANS_MAX];
	struct opening_dates {
		uint32_t first, last; /* as date_key() gives them */
	} dates[OPENING_DATES_MAX];
};

enum opening_fault {
	OPENING_UNEXPECTED,
	OPENING_UNSUPPORTED,
	OPENING_BAD_TIME,
	OPENING_BAD_DATE,
	OPENING_TOO_LONG,
	OPENING_REPLACES_ALL,
	OPENING_NEVER_OPEN,
};
enum { OPENING_FAULT_COUNT = OPENING_NEVER_OPEN + 1 };
extern const struct fault_words opening_faults[OPENING_FAULT_COUNT];

struct opening_error {
	enum opening_fault fault;
	struct text_span span; /* size 0: the text ends too early */
};

/* Parse a text, which may have any bytes. Return false, and set `error`, if it
 * is refused. Only "off" and "closed" alone may be never open. */
bool opening_hours_parse(struct opening_hours *out, struct opening_error *error,
	struct view text);

/* The port at which hours are read. All of it is borrowed. */
struct opening_place {
	const struct local_time *local_time;
	/* Without a location, hours that use the sun are always closed. */
	bool has_location;
	uint32_t latitude, longitude; /* the units are in contract.cddl */
	/* Local dates as days since 1970-01-01, in ascending order. */
	const uint32_t *holidays;
	size_t holiday_count;
};

/* Return the first closed moment in [from, until), or else `until`. Times are
 * from 0 to 2^62. The cost grows with the days up to the answer, so the caller
 * bounds `until`. The sun follows run/docs/reference/hours.md up to the year
 * 10000. */
time_ms opening_hours_first_closed(const struct opening_hours *self,
	const struct opening_place *place, time_ms from, time_ms until);
/* Return the first open moment in the same way. */
time_ms opening_hours_first_open(const struct opening_hours *self,
	const struct opening_place *place, time_ms from, time_ms until);

#endif
