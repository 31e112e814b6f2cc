/* sim/apron/station_device.c -- the pad driver of a station.
 *
 * It behaves like drivers/program with a sensor.
 * The device outlives the controller, and so does an order until its time is
 * over.
 */
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "station_state.h"

enum { LULL_MS = 7000 };

struct station_device {
	struct station *station;
	time_ms connected_at;
	time_ms now; /* the controller's time at the last poll */
	struct movement sent[STATION_PADS_MAX]; /* until 0: none */
	/* When this process first saw the pad's state, by the world's time of
	 * that change and by its own time. */
	time_ms changed_at[STATION_PADS_MAX], seen_at[STATION_PADS_MAX];
	bool has_polled[STATION_PADS_MAX];
};

static bool is_blind(const struct station *station, size_t pad)
{
	return station->now < station->pads[pad].blind_until;
}

static void report(
	struct station *station, size_t pad, enum station_change change)
{
	station->config.host.on_order(
		station->config.host.self, station, pad, change);
}

void station_end_order(struct station *station, size_t pad)
{
	struct station_order *order = &station->pads[pad].order;

	if (order->until <= station->now)
		return;
	report(station, pad, STATION_STOPPED);
	order->until = station->now;
}

bool station_give_order(
	struct station *station, size_t pad, const struct movement *movement)
{
	struct station_order *order = &station->pads[pad].order;
	time_ms left = movement->until - station->process->port.clock.now;

	if (left <= 0)
		return false;

	bool is_renewal = station->now < order->until &&
			  order->is_arrival == movement->is_arrival &&
			  strcmp(order->aircraft, movement->aircraft) == 0;
	if (!is_renewal) {
		station_end_order(station, pad);
		order->since = station->now;
	}
	memcpy(order->aircraft, movement->aircraft, sizeof(order->aircraft));
	order->is_arrival = movement->is_arrival;
	order->until = station->now + left;
	report(station, pad, is_renewal ? STATION_RENEWED : STATION_ORDERED);
	return true;
}

/* A standby needs a device that ignores the computer before it, which still
 * ends its own landing with `stop`. That computer's orders do count here, so
 * that the checks see them. */
static void stop(struct station_device *device, size_t pad)
{
	device->sent[pad].until = 0;
	if (device->connected_at >= device->station->pads[pad].master_since)
		station_end_order(device->station, pad);
}

struct station *station_of_setup(const struct driver_setup *setup)
{
	const char *at = (const char *)setup -
			 offsetof(struct station_process, controller.setup);

	return ((const struct station_process *)(const void *)at)->station;
}

static void device_open(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct station_device *device = self;

	device->station = station_of_setup(setup);
	device->connected_at = device->station->now;
	device->now = now;
}

/* A change that happened before this process began has no known time. */
static void watch(struct station_device *device, size_t index)
{
	const struct station_pad *pad = &device->station->pads[index];

	if (pad->changed_at != device->changed_at[index])
		device->seen_at[index] =
			device->has_polled[index] ? device->now : 0;
	device->changed_at[index] = pad->changed_at;
	device->has_polled[index] = true;
}

static bool is_stormy(const struct station *station)
{
	return station->now < station->until[STATION_STORM] &&
	       station->now / LULL_MS % 2 == 0;
}

/* A storm is only just beyond STATION_STORM_RULE. */
static void read_weather(
	const struct station_device *device, struct pad_state *out)
{
	bool is_bad = is_stormy(device->station);
	bool is_fog = device->station->until[STATION_STORM] % 2 == 0;

	out->weather[WEATHER_GUST] = (struct weather_reading){
		is_bad && !is_fog ? 12.2 : 11.5, device->now};
	out->weather[WEATHER_VISIBILITY] = (struct weather_reading){
		is_bad && is_fog ? 499.8 : 500.5, device->now};
}

static void note_storm(struct station *station)
{
	if (!is_stormy(station))
		return;
	if (station->now > station->storm_seen + STATION_WEATHER_MS)
		station->storm_began = station->now;
	station->storm_seen = station->now;
}

static void read_dock(const struct station *station,
	const struct station_pad *pad, struct pad_state *out)
{
	const struct station_order *prepared = &pad->prepared;

	out->must_be_ready = true;
	if (station->now < prepared->since + STATION_PREPARE_MS ||
		station->now >= prepared->until)
		return;
	memcpy(out->ready.aircraft, prepared->aircraft,
		sizeof(prepared->aircraft));
	out->ready.is_arrival = prepared->is_arrival;
}

