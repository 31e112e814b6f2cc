/* airway/ledger/bans.h -- pads that nobody may book. */
#ifndef PERCH_AIRWAY_BANS_H
#define PERCH_AIRWAY_BANS_H

#include "names.h"

enum pad_ban { BAN_NONE, BAN_EMERGENCY, BAN_REMOVED };
enum pad_ban ban_of(const struct state *state, size_t port, size_t pad);
/* Add the operations that give a pad this ban. Its controller signs them. */
void ban_write(struct perch_tx *tx, const struct airway_request *request,
	const struct named_pad *pad, enum pad_ban wanted);

#endif
