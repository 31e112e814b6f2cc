/* evaluator/operators.c -- see operators.h. The keys in the archive are:
 *
 *   'K' key    the last party that had a replaced key, and a height at which
 *              it had it
 */
#include "operators.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"

enum { HOLDER_BYTES = 4 + 8 };
#define NOBODY UINT32_MAX

struct view operators_subject(struct operator_number *room, uint32_t party)
{
	big_put32(room->bytes, party);
	return view_of(room->bytes, sizeof(room->bytes));
}

uint32_t operators_number(const struct state *state, const struct key *key)
{
	uint32_t party = NOBODY;
	bool is_known = state_party_number(state, key, &party);

	CHECK(is_known);
	return party;
}

struct record_party operators_record(const struct state *state, uint32_t party)
{
	struct key key = state_party_key(state, party);
	struct record_party record;
	bool is_known = state_party(state, &key, &record);

	CHECK(is_known);
	return record;
}

/* ---- former keys ---- */

size_t operators_own_keys(const struct state *state, const struct key *key,
	struct key out[OWN_KEYS_MAX])
{
	struct record_account account;
	uint32_t party;
	size_t count = 1;

	out[0] = *key;
	if (!state_key(state, key, &party, NULL))
		return count;

	out[0] = state_party_key(state, party);
	state_account(state, party, &account);
	for (size_t i = 0; i < account.keys_count; i++) {
		if (account.keys[i].role == DEVICE_REPLACED)
			out[count++] = account.keys[i].key;
	}
	return count;
}

/* A backup can bring an old block after newer ones. */
void operators_add_key(struct archive *archive, const struct key *key,
	uint32_t party, uint64_t height)
{
	uint8_t bytes[ARCHIVE_PREFIX_MAX], value[HOLDER_BYTES];
	struct view name = archive_prefix(bytes, 'K', view_of(key, KEY_SIZE));
	struct view old = archive_get(archive, name);

	if (old.size == HOLDER_BYTES && big_get64(old.data + 4) > height)
		return;
	big_put32(value, party);
	big_put64(value + 4, height);
	archive_put(archive, name, view_of(value, sizeof(value)));
}

/* Follow a party's key through a block's replacements, from this operation on.
 */
static struct key key_after_block(const struct block *body, size_t tx_index,
	size_t op_index, struct key key)
{
	struct op_replace_key change;
	struct receipt receipt;
	struct tx_view tx;

	for (size_t i = tx_index; i < body->txs_count; i++) {
		CHECK(tx_open(&tx, body->txs[i]) == ERR_OK &&
			receipt_decode(&receipt, body->receipts[i]) == ERR_OK);

		for (size_t k = i == tx_index ? op_index : 0;
			k < receipt.ops_count; k++) {
			const struct op *op = &tx.body.ops[k];

			if (op->kind == OP_REPLACE_KEY &&
				receipt.ops[k].code == REFUSAL_GRANTED &&
				op_replace_key_decode(&change, op->body) ==
					ERR_OK &&
				key_equal(&change.party, &key))
				key = change.by;
		}
	}
	return key;
}

void operators_add_replacement(struct archive *archive,
	const struct state *state, const struct block *body, size_t tx_index,
	size_t op_index, const struct op *op)
{
	struct op_replace_key change;

	CHECK(op_replace_key_decode(&change, op->body) == ERR_OK);
	struct key last =
		key_after_block(body, tx_index, op_index, change.party);
	operators_add_key(archive, &change.party,
		operators_number(state, &last), state_height(state));
}

struct view operators_find(struct operator_number *room,
	const struct archive *archive, const struct state *state,
	struct view wallet)
{
	uint8_t bytes[ARCHIVE_PREFIX_MAX];
	struct key key;
	uint32_t party;

	memcpy(&key, wallet.data, KEY_SIZE);
	if (state_key(state, &key, &party, NULL))
		return operators_subject(room, party);

	struct view holder =
		archive_get(archive, archive_prefix(bytes, 'K', wallet));
	return operators_subject(room,
		holder.size == HOLDER_BYTES ? big_get32(holder.data) : NOBODY);
}
