/* corpus/variants.c -- see variants.h. */
#include "variants.h"

#include <string.h>

#include "base/check.h"
#include "wire/wire.h"

enum { VARIED_OPS_MAX = 2, VARIED_FIELDS_MAX = 24, SIGNERS_MAX = 9 };

struct variants {
	struct state *state;
	struct hasher digest;
	struct tx tx;
};

static void dry_run(struct variants *all, const struct tx *body)
{
	static uint8_t scratch[RECEIPT_SCRATCH], encoded[RECEIPT_BYTES_MAX];
	struct arena *arena = state_arena(all->state);
	arena_mark mark = arena_now(arena);
	struct tx_view tx = {.body = *body};
	struct receipt receipt;
	bool member_free = true;

	(void)contract_execute(
		all->state, &tx, 0, &member_free, &receipt, scratch, NULL);
	size_t size = receipt_encode(encoded, sizeof(encoded), &receipt);
	hash_add(&all->digest, view_of(encoded, size));

	if (receipt.ops_count > 0 && receipt.ops[0].code == REFUSAL_GRANTED) {
		struct hash root = state_root(all->state);

		hash_add(&all->digest, view_of(&root, sizeof(root)));
	}
	arena_rollback(arena, mark);
}

/* Run the transaction with other bytes in place of a field of one operation. */
static void replace(struct variants *all, struct op *op, struct view field,
	struct view with)
{
	uint8_t bytes[2 * OP_BODY_BYTES_MAX];
	struct view body = op->body;
	size_t before = (size_t)(field.data - body.data);
	size_t after = body.size - before - field.size;

	if (view_equal(field, with))
		return;
	memcpy(bytes, body.data, before);
	memcpy(bytes + before, with.data, with.size);
	memcpy(bytes + before + with.size, field.data + field.size, after);

	op->body = view_of(bytes, before + with.size + after);
	dry_run(all, &all->tx);
	op->body = body;
}

static void vary_number(
	struct variants *all, struct op *op, struct view field, uint64_t value)
{
	uint64_t now = (uint64_t)state_time(all->state);
	const uint64_t others[] = {value + 1, value - 1, 0, now, now + 1,
		value - 60000, value + 60000};
	bool is_time =
		value > now / 2 && value < now + now / 2 && value != PRICE_ANY;
	size_t count = is_time ? 7 : value > 1 ? 3 : value + 1;

	for (size_t i = 0; i < count; i++) {
		uint8_t bytes[9];
		struct wire_writer writer =
			wire_writer_of(bytes, sizeof(bytes));

		wire_write_uint(&writer, others[i], UINT64_MAX);
		replace(all, op, field,
			view_of(bytes, wire_write_end(&writer)));
	}
}

/* The first byte of a msgpack value gives its type. */
static void vary_field(struct variants *all, struct op *op, struct view field)
{
	static const char *const texts[] = {
		"\240", "\241b", "\242X2", "\243a/b", "\244east"};
	static const uint8_t zero_key[2 + KEY_SIZE] = {0xc4, KEY_SIZE};
	struct wire_reader reader = wire_reader_of(field);
	uint64_t number = wire_read_uint(&reader, UINT64_MAX);

	if (reader.err == ERR_OK) {
		vary_number(all, op, field, number);
	} else if (field.data[0] > 0xa0 && field.data[0] <= 0xbf) {
		for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
			replace(all, op, field, view_text(texts[i]));
	} else if (field.data[0] == 0xc4) {
		replace(all, op, field,
			field.size == sizeof(zero_key)
				? view_of(zero_key, sizeof(zero_key))
				: view_of("\304", 2));
	}
}

/* Walk through the values without the schema, which later releases extend. */
static void vary_op(struct variants *all, struct op *op)
{
	struct wire_reader reader = wire_reader_of(op->body);

	for (int i = 0; i < VARIED_FIELDS_MAX && reader.at < reader.end; i++) {
		struct wire_reader list = reader;
		const uint8_t *from = reader.at;

		wire_read_list(&list, 0, UINT16_MAX);
		if (list.err == ERR_OK) {
			reader = list;
			continue;
		}

		wire_read_skip(&reader, 1);
		if (reader.err != ERR_OK)
			return;
		vary_field(all, op, view_of(from, (size_t)(reader.at - from)));
	}
}

struct hash variants_digest(struct state *state, const struct tx *tx,
	const struct tx *earlier, size_t earlier_count)
{
	struct variants all = {.state = state, .tx = *tx};

	hash_start(&all.digest);
	for (size_t i = 0; i < tx->ops_count && i < VARIED_OPS_MAX; i++)
		vary_op(&all, &all.tx.ops[i]);

	for (uint32_t i = 0; i < state_party_count(state) && i < SIGNERS_MAX;
		i++) {
		all.tx.wallet = state_party_key(state, i);
		dry_run(&all, &all.tx);
	}

	for (size_t i = 0; i < earlier_count; i++) {
		all.tx = earlier[i];
		all.tx.id = tx->id;
		all.tx.valid_until = tx->valid_until;
		dry_run(&all, &all.tx);
	}
	return hash_end(&all.digest);
}
