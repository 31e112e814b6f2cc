/* wallet/commands/remove_device.c -- `remove-device`: end a device at once. */
#include "wallet/devices.h"

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	const char *word = wallet->options.args[0];
	struct perch_key key;

	if (!wallet_parse_key(&key, word)) {
		const struct perch_party_info *party;

		wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
		int code = devices_read(wallet, NULL, &party);
		if (code != EXIT_GRANTED)
			return code;

		const struct perch_party_key *device =
			devices_find(wallet, party, word);
		if (!wallet->json)
			device_print(wallet, "", device);
		key = device->key;
	}

	return perch_tx_remove_device(tx, &key) == PERCH_OK ? EXIT_GRANTED
							    : EXIT_USAGE;
}

const struct command command_remove_device = {
	.name = "remove-device",
	.group = GROUP_KEYS,
	.summary = "remove a device of your company",
	.doc = "Remove a device of your company at once. DEVICE is its key, or "
	       "its label; a label needs the evaluator. Reservations and "
	       "clearances stay, and other devices can continue to use them. "
	       "To join again, a removed device needs a new key. The company's "
	       "own key or a device with the role manage must sign this.",
	.words = "DEVICE",
	.examples = "  perch-wallet remove-device \"Aiko's phone\"",
	.granted = N_("the device is removed. If it belonged to an operator, "
		      "its requests to take off stay open until you run "
		      "`perch-wallet abort`"),
	.write_tx = write_tx,
};
