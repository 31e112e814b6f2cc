/* pilot/timed.c -- fly by the timetable, for an aircraft without an autopilot's
 * reports. The flight ends when its pad is empty again.
 */
#include "internal.h"

static void end_flight(struct pilot *pilot)
{
	const struct pilot_leg *take_off = &pilot->flight.legs[LEG_TAKE_OFF];
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];
	bool has_stayed = leg_is_over(take_off) &&
			  take_off->reservation.state != PERCH_RELEASED;

	if (take_off->read_height < landing->cursor.height ||
		take_off->proof_call != 0 || landing->proof_call != 0)
		return;

	if (leg_is_unknown(landing))
		pilot_end(pilot, PILOT_UNKNOWN, "old_blocks");
	else if (landing->reservation.state == PERCH_RELEASED &&
		 landing->was_on_pad)
		pilot_end(pilot, PILOT_GRANTED, "arrived");
	else
		pilot_end(pilot, PILOT_REFUSED,
			perch_state_name((has_stayed ? take_off : landing)
						 ->reservation.state));
}

/* The flight may end for its device only while nothing can start the aircraft.
 */
static bool has_device(struct pilot *pilot)
{
	const struct pilot_leg *legs = pilot->flight.legs;
	const struct pilot_leg *take_off = &legs[LEG_TAKE_OFF];

	if (take_off->reservation.state != PERCH_CONFIRMED ||
		take_off->sent_nonce != 0 || take_off->reservation.nonce != 0)
		return true;

	enum pilot_outcome outcome =
		pilot_check_device(pilot, legs[LEG_LANDING].reservation.end);
	if (outcome == PILOT_REFUSED)
		pilot_end(pilot, outcome,
			pilot->company.is_locked_out ? PILOT_LOCKED_OUT
						     : PILOT_DEVICE_ENDS)
			->may_repeat = false;
	return outcome == PILOT_GRANTED;
}

static void make_requests(struct pilot *pilot)
{
	const struct pilot_leg *legs = pilot->flight.legs;
	const struct perch_reservation *landing =
		&legs[LEG_LANDING].reservation;

	if (pilot->now >= legs[LEG_TAKE_OFF].reservation.start)
		pilot_request(pilot, LEG_TAKE_OFF);
	if (pilot->now < landing->start || !pilot_has_left(pilot))
		return;

	if (pilot->settings.declares_emergency &&
		landing->state == PERCH_CONFIRMED)
		pilot_declare(pilot, NULL);
	else if (!legs[LEG_LANDING].is_emergency)
		pilot_request(pilot, LEG_LANDING);
}

void pilot_serve_timed(struct pilot *pilot)
{
	const struct pilot_leg *landing = &pilot->flight.legs[LEG_LANDING];

	/* A closed network shows a removed device nothing. */
	if (pilot->company.is_locked_out && pilot_is_stale(pilot) &&
		pilot->now >= landing->reservation.end)
		pilot_end(pilot, PILOT_UNKNOWN, PILOT_LOCKED_OUT);
	else if (leg_is_over(landing))
		end_flight(pilot);
	else if (pilot_has_stayed(pilot))
		pilot_end(pilot, PILOT_REFUSED, "aborted");
	else if (landing->reservation.state != 0 && has_device(pilot))
		make_requests(pilot);
}
