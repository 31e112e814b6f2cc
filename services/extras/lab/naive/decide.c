/* lab/naive/decide.c -- the naive contract (naive.h): the fields of a
 * reservation, and the decisions of a port's rules and prices.
 */
#include "decide.h"

#include <string.h>

#include "aircraft.h"
#include "base/check.h"
#include "calendar.h"
#include "hours.h"
#include "list.h"
#include "units.h"

#define PRICE_MAX INT64_C(100000000000)

/* ---- reservations that have ended ---- */

bool naive_port_reads(const struct naive *naive, size_t port, uint32_t fields)
{
	for (size_t i = 0; i < naive->clause_count; i++) {
		if (naive->clauses[i].port == port &&
			(naive->clauses[i].expression.fields & fields) != 0)
			return true;
	}
	return false;
}

static void count_in(struct naive *naive, const struct naive_entry *entry,
	enum naive_span span)
{
	const struct naive_site *site = &naive->sites[entry->port];
	if (!naive_same_span(site, span, naive->now, entry->start))
		return;
	time_ms begin = naive_span_begin(site, span, naive->now);
	/* A port keeps one hour, one day and one week. */
	for (size_t i = naive->ended_count; i > 0; i--) {
		struct naive_ended *at = &naive->ended[i - 1];
		if (at->port == entry->port && at->span == span &&
			at->begin != begin)
			*at = naive->ended[--naive->ended_count];
	}
	CHECK(naive->ended_count < NAIVE_MAX);
	naive->ended[naive->ended_count++] =
		(struct naive_ended){entry->port, entry->pad, entry->owner,
			span, begin, entry->end - entry->start};
}

void naive_count_end(struct naive *naive, struct naive_entry *entry,
	enum reservation_state end)
{
	entry->last = end;
	if (naive_is_ended(entry))
		return;
	if (end == RESERVATION_RELEASED &&
		naive_port_reads(naive, entry->port, FIELDS_COUNTS)) {
		count_in(naive, entry, NAIVE_HOUR);
		count_in(naive, entry, NAIVE_DAY);
	}
	if ((end == RESERVATION_RELEASED || end == RESERVATION_NO_SHOW) &&
		naive_port_reads(naive, entry->port, FIELD_BIT(WEEK_HOURS)))
		count_in(naive, entry, NAIVE_WEEK);
}

/* ---- fields ---- */

/* True if `at` is another reservation at the port of `entry`. */
static bool is_other(
	const struct naive_entry *entry, const struct naive_entry *at)
{
	return at->port == entry->port && !id_equal(&at->id, &entry->id);
}

static void count_movements(const struct naive *naive,
	const struct naive_entry *entry, enum naive_span span, int64_t *at_port,
	int64_t *on_pad)
{
	const struct naive_site *site = &naive->sites[entry->port];
	time_ms begin = naive_span_begin(site, span, entry->start);

	*at_port = *on_pad = 1;
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		if (is_other(entry, at) &&
			at->state != RESERVATION_WAITLISTED &&
			naive_same_span(site, span, entry->start, at->start)) {
			++*at_port;
			*on_pad += at->pad == entry->pad;
		}
	}

	for (size_t i = 0; i < naive->ended_count; i++) {
		const struct naive_ended *at = &naive->ended[i];
		if (at->port == entry->port && at->span == span &&
			at->begin == begin) {
			++*at_port;
			*on_pad += at->pad == entry->pad;
		}
	}
}

static int64_t count_own(const struct naive *naive,
	const struct naive_entry *entry, enum naive_span span)
{
	const struct naive_site *site = &naive->sites[entry->port];
	int64_t count = 1;
	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		count += is_other(entry, at) &&
			 key_equal(&at->owner, &entry->owner) &&
			 at->state != RESERVATION_WAITLISTED &&
			 naive_same_span(site, span, entry->start, at->start);
	}
	return count;
}

