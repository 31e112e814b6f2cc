/* wallet/commands/delay.c -- `delay`: move flights with their turnarounds. */
#include "wallet/ledger/selection.h"

#include "config/duration.h"

static const struct setting own[] = {
	{"by", "DURATION",
		"the delay, like 30m; -10m moves the flights earlier", NULL,
		true},
	{"pad", "NAME", "new pad of a single flight's take-off"},
	{"to-pad", "NAME", "new pad of a single flight's landing"},
	SETTINGS_SELECTION,
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct plan_request request = {PLAN_DELAY};
	const char *by = wallet_text(wallet, "by");
	bool has_sign = by[0] == '-' || by[0] == '+';

	if (duration_parse(by + has_sign, &request.by_ms) != ERR_OK)
		wallet_refuse_value(wallet, "by",
			N_("expected a duration with its unit, like 90s, 5m or "
			   "2h"));
	if (by[0] == '-')
		request.by_ms = -request.by_ms;

	planning_read_name(wallet, request.pads[0], "pad");
	planning_read_name(wallet, request.pads[1], "to-pad");
	return selection_run(wallet, request);
}

const struct command command_delay = {
	.name = "delay",
	.group = GROUP_RESERVE,
	.summary = "delay a flight, an aircraft's day or the whole fleet",
	.doc = "Move the selected flights and their turnarounds by the same "
	       "amount of time. ID is the id of a flight's take-off or "
	       "landing. The wallet first shows the additional cost. If the "
	       "command is interrupted, run it again: it then moves only the "
	       "remaining flights.",
	.words = "ID",
	.examples = "  perch-wallet delay 5f0c... --by 30m --select day",
	.settings = own,
	.run = run_command,
};
