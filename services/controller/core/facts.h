/* controller/core/facts.h -- detects what happened on a pad, and finds new
 * slots for flights. */
#ifndef PERCH_CONTROLLER_CORE_FACTS_H
#define PERCH_CONTROLLER_CORE_FACTS_H

#include "core.h"

/* Report take-offs, unused clearances, landings and vacated pads. */
void core_facts(struct core *core, size_t pad, struct core_actions *out);
/* Give a flight another slot if it cannot use its own: it is contingent, or the
 * weather has refused its landing for too long. */
void core_divert(struct core *core, struct core_reservation *reservation,
	struct core_actions *out);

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
/* True if the aircraft of this landing may be in the air. The ledger says so
 * from the take-off's clearance on, but the port of a round trip knows more. */
bool core_may_fly(
	const struct core *core, const struct core_reservation *landing);
/* Find the port's earliest window on a usable pad for a go-around, within the
 * ledger's bounds. It is as long as the old one if there is room. If there is
 * none, leave `out` as it is. */
void core_find_window(const struct core *core,
	const struct core_reservation *reservation, struct perch_slot *out);
/* True if a flight whose window is over gets another one. */
bool core_gets_new_window(
	const struct core *core, const struct core_reservation *reservation);

#endif
