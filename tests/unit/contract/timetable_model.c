/* tests/unit/contract/timetable_model.c -- the model of the timetable
 * (tests/model) detects each kind of error that it checks for. */
/* test: short */
#include "contract/state/layout.h"
#include "model/timetable.h"
#include "unit/fixtures/ledger_ops.h"

static struct model_timetable model;

/* Book two windows that touch, on two pads of one group. */
static void open_with_neighbours(void)
{
	ledger_open();
	model.count = 0;
	assert_int_equal(reserve(ALICE, "east", "a", f->now, f->now + HOUR), 0);
	assert_int_equal(
		reserve(BOB, "east", "b", f->now + HOUR, f->now + 2 * HOUR), 0);
	assert_null(model_follow(&model, f->transitions, f->memory.state));
}

AROUND_EACH(open_with_neighbours, ledger_close);

static void assert_found(const char *wrong, const char *words)
{
	assert_non_null(wrong);
	assert_non_null(strstr(wrong, words));
}

TEST(an_overlap_of_one_millisecond)
{
	struct state *state = f->memory.state;
	uint32_t east;

	assert_true(state_port_number(state, view_text("east"), &east));
	state->ports[east].after = 1;
	assert_found(model_check(&model, state), "overlap");
}

TEST(an_unreported_reservation)
{
	assert_int_equal(reserve(BOB, "west", "b", f->now, f->now + HOUR), 0);
	assert_found(model_check(&model, f->memory.state), "no change has");
}

TEST(an_unreported_end)
{
	assert_int_equal(cancel(ALICE, &model.list[0].id), 0);
	assert_found(model_check(&model, f->memory.state), "not in the state");
}

TEST(an_unreported_extension)
{
	assert_int_equal(extend(BOB, &model.list[1].id, f->now + 3 * HOUR), 0);
	assert_found(model_check(&model, f->memory.state), "differs");
}

TEST(a_change_that_is_reported_twice)
{
	assert_found(model_apply(&model, &f->transitions->items[0]),
		"begins in another state");
}
