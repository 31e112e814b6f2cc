/* tests/unit/client/clearance_file.c -- the file that proves a clearance: its
 * content is that of the block, and a change of any byte is detected. */
/* test: ci sanitized arm64 */
#include "unit/fixtures/tx_builder.h"

#include <ctype.h>
#include <perch/clearance.h>

#include "base/base45.h"
#include "contract/clearance_file.h"
#include "unit/fixtures/certificate_builder.h"
#include "ledger/signed_batch.h"
#include "support/vectors.h"

enum { RECEIPT_ROOM = 2048 };

static struct {
	struct genesis *genesis;
	struct signers signers;
	struct block block;
	struct certificate certificate;
	uint8_t statement[VOTE_STATEMENT_BYTES_MAX];
	uint8_t header[HEADER_BYTES_MAX];
	uint8_t bytes[BLOCK_BYTES_MAX];
	size_t size;
	uint64_t round; /* round in which the nodes sign the block */
	uint8_t txs[BLOCK_TXS_MAX][1024];
	uint8_t receipts[BLOCK_TXS_MAX][RECEIPT_ROOM];
	uint8_t file[CLEARANCE_FILE_BYTES_MAX];
	size_t file_size;
} scene;

/* The client that verifies a file: the voters that it knows, the movement that
 * it expects, and the clearance that it read last. */
static struct perch_network client;
static struct perch_expected expected;
static struct perch_clearance clearance;

static void begin(void)
{
	memset(&scene, 0, sizeof(scene));

	scene.genesis = genesis_new();
	for (int i = 0; i < NODES; i++)
		signers_set(&scene.signers, &node_keys(i)->key, 1);
	signers_set_needed(&scene.signers, 0);
	client = (struct perch_network){.signers_needed = 2,
		.signer_count = NODES,
		.weights = {1, 1, 1}};
	memcpy(&client.id, &scene.genesis->network, sizeof(client.id));
	memcpy(client.signers, scene.signers.keys, NODES * KEY_SIZE);
	expected = (struct perch_expected){.at = T0 + MINUTE};
}

static void end(void)
{
	free(scene.genesis);
}

AROUND_EACH(begin, end);

static struct id reservation_of(uint64_t number)
{
	return id_of(number + 1000);
}

static void add(
	struct tx_builder *builder, const struct op_receipt *ops, uint64_t code)
{
	size_t at = scene.block.txs_count++;
	size_t size = tx_sign(scene.txs[at], &builder->tx, keys_of(ALICE),
		&scene.genesis->network);
	struct tx_view tx;

	assert_true(size > 0);
	scene.block.txs[at] = view_of(scene.txs[at], size);
	assert_int_equal(tx_open(&tx, scene.block.txs[at]), ERR_OK);
	struct receipt receipt = {.tx = tx.hash, .code = code};
	receipt.ops_count = code == 0 ? builder->tx.ops_count : 0;
	memcpy(receipt.ops, ops, receipt.ops_count * sizeof(*ops));
	size = receipt_encode(scene.receipts[at], RECEIPT_ROOM, &receipt);
	assert_true(size > 0);
	scene.block.receipts[at] = view_of(scene.receipts[at], size);
	scene.block.receipts_count++;
}

/* Add a transaction with `clear` operations. Alice acts as the controller. */
static void add_clear(uint64_t number, uint64_t code, size_t ops)
{
	static struct tx_builder builder;
	uint8_t details[64][DETAIL_CLEARANCE_BYTES_MAX];
	struct op_receipt receipts[64];
	struct id ids[64];

	start_tx(&builder, ALICE, number, T0 + MINUTE, 1);
	for (size_t i = 0; i < ops; i++) {
		ids[i] = reservation_of(number + i * 500);
		struct op_clear op = {
			.reservation = ids[i],
			.nonce = number,
			.movement = MOVEMENT_ARRIVAL,
			.until = (uint64_t)(T0 + 2 * MINUTE),
			.pad_state = 1,
			.measured = (uint64_t)T0,
		};
		struct detail_clearance detail = {
			.port = view_text("east"),
			.pad = view_text("a"),
			.aircraft = view_text("JA001P"),
			.operator_key = keys_of(BOB)->key,
			.movement = MOVEMENT_ARRIVAL,
			.nonce = number,
			.from = (uint64_t)T0,
			.until = (uint64_t)(T0 + 2 * MINUTE),
			.version = 3,
		};

		add_encoded_op(&builder, OP_CLEAR,
			op_clear_encode(builder.bodies[builder.tx.ops_count],
				512, &op));
		size_t size = detail_clearance_encode(
			details[i], sizeof(details[i]), &detail);
		receipts[i] = (struct op_receipt){
			.code = code,
			.reservation = view_of(&ids[i], sizeof(ids[i])),
			.details = view_of(details[i], code == 0 ? size : 0),
		};
	}

	add(&builder, receipts, 0);
}

