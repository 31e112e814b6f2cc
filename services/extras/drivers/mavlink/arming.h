/* drivers/mavlink/arming.h -- answers the question "may I arm?".
 *
 * PX4 and run/conf/perch-arming.lua ask with COMMAND_LONG 3001 (mavlink.io,
 * "Arm Authorization Protocol"). Each port that hears the aircraft gets the
 * request. PX4 obeys the first answer, and refuses to arm if none comes
 * (ArmAuthorization.cpp). So only two ports answer at all:
 *
 * - The port on whose pad the aircraft stands accepts or denies.
 * - The landing port of a flight under way accepts, so that the aircraft can go
 *   on after a stop in a field.
 */
#ifndef PERCH_DRIVERS_MAVLINK_ARMING_H
#define PERCH_DRIVERS_MAVLINK_ARMING_H

#include "lookout.h"

/* True if this frame asks this port for an authorisation. */
bool arming_is_request(
	const struct lookout *lookout, const struct mavlink_frame *frame);
void arming_answer(struct lookout *lookout, const struct vehicle *vehicle);
/* Return the end of the clearance to take off from the aircraft's pad, or 0. */
time_ms arming_cleared_until(
	const struct lookout *lookout, const struct vehicle *vehicle);
/* Find the flights to this port among its reservations. */
void arming_timetable(struct lookout *lookout,
	const struct perch_reservation *list, size_t count);
/* Note which of these flights have left, and send the answers that are due. */
void arming_poll(struct lookout *lookout);

#endif
