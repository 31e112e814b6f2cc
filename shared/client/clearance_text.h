/* client/clearance_text.h -- the bytes of a clearance file, from the text that
 * a QR reader returns.
 */
#ifndef PERCH_CLIENT_CLEARANCE_TEXT_H
#define PERCH_CLIENT_CLEARANCE_TEXT_H

#include "base/view.h"
#include <perch/clearance.h>

/* Return the bytes of a clearance file: `given` itself or, if that is a text,
 * its content, in `room`. A text that no reader returns has no bytes. */
struct view clearance_text_read(
	uint8_t room[PERCH_CLEARANCE_BYTES_MAX], struct view given);

#endif
