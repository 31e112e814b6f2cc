/* wallet/policy.c -- the steps that `set-rule` and `set-price` share.
 *
 * The wallet checks an expression with the ledger's own code. So a mistake is
 * marked at once, and nothing is sent.
 */
#include "policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "config/duration.h"
#include "text/written_time.h"
#include "wire/wire.h"
#include "wallet/values.h"

int policy_await(struct wallet *wallet, enum perch_err err,
	const uint64_t *request, struct perch_event *event)
{
	if (err != PERCH_OK)
		wallet_refuse_values(wallet, "--port --pad");

	if (!wallet_wait(wallet, *request, event))
		return EXIT_UNKNOWN;
	if (event->type != PERCH_EVENT_FAILED)
		return EXIT_GRANTED;
	return wallet_print_failure(wallet, event);
}

int policy_ask(struct wallet *wallet, const char *port,
	const struct perch_policy_answer **out)
{
	struct perch_event event;
	uint64_t request;
	int code = policy_await(wallet,
		perch_ask_policy(wallet->client, port, &request), &request,
		&event);
	if (code == EXIT_GRANTED)
		*out = event.policy;
	return code;
}

/* ---- the port's local time ---- */

/* Return when a day like 2027-01-01 begins at the port, or -1: it is no day. */
static int64_t day_begins(const struct perch_policy *policy, const char *day)
{
	struct local_time local = policy_local_time(policy);
	time_ms date;

	if (!written_date_parse(&date, day))
		return -1;

	time_ms noon = date + LOCAL_DAY_MS / 2;
	noon -= ((int)policy_offset_at(policy, noon) - PERCH_OFFSET_UTC) *
		LOCAL_MINUTE_MS;
	return local_day(&local, noon).from;
}

/* Read --from or --until: a day of the port, or any time. `policy`: NULL
 * without an evaluator. */
static int64_t read_time(const struct wallet *wallet,
	const struct perch_policy *policy, const char *option)
{
	const char *name = option + 2, *text = wallet_text(wallet, name);
	struct written_time typed;
	time_ms date;

	if (text == NULL)
		return 0;

	if (written_time_parse(&typed, text)
			? !typed.has_offset
			: strchr(text, 'T') != NULL &&
				  strpbrk(strchr(text, 'T'), "Z+-") == NULL)
		wallet_refuse(wallet, option,
			"this time could be in your time zone or the port's; "
			"add the UTC offset, as in 2027-01-31T06:00+09:00");

	bool looks_like_day =
		strlen(text) == strlen("2027-01-01") && text[4] == '-';
	if (!looks_like_day && !written_date_parse(&date, text))
		return wallet_time(wallet, name);
	if (policy == NULL)
		wallet_refuse(wallet, option,
			"a date without a time needs the port's time zone; "
			"give --evaluator, or a time like "
			"2026-12-31T15:00:00Z");

	int64_t time = day_begins(policy, text);
	if (time < 0)
		wallet_refuse(wallet, option,
			"this date does not exist; write a date like "
			"2027-01-31");
	return time;
}

/* ---- mistakes ---- */

/* Return the number of characters in the first bytes of a text. */
static int columns(const char *text, size_t size)
{
	int count = 0;
	for (size_t i = 0; i < size && text[i] != '\0'; i++)
		count += (text[i] & 0xc0) != 0x80;
	return count;
}

void policy_refuse_at(const struct wallet *wallet, const char *option,
	const char *why, const char *text, struct text_span span)
{
	char *shown = strdup(text);
	int marks = columns(text + span.at, span.size);
	if (shown != NULL)
		text_make_plain(shown);
	fprintf(stderr, "%s: %s: %s\n  %s\n  %*s^", wallet->program, option,
		why, shown != NULL ? shown : "", columns(text, span.at), "");
	while (--marks > 0)
		fputc('~', stderr);
	fputc('\n', stderr);
	free(shown);
	exit(EXIT_USAGE);
}

void policy_refuse_names(const struct wallet *wallet)
{
	wallet_refuse_values(wallet, "--text --text-ja --from --until");
}

const char *policy_expression(const struct wallet *wallet, const char *name)
{
	static char line[POLICY_TEXT_SIZE];
	const char *text = wallet_text(wallet, name);
	size_t used = 0;
	if (text == NULL)
		return NULL;
	for (; *text != '\0' && used + 1 < sizeof(line); text++) {
		if (strchr(" \t\r\n", *text) == NULL)
			line[used++] = *text;
		else if (used == 0 || line[used - 1] != ' ')
			line[used++] = ' ';
	}
	line[used] = '\0';
	return line;
}

uint32_t policy_parse(const struct wallet *wallet, const char *option,
	const char *text, enum expression_use use, bool wholly)
{
	struct expression expression;
	struct expression_error error;
	if ((wholly ? expression_check : expression_parse)(
		    &expression, &error, view_text(text), use))
		return expression.fields;
	const struct fault_words *fault = &fault_kinds[error.fault];
	policy_refuse_at(wallet, option, wallet_localize(wallet, fault->text),
		text, error.span);
}

