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
 * others send messages with the same system id. senders.h decides whether a
 * message really comes from the autopilot.
 */
#include "controller/driver.h"

#include <perch/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "arming.h"
#include "service/log.h"

enum {
	DATAGRAMS_MAX = 256, /* most datagrams of one socket in a poll */
	DATAGRAM_MAX = 2048,
};

static const struct setting settings[] = {
	{"mavlink-listen", "HOST:PORT",
		"mavlink: UDP address to which the aircraft send, like "
		"[::]:14550 for all of IPv4 and IPv6 (default: "
		"127.0.0.1:14550, which only this machine reaches)",
		"127.0.0.1:14550"},
	{"mavlink-key", "FILE",
		"mavlink: file with the passphrase of the signatures, or with "
		"their key as 64 hex digits. Then only signed messages count"},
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

static const char *address_text(
	char out[ENDPOINT_SIZE], const union socket_address *address)
{
	struct endpoint endpoint = endpoint_of(socket_address_ip(&address->any),
		socket_address_port(&address->any));

	return endpoint_print_bare(out, &endpoint);
}

/* Log why the messages of an aircraft do not count. */
static void log_fault(const struct vehicle *vehicle,
	const struct senders *senders, enum claim fault,
	const union socket_address *from)
{
	char address[ENDPOINT_SIZE], other[ENDPOINT_SIZE];

	if (fault == CLAIM_UNSIGNED)
		log_warn("mavlink",
			"messages of %s from %s have no valid signature, so "
			"they do not count. If it is really there, give its "
			"autopilot the key of mavlink-key",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_LATE)
		log_warn("mavlink",
			"messages of %s from %s were signed more than a minute "
			"ago, so they do not count. Perhaps somebody repeats "
			"them. If not, correct the clock of its autopilot or "
			"of this machine",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_REPEATED)
		log_warn("mavlink",
			"signatures of %s from %s have a timestamp that is not "
			"later than the one before, so these messages do not "
			"count. Let the sender raise the timestamp with each "
			"message, and send them by one route. If it does, "
			"somebody repeats them",
			vehicle->aircraft, address_text(address, from));
	else if (fault == CLAIM_DISPUTED)
		log_warn("mavlink",
			"%s and %s both send as %s (system id %u), so every "
			"pad on which it could be is unknown. Give each "
			"aircraft its own system id and a single link. If one "
			"sender is a stranger, set mavlink-key",
			address_text(address, &senders->last[0].address),
			address_text(other, &senders->last[1].address),
			vehicle->aircraft, vehicle->system);
}

static struct vehicle *find_system(struct fleet *fleet, uint8_t system)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (fleet->vehicles[i].is_listed &&
			fleet->vehicles[i].system == system)
			return &fleet->vehicles[i];
	}
	return NULL;
}

/* True if a sender that does not count needs a signed frame from us. An
 * autopilot without a clock takes the time from it. ArduPilot with a new key
 * goes on in version 1, which has no signatures, until it gets version 2. */
static bool needs_greeting(const struct mavlink_frame *frame, enum claim claim)
{
	return claim == CLAIM_LATE ||
	       (claim == CLAIM_UNSIGNED && frame->version == 1);
}

/* Return the aircraft that sent a message, or NULL if it does not count. */
static struct vehicle *find_sender(struct mav *mav,
	const struct mavlink_frame *frame, const struct udp_route *from)
{
	struct vehicle *vehicle = find_system(&mav->fleet, frame->system);
	struct vehicle_link *link;
	enum claim claim;

	if (vehicle == NULL)
		return NULL;
	link = mav_link(mav, vehicle);
	claim = senders_check(&link->senders, frame, &from->remote,
		mav->fleet.now, mav->key != NULL);
	if (claim == CLAIM_VALID || claim == CLAIM_DISPUTED ||
		claim == CLAIM_LATE)
		fleet_received(&mav->fleet, vehicle);
	if (claim == CLAIM_VALID) {
		link->route = *from;
		link->at = mav->fleet.now;
		return vehicle;
	}
	if (claim == CLAIM_DISPUTED)
		vehicle->reported_at = 0; /* as if it had never reported */
	if (needs_greeting(frame, claim) &&
		senders_may_greet(
			&link->senders, &from->remote, mav->fleet.now))
		mav_send_heartbeat(mav, vehicle, from);
	if (senders_is_new_fault(&link->senders, claim, mav->fleet.now))
		log_fault(vehicle, &link->senders, claim, &from->remote);
	return NULL;
}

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

