/* wallet/commands/close_pad.c -- `close-pad`: close pads now, or plan a
 * closure.
 *
 * During a closure the ledger grants no new reservation and no clearance for
 * the pad.
 *
 * A closure without an end revokes all later days, so on a terminal the command
 * asks first. The question must not delay the closure: the pad is closed for an
 * hour before it. Without an answer, the command does as it was told.
 */
#include "service/process.h"
#include "base/check.h"
#include "wallet/closure.h"
#include "wallet/lookup.h"
#include "wallet/policy.h"
#include "wallet/restrictions.h"
#include "wallet/values.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

enum {
	FIRST_MS = 60 * 60000, /* length of the closure before the question */
	ANSWER_S = 30,
	/* A plan that begins sooner could miss its 10 minutes of notice. */
	ASKED_AHEAD_MS = 15 * 60000,
};

static const struct setting own[] = {
	SETTINGS_PADS,
	{"from", "TIME",
		"start of the closure: +1h or 2026-01-31T08:30:00Z, at least "
		"10m ahead (default: now, with --reason)"},
	{"until", "TIME",
		"end of the closure: +3h or 2026-01-31T10:30:00Z (default: "
		"until open-pad)"},
	{"reason", "TEXT",
		"reason for the closure, up to 64 bytes; required without "
		"--from"},
	{"number", "N",
		"create no new closure; move or end the reservations that "
		"still overlap the closure with this number"},
	{0},
};

static int64_t or_zero(int64_t time)
{
	return time < 0 ? 0 : time;
}

/* Return --from, or 0 for a closure that begins at once. */
static int64_t read_from(const struct wallet *wallet)
{
	return wallet_is_now(wallet, "from")
		       ? 0
		       : or_zero(wallet_time(wallet, "from"));
}

static void write_closure(
	struct wallet *wallet, struct perch_tx *tx, int64_t until)
{
	uint64_t number = 0;

	(void)restrictions_number(wallet, &number);
	struct perch_close_pad closure = {wallet_text(wallet, "port"),
		restrictions_pad(wallet), read_from(wallet), until,
		wallet_text(wallet, "reason"), (unsigned)number};

	perch_tx_start(tx, PERCH_ALL);
	if (perch_tx_close_pad(tx, &closure) != PERCH_OK)
		wallet_refuse_values(wallet, "--reason --from --until");
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	write_closure(wallet, tx, or_zero(wallet_time(wallet, "until")));
	if (restrictions_pad(wallet) == NULL)
		wallet->granted =
			wallet_localize(wallet, "all pads are closed");
	return EXIT_GRANTED;
}

/* ---- the question before a closure without an end ---- */

/* A process in the background would be stopped when it reads. */
static bool can_ask(const struct wallet *wallet)
{
	return !wallet->json && !wallet->is_dry_run && isatty(STDERR_FILENO) &&
	       tcgetpgrp(STDIN_FILENO) == getpgrp();
}

/* Print what the closure would revoke or move. False: nothing. */
static bool preview(struct wallet *wallet, const struct perch_tx *tx)
{
	static struct perch_tx tried;

	tried = *tx;
	struct result result = lookup_can_ask(wallet)
				       ? wallet_simulate_now(wallet, &tried)
				       : (struct result){0};
	if (!closure_is_granted(&result)) {
		fputs(wallet_localize(wallet,
			      "Without --until, the closure also revokes the "
			      "reservations of all later days. The wallet "
			      "could not count these reservations.\n"),
			stderr);
		return true;
	}

	CHECK(result.tx_status != NULL);
	unsigned ended = result.tx_status->ops[0].ended;
	unsigned moved = result.tx_status->ops[0].diverted;
	if (ended + moved == 0)
		return false;
	fprintf(stderr,
		wallet_localize(wallet,
			"Without --until, the closure also covers all "
			"later days. Reservations permanently revoked: "
			"at least %u. Moved: at least %u.\n"),
		ended, moved);
	return true;
}

enum user_answer { ANSWER_YES, ANSWER_NO, ANSWER_INTERRUPTED };

/* Any text but yes is a no. Silence, a lost terminal and SIGTERM count as yes,
 * because they must leave no pad to open by itself. */
static enum user_answer ask(struct wallet *wallet, const struct perch_tx *tx)
{
	struct pollfd inputs[] = {
		{STDIN_FILENO, POLLIN}, {wallet->signals, POLLIN}};
	char line[64] = "";

	if (preview(wallet, tx)) {
		tcflush(STDIN_FILENO, TCIFLUSH);
		fprintf(stderr,
			wallet_localize(wallet,
				"Close indefinitely? No answer within "
				"%d s means yes. [Y/n] "),
			ANSWER_S);
		poll(inputs, 2, ANSWER_S * 1000);
		if (inputs[0].revents == 0 ||
			read(STDIN_FILENO, line, sizeof(line) - 1) <= 0)
			fputc('\n', stderr);
	}

