/* monitor/describe_policy.c -- a port's own rules and prices as JSON. The
 * wallet, the observer and perch-web print the same fields.
 */
#include "monitor/describe.h"

#include <perch/policy.h>
#include <stdio.h>

#include "contract/policy/hours.h"
#include "service/op_text.h"

static void put_namesakes(
	struct json *json, const struct perch_outcome *outcome)
{
	static const char *const effects[] = {"replaced", "stays", "beside"};

	json_number(json, "namesakes_total", outcome->namesakes_total);
	json_array(json, "namesakes");
	for (size_t i = 0; i < outcome->namesakes_count; i++) {
		const struct perch_namesake *old = &outcome->namesakes[i];

		json_object(json, NULL);
		json_text(json, "effect", effects[old->effect]);
		json_text(json, "expression", old->expression);
		json_text(json, "currency", old->currency);
		json_text(json, "pad", old->pad);
		json_number(json, "from", old->from);
		json_number(json, "until", old->until);
		json_end(json);
	}
	json_end(json);
}

void describe_quote(
	struct json *json, const char *name, const struct perch_outcome *quote)
{
	json_object(json, name);
	json_text(json, "port", quote->port);
	json_text(json, "pad", quote->pad);
	json_number(json, "price", (int64_t)quote->price);
	json_text(json, "currency", quote->currency);

	json_number(json, "least", (int64_t)quote->least);
	json_number(json, "hourly", (int64_t)quote->hourly);
	json_number(json, "notice", quote->notice);
	json_number(json, "overstay", quote->overstay);
	json_number(json, "forfeit", (int64_t)quote->forfeit);

	json_number(json, "alternate_price", (int64_t)quote->alternate_price);
	json_number(json, "alternate_hourly", (int64_t)quote->alternate_hourly);
	json_text(json, "alternate_currency", quote->alternate_currency);
	json_end(json);
}

void describe_terms(
	struct json *json, const struct perch_reservation *reservation)
{
	const struct perch_terms *terms = reservation->terms;

	if (reservation->terms_count == 0 || terms->rate_count == 0)
		return;
	json_object(json, "terms");
	json_number(json, "price", (int64_t)(terms->due + terms->added));
	json_text(json, "currency", terms->rate[0].currency);
	json_number(json, "hourly", (int64_t)terms->rate[0].hourly);
	json_number(json, "notice", terms->rate[0].notice);
	json_end(json);
}

void describe_policy_outcome(
	struct json *json, const struct perch_outcome *outcome)
{
	const struct perch_former *former = &outcome->former;
	char text[OP_TEXT_SIZE];

	if (outcome->has_namesakes)
		put_namesakes(json, outcome);
	if (outcome->has_former)
		json_text(json, outcome->code == 0 ? "replaced" : "setting",
			op_text(text, former->kind,
				view_of(former->body.data, former->body.size)));

	if (outcome->has_quote)
		describe_quote(json, "quote", outcome);
	if (outcome->has_price) {
		json_number(json, "price", (int64_t)outcome->price);
		json_text(json, "currency", outcome->currency);
	}

	if (outcome->has_fault) {
		json_text(json, "fault", outcome->fault);
		json_number(json, "at", outcome->at);
		json_number(json, "size", outcome->size);
	}

	if (!outcome->has_rule)
		return;
	json_object(json, "rule");
	json_text(json, "port", outcome->port);
	json_text(json, "name", outcome->rule);
	json_bool(json, "is_price", outcome->is_price);
	json_text(json, "text", outcome->text);
	json_text(json, "text_ja", outcome->text_ja);
	if (outcome->unknown[0] != '\0')
		json_text(json, "unknown", outcome->unknown);
	json_end(json);
}

static void put_expression(
	struct json *json, enum expression_use use, const char *text)
{
	if (use != EXPRESSION_HOURS) {
		json_text(json, use == EXPRESSION_RULE ? "when" : "formula",
			text);
		return;
	}

	struct hours_parts parts = hours_split(view_text(text));
	json_view(json, "open", parts.open);
	json_view(json, "when", parts.when);
}

