/* tests/unit/live.c -- the trie of a port's live reservations, compared with
 * the hash that a client computes from their list. The ids share long prefixes,
 * as those of a hostile snapshot can.
 */
#include "ledger_fixture.h"

#include "base/random.h"
#include "contract/booking/reservation.h"
#include "contract/state/live_hash.h"
#include "contract/state/timetable.h"

enum { IDS = 120, ROUNDS = 1500, MARKS = 8 };

static struct state *state;
static struct random dice;
static struct id ids[IDS];

AROUND_EACH(ledger_open, ledger_close);

/* Two thirds of them are in the two deepest buckets. */
static void choose_ids(void)
{
	for (size_t i = 0; i < IDS; i++) {
		size_t at = i % 3 == 0 ? random_below(&dice, 6) : 6;

		ids[i] = (struct id){{[5] = i % 2, [ID_SIZE - 1] = (uint8_t)i}};
		ids[i].bytes[at] = (uint8_t)random_next(&dice);
	}
}

/* Add, change or end a reservation. `percent` of them are to be live. */
static void change_one(uint64_t percent)
{
	size_t i = random_below(&dice, IDS);
	uint32_t index = reservation_find(state, &ids[i]);
	bool is_wanted = random_below(&dice, 100) < percent;
	struct cause cause = {.transitions = NULL};
	struct reservation draft = {
		.id = ids[i],
		.state = RESERVATION_CONFIRMED,
		.start = T0 + (time_ms)(i + 1) * HOUR,
		.end = T0 + (time_ms)(i + 1) * HOUR + MINUTE,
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

static void compare(void)
{
	static struct record_reservation records[IDS];
	size_t count = 0;

	for (size_t i = 0; i < IDS; i++)
		count += state_reservation(state, &ids[i], &records[count]);
	sort_by_id(records, count);

	(void)state_root(state);
	struct hash kept = tree_leaf(&state->live_tree, 0);
	struct hash anew = live_hash_of(records, count, &state->rekeys, 0);
	assert_true(hash_equal(&kept, &anew));
}

TEST(changes_and_rollbacks)
{
	arena_mark marks[MARKS];
	size_t count = 0;

	state = f->memory.state;
	random_seed(&dice, test_seed("live"));
	choose_ids();

	for (int round = 0; round < ROUNDS; round++) {
		if (count == MARKS)
			count = 0;
		marks[count++] = arena_now(state->arena);
		for (uint64_t k = random_below(&dice, 40); k > 0; k--)
			change_one(round / 50 % 2 == 0 ? 80 : 4);

		if (random_chance(&dice, 500))
			compare();
		if (random_chance(&dice, 300)) {
			count = random_below(&dice, count);
			arena_rollback(state->arena, marks[count]);
		}
	}
	assert_true(state->branches_used >= BRANCH_DEPTH_MAX);
}