static void add_reserve_tx(uint64_t number, enum reservation_state became)
{
	static struct tx_builder builder;
	uint8_t details[DETAIL_GRANTED_BYTES_MAX];
	struct id id = reservation_of(number);
	struct detail_granted detail = {
		.port = view_text("east"),
		.pad = view_text("b"),
		.start = (uint64_t)(T0 + HOUR),
		.end = (uint64_t)(T0 + 2 * HOUR),
		.version = 1,
		.state = became,
	};

	start_tx(&builder, ALICE, number, T0 + MINUTE, 0);
	add_reserve(&builder, "east", "b", T0 + HOUR, T0 + 2 * HOUR, "JA002P",
		0, 0);
	struct op_receipt receipt = {
		.reservation = view_of(&id, sizeof(id)),
		.details = view_of(details, detail_granted_encode(details,
						    sizeof(details), &detail)),
	};
	add(&builder, &receipt, 0);
}

/* Make the header, the block, and a certificate with this many signatures. */
static void close_block(size_t signatures)
{
	struct block *block = &scene.block;
	struct header header = {
		.version = 1,
		.network = scene.genesis->network,
		.height = 7,
		.time = (uint64_t)T0,
		.proposer = node_keys(0)->key,
		.tx_root = block_items_root(block->txs, block->txs_count),
		.receipt_root = block_items_root(
			block->receipts, block->receipts_count),
		.engine = view_of("\x91\x01", 2),
	};
	struct block_ref ref;

	block->header = view_of(scene.header,
		header_encode(scene.header, sizeof(scene.header), &header));
	scene.size = block_encode(scene.bytes, sizeof(scene.bytes), block);
	assert_true(scene.size > 0);
	assert_int_equal(block_open(&ref, view_of(scene.bytes, scene.size),
				 &scene.genesis->network),
		ERR_OK);
	struct vote_statement statement = statement_of(&ref);
	statement.round = scene.round;
	struct certificate *certificate = &scene.certificate;
	certificate->statement = view_of(
		scene.statement, vote_statement_encode(scene.statement,
					 sizeof(scene.statement), &statement));
	certificate->signatures_count = 0;
	for (size_t i = 0; i < signatures; i++)
		add_signature(certificate, &statement, node_keys((int)i),
			&scene.genesis->network);
}

static enum err make(uint64_t number)
{
	struct id id = reservation_of(number);

	return clearance_file_make(scene.file, &scene.file_size,
		view_of(scene.bytes, scene.size), &id, &scene.certificate);
}

static enum err open_file(struct clearance_contents *out)
{
	return clearance_file_open(out, view_of(scene.file, scene.file_size),
		&scene.genesis->network, &scene.signers);
}

/* Make a clearance file and return its verified contents. */
static struct clearance_contents open_made(uint64_t number)
{
	struct clearance_contents contents;

	assert_int_equal(make(number), ERR_OK);
	assert_int_equal(open_file(&contents), ERR_OK);
	return contents;
}

static void assert_verdict(enum perch_verdict verdict)
{
	assert_int_equal(perch_clearance_check(&client, scene.file,
				 scene.file_size, &expected, &clearance),
		verdict);
}

