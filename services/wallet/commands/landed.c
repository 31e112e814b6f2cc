/* wallet/commands/landed.c -- `landed`: report a landing that no device has
 * proved.
 *
 * The person names the pad. The landing's own pad can be another one: an
 * aircraft on a fixed mission still comes to its old pad after a diversion.
 */
#include "wallet/locks.h"
#include "wallet/lookup.h"
#include "wallet/print/text.h"
#include "wallet/values.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"

static const struct setting own[] = {
	{"touchdown", "WHEN",
		"when the aircraft touched down: `within` its clearance, or "
		"`after` the clearance expired; required once the clearance "
		"has ended"},
	{0},
};

/* Return the time for the report of a lock's landing. People report minutes
 * late, so the present time would make a cleared landing an incursion. Like the
 * controller, take the clearance's last moment if the true time is unknown. */
static int64_t read_touchdown(
	const struct wallet *wallet, const struct perch_lock *lock)
{
	int64_t now = perch_now();
	int64_t ended = lock->withdrawn != 0 ? lock->withdrawn : lock->until;
	char when[64], text[600];

	if (lock->withdrawn == 0 && now < ended)
		return now;

	/* An answer from a config file is about no landing that somebody saw.
	 */
	const char *word = options_was_given(&wallet->options, "touchdown")
				   ? wallet_text(wallet, "touchdown")
				   : "";
	if (strcmp(word, "within") == 0)
		return ended - 1;
	if (strcmp(word, "after") == 0)
		return now > ended ? now : ended;

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"the clearance ended at %s. Give `after` if you know "
			"that the aircraft touched down later, which is an "
			"incursion. Otherwise give `within`"),
		wallet_format_time(when, ended));
	wallet_refuse(wallet, "--touchdown", text);
}

static bool is_booked_at(const struct perch_reservation *landing,
	const struct wallet_place *place)
{
	return strcmp(landing->port, place->port) == 0 &&
	       strcmp(landing->pad, place->pad) == 0;
}

static void warn_of_open_flight(const struct wallet *wallet,
	const struct perch_reservation *landing,
	const struct wallet_place *place, bool has_lock)
{
	if (!is_booked_at(landing, place))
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
	int code = lookup_proved(wallet, &id, &landing, PROVED_ANY_AGE);
	if (code != EXIT_GRANTED)
		return code;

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
	if (has_lock && is_booked_at(&landing, &place))
		report.time = read_touchdown(wallet, &lock);
	warn_of_open_flight(wallet, &landing, &place, has_lock);
	CHECK(perch_tx_landed(tx, &report) == PERCH_OK);
	return EXIT_GRANTED;
}

const struct command command_landed = {
	.name = "landed",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft has landed",
	.doc = "Report that an aircraft stands on a pad. perch-controller does "
	       "this by itself. Use this command if the pad's device has not "
	       "detected the landing, and only while you see the aircraft "
	       "there: the report releases the landing's lock, and the flight "
	       "can no longer ask to land. A touchdown after the end of the "
	       "clearance is an incursion, which blocks the pad until it is "
	       "empty. If the landing has no lock, or is booked for another "
	       "pad, its flight stays open until its operator runs "
	       "`end-flight`. PORT/PAD is where you see the aircraft, and ID "
	       "is the id of its landing. The port's controller must sign "
	       "this.",
	.words = "PORT/PAD ID",
	.examples =
		"  perch-wallet landed haneda/A 5f0c... --config haneda.conf",
	.settings = own,
	.granted = N_("reported"),
	.write_tx = write_tx,
};
