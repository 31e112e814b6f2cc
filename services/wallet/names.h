/* wallet/names.h -- answer an unknown name with the nearest known ones.
 *
 * The names come from the evaluator, or else from the nodes' state. They only
 * add to a message: the wallet never replaces a name that the user has typed.
 */
#ifndef PERCH_WALLET_NAMES_H
#define PERCH_WALLET_NAMES_H

#include "service/replay.h"
#include "wallet.h"

/* If a result is a refusal for an unknown name, add the nearest ones to its
 * text. This may send requests, which ends the life of earlier answers. So the
 * new result points to copies, which are valid until the next call. */
struct result names_add_hint(const struct wallet *wallet, struct result result);
/* Warn if --port, which only selects what is printed, names no port. */
void names_check_filter(const struct wallet *wallet);

/* ---- names_state.c ---- */

/* Return the genesis, or NULL if it cannot be read. */
const struct genesis *names_genesis(const struct wallet *wallet);
/* Return the newest state of the ledger that the nodes give within NAMES_MS, at
 * least that of the genesis. NULL: the genesis cannot be read, or the ledger is
 * large. */
enum { NAMES_MS = 2000 };
const struct state *names_state(const struct wallet *wallet);

#endif
