/* wallet/commands/emergency.c -- `emergency`: declare an emergency for a
 * reservation.
 */
#include "wallet/wallet.h"
#include "wallet/lookup.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "contract/cause.h"

enum { LOOKUP_MS = 2000 }; /* a silent evaluator delays a named pad so long */

static const struct setting own[] = {
	{"port", "NAME", "port to land at (default: as reserved)"},
	{"pad", "NAME", "pad to land on; needed with --port"},
	{"insist", NULL,
		"land on that pad even if it is closed; people may be on it"},
	{0},
};

/* The pilot can have seen the closures up to this time. 0: it is not read. */
static int64_t ledger_time;

static void write_as_seen(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *seen)
{
	int64_t known = ledger_time != 0 ? ledger_time : perch_now();
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	const struct perch_declare_emergency op = {&id,
		wallet_text(wallet, "port"), wallet_text(wallet, "pad"),
		options_flag(&wallet->options, "insist") ? known : 0,
		seen->version, seen->port, seen->pad, seen->start};

	if (perch_tx_declare_emergency(tx, &op) != PERCH_OK) {
		wallet_check_values(wallet);
		wallet_refuse(wallet, "--port --pad",
			"give both a port and a pad, or neither");
	}
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	write_as_seen(wallet, tx, &(struct perch_reservation){0});
	return EXIT_GRANTED;
}

/* A slow clock would insist on no recent closure, and a fast one on those that
 * begin while the emergency is on its way. */
static void read_time(struct wallet *wallet)
{
	struct perch_event event;
	uint64_t request;

	perch_set_timeout(wallet->client, LOOKUP_MS);
	if (perch_ask_head(wallet->client, false, &request) == PERCH_OK &&
		wallet_wait(wallet, request, &event) &&
		event.type == PERCH_EVENT_HEAD)
		ledger_time = event.head->time;
	perch_set_timeout(wallet->client, wallet->timeout_ms);
}

/* Write the emergency again with the present landing, so that it undoes no
 * later move if it is late. One that names no pad moves nothing. */
static void add_landing(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation seen;

	if (wallet_text(wallet, "port") == NULL)
		return;
	if (options_flag(&wallet->options, "insist"))
		read_time(wallet);
	if (!lookup_quickly(wallet, &id, &seen, LOOKUP_MS))
		seen = (struct perch_reservation){0};
	perch_tx_start(tx, PERCH_ALL);
	write_as_seen(wallet, tx, &seen);
}

/* Return a result that outlasts the next request. */
static struct result keep_result(const struct result *result)
{
	static struct perch_tx_status status;
	static char text[CAUSE_TEXT_SIZE];
	struct result kept = *result;

	status = *result->tx_status;
	kept.tx_status = &status;
	if (result->text != NULL && result->text != text) {
		snprintf(text, sizeof(text), "%s", result->text);
		kept.text = text;
	}
	return kept;
}

/* An emergency is granted even if it opens no pad. No receipt shows that.
 * Return true after a warning. */
static bool warn_of_new_closure(struct wallet *wallet, struct result *result)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation now;

	if (wallet_text(wallet, "port") == NULL ||
		!options_flag(&wallet->options, "insist") ||
		result->status != PERCH_FINAL)
		return false;

	*result = keep_result(result);
	if (!lookup_quickly(wallet, &id, &now, LOOKUP_MS) ||
		(now.flags & (PERCH_EMERGENCY | PERCH_INSISTS)) !=
			PERCH_EMERGENCY)
		return false;
	fputs(wallet_localize(wallet,
		      "The pad stays CLOSED, because a closure has just begun. "
		      "To land there all the same, repeat the command.\n"),
		stderr);
	return true;
}

/* An emergency is granted even if the aircraft gets another pad. Return true
 * after a warning. */
