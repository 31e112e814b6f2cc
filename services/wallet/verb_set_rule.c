/* wallet/verb_set_rule.c -- `set-rule`: give a port a rule of its own, try one,
 * or remove one.
 */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "service/output.h"

enum { TEXT_SIZE = sizeof(((struct perch_clause *)0)->text) };
enum { TEXT_JA_SIZE = sizeof(((struct perch_clause *)0)->text_ja) };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"name", "NAME",
		"name of the rule; for its time, it replaces the one of this "
		"name and pad (default "
		"with --open: hours, and a mark of --when if that is given)"},
	{"when", "CONDITION", "refuse a request if this is true; see below"},
	{"open", "HOURS",
		"refuse outside these hours, like 'mon-fri 06:00-22:00, sat "
		"09:00-12:00 13:00-17:00' or 'daily 22:00-05:00'; days that "
		"are not named are closed. With --when, the hours apply only "
		"to requests for which that is true"},
	{"text", "TEXT", "the words that an operator reads, up to 110 bytes"},
	{"text-ja", "TEXT", "the same in Japanese, up to 50 characters"},
	{"pad", "NAME", "apply the rule to this pad only"},
	{"from", "DAY",
		"apply it from this day on, like 2027-01-01, or from a time "
		"(default: at once)"},
	{"until", "DAY", "apply it only before this day or time"},
	{"dry-run", NULL,
		"send nothing; list the port's reservations that the rule "
		"would have refused"},
	{"remove", NULL,
		"remove the rule of this name and pad, planned ones too; with "
		"--from or --until, only for that time"},
	{0},
};

/* Return the condition that --when and --open give together, or NULL. */
static const char *read_condition(const struct wallet *wallet)
{
	static char both[2 * HOURS_TEXT_SIZE];
	const char *when = policy_expression(wallet, "when");
	const char *hours = wallet_text(wallet, "open");
	char closed[HOURS_TEXT_SIZE];
	struct text_span error;

	if (hours == NULL)
		return when;

	if (!hours_closed(closed, &error, hours))
		policy_refuse_at(wallet, "--open",
			wallet_localize(wallet,
				"write days like mon-fri, sat,sun or daily, "
				"then times like 06:00-22:00",
				"mon-fri、sat,sun、daily のような曜日と、"
				"06:00-22:00 のような時間を書いてください"),
			hours, error);
	if (closed[0] == '\0')
		wallet_refuse(wallet, "--open",
			"the port never closes, so this rule never applies; "
			"it needs none",
			"常に開いているため、この規則は不要です");

	if (when != NULL)
		policy_parse(wallet, "--when", when, EXPRESSION_RULE, false);
	snprintf(both, sizeof(both), when != NULL ? "(%s) and (%s)" : "%s%s",
		when != NULL ? when : "", closed);
	return both;
}

/* Return the words of a setting. Opening hours explain themselves, unless they
 * have a condition. */
static const char *read_words(const struct wallet *wallet, const char *name,
	const char *before, char *room, size_t size)
{
	const char *hours = wallet_text(wallet, "open");
	if (wallet_text(wallet, name) != NULL ||
		wallet_text(wallet, "text") != NULL || hours == NULL ||
		wallet_text(wallet, "when") != NULL)
		return wallet_text(wallet, name);
	return (size_t)snprintf(room, size, "%s%s", before, hours) < size
		       ? room
		       : NULL;
}

/* ---- --dry-run ---- */

static void print_trial_end(const struct wallet *wallet, struct json *json,
	const struct clause_change *change, size_t refused, size_t checked)
{
	if (wallet->json) {
		json_end(json);
		json_number(json, "checked", (int64_t)checked);
		wallet_json_print(json);
		return;
	}

	printf(wallet_localize(wallet,
		       "The rule would have refused %zu of %zu reservations. "
		       "They would stay. Nothing was sent.\n",
		       "この規則では予約 %zu 件 (全 %zu 件) が拒否されます。"
		       "既存の予約は残ります。何も送信していません。\n"),
		refused, checked);

	if ((change->fields & (FIELDS_WEATHER | FIELD_BIT(LEAD))) != 0)
		puts(wallet_localize(wallet,
			"`lead` and the weather are not known for them, so "
			"more may be refused.",
			"lead "
			"と天候は不明のため、実際にはもっと拒否されることがあり"
			"ます。"));
	if ((change->fields & (FIELDS_TRAFFIC | FIELD_BIT(WEEK_HOURS))) != 0)
		puts(wallet_localize(wallet,
			"Each one was checked as if it had come last.",
			"それぞれを最後に申請されたものとして判定しました。"));
}

static int try_rule(struct wallet *wallet, const struct clause_change *change,
	const struct perch_set_port_rule *rule)
{
	struct json json = wallet_json();
	size_t refused = 0, checked = 0;
	uint64_t next = 0, before, request;

	json_text(&json, "when", rule->when);
	json_array(&json, "refused");
	if (!wallet->json)
		output_line("%s %s",
			wallet_localize(wallet, "refuse when", "拒否する条件:"),
			rule->when);

	do {
		struct perch_event event;
		int code = policy_await(wallet,
			perch_try_rule(wallet->client, rule, next, &request),
			&request, &event);
		if (code != EXIT_GRANTED)
			return code;

		for (size_t i = 0; i < event.trial->reservations_count; i++) {
			if (wallet->json)
				wallet_json_reservation(&json, NULL,
					&event.trial->reservations[i]);
			else
				wallet_print_reservation(
					wallet, &event.trial->reservations[i]);
		}

		refused += event.trial->reservations_count;
		checked += event.trial->checked;
		before = next;
		next = event.trial->next;
	} while (next > before);

	print_trial_end(wallet, &json, change, refused, checked);
	return EXIT_GRANTED;
}

