/* wallet/commands/go_around.c -- `go-around`: give an arrival that cannot land
 * now another slot.
 */
#include "wallet/quote.h"

#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: the alternate)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"from", "TIME",
		"start of the new window: +1m (default) or "
		"2026-01-31T08:30:00Z",
		"+1m"},
	{"for", "DURATION", "length of the new window, up to 15m (default: 5m)",
		"5m"},
	{"max-price", "AMOUNT",
		"pay at most this much extra for the go-around, with its "
		"currency: 500JPY (default: 0)"},
	{"max-hourly", "AMOUNT",
		"pay at most this per hour at a port that you have not booked "
		"(default: --max-price)"},
	{0},
};

/* The ledger would ignore such a window, and break off the landing all the
 * same. */
static void check_window(
	const struct wallet *wallet, int64_t start, int64_t end)
{
	if (end <= start || end - start > EMERGENCY_MS)
		wallet_refuse(wallet, "--for",
			"the window of a go-around lasts up to 15m; give a "
			"shorter one, longer than 0s");
	if (end > perch_now() + GO_AROUND_MS_MAX)
		wallet_refuse(wallet, "--from --for",
			"the window of a go-around must end within 30m from "
			"now; give an earlier --from or a shorter --for");
}

static int run_command(struct wallet *wallet)
{
	const char *port = wallet_text(wallet, "port");
	struct quotes quotes = quotes_read(wallet);
	struct perch_tx tx;
	uint64_t request;
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	int64_t start = wallet_time(wallet, "from");
	int64_t end = start + wallet_duration(wallet, "for");

	if (port != NULL)
		check_window(wallet, start, end);
	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_go_around(&tx, &(struct perch_go_around){
					    &id,
					    port,
					    wallet_text(wallet, "pad"),
					    start,
					    end,
				    }) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (port != NULL)
		quotes_sign_in_air(&quotes, &tx);
	struct result result = wallet_send(wallet, &tx, &request);

	if (result.exit_code == EXIT_GRANTED && result.tx_status != NULL &&
		result.tx_status->ops[0].state == PERCH_CONTINGENT)
		wallet->granted = wallet_localize(wallet,
			"contingent: do not land; when the port has given the "
			"aircraft a new window, request a clearance again");

	/* A go-around is never refused, so its receipt names no rule. */
	if (port != NULL && result.exit_code == EXIT_GRANTED &&
		result.tx_status != NULL &&
		(result.tx_status->ops[0].start != start ||
			strcmp(result.tx_status->ops[0].port, port) != 0))
		fprintf(stderr,
			wallet_localize(wallet,
				"The window that you named is not "
				"free, or a rule forbids it: see "
				"`perch-wallet rules %s`. Or the "
				"landing has already moved in the "
				"last 2 minutes.\n"),
			port);

	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_go_around = {
	.name = "go-around",
	.group = GROUP_FLY,
	.summary = "abort a landing, and get another slot",
	.doc = "Abort a landing. ID is the id of the landing. The aircraft "
	       "gets the slot that --port and --pad name, or else the "
	       "reservation's alternate. That slot lasts 15 minutes at most, "
	       "and ends within 30 minutes. If neither is free and permitted "
	       "by the port's rules, the aircraft keeps its old slot, and the "
	       "reservation becomes contingent, until the port's controller "
	       "gives it a new window. No rule "
	       "then refuses a slot at the same port that ends within 15 "
	       "minutes. In each case, the pad's order ends, and the aircraft "
	       "may land only after a new `request-clearance`. A go-around is "
	       "never refused for its price: it costs "
	       "at most what you have signed with the booking, or give as "
	       "--max-price. If that is less than the price, the ledger counts "
	       "an emergency.",
	.words = "ID",
	.examples = "  perch-wallet go-around 5f0c... --port haneda --pad B "
		    "--from +2m --for 5m \\\n"
		    "      --config alice.conf",
	.settings = own,
	.granted = N_("the aircraft has a slot to land in; request a clearance "
		      "again"),
	.run = run_command,
};
