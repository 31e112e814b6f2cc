/* bus/handshake_failures.h -- a list of clients whose handshake with our
 * servers failed, for the log.
 *
 * The ZAP handler reports a client that is not admitted. A client without
 * CURVE, or one that expects another server key, never reaches the handler: the
 * proxy reports it, or accepted.h.
 */
#ifndef PERCH_BUS_HANDSHAKE_FAILURES_H
#define PERCH_BUS_HANDSHAKE_FAILURES_H

#include "base/view.h"
#include "bus/bus.h"
#include "clock/clock.h"
#include "inet/ip.h"

enum {
	FAILURES_LOGGED_MAX = 16,  /* maximum of log messages a minute */
	FAILURE_REPEAT_MS = 60000, /* time until a message is logged again */
	/* The share of one IP_SITE, so that it cannot hide the others. */
	FAILURES_PER_SITE_MAX = 5,
};

enum failure_reason {
	FAILURE_CLIENT_KEY,
	FAILURE_SERVER_KEY,
	FAILURE_NO_CURVE,
	FAILURE_PLACES,
	FAILURE_CONNECTIONS,
	FAILURE_FULL,
	FAILURE_FRAMES,
};

/* Failed handshakes of the last minute. All zeros: none. */
struct handshake_failures {
	struct {
		struct ip address;
		enum failure_reason why;
		bool pending; /* this failure is not logged yet */
		time_ms until;
	} entries[FAILURES_LOGGED_MAX];
};

/* Add a failed handshake of the client at this address. */
void failures_add(struct handshake_failures *failures, struct ip address,
	enum failure_reason why);
/* Add the new failures of `from` to another list, which then logs them. */
void failures_move(
	struct handshake_failures *to, struct handshake_failures *from);
/* Write the next message for the log. The same one is repeated after a minute
 * at the earliest. Return false if there is none. */
bool failures_next_notice(
	struct handshake_failures *failures, char text[BUS_TEXT_SIZE]);

#endif
