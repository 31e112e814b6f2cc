/* wallet/commands/reassign.c -- `reassign`: give flights to another aircraft.
 */
#include "clock/clock.h"
#include "wallet/ledger/selection.h"

static const struct setting own[] = {
	{"aircraft", "SERIAL", "serial number of the aircraft that takes over",
		NULL, true},
	{"swap", NULL,
		"exchange flights: also give the new aircraft's flights in the "
		"same period to the original aircraft"},
	{"stand-in", "SERIAL",
		"with --swap: a third, free aircraft that holds the flights "
		"during the swap, if a port requires a class or a mass; it "
		"does not fly"},
	SETTINGS_SELECTION,
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct plan_request request = {
		PLAN_REASSIGN, .swaps = options_flag(&wallet->options, "swap")};
	const char *stand_in = wallet_text(wallet, "stand-in");

	snprintf(request.aircraft, sizeof(request.aircraft), "%s",
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft")));
	if (stand_in != NULL)
		snprintf(request.stand_in, sizeof(request.stand_in), "%s",
			wallet_aircraft(wallet, stand_in));
	else /* a rival could register an id that it can foresee */
		snprintf(request.stand_in, sizeof(request.stand_in), "SWAP%08X",
			(unsigned)(clock_random() & UINT32_MAX));
	return selection_run(wallet, request);
}

const struct command command_reassign = {
	.name = "reassign",
	.group = GROUP_RESERVE,
	.summary = "give flights to another aircraft",
	.doc = "Give the selected flights to another aircraft, without losing "
	       "a slot. ID is the id of a flight's take-off or landing. With "
	       "--swap, two aircraft exchange their flights. The wallet first "
	       "shows how the cost of the turnarounds changes.",
	.words = "ID",
	.examples = "  perch-wallet reassign 5f0c... --aircraft JA02XY "
		    "--select day",
	.settings = own,
	.run = run_command,
};
