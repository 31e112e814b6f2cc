/* ledger/seen_version.h -- the version of a landing that a go-around has seen.
 *
 * A go-around must not end an emergency that has overtaken it. The operation
 * has no field for a version, so its sender puts that into the transaction's
 * id. Protocol versions 1 and 2 ignore the mark, so a sender need not know the
 * ledger's version. The id's last bytes stay free for a controller's marks.
 */
#ifndef PERCH_LEDGER_SEEN_VERSION_H
#define PERCH_LEDGER_SEEN_VERSION_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define SEEN_MARK "saw"
enum {
	SEEN_MARK_AT = 4,
	SEEN_MARK_SIZE = sizeof(SEEN_MARK) - 1,
	SEEN_VERSION_AT = SEEN_MARK_AT + SEEN_MARK_SIZE, /* 2 bytes */
};

/* A version that does not fit leaves the id unmarked. */
static inline void seen_version_mark(uint8_t tx_id[static 16], uint64_t version)
{
	if (version > UINT16_MAX)
		return;
	memcpy(tx_id + SEEN_MARK_AT, SEEN_MARK, SEEN_MARK_SIZE);
	tx_id[SEEN_VERSION_AT] = (uint8_t)(version >> 8);
	tx_id[SEEN_VERSION_AT + 1] = (uint8_t)version;
}

/* False for an id without the mark. */
static inline bool seen_version_is_below(
	const uint8_t tx_id[static 16], uint64_t version)
{
	const uint8_t *seen = tx_id + SEEN_VERSION_AT;

	return memcmp(tx_id + SEEN_MARK_AT, SEEN_MARK, SEEN_MARK_SIZE) == 0 &&
	       256u * seen[0] + seen[1] < version;
}

#endif
