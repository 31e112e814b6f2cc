/* ledger/tx.c -- open, verify and build transactions.
 *
 * The identity of a transaction is the hash of its body. So a second signature
 * over the same body does not make another transaction.
 */
#include "ledger/block.h"

#include <string.h>

#include "base/check.h"
#include "ledger/envelope.h"
#include "ledger/signed_batch.h"
#include "wire/explain.h"
#include "wire/wire.h"

/* Write everything but the hash. After an error, the content of `tx` is
 * undefined. */
static enum err decode(struct tx_view *tx, struct view bytes)
{
	struct envelope envelope;
	enum err err;

	if (bytes.size > TX_BYTES_MAX)
		return ERR_LENGTH;
	err = envelope_decode(&envelope, bytes);
	if (err != ERR_OK)
		return err;
	if (envelope.version != ENCODING_VERSION)
		return ERR_VERSION;
	if (envelope.type != MESSAGE_TX)
		return ERR_TYPE;
	if (envelope.signature.size < SIGNATURE_SIZE)
		return ERR_SIGNATURE;
	tx->path = view_of(envelope.signature.data + SIGNATURE_SIZE,
		envelope.signature.size - SIGNATURE_SIZE);
	if (tx->path.size > 0 && !signed_batch_path_is_valid(tx->path))
		return ERR_SIGNATURE;
	err = tx_decode(&tx->body, envelope.body);
	if (err != ERR_OK)
		return err;
	if (!key_equal(&tx->body.wallet, &envelope.sender))
		return ERR_KEY;

	tx->bytes = bytes;
	tx->signed_bytes = envelope.body;
	memcpy(tx->signature.bytes, envelope.signature.data, SIGNATURE_SIZE);
	return ERR_OK;
}

enum err tx_open(struct tx_view *out, struct view bytes)
{
	struct tx_view tx;
	enum err err = decode(&tx, bytes);

	if (err != ERR_OK)
		return err;
	tx.hash = hash_bytes(tx.signed_bytes);
	*out = tx;
	return ERR_OK;
}

void tx_open_again(
	struct tx_view *out, struct view bytes, const struct hash *hash)
{
	enum err err = decode(out, bytes);

	CHECK(err == ERR_OK);
	out->hash = *hash;
}

void tx_read_id(struct key *wallet, struct id *id, struct view bytes)
{
	struct envelope envelope;
	enum err err = envelope_decode(&envelope, bytes);
	CHECK(err == ERR_OK);

	/* The body is an array of five fields (`tx` in ledger.cddl). Its
	 * wallet is the sender. */
	struct wire_reader reader = wire_reader_of(envelope.body);
	wire_read_array(&reader, 5);
	wire_read_fixed(&reader, id->bytes, ID_SIZE);
	CHECK(reader.err == ERR_OK);
	*wallet = envelope.sender;
}

struct hash receipt_read_tx(struct view bytes)
{
	struct wire_reader reader = wire_reader_of(bytes);
	struct hash tx;

	/* The hash is the first of three fields (`receipt` in ledger.cddl). */
	wire_read_array(&reader, 3);
	wire_read_fixed(&reader, tx.bytes, HASH_SIZE);
	CHECK(reader.err == ERR_OK);
	return tx;
}

bool tx_is_plain(const struct tx_view *tx)
{
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		struct wire_reader reader =
			wire_reader_of(tx->body.ops[i].body);

		/* A malformed operation passes here: see
		 * tx_ops_are_canonical. */
		if (!wire_read_skip(&reader, 1))
			return false;
	}
	return true;
}

bool op_is_booking(uint64_t kind)
{
	static const uint8_t kinds[] = {OP_RESERVE, OP_CONFIRM, OP_AMEND,
		OP_CANCEL, OP_JOIN, OP_SPLIT, OP_REGISTER_AIRCRAFT,
		OP_DESCRIBE_AIRCRAFT};

	for (size_t i = 0; i < sizeof(kinds); i++) {
		if (kind == kinds[i])
			return true;
	}
	return false;
}

bool tx_is_urgent(const struct tx *tx)
{
	for (size_t i = 0; i < tx->ops_count; i++) {
		if (!op_is_booking(tx->ops[i].kind))
			return true;
	}
	return false;
}

bool tx_is_emergency(const struct tx_view *tx)
{
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		uint64_t kind = tx->body.ops[i].kind;

		if (kind != OP_DECLARE_EMERGENCY && kind != OP_ABORT_TAKE_OFF &&
			kind != OP_STOP_PAD &&
			kind != OP_DECLARE_EMERGENCY_V2 &&
			kind != OP_ABORT_TAKE_OFF_V2)
			return false;
	}
	return tx->body.ops_count > 0;
}

bool tx_ops_are_canonical(const struct tx_view *tx)
{
	for (size_t i = 0; i < tx->body.ops_count; i++) {
		const struct op *op = &tx->body.ops[i];
		const struct schema_rule *rule =
			schema_of_op((uint8_t)op->kind);

		if (rule != NULL && !schema_accepts(rule, op->body))
			return false;
	}
	return true;
}

enum err tx_verify(const struct tx_view *tx, const struct hash *network)
{
	if (tx->path.size == 0)
		return signature_check(&tx->signature, &tx->body.wallet,
			message_name(MESSAGE_TX), network, tx->signed_bytes);

	struct seal seal = seal_of(tx);
	return seal_verify(&seal, network);
}

enum err tx_verify_once(struct seals *seals, const struct tx_view *tx,
	const struct hash *network)
{
	if (tx->path.size == 0)
		return tx_verify(tx, network);

	struct seal seal = seal_of(tx);
	for (size_t i = seals->count; i-- > 0;) {
		if (seal_equal(&seal, &seals->valid[i]))
			return ERR_OK;
	}

	enum err err = seal_verify(&seal, network);
	CHECK(seals->count < BLOCK_TXS_MAX);
	if (err == ERR_OK)
		seals->valid[seals->count++] = seal;
	return err;
}

size_t tx_sign(uint8_t *out, const struct tx *body, const struct keypair *pair,
	const struct hash *network)
{
	uint8_t bytes[TX_BYTES_MAX];

	CHECK(key_equal(&body->wallet, &pair->key));
	size_t size = tx_encode(bytes, sizeof(bytes), body);
	if (size == 0)
		return 0;
	return envelope_build(out, TX_BYTES_MAX, MESSAGE_TX,
		view_of(bytes, size), pair, network);
}
