/* config/keyfile.h -- an Ed25519 key in a file that nobody else may read.
 *
 * The file is text: the format, the public key, and the seed. With a
 * passphrase, a salt, a nonce and the encrypted seed replace the seed
 * (Argon2id, XSalsa20-Poly1305; libsodium).
 */
#ifndef PERCH_CONFIG_KEYFILE_H
#define PERCH_CONFIG_KEYFILE_H

#include "crypto/crypto.h"

enum { KEYFILE_WHY = 300 };

/* Write a key pair to a new file, durably and atomically. The seed is encrypted
 * unless `passphrase` is NULL. ERR_EXISTS: the file exists, and a key is never
 * overwritten; ERR_IO. `why` (KEYFILE_WHY bytes) gets the cause. */
MUST_CHECK enum err keyfile_save(const char *path, const struct keypair *pair,
	const char *passphrase, char *why);

/* Create a random key pair, and save it like keyfile_save. */
MUST_CHECK enum err keyfile_create(const char *path, const char *passphrase,
	struct keypair *out, char *why);

/* Load a key pair. The path "-" stands for a file that is the standard input,
 * which is empty afterwards. As far as the system allows, the secret is kept
 * out of swap. ERR_MODE: other users may read the file (secret.c has the
 * rule); ERR_PASSPHRASE: missing or wrong; ERR_ENCODING: not a key file;
 * ERR_KEY: the public key does not match the secret; ERR_NOT_FOUND; ERR_IO. */
MUST_CHECK enum err keyfile_load(const char *path, const char *passphrase,
	struct keypair *out, char *why);

#endif
