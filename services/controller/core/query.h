/* controller/core/query.h -- questions about the core's pads and reservations.
 * They change nothing. */
#ifndef PERCH_CONTROLLER_CORE_QUERY_H
#define PERCH_CONTROLLER_CORE_QUERY_H

#include "core.h"

bool core_same_id(const struct perch_id *a, const struct perch_id *b);

/* ---- the port and its pads ---- */
/* True if the ledger's protocol version has no stops in a port's record. */
bool core_is_old_network(const struct core *core);
/* True if the core has the newest ledger and may issue clearances. */
bool core_is_synced(const struct core *core);
/* Return a time that has passed, even if the port's clock is ahead. */
int64_t core_surely_reached(const struct core *core);

/* Return the index of a pad of this port, or -1. */
int core_pad_named(const struct core *core, const char *name);
/* The same for a pad that may be at another port. */
int core_pad_at(const struct core *core, const char *port, const char *pad);
/* True if both pads share one approach. */
bool core_same_group(const struct core *core, size_t a, size_t b);
bool core_pad_is_fresh(const struct core *core, size_t pad);
/* True if an aircraft is on the pad, or was when the device last answered. */
bool core_was_occupied(const struct core_pad *pad);
/* True if the pad's device refuses even an aircraft that must come down. */
bool core_is_unusable(const struct core_pad *pad);
/* True if the ledger has a report that the pad is unusable. */
bool core_is_reported(const struct core_pad *pad);
/* True if this aircraft is measured on the pad now. */
bool core_stands_on(const struct core *core, size_t pad, const char *aircraft);
/* Return when this aircraft's silence was last the only doubt about the pad. 0:
 * never, or the pad is stopped. */
int64_t core_unheard_at(
	const struct core *core, size_t pad, const char *aircraft);
/* Return how long a clearance for a landing or a take-off lasts. */
int64_t core_clearance_ms(const struct core *core, bool is_arrival);
/* Call the driver's `check_aircraft`, if it has one. */
enum err core_check_aircraft(const struct core *core, const char *aircraft);

/* ---- the journal ---- */
struct journal_pad *core_journal(const struct core *core, size_t pad);
/* True if the timetable has a stop of the pad, or lacks one that an operation
 * or the pad's button has made. */
bool core_is_stopped(const struct core *core, size_t pad);
/* True if a take-off from the pad is measured, and not final yet. */
bool core_has_flown(const struct core *core, size_t pad);
/* The same for a landing of this aircraft on any pad. */
bool core_has_unreported_landing(const struct core *core, const char *aircraft);

/* ---- reservations ---- */
struct core_reservation *core_find(
	struct core *core, const struct perch_id *id);
/* Return the reservation that occupies the pad on the ledger, or NULL. */
struct core_reservation *core_occupant(struct core *core, size_t pad);
bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation);
/* Return the reservation that is cleared on this pad now, or NULL. */
struct core_reservation *core_find_cleared(struct core *core, size_t pad);
/* True if a clearance ends just after this time. An unheard movement gets such
 * a time from the ledger, so no correction of the port's clock applies. */
bool core_is_last_moment(const struct core *core, int64_t time);
/* True if the reservation is cleared, or its operator waits for that now. */
bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation);
/* True if the request must not start the aircraft, because nobody may expect
 * that any more. The ledger itself ends a request after an abort or a stop. */
bool core_is_old_request(
	const struct core *core, const struct core_reservation *reservation);
/* True if the reservation can be for the aircraft with this name. An empty name
 * matches every name. */
bool core_could_be(
	const struct core_reservation *reservation, const char *aircraft);
/* True if the device has neither named what is on the pad, nor seen it land. */
bool core_is_mere_object(const struct pad_state *state);
/* Return the take-off from this pad that was cleared, and of which the ledger
 * lacks the outcome, or NULL. aircraft "": any. */
struct core_reservation *core_find_unreported(
	struct core *core, size_t pad, const char *aircraft);
/* True if the operator has aborted this take-off after its clearance, and the
 * ledger lacks the outcome. */
bool core_was_aborted(
	const struct core *core, const struct core_reservation *departure);
/* True if another aircraft is cleared for the same approach (pad group), or
 * about to be. */
bool core_group_is_cleared(
	const struct core *core, const struct core_reservation *self);
/* Return why the pad's measurement forbids the movement, or OBSTACLE_NONE. */
enum core_obstacle core_measured_obstacle(
	const struct core *core, const struct core_reservation *reservation);
/* True if another aircraft's contingent window has the approach now. The ledger
 * then refuses this clearance. The aircraft on that window's pad may leave. */
bool core_group_is_contingent(
	const struct core *core, const struct core_reservation *self);
/* ---- flights ---- */
/* Return the note of a reservation's operations, or NULL. */
struct core_note *core_note_of(
	const struct core *core, const struct perch_id *id);
/* True if the take-off's aircraft is measured on its pad, and has not flown. */
bool core_is_still_there(
	const struct core *core, const struct core_reservation *departure);
/* True if the aircraft of this landing may be in the air. The ledger says so
 * from the take-off's clearance on, but the port of a round trip knows more. */
bool core_may_fly(
	const struct core *core, const struct core_reservation *landing);
/* True if this port, or the port of its take-off, has measured the landing's
 * aircraft on a pad. The word of a third port does not count. */
bool core_is_on_ground(
	const struct core *core, const struct core_reservation *landing);
/* True if the reservation's window is that of its pilot's emergency, and is not
 * over. */
bool core_is_emergency(
	const struct core *core, const struct core_reservation *reservation);
/* True if the timetable alone suggests such an emergency. That permits nothing.
 */
bool core_looks_like_emergency(
	const struct core *core, const struct core_reservation *reservation);
/* True if an emergency permits a landing now. */
bool core_needs_no_clearance(
	const struct core *core, const struct core_reservation *reservation);
/* True if the pad is stopped or closed for this reservation, or for all if it
 * is NULL. A closure yields only to a later emergency that insists on the pad.
 */
bool core_is_barred(const struct core *core, size_t pad,
	const struct core_reservation *reservation);
/* Return the key that has signed this report of the journal, or NULL if the
 * transaction is no such report. */
const struct perch_key *core_report_signer(
	const struct core *core, const struct perch_id *tx);

#endif
