/* web/api/proofs.h -- the bytes with which a client verifies the ledger itself.
 */
#ifndef PERCH_WEB_PROOFS_H
#define PERCH_WEB_PROOFS_H

#include "web/web.h"

/* Take each event. Answer the request that waits for it, if there is one. */
void proofs_take(struct web *web, const struct perch_event *event);

#endif
