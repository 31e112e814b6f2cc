/* calls/changes/changes.c -- the calls of perch/changes.h. The source supplies
 * blocks, and the reader turns each of them into events.
 */
#include <perch/changes.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "calls/changes/reader.h"
#include "calls/changes/source.h"
#include "calls/schedule.h"
#include "client/host.h"
#include "clock/clock.h"

struct perch_changes {
	uint64_t first; /* height of the first block */
	/* The caller's configuration, which points to the next two members. */
	struct perch_changes_config config;
	char port[PERCH_NAME_MAX + 1];
	struct perch_key company;
	/* Not 0: the opening at this final height has timed out in a backlog.
	 * perch_next_change finishes it before it reads a block. */
	uint64_t opening_at;

	struct block_source source;
	struct change_reader reader;

	struct digest
		block; /* the one that is being verified; height 0: none */
	struct change_list events; /* of the last verified block */
	size_t taken;              /* number of those that were returned */

	/* The evaluators that have lied or refused in this call, one bit each,
	 * and the error that the call returns if these are all. */
	unsigned failed;
	struct perch_error failure;
};

/* ---- opening a stream ---- */

static void take_company(struct tracker *tracker, const struct perch_key *key,
	const struct perch_party_info *party)
{
	tracker->company = *key;
	tracker_add_key(tracker, key);
	tracker_add_key(tracker, &party->party);
	for (size_t i = 0; i < party->keys_count; i++) {
		if (party->keys[i].role != 0)
			tracker_add_key(tracker, &party->keys[i].key);
	}
}

/* Every stream asks for a party first, because the answer also shows which
 * chain the evaluator serves. */
static bool read_subject(struct tracker *tracker, struct asking *asking,
	const struct perch_changes_config *config)
{
	struct perch *client = asking->call->client;
	struct perch_key key =
		config->company != NULL ? *config->company : perch_self(client);
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking, perch_ask_party(client, &key, &request),
		    &request, &event) ||
		!pages_is_current(asking, &event.party->as_of))
		return false;

	if (config->port != NULL)
		snprintf(tracker->port, sizeof(tracker->port), "%s",
			config->port);
	if (config->company == NULL &&
		(config->port != NULL || config->whole_network))
		return true;

	unsigned role = event.party->role;
	if (role == PERCH_ROLE_OPERATOR)
		take_company(tracker, &key, event.party);
	else if (config->company != NULL ||
		 (role != PERCH_ROLE_AUTHORITY && role != PERCH_ROLE_OBSERVER))
		return call_fail(asking->call, PERCH_REFUSED, "not_found",
			"no operator has this key; give changes() a port, or "
			"an operator's key as company");
	return true;
}

static bool has_same_keys(const struct tracker *a, const struct tracker *b)
{
	return a->key_count == b->key_count &&
	       (a->key_count == 0 ||
		       memcmp(a->keys, b->keys,
			       a->key_count * sizeof(*a->keys)) == 0);
}

/* Each try reads the subject, so that a false subject does not outlast it. */
static bool try_opening(struct asking *asking, void *context)
{
	struct perch_changes *self = context;
	struct change_reader *reader = &self->reader;
	uint64_t done = self->first - 1;
	const char *port = self->config.port;
	struct tracker subject = {0};

	if (!read_subject(&subject, asking, &self->config))
		return false;
	if (self->opening_at > 0 && has_same_keys(&subject, &reader->tracker))
		tracker_free(&subject);
	else
		reader_restart(reader, subject, done);

	/* No block can prove the genesis, or a height that the chain lacks. */
	if (asking->least == 0 || asking->least < done)
		return port == NULL || schedule_read_window(asking, port, 0, 1,
					       &reader->schedule);
	if (reader_reach(reader, asking, done > 0 ? done : 1))
		return true;

	if (self->opening_at > 0 ||
		asking->call->error.kind != PERCH_NO_ANSWER ||
		!call_is_late(asking->call) || !reader_has_backlog(reader))
		return false;
	self->opening_at = asking->least;
	return true;
}

/* A port's feed lacks the changes of a company's keys. So with both, as with
 * neither, the source reads all blocks. */
static void choose_feed(struct perch_changes *self)
{
	const struct tracker *tracker = &self->reader.tracker;
	bool has_port = tracker->port[0] != '\0';
	bool has_company = tracker->key_count > 0;

	self->source.position = (struct perch_stream){
		.height = self->first, .omits_signatures = true};
	if (has_port && !has_company)
		self->source.port = tracker->port;
	if (has_company && !has_port)
		self->source.company = &tracker->company;
}

