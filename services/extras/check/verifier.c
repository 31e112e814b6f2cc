/* check/verifier.c -- the functions that web/page/common/verifier.js calls.
 *
 * This file decides nothing: libperch verifies, and its results become JSON.
 * Each function returns one object, which is valid until the next call. A
 * failure is {"error": WORD, "text": SENTENCE}, and bytes are in hex.
 */
#include <inttypes.h>
#include <perch/clearance.h>
#include <stdlib.h>
#include <string.h>

#include "base/base45.h"
#include "base/check.h"
#include "client/convert.h"
#include "client/history.h"
#include "client/members.h"
#include "config/genesis.h"
#include "contract/cause.h"
#include "contract/clearance_file.h"
#include "lines.h"
#include "plan/landing_pad.h"
#include "plan/locked.h"
#include "plan_case.h"
#include "po/po.h"
#include "text/date_list.h"
#include "text/json.h"
#include "wait_case.h"
#include "wallet/print/qr_code.h"
#include "wire/aircraft_id.h"

/* Begin the definition of a function that JavaScript can call. */
#define EXPORT(name) __attribute__((export_name(#name))) const char *name

/* The longest answer is a QR code of 177 by 177 modules. */
static char answer[65536];
static struct json json;
static struct perch_network network;

/* ---- answers ---- */

static void begin(void)
{
	json = json_of(answer, sizeof(answer));
	json_object(&json, NULL);
}

static const char *finish(void)
{
	json_end(&json);
	CHECK(json_line(&json) != NULL);
	return answer;
}

static const char *fail_with(enum err err, const char *text)
{
	begin();
	json_text(&json, "error", err_name(err));
	json_text(&json, "text", text);
	return finish();
}

static const char *fail(enum err err)
{
	return fail_with(err, err_text(err));
}

static const char *answer_text(struct view text)
{
	begin();
	json_view(&json, "text", text);
	return finish();
}

static const char *answer_bytes(struct view bytes)
{
	begin();
	json_hex(&json, "bytes", bytes);
	return finish();
}

#define JSON_BYTES(name, value)                                                \
	json_hex(&json, name, view_of(&(value), sizeof(value)))

static const char *answer_network(void)
{
	begin();
	JSON_BYTES("id", network.id);
	json_text(&json, "name", network.name);
	json_number(&json, "chain", network.chain);
	json_number(&json, "changed", (int64_t)network.changed);
	json_array(&json, "voters");
	for (size_t i = 0; i < network.signer_count; i++)
		JSON_BYTES(NULL, network.signers[i]);
	json_end(&json);
	return finish();
}

static bool is_japanese(const char *language)
{
	return strcmp(language, "ja") == 0;
}

/* ---- the network and its members ---- */

static bool has_chain(const struct genesis *genesis, int chain)
{
	for (size_t i = 0; i < genesis->chain_count; i++) {
		if (genesis->chains[i].number == chain)
			return true;
	}
	return false;
}

/* chain: its number, or -1 for the first one. */
EXPORT(set_genesis)(const uint8_t *bytes, size_t size, int chain)
{
	static struct genesis genesis;
	char why[GENESIS_WHY];

	crypto_start();
	enum err err = genesis_parse_nodes(
		&genesis, "genesis", view_of(bytes, size), why);
	bool has_it = chain < 0 || has_chain(&genesis, chain);
	if (err == ERR_OK && has_it)
		members_at_genesis(&network, &genesis);
	genesis_free(&genesis);

	if (err != ERR_OK)
		return fail_with(err, why);
	if (!has_it)
		return fail(ERR_CHAIN);
	if (chain >= 0)
		network.chain = (unsigned)chain;
	return answer_network();
}

/* Apply a change that a server has sent. One node alone signs a reset, so only
 * the user can bring it, in a file. */
