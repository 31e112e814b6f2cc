/* wallet/commands/set_price.c -- `set-price`: give a port a price, or remove
 * one.
 */
#include "wallet/policy.h"
#include "wallet/values.h"

#include <string.h>

#define NAME_LETTERS                                                           \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"name", "NAME",
		"name of the price; between --from and --until, it replaces a "
		"price with the same name and pad",
		NULL, true},
	{"price", "FORMULA",
		"the price of one reservation, a whole number; see below"},
	{"currency", "UNIT",
		"unit of all prices of the port, up to 8 characters: JPY, or "
		"EUR-cent for hundredths (default: that of its other prices)"},
	{"pad", "NAME",
		"apply the price to this pad only; prices for the whole port "
		"are added to it, even with the same name"},
	{"from", "DAY",
		"apply the price to windows that start from this day on, like "
		"2027-01-01 (default: at once)"},
	{"until", "DAY", "stop applying at this day or time (default: no end)"},
	{"remove", NULL,
		"remove the price with this name and pad, including planned "
		"prices; with --from or --until, only for that period"},
	{0},
};

static int run_command(struct wallet *wallet)
{
	struct clause_change change = {
		.use = EXPRESSION_PRICE,
		.name = wallet_text(wallet, "name"),
		.expression = policy_expression(wallet, "price"),
	};
	struct perch_tx tx;

	if (options_flag(&wallet->options, "remove") ==
		(change.expression != NULL))
		wallet_refuse(wallet, "--price --remove",
			NC_("options", "give only one of these two options"));

	int code = policy_prepare(
		wallet, &change, "--price", NEED_NODES | NEED_KEY);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	struct perch_set_price price = {
		.port = change.port,
		.name = change.name,
		.pad = change.pad,
		.formula = change.expression,
		.currency = wallet_text(wallet, "currency"),
		.from = change.from,
		.until = change.until,
	};

	perch_tx_start(&tx, PERCH_ALL);
	if ((price.currency != NULL &&
		    price.currency[strspn(price.currency, NAME_LETTERS)] !=
			    '\0') ||
		perch_tx_set_price(&tx, &price) != PERCH_OK)
		wallet_refuse_values(wallet, "--price --from --until");

	if (change.expression == NULL)
		wallet->granted =
			wallet_localize(wallet, "the price is removed");
	return policy_submit(wallet, &change, &tx);
}

const struct command command_set_price = {
	.name = "set-price",
	.group = GROUP_CONTROL,
	.summary = "set or remove a price of a port",
	.doc = "Set or remove a price of a port. A port has up to 4 prices at "
	       "a time. A reservation costs the sum of the prices that apply "
	       "at its start; a negative price is a discount. A take-off and "
	       "its landing are two reservations. The receipt records the sum, "
	       "and `perch-wallet statement` adds up a month's charges. The "
	       "ledger moves no money.\n\n"
	       "An older price with the same name and pad applies until "
	       "--from, and again after --until; a price that is planned for "
	       "later is kept. To end a price, set it again with --until. "
	       "Existing reservations keep their price until they are amended. "
	       "An extension or a go-around adds the difference in price. The "
	       "port's controller or the authority must sign this.",
	.examples = "  perch-wallet set-price --port haneda --name base "
		    "--currency JPY \\\n"
		    "      --price '300 + 20 * length' --config haneda.conf\n"
		    "  perch-wallet set-price --port haneda --name evening "
		    "--currency JPY \\\n"
		    "      --price '500 * (minute >= 18:00 and movement == "
		    "arrival)' \\\n"
		    "      --config haneda.conf\n"
		    "  perch-wallet set-price --port haneda --name base "
		    "--price 400 \\\n"
		    "      --from 2027-04-01 --config haneda.conf\n"
		    "  perch-wallet set-price --port haneda --name evening "
		    "--remove \\\n"
		    "      --from 2027-04-01 --config haneda.conf",
	.notes = policy_help,
	.settings = own,
	.granted = N_("the price is set"),
	.run = run_command,
};