/* ---- the verb ---- */

static void check_settings(const struct wallet *wallet,
	const struct clause_change *change, const char *text)
{
	bool removes = options_flag(&wallet->options, "remove");

	if (removes == (change->expression != NULL) ||
		(removes && wallet->is_dry_run))
		wallet_refuse(wallet, "--when --open --remove",
			"give a condition or opening hours, or else --remove "
			"alone",
			"条件か運用時間、または --remove "
			"だけを指定してください");

	if (wallet->is_dry_run)
		return;
	if (change->name == NULL)
		wallet_refuse(wallet, "--name",
			"give the rule's name, like curfew",
			"curfew のように規則の名前を指定してください");
	if (!removes && text == NULL)
		wallet_refuse(wallet, "--text",
			"an operator that is refused must know why; give a "
			"sentence",
			"拒否された運航者に示す文を指定してください");
}

/* Hours for different conditions, such as summer and winter, must not replace
 * each other. So the default name has a hash of the condition. */
static const char *name_of_hours(const struct wallet *wallet)
{
	static char name[PERCH_NAME_MAX + 1];
	const char *when = policy_expression(wallet, "when");
	char hex[9];

	if (when == NULL)
		return "hours";
	struct hash hash = hash_bytes(view_text(when));
	snprintf(name, sizeof(name), "hours-%s", perch_hex(hex, &hash, 4));
	return name;
}

static int run_verb(struct wallet *wallet)
{
	char text[TEXT_SIZE], text_ja[TEXT_JA_SIZE];
	bool has_hours = wallet_text(wallet, "open") != NULL;
	struct clause_change change = {
		.use = EXPRESSION_RULE,
		.name = wallet_text(wallet, "name"),
		.expression = read_condition(wallet),
	};
	struct perch_set_port_rule rule = {
		.when = change.expression,
		.text = read_words(wallet, "text", "Open ", text, sizeof(text)),
		.text_ja = read_words(wallet, "text-ja", "運用時間: ", text_ja,
			sizeof(text_ja)),
	};
	struct perch_tx tx;

	if (change.name == NULL && has_hours)
		change.name = name_of_hours(wallet);
	check_settings(wallet, &change, rule.text);

	int code = policy_prepare(wallet, &change,
		has_hours ? "--open" : "--when",
		wallet->is_dry_run ? NEED_EVALUATOR : NEED_NODES | NEED_KEY);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	rule.port = change.port;
	rule.name = change.name;
	rule.pad = change.pad;
	rule.from = change.from;
	rule.until = change.until;

	if (wallet->is_dry_run)
		return wallet_close(wallet, try_rule(wallet, &change, &rule));

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_set_port_rule(&tx, &rule) != PERCH_OK)
		wallet_refuse(wallet, "--port --name --pad --text --text-ja",
			"names are 1 to 32 letters, digits, _ or -; a text has "
			"110 bytes at most, a Japanese one 150 (50 characters)",
			"名前は英数字と _ - で1から32文字、--text は110バイト、"
			"--text-ja は150バイト(50文字)までです");

	if (change.expression == NULL)
		wallet->granted = wallet_localize(
			wallet, "the rule is removed", "規則を削除しました");
	return wallet_submit(wallet, &tx);
}

const struct verb verb_set_rule = {
	.name = "set-rule",
	.group = GROUP_CONTROL,
	.summary = "give a port a rule, such as a curfew",
	.doc = "Give a port a rule of its own: opening hours, a curfew, a "
	       "limit of movements, of mass or of wind. A port has up to 8 at "
	       "one time. An older one of the same name and pad applies until "
	       "--from, and again after --until; a planned one stays. A "
	       "rule says when to REFUSE. It decides about new, amended and "
	       "extended reservations and about go-arounds; if it reads the "
	       "weather, about clearances instead. Reservations that exist "
	       "stay, and an emergency is never refused. The port's controller "
	       "or the authority must sign this. First set the port's clock "
	       "with set-local-time. `perch-wallet rules PORT` lists the "
	       "rules.",
	.examples =
		"  perch-wallet set-rule --port haneda --open 'mon-fri "
		"06:00-22:00'\n"
		"  perch-wallet set-rule --port haneda --name winter --open "
		"08:00-17:00 \\\n"
		"      --when 'month >= 11 or month <= 2' --text 'In winter "
		"08:00 to 17:00'\n"
		"  perch-wallet set-rule --port haneda --name curfew \\\n"
		"      --when 'tier < 6 and (minute >= 22:00 or minute < "
		"06:00)' \\\n"
		"      --text 'No flights between 22:00 and 06:00' --dry-run\n"
		"  perch-wallet set-rule --port haneda --name busy --when "
		"'per_hour > 12' \\\n"
		"      --text 'At most 12 movements an hour' --from "
		"2027-04-01\n"
		"  perch-wallet set-rule --port haneda --name light --pad B "
		"\\\n"
		"      --when 'mass > 25000' --text 'Pad B carries 25 kg'\n"
		"  perch-wallet set-rule --port haneda --name curfew --remove",
	.notes = policy_help,
	.settings = own,
	.granted = "the rule is set",
	.granted_ja = "規則を設定しました",
	.run = run_verb,
};
