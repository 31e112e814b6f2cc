/* client/clearance.c -- check certificates and clearances without a network.
 */
#include <perch/clearance.h>

#include <string.h>

#include "client/clearance_text.h"
#include "client/convert.h"
#include "client/members.h"
#include "client/start.h"
#include "contract/clearance_file.h"
#include "po/po.h"
#include "wire/aircraft_id.h"

_Static_assert((int)PERCH_CLEARANCE_BYTES_MAX == (int)CLEARANCE_FILE_BYTES_MAX,
	"a caller's room for a file is the schema's limit");
_Static_assert((int)PERCH_CERTIFICATE_BYTES_MAX == (int)CERTIFICATE_BYTES_MAX,
	"a caller's room for a certificate is the schema's limit");
_Static_assert((int)PERCH_SIGNERS_MAX == (int)CERTIFICATE_SIGNATURES_MAX,
	"as many signers as the schema lets in");

enum perch_err perch_certificate_check(const struct perch_network *network,
	const uint8_t *bytes, size_t size, struct perch_certificate *out)
{
	struct certificate certificate;
	struct vote_statement statement;
	struct signers signers;
	struct hash id = write_hash(&network->id);
	enum err err = certificate_decode(&certificate, view_of(bytes, size));

	client_start_crypto();
	members_signers(network, &signers);
	if (err == ERR_OK)
		err = certificate_verify(
			&statement, &certificate, &id, &signers);
	if (err == ERR_OK)
		convert_certificate(
			out, &certificate, &statement, view_of(bytes, size));
	return (enum perch_err)err;
}

enum perch_err perch_clearance_make(const uint8_t *block, size_t block_size,
	const struct perch_id *reservation, const uint8_t *certificate,
	size_t certificate_size, uint8_t out[PERCH_CLEARANCE_BYTES_MAX],
	size_t *size)
{
	struct certificate decoded;
	struct id id = write_id(reservation);
	enum err err = certificate_decode(
		&decoded, view_of(certificate, certificate_size));

	if (err == ERR_OK)
		err = clearance_file_make(
			out, size, view_of(block, block_size), &id, &decoded);
	return (enum perch_err)err;
}

/* ---- checking a clearance file ---- */

static void convert_clearance(
	struct perch_clearance *out, const struct clearance_contents *in)
{
	memset(out, 0, sizeof(*out));
	out->is_clearance = in->is_clearance;
	convert_id(&out->reservation, &in->reservation);
	convert_text(out->port, sizeof(out->port), in->port);
	convert_text(out->pad, sizeof(out->pad), in->pad);
	convert_text(out->aircraft, sizeof(out->aircraft), in->aircraft);
	convert_key(&out->operator_key, &in->operator_key);
	convert_key(&out->signed_by, &in->tx.body.wallet);

	out->movement = (unsigned)in->movement;
	out->from = in->from;
	out->until = in->until;
	out->nonce = in->nonce;
	out->version = (uint32_t)in->version;

	out->chain = (unsigned)in->block.header.chain;
	out->height = in->block.header.height;
	out->time = (int64_t)in->block.header.time;
	convert_hash(&out->block, &in->block.hash);
	out->signer_count = in->signers;
}

static enum perch_verdict verdict_of(enum err err)
{
	if (err == ERR_OK)
		return PERCH_VERDICT_VALID;
	if (err == ERR_NETWORK)
		return PERCH_VERDICT_NETWORK;
	if (err == ERR_SIGNATURE)
		return PERCH_VERDICT_SIGNATURE;
	if (err == ERR_SIGNERS)
		return PERCH_VERDICT_SIGNERS;
	if (err == ERR_ROOT)
		return PERCH_VERDICT_ROOT;
	if (err == ERR_NOT_FOUND)
		return PERCH_VERDICT_NOT_GRANTED;
	return PERCH_VERDICT_ENCODING;
}

static bool differs(const char *expected, const char *actual)
{
	return expected != NULL && strcmp(expected, actual) != 0;
}

static bool is_other_aircraft(const char *expected, const char *actual)
{
	struct aircraft_id id;

	return expected != NULL &&
	       (aircraft_id_read(&id, view_text(expected)) != ERR_OK ||
		       differs(id.text, actual));
}

/* Compare a clearance file with what the reader expects. Valid signatures are
 * not enough: yesterday's clearance, or one for the next pad, has them, too. */
static enum perch_verdict compare_expected(const struct perch_clearance *actual,
	const struct perch_expected *expected)
{
	if (!actual->is_clearance && !expected->reservation_will_do)
		return PERCH_VERDICT_NOT_CLEARANCE;
	if (differs(expected->port, actual->port))
		return PERCH_VERDICT_WRONG_PORT;
	if (differs(expected->pad, actual->pad))
		return PERCH_VERDICT_WRONG_PAD;
	if (is_other_aircraft(expected->aircraft, actual->aircraft))
		return PERCH_VERDICT_WRONG_AIRCRAFT;
	if (expected->movement != 0 && actual->movement != 0 &&
		expected->movement != actual->movement)
		return PERCH_VERDICT_WRONG_MOVEMENT;

	if (expected->at < actual->from)
		return PERCH_VERDICT_EARLY;
	return expected->at < actual->until ? PERCH_VERDICT_VALID
					    : PERCH_VERDICT_EXPIRED;
}

/* Return the height of a clearance file's block, or 0 if it is malformed. */
static uint64_t height_of(struct view bytes, const struct hash *network)
{
	static const struct signature none = {{0}};
	struct clearance_file file;
	struct block_ref block;

	if (clearance_file_decode(&file, bytes) != ERR_OK ||
		block_open_header(&block, file.header, &none, network) !=
			ERR_OK)
		return 0;
	return block.header.height;
}

/* Verify a clearance file with the present voters or, if too few of them have
 * signed it, with the voters at its height: some may have left since then. */
static enum err open_file(struct clearance_contents *out,
	const struct perch_network *network, struct view bytes, int64_t at)
{
	struct hash id = write_hash(&network->id);
	struct signers signers;
	enum err err;

	members_signers(network, &signers);
	err = clearance_file_open(out, bytes, &id, &signers);
	if (err == ERR_SIGNERS && members_signers_at(network,
					  height_of(bytes, &id), at, &signers))
		err = clearance_file_open(out, bytes, &id, &signers);
	return err;
}

enum perch_verdict perch_clearance_check(const struct perch_network *network,
	const uint8_t *bytes, size_t size,
	const struct perch_expected *expected, struct perch_clearance *out)
{
	uint8_t room[PERCH_CLEARANCE_BYTES_MAX];
	struct view file = clearance_text_read(room, view_of(bytes, size));
	struct clearance_contents contents;

	client_start_crypto();
	enum perch_verdict verdict =
		verdict_of(open_file(&contents, network, file, expected->at));
	if (verdict != PERCH_VERDICT_VALID)
		return verdict;
	convert_clearance(out, &contents);
	return compare_expected(out, expected);
}

static const struct {
	const char *word, *text;
} verdicts[] = {
#define X(name, word, text) {word, text},
	PERCH_VERDICT_LIST(X)
#undef X
};

const char *perch_verdict_name(enum perch_verdict verdict)
{
	return (size_t)verdict < sizeof(verdicts) / sizeof(verdicts[0])
		       ? verdicts[verdict].word
		       : "unknown";
}

const char *perch_verdict_text(enum perch_verdict verdict, const char *language)
{
	if ((size_t)verdict >= sizeof(verdicts) / sizeof(verdicts[0]))
		return "unknown";
	return po_text(strcmp(language, "ja") == 0, verdicts[verdict].text);
}
