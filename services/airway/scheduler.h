/* airway/scheduler.h -- shares the service fairly among companies.
 *
 * All companies share this thread, and the time that the nodes give to the
 * service's key (bus/throttle.h). So each call is charged to its company, and
 * a company that has used up its share waits. All companies with a queue get
 * a quarter of the time together. The rest stays free for a company that calls
 * now and then: its call waits for one step of another call at most.
 *
 * A company that is alone may use all of this thread for a list. But it gets no
 * more of the nodes: a newcomer would wait behind the transactions sent. When
 * it has used up its share, it rests until it can pay for several calls. These
 * share a signature, so each costs less.
 *
 * Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_AIRWAY_SCHEDULER_H
#define PERCH_AIRWAY_SCHEDULER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	SCHEDULER_ACCOUNTS_MAX = 256,
	SCHEDULER_UNKNOWN =
		0, /* the account of all calls that are not admitted */
	SCHEDULER_SHARE = 4, /* a company gets one part in so many */
	SCHEDULER_UNKNOWN_SHARE = 16,
	SCHEDULER_BURST_US =
		25000, /* work that a rested company gets at once */
	/* While another company has called lately, one with a queue gets this
	 * part of its share at most. */
	SCHEDULER_BUSY_MIN = 4,
	SCHEDULER_LATELY_US = 10000000,
	SCHEDULER_REST_US = 30000,
	SCHEDULER_TURN_CALLS = 16, /* one signature covers so many */
	/* A longer step means that the process was stopped. */
	SCHEDULER_COST_US_MAX = 500000,
};

/* The place of one call. */
struct scheduler_ticket {
	size_t account;
	uint64_t arrival; /* an earlier call of an account goes first */
	bool is_local;    /* its further steps ask nothing of the nodes */
	bool is_queued;
	uint64_t queued_at;
	struct scheduler_ticket *next;
};

struct scheduler_account {
	uint64_t used_until; /* the account has used its share up to then */
	uint64_t rests_until;
	struct scheduler_ticket *queue;
};

struct scheduler {
	size_t count; /* accounts in use */
	uint64_t arrivals;
	struct scheduler_account accounts[SCHEDULER_ACCOUNTS_MAX];
};

void scheduler_start(struct scheduler *scheduler, struct scheduler_ticket *out,
	size_t account);
/* True if the call may take its next step now. Otherwise it is queued. */
bool scheduler_admit(struct scheduler *scheduler,
	struct scheduler_ticket *ticket, uint64_t now);
/* Queue a call that has more to do, so that other companies come first. */
void scheduler_enqueue(struct scheduler *scheduler,
	struct scheduler_ticket *ticket, uint64_t now);
void scheduler_charge(struct scheduler *scheduler,
	const struct scheduler_ticket *ticket, uint64_t cost, uint64_t now);
/* Take a queued call out of its queue. */
void scheduler_remove(
	struct scheduler *scheduler, struct scheduler_ticket *ticket);

/* Return the queued call whose turn has come in this account, or NULL. */
struct scheduler_ticket *scheduler_due(
	const struct scheduler *scheduler, size_t account, uint64_t now);
/* Return how many queued calls of this account may go on in one turn. */
size_t scheduler_turn_calls(
	const struct scheduler *scheduler, size_t account, uint64_t now);
/* Return when the next turn comes. UINT64_MAX: no call is queued. */
uint64_t scheduler_next_at(const struct scheduler *scheduler);

#endif
