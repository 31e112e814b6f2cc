/* perch/details.h -- encrypt details of a reservation for a few readers.
 *
 * The ledger stores a commitment: a salted hash that reveals nothing and
 * matches only one text. The text travels in the transaction, encrypted for its
 * readers (the operator, the port, the authority). A reader can show text and
 * salt to anybody, who compares them with the commitment.
 */
#ifndef PERCH_DETAILS_H
#define PERCH_DETAILS_H

#include <perch/types.h>

#ifdef __cplusplus
extern "C" {
#endif

enum {
	PERCH_READERS_MAX = 3,   /* maximum number of readers */
	PERCH_DETAILS_MAX = 111, /* maximum bytes of text, without its NUL */
	PERCH_SALT_SIZE = 16,    /* bytes of a salt */
	PERCH_SEALED_MAX = 384,  /* maximum bytes of encrypted details */
};

/* The decrypted details of a reservation. */
struct perch_details {
	uint8_t salt[PERCH_SALT_SIZE]; /* random; prevents guessing the text */
	char text[PERCH_DETAILS_MAX + 1]; /* the private text */
};

/* Encrypt a text for 1 to PERCH_READERS_MAX readers. Pass `sealed` and
 * `commitment` to perch_tx_reserve. PERCH_ERR_LENGTH: the text is too long, or
 * the number of readers is wrong. PERCH_ERR_KEY: a reader's key is invalid. */
enum perch_err perch_details_seal(const char *text,
	const struct perch_key *readers, size_t reader_count,
	uint8_t sealed[PERCH_SEALED_MAX], size_t *sealed_size,
	struct perch_hash *commitment);

/* Decrypt details with the seed of a reader's key. PERCH_ERR_KEY: they were not
 * encrypted for this reader. PERCH_ERR_DAMAGED: they do not match the
 * commitment. */
enum perch_err perch_details_open(const uint8_t seed[32], const void *sealed,
	size_t sealed_size, const struct perch_hash *commitment,
	struct perch_details *out);

/* True if these details match the commitment. */
bool perch_details_fit(const struct perch_details *details,
	const struct perch_hash *commitment);

#ifdef __cplusplus
}
#endif

#endif
