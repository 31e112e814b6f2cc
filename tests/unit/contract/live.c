/* tests/unit/contract/live.c -- the trie of a port's live reservations,
 * compared with the hash that a client computes from their list. Many start
 * together or nearly so, and others are far apart. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "base/random.h"
#include "contract/booking/reservation.h"
#include "contract/state/live_hash.h"
#include "contract/state/port_pool.h"
#include "contract/state/timetable.h"

enum { IDS = 120, PADS = 10, ROUNDS = 1500, MARKS = 8 };

static struct state *state;
static struct random dice;
static size_t rank, cuts_seen; /* rank: of the port, in order of name */
static struct id ids[IDS];
static time_ms starts[IDS];

AROUND_EACH(ledger_open, ledger_close);

/* Each pad is a group of its own, so PADS of them start together. */
static void choose_ids(void)
{
	for (size_t i = 0; i < IDS; i++) {
		ids[i] = (struct id){{(uint8_t)random_next(&dice), (uint8_t)i}};
		starts[i] = i % PADS != 0
				    ? starts[i - 1]
				    : (i == 0 ? T0 : starts[i - 1]) +
					      (1 << random_below(&dice, 28));
	}
}

/* Add or change a reservation if it is wanted, or else end it. */
static void change(size_t i, bool is_wanted)
{
	uint32_t index = reservation_find(state, &ids[i]);
	struct cause cause = {.transitions = NULL};
	struct reservation draft = {
		.id = ids[i],
		.state = RESERVATION_CONFIRMED,
		.pad = (uint8_t)(i % PADS),
		.start = starts[i],
		.end = starts[i] + 1,
		.alternate_port = TABLE_NONE,
	};

	if (index == TABLE_NONE && is_wanted)
		reservation_insert(
			state, &draft, view_of(NULL, 0), view_of(NULL, 0));
	else if (is_wanted)
		reservation_set_state(
			state, index, RESERVATION_CONFIRMED, &cause);
	else if (index != TABLE_NONE)
		reservation_end(state, index, RESERVATION_CANCELLED, &cause);
}

/* Change any reservation. `percent` of them are to be live. */
static void change_one(uint64_t percent)
{
	size_t i = random_below(&dice, IDS);

	change(i, random_below(&dice, 100) < percent);
}

static enum err check(const struct first_proof *first,
	const struct record_reservation *records, size_t count)
{
	return proof_first(
		&first->proof, first->cuts, first->cuts_count, records, count);
}

/* Verify the proof of all reservations, and that of the first `wanted`. */
static void compare(uint32_t wanted)
{
	static struct record_reservation records[IDS];
	size_t count = 0;

	for (size_t i = 0; i < IDS; i++)
		count += state_reservation(state, &ids[i], &records[count]);
	sort_for_proof(records, count);

	uint8_t port[RECORD_PORT_BYTES_MAX];
	static struct first_proof first;

	state_proof(state, rank, &first.proof, port);
	assert_int_equal(
		proof_first(&first.proof, NULL, 0, records, count), ERR_OK);
	proof_cut_first(state, wanted, &first);
	if (first.cuts_count == 0) {
		assert_true(count < wanted + PADS);
		return;
	}

	/* The cuts prove these records, and neither fewer nor others. */
	size_t covered = first.covered;
	assert_in_range(covered, wanted, wanted + PADS - 1);
	assert_true(covered < count &&
		    records[covered].start > records[covered - 1].start);
	assert_int_equal(check(&first, records, covered), ERR_OK);
	assert_int_equal(check(&first, records, covered - 1), ERR_ROOT);
	assert_int_equal(check(&first, records, covered + 1), ERR_ROOT);
	assert_int_equal(check(&first, records + 1, covered - 1), ERR_ROOT);
	cuts_seen += first.cuts_count;
}

/* Give the first port PADS groups. */
static void widen_port(void)
{
	struct port *port = &state->ports[0];
	struct record_port record;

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
}

TEST(changes_and_rollbacks)
{
	arena_mark marks[MARKS];
	size_t count = 0;

	state = f->memory.state;
	random_seed(&dice, test_seed("live"));
	choose_ids();
	widen_port();

	for (int round = 0; round < ROUNDS; round++) {
		if (count == MARKS)
			count = 0;
		marks[count++] = arena_now(state->arena);
		for (uint64_t k = random_below(&dice, 40); k > 0; k--)
			change_one(round / 50 % 2 == 0 ? 80 : 4);

		uint64_t wanted_max = state_live_count(state) + 2;
		if (random_chance(&dice, 500))
			compare(1 + (uint32_t)random_below(&dice, wanted_max));
		if (random_chance(&dice, 300)) {
			count = random_below(&dice, count);
			arena_rollback(state->arena, marks[count]);
		}
	}
	assert_true(cuts_seen > ROUNDS / 4);
}

/* Eight reservations are close, and two are far after them. When the nearer of
 * the two ends, the branch above the eight goes. A rollback brings it back. */
TEST(a_rollback_leaves_no_mark_in_a_proof)
{
	static const time_ms offsets[] = {0, 1, 2, 3, 4, 5, 6, 7, 256, 4096};

	state = f->memory.state;
	widen_port();
	for (uint8_t i = 0; i < sizeof(offsets) / sizeof(offsets[0]); i++) {
		ids[i] = (struct id){{1, i}};
		starts[i] = (T0 | 0xffff) + 1 + offsets[i];
		change(i, true);
	}
	compare(1);

	arena_mark mark = arena_now(state->arena);
	change(8, false);
	change(7, true);
	arena_rollback(state->arena, mark);
	compare(1);
}
