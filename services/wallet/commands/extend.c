/* wallet/commands/extend.c -- `extend`: let a reservation end later. */
#include "wallet/quote.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"until", "TIME",
		"new end: +20m (from now) or 2026-01-31T08:30:00Z; a "
		"reservation lasts up to 24h",
		NULL, true},
	SETTING_DRY_RUN,
	SETTINGS_PRICE,
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	if (perch_tx_extend(tx, &id, wallet_time(wallet, "until"), 0, NULL) !=
		PERCH_OK)
		wallet_refuse_values(wallet, "--until");
	return EXIT_GRANTED;
}

const struct command command_extend = {
	.name = "extend",
	.group = GROUP_RESERVE,
	.summary = "extend a reservation to a later end",
	.doc = "Extend a confirmed reservation, if its pad is free until the "
	       "new end. This also works after the window has begun, and while "
	       "the aircraft is on the pad. ID is the id of the reservation.",
	.words = "ID",
	.examples = "  perch-wallet extend 5f0c... --until +20m",
	.settings = own,
	.granted = N_("extended"),
	.has_price = true,
	.write_tx = write_tx,
};
