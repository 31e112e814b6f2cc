/* wallet/commands/add_device.c -- `add-device`: admit a device, or change one.
 *
 * The operation sets role, end and label at once. So the wallet reads the
 * present values, and signs again those that the user has not named.
 */
#include "wallet/devices.h"
#include "wallet/lookup.h"

#include <string.h>

static const struct setting own[] = {
	{"role", "ROLE",
		"role of the device: manage, book or fly for an operator; "
		"manage, control or wired for a port; required for a new "
		"device"},
	{"until", "TIME",
		"when the device expires: +720h, 2027-03-31T18:00 or never "
		"(default for a new device: never)"},
	{"label", "TEXT",
		"name of the device, up to 64 bytes (default: the label in the "
		"request); the whole network can read it"},
	{0},
};

/* Return --role, or PERCH_DEVICE_REMOVED if it is not given. */
static unsigned read_role(const struct wallet *wallet)
{
	const char *word = wallet_text(wallet, "role");

	if (word == NULL)
		return PERCH_DEVICE_REMOVED;
	for (unsigned role = PERCH_DEVICE_MANAGE; role <= PERCH_DEVICE_WIRED;
		role++) {
		if (role != PERCH_DEVICE_REPLACED &&
			strcmp(word, perch_device_role_name(role)) == 0)
			return role;
	}
	wallet_refuse(wallet, "--role",
		"expected manage, book, fly, control or wired");
}

/* Return --until: 0 for never, or -1 if it is not given. */
static int64_t read_until(const struct wallet *wallet)
{
	const char *text = wallet_text(wallet, "until");

	return text != NULL && strcmp(text, "never") == 0
		       ? 0
		       : wallet_time(wallet, "until");
}

/* Copy the present values of the device that `word` names. Return an exit code.
 */
static int read_present(
	struct wallet *wallet, struct perch_party_key *device, const char *word)
{
	const struct perch_party_info *party;
	int code = devices_read(wallet, NULL, &party);

	if (code == EXIT_GRANTED)
		*device = *devices_find(wallet, party, word);
	return code;
}

/* Replace the values that the user has named. Exit if the result is no device.
 */
static void apply_options(
	const struct wallet *wallet, struct perch_party_key *device)
{
	const char *label = device_read_label(wallet);
	int64_t until = read_until(wallet);
	unsigned role = read_role(wallet);

	if (role != PERCH_DEVICE_REMOVED)
		device->role = role;
	if (until >= 0)
		device->until = until;
	if (label != NULL)
		snprintf(device->label, sizeof(device->label), "%s", label);

	if (device->role == PERCH_DEVICE_REMOVED)
		wallet_refuse(wallet, "--role",
			"a new device needs a role: manage, book or fly; at a "
			"port, manage, control or wired");
	if (device->until != 0 && device->until <= perch_now())
		wallet_refuse(wallet, "--until",
			"this expiry time is in the past; give a later time, "
			"or never");
}

static int submit(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_party_key *device)
{
	struct result result = wallet_send(wallet, tx);
	if (strcmp(result.reason, "malformed") == 0)
		result.text = wallet_localize(wallet,
			"this party has no such role; an operator's "
			"device can have manage, book or fly, and a "
			"port's device manage, control or wired");
	if (strcmp(result.reason, "exists") == 0)
		result.text = wallet_localize(wallet,
			"this key is already enrolled; to change one "
			"of your devices, give its key or label");
	if (result.exit_code == EXIT_GRANTED && !wallet->json)
		device_print(wallet, "", device);
	return wallet_finish(wallet, tx, &result);
}

static int run_command(struct wallet *wallet)
{
	const char *word = wallet->options.args[0];
	struct perch_join_request request = {0};
	struct perch_party_key device = {0};
	struct perch_tx tx;

	bool is_request = perch_join_request_read(&request, word) == PERCH_OK;
	if (!is_request && strlen(word) > PERCH_LABEL_MAX)
		wallet_refuse(wallet, "REQUEST",
			"this is not a complete join request; copy all of it "
			"again");
	bool has_key = is_request || wallet_parse_key(&request.device, word);
	bool is_complete =
		has_key && read_role(wallet) != PERCH_DEVICE_REMOVED &&
		read_until(wallet) >= 0 && device_read_label(wallet) != NULL;
	device.key = request.device;
	memcpy(device.label, request.label, sizeof(device.label));

	wallet_open(wallet,
		NEED_NODES | NEED_KEY |
			(is_request || is_complete ? 0u : NEED_EVALUATOR));
	if (is_request && !wallet->json)
		device_print_fingerprint(wallet, &device.key);

	int code = is_request || is_complete
			   ? EXIT_GRANTED
			   : read_present(wallet, &device, word);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);
	apply_options(wallet, &device);

	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_add_device(&tx, &device.key, device.role, device.until,
		    device.label,
		    (struct perch_bytes){request.consent,
			    is_request ? sizeof(request.consent) : 0}) !=
		PERCH_OK)
		wallet_refuse(wallet, "--until",
			"this time is after the year 2099; use never");
	return submit(wallet, &tx, &device);
}

const struct command command_add_device = {
	.name = "add-device",
	.group = GROUP_KEYS,
	.summary = "add a device to your company, or change a device",
	.doc = "Let a device sign for your company. REQUEST is the device's "
	       "join request, as text or as a link, from `request-device` or "
	       "the booking desk. The first 16 digits of the request are its "
	       "fingerprint: compare them with the digits that the device "
	       "shows. To change a device, give its key or label instead of a "
	       "request. Values that you omit then keep the values that the "
	       "evaluator reports; if you give the device's key, --role, "
	       "--until and --label, no evaluator is needed. The company's own "
	       "key or a device with the role manage must sign this.",
	.words = "REQUEST",
	.examples = "  perch-wallet add-device 77a0...Dock%203 --role fly\n"
		    "  perch-wallet add-device \"Dock 3\" --until +720h",
	.settings = own,
	.granted = N_("the device can now sign for the company"),
	.run = run_command,
};
