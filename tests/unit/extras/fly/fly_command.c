/* tests/unit/extras/fly/fly_command.c -- `perch-wallet fly` against fake nodes:
 * the cases in which it reserves nothing. */
/* test: ci */
#include "unit/unit.h"
#include "unit/wallet/wallet_fixture.h"

AROUND_EACH(setup, teardown);

TEST(the_file_of_the_clearance_cannot_be_written)
{
	assert_err("fly --clearance-out /nonexistent/a.clearance --config %C",
		2, "No such file");
	assert_string_equal(fixture.out, "");
	assert_int_equal(fixture.net.chain.count, 0);
}

/* The option before the command must reach perch-fly, too. */
TEST(the_slot_is_taken)
{
	take_slot(&fixture.net.chain);
	setenv("LANG", "ja_JP.UTF-8", 1);
	assert_out("--lang en fly --from haneda --to kansai --config %C", 1,
		"refused: slot_taken: another reservation");
	assert_has(fixture.out, "free: a  2026-01-31 17:35:00 JST");
	assert_lacks(fixture.out, "reserved");
	assert_string_equal(fixture.err, "");
	/* No pad is free, so another try would be refused, too. */
	assert_int_equal(fixture.net.chain.count, 1);
}

/* Without the history, nothing would show the progress of the flight. */
TEST(the_evaluator_lacks_blocks)
{
	fixture.net.evaluator.refusal = "behind";
	assert_err("fly --from haneda --to kansai --config %C --timeout 1s", 3,
		"try again later");
	assert_int_equal(fixture.net.chain.count, 0);
}
