/* evaluator/gaps.c -- blocks that the archive lacks, because the nodes had
 * deleted them.
 *
 * A gap is stored under 'G' and its last height, with the state before it. It
 * holds enough sequence numbers for all changes that its blocks can have. So
 * fill.c can execute them later, and the history stays in order.
 *
 * Until then, marks stand in the history in place of those changes. First come
 * the reservations that have ended in the gap, with a change to the state 0,
 * unknown. Then come those that are live after it. There can be millions, so
 * they are written in steps, with many commits. The gap notes which kinds are
 * stale, and after a crash their work begins again.
 */
#include "evaluator.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "config/duration.h"
#include "contract/restores.h"
#include "service/log.h"
#include "operators.h"

enum {
	GAP_KEY_BYTES = 9,
	GAP_NUMBERS = 7,
	GAP_BYTES = 8 * GAP_NUMBERS + HASH_SIZE,
	MARKS_MAX = 1 << 23, /* each of the two kinds has so many numbers */
	MARKS_STEP = 128,
	/* A gap has so many numbers for each block: 8 for each operation. It
	 * has MARKS_MAX more, for the reservations that were live before it. */
	BLOCK_CHANGES = 8 * BLOCK_TXS_MAX * TX_OPS_MAX,
};

/* The bits of archived_gap.stale. */
enum { MARKS_ENDED = 1, MARKS_LIVE = 2 };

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
		gap->sequence, gap->marks, gap->stale};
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
		&out->sequence, &out->marks, &out->stale};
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

/* Append the archive's gaps to a list of `count` entries, and return its new
 * length. The last entry also spans all gaps for which the list has no room. */
static size_t append_gaps(const struct archive *archive,
	struct history_gap out[HISTORY_GAPS_MAX], size_t count)
{
	struct archived_gap gap = {0};

	while (gaps_next(archive, gap.blocks.last, &gap)) {
		if (count < HISTORY_GAPS_MAX)
			out[count++] = gap.blocks;
		out[count - 1].last = gap.blocks.last;
		out[count - 1].until = gap.blocks.until;
	}
	return count;
}

size_t gaps_list(
	const struct archive *archive, struct history_gap out[HISTORY_GAPS_MAX])
{
	return append_gaps(archive, out, 0);
}

size_t gaps_list_with_restores(const struct evaluator *evaluator,
	struct history_gap out[HISTORY_GAPS_MAX])
{
	static_assert((int)RECORD_RESTORES_PERIODS_MAX < (int)HISTORY_GAPS_MAX);
	const struct record_restores *restores =
		state_restores(evaluator->replay.state);
	size_t count = restores->periods_count;

	for (size_t i = 0; i < count; i++) {
		const struct record_lost_period *lost = &restores->periods[i];

		out[i] = (struct history_gap){lost->height, lost->height,
			lost->since, lost->until, .is_restore = 1};
	}
	return append_gaps(evaluator->archive, out, count);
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

	if (gap->blocks.first > gap->blocks.last)
		return;
	if (gap->blocks.first > 1)
		utc_format(from, (time_ms)gap->blocks.from);
	log_each(LOG_LEVEL_WARN, "gap",
		"the history lacks the blocks %llu to %llu, from %s to %s. "
		"Statements and flight logs may be incomplete. To add the "
		"blocks from a node's backup, stop this evaluator, and run it "
		"once with --fill BACKUP",
		(unsigned long long)gap->blocks.first,
		(unsigned long long)gap->blocks.last, from,
		utc_format(until, (time_ms)gap->blocks.until));
}

/* ---- marks ---- */

static void put_mark(struct archive *archive, const struct archived_gap *gap,
	const struct state *state, uint64_t sequence,
	struct transition *transition)
{
	struct header last = {
		.height = gap->blocks.last, .time = gap->blocks.until};

	transition->party =
		operators_number(state, &transition->record.operator_key);
	archive_put_transition(archive, sequence, &last, transition);
	flights_add_transition(archive, state, sequence, transition, NULL);
}

/* Remove one mark of the numbers from `first` on. False: none is left. */
static bool remove_mark(
	struct archive *archive, struct marking *marking, uint64_t first)
{
	struct history_entry entry;
	bool more;

	if (archive_find(archive, ARCHIVE_ALL, first + marking->count - 1,
		    &entry, 1, &more) == 0 ||
		entry.sequence >= first + MARKS_MAX)
		return false;
	archive_remove_transition(archive, entry.sequence);
	flights_remove_transition(archive, entry.sequence);
	marking->count = entry.sequence + 1 - first;
	return true;
}

