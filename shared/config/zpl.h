/* config/zpl.h -- read a ZPL file (ZeroMQ RFC 4), strictly.
 *
 * czmq's zconfig gives the same tree for each file that this module accepts.
 * But it prints its errors to standard output, accepts two settings of the same
 * name, and does not run in a browser.
 */
#ifndef PERCH_CONFIG_ZPL_H
#define PERCH_CONFIG_ZPL_H

#include "base/err.h"
#include "base/view.h"

enum { ZPL_WHY = 300, ZPL_BYTES_MAX = 16 << 20, ZPL_SIBLINGS_MAX = 4096 };

/* A setting or a section. */
struct zpl {
	const char *name, *value; /* "": it has no value */
	struct zpl *child, *next; /* the first one below it; the next beside */
};

/* Read a file as a tree, and hash its bytes with BLAKE2b-256. The root and all
 * below it are one allocation: free() it. ERR_CONFIG: it is not ZPL, a setting
 * is there twice, or a setting has both a value and settings below it; `why`
 * (ZPL_WHY bytes) names the file, the line or path, and the fix. ERR_IO. */
MUST_CHECK enum err zpl_load(
	struct zpl **out, struct hash *hash, const char *path, char *why);
/* Read a file for zpl_parse. The caller frees out->data. ERR_IO. */
MUST_CHECK enum err zpl_read(struct view *out, const char *path, char *why);
/* Like zpl_load, for a text in memory. Messages name it `path`. */
MUST_CHECK enum err zpl_parse(struct zpl **out, struct hash *hash,
	const char *path, struct view text, char *why);

/* Read one line of a file without sections, and cut it into a name and a value.
 * out->name is NULL for a comment or an empty line. Return the error, in
 * English, or NULL. */
MUST_CHECK const char *zpl_read_setting(struct zpl *out, char *line);

/* Return the setting of this name right below `parent`, or NULL. */
const struct zpl *zpl_find(const struct zpl *parent, const char *name);

#endif
