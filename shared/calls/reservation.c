/* calls/reservation.c -- finds one reservation, and proves it.
 *
 * The state has no index by id. So the evaluator's history says where the
 * reservation is, and a proof of that port confirms it.
 */
#include "calls/reservation.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/schedule.h"
#include "client/block_reader.h"
#include "client/history.h"
#include "client/host.h"
#include "clock/clock.h"
#include "contract/policy/local_time.h"
#include "gen/vote.h"
#include "po/po.h"

/* Far more changes than one reservation has. */
enum { CHANGES_MAX = 10000 };

enum {
	/* Time limit for a head. It includes the connection to a node, which
	 * the transaction after it needs, too. */
	HEAD_MS = 8000,
	/* A history, a proof and its certificate, and one in reserve. */
	ROUND_TRIPS = 4,
	SLOW_LINK_MS_MAX = 6000, /* the most that those add to a time limit */
};

/* ---- the history ---- */

void transitions_append(
	struct past_changes *self, const struct perch_transition *item)
{
	if (self->count == self->capacity) {
		self->capacity = 2 * self->capacity + 8;
		self->items =
			realloc(self->items, self->capacity * sizeof(*item));
		CHECK(self->items != NULL);
	}
	self->items[self->count++] = *item;
}

void transitions_free(struct past_changes *self)
{
	free(self->items);
	*self = (struct past_changes){0};
}

bool transitions_read(struct asking *asking, const struct perch_id *id,
	struct past_changes *out)
{
	struct perch_event event;
	uint64_t request;

	out->count = 0;
	do {
		uint64_t after = out->count > 0
					 ? out->items[out->count - 1].sequence
					 : 0;

		if (out->count > CHANGES_MAX ||
			(out->count > 0 && call_is_late(asking->call)))
			return asking_postpone(asking,
				"its history is too long, or was not "
				"downloaded in time");
		if (!asking_await(asking,
			    perch_history(asking->call->client, id, NULL, NULL,
				    after, &request),
			    &request, &event) ||
			!asking_is_current(asking, event.history->as_of.height))
			return false;

		out->gaps.is_known = true;
		out->gaps.since = event.history->since;
		out->gaps.count = event.history->gaps_count;
		memcpy(out->gaps.all, event.history->gaps,
			sizeof(out->gaps.all));
		for (size_t i = 0; i < event.history->transitions_count; i++)
			transitions_append(out, &event.history->transitions[i]);
		if (out->count == 0)
			return call_fail(asking->call, PERCH_REFUSED,
				"not_found",
				N_("the evaluator has no such reservation; "
				   "check the id"));
	} while (event.history->more);

	return history_same_id(
		       &out->items[out->count - 1].reservation.id, id) ||
	       asking_reject(asking, "the history of another reservation");
}

struct reservation_search {
	const struct perch_id *id;
	enum reservation_proof proof;
	struct past_changes *history;
	struct perch_schedule schedule;
	struct perch_reservation *out;
};

static bool read_history(struct asking *asking, void *context)
{
	struct reservation_search *search = context;

	return transitions_read(asking, search->id, search->history);
}

bool transitions_ask(struct perch_call *call, const struct perch_id *id,
	struct past_changes *out)
{
	return evaluators_ask(call, call_memory(call)->final_height,
		read_history,
		&(struct reservation_search){.id = id, .history = out});
}

/* ---- blocks ---- */

bool ledger_time_read(struct perch_call *call, time_ms *out)
{
	CALL_SCOPE(call);

	(void)call_limit(call, HEAD_MS);
	return head_ask_time(call, out);
}

bool certified_block_read(
	struct perch_call *call, uint64_t height, struct perch_block *out)
{
	struct certified certified;
	struct perch_event event;
	struct header header;
	struct block block;
	uint64_t request;

	if (!call_await(call,
		    perch_ask_certified(call->client, height, &request),
		    &request, &event))
		return false;

	/* The client has verified these bytes. */
	CHECK(certified_decode(&certified,
		      view_of(event.certified->data, event.certified->size)) ==
			ERR_OK &&
		block_decode(&block, certified.block) == ERR_OK &&
		header_decode(&header, block.header) == ERR_OK);
	*out = (struct perch_block){
		.height = height,
		.time = (int64_t)header.time,
		.bytes = certified.block.data,
		.size = certified.block.size,
	};
	return true;
}

/* ---- the proof ---- */

static bool take_from_schedule(struct reservation_search *self)
{
	const struct perch_reservation *proved =
		perch_schedule_find(&self->schedule, self->id);

	if (proved != NULL)
		*self->out = *proved;
	return proved != NULL;
}

