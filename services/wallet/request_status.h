/* wallet/request_status.h -- the outcome of a request for a clearance.
 *
 * schemas/protocol.md, "What became of a request", has the method. The result
 * is the evaluator's word. It explains, and permits no movement.
 */
#ifndef PERCH_WALLET_REQUEST_STATUS_H
#define PERCH_WALLET_REQUEST_STATUS_H

#include "lookup.h"

struct request_status {
	const char *state; /* "none", "open", "closed" or "unknown" */
	const char *code;  /* the reason, as a word for scripts */
	char text[UNCLEARED_TEXT_SIZE]; /* translated; may be empty
					 */
};

/* True if a reservation waits for the port's answer, as an emergency does
 * whenever it is in the air without a clearance. */
static inline bool request_status_is_open(const struct perch_reservation *r)
{
	bool is_waiting_emergency = r->state == PERCH_CONTINGENT &&
				    (r->flags & PERCH_EMERGENCY) != 0;

	return r->asked != 0 &&
	       (r->state == PERCH_CONFIRMED || is_waiting_emergency);
}

/* The history has no request, and not the end of an emergency's window. So
 * update a confirmed reservation or a contingent emergency from its port's
 * timetable. Return false if the evaluator does not show it there. */
bool request_status_refresh(struct wallet *wallet, struct perch_reservation *r);

/* Return the status of the last request. `r` is the last entry of the
 * reservation's history, and is refreshed. */
struct request_status request_status_find(
	struct wallet *wallet, struct perch_reservation *r);

/* Print the reason, if there is one. */
void request_status_print_reason(const struct wallet *wallet,
	const struct request_status *status, const struct perch_reservation *r);
/* Find the status, and print it as sentences. */
void request_status_print(struct wallet *wallet, struct perch_reservation *r);
void request_status_json(
	struct json *json, const struct request_status *status);

#endif
