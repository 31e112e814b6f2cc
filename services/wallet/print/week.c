/* wallet/print/week.c -- prints the holidays of a port, and when it is open on
 * the next seven days.
 */
#include "wallet/policy.h"

#include <stdio.h>

#include "service/output.h"

static void print_holidays(
	const char *title, const unsigned *dates, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		unsigned year = dates[i] / 10000;

		if (i == 0 || dates[i - 1] / 10000 != year)
			printf("%s %u:", title, year);
		printf(" %02u-%02u", dates[i] / 100 % 100, dates[i] % 100);
		if (i + 1 == count || dates[i + 1] / 10000 != year)
			putchar('\n');
	}
}

/* Print the time of day of a moment, as the port's clock shows it. */
static void print_clock(
	const struct perch_policy *policy, char before, int64_t time)
{
	char when[64];

	printf("%c%.5s", before,
		policy_format_time(when, policy, time) + sizeof("2027-01-01"));
}

static void print_day(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_pad_week *pad,
	struct period day)
{
	static const char *const names[] = {NC_("weekday", "Mo"),
		NC_("weekday", "Tu"), NC_("weekday", "We"),
		NC_("weekday", "Th"), NC_("weekday", "Fr"),
		NC_("weekday", "Sa"), NC_("weekday", "Su")};
	struct local_time local = policy_local_time(policy);
	const char *name = names[local_date_at(&local, day.from).weekday - 1];
	char when[64], joint = ' ';

	printf("  %s %.10s ", wallet_localize(wallet, name),
		policy_format_time(when, policy, day.from));

	for (size_t i = 0; i < pad->times_count; i++) {
		const struct perch_open_time *open = &pad->times[i];

		if (open->until <= day.from || open->from >= day.until)
			continue;
		print_clock(policy, joint,
			open->from > day.from ? open->from : day.from);
		if (open->until < day.until)
			print_clock(policy, '-', open->until);
		else
			fputs("-24:00", stdout);
		joint = ',';
	}

	if (pad->until < day.until)
		puts(wallet_localize(wallet, " ... (too many times to list)"));
	else
		puts(joint == ' ' ? wallet_localize(wallet, " closed") : "");
}

static void print_pad(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_week *week,
	const struct perch_pad_week *pad)
{
	if (pad->pad[0] != '\0')
		output_line(
			wallet_localize(wallet, "the coming week on pad %s:"),
			pad->pad);
	else if (week->pads_count > 1)
		puts(wallet_localize(
			wallet, "the coming week on the other pads:"));
	else
		puts(wallet_localize(wallet, "the coming week:"));

	for (size_t i = 0; i + 1 < week->days_count; i++)
		print_day(wallet, policy, pad,
			(struct period){week->days[i], week->days[i + 1]});
}

void policy_print_week(const struct wallet *wallet,
	const struct perch_policy *policy, const struct perch_week *week)
{
	print_holidays(wallet_localize(wallet, "holidays"), policy->holidays,
		policy->holidays_count);
	print_holidays(wallet_localize(wallet, "holidays of the authority"),
		policy->authority_holidays, policy->authority_holidays_count);
	if (week->lacking_year != 0)
		printf(wallet_localize(wallet,
			       "The holidays of %u are missing, so requests "
			       "that depend on them are refused. Add them with "
			       "`perch-wallet set-holidays`.\n"),
			week->lacking_year);

	if (policy->hours_count + policy->rules_count == 0)
		return;

	for (size_t i = 0; i < week->pads_count; i++)
		print_pad(wallet, policy, week, &week->pads[i]);
	puts(wallet_localize(wallet,
		"These times are for tier 0. Rules about the aircraft, "
		"the traffic or the weather can still refuse a request "
		"during these times."));
}
