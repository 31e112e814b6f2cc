/* tests/model/random_policy.c -- tables of rules and prices, and local times
 * that change soon.
 *
 * In the tables, a capital letter stands for a number: see `number_for`.
 */
#include "random_policy.h"

#include <stdio.h>

#include "base/check.h"
#include "contract/policy/policy.h"
#include "gen/table.h"

enum { MINUTE = 60 * 1000, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

#define PICK(source, list)                                                     \
	(list)[draw(source, sizeof(list) / sizeof((list)[0]))]

static const char *const rules[] = {
	"minute >= T and minute < T + 5",
	"minute >= T and minute <= U",
	"tier < 1 and minute > T and U > minute",
	"minute == T",
	"minute >= 23:50 or minute < 00:10",
	"minute % 15 == N",
	"start >= T and start < U",
	"minute + length == T or minute == U",
	"weekday == W and minute < 00:20",
	"weekday != W and day != D and length > N",
	"day == D and month == M and minute > 23:40",
	"month != M and tier == 0",
	"per_hour > 3 + N",
	"per_hour == 1 + N",
	"pad_per_hour > 2 + N",
	"per_day % 8 == N",
	"per_day > 9 * N + 6",
	"pad_per_day % 8 == N",
	"per_hour > 1 + N and minute < T",
	"per_hour > 2 and lead < N",
	"own_per_hour > 1 + N",
	"own_per_day % 8 == N",
	"gap < 2",
	"gap == N",
	"class >= 3 and gap < N + 1 and length > 6",
	"week_hours % 8 == N and length > 3",
	"week_hours > 1 + N and length > 6",
	"length > 8",
	"length == 1 + N",
	"lead == N or lead > 80",
	"lead == N or minute == T",
	"tier == 1",
	"movement == arrival and length == 1 + N",
	"length < 2 and (mass > 4000 or class == N)",
	"12 / (length - 1 - N) > 6",
	"wind > 8 or gust > 12",
	"rain > 10 or visibility < 2",
	"movement == departure and wind >= 200",
	"weather_age % 8 == N",
	"wind > N and minute % 2 == 0",
	"gust > N and minute >= T and minute < U",
	"not daylight and tier < 1",
	"daylight and minute > T and length > N",
	"holiday and length > 2 + N",
	"not holiday and minute == T or daylight == holiday and tier == 1",
	"wind + per_hour + lead + length + gap == 10 + N",
};

static const char *const prices[] = {
	"300 + 20 * length + 500 * (weekday >= sat)",
	"minute + 10000 * weekday + 100000 * day + 10000000 * month",
	"per_hour + 1000 * pad_per_hour",
	"per_day + 1000 * pad_per_day",
	"per_hour + 100 * per_day + 100000 * week_hours",
	"own_per_hour + 1000 * own_per_day",
	"gap + 10000 * lead",
	"100 * holiday + 10 * daylight + length",
	"week_hours * 7 + tier",
	"50 * N - 40 * length",
	"100 * length",
	"10 * N + length * length + 900 * (length > N)",
	"length * (7 + lead % 5)",
	"7 * (length == 1 and mass * class * movement > 9000)",
	"100000000000 + (length == 1 + N)",
	"-100000000000 - (length == 1 + N)",
	"600 / (length - 1 - N)",
};

/* X and Y are times of day, and Z is a weekday. Most hours are mostly open, or
 * the port would grant nothing. */
static const char *const hours[] = {
	"Y-X",
	"24/7; X-Y off",
	"24/7; Z 00:00-X,Y-24:00",
	"24/7; PH X-Y off",
	"Mo-Su Y-X; PH 00:00-24:00",
	"Mo-Su 00:30-24:00, PH 23:00-00:20",
	"24/7; PH off if length > 4 + N",
	"sunrise-sunset if tier < 1 and length > N",
	"sunset-sunrise if length == 1 + N",
	"(sunrise-11:50)-(sunset+00:10)",
	"X-Y if class == N and length < 3",
	"off if daylight and length == 1 + N",
	"Z X-Y if lead == N or per_hour > 4 + N",
	"X-Y if wind > N",
	"Mo-Fr 25:00-26:00",
	"24/7 if tier > 9",
};

/* These are wrong as rules, and most of them as prices. */
static const char *const wrong[] = {"tier <", "tier 1", "speed > 3",
	"minute > 25:61", "(tier > 1", "length", "1 < tier < 3", "wind * 2",
	"tier > 9", "length > 0", "length / 0", "not 5"};

static uint64_t draw(const struct op_source *source, uint64_t bound)
{
	return source->draw(source->context, bound);
}

/* ---- expressions ---- */

/* Return the number for a letter of the tables, or -1 for other characters. */
static int64_t number_for(const struct op_source *source, char letter,
	const struct local_date *soon)
{
	switch (letter) {
	case 'N':
		return (int64_t)draw(source, 8);
	case 'T':
		return soon->minute;
	case 'U':
		return soon->minute + 1 + (int64_t)draw(source, 8);
	case 'W':
		return soon->weekday;
	case 'D':
		return soon->day;
	case 'M':
		return soon->month;
	default:
		return -1;
	}
}

/* Write the text for a letter of the table of hours. Return its size, or 0. */
static size_t word_for(char out[8], char letter, const struct local_date *soon)
{
	int minute = (int)(soon->minute + (letter == 'Y' ? 7 : 0)) % (24 * 60);

	if (letter == 'Z')
		return (size_t)snprintf(out, 8, "%.2s",
			&"MoTuWeThFrSaSu"[2 * soon->weekday - 2]);
	if (letter != 'X' && letter != 'Y')
		return 0;
	return (size_t)snprintf(out, 8, "%02d:%02d", minute / 60, minute % 60);
}

static struct view fill_in(const struct op_source *source, size_t port,
	const char *form, char out[RANDOM_RULE_BYTES])
{
	struct local_date soon = state_local_date(source->state, port,
		source->now + (time_ms)draw(source, 40) * MINUTE);
	size_t size = 0;
	if (draw(source, 15) == 0)
		form = PICK(source, wrong);
	for (; *form != '\0'; form++) {
		int64_t number = number_for(source, *form, &soon);
		CHECK(size + 8 < RANDOM_RULE_BYTES);
		size_t word = word_for(out + size, *form, &soon);
		if (word > 0)
			size += word;
		else if (number < 0 || (*form == 'M' && form[1] == 'o'))
			out[size++] = *form;
		else
			size += (size_t)snprintf(
				out + size, 8, "%d", (int16_t)number);
	}
	return view_of(out, size);
}

struct view random_rule(const struct op_source *source, size_t port,
	char out[RANDOM_RULE_BYTES])
{
	return fill_in(source, port,
		draw(source, 3) ? PICK(source, rules) : PICK(source, hours),
		out);
}

/* ---- operations ---- */

/* Return a time in the next 40 minutes, or just before now. Half of these are
 * whole minutes, as the starts of many windows are. */
static uint64_t some_time(const struct op_source *source)
{
	uint64_t at =
		(uint64_t)source->now - MINUTE + draw(source, 40 * MINUTE);
	return draw(source, 2) ? at / MINUTE * MINUTE : at;
}

/* Choose the fields that rules and prices share. The expression stays empty if
 * the clause is to be removed. */
static struct clause some_clause(const struct op_source *source, size_t port,
	enum expression_use use, char text[RANDOM_RULE_BYTES])
{
	static const char *const names[] = {"a", "ab", "B", "b", "night", "0",
		"z_z", "a-", "noise", "limit", "c"};
	struct policy_record policy;
	struct record_port record;
	struct clause clause = {.name = view_text(PICK(source, names))};