static bool warn_of_other_pad(
	const struct wallet *wallet, const struct perch_outcome *granted)
{
	const char *port = wallet_text(wallet, "port");
	const char *pad = wallet_text(wallet, "pad");

	if (port == NULL || (strcmp(granted->port, port) == 0 &&
				    strcmp(granted->pad, pad) == 0))
		return false;
	fprintf(stderr,
		wallet_localize(wallet,
			"The emergency is for %s/%s, NOT for %s/%s. The "
			"aircraft is on its pad, or the other pad is full, or "
			"the landing has just changed, or it has moved twice "
			"in 2 minutes: then it can move again within 2 "
			"minutes.\n"),
		granted->port, granted->pad, port, pad);
	return true;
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

/* ---- an aircraft that no port has reported ---- */

static const struct perch_outcome *first_outcome(const struct result *result)
{
	const struct perch_tx_status *status = result->tx_status;

	return status != NULL && status->op_count > 0 ? status->ops : NULL;
}

/* Send a request to land at the place that `seen` shows, and the emergency.
 * Neither counts without the other. */
static struct result send_with_request(struct wallet *wallet,
	struct perch_tx *tx, const struct perch_outcome *seen,
	uint64_t *request)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_request_clearance landing = {
		&id, PERCH_ARRIVAL, seen->port, seen->pad, seen->version};

	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_request_clearance(tx, &landing) == PERCH_OK);
	(void)write_tx(wallet, tx);
	return wallet_send(wallet, tx, request);
}

/* The ledger has this aircraft on the ground. It takes the pilot's word for a
 * flight that is due, but only after a request to land. That request names the
 * landing's pad, which a first refusal shows. Return `refused` again if the
 * ledger does not take that word either. */
static struct result declare_unreported(struct wallet *wallet,
	struct perch_tx *tx, const struct result *refused, uint64_t *request)
{
	static const struct perch_outcome nowhere = {.port = "-", .pad = "-"};
	static struct perch_tx both;
	struct result first = keep_result(refused);
	uint64_t second;

	struct result result =
		send_with_request(wallet, &both, &nowhere, &second);
	const struct perch_outcome *shown = first_outcome(&result);
	if (shown == NULL || shown->code != REFUSAL_MOVED)
		return first;

	result = send_with_request(wallet, &both, shown, &second);
	if (result.exit_code == EXIT_REFUSED)
		return first;
	*tx = both;
	*request = second;
	return result;
}

static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t request;

	add_landing(wallet, tx);
	int code = wallet_check_signal(wallet);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	struct result result = wallet_send(wallet, tx, &request);
	const struct perch_outcome *outcome = first_outcome(&result);

	if (outcome != NULL && outcome->code == REFUSAL_GROUNDED)
		result = declare_unreported(wallet, tx, &result, &request);

	bool differs = false;
	if (result.exit_code == EXIT_GRANTED && result.tx_status != NULL) {
		differs = warn_of_other_pad(wallet,
				  &result.tx_status->ops[tx->op_count - 1]) ||
			  warn_of_new_closure(wallet, &result);
		explain_closed_pad(wallet);
	}
	wallet->granted = wallet_localize(wallet,
		"the emergency is on the ledger; an aircraft in the air needs "
		"no request, but waits for the port's clearance");
	code = wallet_finish(wallet, tx, request, &result);
	return code == EXIT_GRANTED && differs ? EXIT_REFUSED : code;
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
	       "is taken. The emergency is a request to land that goes first: "
	       "the port clears it when the pad is free, and `status` shows "
	       "the clearance, or why there is none. If no port has reported "
	       "the take-off of a flight that is due, name its landing. A "
	       "closed pad opens only if --port and --pad name it "
	       "with --insist, and a pad "
	       "that its staff have stopped never does. The port never "
	       "moves the landing. If 15 "
	       "minutes are not enough, declare the emergency "
	       "again. An emergency also works for "
	       "about 3 hours after a wrong `end-flight`, and moves from a "
	       "usable pad at most twice in 2 minutes. If the aircraft gets "
	       "another pad than you name, or the pad stays closed in spite of "
	       "--insist, a warning says so, and the exit code is 1 although "
	       "the emergency stands. `places` lists "
	       "the pads nearby.",
	.words = "ID",
	.examples = "  perch-wallet emergency 5f0c... --port haneda --pad A "
		    "--config alice.conf",
	.settings = own,
	.write_tx = write_tx,
	.submit = submit,
};