EXPORT(apply_change)(const uint8_t *bytes, size_t size)
{
	struct node_change change;
	enum err err = members_check(
		&network, network.chain, view_of(bytes, size), &change);

	if (err != ERR_OK)
		return fail(err);
	if (change.node.role == NODE_ALONE)
		return fail(ERR_RESET);
	members_apply(&network, &change);
	return answer_network();
}

/* Apply all changes of a file GENESIS.members, or none. */
EXPORT(apply_members)(uint8_t *bytes, size_t size)
{
	struct perch_network changed = network;
	struct member_changes file = {size, bytes}, applied = {0};
	enum err err =
		members_apply_all(&changed, network.chain, &file, &applied);

	member_changes_free(&applied);
	if (err != ERR_OK)
		return fail(err);
	network = changed;
	return answer_network();
}

/* ---- blocks ---- */

EXPORT(hash)(const uint8_t *bytes, size_t size)
{
	struct hash hash = hash_bytes(view_of(bytes, size));

	return answer_bytes(view_of(&hash, sizeof(hash)));
}

/* Open a message `certified`, without verifying its signatures. */
static enum err open_block(struct certified *certified, struct block_ref *block,
	struct vote_statement *statement, struct view bytes)
{
	struct hash id = write_hash(&network.id);
	struct block body;
	enum err err = certified_decode(certified, bytes);

	if (err == ERR_OK)
		err = block_open_whole(block, &body, certified->block, &id);
	if (err != ERR_OK)
		return err;
	*statement = statement_in_round(block, certified->round,
		certified->voter_set, certified->voter_set_count);
	return block->header.chain == network.chain ? ERR_OK : ERR_NETWORK;
}

/* As for a clearance, the voters at the block's height count, too. */
static enum err verify_block(const struct certified *certified,
	const struct vote_statement *statement, int64_t now)
{
	struct hash id = write_hash(&network.id);
	struct signers signers;

	members_signers(&network, &signers);
	enum err err = statement_verify(statement, certified->signatures,
		certified->signatures_count, &id, &signers);
	if (err == ERR_SIGNERS &&
		members_signers_at(&network, statement->height, now, &signers))
		err = statement_verify(statement, certified->signatures,
			certified->signatures_count, &id, &signers);
	return err;
}

/* The block is in `bytes`, from the answer's `begin` up to its `end`. */
EXPORT(open_certified)(const uint8_t *bytes, size_t size, int64_t now)
{
	struct certified certified;
	struct block_ref block;
	struct vote_statement statement;
	enum err err = open_block(
		&certified, &block, &statement, view_of(bytes, size));

	if (err == ERR_OK)
		err = verify_block(&certified, &statement, now);
	if (err != ERR_OK)
		return fail(err);

	begin();
	json_number(&json, "height", (int64_t)block.header.height);
	json_number(&json, "time", (int64_t)block.header.time);
	JSON_BYTES("hash", block.hash);
	json_number(&json, "begin", block.bytes.data - bytes);
	json_number(&json, "end", block.bytes.data + block.bytes.size - bytes);
	return finish();
}

/* ---- clearances ---- */

EXPORT(make_clearance)
(const uint8_t *bytes, size_t size, const struct id *reservation,
	size_t id_size)
{
	struct certified certified;
	struct block_ref block;
	struct vote_statement statement;
	enum err err = open_block(
		&certified, &block, &statement, view_of(bytes, size));

	if (err != ERR_OK || id_size != sizeof(*reservation))
		return fail(err != ERR_OK ? err : ERR_LENGTH);

	uint8_t encoded[VOTE_STATEMENT_BYTES_MAX],
		file[CLEARANCE_FILE_BYTES_MAX];
	size_t used =
		vote_statement_encode(encoded, sizeof(encoded), &statement);
	struct certificate certificate = {
		.statement = view_of(encoded, used),
		.signatures_count = certified.signatures_count,
	};
	for (size_t i = 0; i < certified.signatures_count; i++)
		certificate.signatures[i] = certified.signatures[i];

	err = clearance_file_make(
		file, &used, block.bytes, reservation, &certificate);
	return err == ERR_OK ? answer_bytes(view_of(file, used)) : fail(err);
}