static int64_t week_hours(
	const struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_site *site = &naive->sites[entry->port];
	time_ms begin = naive_span_begin(site, NAIVE_WEEK, entry->start);
	time_ms sum = entry->end - entry->start;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		if (is_other(entry, at) &&
			key_equal(&at->owner, &entry->owner) &&
			naive_same_span(
				site, NAIVE_WEEK, entry->start, at->start))
			sum += at->end - at->start;
	}

	for (size_t i = 0; i < naive->ended_count; i++) {
		const struct naive_ended *at = &naive->ended[i];
		if (at->port == entry->port && at->span == NAIVE_WEEK &&
			at->begin == begin &&
			key_equal(&at->owner, &entry->owner))
			sum += at->length;
	}
	return (sum + HOUR - 1) / HOUR;
}

static int64_t gap(const struct naive *naive, const struct naive_entry *entry)
{
	const struct naive_entry *before = NULL, *after = NULL;
	time_ms least = 1440 * MINUTE;

	for (size_t i = 0; i < naive->count; i++) {
		const struct naive_entry *at = &naive->list[i];
		if (!is_other(entry, at) ||
			at->state == RESERVATION_WAITLISTED ||
			!naive_same_group(naive, at->port, at->pad, entry->pad))
			continue;
		if (at->start < entry->start) {
			if (before == NULL || at->start > before->start)
				before = at;
		} else if (after == NULL || at->start < after->start) {
			after = at;
		}
	}

	if (before != NULL && entry->start - before->end < least)
		least = entry->start - before->end;
	if (after != NULL && after->start - entry->end < least)
		least = after->start - entry->end;
	return least / MINUTE;
}

/* Add one report. `has`: the values that do not make it count for the age. */
static uint64_t add_report(const struct naive *naive,
	const struct weather *report, uint64_t has, int64_t values[FIELD_COUNT])
{
	const uint64_t own[] = {
		report->wind, report->gust, report->rain, report->visibility};
	time_ms age = naive->now - (time_ms)report->measured;

	if (report->measured == 0 || age > HOUR || age < -5 * SECOND)
		return 0;
	if (values[FIELD_WEATHER_AGE] == NO_VALUE || (report->has & ~has) != 0)
		values[FIELD_WEATHER_AGE] = (age + SECOND - 1) / SECOND;
	for (unsigned i = 0; i < 4; i++) {
		int64_t *value = &values[FIELD_WIND + i],
			next = (int64_t)own[i];
		bool is_worse = i == 3 ? next < *value : next > *value;

		if ((report->has >> i & 1) != 0 &&
			(*value == NO_VALUE || is_worse))
			*value = next;
	}
	return report->has;
}

static void weather_fields(
	const struct naive *naive, size_t port, int64_t values[FIELD_COUNT])
{
	const struct naive_site *site = &naive->sites[port];
	const struct weather *reports[] = {&site->weather, &site->by_hand};
	bool newer = site->by_hand.measured > site->weather.measured;
	uint64_t has = add_report(naive, reports[newer], 0, values);

	for (unsigned i = 0; i < 4; i++) {
		if (!naive_port_reads(naive, port, FIELD_BIT(WIND) << i))
			has |= 1u << i;
	}
	add_report(naive, reports[!newer], has, values);
}

void naive_fields(struct naive *naive, const struct naive_entry *entry,
	int64_t values[FIELD_COUNT])
{
	const struct naive_site *site = &naive->sites[entry->port];
	const struct naive_registration *aircraft =
		naive_registration(naive, entry->aircraft);

	for (size_t i = 0; i < FIELD_COUNT; i++)
		values[i] = NO_VALUE;

	if (entry->movement != 0)
		values[FIELD_MOVEMENT] = (int64_t)entry->movement;
	values[FIELD_TIER] = (int64_t)entry->tier;
	if (aircraft != NULL && aircraft->mass != 0) {
		values[FIELD_CLASS] = (int64_t)aircraft->aircraft_class;
		values[FIELD_MASS] = (int64_t)aircraft->mass;
	}

	values[FIELD_LENGTH] =
		(entry->end - entry->start + MINUTE - 1) / MINUTE;
	values[FIELD_LEAD] = (entry->start - naive->now) / MINUTE;
	naive_calendar(site, entry->start, values);
	values[FIELD_START] = values[FIELD_MINUTE];

	count_movements(naive, entry, NAIVE_HOUR, &values[FIELD_PER_HOUR],
		&values[FIELD_PAD_PER_HOUR]);
	count_movements(naive, entry, NAIVE_DAY, &values[FIELD_PER_DAY],
		&values[FIELD_PAD_PER_DAY]);
	values[FIELD_OWN_PER_HOUR] = count_own(naive, entry, NAIVE_HOUR);
	values[FIELD_OWN_PER_DAY] = count_own(naive, entry, NAIVE_DAY);
	values[FIELD_GAP] = gap(naive, entry);
	values[FIELD_WEEK_HOURS] = week_hours(naive, entry);
	weather_fields(naive, entry->port, values);

	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if (values[i] != NO_VALUE && values[i] < field_kinds[i].min)
			values[i] = field_kinds[i].min;
		if (values[i] > field_kinds[i].max)
			values[i] = field_kinds[i].max;
	}
}

