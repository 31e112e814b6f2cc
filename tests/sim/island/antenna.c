/* sim/island/antenna.c -- see antenna.h. */
#include "antenna.h"

#include "base/check.h"
#include "island.h"
#include "screen.h"
#include "sim/apron/station_state.h"

enum { PORT_SYSTEM = 10, REPORTS_READ = 3 };

/* The fleet has the aircraft in the order of the island. */
struct antenna {
	struct station *station;
	struct island *island;
	time_ms read_at; /* the last second whose reports it has */
	struct movement given[ISLAND_PORT_PADS];
	struct lookout lookout;
};

static void restore_marks(struct fleet *fleet, const char *aircraft,
	struct vehicle_marks marks, time_ms at)
{
	for (enum disk_mark kind = 0; kind < MARK_KINDS; kind++) {
		for (size_t pad = 0; pad < fleet->pad_count; pad++) {
			if ((marks.pads[kind] >> pad & 1) != 0)
				fleet_restore(fleet, aircraft, kind, pad, at);
		}
	}
}

static void antenna_open(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct antenna *antenna = self;
	struct station *station = antenna->station = station_of_setup(setup);
	struct island *island = antenna->island =
		island_of(station->config.host.self);
	struct apron_port *port = &island->apron.ports[station->config.number];
	struct fleet *fleet = &antenna->lookout.fleet;

	antenna->read_at = island->ticked_at;
	lookout_start(&antenna->lookout, setup, PORT_SYSTEM, now);
	fleet->radius = ISLAND_RADIUS_M;
	for (size_t i = 0; i < port->pad_count; i++) {
		fleet->pads[i].has_position = true;
		fleet->pads[i].position =
			spot_position(island_pad_spot(&port->pads[i]));
	}
	fleet_grow(fleet, port->pad_count);

	const struct island_disk *disk = &island->disks[port->index];
	for (size_t i = 0; i < island->aircraft_count; i++) {
		const char *name = island->aircraft[i].twin->name;
		struct vehicle *vehicle = fleet_add(fleet, name, -1);

		CHECK(vehicle == &fleet->vehicles[i]);
		vehicle->system = 1;
		restore_marks(fleet, name, disk->marks[i], disk->stored_at);
		/* The next timetable keeps `has_left` only for this landing. */
		antenna->lookout.contacts[i].flight = (struct inbound_flight){
			.id = disk->left[i], .has_left = true};
	}
	restore_marks(fleet, "",
		(struct vehicle_marks){{[MARK_DOUBT] = disk->unidentified}},
		disk->stored_at);
}

static void antenna_end(void *self)
{
	const struct antenna *antenna = self;
	const struct fleet *fleet = &antenna->lookout.fleet;
	struct island_disk *disk =
		&antenna->island->disks[antenna->station->config.number];

	*disk = (struct island_disk){fleet->now, fleet_unrecorded(fleet)};
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct inbound_flight *flight =
			&antenna->lookout.contacts[i].flight;

		disk->marks[i] = fleet_marks(fleet, &fleet->vehicles[i]);
		if (flight->has_left)
			disk->left[i] = flight->id;
	}
}

static void send_texts(struct antenna *antenna)
{
	struct lookout *lookout = &antenna->lookout;

	for (size_t i = 0; i < lookout->outbox_count; i++) {
		const struct lookout_message *message = &lookout->outbox[i];
		struct island_aircraft *aircraft =
			&antenna->island->aircraft[message->vehicle];

		if (message->frame.message == MAVLINK_STATUSTEXT &&
			!aircraft->radios[RADIO_PORTS].is_deaf &&
			!aircraft->radios[RADIO_WALLET].is_deaf)
			screen_show(antenna->island, aircraft, &message->frame);
	}
	lookout->outbox_count = 0;
}

