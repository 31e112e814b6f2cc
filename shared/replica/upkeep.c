/* replica/upkeep.c -- the second half of most steps. */
#include "replica/upkeep.h"

#include "replica/handover.h"
#include "replica/propose.h"
#include "replica/replica_state.h"

void upkeep(struct replica *replica, struct replica_effects *out)
{
	handover_if_due(replica, out);
	if (recovery_work(replica, out)) {
		host_step(
			replica, &(struct event){.type = EVENT_RECOVERED}, out);
		replica_effects_add(out, REPLICA_EFFECT_RECOVERED)->height =
			replica->ledger.final;
	}

	if (replica->host.ops->mines) {
		mining_update(replica, out);
		pool_sweep(replica, out);
		if (replica->tally.doubted > replica->ledger.final)
			tally_ask_signatures(replica, out);
		return;
	}

	propose_blocks(replica, out);
	pool_sweep(replica, out);
	if (pool_watch_leader(replica, out))
		host_reject_leader(replica, 0, out);

	reset_watch(replica, out);
	tally_ask_signatures(replica, out);
	catchup_work(replica, out);
}
