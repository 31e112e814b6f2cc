/* wallet/print/clearance_file.h -- functions for clearance files, which
 * `clearance` and `fly` write and `verify` checks.
 *
 * A clearance file proves a clearance without a network.
 */
#ifndef PERCH_WALLET_PRINT_CLEARANCE_FILE_H
#define PERCH_WALLET_PRINT_CLEARANCE_FILE_H

#include "wallet/wallet.h"

#include <stdio.h>

#include <perch/clearance.h>

/* Print whether a clearance file is valid, and its content. `clearance`: the
 * content; NULL: the file proves nothing. `path`, `picture`: the file and the
 * picture that were just written, or NULL. Return the exit code. */
int clearance_print(const struct wallet *wallet, enum perch_verdict verdict,
	const struct perch_clearance *clearance, const char *path,
	const char *picture);

/* Exit with an explanation if clearance_save could not write this file. */
void clearance_check_path(const struct wallet *wallet, const char *path);

/* Write a file, so that an old one stays until the new one is complete. Return
 * false, after printing why, if that fails. */
bool clearance_save(const struct wallet *wallet, const char *path,
	const void *bytes, size_t size);

enum qr_format { QR_NO_PICTURE, QR_SVG, QR_PNG };
/* Return the format of a picture with this name. */
enum qr_format qr_format(const char *path);

/* Write the QR code of a clearance file to a picture or, if `path` is NULL,
 * draw it in the terminal. Return the exit code, after printing what failed. */
int qr_output(const struct wallet *wallet, const char *path,
	const uint8_t *clearance, size_t size);
/* The same for a short text. The terminal's code goes to standard error. */
int qr_output_text(
	const struct wallet *wallet, const char *path, const char *text);

#endif
