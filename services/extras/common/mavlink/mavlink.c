/* mavlink/mavlink.c -- see mavlink.h.
 */
#include "mavlink.h"

#include <string.h>

#include "base/check.h"
#include "messages.h"

enum {
	MAGIC_1 = 0xFE,
	MAGIC_2 = 0xFD,
	HEAD_1 = 6,
	HEAD_2 = 10,
	CHECKSUM = 2,
	FLAG_SIGNED = 0x01,
	STAMP = 7, /* a signature's link id and time */
	PROOF = 6, /* the part of it that proves the key */
	SIGNATURE = STAMP + PROOF,
};
static const time_ms stamp_begin = 1420070400000; /* 2015-01-01 */

#define FIELD_BYTES(type, name) uint8_t name[sizeof(type)];
#define ARRAY_BYTES(type, name, count) uint8_t name[sizeof(type) * (count)];
#define ROW(NAME, name, size, extra)                                           \
	{MAVLINK_##NAME, size,                                                 \
		sizeof(struct {                                                \
			MAVLINK_##NAME##_FIELDS(FIELD_BYTES, ARRAY_BYTES)}),   \
		extra},

/* Supported messages. size_min: payload size without the fields that version 2
 * added; size_max: with them; crc_extra: CRC_EXTRA, part of the checksum. */
static const struct message {
	uint32_t id;
	uint8_t size_min, size_max, crc_extra;
} messages[] = {MAVLINK_MESSAGES(ROW)};

static const struct message *find(uint32_t id)
{
	for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++) {
		if (messages[i].id == id)
			return &messages[i];
	}
	return NULL;
}

/* CRC-16/MCRF4XX: polynomial x^16 + x^12 + x^5 + 1, low bit first. */
static uint16_t checksum(const uint8_t *data, size_t size, uint8_t extra)
{
	uint16_t crc = 0xFFFF;

	for (size_t i = 0; i <= size; i++) {
		crc ^= i < size ? data[i] : extra;
		for (int bit = 0; bit < 8; bit++)
			crc = (uint16_t)((crc >> 1) ^
					 ((crc & 1) != 0 ? 0x8408 : 0));
	}
	return crc;
}

uint16_t mavlink_u16(const uint8_t *at)
{
	return (uint16_t)(at[0] | at[1] << 8);
}

int32_t mavlink_i32(const uint8_t *at)
{
	return (int32_t)((uint32_t)mavlink_u16(at) |
			 (uint32_t)mavlink_u16(at + 2) << 16);
}

float mavlink_float(const uint8_t *at)
{
	int32_t bits = mavlink_i32(at);
	float number;

	memcpy(&number, &bits, sizeof(number));
	return number;
}

void mavlink_put_u16(uint8_t *at, uint16_t number)
{
	at[0] = (uint8_t)number;
	at[1] = (uint8_t)(number >> 8);
}

void mavlink_put_i32(uint8_t *at, int32_t number)
{
	mavlink_put_u16(at, (uint16_t)number);
	mavlink_put_u16(at + 2, (uint16_t)((uint32_t)number >> 16));
}

void mavlink_put_float(uint8_t *at, float number)
{
	int32_t bits;

	memcpy(&bits, &number, sizeof(bits)); /* IEEE 754 */
	mavlink_put_i32(at, bits);
}

uint64_t mavlink_stamp(time_ms time)
{
	return time < stamp_begin ? 0 : (uint64_t)(time - stamp_begin) * 100;
}

/* ---- signatures ---- */

/* Write the proof of a frame, which follows its first `size` bytes. */
static void prove(uint8_t out[PROOF], const uint8_t *at, size_t size,
	const struct hash *key)
{
	struct view parts[] = {
		view_of(key->bytes, sizeof(key->bytes)), view_of(at, size)};
	struct hash hash = sha256_parts(parts, 2);

	memcpy(out, hash.bytes, PROOF);
}

/* Sign a frame of this size, and return its new size. */
static size_t sign(uint8_t *at, size_t size, const struct mavlink_frame *frame,
	const struct hash *key)
{
	at[size] = frame->link;
	mavlink_put_i32(at + size + 1, (int32_t)(uint32_t)frame->stamp);
	mavlink_put_u16(at + size + 5, (uint16_t)(frame->stamp >> 32));
	prove(at + size + STAMP, at, size + STAMP, key);
	return size + SIGNATURE;
}

/* Read the signature after the first `size` bytes of a frame. All bytes are
 * compared, so that the time does not show how many were right. */
static void read_signature(struct mavlink_frame *out, const uint8_t *at,
	size_t size, const struct hash *key)
{
	uint8_t proof[PROOF], wrong = 0;

	prove(proof, at, size + STAMP, key);
	for (size_t i = 0; i < PROOF; i++)
		wrong |= proof[i] ^ at[size + STAMP + i];
	out->is_signed = wrong == 0;
	out->link = at[size];
	out->stamp = (uint32_t)mavlink_i32(at + size + 1) |
		     (uint64_t)mavlink_u16(at + size + 5) << 32;
}

/* ---- frames ---- */

/* Return the size of the frame that begins here, or 0 if there is none. */
static size_t frame_size(struct view bytes)
{
	const uint8_t *at = bytes.data;

	if (bytes.size < HEAD_1)
		return 0;
	if (at[0] == MAGIC_1)
		return (size_t)HEAD_1 + at[1] + CHECKSUM;
	if (at[0] != MAGIC_2 || bytes.size < HEAD_2)
		return 0;
	if ((at[2] & ~FLAG_SIGNED) != 0) /* unknown flag: drop the frame */
		return 0;
	return (size_t)HEAD_2 + at[1] + CHECKSUM +
	       ((at[2] & FLAG_SIGNED) != 0 ? SIGNATURE : 0);
}

static uint32_t id_of(const uint8_t *at)
{
	return at[0] != MAGIC_2 ? at[5]
				: (uint32_t)at[7] | (uint32_t)at[8] << 8 |
					  (uint32_t)at[9] << 16;
}

/* Decode a whole frame of this message. Return false if it is damaged. */
static bool decode_frame(struct mavlink_frame *out, const uint8_t *at,
	const struct message *message, const struct hash *key)
{
	bool is_version_2 = at[0] == MAGIC_2;
	size_t head = is_version_2 ? HEAD_2 : HEAD_1, size = at[1];
	const uint8_t *ids = is_version_2 ? at + 4 : at + 2;

	if (!is_version_2 && size != message->size_min)
		return false;
	if (checksum(at + 1, head - 1 + size, message->crc_extra) !=
		mavlink_u16(at + head + size))
		return false;
	*out = (struct mavlink_frame){
		.version = is_version_2 ? 2 : 1,
		.sequence = ids[0],
		.system = ids[1],
		.component = ids[2],
		.message = message->id,
	};
	/* A later release of MAVLink may have added fields at the end. */
	memcpy(out->payload, at + head,
		size < message->size_max ? size : message->size_max);
	if (key != NULL && is_version_2 && (at[2] & FLAG_SIGNED) != 0)
		read_signature(out, at, head + size + CHECKSUM, key);
	return true;
}

/* Skip a frame with an unknown message as a whole, so that its payload is not
 * mistaken for frames. Skip anything else that is invalid byte by byte. */
enum err mavlink_read(struct mavlink_frame *out, size_t *at, struct view bytes,
	const struct hash *key)
{
	while (*at < bytes.size) {
		struct view rest = view_of(bytes.data + *at, bytes.size - *at);
		size_t size = frame_size(rest);
		const struct message *message;

		if (size == 0 || size > rest.size) {
			*at += 1;
			continue;
		}
		message = find(id_of(rest.data));
		if (message == NULL) {
			*at += size;
		} else if (decode_frame(out, rest.data, message, key)) {
			out->size = size;
			*at += size;
			return ERR_OK;
		} else {
			*at += 1;
		}
	}
	return ERR_NOT_FOUND;
}

size_t mavlink_write(
	uint8_t *out, const struct mavlink_frame *frame, const struct hash *key)
{
	const struct message *message = find(frame->message);
	size_t head, size;

	CHECK(message != NULL && frame->version >= 1 && frame->version <= 2);
	CHECK(key == NULL || frame->version == 2);
	if (frame->version == 1) {
		head = HEAD_1;
		size = message->size_min;
		out[0] = MAGIC_1;
		out[5] = (uint8_t)frame->message;
	} else {
		head = HEAD_2;
		size = message->size_max;
		/* Version 2 omits zeros at the payload's end, but sends at
		 * least one byte. */
		while (size > 1 && frame->payload[size - 1] == 0)
			size--;
		out[0] = MAGIC_2;
		out[2] = key != NULL ? FLAG_SIGNED : 0;
		out[3] = 0;
		out[7] = (uint8_t)frame->message;
		out[8] = (uint8_t)(frame->message >> 8);
		out[9] = (uint8_t)(frame->message >> 16);
	}
	out[1] = (uint8_t)size;
	out[head == HEAD_1 ? 2 : 4] = frame->sequence;
	out[head == HEAD_1 ? 3 : 5] = frame->system;
	out[head == HEAD_1 ? 4 : 6] = frame->component;
	memcpy(out + head, frame->payload, size);
	mavlink_put_u16(out + head + size,
		checksum(out + 1, head - 1 + size, message->crc_extra));
	size += head + CHECKSUM;
	return key != NULL ? sign(out, size, frame, key) : size;
}