/* A file can be made for each transaction, at any position in a block. */
TEST(every_position)
{
	static const size_t counts[] = {1, 2, 3, 5, 6, 7, 8, 11, 64, 129};
	struct clearance_contents contents;

	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
		scene.block.txs_count = scene.block.receipts_count = 0;
		for (uint64_t n = 0; n < counts[i]; n++)
			add_clear(n, 0, 1);
		close_block(2);
		for (uint64_t n = 0; n < counts[i]; n++) {
			struct id id = reservation_of(n);

			contents = open_made(n);
			assert_true(id_equal(&contents.reservation, &id));
			assert_int_equal(contents.nonce, n);
			assert_true(contents.is_clearance);
		}
		assert_int_equal(make(counts[i]), ERR_NOT_FOUND);
	}
}

TEST(contents)
{
	struct clearance_contents contents;

	add_reserve_tx(1, RESERVATION_CONFIRMED);
	add_reserve_tx(2, RESERVATION_WAITLISTED);
	add_clear(3, REFUSAL_PAD_BUSY, 1);
	add_clear(4, 0, 1);
	close_block(3);
	contents = open_made(1);
	assert_false(contents.is_clearance);
	assert_true(view_equal(contents.pad, view_text("b")));
	assert_true(view_equal(contents.aircraft, view_text("JA002P")));
	assert_int_equal(contents.from, T0 + HOUR);
	assert_int_equal(make(2), ERR_NOT_FOUND);
	assert_int_equal(make(3), ERR_NOT_FOUND);
	contents = open_made(4);
	assert_true(contents.is_clearance);
	assert_true(view_equal(contents.aircraft, view_text("JA001P")));
	assert_true(key_equal(&contents.operator_key, &keys_of(BOB)->key));
	assert_int_equal(contents.until, T0 + 2 * MINUTE);
	assert_int_equal(contents.signers, 3);
	assert_int_equal(contents.block.header.height, 7);
}

TEST(a_reassigned_reservation_names_the_spare)
{
	static struct tx_builder builder;
	struct op_reassign op = {reservation_of(1), 1, view_text("JA003P")};
	struct detail_granted detail = {.port = view_text("east"),
		.pad = view_text("b"),
		.state = RESERVATION_CONFIRMED};
	uint8_t details[DETAIL_GRANTED_BYTES_MAX];
	size_t size = detail_granted_encode(details, sizeof(details), &detail);
	struct op_receipt receipt = {
		.reservation = view_of(&op.reservation, ID_SIZE),
		.details = view_of(details, size),
	};

	start_tx(&builder, ALICE, 1, T0 + MINUTE, 0);
	add_encoded_op(&builder, OP_REASSIGN,
		op_reassign_encode(builder.bodies[0], 512, &op));
	add(&builder, &receipt, 0);
	close_block(2);
	assert_true(view_equal(open_made(1).aircraft, op.aircraft));
}

/* A file with 16 signatures, from a block with 80 transactions, fits into one
 * QR code. */
TEST(fits_one_qr_code)
{
	struct clearance_contents contents;

	for (uint64_t n = 0; n < 80; n++)
		add_clear(n, 0, 1);
	scene.round = 1000;
	close_block(16);
	assert_int_equal(make(77), ERR_OK);
	assert_true(scene.file_size <= 2864);
	for (int i = 0; i < 16; i++)
		signers_set(&scene.signers, &node_keys(i)->key, 1);
	scene.signers.needed = 16;
	assert_int_equal(open_file(&contents), ERR_OK);
	/* A transaction with 8 clearances is too large for a file. */
	scene.block.txs_count = scene.block.receipts_count = 0;
	add_clear(1, 0, 8);
	close_block(16);
	assert_int_equal(make(1), ERR_LENGTH);
}

/* Add a flight: two reservations in one transaction. */
static void add_flight(uint64_t number, const char *port)
{
	static struct tx_builder builder;
	struct id ids[2] = {reservation_of(number), reservation_of(number + 1)};
	uint8_t details[DETAIL_GRANTED_BYTES_MAX];
	struct op_receipt receipts[2];
	struct detail_granted detail = {
		.port = view_text(port),
		.pad = view_text("north-1"),
		.start = (uint64_t)(T0 + HOUR),
		.end = (uint64_t)(T0 + 2 * HOUR),
		.version = 1,
		.state = RESERVATION_CONFIRMED,
	};
	size_t size = detail_granted_encode(details, sizeof(details), &detail);

	start_tx(&builder, ALICE, number, T0 + MINUTE, TX_MODE_ALL);
	for (size_t i = 0; i < 2; i++) {
		add_reserve(&builder, port, "north-1", T0 + HOUR, T0 + 2 * HOUR,
			"1581F5FHD23456789012", 1, 1 + i);
		receipts[i] = (struct op_receipt){
			.reservation = view_of(&ids[i], sizeof(ids[i])),
			.details = view_of(details, size),
		};
	}
	add(&builder, receipts, 0);
}

