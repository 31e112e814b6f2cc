/* wallet/commands/revoke.c -- `revoke`: withdraw a clearance, end an emergency,
 * or end an overdue landing.
 */
#include "wallet/lookup.h"
#include "wallet/staff.h"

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
	bool stops = lookup_quickly(wallet, &id, &seen, STAFF_LOOKUP_MS) &&
		     needs_stop(&seen) && staff_has_key(wallet);
	if (stops)
		staff_write_stop(wallet, tx, &seen, "clearance revoked");

	/* The stop must hold even if the emergency is over already. */
	if (stops && seen.state == PERCH_CONTINGENT)
		tx->mode = PERCH_EACH;
	if (!stops || seen.state == PERCH_CONTINGENT)
		CHECK(perch_tx_revoke(tx, &id) == PERCH_OK);
	return wallet_check_signal(wallet);
}

const struct command command_revoke = {
	.name = "revoke",
	.group = GROUP_CONTROL,
	.summary = "withdraw an unused clearance, or end an emergency",
	.doc = "Withdraw a clearance that was not used yet. For a reservation "
	       "with an emergency, end its window: the aircraft keeps "
	       "its reservation, but needs another window. For a landing whose "
	       "aircraft has not arrived an hour after its window, end the "
	       "reservation. ID is the id of the reservation. If the port's "
	       "staff sign this, it stops the reservation's pad until they run "
	       "`release-pad`; that needs an evaluator. If the authority signs "
	       "it, the operator can ask again at once: only `close-pad` keeps "
	       "the pad free.",
	.words = "ID",
	.examples = "  perch-wallet revoke 5f0c... --config authority.conf",
	.granted =
		N_("revoked; the operator may get a new clearance at once. "
		   "To keep the pad free, the authority needs `close-pad`, and "
		   "the port's staff `stop-pad`"),
	.one_is_enough = true,
	.write_tx = write_tx,
};
