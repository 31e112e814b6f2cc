/* demo/ports/ports.h -- simulated DJI docks and ISO 5491 ports.
 *
 * They share no code with the driver's dialects, and learn everything from
 * MQTT. A ground crew reads the controller's claim: it brings the aircraft that
 * is next, and takes away one that has landed. At an ISO 5491 port, the claim's
 * order stands for the operator who flies the aircraft.
 */
#ifndef PERCH_DEMO_PORTS_PORTS_H
#define PERCH_DEMO_PORTS_PORTS_H

#include "mqtt/broker.h"
#include "mqtt/message.h"

#define PORTS_OPERATOR "demo"
#define PORTS_TELEMETRY "dt/dadc/hitachi/droneport/information"
#define PORTS_FAULTS "perch/simulation/faults"

enum { PORTS_MAX = 16, PORTS_ID = 65, PORTS_STAY_MS = 8000 };

enum port_fault {
	PORT_SILENCE,
	PORT_COVER, /* the cover is stuck */
	PORT_STOP,  /* the emergency stop is pressed */
	PORT_RAIN,
	PORT_INTRUDER,
	PORT_OUTSIDE, /* an aircraft misses the pad */
	PORT_CLOCK,   /* the device's clock is 30 s ahead */
	PORT_FAULTS,
};

extern const char *const port_fault_names[PORT_FAULTS];

enum dock_step {
	DOCK_IDLE, /* no task is executed */
	DOCK_STARTS,
	DOCK_FLIES,
	DOCK_RETURNS,
	DOCK_LANDS,
	DOCK_CLOSES, /* the aircraft is down, but not yet measured */
	DOCK_ENDS,
	DOCK_STEPS,
};

struct dock_task {
	char flight[PORTS_ID], aircraft[PORTS_ID], peer[PORTS_ID];
	char url[200];
	time_ms begin, end; /* its ready_conditions */
	enum dock_step step;
	bool is_landing, has_file, is_held, peer_has_left;
	bool was_held;       /* the task then ends as "failed" */
	bool is_handed_over; /* the landing dock relays the aircraft */
	time_ms since, asked_at;
};

struct port_booking {
	char reservation[PORTS_ID];
	int64_t sequence;
	bool is_landing;
	enum {
		BOOKING_NONE,
		BOOKING_ASKED,
		BOOKING_ACCEPTED,
		BOOKING_READY
	} step;
	time_ms since;
};

struct simulated_port {
	char id[PORTS_ID];
	bool is_dock;
	char aircraft[PORTS_ID];     /* on the pad; "": none */
	time_ms faults[PORT_FAULTS]; /* end of each fault */
	cJSON *claim;                /* the last one of a controller */
	time_ms needed_at;           /* the aircraft was last wanted here */
	time_ms report_at;           /* time of the next measurement */
	/* a dock */
	struct dock_task task;
	int model;             /* 1, 2 or 3 */
	int rtk_port;          /* names its RTK service */
	bool is_known;         /* its `config` was answered */
	char paired[PORTS_ID]; /* its aircraft, inside or not */
	time_ms relay_at;      /* time of that aircraft's next measurement */
	time_ms pairing_at, pairing_ms; /* next repetition; 0: answered */
	char last_tid[PORTS_ID];
	int last_result;
	/* a port */
	struct port_booking booking;
	time_ms ordered_since;
};

struct simulated_ports {
	struct broker *broker;
	time_ms now;
	bool has_crew, checks_bookings;
	bool has_own_topics; /* a port adds its id to PORTS_TELEMETRY */
	bool is_real_time; /* a dock's flight is as slow as the recorded one */
	size_t count;
	struct simulated_port list[PORTS_MAX];
};

/* Add the devices of a list like "a,b". Return false if it is wrong. */
bool ports_add(struct simulated_ports *ports, const char *list, bool are_docks);
void ports_connect(
	struct simulated_ports *ports, const struct options *options);
void ports_close(struct simulated_ports *ports);
/* Process all messages, and move on to this time. */
void ports_step(struct simulated_ports *ports, time_ms now);

#endif
