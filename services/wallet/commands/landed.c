/* wallet/commands/landed.c -- `landed`: report a landing that no device has
 * proved.
 */
#include "wallet/locks.h"
#include "wallet/lookup.h"
#include "wallet/request_status.h"

#include <stdio.h>

#include "base/check.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation landing;
	struct perch_lock lock;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = lookup_reservation(wallet, &id, &landing, NULL);
	if (code != EXIT_GRANTED)
		return code;

	/* The history has no entry when a landing becomes airborne. */
	(void)request_status_refresh(wallet, &landing);

	bool is_awaited =
		(landing.flags & PERCH_AIRBORNE) != 0 ||
		(landing.movement == PERCH_ARRIVAL &&
			(landing.flags & (PERCH_ON_PAD | PERCH_UNIDENTIFIED)) ==
				0 &&
			(landing.state == PERCH_CLEARED ||
				landing.state == PERCH_CONTINGENT));
	if (!is_awaited)
		wallet_refuse(wallet, wallet->options.args[0],
			"expected a landing whose aircraft may be in the air");

	code = lock_read(wallet, &lock, landing.port, landing.pad);
	if (code != EXIT_GRANTED)
		return code;

	struct perch_landed report = {.port = landing.port,
		.pad = landing.pad,
		.aircraft = landing.aircraft,
		.identified = true,
		.time = perch_now()};
	if (lock_belongs_to(&lock, &landing, PERCH_ARRIVAL))
		report.lock = lock.number;
	else
		fputs(wallet_localize(wallet, "This landing has no lock, so "
					      "the report does not end "
					      "its flight. Ask its operator to "
					      "run `perch-wallet "
					      "end-flight`.\n"),
			stderr);
	CHECK(perch_tx_landed(tx, &report) == PERCH_OK);
	return EXIT_GRANTED;
}

const struct command command_landed = {
	.name = "landed",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft has landed",
	.doc = "Report that an aircraft stands on the pad of its landing. "
	       "perch-controller does this by itself. Use this command if the "
	       "pad's device has not seen the landing, and only while you see "
	       "the aircraft there: the report ends the landing's lock, and "
	       "the flight can no longer ask to land. After the clearance, the "
	       "ledger records an incursion, and blocks the pad until it is "
	       "empty. If the landing has no lock, its flight stays open until "
	       "its operator runs `end-flight`. ID is the id of the landing. "
	       "The port's controller must sign this.",
	.words = "ID",
	.examples = "  perch-wallet landed 5f0c... --config haneda.conf",
	.granted = N_("reported"),
	.write_tx = write_tx,
};
