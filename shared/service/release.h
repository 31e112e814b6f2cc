/* service/release.h -- the protocol versions of another program's release.
 *
 * A node reports its protocol version, but an evaluator names only its release,
 * in `hello`.
 */
#ifndef PERCH_SERVICE_RELEASE_H
#define PERCH_SERVICE_RELEASE_H

#include <stdbool.h>
#include <stdint.h>

/* True if a release, like "1.0.0", is too old for this protocol version. No
 * release is known for a version above PROTOCOL_NEWEST, so that counts instead.
 */
bool release_lacks(const char *release, uint64_t version);

#endif
