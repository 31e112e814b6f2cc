/* wallet/commands/register.c -- `register`: register a party, or a port and its
 * controller.
 *
 * A new port's controller is registered in a separate transaction, which may be
 * refused: the controller may be on the ledger already.
 */
#include "wallet/location.h"
#include "wallet/names.h"
#include "wallet/policy.h"
#include "wallet/profile.h"
#include "wallet/values.h"
#include "wallet/refused.h"

#include <string.h>

#include "config/genesis.h"

static const struct setting own[] = {
	{"name", "NAME",
		"unique name of the party or port: letters, digits, _ or -",
		NULL, true},
	SETTING_DISPLAY_NAME,
	SETTING_TELEPHONE,
	{"party", "KEY",
		"public key of the party; for a port, the public key of its "
		"controller",
		NULL, true},
	{"quota", "N",
		"operator: how many pad-hours it may reserve at a time "
		"(default: perch/quota of the genesis, or else 100)"},
	{"pads", "LIST",
		"port: its pads, like A/north,B/north,C. Pads of one group "
		"(north) share an approach"},
	{"at", "LAT,LON",
		"port: latitude and longitude in degrees, like "
		"35.5494,139.7798, for maps"},
	{"lead", "DURATION",
		"port: lead time, the minimum time between a booking and its "
		"start (default: 0s)",
		"0s"},
	{"before", "DURATION",
		"port: buffer during which a pad stays free before a "
		"reservation (default: 0s)",
		"0s"},
	{"after", "DURATION",
		"port: buffer during which a pad stays free after a "
		"reservation (default: 0s)",
		"0s"},
	{"duration", "DURATION",
		"port: default length of a reservation that gives no end "
		"(default: 5m)",
		"5m"},
	{"hold", "DURATION",
		"port: time to confirm a new reservation before it expires; 0s "
		"(default): no need to confirm",
		"0s"},
	{"no-show", "DURATION",
		"port: how long after its start a slot is kept if no aircraft "
		"comes; 0s (default): until its end",
		"0s"},
	SETTING_APPROVALS,
	{0},
};

static enum perch_err write_port(
	struct wallet *wallet, struct perch_tx *tx, const struct perch_key *key)
{
	struct perch_port port;
	enum perch_err err;

	if (wallet_text(wallet, "pads") == NULL)
		wallet_refuse(wallet, "--pads",
			"missing; give the pads of the port, like A,B");
	if (!wallet_port(wallet, &port) || port.pads_count == 0)
		return PERCH_ERR_LENGTH;
	port.controller = *key;
	err = perch_tx_register_port(tx, &port);
	if (err == PERCH_OK)
		location_add(wallet, tx);
	return err;
}

/* Register the controller of a port. Ignore most refusals: the controller may
 * be on the ledger already, and if not, the port is refused, too. But that
 * refusal would not name a taken name or a retired key. Return an exit code. */
static int register_controller(
	struct wallet *wallet, const struct perch_key *key, const char *name)
{
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_register_party(&tx, key, name, PERCH_ROLE_CONTROLLER, 0) !=
			PERCH_OK ||
		perch_submit(wallet->client, &tx, PERCH_FINAL, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return EXIT_UNKNOWN;
	if (event.failure != NULL)
		return EXIT_GRANTED;

	struct result result = refused_result_of(wallet, &tx, event.tx_status);
	if (strcmp(result.reason, "name_taken") == 0 ||
		strcmp(result.reason, "key_retired") == 0)
		return wallet_print_result(wallet, &result);
	return EXIT_GRANTED;
}

static enum perch_role role_of(const struct wallet *wallet, const char *word)
{
	if (strcmp(word, "operator") == 0)
		return PERCH_ROLE_OPERATOR;
	if (strcmp(word, "controller") == 0)
		return PERCH_ROLE_CONTROLLER;
	if (strcmp(word, "observer") == 0)
		return PERCH_ROLE_OBSERVER;
	if (strcmp(word, "authority") == 0)
		return PERCH_ROLE_AUTHORITY;
	wallet_refuse(wallet, word,
		"expected operator, controller, observer, authority or port");
}

static unsigned quota_of(struct wallet *wallet)
{
	if (wallet_text(wallet, "quota") != NULL)
		return (unsigned)options_number(
			&wallet->options, "quota", 0, 1000000);

	const struct genesis *genesis = names_genesis(wallet);
	return genesis != NULL ? genesis->default_quota : GENESIS_QUOTA_IMPLIED;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	enum perch_err err;
	const char *what = wallet->options.args[0];
	const char *name = wallet_text(wallet, "name");
	struct perch_key key = wallet_key(wallet, "party");
	bool is_port = strcmp(what, "port") == 0;
	bool has_profile =
		is_port || role_of(wallet, what) == PERCH_ROLE_OPERATOR;
	struct perch_profile profile = {{0}, {0}};

	profile_check_name(wallet, what, &key, has_profile);
	profile_read(wallet, &profile);
	bool is_described =
		profile.display_name[0] != '\0' || profile.telephone[0] != '\0';
	if (is_described && !has_profile)
		wallet_refuse(wallet, "--display-name --telephone",
			"these options apply only to a port or an operator; "
			"leave them out");

	if (is_port)
		err = write_port(wallet, tx, &key);
	else
		err = perch_tx_register_party(tx, &key, name,
			role_of(wallet, what), quota_of(wallet));
	if (err == PERCH_OK && is_described)
		err = is_port ? perch_tx_describe_port(tx, name,
					profile.display_name, profile.telephone)
			      : perch_tx_describe_party(tx, &key,
					profile.display_name,
					profile.telephone);
	if (err != PERCH_OK)
		wallet_refuse_values(wallet, "--pads --lead --before --after "
					     "--duration --hold --no-show");
	approvals_write(wallet, tx, "approvals");

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	return is_port ? register_controller(wallet, &key, name) : EXIT_GRANTED;
}

const struct command command_register = {
	.name = "register",
	.group = GROUP_AUTHORITY,
	.summary = "register a party or a port",
	.doc = "Register an operator, a controller, an observer or a port. "
	       "From protocol version 3 on, a key can also be added to the "
	       "authority. WHAT is operator, controller, observer, authority "
	       "or port. Registering a port also registers its controller. "
	       "Each port needs a key of its own. The authority must sign "
	       "this.",
	.words = "WHAT",
	.examples =
		"  perch-wallet register operator --name alice --party b1c4... "
		"\\\n"
		"      --config authority.conf\n"
		"  perch-wallet register port --name naha --party c2d5... \\\n"
		"      --pads A/north,B/north,C --display-name 'Naha Harbor' "
		"\\\n"
		"      --config authority.conf",
	.settings = own,
	.granted = N_("registered"),
	.write_tx = write_tx,
};
