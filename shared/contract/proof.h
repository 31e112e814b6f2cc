/* contract/proof.h -- verifies what a node reports about a port.
 *
 * proof_check verifies that a port's record and the hash of its live
 * reservations belong to a state root. proof_first verifies that a list of
 * reservations has that hash: none is missing, added or changed. The caller
 * takes the state root from the header of a final block. schemas/protocol.md
 * specifies both.
 */
#ifndef PERCH_CONTRACT_PROOF_H
#define PERCH_CONTRACT_PROOF_H

#include "base/check.h"
#include "contract/contract.h"
#include "contract/state.h"
#include "contract/state/entries.h"
#include "contract/state/tree.h"
#include "contract/work.h"
#include "gen/request.h"
#include "gen/snapshot.h"

/* Verify all of a proof but the block's header. ERR_ROOT: it does not belong to
 * this state root. ERR_LENGTH: a Merkle path does not match `index` and
 * `count`, or the record has an impossible length. */
MUST_CHECK enum err proof_check(
	const struct proof *proof, const struct hash *root);

/* Compare two records of reservations by start and id, for qsort. */
int proof_order(const void *left, const void *right);
/* Verify that the records, in that order, are exactly the port's live
 * reservations. Reads only `live`, `index` and `rekeys` of the proof. ERR_ROOT;
 * ERR_EXISTS: they are not sorted, or one is repeated. With the cuts of a
 * first_proof, the records are only the port's first reservations: none that
 * starts up to the last one's start is missing. */
MUST_CHECK enum err proof_first(const struct proof *proof,
	const struct proof_cut *cuts, size_t cut_count,
	const struct record_reservation *records, size_t count);
/* Write `covered` and `cuts` for at least the first `count` > 0 reservations of
 * a port, after state_proof has written `proof`. */
void proof_cut_first(
	const struct state *state, uint32_t count, struct first_proof *out);

/* The parts of a state root (root.c). */
struct root_parts {
	struct hash ports, live, rest;
	uint32_t port_count;
	const struct record_rekeys *rekeys;
};
struct hash state_root_of(const struct root_parts *parts);

#endif
