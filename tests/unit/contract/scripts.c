/* tests/unit/contract/scripts.c -- runs the fuzz targets of the contract with
 * long random scripts. Those of fuzz_replay are too short to fill a state. */
#include "unit/fixtures/contract_fixture.h"

#include "base/random.h"
#include "fuzz/targets.h"

enum { SCRIPT_BYTES_MAX = 4000 };

static void run(void (*target)(struct view), int count, size_t size)
{
	static uint8_t bytes[SCRIPT_BYTES_MAX];
	struct random random;

	random_seed(&random, test_seed("scripts"));
	for (int i = 0; i < count; i++) {
		for (size_t k = 0; k < size; k++)
			bytes[k] = (uint8_t)random_next(&random);
		target(view_of(bytes, size - random_below(&random, size / 2)));
	}
}

TEST(rollbacks)
{
	run(fuzz_execute, 20, SCRIPT_BYTES_MAX);
}

TEST(changed_snapshots)
{
	run(fuzz_snapshot, 20, SCRIPT_BYTES_MAX / 2);
}

TEST(snapshots_in_steps)
{
	run(fuzz_snapshot_steps, 20, SCRIPT_BYTES_MAX);
}

TEST(twins)
{
	run(fuzz_twins, 40, SCRIPT_BYTES_MAX);
}