/* A share of each hour is no share of the day, so each limit needs its own. */
static void warn_of_share(
	const struct wallet *wallet, const struct clause_change *change)
{
	static const unsigned limits[][3] = {
		{FIELD_PER_HOUR, FIELD_PAD_PER_HOUR, FIELD_OWN_PER_HOUR},
		{FIELD_PER_DAY, FIELD_PAD_PER_DAY, FIELD_OWN_PER_DAY}};

	for (size_t i = 0; i < 2 && change->use != EXPRESSION_PRICE; i++) {
		uint32_t counts = 1u << limits[i][0] | 1u << limits[i][1];
		unsigned share = limits[i][2];

		if ((change->fields & counts) != 0 &&
			(change->fields >> share & 1) == 0)
			fprintf(stderr,
				wallet_localize(wallet,
					"One operator can use up this limit "
					"with slots of one second. Unless "
					"another rule sets a limit per "
					"operator, add a condition like `or %s "
					"> 4`.\n"),
				field_kinds[share].name);
	}
}

static void warn(const struct wallet *wallet, const struct perch_policy *policy,
	const struct clause_change *change)
{
	if ((change->fields & (FIELD_SET(CLASS, MASS) | FIELD_BIT(MOVEMENT))) !=
		0)
		fputs(wallet_localize(wallet,
			      "This expression uses movement, class or "
			      "mass, so requests that do not state the "
			      "value can be refused.\n"),
			stderr);

	if (!policy->has_local_time &&
		((change->fields & FIELDS_LOCAL) != 0 || change->from != 0))
		fprintf(stderr,
			wallet_localize(wallet,
				"%s has no local time, so its hours "
				"and days are those of UTC. To change "
				"that: perch-wallet set-local-time "
				"--port %s --zone Asia/Tokyo\n"),
			change->port, change->port);
}

static unsigned valid_values(const struct perch_weather *report)
{
	return perch_now() - report->measured <= WEATHER_MS_MAX ? report->has
								: 0;
}

/* Name the values of the weather that a rule reads, and the port lacks. */
static void warn_of_weather(const struct wallet *wallet,
	const struct perch_policy *policy, const struct clause_change *change)
{
	unsigned has = valid_values(&policy->weather);

	if (policy->weather_by_hand_count > 0)
		has |= valid_values(policy->weather_by_hand);
	for (unsigned i = FIELD_WIND; i < FIELD_WEATHER_AGE; i++) {
		if ((change->fields >> i & 1) == 0 ||
			(has >> (i - FIELD_WIND) & 1) != 0)
			continue;
		fprintf(stderr,
			wallet_localize(wallet,
				"%s has not reported `%s` in the last hour. "
				"Until it does, this rule can refuse "
				"clearances, including those for take-offs "
				"towards this port. The port's controller "
				"reports the values that it measures, and logs "
				"the values that it cannot measure.\n"),
			change->port, field_kinds[i].name);
	}
}

int policy_prepare(struct wallet *wallet, struct clause_change *change,
	const char *option, unsigned needs)
{
	/* The command runs again after a name is corrected. */
	static bool has_warned_of_share, has_warned_of_port;
	const struct perch_policy_answer *answer = NULL;

	change->port = wallet_text(wallet, "port");
	change->pad = wallet_text(wallet, "pad");

	if (change->expression != NULL && change->use != EXPRESSION_HOURS)
		change->fields = policy_parse(
			wallet, option, change->expression, change->use, true);
	if (!has_warned_of_share)
		warn_of_share(wallet, change);
	has_warned_of_share = true;
	wallet_open(wallet, needs);

	int code = EXIT_GRANTED;
	/* A removal without dates must work while the evaluator is down. */
	if (wallet_has_evaluator(wallet) &&
		(change->expression != NULL ||
			wallet_text(wallet, "from") != NULL ||
			wallet_text(wallet, "until") != NULL)) {
		wallet_await_evaluator(wallet);
		code = policy_ask(wallet, change->port, &answer);
	}
	if (code != EXIT_GRANTED)
		return code;

	const struct perch_policy *policy =
		answer != NULL ? &answer->policy : NULL;
	change->from = read_time(wallet, policy, "--from");
	change->until = read_time(wallet, policy, "--until");
	if (wallet_text(wallet, "until") != NULL &&
		(change->until <= change->from || change->until <= perch_now()))
		wallet_refuse(wallet, "--until",
			"the end must be in the future, and after --from; give "
			"a later time");

	if (policy != NULL && policy->has_local_time)
		change->clock = policy_local_time(policy);
	if (policy != NULL && !has_warned_of_port) {
		has_warned_of_port = true;
		warn(wallet, policy, change);
		warn_of_weather(wallet, policy, change);
	}
	return EXIT_GRANTED;
}

const char *policy_help(void)
{
	static char text[4096] =
		"An expression consists of integers, times like 22:00, the "
		"fields below, + - * / %, < <= > >= == !=, `and`, `or`, `not` "
		"and brackets. It has at most 64 numbers, fields and "
		"operators. A comparison has the value 1 if it is true, and 0 "
		"otherwise. Division discards the remainder: to count "
		"15-minute periods, rounded up, write (length + 14) / 15.\n\n";

	size_t used = strlen(text);
	for (size_t i = 0; i < FIELD_COUNT; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"  %-13s %s\n", field_kinds[i].name,
			field_kinds[i].meaning);

	snprintf(text + used, sizeof(text) - used,
		"\n"
		"Each reservation is one movement. A rule must permit every "
		"minute of a window: `minute >= 22:00` also refuses 21:55 to "
		"22:05. This works only if `minute` is compared with a number "
		"or a time. Anywhere else, and in a price, `minute` is the "
		"same as `start`. A request is also refused if the result "
		"depends on a field that is not known, or on a division by "
		"zero. `register-aircraft` sets class and mass. "
		"`report-weather` sets the weather fields, which prices cannot "
		"use.\n\n");
	return text;
}
