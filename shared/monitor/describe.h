/* monitor/describe.h -- blocks, transactions, reservations and nodes as JSON.
 *
 * Each function adds fields to the object that is open in `json`.
 * run/docs/reference/interfaces/observer.md explains them.
 */
#ifndef PERCH_MONITOR_DESCRIBE_H
#define PERCH_MONITOR_DESCRIBE_H

#include "monitor/monitor.h"
#include "text/json.h"

/* Add a text, or null if `text` is NULL. */
void describe_text(struct json *json, const char *name, const char *text);
void describe_hash(
	struct json *json, const char *name, const struct perch_hash *hash);
/* granted, refused: operations in the block, from monitor_count_ops. */
void describe_block(struct json *json, const struct monitor *monitor,
	const struct perch_block *block, size_t granted, size_t refused);
/* The block's transaction number `index`. Return false if there is none. */
bool describe_tx(struct json *json, const struct monitor *monitor,
	const struct perch_block *block, size_t index);
/* The result of one operation. */
void describe_outcome(struct json *json, const struct perch_outcome *outcome);
/* Return an operation's aircraft, or "". A report may name only its lock; then
 * the outcome has the lock's aircraft. */
const char *describe_aircraft(
	const struct perch_op *op, const struct perch_outcome *outcome);
/* True if a port has reported a landing, but the outcome's reservation has the
 * aircraft on its way to another port. */
bool describe_contradicts(const struct perch_outcome *outcome);
void describe_reservation(struct json *json, const struct monitor *monitor,
	const struct perch_reservation *reservation);
/* A change of a reservation by the last block. */
void describe_transition(struct json *json, const struct monitor *monitor,
	const struct transition *transition);

/* A transition that borrows nothing. */
struct reservation_change {
	enum reservation_state from, to;
	uint8_t cause;
	struct perch_reservation reservation;
};

void change_of(
	struct reservation_change *out, const struct transition *transition);
void describe_change(struct json *json, const struct monitor *monitor,
	const struct reservation_change *change);

void describe_happening(struct json *json, const struct model *model,
	const struct happening *happening);
enum { HAPPENING_TEXT_SIZE = 160 };
/* Write a sentence about a happening to `room`, and return `room`. */
const char *happening_text(char room[HAPPENING_TEXT_SIZE],
	const struct model *model, const struct happening *happening);
/* Return the name of a happening's kind, such as "fork". */
const char *happening_name(enum happening_kind kind);
/* A node's copy of a chain: heights, hashes and numbers. */
void describe_chain(struct json *json, const struct model *model,
	unsigned chain, const struct observed_chain *observed_chain);

/* ---- describe_policy.c ---- */
/* The price of an outcome, the fault of its expression, or the rule that has
 * refused it. describe_outcome includes this. */
void describe_policy_outcome(
	struct json *json, const struct perch_outcome *outcome);
/* A port's policy, without the port's name. */
void describe_policy(struct json *json, const struct perch_policy *policy);
/* The field `week`: when the port is open. */
void describe_week(struct json *json, const struct perch_week *week);
/* Write a quote as an object. */
void describe_quote(
	struct json *json, const char *name, const struct perch_outcome *quote);
/* Write the object `terms`, if a reservation has a price. */
void describe_terms(
	struct json *json, const struct perch_reservation *reservation);

/* True if the aircraft may rest on its pad beyond the window. */
bool describe_is_parked(const struct perch_reservation *reservation);
/* True if this landing remains after `end_flight`, only for an emergency. */
bool describe_is_ended(const struct perch_reservation *reservation);

/* Return the number of the stop or closure that an operation makes or ends, or
 * 0. */
unsigned describe_restriction_number(
	const struct perch_op *op, const struct perch_outcome *outcome);
/* Add that number, the reason, and whether a release is an override. */
void describe_restriction(struct json *json, const struct perch_op *op,
	const struct perch_outcome *outcome);

#endif