bool perch_changes_open(struct perch_call *call,
	const struct perch_changes_config *config, struct perch_changes **out)
{
	CALL_SCOPE(call);
	uint64_t height;

	if (config->port != NULL &&
		(config->port[0] == '\0' ||
			strlen(config->port) > PERCH_NAME_MAX))
		return call_fail(call, PERCH_INVALID, "length",
			"port: expected a name of 1 to 32 characters");
	if (!perch_read_height(call, &height))
		return false;

	struct perch_changes *self = calloc(1, sizeof(*self));
	CHECK(self != NULL);
	self->first = config->height > 0 ? config->height : height + 1;
	self->config = *config;
	if (config->port != NULL)
		self->config.port =
			memcpy(self->port, config->port, strlen(config->port));
	if (config->company != NULL) {
		self->company = *config->company;
		self->config.company = &self->company;
	}
	if (!evaluators_ask(call, height, try_opening, self)) {
		perch_changes_close(&self);
		return false;
	}

	if (self->opening_at == 0)
		choose_feed(self);
	*out = self;
	return true;
}

void perch_changes_close(struct perch_changes **changes)
{
	struct perch_changes *self = *changes;

	if (self == NULL)
		return;
	source_free(&self->source);
	reader_free(&self->reader);
	digest_free(&self->block);
	free(self->events.items);
	free(self);
	*changes = NULL;
}

uint64_t perch_changes_height(const struct perch_changes *changes)
{
	return changes->first;
}

/* ---- reading it ---- */

/* Other calls accept a refusal when each evaluator has had its turn. A stream
 * waits for all their answers, so here a refusal counts as a false answer. */
static bool try_block(struct asking *asking, void *context)
{
	struct perch_changes *self = context;
	struct perch_error *error = &asking->call->error;

	if (self->opening_at > 0 ? try_opening(asking, self)
				 : reader_deliver(&self->reader, asking,
					   &self->block, &self->events))
		return true;
	if (asking->evaluator < 0 ||
		(error->kind != PERCH_REFUSED && error->kind != PERCH_UNPROVED))
		return false;

	self->failed |= 1U << asking->evaluator;
	if (self->failure.kind != PERCH_REFUSED)
		self->failure = *error;
	error->kind = PERCH_UNPROVED;
	return false;
}

/* Verify the block at this height, or finish the opening. */
static bool verify(
	struct perch_call *call, struct perch_changes *self, uint64_t height)
{
	self->failed = 0;
	self->failure.kind = PERCH_NO_ERROR;
	self->events.count = self->taken = 0;
	call_renew(call);
	if (evaluators_ask(call, height, try_block, self)) {
		digest_free(&self->block);
		return true;
	}

	unsigned all = (1U << perch_evaluator_count(call->client)) - 1;
	if (self->failed != 0 && self->failed == all)
		call->error = self->failure;
	else if (call->error.kind == PERCH_UNPROVED)
		call->error.kind = PERCH_NO_ANSWER;
	return false;
}

static bool take_block(struct perch_call *call, struct perch_changes *self)
{
	if (!source_next(&self->source, call, &self->block)) {
		digest_free(&self->block);
		return false;
	}
	if (tracker_follow_keys(&self->reader.tracker, &self->block))
		source_restart(&self->source);
	return true;
}

/* Read blocks until one has events. */
static bool read_events(struct perch_call *call, struct perch_changes *self)
{
	time_ms deadline = call->deadline;

	do {
		if (clock_monotonic() >= deadline)
			return call_fail(call, PERCH_NO_ANSWER, "idle",
				"no reservation has changed");
		call->deadline = deadline;
		if ((self->block.height == 0 && !take_block(call, self)) ||
			!verify(call, self, self->block.height))
			return false;
	} while (!perch_has_change(self));
	return true;
}

static bool finish_opening(struct perch_call *call, struct perch_changes *self)
{
	CALL_SCOPE(call);

	if (!verify(call, self, self->opening_at))
		return false;
	self->opening_at = 0;
	choose_feed(self);
	return true;
}

bool perch_has_change(const struct perch_changes *changes)
{
	return changes->taken < changes->events.count;
}

bool perch_next_change(struct perch_call *call, struct perch_changes *changes,
	struct perch_change *out)
{
	if (changes->opening_at > 0 && !finish_opening(call, changes))
		return false;
	if (!perch_has_change(changes)) {
		CALL_SCOPE(call);

		source_enter(&changes->source, call);
		bool has_events = read_events(call, changes);
		source_leave(&changes->source);
		if (!has_events)
			return false;
	}
	*out = changes->events.items[changes->taken++];
	return true;
}
