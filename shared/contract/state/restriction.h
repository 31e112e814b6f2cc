/* contract/state/restriction.h -- stores the stops and closures of a pad.
 *
 * For shared/contract only. Each stop and each closure is a record with a
 * number, which its port never gives again. An operation ends a record by that
 * number, so a late operation cannot end a record that its sender has not seen.
 */
#ifndef PERCH_CONTRACT_STATE_RESTRICTION_H
#define PERCH_CONTRACT_STATE_RESTRICTION_H

#include "contract/state/layout.h"

/* The pads [first, end) of a port: one pad, or all. */
struct pad_range {
	uint32_t port;
	uint8_t first, end;
};

/* Find a pad, or with an empty name all pads, for a signer who is the port's
 * controller or the authority. Refusals: UNKNOWN_PAD, NOT_CONTROLLER. */
enum refusal pad_range_find(const struct op_context *context, struct view port,
	struct view pad, struct pad_range *out);

/* Let a port, or every port, begin to number its records, if the protocol
 * version has numbers and it has not begun yet. Its reports of unusable pads
 * then become stops. */
void restrictions_begin(struct state *state, uint32_t port);
void restrictions_begin_all(struct state *state);
/* Return the number for a new record of this port. */
uint32_t restriction_take_number(struct state *state, uint32_t port);
/* Save a pad and its records for a rollback, before they change. Returns the
 * pad. */
struct pad *restrictions_edit(struct state *state, uint32_t port, uint8_t pad);

/* Return a closure that is not over yet, or NULL. */
struct pad_closure *closure_find(struct pad *pad, uint64_t number, time_ms now);
/* Add a closure after the others, and drop those that are over. The caller has
 * checked that fewer than CLOSURES_MAX remain. */
void closure_add(struct state *state, uint32_t port, uint8_t pad,
	const struct record_closure *record);
struct record_closure record_of_closure(const struct port *port, uint8_t pad,
	const struct pad_closure *closure);

/* Before protocol version 3, a pad has four fixed entries, which become its
 * closures 1 to 4. Return the entry of one kind, and fill in that kind. */
struct pad_closure closure_entry_v2(bool by_authority, bool is_planned);

/* Return the stop with this number, or NULL. */
const struct pad_stop *stop_find(
	const struct port *port, uint8_t pad, uint64_t number);
/* Return the reason of the common stop. It is empty if there is no such stop.
 */
struct view stop_common_reason(const struct port *port, uint8_t pad);
/* Add a stop. It replaces the earlier stop of its key, and keeps the `since` of
 * that. If other keys have all entries but the last one, it becomes the common
 * stop, whose key is zeros. So a stop always has room. Returns what is stored.
 */
struct record_stop stop_add(struct state *state, uint32_t port, uint8_t pad,
	struct record_stop record);
void stop_remove(struct state *state, uint32_t port, uint8_t pad,
	const struct pad_stop *stop);

/* Write a pad's stops and closures to its record. */
void restrictions_record(
	const struct port *port, uint8_t pad, struct record_pad *out);
/* Read them from a record, for a new port. ERR_ENCODING: the contract never
 * makes such a record. */
MUST_CHECK enum err restrictions_fill(
	struct port *port, uint8_t pad, const struct record_pad *record);

#endif
