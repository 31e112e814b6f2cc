/* config/keyfile.c -- key files: three lines of text, or five with a
 * passphrase, parsed strictly.
 */
#include "config/keyfile.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/hex.h"
#include "base/text_file.h"
#include "config/secret.h"
#include "disk/directory.h"
#include "os/retry.h"

enum {
	SEED_SIZE = 32,
	ENCRYPTED_SIZE = SEED_SIZE + crypto_secretbox_MACBYTES,
	FILE_MAX = 1024,
};

#define FORMAT "perch-key 1"

static enum err fail(
	enum err err, char *why, const char *path, const char *cause)
{
	snprintf(why, KEYFILE_WHY, "%.140s: %s", path, cause);
	return err;
}

/* ---- encryption with a passphrase ---- */

struct encrypted_seed {
	uint8_t salt[crypto_pwhash_SALTBYTES];
	uint8_t nonce[crypto_secretbox_NONCEBYTES];
	uint8_t bytes[ENCRYPTED_SIZE];
};

static bool derive_key(uint8_t key[crypto_secretbox_KEYBYTES],
	const char *passphrase, const uint8_t *salt)
{
	return crypto_pwhash(key, crypto_secretbox_KEYBYTES, passphrase,
		       strlen(passphrase), salt,
		       crypto_pwhash_OPSLIMIT_INTERACTIVE,
		       crypto_pwhash_MEMLIMIT_INTERACTIVE,
		       crypto_pwhash_ALG_ARGON2ID13) == 0;
}

static bool encrypt_seed(struct encrypted_seed *out,
	const uint8_t seed[SEED_SIZE], const char *passphrase)
{
	uint8_t key[crypto_secretbox_KEYBYTES];
	randombytes_buf(out->salt, sizeof(out->salt));
	randombytes_buf(out->nonce, sizeof(out->nonce));
	bool done = derive_key(key, passphrase, out->salt) &&
		    crypto_secretbox_easy(
			    out->bytes, seed, SEED_SIZE, out->nonce, key) == 0;
	sodium_memzero(key, sizeof(key));
	return done;
}

static bool decrypt_seed(uint8_t seed[SEED_SIZE],
	const struct encrypted_seed *encrypted, const char *passphrase)
{
	uint8_t key[crypto_secretbox_KEYBYTES];
	bool done = derive_key(key, passphrase, encrypted->salt) &&
		    crypto_secretbox_open_easy(seed, encrypted->bytes,
			    ENCRYPTED_SIZE, encrypted->nonce, key) == 0;
	sodium_memzero(key, sizeof(key));
	return done;
}

/* ---- write and read one line ---- */

static void put(char *text, const char *name, const void *bytes, size_t size)
{
	char hex[2 * 64 + 1];
	CHECK(size <= 64);
	size_t used = strlen(text);
	snprintf(text + used, FILE_MAX - used, "%s %s\n", name,
		hex_encode(hex, view_of(bytes, size)));
	sodium_memzero(hex, sizeof(hex));
}

/* Read the next line. Return false unless it has this name and `size` bytes in
 * hex. */
static bool get(const char **text, const char *name, void *bytes, size_t size)
{
	char hex[2 * 64 + 1];
	size_t length = strlen(name);
	const char *end = strchr(*text, '\n');
	if (end == NULL || strncmp(*text, name, length) != 0 ||
		(*text)[length] != ' ' ||
		(size_t)(end - *text) != length + 1 + 2 * size)
		return false;
	memcpy(hex, *text + length + 1, 2 * size);
	hex[2 * size] = '\0';
	*text = end + 1;
	bool good = hex_decode(bytes, size, hex) == ERR_OK;
	sodium_memzero(hex, sizeof(hex));
	return good;
}

/* ---- write a key file ---- */

enum err keyfile_save(const char *path, const struct keypair *pair,
	const char *passphrase, char *why)
{
	char text[FILE_MAX] = FORMAT "\n";
	put(text, "public", pair->key.bytes, KEY_SIZE);

	if (passphrase != NULL) {
		struct encrypted_seed encrypted;
		if (!encrypt_seed(&encrypted, pair->secret, passphrase))
			return fail(ERR_IO, why, path,
				"not enough memory to derive a key from the "
				"passphrase");
		put(text, "salt", encrypted.salt, sizeof(encrypted.salt));
		put(text, "nonce", encrypted.nonce, sizeof(encrypted.nonce));
		put(text, "sealed", encrypted.bytes, sizeof(encrypted.bytes));
	} else {
		put(text, "seed", pair->secret, SEED_SIZE);
	}

	int error = write_durably(path, view_text(text), 0600, false);
	sodium_memzero(text, sizeof(text));

	if (error == EEXIST)
		return fail(ERR_EXISTS, why, path,
			"exists already; a key is never overwritten");
	if (error != 0)
		return fail(ERR_IO, why, path, strerror(error));
	return ERR_OK;
}

/* Move a key pair to the caller. Keep it out of swap and core files if the
 * system allows it: some containers do not. */
static void hand_over(struct keypair *out, struct keypair *pair)
{
	(void)sodium_mlock(out, sizeof(*out));
	*out = *pair;
	sodium_memzero(pair, sizeof(*pair));
}

enum err keyfile_create(const char *path, const char *passphrase,
	struct keypair *out, char *why)
{
	struct key seed;
	struct keypair pair;

