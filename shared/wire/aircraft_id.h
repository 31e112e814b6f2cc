/* wire/aircraft_id.h -- the one form of an aircraft's id on the ledger.
 *
 * The ledger compares ids as bytes. If an aircraft had two, another operator
 * could register the second one, or book the aircraft at two places at once.
 * schemas/protocol.md, section 2, states the form for other languages.
 */
#ifndef PERCH_WIRE_AIRCRAFT_ID_H
#define PERCH_WIRE_AIRCRAFT_ID_H

#include "base/err.h"
#include "base/view.h"

enum { AIRCRAFT_ID_MAX = 32 };

/* Digits and capitals of ASCII; "": no aircraft is named. */
struct aircraft_id {
	char text[AIRCRAFT_ID_MAX + 1];
};

/* Convert any spelling of an id, which may have any bytes. An empty text gives
 * "". ERR_ENCODING: it has a character that no id has, or only separators.
 * ERR_LENGTH: it has more than 32 letters and digits. */
MUST_CHECK enum err aircraft_id_read(struct aircraft_id *out, struct view text);

/* True if aircraft_id_read leaves this text as it is. */
bool aircraft_id_is_canonical(struct view text);

/* Convert an id that must not be refused, such as the one in a fact. Return the
 * id in `room`, or `text` if it is none: no reservation has that aircraft. */
struct view aircraft_id_or_text(struct aircraft_id *room, struct view text);

/* Return cause and fix of an error of aircraft_id_read. */
const char *aircraft_id_advice(enum err err, bool japanese);

#endif
