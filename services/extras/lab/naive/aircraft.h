/* lab/naive/aircraft.h -- the naive contract (naive.h): which operator an
 * aircraft belongs to.
 */
#ifndef PERCH_LAB_NAIVE_AIRCRAFT_H
#define PERCH_LAB_NAIVE_AIRCRAFT_H

#include "naive.h"

/* True if one of the two operators has lent the aircraft to the other. */
bool naive_share(const struct naive *naive, const char *aircraft,
	const struct key *one, const struct key *other);
/* True if an operator's or the authority's operation has an id in another form.
 */
bool naive_misspells_aircraft(uint64_t kind, struct view body);
/* Return the registration of an aircraft, or NULL. */
struct naive_registration *naive_registration(
	struct naive *naive, const char *aircraft);
/* True if the operator may use the aircraft: it registered it, or nobody did
 * and no other operator alone has live reservations for it. */
bool naive_has_aircraft(
	struct naive *naive, const char *aircraft, const struct key *owner);
/* True if the ledger's state has not the same registered aircraft. */
bool naive_aircraft_differ(struct naive *naive, const struct state *state);
/* Count the live reservations for the aircraft: those of this operator, and
 * those of others. */
void naive_count_users(const struct naive *naive, const char *aircraft,
	const struct key *owner, size_t *own, size_t *others);

#endif
