/* wallet/commands/stayed.c -- `stayed`: report that an aircraft did not take
 * off.
 */
#include "wallet/locks.h"
#include "wallet/lookup.h"

#include "base/check.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);
	struct perch_reservation departure;
	struct perch_lock lock;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = lookup_proved(wallet, &id, &departure, PROVED_ANY_AGE);
	if (code != EXIT_GRANTED)
		return code;

	if ((departure.flags & PERCH_UNREPORTED) == 0 ||
		departure.state == PERCH_CLEARED)
		wallet_refuse(wallet, wallet->options.args[0],
			"expected a take-off whose clearance has ended without "
			"a report from the port; to end a clearance, use "
			"`revoke`");

	code = lock_read(wallet, &lock, departure.port, departure.pad);
	if (code != EXIT_GRANTED)
		return code;

	/* `stayed` does nothing to a take-off that still has its lock. */
	enum perch_err err =
		lock_belongs_to(&lock, &departure, PERCH_DEPARTURE)
			? perch_tx_unused(tx, departure.port, departure.pad,
				  lock.number, departure.aircraft, perch_now())
			: perch_tx_stayed(tx, departure.port, departure.pad,
				  &id, departure.aircraft, perch_now());
	CHECK(err == PERCH_OK);
	return EXIT_GRANTED;
}

const struct command command_stayed = {
	.name = "stayed",
	.group = GROUP_CONTROL,
	.summary = "report that an aircraft did not take off",
	.doc = "Report that an aircraft is still on its pad after the "
	       "clearance for its take-off has ended. This releases the "
	       "take-off's lock, and the flight can be cancelled and displaced "
	       "again. perch-controller sends this report automatically. Use "
	       "this command if the pad's sensor is broken, and only while you "
	       "see the aircraft there, and know that it will not start. ID is "
	       "the id of the take-off. The port's controller must sign this.",
	.words = "ID",
	.examples = "  perch-wallet stayed 5f0c... --config haneda.conf",
	.granted = N_("reported"),
	.write_tx = write_tx,
};