static void on_frame(struct mav *mav, const struct mavlink_frame *frame,
	const struct udp_route *from)
{
	struct vehicle *vehicle = frame->component == COMPONENT_AUTOPILOT
					  ? find_sender(mav, frame, from)
					  : NULL;

	if (vehicle == NULL)
		return;
	if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		mav_link(mav, vehicle)->position_at = mav->fleet.now;

	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(mav, vehicle, frame->payload);
	else if (frame->message == MAVLINK_COMMAND_ACK)
		mav_read_answer(mav, vehicle, frame->payload);
	else if (frame->message == MAVLINK_EXTENDED_SYS_STATE)
		fleet_landed(&mav->fleet, vehicle, frame->payload[1]);
	else if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		fleet_position(&mav->fleet, vehicle,
			mavlink_i32(frame->payload + 4),
			mavlink_i32(frame->payload + 8));
	else if (arming_is_request(mav, frame))
		arming_answer(mav, vehicle);
}

static void receive(struct mav *mav, int fd)
{
	for (int i = 0; i < DATAGRAMS_MAX; i++) {
		uint8_t bytes[DATAGRAM_MAX];
		struct udp_route from;
		struct mavlink_frame frame;
		ssize_t got = udp_receive(fd, bytes, sizeof(bytes), &from);
		size_t at = 0;

		if (got < 0)
			break;
		while (mavlink_read(&frame, &at, view_of(bytes, (size_t)got),
			       mav->key) == ERR_OK)
			on_frame(mav, &frame, &from);
	}
}

/* ---- functions of the driver ---- */

static void mav_poll(void *self, time_ms now)
{
	struct mav *mav = self;

	mav->fleet.now = now;
	for (size_t i = 0; i < mav->listener.count; i++)
		receive(mav, mav->listener.fds[i]);
	arming_poll(mav);
	mav_send_due(mav);
	fleet_expect(&mav->fleet);
	fleet_save(&mav->fleet, &mav->setup);
}

static void mav_pad_state(const void *self, size_t pad, struct pad_state *out)
{
	fleet_pad_state(&((const struct mav *)self)->fleet, pad, out);
}

static void mav_vacated(void *self, size_t pad, time_ms at)
{
	fleet_vacated(&((struct mav *)self)->fleet, pad, at);
}

static void mav_timetable(
	void *self, const struct perch_reservation *list, size_t count)
{
	struct mav *mav = self;

	fleet_timetable(&mav->fleet, &mav->setup, list, count);
	arming_timetable(mav, list, count);
}

/* Return ERR_OK if the aircraft is known and not silent. */
static enum err check_reachable(const struct mav *mav, const char *aircraft)
{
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
	enum err err = check_reachable(mav, movement->aircraft);

	if (err != ERR_OK)
		return err;
	mav->fleet.pads[pad].closed = false;
	mav->fleet.pads[pad].is_cleared = true;
	mav->fleet.pads[pad].movement = *movement;
	/* A go-around that is still being repeated must not undo this. */
	mav_end_go_around(mav, fleet_find(&mav->fleet, movement->aircraft));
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

/* ---- reading the settings ---- */

static void read_key(struct mav *mav, const struct driver_setup *setup)
{
	const char *path = options_text(setup->options, "mavlink-key");
	const char *why;

	if (path == NULL)
		return;
	why = signing_read_key(&mav->key_bytes, path);
	if (why != NULL)
		driver_refuse(setup, "mavlink-key", path, why);
	mav->key = &mav->key_bytes;
}

/* Open the sockets of the setting mavlink-listen. */
static void listen_on(struct mav *mav, const struct driver_setup *setup)
{
	mav->listener =
		listener_open(setup->options, "mavlink-listen", SOCK_DGRAM);
	for (size_t i = 0; i < mav->listener.count; i++)
		udp_prepare(mav->listener.fds[i]);

	if (mav->key == NULL && mav->listener.is_public)
		log_warn("mavlink",
			"whoever reaches %s can send in the name of an "
			"aircraft, because no signature is required. Set "
			"mavlink-key",
			options_text(setup->options, "mavlink-listen"));
}

static void mav_open(void *self, const struct driver_setup *setup, time_ms now)
{
	struct mav *mav = self;

	mav->fleet.now = mav->fleet.opened_at = now;
	mav->setup = *setup;
	fleet_read_settings(&mav->fleet, setup);
	mav->system = (uint8_t)options_number(
		setup->options, "mavlink-system", 1, 255);
	read_key(mav, setup);
	listen_on(mav, setup);
}

static void mav_end(void *self)
{
	listener_close(&((struct mav *)self)->listener);
}

const struct driver driver_mavlink = {
	.name = "mavlink",
	.size = sizeof(struct mav),
	.settings = settings,
	.open = mav_open,
	.end = mav_end,
	.poll = mav_poll,
	.pad_state = mav_pad_state,
	.timetable = mav_timetable,
	.vacated = mav_vacated,
	.prepare = mav_prepare,
	.clear_departure = mav_clear,
	.clear_arrival = mav_clear,
	.resume = mav_resume,
	.abort = mav_abort,
	.close = mav_close,
};
