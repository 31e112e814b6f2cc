/* airway/api/fleet.h -- the aircraft that a company may fly.
 *
 * The question for a price names no aircraft. But just before it, the published
 * caller asks whether its aircraft is free for the flight. A loan needs no
 * consent of the hirer, so that question shows which hired one is meant.
 */
#ifndef PERCH_AIRWAY_FLEET_H
#define PERCH_AIRWAY_FLEET_H

#include "airway/airway.h"
#include "contract/policy/local_time.h"

typedef void fleet_fn(
	void *context, const struct key *owner, struct view serial);
/* Call `visit` for each registered aircraft that the request's company owns or
 * has hired. The owner may be any operator of the ledger. */
void fleet_visit(
	const struct airway_request *request, fleet_fn *visit, void *context);
/* Update the index of hired aircraft after a block. */
void fleet_follow(const struct airway *airway, const struct perch_block *block);

/* Note that the company has asked whether an aircraft is free in this time. */
void fleet_note_question(const struct airway_request *request,
	const char *serial, struct period time);
/* True if it has lately asked so for a time that contains this window, or that
 * is this window (is_exact). An empty serial number stands for any aircraft. */
bool fleet_was_asked(const struct airway_request *request, struct view serial,
	struct period window, bool is_exact);

#endif
