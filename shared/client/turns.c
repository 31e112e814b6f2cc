/* client/turns.c -- see turns.h. */
#include "client/turns.h"

#include "client/internal.h"
#include "clock/clock.h"

void turns_init(struct turns *turns)
{
	pthread_mutex_init(&turns->lock, NULL);
	TAILQ_INIT(&turns->arrived);
	TAILQ_INIT(&turns->waiting);
}

void turns_end(struct turns *turns)
{
	pthread_mutex_destroy(&turns->lock);
}

/* End the owner's wait for the network. */
static void want_turn(struct perch *client)
{
	client->turns.is_wanted = true;
	bus_wake(client->bus);
}

void perch_interrupt(struct perch_call *call)
{
	__atomic_store_n(&call->is_interrupted, true, __ATOMIC_SEQ_CST);
	if (call->client != NULL)
		want_turn(call->client);
}

bool turn_is_interrupted(const struct perch_turn *self)
{
	return self->is_woken || perch_is_inherited(self->call->client) ||
	       __atomic_load_n(&self->call->is_interrupted, __ATOMIC_SEQ_CST);
}

/* ---- passing the turn; the caller has the lock ---- */

static void sleep_until_turn(struct turns *turns, struct perch_turn *self)
{
	while (turns->owner != self)
		pthread_cond_wait(&self->has_turn, &turns->lock);
}

static void pass_to(struct turns *turns, struct perch_turn *next)
{
	turns->owner = next;
	if (next != NULL)
		pthread_cond_signal(&next->has_turn);
}

static struct perch_turn *take_arrived(struct turns *turns)
{
	struct perch_turn *next = TAILQ_FIRST(&turns->arrived);

	if (next != NULL)
		TAILQ_REMOVE(&turns->arrived, next, queue);
	return next;
}

/* ---- the beginning and the end of a call ---- */

void turn_take(struct perch *client, struct perch_turn *self)
{
	struct turns *turns = &client->turns;

	pthread_cond_init(&self->has_turn, NULL);
	pthread_mutex_lock(&turns->lock);
	if (turns->owner == NULL) {
		turns->owner = self;
	} else {
		TAILQ_INSERT_TAIL(&turns->arrived, self, queue);
		want_turn(client);
		sleep_until_turn(turns, self);
	}
	pthread_mutex_unlock(&turns->lock);
}

void turn_give_back(struct perch *client, struct perch_turn *self)
{
	struct turns *turns = &client->turns;

	pthread_mutex_lock(&turns->lock);
	struct perch_turn *next = take_arrived(turns);
	if (next == NULL && (next = TAILQ_FIRST(&turns->waiting)) != NULL)
		TAILQ_REMOVE(&turns->waiting, next, queue);
	pass_to(turns, next);
	pthread_mutex_unlock(&turns->lock);
	pthread_cond_destroy(&self->has_turn);
}

/* ---- waiting ---- */

/* Let a waiting call run, or with NULL one that has arrived. Return when this
 * call has the turn again. False: no call has arrived. */
static bool yield(
	struct turns *turns, struct perch_turn *self, struct perch_turn *next)
{
	pthread_mutex_lock(&turns->lock);
	if (next != NULL)
		TAILQ_REMOVE(&turns->waiting, next, queue);
	else
		next = take_arrived(turns);

	if (next != NULL) {
		TAILQ_INSERT_TAIL(&turns->waiting, self, queue);
		pass_to(turns, next);
		sleep_until_turn(turns, self);
	}
	pthread_mutex_unlock(&turns->lock);
	return next != NULL;
}

/* Return a waiting call whose wait is over. If there is none, lower *until to
 * the end of the shortest wait. */
static struct perch_turn *find_due(
	struct turns *turns, time_ms now, time_ms *until)
{
	struct perch_turn *each;

	TAILQ_FOREACH (each, &turns->waiting, queue) {
		if (now >= each->until || turn_is_interrupted(each))
			return each;
		*until = earliest(*until, each->until);
	}
	return NULL;
}

/* Fetch one event. Return the call that gets it, or NULL. */
static struct perch_turn *fetch_event(
	struct perch *client, struct perch_turn *self, time_ms timeout_ms)
{
	struct turns *turns = &client->turns;
	struct perch_event event;

	turns->answered = NULL;
	client->calling = NULL;
	if (!(turns->next != NULL
			    ? turns->next(turns->context, &event, timeout_ms)
			    : perch_next(client, &event, timeout_ms)))
		return NULL;
	if (event.type == PERCH_EVENT_WAKE) {
		self->is_woken = true;
		return NULL;
	}

	struct perch_turn *taker = event.request != 0 ? turns->answered
				   : self->takes_news ? self
						      : NULL;
	if (taker != NULL) {
		*taker->event = event;
		taker->has_event = true;
	}
	return taker;
}

bool turn_wait(struct perch *client, struct perch_turn *self)
{
	struct turns *turns = &client->turns;

	self->has_event = false;
	while (!self->has_event) {
		time_ms now = clock_monotonic(), until = self->until;

		turns->is_wanted = false;
		if (now >= until || turn_is_interrupted(self))
			break;
		if (yield(turns, self, find_due(turns, now, &until)))
			continue;

		struct perch_turn *taker = fetch_event(
			client, self, until == INT64_MAX ? -1 : until - now);
		if (taker != NULL && taker != self)
			(void)yield(turns, self, taker);
	}
	client->calling = self;
	return self->has_event;
}
