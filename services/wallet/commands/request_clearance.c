/* wallet/commands/request_clearance.c -- `request-clearance`: request a
 * clearance to take off or land.
 *
 * The port's controller answers with a clearance, or not at all.
 */
#include "base/check.h"
#include "wallet/destination.h"
#include "wallet/steps.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

static const struct setting own[] = {
	{"aircraft", "SERIAL",
		"serial number of the aircraft; needed if the reservation has "
		"none"},
	{"movement", "WORD",
		"departure or arrival; needed if the slot permits either"},
	{"seen-at", "PLACE",
		"PORT/PAD where you have seen the reservation; refuse if the "
		"reservation has moved (default: read its pad now)"},
	{"seen-version", "N",
		"the reservation's version that you have seen; if the current "
		"version differs, refuse a request to take off, or a request "
		"to land that follows a go-around or a reported landing "
		"(default: read the version now)"},
	{"now", NULL,
		"take off before the window: move the flight forward to now, "
		"if the aircraft has landed on this pad"},
	{"valid", "DURATION",
		"the request expires unless it is in a block within this time, "
		"up to 4m; raise it only for a landing (default: 10s for a "
		"take-off, 60s "
		"for a landing)"},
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

static enum perch_movement read_movement(const struct wallet *wallet)
{
	const char *movement = wallet_text(wallet, "movement");

	if (movement == NULL)
		return options_flag(&wallet->options, "now") ? PERCH_DEPARTURE
							     : PERCH_ANY;
	if (strcmp(movement, "arrival") == 0)
		return PERCH_ARRIVAL;
	if (strcmp(movement, "departure") != 0)
		wallet_refuse_value(wallet, "movement",
			N_("expected departure or arrival"));
	return PERCH_DEPARTURE;
}

static struct sighting read_stated(struct wallet *wallet)
{
	struct sighting seen = {
		.reservation.id = wallet_id(wallet, wallet->options.args[0])};
	struct wallet_place place = wallet_place(wallet, "seen-at");

	memcpy(seen.reservation.port, place.port, sizeof(place.port));
	memcpy(seen.reservation.pad, place.pad, sizeof(place.pad));
	step_read_version(wallet, &seen);
	return seen;
}

/* Exit if the step has failed for a wrong option. */
static void check_options(
	const struct wallet *wallet, const struct perch_error *error)
{
	if (error->kind != PERCH_INVALID)
		return;
	if (strcmp(error->code, "movement") == 0)
		wallet_refuse(wallet, "--movement",
			"this slot permits a take-off or a landing; give "
			"--movement departure or --movement arrival");
	wallet_refuse_values(wallet, "--seen-at");
}

/* `is_short`: the request had the default validity. */
static void explain_take_off(
	struct wallet *wallet, struct result *result, bool is_short)
{
	wallet->granted = wallet_localize(wallet,
		"clearance requested; wait for the port's answer\n"
		"  A request to take off is valid for 2 minutes, and only if "
		"the aircraft stands on the pad now.");
	if (is_short && result->exit_code == EXIT_REFUSED &&
		strcmp(result->reason, "expired") == 0)
		result->text = wallet_localize(wallet,
			"the request was not included in a block within 10 s; "
			"check this machine's clock, and repeat the command");
	if (result->exit_code == EXIT_UNKNOWN && !result->not_sent)
		result->start = (struct start_verdict){
			.text = wallet_localize(wallet,
				"The request may be open, so "
				"the aircraft may start: stay clear, "
				"or use `perch-wallet abort`."),
			.may_start = true};
}

/* The warning comes last, so that it does not delay the request. */
static int finish_granted(struct wallet *wallet, const struct perch_id *id,
	const struct result *result)
{
	CHECK(result != NULL);
	int code = wallet_print_result(wallet, result);

	fflush(stdout);
	destination_warn(wallet, id, result->tx_status->height);
	return wallet_close(wallet, code);
}

static int run_command(struct wallet *wallet)
{
	struct sighting seen = read_stated(wallet);
	struct perch_request request = {
		.movement = read_movement(wallet),
		.leaves_early = options_flag(&wallet->options, "now"),
		.aircraft = wallet_aircraft(
			wallet, wallet_text(wallet, "aircraft")),
		.valid_ms = read_validity(wallet),
	};

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	struct exchange *step = step_begin(wallet);
	bool is_prepared = exchange_prepare_request(step, &seen, &request);
	bool is_granted =
		is_prepared && exchange_request(step, &seen, &request);

	struct result *result = step_result(step);
	if (result == NULL)
		check_options(wallet, &step->call->error);
	else if (is_prepared && seen.reservation.movement == PERCH_DEPARTURE)
		explain_take_off(wallet, result, request.valid_ms == 0);
	return is_granted && step->is_final
		       ? finish_granted(wallet, &seen.reservation.id, result)
		       : step_finish(step);
}

const struct command command_request_clearance = {
	.name = "request-clearance",
	.group = GROUP_FLY,
	.summary = "ask for a clearance to take off or land",
	.doc = "Ask the port's controller for a clearance to take off or land. "
	       "ID is the id of the reservation. The request contains the "
	       "reservation's pad and version, which the command reads from "
	       "the evaluator or the ledger, so the request is refused after a "
	       "later abort or diversion. The request stays open after this "
	       "command has exited, so the aircraft may start; `perch-wallet "
	       "abort ID` prevents that. A request to take off is valid for 2 "
	       "minutes, and only if the aircraft stood on the pad when the "
	       "request was made. Otherwise, send a new request; do so also "
	       "after the port's staff have released the pad. A request to "
	       "land declares that the aircraft is in the air: it recalls a "
	       "landing that the port has reported without identifying the "
	       "aircraft, and begins a flight that has taken off without a "
	       "clearance. `perch-wallet status ID` shows the port's response, "
	       "or why there is none.",
	.words = "ID",
	.examples = "  perch-wallet request-clearance 5f0c...",
	.settings = own,
	.granted = N_("clearance requested; wait for the port's answer"),
	.run = run_command,
};
