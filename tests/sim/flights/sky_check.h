/* sim/flights/sky_check.h -- checks of the ledger against the truth. */
#ifndef PERCH_SIM_FLIGHTS_SKY_CHECK_H
#define PERCH_SIM_FLIGHTS_SKY_CHECK_H

#include "sky.h"

/* Fail the run, unless it has failed already. */
void sky_fail(const struct sky *sky, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* True if the aircraft is in the air, and was cleared or seen to leave. */
bool sky_is_known_to_fly(
	const struct sky *sky, const struct apron_aircraft *aircraft);
/* Note what the ledger is about to learn from a transaction. */
void sky_expect(struct sky *sky, const struct tx *tx);
/* Check the outcome of a transaction that was just executed. */
void sky_check_receipt(
	struct sky *sky, const struct tx *tx, const struct receipt *receipt);
/* Check the ledger against the truth. */
void sky_check(struct sky *sky);

#endif
