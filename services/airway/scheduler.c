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

/* True if no other company has called lately. */
static bool is_alone(
	const struct scheduler *scheduler, size_t account, uint64_t now)
{
	for (size_t i = SCHEDULER_UNKNOWN + 1; i < scheduler->count; i++) {
		const struct scheduler_account *other = &scheduler->accounts[i];

		if (i != account &&
			(other->queue != NULL ||
				other->used_until + SCHEDULER_LATELY_US > now))
			return false;
	}
	return account != SCHEDULER_UNKNOWN;
}

bool scheduler_admit(struct scheduler *scheduler,
	struct scheduler_ticket *ticket, uint64_t now)
{
	struct scheduler_account *account =
		&scheduler->accounts[ticket->account];

	CHECK(!ticket->is_queued);
	if (account->used_until <= now &&
		(account->queue == NULL ||
			account->queue->arrival > ticket->arrival))
		return true;

	if (account->used_until > now &&
		is_alone(scheduler, ticket->account, now))
		account->rests_until = account->used_until + SCHEDULER_REST_US;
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

	if (ticket->account == SCHEDULER_UNKNOWN)
		return SCHEDULER_UNKNOWN_SHARE;

	for (size_t i = SCHEDULER_UNKNOWN + 1; i < scheduler->count; i++) {
		const struct scheduler_account *other = &scheduler->accounts[i];
		if (i == ticket->account)
			continue;
		busy += other->queue != NULL || other->used_until > now;
	}

	if (is_alone(scheduler, ticket->account, now))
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

static uint64_t turn_at(const struct scheduler_account *account)
{
	return account->used_until > account->rests_until
		       ? account->used_until
		       : account->rests_until;
}

size_t scheduler_turn_calls(
	const struct scheduler *scheduler, size_t account, uint64_t now)
{
	const struct scheduler_ticket *first =
		scheduler->accounts[account].queue;

	return first != NULL && !first->is_local &&
			       is_alone(scheduler, account, now)
		       ? SCHEDULER_TURN_CALLS
		       : 1;
}

struct scheduler_ticket *scheduler_due(
	const struct scheduler *scheduler, size_t account, uint64_t now)
{
	const struct scheduler_account *at = &scheduler->accounts[account];
	return turn_at(at) <= now ? at->queue : NULL;
}

uint64_t scheduler_next_at(const struct scheduler *scheduler)
{
	uint64_t next = UINT64_MAX;
	for (size_t i = 0; i < scheduler->count; i++) {
		const struct scheduler_account *at = &scheduler->accounts[i];
		if (at->queue != NULL && turn_at(at) < next)
			next = turn_at(at);
	}
	return next;
}
