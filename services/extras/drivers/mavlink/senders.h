/* drivers/mavlink/senders.h -- decides which messages come from an
 * aircraft.
 *
 * Anybody who reaches the port can send in an aircraft's name. So its messages
 * count only while a single address sends them. That is a whole address with
 * its port, also in IPv6: a neighbour in the same /64 is another sender. With a
 * key, only those with a valid signature count, and each one only once (MAVLink
 * guide, "Message Signing"). These functions use no socket and no clock.
 */
#ifndef PERCH_DRIVERS_MAVLINK_SENDERS_H
#define PERCH_DRIVERS_MAVLINK_SENDERS_H

#include "inet/ip.h"
#include "mavlink/signing.h"

enum {
	SENDERS_SILENT_MS = 3000, /* after this, another one may take over */
	SENDERS_QUIET_MS = 60000, /* a fault is new again after this pause */
	SENDERS_GREET_MS = 1000, /* pause between two greetings to an address */
	SENDERS_GREETED_MAX = 8, /* addresses that get one in that time */
};

enum claim {
	CLAIM_VALID = SIGNING_VALID,
	CLAIM_UNSIGNED = SIGNING_MISSING,
	CLAIM_LATE = SIGNING_LATE,
	CLAIM_REPEATED = SIGNING_REPEATED,
	CLAIM_DISPUTED, /* two addresses send for this aircraft */
	CLAIMS,
};

/* All senders of one aircraft. All zero at first. */
struct senders {
	struct sender_seen {
		union socket_address address;
		time_ms at; /* time of its last message; 0: none */
	} last[2], greeted[SENDERS_GREETED_MAX];
	struct signing signing;
	struct sender_fault {
		time_ms since, at; /* its first and last time; 0: never */
		bool is_logged;
	} faults[CLAIMS];
};

/* Check a message that has come from this address. */
enum claim senders_check(struct senders *senders,
	const struct mavlink_frame *frame, const union socket_address *from,
	time_ms now, bool needs_signature);
/* True if this is one of the last two addresses of the aircraft. */
bool senders_has_address(
	const struct senders *senders, const union socket_address *address);
/* True if this address, whose messages do not count, may get a signed frame
 * now. A stranger gets few, and none while the aircraft itself sends. */
bool senders_may_greet(
	struct senders *senders, const union socket_address *to, time_ms now);
/* Record a fault. Return true if it is new, so that it is logged once. Old
 * signatures count only if they go on: ArduPilot's time stands still while it
 * receives nothing, and our greeting corrects that. So do repeated ones: a
 * network can swap two datagrams. */
bool senders_is_new_fault(
	struct senders *senders, enum claim fault, time_ms now);
/* True if this fault was recorded in the last SENDERS_SILENT_MS. */
bool senders_has_fault(
	const struct senders *senders, enum claim fault, time_ms now);

#endif
