/* port/core/weather.c -- serves the port's rules about the weather.
 *
 * The ledger applies these rules at `clear`, to the port's last report: at a
 * movement here, and at a take-off elsewhere that is to land here. So each
 * `clear` carries a new report, and more follow while a landing is booked. A
 * report has the worst values of the last minutes, because a storm has lulls.
 *
 * The core evaluates no rule: after a refusal, it tries again, and sooner if
 * the weather has changed.
 */
#include "weather.h"

#include <stdlib.h>
#include <string.h>

#include "actions.h"
#include "contract/policy/policy.h"
#include "query.h"

enum {
	MEASURE_MAX = 100000, /* `measure` in policy.cddl */
	MISSING_MS = 10000,   /* wait before a missing value is named */
	ALL_KINDS = WEATHER_AGE - 1,
};

/* ---- measuring ---- */

/* Round to the side of worse weather. */
static unsigned rounded(size_t kind, double value)
{
	unsigned whole = value < MEASURE_MAX ? (unsigned)value : MEASURE_MAX;
	return whole + (kind != WEATHER_VISIBILITY && whole < value &&
			       whole < MEASURE_MAX);
}

static unsigned worse_of(size_t kind, unsigned a, unsigned b)
{
	return (kind == WEATHER_VISIBILITY) == (a < b) ? a : b;
}

static bool has_kind(const struct core_weather *weather, size_t kind)
{
	return (weather->has >> kind & 1) != 0;
}

/* Keep the worse of two values, and the older of their times. */
static void add_reading(struct core_weather *weather, size_t kind,
	const struct weather_reading *reading)
{
	unsigned value = rounded(kind, reading->value);

	if (weather->has == 0 || reading->at < weather->measured)
		weather->measured = reading->at;
	weather->values[kind] =
		has_kind(weather, kind)
			? worse_of(kind, value, weather->values[kind])
			: value;
	weather->has |= 1u << kind;
}

/* Return the worst values that the pads have now. If the sensors have failed,
 * there are no values, and the time is that of the last reading. So the report
 * replaces our own earlier ones. */
static struct core_weather present_weather(
	const struct core *core, const struct pad_state *states)
{
	struct core_weather weather = {0};

	for (size_t pad = 0; pad < core->port.pads_count; pad++) {
		for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
			const struct weather_reading *reading =
				&states[pad].weather[kind];
			int64_t age = core->now - reading->at;
			if (age < -CORE_MEASURED_MS || age > WEATHER_MS_MAX)
				continue;
			if (reading->value >= 0 && age <= CORE_WEATHER_MS)
				add_reading(&weather, kind, reading);
			else if (weather.has == 0 &&
				 reading->at > weather.measured)
				weather.measured = reading->at;
		}
	}
	return weather;
}

static int64_t part_length(const struct core *core)
{
	return core->config.weather_ms / WEATHER_PARTS + 1;
}

/* True if the part that begins at `start` has a value that still counts. */
static bool is_in_span(const struct core *core, int64_t start, int64_t now)
{
	int64_t length = part_length(core);

	return start != 0 &&
	       llabs(now - now % length - start) <= WEATHER_PARTS * length;
}

/* Add a value that holds now. Return the worst one of the span, which can be
 * one part longer than the setting. */
static unsigned add_value(
	struct core *core, size_t kind, unsigned value, int64_t now)
{
	struct weather_series *series = &core->weather.series[kind];
	int64_t length = part_length(core);
	int64_t start = now - now % length;
	size_t at = (size_t)(start / length % (WEATHER_PARTS + 1));

	if (series->parts[at].start == start)
		value = worse_of(kind, value, series->parts[at].worst);
	series->parts[at].start = start;
	series->parts[at].worst = value;

	for (size_t i = 0; i <= WEATHER_PARTS; i++) {
		if (is_in_span(core, series->parts[i].start, now))
			value = worse_of(kind, value, series->parts[i].worst);
	}
	return value;
}

void core_weather_measured(struct core *core, const struct pad_state *states)
{
	struct core_weather weather = present_weather(core, states);

	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		struct weather_series *series = &core->weather.series[kind];

		if (!has_kind(&weather, kind))
			continue;
		if (core->now - series->known_at > core->config.weather_ms ||
			core->now < series->since)
			series->since = core->now;
		series->known_at = core->now;
		weather.values[kind] =
			add_value(core, kind, weather.values[kind], core->now);
	}
	core->weather.worst = weather;
}

/* The values of the span count as measured at the new time. That includes those
 * of a sensor that has just failed. */
void core_weather_correct_clock(struct core *core, int64_t step)
{
	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		struct weather_series *series = &core->weather.series[kind];
		const struct weather_series old = *series;

		memset(series->parts, 0, sizeof(series->parts));
		for (size_t i = 0; i <= WEATHER_PARTS; i++) {
			if (is_in_span(core, old.parts[i].start, core->now))
				add_value(core, kind, old.parts[i].worst,
					core->now + step);
		}
		if (series->known_at != 0) {
			series->since += step;
			series->known_at += step;
		}
	}
}

/* Return the kinds that a rule may read, as bits. */
static unsigned ruled_kinds(const struct weather_watch *watch)
{
	if (!watch->is_needed)
		return 0;
	return watch->fields == 0 ? ALL_KINDS : watch->fields & ALL_KINDS;
}

bool core_weather_is_new(const struct core *core)
{
	const struct weather_watch *watch = &core->weather;

	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		if (((ruled_kinds(watch) & watch->worst.has) >> kind & 1) !=
				0 &&
			core->now - watch->series[kind].since <
				core->config.weather_ms)
			return true;
	}
	return false;
}

/* ---- reporting ---- */

