/* node/io/tx_queue.c -- see tx_queue.h. */
#include "tx_queue.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "ledger/fair_queue.h"

struct queued_tx {
	uint8_t *bytes;
	size_t size;
	struct hash hash;
	struct seal seal;
	struct key member;
	bool local;
	uint64_t token;
	uint32_t next_free;
	uint32_t next_in_batch; /* the next one with this seal, or TABLE_NONE */
};

/* The transactions that came last, while they are here. */
struct newest_txs {
	size_t count, bytes; /* count 0: there are none */
	uint32_t last;
	struct key sender;
};

struct tx_queue {
	struct fair_queue *order;
	uint32_t count, free_first;
	struct newest_txs newest;
	struct last_path last_path;
	uint64_t batched;
	struct queued_tx txs[TX_QUEUE_MAX];
};

struct tx_queue *tx_queue_new(void)
{
	struct tx_queue *queue = calloc(1, sizeof(*queue));
	void *order = calloc(1, fair_queue_bytes(TX_QUEUE_MAX));
	CHECK(queue != NULL && order != NULL);
	queue->order = fair_queue_init(order, TX_QUEUE_MAX);
	for (uint32_t i = 0; i < TX_QUEUE_MAX; i++)
		queue->txs[i].next_free = i + 1;
	return queue;
}

void tx_queue_free(struct tx_queue **queue)
{
	if (*queue == NULL)
		return;
	for (uint32_t i = 0; i < TX_QUEUE_MAX; i++)
		free((*queue)->txs[i].bytes);
	free((*queue)->order);
	free(*queue);
	*queue = NULL;
}

/* Link a new transaction to the one before it, if they share a signature. */
static void link_to_batch(struct tx_queue *queue, const struct key *sender,
	const struct tx_view *tx, uint32_t index)
{
	struct newest_txs *newest = &queue->newest;

	if (tx->path.size > 0 && newest->count > 0 &&
		newest->count < SIGNED_BATCH_MAX &&
		newest->bytes + tx->bytes.size <= VERIFY_BYTES_MAX &&
		key_equal(&newest->sender, sender) &&
		seal_equal(&queue->txs[newest->last].seal,
			&queue->txs[index].seal)) {
		queue->txs[newest->last].next_in_batch = index;
		queue->batched++;
	} else {
		*newest = (struct newest_txs){.sender = *sender};
	}
	newest->count++;
	newest->bytes += tx->bytes.size;
	newest->last = index;
}

enum err tx_queue_put(struct tx_queue *queue, const struct share *sender,
	const struct key *member, const struct tx_view *tx, uint64_t token)
{
	if (queue->count + fair_queue_used_by(queue->order, sender).items >=
		TX_QUEUE_MAX)
		return ERR_BUSY;

	uint32_t index = queue->free_first;
	struct queued_tx *queued = &queue->txs[index];
	queue->free_first = queued->next_free;
	queue->count++;

	*queued = (struct queued_tx){
		.bytes = malloc(tx->bytes.size),
		.size = tx->bytes.size,
		.hash = tx->hash,
		.seal = seal_of_next(&queue->last_path, tx),
		.local = member == NULL,
		.token = token,
		.next_in_batch = TABLE_NONE,
	};
	CHECK(queued->bytes != NULL);
	memcpy(queued->bytes, tx->bytes.data, tx->bytes.size);
	if (member != NULL)
		queued->member = *member;

	fair_queue_add(queue->order, sender, index, tx->bytes.size);
	link_to_batch(queue, &sender->key, tx, index);
	return ERR_OK;
}

size_t tx_queue_count(const struct tx_queue *queue)
{
	return queue->count;
}

uint64_t tx_queue_batched(const struct tx_queue *queue)
{
	return queue->batched;
}

static void drop(struct tx_queue *queue, uint32_t index)
{
	struct queued_tx *queued = &queue->txs[index];
	fair_queue_remove(queue->order, index);
	free(queued->bytes);
	queued->bytes = NULL;
	queued->next_free = queue->free_first;
	queue->free_first = index;
	queue->count--;
	if (index == queue->newest.last)
		queue->newest.count = 0;
}

/* Move a transaction and those that are linked to it. False: the job has no
 * room for all of them. */
static bool take_batch(
	struct tx_queue *queue, struct verify_job *job, uint32_t first)
{
	size_t count = 0, bytes = 0;
	for (uint32_t i = first; i != TABLE_NONE;
		i = queue->txs[i].next_in_batch) {
		count++;
		bytes += queue->txs[i].size;
	}
	if (!verify_job_has_room(job, count, bytes))
		return false;

	for (uint32_t i = first, next; i != TABLE_NONE; i = next) {
		const struct queued_tx *queued = &queue->txs[i];
		struct verify_item *item = verify_job_add_opened(job,
			view_of(queued->bytes, queued->size), &queued->hash,
			&queued->seal);
		item->token = queued->token;
		item->local = queued->local;
		item->member = queued->member;
		next = queued->next_in_batch;
		drop(queue, i);
	}
	return true;
}

void tx_queue_take(struct tx_queue *queue, struct verify_job *job, size_t max)
{
	while (job->count < max && queue->count > 0) {
		struct fair_queue_walk walk = fair_queue_first(queue->order);
		if (!take_batch(
			    queue, job, fair_queue_next(queue->order, &walk)))
			return;
	}
}
