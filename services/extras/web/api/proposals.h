/* web/api/proposals.h -- operations that wait for more keys of the authority.
 */
#ifndef PERCH_WEB_PROPOSALS_H
#define PERCH_WEB_PROPOSALS_H

#include "web/web.h"

/* Keep the waiting operations of the block that was just executed. */
void proposals_take(struct web *web, const struct perch_block *block);

#endif
