/* ledger/if_open.h -- an emergency that wants its pad only if that is open.
 *
 * An emergency opens the closed pad that it names, but its pilot may not have
 * seen the closure. A pilot who does not insist says so in the last bytes of
 * the transaction's id. They are signed, and only the port's controller reads
 * them. So this works in every protocol version.
 */
#ifndef PERCH_LEDGER_IF_OPEN_H
#define PERCH_LEDGER_IF_OPEN_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define IF_OPEN_MARK "open"
enum { IF_OPEN_AT = 12, IF_OPEN_SIZE = sizeof(IF_OPEN_MARK) - 1 };

static inline void if_open_mark(uint8_t tx_id[static 16])
{
	memcpy(tx_id + IF_OPEN_AT, IF_OPEN_MARK, IF_OPEN_SIZE);
}

static inline bool if_open_is_marked(const uint8_t tx_id[static 16])
{
	return memcmp(tx_id + IF_OPEN_AT, IF_OPEN_MARK, IF_OPEN_SIZE) == 0;
}

#endif
