/* perch/clearance.h -- check certificates and clearance files without a
 * network.
 *
 * A check needs only the genesis and, once voters have changed, the file
 * GENESIS.members (perch_members_read). Only signatures of voters count: a
 * certificate with too few of them is rejected, even if other keys signed it.
 * A saved certificate may name its voters, and is then rejected once they have
 * changed: ask for it again. A clearance file stays valid for one more day.
 */
#ifndef PERCH_CLEARANCE_H
#define PERCH_CLEARANCE_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Check a certificate: return PERCH_OK if enough voters have signed that its
 * block is final. PERCH_ERR_SIGNERS: too few. PERCH_ERR_SIGNATURE,
 * PERCH_ERR_ENCODING or PERCH_ERR_LENGTH: damaged. */
enum perch_err perch_certificate_check(const struct perch_network *network,
	const uint8_t *bytes, size_t size, struct perch_certificate *out);

/* Make a clearance file. It proves what a block granted to a reservation: its
 * clearance or, if the block has none, the operation that made or changed it.
 * block: bytes from perch_ask_blocks; certificate: of the same block.
 * PERCH_ERR_NOT_FOUND: the block granted neither. PERCH_ERR_ROOT: the
 * certificate is of another block. PERCH_ERR_LENGTH: too large for one file. */
enum perch_err perch_clearance_make(const uint8_t *block, size_t block_size,
	const struct perch_id *reservation, const uint8_t *certificate,
	size_t certificate_size, uint8_t out[PERCH_CLEARANCE_BYTES_MAX],
	size_t *size);

/* The verified content of a clearance file. */
struct perch_clearance {
	bool is_clearance; /* false: a reservation, which permits no movement */
	struct perch_id reservation;       /* id of the reservation */
	char port[PERCH_NAME_MAX + 1];     /* unique name of the port */
	char pad[PERCH_NAME_MAX + 1];      /* name of the pad */
	char aircraft[PERCH_NAME_MAX + 1]; /* empty: no aircraft is named */
	/* signed_by may be a device. A reservation has no other key, so its
	 * operator_key is the same. */
	struct perch_key operator_key, signed_by;
	unsigned movement;   /* 0 any, 1 departure, 2 arrival */
	int64_t from, until; /* valid in [from, until), ms UTC */
	uint64_t nonce;      /* clearance: nonce of the aircraft's request */
	uint32_t version;    /* version of the reservation */
	unsigned chain;      /* number of the chain */
	uint64_t height;     /* height of the block that has the grant */
	int64_t time;        /* time of that block, ms UTC */
	struct perch_hash block; /* hash of that block */
	size_t signer_count;     /* number of nodes that signed that block */
};

/* The values that a clearance file must have. NULL and 0 match anything. */
struct perch_expected {
	const char *port, *pad, *aircraft; /* names, and the aircraft's id */
	unsigned movement;                 /* 0 any, 1 departure, 2 arrival */
	int64_t at;               /* required: time of the check, in ms UTC */
	bool reservation_will_do; /* accept a reservation, too */
};

/* The verdicts: VERDICT(NAME, word, English sentence) */
#define PERCH_VERDICT_LIST(VERDICT)                                            \
	VERDICT(VALID, "valid", "valid")                                       \
	VERDICT(ENCODING, "encoding",                                          \
		"not a clearance, or it was changed; use the clearance file, " \
		"or the text of its QR code exactly as a QR reader returns "   \
		"it")                                                          \
	VERDICT(NETWORK, "network",                                            \
		"the clearance belongs to another network; use the genesis "   \
		"file of that network")                                        \
	VERDICT(SIGNATURE, "signature",                                        \
		"invalid signature: the clearance was changed or forged")      \
	VERDICT(SIGNERS, "signers",                                            \
		"too few signatures of the network's members; if the nodes "   \
		"have changed, update GENESIS.members by connecting to the "   \
		"network once")                                                \
	VERDICT(ROOT, "root",                                                  \
		"the signed block does not contain this clearance: the "       \
		"clearance was changed or forged")                             \
	VERDICT(NOT_GRANTED, "not_granted",                                    \
		"the ledger granted nothing for this id; check the id and "    \
		"its status")                                                  \
	VERDICT(NOT_CLEARANCE, "not_clearance",                                \
		"a reservation, which permits no take-off or landing; "        \
		"request a clearance")                                         \
	VERDICT(WRONG_PORT, "wrong_port", "issued for another port")           \
	VERDICT(WRONG_PAD, "wrong_pad", "issued for another pad")              \
	VERDICT(WRONG_AIRCRAFT, "wrong_aircraft",                              \
		"issued for another aircraft")                                 \
	VERDICT(WRONG_MOVEMENT, "wrong_movement",                              \
		"issued for another movement: a take-off instead of a "        \
		"landing, or the reverse")                                     \
	VERDICT(EARLY, "early", "not valid yet")                               \
	VERDICT(EXPIRED, "expired", "no longer valid")

/* The result of perch_clearance_check: PERCH_VERDICT_VALID, or the reason for a
 * rejection. */
enum perch_verdict {
#define X(name, word, text) PERCH_VERDICT_##name,
	PERCH_VERDICT_LIST(X)
#undef X
};

/* Check a clearance, and compare it with what the reader expects. The bytes are
 * a clearance file, or the text that a QR reader returns for its code. `out` is
 * written only if the signatures are valid: with PERCH_VERDICT_VALID,
 * PERCH_VERDICT_NOT_CLEARANCE and all verdicts after it in the list. */
enum perch_verdict perch_clearance_check(const struct perch_network *network,
	const uint8_t *bytes, size_t size,
	const struct perch_expected *expected, struct perch_clearance *out);

/* Return the word of a verdict, such as "expired", or its sentence in a
 * language, "en" or "ja". Never NULL. */
const char *perch_verdict_name(enum perch_verdict verdict);
const char *perch_verdict_text(
	enum perch_verdict verdict, const char *language);

#ifdef __cplusplus
}
#endif

#endif
