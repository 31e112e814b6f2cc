/* sim/flights/sky_station.c -- see sky_station.h.
 *
 * A controller that waits costs more than all else in a day. So there it dozes,
 * like a process that gets no CPU, and is woken when it is needed.
 */
#include "sky_station.h"

#include <stdio.h>
#include <string.h>

#include "sky_check.h"
#include "sky_flight.h"
#include "sky_mail.h"
#include "sky_order.h"
#include "sky_pad.h"
#include "sim/world.h"

enum { DOZE_MS = 2 * SKY_MINUTE_MS };

/* ---- dozing ---- */

/* A controller would withdraw `depart` after a doze. */
static bool may_doze(const struct sky *sky, const struct station *station)
{
	for (size_t pad = 0; pad < SKY_PADS; pad++) {
		const struct station_order *order = &station->pads[pad].order;

		if (!order->is_arrival && sky->now < order->until)
			return false;
	}
	return sky->is_day;
}

static time_ms due_at(const struct sky *sky, size_t port)
{
	const struct station *station = &sky->stations[port - SIM_PORTS];
	time_ms awake_until = sky->awake_until[port - SIM_PORTS];

	return station->next_at > awake_until &&
			       station->next_at < awake_until + DOZE_MS &&
			       may_doze(sky, station)
		       ? awake_until + DOZE_MS
		       : station->next_at;
}

/* True if a request waits at this port, or one of its pads has an order. */
static bool is_busy(struct sky *sky, size_t port)
{
	for (size_t pad = 0; pad < SKY_PADS; pad++) {
		if (sky->now < sky_station(sky, port)->pads[pad].order.until)
			return true;
	}
	for (size_t i = 0; i < sky->record_count; i++) {
		const struct record_reservation *at = &sky->records[i];
		bool is_due = (at->flags & RECORD_EMERGENCY) != 0 ||
			      (at->state == RESERVATION_CONFIRMED &&
				      (time_ms)at->start <= sky->now);

		if (is_due && at->asked != 0 &&
			view_equal(at->port, sky_port_name(sky, port)))
			return true;
	}
	return false;
}

/* ---- transactions and orders ---- */

static void on_tx(void *self, const struct station *station,
	const struct station_tx *tx, time_ms due)
{
	struct sky *sky = self;
	struct sky_letter letter = {
		&sky->setup->controllers[station->config.number],
		.count = tx->count, .is_of_station = true, .id = tx->id,
		.valid_until = tx->valid_until, .mode = tx->mode};

	for (size_t i = 0; i < tx->count; i++) {
		letter.ops[i].kind = tx->ops[i].kind;
		letter.ops[i].size = tx->ops[i].size;
		memcpy(letter.ops[i].body, tx->ops[i].body, tx->ops[i].size);
	}
	sky_post(sky, &letter, due);
	sky_wake(sky, station->config.number, due);
}

static void on_log(void *self, const struct station *station, const char *text)
{
	struct sky *sky = self;

	trace_remark(&sky->world->trace, "%.3f STATION %s %s",
		(double)(sky->now - sky->setup->start) / 1e3,
		station->config.port, text);
}

static void on_order(void *self, const struct station *station, size_t pad,
	enum station_change change)
{
	struct sky *sky = self;
	const struct station_order *order = &station->pads[pad].order;
	size_t port = station->config.number;
	bool is_stop = change == STATION_STOPPED;
	char text[100];

	if (sky->world->trace.out) {
		snprintf(text, sizeof(text), "orders `%s` on pad %c for %s",
			is_stop             ? "stop"
			: order->is_arrival ? "land"
					    : "depart",
			sky_pad_name(sky, port, pad).data[0], order->aircraft);
		on_log(sky, station, text);
	}

	if (is_stop) {
		sky_obey_stop(sky, port, pad);
		return;
	}
	const struct sky_permit *permit = sky_check_order(sky, port, pad);
	if (permit)
		sky_obey(sky, permit, order->until);
}

/* ---- the stations' life ---- */

void sky_open_stations(struct sky *sky)
{
	archive_start(&sky->archive, sky->state);
	sky->has_stations = true;

	for (uint32_t port = SIM_PORTS; port < ALL_PORTS; port++) {
		struct station_config config = {
			/* The genesis has these names from literals. */
			.port = (const char *)sky_port_name(sky, port).data,
			.number = port,
			.key = sky->setup->controllers[port].key,
			.archive = &sky->archive,
			.host = {sky, on_tx, on_order,
				sky->world->trace.out ? on_log : NULL},
			.seed = random_next(&sky->random),
		};
		station_open(sky_station(sky, port), &config, sky->now);
	}
}

void sky_close_stations(struct sky *sky)
{
	if (!sky->has_stations)
		return;
	for (size_t i = 0; i < SKY_STATIONS; i++)
		station_close(&sky->stations[i]);
	archive_free(&sky->archive);
	sky->has_stations = false;
}

time_ms sky_stations_due(const struct sky *sky)
{
	time_ms due = INT64_MAX;

	for (size_t port = SIM_PORTS; port < ALL_PORTS; port++) {
		time_ms at = due_at(sky, port);

		if (at < due)
			due = at;
	}
	return due;
}

void sky_step_stations(struct sky *sky)
{
	for (size_t port = SIM_PORTS; port < ALL_PORTS; port++) {
		if (sky->now < due_at(sky, port))
			continue;
		if (sky->now > sky->awake_until[port - SIM_PORTS])
			sky_wake(sky, port, sky->now);

		struct station *station = sky_station(sky, port);
		station_step(station, sky->now);
		if (station->missed != 0)
			sky_fail(sky,
				"the current view of %s lacks a final block",
				station->config.port);
		sky_check_standing_orders(sky, port);
	}
}

void sky_publish_block(struct sky *sky)
{
	/* The state itself tells which ports the block has changed. */
	static struct transitions none;

	if (!sky->has_stations)
		return;
	archive_end_block(&sky->archive, &none, sky->now);
	sky_read_permits(sky);

	uint32_t ports = sky->archive.blocks[sky->archive.height].ports;
	for (size_t port = SIM_PORTS; port < ALL_PORTS; port++) {
		struct station *station = sky_station(sky, port);

		for (size_t pad = 0; pad < SKY_PADS; pad++)
			station->pads[pad].is_home =
				sky_is_dock(sky, port, pad);
		station_on_block(station, sky->now);
		if ((ports >> port & 1) != 0 && is_busy(sky, port))
			sky_wake(sky, port, sky->now);
	}
}
