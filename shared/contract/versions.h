/* contract/versions.h -- numbers that change with parts of the state.
 *
 * They come from the leaves of the last block's state root (root.c). So no
 * operation can forget to change one. Compare them only for equality.
 */
#ifndef PERCH_CONTRACT_VERSIONS_H
#define PERCH_CONTRACT_VERSIONS_H

#include "contract/state.h"

/* A party's record, keys, profile and aircraft, by its number. */
uint64_t state_party_version(const struct state *state, uint32_t party);
/* A port's record with its pads, its location and its profile, by its number.
 * It also changes with a pad's standing_until. */
uint64_t state_port_version(const struct state *state, uint32_t port);
/* A port's reservations, waiting lists and policy. A policy counts bookings. */
uint64_t state_timetable_version(const struct state *state, uint32_t port);

#endif
