/* controller/drivers/mavlink/driver.c -- `mavlink`: aircraft that speak MAVLink
 * over UDP, such as those with PX4 or ArduPilot.
 *
 * The message EXTENDED_SYS_STATE reports whether an aircraft is on the ground.
 * From these reports fleet.h finds out what is on each pad.
 *
 * The arm authorisation holds back a departure (arming.h). MAVLink has no such
 * message for a landing: there, only the operator waits for the clearance.
 *
 * Only the autopilot speaks for an aircraft. Its companion computer, camera and
 * others send messages with the same system id. mavlink_receive.h decides from
 * which autopilot a message comes.
 */
#include "controller/driver.h"

#include <perch/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "arming.h"
#include "mavlink_receive.h"
#include "service/log.h"
#include "visitors.h"

static const struct setting settings[] = {
	{"mavlink-listen", "HOST:PORT",
		"mavlink: UDP address to which the aircraft send, like "
		"[::]:14560 for all of IPv4 and IPv6 (default: "
		"127.0.0.1:14560, which only this machine reaches; with "
		"mavlink-vehicles, port 14550)"},
	{"mavlink-aircraft", "FILE",
		"mavlink: file of the aircraft, each with its own key or UDP "
		"port. A change needs no restart"},
	{"mavlink-key", "FILE",
		"mavlink: file with the passphrase of the signatures, or with "
		"their key as 64 hex digits. With it, unsigned messages of "
		"--mavlink-vehicles are ignored"},
	{"mavlink-system", "ID",
		"mavlink: system id of this controller, 1 to 255, as in PX4's "
		"COM_ARM_AUTH_ID (default: 10)",
		"10"},
	{"mavlink-vehicles", "LIST",
		"mavlink: the aircraft, each as system id, serial number and "
		"optionally its own pad, like 1:JA01XY:A,2:JA02XY"},
	{"mavlink-pads", "LIST",
		"mavlink: positions of the pads, latitude and longitude in "
		"degrees, like A@35.5494:139.7798,B@35.5495:139.7798"},
	{"mavlink-radius", "M",
		"mavlink: distance up to which an aircraft counts as on the "
		"pad, in metres (default: 5)",
		"5"},
	{0},
};

/* ---- receiving messages ---- */

/* Version 2 leaves out zeros at the end, so a heartbeat that is cut short would
 * read as "disarmed". A whole one has a status or a version after its mode. */
static void on_heartbeat(
	struct mav *mav, struct vehicle *vehicle, const uint8_t *payload)
{
	struct vehicle_link *link = mav_link(mav, vehicle);
	bool is_armed = (payload[6] & MODE_ARMED) != 0;
	bool has_armed = is_armed && vehicle->disarmed_at != 0;
	bool is_whole = payload[7] != 0 || payload[8] != 0;

	vehicle->disarmed_at = !is_armed && is_whole ? mav->fleet.now : 0;
	vehicle->is_in_failsafe = payload[7] == MAV_STATE_CRITICAL ||
				  payload[7] == MAV_STATE_EMERGENCY ||
				  payload[7] == MAV_STATE_FLIGHT_TERMINATION;
	if (!is_armed && !is_whole && !link->was_cut_short) {
		link->was_cut_short = true;
		log_warn("mavlink",
			"a HEARTBEAT of %s lacks system_status and "
			"mavlink_version, so it counts as armed. Let its "
			"autopilot fill in all fields",
			vehicle->aircraft);
	}

	if (payload[5] == AUTOPILOT_ARDUPILOT && !link->is_ardupilot) {
		link->is_ardupilot = true;
		log_info("mavlink",
			"%s has ArduPilot, which arms without a clearance "
			"unless it runs the script perch-arming.lua",
			vehicle->aircraft);
	}

	if (link->must_warn && vehicle->reported != UNDEFINED) {
		link->must_warn = false;
		if (vehicle->reported == ON_GROUND)
			mav_send_text(mav, vehicle,
				"perch: not cleared, do not take off");
	}

	if (has_armed && vehicle->place == PLACE_PAD &&
		arming_cleared_until(mav, vehicle) < mav->fleet.now) {
		mav_send_text(
			mav, vehicle, "perch: not cleared, do not take off");
		log_info("mavlink", "%s has armed on a pad without a clearance",
			vehicle->aircraft);
	}
}

static void on_position(
	struct mav *mav, struct vehicle *vehicle, const uint8_t *payload)
{
	mav_link(mav, vehicle)->position_at = mav->fleet.now;
	fleet_position(&mav->fleet, vehicle, mavlink_i32(payload + 4),
		mavlink_i32(payload + 8));
	fleet_sink_rate(
		&mav->fleet, vehicle, (int16_t)mavlink_u16(payload + 24));
}

static void on_frame(struct mav *mav, struct vehicle *vehicle,
	const struct mavlink_frame *frame)
{
	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(mav, vehicle, frame->payload);
	else if (frame->message == MAVLINK_COMMAND_ACK)
		mav_read_answer(mav, vehicle, frame->payload);
	else if (frame->message == MAVLINK_EXTENDED_SYS_STATE)
		fleet_landed(&mav->fleet, vehicle, frame->payload[1]);
	else if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		on_position(mav, vehicle, frame->payload);
	else if (arming_is_request(mav, frame))
		arming_answer(mav, vehicle);
}

/* ---- functions of the driver ---- */

static void mav_poll(void *self, time_ms now)
{
	struct mav *mav = self;

	mav->fleet.now = now;
	visitors_poll(mav);
	mav_receive(mav, on_frame);
	arming_poll(mav);
	mav_send_due(mav);
	fleet_expect(&mav->fleet);
	fleet_save(&mav->fleet, &mav->setup);
}

