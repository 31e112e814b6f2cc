/* contract/proof.h -- verifies what a node reports about a port.
 *
 * proof_check verifies that a port's record and the hash of its live
 * reservations belong to a state root. proof_timetable verifies that a list of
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

/* Verify that the records, sorted by id, are exactly the port's live
 * reservations. Reads only `live`, `index` and `rekeys` of the proof. ERR_ROOT;
 * ERR_EXISTS: they are not sorted, or two have the same id. */
MUST_CHECK enum err proof_timetable(const struct proof *proof,
	const struct record_reservation *records, size_t count);

/* The parts of a state root (root.c). */
struct root_parts {
	struct hash ports, live, rest;
	uint32_t port_count;
	const struct record_rekeys *rekeys;
};
struct hash state_root_of(const struct root_parts *parts);

#endif
