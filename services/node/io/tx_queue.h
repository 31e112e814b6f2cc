/* node/io/tx_queue.h -- transactions that wait for the check of their
 * signatures.
 *
 * Their senders take turns, so one that floods this node delays no other. A
 * sender may have as many transactions here as are still free: one alone fills
 * half of the queue, and there is always room for another one (Choudhury and
 * Hahne, "Dynamic queue length thresholds", 1998).
 *
 * Batch-signed transactions that come one after the other leave the queue
 * together, so that one job verifies their signature, and one block can have
 * them all. Each of them uses up a turn.
 */
#ifndef PERCH_NODE_IO_TX_QUEUE_H
#define PERCH_NODE_IO_TX_QUEUE_H

#include "service/verifier.h"

enum { TX_QUEUE_MAX = 16384 };

struct tx_queue;

struct tx_queue *tx_queue_new(void);
void tx_queue_free(struct tx_queue **queue);

/* Copy a transaction to the queue. `sender` takes the turn: whoever is known to
 * have sent it. `member` has forwarded it; NULL: a client of this node has sent
 * it, and waits for the result with this token (0: nobody waits). ERR_BUSY: the
 * sender has used up its share. */
MUST_CHECK enum err tx_queue_put(struct tx_queue *queue,
	const struct share *sender, const struct key *member,
	const struct tx_view *tx, uint64_t token);
size_t tx_queue_count(const struct tx_queue *queue);
/* Return how many transactions so far needed no verification of their own,
 * because they share a signature with the one before. */
uint64_t tx_queue_batched(const struct tx_queue *queue);
/* Move the next transactions to a job, until it has `max` or is full. */
void tx_queue_take(struct tx_queue *queue, struct verify_job *job, size_t max);

#endif
