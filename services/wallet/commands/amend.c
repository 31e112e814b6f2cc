/* wallet/commands/amend.c -- `amend`: move a reservation to another pad or
 * time.
 *
 * A setting that is not given keeps its old value. If the ledger refuses the
 * new slot, the reservation keeps the old one.
 */
#include "wallet/ledger/single.h"
#include "wallet/lookup.h"
#include "wallet/values.h"

#include <string.h>

static const struct setting own[] = {
	{"pad", "NAME", "new pad, at the same port (default: the same pad)"},
	{"from", "TIME",
		"new start: +20m or 2026-01-31T08:30:00Z (default: the same "
		"start)"},
	{"for", "DURATION", "new length, like 5m (default: the same length)"},
	SETTINGS_STOPS,
	SETTING_DRY_RUN,
	SETTINGS_PRICE,
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct perch_reservation old;
	int code;
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	int64_t start = wallet_start(wallet, "from");
	int64_t duration = wallet_duration(wallet, "for");
	const char *pad = wallet_text(wallet, "pad");

	if (pad == NULL && start < 0 && duration < 0 &&
		!options_flag(&wallet->options, "free-nights") &&
		!options_flag(&wallet->options, "carried-away"))
		wallet_refuse(wallet, "--from --for --pad",
			"nothing to change; give at least one of these "
			"options");
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	/* The signed change names the reservation's version, so that
	 * simultaneous changes cannot overwrite each other. */
	code = lookup_proved(wallet, &id, &old, PROVED_CURRENT);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	if (pad == NULL)
		pad = old.pad;
	if (start < 0)
		start = old.start;

	struct single single = {{wallet,
		{PLAN_AMEND, .selected = &(struct plan_selected){id},
			.selected_count = 1, .by_ms = start - old.start,
			.length_ms = duration < 0 ? 0 : duration},
		.limits = quotes_read(wallet)}};
	planning_read_stops(&single.planning);
	planning_read_name(wallet, single.planning.request.pads[0], "pad");

	struct perch_amend bare = {&id, old.version, pad, start,
		start + (duration < 0 ? old.end - old.start : duration)};
	perch_tx_start(&single.tx, PERCH_ALL);
	if (perch_tx_amend(&single.tx, &bare) != PERCH_OK)
		wallet_refuse_values(wallet, "--from --for");

	/* The planner would take a length of 0 for the present length. */
	single.version = old.version;
	if (duration != 0)
		code = single_change(&single);
	if (code == EXIT_GRANTED)
		single_send(&single);
	return single_finish(&single, code);
}

const struct command command_amend = {
	.name = "amend",
	.group = GROUP_RESERVE,
	.summary = "move a reservation to another time or pad",
	.doc = "Move a reservation to another time or pad, at the current "
	       "prices. With --for alone, the reservation keeps the prices at "
	       "which its pad was booked, and can be shortened even after it "
	       "has begun. A later end can raise the price at the alternate. "
	       "Time that you give up within the port's notice period is still "
	       "charged. The pad stays booked for the turnaround between two "
	       "legs, and if a landing moves to another pad, the next take-off "
	       "moves with it. If the ledger refuses the change, the "
	       "reservation stays as it was. ID is the id of the reservation.",
	.words = "ID",
	.examples = "  perch-wallet amend 5f0c... --from +20m",
	.settings = own,
	.granted = N_("amended"),
	.run = run_command,
};