static void put_clauses(struct json *json, enum expression_use use,
	const struct perch_clause *all, size_t count)
{
	static const char *const names[] = {"rules", "prices", "hours"};

	json_array(json, names[use]);
	for (const struct perch_clause *at = all; at < all + count; at++) {
		json_object(json, NULL);
		json_text(json, "name", at->name);
		put_expression(json, use, at->expression);
		if (use != EXPRESSION_PRICE) {
			json_text(json, "text", at->text);
			json_text(json, "text_ja", at->text_ja);
		} else {
			json_text(json, "currency", at->currency);
		}

		json_text(json, "pad", at->pad);
		json_number(json, "from", at->from);
		json_number(json, "until", at->until);
		json_bool(json, "by_authority", at->by_authority);
		json_end(json);
	}
	json_end(json);
}

static void put_weather(struct json *json, const char *name,
	const struct perch_weather *weather)
{
	unsigned values[] = {weather->wind, weather->gust, weather->rain,
		weather->visibility};
	if (weather->measured == 0)
		return;
	json_object(json, name);
	json_number(json, "measured", weather->measured);
	for (unsigned i = 0; i < 4; i++) {
		if ((weather->has >> i & 1) != 0)
			json_number(json, field_kinds[FIELD_WIND + i].name,
				values[i]);
	}
	json_end(json);
}

static void put_dates(struct json *json, const char *name,
	const unsigned *dates, size_t count)
{
	json_array(json, name);
	for (size_t i = 0; i < count; i++) {
		char date[16];

		snprintf(date, sizeof(date), "%u-%02u-%02u", dates[i] / 10000,
			dates[i] / 100 % 100, dates[i] % 100);
		json_text(json, NULL, date);
	}
	json_end(json);
}

void describe_policy(struct json *json, const struct perch_policy *policy)
{
	json_bool(json, "has_local_time", policy->has_local_time);
	json_number(json, "offset", (int)policy->offset - PERCH_OFFSET_UTC);
	json_array(json, "changes");
	for (size_t i = 0; i < policy->changes_count; i++) {
		json_object(json, NULL);
		json_number(json, "at", policy->changes[i].at);
		json_number(json, "offset",
			(int)policy->changes[i].offset - PERCH_OFFSET_UTC);
		json_end(json);
	}
	json_end(json);

	put_clauses(json, EXPRESSION_HOURS, policy->hours, policy->hours_count);
	put_clauses(json, EXPRESSION_RULE, policy->rules, policy->rules_count);
	put_clauses(
		json, EXPRESSION_PRICE, policy->prices, policy->prices_count);
	put_dates(json, "holidays", policy->holidays, policy->holidays_count);
	put_dates(json, "authority_holidays", policy->authority_holidays,
		policy->authority_holidays_count);
	json_number(json, "notice", policy->notice);
	put_weather(json, "weather", &policy->weather);
	if (policy->weather_by_hand_count > 0)
		put_weather(json, "weather_by_hand", policy->weather_by_hand);
}

static void put_pad_week(struct json *json, const struct perch_pad_week *pad)
{
	json_object(json, NULL);
	json_text(json, "pad", pad->pad);
	json_number(json, "until", pad->until);

	json_array(json, "open");
	for (size_t i = 0; i < pad->times_count; i++) {
		json_object(json, NULL);
		json_number(json, "from", pad->times[i].from);
		json_number(json, "until", pad->times[i].until);
		json_end(json);
	}
	json_end(json);
	json_end(json);
}

void describe_week(struct json *json, const struct perch_week *week)
{
	json_object(json, "week");
	json_array(json, "days");
	for (size_t i = 0; i < week->days_count; i++)
		json_number(json, NULL, week->days[i]);
	json_end(json);

	json_array(json, "pads");
	for (size_t i = 0; i < week->pads_count; i++)
		put_pad_week(json, &week->pads[i]);
	json_end(json);

	json_number(json, "lacking_year", week->lacking_year);
	json_end(json);
}
