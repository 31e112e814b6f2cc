/* contract/booking/unpaired_leg.h -- halves of flights that have no reservation
 * any more.
 *
 * For shared/contract only. An operator can book a flight in two calls, and the
 * first half can be over before the second call. So the ledger remembers the
 * aircraft that left without a landing, and the landings that were taken away.
 * A list of the same form has the recent moves of landings (landing.h).
 * Each party has its own lists, and a full list drops its oldest entry.
 */
#ifndef PERCH_CONTRACT_BOOKING_UNPAIRED_LEG_H
#define PERCH_CONTRACT_BOOKING_UNPAIRED_LEG_H

#include "contract/state/layout.h"

/* Remember a time for the party and the aircraft of this reservation. A
 * reservation without an aircraft leaves nothing but moves. */
void unpaired_leg_add(struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms time);
/* True if its party and aircraft have an entry in [from, to]. */
bool unpaired_leg_exists(const struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms from, time_ms to);
/* The same, without a reservation. */
bool unpaired_leg_exists_for(const struct state *state,
	enum unpaired_leg_kind kind, uint32_t party, struct view aircraft,
	time_ms from, time_ms to);
/* Return how many entries its party and aircraft have from `from` on. */
uint32_t unpaired_leg_count(const struct state *state,
	enum unpaired_leg_kind kind, const struct reservation *of,
	time_ms from);
/* Forget the entries of its party and aircraft in [from, to]. */
void unpaired_leg_drop(struct state *state, enum unpaired_leg_kind kind,
	const struct reservation *of, time_ms from, time_ms to);

/* ---- state root and snapshots, whose schema says "loose ends" ---- */

void record_of_loose_ends(const struct state *state, uint32_t party,
	struct record_loose_ends *out);
void record_of_moves(
	const struct state *state, uint32_t party, struct record_moves *out);
/* Return an upper bound for the size of these records of all parties. */
size_t unpaired_legs_bytes(const struct state *state);
/* Load a party's lists from a snapshot. */
void state_set_unpaired_legs(struct state *state, uint32_t party,
	const struct record_loose_ends *record);
void state_set_moves(
	struct state *state, uint32_t party, const struct record_moves *record);

#endif
