/* contract/booking/restore.h -- records that final blocks may have been
 * lost, and stops every pad.
 *
 * For shared/contract only; restores.h has the functions for other folders.
 *
 * The lost blocks may have contained stops and closures, so the ledger no
 * longer knows which pads are safe. Each pad gets the common stop, which only a
 * manager's override ends. One block may be too small for the stops of a large
 * network. The remaining ports are then stopped in the next blocks, and clear
 * no movement until then.
 */
#ifndef PERCH_CONTRACT_BOOKING_RESTORE_H
#define PERCH_CONTRACT_BOOKING_RESTORE_H

#include "contract/state/layout.h"

/* Record a restore that may have lost the blocks after the time `since`, and
 * begin to stop the pads. */
void restore_record(
	struct state *state, time_ms since, const struct cause *cause);
/* Count a node's report. Record the restore when more voters have reported it
 * than can be faulty. */
void restore_report(struct state *state, const struct key *node,
	const struct op_report_restore *report, const struct cause *cause);
/* Stop the pads of further ports, as far as this block has room. */
void restore_step(struct state *state, const struct cause *cause);

/* True if a restore has not stopped the pads of this port yet. */
static inline bool restore_will_stop(const struct state *state, uint32_t port)
{
	return port < state->restores.ports_left;
}

void record_of_restores(const struct state *state, struct record_restores *out);
/* Load the restores of a snapshot, after all its ports. ERR_ENCODING. */
MUST_CHECK enum err state_add_restores(
	struct state *state, const struct record_restores *record);

#endif
