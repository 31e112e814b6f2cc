/* wallet/commands/rebook.c -- `rebook`: book ended flights again. */
#include "wallet/ledger/selection.h"

static const struct setting own[] = {
	SETTINGS_SELECTION,
	{0},
};

static int run_command(struct wallet *wallet)
{
	return selection_run(wallet, (struct plan_request){PLAN_REBOOK});
}

const struct command command_rebook = {
	.name = "rebook",
	.group = GROUP_RESERVE,
	.summary = "book a cancelled or lost flight again",
	.doc = "Book the selected flights again after they were cancelled or "
	       "have lost their slots. Each flight gets its old times, or else "
	       "the first free times after them. ID is the id of a flight's "
	       "take-off or landing. The wallet first shows the cost and the "
	       "times.",
	.words = "ID",
	.examples = "  perch-wallet rebook 5f0c...",
	.settings = own,
	.run = run_command,
};
