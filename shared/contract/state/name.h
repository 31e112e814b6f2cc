/* contract/state/name.h -- names of ports, pads, parties and aircraft.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_NAME_H
#define PERCH_CONTRACT_STATE_NAME_H

#include "contract/state/entries.h"

void name_set(struct name *name, struct view text);
struct name name_in_small_letters(struct view text);
/* Compare as memcmp; if the common part is equal, the shorter text is first. */
int view_order(struct view a, struct view b);

/* True if text has only characters that names may have: [a-zA-Z0-9_-]. */
bool is_name(struct view text);

#endif
