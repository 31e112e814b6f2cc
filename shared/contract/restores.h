/* contract/restores.h -- what nodes and evaluators ask about restores.
 *
 * A restored node knows the height of its backup's last block. It passes that
 * `height` and its own key. booking/restore.h has the rules.
 */
#ifndef PERCH_CONTRACT_RESTORES_H
#define PERCH_CONTRACT_RESTORES_H

#include "contract/state.h"
#include "gen/snapshot.h"

/* Return the periods in which restores may have lost final blocks. */
const struct record_restores *state_restores(const struct state *state);
/* False if the ledger's protocol version cannot record a restore. */
bool state_records_restores(const struct state *state);
/* True if the ledger has neither recorded this voter's restore, nor its report
 * (`report_restore`). */
bool state_lacks_restore_report(
	const struct state *state, const struct key *node, uint64_t height);
/* True if the ledger has yet to record that restore, and to stop the pads. */
bool state_awaits_restore(const struct state *state, const struct key *node,
	uint64_t height, time_ms now);

#endif
