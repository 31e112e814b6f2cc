/* wallet/hours.c -- the steps of `set-hours`, which `set-rule` has, too. */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "contract/policy/hours.h"
#include "contract/policy/sun.h"

enum { TEXT_SIZE = sizeof(((struct perch_clause *)0)->text) };
enum { TEXT_JA_SIZE = sizeof(((struct perch_clause *)0)->text_ja) };

/* Warn of hours whose dates are past. The ledger accepts them, as it does
 * `off`. */
static void warn_of_dates(
	const struct wallet *wallet, const struct opening_hours *hours)
{
	static const struct local_time utc;
	const struct opening_place equator = {.local_time = &utc,
		.has_location = true,
		.latitude = 900000000,
		.longitude = 1800000000};
	time_ms now = perch_now(), end = now + 9 * 366 * LOCAL_DAY_MS;

	if (hours->uses_dates && !hours->uses_holidays &&
		opening_hours_first_open(hours, &equator, now, end) == end)
		fputs(wallet_localize(wallet, "These hours close the port for "
					      "years: check their dates.\n"),
			stderr);
}

/* Warn of a span like 9:00-5:00, whose end is probably meant as p.m. */
static void warn_of_night(
	const struct wallet *wallet, const struct opening_hours *hours)
{
	enum { HOUR = 60, NOON = 12 * HOUR };

	for (size_t i = 0; i < hours->span_count; i++) {
		const struct opening_span *span = &hours->spans[i];
		int from = span->from.minutes,
		    end = span->until.minutes - 2 * NOON;

		if (span->from.event < SUN_EVENT_COUNT ||
			span->until.event < SUN_EVENT_COUNT || end < HOUR ||
			end > NOON || end > from || from >= NOON + HOUR)
			continue;
		fprintf(stderr,
			wallet_localize(wallet,
				"%02d:%02d-%02d:%02d ends on the next day. To "
				"end on the same day, write %02d:%02d.\n"),
			from / HOUR, from % HOUR, end / HOUR, end % HOUR,
			(end + NOON) / HOUR, end % HOUR);
	}
}

/* Set the text that --open and --when give together, and the fields that it
 * reads. Exit if one of them is wrong. */
static void read_hours(
	const struct wallet *wallet, struct clause_change *change)
{
	static char text[POLICY_TEXT_SIZE];
	struct opening_hours hours;
	struct opening_error error;

	hours_spell(text, policy_expression(wallet, "open"));
	if (!opening_hours_parse(&hours, &error, view_text(text)))
		policy_refuse_at(wallet, "--open",
			wallet_localize(
				wallet, opening_faults[error.fault].text),
			text, error.span);
	warn_of_dates(wallet, &hours);
	warn_of_night(wallet, &hours);

	change->expression = text;
	change->fields = hours_fields(&hours);

	const char *when = policy_expression(wallet, "when");
	size_t size = strlen(text);
	if (when == NULL)
		return;

	change->fields |=
		policy_parse(wallet, "--when", when, EXPRESSION_RULE, true);
	snprintf(text + size, sizeof(text) - size, HOURS_IF "%s", when);
	if (strlen(text) > EXPRESSION_BYTES_MAX)
		wallet_refuse(wallet, "--open --when",
			"these two options together exceed 508 bytes; shorten "
			"one of them");
}

/* Return the words that explain hours without a condition. */
static const char *default_words(
	char *room, size_t size, bool is_japanese, const char *hours)
{
	if ((size_t)snprintf(room, size, "%s%s", po_text(is_japanese, "Open "),
		    hours) < size)
		return room;
	return po_text(is_japanese,
		"Closed then; `perch-wallet rules PORT` has the hours");
}

int hours_submit(struct wallet *wallet, const struct clause_change *change)
{
	static char granted[POLICY_TEXT_SIZE];
	char text[TEXT_SIZE], text_ja[TEXT_JA_SIZE];
	struct perch_set_hours hours = {
		.port = change->port,
		.name = change->name,
		.pad = change->pad,
		.hours = change->expression,
		.text = wallet_text(wallet, "text"),
		.text_ja = wallet_text(wallet, "text-ja"),
		.from = change->from,
		.until = change->until,
	};
	struct perch_tx tx;

	if (hours.hours != NULL && hours.text == NULL) {
		hours.text =
			default_words(text, sizeof(text), false, hours.hours);
		if (hours.text_ja == NULL)
			hours.text_ja = default_words(
				text_ja, sizeof(text_ja), true, hours.hours);
	}

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_set_hours(&tx, &hours) != PERCH_OK)
		policy_refuse_names(wallet);

	wallet->granted = wallet_localize(wallet, "the hours are removed");
	if (hours.hours != NULL) {
		snprintf(granted, sizeof(granted),
			wallet_localize(wallet, "the hours are set: %s"),
			hours.hours);
		wallet->granted = granted;
	}
	return policy_submit(wallet, change, &tx);
}

static void check_settings(const struct wallet *wallet)
{
	bool removes = options_flag(&wallet->options, "remove");
	bool has_condition = wallet_text(wallet, "when") != NULL;

	if (removes == (wallet_text(wallet, "open") != NULL) ||
		(removes && (wallet->is_dry_run || has_condition)))
		wallet_refuse(wallet, "--open --remove",
			"give opening hours, or else --remove alone");
	if (has_condition && !wallet->is_dry_run &&
		wallet_text(wallet, "text") == NULL)
		wallet_refuse(wallet, "--text",
			"hours with --when need a message that explains to a "
			"refused operator which requests the hours apply to; "
			"give a sentence");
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

int hours_run(struct wallet *wallet)
{
	const char *name = wallet_text(wallet, "name");
	struct clause_change change = {
		.use = EXPRESSION_HOURS,
		.name = name != NULL ? name : name_of_hours(wallet),
	};

	check_settings(wallet);
	if (wallet_text(wallet, "open") != NULL)
		read_hours(wallet, &change);

	int code = policy_prepare(wallet, &change, "--open",
		wallet->is_dry_run ? NEED_EVALUATOR : NEED_NODES | NEED_KEY);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (wallet->is_dry_run)
		return wallet_close(wallet, policy_try(wallet, &change));
	return hours_submit(wallet, &change);
}
