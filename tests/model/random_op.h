/* tests/model/random_op.h -- writes a random operation that the contract may
 * grant.
 *
 * The schema lists an operation's fields. Each field gets a value that fits
 * its name and the state, and now and then another one. So a new operation
 * needs no code here, unless it has a field with a new name. The operations
 * about the policy of a port are in random_policy.c.
 */
#ifndef PERCH_TESTS_MODEL_RANDOM_OP_H
#define PERCH_TESTS_MODEL_RANDOM_OP_H

#include "contract/contract.h"

struct op_source {
	const struct state *state;
	time_ms now;            /* time of the next block */
	const struct key *keys; /* keys of parties and nodes */
	size_t key_count;
	/* NULL, or the network in which devices consent to join this party. */
	const struct hash *network;
	struct view party_name;
	/* Return a random number below `bound`. */
	uint64_t (*draw)(void *context, uint64_t bound);
	void *context;
};

/* Return a key that random operations add as a device, or remove. */
enum { RANDOM_DEVICES = 48 };
const struct keypair *random_device(size_t number);

/* Return the form of an operation that the state's protocol version has. */
uint8_t op_in_force(const struct state *state, uint8_t kind);
/* Return the operation that usually comes next for a reservation: `reserve` if
 * the state does not have it, then `confirm`, `request_clearance`, `clear`, and
 * so on; `vacated` if its pad is blocked, and `release_stop` if it is stopped.
 */
uint8_t next_op(const struct state *state, const struct id *reservation);
/* Write the body of an operation about a reservation, or about none if the
 * state does not have it. Return its size. */
size_t random_op(const struct op_source *source, uint64_t kind,
	const struct id *reservation, uint8_t out[OP_BODY_BYTES_MAX]);

#endif
