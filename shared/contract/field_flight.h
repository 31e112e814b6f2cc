/* contract/field_flight.h -- when an aircraft may be on its way from a field.
 *
 * No port sees such an aircraft leave. Until its pilot asks to land, the ledger
 * has only its reservation.
 */
#ifndef PERCH_CONTRACT_FIELD_FLIGHT_H
#define PERCH_CONTRACT_FIELD_FLIGHT_H

#include "contract/state.h"

/* The aircraft may be in the air this long before its window. */
enum { FIELD_FLIGHT_MS = 30 * 60 * 1000 };

/* True if a reservation can be the landing of such an aircraft now. */
static inline bool field_flight_is_due(
	uint64_t state, uint64_t movement, bool is_paired, time_ms starts_in)
{
	return state == RESERVATION_CONFIRMED && !is_paired &&
	       movement != MOVEMENT_DEPARTURE && starts_in <= FIELD_FLIGHT_MS;
}

#endif
