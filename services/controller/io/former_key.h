/* controller/io/former_key.h -- lets a controller take over the clearances
 * that it signed with another key before its restart.
 *
 * After a restart, the core sends its `clear` again, and takes the permit from
 * the first one's receipt. With a new key, that is a new transaction, which the
 * ledger refuses with `state`. So the former key's receipt is fetched instead.
 */
#ifndef PERCH_CONTROLLER_CORE_FORMER_KEY_H
#define PERCH_CONTROLLER_CORE_FORMER_KEY_H

#include <perch/client.h>

#include "controller/core/state.h"
#include "store/directory.h"

struct former_key {
	struct perch_key key;
	int64_t until; /* its last clearance is over by then; 0: no such key */
	bool is_saved; /* the disk has the present key in its place */
};

/* Read the key that has signed the last clearance from the folder of orders. */
void former_key_open(struct former_key *former,
	const struct directory *directory, const struct perch_key *self,
	int64_t now);
/* Call this at PORT_TAKE_OVER: the other controller has signed the last one. */
void former_key_inherit(struct former_key *former, const struct core *core);
/* Call this when the present key has signed a clearance. */
void former_key_replace(struct former_key *former,
	const struct directory *directory, const struct perch_key *self);

#endif
