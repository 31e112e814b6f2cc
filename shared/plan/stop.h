/* plan/stop.h -- the turnaround rule.
 *
 * A stop is an aircraft's time on the ground between two legs. The take-off is
 * on the pad of the landing before it, and that landing lasts until the
 * take-off, less the port's buffers: the stop is held. A program that only adds
 * a leg after a known landing needs this header alone.
 */
#ifndef PERCH_PLAN_STOP_H
#define PERCH_PLAN_STOP_H

#include <perch/tx.h>

#include "plan/request.h"

#define PLAN_NIGHT_MS_MIN (4 * LOCAL_HOUR_MS)

/* Why a landing cannot be extended. */
enum stop_limit {
	STOP_UNLIMITED,
	STOP_PARKED,    /* the aircraft is in its dock, and needs no window */
	STOP_LONG,      /* a window has 24 hours at most */
	STOP_IRREGULAR, /* the aircraft is on the pad without a regular window
			 */
	STOP_AIRBORNE,  /* the landing is cleared, or must end within an hour */
};

bool stop_is_on_pad(const struct perch_reservation *landing);
/* True if an unidentified landing's pad is empty again. It counts as over, but
 * the ledger keeps it for some minutes, in case the aircraft still flies. */
bool stop_is_vacated(const struct perch_reservation *landing);
enum stop_limit stop_limit_of(
	const struct perch_reservation *landing, time_ms end, time_ms now);

/* True if an aircraft's working day ends between a landing and a take-off. */
bool stop_is_night(
	const struct local_time *clock, time_ms lands, time_ms leaves);

/* Return the end of a landing that is held for a take-off at `start`. */
time_ms stop_end(const struct perch_port *port, time_ms start);
/* Return the length that counts as a landing's own if it was booked together
 * with its turnaround. `take_off_ms`: the length of its flight's take-off. */
time_ms stop_assumed_length(time_ms take_off_ms, time_ms port_duration_ms);

/* Append the operation that lets a landing end at `end`, for free only. Append
 * none if the landing has that end, or if a limit forbids it. */
enum perch_err stop_write(struct perch_tx *tx,
	const struct perch_reservation *landing, time_ms end, time_ms now);

#endif
