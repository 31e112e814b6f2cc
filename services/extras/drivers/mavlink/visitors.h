/* drivers/mavlink/visitors.h -- adds and removes aircraft while the
 * controller runs.
 *
 * The file of mavlink-aircraft is read twice a second. A new text counts when
 * two readings agree, because an editor may be writing it. A wrong text changes
 * nothing. An aircraft whose entry stays the same is not disturbed.
 */
#ifndef PERCH_DRIVERS_MAVLINK_VISITORS_H
#define PERCH_DRIVERS_MAVLINK_VISITORS_H

#include "mavlink_send.h"

/* Read all aircraft, and open all sockets. A wrong setting or file ends the
 * program. */
void visitors_open(struct mav *mav);
void visitors_poll(struct mav *mav);
/* Warn once of each reservation whose aircraft is not listed. */
void visitors_log_unlisted(
	struct mav *mav, const struct perch_reservation *list, size_t count);
void visitors_close(struct mav *mav);

#endif
