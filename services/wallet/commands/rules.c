/* wallet/commands/rules.c -- `rules`: list a port's hours, rules and prices,
 * and its coming week. */
#include "wallet/policy.h"
#include "wallet/quote.h"

#include <stdio.h>

#include "contract/policy/hours.h"
#include "monitor/describe.h"
#include "service/output.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port, in place of PORT"},
	{0},
};

static void print_hours(const struct wallet *wallet, const char *text)
{
	struct hours_parts parts = hours_split(view_text(text));

	output_line("  %s %.*s", wallet_localize(wallet, NC_("clause", "open")),
		(int)parts.open.size, text);
	if (parts.when.size > 0)
		output_line("  %s %s",
			wallet_localize(wallet, "for requests with"),
			(const char *)parts.when.data);
}

static void print_clause(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_clause *clause,
	enum expression_use use)
{
	char when[64];

	if (use != EXPRESSION_PRICE)
		output_line("%s %s: %s",
			use == EXPRESSION_HOURS
				? wallet_localize(wallet, "opening hours")
				: wallet_localize(wallet, "rule"),
			clause->name,
			wallet->japanese && clause->text_ja[0] != '\0'
				? clause->text_ja
				: clause->text);

	if (use == EXPRESSION_HOURS) {
		print_hours(wallet, clause->expression);
	} else if (use == EXPRESSION_RULE) {
		output_line("  %s %s", wallet_localize(wallet, "refuses when"),
			clause->expression);
	} else {
		output_line("%s %s: %s%s%s", wallet_localize(wallet, "price"),
			clause->name, clause->expression,
			clause->currency[0] != '\0' ? "  " : "",
			clause->currency);
	}

	if (clause->pad[0] != '\0')
		printf(wallet_localize(wallet, "  on pad %s\n"), clause->pad);
	if (clause->from != 0)
		printf(wallet_localize(wallet, "  from %s\n"),
			policy_format_time(when, policy, clause->from));
	if (clause->until != 0)
		printf(wallet_localize(wallet, "  until %s\n"),
			policy_format_time(when, policy, clause->until));
	if (clause->by_authority)
		puts(wallet_localize(wallet, "  set by the authority"));
}

/* `heading` is a format for the time of the report. */
static void print_weather(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_weather *weather,
	const char *heading)
{
	static const char *const units[] = {"m/s", "m/s", "mm/h", "m"};
	unsigned values[] = {weather->wind, weather->gust, weather->rain,
		weather->visibility};
	char when[64];
	if (weather->measured == 0)
		return;
	printf(wallet_localize(wallet, heading),
		policy_format_time(when, policy, weather->measured));
	for (unsigned i = 0; i < 4; i++) {
		if ((weather->has >> i & 1) != 0)
			printf("  %s %u %s\n", field_kinds[FIELD_WIND + i].name,
				values[i], units[i]);
	}
}

static void print_policy(
	const struct wallet *wallet, const struct perch_policy *policy)
{
	char when[64];
	printf(wallet_localize(wallet, "local time at %s: %s%s\n"),
		policy->port, policy_format_time(when, policy, perch_now()),
		policy->has_local_time
			? ""
			: wallet_localize(wallet, " (not set, so UTC)"));

	for (size_t i = 0; i < policy->changes_count; i++) {
		int64_t at = policy->changes[i].at;
		/* The next year's changes, and the last one that is known. */
		if (i + 1 == policy->changes_count ||
			(at > perch_now() &&
				at < perch_now() + 366 * LOCAL_DAY_MS))
			printf(wallet_localize(
				       wallet, "  the clock changes to %s%s\n"),
				policy_format_time(when, policy, at),
				i + 1 < policy->changes_count
					? ""
					: wallet_localize(wallet,
						  " (the last known change)"));
	}

	if (policy->hours_count + policy->rules_count + policy->prices_count ==
		0)
		puts(wallet_localize(wallet, "no rules and no prices"));
	for (size_t i = 0; i < policy->hours_count; i++)
		print_clause(
			wallet, policy, &policy->hours[i], EXPRESSION_HOURS);
	for (size_t i = 0; i < policy->rules_count; i++)
		print_clause(
			wallet, policy, &policy->rules[i], EXPRESSION_RULE);
	for (size_t i = 0; i < policy->prices_count; i++)
		print_clause(
			wallet, policy, &policy->prices[i], EXPRESSION_PRICE);
	if (policy->prices_count > 0 || policy->notice > 0) {
		puts(wallet_localize(wallet,
			"terms: a no-show pays the full price; an "
			"overstay is charged like an extension"));
		quote_print_notice(wallet, stdout, policy->notice);
	}
	print_weather(wallet, policy, &policy->weather, N_("weather of %s\n"));
	if (policy->weather_by_hand_count > 0)
		print_weather(wallet, policy, policy->weather_by_hand,
			N_("weather of %s, reported by hand\n"));
}

static void print_json(
	const struct perch_policy_answer *answer, const struct perch_week *week)
{
	const struct perch_policy *policy = &answer->policy;
	struct json json = wallet_json();
	json_text(&json, "port", policy->port);
	wallet_json_as_of(&json, &answer->as_of);
	describe_policy(&json, policy);
	describe_week(&json, week);
	wallet_json_print(&json);
}

static int print_all(struct wallet *wallet, const char *port)
{
	static struct perch_week week; /* the next request ends an answer */
	const struct perch_policy_answer *answer;
	struct perch_event event;
	uint64_t request;

	int code = policy_await(wallet,
		perch_ask_week(wallet->client, port, &request), &request,
		&event);
	if (code != EXIT_GRANTED)
		return code;
	week = *event.week;

	code = policy_ask(wallet, port, &answer);
	if (code != EXIT_GRANTED)
		return code;

	if (wallet->json) {
		print_json(answer, &week);
	} else {
		print_policy(wallet, &answer->policy);
		policy_print_week(wallet, &answer->policy, &week);
	}
	return EXIT_GRANTED;
}

static int run_command(struct wallet *wallet)
{
	const char *port = wallet->options.arg_count == 1
				   ? wallet->options.args[0]
				   : wallet_text(wallet, "port");

	if (port == NULL)
		wallet_refuse(wallet, "PORT",
			"give a port; `perch-wallet inquire` lists them");

	wallet_open(wallet, NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	return wallet_close(wallet, print_all(wallet, port));
}

const struct command command_rules = {
	.name = "rules",
	.group = GROUP_ASK,
	.summary = "list a port's hours, rules and prices",
	.doc = "List the opening hours, rules and prices of a port, with its "
	       "local time, its holidays and its latest weather report. Then "
	       "print when the port is open during the next seven days. "
	       "`perch-wallet set-rule --help` explains the expressions.",
	.words = "[PORT]",
	.settings = own,
	.examples = "  perch-wallet rules haneda",
	.run = run_command,
};
