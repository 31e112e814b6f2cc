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
#include "wallet/company.h"
#include "wallet/lookup.h"
#include "wallet/policy.h"
#include "wallet/values.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

enum { AT_ONCE = 256 }; /* reservations that one operation can handle */

enum {
	FIRST_MS = 60 * 60000, /* length of the closure before the question */
	ANSWER_S = 30,
	/* A plan that begins sooner could miss its 10 minutes of notice. */
	ASKED_AHEAD_MS = 15 * 60000,
};

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad"},
	{"all-pads", NULL,
		"all pads of the port in one transaction, in place of --pad; "
		"needs an evaluator"},
	{"from", "TIME",
		"start of the closure: +1h or 2026-01-31T08:30:00Z, at least "
		"10m ahead (default: now, with --reason)"},
	{"until", "TIME",
		"end of the closure: +3h or 2026-01-31T10:30:00Z (default: "
		"until open-pad)"},
	{"reason", "TEXT",
		"reason for the closure, up to 64 bytes; needed without "
		"--from"},
	{0},
};

static int64_t or_zero(int64_t time)
{
	return time < 0 ? 0 : time;
}

int closure_read_pads(struct wallet *wallet, struct closure_pads *out)
{
	static struct perch_port port;
	const char *pad = wallet_text(wallet, "pad");
	struct perch_event event;
	uint64_t request;

	if ((pad != NULL) == options_flag(&wallet->options, "all-pads"))
		wallet_refuse(
			wallet, "--pad --all-pads", "give one of the two");
	*out = (struct closure_pads){1, {pad}};
	if (pad != NULL)
		return EXIT_GRANTED;

	wallet_check_values(wallet);
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	int code = policy_await(wallet,
		perch_timetable(wallet->client, wallet_text(wallet, "port"),
			perch_now(), &request),
		&request, &event);
	if (code != EXIT_GRANTED)
		return code;

	port = event.timetable->port;
	bool by_authority = company_ask(wallet) &&
			    !company_has_key(wallet, &port.controller);
	closure_list_pads(out, &port, by_authority, perch_now());
	return EXIT_GRANTED;
}

static void write_closure(struct wallet *wallet, struct perch_tx *tx,
	const struct closure_pads *pads, int64_t from, int64_t until)
{
	bool is_whole = from == 0 && options_flag(&wallet->options, "all-pads");

	perch_tx_start(tx, PERCH_ALL);
	for (size_t i = 0; i < pads->count; i++) {
		int64_t end = is_whole ? closure_end_of(pads, i, until) : until;

		if (perch_tx_close_pad(tx, wallet_text(wallet, "port"),
			    pads->names[i], from, end,
			    wallet_text(wallet, "reason")) != PERCH_OK)
			wallet_refuse_values(wallet, "--reason --from --until");
	}
}

static struct closure_pads chosen; /* by write_tx, for submit */

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	int code = closure_read_pads(wallet, &chosen);
	if (code != EXIT_GRANTED)
		return code;

	write_closure(wallet, tx, &chosen, or_zero(wallet_time(wallet, "from")),
		or_zero(wallet_time(wallet, "until")));
	if (chosen.count > 1)
		wallet->granted =
			wallet_localize(wallet, "all pads are closed");
	return EXIT_GRANTED;
}

/* ---- sending ---- */

/* Explain a repetition that has failed. Protocol version 1 needs the approvals
 * again for each. */
static void explain_rest(const struct wallet *wallet, struct result *result,
	const struct perch_tx_status *whole)
{
	static char text[600];

	if (whole->op_count > 1) {
		result->text = wallet_localize(wallet,
			"the pads are closed, but reservations may be left on "
			"them; repeat the command for each pad, with --pad");
	} else if (strcmp(result->reason, "approvals") == 0) {
		snprintf(text, sizeof(text),
			wallet_localize(wallet,
				"the pad is closed, but %u reservations are "
				"left on "
				"it. Protocol version 1 handles 256 for each "
				"agreement: let the other keys repeat the "
				"command"),
			whole->ops[0].left);
		result->text = text;
	}
}

static bool has_closed(const struct result *result)
{
	return result->exit_code == EXIT_GRANTED && result->tx_status != NULL &&
	       result->tx_status->op_count > 0 &&
	       result->tx_status->ops[0].has_closed;
}

/* Only a transaction's first operation is sure to handle AT_ONCE reservations.
 * The others share a limit with the whole block. */
static bool needs_repeat(const struct perch_outcome *outcome, size_t index)
{
	size_t handled = (size_t)outcome->ended + outcome->diverted;

	return outcome->has_closed && outcome->left > 0 &&
	       (index > 0 ||
		       (handled > 0 && handled + outcome->left > AT_ONCE));
}

/* Give the pads one start again after their rounds, so that they open together.
 * If that fails, they must be opened one by one. */
static void rejoin(struct wallet *wallet, const struct perch_tx *first)
{
	static struct perch_tx tx;
	uint64_t request;

	if (chosen.count < 2 || chosen.by_authority ||
		wallet_time(wallet, "from") > 0)
		return;
	perch_tx_start(&tx, first->mode);
	for (size_t i = 0; i < first->op_count; i++)
		tx.ops[tx.op_count++] = first->ops[i];
	(void)wallet_send(wallet, &tx, &request);
}

/* One transaction handles only some reservations of busy pads. So each closure
 * is sent again for as long as that helps: alone, which needs no new approvals.
 * The result has the sums. */
