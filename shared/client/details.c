/* client/details.c -- encrypt the details of a reservation for their readers,
 * and decrypt them.
 *
 * The encrypted form is: the number of readers (1 byte); for each reader a
 * crypto_box_seal of one fresh key (80 bytes); then salt and text in a
 * crypto_secretbox under that key. The nonce of that box is zero, because the
 * key is used once.
 */
#include <perch/details.h>

#include <sodium.h>
#include <string.h>

#include "client/internal.h"

enum {
	KEY_BOX = crypto_box_SEALBYTES + crypto_secretbox_KEYBYTES,
	TEXT_BOX = crypto_secretbox_MACBYTES + PERCH_SALT_SIZE,
};
_Static_assert(1 + PERCH_READERS_MAX * KEY_BOX + TEXT_BOX + PERCH_DETAILS_MAX <=
		       PERCH_SEALED_MAX,
	"the longest text for the most readers");
_Static_assert(offsetof(struct perch_details, text) == PERCH_SALT_SIZE,
	"salt and text are encrypted as one piece");

static const uint8_t zero_nonce[crypto_secretbox_NONCEBYTES];

static struct hash commit(const struct perch_details *details)
{
	struct view parts[] = {
		view_of("perch/details", sizeof("perch/details")),
		view_of(details->salt, sizeof(details->salt)),
		view_text(details->text),
	};

	return hash_parts(parts, sizeof(parts) / sizeof(parts[0]));
}

bool perch_details_fit(const struct perch_details *details,
	const struct perch_hash *commitment)
{
	struct hash own = commit(details), given = write_hash(commitment);

	return hash_equal(&own, &given);
}

/* Encrypt for a reader the secret key that decrypts the text. Return false if
 * the reader's public key is invalid. */
static bool seal_key(uint8_t box[KEY_BOX], const struct perch_key *reader,
	const uint8_t secret[crypto_secretbox_KEYBYTES])
{
	struct key key = write_key(reader);
	uint8_t curve[crypto_box_PUBLICKEYBYTES];

	return curve_from_key(curve, &key) == ERR_OK &&
	       crypto_box_seal(box, secret, crypto_secretbox_KEYBYTES, curve) ==
		       0;
}

enum perch_err perch_details_seal(const char *text,
	const struct perch_key *readers, size_t reader_count,
	uint8_t sealed[PERCH_SEALED_MAX], size_t *sealed_size,
	struct perch_hash *commitment)
{
	struct perch_details details = {.text = ""};
	uint8_t secret[crypto_secretbox_KEYBYTES];
	size_t size = strlen(text), at = 1;
	bool valid = true;

	if (size > PERCH_DETAILS_MAX || reader_count < 1 ||
		reader_count > PERCH_READERS_MAX)
		return PERCH_ERR_LENGTH;
	memcpy(details.text, text, size);
	randombytes_buf(details.salt, sizeof(details.salt));
	randombytes_buf(secret, sizeof(secret));
	sealed[0] = (uint8_t)reader_count;
	for (size_t i = 0; valid && i < reader_count; i++, at += KEY_BOX)
		valid = seal_key(sealed + at, &readers[i], secret);
	if (valid) {
		crypto_secretbox_easy(sealed + at, (const uint8_t *)&details,
			PERCH_SALT_SIZE + size, zero_nonce, secret);
		*sealed_size = at + TEXT_BOX + size;
		struct hash hash = commit(&details);
		convert_hash(commitment, &hash);
	}
	sodium_memzero(secret, sizeof(secret));
	sodium_memzero(&details, sizeof(details));
	return valid ? PERCH_OK : PERCH_ERR_KEY;
}

/* Find the box that this reader can open, and get the secret key of the text
 * from it. Return false if there is none. */
static bool open_key(const uint8_t seed[32], const uint8_t *boxes,
	size_t box_count, uint8_t secret[crypto_secretbox_KEYBYTES])
{
	struct keypair pair;
	struct curve_pair curve;
	bool opened = false;

	keypair_from_seed(&pair, seed);
	curve_from_keypair(&curve, &pair);
	for (size_t i = 0; !opened && i < box_count; i++)
		opened = crypto_box_seal_open(secret, boxes + i * KEY_BOX,
				 KEY_BOX, curve.public_key,
				 curve.secret_key) == 0;
	sodium_memzero(&pair, sizeof(pair));
	sodium_memzero(&curve, sizeof(curve));
	return opened;
}

enum perch_err perch_details_open(const uint8_t seed[32], const void *sealed,
	size_t sealed_size, const struct perch_hash *commitment,
	struct perch_details *out)
{
	const uint8_t *bytes = sealed;
	uint8_t secret[crypto_secretbox_KEYBYTES];
	struct perch_details details = {.text = ""};

	if (sealed_size < 1 || bytes[0] < 1 || bytes[0] > PERCH_READERS_MAX)
		return PERCH_ERR_DAMAGED;
	size_t at = 1 + (size_t)bytes[0] * KEY_BOX;
	if (sealed_size < at + TEXT_BOX ||
		sealed_size > at + TEXT_BOX + PERCH_DETAILS_MAX)
		return PERCH_ERR_DAMAGED;
	if (!open_key(seed, bytes + 1, bytes[0], secret))
		return PERCH_ERR_KEY;
	bool opened =
		crypto_secretbox_open_easy((uint8_t *)&details, bytes + at,
			sealed_size - at, zero_nonce, secret) == 0 &&
		perch_details_fit(&details, commitment);
	if (opened)
		*out = details;
	sodium_memzero(secret, sizeof(secret));
	sodium_memzero(&details, sizeof(details));
	return opened ? PERCH_OK : PERCH_ERR_DAMAGED;
}
