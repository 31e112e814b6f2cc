/* contract/window_proof.c -- see window_proof.h. */
#include "contract/window_proof.h"

#include "contract/contract.h"
#include "contract/state/live_hash.h"
#include "contract/state/record.h"
#include "contract/state/timetable.h"

/* For the port's record and its reservations. The other fields take 14 kB at
 * most, and a frame has 64 KiB. */
enum { RECORDS_BYTES_MAX = 50000 };

_Static_assert(1 + 3 * BRANCH_DEPTH_MAX * TREE_WIDTH <= WINDOW_PROOF_PARTS_MAX,
	"the paths to three borders fit");

struct window_starts window_starts_of(
	time_ms start, time_ms end, time_ms gap, time_ms now)
{
	return (struct window_starts){
		now, start - gap - WINDOW_MS_MAX, end + gap};
}

size_t window_proof_shown(const struct window_proof *proof)
{
	size_t count = 0;

	for (size_t i = 0; i < proof->parts_count; i++) {
		if (proof->parts[i] >= PART_SHOWN)
			count += (size_t)proof->parts[i] - PART_SHOWN;
	}
	return count;
}

/* ---- making a proof ---- */

/* Return the number of a set's reservations that start before a time. */
static uint32_t count_before(
	const struct state *state, uint32_t set, time_ms time)
{
	uint32_t count = 0;

	while (set_is_branch(set)) {
		const struct live_branch *branch = branch_at(state, set);
		time_ms span = (time_ms)TREE_WIDTH << branch->shift;
		time_ms first = branch->start - branch->start % span;

		if (time < first || time >= first + span)
			return time < first ? count : count + branch->count;

		uint32_t digit = live_digit(time, branch->shift);
		for (uint32_t i = 0; i < digit; i++)
			count += live_count(state, branch->sets[i]);
		set = branch->sets[digit];
	}

	for (; set != TABLE_NONE && reservation_at(state, set)->start < time;
		set = reservation_at(state, set)->bucket_next)
		count++;
	return count;
}

/* A walk through a port's sets. It shows the reservations at the positions
 * [0, head) and [first, end), and the rest of their buckets. */
struct maker {
	const struct state *state;
	struct window_proof *out;
	uint32_t head, first, end;
	uint32_t at;         /* position of the next set's first reservation */
	uint32_t shown;      /* reservations so far */
	uint32_t before_gap; /* shown ones before hidden ones in the middle */
	size_t bytes;        /* size of the records in `out` */
	bool is_full;
};

/* Add a set's records until the message is full. It gets whole buckets, so it
 * has all reservations of one start or none. */
static void add_records(struct maker *self, uint32_t set)
{
	struct window_proof *out = self->out;
	size_t count = out->reservations_count;
	uint8_t bytes[RECORD_RESERVATION_BYTES_MAX];

	if (self->is_full)
		return;
	if (set_is_branch(set)) {
		for (size_t i = 0; i < TREE_WIDTH; i++)
			add_records(self, branch_at(self->state, set)->sets[i]);
		return;
	}

	while (set != TABLE_NONE && count < WINDOW_PROOF_RESERVATIONS_MAX) {
		const struct reservation *one =
			reservation_at(self->state, set);
		struct record_reservation *record = &out->reservations[count++];

		record_of_reservation(self->state, one, record);
		self->bytes +=
			record_reservation_encode(bytes, sizeof(bytes), record);
		set = one->bucket_next;
	}
	self->is_full = set != TABLE_NONE || self->bytes > RECORDS_BYTES_MAX;
	if (!self->is_full)
		out->reservations_count = count;
}

static void add_set(struct maker *self, uint32_t set, const struct hash *hash)
{
	struct window_proof *out = self->out;
	uint32_t at = self->at, count = live_count(self->state, set);
	bool has_none = at >= self->head &&
			(at + count <= self->first || at >= self->end);
	bool has_all = at + count <= self->head ||
		       (at >= self->first && at + count <= self->end);

	if (count > 0 && has_none) {
		out->parts[out->parts_count++] = PART_HIDDEN;
		out->hashes[out->hashes_count++] = *hash;
		if (at < self->first)
			self->before_gap = self->shown;
	} else if (has_all || !set_is_branch(set)) {
		out->parts[out->parts_count++] = PART_SHOWN + count;
		add_records(self, set);
		self->shown += count;
	} else {
		const struct live_branch *branch = branch_at(self->state, set);

		out->parts[out->parts_count++] = PART_BRANCH;
		for (size_t i = 0; i < TREE_WIDTH; i++)
			add_set(self, branch->sets[i], &branch->hashes[i]);
	}
	self->at = at + count;
}

