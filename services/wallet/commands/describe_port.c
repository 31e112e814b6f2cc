/* wallet/commands/describe_port.c -- `describe-port`: set a port's display name
 * and telephone number.
 */
#include "wallet/profile.h"
#include "wallet/values.h"

#include <string.h>

static const struct setting own[] = {
	{"port", "NAME", "unique name of the port", NULL, true},
	SETTING_DISPLAY_NAME,
	SETTING_TELEPHONE,
	{0},
};

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *port = wallet_text(wallet, "port");
	struct perch_profile profile;

	if (port == NULL || strlen(port) > PERCH_NAME_MAX)
		wallet_refuse_values(wallet, "--port");

	int code = profile_change(wallet, port, NULL, &profile);
	if (code == EXIT_GRANTED &&
		perch_tx_describe_port(tx, port, profile.display_name,
			profile.telephone) != PERCH_OK)
		wallet_refuse_values(wallet, "--port");
	return code;
}

const struct command command_describe_port = {
	.name = "describe-port",
	.group = GROUP_CONTROL,
	.summary = "set a port's display name and telephone",
	.doc = "Set a port's display name, and the telephone number that "
	       "pilots call. An omitted value stays unchanged, and an empty "
	       "value removes the entry. The whole network can read both. The "
	       "port's controller or the authority must sign this.",
	.examples = "  perch-wallet describe-port --port naha --display-name "
		    "'Naha Harbor' \\\n"
		    "      --telephone 098-000-0000 --config naha.conf",
	.settings = own,
	.granted = N_("the port is changed"),
	.write_tx = write_tx,
};
