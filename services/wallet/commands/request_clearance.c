/* wallet/commands/request_clearance.c -- `request-clearance`: request a
 * clearance to take off or land.
 *
 * The port's controller answers with a clearance, or not at all.
 */
#include "wallet/destination.h"
#include "wallet/lookup.h"
#include "pilot/nonce.h"
#include "wallet/request_status.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LOOKUP_MS = 3000 }; /* a silent evaluator delays a request so long */

static const struct setting own[] = {
	{"aircraft", "SERIAL",
		"serial number of the aircraft; needed if the reservation has "
		"none, or was reassigned"},
	{"now", NULL,
		"take off before the window: move the flight forward to now, "
		"if the aircraft has landed on this pad"},
	{"valid", "DURATION",
		"the request expires unless it is in a block within this time, "
		"up to 4m; raise it only for a landing (default: 10s, or 60s "
		"if the evaluator shows a landing)"},
	{0},
};

/* Only the command line counts: a config file would apply to each take-off.
 * Return 0 without --valid. */
static int64_t read_validity(const struct wallet *wallet)
{
	if (!options_was_given(&wallet->options, "valid"))
		return 0;

	int64_t valid = wallet_duration(wallet, "valid");
	if (valid <= 0 || valid > WALLET_VALID_MS_MAX)
		wallet_refuse(wallet, "--valid",
			"the duration must be longer than 0s, and up to 4m");
	return valid;
}

/* True if the evaluator shows in time that this reservation is a landing. */
static bool is_landing(struct wallet *wallet, const struct perch_id *id)
{
	struct history_reader history = {.reservation = id};
	const struct perch_transition *change;
	struct perch_reservation last = {0};

	int64_t until = perch_now() + LOOKUP_MS;
	perch_set_timeout(wallet->client, LOOKUP_MS);
	bool has_evaluator = wallet_has_evaluator(wallet);
	while (has_evaluator &&
		(change = history_next(wallet, &history)) != NULL)
		last = change->reservation;

	/* The history has no entry when the flag airborne is set or removed. */
	int64_t left = until - perch_now();
	bool is_airborne = false;
	if (history.event.type == PERCH_EVENT_HISTORY &&
		last.movement == PERCH_ANY && left > 0) {
		perch_set_timeout(wallet->client, left);
		is_airborne = request_status_refresh(wallet, &last) &&
			      (last.flags & PERCH_AIRBORNE) != 0;
	}
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	/* After Ctrl-C, no request may be sent. */
	if (history.event.type == PERCH_EVENT_WAKE ||
		wallet_check_signal(wallet) != EXIT_GRANTED)
		exit(wallet_close(wallet, EXIT_UNKNOWN));
	return last.movement == PERCH_ARRIVAL || is_airborne;
}

/* The warning comes last, so that it does not delay the request. */
static int finish_granted(struct wallet *wallet, const struct perch_id *id,
	const struct result *result)
{
	int code = wallet_print_result(wallet, result);

	fflush(stdout);
	destination_warn(wallet, id, result->tx_status->height);
	return wallet_close(wallet, code);
}

static int run_command(struct wallet *wallet)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	const char *aircraft =
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	int64_t valid = read_validity(wallet);
	struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	if ((options_flag(&wallet->options, "now") &&
		    perch_tx_leave_early(&tx, &id) != PERCH_OK) ||
		perch_tx_request_clearance(
			&tx, &id, (uint64_t)perch_now(), aircraft) != PERCH_OK)
		return EXIT_USAGE;

	wallet_open(
		wallet, NEED_NODES | NEED_KEY); /* may ask for a passphrase */
	int64_t began = perch_now();
	bool is_short = valid == 0 && !is_landing(wallet, &id);
	if (is_short || valid != 0)
		tx.valid_until =
			began + (is_short ? PERCH_REQUEST_VALID_MS : valid);
	struct result result = wallet_send(wallet, &tx, &request);

	uint64_t nonce;
	struct perch_tx again;
	perch_tx_start(&again, PERCH_ALL);
	if (nonce_learn(result.tx_status, &nonce) &&
		perch_tx_request_clearance(&again, &id, nonce + 1, aircraft) ==
			PERCH_OK) {
		tx = again;
		tx.valid_until = valid != 0 ? began + valid : 0;
		is_short = false;
		result = wallet_send(wallet, &tx, &request);
	}
	if (is_short)
		wallet->granted = wallet_localize(wallet,
			"clearance requested; wait for the port's answer\n"
			"  A request to take off counts for 2 minutes, and "
			"only if the aircraft stands on the pad now.");
	if (is_short && result.exit_code == EXIT_REFUSED &&
		strcmp(result.reason, "expired") == 0)
		result.text = wallet_localize(wallet,
			"no block had the request within 10 s; check "
			"this machine's clock and ask again, for a "
			"landing with --valid 1m");
	if (result.exit_code == EXIT_UNKNOWN && !result.not_sent)
		result.start = (struct start_verdict){
			.text = wallet_localize(wallet,
				"The request may be open. If it is for a "
				"take-off, the aircraft may start: stay clear, "
				"or use `perch-wallet abort`."),
			.may_start = true};
	if (result.exit_code == EXIT_GRANTED && result.status == PERCH_FINAL)
		return finish_granted(wallet, &id, &result);
	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_request_clearance = {
	.name = "request-clearance",
	.group = GROUP_FLY,
	.summary = "ask for a clearance to take off or land",
	.doc = "Ask the port's controller for a clearance to take off or land. "
	       "ID is the id of the reservation. The request stays open after "
	       "this command has ended, so the aircraft may start; "
	       "`perch-wallet abort ID` stops that. "
	       "A request to take off counts for 2 minutes, and only if the "
	       "aircraft stood on the pad when it was made. Otherwise ask "
	       "again, also after the staff have released the pad. "
	       "`perch-wallet status ID` shows the answer, or why there is "
	       "none.",
	.words = "ID",
	.examples =
		"  perch-wallet request-clearance 5f0c... --config alice.conf",
	.settings = own,
	.granted = N_("clearance requested; wait for the port's answer"),
	.run = run_command,
};
