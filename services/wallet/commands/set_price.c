/* wallet/commands/set_price.c -- `set-price`: give a port a price, or remove
 * one.
 */
#include "wallet/policy.h"

#include <string.h>

#define NAME_LETTERS                                                           \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"name", "NAME",
		"name of the price; for its time, it replaces the one of this "
		"name and pad",
		NULL, true},
	{"price", "FORMULA",
		"the price of one reservation, a whole number; see below"},
	{"currency", "UNIT",
		"unit of all prices of the port, up to 8 characters: JPY, or "
		"EUR-cent for hundredths (default: that of its other prices)"},
	{"pad", "NAME",
		"apply the price to this pad only; prices without a pad are "
		"added, also one of the same name"},
	{"from", "DAY",
		"apply it to windows that start from this day on, like "
		"2027-01-01 (default: at once)"},
	{"until", "DAY", "apply it only before this day or time"},
	{"remove", NULL,
		"remove the price of this name and pad, planned ones too; with "
		"--from or --until, only for that time"},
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
			NC_("options", "give one of the two"));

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
		wallet_refuse(wallet, "--port --name --pad --currency",
			"names are 1 to 32 letters, digits, _ or -; a currency "
			"has 8 of them at most");

	if (change.expression == NULL)
		wallet->granted =
			wallet_localize(wallet, "the price is removed");
	return policy_submit(wallet, &change, &tx);
}

const struct command command_set_price = {
	.name = "set-price",
	.group = GROUP_CONTROL,
	.summary = "give a port a price",
	.doc = "Give a port a price. A port has up to 4 at one time. An older "
	       "one of the same name and pad applies until --from, and again "
	       "after --until; a planned one stays. To end a price, set it "
	       "again with --until. A reservation "
	       "costs their sum at its start; a negative one is a discount. "
	       "The receipt records that sum, and `perch-wallet statement` "
	       "adds up a month. A take-off and its landing are two "
	       "reservations. Those that exist keep their price until they are "
	       "amended. An extension or a go-around adds the difference. The "
	       "ledger moves no money. The port's controller or the authority "
	       "must sign this.",
	.examples = "  perch-wallet set-price --port haneda --name base "
		    "--currency JPY \\\n"
		    "      --price '300 + 20 * length'\n"
		    "  perch-wallet set-price --port haneda --name evening "
		    "--currency JPY \\\n"
		    "      --price '500 * (minute >= 18:00 and movement == "
		    "arrival)'\n"
		    "  perch-wallet set-price --port haneda --name base "
		    "--price 400 \\\n"
		    "      --from 2027-04-01\n"
		    "  perch-wallet set-price --port haneda --name evening "
		    "--remove \\\n"
		    "      --from 2027-04-01",
	.notes = policy_help,
	.settings = own,
	.granted = N_("the price is set"),
	.run = run_command,
};
