/* client/write.h -- helpers of the functions that add an operation to a
 * transaction (gen/ops.c, tx.c).
 *
 * Each helper converts one value for the encoder. If the value is invalid, *err
 * is set, unless it has an earlier error. NULL counts as an empty text.
 */
#ifndef PERCH_CLIENT_WRITE_H
#define PERCH_CLIENT_WRITE_H

#include "client/internal.h"
#include "wire/aircraft_id.h"

struct view write_name(enum err *err, const char *name);
struct view write_name_or_none(enum err *err, const char *name);
struct view write_text(enum err *err, const char *text, size_t size_max);
/* Convert an aircraft's id, and keep the result in `room`. write_reported also
 * accepts a text that is no id, because a controller's report must be sent. */
struct view write_aircraft(
	enum err *err, struct aircraft_id *room, const char *text);
struct view write_reported(
	enum err *err, struct aircraft_id *room, const char *text);
struct view write_bytes(
	enum err *err, struct perch_bytes bytes, size_t size_max);
uint64_t write_time(enum err *err, int64_t time);
/* The opposite of convert_degrees. */
uint64_t write_degrees(enum err *err, double degrees, uint64_t max);
/* The opposite of convert_elevation. */
uint64_t write_elevation(enum err *err, double metres);
struct view write_optional_id(const struct perch_id *id);
struct view write_optional_key(const struct perch_key *key);
struct view write_optional_hash(const struct perch_hash *hash);
/* Check that both names are given, or neither: a port and its pad. */
void write_both_or_none(enum err *err, struct view port, struct view pad);

/* Add the operation that the caller has encoded in ops[op_count].body.
 * ERR_ENCODING: `size` is 0, because the operation could not be encoded. */
MUST_CHECK enum err write_append(
	struct perch_tx *tx, uint8_t kind, size_t size);

/* Encode and append an operation if err is ERR_OK. Return the public error. */
#define WRITE(tx, err, rule, kind, op)                                         \
	((enum perch_err)(                                                     \
		(err) != ERR_OK ? (err)                                        \
		: (tx)->op_count >= PERCH_OPS_MAX                              \
			? ERR_FULL                                             \
			: write_append(tx, kind,                               \
				  rule##_encode(                               \
					  (tx)->ops[(tx)->op_count].body,      \
					  PERCH_OP_BYTES_MAX, op))))

#endif
