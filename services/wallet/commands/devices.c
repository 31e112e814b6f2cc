/* wallet/commands/devices.c -- `devices`: list the keys of a company. */
#include "wallet/devices.h"

#include <stdio.h>

#include "service/output.h"

static const struct setting own[] = {
	{"party", "KEY",
		"list the devices of the party that has this key, as its own "
		"key or as a device (default: this wallet's party)"},
	{0},
};

static void print_json(const struct perch_party_info *party)
{
	struct json json = wallet_json();

	wallet_json_as_of(&json, &party->as_of);
	json_hex(&json, "party", view_of(&party->party, sizeof(party->party)));
	json_text(&json, "name", party->name);

	json_array(&json, "devices");
	for (size_t i = 0; i < party->keys_count; i++) {
		const struct perch_party_key *device = &party->keys[i];

		json_object(&json, NULL);
		json_hex(&json, "key",
			view_of(&device->key, sizeof(device->key)));
		json_text(&json, "role", perch_device_role_name(device->role));
		json_text(&json, "label", device->label);
		json_number(&json, "since", device->since);
		json_number(&json, "until", device->until);
		json_end(&json);
	}
	json_end(&json);
	wallet_json_print(&json);
}

static void print_text(
	const struct wallet *wallet, const struct perch_party_info *party)
{
	char key[2 * sizeof(party->party) + 1], when[64];

	output_line(wallet_localize(wallet, "%s, with its own key %s"),
		party->name,
		perch_hex(key, &party->party, sizeof(party->party)));
	if (party->keys_count == 0)
		output_line("  %s", wallet_localize(wallet, "no devices"));

	for (size_t i = 0; i < party->keys_count; i++) {
		const struct perch_party_key *device = &party->keys[i];

		device_print(wallet, "  ", device);
		if (device_is_present(device))
			output_line(wallet_localize(
					    wallet, "    added or changed %s"),
				wallet_format_time(when, device->since));
	}
}

static int run_command(struct wallet *wallet)
{
	bool names_party = wallet_text(wallet, "party") != NULL;
	const struct perch_party_info *party;
	struct perch_key key;

	wallet_open(wallet, NEED_EVALUATOR | (names_party ? 0u : NEED_KEY));
	if (names_party)
		key = wallet_key(wallet, "party");

	int code = devices_read(wallet, names_party ? &key : NULL, &party);
	if (code == EXIT_GRANTED && wallet->json)
		print_json(party);
	else if (code == EXIT_GRANTED)
		print_text(wallet, party);
	return wallet_close(wallet, code);
}

const struct command command_devices = {
	.name = "devices",
	.group = GROUP_KEYS,
	.summary = "list the devices of a company",
	.doc = "List the devices of a company, each with its key, role, expiry "
	       "time and label. Removed devices and replaced keys are listed, "
	       "too. This needs the evaluator, whose response is not verified "
	       "with a proof.",
	.examples = "  perch-wallet devices --config alice.conf\n"
		    "  perch-wallet devices --party b1c4... --json --config "
		    "authority.conf",
	.settings = own,
	.run = run_command,
};
