/* tests/unit/contract/ops/parked.c -- each refusal of `parked`.
 *
 * The files of this folder are parts of unit_codes and unit_refusal. These open
 * a new ledger for each test, and finally check that no refusal is untested.
 */
#include "unit/fixtures/flight_ops.h"

TEST(parked)
{
	if (test_protocol() < 2)
		skip();

	assert_int_equal(parked(TOWER, "east", "z", "X1"), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(
		parked(TOWER, "west", "b", "X1"), REFUSAL_NOT_CONTROLLER);
	assert_int_equal(parked(TOWER, "east", "a", "X1"), REFUSAL_STATE);
}
