/* wire/wire.c -- the reader and the writer of wire.h.
 *
 * msgpack-c does the packing, into a bounded buffer. Reading is our own code,
 * because a strict reader of so few types is shorter than the checks that a
 * general unpacker would need around it.
 */
#include "wire/wire.h"

#include <string.h>

#include <msgpack.h>

/* ---- reading ---- */

struct wire_reader wire_reader_of(struct view bytes)
{
	/* An empty view may have a NULL address, on which C allows no
	 * arithmetic. */
	static const uint8_t none[1];
	const uint8_t *at = bytes.size > 0 ? bytes.data : none;

	return (struct wire_reader){
		.at = at, .end = at + bytes.size, .err = ERR_OK};
}

/*~ Reading fails closed. The reader keeps the first error and drops the rest of
 * the bytes. Every later read then finds nothing, returns zero and touches no
 * memory. So a decoder needs one line for each field and a single check at the
 * end: wire_read_end.
 */
static uint64_t fail(struct wire_reader *reader, enum err err)
{
	if (reader->err == ERR_OK)
		reader->err = err;
	reader->at = reader->end;
	return 0;
}

static size_t left(const struct wire_reader *reader)
{
	return (size_t)(reader->end - reader->at);
}

/* Read a big-endian number of `width` bytes. A value below `least` is an error,
 * because it has a shorter encoding. */
static uint64_t take(struct wire_reader *reader, size_t width, uint64_t least)
{
	uint64_t value = 0;

	if (left(reader) < width)
		return fail(reader, ERR_ENCODING);
	for (size_t i = 0; i < width; i++)
		value = value << 8 | *reader->at++;
	if (value < least)
		return fail(reader, ERR_ENCODING);
	return value;
}

static uint8_t take_tag(struct wire_reader *reader)
{
	return (uint8_t)take(reader, 1, 0);
}

uint64_t wire_read_uint(struct wire_reader *reader, uint64_t max)
{
	uint8_t tag = take_tag(reader);
	uint64_t value = 0;

	if (tag <= 0x7f)
		value = tag;
	else if (tag == 0xcc)
		value = take(reader, 1, 1 << 7);
	else if (tag == 0xcd)
		value = take(reader, 2, 1 << 8);
	else if (tag == 0xce)
		value = take(reader, 4, 1 << 16);
	else if (tag == 0xcf)
		value = take(reader, 8, UINT64_C(1) << 32);
	else
		return fail(reader, ERR_ENCODING);
	if (value > max)
		return fail(reader, ERR_LENGTH);
	return value;
}

/* Return a view of the next `size` bytes. min and max: the sizes allowed. */
static struct view borrow(
	struct wire_reader *reader, uint64_t size, size_t min, size_t max)
{
	struct view bytes = view_of(reader->at, 0);

	if (reader->err == ERR_OK && (size < min || size > max))
		fail(reader, ERR_LENGTH);
	else if (size > left(reader))
		fail(reader, ERR_ENCODING);
	if (reader->err != ERR_OK)
		return bytes;
	bytes.size = (size_t)size;
	reader->at += bytes.size;
	return bytes;
}

struct view wire_read_bytes(struct wire_reader *reader, size_t min, size_t max)
{
	uint8_t tag = take_tag(reader);
	uint64_t size = 0;

	if (tag == 0xc4)
		size = take(reader, 1, 0);
	else if (tag == 0xc5)
		size = take(reader, 2, 1 << 8);
	else if (tag == 0xc6)
		size = take(reader, 4, 1 << 16);
	else
		fail(reader, ERR_ENCODING);
	return borrow(reader, size, min, max);
}

struct view wire_read_text(struct wire_reader *reader, size_t min, size_t max)
{
	uint8_t tag = take_tag(reader);
	struct view text;
	uint64_t size = 0;

	if (tag >= 0xa0 && tag <= 0xbf)
		size = tag & 0x1f;
	else if (tag == 0xd9)
		size = take(reader, 1, 1 << 5);
	else if (tag == 0xda)
		size = take(reader, 2, 1 << 8);
	else if (tag == 0xdb)
		size = take(reader, 4, 1 << 16);
	else
		fail(reader, ERR_ENCODING);
	text = borrow(reader, size, min, max);
	if (!text_is_utf8(text)) {
		fail(reader, ERR_ENCODING);
		text.size = 0;
	}
	return text;
}

void wire_read_fixed(struct wire_reader *reader, uint8_t *out, size_t size)
{
	struct view bytes = wire_read_bytes(reader, size, size);

	if (reader->err == ERR_OK)
		memcpy(out, bytes.data, size);
}

/* Read the number of an array's fields. Each field takes at least one byte,
 * so a number above the bytes left is an error. */
