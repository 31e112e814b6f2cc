/* ledger/envelope.c -- encode, sign, decode and verify envelopes. */
#include "ledger/envelope.h"

#include <string.h>

#include "base/check.h"

size_t envelope_build(uint8_t *out, size_t size, enum message_type type,
	struct view body, const struct keypair *pair,
	const struct hash *network)
{
	const char *name = message_name((uint8_t)type);
	struct signature signature;
	struct envelope envelope = {
		.version = ENCODING_VERSION,
		.type = type,
		.sender = pair->key,
		.body = body,
	};
	CHECK(name != NULL);
	if (message_signed((uint8_t)type)) {
		signature_make(&signature, pair, name, network, body);
		envelope.signature = view_of(&signature, sizeof(signature));
	}
	return envelope_encode(out, size, &envelope);
}

static enum err check_signature(
	const struct envelope *envelope, const struct hash *network)
{
	const char *name = message_name((uint8_t)envelope->type);
	struct signature signature;
	if (!message_signed((uint8_t)envelope->type))
		return envelope->signature.size == 0 ? ERR_OK : ERR_SIGNATURE;
	if (envelope->signature.size != sizeof(signature))
		return ERR_SIGNATURE;
	memcpy(&signature, envelope->signature.data, sizeof(signature));
	return signature_check(
		&signature, &envelope->sender, name, network, envelope->body);
}

enum err envelope_open_unverified(struct envelope *out, struct view bytes)
{
	struct envelope envelope;
	enum err err = envelope_decode(&envelope, bytes);
	if (err != ERR_OK)
		return err;
	if (envelope.version != ENCODING_VERSION)
		return ERR_VERSION;
	if (envelope.type == MESSAGE_TX ||
		message_name((uint8_t)envelope.type) == NULL)
		return ERR_TYPE;
	*out = envelope;
	return ERR_OK;
}

enum err envelope_open(
	struct envelope *out, struct view bytes, const struct hash *network)
{
	struct envelope envelope;
	enum err err = envelope_open_unverified(&envelope, bytes);
	if (err == ERR_OK)
		err = check_signature(&envelope, network);
	if (err == ERR_OK)
		*out = envelope;
	return err;
}

size_t compact_build(uint8_t *out, size_t size,
	const uint8_t id[REQUEST_ID_SIZE], enum message_type type,
	struct view body)
{
	CHECK(!message_signed((uint8_t)type) && body.size > 0);
	if (size < COMPACT_HEAD_SIZE + body.size)
		return 0;

	memcpy(out, id, REQUEST_ID_SIZE);
	out[REQUEST_ID_SIZE] = (uint8_t)type;
	memcpy(out + COMPACT_HEAD_SIZE, body.data, body.size);
	return COMPACT_HEAD_SIZE + body.size;
}

enum err compact_open(
	struct envelope *out, struct view frame, const struct key *sender)
{
	if (frame.size <= COMPACT_HEAD_SIZE)
		return ERR_LENGTH;

	uint8_t type = frame.data[REQUEST_ID_SIZE];
	if (type != MESSAGE_HEARTBEAT && type != MESSAGE_LEASE &&
		type != MESSAGE_REFUSED)
		return ERR_TYPE;

	*out = (struct envelope){.version = ENCODING_VERSION,
		.type = type,
		.sender = *sender,
		.body = view_of(frame.data + COMPACT_HEAD_SIZE,
			frame.size - COMPACT_HEAD_SIZE)};
	return ERR_OK;
}

bool hello_has_feature(const struct hello *hello, const char *name)
{
	for (size_t i = 0; i < hello->features_count; i++) {
		if (view_equal(hello->features[i], view_text(name)))
			return true;
	}
	return false;
}
