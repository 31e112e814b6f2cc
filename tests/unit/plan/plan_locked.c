/* tests/unit/plan/plan_locked.c -- which lock keeps a landing from its
 * clearance. */
/* test: short sanitized */
#include "unit/unit.h"

#include <perch/tx.h>

#include "plan/locked.h"

enum { A, B, C, NOW = 100 };

static struct perch_port port;
static struct perch_reservation flight;

/* The flight lands on pad A. Pads A and B share an approach. */
static void open_port(void)
{
	port = (struct perch_port){.pads_count = 3,
		.pads = {{"A", "north", true}, {"B", "north", true},
			{"C", "south", true}}};
	flight = (struct perch_reservation){{{1}}, .pad = "A",
		.operator_key = {{1}}, .aircraft = "JA1",
		.movement = PERCH_ARRIVAL};
}

AROUND_EACH(open_port, NULL);

static struct perch_lock lock_of(
	uint8_t reservation, uint8_t company, char aircraft, unsigned movement)
{
	return (struct perch_lock){.reservation = {{reservation}},
		.operator_key = {{company}},
		.aircraft = {'J', 'A', aircraft},
		.movement = movement};
}

static void set_lock(size_t pad, struct perch_lock lock)
{
	for (size_t i = 0; i < port.pads_count; i++)
		port.pads[i].lock_count = i == pad;
	port.pads[pad].lock[0] = lock;
}

static bool is_in_way(size_t pad, struct perch_lock lock)
{
	set_lock(pad, lock);
	return locked_in_way(&port, "A", &flight) == &port.pads[pad];
}

TEST(another_aircraft_locks_its_whole_group)
{
	struct perch_lock other = lock_of(2, 1, '2', PERCH_ARRIVAL);

	assert_true(is_in_way(A, other));
	assert_true(is_in_way(B, other));
	assert_false(is_in_way(C, other));
}

TEST(a_landing_renews_only_a_landing_of_its_aircraft)
{
	assert_false(is_in_way(A, lock_of(1, 1, '1', PERCH_ARRIVAL)));
	assert_false(is_in_way(A, lock_of(2, 1, '1', PERCH_ARRIVAL)));
	assert_false(is_in_way(B, lock_of(2, 1, '1', PERCH_ARRIVAL)));
	assert_true(is_in_way(A, lock_of(1, 1, '1', PERCH_DEPARTURE)));
}

TEST(another_operator_can_use_the_same_aircraft_id)
{
	assert_true(is_in_way(A, lock_of(2, 2, '1', PERCH_ARRIVAL)));
	assert_true(is_in_way(B, lock_of(2, 2, '1', PERCH_ARRIVAL)));
}

static bool waits(size_t pad, uint8_t company, bool is_unseen)
{
	set_lock(pad, lock_of(2, company, '2', PERCH_ARRIVAL));
	port.pads[pad].lock->unseen = is_unseen;
	return locked_share(&port, "A", &flight, NOW) != NULL;
}

TEST(an_operators_unseen_emergencies_hold_one_group)
{
	assert_false(waits(C, 1, true));
	flight.flags = PERCH_EMERGENCY | PERCH_SEEN;
	assert_false(waits(C, 1, true));

	flight.flags = PERCH_EMERGENCY;
	assert_true(waits(C, 1, true));
	assert_false(waits(B, 1, true));
	assert_false(waits(C, 2, true));
	assert_false(waits(C, 1, false));
}

TEST(an_emergency_on_an_unusable_pad_holds_no_group)
{
	const struct perch_pad pads[] = {
		{"C", "south", true, .stops_count = 1},
		{"C", "south", true, .unusable_until = NOW + 1},
		{"C", "south", true, .closures_count = 1,
			.closures = {{.until = NOW + 1}}},
	};

	flight.flags = PERCH_EMERGENCY;
	for (size_t i = 0; i < sizeof(pads) / sizeof(*pads); i++) {
		port.pads[C] = pads[i];
		assert_false(waits(C, 1, true));
	}
}
