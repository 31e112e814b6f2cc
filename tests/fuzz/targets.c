/* tests/fuzz/targets.c -- the list of targets, and the code of the short ones.
 */
#include "fuzz/targets.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/base45.h"
#include "base/check.h"
#include "client/clearance_text.h"
#include "contract/clearance_file.h"
#include "controller/drivers/program/pad_report.h"
#include "gen/common.h"
#include "gen/request.h"
#include "gen/table.h"
#include "ledger/envelope.h"
#include "ledger/signed_batch.h"
#include "support/wire_any.h"
#include "wire/explain.h"
#include "wire/wire.h"

enum { INPUT_MAX = 1 << 17 };

/* Decode the input by a schema rule, and check the result with wire_check. The
 * table of the schemas must give the same result as the decoder. Inputs above
 * INPUT_MAX exceed every limit. */
static enum err decode(const struct schema_rule *rule, struct view bytes)
{
	static uint8_t scratch[INPUT_MAX];

	if (bytes.size > sizeof(scratch))
		return ERR_LENGTH;
	enum err err = wire_check(rule, bytes, scratch, sizeof(scratch));
	CHECK(schema_accepts(rule, bytes) == (err == ERR_OK));
	return err;
}

/* Decode the body of each operation by its own schema. */
static void decode_ops(struct view body)
{
	struct tx tx;

	if (tx_decode(&tx, body) != ERR_OK)
		return;
	for (size_t i = 0; i < tx.ops_count; i++) {
		const struct schema_rule *rule =
			schema_of_op((uint8_t)tx.ops[i].kind);

		if (rule != NULL)
			(void)decode(rule, tx.ops[i].body);
	}
}

/* Decode a frame as a service does: the envelope, the message in it, and the
 * transaction in a submission. */
static void fuzz_frame(struct view bytes)
{
	struct envelope envelope;
	const struct schema_rule *rule;
	struct submit submit;

	if (decode(schema_find("envelope"), bytes) != ERR_OK)
		return;
	CHECK(envelope_decode(&envelope, bytes) == ERR_OK);
	rule = schema_of_message((uint8_t)envelope.type);
	if (rule == NULL || decode(rule, envelope.body) != ERR_OK)
		return;
	if (envelope.type == MESSAGE_TX)
		decode_ops(envelope.body);
	if (envelope.type == MESSAGE_SUBMIT) {
		CHECK(submit_decode(&submit, envelope.body) == ERR_OK);
		fuzz_frame(submit.tx);
	}
}

/* Decode a compact frame as a service or a client does. A frame that opens is
 * the only one for its id, type and body. */
static void fuzz_compact(struct view bytes)
{
	static const struct key sender = {{1}};
	static uint8_t again[INPUT_MAX];
	struct envelope envelope;

	if (bytes.size > sizeof(again) ||
		compact_open(&envelope, bytes, &sender) != ERR_OK)
		return;
	size_t size = compact_build(again, bytes.size, bytes.data,
		(enum message_type)envelope.type, envelope.body);
	CHECK(view_equal(view_of(again, size), bytes));
	(void)decode(schema_of_message((uint8_t)envelope.type), envelope.body);
}

/* Describe the first wrong byte of a frame. The text must be printable. */
static void fuzz_explain(struct view bytes)
{
	static const enum err errors[] = {ERR_ENCODING, ERR_LENGTH, ERR_TEXT};
	struct envelope envelope;
	char text[EXPLAIN_TEXT_SIZE];

	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		memset(text, 0xff, sizeof(text));
		if (explain_frame(text, bytes, errors[i])) {
			CHECK(memchr(text, 0, sizeof(text)) != NULL);
			CHECK(text[0] != 0 && text_is_plain(view_text(text)));
		} else {
			CHECK(envelope_decode(&envelope, bytes) == ERR_OK);
		}
		(void)explain_tx(text, bytes, errors[i]);
	}
}

static bool block_header_of(struct view bytes, struct header *out)
{
	static struct block block;

	return block_decode(&block, bytes) == ERR_OK &&
	       header_decode(out, block.header) == ERR_OK;
}

/* All that tx_open and block_open accept must also decode completely. */
static void fuzz_open(struct view bytes)
{
	struct hash network = {{0}};
	struct tx_view tx;
	struct block_ref block;
	struct header header;

	if (tx_open(&tx, bytes) == ERR_OK) {
		CHECK(decode(schema_find("envelope"), bytes) == ERR_OK);
		CHECK(decode(schema_find("tx"), tx.signed_bytes) == ERR_OK);
		CHECK(tx_verify(&tx, &network) != ERR_OK);
		/* Only a path leads away from the transaction's hash. */
		struct seal seal = seal_of(&tx);
		CHECK(hash_equal(&seal.hash, &tx.hash) == (tx.path.size == 0));
	}
	/* Use the network id that the block itself names. */
	if (block_header_of(bytes, &header))
		network = header.network;
	if (block_open(&block, bytes, &network) == ERR_OK) {
		CHECK(decode(schema_find("header"), block.header_bytes) ==
			ERR_OK);
		enum err err = block_verify(&block, &network);
		CHECK(err == ERR_OK || err == ERR_SIGNATURE);
	}
}

