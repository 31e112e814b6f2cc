/* client/convert.c -- helpers that convert decoded messages to structs of the
 * public headers, and single public values to internal types.
 */
#include "client/convert.h"

#include <string.h>

#include "base/check.h"
#include "contract/refusal.h"
#include "wire/wire.h"

void convert_text(char *out, size_t size, struct view text)
{
	CHECK(text.size < size);
	if (text.size > 0)
		memcpy(out, text.data, text.size);
	out[text.size] = '\0';
}

void convert_printable(char *out, size_t size, struct view text)
{
	if (text.size >= size) {
		text.size = size - 1;
		while (text.size > 0 && (text.data[text.size] & 0xc0) == 0x80)
			text.size--; /* inside a character */
	}
	convert_text(out, size, text);
	text_make_plain(out);
}

void convert_hash(struct perch_hash *out, const struct hash *in)
{
	memcpy(out, in, sizeof(*out));
}

void convert_key(struct perch_key *out, const struct key *in)
{
	memcpy(out, in, sizeof(*out));
}

void convert_id(struct perch_id *out, const struct id *in)
{
	memcpy(out, in, sizeof(*out));
}

struct hash write_hash(const struct perch_hash *in)
{
	struct hash out;

	memcpy(&out, in, sizeof(out));
	return out;
}

struct key write_key(const struct perch_key *in)
{
	struct key out;

	memcpy(&out, in, sizeof(out));
	return out;
}

struct id write_id(const struct perch_id *in)
{
	struct id out;

	memcpy(&out, in, sizeof(out));
	return out;
}

double convert_degrees(uint64_t in, uint64_t max)
{
	return ((double)in - (double)(max / 2)) / 1e7;
}

double convert_elevation(uint64_t in)
{
	return ((double)in - ELEVATION_SEA) / ELEVATION_PER_M;
}

bool convert_optional(void *out, size_t size, struct view in)
{
	memset(out, 0, size);
	if (in.size == size)
		memcpy(out, in.data, size);
	return in.size == size;
}

void convert_certificate(struct perch_certificate *out,
	const struct certificate *in, const struct vote_statement *statement,
	struct view bytes)
{
	memset(out, 0, sizeof(*out));
	out->chain = (unsigned)statement->chain;
	out->height = statement->height;
	convert_hash(&out->hash, &statement->hash);
	convert_hash(&out->state_root, &statement->state_root);
	out->signer_count = in->signatures_count;
	for (size_t i = 0; i < in->signatures_count; i++)
		convert_key(&out->signers[i], &in->signatures[i].signer);
	out->bytes = bytes.data;
	out->size = bytes.size;
}

#define READ(rule)                                                             \
	do {                                                                   \
		struct rule in;                                                \
		if (rule##_decode(&in, details) == ERR_OK) {                   \
			rule##_export(out, &in);                               \
			return ERR_OK;                                         \
		}                                                              \
	} while (0)

/* Decode the details of a granted operation. Each type of details has other
 * fields, so only the right decoder accepts them. */
static enum err read_details(struct perch_outcome *out, struct view details)
{
	READ(detail_granted);
	READ(detail_priced);
	READ(detail_clearance);
	READ(detail_fact);
	READ(detail_closed);
	READ(detail_closure);
	READ(detail_stop);
	READ(detail_namesakes);
	READ(detail_former);
	return ERR_ENCODING;
}

/* Decode the details of a refused operation. Ignore details that this release
 * does not know. */
static enum err read_refusal(
	struct perch_outcome *out, uint64_t code, struct view details)
{
	if (code == REFUSAL_SLOT_TAKEN || code == REFUSAL_PRIORITY)
		READ(detail_slot_taken);
	else if (code == REFUSAL_QUOTA)
		READ(detail_quota);
	else if (code == REFUSAL_PORT_RULE)
		READ(detail_port_rule);
	else if (code == REFUSAL_PRICE)
		READ(detail_quote);
	else if (code == REFUSAL_BAD_RULE)
		READ(detail_bad_rule);
	else if (code == REFUSAL_PORT_SETTING ||
		 code == REFUSAL_FAR_FROM_PORT ||
		 code == REFUSAL_POSITION_TAKEN)
		READ(detail_former);
	else if (code == REFUSAL_VERSION || code == REFUSAL_MOVED)
		READ(detail_granted);
	else
		return ERR_OK;
	return ERR_ENCODING;
}
#undef READ

enum err convert_outcome(struct perch_outcome *out, const struct op_receipt *in)
{
	enum err err = ERR_OK;

	memset(out, 0, sizeof(*out));
	op_receipt_export(out, in);
	if (in->reservation.size != 0 && !out->has_reservation)
		return ERR_LENGTH;
	if (in->details.size == 0)
		return ERR_OK;
	err = in->code == REFUSAL_GRANTED
		      ? read_details(out, in->details)
		      : read_refusal(out, in->code, in->details);
	/* A refused request or go-around shows a window, but has not got it. */
	out->has_slot &= in->code == REFUSAL_GRANTED;
	out->has_slot |= out->has_price;
	if (out->has_clearance) {
		out->has_slot = true;
		out->start = out->from;
		out->end = out->until;
		out->state = PERCH_CLEARED;
	}
	return err;
}

enum err convert_receipt(struct perch_tx_status *out, const struct receipt *in)
{
	if (in->code != REFUSAL_GRANTED && in->ops_count != 0)
		return ERR_ENCODING;
	for (size_t i = 0; i < in->ops_count; i++) {
		enum err err = convert_outcome(&out->ops[i], &in->ops[i]);

		if (err != ERR_OK)
			return err;
	}
	out->has_receipt = true;
	out->code = (unsigned)in->code;
	out->op_count = in->ops_count;
	return ERR_OK;
}

enum err err_from_name(struct view name, enum err otherwise)
{
	for (int i = 0; i <= ERR_LAST; i++) {
		if (view_equal(name, view_text(err_name((enum err)i))))
			return (enum err)i;
	}
	return otherwise;
}
