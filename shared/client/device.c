/* client/device.c -- a device's request to join a company, and its text
 * (schemas/protocol.md, "Devices").
 */
#include <perch/device.h>

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/start.h"
#include "client/write.h"
#include "contract/keys.h"

#define LINK_MARK "#join="

_Static_assert((int)PERCH_DEVICE_MANAGE == (int)DEVICE_MANAGE &&
		       (int)PERCH_DEVICE_WIRED == (int)DEVICE_WIRED,
	"perch/device.h and contract/state.h list the same roles");

const char *perch_device_role_name(unsigned role)
{
	static const char *const names[] = {"removed", "manage", "book", "fly",
		"control", "replaced", "wired"};

	return role <= PERCH_DEVICE_WIRED ? names[role] : "unknown";
}

enum perch_err perch_join_request_make(struct perch_join_request *out,
	const struct perch_network *network, const uint8_t seed[32],
	const char *company, const char *label)
{
	enum err err = ERR_OK;
	struct view name = write_name(&err, company);
	struct view text = write_text(&err, label, PERCH_LABEL_MAX);
	struct signature consent;
	struct keypair pair;
	struct hash id;

	if (err != ERR_OK)
		return (enum perch_err)err;

	client_start_crypto();
	keypair_from_seed(&pair, seed);
	memcpy(&id, &network->id, sizeof(id));
	consent_sign(&consent, &pair, &id, name);

	*out = (struct perch_join_request){0};
	convert_key(&out->device, &pair.key);
	memcpy(out->consent, &consent, sizeof(out->consent));
	memcpy(out->label, text.data, text.size);
	crypto_wipe(&pair, sizeof(pair));
	return PERCH_OK;
}

/* A label keeps only these bytes, so that shells and chat programs take the
 * text as one word. */
static bool is_unescaped(char byte)
{
	return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
	       (byte >= '0' && byte <= '9') || byte == '-' || byte == '_';
}

char *perch_join_request_text(char out[PERCH_JOIN_TEXT_SIZE],
	const struct perch_join_request *request)
{
	char key[2 * KEY_SIZE + 1], consent[2 * SIGNATURE_SIZE + 1];
	int used = snprintf(out, PERCH_JOIN_TEXT_SIZE, "%s.%s.",
		perch_hex(key, &request->device, KEY_SIZE),
		perch_hex(consent, request->consent, SIGNATURE_SIZE));

	for (size_t i = 0; i < strnlen(request->label, PERCH_LABEL_MAX); i++) {
		char byte = request->label[i];

		used += snprintf(out + used,
			PERCH_JOIN_TEXT_SIZE - (size_t)used,
			is_unescaped(byte) ? "%c" : "%%%02X", (uint8_t)byte);
	}
	return out;
}

/* Read exactly `size` bytes of hex, and step over their digits. */
static bool take_hex(const char **text, uint8_t *out, size_t size)
{
	if (strnlen(*text, 2 * size) != 2 * size ||
		sodium_hex2bin(out, size, *text, 2 * size, NULL, NULL, NULL) !=
			0)
		return false;
	*text += 2 * size;
	return true;
}

static bool read_label(char out[PERCH_LABEL_MAX + 1], const char *text)
{
	size_t size = 0;

	while (*text != '\0') {
		uint8_t byte = (uint8_t)*text++;

		if (size == PERCH_LABEL_MAX ||
			(byte == '%' && !take_hex(&text, &byte, 1)) ||
			byte == 0)
			return false;
		out[size++] = (char)byte;
	}
	out[size] = '\0';
	return text_is_utf8(view_of(out, size));
}

enum perch_err perch_join_request_read(
	struct perch_join_request *out, const char *text)
{
	const char *mark = strstr(text, LINK_MARK);
	struct perch_join_request request = {0};

	if (mark != NULL)
		text = mark + strlen(LINK_MARK);
	if (!take_hex(&text, request.device.bytes, KEY_SIZE) ||
		*text++ != '.' ||
		!take_hex(&text, request.consent, SIGNATURE_SIZE) ||
		*text++ != '.' || !read_label(request.label, text))
		return PERCH_ERR_ENCODING;

	*out = request;
	return PERCH_OK;
}

enum perch_err perch_tx_admit_device(struct perch_tx *tx,
	const struct perch_join_request *request, enum perch_device_role role,
	int64_t until)
{
	return perch_tx_add_device(tx, &request->device, role, until,
		request->label,
		(struct perch_bytes){
			request->consent, sizeof(request->consent)});
}
