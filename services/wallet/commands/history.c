/* wallet/commands/history.c -- `history`: print every state change of a
 * reservation, a wallet or a port, oldest first, or print a flight log.
 */
#include "wallet/request_status.h"

#include <stdio.h>

#include "monitor/flight_log.h"
#include "wallet/gaps.h"
#include "wallet/policy.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "list the changes at this port"},
	{"wallet", "KEY", "list the changes of this wallet (public key)"},
	{"csv", NULL, "print the flight log, as CSV (RFC 4180)"},
	{"aircraft", "SERIAL",
		"with --csv: list the flights of this aircraft, by all of its "
		"operators"},
	{"from", "DATE",
		"with --csv: the first day, like 2027-01-01, in the local time "
		"of each port"},
	{"to", "DATE", "with --csv: the last day"},
	{0},
};

static int print_transitions(
	struct wallet *wallet, struct history_reader history)
{
	const struct perch_transition *transition;
	struct perch_transition closure = {0};
	struct perch_reservation last = {0};
	int code;

	while ((transition = history_next(wallet, &history)) != NULL) {
		wallet_print_transition(wallet, transition);
		last = transition->reservation;
		if (perch_op_newest(transition->cause) == PERCH_OP_CLOSE_PAD)
			closure = *transition;
	}

	if (!history_is_answered(&history) &&
		wallet->call.error.kind == PERCH_INVALID)
		wallet_refuse_values(wallet, "--port");

	code = history_check(wallet, &history);
	if (code == EXIT_GRANTED && history.cursor.after == 0 &&
		history.reservation != NULL)
		return lookup_print_not_found(wallet, &history);
	if (code == EXIT_GRANTED && history.cursor.after == 0 && !wallet->json)
		puts(history.since == 1
				? wallet_localize(wallet,
					  "no reservation has changed yet")
				: wallet_localize(wallet,
					  "the evaluator has no record "
					  "of any change"));

	if (code == EXIT_GRANTED)
		gaps_warn(wallet, history.event.history->gaps,
			history.event.history->gaps_count);

	if (code == EXIT_GRANTED && history.reservation != NULL &&
		!wallet->json) {
		lookup_print_closure(wallet, &closure);
		request_status_print(wallet, &last);
	}
	return code;
}

static void read_days(const struct wallet *wallet,
	struct flight_log_reader *log, const char *from, const char *to)
{
	enum flight_log_fault fault = flight_log_set_days(log, from, to);

	if (fault == FLIGHT_LOG_NO_DAY)
		wallet_refuse(wallet, "--from --to",
			"the day of --to is before the day of --from; swap "
			"them");
	if (fault != FLIGHT_LOG_OK)
		wallet_refuse(wallet,
			fault == FLIGHT_LOG_BAD_FROM ? "--from" : "--to",
			"expected a date like 2027-01-31");
}

static int print_log(struct wallet *wallet, struct flight_log_reader *log)
{
	struct perch_event event;
	uint64_t request;

	do {
		int code = policy_await(wallet,
			flight_log_ask(log, wallet->client, &request), &request,
			&event);
		if (code != EXIT_GRANTED)
			return code;
	} while (flight_log_take(log, event.flight_log, NULL, stdout));

	if (fflush(stdout) != 0 || ferror(stdout))
		return wallet_print_error(wallet, EXIT_UNKNOWN, "io",
			wallet_localize(wallet, "the flight log could not be "
						"written completely; make room "
						"on the disk, and try again"));
	return gaps_check(wallet, event.flight_log->gaps,
		event.flight_log->gaps_count, log->days);
}

/* Return an option of the command line. A config file can have one of the same
 * name for another command. */
static const char *given(const struct wallet *wallet, const char *name)
{
	return options_was_given(&wallet->options, name)
		       ? wallet_text(wallet, name)
		       : NULL;
}

static int run_command(struct wallet *wallet)
{
	struct flight_log_reader log = {
		.aircraft = wallet_aircraft(wallet, given(wallet, "aircraft")),
		.port = wallet_text(wallet, "port"),
	};
	const char *from = given(wallet, "from"), *to = given(wallet, "to");
	bool is_log = options_flag(&wallet->options, "csv");
	bool has_id = wallet->options.arg_count == 1;
	struct perch_key key;
	struct perch_id id;

	if (has_id)
		id = wallet_id(wallet, wallet->options.args[0]);
	if (wallet_text(wallet, "wallet") != NULL) {
		key = wallet_key(wallet, "wallet");
		log.wallet = &key;
	}

	int subjects = has_id + (log.wallet != NULL) + (log.port != NULL) +
		       (log.aircraft != NULL);
	if (subjects > 1)
		wallet_refuse(wallet, "ID --port --wallet --aircraft",
			"give only one of these arguments");
	if (is_log && (has_id || wallet->json))
		wallet_refuse(wallet, has_id ? "ID --csv" : "--csv --json",
			"give only one of these two options");
	if (!is_log && (log.aircraft != NULL || from != NULL || to != NULL))
		wallet_refuse(wallet, "--aircraft --from --to",
			"these options filter the flight log; add --csv");
	read_days(wallet, &log, from, to);

	wallet_open(wallet,
		NEED_EVALUATOR | (subjects == 0 ? (unsigned)NEED_KEY : 0));
	wallet_await_evaluator(wallet);
	if (subjects == 0) {
		key = perch_self(wallet->client);
		log.wallet = &key;
	}

	return wallet_close(wallet,
		is_log ? print_log(wallet, &log)
		       : print_transitions(wallet,
				 (struct history_reader){has_id ? &id : NULL,
					 log.wallet, log.port}));
}

const struct command command_history = {
	.name = "history",
	.group = GROUP_ASK,
	.summary = "list the state changes of reservations, or a flight log",
	.doc = "List every state change of one reservation (ID), of a port, or "
	       "of a wallet's reservations, oldest first. By default, list the "
	       "changes of this wallet's reservations. With --csv, print the "
	       "flight log of an operator, a port or an aircraft instead: a "
	       "line for each reservation, with its planned and actual times "
	       "in the port's local time. `perch-wallet status TRANSACTION "
	       "--wallet SIGNER` verifies a line against the ledger. "
	       "`perch-wallet clearance RESERVATION --out FILE` saves a line's "
	       "clearance, and `perch-wallet verify FILE --at CLEARED` checks "
	       "the saved clearance offline. The exit code is 3 if the log may "
	       "be incomplete.",
	.words = "[ID]",
	.examples = "  perch-wallet history\n"
		    "  perch-wallet history --port haneda --json\n"
		    "  perch-wallet history --csv --aircraft JA001P \\\n"
		    "      --from 2027-01-01 --to 2027-03-31 >flights.csv",
	.settings = own,
	.run = run_command,
};
