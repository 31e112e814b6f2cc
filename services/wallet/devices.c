/* wallet/devices.c -- see devices.h. */
#include "devices.h"

#include <string.h>

#include "wire/wire.h"

int devices_read(struct wallet *wallet, const struct perch_key *key,
	const struct perch_party_info **out)
{
	struct perch_event event;
	uint64_t request;

	wallet_await_evaluator(wallet);
	if (perch_ask_party(wallet->client, key, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return EXIT_UNKNOWN;
	if (event.type != PERCH_EVENT_PARTY)
		return wallet_print_failure(wallet, &event);
	if (!event.party->has_party)
		return wallet_print_not_found(wallet,
			"no party has this key; a manager can add it "
			"as a device with `perch-wallet add-device`");

	*out = event.party;
	return EXIT_GRANTED;
}

const struct perch_party_key *devices_find(const struct wallet *wallet,
	const struct perch_party_info *party, const char *word)
{
	const struct perch_party_key *found = NULL;
	struct perch_key key;
	/* A device can choose the key of another one as its label. */
	bool is_key = perch_unhex(&key, sizeof(key), word) == PERCH_OK;

	for (size_t i = 0; word[0] != '\0' && i < party->keys_count; i++) {
		const struct perch_party_key *device = &party->keys[i];

		if (!device_is_present(device) ||
			(is_key ? memcmp(&device->key, &key, sizeof(key))
				: strcmp(device->label, word)) != 0)
			continue;
		if (found != NULL)
			wallet_refuse(wallet, word,
				"several devices have this label; give the "
				"device's key from `perch-wallet devices`");
		found = device;
	}

	if (found == NULL)
		wallet_refuse(wallet, word,
			"no device has this key or label; see `perch-wallet "
			"devices`");
	return found;
}

const char *device_read_label(const struct wallet *wallet)
{
	const char *label = options_text(&wallet->options, "label");

	if (label != NULL && (strlen(label) > PERCH_LABEL_MAX ||
				     !text_is_plain(view_text(label))))
		wallet_refuse(wallet, "--label",
			"a label is up to 64 bytes of UTF-8, without control "
			"characters");
	return label;
}

int64_t devices_read_since(const struct wallet *wallet, const char *name)
{
	const char *text = wallet_text(wallet, name);

	if (text != NULL && strcmp(text, "all") == 0)
		return 0;

	int64_t since = wallet_time(wallet, name);
	if (since < 0 || since > perch_now())
		wallet_refuse_option(wallet, name,
			N_("expected a time before the key was stolen, like "
			   "-2h or 2026-01-31T08:30, or the word all"));
	return since;
}