/* Sign the block's first transactions again, with one signature. */
static void batch_first(size_t count)
{
	struct hash hashes[SIGNED_BATCH_MAX];
	struct tx_view txs[SIGNED_BATCH_MAX];
	struct signed_batch batch;

	for (size_t i = 0; i < count; i++) {
		assert_int_equal(tx_open(&txs[i], scene.block.txs[i]), ERR_OK);
		hashes[i] = txs[i].hash;
	}
	signed_batch_sign(
		&batch, hashes, count, keys_of(ALICE), &scene.genesis->network);

	for (size_t i = 0; i < count; i++) {
		uint8_t bytes[sizeof(scene.txs[i])];
		size_t size = signed_batch_write(
			bytes, sizeof(bytes), &batch, i, txs[i].signed_bytes);

		memcpy(scene.txs[i], bytes, size);
		scene.block.txs[i].size = size;
	}
}

/* These are as long as they can be: the signatures, the path of the receipt,
 * and the path in the batch-signed transaction. */
TEST(a_joined_flight_fits_one_qr_code)
{
	for (uint64_t n = 0; n < SIGNED_BATCH_MAX; n++)
		add_flight(2 * n, n == 0 ? "a-port-whose-name-has-32-letters"
					 : "a-name-of-20-letters");
	batch_first(SIGNED_BATCH_MAX);
	for (uint64_t n = SIGNED_BATCH_MAX; n <= BLOCK_TXS_MAX / 2; n++)
		add_clear(100 + n, 0, 1);
	scene.round = 1000;
	close_block(16);
	for (int i = 0; i < 16; i++)
		signers_set(&scene.signers, &node_keys(i)->key, 1);
	scene.signers.needed = 16;

	struct clearance_contents contents = open_made(7);
	assert_int_equal(
		contents.tx.path.size, 1 + SIGNED_BATCH_PATH_MAX * HASH_SIZE);
	assert_int_equal(contents.movement, MOVEMENT_ARRIVAL);
	assert_in_range(scene.file_size, 1, 2864);

	/* With the longest names it would not fit, so libperch does not join
	 * such a flight. Its estimate allows for the largest header and
	 * details.
	 */
	contents = open_made(1);
	assert_int_equal(contents.port.size, 32);
	assert_true(scene.file_size > CLEARANCE_QR_BYTES_MAX);

	struct receipt receipt;
	assert_int_equal(
		receipt_decode(&receipt, scene.block.receipts[0]), ERR_OK);
	size_t largest =
		scene.file_size + HEADER_BYTES_MAX - scene.block.header.size +
		2 * (DETAIL_PRICED_BYTES_MAX - receipt.ops[0].details.size);
	size_t estimate = clearance_file_batched_bytes(
		contents.tx.signed_bytes.size, 2, 16);
	assert_in_range(estimate, largest + sizeof(uint64_t), largest + 64);
}

/* Only the hash in the receipt ties a transaction to the block. The file takes
 * a reservation's operator and aircraft from that transaction. */
