/* sim/apron/choice.h -- a pilot in the air chooses a place to land.
 *
 * The pilot sees only the real list of places (plan/places.h), and nothing of
 * the world.
 */
#ifndef PERCH_SIM_APRON_CHOICE_H
#define PERCH_SIM_APRON_CHOICE_H

#include "apron.h"
#include "plan/places.h"

/* Return the list that the aircraft's operator gets from the final ledger. It
 * is valid until the next call. */
const struct place_list *choice_list(struct apron *apron,
	const struct apron_aircraft *aircraft,
	const struct place_question *question);
/* Go around to the earliest free and usable place, unless that is the slot that
 * the aircraft has. `is_unanswered`: its own pad looks free, but gives no
 * order.
 */
void choice_make(struct apron *apron, struct apron_aircraft *aircraft,
	const struct apron_booking *landing, bool is_unanswered);

#endif
