/* controller/core/note.h -- the facts about a reservation that its record in
 * the timetable lacks. operations.h keeps them. */
#ifndef PERCH_CONTROLLER_CORE_NOTE_H
#define PERCH_CONTROLLER_CORE_NOTE_H

#include <perch/client.h>

#include "controller/core/limits.h"
#include "controller/driver.h"

/* The last report of the port from which a flight takes off. */
struct core_origin {
	bool is_grounded;
	char port[DRIVER_NAME_SIZE]; /* "" once the aircraft has left */
	uint64_t height;
};

/* The operations about one reservation (operations.h). */
struct core_note {
	struct perch_id id;
	uint64_t first_height, height; /* the oldest and the newest block */
	int64_t time;                  /* the newest block's time */
	int64_t listed_at; /* when a timetable last had the reservation */
	/* Its pilot's emergency is the last operation that has changed what the
	 * reservation permits. That operation is in the block at
	 * `basis_height`. */
	bool is_emergency;
	uint64_t basis_height;
	int pad;       /* the emergency's pad; -1: at another port */
	int64_t start; /* the start of the emergency's window */
	bool insists;  /* the pilot wants that pad even if it is closed */
	int64_t cleared_until; /* the latest end of its clearances; 0: none */
	struct core_origin origin;
};

#endif