static void mav_pad_state(const void *self, size_t pad, struct pad_state *out)
{
	const struct mav *mav = self;

	fleet_pad_state(&mav->fleet, pad, out);
	unlisted_pad_state(&mav->unlisted.pads[pad], out, mav->setup.japanese);
}

static void mav_vacated(void *self, size_t pad, time_ms at)
{
	struct mav *mav = self;

	fleet_vacated(&mav->fleet, pad, at);
	unlisted_vacated(&mav->unlisted, &mav->setup, pad, at);
}

static void mav_timetable(
	void *self, const struct perch_reservation *list, size_t count)
{
	struct mav *mav = self;

	fleet_timetable(&mav->fleet, &mav->setup, list, count);
	arming_timetable(mav, list, count);
	unlisted_timetable(
		&mav->unlisted, &mav->fleet, &mav->setup, list, count);
}

/* Return ERR_OK if the aircraft is known and not silent. */
static enum err check_reachable(const void *self, const char *aircraft)
{
	const struct mav *mav = self;
	const struct vehicle *vehicle = fleet_find(&mav->fleet, aircraft);

	if (vehicle == NULL)
		return ERR_NOT_FOUND;
	return fleet_is_silent(&mav->fleet, vehicle) ? ERR_UNREACHABLE : ERR_OK;
}

static enum err mav_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	struct mav *mav = self;
	enum err err = check_reachable(mav, movement->aircraft);

	if (err == ERR_OK)
		mav->fleet.pads[pad].closed = false;
	return err;
}

static enum err mav_clear(
	void *self, size_t pad, const struct movement *movement)
{
	struct mav *mav = self;
	struct fleet_pad *p = &mav->fleet.pads[pad];
	const struct vehicle *vehicle =
		fleet_find(&mav->fleet, movement->aircraft);
	enum err err = check_reachable(mav, movement->aircraft);
	struct pad_state state;

	if (err != ERR_OK)
		return err;
	mav_pad_state(mav, pad, &state);
	if (driver_is_in_the_way(&state, movement))
		return ERR_BUSY;

	/* The pilot must get the next abort, even if its text is the last one.
	 */
	if (!p->is_cleared)
		mav_link(mav, vehicle)->text[0] = '\0';
	p->closed = false;
	p->is_cleared = true;
	p->movement = *movement;

	/* An abort that is still being repeated must not undo this. */
	mav_link(mav, vehicle)->must_warn = false;
	mav_end_go_around(mav, vehicle);
	return ERR_OK;
}

static void mav_resume(void *self, size_t pad, const struct movement *movement)
{
	struct fleet_pad *p = &((struct mav *)self)->fleet.pads[pad];

	if (p->is_cleared)
		return; /* the pad's other order is a landing */
	p->is_cleared = movement->is_arrival;
	p->resumed_until = movement->is_arrival ? 0 : movement->until;
	p->movement = *movement;
}

/* MAVLink cannot withdraw an authorisation, so an armed aircraft is left to its
 * pilot. It gets no order to disarm: it may lift off before that arrives. */
static enum err mav_abort(void *self, size_t pad)
{
	struct mav *mav = self;
	struct fleet_pad *p = &mav->fleet.pads[pad];
	const struct vehicle *vehicle =
		fleet_find(&mav->fleet, p->movement.aircraft);

	/* After a restart, the aircraft's address may not be known yet. */
	if (!p->is_cleared && vehicle != NULL && !vehicle->has_flown &&
		mav->fleet.now < p->resumed_until)
		mav_link(mav, vehicle)->must_warn = true;
	if (!p->is_cleared)
		return ERR_OK;
	p->is_cleared = false;
	if (vehicle == NULL)
		return ERR_UNREACHABLE;

	/* An aircraft that sends nothing may still receive this. */
	if (!p->movement.is_arrival && fleet_is_silent(&mav->fleet, vehicle))
		mav_link(mav, vehicle)->must_warn = true;
	if (p->movement.is_arrival)
		mav_go_around(mav, vehicle);
	else if (vehicle->reported == ON_GROUND)
		mav_send_text(
			mav, vehicle, "perch: not cleared, do not take off");
	return fleet_is_silent(&mav->fleet, vehicle) ? ERR_UNREACHABLE : ERR_OK;
}

static enum err mav_close(void *self, size_t pad)
{
	struct mav *mav = self;
	enum err err = mav_abort(self, pad);

	mav->fleet.pads[pad].closed = true;
	return err;
}

static void mav_open(void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;

	mav->fleet.now = mav->fleet.opened_at = now;
	mav->setup = *setup;
	fleet_read_settings(&mav->fleet, setup);
	unlisted_load(&mav->unlisted, setup);
	mav->system = (uint8_t)options_number(
		setup->options, "mavlink-system", 1, 255);
	visitors_open(mav);
}

static void mav_add_pads(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;

	(void)now;
	mav->setup = *setup;
	fleet_add_pads(&mav->fleet, setup);
	/* The file of the aircraft may have named a new pad too early. */
	mav->file.is_handled = false;
}

static void mav_end(void *self)
{
	visitors_close(self);
}

const struct driver driver_mavlink = {
	.name = "mavlink",
	.size = sizeof(struct mav),
	.settings = settings,
	/* ArduCopter needs about 100 s to descend from 120 m. */
	.landing_ms = 180000,
	.open = mav_open,
	.end = mav_end,
	.add_pads = mav_add_pads,
	.poll = mav_poll,
	.pad_state = mav_pad_state,
	.check_aircraft = check_reachable,
	.timetable = mav_timetable,
	.vacated = mav_vacated,
	.prepare = mav_prepare,
	.clear_departure = mav_clear,
	.clear_arrival = mav_clear,
	.resume = mav_resume,
	.abort = mav_abort,
	.close = mav_close,
};
