/* controller/drivers/mavlink/memory.h -- keeps the lookout's memory in the data
 * folder, as marks (io/marks.h).
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_MEMORY_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_MEMORY_H

#include "mavlink_send.h"

/* Read all claims, also those of unlisted aircraft. */
void memory_load_claims(struct fleet *fleet, const struct driver_setup *setup);
/* Like fleet_add, with the marks that the aircraft has from before. */
struct vehicle *memory_add(struct fleet *fleet,
	const struct driver_setup *setup, const char *aircraft, int home);
/* Write one change at most, so that a poll stays short. Returns false if there
 * is none, or if the disk has failed within the last 10 s. */
bool memory_save_claims(struct fleet *fleet, const struct driver_setup *setup);
/* The same for the claims of unlisted.h. */
void memory_load_unlisted(struct mav *mav);
bool memory_save_unlisted(struct mav *mav);
/* Read and write fleet.last_ended. Write it after the claims that it has made.
 */
void memory_load_ended(struct mav *mav);
void memory_save_ended(struct mav *mav);
/* Read `has_left` of each new flight, and write its changes. */
void memory_sync_flights(struct mav *mav);
/* Read and write the times of the staff's reports that a pad is empty. */
void memory_load_vacated(struct mav *mav);
void memory_save_vacated(struct mav *mav);

#endif
