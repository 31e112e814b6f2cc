/* wallet/commands/set_holidays.c -- `set-holidays`: add dates to the holidays
 * of a port, or remove some.
 */
#include "wallet/policy.h"

#include <stdio.h>

#include "base/check.h"
#include "text/date_list.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"add", "DATES",
		"up to 64 holidays, like '2027-11-23 12-29..01-03'; a date "
		"without a year means its first occurrence after the previous "
		"date"},
	{"remove", "DATES",
		"up to 64 dates to remove from the holidays, written as for "
		"--add"},
	{0},
};

/* Read the dates of an option. Exit if one is wrong. */
static void read_dates(
	const struct wallet *wallet, const char *option, struct date_list *out)
{
	const char *text = policy_expression(wallet, option + 2);

	if (!date_list_read(out, text != NULL ? text : "",
		    PERCH_HOLIDAYS_AT_ONCE_MAX, wallet->japanese))
		policy_refuse_at(wallet, option, out->why, text,
			(struct text_span){(uint16_t)out->wrong_at,
				(uint16_t)out->wrong_size});
}

static void write_dates(
	FILE *out, const char *title, const struct date_list *list)
{
	if (list->count > 0)
		fprintf(out, "; %s", title);
	for (const unsigned *date = list->dates;
		date < list->dates + list->count; date++)
		fprintf(out, " %u-%02u-%02u", *date / 10000, *date / 100 % 100,
			*date % 100);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	static char granted[2048];
	struct date_list added, removed;

	read_dates(wallet, "--add", &added);
	read_dates(wallet, "--remove", &removed);
	if (added.count + removed.count == 0)
		wallet_refuse(wallet, "--add --remove",
			"no date is given; write one like 2027-01-01");
	if (perch_tx_set_holidays(tx, wallet_text(wallet, "port"), added.dates,
		    added.count, removed.dates, removed.count) != PERCH_OK)
		wallet_refuse_values(wallet, "--port");

	FILE *out = fmemopen(granted, sizeof(granted), "w");
	CHECK(out != NULL);
	fputs(wallet_localize(wallet, "the holidays are changed"), out);
	write_dates(out, wallet_localize(wallet, "added:"), &added);
	write_dates(out, wallet_localize(wallet, "removed:"), &removed);
	fclose(out);
	wallet->granted = granted;
	return EXIT_GRANTED;
}

const struct command command_set_holidays = {
	.name = "set-holidays",
	.group = GROUP_CONTROL,
	.summary = "add holidays for a port's hours, rules and prices",
	.doc = "Add dates to the holidays of a port: `PH` in its opening "
	       "hours, and `holiday` in its rules and prices. Existing "
	       "holidays stay. Give all holidays of a year at once, at least "
	       "30 days before the year begins: in a year for which no holiday "
	       "is set, a request is refused if its result depends on "
	       "holidays. The port's controller or the authority must sign "
	       "this. The port and the authority have separate lists. The "
	       "port's hours, rules and prices use both lists, while those "
	       "that the authority has set use only the authority's list.",
	.examples = "  perch-wallet set-holidays --port haneda \\\n"
		    "      --add '2027-01-01 01-11 02-11 02-23' --config "
		    "haneda.conf\n"
		    "  perch-wallet set-holidays --port haneda --remove "
		    "2027-02-23 \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.write_tx = write_tx,
};
