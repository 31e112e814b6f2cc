/* config/zpl.c -- check the lines and the tree of a ZPL file. */
#include "config/zpl.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/windows.h"
#include "crypto/crypto.h"

enum { LINE_MAX_BYTES = 500, INDENT = 4, DEPTH_MAX = 8, PATH_BYTES = 120 };

#define WINDOWS_BYTES                                                          \
	"Windows has changed this file (CR LF, a byte order mark or Ctrl-Z), " \
	"so it defines another network: its hash is the network id. Copy the " \
	"original again, or run: sed -i "                                      \
	"'s/^\\xef\\xbb\\xbf//;s/[\\r\\x1a]*$//' FILE"

#define NAME_BYTES                                                             \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

/* Read the whole file, and append a NUL. Return NULL on an error, with
 * errno. */
static char *read_bytes(const char *path, size_t *size)
{
	FILE *file = fopen(path, "rb");
	if (file == NULL)
		return NULL;

	char *bytes = malloc(ZPL_BYTES_MAX);
	CHECK(bytes != NULL);
	errno = 0;
	*size = fread(bytes, 1, ZPL_BYTES_MAX, file);
	int error = ferror(file) == 0 ? 0 : errno;
	fclose(file);

	if (*size == ZPL_BYTES_MAX)
		error = EFBIG;
	if (error == 0) {
		bytes[*size] = '\0';
		return bytes;
	}
	free(bytes);
	errno = error;
	return NULL;
}

/* ---- check the lines ---- */

static const char *after_spaces(const char *text)
{
	return text + strspn(text, " ");
}

static bool is_end(const char *text)
{
	text = after_spaces(text);
	return *text == '\0' || *text == '#';
}

/* Check the text after a name: nothing, or " = value". Return the error, or
 * NULL. */
static const char *check_line_value(const char *text)
{
	if (is_end(text))
		return NULL;
	text = after_spaces(text);
	if (*text != '=')
		return "a name, then perhaps \"= value\", is expected";
	text = after_spaces(text + 1);
	if (*text != '"' && *text != '\'')
		return NULL;
	text = strchr(text + 1, *text);
	if (text == NULL)
		return "a quotation mark is not closed";
	return is_end(text + 1) ? NULL : "something follows the value";
}

/* Check one line. It may be indented by up to *depth levels; set *depth for the
 * next line. Return the error, or NULL. */
static const char *check_line(const char *line, size_t *depth)
{
	if (strlen(line) > LINE_MAX_BYTES)
		return "a line is at most 500 bytes";
	for (const char *at = line; *at != '\0'; at++)
		if ((unsigned char)*at < ' ' || *at == 0x7f)
			return "tabs and control characters are not allowed; "
			       "indent by 4 spaces";

	size_t indent = strspn(line, " ");
	if (indent % INDENT == 0 && is_end(line))
		return NULL;
	if (indent % INDENT != 0 || indent / INDENT > *depth)
		return "indent by 4 spaces, one level at a time";
	if (indent / INDENT >= DEPTH_MAX)
		return "too deep";

	size_t name = strspn(line + indent, NAME_BYTES);
	if (name == 0)
		return "a name is of a-z A-Z 0-9 _ -";
	*depth = indent / INDENT + 1;
	return check_line_value(line + indent + name);
}

/* Cut the text into lines, and check them. Return the first error, or NULL.
 * `number` is set to the number of the last line that was checked. */
static const char *check_lines(char *text, size_t *number)
{
	size_t depth = 0;
	*number = 0;
	while (*text != '\0') {
		char *end = strchr(text, '\n');
		if (end != NULL)
			*end = '\0';

		(*number)++;
		const char *wrong = check_line(text, &depth);
		if (wrong != NULL)
			return wrong;
		if (end == NULL)
			break;
		text = end + 1;
	}
	return NULL;
}

/* ---- check the tree of settings ---- */

/* Check all settings below `item`. Return the first error, with the setting's
 * path in `path`, or NULL. */
static const char *check_tree(zconfig_t *item, char path[PATH_BYTES])
{
	size_t length = strlen(path);
	size_t count = 0;

	for (zconfig_t *child = zconfig_child(item); child != NULL;
		child = zconfig_next(child)) {
		const char *value = zconfig_value(child);
		snprintf(path + length, PATH_BYTES - length, "%s%.33s",
			length == 0 ? "" : "/", zconfig_name(child));

		if (zconfig_child(child) != NULL && value != NULL &&
			*value != '\0')
			return "this has settings below it and takes no value";
		if (++count > ZPL_SIBLINGS_MAX)
			return "there are too many beside it";
		for (zconfig_t *other = zconfig_next(child); other != NULL;
			other = zconfig_next(other))
			if (streq(zconfig_name(child), zconfig_name(other)))
				return "this is here twice; remove one";

		const char *wrong = check_tree(child, path);
		if (wrong != NULL)
			return wrong;
		path[length] = '\0';
	}
	return NULL;
}

/* Return why this is not the text of a genesis, or NULL. */
static const char *check_encoding(char *bytes, size_t size)
{
	if (windows_is_utf16(view_of(bytes, size)))
		return WINDOWS_UTF16;
	if (strlen(bytes) != size)
		return "a byte 0 is in it; it is not text";
	return windows_clean(bytes, size) == size ? NULL : WINDOWS_BYTES;
}

static enum err parse(
	zconfig_t **out, const char *path, char *bytes, size_t size, char *why)
{
	size_t line;
	const char *wrong = check_encoding(bytes, size);
	if (wrong != NULL) {
		snprintf(why, ZPL_WHY, "%.90s: %s", path, wrong);
		return ERR_CONFIG;
	}

	zchunk_t *chunk = zchunk_new(bytes, size);
	CHECK(chunk != NULL);
	wrong = check_lines(bytes, &line);
	zconfig_t *root = wrong == NULL ? zconfig_chunk_load(chunk) : NULL;
	zchunk_destroy(&chunk);
	if (root == NULL) {
		snprintf(why, ZPL_WHY, "%.120s: line %zu: %s", path, line,
			wrong == NULL ? "not ZPL" : wrong);
		return ERR_CONFIG;
	}

	char at[PATH_BYTES] = "";
	wrong = check_tree(root, at);
	if (wrong != NULL) {
		snprintf(why, ZPL_WHY, "%.90s: %s: %s", path, at, wrong);
		zconfig_destroy(&root);
		return ERR_CONFIG;
	}

	*out = root;
	return ERR_OK;
}

enum err zpl_parse(zconfig_t **out, struct hash *hash, const char *path,
	struct view text, char *why)
{
	/* The check cuts its text into lines. */
	char *bytes = calloc(text.size + 1, 1);
	CHECK(bytes != NULL);
	memcpy(bytes, text.data, text.size);

	enum err err = parse(out, path, bytes, text.size, why);
	free(bytes);
	if (err == ERR_OK)
		*hash = hash_bytes(text);
	return err;
}

enum err zpl_read(struct view *out, const char *path, char *why)
{
	size_t size;
	char *bytes = read_bytes(path, &size);
	if (bytes == NULL) {
		snprintf(why, ZPL_WHY, "%.120s: %s", path, strerror(errno));
		return ERR_IO;
	}
	*out = view_of(bytes, size);
	return ERR_OK;
}

enum err zpl_load(
	zconfig_t **out, struct hash *hash, const char *path, char *why)
{
	struct view text;
	enum err err = zpl_read(&text, path, why);
	if (err != ERR_OK)
		return err;
	err = zpl_parse(out, hash, path, text, why);
	free((void *)text.data);
	return err;
}
