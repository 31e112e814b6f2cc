/* client/convert.h -- helpers that convert decoded messages to structs of the
 * public headers. gen/export.h has a function for each struct.
 */
#ifndef PERCH_CLIENT_CONVERT_H
#define PERCH_CLIENT_CONVERT_H

#include "gen/export.h"
#include <perch/client.h>

/* Copy a text, and append a NUL. CHECKs that both fit. */
void convert_text(char *out, size_t size, struct view text);
/* Copy a text for people to read: hidden characters become '?'. A text that
 * does not fit is cut between two characters. */
void convert_printable(char *out, size_t size, struct view text);
void convert_hash(struct perch_hash *out, const struct hash *in);
void convert_key(struct perch_key *out, const struct key *in);
void convert_id(struct perch_id *out, const struct id *in);
/* Convert a hash, key or id of the public headers to the internal type. */
struct hash write_hash(const struct perch_hash *in);
struct key write_key(const struct perch_key *in);
struct id write_id(const struct perch_id *in);
/* Convert a latitude or longitude to degrees. `max`: its maximum, at 90 degrees
 * north or 180 degrees east. */
double convert_degrees(uint64_t in, uint64_t max);
/* The schema's `elevation` counts decimetres from 1,000 m below the sea. */
enum { ELEVATION_PER_M = 10, ELEVATION_SEA = 10000, ELEVATION_MAX = 100000 };
/* Convert an elevation to metres above mean sea level. */
double convert_elevation(uint64_t in);
/* Copy a hash, key or id. Return false if `in` is empty. */
bool convert_optional(void *out, size_t size, struct view in);
/* Convert a certificate. `out` will point to `bytes`, its encoded form. */
void convert_certificate(struct perch_certificate *out,
	const struct certificate *in, const struct vote_statement *statement,
	struct view bytes);
/* Convert an operation's result. ERR_ENCODING: its details are malformed. */
MUST_CHECK enum err convert_outcome(
	struct perch_outcome *out, const struct op_receipt *in);
MUST_CHECK enum err convert_receipt(
	struct perch_tx_status *out, const struct receipt *in);
/* Return the error with this name (as in a refusal), or `otherwise` if none. */
enum err err_from_name(struct view name, enum err otherwise);

#endif
