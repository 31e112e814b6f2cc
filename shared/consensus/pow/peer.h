/* consensus/pow/peer.h -- members, faults and rate limits. */
#ifndef PERCH_CONSENSUS_POW_PEER_H
#define PERCH_CONSENSUS_POW_PEER_H

#include "consensus/pow/state.h"

bool pow_is_voter(const struct pow *pow, const struct key *key);
int pow_peer_slot(struct pow *pow, const struct key *key); /* -1: table full */
void pow_follow_members(struct pow *pow);
void pow_fault(struct pow *pow, struct effects *out, int slot,
	enum engine_fault fault, uint64_t height, const struct hash *hash);
/* Count a message from a peer, or blocks sent to a peer. Return false if there
 * were too many in this second. */
bool pow_count_message(struct pow *pow, struct effects *out, int slot);
bool pow_count_served(
	struct pow *pow, struct effects *out, int slot, size_t count);
/* False: this node has requested so many blocks and headers from the peer in
 * this second that the peer would refuse more. */
bool pow_may_request(struct pow *pow, int slot);

#endif
