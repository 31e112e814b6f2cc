/* wallet/commands/close_pad.c -- `close-pad`: close a pad now, or plan a
 * closure.
 *
 * During a closure the ledger grants no new reservation and no clearance for
 * the pad.
 */
#include "wallet/policy.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

enum { AT_ONCE = 256 }; /* reservations that one operation can handle */

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"pad", "NAME", "name of the pad", NULL, true},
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

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	if (perch_tx_close_pad(tx, wallet_text(wallet, "port"),
		    wallet_text(wallet, "pad"),
		    or_zero(wallet_time(wallet, "from")),
		    or_zero(wallet_time(wallet, "until")),
		    wallet_text(wallet, "reason")) != PERCH_OK)
		wallet_refuse_values(wallet, "--reason --from --until");
	return EXIT_GRANTED;
}

/* Protocol version 1 needs the approvals again for each repetition. */
static void explain_rest(
	const struct wallet *wallet, struct result *result, unsigned left)
{
	static char text[600];

	if (left == 0 || strcmp(result->reason, "approvals") != 0)
		return;
	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"the pad is closed, but %u reservations are left on "
			"it. Protocol version 1 handles 256 for each "
			"agreement: let the other keys repeat the command"),
		left);
	result->text = text;
}

/* One transaction handles only some reservations of a busy pad. So the same
 * closure is sent again for as long as that helps. The result has the sums. */
int closure_submit(struct wallet *wallet, struct perch_tx *tx)
{
	static struct perch_tx_status whole;
	struct perch_outcome *sum = &whole.ops[0];
	uint64_t request;

	for (;;) {
		struct result result = proposal_send(wallet, tx, &request);
		const struct perch_outcome before = *sum;

		explain_rest(wallet, &result, before.left);
		if (result.tx_status == NULL ||
			result.tx_status->op_count != 1 ||
			!result.tx_status->ops[0].has_closed)
			return wallet_finish(wallet, tx, request, &result);

		whole = *result.tx_status;
		size_t handled = (size_t)sum->ended + sum->diverted;
		sum->ended += before.ended;
		sum->diverted += before.diverted;
		result.tx_status = &whole;
		if (wallet->is_dry_run || handled == 0 || sum->left == 0 ||
			handled + sum->left <= AT_ONCE)
			return wallet_finish(wallet, tx, request, &result);

		tx->id = perch_id_random();
		tx->valid_until = 0;
	}
}

const struct command command_close_pad = {
	.name = "close-pad",
	.group = GROUP_CONTROL,
	.summary = "close a pad, now or later",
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
		    "      --config authority.conf",
	.settings = own,
	.granted = NC_("granted", "the pad is closed"),
	.write_tx = write_tx,
	.submit = closure_submit,
};
