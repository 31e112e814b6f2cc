/* sim/apron/plan.h -- the operators book flights, and end left-over ones. */
#ifndef PERCH_SIM_APRON_PLAN_H
#define PERCH_SIM_APRON_PLAN_H

#include "apron.h"

/* Send a booking, and write it to `out`. `after`: NULL, or the landing that the
 * new leg follows. False: no windows are free soon. */
bool plan_book(struct apron *apron, struct apron_flight *out,
	struct apron_aircraft *aircraft, const struct apron_booking *after);
/* Book a short landing from a field on this pad, as the aircraft's flight.
 * False: no window is free soon. */
bool plan_book_landing(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad);
/* End the reservations of an aircraft that has no flight. False: the ledger
 * still has it in the air, or about to leave. */
bool plan_tidy(struct apron *apron, struct apron_aircraft *aircraft);
/* Move a landing to a window on a pad. `pad` NULL: try its alternate. */
void plan_go_around(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *landing, const struct apron_pad *pad,
	time_ms start, time_ms end);
/* Let an aircraft on its pad take off now, before its window. */
void plan_leave_first(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *take_off);
/* Give up the landing of an aircraft that the ledger has in the air. */
void plan_end_flight(struct apron *apron, struct apron_aircraft *aircraft,
	const struct id *landing);

#endif
