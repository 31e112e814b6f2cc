/* port/duty/tenure.h -- sends the heartbeats, and works out from the
 * voters' answers whether this controller has the port's lease.
 *
 * A grant counts from before the heartbeat was sent, and for less time than at
 * the node (contract/readiness/lease_book.h). So a controller's lease has ended
 * before another one's begins. Times are monotonic, in ms; 0 is "never".
 */
#ifndef PERCH_PORT_DUTY_TENURE_H
#define PERCH_PORT_DUTY_TENURE_H

#include "contract/readiness/lease_book.h"
#include "port/view/step.h"

enum {
	TENURE_MS = LEASE_MS - 2000,
	TENURE_GAP_MS = 500, /* least time between two heartbeats */
	TENURE_RETRY_MS = 1000,
	/* After so long, a lone controller does without a quorum's answers. */
	TENURE_ALONE_MS = 2000,
	/* After an outage of both, a standby leaves the other controller so
	 * long to come back: that one has the orders and the journal. */
	TENURE_DEFER_MS = 8000,
	/* After resigning, it sends nothing while it closes its driver. */
	TENURE_CLOSE_MS = 3000,
};

/* A voter's last answer. */
struct tenure_vote {
	struct port_lease_answer answer;
	time_ms received_at;
};

struct tenure {
	struct id self;
	bool is_standby;
	/* This controller has seen another one in service since it last served.
	 * The caller keeps this across a restart: a spare with a copied key or
	 * disk may boot first after a power cut. Only a person can tell it from
	 * the port's real controller. */
	bool is_second;
	bool has_left; /* this process has left the pads, and is not back */
	/* Set by the caller: give the lease back, and send nothing more. */
	bool is_absent;

	size_t count;
	struct tenure_vote votes[PERCH_NODES_MAX];
	struct voters_quorum quorum;
	bool had_quorum;        /* a quorum's clocks have bounded the port's */
	time_ms answered_since; /* without a gap of TENURE_MS */

	time_ms sent_at, due_at;
	bool has_new_link; /* a node may have restarted */
	struct heartbeat sent;
	time_ms claims_since; /* no earlier grant counts; 0: it has declined */

	time_ms resigned_at;
	time_ms paused_until; /* no heartbeat is sent before (io/crashes.h) */

	/* The results. Each needs the word of an honest voter. */
	bool is_held;
	bool is_opposed; /* another controller has the lease */
	bool is_refused; /* the lease is free, but not granted to this key */
	bool has_standby, has_second;
	bool had_standby; /* at any time since the start */
	/* When another controller has last got the lease, by any voter's word.
	 * It can be before the machine's start, so INT64_MIN is "never". */
	time_ms other_at;
};

/* Process an event, and update the results. An answer also bounds the port's
 * time. */
void tenure_update(const struct step *step, struct tenure *tenure,
	const struct port_event *event);
/* Give the lease up, and do not ask for it for LEASE_MS. */
void tenure_resign(struct tenure *tenure, time_ms now);
/* Send a heartbeat with this state, if the lease needs one, or the view does
 * from `wanted_at` on. Return true if one is sent. */
bool tenure_send(const struct step *step, struct tenure *tenure,
	enum readiness_state state, time_ms wanted_at);

#endif
