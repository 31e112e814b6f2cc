/* mavlink/messages.c -- see messages.h.
 */
#include "messages.h"

#include <string.h>

#include "base/check.h"

/* Copy numbers of `width` bytes to or from the wire, which is little-endian.
 * Return `size`, the bytes of all. */
static inline size_t copy(void *to, const void *from, size_t size, size_t width)
{
	if (__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__) {
		memcpy(to, from, size);
		return size;
	}

	for (size_t i = 0; i < size; i++)
		((uint8_t *)to)[i] = ((const uint8_t *)from)[i ^ (width - 1)];
	return size;
}

#define PUT(type, name)                                                        \
	at += copy(frame.payload + at, &fields.name, sizeof(fields.name),      \
		sizeof(type));
#define GET(type, name)                                                        \
	at += copy(&fields.name, frame->payload + at, sizeof(fields.name),     \
		sizeof(type));
#define PUT_ARRAY(type, name, count) PUT(type, name)
#define GET_ARRAY(type, name, count) GET(type, name)

/* clang-format off */
#define DEFINE(NAME, name, size, extra) \
	struct mavlink_frame mavlink_pack_##name(struct mavlink_##name fields) \
	{ \
		struct mavlink_frame frame = {.message = MAVLINK_##NAME}; \
		size_t at = 0; \
		\
		MAVLINK_##NAME##_FIELDS(PUT, PUT_ARRAY) \
		CHECK(at >= (size)); \
		return frame; \
	} \
	\
	struct mavlink_##name mavlink_unpack_##name( \
		const struct mavlink_frame *frame) \
	{ \
		struct mavlink_##name fields; \
		size_t at = 0; \
		\
		MAVLINK_##NAME##_FIELDS(GET, GET_ARRAY) \
		CHECK(at >= (size) && frame->message == MAVLINK_##NAME); \
		return fields; \
	}
/* clang-format on */
MAVLINK_MESSAGES(DEFINE)
