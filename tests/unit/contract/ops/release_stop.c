/* tests/unit/contract/ops/release_stop.c -- a stop belongs to its key. */
#include "unit/contract/pads_fixture.h"

TEST(release_stop_is_for_the_own_port)
{
	hire_workers();
	uint64_t number = stop_by(ANN, "a");

	assert_int_equal(release_by(ANN, "z", number), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(release_by(ANN, "b", number), REFUSAL_UNKNOWN_STOP);
	assert_int_equal(release_by(ANN, "a", 0), REFUSAL_UNKNOWN_STOP);
	assert_int_equal(release_stop_in(new_tx(WEST_TOWER, 0), "east", "a",
				 number, true),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(stops_on("a"), 1);
}

TEST(a_release_leaves_the_stop_of_a_colleague)
{
	hire_workers();
	struct id id = approach_east();
	uint64_t anns = stop_by(ANN, "a"), bens = stop_by(BEN, "a");

	GRANT(request_clearance(ALICE, &id, 2));
	GRANT(release_by(ANN, "a", anns));
	assert_int_equal(release_by(ANN, "a", anns), REFUSAL_UNKNOWN_STOP);
	assert_int_equal(release_by(ANN, "a", bens), REFUSAL_OTHER_STOP);
	assert_int_equal(
		release_stop_in(new_tx(TOWER, 0), "east", "a", bens, false),
		REFUSAL_OTHER_STOP);
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);

	GRANT(release_by(BEN, "a", bens));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(a_late_release_ends_no_later_stop)
{
	hire_workers();
	uint64_t first = stop_by(ANN, "a"), second = stop_by(ANN, "a");

	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(release_by(ANN, "a", first), REFUSAL_UNKNOWN_STOP);
	assert_int_equal(override_by(BEN, "a", first), REFUSAL_UNKNOWN_STOP);
	GRANT(release_by(ANN, "a", second));

	/* A pad without stops does not count from the start again. */
	reload();
	assert_true(stop_by(ANN, "a") > second);
}

TEST(only_a_manager_overrides)
{
	hire_workers();
	uint64_t anns = stop_by(ANN, "a"), boxs = stop_by(BOX, "a");

	assert_int_equal(override_by(BOX, "a", anns), REFUSAL_DEVICE_ROLE);
	GRANT(override_by(BEN, "a", anns));
	assert_int_equal(stops_on("a"), 1);
	GRANT(release_stop_in(new_tx(TOWER, 0), "east", "a", boxs, true));

	GRANT(release_by(BOX, "a", stop_by(BOX, "a")));
	assert_int_equal(stops_on("a"), 0);
}

TEST(the_stop_of_a_removed_device_stays)
{
	hire_workers();
	uint64_t number = stop_by(ANN, "a");

	GRANT(remove_device(TOWER, &phone(ANN)->key));
	next_block(HOUR);
	GRANT(add_device(TOWER, 9, DEVICE_CONTROL));
	assert_int_equal(release_by(9, "a", number), REFUSAL_OTHER_STOP);
	assert_sound();
	GRANT(override_by(BEN, "a", number));
}

TEST(a_stop_of_all_pads_is_released_on_one_or_on_all)
{
	hire_workers();
	uint64_t bens = stop_by(BEN, "b"), all = stop_by(ANN, "");

	assert_int_equal(pad_named("east", "c").stops[0].number, all);
	GRANT(release_by(ANN, "c", all));
	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(stops_on("c"), 0);

	/* Ann then steps onto pad a. */
	stop_by(ANN, "a");
	GRANT(release_by(ANN, "", all));
	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(stops_on("b"), 1);
	assert_int_equal(release_by(ANN, "", bens), REFUSAL_OTHER_STOP);
}

/* Return the stop of east/a whose key is all zeros. */
static struct record_stop shared_stop(void)
{
	struct record_pad pad = pad_named("east", "a");
	size_t i = 0;

	while (!key_equal(&pad.stops[i].key, &(struct key){{0}}))
		assert_true(++i < pad.stops_count);
	return pad.stops[i];
}

TEST(a_ninth_key_can_stop_a_pad)
{
	enum { FIRST = 10, KEYS = 9 };
	uint64_t numbers[KEYS];

	hire_workers();
	for (int i = 0; i < KEYS; i++) {
		next_block(1);
		GRANT(add_device(TOWER, FIRST + i, DEVICE_CONTROL));
		numbers[i] = stop_by(FIRST + i, "a");
	}
	assert_int_equal(stops_on("a"), 8);
	assert_sound();

	/* An override that has not seen the ninth worker ends nothing. */
	assert_int_equal(shared_stop().number, numbers[8]);
	assert_int_equal(
		override_by(ANN, "a", numbers[7]), REFUSAL_UNKNOWN_STOP);
	assert_int_equal(
		release_by(FIRST + 8, "a", numbers[8]), REFUSAL_OTHER_STOP);

	/* A key that has a stop of its own keeps it on a full pad. */
	numbers[0] = stop_by(FIRST, "a");
	for (int i = 0; i < 7; i++)
		GRANT(release_by(FIRST + i, "a", numbers[i]));
	assert_int_equal(stops_on("a"), 1);
	GRANT(override_by(ANN, "a", numbers[8]));
	assert_int_equal(stops_on("a"), 0);
}

/* The stop of all pads is the worker's own on b, and shared on a. */
TEST(a_release_of_all_pads_leaves_a_shared_stop)
{
	hire_workers();
	for (int i = 10; i < 18; i++) {
		next_block(1);
		GRANT(add_device(TOWER, i, DEVICE_CONTROL));
		stop_by(i, "a");
	}

	uint64_t all = stop_by(ANN, "");
	assert_int_equal(release_by(ANN, "", all), REFUSAL_OTHER_STOP);
	assert_int_equal(shared_stop().number, all);
	GRANT(override_by(ANN, "", all));
	assert_int_equal(stops_on("a"), 7);
	assert_int_equal(stops_on("b"), 0);
}
