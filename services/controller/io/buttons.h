/* controller/io/buttons.h -- the program that reads a port's stop buttons.
 *
 * It prints "A stop" as a pad program does, but commands no device. So it runs
 * for as long as the controller does, with any driver, in service or not. While
 * the program is down, a press would be lost, and the pads refuse.
 */
#ifndef PERCH_CONTROLLER_IO_BUTTONS_H
#define PERCH_CONTROLLER_IO_BUTTONS_H

#include "controller/driver.h"
#include "service/child.h"

/* All zero at first. */
struct buttons {
	const struct options *options; /* NULL: there is no such program */
	const char *setting;           /* which has the program's command */
	bool japanese;
	struct child child;
	time_ms now;
	time_ms failed_at; /* when the program has last ended; 0: never */
	time_ms pressed_at[PERCH_PADS_MAX];
	char line[256];
	size_t used;
};

/* Return the name of the setting that says how the buttons are read, or NULL.
 */
const char *buttons_setting(const struct options *options);
/* Start the program, if the settings name one. A wrong command ends this
 * process. */
void buttons_open(struct buttons *buttons, const struct driver_setup *setup);
void buttons_close(struct buttons *buttons);
/* Read what the program has printed, and restart it if it has ended. A press
 * for a pad that `setup` lacks counts for the index pad_count. */
void buttons_poll(
	struct buttons *buttons, const struct driver_setup *setup, time_ms now);
/* Add a press to the pad's state, or the refusal for a program that is down. */
void buttons_pad_state(
	const struct buttons *buttons, size_t pad, struct pad_state *state);

#endif
