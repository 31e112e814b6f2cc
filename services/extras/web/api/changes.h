/* web/api/changes.h -- the last changes of reservations, by port.
 *
 * A viewer of a few ports asks for these, in place of reading every block.
 */
#ifndef PERCH_WEB_CHANGES_H
#define PERCH_WEB_CHANGES_H

#include "web/web.h"

/* Store the changes of the block that the replay has executed last. */
void changes_take(struct web *web, const struct perch_block *block);
/* The state was downloaded: the changes up to this block are unknown. */
void changes_restart(struct web *web, uint64_t height);
/* Return the block time after which all changes are stored; 0: all ever. */
time_ms changes_since(struct web *web);
/* Return the next stored change that has ended a reservation of this port,
 * newest first, or NULL. `cursor` starts at 0. Both last until the next block.
 */
const struct reservation_change *changes_next_ended(
	struct web *web, const char *port, uint64_t *cursor);

#endif
