/* airway/turns.h -- companies take turns.
 *
 * All companies share this thread, and the time that the nodes give to the
 * service's key (bus/fair_queue.h). So each call is charged to its company, and
 * a company that has used up its share waits. All companies with a queue get
 * a quarter of the time together. The rest stays free for a company that calls
 * now and then: its call waits for one step of another call at most.
 *
 * A company that is alone may use all of this thread for a list. But it gets no
 * more of the nodes: a newcomer would wait behind the transactions sent.
 *
 * Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_AIRWAY_TURNS_H
#define PERCH_AIRWAY_TURNS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	TURN_ACCOUNTS_MAX = 128,
	TURN_UNKNOWN = 0, /* the account of all calls that are not admitted */
	TURN_SHARE = 4,   /* a company gets one part in so many */
	TURN_UNKNOWN_SHARE = 16,
	TURN_BURST_US = 25000, /* work that a rested company gets at once */
	/* While another company has called lately, one with a queue gets this
	 * part of its share at most. */
	TURN_CROWD_MIN = 4,
	TURN_LATELY_US = 10000000,
	/* A longer step means that the process was stopped. */
	TURN_COST_US_MAX = 500000,
};

/* The place of one call. */
struct turn {
	size_t account;
	uint64_t arrival; /* an earlier call of an account goes first */
	bool is_local;    /* its further steps ask nothing of the nodes */
	bool is_queued;
	uint64_t queued_at;
	struct turn *next;
};

struct turn_account {
	uint64_t used_until; /* the account has used its share up to then */
	struct turn *queue;
};

struct schedule {
	size_t count; /* accounts in use */
	uint64_t arrivals;
	struct turn_account accounts[TURN_ACCOUNTS_MAX];
};

void turn_start(struct schedule *turns, struct turn *out, size_t account);
/* True if the call may take its next step now. Otherwise it is queued. */
bool turn_take(struct schedule *turns, struct turn *turn, uint64_t now);
/* Queue a call that has more to do, so that other companies come first. */
void turn_queue(struct schedule *turns, struct turn *turn, uint64_t now);
void turn_charge(struct schedule *turns, const struct turn *turn, uint64_t cost,
	uint64_t now);
/* Take a queued call out of its queue. */
void turn_leave(struct schedule *turns, struct turn *turn);

/* Return the queued call whose turn has come in this account, or NULL. */
struct turn *turns_due(
	const struct schedule *turns, size_t account, uint64_t now);
/* Return when the next turn comes. UINT64_MAX: no call is queued. */
uint64_t turns_next_at(const struct schedule *turns);

#endif
