/* controller/loop.h -- the main loop of a port's controller. It only does I/O.
 *
 * port/io/link.h talks to the nodes. This loop adds the pad driver, the disk,
 * the log and the health file.
 */
#ifndef PERCH_CONTROLLER_LOOP_H
#define PERCH_CONTROLLER_LOOP_H

#include "controller/io/other_half.h"
#include "port/io/link.h"
#include "print.h"

struct loop {
	struct controller *controller;
	struct port_link link;
	struct other_halves other_halves;

	time_ms poll_at; /* when to measure next; monotonic, like those below */
	int rest_fd; /* readable on a signal or news of the device; 0: none */
	struct printed_pads printed;

	int health_fd;     /* the setting health-file; -1: none */
	time_ms health_at; /* when to renew its time next */
	time_ms disk_at;   /* when to check the disk next */
	bool has_disk_fault;
};

/* The host of `link`, whose context is the loop. */
extern const struct port_host loop_host;

/* Run until a signal arrives. Return the exit code. */
int loop_run(struct loop *loop);

#endif
