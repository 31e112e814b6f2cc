/* wallet/commands/set_holidays.c -- `set-holidays`: add dates to the holidays
 * of a port, or remove some.
 */
#include "wallet/policy.h"

#include <stdio.h>
#include <string.h>

#include "contract/policy/holidays.h"
#include "text/written_time.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"add", "DATES",
		"up to 64 holidays, like '2027-01-01 2027-01-11'; a date "
		"without a year takes the year of the previous date"},
	{"remove", "DATES",
		"up to 64 dates to remove from the holidays, written as for "
		"--add"},
	{0},
};

/* Return the date of a word, like 20270101, or 0. `before`: the date before. */
static unsigned date_of(const char *word, size_t size, unsigned before)
{
	static const struct local_time utc = {.is_set = false};
	char text[32];
	time_ms midnight;

	if (size == strlen("01-31"))
		snprintf(text, sizeof(text), "%u-%.5s", before / 10000, word);
	else
		snprintf(text, sizeof(text), "%.*s", (int)size, word);
	if (!written_date_parse(&midnight, text))
		return 0;

	struct local_date day = local_date_at(&utc, midnight);
	unsigned date =
		(unsigned)(day.year * 10000 + day.month * 100 + day.day);
	return holiday_date_exists(date) ? date : 0;
}

/* Read the dates of an option, and return how many. Exit if one is wrong. */
static size_t read_dates(const struct wallet *wallet, const char *option,
	unsigned out[PERCH_HOLIDAYS_AT_ONCE_MAX])
{
	const char *text = policy_expression(wallet, option + 2);
	size_t count = 0;

	for (size_t at = 0, size; text != NULL; at += size, count++) {
		at += strspn(text + at, " ,");
		size = strcspn(text + at, " ,");
		if (size == 0)
			break;

		unsigned date = date_of(
			text + at, size, count > 0 ? out[count - 1] : 0);
		if (date == 0 || count == PERCH_HOLIDAYS_AT_ONCE_MAX)
			policy_refuse_at(wallet, option,
				wallet_localize(wallet,
					"expected up to 64 valid "
					"dates, like 2027-01-01 01-11"),
				text,
				(struct text_span){
					(uint16_t)at, (uint16_t)size});
		out[count] = date;
	}
	return count;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	unsigned added[PERCH_HOLIDAYS_AT_ONCE_MAX];
	unsigned removed[PERCH_HOLIDAYS_AT_ONCE_MAX];
	size_t added_count = read_dates(wallet, "--add", added);
	size_t removed_count = read_dates(wallet, "--remove", removed);

	if (added_count + removed_count == 0)
		wallet_refuse(wallet, "--add --remove",
			"no date is given; write one like 2027-01-01");
	if (perch_tx_set_holidays(tx, wallet_text(wallet, "port"), added,
		    added_count, removed, removed_count) != PERCH_OK)
		wallet_refuse_values(wallet, "--port");
	return EXIT_GRANTED;
}

const struct command command_set_holidays = {
	.name = "set-holidays",
	.group = GROUP_CONTROL,
	.summary = "add holidays for a port's hours, rules and prices",
	.doc = "Add dates to the holidays of a port: `PH` in its opening "
	       "hours, and `holiday` in its rules and prices. Existing "
	       "holidays stay. Give all holidays of a year at once, at least "
	       "30 days before it begins: in a year without any date, a "
	       "request is refused if the answer depends on holidays. The "
	       "port's controller or the authority must sign this. Each has a "
	       "list of its own. The port's hours, rules and prices read both "
	       "lists, while the authority's read only the authority's list.",
	.examples = "  perch-wallet set-holidays --port haneda \\\n"
		    "      --add '2027-01-01 01-11 02-11 02-23' --config "
		    "haneda.conf\n"
		    "  perch-wallet set-holidays --port haneda --remove "
		    "2027-02-23 \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.granted = N_("the holidays are changed"),
	.write_tx = write_tx,
};
