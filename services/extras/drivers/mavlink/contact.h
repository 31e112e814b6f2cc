/* drivers/mavlink/contact.h -- the lookout's requests and warnings
 * to one aircraft.
 */
#ifndef PERCH_DRIVERS_MAVLINK_CONTACT_H
#define PERCH_DRIVERS_MAVLINK_CONTACT_H

#include "lookout.h"

struct lookout_contact *contact_of(
	struct lookout *lookout, const struct vehicle *vehicle);
/* Fill in the sender of a frame, and append the frame to the outbox. */
void contact_send(struct lookout *lookout, const struct vehicle *to,
	struct mavlink_frame *frame);
/* Send a warning to the pilot, of at most MAVLINK_TEXT_MAX bytes. */
void contact_warn(
	struct lookout *lookout, const struct vehicle *to, const char *text);
/* Warn the pilot not to land here, unless the aircraft is down or must land. */
void contact_forbid_landing(
	struct lookout *lookout, const struct vehicle *vehicle);
/* Send the requests and warnings that are due. */
void contact_poll(struct lookout *lookout, const struct vehicle *vehicle);
/* Process a COMMAND_ACK. */
void contact_read_answer(struct lookout *lookout, const struct vehicle *from,
	const struct mavlink_frame *frame);

#endif
