/* sheet/schedule.h -- reads a schedule: a row for each flight.
 *
 * It checks the file against itself and against the ports. The caller finds out
 * whether the slots are free.
 */
#ifndef PERCH_SHEET_SCHEDULE_H
#define PERCH_SHEET_SCHEDULE_H

#include <perch/client.h>

#include "client/schedule_port.h"
#include "contract/policy/local_time.h"
#include "sheet/dates.h"
#include "wire/aircraft_id.h"

enum { SCHEDULE_FLIGHTS_MAX = 2000, SCHEDULE_BYTES_MAX = 1 << 20 };

/* The column of a landing follows that of its take-off. */
enum schedule_column {
	SCHEDULE_AIRCRAFT,
	SCHEDULE_DATE,
	SCHEDULE_FROM,
	SCHEDULE_TO,
	SCHEDULE_DEPARTURE,
	SCHEDULE_ARRIVAL,
	SCHEDULE_FROM_PAD,
	SCHEDULE_TO_PAD,
	SCHEDULE_SLOT,
	SCHEDULE_ALTERNATE,
	SCHEDULE_ALTERNATE_PAD,
};

struct schedule_flight {
	size_t row;
	struct aircraft_id aircraft;
	time_ms slot_ms; /* 0: each port's own */
	struct schedule_half {
		char port[PERCH_NAME_MAX + 1];
		char pad[PERCH_NAME_MAX + 1]; /* "": any */
		time_ms start, end;
	} halves[2];                    /* take-off and landing */
	struct schedule_half alternate; /* without times; no port: none */
};

struct schedule {
	/* Return a port, valid until the next call, or NULL if there is none.
	 * `context` is the sheet's. */
	const struct schedule_port *(*find_port)(
		void *context, const char *name);
	struct sheet_dates dates; /* the caller sets `chosen` */
	size_t count;
	struct schedule_flight flights[SCHEDULE_FLIGHTS_MAX];
};

/* Read the rows without a mistake, in order of departure. `sheet` is not yet
 * open, and reports the mistakes. */
void schedule_read(
	struct schedule *self, struct sheet *sheet, struct view bytes);

#endif
