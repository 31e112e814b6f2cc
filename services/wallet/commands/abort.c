/* wallet/commands/abort.c -- `abort`: stop a take-off.
 *
 * Somebody may walk up to the aircraft after this command. So only a final
 * receipt can make it say that the aircraft will not start.
 */
#include "wallet/steps.h"
#include "wallet/take_off.h"

static int run_command(struct wallet *wallet)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	bool may_start;

	wallet->wait = PERCH_FINAL;
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	struct exchange *step = step_begin(wallet);
	bool is_granted = exchange_abort(step, &id, &may_start);

	struct result *result = step_result(step);
	result->start = take_off_verdict(
		wallet, may_start, is_granted ? NULL : result->reason);
	return step_finish(step);
}

const struct command command_abort = {
	.name = "abort",
	.group = GROUP_FLY,
	.summary = "stop a take-off, before or after its clearance",
	.doc = "Stop a take-off: close its request, and withdraw its "
	       "clearance. The slot stays reserved. ID is the id of the "
	       "flight's take-off or landing. After a clearance, the aircraft "
	       "may still start until the port has measured it on its pad. The "
	       "last line of the output shows whether the aircraft may start "
	       "(with --json: may_start); the exit code shows only whether the "
	       "abort was granted. Repeat the command to check again. The "
	       "command always waits for a final block.",
	.words = "ID",
	.examples = "  perch-wallet abort 5f0c...",
	.granted = N_("aborted; the slot stays"),
	.run = run_command,
};
