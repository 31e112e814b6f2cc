/* config/zpl.h -- read a ZPL file (ZeroMQ RFC 4) more strictly than czmq does.
 *
 * czmq's zconfig prints its errors to standard output, and accepts two settings
 * of the same name. So this module checks the lines before czmq reads them, and
 * the tree afterwards.
 */
#ifndef PERCH_CONFIG_ZPL_H
#define PERCH_CONFIG_ZPL_H

#include <czmq.h>

#include "base/err.h"
#include "base/view.h"

enum { ZPL_WHY = 300, ZPL_BYTES_MAX = 16 << 20, ZPL_SIBLINGS_MAX = 4096 };

/* Read a file as a tree (free it with zconfig_destroy), and hash its bytes with
 * BLAKE2b-256. ERR_CONFIG: it is not ZPL, a setting is there twice, or a
 * setting has both a value and settings below it; `why` (ZPL_WHY bytes) names
 * the file, the line or path, and the fix. ERR_IO. */
MUST_CHECK enum err zpl_load(
	zconfig_t **out, struct hash *hash, const char *path, char *why);
/* Read a file for zpl_parse. The caller frees out->data. ERR_IO. */
MUST_CHECK enum err zpl_read(struct view *out, const char *path, char *why);
/* Like zpl_load, for a text in memory. Messages name it `path`. */
MUST_CHECK enum err zpl_parse(zconfig_t **out, struct hash *hash,
	const char *path, struct view text, char *why);

#endif
