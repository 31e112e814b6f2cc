/* client/failover.c -- see failover.h. */
#include "client/failover.h"

#include "client/host.h"
#include "client/internal.h"
#include "client/prove.h"
#include "clock/clock.h"

/* Time for an evaluator to execute a block that the client knows as final. */
enum { LAG_MS = 750 };

/* Bad answers, from the least useful to the most useful. */
enum {
	RANK_BROKEN = 1, /* an alarm, or a block that the nodes do not have */
	RANK_TEMPORARY,
	RANK_WRONG_QUERY,
	RANK_OUTDATED, /* plus the answer's height */
};

static bool has_failed(const struct failover_round *round, unsigned evaluator)
{
	return (round->failed >> evaluator & 1) != 0;
}

bool perch_switch_evaluator(struct perch *client)
{
	struct failover *self = &client->failover;

	if (self->count < 2)
		return false;
	conn_of_evaluator(client, self->current)->avoid_until =
		clock_monotonic() + CLIENT_AVOID_MS;
	self->current = (self->current + 1) % self->count;
	return true;
}

void perch_leave_evaluator(
	struct perch *client, unsigned evaluator, unsigned useless)
{
	struct failover *self = &client->failover;

	for (unsigned i = 1; i < self->count; i++) {
		unsigned next = (evaluator + i) % self->count;

		if ((useless >> next & 1) != 0)
			continue;
		conn_of_evaluator(client, evaluator)->avoid_until =
			clock_monotonic() + CLIENT_AVOID_MS;
		conn_of_evaluator(client, next)->avoid_until = 0;
		self->current = next;
		return;
	}
}

/* ---- bad answers ---- */

static void note_failure(struct failover_round *round, uint64_t rank)
{
	round->failed |= 1U << round->asked;
	if (rank < round->best_rank)
		return;
	round->best = round->asked;
	round->best_rank = rank;
}

/* Queue a query for another evaluator. Return false if its round is over. */
static bool ask_another(struct perch *client, struct request *request,
	uint64_t rank, time_ms now)
{
	struct failover_round *round = &request->round;
	bool is_repeated = has_failed(round, round->asked);

	note_failure(round, rank);
	if (is_repeated ||
		conns_next_evaluator(client, round, now) == (int)round->asked) {
		*round = (struct failover_round){.asked = round->asked};
		return false;
	}
	request_requeue(client, request, now);
	return true;
}

static uint64_t rank_of(enum err err)
{
	if (err == ERR_NOT_FOUND || err == ERR_EXISTS || err == ERR_LENGTH ||
		err == ERR_TIME || err == ERR_TEXT || err == ERR_ENCODING)
		return RANK_WRONG_QUERY;
	return err_again(err) == AGAIN_NEVER ? RANK_BROKEN : RANK_TEMPORARY;
}

static bool has_choice(
	const struct perch *client, const struct request *request)
{
	return client->failover.count > 1 && request->query.evaluator &&
	       !request->pinned;
}

bool failover_on_refusal(struct perch *client, struct request *request,
	enum err err, time_ms now)
{
	/* A node has no certificate for the block of a proof. The evaluator may
	 * have invented the block, so the retry goes to another evaluator. */
	if (request->checking && request->first.evaluator)
		note_failure(&request->round, RANK_BROKEN);

	return has_choice(client, request) &&
	       ask_another(client, request, rank_of(err), now);
}

/* ---- outdated answers ---- */

static void advance_due_height(struct failover *self, time_ms now)
{
	if (now >= self->coming_at)
		self->due_height = self->coming_height;
	if (self->due_height == self->coming_height) {
		self->coming_height = self->final_height;
		self->coming_at = now + LAG_MS;
	}
}

void perch_forget_heights(struct perch *client)
{
	struct failover *self = &client->failover;

	self->final_height = self->coming_height = self->due_height = 0;
}

void perch_note_height(struct perch *client, uint64_t height)
{
	if (height > client->failover.final_height)
		client->failover.final_height = height;
	advance_due_height(&client->failover, clock_monotonic());
}

void failover_on_event(
	struct perch *client, const struct perch_event *event, time_ms now)
{
	uint64_t height = 0;

	if (event->type == PERCH_EVENT_HEAD)
		height = event->head->final_height;
	else if (event->type == PERCH_EVENT_BLOCK)
		height = event->block->height;
	else if (event->type == PERCH_EVENT_TX_STATUS &&
		 event->tx_status->status == PERCH_FINAL)
		height = event->tx_status->height;

	if (height > client->failover.final_height)
		client->failover.final_height = height;
	advance_due_height(&client->failover, now);
}

/* Return the height of the block that an evaluator's answer was read from. */
static uint64_t height_of(const union answer *answer, uint8_t type)
{
	if (is_port_proof(type))
		return answer->proof.height;
	if (type == MESSAGE_SIMULATE)
		return answer->tx_status.as_of;
	/* All other answers begin with as_of, so any member will do. */
	return answer->message.ports.as_of.height;
}

bool failover_on_answer(
	struct perch *client, struct request *request, time_ms now)
{
	struct failover *self = &client->failover;
	uint8_t type = request->query.answer_type;
	bool replaces_current = has_failed(&request->round, self->current);

	if (!has_choice(client, request))
		return false;

	/* After a proof, the pages of a timetable keep the proof's height. */
	self->reads_proofs |= is_port_proof(type);
	bool is_copy = type == MESSAGE_TIMETABLE && self->reads_proofs;
	uint64_t height = height_of(client->answer, type);

	advance_due_height(self, now);
	if (height < self->due_height && !is_copy) {
		/* A stored page may have aged in this client. Only a new answer
		 * shows whether the evaluator lags. */
		if (request->round.was_read_ahead) {
			request->round.was_read_ahead = false;
			request_requeue(client, request, now);
			return true;
		}
		if (ask_another(client, request, RANK_OUTDATED + height, now))
			return true;
		/* No evaluator has that block: a node may have lied. */
		self->final_height = self->coming_height = height;
		self->due_height = height;
	}

	if (replaces_current) {
		self->current = request->round.asked;
		conn_of_evaluator(client, self->current)->avoid_until = 0;
	}
	return false;
}
