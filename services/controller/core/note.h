/* controller/core/note.h -- the facts about a reservation that its record in
 * the timetable lacks. operations.h keeps them. */
#ifndef PERCH_CONTROLLER_CORE_NOTE_H
#define PERCH_CONTROLLER_CORE_NOTE_H

#include <perch/client.h>

#include "controller/core/limits.h"
#include "controller/driver.h"

/* The permission for a reservation's movement. */
enum core_basis {
	BASIS_NONE,
	BASIS_CLEARANCE,
	BASIS_EMERGENCY, /* its pilot has declared one */
};

/* The last report of the port from which a flight takes off. */
struct core_origin {
	bool is_grounded;
	char port[DRIVER_NAME_SIZE]; /* "" once the aircraft has left */
	uint64_t height;
};

/* A reservation's pad, as the receipt of one operation shows it. */
struct core_place {
	uint64_t height; /* 0: unknown */
	int pad;         /* -1: at another port */
};

/* The staff's `revoke`, while operations before it may be missing (revoke.h).
 */
struct core_revoke {
	struct perch_id reservation;
	uint64_t height;
	struct core_place place; /* the last one before it, so far */
	bool has_stopped;        /* the pad that follows from `place` */
};

/* The operations about one reservation (operations.h). */
struct core_note {
	struct perch_id id;
	uint64_t first_height, height; /* the oldest and the newest block */
	int64_t time;                  /* the newest block's time */
	int64_t listed_at; /* when a timetable last had the reservation */
	int64_t end;       /* its window's end then, or 0 */
	enum core_basis basis;
	uint64_t basis_height;
	int pad;                 /* the basis' pad; -1: at another port */
	int64_t start;           /* the start of the basis' window */
	bool names_pad;          /* the pilot insists on the emergency's pad */
	int64_t cleared_until;   /* the latest end of its clearances; 0: none */
	int64_t aborted_at;      /* time of the last abort; 0: none */
	uint64_t revoked_height; /* the staff's last `revoke` of it */
	struct core_place places[CORE_PLACES_MAX]; /* the newest, unordered */
	struct core_origin origin;
};

#endif
