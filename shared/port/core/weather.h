/* port/core/weather.h -- the weather that the core reports.
 */
#ifndef PERCH_PORT_CORE_WEATHER_H
#define PERCH_PORT_CORE_WEATHER_H

#include "port/pad.h"

enum {
	CORE_WEATHER_MS = 10 * 60000, /* age limit of the weather's values */
	/* Delay after a rule of the port has refused a `clear`: in other
	 * weather, and in the same. */
	CORE_RULE_CHANGED_MS = 5000,
	CORE_RULE_SAME_MS = 20000,
	/* Least time between two reports: if the weather is worse, better or
	 * the same, and if it is the same and a rule reads `weather_age`. */
	CORE_WORSE_MS = 10000,
	CORE_BETTER_MS = 30000,
	CORE_REFRESH_MS = 5 * 60000,
	CORE_REFRESH_AGE_MS = 60000,
	WEATHER_PARTS = 12, /* into which the span of a report is divided */
	WEATHER_AGE = 1 << WEATHER_KINDS, /* the bit after those of the kinds */
};

/* The weather at the port, as op_report_weather has it. */
struct core_weather {
	int64_t measured; /* 0: there is nothing to report */
	unsigned has;     /* bit n: values[n] is known */
	unsigned values[WEATHER_KINDS];
};

/* The recent values of one kind of weather. */
struct weather_series {
	int64_t since;    /* the measuring has had no long gap since then */
	int64_t known_at; /* when it last had a value; 0: never */
	struct {
		int64_t start;
		unsigned worst;
	} parts[WEATHER_PARTS + 1];
};

struct weather_watch {
	bool is_needed; /* a rule of the port may read the weather */
	unsigned
		fields; /* bits of the kinds that rules read, and WEATHER_AGE */
	unsigned missing;    /* those that were last named as not measured */
	int64_t complete_at; /* when none was missing, or the rules changed */
	bool is_expected;    /* a landing is booked here for soon */
	bool has_new_rules; /* nothing was reported since the rules were read */
	struct weather_series series[WEATHER_KINDS];
	struct core_weather worst; /* the values of the span that ends now */
	struct core_weather sent;  /* the last report */
	int64_t sent_at;           /* 0: an earlier process has sent it */
	bool is_unconfirmed;       /* no receipt shows it on the ledger */
};

/* core.h includes this header. */
struct core;
struct core_actions;
struct core_event;
struct core_reservation;
struct pending_submit;

/* Store the port's weather: the worst values that its pads have measured. */
void core_weather_measured(struct core *core, const struct pad_state *states);
/* Keep the span's worst values when the clock steps by so many ms. */
void core_weather_correct_clock(struct core *core, int64_t step);
/* Return the weather to report with a `clear`. */
struct core_weather core_weather_to_report(const struct core *core);
/* Note that a transaction with this weather was sent. */
void core_weather_sent(struct core *core, const struct core_weather *weather);
/* Note that a block has a report with this weather. */
void core_weather_recorded(
	struct core *core, const struct core_weather *weather);

/* True if a value that a rule reads is measured for less than a report's span,
 * as after a restart. Then it may be a lull. */
bool core_weather_is_new(const struct core *core);
/* True if a report is due, or waits for its result. */
bool core_weather_is_due(const struct core *core);
/* Keep the ledger's report true, and name the values that rules lack. */
void core_report_weather(struct core *core, struct core_actions *out);
/* Process the refusal of a `clear` by a rule. */
void core_rule_refused(struct core *core, const struct pending_submit *pending,
	const struct perch_outcome *outcome);
/* Process the event CORE_RULES. */
void core_rules_changed(struct core *core, const struct core_event *event);
/* True if a rule has refused this request, and it is too early to try again. */
bool core_waits_for_weather(
	const struct core *core, const struct core_reservation *reservation);

#endif
