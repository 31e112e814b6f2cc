/* wallet/commands/emergency.c -- `emergency`: declare an emergency for a
 * reservation.
 */
#include "wallet/wallet.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: as reserved)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"insist", NULL,
		"land on that pad even if it is closed; people may be on it"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_declare_emergency(tx, &id, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"),
		    options_flag(&wallet->options, "insist")) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}
	return EXIT_GRANTED;
}

/* An emergency is granted even if the aircraft gets another pad. */
static void warn_of_other_pad(
	const struct wallet *wallet, const struct perch_outcome *granted)
{
	const char *port = wallet_text(wallet, "port");
	const char *pad = wallet_text(wallet, "pad");

	if (port == NULL || (strcmp(granted->port, port) == 0 &&
				    strcmp(granted->pad, pad) == 0))
		return;
	fprintf(stderr,
		wallet_localize(wallet,
			"The emergency is for %s/%s, NOT for %s/%s. The "
			"aircraft is on its pad, or the other pad is full, or "
			"the landing has moved twice in 2 minutes: then it can "
			"move again within 2 minutes.\n"),
		granted->port, granted->pad, port, pad);
}

/* The wallet may have no evaluator, so it does not query the pad's state. */
static void explain_closed_pad(const struct wallet *wallet)
{
	bool names_pad = wallet_text(wallet, "port") != NULL;

	if (names_pad != options_flag(&wallet->options, "insist"))
		fputs(wallet_localize(wallet,
			      "If this pad is closed, it stays closed: choose "
			      "another from `perch-wallet places`. To land "
			      "there "
			      "all the same, repeat with --port, --pad and "
			      "--insist.\n"),
			stderr);
}

static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t request;
	struct result result = wallet_send(wallet, tx, &request);

	if (result.exit_code == EXIT_GRANTED && result.tx_status != NULL) {
		warn_of_other_pad(wallet, &result.tx_status->ops[0]);
		explain_closed_pad(wallet);
	}
	return wallet_finish(wallet, tx, request, &result);
}

const struct command command_emergency = {
	.name = "emergency",
	.group = GROUP_FLY,
	.summary = "declare an emergency",
	.doc = "Declare an emergency for an aircraft that is in the air, "
	       "cleared, or on a pad. ID is its reservation. The emergency is "
	       "granted at once, without regard to quotas and other "
	       "reservations: for 15 minutes, the aircraft has its reserved "
	       "pad, or the one that --port and --pad name, even if that pad "
	       "is taken. The port orders the landing when the pad is free. A "
	       "closed pad opens only if --port and --pad name it "
	       "with --insist, and a pad "
	       "that its staff have stopped never does. The port never "
	       "moves the landing. If 15 "
	       "minutes are not enough, declare the emergency "
	       "again. An emergency also works for "
	       "about 3 hours after a wrong `end-flight`, and moves from a "
	       "usable pad at most twice in 2 minutes. If the aircraft gets "
	       "another pad than you name, a warning says so. `places` lists "
	       "the pads nearby.",
	.words = "ID",
	.examples = "  perch-wallet emergency 5f0c... --port haneda --pad A "
		    "--config alice.conf",
	.settings = own,
	.granted = N_("the emergency is on the ledger"),
	.write_tx = write_tx,
	.submit = submit,
};
