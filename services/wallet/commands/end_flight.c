/* wallet/commands/end_flight.c -- `end-flight`: give up the landing place of an
 * aircraft that has landed elsewhere.
 */
#include "wallet/steps.h"

#include <string.h>

static const struct setting own[] = {
	{"seen-version", "N",
		"the landing's version that you have seen; refuse if the "
		"current version differs (default: read the version now)"},
	{0},
};

static int run_command(struct wallet *wallet)
{
	int64_t began = perch_now();
	struct sighting seen = {
		.reservation.id = wallet_id(wallet, wallet->options.args[0])};

	step_read_version(wallet, &seen);
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	struct exchange *step = step_begin(wallet);
	if (exchange_look(step, &seen))
		(void)exchange_end_flight(step, &seen, began);

	struct result *result = step_result(step);
	if (result != NULL && strcmp(result->reason, "version") == 0)
		result->text = wallet_localize(wallet,
			"the landing has changed, perhaps because the aircraft "
			"is still flying. If the aircraft is on the ground, "
			"repeat the command with --seen-version");
	return step_finish(step);
}

const struct command command_end_flight = {
	.name = "end-flight",
	.group = GROUP_FLY,
	.summary = "end a flight that has landed away from its reserved pad",
	.doc = "End a flight whose aircraft is on the ground, but not on the "
	       "pad of its landing. The aircraft loses its landing place, so "
	       "never use this while it is in the air. The fee is the same as "
	       "for `cancel`. ID is the id of the landing. If the take-off is "
	       "still cleared, `abort` it first. The command is refused if the "
	       "landing changes after the command has started, for example "
	       "because an emergency is declared.",
	.words = "ID",
	.examples = "  perch-wallet end-flight 5f0c...",
	.settings = own,
	.granted = N_("the flight has ended"),
	.run = run_command,
};
