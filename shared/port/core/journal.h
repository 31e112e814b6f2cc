/* port/core/journal.h -- the measured movements that the ledger may still
 * lack. They outlast a restart, because no device can show them again.
 *
 * No order rests on the journal. The core changes it, and asks for ACTION_SAVE
 * before any transaction that depends on the change. io/orders.h keeps it on
 * disk.
 */
#ifndef PERCH_PORT_CORE_JOURNAL_H
#define PERCH_PORT_CORE_JOURNAL_H

#include <perch/client.h>

#include "port/pad.h"

/* Each pad has a share, so a flickering sensor fills only its own. */
enum { JOURNAL_PAD_MOVEMENTS_MAX = 8 };

/* A take-off or landing that was measured, and is not final on the ledger. */
struct measured_movement {
	char aircraft[DRIVER_NAME_SIZE]; /* "": nothing has named it */
	bool is_arrival;
	bool is_identified; /* the device has seen which aircraft it is */
	int64_t time;       /* lift-off or touchdown, ms UTC */
	unsigned lock;      /* the number of its lock; 0: it had none */
	unsigned sequence;  /* its report's number; 0: not sent yet */
};

struct journal_pad {
	char name[DRIVER_NAME_SIZE];
	/* The reason of a stop that the ledger may lack (button.h); "": none.
	 */
	char press[DRIVER_REASON_SIZE];
	size_t count;
	struct measured_movement movements[JOURNAL_PAD_MOVEMENTS_MAX];
};

struct journal {
	uint64_t seen_height; /* a ledger that lacks this block was restored */
	struct journal_pad pads[PERCH_PADS_MAX]; /* ordered as on the ledger */
};

#endif
