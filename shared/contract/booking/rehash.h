/* contract/booking/rehash.h -- changes the ports to a replaced key, a few in
 * each block (state/rekey.h).
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_BOOKING_REHASH_H
#define PERCH_CONTRACT_BOOKING_REHASH_H

#include "contract/state/layout.h"

/* Change the next ports, for about a millisecond. Does nothing if no key is
 * under way. */
void rehash_step(struct state *state);

#endif
