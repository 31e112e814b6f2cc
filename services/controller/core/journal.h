/* controller/core/journal.h -- the part of the core's state that outlasts a
 * restart, because neither a timetable nor a device can show it again.
 *
 * The core changes the journal, and asks for ACTION_SAVE before any action that
 * depends on the change. io/orders.h keeps it on disk.
 */
#ifndef PERCH_CONTROLLER_CORE_JOURNAL_H
#define PERCH_CONTROLLER_CORE_JOURNAL_H

#include <perch/client.h>

#include "controller/driver.h"

enum {
	/* Each pad has a share, so a flickering sensor fills only its own. */
	JOURNAL_PAD_MOVEMENTS_MAX = 8,
	JOURNAL_BLOCKS_MAX = 32,
};

/* A take-off or landing that was measured, and is not final on the ledger. */
struct measured_movement {
	char aircraft[DRIVER_NAME_SIZE]; /* "": the device has not named it */
	bool is_arrival;
	bool has_waited; /* the report of an earlier event was not final */
	int64_t time;    /* lift-off or touchdown, ms UTC */
	/* The report, once it may have been sent. A restarted controller sends
	 * the same bytes, which the ledger executes only once. */
	int64_t valid_until; /* 0: there is no report yet */
	struct perch_id tx;
	struct perch_key signer;
	bool has_reservation;
	struct perch_id reservation;
};

struct journal_pad {
	char name[DRIVER_NAME_SIZE];
	/* The reason of a stop that the ledger may lack (button.h); "": none.
	 */
	char press[DRIVER_REASON_SIZE];
	size_t count;
	struct measured_movement movements[JOURNAL_PAD_MOVEMENTS_MAX];

	/* The ledger has had the stay of the aircraft that is on the pad. */
	bool is_landing_recorded;
	char recorded_aircraft[DRIVER_NAME_SIZE]; /* "": it has no name */
};

/* A block that has ended a right to land without a clearance. Its own time does
 * not show when it became final, because consensus can stall. */
struct journal_block {
	uint64_t height;
	int64_t time; /* differs if a restored ledger uses the height again */
	int64_t read_at; /* when it was first read, ms UTC */
};

struct journal {
	/* The operations from this block on may still matter, so a restarted
	 * controller reads them again. 0: the journal is new. */
	uint64_t resume_height;
	uint64_t seen_height; /* a ledger that lacks this block was restored */
	struct journal_pad pads[PERCH_PADS_MAX]; /* ordered as on the ledger */
	struct journal_block blocks[JOURNAL_BLOCKS_MAX]; /* unordered */
};

#endif
