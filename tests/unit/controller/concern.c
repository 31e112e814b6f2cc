/* tests/unit/controller/concern.c -- a controller reads its timetable again
 * after the flights of its own port, and not after those of the whole country.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include "controller/view/concern.h"
#include "controller/view/lag.h"

enum { OWN = 1, OTHER_HALF, FOREIGN };

static struct known_flights timetable = {.port = "naha"};

static void set_up(void)
{
	const struct perch_reservation own = {.id = {{OWN}},
		.has_pair = true,
		.pair = {{OTHER_HALF}},
		.aircraft = "JU1"};

	known_flights_set(&timetable, &own, 1);
}

static void tear_down(void)
{
	known_flights_end(&timetable);
}

AROUND_EACH(set_up, tear_down);

static bool concerns(struct perch_op op, struct perch_outcome outcome)
{
	return op_concerns(&timetable, true, &op, &outcome);
}

TEST(only_flights_of_this_port_concern_it)
{
	static const unsigned kinds[] = {PERCH_OP_AMEND, PERCH_OP_CANCEL,
		PERCH_OP_CONFIRM, PERCH_OP_REQUEST_CLEARANCE, PERCH_OP_CLEAR,
		PERCH_OP_REVOKE, PERCH_OP_DEPARTED, PERCH_OP_LANDED,
		PERCH_OP_VACATED};
	const struct perch_outcome granted = {0};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		struct perch_op op = {.kind = kinds[i], .port = "haneda"};

		for (uint8_t id = OWN; id <= FOREIGN; id++) {
			op.reservation.bytes[0] = id;
			assert_int_equal(concerns(op, granted), id != FOREIGN);
		}
		assert_true(
			concerns(op, (struct perch_outcome){.port = "naha"}));
		assert_true(concerns(
			op, (struct perch_outcome){.aircraft = "JU1"}));
		assert_true(
			concerns(op, (struct perch_outcome){.incursion = 1}));
	}
}

TEST(a_closure_elsewhere_may_divert_a_flight_here)
{
	assert_true(concerns(
		(struct perch_op){.kind = PERCH_OP_CLOSE_PAD, .port = "haneda"},
		(struct perch_outcome){0}));
}

/* The operation may name a reservation that the timetable still lacks. */
TEST(an_old_timetable_rules_nothing_out)
{
	struct perch_op op = {
		.kind = PERCH_OP_CANCEL, .reservation = {{FOREIGN}}};
	struct perch_outcome granted = {0};

	assert_true(op_concerns(&timetable, false, &op, &granted));
}

/* ---- the age of the timetable ---- */

enum { BLOCK_MS = 100 };

/* Ask at the time of block `newest`. Return the answer's age in blocks. */
static int64_t age_of(struct lag *lag, int64_t newest, int64_t answered)
{
	lag->last = (struct lag_request){newest * BLOCK_MS, (uint64_t)newest};
	lag_on_timetable(lag, (uint64_t)answered);
	return newest - lag->since / BLOCK_MS;
}

TEST(a_steady_lag_is_neither_hidden_nor_added_up)
{
	for (int64_t behind = 0; behind < 50; behind++) {
		struct lag lag = {0};

		for (int64_t i = behind; i < 500; i++)
			assert_in_range(age_of(&lag, i, i - behind), behind,
				2 * behind);
	}
}

TEST(a_slow_or_frozen_evaluator_does_not_look_fresh)
{
	struct lag slow = {0}, frozen = {0};

	for (int64_t i = 10; i < 500; i++) {
		assert_true(age_of(&slow, i, i / 2) >= i - i / 2);
		assert_int_equal(age_of(&frozen, i, 10), i - 10);
	}
}
