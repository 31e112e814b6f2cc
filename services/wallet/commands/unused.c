/* wallet/commands/unused.c -- `unused`: the port's staff end a pad's lock.
 *
 * Time alone ends no lock. So this is the way out if the controller is dead, or
 * if its sensor cannot show that the movement is over.
 */
#include "wallet/locks.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"number", "N",
		"release only the lock with this number; needs no evaluator "
		"(default: the pad's present lock)"},
	{0},
};

/* Return EXIT_GRANTED, or the exit code after printing the error. */
static int read_lock(struct wallet *wallet, struct perch_lock *out,
	const struct wallet_place *place)
{
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	int code = lock_read(wallet, out, place->port, place->pad);
	if (code != EXIT_GRANTED)
		return code;

	if (out->number == 0)
		return wallet_print_not_found(wallet,
			"this pad has no lock; `perch-wallet inquire "
			"PORT` shows the locks of the other pads");
	wallet->granted = out->movement == PERCH_ARRIVAL
				  ? NULL
				  : wallet_localize(wallet,
					    "the lock has ended; if the "
					    "aircraft is still on the pad, "
					    "also run `perch-wallet stayed` "
					    "for its take-off");
	return EXIT_GRANTED;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *argument = wallet->options.args[0];
	struct wallet_place place;
	struct perch_lock lock = {0};
	int code = EXIT_GRANTED;

	if (!wallet_parse_place(&place, argument))
		wallet_refuse(
			wallet, argument, "expected PORT/PAD, like haneda/A");

	/* A number from a config file is no lock that somebody has seen. */
	if (options_was_given(&wallet->options, "number"))
		lock.number = (unsigned)options_number(
			&wallet->options, "number", 1, UINT32_MAX);
	else
		code = read_lock(wallet, &lock, &place);
	if (code != EXIT_GRANTED)
		return code;

	if (perch_tx_unused(tx, place.port, place.pad, lock.number, NULL,
		    perch_now()) != PERCH_OK)
		wallet_refuse(
			wallet, argument, "expected PORT/PAD, like haneda/A");
	return EXIT_GRANTED;
}

const struct command command_unused = {
	.name = "unused",
	.group = GROUP_CONTROL,
	.summary = "release the lock of a clearance that expired unused",
	.doc = "Release the lock of a pad whose clearance has ended, so that "
	       "other aircraft can be cleared in its pad group. "
	       "perch-controller does this automatically. Use this command if "
	       "the controller is down or the pad's sensor sends no data. By "
	       "running it, you confirm that the aircraft for which the pad is "
	       "locked is not approaching or leaving the pad, and can no "
	       "longer do so with that clearance: look at the pad and its "
	       "approach, and call the pilot. If the aircraft stands on the "
	       "pad, use `landed` or `stayed` instead. `inquire PORT` shows "
	       "the locks. The port's controller must sign this.",
	.words = "PORT/PAD",
	.examples = "  perch-wallet unused haneda/A --config haneda.conf",
	.settings = own,
	.granted = N_("the lock has ended"),
	.write_tx = write_tx,
};
