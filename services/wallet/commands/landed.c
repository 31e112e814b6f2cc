/* wallet/commands/landed.c -- `landed`: report a landing that no device has
 * proved.
 *
 * The person names the pad. The landing's own pad can be another one: an
 * aircraft on a fixed mission still comes to its old pad after a diversion.
 */
#include "wallet/locks.h"
#include "wallet/lookup.h"
#include "wallet/request_status.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"

static void warn_of_open_flight(const struct wallet *wallet,
	const struct perch_reservation *landing,
	const struct wallet_place *place, bool has_lock)
{
	if (strcmp(landing->port, place->port) != 0 ||
		strcmp(landing->pad, place->pad) != 0)
		fprintf(stderr,
			wallet_localize(wallet, "This landing is booked for "
						"%s/%s, so the report "
						"blocks %s/%s, and does not "
						"end the flight. Call "
						"its operator.\n"),
			landing->port, landing->pad, place->port, place->pad);
	else if (!has_lock)
		fputs(wallet_localize(wallet, "This landing has no lock, so "
					      "the report does not end "
					      "its flight. Ask its operator to "
					      "run `perch-wallet "
					      "end-flight`.\n"),
			stderr);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct wallet_place place;

	if (!wallet_parse_place(&place, wallet->options.args[0]))
		wallet_refuse(wallet, wallet->options.args[0],
			"expected PORT/PAD, like haneda/A");

	struct perch_id id = wallet_id(wallet, wallet->options.args[1]);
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
		wallet_refuse(wallet, wallet->options.args[1],
			"expected a landing whose aircraft may be in the air");

	code = lock_read(wallet, &lock, place.port, place.pad);
	if (code != EXIT_GRANTED)
		return code;

	bool has_lock = lock_belongs_to(&lock, &landing, PERCH_ARRIVAL);
	struct perch_landed report = {.port = place.port,
		.pad = place.pad,
		.lock = has_lock ? lock.number : 0,
		.aircraft = landing.aircraft,
		.identified = true,
		.time = perch_now()};
	warn_of_open_flight(wallet, &landing, &place, has_lock);
	CHECK(perch_tx_landed(tx, &report) == PERCH_OK);
	return EXIT_GRANTED;
}

const struct command command_landed = {
	.name = "landed",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft has landed",
	.doc = "Report that an aircraft stands on a pad. "
	       "perch-controller does this by itself. Use this command if the "
	       "pad's device has not seen the landing, and only while you see "
	       "the aircraft there: the report ends the landing's lock, and "
	       "the flight can no longer ask to land. After the clearance, the "
	       "ledger records an incursion, and blocks the pad until it is "
	       "empty. If the landing has no lock, or is booked for another "
	       "pad, its flight stays open until its operator runs "
	       "`end-flight`. PORT/PAD is where you see the aircraft, and ID "
	       "is "
	       "the id of its landing. The port's controller must sign this.",
	.words = "PORT/PAD ID",
	.examples =
		"  perch-wallet landed haneda/A 5f0c... --config haneda.conf",
	.granted = N_("reported"),
	.write_tx = write_tx,
};
