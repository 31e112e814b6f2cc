/* wallet/commands/set_time.c -- `set-time`: correct the ledger's time after the
 * clocks of the nodes were ahead.
 */
#include "wallet/lookup.h"

enum {
	VALID_MS = 60 * 1000,
};

static const struct setting own[] = {
	{"at", "TIME", "the present time (default: this machine's clock)"},
	{0},
};

/* The ledger takes only transactions that are valid by its own time. */
static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	int64_t at = wallet_time(wallet, "at");
	struct perch_event event;

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	int code = lookup_head(wallet, false, &event);
	if (code != EXIT_GRANTED)
		return code;
	if (event.head->time > perch_now())
		tx->valid_until = event.head->time + VALID_MS;
	return perch_tx_set_time(tx, at < 0 ? perch_now() : at) == PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_set_time = {
	.name = "set-time",
	.group = GROUP_AUTHORITY,
	.summary = "correct the ledger's time after the nodes' clocks were "
		   "ahead",
	.doc = "Set the ledger's time back. If the clocks of most nodes were "
	       "ahead, even for seconds, the ledger's time is ahead, too, and "
	       "the ledger refuses every transaction as expired until the real "
	       "time catches up. Correct the nodes' clocks first, and then run "
	       "this command. No reservation is lost. The correction is "
	       "possible only while the ledger has run for less than five "
	       "minutes with the wrong time. The ledger works as usual again "
	       "within five minutes. The authority must sign this; if several "
	       "keys must sign, all of them must do so within these five "
	       "minutes.",
	.examples = "  perch-wallet set-time --config authority.conf",
	.settings = own,
	.granted = N_("the ledger's time is being corrected; it works as usual "
		      "within five minutes"),
	.write_tx = write_tx,
};
