/* tests/unit/contract/scripts.c -- runs the fuzz targets of the contract with
 * long random scripts. Those of fuzz_replay are too short to fill a state. */
/* test: short sanitized sources=fuzz/script.c,fuzz/execute.c */
#include "unit/fixtures/contract_fixture.h"

#include "base/random.h"
#include "fuzz/script.h"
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

/* Return true if a script that selects this operation reaches its rules. */
static bool is_reached(uint8_t kind, uint8_t seed)
{
	enum { UPGRADE_TO_2 = 254, UPGRADE = 255, ADD_OP_OF_KIND = 96 };
	enum { EXECUTE = 128, LIKELY_SIGNER = 0x10 };
	static struct script script;
	const bool is_old = op_find(kind)->until < PROTOCOL_NEWEST;
	const uint8_t bytes[] = {is_old ? UPGRADE_TO_2 : UPGRADE, 0,
		ADD_OP_OF_KIND, kind - 1, 0, 0, seed, EXECUTE, LIKELY_SIGNER};
	struct state *state = script_state(0);
	arena_mark start = arena_now(state_arena(state));

	script_start(&script, state);
	script_run(&script, view_of(bytes, sizeof(bytes)));
	arena_rollback(state_arena(state), start);
	return script.applied[kind] > 0;
}

/* The fuzzer must not miss a new operation. */
TEST(every_operation_is_reached)
{
	for (uint8_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		uint8_t seed = 0;

		while (!is_reached(kind, seed)) {
			if (seed++ == UINT8_MAX)
				fail_msg("no script reaches %s; give it likely "
					 "values in tests/model/random_op.c",
					op_find(kind)->name);
		}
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
