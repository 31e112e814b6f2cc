/* wallet/commands/report_weather.c -- `report-weather`: put the weather that a
 * person observes on the ledger, beside that of the port's devices.
 */
#include "wallet/policy.h"
#include "wallet/values.h"

#include <stdlib.h>

#include "text/number.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"wind", "M/S", "mean wind speed in metres per second"},
	{"gust", "M/S", "gust speed in metres per second"},
	{"rain", "MM/H", "rainfall in millimetres per hour"},
	{"visibility", "M", "visibility in metres"},
	{"measured", "TIME",
		"time of the measurement: now (default), or like -10m", "now"},
	{0},
};

/* Read a value, rounded towards worse weather. Add its bit to *has. */
static unsigned read_measure(
	const struct wallet *wallet, enum rule_field field, unsigned *has)
{
	const struct field_kind *kind = &field_kinds[field];
	const char *text = wallet_text(wallet, kind->name);
	double value;

	if (text == NULL)
		return 0;

	if (!number_parse(&value, text) || value < 0 ||
		value > (double)kind->max)
		wallet_refuse_value(wallet, kind->name,
			N_("give a number without a unit, like 4.5; see --help "
			   "for the unit"));

	unsigned whole = (unsigned)value;
	*has |= 1u << (field - FIELD_WIND);
	return whole + (field != FIELD_VISIBILITY && value > whole);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_report_weather_by_hand report = {
		.port = wallet_text(wallet, "port"),
		.measured = wallet_time(wallet, "measured"),
	};

	report.wind = read_measure(wallet, FIELD_WIND, &report.has);
	report.gust = read_measure(wallet, FIELD_GUST, &report.has);
	report.rain = read_measure(wallet, FIELD_RAIN, &report.has);
	report.visibility = read_measure(wallet, FIELD_VISIBILITY, &report.has);
	if (report.has == 0)
		wallet_refuse(wallet, "--wind --gust --rain --visibility",
			"give at least one of these options");

	if (perch_tx_report_weather_by_hand(tx, &report) != PERCH_OK)
		wallet_refuse_values(
			wallet, "--wind --gust --rain --visibility --measured");
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	return EXIT_GRANTED;
}

const struct command command_report_weather = {
	.name = "report-weather",
	.group = GROUP_CONTROL,
	.summary = "report the weather at a port",
	.doc = "Report the weather that you observe at a port. The port's "
	       "weather rules use this report for an hour, or until the next "
	       "manual report, which replaces all values. If perch-controller "
	       "reports a worse value, the worse value applies. A rule refuses "
	       "clearances if it needs a value that neither report contains. "
	       "The port's key or one of its devices must sign this.",
	.examples = "  perch-wallet report-weather --port haneda --wind 4.5 "
		    "--gust 7 --rain 0 \\\n"
		    "      --config haneda.conf",
	.settings = own,
	.granted = N_("the weather is reported"),
	.write_tx = write_tx,
};
