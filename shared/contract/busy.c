/* contract/busy.c -- ask whether an aircraft has time for another leg. */
#include "contract/busy.h"

#include "contract/state/account.h"
#include "contract/state/itinerary.h"

time_ms contract_busy_until(
	const struct state *state, const struct wanted_leg *leg, time_ms start)
{
	const struct itinerary_leg placed = {
		.aircraft = leg->aircraft,
		.party = party_of_signer(state, &leg->operator_key),
		.self = TABLE_NONE,
		.is_flight = leg->is_flight,
		.from = start,
		.until = start + leg->length_ms,
	};

	return itinerary_busy_until(state, &placed);
}
