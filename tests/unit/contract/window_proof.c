/* tests/unit/contract/window_proof.c -- proofs of windows in random ports,
 * compared with a search of all reservations, and forged. */
/* test: short sanitized version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "base/random.h"
#include "contract/booking/reservation.h"
#include "contract/state/live_hash.h"
#include "contract/state/port_pool.h"
#include "contract/state/timetable.h"
#include "contract/window_proof.h"

enum { IDS = 900, PADS = 10, PORTS = 30, WINDOWS = 12, FORGERIES = 40 };
enum { FRAME_BYTES = 65536, ENVELOPE_BYTES = 200 };
static const time_ms DAY = WINDOW_MS_MAX;

static struct state *state;
static struct random dice;
static size_t rank; /* the port's position in order of name */
static struct window_proof proof;
static uint8_t port_record[RECORD_PORT_BYTES_MAX];

/* All reservations of the port, and those that a proof shows. */
static struct record_reservation all[IDS], shown[IDS + 1];
static size_t all_count, shown_count;
static time_ms start, end, gap;

static struct {
	size_t paged, hidden, accepted, refused;
} seen;

AROUND_EACH(ledger_open, ledger_close);

static time_ms time_below(time_ms bound)
{
	return (time_ms)random_below(&dice, (uint64_t)bound);
}

/* Give the first port PADS groups, so that PADS reservations start together. */
static void open_port(void)
{
	struct state_limits limits = state_limits_small;
	struct record_port record;

	limits.group_max = limits.reservations_max;
	ledger_restart(&limits);
	state = f->memory.state;

	struct port *port = &state->ports[0];
	for (rank = 0; state_port_at(state, rank, &record),
	    !view_equal(record.name, name_view(&port->name));)
		rank++;
	port_make_room(state, port, PADS);
	for (uint8_t i = 0; i < PADS; i++) {
		port->pads[i] = port->pads[0];
		port->pads[i].group = i;
		port->groups[i] = port->groups[0];
	}
	port->pad_count = port->group_count = PADS;
	gap = port->before + port->after;
}

/* Contingent reservations may overlap others. */
static void add(uint8_t pad, time_ms from, time_ms until)
{
	struct reservation draft = {
		.id = {{(uint8_t)random_next(&dice), (uint8_t)all_count,
			(uint8_t)(all_count >> 8)}},
		.state = RESERVATION_CONTINGENT,
		.pad = pad,
		.start = from,
		.end = until,
		.alternate_port = TABLE_NONE,
	};

	reservation_insert(state, &draft, view_of(NULL, 0), view_of(NULL, 0));
	assert_true(state_reservation(state, &draft.id, &all[all_count++]));
}

/* Some last a day exactly. Some that have begun last longer, as emergencies. */
static void fill_port(size_t count)
{
	time_ms at = state->time - time_below(2 * DAY);
	uint64_t bits = 16 + random_below(&dice, 14);

	for (all_count = 0; all_count < count;) {
		uint64_t pads = random_chance(&dice, 100) ? PADS : 1;

		at += 1 + time_below(1 << random_below(&dice, bits));
		for (uint8_t pad = 0; pad < pads && all_count < count; pad++) {
			time_ms length = random_chance(&dice, 100)
						 ? DAY
						 : 1 + time_below(DAY / 24);

			if (at < state->time && random_chance(&dice, 50))
				length = DAY + time_below(9 * DAY);
			add(pad, at, at + length);
		}
	}
	sort_for_proof(all, all_count);
}

/* Most windows just touch or just miss a reservation with its buffers. */
static void choose_window(void)
{
	const struct record_reservation *near =
		&all[random_below(&dice, all_count + 1) % IDS];
	time_ms length = 1 + time_below(1 << random_below(&dice, 30));

	if (near == &all[all_count] || random_chance(&dice, 200))
		start = state->time - 3 * DAY + time_below(30 * DAY);
	else if (random_chance(&dice, 500))
		start = (time_ms)near->end + gap - time_below(2);
	else
		start = (time_ms)near->start - gap + time_below(2) - length;
	end = start + length;
}

static bool is_accepted(void)
{
	struct window_starts starts =
		window_starts_of(start, end, gap, state->time);

	sort_for_proof(shown, shown_count);
	return window_proof_check(&proof, &starts, shown, shown_count) ==
	       ERR_OK;
}

static void assert_complete(void)
{
	for (size_t i = 0; i < all_count; i++) {
		if ((time_ms)all[i].start < end + gap &&
			start < (time_ms)all[i].end + gap)
			assert_non_null(bsearch(&all[i], shown, shown_count,
				sizeof(shown[0]), proof_order));
	}
}

/* Make the evaluator's proof, and read the rest as a client does. */
static void prove(time_ms from, time_ms until)
{
	static uint8_t frame[FRAME_BYTES - ENVELOPE_BYTES], header[400];

	state_proof(state, rank, &proof.proof, port_record);
	proof.proof.header = view_of(header, sizeof(header));
	window_proof_make(state, from, until, &proof);
	assert_true(window_proof_encode(frame, sizeof(frame), &proof) > 0);

	shown_count = proof.reservations_count;
	memcpy(shown, proof.reservations, shown_count * sizeof(shown[0]));
	if (shown_count == window_proof_shown(&proof))
		return;

	uint64_t cursor = state_timetable_cursor(
		(time_ms)shown[shown_count - 1].start + 1);
	while (shown_count < window_proof_shown(&proof))
		assert_true(state_timetable_next(
			state, rank, 0, &cursor, &shown[shown_count++]));
	seen.paged++;
}

