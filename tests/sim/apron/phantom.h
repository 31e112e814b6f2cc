/* sim/apron/phantom.h -- emergencies of aircraft that do not exist.
 *
 * One company books a landing from a field for each of its phantoms, asks to
 * land, and declares an emergency. Nothing ever comes. For the checks, a
 * phantom is an aircraft that is never in the air, and never on a pad.
 */
#ifndef PERCH_SIM_APRON_PHANTOM_H
#define PERCH_SIM_APRON_PHANTOM_H

#include "apron.h"

/* This is a trouble, as in trouble.c. */
bool phantom_invent(struct apron *apron, struct apron_pad *pad);
void phantom_step(struct apron *apron, struct apron_aircraft *phantom);

#endif
