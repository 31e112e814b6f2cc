/* wallet/commands/landed.c -- `landed`: report a landing that no device has
 * proved.
 */
#include "wallet/lookup.h"
#include "wallet/request_status.h"

#include "clock/clock.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation landing;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = lookup_reservation(wallet, &id, &landing, NULL);
	if (code != EXIT_GRANTED)
		return code;

	/* The history has no entry when a landing becomes airborne. */
	(void)request_status_refresh(wallet, &landing);

	bool is_awaited = (landing.flags & PERCH_AIRBORNE) != 0 ||
			  (landing.movement == PERCH_ARRIVAL &&
				  (landing.flags & PERCH_ON_PAD) == 0 &&
				  (landing.state == PERCH_CLEARED ||
					  landing.state == PERCH_CONTINGENT));
	if (!is_awaited)
		wallet_refuse(wallet, wallet->options.args[0],
			"expected a landing whose aircraft may be in the air");

	return perch_tx_landed(tx, &(struct perch_landed){landing.port,
					   landing.pad, 0, 0, landing.aircraft,
					   true, clock_wall()}) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_landed = {
	.name = "landed",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft has landed",
	.doc = "Report that an aircraft stands on the pad of its landing. "
	       "perch-controller does this by itself. Use this command if the "
	       "pad's device has not seen the landing, and only while you see "
	       "the aircraft there: it gets no other landing place. After the "
	       "clearance, the ledger records an incursion, and blocks the pad "
	       "until it is empty. ID is the id of the landing. The port's "
	       "controller must sign this.",
	.words = "ID",
	.examples = "  perch-wallet landed 5f0c... --config haneda.conf",
	.granted = N_("reported"),
	.write_tx = write_tx,
};
