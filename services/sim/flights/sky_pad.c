/* sim/flights/sky_pad.c -- see sky_pad.h. */
#include "sky_pad.h"

#include <stdio.h>

#include "base/check.h"
#include "sky_mail.h"

enum { AWAKE_MS = 1500 }; /* enough to renew a view, and to act on it */

struct station *sky_station(struct sky *sky, size_t port)
{
	CHECK(sky->has_stations && port >= SIM_PORTS);
	return &sky->stations[port - SIM_PORTS];
}

void sky_wake(struct sky *sky, size_t port, time_ms until)
{
	time_ms *awake_until = &sky->awake_until[port - SIM_PORTS];

	if (*awake_until < until + AWAKE_MS)
		*awake_until = until + AWAKE_MS;
}

void sky_sense(
	struct sky *sky, const struct sky_aircraft *aircraft, bool by_air)
{
	struct station *station = sky_station(sky, aircraft->port);
	struct station_pad *device = &station->pads[aircraft->pad];

	device->is_occupied = aircraft->is_on_pad;
	snprintf(device->aircraft, sizeof(device->aircraft), "%s",
		aircraft->is_on_pad ? aircraft->name : "");
	device->by_air = by_air;
	device->changed_at = sky->now;
	station_on_pads(station, sky->now);
	sky_wake(sky, aircraft->port, sky->now + STATION_SETTLE_MS);
}

void sky_blind(struct sky *sky, size_t port, size_t pad, time_ms until)
{
	struct station *station = sky_station(sky, port);

	station->pads[pad].blind_until = until;
	station_on_pads(station, sky->now);
}

/* An outage can take longer than the flight. */
void sky_disturb(struct sky *sky, size_t port, size_t pad)
{
	static const enum station_trouble troubles[] = {
		STATION_OFF, STATION_CUT, STATION_CUT, STATION_FLAKY};

	if (!sky_chance(sky, 300))
		return;

	time_ms until = sky_later(sky, 1, sky_chance(sky, 800) ? 40 : 200);
	if (sky_chance(sky, 400))
		sky_blind(sky, port, pad, until);
	else
		station_disturb(sky_station(sky, port),
			troubles[sky_random(sky, 4)], sky->now, until);
}

/* People name whichever lock the pad has. The ledger must see if that is for
 * another aircraft or movement. */
void sky_staff_watch(struct sky *sky, const struct sky_aircraft *aircraft)
{
	const struct keypair *key = &sky->setup->controllers[aircraft->port];
	struct op_departed departed = {
		.port = sky_port_name(sky, aircraft->port),
		.pad = sky_pad_name(sky, aircraft->port, aircraft->pad),
		.lock = sky_lock(sky, aircraft->port, aircraft->pad).number,
		.aircraft = view_text(aircraft->name),
		.time = (uint64_t)sky->now,
	};
	struct op_landed landed = {departed.port, departed.pad, departed.lock,
		.aircraft = departed.aircraft, .identified = 1,
		.time = departed.time};

	if (!sky_chance(sky, 200))
		return;
	if (aircraft->is_on_pad)
		SKY_SEND(sky, key, OP_LANDED, op_landed, &landed);
	else
		SKY_SEND(sky, key, OP_DEPARTED, op_departed, &departed);
}
