/* port/io/link.h -- connects port.h to the nodes and the evaluator. It only
 * does I/O.
 *
 * It turns the events of libperch into events of the port, and sends the port's
 * heartbeats, queries and transactions. All that concerns the pads or the log
 * goes to its host, which is perch-controller or the controller of libperch:
 *
 *	every 50 ms: measure, port_step, port_link_carry_out
 *	port_link_flush, and port_link_forget if must_leave
 *	port_link_check_key
 *	perch_next, port_link_on_event
 */
#ifndef PERCH_PORT_IO_LINK_H
#define PERCH_PORT_IO_LINK_H

#include "client/block_reader.h"
#include "heartbeats.h"
#include "key_watch.h"
#include "port/port.h"

struct port_host {
	/* Receive each action of the port, after the link has done its part. */
	void (*on_action)(void *context, const struct port_action *action);
	/* Receive each action of the core, before the link sends its
	 * transaction. */
	void (*on_core_action)(void *context, const struct core_action *action);
	/* Log a text. `topic` is "key", "members" or "not_sent". */
	void (*on_notice)(void *context, const char *topic, const char *text);
	/* Add the aircraft that the heartbeat lists. NULL: there is no list. */
	void (*list_aircraft)(void *context, struct aircraft_tags *out);
};

/* Set the first three members, and zero the others. */
struct port_link {
	const struct port_host *host;
	void *context;        /* for the host's functions */
	struct perch *client; /* a new one, with `prove` */

	struct port_logic port;
	struct port_actions actions;
	bool must_leave; /* as in struct port_actions */

	/* The open queries, or 0. */
	uint64_t probe_request, rules_request;
	struct port_reader port_reader; /* the timetable and its proof */
	bool is_unsent[PORT_RULES + 1]; /* this event must answer a query */
	struct block_reader block_reader;
	struct heartbeats heartbeats;

	struct key_watch key_watch;
	bool has_timetable; /* one has come since the key was last checked */
	bool is_unadmitted; /* the nodes refuse the key */
	enum key_fault key_fault; /* as last reported */
};

/* Read both clocks. The monotonic one also counts while the machine sleeps. */
struct clocks port_link_clocks(void);
/* Start the port. The link must stay at its address until port_end. */
void port_link_start(struct port_link *link, const struct port_config *config);

/* Carry out `actions`, after a step of the port that the host has made. */
void port_link_carry_out(struct port_link *link);
/* Let the port process an event of the client, and carry out its actions. */
void port_link_on_event(
	struct port_link *link, const struct perch_event *event);
/* Pass the results to the port that come without an event of their own. */
void port_link_flush(struct port_link *link);
/* Drop the feed and the open queries, after port_restart. */
void port_link_forget(struct port_link *link);
/* Return READINESS_KEY if the client's key may not clear aircraft, or 0. */
enum readiness_state port_link_check_key(struct port_link *link);

#endif
