/* config/genesis.h -- load the genesis: the file that defines a network.
 *
 * The file lists the chains, the nodes, the ports, and the keys that may
 * reserve. Its format is ZPL, and its hash is the network id.
 */
#ifndef PERCH_CONFIG_GENESIS_H
#define PERCH_CONFIG_GENESIS_H

#include "contract/state.h"

enum { GENESIS_WHY = 300 };

/* The default quota of an operator, in pad-hours. The first value is part of
 * the meaning of each file without `perch/quota`, so it must never change. A
 * new network gets the second: 100 aircraft with 40 reservations a day each,
 * for 30 days. */
enum { GENESIS_QUOTA_IMPLIED = 100, GENESIS_QUOTA_NEW = 120000 };

/* Load a genesis file. The names and endpoints in `out` are allocated: free
 * them with genesis_free. ERR_CONFIG: a setting is unknown, missing, duplicate
 * or malformed; `why` (GENESIS_WHY bytes) names the file, the path of the
 * setting, and the fix. ERR_IO. */
MUST_CHECK enum err genesis_load(
	struct genesis *out, const char *path, char *why);
/* The same, but do not check that the keys of controllers, operators and
 * observers are valid points, which takes 0.15 ms for each. No node starts with
 * an invalid key, and each certificate signs the hash of this file. So a file
 * with such a key never gets a certified answer. */
MUST_CHECK enum err genesis_load_as_client(
	struct genesis *out, const char *path, char *why);
/* Like genesis_load, for a text in memory. Messages name it `path`. */
MUST_CHECK enum err genesis_parse(
	struct genesis *out, const char *path, struct view text, char *why);
/* The same, but skip the ports, the operators and the observers. A verifier of
 * certificates needs none of them, and the check of their keys takes nearly all
 * the time. */
MUST_CHECK enum err genesis_parse_nodes(
	struct genesis *out, const char *path, struct view text, char *why);

/* Free the texts of a genesis, also after genesis_load has failed. */
void genesis_free(struct genesis *genesis);

#endif
