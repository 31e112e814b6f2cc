/* controller/drivers/program/pad_report.h -- reads a line that a pad program
 * has printed, such as "A occupied JA01XY".
 *
 * The line may have any bytes, because the program may have any faults.
 * run/docs/reference/pads/line-protocol.md lists the words.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_PROGRAM_PAD_REPORT_H
#define PERCH_CONTROLLER_DRIVERS_PROGRAM_PAD_REPORT_H

#include "controller/driver.h"

struct pad_report {
	size_t pad; /* index into the driver's pads */
	enum pad_is is;
	bool by_air; /* the device has seen a take-off or a landing */
	char aircraft[DRIVER_NAME_SIZE]; /* "": not named */
	bool is_stop; /* the line has no state, but a press of the button */
	/* Not "": the line has no state, but the reason of a refusal. */
	char refusal[DRIVER_REASON_SIZE];
	/* Not 0: the line is about no pad, but has weather[n] for each bit n.
	 */
	unsigned has_weather;
	double weather[WEATHER_KINDS]; /* negative: unknown */
};

/* Read a line without its line feed. Return NULL, or why the line is wrong and
 * how to write it. */
const char *pad_report_read(struct pad_report *out,
	const struct driver_setup *setup, struct view line);

/* Write what follows from a line that pad_report_read has refused. If its first
 * word is a pad, that pad is unknown; if it is "weather", all weather is.
 * Return false if the line is about neither. */
bool pad_report_unknown(struct pad_report *out,
	const struct driver_setup *setup, struct view line);

/* Return the pad of a line like "A stop". pad_count: `setup` lacks that pad;
 * PERCH_PADS_MAX: the line is no press, or there can be no further pad. */
size_t pad_report_press(const struct driver_setup *setup, struct view line);

/* True if the text can be a word of a line: 1 to 32 bytes, all visible, and no
 * space. */
bool pad_report_is_word(struct view text);

#endif
