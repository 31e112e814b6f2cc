/* drivers/mavlink/fleet_doubt.h -- the functions of fleet_doubt.c,
 * for the other files behind fleet.h.
 */
#ifndef PERCH_DRIVERS_MAVLINK_FLEET_DOUBT_H
#define PERCH_DRIVERS_MAVLINK_FLEET_DOUBT_H

#include "fleet.h"

/* Record that the aircraft may have come to stand on these pads by `at`. */
void doubt_pads(struct vehicle *vehicle, unsigned pads, time_ms at);
/* The same, if only a plan suggests that. */
void doubt_plan(struct vehicle *vehicle, unsigned pads, time_ms at);
/* Return the home pad, if it is in doubt since the aircraft was listed. */
unsigned doubt_unchecked_home(const struct vehicle *vehicle);
/* Doubt the pads on which it is due, unless it is known to be down. */
void doubt_due_pads(const struct fleet *fleet, struct vehicle *vehicle);
/* Follow the ledger's doubts about an aircraft, after its `due` is set. */
void doubt_read_ledger(const struct fleet *fleet, struct vehicle *vehicle);
/* Follow the ledger's doubts about unidentified and unlisted aircraft. */
void doubt_read_pad(struct fleet *fleet, int pad);
/* Record that this aircraft may be on the pad, if it is unlisted. */
void doubt_note_unlisted(struct fleet *fleet, int pad, const char *aircraft);
/* Return the pads on which the aircraft may be, although the ledger shows
 * nothing of that. */
unsigned doubt_unrecorded(
	const struct fleet *fleet, const struct vehicle *vehicle);
/* Return the doubted pads on which a QuadPlane may stand, although it reports
 * IN_AIR. In the mode QRTL, it can do so for minutes after a touchdown in a
 * radio gap. In another mode, it may be waiting, and must block nobody. */
unsigned doubt_below(const struct vehicle *vehicle);
/* Put the pads in doubt that such a QuadPlane seems to have left. After a
 * restart, or without a position, nothing shows that its IN_AIR is false. */
void doubt_note_lift_off(const struct fleet *fleet, struct vehicle *vehicle);
/* End the doubts about an aircraft that reports from the air. A QuadPlane keeps
 * doubt_below until it moves away or climbs. */
void doubt_end_in_air(const struct fleet *fleet, struct vehicle *vehicle);
/* Apply a settled position on the ground. The aircraft may stand on the doubted
 * pads within the error of that position. */
void doubt_locate(const struct fleet *fleet, struct vehicle *vehicle);

#endif
