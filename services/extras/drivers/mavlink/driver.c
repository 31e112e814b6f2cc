/* drivers/mavlink/driver.c -- `mavlink`: aircraft that speak MAVLink
 * over UDP, such as those with PX4 or ArduPilot.
 *
 * The message EXTENDED_SYS_STATE reports whether an aircraft is on the ground.
 * From these reports lookout.h finds out what is on each pad. This file gives
 * it sockets, files and the log.
 *
 * The arm authorisation holds back a departure (arming.h). MAVLink has no such
 * message for a landing: there, only the operator waits for the clearance.
 *
 * Only the autopilot speaks for an aircraft. Its companion computer, camera and
 * others send messages with the same system id. mavlink_receive.h decides from
 * which autopilot a message comes.
 */
#include "controller/driver.h"

#include "mavlink_receive.h"
#include "memory.h"
#include "pad_settings.h"
#include "visitors.h"

static const struct setting settings[] = {
	{"mavlink-listen", "HOST:PORT",
		"mavlink: UDP address on which to receive the aircraft's "
		"messages, like [::]:14560 for all of IPv4 and IPv6 (default: "
		"127.0.0.1:14560, which only this machine can reach; with "
		"mavlink-vehicles, port 14550)"},
	{"mavlink-aircraft", "FILE",
		"mavlink: file that lists the aircraft, each with its own key "
		"or UDP port. Changes take effect without a restart"},
	{"mavlink-key", "FILE",
		"mavlink: file with the signing passphrase, or with the "
		"signing key as 64 hex digits. If this option is set, unsigned "
		"messages from the aircraft in --mavlink-vehicles are ignored"},
	{"mavlink-system", "ID",
		"mavlink: system id of this controller, 1 to 255, as in PX4's "
		"COM_ARM_AUTH_ID (default: 10)",
		"10"},
	{"mavlink-vehicles", "LIST",
		"mavlink: list of aircraft, each as system id, serial number "
		"and optionally its home pad, like 1:JA01XY:A,2:JA02XY"},
	{"mavlink-radius", "M",
		"mavlink: distance up to which an aircraft counts as on the "
		"pad, in metres (default: 5)",
		"5"},
	{"mavlink-beacon", "ID",
		"mavlink: system id of a beacon, which is a transmitter that "
		"is always on. While the controller receives messages from "
		"neither the beacon nor an aircraft, the port is not ready"},
	{0},
};

static void mav_poll(void *self, time_ms now)
{
	struct mav *mav = self;

	lookout_set_time(&mav->lookout, now);
	visitors_poll(mav);
	mav_receive(mav);
	beacon_poll(&mav->beacon, now);
	lookout_poll(&mav->lookout);

	memory_sync_flights(mav);
	mav_send_heartbeats(mav);
	mav_send_outbox(mav);
	if (mav->only_holds)
		return;

	mav_log_notes(mav);
	memory_save_marks(&mav->lookout.fleet, &mav->setup);
}

static void mav_pad_state(const void *self, size_t pad, struct pad_state *out)
{
	const struct mav *mav = self;

	fleet_pad_state(&mav->lookout.fleet, pad, out);
	out->is_deaf = beacon_is_silent(&mav->beacon, mav->lookout.fleet.now);
}

static void mav_vacated(void *self, size_t pad, time_ms at)
{
	struct mav *mav = self;

	fleet_vacated(&mav->lookout.fleet, pad, at);
}

static void mav_record(void *self, const struct perch_port *record)
{
	struct mav *mav = self;

	fleet_record(&mav->lookout.fleet, record);
}

static void mav_timetable(
	void *self, const struct perch_reservation *list, size_t count)
{
	struct mav *mav = self;

	lookout_timetable(&mav->lookout, list, count);
	memory_sync_flights(mav);
	visitors_log_unlisted(mav, list, count);
}

static enum err mav_check_aircraft(const void *self, const char *aircraft)
{
	const struct mav *mav = self;

	return lookout_check_aircraft(&mav->lookout, aircraft);
}

static void mav_list_aircraft(const void *self, struct aircraft_tags *out)
{
	const struct mav *mav = self;

	lookout_list_aircraft(&mav->lookout, out);
}

static enum err mav_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	struct mav *mav = self;

	return lookout_prepare(&mav->lookout, pad, movement);
}

static enum err mav_clear(
	void *self, size_t pad, const struct movement *movement)
{
	struct mav *mav = self;

	return lookout_clear(&mav->lookout, pad, movement);
}

static void mav_resume(void *self, size_t pad, const struct movement *movement)
{
	struct mav *mav = self;

	lookout_resume(&mav->lookout, pad, movement);
}

static enum err mav_abort(void *self, size_t pad)
{
	struct mav *mav = self;

	if (mav->only_holds)
		mav_unmute(mav, mav->lookout.fleet.pads[pad].movement.aircraft);
	enum err err = lookout_abort(&mav->lookout, pad);

	mav_send_outbox(mav);
	return err;
}

static enum err mav_close(void *self, size_t pad)
{
	struct mav *mav = self;
	enum err err = lookout_close(&mav->lookout, pad);

	mav_send_outbox(mav);
	return err;
}

static void mav_open(void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;
	uint8_t system = (uint8_t)options_number(
		setup->options, "mavlink-system", 1, 255);

	mav->setup = *setup;
	lookout_start(&mav->lookout, &mav->setup, system, now);
	pad_settings_read(&mav->lookout.fleet, setup);
	memory_load_doubts(&mav->lookout.fleet, setup);
	beacon_open(&mav->beacon, setup, system, now);
	visitors_open(mav);
}

/* Without the timetable, the driver's view of the pads is wrong, so it stores
 * nothing. It only tells a pilot that an earlier order is withdrawn. */
static bool mav_open_to_hold(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;
	struct driver_setup without_data = *setup;

	if (!setup->has_take_off && !setup->has_landing)
		return false;
	without_data.data = NULL;
	mav->only_holds = true;
	mav_open(mav, &without_data, now);
	return true;
}

static void mav_add_pads(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;

	(void)now;
	mav->setup = *setup;
	pad_settings_read(&mav->lookout.fleet, setup);
	/* The file of the aircraft may have named a new pad too early. */
	mav->file.is_handled = false;
}

static void mav_move_pads(void *self, const struct driver_setup *setup)
{
	struct mav *mav = self;

	mav->setup = *setup;
	pad_settings_read(&mav->lookout.fleet, setup);
}

static void mav_end(void *self)
{
	visitors_close(self);
}

const struct driver driver_mavlink = {
	.name = "mavlink",
	.size = sizeof(struct mav),
	.settings = settings,
	.landing_ms = LOOKOUT_LANDING_MS,
	.open = mav_open,
	.open_to_hold = mav_open_to_hold,
	.end = mav_end,
	.add_pads = mav_add_pads,
	.move_pads = mav_move_pads,
	.poll = mav_poll,
	.pad_state = mav_pad_state,
	.check_aircraft = mav_check_aircraft,
	.list_aircraft = mav_list_aircraft,
	.timetable = mav_timetable,
	.record = mav_record,
	.vacated = mav_vacated,
	.prepare = mav_prepare,
	.clear_departure = mav_clear,
	.clear_arrival = mav_clear,
	.resume = mav_resume,
	.abort = mav_abort,
	.close = mav_close,
};
