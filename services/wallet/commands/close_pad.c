/* wallet/commands/close_pad.c -- `close-pad`: close pads now, or plan a
 * closure.
 *
 * During a closure the ledger grants no new reservation and no clearance for
 * the pad.
 */
#include "wallet/company.h"
#include "wallet/policy.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

enum { AT_ONCE = 256 }; /* reservations that one operation can handle */

/* The ledger merges a pad's immediate closures. So a pad that is closed already
 * gets a later end than the others, and does not open together with them. */
enum { APART_MS = 60000 };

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

/* Return the end of one side's immediate closure of a pad, or 0. */
static int64_t closed_until(const struct perch_pad *pad, bool by_authority)
{
	for (size_t i = 0; i < pad->closures_count; i++) {
		const struct perch_closure *one = &pad->closures[i];

		if (!one->planned && one->by_authority == by_authority &&
			one->until > perch_now())
			return one->until;
	}
	return 0;
}

static void list_pads(struct closure_pads *out, const struct perch_port *port,
	bool by_authority)
{
	int64_t earliest = INT64_MAX;

	for (size_t i = 0; i < port->pads_count; i++)
		earliest = earlier_of(
			earliest, closed_until(&port->pads[i], by_authority));

	out->count = port->pads_count;
	for (size_t i = 0; i < port->pads_count; i++) {
		out->names[i] = port->pads[i].name;
		out->is_apart[i] =
			closed_until(&port->pads[i], by_authority) > earliest;
	}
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
	list_pads(out, &port, by_authority);
	return EXIT_GRANTED;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct closure_pads pads;
	int code = closure_read_pads(wallet, &pads);
	if (code != EXIT_GRANTED)
		return code;

	int64_t from = or_zero(wallet_time(wallet, "from"));
	int64_t until = or_zero(wallet_time(wallet, "until"));
	for (size_t i = 0; i < pads.count; i++) {
		bool ends_later = pads.is_apart[i] && from == 0 && until != 0;

		if (perch_tx_close_pad(tx, wallet_text(wallet, "port"),
			    pads.names[i], from,
			    ends_later ? until + APART_MS : until,
			    wallet_text(wallet, "reason")) != PERCH_OK)
			wallet_refuse_values(wallet, "--reason --from --until");
	}

	if (pads.count > 1)
		wallet->granted =
			wallet_localize(wallet, "all pads are closed");
	return EXIT_GRANTED;
}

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

/* One transaction handles only some reservations of busy pads. So each closure
 * is sent again for as long as that helps: alone, which needs no new approvals.
 * The result has the sums. */
int closure_submit(struct wallet *wallet, struct perch_tx *tx)
{
	static struct perch_tx_status whole, shown;
	static struct perch_tx first;
	uint64_t request;

	struct result result = proposal_send(wallet, tx, &request);
	if (!has_closed(&result) || wallet->is_dry_run)
		return wallet_finish(wallet, tx, request, &result);
	whole = *result.tx_status;
	first = *tx;

	for (size_t i = 0; i < whole.op_count; i++) {
		struct perch_outcome *sum = &whole.ops[i];

		for (bool repeats = needs_repeat(sum, i); repeats;) {
			perch_tx_start(tx, first.mode);
			tx->ops[tx->op_count++] = first.ops[i];
			result = proposal_send(wallet, tx, &request);
			if (!has_closed(&result)) {
				explain_rest(wallet, &result, &whole);
				return wallet_finish(
					wallet, tx, request, &result);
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
	return wallet_finish(wallet, tx, request, &result);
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
	       "--planned first.",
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
	.submit = closure_submit,
};