/* Omit, add or change a reservation, or change a part or a hash. */
static void assert_changes_are_refused(void)
{
	size_t i = random_below(&dice, shown_count);
	uint64_t *part = &proof.parts[random_below(&dice, proof.parts_count)];
	uint64_t true_part = *part;

	shown[i].end++;
	assert_false(is_accepted());
	shown[i].end--;

	*part = random_below(&dice, true_part + 3);
	assert_true(is_accepted() == (*part == true_part));
	*part = true_part;

	if (proof.hashes_count > 0) {
		proof.hashes[proof.hashes_count - 1].bytes[0] ^= 1;
		assert_false(is_accepted());
		proof.hashes[proof.hashes_count - 1].bytes[0] ^= 1;
	}

	shown[shown_count++] = shown[i];
	*part += *part >= PART_SHOWN;
	assert_false(is_accepted());
	*part = true_part;

	memmove(&shown[i], &shown[i + 2],
		(shown_count - i - 2) * sizeof(shown[0]));
	shown_count -= 2;
	*part -= *part > PART_SHOWN;
	assert_false(is_accepted());
}

/* Hide the sets that lie within the positions [first, last) of `all`. Such a
 * proof has the true hash, so only its borders can give it away. */
static void forge_set(uint32_t set, const struct hash *hash, size_t at,
	size_t first, size_t last)
{
	size_t count = live_count(state, set);
	bool is_outside = at + count <= first || at >= last;

	if (count > 0 && at >= first && at + count <= last) {
		proof.parts[proof.parts_count++] = PART_HIDDEN;
		proof.hashes[proof.hashes_count++] = *hash;
	} else if (is_outside || !set_is_branch(set)) {
		proof.parts[proof.parts_count++] = PART_SHOWN + count;
		memcpy(&shown[shown_count], &all[at], count * sizeof(all[0]));
		shown_count += count;
	} else {
		const struct live_branch *branch = branch_at(state, set);

		proof.parts[proof.parts_count++] = PART_BRANCH;
		for (size_t i = 0; i < TREE_WIDTH; i++) {
			forge_set(branch->sets[i], &branch->hashes[i], at,
				first, last);
			at += live_count(state, branch->sets[i]);
		}
	}
}

/* Use the true proof of a shifted or narrower window, or hide any sets. */
static void forge(void)
{
	if (random_chance(&dice, 200)) {
		time_ms from = start - DAY + time_below(2 * DAY);

		prove(from, from + 1 + time_below(end - start));
	} else {
		size_t first = random_below(&dice, all_count);

		shown_count = proof.parts_count = proof.hashes_count = 0;
		forge_set(state->ports[0].live, &proof.proof.live, 0, first,
			first + 1 +
				random_below(&dice, random_chance(&dice, 700)
							    ? 16
							    : all_count));
	}

	if (!is_accepted()) {
		seen.refused++;
		return;
	}
	assert_complete();
	seen.accepted += proof.hashes_count > 0;
}

static void try_window(void)
{
	choose_window();
	prove(start, end);
	assert_true(is_accepted());
	assert_complete();
	seen.hidden += proof.hashes_count > 0;
	if (all_count == 0)
		return;

	assert_changes_are_refused();
	for (size_t i = 0; i < (all_count < IDS ? FORGERIES : 2); i++)
		forge();
}

TEST(an_accepted_proof_has_the_whole_window)
{
	random_seed(&dice, test_seed("window_proof"));
	open_port();

	for (size_t i = 0; i < PORTS; i++) {
		arena_mark mark = arena_now(state->arena);

		fill_port(i % 5 == 4 ? IDS : i * i / 4);
		for (size_t k = 0; k < WINDOWS; k++)
			try_window();
		arena_rollback(state->arena, mark);
	}
	assert_true(seen.hidden > 0 && seen.accepted > 0 && seen.refused > 0);
}

/* The pages after the message cannot skip the days before the window. */
TEST(more_have_begun_than_fit_into_the_message)
{
	open_port();
	for (all_count = 0; all_count < IDS;) {
		time_ms at =
			state->time + ((time_ms)all_count - 600) * DAY / 24;

		add(0, at, at + 1000);
	}

	start = (time_ms)all[IDS - 50].start;
	end = start + 1;
	seen.paged = 0;
	prove(start, end);
	assert_true(is_accepted() && seen.paged == 1 && shown_count < IDS);
	assert_complete();
}

/* The ledger's time was taken back after an emergency. */
TEST(the_evaluator_shows_a_long_window_that_has_not_begun)
{
	open_port();
	for (all_count = 0; all_count < 200;) {
		time_ms at = state->time + (time_ms)all_count * DAY / 24;

		add(0, at, at + (all_count == 40 ? 9 * DAY : 1000));
	}

	start = (time_ms)all[150].start;
	end = start + 1;
	prove(start, end);
	assert_true(is_accepted() && shown_count < 150);
	assert_complete();
}
