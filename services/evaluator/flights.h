/* evaluator/flights.h -- how the flight log is stored in the archive.
 *
 * A line is made from a reservation's history when somebody asks for it. So the
 * order in which blocks are archived does not matter. The keys are:
 *
 *   'S' sequence                the step: what an entry of the history lacks
 *   'L' kind subject place      the lists of operators, aircraft and ports
 *   'Q' reservation operation   a request for a clearance: its signer and label
 *
 * An operator is its number (operators.h). A place is a window's start, the
 * reservation's id and the height that made it. Its value is the number of the
 * last entry that has this window. A movement without a reservation has its
 * whole line there instead. A reservation keeps its former places, and readers
 * skip them.
 */
#ifndef PERCH_EVALUATOR_FLIGHTS_H
#define PERCH_EVALUATOR_FLIGHTS_H

#include "evaluator.h"

enum {
	FLIGHT_LIST_BYTES = 1 + ARCHIVE_PREFIX_MAX,
	FLIGHT_PLACE_BYTES = 8 + ID_SIZE + 8,
	FLIGHT_KEY_BYTES = FLIGHT_LIST_BYTES + FLIGHT_PLACE_BYTES,
};

enum flight_list { FLIGHTS_OF_OPERATOR, FLIGHTS_OF_AIRCRAFT, FLIGHTS_OF_PORT };

/* Write the first FLIGHT_LIST_BYTES of a list's keys. */
void flights_list_key(uint8_t out[FLIGHT_KEY_BYTES], enum flight_list list,
	struct view subject);

/* Views borrow from the archive until its next write. */
struct flight_step {
	struct view tx, signer; /* empty: no transaction has caused the entry */
	struct view label;      /* empty unless a device has signed */
	struct view operator_name, lender_name;
	uint64_t observed; /* the time in a port's report about it, or 0 */
	uint64_t offset;   /* the port's utc_offset at the window's start */
	bool incursion, is_mark;
};
struct flight_step flights_step(
	const struct archive *archive, uint64_t sequence);
/* Return the signer of a reservation's last request for a clearance in the
 * blocks `first` to `last`. It is empty if there is none. */
struct logged_signer flights_requester(const struct archive *archive,
	const struct id *reservation, uint64_t first, uint64_t last);

#endif