static bool prove_live(struct asking *asking, struct reservation_search *self,
	const struct perch_reservation *claimed)
{
	size_t count = self->history->count;

	if (claimed->start >= claimed->end)
		return asking_reject(
			asking, "a reservation that ends before its start");

	/* A reservation is in a block, so its proof is not of the genesis. */
	if (asking->least == 0)
		asking->least = 1;
	if (!schedule_read_window(asking, claimed->port, claimed->start,
		    claimed->start + 1, &self->schedule))
		return (call_is_refused(asking->call, "not_found") ||
			       asking->call->error.kind == PERCH_INVALID) &&
		       asking_reject(asking,
			       "a reservation at a port that does not exist");
	if (take_from_schedule(self))
		return true;

	asking->least = self->schedule.proof.height;
	if (!transitions_read(asking, self->id, self->history))
		return false;
	return self->history->count == count
		       ? asking_reject(asking,
				 "a reservation that its port does not have")
		       : asking_postpone(asking,
				 "the reservation changed while "
				 "it was being verified");
}

/* A booking's port and its alternate. Empty: none, or the block is pruned. */
struct booked_ports {
	char names[2][PERCH_NAME_MAX + 1];
};

static bool read_booked_ports(struct asking *asking,
	const struct perch_reservation *claimed, struct booked_ports *out)
{
	struct perch_call *call = asking->call;
	struct perch_outcome outcome;
	struct block_reader reader;
	struct perch_block block;
	struct perch_op op;

	*out = (struct booked_ports){0};
	if (claimed->height == 0)
		return asking_reject(asking, "a booking without a block");
	if (!certified_block_read(call, claimed->height, &block))
		return call->error.kind == PERCH_REFUSED &&
		       (claimed->height <= call_memory(call)->final_height ||
			       asking_reject(asking,
				       "a booking in a block that does not "
				       "exist"));

	block_reader_start(&reader, &block);
	while (block_reader_next(&reader, &op, &outcome)) {
		if ((op.kind != PERCH_OP_RESERVE &&
			    op.kind != PERCH_OP_RESERVATION) ||
			outcome.code != 0 ||
			!history_same_id(&outcome.reservation, &claimed->id))
			continue;
		memcpy(out->names[0], outcome.port, sizeof(out->names[0]));
		memcpy(out->names[1], op.alternate_port, sizeof(out->names[1]));
		return true;
	}
	return asking_reject(asking, "a booking that is not in its block");
}

/* Return the booked ports, and then those of the history. */
static const char *port_at(const struct reservation_search *self,
	const struct booked_ports *booked, size_t index)
{
	return index < 2 ? booked->names[index]
			 : self->history->items[index - 2].reservation.port;
}

/* Prove that none of the reservation's ports has it, or else find it there. */
static bool prove_ended(struct asking *asking, struct reservation_search *self,
	const struct perch_reservation *claimed)
{
	struct booked_ports booked;

	if (!read_booked_ports(asking, claimed, &booked))
		return false;

	for (size_t i = 0; i < 2 + self->history->count; i++) {
		const char *port = port_at(self, &booked, i);
		size_t first = 0;

		while (strcmp(port_at(self, &booked, first), port) != 0)
			first++;
		if (first < i || port[0] == '\0')
			continue;
		if (!schedule_read_port(asking, port, &self->schedule))
			return false;
		if (take_from_schedule(self))
			return true;
	}
	*self->out = *claimed;
	return true;
}

static bool read_reservation(struct asking *asking, void *context)
{
	struct reservation_search *self = context;
	const struct past_changes *history = self->history;

	if (!transitions_read(asking, self->id, self->history))
		return false;

	struct perch_reservation claimed =
		history->items[history->count - 1].reservation;
	if (self->proof >= PROVE_LIVE && reservation_is_live(&claimed))
		return prove_live(asking, self, &claimed);
	if (self->proof == PROVE_ALL)
		return prove_ended(asking, self, &claimed);

	*self->out = claimed;
	return true;
}

bool reservation_ask(struct perch_call *call, struct reservation_query *query,
	struct perch_reservation *out)
{
	CALL_SCOPE(call);
	struct past_changes history = {0};
	struct reservation_search search = {
		query->id, query->proof, &history, .out = out};

	bool is_found =
		evaluators_ask(call, query->least, read_reservation, &search);
	query->gaps = history.gaps;
	transitions_free(&history);
	perch_schedule_free(&search.schedule);
	return is_found;
}

bool reservation_ask_quickly(struct perch_call *call,
	struct reservation_query *query, time_ms limit_ms,
	struct perch_reservation *out)
{
	CALL_SCOPE(call);
	time_ms began = clock_monotonic();

	if (!ledger_time_read(call, &query->ledger_time))
		return false;
	query->least = call_memory(call)->final_height;

	time_ms head_ms = clock_monotonic() - began;
	call_renew(call);
	(void)call_limit(call,
		limit_ms + earlier_of(ROUND_TRIPS * head_ms, SLOW_LINK_MS_MAX));
	return reservation_ask(call, query, out);
}

bool perch_read_reservation(struct perch_call *call, const struct perch_id *id,
	struct perch_reservation *out)
{
	CALL_SCOPE(call);
	struct reservation_query query = {id, PROVE_ALL};

	return perch_read_height(call, &query.least) &&
	       reservation_ask(call, &query, out);
}