static struct result send_closure(
	struct wallet *wallet, struct perch_tx *tx, uint64_t *request)
{
	static struct perch_tx_status whole, shown;
	static struct perch_tx first;

	struct result result = proposal_send(wallet, tx, request);
	if (!has_closed(&result) || wallet->is_dry_run)
		return result;
	whole = *result.tx_status;
	first = *tx;

	for (size_t i = 0; i < whole.op_count; i++) {
		struct perch_outcome *sum = &whole.ops[i];

		for (bool repeats = needs_repeat(sum, i); repeats;) {
			perch_tx_start(tx, first.mode);
			tx->ops[tx->op_count++] = first.ops[i];
			result = proposal_send(wallet, tx, request);
			if (!has_closed(&result)) {
				explain_rest(wallet, &result, &whole);
				return result;
			}

			const struct perch_outcome *last =
				result.tx_status->ops;
			sum->ended += last->ended;
			sum->diverted += last->diverted;
			sum->left = last->left;
			repeats = needs_repeat(last, 0);
		}
	}

	shown = *result.tx_status;
	shown.op_count = whole.op_count;
	memcpy(shown.ops, whole.ops, sizeof(shown.ops));
	result.tx_status = &shown;
	if (tx->op_count < first.op_count)
		rejoin(wallet, &first);
	return result;
}

int closure_submit(struct wallet *wallet, struct perch_tx *tx)
{
	uint64_t request;
	struct result result = send_closure(wallet, tx, &request);

	return wallet_finish(wallet, tx, request, &result);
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
	unsigned ended = 0, moved = 0;

	tried = *tx;
	struct result result = lookup_can_ask(wallet)
				       ? wallet_simulate_now(wallet, &tried)
				       : (struct result){0};
	if (!has_closed(&result)) {
		fputs(wallet_localize(wallet,
			      "Without --until, the closure also "
			      "revokes the reservations of all later "
			      "days. They could not be counted.\n"),
			stderr);
		return true;
	}

	for (size_t i = 0; i < result.tx_status->op_count; i++) {
		ended += result.tx_status->ops[i].ended;
		moved += result.tx_status->ops[i].diverted;
	}
	if (ended + moved == 0)
		return false;
	fprintf(stderr,
		wallet_localize(wallet,
			"Without --until, the closure also hits all "
			"later days. Reservations revoked for good: at "
			"least %u. Moved: at least %u.\n"),
		ended, moved);
	return true;
}

/* True if the user answers anything but yes, or presses Ctrl-C. Silence, a lost
 * terminal and SIGTERM are no answers, and must leave no pad to open by itself.
 */
static bool is_declined(struct wallet *wallet, const struct perch_tx *tx)
{
	struct pollfd inputs[] = {
		{STDIN_FILENO, POLLIN}, {wallet->signals, POLLIN}};
	char line[64] = "";

	if (preview(wallet, tx)) {
		tcflush(STDIN_FILENO, TCIFLUSH);
		fprintf(stderr,
			wallet_localize(wallet,
				"Close without an end? No answer "
				"within %d s means yes. [Y/n] "),
			ANSWER_S);
		poll(inputs, 2, ANSWER_S * 1000);
		if (inputs[0].revents == 0 ||
			read(STDIN_FILENO, line, sizeof(line) - 1) <= 0)
			fputc('\n', stderr);
	}
	return signals_take(wallet->signals) == SIGINT ||
	       (line[0] != '\0' && strchr("yY\n", line[0]) == NULL);
}

static void warn_of_end(const struct wallet *wallet)
{
	fputs(wallet_localize(wallet,
		      "warning: expect the closure to end by itself within an "
		      "hour; to extend it, repeat the command with --until\n"),
		stderr);
}

static int close_and_ask(struct wallet *wallet, struct perch_tx *endless)
{
	static struct perch_tx first;
	uint64_t request;

	write_closure(wallet, &first, &chosen, 0, perch_now() + FIRST_MS);
	struct result result = send_closure(wallet, &first, &request);
	bool is_closed = has_closed(&result);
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
	if (is_closed && is_declined(wallet, endless)) {
		code = wallet_close(wallet, EXIT_GRANTED);
	} else if (!is_closed &&
		   (result.not_sent ||
			   signals_take(wallet->signals) == SIGINT)) {
		code = wallet_finish(wallet, &first, request, &result);
	} else {
		code = closure_submit(wallet, endless);
		is_endless = code == EXIT_GRANTED;
	}

	if (may_be_closed && !is_endless)
		warn_of_end(wallet);
	return code;
}

static int submit(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t from = or_zero(wallet_time(wallet, "from"));

	if (wallet_text(wallet, "until") != NULL || !can_ask(wallet))
		return closure_submit(wallet, tx);

	signal(SIGHUP, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGTSTP, SIG_IGN);
	if (from == 0)
		return close_and_ask(wallet, tx);
	if (from < perch_now() + ASKED_AHEAD_MS || !is_declined(wallet, tx))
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
	       "in the air never ends: without a free alternate, it becomes "
	       "contingent, and people must decide. The port's controller or "
	       "the authority must sign this. Each of them can have one "
	       "immediate and one planned closure of a pad. These closures are "
	       "independent. To change a planned closure, use open-pad "
	       "--planned first. Without --until, on a terminal, the pad is "
	       "closed for an hour at once, and the command asks before it "
	       "revokes later reservations. No answer within 30 s means yes.",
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
