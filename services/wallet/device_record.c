/* wallet/device_record.c -- find and print the record of a device. */
#include "devices.h"

#include <string.h>

#include "service/output.h"
#include "wire/wire.h"

bool device_is_present(const struct perch_party_key *device)
{
	return device->role != PERCH_DEVICE_REMOVED &&
	       device->role != PERCH_DEVICE_REPLACED;
}

void device_print(const struct wallet *wallet, const char *prefix,
	const struct perch_party_key *device)
{
	char key[2 * sizeof(device->key) + 1], label[sizeof(device->label)];
	char when[64];
	const char *end =
		device->until == 0 ? N_("no end")
		: device->until > perch_now() && device_is_present(device)
			? N_("ends")
			: NC_("device", "ended");

	memcpy(label, device->label, sizeof(label));
	text_make_plain(label);
	output_line("%s%s  %-8s  %s%s%s%s%s", prefix,
		perch_hex(key, &device->key, sizeof(device->key)),
		perch_device_role_name(device->role),
		wallet_localize(wallet, end), device->until == 0 ? "" : " ",
		device->until == 0 ? ""
				   : wallet_format_time(when, device->until),
		label[0] == '\0' ? "" : "  ", label);
}

void device_print_fingerprint(
	const struct wallet *wallet, const struct perch_key *key)
{
	char hex[2 * sizeof(*key) + 1];

	perch_hex(hex, key, sizeof(*key));
	fprintf(stderr, "%s %.4s %.4s %.4s %.4s\n",
		wallet_localize(wallet, "Fingerprint"), hex, hex + 4, hex + 8,
		hex + 12);
}