	bool is_interrupted = signals_take(wallet->signals) == SIGINT;
	if (line[0] != '\0' && strchr("yY\n", line[0]) == NULL)
		return ANSWER_NO;
	return is_interrupted ? ANSWER_INTERRUPTED : ANSWER_YES;
}

static void warn_of_end(const struct wallet *wallet)
{
	fputs(wallet_localize(wallet,
		      "warning: expect the closure to end by itself within an "
		      "hour; to extend it, repeat the command with --until\n"),
		stderr);
}

/* Send the closure without an end. It replaces the closure `first` of the first
 * hour, if that is not 0: so `open-pad` finds only one. */
static int close_for_good(
	struct wallet *wallet, struct perch_tx *tx, unsigned first)
{
	static struct perch_tx opening;
	struct result result = closure_send(wallet, tx);

	perch_tx_start(&opening, PERCH_ALL);
	if (first != 0 && closure_is_granted(&result) &&
		result.status == PERCH_FINAL &&
		perch_tx_open_pad(&opening, wallet_text(wallet, "port"),
			restrictions_pad(wallet), first) == PERCH_OK)
		(void)wallet_send(wallet, &opening); /* else it runs out */
	return wallet_finish(wallet, tx, &result);
}

static int close_and_ask(struct wallet *wallet, struct perch_tx *endless)
{
	static struct perch_tx first;

	write_closure(wallet, &first, perch_now() + FIRST_MS);
	struct result result = closure_send(wallet, &first);
	bool is_closed = closure_is_granted(&result);
	unsigned number =
		is_closed ? result.tx_status->ops[0].closure.number : 0;
	bool may_be_closed =
		result.exit_code != EXIT_REFUSED && !result.not_sent;

	if (is_closed) {
		const char *granted = wallet->granted;

		wallet->granted =
			wallet_localize(wallet, "closed for the next hour");
		wallet_print_result(wallet, &result);
		fflush(stdout);
		wallet->granted = granted;
	} else if (strcmp(result.reason, "approvals") == 0) {
		/* The other keys will sign the closure that was typed. */
		(void)proposal_withdraw(wallet, &first);
	}

	int code;
	bool is_endless = false;
	/* Only a no lets the pad open after the hour, and Ctrl-C is none. */
	if (is_closed && ask(wallet, endless) == ANSWER_NO) {
		code = wallet_close(wallet, EXIT_GRANTED);
	} else if (!is_closed &&
		   (result.not_sent ||
			   signals_take(wallet->signals) == SIGINT)) {
		code = wallet_finish(wallet, &first, &result);
	} else {
		code = close_for_good(wallet, endless, number);
		is_endless = code == EXIT_GRANTED;
	}

	if (may_be_closed && !is_endless)
		warn_of_end(wallet);
	return code;
}

static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t from = read_from(wallet);

	if (wallet_text(wallet, "until") != NULL ||
		options_was_given(&wallet->options, "number") ||
		!can_ask(wallet))
		return closure_submit(wallet, tx);

	signal(SIGHUP, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGTSTP, SIG_IGN);
	if (from == 0)
		return close_and_ask(wallet, tx);
	if (from < perch_now() + ASKED_AHEAD_MS ||
		ask(wallet, tx) == ANSWER_YES)
		return closure_submit(wallet, tx);

	int code = wallet_print_error(wallet, EXIT_REFUSED, "interrupted",
		wallet_localize(wallet, "interrupted; nothing was sent"));
	return wallet_close(wallet, code);
}

const struct command command_close_pad = {
	.name = "close-pad",
	.group = GROUP_CONTROL,
	.summary = "close a pad or a whole port, now or later",
	.doc = "Close a pad, at once or later. Reservations during the closure "
	       "move to their alternates, or end. The landing of an aircraft "
	       "in the air stays where it is, without a clearance: call its "
	       "pilot. Each closure has a number, and is independent of other "
	       "closures. The port or the authority must sign this. The port "
	       "and the authority can each have 4 closures of a pad, of which "
	       "3 may be planned. If you run the command on a terminal without "
	       "--until, it closes the pad for an hour at once, and then asks "
	       "whether to close it indefinitely, which revokes later "
	       "reservations. No answer within 30 s means yes.",
	.examples = "  perch-wallet close-pad --port haneda --pad A --reason "
		    "ice \\\n"
		    "      --config authority.conf\n"
		    "  perch-wallet close-pad --port haneda --pad A --from "
		    "+1h --until +3h \\\n"
		    "      --config authority.conf\n"
		    "  perch-wallet close-pad --port haneda --all-pads "
		    "--reason wind \\\n"
		    "      --until +3h --config haneda.conf",
	.settings = own,
	.granted = NC_("granted", "the pad is closed"),
	.write_tx = write_tx,
	.submit = submit,
};