TEST(another_transaction_with_a_valid_signature)
{
	static struct tx_builder builder;
	struct clearance_contents contents;
	struct clearance_file file;
	uint8_t bytes[CLEARANCE_FILE_BYTES_MAX];

	add_reserve_tx(1, RESERVATION_CONFIRMED);
	add_reserve_tx(2, RESERVATION_CONFIRMED);
	close_block(2);
	contents = open_made(1);
	memcpy(bytes, scene.file, scene.file_size);
	assert_int_equal(
		clearance_file_decode(&file, view_of(bytes, scene.file_size)),
		ERR_OK);

	start_tx(&builder, BOB, 1, T0 + MINUTE, 0);
	add_reserve(&builder, "east", "b", T0 + HOUR, T0 + 2 * HOUR, "JA666P",
		0, 0);
	size_t size = tx_sign(builder.signed_bytes, &builder.tx, keys_of(BOB),
		&scene.genesis->network);
	struct view others[] = {
		view_of(builder.signed_bytes, size), scene.block.txs[1]};

	for (size_t i = 0; i < 2; i++) {
		file.tx = others[i];
		scene.file_size = clearance_file_encode(
			scene.file, sizeof(scene.file), &file);
		assert_int_equal(open_file(&contents), ERR_ROOT);
	}
}

TEST(every_changed_byte)
{
	struct clearance_contents contents;

	/* Each transaction has two clearances: a changed file could name the
	 * other one. */
	for (uint64_t n = 0; n < 6; n++)
		add_clear(n, 0, 2);
	close_block(3);
	contents = open_made(4);
	for (size_t i = 0; i < scene.file_size; i++) {
		for (unsigned bit = 0; bit < 8; bit++) {
			scene.file[i] ^= (uint8_t)(1u << bit);
			assert_int_not_equal(open_file(&contents), ERR_OK);
			scene.file[i] ^= (uint8_t)(1u << bit);
		}
		scene.file[i] ^= 0xff;
		assert_int_not_equal(open_file(&contents), ERR_OK);
		scene.file[i] ^= 0xff;
	}
	scene.file_size--;
	assert_int_not_equal(open_file(&contents), ERR_OK);
	scene.file_size += 2;
	assert_int_not_equal(open_file(&contents), ERR_OK);
}

/* A file proves its block with the signatures of one round. They prove nothing
 * about another one. */
TEST(the_round)
{
	struct clearance_contents contents;
	struct clearance_file file;
	uint8_t bytes[CLEARANCE_FILE_BYTES_MAX];

	add_clear(1, 0, 1);
	scene.round = 2;
	close_block(2);
	contents = open_made(1);
	assert_int_equal(contents.block.header.height, 7);
	memcpy(bytes, scene.file, scene.file_size);
	assert_int_equal(
		clearance_file_decode(&file, view_of(bytes, scene.file_size)),
		ERR_OK);
	for (file.round = 0; file.round < 4; file.round++) {
		scene.file_size = clearance_file_encode(
			scene.file, sizeof(scene.file), &file);
		assert_int_equal(open_file(&contents),
			file.round == 2 ? ERR_OK : ERR_SIGNATURE);
	}
}

TEST(reasons)
{
	struct clearance_contents contents;

	add_clear(1, 0, 1);
	add_clear(2, 0, 1);
	close_block(2);
	assert_int_equal(make(1), ERR_OK);
	scene.signers.needed = 3;
	assert_int_equal(open_file(&contents), ERR_SIGNERS);
	scene.signers.needed = 1;
	scene.signers.keys[0] = scene.signers.keys[1] = scene.signers.keys[2] =
		keys_of(UNKNOWN_KEY)->key;
	assert_int_equal(open_file(&contents), ERR_SIGNERS);
	scene.genesis->network.bytes[0] ^= 1;
	assert_int_equal(open_file(&contents), ERR_NETWORK);
	scene.genesis->network.bytes[0] ^= 1;
	struct certificate before = scene.certificate;
	uint8_t statement[VOTE_STATEMENT_BYTES_MAX];
	memcpy(statement, before.statement.data, before.statement.size);
	before.statement.data = statement;
	add_clear(3, 0, 1);
	close_block(2);
	scene.certificate = before;
	assert_int_equal(make(1), ERR_ROOT);
}

