/* contract/state/mark.h -- marks the parts of the state root that must be
 * hashed again.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_MARK_H
#define PERCH_CONTRACT_STATE_MARK_H

#include "contract/state/layout.h"

/* Add the leaves of the port or party with the next number, all marked. */
void mark_new_port(struct state *state, uint32_t port);
void mark_new_party(struct state *state, uint32_t party);

/* Mark the hash of a record as out of date. The argument is the number of its
 * port or party. */
void mark_location(struct state *state, uint32_t port);
void mark_port_profile(struct state *state, uint32_t port);
void mark_policy(struct state *state, uint32_t port);
void mark_port(struct state *state, uint32_t port);
void mark_party(struct state *state, uint32_t party);
void mark_fleet(struct state *state, uint32_t party); /* its aircraft */
/* Mark the hash of a live or waitlisted reservation as out of date. */
void mark_reservation(
	struct state *state, const struct reservation *reservation);
/* The same for a live one whose operator has a new key. The caller charges for
 * the hashes (undo.h). */
void mark_operator_key(
	struct state *state, const struct reservation *reservation);
/* Note for state_keys_version that a party's keys have changed. */
void mark_key_group(struct state *state, uint32_t party);

#endif
