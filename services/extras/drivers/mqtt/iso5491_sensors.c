/* drivers/mqtt/iso5491_sensors.c -- see iso5491_sensors.h.
 */
#include "iso5491_sensors.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "po/po.h"

enum { WEATHER_MS = 10 * 60000 }; /* how long wind and rain count */

static const char intruder[] = N_("an intruder is on the pad");
static const char storm[] = N_("the wind is above the port's limit");
static const char no_wind[] = N_("the port does not measure the wind");
static const char strange[] = N_("unknown droneportStatus");
static const char contradiction[] =
	N_("the port's messages contradict each other");
static const char failed[] = N_("the port reports an error");

void iso_write_reason(const struct mqtt *m, char out[DRIVER_REASON_SIZE],
	const char *reason, const char *detail)
{
	char text[4 * DRIVER_REASON_SIZE];
	snprintf(text, sizeof(text), "%s%s%s", mqtt_localize(m, reason),
		detail[0] == '\0' ? "" : ": ", detail);
	driver_copy_reason(out, view_text(text));
}

/* ---- warnings ---- */

static void warn(struct iso_sensors *s, const struct mqtt *m,
	enum iso_warning_kind kind, const char *reason, const char *detail)
{
	iso_write_reason(m, s->warnings[kind].reason, reason, detail);
	s->warnings[kind].at = m->now;
}

void iso_sensors_reject(
	struct iso_sensors *s, const struct mqtt *m, const char *field)
{
	mqtt_name_unclear(m, s->warnings[WARNING_BLIND].reason, field);
	s->warnings[WARNING_BLIND].at = m->now;
}

bool iso_sensors_were_blind(const struct iso_sensors *s, time_ms since)
{
	const struct iso_warning *blind = &s->warnings[WARNING_BLIND];
	return blind->reason[0] != '\0' || blind->at >= since;
}

static void end_warnings(struct iso_sensors *s, const struct mqtt *m)
{
	for (size_t i = 0; i < WARNING_KINDS; i++) {
		if (!mqtt_is_recent(m, s->warnings[i].at, TELEMETRY_WARNING_MS))
			s->warnings[i].reason[0] = '\0';
	}
}

/* ---- the weather ---- */

bool iso_is_measured(
	const struct mqtt *m, const struct weather_reading *reading)
{
	return reading->value >= 0 &&
	       mqtt_is_recent(m, reading->at, WEATHER_MS);
}

/* A worse value counts at once. A better one, or a failure, must be in the
 * newest message, and waits as an all-clear does. */
static void keep_reading(struct weather_reading *kept, const struct mqtt *m,
	double value, time_ms at, bool is_newest)
{
	if (value >= kept->value ||
		(!isnan(value) && is_newest &&
			!mqtt_is_recent(m, kept->at, TELEMETRY_WARNING_MS)))
		*kept = (struct weather_reading){value, at};
}

/* Return the message's value, or else the last one that counts, or NAN. */
static double value_or_last(
	const struct mqtt *m, double value, const struct weather_reading *last)
{
	return isnan(value) && iso_is_measured(m, last) ? last->value : value;
}

/* A message may leave out any of the three fields. Then its last value counts.
 * The wind is not above its gusts, so a port may measure only those. */
static void check_wind(
	struct iso_sensors *s, const struct mqtt *m, const struct telemetry *t)
{
	double limit = isnan(t->wind_limit) ? s->wind_limit : t->wind_limit;
	double wind = value_or_last(m, t->wind, &s->wind);
	double gust = value_or_last(m, t->gust, &s->gust);

	if (limit == 0)
		return;
	if (wind > limit || gust > limit)
		warn(s, m, WARNING_WEATHER, storm, "");
	else if (wind < 0 || (isnan(wind) && isnan(gust)))
		warn(s, m, WARNING_WEATHER, no_wind, "windSpeed");
	else if (gust < 0)
		warn(s, m, WARNING_WEATHER, no_wind, "maxinstWindSpeed");
}

/* ---- the state of the pad ---- */

static bool is_listed(
	const struct mqtt *m, const char *setting, const char *word)
{
	const char *at = options_text(m->setup.options, setting);
	while (*at != '\0') {
		size_t size = strcspn(at, ",");
		if (view_equal(view_of(at, size), view_text(word)))
			return true;
		at += size + (at[size] == ',');
	}
	return false;
}

/* The messages have no field for the emergency stop, and each maker has its own
 * error codes. Unless the settings list them, any error may be that button. */
static bool is_emergency_stop(const struct mqtt *m, const struct telemetry *t)
{
	static const char setting[] = "iso5491-stop";
	const char *list = options_text(m->setup.options, setting);
	const char *words[] = {t->error_code, t->error_reason, t->status};

	if (list == NULL || list[0] == '\0')
		return t->error_code[0] != '\0' || t->error_reason[0] != '\0';
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (words[i][0] != '\0' && is_listed(m, setting, words[i]))
			return true;
	}
	return false;
}

