/* controller/drivers/mavlink/mavlink_send.h -- the messages that the driver
 * `mavlink` sends to aircraft, and the answers to its commands.
 *
 * The driver has no command that stops motors, not even for an aircraft on the
 * ground. Each report is old when it arrives, and so is each command.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_MAVLINK_SEND_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_MAVLINK_SEND_H

#include "service/listener.h"
#include "aircraft_list.h"
#include "mavlink/mavlink.h"
#include "senders.h"
#include "mavlink/udp.h"
#include "unlisted.h"

enum { COMPONENT_PORT_TEXT = 26 }; /* MAV_COMP_ID_USER2 */

/* A flight to this port that the ledger has in the air (arming.h). */
struct inbound_flight {
	struct perch_id id; /* its landing */
	time_ms until;      /* when it stops counting; 0: there is none */
	bool has_left;      /* the aircraft has reported from the air since */
	time_ms answer_at;  /* when a request gets its answer; 0: none waits */
};

/* All zero while the aircraft is not listed. */
struct vehicle_link {
	struct listed_aircraft listed;
	int fd; /* its own socket, if listed.listen has a port */
	struct inbound_flight flight;
	uint8_t sequence, text_sequence; /* numbers of our next frames */
	struct senders senders;
	time_ms lead; /* the stored bound of its clock's lead (visitors.c) */
	struct udp_route route; /* the way of its last valid message */
	time_ms at;             /* time of the last valid message; 0: none */
	time_ms position_at;    /* that of the last position, usable or not */
	time_ms request_at;     /* when to request missing reports */
	unsigned requests;      /* requests without success */
	unsigned tries;   /* copies of a go-around that has no answer yet */
	time_ms try_at;   /* when to send the next one */
	time_ms check_at; /* when an accepted one must show; 0: there is none */
	char text[MAVLINK_TEXT_MAX + 1]; /* the last text to the pilot */
	time_ms text_at;                 /* when it last applied */
	time_ms uncleared_at; /* when a warning not to land last applied */
	bool must_warn;       /* the abort of a take-off may be missed */
	time_ms missed_at; /* a go-around ended in its silence; 0: none has */
	/* Each of these is logged once. */
	bool was_request_refused, was_cut_short, is_ardupilot;
};

/* The state of the driver. */
struct mav {
	struct service_listener listener;
	uint8_t system;
	struct driver_setup setup;
	struct aircraft_list list;
	struct aircraft_file {
		const char *path; /* NULL: there is none */
		struct hash read; /* hash of the last text, or of the error */
		time_ms read_at;
		bool is_handled; /* that text was applied or refused */
	} file;
	struct unlisted unlisted;
	time_ms unknown_at; /* when an unknown sender was last logged */
	/* When such senders last got a text, by the low byte of their UDP port.
	 */
	time_ms advised_at[UINT8_MAX + 1];
	time_ms beat_at;
	struct fleet fleet;
	struct vehicle_link links[FLEET_VEHICLES_MAX];
};

struct vehicle_link *mav_link(struct mav *mav, const struct vehicle *vehicle);

/* Fill in the head of a frame, sign it if there is a key, and send it. */
void mav_send_frame(
	struct mav *mav, const struct vehicle *to, struct mavlink_frame *frame);
void mav_send_heartbeat(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route);
/* Send a warning to the pilot, of at most MAVLINK_TEXT_MAX bytes. */
void mav_send_text(struct mav *mav, const struct vehicle *to, const char *text);
/* Send a warning to a sender whose key the port does not have. */
void mav_send_unsigned_text(
	const struct udp_route *to, uint8_t system, const char *text);
/* Order an aircraft to go around, unless it is down or must land. The pilot and
 * the log get a warning if it refuses, does not answer, or goes on landing. */
void mav_go_around(struct mav *mav, const struct vehicle *vehicle);
/* Stop repeating and watching a go-around. */
void mav_end_go_around(struct mav *mav, const struct vehicle *vehicle);
/* Send the heartbeats, requests, warnings and repeated commands that are due.
 */
void mav_send_due(struct mav *mav);
/* Process the payload of a COMMAND_ACK. */
void mav_read_answer(
	struct mav *mav, const struct vehicle *from, const uint8_t *payload);

#endif
