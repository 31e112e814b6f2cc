/* contract/state/doubt.h -- the aircraft that may be standing on a pad,
 * although no report shows them there.
 *
 * For shared/contract only. A mission also lands if the port receives no
 * telemetry from it. When its landing then moves or ends, no reservation shows
 * that the aircraft may be on the pad, so the pad's record keeps a doubt. The
 * ledger refuses nothing because of a doubt: a controller with a sensor ends
 * the doubt, and a controller without one treats the pad as unknown.
 *
 * An emergency can take any pad, so one invented flight could put every pad of
 * the network in doubt. Therefore a landing that an emergency has moved is
 * `unbooked`, and leaves a doubt only on its last pad. Its earlier pads need
 * none: with each move, the operator has stated that the aircraft is flying. If
 * no port has seen their flights leave, an operator's unbooked landings leave
 * one doubt at each port.
 */
#ifndef PERCH_CONTRACT_STATE_DOUBT_H
#define PERCH_CONTRACT_STATE_DOUBT_H

#include "contract/state/layout.h"

/* Record a port's report that an aircraft may be on the pad. The aircraft's id
 * may be empty. */
void doubt_add(
	struct state *state, const struct window *where, struct view aircraft);
/* End the doubts that were added up to `time`. */
void doubts_end(struct state *state, const struct window *where, time_ms time);

/* Call these before a reservation ends or stops being airborne, gets the window
 * `to`, or becomes disputed. They add a doubt if the aircraft could have landed
 * with it. */
void doubt_note_end(struct state *state, const struct reservation *self);
void doubt_note_move(struct state *state, const struct reservation *self,
	const struct window *to);
void doubt_note_dispute(struct state *state, const struct reservation *self);
/* Call this after an emergency has moved a landing to another pad. */
void doubt_set_unbooked(struct state *state, uint32_t index);

/* Copy a pad's doubts to its record, or from it. */
void doubts_record(
	const struct port *port, uint8_t pad, struct record_pad *out);
void doubts_fill(
	struct port *port, uint8_t pad, const struct record_pad *record);

#endif
