/* drivers/mavlink/lookout.c -- see lookout.h.
 */
#include "lookout.h"

#include <string.h>

#include "arming.h"
#include "contact.h"
#include "contract/readiness/lease_book.h"

void lookout_start(struct lookout *lookout, const struct driver_setup *setup,
	uint8_t system, time_ms now)
{
	lookout->setup = setup;
	lookout->system = system;
	lookout->fleet.now = lookout->fleet.opened_at = now;
	lookout->fleet.japanese = setup->japanese;
}

static void set_contact_back(struct lookout_contact *contact, time_ms step)
{
	time_ms *const times[] = {&contact->at, &contact->position_at,
		&contact->request_at, &contact->text_at, &contact->uncleared_at,
		&contact->missed_at, &contact->flight.until,
		&contact->flight.answer_at};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		fleet_move_back(times[i], step);
}

void lookout_set_time(struct lookout *lookout, time_ms now)
{
	time_ms step = lookout->fleet.now - now;

	if (step > 0) {
		fleet_set_back(&lookout->fleet, step);
		for (size_t i = 0; i < lookout->fleet.vehicle_count; i++)
			set_contact_back(&lookout->contacts[i], step);
	}
	lookout->fleet.now = now;
}

/* ---- receiving messages ---- */

enum { ARDUPLANE_QRTL = 21 }; /* ArduPlane/mode.h */

/* Version 2 leaves out zeros at the end, so a heartbeat that is cut short would
 * read as "disarmed". A whole one has a status or a version after its mode. */
static void on_heartbeat(struct lookout *lookout, struct vehicle *vehicle,
	struct mavlink_heartbeat beat)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);
	bool is_armed = (beat.base_mode & MODE_ARMED) != 0;
	bool has_armed = is_armed && vehicle->disarmed_at != 0;
	bool is_whole = beat.system_status != 0 || beat.mavlink_version != 0;

	vehicle->disarmed_at = !is_armed && is_whole ? lookout->fleet.now : 0;
	vehicle->is_in_failsafe =
		beat.system_status == MAV_STATE_CRITICAL ||
		beat.system_status == MAV_STATE_EMERGENCY ||
		beat.system_status == MAV_STATE_FLIGHT_TERMINATION;
	vehicle->has_other_mode = beat.autopilot != AUTOPILOT_ARDUPILOT ||
				  beat.custom_mode != ARDUPLANE_QRTL;
	if (!is_armed && !is_whole && !contact->was_cut_short) {
		contact->was_cut_short = true;
		contact->notes |= LOOKOUT_CUT_SHORT;
	}

	if (beat.autopilot == AUTOPILOT_ARDUPILOT && !contact->is_ardupilot) {
		contact->is_ardupilot = true;
		contact->notes |= LOOKOUT_ARDUPILOT;
	}

	if (contact->must_warn && vehicle->reported != UNDEFINED) {
		contact->must_warn = false;
		if (vehicle->reported == ON_GROUND)
			contact_warn(lookout, vehicle,
				"perch: not cleared, do not take off");
	}

	if (has_armed && vehicle->place == PLACE_PAD &&
		arming_cleared_until(lookout, vehicle) < lookout->fleet.now) {
		contact_warn(lookout, vehicle,
			"perch: not cleared, do not take off");
		contact->notes |= LOOKOUT_ARMED_UNCLEARED;
	}
}

static void on_position(struct lookout *lookout, struct vehicle *vehicle,
	struct mavlink_global_position_int at)
{
	contact_of(lookout, vehicle)->position_at = lookout->fleet.now;
	vehicle->altitude = at.alt;
	fleet_position(&lookout->fleet, vehicle, at.lat, at.lon);
	fleet_sink_rate(&lookout->fleet, vehicle, at.vz);
}

static void on_state(struct lookout *lookout, struct vehicle *vehicle,
	struct mavlink_extended_sys_state state)
{
	vehicle->is_vtol = state.vtol_state != 0;
	fleet_landed(&lookout->fleet, vehicle, state.landed_state);
}

void lookout_receive(struct lookout *lookout, struct vehicle *vehicle,
	const struct mavlink_frame *frame)
{
	fleet_received(&lookout->fleet, vehicle);
	contact_of(lookout, vehicle)->at = lookout->fleet.now;

	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(lookout, vehicle, mavlink_unpack_heartbeat(frame));
	else if (frame->message == MAVLINK_COMMAND_ACK)
		contact_read_answer(lookout, vehicle, frame);
	else if (frame->message == MAVLINK_EXTENDED_SYS_STATE)
		on_state(lookout, vehicle,
			mavlink_unpack_extended_sys_state(frame));
	else if (frame->message == MAVLINK_GLOBAL_POSITION_INT)
		on_position(lookout, vehicle,
			mavlink_unpack_global_position_int(frame));
	else if (arming_is_request(lookout, frame))
		arming_answer(lookout, vehicle);
}

