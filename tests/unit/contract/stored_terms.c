/* tests/unit/contract/stored_terms.c -- terms of each length come back as they
 * were stored, and leave nothing behind. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/ledger_fixture.h"

#include "contract/prices/terms.h"
#include "contract/state/timetable.h"

static struct record_terms terms_with(uint64_t number, size_t rates)
{
	struct record_rate rate = {view_text("ABCDEFGH"), number, number - 1,
		number - 2, number - 3, number - 4, number - 5, number - 6,
		number - 7, number - 8, number - 9, number - 10, number - 11};

	return (struct record_terms){rates > 0, {rate}, rates > 1, {rate},
		rates > 2, {rate}, number, number - 1, number - 2, number - 3,
		number - 4, number - 5, number - 6, number - 7, number - 8,
		number - 9, number - 10, number - 11, number - 12, number - 13,
		number - 14};
}

static void assert_terms(uint32_t index, const struct record_terms *expected)
{
	struct record_terms terms = terms_of(f->memory.state, index);
	const struct record_rate *rates[][2] = {{terms.rate, expected->rate},
		{terms.alternate, expected->alternate},
		{terms.booking, expected->booking}};
	size_t count =
		terms.rate_count + terms.alternate_count + terms.booking_count;

	assert_int_equal(terms.rate_count, expected->rate_count);
	assert_int_equal(terms.alternate_count, expected->alternate_count);
	assert_int_equal(terms.booking_count, expected->booking_count);
	assert_memory_equal(&terms.window, &expected->window,
		sizeof(terms) - offsetof(struct record_terms, window));
	for (size_t i = 0; i < count; i++) {
		assert_true(view_equal(
			rates[i][0]->currency, rates[i][1]->currency));
		assert_memory_equal(&rates[i][0]->price, &rates[i][1]->price,
			sizeof(struct record_rate) - sizeof(struct view));
	}
}

TEST(each_length)
{
	ledger_open();
	struct state *state = f->memory.state;
	assert_int_equal(reserve(ALICE, "east", "a", T0 + HOUR, T0 + 2 * HOUR),
		REFUSAL_GRANTED);
	struct id id = granted_id();
	uint32_t index = reservation_find(state, &id), pieces_most = 0;
	struct record_terms before = {.rate_count = 0};

	for (unsigned step = 0; step < 4 * 60; step++) {
		struct record_terms terms =
			terms_with((UINT64_C(16) << step / 4) + 5, step % 4);
		arena_mark mark = arena_now(&f->memory.arena);

		terms_store(state, index, &terms);
		arena_rollback(&f->memory.arena, mark);
		assert_terms(index, &before);
		terms_store(state, index, &terms);
		assert_terms(index, &terms);
		if (state->terms_pieces.count > pieces_most)
			pieces_most = state->terms_pieces.count;
		before = terms;
	}
	assert_true(pieces_most >= TERMS_PIECES_MAX - 1);

	before = terms_with(1000000, 3);
	terms_store(state, index, &before);
	assert_true(state->terms_pieces.count > 0);
	assert_int_equal(cancel(ALICE, &id), REFUSAL_GRANTED);
	assert_int_equal(state->tariffs.count + state->terms_pieces.count, 0);
	ledger_close();
}
