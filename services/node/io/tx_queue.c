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
	struct key member;
	bool local;
	uint64_t token;
	uint32_t next_free;
};

struct tx_queue {
	struct fair_queue *order;
	uint32_t count, free_first;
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

enum err tx_queue_put(struct tx_queue *queue, const struct key *sender,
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
		.local = member == NULL,
		.token = token,
	};
	CHECK(queued->bytes != NULL);
	memcpy(queued->bytes, tx->bytes.data, tx->bytes.size);
	if (member != NULL)
		queued->member = *member;

	fair_queue_add(queue->order, sender, index, tx->bytes.size);
	return ERR_OK;
}

size_t tx_queue_count(const struct tx_queue *queue)
{
	return queue->count;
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
}

void tx_queue_take(struct tx_queue *queue, struct verify_job *job, size_t max)
{
	struct fair_queue_walk walk = fair_queue_first(queue->order);
	uint32_t index;
	while (max-- > 0 &&
		(index = fair_queue_next(queue->order, &walk)) != TABLE_NONE) {
		const struct queued_tx *queued = &queue->txs[index];
		struct verify_item *item = verify_job_add_opened(job,
			view_of(queued->bytes, queued->size), &queued->hash);
		if (item == NULL)
			return;
		item->token = queued->token;
		item->local = queued->local;
		item->member = queued->member;
		drop(queue, index);
	}
}
