/* contract/proof.h -- verifies what a node reports about a port.
 *
 * A port's live reservations are in 256 buckets, by the first byte of their id.
 * proof_check verifies that the port's record and the buckets' hashes belong to
 * a state root. proof_timetable verifies that a list of reservations belongs to
 * these buckets: none is missing, added or changed. The caller takes the state
 * root from the header of a final block.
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

/* Verify a port's record and bucket hashes, but not the block's header.
 * ERR_ROOT: they do not belong to this state root. ERR_LENGTH: the length of
 * the Merkle path does not match `index` and `count`, or the record or the list
 * of buckets has an impossible length. */
MUST_CHECK enum err proof_check(
	const struct proof *proof, const struct hash *root);

/* Verify that the records, sorted by id, are exactly the live reservations in
 * these buckets. ERR_ROOT; ERR_EXISTS: they are not sorted, or two have the
 * same id. */
MUST_CHECK enum err proof_timetable(const struct hash buckets[256],
	const struct record_reservation *records, size_t count);

/* Add one reservation to a bucket's hash. Call this in order of id. */
void proof_add_record(
	struct hasher *hasher, const struct record_reservation *record);

/* Combine the root over the ports with the hash of all else (root.c). */
struct hash state_root_of(const struct hash *ports, const struct hash *rest);
/* Hash a port's record, at most RECORD_PORT_BYTES_MAX encoded bytes (CHECK). */
struct hash port_leaf(struct view port, const struct hash *live);

#endif
