/* tests/fuzz/differ.c -- compares our msgpack reader with msgpack-c.
 *
 * If our reader accepts a value, msgpack-c must unpack it, and pack it again to
 * the same bytes. Conversely, our reader must accept each value that msgpack-c
 * packs, if it has only unsigned integers, bytes, text and arrays. So msgpack-c
 * gets valid input only.
 */
#include <string.h>

#include <msgpack.h>

#include "base/check.h"
#include "fuzz/targets.h"
#include "support/wire_any.h"

enum { INPUT_MAX = 1 << 16, ITEMS_MAX = 20 };

static void check_repacked(struct view bytes)
{
	msgpack_sbuffer buffer;
	msgpack_packer packer;
	msgpack_unpacked result;
	size_t used = 0;

	msgpack_unpacked_init(&result);
	CHECK(msgpack_unpack_next(&result, (const char *)bytes.data, bytes.size,
		      &used) == MSGPACK_UNPACK_SUCCESS);
	CHECK(used == bytes.size);
	msgpack_sbuffer_init(&buffer);
	msgpack_packer_init(&packer, &buffer, msgpack_sbuffer_write);
	CHECK(msgpack_pack_object(&packer, result.data) == 0);
	CHECK(view_equal(view_of(buffer.data, buffer.size), bytes));
	msgpack_sbuffer_destroy(&buffer);
	msgpack_unpacked_destroy(&result);
}

/* ---- values that msgpack-c packs ---- */

static struct view take(struct view *script, size_t size)
{
	struct view taken = view_of(
		script->data, size < script->size ? size : script->size);

	script->data += taken.size;
	script->size -= taken.size;
	return taken;
}

static uint64_t take_number(struct view *script, size_t width)
{
	struct view bytes = take(script, width);
	uint64_t number = 0;

	for (size_t i = 0; i < bytes.size; i++)
		number = number << 8 | bytes.data[i];
	return number;
}

/* Pack a value that the script's first bytes describe. */
static void pack(msgpack_packer *packer, struct view *script, unsigned depth)
{
	uint64_t kind = take_number(script, 1);
	struct view bytes;
	size_t count;

	if (kind % 4 == 0) {
		msgpack_pack_uint64(packer, take_number(script, kind / 4 % 9));
	} else if (kind % 4 == 1 && depth > 0) {
		count = kind / 4 % ITEMS_MAX;
		msgpack_pack_array(packer, count);
		for (size_t i = 0; i < count; i++)
			pack(packer, script, depth - 1);
	} else {
		bytes = take(script, take_number(script, 1 + kind / 4 % 2));
		if (kind % 4 == 2 && text_is_utf8(bytes)) {
			msgpack_pack_str(packer, bytes.size);
			msgpack_pack_str_body(packer, bytes.data, bytes.size);
		} else {
			msgpack_pack_bin(packer, bytes.size);
			msgpack_pack_bin_body(packer, bytes.data, bytes.size);
		}
	}
}

static bool is_accepted(struct view bytes)
{
	/* Each byte of a script gives one list at most, so this suffices. */
	static uint8_t again[ITEMS_MAX * (INPUT_MAX + 1)];
	struct wire_writer writer = wire_writer_of(again, sizeof(again));

	if (!wire_any(bytes, &writer))
		return false;
	CHECK(view_equal(view_of(again, wire_write_end(&writer)), bytes));
	return true;
}

void fuzz_differ(struct view bytes)
{
	msgpack_sbuffer buffer;
	msgpack_packer packer;

	if (bytes.size > INPUT_MAX)
		return;
	if (is_accepted(bytes))
		check_repacked(bytes);
	msgpack_sbuffer_init(&buffer);
	msgpack_packer_init(&packer, &buffer, msgpack_sbuffer_write);
	pack(&packer, &bytes, WIRE_ANY_DEPTH);
	CHECK(is_accepted(view_of(buffer.data, buffer.size)));
	msgpack_sbuffer_destroy(&buffer);
}
