/* sim/apron/flyer.h -- aircraft that obey their pads, and their pilots. */
#ifndef PERCH_SIM_APRON_FLYER_H
#define PERCH_SIM_APRON_FLYER_H

#include "apron.h"

void flyer_step(struct apron *apron, struct apron_aircraft *aircraft);
/* Let the aircraft of a pad's order react to its change. */
void flyer_on_order(
	struct apron *apron, struct apron_pad *pad, enum station_change change);

/* Put an aircraft on a pad, or take it off. */
void flyer_move(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad, bool is_arrival, bool by_air);
/* Let the sensor of an occupied pad show what it knows of the newcomer. */
void flyer_guess_name(struct apron *apron, struct apron_pad *pad);
/* Add a landing to the count `how`, and its wait to the tally. */
void flyer_count_landing(
	struct apron *apron, struct apron_aircraft *aircraft, uint64_t *how);

/* The pilot's own ideas (trouble.c). */
/* Return a request for the aircraft's next movement, in this reservation as its
 * pilot sees it now. */
struct apron_letter flyer_request(struct apron *apron,
	struct apron_aircraft *aircraft, const struct apron_booking *booking);
/* `pad`: NULL, or the one that the pilot names. */
void flyer_declare(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_pad *pad);
/* End a start or a descent, unless it is too late. True: there is none now. */
bool flyer_break_off(struct apron *apron, struct apron_aircraft *aircraft);
void flyer_descend(struct apron *apron, struct apron_aircraft *aircraft,
	struct apron_pad *pad, bool is_by_hand);
void flyer_land_in_field(struct apron *apron, struct apron_aircraft *aircraft);
/* Lift off without an order: for some seconds, or for the booked flight. */
void flyer_test_hover(struct apron *apron, struct apron_aircraft *aircraft);
void flyer_leave_unasked(struct apron *apron, struct apron_aircraft *aircraft);

#endif