/* True if the sensor has fallen silent while it saw an intruder. A port that
 * never says "false" leaves the flag out as its all-clear. */
static bool has_lost_intruder(const struct iso_sensors *s, const struct mqtt *m,
	const struct telemetry *t)
{
	return !t->detects_intruders && s->says_no_intruder &&
	       mqtt_is_recent(m, s->intruder_at, WEATHER_MS);
}

/* Note the message's warnings. Return the state that it shows. */
static enum pad_is read_state(
	struct iso_sensors *s, const struct mqtt *m, const struct telemetry *t)
{
	bool is_empty = is_listed(m, "iso5491-empty", t->status);
	bool is_occupied = is_listed(m, "iso5491-occupied", t->status);
	const char *error =
		t->error_reason[0] != '\0' ? t->error_reason : t->error_code;
	bool has_error = error[0] != '\0';

	check_wind(s, m, t);
	if (has_error)
		warn(s, m, WARNING_ERROR, failed, error);

	if (t->has_intruder)
		warn(s, m, WARNING_BLIND, intruder, "");
	else if (t->unclear != NULL)
		iso_sensors_reject(s, m, t->unclear);
	else if (has_lost_intruder(s, m, t))
		iso_sensors_reject(s, m, "invasionFlag");
	else if (is_empty != is_occupied)
		return is_empty ? PAD_EMPTY : PAD_OCCUPIED;
	else if (has_error)
		warn(s, m, WARNING_BLIND, failed, error);
	else
		warn(s, m, WARNING_BLIND, strange, t->status);
	return PAD_UNKNOWN;
}

/* Take in a current message that is older than the newest. Only an "empty" from
 * before that one's arrival is simply out of date. */
static void take_older(struct iso_sensors *s, const struct mqtt *m,
	enum pad_is is, time_ms observed)
{
	if (is != PAD_UNKNOWN && s->is != PAD_UNKNOWN && is != s->is &&
		(is == PAD_OCCUPIED || observed > s->measured))
		warn(s, m, WARNING_BLIND, contradiction, "");
}

enum pad_is iso_sensors_take(struct iso_sensors *s, struct mqtt *m, size_t pad,
	const struct telemetry *t)
{
	enum pad_is is = read_state(s, m, t);

	if (is_emergency_stop(m, t))
		m->pads[pad].pressed_at = m->now;

	/* The last wind may be wrong by now, and other pads must not use it. */
	if (t->unclear != NULL && isnan(t->wind) && s->wind.at != 0)
		s->wind = (struct weather_reading){-1, m->now};
	if (t->unclear != NULL && isnan(t->gust) && s->gust.at != 0)
		s->gust = (struct weather_reading){-1, m->now};
	if (t->observed == 0 || !mqtt_is_current(m, pad, t->observed))
		return PAD_UNKNOWN;

	time_ms at = t->observed < m->now ? t->observed : m->now;
	bool is_newest = t->observed > s->newest ||
			 !mqtt_is_recent(m, s->newest, DIALECT_FRESH_MS);
	keep_reading(&s->wind, m, t->wind, at, is_newest);
	keep_reading(&s->gust, m, t->gust, at, is_newest);
	keep_reading(&s->rain, m, t->rain, at, is_newest);

	if (t->has_intruder) {
		s->intruder_at = at;
	} else if (t->detects_intruders && is_newest) {
		s->intruder_at = 0;
		s->says_no_intruder = true;
	}

	if (is_newest) {
		s->newest = t->observed;
		s->measured = at;
		if (!isnan(t->wind_limit))
			s->wind_limit = t->wind_limit;
		end_warnings(s, m);
	}
	/* The driver compares this with `measured` to confirm a new state. */
	m->pads[pad].stamp = s->measured;

	/* Whole seconds cannot order two messages. The second may only warn. */
	if (is_newest || (t->observed == s->newest && is == PAD_OCCUPIED))
		return s->is = is;
	if (t->observed < s->newest)
		take_older(s, m, is, t->observed);
	return PAD_UNKNOWN;
}

void iso_sensors_measure(const struct iso_sensors *s, struct pad_state *state)
{
	size_t kind = 0;

	while (kind < WARNING_WEATHER && s->warnings[kind].reason[0] == '\0')
		kind++;
	memcpy(state->refusal, s->warnings[kind].reason,
		sizeof(state->refusal));
	state->is_weather = kind == WARNING_WEATHER;

	/* A port whose times are unreadable is not silent. */
	state->measured = s->measured;
	if (kind == WARNING_BLIND) {
		state->is = PAD_UNKNOWN;
		state->measured = s->warnings[kind].at;
	}

	/* The rainfall is in mm, of no stated period. So it gives no mm/h. */
	state->weather[WEATHER_WIND] = s->wind;
	state->weather[WEATHER_GUST] = s->gust;
}
