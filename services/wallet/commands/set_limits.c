/* wallet/commands/set_limits.c -- `set-limits`: let the network hold more. */
#include "wallet/wallet.h"

#include "service/limit_use.h"

static const struct setting own[] = {
	{"reservations", "N",
		"limit of live reservations, up to 4194304 (default: "
		"unchanged)"},
	{"ports", "N", "limit of ports, up to 16384 (default: unchanged)"},
	{"operators", "N",
		"limit of operators, up to 16384 (default: unchanged)"},
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	uint32_t limits[LIMIT_KINDS] = {0};
	bool has_one = false;

	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		const struct limit_kind *kind = &limit_kinds[i];

		if (wallet_text(wallet, kind->name) == NULL)
			continue;
		limits[i] = (uint32_t)options_number(
			&wallet->options, kind->name, 1, kind->max);
		has_one = true;
	}
	if (!has_one)
		wallet_refuse(wallet, "--reservations",
			"give at least one of --reservations, --ports and "
			"--operators");

	return perch_tx_set_limits(tx, limits[0], limits[1], limits[2]) ==
			       PERCH_OK
		       ? EXIT_GRANTED
		       : EXIT_USAGE;
}

const struct command command_set_limits = {
	.name = "set-limits",
	.group = GROUP_AUTHORITY,
	.summary = "raise the network's capacity limits",
	.doc = "Raise the number of live reservations, ports or operators that "
	       "the network may have. The other limits stay, and no limit can "
	       "be lowered again. No node needs a restart. `perch-wallet "
	       "limits` shows the limits, and lists each node that has too "
	       "little memory for them. The authority must sign this.",
	.examples = "  perch-wallet set-limits --reservations 2000000 --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("the limits are raised"),
	.write_tx = write_tx,
};