/* Read a line of a pad program. If it is accepted, its parts make the same
 * report again. */
static void fuzz_pad_report(struct view bytes)
{
	static const struct driver_setup setup = {
		.pad_count = 2, .pads = {"A", "B"}};
	static const char *const words[] = {"unknown", "empty", "occupied",
		"unknown", "departed", "landed"};
	struct pad_report report, again;
	char line[128];

	if (pad_report_read(&report, &setup, bytes) != NULL)
		return;
	CHECK(text_is_plain(view_text(report.refusal)));
	for (size_t i = 0; i < WEATHER_KINDS; i++)
		CHECK(report.weather[i] == -1 ||
			(report.weather[i] >= 0 && report.weather[i] < 1e32));
	CHECK((report.has_weather == 0 && !report.is_stop) ||
		report.is == PAD_UNKNOWN);
	snprintf(line, sizeof(line), "%s %s %s", setup.pads[report.pad],
		report.is_stop ? "stop" : words[report.is + 3 * report.by_air],
		report.aircraft);
	CHECK(pad_report_read(&again, &setup, view_text(line)) == NULL);
	CHECK(again.pad == report.pad && again.is == report.is &&
		again.by_air == report.by_air &&
		again.is_stop == report.is_stop &&
		strcmp(again.aircraft, report.aircraft) == 0);
}

/* Open a clearance file with the network and the signers that it names itself.
 * A file that opens has only one encoding, and no longer opens after one byte
 * is changed. */
static void fuzz_clearance(struct view bytes)
{
	struct clearance_file file;
	struct clearance_contents contents;
	struct header header;
	struct signers signers = {.needed = 1};
	uint8_t again[CLEARANCE_FILE_BYTES_MAX];

	if (clearance_file_decode(&file, bytes) != ERR_OK ||
		header_decode(&header, file.header) != ERR_OK)
		return;
	for (size_t i = 0; i < file.signatures_count; i++)
		signers_set(&signers, &file.signatures[i].signer, 1);
	if (clearance_file_open(&contents, bytes, &header.network, &signers) !=
		ERR_OK)
		return;
	CHECK(clearance_file_encode(again, sizeof(again), &file) == bytes.size);
	CHECK(view_equal(view_of(again, bytes.size), bytes));
	size_t at = hash_bytes(bytes).bytes[0] * bytes.size / 256;
	again[at] ^= 1;
	CHECK(clearance_file_open(&contents, view_of(again, bytes.size),
		      &header.network, &signers) != ERR_OK);
}

/* The text of a QR code: each input has a text that gives it back. An input
 * that is a text itself is the only one for its bytes. */
static void fuzz_base45(struct view input)
{
	static uint8_t bytes[INPUT_MAX];
	static char text[INPUT_MAX / 2 * 3];
	uint8_t room[PERCH_CLEARANCE_BYTES_MAX];
	size_t size, length;

	if (input.size > INPUT_MAX)
		return;
	if (base45_decode(bytes, &size, input) == ERR_OK) {
		length = base45_encode(text, view_of(bytes, size));
		CHECK(view_equal(view_of(text, length), input));
	}
	length = base45_encode(text, input);
	CHECK(base45_decode(bytes, &size, view_of(text, length)) == ERR_OK);
	CHECK(view_equal(view_of(bytes, size), input));
	struct view file = clearance_text_read(room, input);
	CHECK(file.data == input.data || file.size <= sizeof(room));
}

const struct fuzz_target fuzz_core[] = {
	{"frame", fuzz_frame},
	{"compact", fuzz_compact},
	{"differ", fuzz_differ},
	{"explain", fuzz_explain},
	{"open", fuzz_open},
	{"execute", fuzz_execute},
	{"snapshot", fuzz_snapshot},
	{"snapshot_steps", fuzz_snapshot_steps},
	{"twins", fuzz_twins, .is_slow = true},
	{"clearance", fuzz_clearance},
	{"base45", fuzz_base45},
	{"ed25519", fuzz_ed25519, .is_slow = true},
	{"pad_report", fuzz_pad_report},
	{"connect", fuzz_connect},
	{"zap", fuzz_zap},
	{"etcd", fuzz_etcd},
	{"expression", fuzz_expression},
	{"opening_hours", fuzz_opening_hours},
	{"date_list", fuzz_date_list},
	{"roster", fuzz_roster},
	{"zpl", fuzz_zpl},
	{"sheet", fuzz_sheet},
	{"aircraft_id", fuzz_aircraft_id},
	{"binding", fuzz_binding},
	{"endpoint", fuzz_endpoint},
	{"evaluators", fuzz_evaluators},
	{"op_text", fuzz_op_text},
	{NULL, NULL},
};

void fuzz_run(const char *name, struct view bytes)
{
	const struct schema_rule *rule = schema_find(name);

	if (rule != NULL) {
		(void)decode(rule, bytes);
		return;
	}
	for (size_t i = 0; fuzz_lists[i] != NULL; i++) {
		for (const struct fuzz_target *target = fuzz_lists[i];
			target->name != NULL; target++) {
			if (strcmp(target->name, name) == 0) {
				target->run(bytes);
				return;
			}
		}
	}
	check_failed("no target of this name", __FILE__, __LINE__);
}
