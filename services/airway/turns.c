/* airway/turns.c -- see turns.h. */
#include "turns.h"

#include "base/check.h"

void turn_start(struct schedule *turns, struct turn *out, size_t account)
{
	CHECK(account < TURN_ACCOUNTS_MAX);
	if (turns->count <= account)
		turns->count = account + 1;
	*out = (struct turn){.account = account, .arrival = turns->arrivals++};
}

bool turn_take(struct schedule *turns, struct turn *turn, uint64_t now)
{
	const struct turn_account *account = &turns->accounts[turn->account];

	CHECK(!turn->is_queued);
	if (account->used_until <= now &&
		(account->queue == NULL ||
			account->queue->arrival > turn->arrival))
		return true;

	turn_queue(turns, turn, now);
	return false;
}

void turn_queue(struct schedule *turns, struct turn *turn, uint64_t now)
{
	struct turn **at = &turns->accounts[turn->account].queue;

	CHECK(!turn->is_queued);
	while (*at != NULL && (*at)->arrival < turn->arrival)
		at = &(*at)->next;

	turn->is_queued = true;
	turn->queued_at = now;
	turn->next = *at;
	*at = turn;
}

/* Companies with a queue divide one share among all that are busy. Even a whole
 * share would slow the nodes down for the others. */
static uint64_t share_of(
	const struct schedule *turns, const struct turn *turn, uint64_t now)
{
	const struct turn *queue = turns->accounts[turn->account].queue;
	uint64_t busy = 1;
	bool is_alone = true;

	if (turn->account == TURN_UNKNOWN)
		return TURN_UNKNOWN_SHARE;

	for (size_t i = TURN_UNKNOWN + 1; i < turns->count; i++) {
		const struct turn_account *other = &turns->accounts[i];
		if (i == turn->account)
			continue;
		busy += other->queue != NULL || other->used_until > now;
		if (other->queue != NULL ||
			other->used_until + TURN_LATELY_US > now)
			is_alone = false;
	}

	if (is_alone)
		return turn->is_local ? 1 : TURN_SHARE;
	if (queue == NULL || (queue == turn && turn->next == NULL))
		return TURN_SHARE;
	return TURN_SHARE * (busy > TURN_CROWD_MIN ? busy : TURN_CROWD_MIN);
}

void turn_charge(struct schedule *turns, const struct turn *turn, uint64_t cost,
	uint64_t now)
{
	uint64_t *used_until = &turns->accounts[turn->account].used_until;
	uint64_t burst = TURN_SHARE * TURN_BURST_US;

	if (*used_until + burst < now)
		*used_until = now - burst;
	*used_until += share_of(turns, turn, now) *
		       (cost < TURN_COST_US_MAX ? cost : TURN_COST_US_MAX);
}

void turn_leave(struct schedule *turns, struct turn *turn)
{
	struct turn **at = &turns->accounts[turn->account].queue;

	CHECK(turn->is_queued);
	while (*at != turn)
		at = &(*at)->next;
	*at = turn->next;
	turn->is_queued = false;
}

struct turn *turns_due(
	const struct schedule *turns, size_t account, uint64_t now)
{
	const struct turn_account *at = &turns->accounts[account];
	return at->used_until <= now ? at->queue : NULL;
}

uint64_t turns_next_at(const struct schedule *turns)
{
	uint64_t next = UINT64_MAX;
	for (size_t i = 0; i < turns->count; i++) {
		const struct turn_account *at = &turns->accounts[i];
		if (at->queue != NULL && at->used_until < next)
			next = at->used_until;
	}
	return next;
}
