/* port/core/unusable.h -- reports pads that cannot be used now. */
#ifndef PERCH_PORT_CORE_UNUSABLE_H
#define PERCH_PORT_CORE_UNUSABLE_H

#include "core.h"

/* Bring the ledger up to date about the pad's trouble; reason NULL: none. */
void core_report_trouble(struct core *core, size_t pad, const char *reason,
	struct core_actions *out);
/* Process a granted CORE_TX_UNUSABLE or CORE_TX_USABLE. */
void core_on_report(struct core *core, const struct core_tx *tx);
/* Reset the pad's count of relapses, because the staff have reported it as
 * empty. Each aircraft that is carried off a pad counts as a relapse, although
 * no device flickers. The longer recovery would keep aircraft from starting
 * towards that pad. */
void core_on_vouched(struct core *core, size_t pad);

#endif
