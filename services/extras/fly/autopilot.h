/* fly/autopilot.h -- the wallet's connection to an autopilot.
 *
 * A call to the ledger can block for seconds, and a hold must not wait for it.
 * So a thread serves the connection, and holds at each landing for which it has
 * no clearance. No function here waits for the aircraft.
 */
#ifndef PERCH_FLY_AUTOPILOT_H
#define PERCH_FLY_AUTOPILOT_H

#include "fly/pilot/autopilot/aircraft.h"
#include "service/options.h"

enum { AUTOPILOT_NOTE_SIZE = 512 };

struct autopilot;

/* Listen for the aircraft. `options` must have the settings "mavlink",
 * "mavlink-key", "mavlink-system" (no default), "lang" and the flag "hold". A
 * wrong setting ends the program. */
struct autopilot *autopilot_open(const struct options *options);
/* Send the last texts, and end the thread. A held aircraft stays held, and its
 * pilot is told so. */
void autopilot_close(struct autopilot **autopilot);

/* The mission's `items` are valid until the next call. */
void autopilot_status(struct autopilot *autopilot, struct aircraft_status *out);
bool autopilot_is_armed(struct autopilot *autopilot);

/* Let a leg's landing or take-off go ahead until a time of clock_wall. 0
 * revokes that; INT64_MAX is for a place that needs no clearance. The call is
 * ignored unless `generation` is the mission's. A new generation and disarming
 * end all clearances, so repeat the call after each autopilot_status. The first
 * take-off is the pilot's, and is never held. */
void autopilot_clear(struct autopilot *autopilot, unsigned generation,
	size_t leg, enum leg_end end, time_ms until);
/* Describe the pad of the next landing. */
void autopilot_set_pad(struct autopilot *autopilot, struct next_pad pad);

/* Show an ASCII text on the ground station, after "perch: ". More than 43 bytes
 * are split at spaces into several lines. */
void autopilot_show(struct autopilot *autopilot, enum mav_severity severity,
	const char *text);

/* Take the next translated sentence for the terminal: a hold, its end, or a
 * fault of the link with its remedy. Return false if there is none. */
bool autopilot_take_note(
	struct autopilot *autopilot, char out[AUTOPILOT_NOTE_SIZE]);

#endif
