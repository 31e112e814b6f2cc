/* mqtt/message.h -- reads fields of a JSON message.
 *
 * A path names a field inside others, like "data.sub_device.device_sn". A
 * device may leave out any field, or give it another type. So each function
 * accepts NULL, and has a result for "not there" that no valid value has.
 */
#ifndef PERCH_MQTT_MESSAGE_H
#define PERCH_MQTT_MESSAGE_H

#include <cjson/cJSON.h>

#include "base/view.h"

/* Return the object for cJSON_Delete, or NULL if the bytes are not just one. */
cJSON *message_parse(struct view bytes);
/* Return the field, or NULL. */
const cJSON *message_at(const cJSON *object, const char *path);
/* Return the text, or "". */
const char *message_text(const cJSON *object, const char *path);
/* Return the finite number, or NAN. */
double message_number(const cJSON *object, const char *path);
/* Return the whole number from 0 to 2^53, or -1. */
int64_t message_integer(const cJSON *object, const char *path);
/* True if another reader could see other fields: an object in it has two whose
 * names differ at most in case, or more than 64. */
bool message_is_ambiguous(const cJSON *json);

/* ---- values of a device ----
 *
 * The functions above take a value of the wrong type for a missing one. That
 * would turn a wind of "21.5" into no wind. So read a device's measurements and
 * answers with those below. They convert as Jackson does by default, because
 * makers test against servers that use it. They write `out` only for
 * VALUE_READ.
 */
enum message_value {
	VALUE_ABSENT,  /* missing or null; for a number or a flag, also blank */
	VALUE_READ,    /* understood, perhaps after a conversion */
	VALUE_UNCLEAR, /* not understood: this never means that all is well */
};

enum { MESSAGE_DIGITS_SIZE = 32 };

/* A field is also unclear if it occurs twice, or if its path leads through
 * something that is no object. */
struct message_reader {
	const cJSON *object;
	const char *unclear; /* path of the first unclear field, or NULL */
};

/* Read a finite number, also from a text like " 21.5". */
enum message_value message_read_number(
	struct message_reader *reader, double *out, const char *path);
/* Read a whole number of either sign, up to 2^53. Unlike Jackson, cut no
 * fraction off: a code of 0.5 is not the code 0. */
enum message_value message_read_integer(
	struct message_reader *reader, int64_t *out, const char *path);
/* Read true or false, also from "true", "False" 0 or 1. Unlike Jackson, take no
 * other number for true: a result of -1 is no success. */
enum message_value message_read_flag(
	struct message_reader *reader, bool *out, const char *path);
/* Borrow a text. A number or a flag is written as text to `digits`. */
enum message_value message_read_text(struct message_reader *reader,
	const char **out, char digits[MESSAGE_DIGITS_SIZE], const char *path);
/* Name a field as unclear, such as a code that no document lists. Return
 * VALUE_UNCLEAR. */
enum message_value message_reject(
	struct message_reader *reader, const char *path);

#endif
