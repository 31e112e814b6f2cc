/* wallet/commands/reassign.c -- `reassign`: give flights to another aircraft.
 */
#include "wallet/ledger/selection.h"

static const struct setting own[] = {
	{"aircraft", "SERIAL", "serial number of the aircraft that takes over",
		NULL, true},
	SETTINGS_SELECTION,
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct plan_request request = {PLAN_REASSIGN};

	snprintf(request.aircraft, sizeof(request.aircraft), "%s",
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft")));
	return selection_run(wallet, request);
}

const struct command command_reassign = {
	.name = "reassign",
	.group = GROUP_RESERVE,
	.summary = "give flights to another aircraft",
	.doc = "Give the selected flights to another aircraft, without losing "
	       "a slot. ID is the id of a flight's take-off or landing. Before "
	       "protocol version 3, each flight is cancelled and booked again "
	       "in one transaction, so it gets new ids, and can cost a fee. "
	       "The wallet first shows how much more that costs.",
	.words = "ID",
	.examples = "  perch-wallet reassign 5f0c... --aircraft JA02XY "
		    "--select day \\\n"
		    "      --config alice.conf",
	.settings = own,
	.run = run_command,
};
