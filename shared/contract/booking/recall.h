/* contract/booking/recall.h -- a reported landing that has not taken place.
 *
 * For shared/contract only. A sensor cannot tell a passer-by from an aircraft.
 * So a landing that no device has identified is recorded, but its operator can
 * recall it: a request, a go-around or an emergency says that the aircraft is
 * still in the air. The object on the pad may be the aircraft all the same, so
 * the pad keeps a bill (prices/recalled.h).
 *
 * If the pad is vacated, such a landing keeps its window for RECALL_MS. It is
 * then CONTINGENT, and its `until` is the time of that report.
 */
#ifndef PERCH_CONTRACT_BOOKING_RECALL_H
#define PERCH_CONTRACT_BOOKING_RECALL_H

#include "contract/state/layout.h"

enum { RECALL_MS = 15 * 60 * 1000 };

/* True if the landing is unidentified, and not too long ago. */
bool recall_is_possible(
	const struct state *state, const struct reservation *self);
/* Make a reported landing a contingent one whose aircraft is in the air. */
void recall_landing(
	struct state *state, uint32_t index, const struct cause *cause);
/* Keep a landing that can be recalled, although its pad is empty again. */
void recall_keep(
	struct state *state, uint32_t index, const struct cause *cause);
/* The aircraft of this take-off is measured on its pad, and its operator has
 * asked to leave. So it has landed there. */
void recall_rule_out(struct state *state, const struct reservation *take_off);

#endif
