/* port/core/query.h -- questions about the core's pads and reservations.
 * They change nothing. */
#ifndef PERCH_PORT_CORE_QUERY_H
#define PERCH_PORT_CORE_QUERY_H

#include "core.h"

bool core_same_id(const struct perch_id *a, const struct perch_id *b);
bool core_same_key(const struct perch_key *a, const struct perch_key *b);

/* ---- the port and its pads ---- */
/* True if the ledger's protocol version has no stops in a port's record. */
bool core_is_old_network(const struct core *core);
/* True if the core may clear aircraft: it has a timetable, its lease has not
 * ended, and voters have confirmed within CORE_SYNCED_MS that this timetable is
 * current. An older timetable could lack a stop. */
bool core_is_synced(const struct core *core);
/* Return the port's time, or the proved time (view/port_clock.h) if that is
 * earlier. Use it to decide that something is over: a clock that is ahead must
 * not end a closure or an order early. */
int64_t core_surely_reached(const struct core *core);

/* Return the index of a pad of this port, or -1. */
int core_pad_named(const struct core *core, const char *name);
/* True if both pads share one approach. */
bool core_same_group(const struct core *core, size_t a, size_t b);
bool core_pad_is_fresh(const struct core *core, size_t pad);
/* True if an answer from this time still counts (struct pad_answers). */
bool core_is_recent(const struct core *core, int64_t answered_at);
/* True if an aircraft is on the pad, or was when the device last answered. */
bool core_was_occupied(const struct core_pad *pad);
/* True if the pad's device refuses even an aircraft that must come down. */
bool core_is_unusable(const struct core_pad *pad);
/* True if the ledger has a report that the pad is unusable. */
bool core_is_reported(const struct core_pad *pad);
/* Return a person's report of an aircraft on the pad, or NULL. */
const struct perch_standing *core_staff_saw(
	const struct core *core, size_t pad);
/* True if a person has reported an aircraft on the pad by name, and that name
 * is not `aircraft`. */
bool core_staff_saw_another(
	const struct core *core, size_t pad, const char *aircraft);
/* True if a person has reported an aircraft on the pad, and the device has not
 * identified that aircraft since. If the core then reported the pad as empty on
 * the device's word, the next aircraft could be cleared onto the first. */
bool core_misses_aircraft(const struct core *core, size_t pad);
/* True if this aircraft is measured on the pad now. */
bool core_stands_on(const struct core *core, size_t pad, const char *aircraft);
/* True if the device has seen which aircraft is on the pad. */
bool core_is_identified(const struct pad_state *state);
/* Return the pad on which a device identifies this aircraft now, or -1. */
int core_find_identified(const struct core *core, const char *aircraft);
/* True if the aircraft on the pad has come by air, and was first seen there
 * after `time`, a time of the ledger. It may have flown and come back, so the
 * core must not report that it has stayed. */
bool core_has_come_since(const struct core *core, size_t pad, int64_t time);
/* Return the last time at which the pad was unknown only because of this
 * aircraft's silence or position (pad_state.unheard). 0: that never happened,
 * or the pad is stopped. */
int64_t core_unheard_at(
	const struct core *core, size_t pad, const char *aircraft);
/* Return how long a clearance for a landing or a take-off lasts. */
int64_t core_clearance_ms(const struct core *core, bool is_arrival);
/* Call the driver's `check_aircraft`, if it has one. */
enum err core_check_aircraft(const struct core *core, const char *aircraft);

/* ---- locks ---- */
/* Return the pad's lock, in force or not, or NULL. */
const struct perch_lock *core_lock(const struct core *core, size_t pad);
/* Return the order that a lock permits. */
struct movement core_order_of(const struct perch_lock *lock);
/* Return the reservation whose clearance is in force on this pad, or NULL. */
struct core_reservation *core_find_cleared(const struct core *core, size_t pad);
/* True if this reservation's clearance is in force on its pad. */
bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation);

/* ---- transactions ---- */
/* True if the timetable may still lack the effect of this transaction. */
bool core_is_pending(
	const struct core *core, const struct pending_submit *pending);
/* True if a `clear` for this pad is pending. */
bool core_is_clearing(const struct core *core, size_t pad);

/* ---- the journal ---- */
struct journal_pad *core_journal(const struct core *core, size_t pad);
/* True if the pad is stopped. That includes a stop that the timetable lacks so
 * far: one that the feed has shown (halt.h), or a press of the pad's button
 * (button.h). */
bool core_is_stopped(const struct core *core, size_t pad);
/* True if the journal has a movement whose report ends the pad's lock. An
 * evaluator that lags still shows that lock. The core must neither assume an
 * order for it, nor count the aircraft's next movement under it. */
bool core_is_lock_used(const struct core *core, size_t pad);
/* True if a take-off from the pad is measured, and not final yet. */
bool core_has_flown(const struct core *core, size_t pad);
/* True if a landing of this aircraft is measured on any pad of the port, and
 * its report is not final yet. */
bool core_has_unreported_landing(const struct core *core, const char *aircraft);

/* ---- reservations ---- */
struct core_reservation *core_find(
	const struct core *core, const struct perch_id *id);
/* True if the ledger has the reservation's aircraft on its pad. */
bool core_is_on_pad(const struct perch_reservation *r);
/* Return the reservation that occupies the pad on the ledger, or NULL. */
struct core_reservation *core_occupant(const struct core *core, size_t pad);
/* True if `time` is the last millisecond of a clearance. A driver gives that
 * time to a movement in a radio gap that has outlasted the clearance. It comes
 * from the ledger, so a correction of the port's clock must not shift it: the
 * movement would then lie after its clearance. */
bool core_is_last_moment(const struct core *core, int64_t time);
/* True if the reservation is cleared, or its operator waits for that now. */
bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation);
/* True if a request to take off must not start the aircraft, because its crew
 * may no longer expect a start. An abort or a stop needs no check here: the
 * ledger itself ends the request then. */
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
/* Return why the pad's measurement forbids the movement, or OBSTACLE_NONE. */
enum core_obstacle core_measured_obstacle(
	const struct core *core, const struct core_reservation *reservation);
/* The same by what the ledger has on the pad, which stands in for a device
 * while an attended pad is not measured. */
enum core_obstacle core_recorded_obstacle(
	const struct core *core, const struct core_reservation *reservation);

/* ---- flights ---- */
/* True if the take-off's aircraft is measured on its pad, and has not flown. */
bool core_is_still_there(
	const struct core *core, const struct core_reservation *departure);
/* True if the aircraft of this landing may be in the air. The ledger assumes
 * that as soon as the take-off is cleared. But if the take-off is at this port,
 * too, the device can show that the aircraft still stands on its pad. */
bool core_may_fly(
	const struct core *core, const struct core_reservation *landing);
/* True if the reservation is an emergency whose window is not over. */
bool core_is_emergency(
	const struct core *core, const struct core_reservation *reservation);
/* True if a closure keeps this reservation off its pad. NULL stands for any
 * ordinary reservation. The one exception is an emergency that insists on the
 * pad, and was declared after the closure began. Its pilot cannot have accepted
 * the danger behind a later closure. */
bool core_closure_counts(const struct perch_closure *closure,
	const struct core_reservation *reservation);
/* True if the pad is stopped, or is closed for this reservation. NULL stands
 * for any ordinary reservation. A stop also bars an emergency. */
bool core_is_barred(const struct core *core, size_t pad,
	const struct core_reservation *reservation);

#endif