	state_policy_at(source->state, port, &policy);
	state_port_at(source->state, port, &record);
	const struct clause *old = (const struct clause *[]){
		policy.rules, policy.prices, policy.hours}[use];
	size_t count = (size_t[]){policy.rules_count, policy.prices_count,
		policy.hours_count}[use];

	/* Ports collect as many clauses as they can in one hour of eight. */
	bool collects = source->now / HOUR % 8 == 0;
	bool removes = !collects && draw(source, 6) <= count;

	if (count > 0 && !collects && draw(source, removes ? 10 : 2) != 0) {
		old += draw(source, count);
		clause.name = old->name;
		if (draw(source, 2) == 0)
			clause.pad = old->pad;
	}
	if (draw(source, 50) == 0)
		clause.name = view_text("a b");

	if (draw(source, 4) == 0)
		clause.pad = record.pads[draw(source, record.pads_count)].name;
	if (draw(source, 50) == 0)
		clause.pad = view_text("none");

	if (draw(source, 4) == 0)
		clause.from = some_time(source);
	if (draw(source, 4) == 0)
		clause.until = some_time(source);

	if (!removes)
		clause.expression = fill_in(source, port,
			use == EXPRESSION_PRICE   ? PICK(source, prices)
			: use == EXPRESSION_HOURS ? PICK(source, hours)
						  : PICK(source, rules),
			text);
	if (!removes && count > 0 && draw(source, 6) == 0)
		clause.expression = old->expression;
	return clause;
}

/* The operation that sets hours has the same fields. */
static size_t write_rule(const struct op_source *source, size_t port,
	enum expression_use use, struct view name, uint8_t *out)
{
	static const char *const texts[] = {"Not now.", "Too many.", "No."};
	char text[RANDOM_RULE_BYTES];
	struct clause clause = some_clause(source, port, use, text);
	struct op_set_port_rule op = {
		.port = name,
		.name = clause.name,
		.pad = clause.pad,
		.when = clause.expression,
		.text = view_text(draw(source, 40) ? PICK(source, texts) : ""),
		.text_ja = view_text(draw(source, 2)
					     ? "\u7981\u6b62\u3067\u3059\u3002"
					     : ""),
		.from = clause.from,
		.until = clause.until,
	};
	return op_set_port_rule_encode(out, OP_BODY_BYTES_MAX, &op);
}

static size_t write_price(const struct op_source *source, size_t port,
	struct view name, uint8_t *out)
{
	static const char *const others[] = {"EUR-cent", "", "$"};
	char text[RANDOM_RULE_BYTES];
	struct clause clause =
		some_clause(source, port, EXPRESSION_PRICE, text);
	struct op_set_price op = {
		.port = name,
		.name = clause.name,
		.pad = clause.pad,
		.formula = clause.expression,
		.currency = view_text(
			draw(source, 10) ? "JPY" : PICK(source, others)),
		.from = clause.from,
		.until = clause.until,
	};
	return op_set_price_encode(out, OP_BODY_BYTES_MAX, &op);
}

/* Return an offset: a usual one, any one, or one with which midnight is near
 * the moment `at`. */
static uint64_t some_offset(const struct op_source *source, uint64_t at)
{
	static const uint64_t usual[] = {720, 780, 1260, 1065, 0, 1560};
	if (draw(source, 2) == 0)
		return (3 * 720 + 1440 - at % DAY / MINUTE + 10 -
			       draw(source, 50)) %
		       1440;
	return draw(source, 2) ? PICK(source, usual) : draw(source, 1561);
}

static size_t write_local_time(
	const struct op_source *source, struct view name, uint8_t *out)
{
	static const uint64_t steps[] = {60, 60, 30, 7};
	uint64_t at = ((uint64_t)source->now / MINUTE - 20) * MINUTE;
	struct op_set_local_time op = {
		.port = name,
		.offset = some_offset(source, (uint64_t)source->now),
		.changes_count = draw(source, 20) ? draw(source, 4) : 16,
	};
	uint64_t offset = op.offset;

	for (size_t i = 0; i < op.changes_count; i++) {
		uint64_t step = PICK(source, steps);
		at += draw(source, 60) * MINUTE;
		at += draw(source, 60) == 0;
		if (i > 0 && draw(source, 20) != 0)
			at += 24 * 60 * MINUTE;

		if (draw(source, 4) == 0)
			offset = some_offset(source, at);
		else if (offset < step ||
			 (offset + step <= 1560 && draw(source, 2)))
			offset += step;
		else
			offset -= step;
		op.changes[i] = (struct offset_change){at, offset};
	}

	return op_set_local_time_encode(out, OP_BODY_BYTES_MAX, &op);
}

static size_t write_holidays(const struct op_source *source, size_t port,
	struct view name, uint8_t *out)
{
	static const int64_t days[] = {
		0, 0, 0, 1, -1, 2, 365, -365, -800, 1200};
	struct op_set_holidays op = {
		.port = name,
		.added_count = draw(source, 30) ? draw(source, 3) : 64,
		.removed_count = draw(source, 2),
	};