static void write_clearance(const struct perch_clearance *clearance)
{
	char nonce[24]; /* a number of JavaScript has only 53 bits */

	json_object(&json, "clearance");
	json_bool(&json, "is_clearance", clearance->is_clearance);
	JSON_BYTES("reservation", clearance->reservation);
	json_text(&json, "port", clearance->port);
	json_text(&json, "pad", clearance->pad);
	json_text(&json, "aircraft", clearance->aircraft);
	JSON_BYTES("operator_key", clearance->operator_key);
	JSON_BYTES("signed_by", clearance->signed_by);

	json_number(&json, "movement", clearance->movement);
	json_number(&json, "from", clearance->from);
	json_number(&json, "until", clearance->until);
	snprintf(nonce, sizeof(nonce), "%" PRIu64, clearance->nonce);
	json_text(&json, "nonce", nonce);
	json_number(&json, "version", clearance->version);

	json_number(&json, "chain", clearance->chain);
	json_number(&json, "height", (int64_t)clearance->height);
	json_number(&json, "time", clearance->time);
	JSON_BYTES("block", clearance->block);
	json_number(&json, "signer_count", (int64_t)clearance->signer_count);
	json_end(&json);
}

EXPORT(check_clearance)
(const uint8_t *bytes, size_t size, const char *port, const char *pad,
	const char *aircraft, unsigned movement, int64_t at,
	bool reservation_will_do, const char *language)
{
	struct perch_expected expected = {
		port, pad, aircraft, movement, at, reservation_will_do};
	struct perch_clearance clearance;
	enum perch_verdict verdict = perch_clearance_check(
		&network, bytes, size, &expected, &clearance);

	begin();
	json_text(&json, "verdict", perch_verdict_name(verdict));
	json_text(&json, "text", perch_verdict_text(verdict, language));
	if (verdict == PERCH_VERDICT_VALID ||
		verdict >= PERCH_VERDICT_NOT_CLEARANCE)
		write_clearance(&clearance);
	else
		json_null(&json, "clearance");
	return finish();
}

EXPORT(clearance_text)(const uint8_t *bytes, size_t size)
{
	char text[CLEARANCE_FILE_BYTES_MAX / 2 * 3 + 2];

	if (size > CLEARANCE_FILE_BYTES_MAX)
		return fail(ERR_LENGTH);
	return answer_text(
		view_of(text, base45_encode(text, view_of(bytes, size))));
}

EXPORT(qr_code)(const uint8_t *text, size_t size)
{
	QRcode *code = qr_code_of(view_of(text, size));

	if (code == NULL)
		return fail_with(ERR_LENGTH,
			"a QR code holds 1 to 4,296 base45 characters; "
			"transfer the clearance as a file instead");
	size_t count = (size_t)(code->width * code->width);
	for (size_t i = 0; i < count; i++)
		code->data[i] &=
			1; /* the other bits say what the module is for */

	begin();
	json_number(&json, "size", code->width);
	json_hex(&json, "modules", view_of(code->data, count));
	QRcode_free(code);
	return finish();
}

/* ---- plans ---- */

static const char *answer_verdict(const struct plan_case *given)
{
	struct bounds *bounds = bounds_new(&given->input);
	enum bounds_verdict verdict = bounds_check(bounds);
	bool is_too_expensive = verdict == BOUNDS_KEPT &&
				!bounds_keeps_cost(bounds, &given->cost);

	begin();
	json_text(&json, "excess",
		is_too_expensive ? "price" : bounds_word(verdict));
	json_bool(&json, "rests_with_stand_in",
		bounds_rests_with_stand_in(bounds));
	bounds_free(&bounds);
	return finish();
}

