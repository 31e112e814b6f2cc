/* wallet/protocol.h -- explain a network of an older protocol version.
 *
 * The wallet speaks only the newest version. It does not ask for the network's
 * version before it signs, because that would delay each stop and each
 * emergency. So whatever an older ledger understands still works there: the
 * authority needs that to raise the version.
 */
#ifndef PERCH_WALLET_PROTOCOL_H
#define PERCH_WALLET_PROTOCOL_H

#include "wallet.h"

#define OLD_PROTOCOL "old_protocol" /* the reason in a result */

/* Ask the nodes, and return the cure. NULL: the network is not older, or no
 * node answers. */
const char *protocol_advice(struct wallet *wallet);
/* If the network is older than this release, warn of that, once. This sends a
 * query. */
void protocol_warn(struct wallet *wallet);
/* If a result is `malformed` because the network is older, return it with the
 * reason OLD_PROTOCOL and the cure. Return any other result as it is. */
struct result protocol_explain(struct wallet *wallet, struct result result);

#endif
