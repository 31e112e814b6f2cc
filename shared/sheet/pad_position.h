/* sheet/pad_position.h -- reads a pad's position as its owner types it, and
 * names the usual mistakes.
 *
 * The ledger refuses only a position far from its port. A wrong one protects
 * the wrong spot, so these checks are stricter, and say what has gone wrong.
 * Each returns NULL, or a text with the cause and the cure for po_text.
 */
#ifndef PERCH_SHEET_PAD_POSITION_H
#define PERCH_SHEET_PAD_POSITION_H

#include <perch/records.h>

/* Read the latitude and the longitude, in a form of coordinates.h. */
const char *pad_position_read(struct perch_pad_position *out, const char *text);
/* Read the elevation, in metres. `text` is NULL if none was given. */
const char *pad_position_read_elevation(
	struct perch_pad_position *out, const char *text);

/* Return the metres from a pad to its port's location, as the ledger measures
 * them. */
double pad_position_distance(const struct perch_pad_position *pad,
	const struct perch_location *port);
/* Check a pad against its port's location. */
const char *pad_position_check(const struct perch_pad_position *pad,
	const struct perch_location *port);

#endif
