/* lab/naive/set_policy.c -- the naive contract (naive.h): the
 * operations that set the rules, prices, local time and weather of a port.
 */
#include <string.h>

#include "gen/table.h"
#include "hours.h"
#include "list.h"
#include "time_line.h"
#include "units.h"
#include "waiting.h"

enum { AHEAD = 5000 }; /* the clock of a controller may be so many ms ahead */

/* Find a port that the signer may change. */
static enum refusal find_port(const struct naive *naive,
	const struct naive_context *context, struct view name, size_t *port)
{
	for (*port = 0; *port < naive->genesis->port_count; ++*port) {
		if (!view_equal(naive->genesis->ports[*port].name, name))
			continue;
		return context->signer->role == ROLE_AUTHORITY ||
				       naive_controls(naive, context, *port)
			       ? REFUSAL_GRANTED
			       : REFUSAL_NOT_CONTROLLER;
	}
	return REFUSAL_UNKNOWN_PAD;
}

/* ---- rules and prices ---- */

static bool is_plain(const char *text)
{
	return strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_-"
			    "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == strlen(text);
}

/* Copy a text into an array of zeros, which has room for it. */
static void copy_text(char *to, struct view text)
{
	if (text.size > 0)
		memcpy(to, text.data, text.size);
}

static bool parses(struct naive_clause *new, struct text_fault *fault)
{
	struct view source = view_text(new->source);
	struct expression_error error;

	if (new->is_hours)
		return hours_parse(
			&new->hours, &new->expression, fault, source, true);
	if (expression_check(&new->expression, &error, source,
		    new->is_price ? EXPRESSION_PRICE : EXPRESSION_RULE))
		return true;

	*fault = (struct text_fault){&fault_kinds[error.fault], error.span};
	return false;
}

static enum refusal set_clause(struct naive *naive,
	const struct naive_context *context, struct view port,
	struct naive_clause *new)
{
	struct naive_window pad;

	enum refusal code = find_port(naive, context, port, &new->port);
	if (code != REFUSAL_GRANTED)
		return code;
	if (new->pad[0] != '\0' &&
		!naive_pad(naive, port, view_text(new->pad), &pad))
		return REFUSAL_UNKNOWN_PAD;
	if (!is_plain(new->name) || !is_plain(new->currency))
		return REFUSAL_MALFORMED;

	new->by_authority = context->signer->role == ROLE_AUTHORITY;
	new->pad_place = new->pad[0] != '\0' ? pad.pad : NAIVE_PADS;
	new->planned = new->from > naive->now ? new->from : 0;

	bool removes = new->source[0] == '\0';
	if (!removes && !new->is_price &&new->text[0] == '\0')
		return REFUSAL_MALFORMED;
	if (new->until != 0 &&
		(new->until <= new->from || new->until <= naive->now))
		return REFUSAL_BAD_WINDOW;
	if (!removes && !parses(new, &naive->verdict.fault))
		return REFUSAL_BAD_RULE;

	code = naive_check_needs(naive, new);
	if (code == REFUSAL_GRANTED)
		code = naive_change_line(naive, new);
	if (code != REFUSAL_GRANTED)
		return code;

	naive->sites[new->port].has_policy = true;
	naive_port_freed(naive, new->port);
	return code;
}