struct core_weather core_weather_to_report(const struct core *core)
{
	return core->weather.is_needed ? core->weather.worst
				       : (struct core_weather){0};
}

void core_weather_sent(struct core *core, const struct core_weather *weather)
{
	if (weather->measured == 0)
		return;
	core->weather.sent = *weather;
	core->weather.sent_at = core->now;
	core->weather.is_unconfirmed = true;
}

void core_weather_recorded(
	struct core *core, const struct core_weather *weather)
{
	if (weather->measured == core->weather.sent.measured)
		core->weather.is_unconfirmed = false;
}

/* True if `a` lacks one of these kinds that `b` has, or has a worse value. */
static bool is_worse(const struct core_weather *a, const struct core_weather *b,
	unsigned kinds)
{
	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		if (((kinds & b->has) >> kind & 1) != 0 &&
			(!has_kind(a, kind) ||
				worse_of(kind, a->values[kind],
					b->values[kind]) != b->values[kind]))
			return true;
	}
	return false;
}

/* Return how long after the last report the next one is due. */
static int64_t report_delay(const struct core *core)
{
	const struct weather_watch *watch = &core->weather;
	unsigned kinds = ruled_kinds(watch);

	/* The ledger ignores a report that is older than the last one. */
	if (watch->worst.measured == 0 ||
		watch->worst.measured < watch->sent.measured)
		return INT64_MAX;
	if (is_worse(&watch->worst, &watch->sent, kinds))
		return CORE_WORSE_MS;
	/* The last report may have been lost in an outage. */
	if (watch->is_unconfirmed && !watch->has_new_rules)
		return CORE_VALID_MS;
	if (core_weather_is_new(core))
		return INT64_MAX;
	if (watch->has_new_rules)
		return 0;
	if (is_worse(&watch->sent, &watch->worst, kinds))
		return CORE_BETTER_MS;
	if (watch->worst.has == 0 ||
		watch->worst.measured == watch->sent.measured)
		return INT64_MAX;
	return (watch->fields & WEATHER_AGE) != 0 ? CORE_REFRESH_AGE_MS
						  : CORE_REFRESH_MS;
}

/* Name the values that a rule reads and the devices lack, once. */
static void name_missing(struct core *core, struct core_actions *out)
{
	struct weather_watch *watch = &core->weather;
	unsigned missing = watch->fields & ALL_KINDS & ~watch->worst.has;

	if (missing == 0) {
		watch->missing = 0;
		watch->complete_at = core->now;
	}
	if ((missing & ~watch->missing) == 0 ||
		core->now - watch->complete_at < MISSING_MS)
		return;

	struct core_action *action = core_add_action(out, ACTION_UNMEASURED, 0);
	if (action != NULL)
		action->code = watch->missing = missing;
}

bool core_weather_is_due(const struct core *core)
{
	const struct weather_watch *watch = &core->weather;

	return core->weather_report.is_sent ||
	       (watch->is_needed &&
		       (watch->is_expected || watch->has_new_rules) &&
		       llabs(core->now - watch->sent_at) >= report_delay(core));
}

void core_report_weather(struct core *core, struct core_actions *out)
{
	struct weather_watch *watch = &core->weather;
	struct core_tx tx = {.kind = CORE_TX_WEATHER, .weather = watch->worst};

	name_missing(core, out);
	if (!core_is_synced(core) || !core_weather_is_due(core) ||
		!core_submit(core, &core->weather_report, &tx, out))
		return;
	core_weather_sent(core, &tx.weather);
	watch->has_new_rules = false;
}

/* ---- the rules ---- */

void core_rule_refused(struct core *core, const struct pending_submit *pending,
	const struct perch_outcome *outcome)
{
	struct core_reservation *reservation =
		core_find(core, &pending->tx.reservation);

	/* The refusal shows such a rule, whatever the evaluator has said,
	 * unless it is a rule of the flight's destination. */
	if (outcome == NULL || strcmp(outcome->port, core->config.port) == 0)
		core->weather.is_needed = true;

	if (reservation != NULL)
		reservation->ruled_at = core->now;
}

/* Count the last report of an earlier process as measured now. Otherwise the
 * first `clear` after a restart could replace the storm on the ledger by the
 * values of a lull. */
static void take_over_report(struct core *core, const struct core_weather *last)
{
	if (core->weather.sent.measured != 0)
		return;
	core->weather.sent = *last;
	if (llabs(core->now - last->measured) > CORE_WEATHER_MS)
		return;

	for (size_t kind = 0; kind < WEATHER_KINDS; kind++) {
		if (has_kind(last, kind))
			core->weather.worst.values[kind] = add_value(
				core, kind, last->values[kind], core->now);
	}
}

void core_rules_changed(struct core *core, const struct core_event *event)
{
	struct weather_watch *watch = &core->weather;

	watch->is_needed = event->needs_weather;
	watch->fields = event->weather_fields;
	watch->has_new_rules = watch->fields != 0;
	watch->missing = 0;
	watch->complete_at = core->now;
	take_over_report(core, &event->weather);

	for (size_t i = 0; i < core->count; i++)
		core->reservations[i].ruled_at = 0;
}

bool core_waits_for_weather(
	const struct core *core, const struct core_reservation *reservation)
{
	const struct core_tx *refused = &reservation->pending.tx;
	const struct core_weather present = core_weather_to_report(core);
	int64_t waited = core->now - reservation->ruled_at;
	bool is_same = refused->weather.has == present.has &&
		       memcmp(refused->weather.values, present.values,
			       sizeof(present.values)) == 0;

	return refused->nonce == reservation->ledger.nonce && waited >= 0 &&
	       waited < (is_same ? CORE_RULE_SAME_MS : CORE_RULE_CHANGED_MS);
}
