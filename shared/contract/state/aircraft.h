/* contract/state/aircraft.h -- which operator an aircraft belongs to.
 *
 * For shared/contract only; state.h has the query for other folders. An
 * aircraft belongs to the operator that registered it. If nobody did, it
 * belongs to the one that has live reservations for it. The owner of a
 * registered one can lend it to one other operator, its hirer.
 */
#ifndef PERCH_CONTRACT_STATE_AIRCRAFT_H
#define PERCH_CONTRACT_STATE_AIRCRAFT_H

#include "contract/state/layout.h"

/* A registered aircraft. The ones of a party are in order of serial number. */
struct registration {
	struct name serial;
	uint8_t aircraft_class;
	bool by_authority; /* the authority has signed class and mass */
	uint32_t mass;     /* grams; 0: it has no description */
	uint32_t party;
	uint32_t hirer; /* TABLE_NONE: it is not lent */
	uint32_t next;  /* the party's next one, or TABLE_NONE */
};

/* Return the party that registered the aircraft, or TABLE_NONE. */
uint32_t aircraft_registrant(const struct state *state, struct view serial);
/* Return the party that the aircraft is lent to, or TABLE_NONE. */
uint32_t aircraft_hirer(const struct state *state, struct view serial);
/* Return the party that shares the aircraft with this one: the hirer for the
 * owner, and the owner for the hirer. Otherwise return TABLE_NONE. */
uint32_t aircraft_partner(
	const struct state *state, struct view serial, uint32_t party);
/* True if nobody but this party registered the aircraft or, if it is not
 * registered, has a live reservation for it. */
bool aircraft_is_free(
	const struct state *state, struct view serial, uint32_t party);
/* True if the party may use the aircraft. That is so, too, if several operators
 * have live reservations for it after its registration has ended, and this is
 * one of them. */
bool aircraft_is_usable(
	const struct state *state, struct view serial, uint32_t party);

/* Return how many aircraft a party has registered. */
uint32_t aircraft_count(const struct state *state, uint32_t party);
/* Register an aircraft for a party, which has room for it, instead of any other
 * one. The authority's description stays. TABLE_NONE: end its registration. */
void aircraft_register(struct state *state, struct view serial, uint32_t party);
/* Lend a registered aircraft to another party. TABLE_NONE: end the loan. */
void aircraft_lend(struct state *state, struct view serial, uint32_t hirer);
/* Set the class and the mass of a registered aircraft. */
void aircraft_describe(
	struct state *state, const struct record_description *description);

/* ---- state root and snapshots ---- */

void record_of_registered(const struct state *state, uint32_t party,
	struct record_registered *out);
void record_of_described(const struct state *state, uint32_t party,
	struct record_described *out);
/* Return an upper bound for the size of these two records of all parties. */
size_t registered_bytes(const struct state *state);
/* Load a party's aircraft from a snapshot. ERR_ENCODING: one is registered
 * already, they are not in order, or a hirer is no other operator. */
MUST_CHECK enum err state_add_registered(struct state *state, uint32_t party,
	const struct record_registered *record);
/* Load their descriptions. ERR_ENCODING: an aircraft is not the party's, has no
 * mass, or they are not in order. */
MUST_CHECK enum err state_add_described(struct state *state, uint32_t party,
	const struct record_described *record);

#endif