void lookout_poll(struct lookout *lookout)
{
	arming_poll(lookout);
	for (size_t i = 0; i < lookout->fleet.vehicle_count; i++)
		contact_poll(lookout, &lookout->fleet.vehicles[i]);
	fleet_expect(&lookout->fleet);
}

/* ---- calls of the controller ---- */

void lookout_timetable(struct lookout *lookout,
	const struct perch_reservation *list, size_t count)
{
	fleet_timetable(&lookout->fleet, lookout->setup, list, count);
	arming_timetable(lookout, list, count);
}

/* Return ERR_OK if the aircraft is known and not silent. */
enum err lookout_check_aircraft(
	const struct lookout *lookout, const char *aircraft)
{
	const struct vehicle *vehicle = fleet_find(&lookout->fleet, aircraft);

	if (vehicle == NULL)
		return ERR_NOT_FOUND;
	return fleet_is_silent(&lookout->fleet, vehicle) ? ERR_UNREACHABLE
							 : ERR_OK;
}

_Static_assert((int)FLEET_VEHICLES_MAX <= AIRCRAFT_TAGS_MAX,
	"a heartbeat has the whole list");

void lookout_list_aircraft(
	const struct lookout *lookout, struct aircraft_tags *out)
{
	const struct fleet *fleet = &lookout->fleet;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (fleet->vehicles[i].is_listed)
			aircraft_tags_add(
				out, view_text(fleet->vehicles[i].aircraft));
	}

	/* Without any tag, the port would accept all aircraft. */
	if (out->size == 0)
		aircraft_tags_add(out, view_text(""));
}

enum err lookout_prepare(
	struct lookout *lookout, size_t pad, const struct movement *movement)
{
	enum err err = lookout_check_aircraft(lookout, movement->aircraft);

	if (err == ERR_OK)
		lookout->fleet.pads[pad].closed = false;
	return err;
}

enum err lookout_clear(
	struct lookout *lookout, size_t pad, const struct movement *movement)
{
	struct fleet *fleet = &lookout->fleet;
	struct fleet_pad *p = &fleet->pads[pad];
	const struct vehicle *vehicle = fleet_find(fleet, movement->aircraft);
	enum err err = lookout_check_aircraft(lookout, movement->aircraft);
	struct pad_state state;

	if (err != ERR_OK)
		return err;
	fleet_pad_state(fleet, pad, &state);
	if (driver_is_in_the_way(&state, movement))
		return ERR_BUSY;

	/* Clear the last text for a new order. Otherwise the next abort could
	 * be dropped as a repetition of that text, and not reach the pilot. */
	if (!p->is_cleared) {
		contact_of(lookout, vehicle)->text[0] = '\0';
		p->is_approached = false;

		/* This process may end before a timetable has the clearance. */
		fleet_cleared(&fleet->vehicles[vehicle - fleet->vehicles],
			(int)pad, movement->is_arrival, movement->until);
	}
	p->closed = false;
	p->is_cleared = true;
	p->movement = *movement;

	/* An abort that is still being repeated must not undo this. */
	contact_of(lookout, vehicle)->must_warn = false;
	contact_of(lookout, vehicle)->missed_at = 0;
	return ERR_OK;
}

void lookout_resume(
	struct lookout *lookout, size_t pad, const struct movement *movement)
{
	struct fleet_pad *p = &lookout->fleet.pads[pad];

	if (p->is_cleared)
		return; /* the pad's other order is a landing */
	p->is_cleared = movement->is_arrival;
	p->resumed_until = movement->is_arrival ? 0 : movement->until;
	p->movement = *movement;
}

/* MAVLink cannot withdraw an authorisation, so an armed aircraft is left to its
 * pilot. It gets no order to disarm: it may lift off before that arrives. */
enum err lookout_abort(struct lookout *lookout, size_t pad)
{
	struct fleet_pad *p = &lookout->fleet.pads[pad];
	const struct vehicle *vehicle =
		fleet_find(&lookout->fleet, p->movement.aircraft);

	/* After a restart, the aircraft's address may not be known yet. */
	if (!p->is_cleared && vehicle != NULL && !vehicle->has_flown &&
		lookout->fleet.now < p->resumed_until)
		contact_of(lookout, vehicle)->must_warn = true;
	if (!p->is_cleared)
		return ERR_OK;
	p->is_cleared = false;
	if (vehicle == NULL)
		return ERR_UNREACHABLE;

	/* An aircraft that sends nothing may still receive this. */
	if (!p->movement.is_arrival &&
		fleet_is_silent(&lookout->fleet, vehicle))
		contact_of(lookout, vehicle)->must_warn = true;
	if (p->movement.is_arrival)
		contact_forbid_landing(lookout, vehicle);
	else if (vehicle->reported == ON_GROUND)
		contact_warn(lookout, vehicle,
			"perch: not cleared, do not take off");
	return fleet_is_silent(&lookout->fleet, vehicle) ? ERR_UNREACHABLE
							 : ERR_OK;
}

enum err lookout_close(struct lookout *lookout, size_t pad)
{
	enum err err = lookout_abort(lookout, pad);

	lookout->fleet.pads[pad].closed = true;
	return err;
}