/* Answer with a bit for each row, so that the longest list fits. */
static const char *answer_selection(const struct plan_case *given)
{
	struct bounds *bounds = bounds_new(&given->input);
	uint8_t bits[LINES_ITEMS_MAX / 8] = {};

	for (size_t i = 0; i < given->input.row_count; i++)
		bits[i / 8] |= (uint8_t)(bounds_selects(bounds, i) << i % 8);
	bounds_free(&bounds);
	return answer_bytes(view_of(bits, (given->input.row_count + 7) / 8));
}

static const char *answer_case(
	char *lines, const char *(*write)(const struct plan_case *given))
{
	struct plan_case given;
	const char *written = plan_case_read(&given, lines)
				      ? write(&given)
				      : fail(ERR_ENCODING);

	plan_case_free(&given);
	return written;
}

EXPORT(check_plan)(char *lines)
{
	return answer_case(lines, answer_verdict);
}

EXPORT(select_rows)(char *lines)
{
	return answer_case(lines, answer_selection);
}

/* ---- flights without a clearance ---- */

/* `pad` and `closure` are positions in the page's lists, or -1. */
EXPORT(why_uncleared)(char *lines, const char *scope)
{
	static struct wait_case given;

	if (!wait_case_read(&given, lines))
		return fail(ERR_ENCODING);

	struct uncleared_reason reason =
		strcmp(scope, "pad") == 0 ? uncleared_pad(&given.question)
		: strcmp(scope, "landing") == 0
			? landing_pad_trouble(&given.question)
			: uncleared_why(&given.question);
	begin();
	json_text(&json, "cause", uncleared_name(reason.cause));
	json_bool(&json, "is_at_destination", reason.is_at_destination);
	json_number(&json, "pad",
		reason.pad != NULL ? reason.pad - reason.port->pads : -1);
	json_number(&json, "closure",
		reason.closure != NULL ? reason.closure - reason.pad->closures
				       : -1);
	return finish();
}

EXPORT(may_recall)
(unsigned state, bool is_on_pad, bool is_unidentified, int64_t end, int64_t now)
{
	struct perch_reservation landing = {.state = state,
		.end = end,
		.flags = (is_on_pad ? PERCH_ON_PAD : 0u) |
			 (is_unidentified ? PERCH_UNIDENTIFIED : 0u)};

	begin();
	json_bool(&json, "may", landing_can_be_recalled(&landing, now));
	return finish();
}

EXPORT(report_due)(int64_t lock_until)
{
	begin();
	json_number(&json, "time", lock_until + LOCKED_REPORT_MS);
	return finish();
}

/* ---- texts ---- */

EXPORT(aircraft_id)(const uint8_t *text, size_t size, const char *language)
{
	struct aircraft_id id;
	enum err err = aircraft_id_read(&id, view_of(text, size));

	if (err != ERR_OK)
		return fail_with(
			err, aircraft_id_advice(err, is_japanese(language)));
	return answer_text(view_text(id.text));
}

EXPORT(read_dates)(const char *text, const char *language)
{
	struct date_list list;

	if (!date_list_read(&list, text, DATE_LIST_MAX, is_japanese(language)))
		return fail_with(ERR_ENCODING, list.why);
	begin();
	json_array(&json, "dates");
	for (size_t i = 0; i < list.count; i++)
		json_number(&json, NULL, list.dates[i]);
	json_end(&json);
	return finish();
}

EXPORT(sentence_of)(const char *word, const char *language, const char *facts)
{
	char text[CAUSE_TEXT_SIZE];

	for (enum refusal code = 0; code <= (int)REFUSAL_LAST; code++) {
		if (strcmp(word, refusal_name(code)) == 0)
			return answer_text(view_text(cause_text(
				text, code, facts, is_japanese(language))));
	}
	for (enum err err = 0; err <= (int)ERR_LAST; err++) {
		if (strcmp(word, err_name(err)) == 0)
			return answer_text(view_text(
				po_text(is_japanese(language), err_text(err))));
	}
	return answer_text(view_text(""));
}