static void antenna_poll(void *self, time_ms now)
{
	struct antenna *antenna = self;
	struct lookout *lookout = &antenna->lookout;
	const struct island *island = antenna->island;

	lookout_set_time(lookout, now);
	for (size_t i = 0; antenna->read_at != island->ticked_at &&
			   i < island->aircraft_count;
		i++) {
		const struct island_aircraft *aircraft = &island->aircraft[i];

		for (size_t k = 0; k < REPORTS_READ; k++) {
			if ((aircraft->radios[RADIO_PORTS].lost >> k & 1) == 0)
				lookout_receive(lookout,
					&lookout->fleet.vehicles[i],
					&aircraft->reports[k]);
		}
	}
	antenna->read_at = island->ticked_at;
	lookout_poll(lookout);
	send_texts(antenna);
}

static void antenna_pad_state(
	const void *self, size_t pad, struct pad_state *out)
{
	fleet_pad_state(
		&((const struct antenna *)self)->lookout.fleet, pad, out);
}

static enum err antenna_check(const void *self, const char *aircraft)
{
	return lookout_check_aircraft(
		&((const struct antenna *)self)->lookout, aircraft);
}

static void antenna_timetable(
	void *self, const struct perch_reservation *list, size_t count)
{
	lookout_timetable(&((struct antenna *)self)->lookout, list, count);
}

static void antenna_record(void *self, const struct perch_port *record)
{
	fleet_record(&((struct antenna *)self)->lookout.fleet, record);
}

static void antenna_vacated(void *self, size_t pad, time_ms at)
{
	fleet_vacated(&((struct antenna *)self)->lookout.fleet, pad, at);
}

static enum err antenna_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	return lookout_prepare(
		&((struct antenna *)self)->lookout, pad, movement);
}

/* The pilot has the permission from the ledger, so an aircraft that the port
 * does not hear may come all the same. */
static void hold_unheard(const struct antenna *antenna, size_t pad,
	const struct movement *movement)
{
	struct apron *apron = &antenna->island->apron;
	struct apron_port *port =
		&apron->ports[antenna->station->config.number];
	size_t aircraft =
		apron_aircraft_named(apron, view_text(movement->aircraft))
			->index;
	time_ms *held = &port->pads[pad].held_until[aircraft];

	*held = latest(*held, movement->until + MINUTE_MS);
}

static enum err antenna_clear(
	void *self, size_t pad, const struct movement *movement)
{
	struct antenna *antenna = self;
	enum err err = lookout_clear(&antenna->lookout, pad, movement);

	if (err == ERR_UNREACHABLE)
		hold_unheard(antenna, pad, movement);
	if (err == ERR_OK &&
		!driver_same_movement(&antenna->given[pad], movement) &&
		station_give_order(antenna->station, pad, movement))
		antenna->given[pad] = *movement;
	return err;
}

static void antenna_resume(
	void *self, size_t pad, const struct movement *movement)
{
	lookout_resume(&((struct antenna *)self)->lookout, pad, movement);
}

static struct lookout *end_order(struct antenna *antenna, size_t pad)
{
	antenna->given[pad].until = 0;
	station_end_order(antenna->station, pad);
	return &antenna->lookout;
}

static enum err antenna_abort(void *self, size_t pad)
{
	return lookout_abort(end_order(self, pad), pad);
}

static enum err antenna_close(void *self, size_t pad)
{
	return lookout_close(end_order(self, pad), pad);
}

const struct driver antenna_driver = {
	.name = "antenna",
	.size = sizeof(struct antenna),
	.landing_ms = LOOKOUT_LANDING_MS,
	.open = antenna_open,
	.end = antenna_end,
	.poll = antenna_poll,
	.pad_state = antenna_pad_state,
	.check_aircraft = antenna_check,
	.timetable = antenna_timetable,
	.record = antenna_record,
	.vacated = antenna_vacated,
	.prepare = antenna_prepare,
	.clear_departure = antenna_clear,
	.clear_arrival = antenna_clear,
	.resume = antenna_resume,
	.abort = antenna_abort,
	.close = antenna_close,
};
