/* wallet/commands/request_clearance.c -- `request-clearance`: request a
 * clearance to take off or land.
 *
 * The port's controller answers with a clearance, or not at all.
 *
 * A request names the movement, the place and the version that its sender has
 * seen. The command reads them once, at its start, and never repeats a refused
 * request: an abort or a diversion may have come in between. Only if it has
 * read no version of a landing, it takes the one in the refusal.
 */
#include "wallet/destination.h"
#include "wallet/lookup.h"
#include "wallet/request_status.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "contract/refusal.h"

enum { LOOKUP_MS = 3000 }; /* a silent evaluator delays a request so long */

#define UNSEEN UINT32_MAX /* a version that no reservation has */

static const struct setting own[] = {
	{"aircraft", "SERIAL",
		"serial number of the aircraft; needed if the reservation has "
		"none"},
	{"movement", "WORD",
		"departure or arrival; needed if the slot permits either"},
	{"seen-at", "PLACE",
		"PORT/PAD where you have seen the reservation; refuse if it is "
		"elsewhere (default: read it now)"},
	{"seen-version", "N",
		"the version that you have seen; refuse a take-off, or a "
		"landing "
		"after a go-around or a reported landing, if it has another "
		"(default: read it now)"},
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

/* ---- reading the place and the version ---- */

/* A value that is not known yet is PERCH_ANY, empty, or UNSEEN. */
struct sighting {
	struct perch_id id;
	unsigned movement, version;
	struct wallet_place place;
};

static struct sighting read_stated(const struct wallet *wallet)
{
	const char *movement = wallet_text(wallet, "movement");
	struct sighting seen = {wallet_id(wallet, wallet->options.args[0]),
		.version = UNSEEN, .place = wallet_place(wallet, "seen-at")};

	if (movement != NULL && strcmp(movement, "arrival") == 0)
		seen.movement = PERCH_ARRIVAL;
	else if (movement != NULL && strcmp(movement, "departure") != 0)
		wallet_refuse_value(wallet, "movement",
			N_("expected departure or arrival"));
	else if (movement != NULL || options_flag(&wallet->options, "now"))
		seen.movement = PERCH_DEPARTURE;

	if (wallet_text(wallet, "seen-version") != NULL)
		seen.version = (unsigned)options_number(
			&wallet->options, "seen-version", 0, UNSEEN - 2);
	return seen;
}

static bool has_place_and_version(const struct sighting *seen)
{
	return seen->place.port[0] != '\0' &&
	       (seen->version != UNSEEN || seen->movement == PERCH_ARRIVAL);
}

/* Fill in what the user has not stated. */
static void complete(struct sighting *seen, const char *port, const char *pad,
	unsigned version)
{
	if (seen->place.port[0] == '\0') {
		memcpy(seen->place.port, port, sizeof(seen->place.port));
		memcpy(seen->place.pad, pad, sizeof(seen->place.pad));
	}
	if (seen->version == UNSEEN)
		seen->version = version;
}

static bool ask_evaluator(struct wallet *wallet, struct sighting *seen)
{
	struct perch_reservation now;

	if (!lookup_quickly(wallet, &seen->id, &now, LOOKUP_MS))
		return false;

	/* A request fixes the movement, and the history has no entry for it. */
	if (seen->movement == PERCH_ANY && now.movement == PERCH_ANY) {
		perch_set_timeout(wallet->client, LOOKUP_MS);
		(void)request_status_refresh(wallet, &now);
		perch_set_timeout(wallet->client, wallet->timeout_ms);
	}

	complete(seen, now.port, now.pad, now.version);
	if (seen->movement == PERCH_ANY)
		seen->movement = now.movement;
	return true;
}

static void write_request(const struct wallet *wallet, struct perch_tx *tx,
	const struct sighting *seen)
{
	struct perch_request_clearance request = {&seen->id, seen->movement,
		seen->place.port, seen->place.pad, seen->version,
		wallet_aircraft(wallet, wallet_text(wallet, "aircraft"))};

	if (perch_tx_request_clearance(tx, &request) != PERCH_OK)
		wallet_refuse_values(wallet, "--seen-at");
}

/* Ask the ledger, with a transaction that it must refuse: its last request is
 * for a take-off without a version. With `tries_landing`, a request to land
 * comes first, and is rolled back. Return the refusal of the first request, or
 * NULL if there is no receipt. */
static const struct perch_outcome *probe(struct wallet *wallet,
	struct result *result, struct sighting seen, bool tries_landing)
{
	static struct perch_tx tx;
	enum perch_status wait = wallet->wait;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	seen.version = UNSEEN;
	seen.movement = PERCH_ARRIVAL;
	if (tries_landing)
		write_request(wallet, &tx, &seen);
	seen.movement = PERCH_DEPARTURE;
	write_request(wallet, &tx, &seen);

	wallet->wait = wait > PERCH_ORDERED ? wait : PERCH_ORDERED;
	*result = wallet_send(wallet, &tx, &request);
	wallet->wait = wait;
	return result->tx_status != NULL && result->tx_status->op_count > 0
		       ? result->tx_status->ops
		       : NULL;
}

/* Without an evaluator, learn the rest from refusals. False: `result` has
 * another refusal, or none. */
static bool ask_ledger(
	struct wallet *wallet, struct result *result, struct sighting *seen)
{
	struct sighting there = {seen->id, .place = {"-", "-"}};
	const struct perch_outcome *refusal =
		probe(wallet, result, there, false);

	if (refusal == NULL || refusal->port[0] == '\0')
		return false;
	there = (struct sighting){seen->id, .version = UNSEEN};
	complete(&there, refusal->port, refusal->pad, refusal->version);
	complete(seen, refusal->port, refusal->pad, refusal->version);
	if (seen->movement != PERCH_ANY)
		return true;

	/* The ledger refuses a movement that the slot forbids with `state`. */
	refusal = probe(wallet, result, there, false);
	if (refusal != NULL && refusal->code == REFUSAL_STATE) {
		seen->movement = PERCH_ARRIVAL;
		return true;
	}
	if (refusal == NULL || refusal->code != REFUSAL_VERSION)
		return false;

	refusal = probe(wallet, result, there, true);
	if (refusal != NULL && refusal->code == REFUSAL_STATE)
		seen->movement = PERCH_DEPARTURE;
	if (refusal != NULL && refusal->code == REFUSAL_VERSION)
		seen->movement = PERCH_ARRIVAL; /* after a go-around */
	return refusal != NULL && refusal->code != REFUSAL_MOVED;
}

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int read_unstated(struct wallet *wallet, struct sighting *seen)
{
	bool is_known =
		(seen->movement != PERCH_ANY && has_place_and_version(seen)) ||
		ask_evaluator(wallet, seen);
	struct result result;

	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return code;
	if (!is_known && !ask_ledger(wallet, &result, seen))
		return result.exit_code == EXIT_REFUSED
			       ? wallet_print_result(wallet, &result)
			       : wallet_print_error(wallet, EXIT_UNKNOWN,
					 result.reason,
					 wallet_localize(wallet,
						 "neither an evaluator nor the "
						 "ledger has shown the "
						 "reservation, so nothing was "
						 "requested; ask again"));

	if (seen->movement == PERCH_ANY)
		wallet_refuse(wallet, "--movement",
			"this slot permits a take-off or a landing; give "
			"--movement departure or --movement arrival");
	return EXIT_GRANTED;
}

/* ---- the request ---- */

/* Send the request. Most requests to land need no version, so they do not wait
 * for one. If this one does, its refusal is the command's first read. */
static struct result send_request(struct wallet *wallet, struct perch_tx *tx,
	struct sighting *seen, uint64_t *request)
{
	int64_t valid_until = tx->valid_until;

	/* Only a receipt shows the version. */
	if (seen->version == UNSEEN && wallet->wait < PERCH_ORDERED)
		wallet->wait = PERCH_ORDERED;

	struct result result = wallet_send(wallet, tx, request);
	const struct perch_tx_status *status = result.tx_status;
	if (seen->version != UNSEEN || status == NULL ||
		status->op_count == 0 || status->ops[0].code != REFUSAL_VERSION)
		return result;

	seen->version = status->ops[0].version;
	perch_tx_start(tx, PERCH_ALL);
	write_request(wallet, tx, seen);
	tx->valid_until = valid_until;
	return wallet_send(wallet, tx, request);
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
	struct sighting seen = read_stated(wallet);
	int64_t valid = read_validity(wallet);
	struct perch_tx tx;
	uint64_t request;

	/* This exits if the id is wrong, before a passphrase is asked for. */
	(void)wallet_aircraft(wallet, wallet_text(wallet, "aircraft"));
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	int code = read_unstated(wallet, &seen);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	perch_tx_start(&tx, PERCH_ALL);
	if (options_flag(&wallet->options, "now")) {
		CHECK(perch_tx_leave_early(&tx, &seen.id) == PERCH_OK);
		seen.version++;
	}
	write_request(wallet, &tx, &seen);

	bool is_take_off = seen.movement == PERCH_DEPARTURE;
	bool is_short = valid == 0 && is_take_off;
	if (is_short || valid != 0)
		tx.valid_until = perch_now() +
				 (is_short ? PERCH_REQUEST_VALID_MS : valid);
	struct result result = send_request(wallet, &tx, &seen, &request);

	if (is_take_off)
		wallet->granted = wallet_localize(wallet,
			"clearance requested; wait for the port's answer\n"
			"  A request to take off counts for 2 minutes, and "
			"only if the aircraft stands on the pad now.");
	if (is_short && result.exit_code == EXIT_REFUSED &&
		strcmp(result.reason, "expired") == 0)
		result.text = wallet_localize(wallet,
			"no block had the request within 10 s; check "
			"this machine's clock and ask again");
	if (result.exit_code == EXIT_UNKNOWN && !result.not_sent && is_take_off)
		result.start = (struct start_verdict){
			.text = wallet_localize(wallet,
				"The request may be open, so "
				"the aircraft may start: stay clear, "
				"or use `perch-wallet abort`."),
			.may_start = true};
	if (result.exit_code == EXIT_GRANTED && result.status == PERCH_FINAL)
		return finish_granted(wallet, &seen.id, &result);
	return wallet_finish(wallet, &tx, request, &result);
}

const struct command command_request_clearance = {
	.name = "request-clearance",
	.group = GROUP_FLY,
	.summary = "ask for a clearance to take off or land",
	.doc = "Ask the port's controller for a clearance to take off or land. "
	       "ID is the id of the reservation. The request names its pad and "
	       "version, which the command reads from the evaluator or the "
	       "ledger, so it is refused after a later abort or diversion. The "
	       "request stays open after "
	       "this command has ended, so the aircraft may start; "
	       "`perch-wallet abort ID` stops that. "
	       "A request to take off counts for 2 minutes, and only if the "
	       "aircraft stood on the pad when it was made. Otherwise ask "
	       "again, also after the staff have released the pad. "
	       "A request to land says that the aircraft is in the air: it "
	       "recalls a landing whose aircraft the port has not identified, "
	       "and begins a flight that has left without a clearance. "
	       "`perch-wallet status ID` shows the answer, or why there is "
	       "none.",
	.words = "ID",
	.examples =
		"  perch-wallet request-clearance 5f0c... --config alice.conf",
	.settings = own,
	.granted = N_("clearance requested; wait for the port's answer"),
	.run = run_command,
};
