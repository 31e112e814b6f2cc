/* contract/prices/recalled.h -- the bill of a recalled landing.
 *
 * For shared/contract only. After a recall (booking/recall.h), the ledger
 * cannot tell whether the object on the pad is the operator's aircraft. So the
 * time for which the port still measures it is billed at the agreed hourly
 * price, and is always disputed. The pad keeps that bill, because the operator
 * can move or end the reservation.
 */
#ifndef PERCH_CONTRACT_PRICES_RECALLED_H
#define PERCH_CONTRACT_PRICES_RECALLED_H

#include "contract/state/layout.h"

/* Call this before a landing is recalled. If it has a price and is on its pad,
 * the pad gets its bill, with an open line. */
void recalled_open(
	struct state *state, uint32_t index, const struct cause *cause);
/* True if the reservation's pad has its bill, and nothing has identified the
 * object there. */
bool recalled_is_unidentified(
	const struct state *state, const struct reservation *self);

/* The following functions do nothing if the pad has no bill. */

/* The port has measured the pad as occupied at `time`. */
void recalled_measure(struct state *state, const struct window *where,
	time_ms time, const struct cause *cause);
/* List the bill's last line, and remove the bill. */
void recalled_settle(struct state *state, const struct window *where,
	const struct cause *cause);

#endif
