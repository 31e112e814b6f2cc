/* wallet/names.h -- answer an unknown name with the nearest known ones.
 *
 * The names come from the evaluator, or else from the nodes' state. The wallet
 * changes only the letter case of a typed name, and only if no name is exact.
 */
#ifndef PERCH_WALLET_NAMES_H
#define PERCH_WALLET_NAMES_H

#include "service/replay.h"
#include "wallet.h"

/* If a result is a refusal for an unknown name, add the nearest ones to its
 * text. This may send requests, which ends the life of earlier answers. So the
 * new result points to copies, which are valid until the next call. If
 * a name only has the wrong letter case, call wallet->repeat and exit. */
struct result names_add_hint(const struct wallet *wallet, struct result result);
/* Only the last step, for a command that prints more before its refusal. */
void names_repeat(const struct wallet *wallet, const char *code);
/* Before a command: connect, and correct its ports and pads, if the genesis
 * suggests that their letter case is wrong. */
void names_prepare(struct wallet *wallet);
/* The same for all names that the genesis lacks. This is for a command that
 * cannot run again, or gets no refusal. Return true if a name is unknown. */
bool names_correct(struct wallet *wallet);
/* Do that, and warn if --port, which selects what is printed, is unknown. */
void names_check_filter(struct wallet *wallet);
/* Connect, and find a party in the nodes' state by its name in any letter case.
 */
bool names_find_party(
	struct wallet *wallet, const char *name, struct record_party *out);

/* ---- names_state.c ---- */

/* Return the genesis, or NULL if it cannot be read. */
const struct genesis *names_genesis(const struct wallet *wallet);
/* Return the newest state of the ledger that the nodes give within NAMES_MS, at
 * least that of the genesis. NULL: the genesis cannot be read, or the ledger is
 * large. */
enum { NAMES_MS = 2000 };
const struct state *names_state(const struct wallet *wallet);
/* True if that state has all blocks that a node has reported as final. */
bool names_state_is_current(void);

#endif
