/* wallet/location.c -- see location.h. */
#include "location.h"

#include <math.h>
#include <string.h>

#include "policy.h"
#include "sheet/coordinates.h"
#include "lookup.h"

/* No real clock is further from the sun: western China's is 3 hours ahead. */
enum { SUN_LAG_MINUTES_MAX = 4 * 60, DAY_MINUTES = 24 * 60 };

/* Scripts may pad the degrees, as in 0035.5,0139.7. */
static bool parse_at(double out[2], const char *text)
{
	char rest;

	return coordinates_parse(out, text) ||
	       sscanf(text, "%lf ,%lf%c", &out[0], &out[1], &rest) == 2;
}

bool location_add(const struct wallet *wallet, struct perch_tx *tx)
{
	const char *text = wallet_text(wallet, "at");
	double at[2];

	if (text == NULL)
		return false;
	if (!parse_at(at, text) ||
		perch_tx_set_location(tx, wallet_text(wallet, "name"), at[0],
			at[1]) != PERCH_OK)
		wallet_refuse(wallet, "--at",
			"a location is LATITUDE,LONGITUDE in degrees, like "
			"35.5494,139.7798");

	if (text[strspn(text, "0123456789+-., ")] != '\0')
		fprintf(stderr,
			wallet_localize(wallet,
				"The location in degrees is %.6f,%.6f.\n"),
			at[0], at[1]);
	return true;
}

bool location_fits_offset(double longitude, unsigned offset)
{
	double lag = (double)offset - PERCH_OFFSET_UTC -
		     longitude * DAY_MINUTES / 360;

	return fabs(remainder(lag, DAY_MINUTES)) <= SUN_LAG_MINUTES_MAX;
}

const char *location_misfit_text(
	const struct wallet *wallet, double longitude, unsigned offset)
{
	static char text[400];
	char zone[16];

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"the longitude %.4f is far from the time zone UTC%s, "
			"so sunrise and sunset would be wrong; check the zone, "
			"and the sign: west is negative"),
		longitude, policy_format_offset(zone, offset));
	return text;
}

static void warn_of_misfit(
	const struct wallet *wallet, double longitude, unsigned offset)
{
	if (!location_fits_offset(longitude, offset))
		fprintf(stderr, "%s: %s\n", wallet->program,
			location_misfit_text(wallet, longitude, offset));
}

bool location_ask_offset(
	struct wallet *wallet, const char *port, unsigned *offset)
{
	struct perch_event event;
	uint64_t request;

	if (!lookup_can_ask(wallet) ||
		perch_ask_policy(wallet->client, port, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_POLICY ||
		!event.policy->policy.has_local_time)
		return false;
	*offset = event.policy->policy.offset;
	return true;
}

void location_check_at(struct wallet *wallet, const char *port)
{
	const char *text = wallet_text(wallet, "at");
	unsigned offset;
	double at[2];

	if (text != NULL && parse_at(at, text) &&
		location_ask_offset(wallet, port, &offset))
		warn_of_misfit(wallet, at[1], offset);
}

const struct perch_location *location_of_first(const struct perch_ports *ports)
{
	return ports->ports_count > 0 && ports->locations_count > 0 &&
			       strcmp(ports->locations[0].port,
				       ports->ports[0].name) == 0
		       ? &ports->locations[0]
		       : NULL;
}

enum location_answer location_ask(
	struct wallet *wallet, const char *port, struct perch_location *out)
{
	struct perch_event event;
	uint64_t request;

	if (!lookup_can_ask(wallet) ||
		perch_ports_after(wallet->client, port, 0, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_PORTS ||
		event.ports->ports_count == 0 ||
		strcmp(event.ports->ports[0].name, port) != 0)
		return LOCATION_UNKNOWN;

	const struct perch_location *at = location_of_first(event.ports);
	if (at == NULL)
		return LOCATION_NONE;
	*out = *at;
	return LOCATION_FOUND;
}

void location_check_offset(
	struct wallet *wallet, const char *port, unsigned offset)
{
	struct perch_location at;

	if (location_ask(wallet, port, &at) == LOCATION_FOUND)
		warn_of_misfit(wallet, at.longitude, offset);
}