static uint64_t read_count(struct wire_reader *reader)
{
	uint8_t tag = take_tag(reader);
	uint64_t count = 0;

	if (tag >= 0x90 && tag <= 0x9f)
		count = tag & 0x0f;
	else if (tag == 0xdc)
		count = take(reader, 2, 1 << 4);
	else if (tag == 0xdd)
		count = take(reader, 4, 1 << 16);
	else
		return fail(reader, ERR_ENCODING);
	if (count > left(reader))
		return fail(reader, ERR_ENCODING);
	return count;
}

void wire_read_array(struct wire_reader *reader, size_t count)
{
	if (read_count(reader) != count)
		fail(reader, ERR_ENCODING);
}

size_t wire_read_open(struct wire_reader *reader, size_t count)
{
	uint64_t found = read_count(reader);

	if (found < count)
		return (size_t)fail(reader, ERR_ENCODING);
	return (size_t)found - count;
}

/* An array's fields are added to `count`, the number of values to skip. Each
 * value takes at least one byte, so the loop ends when no bytes are left. */
bool wire_read_skip(struct wire_reader *reader, size_t count)
{
	bool is_plain = true;

	while (count > 0 && reader->err == ERR_OK) {
		uint8_t tag = left(reader) > 0 ? *reader->at : 0xc0;

		count--;
		if (tag <= 0x7f || (tag >= 0xcc && tag <= 0xcf))
			wire_read_uint(reader, UINT64_MAX);
		else if (tag >= 0xc4 && tag <= 0xc6)
			wire_read_bytes(reader, 0, SIZE_MAX);
		else if ((tag >= 0xa0 && tag <= 0xbf) ||
			 (tag >= 0xd9 && tag <= 0xdb)) {
			struct view text = wire_read_text(reader, 0, SIZE_MAX);
			is_plain &=
				reader->err != ERR_OK || text_is_plain(text);
		} else
			count += (size_t)read_count(reader);
	}
	return is_plain;
}

size_t wire_read_list(struct wire_reader *reader, size_t min, size_t max)
{
	uint64_t count = read_count(reader);

	if (reader->err == ERR_OK && (count < min || count > max))
		return (size_t)fail(reader, ERR_LENGTH);
	return (size_t)count;
}

void wire_read_fail(struct wire_reader *reader, enum err err)
{
	fail(reader, err);
}

enum err wire_read_end(const struct wire_reader *reader)
{
	if (reader->err == ERR_OK && left(reader) > 0)
		return ERR_ENCODING;
	return reader->err;
}

/* ---- writing ---- */

struct wire_writer wire_writer_of(uint8_t *out, size_t size)
{
	return (struct wire_writer){.data = out, .size = size};
}

/* msgpack-c calls this for each piece of its output. */
static int on_write(void *context, const char *data, size_t size)
{
	struct wire_writer *writer = context;

	if (writer->failed || size > writer->size - writer->used) {
		writer->failed = true;
		return -1;
	}
	if (size > 0)
		memcpy(writer->data + writer->used, data, size);
	writer->used += size;
	return 0;
}

static msgpack_packer packer_of(struct wire_writer *writer)
{
	msgpack_packer packer;

	msgpack_packer_init(&packer, writer, on_write);
	return packer;
}

/* Fail if value is outside [min, max]. The writers below ignore the results of
 * msgpack-c, because on_write sets writer->failed. */
static void check_range(
	struct wire_writer *writer, uint64_t value, uint64_t min, uint64_t max)
{
	if (value < min || value > max)
		writer->failed = true;
}

void wire_write_uint(struct wire_writer *writer, uint64_t value, uint64_t max)
{
	msgpack_packer packer = packer_of(writer);

	check_range(writer, value, 0, max);
	msgpack_pack_uint64(&packer, value);
}

void wire_write_bytes(
	struct wire_writer *writer, struct view bytes, size_t min, size_t max)
{
	msgpack_packer packer = packer_of(writer);

	check_range(writer, bytes.size, min, max);
	msgpack_pack_bin(&packer, bytes.size);
	msgpack_pack_bin_body(&packer, bytes.data, bytes.size);
}

void wire_write_text(
	struct wire_writer *writer, struct view text, size_t min, size_t max)
{
	msgpack_packer packer = packer_of(writer);

	check_range(writer, text.size, min, max);
	if (!text_is_utf8(text))
		writer->failed = true;
	msgpack_pack_str(&packer, text.size);
	msgpack_pack_str_body(&packer, text.data, text.size);
}

void wire_write_array(struct wire_writer *writer, size_t count)
{
	msgpack_packer packer = packer_of(writer);

	msgpack_pack_array(&packer, count);
}

void wire_write_list(
	struct wire_writer *writer, size_t count, size_t min, size_t max)
{
	check_range(writer, count, min, max);
	wire_write_array(writer, count);
}

size_t wire_write_end(const struct wire_writer *writer)
{
	return writer->failed ? 0 : writer->used;
}
