/* wallet/commands/revoke.c -- `revoke`: withdraw a clearance, or end an overdue
 * landing.
 */
#include "wallet/lookup.h"
#include "wallet/staff.h"

#include <stdio.h>

#include "base/check.h"
#include "contract/contract.h"

/* True if an aircraft may still move with this reservation. */
static bool needs_stop(const struct perch_reservation *r)
{
	return r->state == PERCH_CLEARED ||
	       ((r->state == PERCH_CONFIRMED || r->state == PERCH_CONTINGENT) &&
		       perch_now() < r->end + OVERDUE_MS);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation seen;

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	bool is_seen = lookup_quickly(wallet, &id, &seen, STAFF_LOOKUP_MS);
	bool stops = is_seen && needs_stop(&seen) && staff_has_key(wallet);
	if (stops)
		staff_write_stop(wallet, tx, &seen, "clearance revoked");

	/* A person who sees a danger must not take an emergency's priority
	 * away. */
	if (is_seen && (seen.flags & PERCH_EMERGENCY) != 0)
		fprintf(stderr,
			wallet_localize(wallet,
				"The emergency is still in force. If "
				"its aircraft is not coming, run: "
				"perch-wallet end-emergency %s\n"),
			wallet_with_settings(wallet, wallet->options.args[0]));

	/* The stop must hold even if the contingent window is over already. */
	bool has_window =
		seen.state == PERCH_CONTINGENT &&
		(seen.flags & (PERCH_EMERGENCY | PERCH_UNIDENTIFIED)) == 0;
	if (stops && has_window)
		tx->mode = PERCH_EACH;
	if (!stops || has_window)
		CHECK(perch_tx_revoke(tx, &id) == PERCH_OK);
	return wallet_check_signal(wallet);
}

const struct command command_revoke = {
	.name = "revoke",
	.group = GROUP_CONTROL,
	.summary = "withdraw an unused clearance",
	.doc = "Withdraw a clearance that has not been used yet. Its lock "
	       "stays until the port has reported what has happened, and an "
	       "emergency stays in force until `end-emergency`. If the "
	       "aircraft has not arrived an hour after a landing's window, the "
	       "command ends the reservation. ID is the id of the reservation. "
	       "If the port's staff sign this, it stops the reservation's pad "
	       "until they run `release-pad`; this case needs an evaluator. If "
	       "the authority signs it, the operator can request a new "
	       "clearance at once: only `close-pad` keeps the pad free.",
	.words = "ID",
	.examples = "  perch-wallet revoke 5f0c... --config authority.conf",
	.granted = N_("revoked; the operator may get a new clearance at once. "
		      "To keep the pad free, the authority must run "
		      "`close-pad`, or the port's staff `stop-pad`"),
	.one_is_enough = true,
	.write_tx = write_tx,
};
