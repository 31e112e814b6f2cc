/* service/release.h -- the protocol versions of another program's release.
 *
 * A node reports its protocol version, but an evaluator names only its release,
 * in `hello`.
 */
#ifndef PERCH_SERVICE_RELEASE_H
#define PERCH_SERVICE_RELEASE_H

#include <stdbool.h>
#include <stdint.h>

#include "contract/state.h"

/* True if a release, like "1.0.0", is too old for this protocol version. No
 * release is known for a version above PROTOCOL_NEWEST, so that counts instead.
 */
bool release_lacks(const char *release, uint64_t version);

/* An earlier build, such as 1.2.0-rc.1, has had other rules for a protocol
 * version that is not frozen. Each port's record differs there, so the first
 * block that has both this version and a port fails with ERR_ROOT. True if the
 * block after this state can be that one. */
bool release_may_be_draft(const struct state *state);
/* The cause and the cure, for that block and for a snapshot of that version. */
#define RELEASE_DRAFT_TEXT                                                     \
	"an earlier draft of protocol version 3, as in release 1.2.0-rc.1, "   \
	"which this release cannot continue. Nothing was deleted: run the "    \
	"release that wrote it, or make a new network"

#endif
