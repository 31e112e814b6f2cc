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
	struct turn_account *account = &turns->accounts[turn->account];
	struct turn **at = &account->queue;

	CHECK(!turn->is_queued);
	while (*at != NULL && (*at)->arrival < turn->arrival)
		at = &(*at)->next;
	if (at == &account->queue && account->used_until <= now)
		return true;

	turn->is_queued = true;
	turn->queued_at = now;
	turn->next = *at;
	*at = turn;
	return false;
}

/* Companies with a queue divide one share among all that are busy. Even a whole
 * share would slow the nodes down for the others. */
static uint64_t share_of(const struct schedule *turns, size_t own, uint64_t now)
{
	uint64_t busy = 1, least = 1;

	if (own == TURN_UNKNOWN)
		return TURN_UNKNOWN_SHARE;
	if (turns->accounts[own].queue == NULL)
		return TURN_SHARE;

	for (size_t i = TURN_UNKNOWN + 1; i < turns->count; i++) {
		const struct turn_account *other = &turns->accounts[i];
		if (i == own)
			continue;
		busy += other->queue != NULL || other->used_until > now;
		if (other->used_until + TURN_LATELY_US > now)
			least = TURN_CROWD_MIN;
	}
	return TURN_SHARE * (busy > least ? busy : least);
}

void turn_charge(struct schedule *turns, const struct turn *turn, uint64_t cost,
	uint64_t now)
{
	uint64_t *used_until = &turns->accounts[turn->account].used_until;
	uint64_t burst = TURN_SHARE * TURN_BURST_US;

	if (*used_until + burst < now)
		*used_until = now - burst;
	*used_until += share_of(turns, turn->account, now) *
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
