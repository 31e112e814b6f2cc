/* tests/unit/port/port_absence.c -- the controller answers a request to
 * take off with `vacated` if the aircraft is not on its pad. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* Book a take-off that has a price. */
static struct perch_reservation *book_take_off(time_ms after)
{
	struct perch_reservation *r = book(after);

	r->movement = PERCH_DEPARTURE;
	r->terms_count = 1;
	return r;
}

static void request_clearance(struct perch_reservation *r)
{
	r->asked = true_time();
	publish((struct perch_op){PERCH_OP_REQUEST_CLEARANCE,
			.reservation = r->id},
		(struct perch_outcome){0});
	pass_time(SECOND);
}

/* Grant the last transaction, which must be a `vacated`. Return its time. */
static time_ms grant_vacated(void)
{
	const struct core_tx tx = world.last_core[ACTION_SUBMIT].tx;
	const struct perch_tx_status status = {.id = tx.id,
		.status = PERCH_FINAL,
		.height = world.head.height + 1,
		.has_receipt = true,
		.op_count = 1};

	assert_int_equal(tx.kind, CORE_TX_VACATED);
	publish((struct perch_op){PERCH_OP_VACATED, .port = "haneda",
			.pad = "A", .time = tx.time},
		(struct perch_outcome){0});
	send_event((struct port_event){PORT_TX_STATUS, .tx_status = &status});
	return tx.time;
}

/* The first answer has a measurement from before the repetition. */
TEST(a_request_that_is_repeated_before_its_answer_is_final_gets_another)
{
	struct perch_reservation *r = book_take_off(0);

	start_with_feed();
	request_clearance(r);
	request_clearance(r);
	assert_true(grant_vacated() < r->asked);

	pass_time(2 * SECOND);
	assert_true(grant_vacated() >= r->asked);
	pass_time(2 * SECOND);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], 2);
}

/* The aircraft may touch down while the report is on its way. */
TEST(no_absence_is_reported_while_a_landing_is_ordered_to_the_pad)
{
	lock_pad(book(0));
	struct perch_reservation *r = book_take_off(MINUTE);

	start_with_feed();
	request_clearance(r);
	assert_int_equal(
		world.last_core[ACTION_OBSTACLE].obstacle, OBSTACLE_EARLY);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], 0);
}

/* A request of protocol version 2 names no movement, and may be one to land. */
TEST(a_request_without_a_movement_gets_no_absence)
{
	struct perch_reservation *r = book_take_off(0);

	r->movement = PERCH_ANY;
	start_with_feed();
	request_clearance(r);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], 0);
}
