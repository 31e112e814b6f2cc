/* port/core/limits.h -- the core's limits of time, in ms, and of size. */
#ifndef PERCH_PORT_CORE_LIMITS_H
#define PERCH_PORT_CORE_LIMITS_H

enum {
	CORE_MEASURED_MS = 4000, /* age limit of measurements; ledger's: 5000 */
	CORE_UNKNOWN_MS = 5000,  /* time until trouble is reported */
	CORE_PRECAUTION_MS = 10000, /* the same for pad_state.is_precaution */
	CORE_TOUCHDOWN_MS = 20000,  /* and for pad_state.has_touched_down */
	CORE_SYNCED_MS = 4000, /* how long the ledger counts as current after a
				  majority confirmed it */
	CORE_PREPARE_MS = 60000, /* lead time to prepare a pad for a slot */
	CORE_RETRY_MS = 1000,    /* delay before an order, a query or a refused
				    transaction is sent again */
	CORE_RESEND_MS = 3000,   /* the same for an unanswered transaction */
	CORE_VALID_MS = 30000,   /* how long a transaction is valid */
	CORE_RECOVER_MS = 3000, /* least time in order before a pad is usable */
	CORE_REFUSED_MS = 30000,     /* a refused landing keeps its clearance */
	CORE_REQUEST_MS = 2 * 60000, /* age limit of a request to take off */
	CORE_HOP_MS = 10000,         /* shortest flight back to the same pad */
	CORE_SKEW_MS = 5000,         /* error of a clock; delay of a sensor */
	CORE_ABORT_MS = 6000,    /* after an abort, a take-off may still show */
	CORE_IDLE_MS = 10000,    /* a device shows a start within this time */
	CORE_MARGIN_MS = 10000,  /* time at the end of a clearance in which no
				    movement may start */
	CORE_IGNORED_MS = 60000, /* delay after a `stayed` without effect */
	CORE_PARK_MS = 10 * 60000, /* delay after a refused `parked` */
	CORE_CLEARANCE_MIN = 15000,
	CORE_SAVE_MS =
		5 * 60000, /* between two saves of a newer height alone */
	CORE_NEAR_MS = 10 * 60000, /* a later reservation needs no attention */
	CORE_OVERSTAY_MS = 30000,  /* between two reports of an overstay */
	CORE_OVERSTAY_REPORTS = 481, /* 4 hours are billed at most */
};

#endif
