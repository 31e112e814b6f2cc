/* tests/unit/extras/web/web_preview.c -- runs the fuzz target of perch-web's
 * previews with long random scripts. Those of fuzz_replay are too short to fill
 * a pad.
 */
/* test: short sanitized needs=web sources=fuzz/script.c,fuzz/extras/preview.c
 */
/* test: seconds=5 */
#include "unit/fixtures/contract_fixture.h"

#include "base/random.h"
#include "fuzz/extras/targets.h"
#include "gen/table.h"
#include "web/api/preview.h"

TEST(previews_change_nothing)
{
	static uint8_t bytes[2000];
	struct random random;

	random_seed(&random, test_seed("previews"));
	for (int i = 0; i < RUNS_OF(500); i++) {
		for (size_t k = 0; k < sizeof(bytes); k++)
			bytes[k] = (uint8_t)random_next(&random);
		fuzz_preview(
			view_of(bytes, random_below(&random, sizeof(bytes))));
	}
}

/* Other operations could change the pads between the two weeks. */
TEST(one_operation_of_an_owner)
{
	struct tx tx = {
		.ops_count = 1, .ops = {{OP_CLOSE_PAD}, {OP_CLOSE_PAD}}};

	assert_true(preview_admits(&tx));
	tx.ops_count = 2;
	assert_false(preview_admits(&tx));
	tx = (struct tx){.ops_count = 1, .ops = {{OP_SET_PORT}}};
	assert_false(preview_admits(&tx));
}
