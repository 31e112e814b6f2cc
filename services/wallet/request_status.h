/* wallet/request_status.h -- the outcome of a request for a clearance.
 *
 * schemas/protocol.md, "What became of a request", has the method. The result
 * is the evaluator's word. It explains, and permits no movement.
 */
#ifndef PERCH_WALLET_REQUEST_STATUS_H
#define PERCH_WALLET_REQUEST_STATUS_H

#include "lookup.h"
#include "plan/uncleared.h"

struct request_status {
	const char *state; /* "none", "open", "closed" or "unknown" */
	const char *code;  /* the reason, as a word for scripts */
	char text[UNCLEARED_TEXT_SIZE]; /* translated; may be empty
					 */
};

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
