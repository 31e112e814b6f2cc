/* wallet/commands/register_aircraft.c -- `register-aircraft`: say whose an
 * aircraft is, so that nobody else can reserve for it.
 */
#include "wallet/policy.h"

#include <stdlib.h>
#include <string.h>

#include "text/number.h"
#include "text/scan.h"

static const struct setting own[] = {
	{"party", "KEY",
		"for the authority: public key of the aircraft's operator "
		"(default: the signer)"},
	{"mass", "MASS",
		"maximum take-off mass, like 249g or 4.2kg, for the rules and "
		"prices of ports; with --class"},
	{"class", "N",
		"class from 0 to 15, as the network's members have agreed: for "
		"example 2 for the class mark C2"},
	{"end", NULL, "end the registration, for example after a sale"},
	{0},
};

/* Return --mass in grams, or 0 if it is not given. */
static unsigned read_mass(const struct wallet *wallet, bool ends)
{
	const char *text = wallet_text(wallet, "mass");

	if ((text == NULL) != (wallet_text(wallet, "class") == NULL) ||
		(text != NULL && ends))
		wallet_refuse(wallet, "--mass --class",
			"give both options or neither, and do not combine them "
			"with --end");
	if (text == NULL)
		return 0;

	const char *unit = text;
	double grams = 0;
	if (number_scan(&unit, &grams))
		scan_spaces(&unit);
	grams *= strcmp(unit, "kg") == 0 ? 1000 : strcmp(unit, "g") == 0;
	if (!(grams >= 1 && grams <= (double)field_kinds[FIELD_MASS].max))
		wallet_refuse(wallet, "--mass",
			"expected a mass like 249g or 4.2kg, up to 10000kg");
	return (unsigned)(grams + 0.5);
}

/* A party's own key needs no evaluator, so a silent one only delays this. */
static struct perch_key own_party(struct wallet *wallet)
{
	struct own_company *company = wallet_company(wallet);

	if (company_ask(wallet_call_within(wallet, wallet->timeout_ms / 2 + 1),
		    company) &&
		!company->has_own_key && !company->info.has_party) {
		wallet_await_evaluator(wallet); /* the device may be new */
		(void)company_ask(wallet_call(wallet), company);
	}
	return company_key(&wallet->company);
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *aircraft = wallet_aircraft(wallet, wallet->options.args[0]);
	bool ends = options_flag(&wallet->options, "end");
	bool names_party = wallet_text(wallet, "party") != NULL;
	unsigned mass = read_mass(wallet, ends);
	unsigned class = mass == 0 ? 0
				   : (unsigned)options_number(
					     &wallet->options, "class", 0, 15);
	struct perch_key party = {{0}};

	if (ends && names_party)
		wallet_refuse(wallet, "--end --party",
			"give only one of these two options");
	if (names_party)
		party = wallet_key(wallet, "party");
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	if (!names_party && !ends)
		party = own_party(wallet);
	if (perch_tx_register_aircraft(tx, aircraft, ends ? NULL : &party) !=
			PERCH_OK ||
		(mass > 0 && perch_tx_describe_aircraft(
				     tx, aircraft, class, mass) != PERCH_OK))
		return EXIT_USAGE;
	return EXIT_GRANTED;
}

const struct command command_register_aircraft = {
	.name = "register-aircraft",
	.group = GROUP_RESERVE,
	.summary = "register the owner of an aircraft",
	.doc = "Register an aircraft as yours, so that nobody else can make "
	       "reservations for it. SERIAL is its serial number, as in "
	       "`reserve --aircraft`. The command is refused if another "
	       "operator has registered the aircraft, or has a reservation for "
	       "it. In that case, ask the authority, which can register the "
	       "aircraft for you with --party. A registration by the authority "
	       "cancels other operators' reservations for the aircraft, except "
	       "while it is in the air or on a pad. An operator can register "
	       "up to 256 aircraft.",
	.words = "SERIAL",
	.examples = "  perch-wallet register-aircraft 1581F4BND223Q00A "
		    "--config alice.conf\n"
		    "  perch-wallet register-aircraft 1581F4BND223Q00A --class "
		    "2 --mass 3.9kg \\\n"
		    "      --config alice.conf\n"
		    "  perch-wallet register-aircraft 1581F4BND223Q00A --party "
		    "b1c4... \\\n"
		    "      --config authority.conf",
	.settings = own,
	.granted = N_("done; `perch-wallet inquire --aircraft` shows the "
		      "aircraft's operator"),
	.write_tx = write_tx,
};
