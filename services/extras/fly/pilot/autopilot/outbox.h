/* fly/pilot/autopilot/outbox.h -- frames for the aircraft and its ground
 * station, and notes for the terminal, until autopilot.c delivers them.
 *
 * A full outbox drops new entries, as a radio link does.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_OUTBOX_H
#define PERCH_FLY_PILOT_AUTOPILOT_OUTBOX_H

#include "mavlink/common.h"

/* Ground stations show only texts with the aircraft's system id. So the wallet
 * sends as a component of the aircraft: MAV_COMP_ID_USER1. */
enum { COMPONENT_WALLET = 25, OUTBOX_SIZE = 48 };

struct autopilot_outbox {
	struct mavlink_frame frames[OUTBOX_SIZE];
	const char *notes[OUTBOX_SIZE]; /* constants, marked with N_ */
	size_t frame_count, note_count;
};

void outbox_frame(struct autopilot_outbox *out, struct mavlink_frame frame);
/* Add a command with two parameters; the others are 0. */
void outbox_command(struct autopilot_outbox *out, uint8_t system,
	enum mav_cmd command, float first, float second);
/* Add a request for a parameter. Its name has up to 16 bytes. */
void outbox_parameter(
	struct autopilot_outbox *out, uint8_t system, const char *name);
/* Add a text for the ground station, as autopilot_show describes. */
void outbox_text(struct autopilot_outbox *out, enum mav_severity severity,
	const char *text);
void outbox_note(struct autopilot_outbox *out, const char *note);

#endif
