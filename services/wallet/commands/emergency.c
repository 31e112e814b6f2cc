/* wallet/commands/emergency.c -- `emergency`: declare an emergency for a
 * reservation.
 */
#include "wallet/steps.h"

#include <stdio.h>
#include <string.h>

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: as reserved)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"insist", NULL,
		"land on the given pad even if it is closed; people may be on "
		"it"},
	{0},
};

static void warn_of_new_closure(const struct wallet *wallet)
{
	fputs(wallet_localize(wallet,
		      "The pad stays CLOSED, because a closure has just begun. "
		      "To land there anyway, repeat the command.\n"),
		stderr);
}

static void warn_of_other_pad(const struct wallet *wallet,
	const struct perch_reservation *landing, const struct perch_place *to)
{
	fprintf(stderr,
		wallet_localize(wallet,
			"The emergency is for %s/%s, NOT for %s/%s. Possible "
			"causes: the aircraft is already on its pad; the "
			"requested pad has reached its limit of reservations; "
			"the landing has just changed; or the landing has "
			"moved twice in 2 minutes, in which case it can move "
			"again within 2 minutes.\n"),
		landing->port, landing->pad, to->port, to->pad);
}

/* The wallet may have no evaluator, so it does not query the pad's state. */
static void explain_closed_pad(const struct wallet *wallet)
{
	bool names_pad = wallet_text(wallet, "port") != NULL;

	if (names_pad != options_flag(&wallet->options, "insist"))
		fputs(wallet_localize(wallet,
			      "If this pad is closed, it stays closed: choose "
			      "another from `perch-wallet places`. To land "
			      "there anyway, repeat the command with --port, "
			      "--pad and --insist.\n"),
			stderr);
}

static int run_command(struct wallet *wallet)
{
	struct perch_reservation landing = {
		wallet_id(wallet, wallet->options.args[0])};
	struct perch_place to = {
		wallet_text(wallet, "port"), wallet_text(wallet, "pad")};

	step_check_place(wallet, &to);
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	struct exchange *step = step_begin(wallet);
	bool is_as_declared =
		exchange_emergency(step, &landing, to.port != NULL ? &to : NULL,
			options_flag(&wallet->options, "insist"));

	const struct perch_error *error = &step->call->error;
	bool differs = !is_as_declared && error->kind == PERCH_NOT_AS_DECLARED;
	if (differs && strcmp(error->code, "other_pad") == 0)
		warn_of_other_pad(wallet, &landing, &to);
	else if (differs)
		warn_of_new_closure(wallet);
	if (is_as_declared || differs)
		explain_closed_pad(wallet);

	wallet->granted = wallet_localize(wallet,
		"the emergency is on the ledger; an aircraft in the "
		"air needs no separate request to land, but must wait "
		"for the port's clearance");
	int code = step_finish(step);
	return code == EXIT_GRANTED && differs ? EXIT_REFUSED : code;
}

const struct command command_emergency = {
	.name = "emergency",
	.group = GROUP_FLY,
	.summary = "declare an emergency",
	.doc = "Declare an emergency for an aircraft that is in the air, "
	       "cleared, or on a pad. ID is the id of its reservation. The "
	       "emergency is granted at once, regardless of quotas and other "
	       "reservations: for 15 minutes, the aircraft has its reserved "
	       "pad, or the pad given by --port and --pad, even if that pad is "
	       "taken. The emergency is a request to land that has priority: "
	       "the port clears the aircraft when the pad is free, and "
	       "`status` shows the clearance, or why there is none. If a "
	       "flight is due but no port has reported its take-off, give the "
	       "id of its landing. A closed pad opens only if you give it as "
	       "--port and --pad and add --insist. A pad that the port's staff "
	       "have stopped never opens. The port never moves the landing. If "
	       "15 minutes are not enough, declare the emergency again. You "
	       "can still declare an emergency up to about 3 hours after a "
	       "mistaken `end-flight`. An emergency can move the landing away "
	       "from a usable pad at most twice in 2 minutes. If the aircraft "
	       "gets a different pad from the one you requested, or the pad "
	       "stays closed in spite of --insist, the command prints a "
	       "warning and exits with 1, although the emergency is in force. "
	       "`places` lists the pads nearby.",
	.words = "ID",
	.examples = "  perch-wallet emergency 5f0c... --port haneda --pad A",
	.settings = own,
	.run = run_command,
};
