/* drivers/mavlink/mavlink_send.h -- the state of the driver
 * `mavlink`, and its output: signed frames and the log.
 */
#ifndef PERCH_DRIVERS_MAVLINK_MAVLINK_SEND_H
#define PERCH_DRIVERS_MAVLINK_MAVLINK_SEND_H

#include "sockets/listener.h"
#include "aircraft_list.h"
#include "beacon.h"
#include "mavlink/mavlink.h"
#include "senders.h"
#include "mavlink/udp.h"
#include "lookout.h"

/* All zero while the aircraft is not listed. */
struct vehicle_link {
	struct listed_aircraft listed;
	int fd; /* its own socket, if listed.listen has a port */
	struct inbound_flight stored;    /* as it is on disk (memory.h) */
	uint8_t sequence, text_sequence; /* numbers of our next frames */
	struct senders senders;
	time_ms lead; /* the stored bound of its clock's lead (visitors.c) */
	struct udp_route route; /* the way of its last valid message */
	bool is_unmuted;
};

/* The state of the driver. */
struct mav {
	struct service_listener listener;
	struct driver_setup setup;
	struct aircraft_list list;
	struct aircraft_file {
		const char *path; /* NULL: there is none */
		struct hash read; /* hash of the last text, or of the error */
		time_ms read_at;
		bool is_handled; /* that text was applied or refused */
	} file;
	uint64_t logged_height; /* unlisted bookings are logged up to here */
	time_ms unknown_at;     /* when an unknown sender was last logged */
	/* When such senders last got a text, by the low byte of their UDP port.
	 */
	time_ms advised_at[UINT8_MAX + 1];
	time_ms beat_at;
	bool only_holds; /* nothing is sent before mav_unmute */
	struct beacon beacon;
	struct lookout lookout;
	struct vehicle_link links[FLEET_VEHICLES_MAX];
};

struct vehicle_link *mav_link(struct mav *mav, const struct vehicle *vehicle);

/* Let a driver that only holds send texts to this aircraft, for as long as an
 * earlier process's order may last. Another controller may clear it later. */
void mav_unmute(struct mav *mav, const char *aircraft);
/* Send the lookout's frames, signed if there is a key. */
void mav_send_outbox(struct mav *mav);
void mav_send_heartbeat(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route);
/* Send a heartbeat to each aircraft, once a second. */
void mav_send_heartbeats(struct mav *mav);
/* Send a warning to a sender whose key the port does not have. */
void mav_send_unsigned_text(
	const struct udp_route *to, uint8_t system, const char *text);
void mav_log_notes(struct mav *mav);

#endif
