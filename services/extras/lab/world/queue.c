/* lab/world/queue.c -- a binary heap on (time, sequence). */
#include "queue.h"

#include <stdlib.h>

#include "grow.h"

static bool is_before(const struct sim_plan *a, const struct sim_plan *b)
{
	if (a->at_us != b->at_us)
		return a->at_us < b->at_us;
	return a->sequence < b->sequence;
}

void queue_clear(struct plan_queue *queue)
{
	queue->count = 0;
	queue->sequence = 0;
}

void queue_free(struct plan_queue *queue)
{
	free(queue->items);
	*queue = (struct plan_queue){0};
}

void queue_put(struct plan_queue *queue, struct sim_plan plan)
{
	queue->items = grow(queue->items, &queue->room, queue->count + 1,
		sizeof(*queue->items));
	plan.sequence = queue->sequence++;
	size_t i = queue->count++;
	while (i > 0 && is_before(&plan, &queue->items[(i - 1) / 2])) {
		queue->items[i] = queue->items[(i - 1) / 2];
		i = (i - 1) / 2;
	}
	queue->items[i] = plan;
}

bool queue_take(struct plan_queue *queue, struct sim_plan *out)
{
	if (queue->count == 0)
		return false;

	*out = queue->items[0];
	struct sim_plan last = queue->items[--queue->count];
	size_t i = 0;

	for (;;) {
		size_t child = 2 * i + 1;
		if (child >= queue->count)
			break;
		if (child + 1 < queue->count &&
			is_before(
				&queue->items[child + 1], &queue->items[child]))
			child++;
		if (!is_before(&queue->items[child], &last))
			break;
		queue->items[i] = queue->items[child];
		i = child;
	}
	queue->items[i] = last;
	return true;
}
