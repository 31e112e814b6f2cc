/* config/zpl.c -- read the lines of a ZPL file, and check its tree. */
#include "config/zpl.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/text_file.h"
#include "crypto/crypto.h"
#include "os/retry.h"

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
	int fd = RETRY(open(path, O_RDONLY | O_CLOEXEC));
	if (fd < 0)
		return NULL;

	char *bytes = malloc(ZPL_BYTES_MAX);
	ssize_t got = 1;
	CHECK(bytes != NULL);
	for (*size = 0; got > 0 && *size < ZPL_BYTES_MAX;) {
		got = RETRY(read(fd, bytes + *size, ZPL_BYTES_MAX - *size));
		*size += got > 0 ? (size_t)got : 0;
	}
	int error = got < 0 ? errno : 0;
	close(fd);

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

/* ---- read the lines ---- */

/* A tree that grows line by line. */
struct zpl_reader {
	struct zpl *unused; /* room for the next setting */
	size_t depth; /* the next line may be indented by so many levels */
	/* For each level up to `depth`: the pointer to set for its next item.
	 */
	struct zpl **ends[DEPTH_MAX + 1];
};

static char *after_spaces(char *text)
{
	return text + strspn(text, " \t");
}

static bool is_end(char *text)
{
	text = after_spaces(text);
	return *text == '\0' || *text == '#';
}

/* Read the text after a name: nothing, or " = value". Return the error, or
 * NULL. */
static const char *read_value(const char **out, char *text)
{
	char *end;

	*out = "";
	if (is_end(text))
		return NULL;
	text = after_spaces(text);
	if (*text != '=')
		return N_("syntax error; expected \"name = value\"");
	text = after_spaces(text + 1);
	if (*text == '#' && text[-1] != '=') /* czmq takes it for the value */
		return N_("a value is missing before the comment");

	if (*text == '"' || *text == '\'') {
		end = strchr(text + 1, *text);
		if (end == NULL)
			return N_("a quotation mark is not closed");
		if (!is_end(end + 1))
			return N_(
				"unexpected text after the value; put a value "
				"with spaces in double quotes");
		text++;
	} else {
		end = text + strcspn(text, "#");
		while (end > text && (end[-1] == ' ' || end[-1] == '\t'))
			end--;
	}
	*end = '\0';
	*out = text;
	return NULL;
}

const char *zpl_read_setting(struct zpl *out, char *line)
{
	char *end = line + strspn(line, NAME_BYTES);

	*out = (struct zpl){0};
	if (is_end(line))
		return NULL;
	if (after_spaces(line) != line)
		return N_("the line is indented; remove its leading spaces");
	if (end == line)
		return N_("a name may contain only a-z A-Z 0-9 _ -");

	const char *wrong = read_value(&out->value, end);
	*end = '\0';
	out->name = line;
	return wrong;
}

/* Add a line's setting to the tree. Return the error, or NULL. */
static const char *read_line(struct zpl_reader *reader, char *line)
{
	if (strlen(line) > LINE_MAX_BYTES)
		return "the line is longer than 500 bytes";
	for (const char *at = line; *at != '\0'; at++)
		if ((unsigned char)*at < ' ' || *at == 0x7f)
			return "tabs and control characters are not allowed; "
			       "indent by 4 spaces";

	size_t indent = strspn(line, " "), level = indent / INDENT;
	if (indent % INDENT == 0 && is_end(line))
		return NULL;
	if (indent % INDENT != 0 || level > reader->depth)
		return "indent by 4 spaces, one level at a time";
	if (level >= DEPTH_MAX)
		return "nested too deep; the limit is 8 levels";

	struct zpl *item = reader->unused++;
	const char *wrong = zpl_read_setting(item, line + indent);

	*reader->ends[level] = item;
	reader->ends[level] = &item->next;
	reader->ends[level + 1] = &item->child;
	reader->depth = level + 1;
	return wrong;
}

/* Cut the text into names and values, and put one item for each after `root`.
 * Return the first error, or NULL. `number` is set to the number of the last
 * line that was read. */
static const char *read_lines(struct zpl *root, char *text, size_t *number)
{
	struct zpl_reader reader = {.unused = root + 1, .ends = {&root->child}};
	const char *wrong = NULL;

	root->name = root->value = "";
	for (*number = 0; text != NULL && wrong == NULL; (*number)++)
		wrong = read_line(&reader, strsep(&text, "\n"));
	return wrong;
}

/* ---- check the tree of settings ---- */

const struct zpl *zpl_find(const struct zpl *parent, const char *name)
{
	const struct zpl *item = parent->child;

	while (item != NULL && strcmp(item->name, name) != 0)
		item = item->next;
	return item;
}

/* Check all settings below `item`. Return the first error, with the setting's
 * path in `path`, or NULL. */
static const char *check_tree(const struct zpl *item, char path[PATH_BYTES])
{
	size_t length = strlen(path);
	size_t count = 0;

	for (const struct zpl *child = item->child; child != NULL;
		child = child->next) {
		snprintf(path + length, PATH_BYTES - length, "%s%.33s",
			length == 0 ? "" : "/", child->name);

		if (child->child != NULL && *child->value != '\0')
			return "a section takes no value; remove the value, or "
			       "unindent the lines below it";
		if (++count > ZPL_SIBLINGS_MAX)
			return "too many entries in this section; the limit is "
			       "4096";
		if (zpl_find(item, child->name) != child)
			return "this entry appears twice; remove the duplicate";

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
	size_t kept = size;

	if (!text_file_clean(bytes, &kept))
		return TEXT_FILE_NOT_UTF8;
	return kept == size ? NULL : WINDOWS_BYTES;
}

static enum err parse(
	struct zpl *root, const char *path, char *bytes, size_t size, char *why)
{
	size_t line;
	const char *wrong = check_encoding(bytes, size);
	if (wrong != NULL) {
		snprintf(why, ZPL_WHY, "%.90s: %s", path, wrong);
		return ERR_CONFIG;
	}

	wrong = read_lines(root, bytes, &line);
	if (wrong != NULL) {
		snprintf(why, ZPL_WHY, "%.120s: line %zu: %s", path, line,
			wrong);
		return ERR_CONFIG;
	}

	char at[PATH_BYTES] = "";
	wrong = check_tree(root, at);
	if (wrong != NULL) {
		snprintf(why, ZPL_WHY, "%.90s: %s: %s", path, at, wrong);
		return ERR_CONFIG;
	}
	return ERR_OK;
}

enum err zpl_parse(struct zpl **out, struct hash *hash, const char *path,
	struct view text, char *why)
{
	size_t items = 2; /* the root, and a last line without a newline */
	for (size_t i = 0; i < text.size; i++)
		items += text.data[i] == '\n';

	/* The items point into a copy of the text, which follows them. */
	struct zpl *root = calloc(items * sizeof(*root) + text.size + 1, 1);
	CHECK(root != NULL);
	char *bytes = memcpy(root + items, text.data, text.size);

	enum err err = parse(root, path, bytes, text.size, why);
	if (err != ERR_OK) {
		free(root);
		return err;
	}
	*out = root;
	*hash = hash_bytes(text);
	return ERR_OK;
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
	struct zpl **out, struct hash *hash, const char *path, char *why)
{
	struct view text;
	enum err err = zpl_read(&text, path, why);
	if (err != ERR_OK)
		return err;
	err = zpl_parse(out, hash, path, text, why);
	free((void *)text.data);
	return err;
}
