/* perch/reading.h -- complete calls that read the ledger (perch/call.h).
 *
 * An evaluator answers, and a certified block proves its answer. The result
 * includes all that was final before the call. After a false answer, the call
 * asks the next evaluator. If each has failed, the error is PERCH_UNPROVED.
 */
#ifndef PERCH_READING_H
#define PERCH_READING_H

#include <perch/call.h>
#include <perch/controller.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A port and live reservations there, after one final block. Zero it before
 * its first use. A later call reuses its memory. */
struct perch_schedule {
	struct perch_proof proof; /* the block, and the port with its pads */
	size_t count;             /* length of `reservations` */
	struct perch_reservation *reservations; /* in order of start, then id */
	size_t capacity;    /* for libperch: the room in `reservations` */
	bool is_whole;      /* it has all live reservations of the port */
	unsigned evaluator; /* the sender, for perch_evaluator_at */
};

/* Free the reservations, also after a failed call. */
void perch_schedule_free(struct perch_schedule *schedule);

/* Read a port with all live reservations that overlap [start, end) or the
 * port's buffers around it, and some others. The refusal "not_found" has no
 * proof. Neither has the port before the network's first block. */
bool perch_read_window(struct perch_call *call, const char *port, int64_t start,
	int64_t end, struct perch_schedule *out);
/* Read a port with all its live reservations. If `out` has those of an earlier
 * call, they are downloaded only if they have changed. */
bool perch_read_port(
	struct perch_call *call, const char *port, struct perch_schedule *out);

/* Return the pad with this name, or NULL. */
const struct perch_pad *perch_schedule_pad(
	const struct perch_schedule *schedule, const char *name);
/* Return the reservation with this id, or NULL. */
const struct perch_reservation *perch_schedule_find(
	const struct perch_schedule *schedule, const struct perch_id *id);
/* True if a pad is open in [start, end), and no reservation of its group is in
 * the way. The port's hours and rules can still refuse a booking. */
bool perch_schedule_is_free(const struct perch_schedule *schedule,
	const struct perch_pad *pad, int64_t start, int64_t end);

/* Read a reservation. A live one is proved. For any other, it is proved that
 * its ports do not have it; its state, and the refusal "not_found", come from
 * the evaluator without a proof. */
bool perch_read_reservation(struct perch_call *call, const struct perch_id *id,
	struct perch_reservation *out);

/* Return the height of a block that includes all that was final before. */
bool perch_read_height(struct perch_call *call, uint64_t *out);

/* ---- readiness ---- */

/* Like perch_read_readiness, but ask again until enough voters agree. */
bool perch_port_readiness(struct perch_call *call, const char *port,
	struct perch_port_verdict *out);
/* Like perch_read_destination. Refused with "not_found" unless the reservation
 * is live. */
bool perch_flight_readiness(struct perch_call *call,
	const struct perch_id *reservation, struct perch_port_verdict *out);
/* Like perch_send_heartbeat, as a complete call. If too few voters answer, the
 * lease is not renewed, which is no error. `is_granted`: a quorum has granted
 * the lease in answer to this heartbeat. */
bool perch_heartbeat(struct perch_call *call, struct perch_tenure *tenure,
	enum perch_port_state state, bool *is_granted);

#ifdef __cplusplus
}
#endif

#endif
