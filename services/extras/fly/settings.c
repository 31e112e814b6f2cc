/* fly/settings.c -- turn the options of `fly` into the pilot's settings.
 */
#include "fly.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "clock/clock.h"
#include "sheet/coordinates.h"

static time_ms utc_offset(time_ms at)
{
	time_t seconds = (time_t)(at / 1000);
	struct tm local = {0};

	localtime_r(&seconds, &local);
	return (time_ms)local.tm_gmtoff * 1000;
}

static void read_limits(
	const struct wallet *wallet, struct pilot_settings *settings)
{
	const struct quotes limits = quotes_read(wallet);

	settings->has_max_price = limits.has_max_price;
	settings->max_price = limits.max_price;
	settings->max_hourly =
		limits.has_max_hourly ? limits.max_hourly : limits.max_price;
	memcpy(settings->currency, limits.currency, sizeof(settings->currency));
	if (wallet_text(wallet, "divert") != NULL)
		settings->divert_ms = wallet_duration(wallet, "divert");
}

void fly_prepare(struct fly *fly, struct wallet *wallet)
{
	const char *aircraft =
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	struct pilot_settings *settings = &fly->settings;

	memset(fly, 0, sizeof(*fly));
	fly->wallet = wallet;
	*settings = (struct pilot_settings){
		.key = perch_self(wallet->client),
		.began = perch_now(),
		.timeout_ms = wallet->timeout_ms,
		.is_japanese = wallet->japanese,
		.utc_offset = utc_offset,
		.wants_proofs = wallet_text(wallet, "clearance-out") != NULL,
	};
	read_limits(wallet, settings);

	if (aircraft != NULL)
		snprintf(settings->aircraft, sizeof(settings->aircraft), "%s",
			aircraft);
	else
		snprintf(settings->aircraft, sizeof(settings->aircraft),
			"JA%06" PRIX64, clock_random() % (UINT64_C(1) << 24));
}

static void read_fields(const struct wallet *wallet, struct sites *sites)
{
	const char *text = wallet_text(wallet, "field");

	while (text != NULL && *text != '\0') {
		size_t size = strcspn(text, " ");
		char word[64];
		double at[2];

		snprintf(word, sizeof(word), "%.*s", (int)size, text);
		if (size >= sizeof(word) || !coordinates_parse(at, word))
			wallet_refuse(wallet, "--field",
				"a field is LATITUDE,LONGITUDE in degrees, "
				"without spaces, like 35.5544,139.7798");
		if (sites->field_count == SITES_FIELDS_MAX)
			wallet_refuse(
				wallet, "--field", "give at most 64 fields");

		sites->fields[sites->field_count++] =
			position_of_degrees(at[0], at[1]);
		text += size + strspn(text + size, " ");
	}
}

static void read_mission_settings(
	const struct wallet *wallet, struct pilot_settings *settings)
{
	const struct options *options = &wallet->options;

	if (options_flag(options, "allow-gaps") ||
		options_flag(options, "free-nights") ||
		options_flag(options, "change-pads"))
		wallet_refuse(wallet,
			"--allow-gaps --free-nights --change-pads",
			"with --mavlink, the mission determines the stops; "
			"leave these options out");

	read_fields(wallet, &settings->sites);
	settings->has_autopilot = true;
	settings->flies_again = options_flag(options, "again");
	settings->is_carried_away = options_flag(options, "carried-away");
	settings->tier = (unsigned)options_number(options, "tier", 0, 7);
	settings->window_ms = wallet_duration(wallet, "for");

	settings->has_departure = options_was_given(options, "depart");
	if (wallet_time_is_relative(wallet, "depart"))
		settings->depart_in_ms =
			wallet_time(wallet, "depart") - perch_now();
	else
		settings->depart_at = wallet_time(wallet, "depart");
}

void fly_prepare_missions(struct fly *fly, struct wallet *wallet)
{
	fly_prepare(fly, wallet);
	read_mission_settings(wallet, &fly->settings);
}
