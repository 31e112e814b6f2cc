/* mavlink/mavlink.h -- reads and writes the MAVLink frames that Perch needs.
 *
 * Both wire formats are read, 1 (magic FE) and 2 (magic FD). A frame is checked
 * by its length, by its flags and by the checksum, which includes the CRC_EXTRA
 * of its message. Nothing beyond the given bytes is read. Unknown messages are
 * skipped. (MAVLink guide, "Packet Serialization"; numbers and field order:
 * common.xml.)
 *
 * A frame of version 2 can have a signature, which is made with a secret key of
 * 32 bytes that all systems share (MAVLink guide, "Message Signing").
 */
#ifndef PERCH_MAVLINK_MAVLINK_H
#define PERCH_MAVLINK_MAVLINK_H

#include "base/err.h"
#include "base/view.h"
#include "crypto/crypto.h"

enum {
	MAVLINK_PAYLOAD_MAX = 255,
	MAVLINK_FRAME_MAX = 280, /* header + payload + checksum + signature */
	MAVLINK_TEXT_MAX = 50,
};

enum mavlink_message {
	MAVLINK_HEARTBEAT = 0,
	MAVLINK_PARAM_REQUEST_READ = 20,
	MAVLINK_PARAM_VALUE = 22,
	MAVLINK_GLOBAL_POSITION_INT = 33,
	MAVLINK_MISSION_SET_CURRENT = 41,
	MAVLINK_MISSION_CURRENT = 42,
	MAVLINK_MISSION_REQUEST_LIST = 43,
	MAVLINK_MISSION_COUNT = 44,
	MAVLINK_MISSION_ACK = 47,
	MAVLINK_MISSION_REQUEST_INT = 51,
	MAVLINK_MISSION_ITEM_INT = 73,
	MAVLINK_COMMAND_LONG = 76,
	MAVLINK_COMMAND_ACK = 77,
	MAVLINK_BATTERY_STATUS = 147,
	MAVLINK_HOME_POSITION = 242,
	MAVLINK_EXTENDED_SYS_STATE = 245,
	MAVLINK_STATUSTEXT = 253,
};

struct mavlink_frame {
	uint8_t version; /* 1 or 2 */
	uint8_t sequence, system, component;
	uint32_t message;
	size_t size; /* bytes of the whole frame, if it was read */
	/* True if the frame was read with a valid signature. */
	bool is_signed;
	uint8_t link;   /* the signature's link id */
	uint64_t stamp; /* its time, as mavlink_stamp returns it */
	/* The payload, with the zeros that the sender left out at its end. */
	uint8_t payload[MAVLINK_PAYLOAD_MAX];
};

/* Read the next valid frame at or after *at, and move *at past it.
 * ERR_NOT_FOUND: there is none up to the end. key: for is_signed; NULL: do not
 * verify signatures. */
MUST_CHECK enum err mavlink_read(struct mavlink_frame *out, size_t *at,
	struct view bytes, const struct hash *key);

/* Write a frame to `out`, at most MAVLINK_FRAME_MAX bytes, and return its size.
 * key: sign the frame, which must have version 2; NULL: do not sign it. CHECK
 * fails if the message is not in enum mavlink_message. */
size_t mavlink_write(uint8_t *out, const struct mavlink_frame *frame,
	const struct hash *key);

/* Return the time in a signature's unit: 10 µs since 2015. */
uint64_t mavlink_stamp(time_ms time);

/* Read and write little-endian numbers in a payload. */
uint16_t mavlink_u16(const uint8_t *at);
int32_t mavlink_i32(const uint8_t *at);
float mavlink_float(const uint8_t *at);
void mavlink_put_u16(uint8_t *at, uint16_t number);
void mavlink_put_i32(uint8_t *at, int32_t number);
void mavlink_put_float(uint8_t *at, float number);

#endif
