/* consensus/reads.c -- confirming reads by queries to the voters. */
#include "consensus/reads.h"

#include <string.h>

void reads_start(struct reads *reads, uint64_t random, time_ms pause)
{
	memset(reads, 0, sizeof(*reads));
	reads->round = random >> 16; /* 48 bits, so adding 1 never overflows */
	reads->pause = pause;
}

static void read_done(
	struct effects *out, uint64_t task, bool confirmed, uint64_t final)
{
	struct effect *effect = effects_add(out, EFFECT_READ_DONE);
	effect->read_done.task = task;
	effect->read_done.ok = confirmed;
	effect->read_done.height = final;
}

void reads_add(
	struct reads *reads, struct effects *out, uint64_t task, time_ms now)
{
	if (reads->count == READS_MAX) {
		read_done(out, task, false, 0);
		return;
	}
	reads->items[reads->count++] = (struct reads_item){
		.task = task,
		.round = reads->round + 1,
		.until = now + READS_MS,
	};
}

static struct reads_voter *find(struct reads *reads, const struct key *key)
{
	for (size_t i = 0; i < reads->voter_count; i++) {
		if (key_equal(&reads->voters[i].key, key))
			return &reads->voters[i];
	}
	return NULL;
}

void reads_answer(struct reads *reads, const struct key *voter, uint64_t round,
	uint64_t height)
{
	struct reads_voter *from = find(reads, voter);
	if (from == NULL || round <= from->round || round > reads->round)
		return;
	/* While blocks are made, each answer of a voter names a higher block
	 * than the one before. The lower block becomes final here first, so
	 * keep the earlier answer until then. */
	if (from->confirmed < from->round && height > from->height)
		return;
	from->round = round;
	from->height = height;
}

/* True if a quorum has answered this query or a later one, and the blocks that
 * these answers named are final here. */
static bool is_confirmed(struct reads *reads,
	const struct reads_context *context, uint64_t round)
{
	size_t confirmed = 0;
	for (size_t i = 0; i < context->member_count; i++) {
		const struct engine_member *member = &context->members[i];
		if (member->role != MEMBER_VOTER)
			continue;
		const struct reads_voter *voter = find(reads, &member->key);
		if (voter != NULL && voter->confirmed >= round)
			confirmed += member->weight;
	}
	return confirmed > 0 &&
	       confirmed >= engine_quorum(context->members,
				    context->member_count, context->max_faulty);
}

static void answer_reads(struct reads *reads, struct effects *out,
	const struct reads_context *context)
{
	size_t kept = 0;

	for (size_t i = 0; i < reads->voter_count; i++) {
		struct reads_voter *voter = &reads->voters[i];
		if (voter->height <= context->final)
			voter->confirmed = voter->round;
	}

	for (size_t i = 0; i < reads->count; i++) {
		struct reads_item item = reads->items[i];
		bool confirmed = is_confirmed(reads, context, item.round);
		if ((confirmed || item.until <= context->now) &&
			out->count < EFFECTS_MAX / 2)
			read_done(out, item.task, confirmed, context->final);
		else
			reads->items[kept++] = item;
	}
	reads->count = kept;
}

/* Begin a query to all current voters. Keep their earlier answers. */
static void ask(struct reads *reads, const struct reads_context *context)
{
	struct reads_voter voters[ENGINE_MEMBERS_MAX];
	size_t count = 0;

	for (size_t i = 0; i < context->member_count; i++) {
		const struct engine_member *member = &context->members[i];
		if (member->role != MEMBER_VOTER)
			continue;
		const struct reads_voter *previous = find(reads, &member->key);
		voters[count++] =
			previous != NULL
				? *previous
				: (struct reads_voter){.key = member->key};
	}

	memcpy(reads->voters, voters, count * sizeof(voters[0]));
	reads->voter_count = count;

	reads->round++;
	reads->asked_at = context->now;
	reads_answer(
		reads, &context->self, reads->round, context->signed_height);
}

/* True if it is time for a new query: the previous one is confirmed, or perhaps
 * was lost. */
static bool may_ask(struct reads *reads, const struct reads_context *context)
{
	time_ms passed = context->now - reads->asked_at;
	return reads->voter_count == 0 || passed >= READS_REPEAT_MS ||
	       (passed >= reads->pause &&
		       is_confirmed(reads, context, reads->round));
}

bool reads_update(struct reads *reads, struct effects *out,
	const struct reads_context *context)
{
	if (reads->count == 0)
		return false;
	answer_reads(reads, out, context);
	if (reads->count == 0 || !may_ask(reads, context))
		return false;
	ask(reads, context);
	answer_reads(reads, out, context); /* a sole voter needs no replies */
	return true;
}

time_ms reads_deadline(const struct reads *reads)
{
	if (reads->count == 0)
		return INT64_MAX;
	time_ms again = reads->asked_at + READS_REPEAT_MS;
	return again < reads->items[0].until ? again : reads->items[0].until;
}
