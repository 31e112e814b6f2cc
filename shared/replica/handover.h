/* replica/handover.h -- changing the engine of a running ledger.
 *
 * The authority plans the next epoch (`set_engine`): the present engine makes
 * the blocks up to a height. When that block is final here, the next engine
 * starts with an empty log after it.
 */
#ifndef PERCH_REPLICA_HANDOVER_H
#define PERCH_REPLICA_HANDOVER_H

#include "replica/replica.h"

/* Start the engine of a new epoch after the newest block, which is final. */
void handover_enter(struct replica *replica, struct view field,
	struct replica_effects *out);
/* Start the next engine if this epoch's last block is final. */
void handover_if_due(struct replica *replica, struct replica_effects *out);

#endif
