/* airway/fields.h -- check the fields of a request against a table, and
 * convert times and UUIDs.
 *
 * Bodies and query parameters take the same way. After fields_read, every value
 * has one form, so handlers and SQL need no checks of their own.
 */
#ifndef PERCH_AIRWAY_FIELDS_H
#define PERCH_AIRWAY_FIELDS_H

#include <cjson/cJSON.h>

#include "base/view.h"

enum { UUID_SIZE = 37, TIME_SIZE = 32, ORDER_SIZE = 512 }; /* with the NUL */
#define FOR_EVER INT64_C(4102444800000) /* the ledger's latest time: 2100 */

enum field_type {
	FIELD_TEXT,    /* min to max characters */
	FIELD_UUID,    /* becomes lower case */
	FIELD_TIME,    /* RFC 3339; becomes a number: ms since 1970 */
	FIELD_INTEGER, /* min to max */
	FIELD_NUMBER,  /* min to max */
	FIELD_FLAG,    /* true or false */
	FIELD_DIGITS,  /* digits from min to max, separated by commas */
	FIELD_IMAGE,   /* a data URI with max bytes at most */
	FIELD_ARRAY,   /* min to max objects, which are not checked */
};

struct field {
	const char *name; /* NULL ends a table */
	enum field_type type;
	int min, max;
	bool is_required;
};

/* Parse a JSON object. NULL: the bytes are something else, are no UTF-8, or
 * have a NUL, which would cut a text short. */
cJSON *fields_parse(struct view bytes);
/* Add the fields of `from` that the table names to `to`. Return the first
 * field that is wrong or missing, or NULL. A field that is null is left out.
 * An empty text, UUID or image becomes null, which removes a stored value. An
 * array in `to` borrows from `from`. */
const struct field *fields_read(
	cJSON *to, const struct field *table, const cJSON *from);

/* Return a field of an object, or NULL. */
const cJSON *field_of(const cJSON *object, const char *name);
/* Return a field that is a text, or NULL. */
const char *field_text(const cJSON *object, const char *name);
/* Return a field that fields_read or the database has made an integer. */
int64_t field_integer(const cJSON *object, const char *name, int64_t otherwise);

/* Read 8-4-4-4-12 hex digits of any case. */
bool uuid_read(struct id *out, const char *text);
char *uuid_write(char out[UUID_SIZE], const struct id *id);

/* Read a time of RFC 3339. Callers write the year 9999 for "no end", so a time
 * after 2099 becomes FOR_EVER. */
bool time_read(time_ms *out, const char *text);
/* Write a time in UTC: always with seconds, and with milliseconds unless they
 * are 0. */
char *rfc3339_write(char out[TIME_SIZE], time_ms time);

/* Write sortColumns and sortOrders, which may both be NULL, as the start of an
 * ORDER BY. Only letters of the names get into it. False: they differ in
 * number, or a name is malformed or too long. */
bool order_write(char out[ORDER_SIZE], const char *columns, const char *orders);

/* True if a header Accept-Language prefers Japanese to English. */
bool language_is_japanese(const char *header, bool otherwise);

#endif
