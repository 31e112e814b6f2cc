/* evaluator/gaps.c -- blocks that the archive lacks, because the nodes had
 * deleted them.
 *
 * A gap is stored under 'G' and its last height, with the state before it. It
 * holds enough sequence numbers for all changes that its blocks can have. So
 * fill.c can execute them later, and the history stays in order.
 *
 * Until then, marks stand in the history in place of those changes. First come
 * the reservations that have ended in the gap, with a change to the state 0,
 * unknown. Then come those that are live after it.
 */
#include "evaluator.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "config/duration.h"
#include "service/log.h"

enum {
	GAP_KEY_BYTES = 9,
	MARKS_MAX = 1 << 23, /* each of the two kinds has so many numbers */
	GAP_NUMBERS = 6,
	GAP_BYTES = 8 * GAP_NUMBERS + HASH_SIZE,
};

static struct view gap_key(uint8_t out[GAP_KEY_BYTES], uint64_t last)
{
	out[0] = 'G';
	big_put64(out + 1, last);
	return view_of(out, GAP_KEY_BYTES);
}

static void put_gap(struct archive *archive, const struct archived_gap *gap)
{
	const uint64_t numbers[GAP_NUMBERS] = {gap->blocks.first,
		gap->blocks.last, gap->blocks.from, gap->blocks.until,
		gap->sequence, gap->marks};
	uint8_t key[GAP_KEY_BYTES], bytes[GAP_BYTES];

	for (size_t i = 0; i < GAP_NUMBERS; i++)
		big_put64(bytes + 8 * i, numbers[i]);
	memcpy(bytes + 8 * GAP_NUMBERS, &gap->hash, HASH_SIZE);
	archive_put(archive, gap_key(key, gap->blocks.last),
		view_of(bytes, sizeof(bytes)));
}

bool gaps_next(const struct archive *archive, uint64_t height,
	struct archived_gap *out)
{
	uint64_t *const numbers[GAP_NUMBERS] = {&out->blocks.first,
		&out->blocks.last, &out->blocks.from, &out->blocks.until,
		&out->sequence, &out->marks};
	uint8_t from[GAP_KEY_BYTES];
	struct view key = archive_next_key(archive, gap_key(from, height + 1));

	if (key.size != GAP_KEY_BYTES || key.data[0] != from[0])
		return false;
	struct view bytes = archive_get(archive, key);
	CHECK(bytes.size == GAP_BYTES);

	for (size_t i = 0; i < GAP_NUMBERS; i++)
		*numbers[i] = big_get64(bytes.data + 8 * i);
	memcpy(&out->hash, bytes.data + 8 * GAP_NUMBERS, HASH_SIZE);
	return true;
}

size_t gaps_list(
	const struct archive *archive, struct history_gap out[HISTORY_GAPS_MAX])
{
	struct archived_gap gap = {0};
	size_t count = 0;

	while (gaps_next(archive, gap.blocks.last, &gap)) {
		if (count < HISTORY_GAPS_MAX)
			out[count++] = gap.blocks;
		out[count - 1].last = gap.blocks.last;
		out[count - 1].until = gap.blocks.until;
	}
	return count;
}

uint64_t archive_since(const struct archive *archive)
{
	struct history_gap gaps[HISTORY_GAPS_MAX];
	size_t count = gaps_list(archive, gaps);

	return count == 0 ? 1 : gaps[count - 1].until;
}

void gaps_log(const struct archived_gap *gap)
{
	char from[32] = "the beginning", until[32];

	if (gap->blocks.first > 1)
		utc_format(from, (time_ms)gap->blocks.from);
	log_each(LOG_LEVEL_WARN, "gap",
		"the history lacks the blocks %llu to %llu, from %s to %s. "
		"Statements and flight logs may lack lines. To add them from a "
		"node's backup, stop this evaluator, and run it once with "
		"--fill BACKUP",
		(unsigned long long)gap->blocks.first,
		(unsigned long long)gap->blocks.last, from,
		utc_format(until, (time_ms)gap->blocks.until));
}