/* perch_clearance_check compares a clearance with the expected movement. */
TEST(clearance_check)
{
	static const struct {
		struct perch_expected expected;
		enum perch_verdict verdict;
	} rows[] = {
		{{.at = T0}, PERCH_VERDICT_VALID},
		{{.at = T0 + 2 * MINUTE - 1}, PERCH_VERDICT_VALID},
		{{.at = T0 + 2 * MINUTE}, PERCH_VERDICT_EXPIRED},
		{{.at = T0 - 1}, PERCH_VERDICT_EARLY},
		{{"east", "a", "JA001P", 2, T0, false}, PERCH_VERDICT_VALID},
		{{"west", "a", "JA001P", 2, T0, false},
			PERCH_VERDICT_WRONG_PORT},
		{{"east", "b", "JA001P", 2, T0, false},
			PERCH_VERDICT_WRONG_PAD},
		{{"east", "a", "JA001", 2, T0, false},
			PERCH_VERDICT_WRONG_AIRCRAFT},
		{{"east", "a", "JA001P", 1, T0, false},
			PERCH_VERDICT_WRONG_MOVEMENT},
	};

	add_reserve_tx(1, RESERVATION_CONFIRMED);
	add_clear(2, 0, 1);
	close_block(2);
	assert_int_equal(make(2), ERR_OK);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		expected = rows[i].expected;
		assert_verdict(rows[i].verdict);
	}
	assert_string_equal(clearance.aircraft, "JA001P");
	expected = (struct perch_expected){.at = T0 + HOUR};
	client.signers_needed = 3;
	assert_verdict(PERCH_VERDICT_SIGNERS);
	client.signers_needed = 2;
	client.id.bytes[3] ^= 1;
	assert_verdict(PERCH_VERDICT_NETWORK);
	client.id.bytes[3] ^= 1;
	assert_int_equal(make(1), ERR_OK);
	assert_verdict(PERCH_VERDICT_NOT_CLEARANCE);
	expected.reservation_will_do = true;
	assert_verdict(PERCH_VERDICT_VALID);
	assert_false(clearance.is_clearance);
	assert_string_equal(clearance.aircraft, "JA002P");
	assert_string_equal(
		perch_verdict_name(PERCH_VERDICT_EXPIRED), "expired");
	for (int i = 0; i <= PERCH_VERDICT_EXPIRED; i++)
		assert_string_not_equal(
			perch_verdict_text((enum perch_verdict)i, "en"),
			perch_verdict_text((enum perch_verdict)i, "ja"));
}

static enum perch_verdict check_text(const char *text, size_t size)
{
	return perch_clearance_check(
		&client, (const uint8_t *)text, size, &expected, &clearance);
}

/* perch_clearance_check accepts the text of a QR code, as readers return it. */
TEST(the_text_of_a_qr_code)
{
	static char text[3 * CLEARANCE_FILE_BYTES_MAX];
	static char marked[sizeof(text) + 32];
	size_t size;

	add_clear(2, 0, 1);
	/* The last byte of the second file is a line end: its round. */
	for (scene.round = 0; scene.round <= 10; scene.round += 10) {
		close_block(2);
		assert_int_equal(make(2), ERR_OK);
		struct view file = view_of(scene.file, scene.file_size);
		memcpy(text, " \r\n", 3);
		size = 3 + base45_encode(text + 3, file);
		assert_int_equal(
			check_text(text + 3, size - 3), PERCH_VERDICT_VALID);
		text[size] = '\n';
		assert_int_equal(
			check_text(text, size + 1), PERCH_VERDICT_VALID);
		/* Windows writes a mark first, and zbarimg the code's kind. */
		snprintf(marked, sizeof(marked), "\xef\xbb\xbfQR-Code:%.*s\r\n",
			(int)size - 3, text + 3);
		assert_int_equal(check_text(marked, strlen(marked)),
			PERCH_VERDICT_VALID);
		assert_int_equal(check_text(marked + 3, strlen(marked + 3)),
			PERCH_VERDICT_VALID);
		for (size_t i = 0; i < size; i++)
			text[i] = (char)tolower(text[i]);
		assert_int_equal(check_text(text, size), PERCH_VERDICT_VALID);
		assert_int_equal(
			check_text(text, size - 1), PERCH_VERDICT_ENCODING);
	}
	/* The longest text that is decoded has 4430 letters. */
	memset(text, '0', sizeof(text));
	for (size = 4428; size < 4434; size++)
		assert_int_equal(
			check_text(text, size), PERCH_VERDICT_ENCODING);
	assert_int_equal(
		check_text(text, sizeof(text)), PERCH_VERDICT_ENCODING);
	text[0] = (char)0xc2;
	text[1] = (char)0x99;
	assert_int_equal(
		check_text(text, sizeof(text)), PERCH_VERDICT_ENCODING);
	assert_int_equal(check_text(text, 1), PERCH_VERDICT_ENCODING);
	assert_int_equal(check_text(text, 0), PERCH_VERDICT_ENCODING);
	assert_int_equal(check_text(" \n", 2), PERCH_VERDICT_ENCODING);
}

