/* port/core/obstacle.h -- the reasons why an aircraft is not cleared.
 */
#ifndef PERCH_PORT_CORE_OBSTACLE_H
#define PERCH_PORT_CORE_OBSTACLE_H

#include <stdbool.h>

enum core_obstacle {
	OBSTACLE_NONE,
	OBSTACLE_NO_LEDGER, /* the ledger was not read yet */
	OBSTACLE_CUT_OFF, /* no majority confirms that the ledger is current */
	OBSTACLE_UNMEASURED, /* the pad's state is unknown or too old */
	OBSTACLE_NOT_THERE,  /* the aircraft is not on the pad */
	OBSTACLE_OCCUPIED,   /* another aircraft is on the pad */
	OBSTACLE_BLOCKED,    /* the pad is blocked after an incursion */
	OBSTACLE_CLOSED,
	OBSTACLE_STOPPED,     /* by a person, or by its button */
	OBSTACLE_OLD_REQUEST, /* this request must not start the aircraft */
	OBSTACLE_GROUP,  /* another aircraft is cleared for the same approach */
	OBSTACLE_MOVING, /* another aircraft is possibly on the approach */
	OBSTACLE_EARLY,  /* the reserved time has not begun */
	OBSTACLE_LATE,   /* too little of the reserved time is left */
	OBSTACLE_GROUND, /* the arriving aircraft has not taken off yet */
	OBSTACLE_WEATHER,
	OBSTACLE_NO_NAME,     /* the reservation names no aircraft */
	OBSTACLE_UNLISTED,    /* the device would not see this aircraft */
	OBSTACLE_SILENT,      /* the device gets no reports of this aircraft */
	OBSTACLE_REFUSED,     /* the pad's device refuses */
	OBSTACLE_RECOVERING,  /* the pad is still reported as unusable */
	OBSTACLE_UNREADY,     /* the device has not confirmed its preparation */
	OBSTACLE_DESTINATION, /* that port cannot land the aircraft */
	OBSTACLE_UNANSWERED,  /* too few nodes say whether it can */
	OBSTACLE_NO_SLOT,     /* a contingent landing that is no emergency */
	OBSTACLE_TOO_MANY,    /* an emergency has left two pad groups already */
	OBSTACLE_UNSEEN, /* its operator's unseen emergency has another group */
	/* These two are no obstacles, but a contradiction between ports. */
	OBSTACLE_DISPUTED,  /* a port reports that it is on the ground there */
	OBSTACLE_ELSEWHERE, /* landed here, but flies to another port */
	/* An object without a name is where a cleared take-off stood. */
	OBSTACLE_UNIDENTIFIED,
	OBSTACLE_OBJECT, /* the same, where a cleared landing is to end */
	OBSTACLES,
};

/* Return a name for JSON, such as "unmeasured". */
const char *core_obstacle_name(enum core_obstacle obstacle);
/* Return why an aircraft is not cleared, and what to do about it. */
const char *core_obstacle_text(enum core_obstacle obstacle, bool japanese);

#endif