	for (size_t i = 0; i < op.added_count + op.removed_count; i++) {
		int64_t ahead =
			i < 3 ? PICK(source, days) : (int64_t)draw(source, 700);
		struct local_date date = state_local_date(
			source->state, port, source->now + ahead * DAY);

		*(i < op.removed_count ? op.removed
				       : &op.added[i - op.removed_count]) =
			(uint64_t)(date.year * 10000 + date.month * 100 +
				   (draw(source, 90) ? date.day : 31));
	}
	return op_set_holidays_encode(out, OP_BODY_BYTES_MAX, &op);
}

/* Choose any place, or one near the equator where the sun soon rises or sets.
 */
static size_t write_location(
	const struct op_source *source, struct view name, uint8_t *out)
{
	uint64_t minute =
		(uint64_t)source->now % DAY / MINUTE + draw(source, 40);
	struct op_set_location op = {name, 900000000,
		(3 * 1440 + 360 + 720 * draw(source, 2) - minute) % 1440 *
			2500000};

	if (draw(source, 4) == 0) {
		op.latitude = draw(source, 1800000001);
		op.longitude = draw(source, 3600000001);
	}
	return op_set_location_encode(out, OP_BODY_BYTES_MAX, &op);
}

/* Both reports of the weather have the same fields. */
static size_t write_weather(
	const struct op_source *source, struct view name, uint8_t *out)
{
	static const time_ms ages[] = {0, 0, 999, 1000, MINUTE, 9 * MINUTE,
		58 * MINUTE, HOUR, HOUR + 1, -1, -5000, -5001};
	struct op_report_weather op = {
		.port = name,
		.measured = (uint64_t)(source->now - PICK(source, ages)),
		.has = draw(source, 4) ? 15 : draw(source, 16),
	};
	op.wind = draw(source, 10) ? draw(source, 11) : 300;
	op.gust = draw(source, 15);
	op.rain = draw(source, 13);
	op.visibility = draw(source, 10);
	return op_report_weather_encode(out, OP_BODY_BYTES_MAX, &op);
}

size_t random_policy_op(const struct op_source *source, uint64_t kind,
	size_t port, uint8_t out[OP_BODY_BYTES_MAX])
{
	struct record_port record;
	if ((kind < OP_SET_PORT_RULE || kind > OP_REPORT_WEATHER) &&
		kind != OP_SET_HOURS && kind != OP_SET_HOLIDAYS &&
		kind != OP_SET_LOCATION && kind != OP_REPORT_WEATHER_BY_HAND)
		return 0;
	state_port_at(source->state, port, &record);
	struct view name = draw(source, 50) ? record.name : view_text("none");
	if (kind == OP_SET_PORT_RULE)
		return write_rule(source, port, EXPRESSION_RULE, name, out);
	if (kind == OP_SET_HOURS)
		return write_rule(source, port, EXPRESSION_HOURS, name, out);
	if (kind == OP_SET_HOLIDAYS)
		return write_holidays(source, port, name, out);
	if (kind == OP_SET_LOCATION)
		return write_location(source, name, out);
	if (kind == OP_SET_PRICE)
		return write_price(source, port, name, out);
	if (kind == OP_SET_LOCAL_TIME)
		return write_local_time(source, name, out);
	return write_weather(source, name, out);
}