/* ---- rules ---- */

bool naive_clause_covers(const struct naive *naive,
	const struct naive_clause *clause, const struct naive_entry *entry)
{
	const struct record_port *port = &naive->genesis->ports[entry->port];
	return clause->port == entry->port &&
	       (clause->pad[0] == '\0' || view_equal(view_text(clause->pad),
						  port->pads[entry->pad].name));
}

static bool decides(const struct naive_clause *rule, enum naive_occasion when)
{
	bool weather = (rule->expression.fields & FIELDS_WEATHER) != 0;
	bool traffic = (rule->expression.fields & FIELDS_TRAFFIC) != 0;
	bool lead = (rule->expression.fields & FIELD_BIT(LEAD)) != 0;
	bool aircraft = (rule->expression.fields & FIELD_SET(CLASS, MASS)) != 0;

	switch (when) {
	case NAIVE_RESERVE:
	case NAIVE_INQUIRE:
		return !weather;
	case NAIVE_JOIN:
		return !weather && !traffic;
	case NAIVE_EXTEND:
	case NAIVE_MOVE:
		return !weather && !lead;
	case NAIVE_OFFER:
		return !weather && !lead && rule->by_authority;
	case NAIVE_SPARE:
		return aircraft && !weather;
	case NAIVE_SPARE_ALTERNATE:
		return aircraft && !weather && !lead && !traffic;
	case NAIVE_CLEAR:
		break;
	}
	return weather;
}

static const char *first_unknown(
	const struct naive_clause *clause, const int64_t values[FIELD_COUNT])
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if ((clause->expression.fields >> i & 1) != 0 &&
			values[i] == NO_VALUE)
			return field_kinds[i].name;
	}
	return "result";
}

/* Return the value of a rule, or of the condition of hours. With `only_true`, a
 * `holiday` that is not known may be either. */
static int64_t condition_value(const struct naive_clause *rule,
	int64_t values[FIELD_COUNT], bool only_true)
{
	if (rule->expression.count == 0)
		return 1;
	if (!only_true || values[FIELD_HOLIDAY] != NO_VALUE)
		return expression_run(&rule->expression, values);

	int64_t found = 0;
	for (int64_t guess = 0; guess < 2 && found != 1; guess++) {
		values[FIELD_HOLIDAY] = guess;
		found = expression_run(&rule->expression, values);
	}
	values[FIELD_HOLIDAY] = NO_VALUE;
	return found;
}

int64_t naive_rule_value(const struct naive *naive,
	const struct naive_clause *rule, const int64_t values[FIELD_COUNT],
	struct period time, bool only_true, const char **unknown)
{
	int64_t now[FIELD_COUNT];
	bool changes = (naive_reads(rule) & FIELDS_CALENDAR) != 0;

	memcpy(now, values, sizeof(now));
	if (time.from < rule->from)
		time.from = rule->from;
	if (rule->until != 0 && time.until > rule->until)
		time.until = rule->until;

	for (time_ms at = time.from; at < time.until;
		at = naive_next_minute(at)) {
		if (changes)
			naive_moment(naive, rule, at, now);
		int64_t closed =
			rule->is_hours ? naive_closed(naive, rule, at) : 1;
		int64_t value =
			closed == 0 ? 0 : condition_value(rule, now, only_true);

		if (value == 1 && (closed == 1 || only_true))
			return 1;
		if (value != 0 && !only_true) {
			const char *name = first_unknown(rule, now);
			bool is_other =
				strcmp(name, "result") != 0 || closed == 1;

			if (unknown != NULL)
				*unknown = is_other ? name : "holiday";
			return NO_VALUE;
		}
		if (!changes)
			break;
	}
	return 0;
}

