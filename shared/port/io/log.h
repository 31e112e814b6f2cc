/* port/io/log.h -- the log of perch/controller.h, as lines that the program
 * fetches. It has the outages and the refusals, and no routine events.
 */
#ifndef PERCH_PORT_IO_LOG_H
#define PERCH_PORT_IO_LOG_H

#include <perch/controller.h>

#include "port/port.h"

enum { PORT_LOG_LINES = 64 };

/* All zeros at first. A new line replaces the oldest one if it must. */
struct port_log {
	size_t written, taken;
	struct perch_log_line lines[PORT_LOG_LINES];
};

__attribute__((format(printf, 2, 3))) void port_log_warn(
	struct port_log *log, const char *format, ...);
void port_log_action(struct port_log *log, const struct port_logic *port,
	const struct port_action *action);
void port_log_core_action(struct port_log *log, const struct port_logic *port,
	const struct core_action *action);
bool port_log_take(struct port_log *log, struct perch_log_line *out);

#endif