static void device_poll(void *self, time_ms now)
{
	struct station_device *device = self;
	bool is_set_back = now < device->now;

	device->now = now;
	note_storm(device->station);
	for (size_t i = 0; i < STATION_PADS_MAX; i++) {
		time_ms until = device->sent[i].until;

		if (until != 0 && (is_set_back || now >= until))
			stop(device, i);
		if (!is_blind(device->station, i))
			watch(device, i);
	}
}

static void device_pad_state(
	const void *self, size_t index, struct pad_state *out)
{
	const struct station_device *device = self;
	const struct station_pad *pad = &device->station->pads[index];

	CHECK(index < STATION_PADS_MAX);
	memset(out, 0, sizeof(*out));
	out->is_stop_pressed = device->station->now < pad->pressed_until;
	if (device->station->has_weather)
		read_weather(device, out);
	if (is_blind(device->station, index))
		return;

	out->is = pad->is_occupied ? PAD_OCCUPIED : PAD_EMPTY;
	memcpy(out->aircraft, pad->aircraft, sizeof(out->aircraft));
	out->is_unidentified = pad->is_unidentified;
	out->by_air = pad->by_air;
	out->is_home = pad->is_home && pad->is_occupied;
	out->broken_off = pad->broken_off;
	out->measured = device->now;
	memcpy(out->overhead, pad->overhead, sizeof(pad->overhead));
	memcpy(out->settled_overhead, pad->overhead, sizeof(pad->overhead));
	if (device->station->has_docks)
		read_dock(device->station, pad, out);
	driver_set_moved(out, device->seen_at[index]);
	if (device->station->now < pad->refuses_until)
		driver_copy_reason(out->refusal, view_text(STATION_REFUSAL));
}

static enum err device_prepare(
	void *self, size_t index, const struct movement *movement)
{
	struct station *station = ((struct station_device *)self)->station;
	struct station_order *prepared = &station->pads[index].prepared;

	if (is_blind(station, index))
		return ERR_UNREACHABLE;
	if (!station->has_docks)
		return ERR_OK;

	/* A dock needs a moment to undo a preparation that has run out. */
	if (station->now >= prepared->until + STATION_SETTLE_MS ||
		prepared->is_arrival != movement->is_arrival ||
		strcmp(prepared->aircraft, movement->aircraft) != 0)
		prepared->since = station->now;
	memcpy(prepared->aircraft, movement->aircraft,
		sizeof(prepared->aircraft));
	prepared->is_arrival = movement->is_arrival;
	prepared->until = station->now + movement->until -
			  station->process->port.clock.now;
	return ERR_OK;
}

static enum err device_clear(
	void *self, size_t index, const struct movement *movement)
{
	struct station_device *device = self;
	struct station *station = device->station;
	struct station_pad *pad = &station->pads[index];

	if (is_blind(station, index))
		return ERR_UNREACHABLE;
	if (driver_same_movement(&device->sent[index], movement))
		return ERR_OK;
	if (!movement->is_arrival &&
		strcmp(pad->aircraft, movement->aircraft) != 0)
		return ERR_NOT_FOUND;

	if (station_give_order(station, index, movement)) {
		device->sent[index] = *movement;
		pad->master_since = device->connected_at;
	}
	return ERR_OK;
}

static enum err device_abort(void *self, size_t pad)
{
	struct station_device *device = self;

	stop(device, pad);
	device->station->pads[pad].prepared.until = 0;
	return is_blind(device->station, pad) ? ERR_UNREACHABLE : ERR_OK;
}

/* The device has a sensor, so it only notes the report. */
static void device_vacated(void *self, size_t pad, time_ms at)
{
	struct station *station = ((struct station_device *)self)->station;

	(void)at;
	station->pads[pad].vouched_at = station->now;
}

const struct driver station_driver = {
	.name = "station",
	.size = sizeof(struct station_device),
	.settle_ms = STATION_SETTLE_MS,
	.open = device_open,
	.poll = device_poll,
	.pad_state = device_pad_state,
	.vacated = device_vacated,
	.prepare = device_prepare,
	.clear_departure = device_clear,
	.clear_arrival = device_clear,
	.abort = device_abort,
	.close = device_abort,
};

/* This table keeps the real drivers out of the simulator. */
const struct driver *const drivers[] = {&station_driver, NULL};
