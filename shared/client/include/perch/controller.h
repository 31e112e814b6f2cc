/* perch/controller.h -- send a port's heartbeats, and ask if a port is ready.
 *
 * No aircraft is cleared to take off towards a port that sends no heartbeats. A
 * controller may clear aircraft only while it has the port's lease, and may
 * clear a take-off only if the flight need not wait for its destination:
 *
 *	struct perch_tenure tenure = {.port = "haneda"};
 *
 *	perch_send_heartbeat(client, &tenure, PERCH_PORT_READY);
 *	if (perch_has_lease(&tenure) &&
 *		perch_read_destination(client, &id, height, &to) == PERCH_OK &&
 *		!to.must_wait)
 *		clear_take_off();
 *
 * These calls ask every voter, and wait for the answers: usually for one round
 * trip, and for about 5 s if no quorum answers. Like perch_wait, they drop
 *other events, and return PERCH_ERR_IN_USE if a request is open. So give them a
 * client of their own, which may have the same key. They return
 * PERCH_ERR_TIMEOUT if too few voters answer, or perch_wake_on ends the wait.
 * protocol.md, "For a port's controller", has a controller's other duties.
 */
#ifndef PERCH_CLIENT_CONTROLLER_H
#define PERCH_CLIENT_CONTROLLER_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Whether a port can land an aircraft now, or why it cannot. */
enum perch_port_state {
	PERCH_PORT_UNKNOWN,  /* it sends no heartbeats, or does not exist */
	PERCH_PORT_READY,    /* it can land an aircraft */
	PERCH_PORT_SILENT,   /* it has sent no heartbeat for 15 s */
	PERCH_PORT_LEDGER,   /* its controller cannot read the ledger */
	PERCH_PORT_CLOCK,    /* its controller's clock is wrong */
	PERCH_PORT_KEY,      /* it is suspended, or its key may not clear */
	PERCH_PORT_DISK,     /* its controller cannot write to its disk */
	PERCH_PORT_PADS,     /* none of its pads works */
	PERCH_PORT_WAITING,  /* its controller is not in service */
	PERCH_PORT_UNLISTED, /* it has not listed the flight's aircraft */
	PERCH_PORT_OTHER,    /* any other fault */
};

/* Return the word of a state, such as "silent". */
const char *perch_port_state_name(enum perch_port_state state);

/* One controller's claim to a port's lease. Set the first two fields, zero the
 * others, and use the same struct for all heartbeats. */
struct perch_tenure {
	const char *port; /* the unique name of the port */
	bool is_standby;  /* without the lease, count as the port's standby */
	/* Another controller has the lease. Send no more heartbeats, except as
	 * its standby: they would take over when it falls silent. */
	bool is_taken;
	/* Time since another controller last got the lease, one hour at most.
	 * Its orders may still be in force. */
	int64_t other_age_ms;
	struct perch_id id; /* for libperch: identifies this controller */
	uint64_t sequence;  /* for libperch: counts the heartbeats */
	int64_t until;      /* for libperch: the end of the lease */
};

/* Report the port's state, and ask for its lease. Call this every 5 s, and when
 * the state changes. The client needs the port's own key, or that of a device
 * with the role wired; any other key gets no lease. A restarted program waits
 * up to 15 s for the lease. PERCH_ERR_LENGTH or PERCH_ERR_ENCODING: the port's
 * name is invalid. PERCH_ERR_CONFIG: `state` is PERCH_PORT_UNKNOWN, or none. */
enum perch_err perch_send_heartbeat(struct perch *client,
	struct perch_tenure *tenure, enum perch_port_state state);
/* True if a quorum has granted the lease within the last 12 s. Check this
 * before each clearance and each order. */
bool perch_has_lease(const struct perch_tenure *tenure);

/* The state of a port, as more than max_faulty voters report it. */
struct perch_port_verdict {
	enum perch_port_state state; /* of the port, or of the destination */
	bool must_wait;   /* no take-off towards the port may be cleared */
	bool has_standby; /* a standby controller is waiting */
	bool has_second;  /* a second controller runs that is no standby */
};

/* Ask whether a port can land an aircraft now. PERCH_ERR_LENGTH or
 * PERCH_ERR_ENCODING: the name is invalid. */
enum perch_err perch_read_readiness(
	struct perch *client, const char *port, struct perch_port_verdict *out);
/* Ask the same about the destination of a live take-off or landing. `must_wait`
 * is also false if the flight's alternate is ready, or if the flight lands at
 * no port. `height`: a final block that has the reservation's last change.
 * PERCH_ERR_NOT_FOUND: the reservation is not live. */
enum perch_err perch_read_destination(struct perch *client,
	const struct perch_id *reservation, uint64_t height,
	struct perch_port_verdict *out);

#ifdef __cplusplus
}
#endif

#endif
