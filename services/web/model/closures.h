/* web/model/closures.h -- the reasons for which pads are closed.
 *
 * Only a closure's block has its reason. So a closure from before the server's
 * first state has none.
 */
#ifndef PERCH_WEB_CLOSURES_H
#define PERCH_WEB_CLOSURES_H

#include <perch/block.h>

#include "bus/key_map.h"
#include "contract/contract.h"
#include "plan/facts.h"

/* Keep the reasons in a block. The map has at most one record for each pad. */
void closures_take(struct key_map *reasons, const struct perch_block *block);
/* Add the reasons for a port that the facts have. */
void closures_explain(struct plan_facts *facts, const struct key_map *reasons,
	const struct state *state, const char *port);

#endif
