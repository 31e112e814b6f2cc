/* wallet/commands/repeat.c -- `repeat`: copy flights to later days. */
#include "wallet/ledger/selection.h"

#include <string.h>
#include <strings.h>

#include "sheet/times.h"

static const struct setting own[] = {
	{"until", "DATE", "the last day, like 2027-01-29", NULL, true},
	{"on", "DAYS",
		"days of the week, like mon-fri or mon,wed,sat (default: every "
		"day)"},
	{"all-or-none", NULL,
		"book nothing if any day cannot be booked (default: skip that "
		"day)"},
	SETTINGS_SELECTION,
	{0},
};

/* Read a day like "Mo", "mon" or "Monday", and advance. Monday is 0. */
static unsigned read_day(const struct wallet *wallet, const char **at)
{
	static const char *const names[] = {"monday", "tuesday", "wednesday",
		"thursday", "friday", "saturday", "sunday"};
	size_t size = strcspn(*at, ",-");

	for (unsigned day = 0; day < 7 && size >= 2; day++) {
		if (strncasecmp(*at, names[day], size) == 0) {
			*at += size;
			return day;
		}
	}
	wallet_refuse_value(wallet, "on",
		N_("expected days of the week, like mon-fri or mon,wed,sat"));
}

static unsigned read_weekdays(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "on");
	const char *at = text != NULL ? text : "mon-sun";
	unsigned day = read_day(wallet, &at), days = 1u << day;

	while (*at != '\0') {
		bool is_range = *at++ == '-';
		unsigned next = read_day(wallet, &at);

		for (; is_range && day != next; day = (day + 1) % 7)
			days |= 1u << day;
		day = next;
		days |= 1u << day;
	}
	return days;
}

static int run_command(struct wallet *wallet)
{
	struct plan_request request = {PLAN_REPEAT,
		.weekdays = read_weekdays(wallet),
		.skips_days = !options_flag(&wallet->options, "all-or-none")};

	if (sheet_date_parse(
		    &request.last_date, wallet_text(wallet, "until")) != NULL)
		wallet_refuse_value(wallet, "until",
			N_("expected a date, like 2027-01-29"));
	return selection_run(wallet, request);
}

const struct command command_repeat = {
	.name = "repeat",
	.group = GROUP_RESERVE,
	.summary = "copy flights to later days",
	.doc = "Book the selected flights on later days, at the same local "
	       "times. ID is the id of a flight's take-off or landing. If a "
	       "port is closed or a slot is taken, the wallet skips that day "
	       "for the aircraft, and reports the skipped day. A second run "
	       "skips the copies that exist.",
	.words = "ID",
	.examples =
		"  perch-wallet repeat 5f0c... --select day --on mon-fri \\\n"
		"      --until 2027-01-29",
	.settings = own,
	.run = run_command,
};