bool naive_permits(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from, time_ms until,
	struct naive_verdict *verdict)
{
	int64_t values[FIELD_COUNT];
	bool has_values = false;

	/* The hours decide in a first round, and the rules in a second one. */
	for (size_t k = 0; k < 2 * naive->clause_count; k++) {
		size_t i = k % naive->clause_count;
		const struct naive_clause *rule = &naive->clauses[i];
		const char *unknown = "";

		if (rule->is_price || rule->is_hours != (k == i) ||
			!decides(rule, occasion) ||
			!naive_clause_covers(naive, rule, entry))
			continue;

		if (!has_values)
			naive_fields(naive, entry, values);
		has_values = true;
		if (occasion == NAIVE_INQUIRE)
			values[FIELD_WEEK_HOURS] = values[FIELD_OWN_PER_HOUR] =
				values[FIELD_OWN_PER_DAY] = NO_VALUE;
		int64_t value = naive_rule_value(naive, rule, values,
			(struct period){from, until}, occasion == NAIVE_INQUIRE,
			&unknown);
		if (value == 0)
			continue;

		if (verdict != NULL) {
			verdict->clause = i;
			verdict->unknown = unknown;
		}
		return false;
	}
	return true;
}

bool naive_may_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to)
{
	struct naive_entry moved = naive_moved(entry, to);
	return naive_permits(
		naive, &moved, NAIVE_MOVE, to->start, to->end, NULL);
}

/* ---- prices ---- */

bool naive_add_prices(struct naive *naive, const struct naive_entry *entry,
	time_ms time, int64_t minutes, struct naive_sum *out,
	struct naive_verdict *verdict)
{
	int64_t values[FIELD_COUNT], own = 0, imposed = 0;
	int64_t lead = (entry->start - time) / MINUTE;

	*out = (struct naive_sum){.applies = false};
	for (size_t i = 0; i < naive->clause_count; i++) {
		const struct naive_clause *price = &naive->clauses[i];
		if (!price->is_price ||
			!naive_clause_covers(naive, price, entry) ||
			entry->start < price->from ||
			(price->until != 0 && entry->start >= price->until))
			continue;

		if (!out->applies)
			naive_fields(naive, entry, values);
		values[FIELD_LENGTH] = minutes;
		values[FIELD_LEAD] = lead < 0 ? 0 : lead;
		naive_moment(naive, price, entry->start, values);
		int64_t value = expression_run(&price->expression, values);
		if (value < -PRICE_MAX || value > PRICE_MAX) {
			verdict->clause = i;
			verdict->unknown = first_unknown(price, values);
			return false;
		}

		int64_t read[FIELD_COUNT] = {0};
		for (size_t k = 0; k < FIELD_COUNT; k++) {
			if (k != FIELD_LENGTH &&
				price->expression.fields >> k & 1)
				read[k] = values[k];
		}

		struct view parts[] = {view_of(&out->formulas, HASH_SIZE),
			view_of(read, sizeof(read)),
			view_text(price->by_authority ? "a" : "p"),
			view_text(price->source)};
		out->formulas = hash_parts(parts, 4);
		out->applies = true;
		out->reads_traffic |=
			(price->expression.fields &
				(FIELDS_TRAFFIC | FIELD_BIT(WEEK_HOURS))) != 0;
		*(price->by_authority ? &imposed : &own) += value;
		memcpy(out->currency, price->currency, sizeof(price->currency));
	}

	out->amount =
		(uint64_t)((own < 0 ? 0 : own) + (imposed < 0 ? 0 : imposed));
	return true;
}

void naive_request(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion)
{
	naive->request = *entry;
	naive->occasion = occasion;
}

enum refusal naive_decide(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from)
{
	return naive_permits(naive, entry, occasion, from, entry->end,
		       &naive->verdict)
		       ? REFUSAL_GRANTED
		       : REFUSAL_PORT_RULE;
}
