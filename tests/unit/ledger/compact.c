/* tests/unit/ledger/compact.c -- the compact frame of a heartbeat and of its
 * answer. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "ledger/envelope.h"

static const uint8_t id[REQUEST_ID_SIZE] = {1, 2, 3, 4, 5, 6, 7, 8};
static const struct key sender = {{0x5e}};

TEST(a_frame_has_the_id_the_type_and_the_body)
{
	static const uint8_t expected[] = {
		1, 2, 3, 4, 5, 6, 7, 8, 116, 'a', 'b'};
	uint8_t frame[sizeof(expected)];
	struct envelope envelope;

	assert_int_equal(compact_build(frame, sizeof(frame), id,
				 MESSAGE_HEARTBEAT, view_text("ab")),
		sizeof(frame));
	assert_memory_equal(frame, expected, sizeof(frame));

	memset(&envelope, 0xff, sizeof(envelope));
	assert_int_equal(
		compact_open(&envelope, view_of(frame, sizeof(frame)), &sender),
		ERR_OK);
	assert_int_equal(envelope.type, MESSAGE_HEARTBEAT);
	assert_true(key_equal(&envelope.sender, &sender));
	assert_true(view_equal(envelope.body, view_text("ab")));
	assert_int_equal(envelope.signature.size, 0);
}

TEST(a_frame_that_does_not_fit_is_not_written)
{
	uint8_t frame[COMPACT_HEAD_SIZE + 2] = {0};
	const uint8_t zeros[sizeof(frame)] = {0};

	for (size_t size = 0; size < sizeof(frame); size++)
		assert_int_equal(compact_build(frame, size, id, MESSAGE_LEASE,
					 view_text("ab")),
			0);
	assert_memory_equal(frame, zeros, sizeof(frame));
}

TEST(a_frame_needs_a_body)
{
	const uint8_t frame[COMPACT_HEAD_SIZE] = {
		[REQUEST_ID_SIZE] = MESSAGE_LEASE};
	struct envelope envelope;

	for (size_t size = 0; size <= sizeof(frame); size++)
		assert_int_equal(
			compact_open(&envelope, view_of(frame, size), &sender),
			ERR_LENGTH);
}

/* A signed message would otherwise pass without its signature. */
TEST(only_three_types_have_a_compact_frame)
{
	uint8_t frame[COMPACT_HEAD_SIZE + 1] = {0};
	struct envelope envelope;

	for (unsigned type = 0; type <= UINT8_MAX; type++) {
		bool is_compact = type == MESSAGE_HEARTBEAT ||
				  type == MESSAGE_LEASE ||
				  type == MESSAGE_REFUSED;

		frame[REQUEST_ID_SIZE] = (uint8_t)type;
		assert_int_equal(
			compact_open(&envelope, view_of(frame, sizeof(frame)),
				&sender),
			is_compact ? ERR_OK : ERR_TYPE);
	}
}
