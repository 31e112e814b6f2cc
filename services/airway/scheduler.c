/* airway/scheduler.c -- see scheduler.h. */
#include "scheduler.h"

#include "base/check.h"

void scheduler_start(struct scheduler *scheduler, struct scheduler_ticket *out,
	size_t account)
{
	CHECK(account < SCHEDULER_ACCOUNTS_MAX);
	if (scheduler->count <= account)
		scheduler->count = account + 1;
	*out = (struct scheduler_ticket){
		.account = account, .arrival = scheduler->arrivals++};
}

bool scheduler_admit(struct scheduler *scheduler,
	struct scheduler_ticket *ticket, uint64_t now)
{
	const struct scheduler_account *account =
		&scheduler->accounts[ticket->account];

	CHECK(!ticket->is_queued);
	if (account->used_until <= now &&
		(account->queue == NULL ||
			account->queue->arrival > ticket->arrival))
		return true;

	scheduler_enqueue(scheduler, ticket, now);
	return false;
}

void scheduler_enqueue(struct scheduler *scheduler,
	struct scheduler_ticket *ticket, uint64_t now)
{
	struct scheduler_ticket **at =
		&scheduler->accounts[ticket->account].queue;

	CHECK(!ticket->is_queued);
	while (*at != NULL && (*at)->arrival < ticket->arrival)
		at = &(*at)->next;

	ticket->is_queued = true;
	ticket->queued_at = now;
	ticket->next = *at;
	*at = ticket;
}

/* Companies with a queue divide one share among all that are busy. Even a whole
 * share would slow the nodes down for the others. */
static uint64_t share_of(const struct scheduler *scheduler,
	const struct scheduler_ticket *ticket, uint64_t now)
{
	const struct scheduler_ticket *queue =
		scheduler->accounts[ticket->account].queue;
	uint64_t busy = 1;
	bool is_alone = true;

	if (ticket->account == SCHEDULER_UNKNOWN)
		return SCHEDULER_UNKNOWN_SHARE;

	for (size_t i = SCHEDULER_UNKNOWN + 1; i < scheduler->count; i++) {
		const struct scheduler_account *other = &scheduler->accounts[i];
		if (i == ticket->account)
			continue;
		busy += other->queue != NULL || other->used_until > now;
		if (other->queue != NULL ||
			other->used_until + SCHEDULER_LATELY_US > now)
			is_alone = false;
	}

	if (is_alone)
		return ticket->is_local ? 1 : SCHEDULER_SHARE;
	if (queue == NULL || (queue == ticket && ticket->next == NULL))
		return SCHEDULER_SHARE;
	return SCHEDULER_SHARE *
	       (busy > SCHEDULER_BUSY_MIN ? busy : SCHEDULER_BUSY_MIN);
}

void scheduler_charge(struct scheduler *scheduler,
	const struct scheduler_ticket *ticket, uint64_t cost, uint64_t now)
{
	uint64_t *used_until = &scheduler->accounts[ticket->account].used_until;
	uint64_t burst = SCHEDULER_SHARE * SCHEDULER_BURST_US;

	if (*used_until + burst < now)
		*used_until = now - burst;
	*used_until +=
		share_of(scheduler, ticket, now) *
		(cost < SCHEDULER_COST_US_MAX ? cost : SCHEDULER_COST_US_MAX);
}

void scheduler_remove(
	struct scheduler *scheduler, struct scheduler_ticket *ticket)
{
	struct scheduler_ticket **at =
		&scheduler->accounts[ticket->account].queue;

	CHECK(ticket->is_queued);
	while (*at != ticket)
		at = &(*at)->next;
	*at = ticket->next;
	ticket->is_queued = false;
}

struct scheduler_ticket *scheduler_due(
	const struct scheduler *scheduler, size_t account, uint64_t now)
{
	const struct scheduler_account *at = &scheduler->accounts[account];
	return at->used_until <= now ? at->queue : NULL;
}

uint64_t scheduler_next_at(const struct scheduler *scheduler)
{
	uint64_t next = UINT64_MAX;
	for (size_t i = 0; i < scheduler->count; i++) {
		const struct scheduler_account *at = &scheduler->accounts[i];
		if (at->queue != NULL && at->used_until < next)
			next = at->used_until;
	}
	return next;
}