/* Mark the next reservation of the state after the gap. False: none is left. */
static bool mark_live(struct archive *archive, struct marking *marking,
	const struct state *after)
{
	const struct archived_gap *gap = &marking->gap;
	struct transition transition = {0};

	if (!state_reservation_next(
		    after, &marking->cursor, &transition.record))
		return false;
	transition.from = transition.to = (uint8_t)transition.record.state;
	put_mark(archive, gap, after, gap->marks + MARKS_MAX + marking->count++,
		&transition);
	return true;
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

/* Mark the next reservation of the state before the gap, if it has ended there.
 * False: none is left. */
static bool mark_ended(struct archive *archive, struct marking *marking)
{
	const struct archived_gap *gap = &marking->gap;
	const struct state *before = marking->before->state;
	struct transition transition = {.to = RESERVATION_NONE};

	if (!state_reservation_next(
		    before, &marking->cursor, &transition.record))
		return false;
	if (outlives(archive, gap, &transition.record))
		return true;
	transition.from = (uint8_t)transition.record.state;
	transition.record.state = RESERVATION_NONE;
	put_mark(archive, gap, before, gap->marks + marking->count++,
		&transition);
	return true;
}

/* A key that was replaced in the gap must still find its operator's lists. */
static void add_former_keys(
	struct evaluator *evaluator, const struct state *before)
{
	uint32_t holder;

	for (uint32_t party = 0; party < state_party_count(before); party++) {
		struct key key = state_party_key(before, party);

		if (!state_party_number(evaluator->replay.state, &key, &holder))
			operators_add_key(evaluator->archive, &key, party,
				state_height(before));
	}
}

/* Return false if the state before the gap does not load. */
static bool load_before(struct evaluator *evaluator)
{
	const struct history_gap *blocks = &evaluator->marking.gap.blocks;
	struct replay *before = calloc(1, sizeof(*before));

	CHECK(before != NULL);
	evaluator->marking.before = before;
	enum err err = replay_open(
		before, evaluator->genesis, evaluator->chain_number);
	if (err == ERR_OK)
		err = stored_load(before, NULL, evaluator->archive,
			blocks->last, blocks->first - 1);
	if (err == ERR_OK)
		add_former_keys(evaluator, before->state);
	else
		log_error("gap",
			"the state before block %llu cannot be loaded (%s), so "
			"the history does not record how the reservations in "
			"that state ended; start a second evaluator with a new "
			"data directory, and run --fill for that evaluator",
			(unsigned long long)blocks->first, err_name(err));
	return err == ERR_OK;
}

/* Remove or make one mark of this kind. Return false if all are right. */
static bool mark_one(struct evaluator *evaluator, unsigned kind)
{
	struct marking *marking = &evaluator->marking;
	const struct archived_gap *gap = &marking->gap;
	struct archive *archive = evaluator->archive;

	if (!marking->is_cleared) {
		if (remove_mark(archive, marking,
			    gap->marks + (kind == MARKS_LIVE ? MARKS_MAX : 0)))
			return true;
		marking->is_cleared = true;
		marking->count = 0;
		return gap->blocks.first <= gap->blocks.last &&
		       (kind == MARKS_LIVE || load_before(evaluator));
	}
	return kind == MARKS_LIVE
		       ? mark_live(archive, marking, evaluator->replay.state)
		       : mark_ended(archive, marking);
}

void gaps_check_marks(struct evaluator *evaluator)
{
	struct marking *marking = &evaluator->marking;

	if (marking->before != NULL)
		replay_close(marking->before);
	free(marking->before);
	*marking = (struct marking){0};

	while (!marking->is_needed &&
		gaps_next(evaluator->archive, marking->gap.blocks.last,
			&marking->gap))
		marking->is_needed = marking->gap.stale != 0;
}

/* Store that the marks of this kind are right. */
static void end_kind(
	struct archive *archive, struct archived_gap *gap, unsigned kind)
{
	uint8_t key[GAP_KEY_BYTES];

	gap->stale &= ~(uint64_t)kind;
	put_gap(archive, gap);
	if (gap->stale == 0 && gap->blocks.first > gap->blocks.last) {
		stored_remove(archive, gap->blocks.last, gap->blocks.last);
		archive_remove(archive, gap_key(key, gap->blocks.last));
	}
	archive_commit(archive);
}

void gaps_mark(struct evaluator *evaluator)
{
	struct archived_gap *gap = &evaluator->marking.gap;
	unsigned kind =
		(gap->stale & MARKS_LIVE) != 0 ? MARKS_LIVE : MARKS_ENDED;

	for (int i = 0; i < MARKS_STEP; i++) {
		if (!mark_one(evaluator, kind)) {
			end_kind(evaluator->archive, gap, kind);
			gaps_check_marks(evaluator);
			return;
		}
	}

	archive_release(evaluator->archive);
	if (archive_is_due(evaluator->archive))
		archive_begin_commit(evaluator->archive);
}

bool archive_is_ready(const struct evaluator *evaluator)
{
	return evaluator->newest == &evaluator->replay &&
	       !evaluator->marking.is_needed;
}

/* ---- making and narrowing a gap ---- */

void gaps_narrow(
	struct archive *archive, struct archived_gap *gap, struct chain_tip tip)
{
	gap->blocks.first = tip.height + 1;
	gap->blocks.from = tip.height == 0 ? 0 : (uint64_t)tip.time;
	gap->stale |= MARKS_ENDED;
	if (tip.height == gap->blocks.last)
		gap->stale |= MARKS_LIVE;
	put_gap(archive, gap);
}

void gaps_add(struct archive *archive, struct chain_tip before,
	struct chain_tip after)
{
	uint64_t room =
		(after.height - before.height) * BLOCK_CHANGES + MARKS_MAX;
	struct archived_gap gap = {
		.blocks = {.last = after.height, .until = (uint64_t)after.time},
		.hash = after.hash,
		.sequence = archive_advance(
			archive, after.height, room + 2 * MARKS_MAX),
		.stale = MARKS_LIVE,
	};

	CHECK(state_limits_default.reservations_max < MARKS_MAX);
	gap.marks = gap.sequence + room;
	gaps_narrow(archive, &gap, before);
	gaps_log(&gap);
}
