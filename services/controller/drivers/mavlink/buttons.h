/* controller/drivers/mavlink/buttons.h -- the stop buttons beside plain pads.
 *
 * Such a pad has no device that could report a button. So a program of the
 * port watches the buttons, and prints "A stop" as a pad program does. While
 * that program does not run, a press would be lost, and the pads refuse.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_BUTTONS_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_BUTTONS_H

#include "controller/driver.h"
#include "service/child.h"

/* All zero at first. */
struct buttons {
	const struct driver_setup *setup; /* NULL: the port has no buttons */
	struct child child;
	time_ms now;
	time_ms failed_at; /* when the program has last ended; 0: never */
	time_ms pressed_at[PERCH_PADS_MAX];
	char line[256];
	size_t used;
};

/* Start the program of the setting mavlink-buttons, if there is one. A wrong
 * command ends this process. `setup` must outlive `buttons`. */
void buttons_open(struct buttons *buttons, const struct driver_setup *setup);
void buttons_close(struct buttons *buttons);
/* Read what the program has printed, and restart it if it has ended. */
void buttons_poll(struct buttons *buttons, time_ms now);
/* Add a press to the pad's state, or the refusal for a program that is down. */
void buttons_pad_state(
	const struct buttons *buttons, size_t pad, struct pad_state *state);

#endif