static enum refusal apply_set_port_rule(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_port_rule op;
	if (op_set_port_rule_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_clause new = {
		.from = (time_ms)op.from, .until = (time_ms)op.until};
	copy_text(new.name, op.name);
	copy_text(new.pad, op.pad);
	copy_text(new.source, op.when);
	copy_text(new.text, op.text);
	copy_text(new.text_ja, op.text_ja);
	return set_clause(naive, context, op.port, &new);
}

const struct naive_op naive_op_set_port_rule = {
	.apply = apply_set_port_rule,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};

static enum refusal apply_set_price(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_price op;
	if (op_set_price_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	struct naive_clause new = {
		.is_price = true,
		.from = (time_ms)op.from,
		.until = (time_ms)op.until,
	};
	copy_text(new.name, op.name);
	copy_text(new.pad, op.pad);
	copy_text(new.source, op.formula);
	copy_text(new.currency, op.currency);
	return set_clause(naive, context, op.port, &new);
}

const struct naive_op naive_op_set_price = {
	.apply = apply_set_price,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};

static enum refusal apply_set_hours(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_hours op;

	if (op_set_hours_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;

	struct naive_clause new = {
		.is_hours = true,
		.from = (time_ms)op.from,
		.until = (time_ms)op.until,
	};
	copy_text(new.name, op.name);
	copy_text(new.pad, op.pad);
	copy_text(new.source, op.hours);
	copy_text(new.text, op.text);
	copy_text(new.text_ja, op.text_ja);
	return set_clause(naive, context, op.port, &new);
}

const struct naive_op naive_op_set_hours = {
	.apply = apply_set_hours,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};

/* ---- holidays, local time and weather ---- */

static enum refusal apply_set_holidays(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_holidays op;
	size_t port;

	if (op_set_holidays_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_port(naive, context, op.port, &port);
	if (code != REFUSAL_GRANTED)
		return code;
	if (!naive_change_holidays(
		    naive, port, context->signer->role == ROLE_AUTHORITY, &op))
		return REFUSAL_HOLIDAY_DATE;

	naive->sites[port].has_policy = true;
	naive_port_freed(naive, port);
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_holidays = {
	.apply = apply_set_holidays,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};

static enum refusal apply_set_local_time(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_local_time op;
	size_t port;

	if (op_set_local_time_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_port(naive, context, op.port, &port);
	if (code != REFUSAL_GRANTED)
		return code;

	bool is_own = context->signer->role != ROLE_AUTHORITY;
	if (is_own && naive_authority_reads(naive, port, 0))
		return REFUSAL_AUTHORITY_RULE;

	for (size_t i = 0; i < op.changes_count; i++) {
		if (op.changes[i].at % MINUTE != 0 ||
			(i > 0 && op.changes[i].at < op.changes[i - 1].at +
							     24 * 60 * MINUTE))
			return REFUSAL_MALFORMED;
	}

	struct naive_site *site = &naive->sites[port];
	site->has_policy = site->has_local_time = true;
	site->own_time = is_own;
	site->offset = op.offset;
	naive_port_freed(naive, port);

	site->change_count = op.changes_count;
	memcpy(site->changes, op.changes,
		op.changes_count * sizeof(op.changes[0]));
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_local_time = {
	.apply = apply_set_local_time,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};

/* Both reports of the weather have the same fields. */
static enum refusal report_weather(
	struct naive *naive, const struct naive_context *context, bool by_hand)
{
	struct op_report_weather op;
	size_t port;
	if (op_report_weather_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_port(naive, context, op.port, &port);
	if (code != REFUSAL_GRANTED)
		return code;
	time_ms age = naive->now - (time_ms)op.measured;
	if (age < -AHEAD || age > HOUR)
		return REFUSAL_MEASURED;

	struct naive_site *site = &naive->sites[port];
	struct weather *last = by_hand ? &site->by_hand : &site->weather;
	site->has_policy = true;
	if (op.measured < last->measured &&
		(time_ms)last->measured <= naive->now + AHEAD)
		return REFUSAL_GRANTED;

	/* A failed sensor takes a person's earlier value with it, and brings it
	 * back. */
	if (by_hand) {
		site->suspended = 0;
	} else {
		uint64_t lost = site->by_hand.has & last->has & ~op.has;

		site->by_hand.has |= site->suspended & op.has;
		site->suspended &= ~op.has;
		if (site->by_hand.measured <= op.measured) {
			site->by_hand.has &= ~lost;
			site->suspended |= lost;
		}
	}
	*last = (struct weather){
		op.measured, op.has, op.wind, op.gust, op.rain, op.visibility};
	return REFUSAL_GRANTED;
}

static enum refusal apply_report_weather(
	struct naive *naive, const struct naive_context *context)
{
	return report_weather(naive, context, false);
}

const struct naive_op naive_op_report_weather = {
	.apply = apply_report_weather,
	.roles = BY_CONTROLLER,
	.devices = FROM_CONTROL,
};

static enum refusal apply_report_weather_by_hand(
	struct naive *naive, const struct naive_context *context)
{
	return report_weather(naive, context, true);
}

const struct naive_op naive_op_report_weather_by_hand = {
	.apply = apply_report_weather_by_hand,
	.roles = BY_CONTROLLER,
	.devices = FROM_MANAGE | FROM_CONTROL,
	.when_suspended = true,
	.since = 3,
};

static enum refusal apply_set_notice(
	struct naive *naive, const struct naive_context *context)
{
	struct op_set_notice op;
	size_t port;

	if (op_set_notice_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	enum refusal code = find_port(naive, context, op.port, &port);
	if (code != REFUSAL_GRANTED)
		return code;
	if (op.notice > UINT64_C(30) * 24 * HOUR)
		return REFUSAL_MALFORMED;

	naive->sites[port].has_policy = true;
	naive->sites[port].notice = op.notice;
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_notice = {
	.apply = apply_set_notice,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
};