/* A clearance stays valid if the voters change before the landing. */
TEST(signed_by_former_voters)
{
	add_clear(2, 0, 1);
	close_block(2);
	assert_int_equal(make(2), ERR_OK);
	/* Three other nodes vote now. Each replaced an earlier voter. */
	for (size_t i = 0; i < 6; i++) {
		struct perch_voter_change *change = &client.changes[i];

		*change = (struct perch_voter_change){
			.height = 8 + i,
			.time = T0,
			.key = {{(uint8_t)(1 + i)}},
			.weight = i % 2,
		};
		if (i % 2 == 0)
			client.signers[i / 2] = change->key;
		else
			memcpy(&change->key, &scene.signers.keys[i / 2],
				KEY_SIZE);
	}
	client.signer_count = 3;
	client.change_count = 6;
	assert_verdict(PERCH_VERDICT_VALID);
	/* If one signer was replaced before the block was made, only the other
	 * one was a voter then: one signature is too few. */
	client.changes[0].height = 5;
	client.changes[1].height = 6;
	assert_verdict(PERCH_VERDICT_SIGNERS);
	client.changes[0].height = 8;
	client.changes[1].height = 9;
	/* A former voter's signature is valid for one day after the change. */
	for (size_t i = 0; i < 6; i++)
		client.changes[i].time = T0 + MINUTE - 24 * HOUR;
	assert_verdict(PERCH_VERDICT_SIGNERS);
}

/* A file that another implementation made is accepted (schemas/vectors.txt). */
static void check_vector(const char *label)
{
	static struct vector file, value;
	struct signers signers = {
		.needed = 2, .count = 3, .weights = {1, 1, 1}};
	struct clearance_contents contents;
	struct certificate certificate;
	struct vote_statement statement;
	struct hash network;

	vectors_find(&value, "", "network");
	memcpy(&network, value.bytes, sizeof(network));
	for (int i = 0; i < 3; i++) {
		char name[32];

		snprintf(name, sizeof(name), "signer_%d", i);
		vectors_find(&value, "", name);
		memcpy(&signers.keys[i], value.bytes, KEY_SIZE);
	}
	vectors_find(&file, "clearance_file", label);
	struct view bytes = view_of(file.bytes, file.size);
	assert_int_equal(
		clearance_file_open(&contents, bytes, &network, &signers),
		ERR_OK);
	assert_true(contents.is_clearance);
	assert_true(view_equal(contents.port, view_text("narita")));
	assert_true(view_equal(contents.aircraft, view_text("JA001P")));
	assert_int_equal(contents.nonce, 3);
	assert_int_equal(contents.until - contents.from, 89000);
	vectors_find(&value, "certificate", label);
	assert_int_equal(certificate_decode(&certificate,
				 view_of(value.bytes, value.size)),
		ERR_OK);
	assert_int_equal(certificate_verify(
				 &statement, &certificate, &network, &signers),
		ERR_OK);
	assert_true(hash_equal(&statement.hash, &contents.block.hash));
	signers.needed = 3;
	assert_int_equal(
		clearance_file_open(&contents, bytes, &network, &signers),
		ERR_SIGNERS);

	/* The signers are a quorum without the other voter, too. */
	signers.needed = 2;
	signers.weights[1] = 0;
	assert_int_equal(
		clearance_file_open(&contents, bytes, &network, &signers),
		statement.voter_set_count > 0 ? ERR_SIGNERS : ERR_OK);
}

TEST(the_vectors)
{
	check_vector("cleared");
	check_vector("voted"); /* signed in round 3 of engine `bft` */
}
