/* wire/wire.h -- a bounded reader and writer of canonical msgpack.
 *
 * Values are unsigned integers, bytes (bin), UTF-8 text (str) and arrays of a
 * known length, each in its shortest encoding. So a value has exactly one
 * encoding. The reader works on borrowed bytes and allocates nothing. After the
 * first error it stops for good: every later read returns zero or an empty
 * view. msgpack-c is used for packing only, never on bytes from a network.
 *
 * The codecs of whole messages are generated from schemas/ and use this file.
 */
#ifndef PERCH_WIRE_WIRE_H
#define PERCH_WIRE_WIRE_H

#include "base/err.h"
#include "base/view.h"

/* ---- reading ---- */

struct wire_reader {
	const uint8_t *at;
	const uint8_t *end;
	enum err err; /* first error, or ERR_OK */
};

struct wire_reader wire_reader_of(struct view bytes);

/* Read a number. Errors of this and all other reads: ERR_ENCODING: another
 * type, a longer encoding than needed, or missing bytes; ERR_LENGTH: outside
 * the given limits. */
uint64_t wire_read_uint(struct wire_reader *reader, uint64_t max);
/* Borrow `min` to `max` bytes from the reader. */
struct view wire_read_bytes(struct wire_reader *reader, size_t min, size_t max);
/* Borrow a text of `min` to `max` bytes, which must be valid UTF-8. */
struct view wire_read_text(struct wire_reader *reader, size_t min, size_t max);
/* Copy exactly `size` bytes to `out`, which stays unchanged on an error. */
void wire_read_fixed(struct wire_reader *reader, uint8_t *out, size_t size);
/* Read the head of an array that has exactly `count` fields. */
void wire_read_array(struct wire_reader *reader, size_t count);
/* Read the head of an array that later releases may extend. It must have at
 * least `count` fields. Return how many more it has. */
size_t wire_read_open(struct wire_reader *reader, size_t count);
/* Skip `count` values of any kind. Return false if one of them has a text with
 * a hidden character. */
bool wire_read_skip(struct wire_reader *reader, size_t count);
/* Read the head of a list of `min` to `max` fields. Return their number, or 0
 * on an error. */
size_t wire_read_list(struct wire_reader *reader, size_t min, size_t max);

/* Stop reading, with an error that the caller has found. */
void wire_read_fail(struct wire_reader *reader, enum err err);

/* Return the first error. ERR_ENCODING if bytes are left over. */
MUST_CHECK enum err wire_read_end(const struct wire_reader *reader);

/* ---- writing ---- */

struct wire_writer {
	uint8_t *data;
	size_t size;
	size_t used;
	bool failed; /* a value did not fit or was outside its limits */
};

/* Make a writer that writes at most `size` bytes to `out`. */
struct wire_writer wire_writer_of(uint8_t *out, size_t size);

/* Write a value. The limits are those for reading, so a reader accepts
 * everything that is written without a failure. */
void wire_write_uint(struct wire_writer *writer, uint64_t value, uint64_t max);
void wire_write_bytes(
	struct wire_writer *writer, struct view bytes, size_t min, size_t max);
void wire_write_text(
	struct wire_writer *writer, struct view text, size_t min, size_t max);
void wire_write_array(struct wire_writer *writer, size_t count);
void wire_write_list(
	struct wire_writer *writer, size_t count, size_t min, size_t max);

/* Return the number of bytes written, or 0 if a write failed. */
size_t wire_write_end(const struct wire_writer *writer);

/* True if text is well-formed UTF-8: no overlong forms, no surrogates (Unicode,
 * table 3-7). */
bool text_is_utf8(struct view text);

/* One character of a text. Controls, direction marks and characters without a
 * width are hidden. Texts that differ only in these look the same, and some of
 * them control a terminal. */
struct character {
	size_t size; /* length in bytes */
	uint32_t code;
	bool visible;
};
/* Return the first character of a text, which must not be empty. A byte that is
 * not valid UTF-8 counts as a hidden U+FFFD. */
struct character text_first(struct view text);
/* True if text has no hidden character. */
bool text_is_plain(struct view text);
/* Replace each hidden character by `?`, before printing to a terminal. */
void text_make_plain(char *text);

#endif
