/* tests/unit/monitor/viewer.c -- who may read which list in a closed network.
 */
/* test: short */
#include "unit/fixtures/device_ops.h"

#include "monitor/viewer.h"

enum { ALICE_NUMBER = 0 };

AROUND_EACH(ledger_open, ledger_close);

static struct viewer closed(const struct key *key)
{
	return viewer_of(f->memory.state, key, true);
}

static bool reads_party(const struct key *key)
{
	struct viewer viewer = closed(key);

	return viewer_reads_party(&viewer, ALICE_NUMBER);
}

static bool reads_port(const struct key *key, const char *port)
{
	struct viewer viewer = closed(key);

	return viewer_reads_port(&viewer, view_text(port));
}

static bool reads_line(enum who who, const struct logged_flight *line)
{
	struct viewer viewer = closed(&keys_of(who)->key);

	return viewer_reads_line(&viewer, line);
}

static struct logged_flight line_of_alice(enum reservation_state state)
{
	return (struct logged_flight){
		.aircraft = view_text("X1"),
		.operator_key = view_of(&keys_of(ALICE)->key, KEY_SIZE),
		.operator_name = view_text("alice"),
		.planned_port = view_text("east"),
		.port = view_text("east"),
		.state = state,
	};
}

TEST(a_list_is_for_its_party_the_authority_and_observers)
{
	const enum who all[] = {
		ALICE, BOB, AUTHORITY, OBSERVER, TOWER, WEST_TOWER};
	struct logged_flight line = line_of_alice(RESERVATION_RELEASED);

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		enum who who = all[i];
		const struct key *key = &keys_of(who)->key;
		bool reads_all = who == AUTHORITY || who == OBSERVER;

		assert_int_equal(reads_party(key), reads_all || who == ALICE);
		assert_int_equal(
			reads_port(key, "east"), reads_all || who == TOWER);
		assert_int_equal(reads_line(who, &line),
			reads_all || who == ALICE || who == TOWER);
	}
}

TEST(an_unknown_key_reads_only_an_open_network)
{
	const struct key *key = &phone(0)->key;
	struct logged_flight line = {.port = view_text("east")};
	struct viewer viewer = closed(key);

	assert_false(viewer_reads_party(&viewer, UINT32_MAX));
	assert_false(viewer_reads_line(&viewer, &line));
	assert_false(reads_port(key, "east"));

	viewer = viewer_of(f->memory.state, key, false);
	assert_true(viewer_reads_party(&viewer, ALICE_NUMBER));
	assert_true(viewer_reads_line(&viewer, &line));
}

TEST(a_device_reads_for_its_party_until_it_is_removed)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(add_device(ALICE, 0, DEVICE_FLY), 0);
	assert_int_equal(add_device(TOWER, 1, DEVICE_CONTROL), 0);
	assert_true(reads_party(&phone(0)->key));
	assert_true(reads_port(&phone(1)->key, "east"));
	assert_false(reads_party(&phone(1)->key));

	assert_int_equal(remove_device(ALICE, &phone(0)->key), 0);
	assert_int_equal(remove_device(TOWER, &phone(1)->key), 0);
	assert_false(reads_party(&phone(0)->key));
	assert_false(reads_port(&phone(1)->key, "east"));
}

TEST(a_new_key_reads_the_lines_of_the_former_one)
{
	struct logged_flight line = line_of_alice(RESERVATION_RELEASED);
	const struct key *key = &phone(0)->key;

	assert_int_equal(replace_as(AUTHORITY, &keys_of(ALICE)->key, key), 0);
	struct viewer viewer = closed(key);
	assert_true(viewer_reads_line(&viewer, &line));
	assert_false(reads_line(ALICE, &line));
	assert_false(reads_line(BOB, &line));
}

/* Registering or hiring an aircraft does not reveal its past flights. */
TEST(owner_and_hirer_share_only_live_reservations)
{
	struct logged_flight live = line_of_alice(RESERVATION_CONFIRMED);
	struct logged_flight past = line_of_alice(RESERVATION_RELEASED);

	assert_int_equal(register_aircraft(AUTHORITY, "X1", ALICE), 0);
	assert_false(reads_line(BOB, &live));

	assert_int_equal(lend_aircraft(ALICE, "X1", BOB), 0);
	assert_true(reads_line(BOB, &live));
	assert_false(reads_line(BOB, &past));
	assert_false(reads_line(CAROL, &live));
}

TEST(a_line_concerns_its_lender_and_its_planned_port)
{
	struct logged_flight line = line_of_alice(RESERVATION_RELEASED);

	line.lender_name = view_text("bob");
	line.planned_port = view_text("west");
	assert_true(reads_line(BOB, &line));
	assert_true(reads_line(WEST_TOWER, &line));
	assert_false(reads_line(CAROL, &line));
}
