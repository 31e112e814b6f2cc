/* ledger/fair_queue.h -- one queue that is fair to all parties.
 *
 * One that sends thousands of items at once must not delay the others. So an
 * item's turn is the one after its party's last, but not before the turn that
 * the queue has reached: start-time fair queueing (Goyal, Vin and Cheng, 1996).
 * Each turn has a list of its items, in order of arrival.
 *
 * A party's keys share its turns. An item of a modest key (share.h) does not
 * wait behind those of a key that floods: it takes an early turn, in which its
 * party may then have two items, and the party loses a later turn for it. The
 * items of one key stay in their order.
 *
 * The caller numbers the items from 0 to max - 1, and stores them.
 */
#ifndef PERCH_LEDGER_FAIR_QUEUE_H
#define PERCH_LEDGER_FAIR_QUEUE_H

#include "base/share.h"
#include "base/table.h"
#include "crypto/crypto.h"

struct fair_queue; /* opaque */

/* Return the bytes of memory that a queue for `max` items needs. */
size_t fair_queue_bytes(uint32_t max);
/* Make a queue in fair_queue_bytes(...) bytes of zeroed memory. */
struct fair_queue *fair_queue_init(void *memory, uint32_t max);

/* Add an item of this size. The number must be unused. */
void fair_queue_add(struct fair_queue *queue, const struct share *share,
	uint32_t item, size_t bytes);
void fair_queue_remove(struct fair_queue *queue, uint32_t item);

/* Return how many items of a party wait, and the sum of their sizes, as far as
 * they count against this key (share_counted). */
struct fair_queue_use {
	uint32_t items;
	size_t bytes;
	bool is_modest;
};
struct fair_queue_use fair_queue_used_by(
	const struct fair_queue *queue, const struct share *share);

/* Walk over all items: the first one of each party, then the second of each,
 * and so on. fair_queue_next returns an item, or TABLE_NONE at the end.
 * Meanwhile, add nothing, and remove at most the item that was returned last.
 */
struct fair_queue_walk {
	uint64_t turn;
	uint32_t item; /* the next one of this turn, or TABLE_NONE */
};
struct fair_queue_walk fair_queue_first(const struct fair_queue *queue);
uint32_t fair_queue_next(
	const struct fair_queue *queue, struct fair_queue_walk *walk);

#endif
