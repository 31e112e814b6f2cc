/* mavlink/signing.h -- the key and the times of signatures.
 *
 * A signature counts once, and only for a minute, so that a recording is of no
 * use (MAVLink guide, "Message Signing"). An autopilot signs the same report
 * for each of its links, so a link that lags by over 2 s is ignored: its
 * reports would undo newer ones. Components have their own clocks, so check
 * only one component with a struct signing. `now` is the wall clock's time.
 */
#ifndef PERCH_MAVLINK_SIGNING_H
#define PERCH_MAVLINK_SIGNING_H

#include "mavlink/mavlink.h"

enum { SIGNING_LINKS = 256 }; /* number of link ids in signatures */

/* The times in the signatures from and to one aircraft. All zero at first. */
struct signing {
	uint64_t oldest; /* earlier ones may have counted before a restart */
	uint64_t newest; /* newest time that was received */
	uint64_t stamps[SIGNING_LINKS]; /* the same for each link id */
	uint64_t sent;                  /* time in our last signature */
};

enum signing_result {
	SIGNING_VALID,
	SIGNING_MISSING,  /* there is no valid signature */
	SIGNING_LATE,     /* too old for `now`, `newest` or `oldest` */
	SIGNING_REPEATED, /* this signature or a later one has come before */
};

/* Check a frame that was read with the key, and record its time if it is valid.
 */
enum signing_result signing_check(struct signing *signing,
	const struct mavlink_frame *frame, time_ms now);
/* Return the time for our next signature. It is later than the last one, and
 * than that of the aircraft, whose clock may be ahead. */
uint64_t signing_next_stamp(struct signing *signing, time_ms now);

/* Return the key for 64 hex digits, or for a passphrase as ground stations make
 * it: SHA-256. */
struct hash signing_key_of(const char *secret);
/* Read such a secret from the first line of a file. Return NULL, or the remedy
 * if that fails. */
const char *signing_read_key(struct hash *out, const char *path);

#endif
