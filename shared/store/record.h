/* store/record.h -- the format of one block in a segment file.
 *
 * A record is a head of 64 bytes, the block, and 1 to 64 bytes of padding up to
 * a multiple of 64. Fields of the head:
 * - magic, size, height: size is that of the block.
 * - durable: the highest height that was on disk when the record was written.
 *   The node may have acknowledged blocks up to there, so an invalid one is
 *   damage, not an interrupted write.
 * - generation: increased by every truncation, so that older records are
 * recognised.
 * - link: start of the previous record's sum. So a record is valid only at the
 *   position for which it was written.
 * - sum: checksum of head and block.
 * - check: checksum of the head alone, so that the head is usable even if its
 *   block is torn.
 *
 * The padding is never zero: if a record ends in zeros, its end was not
 * written.
 */
#ifndef PERCH_STORE_RECORD_H
#define PERCH_STORE_RECORD_H

#include "base/view.h"

enum {
	RECORD_ALIGN = 64,
	RECORD_HEAD = 64,
	RECORD_BLOCK_MAX = 60000,
	RECORD_SPAN_MAX = RECORD_HEAD + RECORD_BLOCK_MAX + RECORD_ALIGN,
	RECORD_LINK = 8,
	RECORD_SUM = 16,
	RECORD_SALT = 16,
};

struct record_head {
	uint32_t size; /* bytes of the block: 1..RECORD_BLOCK_MAX */
	uint64_t height;
	uint64_t durable; /* blocks up to this height were on disk */
	uint64_t generation;
	uint8_t link[RECORD_LINK];
	uint8_t sum[RECORD_SUM];
};

/* Return how many bytes of the file a block of `size` bytes takes. */
static inline uint32_t record_span(uint32_t size)
{
	return (RECORD_HEAD + size + RECORD_ALIGN) & ~(RECORD_ALIGN - 1U);
}

/* Write the whole record to `out` (record_span bytes), and set head->sum.
 * `salt` differs between logs, so that a record of another log is invalid. */
void record_write(uint8_t *out, struct record_head *head,
	const uint8_t salt[RECORD_SALT], const uint8_t *block);

/* True if `in` is a valid head: magic, check and bounds. */
bool record_read_head(struct record_head *out, const uint8_t in[RECORD_HEAD],
	const uint8_t salt[RECORD_SALT]);

/* True if the head has the checksum of `block`, and `padding` (the rest of the
 * record) is complete. */
bool record_is_valid(const uint8_t head[RECORD_HEAD],
	const uint8_t salt[RECORD_SALT], const uint8_t *block,
	const uint8_t *padding);

/* True if a sector of the record was not written completely: the part of the
 * record in this sector ends in zeros. `offset` is the record's position in the
 * file. */
bool record_is_torn(const uint8_t *record, uint32_t span, uint64_t offset);

/* True if a head was only partly written, or partly overwritten with zeros. A
 * head lies in one sector. */
bool head_is_torn(const uint8_t head[RECORD_HEAD]);

/* True if all bytes are zero. size must not be 0. */
bool bytes_are_zero(const uint8_t *bytes, size_t size);

/* Write the checksum of a head's first 56 bytes to its last 8 bytes. */
void head_set_checksum(
	uint8_t head[RECORD_HEAD], const uint8_t salt[RECORD_SALT]);
bool head_is_valid(
	const uint8_t head[RECORD_HEAD], const uint8_t salt[RECORD_SALT]);

#endif
