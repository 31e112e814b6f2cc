/* controller/loop.h -- the main loop of a port's controller. It only does I/O.
 *
 * It turns what libperch and the pad driver report into events for port.h, and
 * carries out the actions that port.h returns.
 */
#ifndef PERCH_CONTROLLER_LOOP_H
#define PERCH_CONTROLLER_LOOP_H

#include "client/block_reader.h"
#include "controller/io/heartbeats.h"
#include "port/io/key_watch.h"
#include "controller/io/other_half.h"
#include "print.h"

struct loop {
	struct controller *controller;
	struct perch *client;
	struct port_logic port;
	struct port_actions actions;

	/* The open queries, or 0. */
	uint64_t probe_request, rules_request;
	struct port_reader port_reader; /* the timetable and its proof */
	bool is_unsent[PORT_RULES + 1]; /* this event must answer a query */
	struct block_reader block_reader;
	struct other_halves other_halves;
	struct heartbeats heartbeats;
	bool must_leave; /* as in struct port_actions */

	time_ms poll_at; /* when to measure next; monotonic, like those below */
	int rest_fd; /* readable on a signal or news of the device; 0: none */
	struct printed_pads printed;

	int health_fd;     /* the setting health-file; -1: none */
	time_ms health_at; /* when to renew its time next */
	time_ms disk_at;   /* when to check the disk next */
	bool has_disk_fault;
	struct key_watch key_watch;
	bool has_timetable; /* one has come since the key was last checked */
	bool is_unadmitted; /* the nodes refuse the key */
	enum key_fault key_fault; /* as last reported */
};

/* Read both clocks. The monotonic one also counts while the machine sleeps. */
struct clocks loop_clocks(void);
/* Run until a signal arrives. Return the exit code. */
int loop_run(struct loop *loop);

#endif
