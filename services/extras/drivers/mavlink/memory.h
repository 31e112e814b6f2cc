/* drivers/mavlink/memory.h -- keeps what the ledger does not store
 * in the data folder, as marks (io/marks.h).
 *
 * A doubt is stored only until the ledger has it, so that it survives a restart
 * while the controller is cut off from the nodes.
 */
#ifndef PERCH_DRIVERS_MAVLINK_MEMORY_H
#define PERCH_DRIVERS_MAVLINK_MEMORY_H

#include "mavlink_send.h"

/* Read all doubts, also those about unlisted aircraft. */
void memory_load_doubts(struct fleet *fleet, const struct driver_setup *setup);
/* Like fleet_add, with the marks that the aircraft has from before. */
struct vehicle *memory_add(struct fleet *fleet,
	const struct driver_setup *setup, const char *aircraft, int home);
/* Write one change at most, so that a poll stays short. Returns false if there
 * is none, or if the disk has failed within the last 10 s. */
bool memory_save_marks(struct fleet *fleet, const struct driver_setup *setup);
/* Read `has_left` of each new flight, and write its changes. */
void memory_sync_flights(struct mav *mav);

#endif
