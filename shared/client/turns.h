/* client/turns.h -- lets the complete calls of several threads share a client.
 *
 * The client has no thread of its own, and its code has no locks. Instead, one
 * call at a time has the turn, and only that call touches the client. A call
 * that waits for an answer keeps the turn, and runs perch_next for all calls.
 * It passes the turn on when a new call arrives, or together with an event for
 * another call. So an event stays valid until its own call waits again, and a
 * program with one thread never switches.
 */
#ifndef PERCH_CLIENT_TURNS_H
#define PERCH_CLIENT_TURNS_H

#include <perch/call.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/queue.h>

#include "base/view.h"

/* One running call. It is on the stack of its thread. */
struct perch_turn {
	struct perch_call *call; /* NULL: this is a nested scope */
	pthread_cond_t has_turn;
	TAILQ_ENTRY(perch_turn) queue;
	unsigned open_requests;
	bool is_woken; /* the descriptor of perch_wake_on was readable */

	/* While it waits: */
	time_ms until;
	struct perch_event *event;
	bool has_event;
	bool takes_news; /* also events that answer no request */
};

struct turns {
	pthread_mutex_t lock; /* guards `owner` and `arrived` */
	struct perch_turn *owner;
	TAILQ_HEAD(, perch_turn) arrived; /* calls that have not begun */
	atomic_bool is_wanted; /* a call has arrived, or was interrupted */

	/* Only the owner touches these. */
	TAILQ_HEAD(, perch_turn) waiting;
	struct perch_turn *answered; /* the call of the last ended request */
	/* See call_wait_with. */
	bool (*next)(
		void *context, struct perch_event *event, int64_t timeout_ms);
	void *context;
};

void turns_init(struct turns *turns);
void turns_end(struct turns *turns);

/* Wait for the turn, and give it back. */
void turn_take(struct perch *client, struct perch_turn *self);
void turn_give_back(struct perch *client, struct perch_turn *self);
/* Wait for an event of this call, as self->until and self->event say. False:
 * the time is over, or the call is interrupted. */
bool turn_wait(struct perch *client, struct perch_turn *self);
bool turn_is_interrupted(const struct perch_turn *self);

#endif
