/* sim/flights/sky_authority.h -- the authority of a day, which needs two votes.
 */
#ifndef PERCH_SIM_FLIGHTS_SKY_AUTHORITY_H
#define PERCH_SIM_FLIGHTS_SKY_AUTHORITY_H

#include "sky.h"

/* Sign the mass of SKY_WEIGHED, require two votes, and raise the protocol
 * version. */
void sky_begin_governing(struct sky *sky);
/* Let the authority suspend parties and end reservations, if that is due. */
void sky_govern(struct sky *sky);
/* Let the deputy sign a letter that waits for a vote, if it is the authority's.
 */
void sky_second(struct sky *sky, const struct apron_letter *letter);
/* Let the authority end its suspensions of honest operators and ports. */
void sky_end_suspensions(struct sky *sky);

#endif