	/* The file shows the seed in the same form as the public key, so a user
	 * may copy the wrong line. One random seed in 16 would then pass for a
	 * public key, and be published. Skipping those costs 0.1 of 256 bits.
	 */
	do
		randombytes_buf(seed.bytes, sizeof(seed.bytes));
	while (key_is_valid(&seed));
	keypair_from_seed(&pair, seed.bytes);
	sodium_memzero(&seed, sizeof(seed));

	enum err err = keyfile_save(path, &pair, passphrase, why);
	if (err == ERR_OK)
		hand_over(out, &pair);
	sodium_memzero(&pair, sizeof(pair));
	return err;
}

/* ---- read a key file ---- */

/* End the text with one line end: a copied key may have none, or an empty
 * line. */
static void end_lines(char *text, size_t size)
{
	while (size > 0 && text[size - 1] == '\n')
		size--;
	memcpy(text + size, "\n", 2);
}

/* Take the standard input, and leave an empty one: a program that we start
 * could read it again. */
static int take_input(void)
{
	int fd = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	int empty = open("/dev/null", O_RDONLY | O_CLOEXEC);

	if (fd >= 0 && empty >= 0)
		CHECK(RETRY(dup2(empty, STDIN_FILENO)) == STDIN_FILENO);
	if (empty >= 0)
		close(empty);
	return fd;
}

static enum err read_text(const char *path, char text[FILE_MAX], char *why)
{
	struct stat info;
	const char *cause;

	int fd = strcmp(path, "-") == 0
			 ? take_input()
			 : RETRY(open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK));
	if (fd < 0 && errno == EACCES)
		return fail(ERR_IO, why, path,
			"Permission denied; this user must own the key file, "
			"or be in the file's group if root has given it the "
			"mode 0440");
	if (fd < 0)
		return fail(errno == ENOENT ? ERR_NOT_FOUND : ERR_IO, why, path,
			strerror(errno));

	enum err err = ERR_OK;
	ssize_t size = -1;
	if (fstat(fd, &info) != 0)
		err = fail(ERR_IO, why, path, strerror(errno));
	else if (!S_ISREG(info.st_mode))
		err = fail(ERR_ENCODING, why, path,
			"not a file; give the path of the key file itself");
	else if ((cause = secret_check_fd(fd)) != NULL)
		err = fail(ERR_MODE, why, path, cause);
	else
		size = RETRY(read(fd, text, FILE_MAX - 2));
	if (err == ERR_OK && size < 0)
		err = fail(ERR_IO, why, path, strerror(errno));
	close(fd);

	if (err != ERR_OK)
		return err;
	size_t kept = (size_t)size;
	if (!text_file_clean(text, &kept))
		return fail(ERR_ENCODING, why, path, TEXT_FILE_NOT_UTF8);
	end_lines(text, kept);
	return ERR_OK;
}

/* The bytes of a passphrase are not normalised, so that every key file opens
 * with the bytes that encrypted it. */
static const char *wrong_passphrase(const char *passphrase)
{
	for (const char *at = passphrase; *at != '\0'; at++) {
		if ((unsigned char)*at >= 0x80)
			return "wrong passphrase. Accents and voiced kana have "
			       "two Unicode forms that look the same; try the "
			       "other form, from uconv -x nfc or uconv -x nfd";
	}
	return "wrong passphrase";
}

static enum err parse(const char *path, const char *text,
	const char *passphrase, struct key *key, uint8_t seed[SEED_SIZE],
	char *why)
{
	static const char *const malformed =
		"not a key file, or the file is damaged; use a file from "
		"perch-wallet key new, or restore its backup";
	struct encrypted_seed encrypted;
	size_t length = strlen(FORMAT "\n");

	if (strncmp(text, FORMAT "\n", length) != 0)
		return fail(ERR_ENCODING, why, path, malformed);
	text += length;
	if (!get(&text, "public", key->bytes, KEY_SIZE))
		return fail(ERR_ENCODING, why, path, malformed);

	if (get(&text, "seed", seed, SEED_SIZE))
		return *text == '\0' ? ERR_OK
				     : fail(ERR_ENCODING, why, path, malformed);

	if (!get(&text, "salt", encrypted.salt, sizeof(encrypted.salt)) ||
		!get(&text, "nonce", encrypted.nonce,
			sizeof(encrypted.nonce)) ||
		!get(&text, "sealed", encrypted.bytes,
			sizeof(encrypted.bytes)) ||
		*text != '\0')
		return fail(ERR_ENCODING, why, path, malformed);

	if (passphrase == NULL)
		return fail(ERR_PASSPHRASE, why, path,
			"needs its passphrase: set PERCH_PASSPHRASE");
	if (!decrypt_seed(seed, &encrypted, passphrase))
		return fail(ERR_PASSPHRASE, why, path,
			wrong_passphrase(passphrase));
	return ERR_OK;
}

enum err keyfile_load(const char *path, const char *passphrase,
	struct keypair *out, char *why)
{
	char text[FILE_MAX];
	uint8_t seed[SEED_SIZE];
	struct key key;
	struct keypair pair;

	enum err err = read_text(path, text, why);
	if (err == ERR_OK)
		err = parse(path, text, passphrase, &key, seed, why);
	sodium_memzero(text, sizeof(text));

	if (err == ERR_OK) {
		keypair_from_seed(&pair, seed);
		if (!key_equal(&pair.key, &key))
			err = fail(ERR_KEY, why, path,
				"the key file is damaged: its public key does "
				"not match its secret; restore its backup");
	}
	sodium_memzero(seed, sizeof(seed));

	if (err == ERR_OK)
		hand_over(out, &pair);
	sodium_memzero(&pair, sizeof(pair));
	return err;
}
