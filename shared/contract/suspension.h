/* contract/suspension.h -- the queries of the state by which servers treat a
 * suspended party. No rule of the ledger uses them.
 */
#ifndef PERCH_CONTRACT_SUSPENSION_H
#define PERCH_CONTRACT_SUSPENSION_H

#include "contract/state.h"

/* `party` is a number below state_party_count. */
bool state_party_is_suspended(const struct state *state, uint32_t party);
bool state_party_is_port(const struct state *state, uint32_t party);
/* True if this port exists, and its controller is suspended. */
bool state_port_is_suspended(const struct state *state, struct view name);

/* True if the aircraft of a live reservation may be in the air. */
bool reservation_may_be_flying(uint64_t state, uint64_t flags);
/* True if this party has such a reservation, or one with which the ledger would
 * let it land. It reads only the next day of the timetables. */
bool state_party_has_flight(const struct state *state, uint32_t party);

#endif
