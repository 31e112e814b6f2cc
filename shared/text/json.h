/* text/json.h -- write one line of JSON into the caller's buffer.
 *
 * Names and texts may come from untrusted clients, so text is escaped. Output
 * is bounded: a line that does not fit in the buffer fails as a whole.
 *
 *	struct json json = json_of(buffer, sizeof(buffer));
 *	json_object(&json, NULL);
 *	json_text(&json, "status", "final");
 *	json_array(&json, "receipts");
 *	json_number(&json, NULL, 0);
 *	json_end(&json);
 *	json_end(&json);
 *	err = json_print(&json, stdout);
 */
#ifndef PERCH_SERVICE_JSON_H
#define PERCH_SERVICE_JSON_H

#include <stdio.h>

#include "base/err.h"
#include "base/view.h"

enum { JSON_DEPTH_MAX = 16 };

struct json {
	char *text;
	size_t size;
	size_t used;
	bool failed; /* the line did not fit */
	size_t depth;
	bool in_array[JSON_DEPTH_MAX];
	bool has_field[JSON_DEPTH_MAX];
};

struct json json_of(char *buffer, size_t size);

/* Open an object or an array; json_end closes it. `name` is the field's name
 * inside an object (plain ASCII, not from a client). It is NULL inside an array
 * and for the outermost value. */
void json_object(struct json *json, const char *name);
void json_array(struct json *json, const char *name);
void json_end(struct json *json);

/* Write a text. Hidden characters (controls, direction marks) are escaped. A
 * byte that is not valid UTF-8 becomes U+FFFD. */
void json_text(struct json *json, const char *name, const char *text);
void json_view(struct json *json, const char *name, struct view text);
void json_hex(struct json *json, const char *name, struct view bytes);
void json_number(struct json *json, const char *name, int64_t number);
/* Write latitude and longitude in degrees, to the seventh decimal place. */
void json_degrees(struct json *json, const char *name, double degrees);
void json_bool(struct json *json, const char *name, bool value);
void json_null(struct json *json, const char *name);

/* Return the line, NUL-terminated and without a newline, or NULL if it did not
 * fit. CHECKs that all objects and arrays are closed. */
const char *json_line(struct json *json);
/* Print the line and flush. ERR_FULL: it did not fit. ERR_IO: writing
 * failed. */
MUST_CHECK enum err json_print(struct json *json, FILE *file);

#endif