/* Show these starts, and one more reservation at each border. Return false if
 * the message is full before the last shown run of reservations begins. */
static bool show(const struct state *state, const struct window_starts *starts,
	struct window_proof *out)
{
	uint32_t set = state->ports[out->proof.index].live;
	uint32_t first = count_before(state, set, starts->from);
	struct maker maker = {
		.state = state,
		.out = out,
		.bytes = out->proof.port.size,
		.head = 1 + count_before(state, set,
				    earlier_of(starts->now, starts->until)),
		.first = first > 0 ? first - 1 : 0,
		.end = 1 + count_before(state, set, starts->until),
	};

	out->parts_count = out->hashes_count = out->reservations_count = 0;
	add_set(&maker, set, &out->proof.live);
	return maker.before_gap == 0 ||
	       out->reservations_count > maker.before_gap;
}

void window_proof_make(const struct state *state, time_ms start, time_ms end,
	struct window_proof *out)
{
	const struct port *port = &state->ports[out->proof.index];
	time_ms gap = port->before + port->after;
	struct window_starts starts =
		window_starts_of(start, end, gap, state->time);

	/* After `set_time`, a long emergency may not have begun yet. */
	for (size_t i = 0; i < port->group_count; i++) {
		struct group_reader reader = {.group = &port->groups[i]};

		reader.place =
			group_search_start(state, reader.group, start, gap);
		if (group_peek(state, &reader) != NULL)
			starts.from =
				earlier_of(starts.from, reader.next->start);
	}

	/* The pages of a timetable skip no reservation. */
	if (!show(state, &starts, out)) {
		starts.from = 0;
		CHECK(show(state, &starts, out));
	}
}

/* ---- verifying a proof ---- */

struct window_verifier {
	const struct window_proof *proof;
	const struct window_starts *starts;
	const struct record_reservation *records;
	size_t count;
	size_t part, hash, record; /* the next ones */
};

/* True if no wanted reservation can be between the last record and the next. */
static bool may_hide(const struct window_verifier *self)
{
	if (self->record == 0)
		return false;

	time_ms last = (time_ms)self->records[self->record - 1].start;
	return last >= self->starts->until ||
	       (last >= self->starts->now && self->record < self->count &&
		       (time_ms)self->records[self->record].start <
			       self->starts->from);
}

/* Hash the next set. Each call takes a part, which bounds their depth. */
static bool hash_next(struct window_verifier *self, struct hash *out)
{
	const struct window_proof *proof = self->proof;
	struct hash hashes[TREE_WIDTH];

	if (self->part == proof->parts_count)
		return false;
	uint64_t part = proof->parts[self->part++];

	if (part == PART_BRANCH) {
		for (size_t i = 0; i < TREE_WIDTH; i++) {
			if (!hash_next(self, &hashes[i]))
				return false;
		}
		*out = tree_node(hashes);
	} else if (part == PART_HIDDEN) {
		if (self->hash == proof->hashes_count || !may_hide(self))
			return false;
		*out = proof->hashes[self->hash++];
	} else {
		if (part - PART_SHOWN > self->count - self->record)
			return false;
		size_t count = (size_t)part - PART_SHOWN;
		*out = live_hash_of(self->records + self->record, count,
			&proof->proof, NULL, 0);
		self->record += count;
	}
	return true;
}

enum err window_proof_check(const struct window_proof *proof,
	const struct window_starts *starts,
	const struct record_reservation *records, size_t count)
{
	struct window_verifier verifier = {.proof = proof,
		.starts = starts,
		.records = records,
		.count = count};
	struct hash live;

	if (!hash_next(&verifier, &live) ||
		verifier.part != proof->parts_count ||
		verifier.hash != proof->hashes_count ||
		verifier.record != count)
		return ERR_ROOT;
	return hash_equal(&live, &proof->proof.live) ? ERR_OK : ERR_ROOT;
}
