/* web/api/proofs.h -- the bytes with which a client verifies the ledger itself.
 */
#ifndef PERCH_WEB_PROOFS_H
#define PERCH_WEB_PROOFS_H

#include "web/web.h"

/* Answer with the genesis file. Its hash is the network id. */
void serve_genesis(struct exchange *exchange);
/* Answer with all changes of the members, in the format of GENESIS.members. */
void serve_members(struct exchange *exchange);
/* Answer with a final block and its certificate: the message `certified`. */
void serve_certified(struct exchange *exchange);
/* Take each event. Answer the request that waits for it, if there is one. */
void proofs_take(struct web *web, const struct perch_event *event);

#endif
