/* config/secret.h -- the rules for passwords, passphrases and private keys:
 * who may read their files, and over which links they may be sent.
 *
 * A function that returns a text returns NULL on success. Otherwise the text
 * has the cause and the fix, in English; po.h has its translation.
 */
#ifndef PERCH_CONFIG_SECRET_H
#define PERCH_CONFIG_SECRET_H

#include <stdbool.h>
#include <stdio.h>

#include "base/err.h"

enum { SECRET_BYTES_MAX = 4096 };

/* Check that no other user has access to an open file. */
MUST_CHECK const char *secret_check_fd(int fd);
/* The same for a path. */
MUST_CHECK const char *secret_check_file(const char *path);

/* Read the first line, without its end. It must be shorter than `size`, which
 * is at most SECRET_BYTES_MAX. */
MUST_CHECK const char *secret_read(FILE *file, char *out, size_t size);
/* Check a file like secret_check_file, and read its first line, which must not
 * be empty. */
MUST_CHECK const char *secret_read_file(
	const char *path, char *out, size_t size);

/* True if a password may be sent to this URL: its scheme is https or mqtts, or
 * its host is a loopback address or "localhost". */
bool secret_may_send(const char *url);

#endif
