/* wallet/commands/renew_calendar.c -- `renew-calendar`: change the secret
 * address of an operator's calendar.
 */
#include "wallet/wallet.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	(void)wallet;
	return perch_tx_renew_calendar(tx, 0) == PERCH_OK ? EXIT_GRANTED
							  : EXIT_USAGE;
}

const struct command command_renew_calendar = {
	.name = "renew-calendar",
	.group = GROUP_KEYS,
	.summary = "change the secret address of your calendar",
	.doc = "Change the secret address of your company's calendar, at each "
	       "web server of the network. The calendar addresses of all the "
	       "company's keys and devices stop working, and the booking desk "
	       "shows the new addresses. The company's own key or a device "
	       "with the role manage must sign this.",
	.examples = "  perch-wallet renew-calendar",
	.granted = N_("the calendar has a new address; the desk shows it"),
	.write_tx = write_tx,
};