/* ---- marks ---- */

static void put_mark(struct archive *archive, const struct archived_gap *gap,
	const struct state *state, uint64_t sequence,
	const struct transition *transition)
{
	struct header last = {
		.height = gap->blocks.last, .time = gap->blocks.until};

	archive_put_transition(archive, sequence, &last, transition);
	flights_add_transition(archive, state, sequence, transition, NULL);
}

static void remove_marks(struct archive *archive, uint64_t first)
{
	for (uint64_t at = first; archive_remove_transition(archive, at); at++)
		flights_remove_transition(archive, at);
}

static void mark_live(struct archive *archive, const struct archived_gap *gap,
	const struct state *after)
{
	uint64_t sequence = gap->marks + MARKS_MAX;
	struct transition transition = {0};
	uint32_t cursor = 0;

	while (state_reservation_next(after, &cursor, &transition.record)) {
		transition.from = transition.to =
			(uint8_t)transition.record.state;
		put_mark(archive, gap, after, sequence++, &transition);
	}
}

/* True if mark_live has marked this reservation. An id can be used again, so
 * the height that made it must be the same, too. */
static bool outlives(const struct archive *archive,
	const struct archived_gap *gap, const struct record_reservation *record)
{
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	struct history_entry next;
	bool more;

	return archive_find(archive,
		       archive_prefix(
			       prefix, 'r', view_of(&record->id, ID_SIZE)),
		       gap->marks + MARKS_MAX - 1, &next, 1, &more) == 1 &&
	       next.reservation.height == record->height;
}

static void mark_ended(struct archive *archive, const struct archived_gap *gap,
	const struct state *before)
{
	uint64_t sequence = gap->marks;
	struct transition transition = {.to = RESERVATION_NONE};
	uint32_t cursor = 0;

	while (state_reservation_next(before, &cursor, &transition.record)) {
		if (outlives(archive, gap, &transition.record))
			continue;
		transition.from = (uint8_t)transition.record.state;
		transition.record.state = RESERVATION_NONE;
		put_mark(archive, gap, before, sequence++, &transition);
	}
}

/* ---- making and narrowing a gap ---- */

void gaps_narrow(struct archive *archive, struct archived_gap *gap,
	const struct replay *replay)
{
	struct chain_tip tip = chain_tip(replay->chain);
	uint8_t key[GAP_KEY_BYTES];

	remove_marks(archive, gap->marks);
	gap->blocks.first = tip.height + 1;
	gap->blocks.from = tip.height == 0 ? 0 : (uint64_t)tip.time;

	if (tip.height == gap->blocks.last) {
		remove_marks(archive, gap->marks + MARKS_MAX);
		archive_remove_state(archive, gap->blocks.last);
		archive_remove(archive, gap_key(key, gap->blocks.last));
		return;
	}

	mark_ended(archive, gap, replay->state);
	if (tip.height > 0)
		archive_put_state(archive, gap->blocks.last, replay);
	put_gap(archive, gap);
}

void gaps_add(struct archive *archive, const struct replay *before,
	const struct replay *after)
{
	struct chain_tip last = chain_tip(after->chain);
	uint64_t room = (last.height - chain_tip(before->chain).height) *
			REPLAY_TRANSITIONS_MAX;
	struct archived_gap gap = {
		.blocks = {.last = last.height, .until = (uint64_t)last.time},
		.hash = last.hash,
		.sequence = archive_advance(
			archive, last.height, room + 2 * MARKS_MAX),
	};

	CHECK(state_limits_default.reservations_max < MARKS_MAX);
	gap.marks = gap.sequence + room;
	mark_live(archive, &gap, after->state);
	gaps_narrow(archive, &gap, before);
	gaps_log(&gap);
}
