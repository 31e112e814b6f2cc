/* port/view/beats.c -- see beats.h. */
#include "beats.h"

#include <string.h>

void beats_on_send(struct beats *self, uint64_t known, time_ms now)
{
	self->ring[self->count++ % BEATS_MAX] =
		(struct beat){.sent_at = now, .known = known};
	self->sent_at = now;
}

/* ---- counting the claims about one heartbeat ---- */

/* Values in ascending order. */
struct ranking {
	size_t count;
	uint64_t values[PERCH_SIGNERS_MAX];
};

static void rank(struct ranking *self, uint64_t value)
{
	size_t i = self->count++;

	for (; i > 0 && self->values[i - 1] > value; i--)
		self->values[i] = self->values[i - 1];
	self->values[i] = value;
}

/* Rank the changes that the voters name. A voter that lacks a final block lies,
 * or was restored, so its answer vouches for no timetable. */
static struct ranking rank_changes(const struct beat *beat)
{
	struct ranking out = {0};

	for (size_t i = 0; i < beat->count; i++) {
		if (beat->claims[i].height >= beat->known)
			rank(&out, beat->claims[i].changed);
	}
	return out;
}

/* Return the lowest height at which enough voters call a timetable current, or
 * UINT64_MAX. */
static uint64_t needed_by(const struct beat *beat)
{
	struct ranking changes = rank_changes(beat);

	return beat->answered_at != 0 && changes.count >= beat->honest
		       ? changes.values[beat->honest - 1]
		       : UINT64_MAX;
}

/* Work out what at least one honest voter has stated. Return false if the
 * answers do not show yet whether the ledger has the block `beat->known`. */
static bool sum_up(struct beat_result *out, const struct beat *beat)
{
	struct ranking heights = {0}, changes = rank_changes(beat);

	for (size_t i = 0; i < beat->count; i++)
		rank(&heights, beat->claims[i].height);

	*out = (struct beat_result){.height = heights.values[beat->honest - 1]};
	if (changes.count < beat->honest) {
		out->lacks_known = out->height < beat->known;
		return out->lacks_known;
	}
	out->height = heights.values[heights.count - beat->honest];
	out->changed = changes.values[changes.count - beat->honest];
	return true;
}

/* ---- answers ---- */

/* Return the node's entry. A new node replaces the voter that has been silent
 * longest. */
static struct beat_voter *place_of(
	struct beats *self, const struct perch_key *node)
{
	struct beat_voter *oldest = &self->voters[0];

	for (size_t i = 0; i < PERCH_SIGNERS_MAX; i++) {
		struct beat_voter *voter = &self->voters[i];

		if (voter->received_at != 0 &&
			memcmp(&voter->node, node, sizeof(*node)) == 0)
			return voter;
		if (voter->received_at < oldest->received_at)
			oldest = voter;
	}
	*oldest = (struct beat_voter){*node};
	return oldest;
}

/* Turn an answer into a claim. For a new connection, `changed` is raised as
 * struct beat_voter explains: a timetable of blocks that a restore has lost
 * must not pass as current. */
static struct beat_claim claim_of(struct beats *self, const struct beat *beat,
	const struct port_lease_answer *answer, time_ms now)
{
	struct beat_voter *voter = place_of(self, &answer->node);
	struct beat_claim claim = {(size_t)(voter - self->voters),
		answer->lease.height, answer->lease.changed};

	if (voter->received_at == 0 || voter->connection != answer->connection)
		voter->least_height =
			1 + (claim.height > beat->known ? claim.height
							: beat->known);
	voter->connection = answer->connection;
	voter->received_at = now;

	if (claim.changed < voter->least_height)
		claim.changed = voter->least_height;
	if (claim.changed > claim.height)
		claim.changed = claim.height;
	return claim;
}

/* Each voter has one claim, so there is always room. */
static void add_claim(struct beat *beat, struct beat_claim claim)
{
	size_t i = 0;

	while (i < beat->count && beat->claims[i].voter != claim.voter)
		i++;
	beat->count += i == beat->count;
	beat->claims[i] = claim;
}

static struct beat *find_beat(struct beats *self, time_ms sent_at)
{
	for (size_t i = 0; i < BEATS_MAX && i < self->count; i++) {
		if (self->ring[i].sent_at == sent_at)
			return &self->ring[i];
	}
	return NULL;
}

bool beats_on_answer(struct beats *self, struct beat_result *out,
	const struct port_lease_answer *answer, time_ms now)
{
	struct beat *beat = find_beat(self, answer->sent_at);

	if (beat == NULL || answer->lease.height == 0)
		return false;
	add_claim(beat, claim_of(self, beat, answer, now));
	if (beat->answered_at == 0)
		beat->honest = answer->quorum.honest;
	if (beat->count < beat->honest || !sum_up(out, beat))
		return false;
	if (beat->answered_at != 0)
		return true;

	beat->answered_at = now;
	if (!out->lacks_known && beat->sent_at > self->confirmed_at) {
		self->confirmed_at = beat->sent_at;
		self->delay_ms = now - beat->sent_at;
	}
	return true;
}

time_ms beats_current_at(const struct beats *self, uint64_t height)
{
	time_ms latest = 0;

	for (size_t i = 0; i < BEATS_MAX; i++) {
		const struct beat *beat = &self->ring[i];

		if (beat->sent_at > latest && needed_by(beat) <= height)
			latest = beat->sent_at;
	}
	return latest;
}

uint64_t beats_needed(const struct beats *self, time_ms now)
{
	const struct beat *last = NULL;

	for (size_t i = 0; i < BEATS_MAX; i++) {
		const struct beat *beat = &self->ring[i];

		if (needed_by(beat) != UINT64_MAX &&
			now - beat->answered_at >= BEATS_STRAGGLER_MS &&
			(last == NULL || beat->sent_at > last->sent_at))
			last = beat;
	}
	return last != NULL ? needed_by(last) : 0;
}
