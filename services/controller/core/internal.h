/* controller/core/internal.h -- functions that the files of the core share.
 *
 * core.c processes events, facts.c detects what happened on the pads,
 * guard.c stops movements on those that are not safe, unusable.c
 * reports such pads, clear.c decides which
 * aircraft may move, permit.c keeps the proof that they may, and
 * weather.c serves the port's rules about the weather.
 */
#ifndef PERCH_CONTROLLER_CORE_INTERNAL_H
#define PERCH_CONTROLLER_CORE_INTERNAL_H

#include "core.h"

/* Append an action. Return NULL if the list is full: most callers then try
 * again at the next event. */
struct core_action *core_add_action(
	struct core_actions *out, enum core_action_type type, size_t pad);
/* Prepare a transaction about a reservation, or about the pad if reservation is
 * NULL. */
struct core_tx core_tx_of(enum core_tx_kind kind, size_t pad,
	const struct core_reservation *reservation);
/* Send a transaction. Return false if the previous one is unanswered, or if the
 * same one was refused a moment ago. `about`: a number that distinguishes the
 * transaction from earlier ones of its kind. */
bool core_submit(struct core *core, struct pending_submit *pending,
	const struct core_tx *tx, uint64_t about, struct core_actions *out);

bool core_pad_is_fresh(const struct core *core, size_t pad);
/* True if an aircraft is on the pad, or was when the device last answered. */
bool core_was_occupied(const struct core_pad *pad);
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
/* True if the aircraft of this landing may be in the air. The ledger says so
 * from the take-off's clearance on, but the port of a round trip knows more. */
bool core_may_fly(
	const struct core *core, const struct core_reservation *landing);
/* True if the pad's device refuses even an aircraft that must come down. */
bool core_is_unusable(const struct core_pad *pad);
/* True if both pads share one approach. */
bool core_same_group(const struct core *core, size_t a, size_t b);
/* Return the reservation that occupies the pad on the ledger, or NULL. */
struct core_reservation *core_occupant(struct core *core, size_t pad);
/* Return the reservation that is cleared on this pad now, or NULL. */
struct core_reservation *core_find_cleared(struct core *core, size_t pad);
struct core_reservation *core_find(
	struct core *core, const struct perch_id *id);
bool core_is_cleared(
	const struct core *core, const struct core_reservation *reservation);
/* Return the index of a pad of this port, or -1. */
int core_pad_named(const struct core *core, const char *name);

/* Append an ACTION_OBSTACLE. Return false if the list is full. */
bool core_add_obstacle(const struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out);
/* Report why the reservation's aircraft must not move now, unless the last
 * report for the same request gave the same reason. */
void core_report_obstacle(struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out);

/* Report once that another port contradicts the ledger about this aircraft. */
void core_report_dispute(
	struct core_reservation *reservation, struct core_actions *out);

/* ---- permit.c: permits to move ---- */
/* Store the permit after the ledger has granted this controller's `clear`. */
void core_permit_clear(struct core *core, struct core_reservation *reservation,
	const struct core_event *event);
/* Store a permit if the ledger shows that the reservation is an emergency. */
void core_permit_emergency(struct core *core,
	struct core_reservation *reservation, const struct core_event *event);
/* True if the reservation's current state has a permit, proved or not. */
bool core_has_permit(const struct core_reservation *reservation);
/* True if a certificate proves the permit. If only the certificate is missing,
 * request it, and report an obstacle if it stays missing. */
bool core_require_proof(struct core *core, struct core_reservation *reservation,
	struct core_actions *out);
void core_certified(struct core *core, const struct core_event *event);

/* ---- weather.c: the port's rules about the weather ---- */
/* Store the port's weather: the worst values that its pads have measured. */
void core_weather_measured(struct core *core, const struct pad_state *states);
/* Return the weather to report with a `clear`. */
struct core_weather core_weather_to_report(const struct core *core);
/* Note that a transaction with this weather was sent. */
void core_weather_sent(struct core *core, const struct core_weather *weather);
/* True if a value that a rule reads is measured for less than a report's span,
 * as after a restart. Then it may be a lull. */
bool core_weather_is_new(const struct core *core);
/* Keep the ledger's report true, and name the values that rules lack. */
void core_report_weather(struct core *core, struct core_actions *out);
/* Process the refusal of a `clear` by a rule. */
void core_rule_refused(struct core *core, const struct pending_submit *pending,
	const struct perch_outcome *outcome);
/* Process the event CORE_RULES. */
void core_rules_changed(struct core *core, const struct core_event *event);
/* True if a rule has refused this request, and it is too early to try again. */
bool core_waits_for_weather(
	const struct core *core, const struct core_reservation *reservation);

/* ---- unusable.c: pads that cannot be used now ---- */
/* True if the ledger has a report that the pad is unusable. */
bool core_is_reported(const struct core_pad *pad);
/* Bring the ledger up to date about the pad's trouble; reason NULL: none. */
void core_report_trouble(struct core *core, size_t pad, const char *reason,
	struct core_actions *out);
/* Process a granted CORE_TX_UNUSABLE or CORE_TX_USABLE. */
void core_on_report(struct core *core, const struct core_tx *tx);

/* True if the reservation is cleared, or its operator waits for that now. */
bool core_is_waiting(
	const struct core *core, const struct core_reservation *reservation);
/* Find the port's earliest window on a usable pad for a go-around, within the
 * ledger's bounds. It is as long as the old one if there is room. If there is
 * none, leave `out` as it is. */
void core_find_window(const struct core *core,
	const struct core_reservation *reservation, struct perch_slot *out);
/* True if a flight whose window is over gets another one. */
bool core_gets_new_window(
	const struct core *core, const struct core_reservation *reservation);
/* Report take-offs, unused clearances, landings and vacated pads. */
void core_facts(struct core *core, size_t pad, struct core_actions *out);
/* Revoke clearances, abort movements and report a pad that is not safe. */
void core_guard(struct core *core, size_t pad, struct core_actions *out);
/* Give a flight another slot if it cannot use its own: it is contingent, or the
 * weather has refused its landing for too long. */
void core_divert(struct core *core, struct core_reservation *reservation,
	struct core_actions *out);
/* Answer requests for a clearance, order the movements whose permit is proved,
 * and prepare pads for the next ones. */
void core_decide_movements(struct core *core, struct core_actions *out);

#endif
