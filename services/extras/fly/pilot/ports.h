/* fly/pilot/ports.h -- keep the sites in step with the ledger.
 *
 * The evaluator's list of all ports has no proof. It only shows which ports a
 * mission uses. Their records are then read with a proof, again and again, and
 * a clearance counts only with such a proof from its own block or a later one.
 * So an evaluator cannot send an aircraft to another pad than the cleared one.
 * It can still leave a pad out of the list: a mission to that pad is then
 * refused.
 */
#ifndef PERCH_FLY_PILOT_PORTS_H
#define PERCH_FLY_PILOT_PORTS_H

#include "pilot_state.h"

void pilot_poll_ports(struct pilot *pilot);
/* Take an answer if it is about the ports. True if it was, and no clearance
 * has waited for it. */
bool pilot_on_ports(struct pilot *pilot, const struct pilot_answer *answer);
/* Return the leg's newest clearance that a proof of its port supports. It is
 * all zero if there is none. */
const struct perch_clearance *pilot_placed_clearance(
	const struct pilot *pilot, enum leg_end end);
/* Return the leg's pad if its clearance waits for such a proof, or NULL. */
const struct site *pilot_awaited_site(
	const struct pilot *pilot, enum leg_end end);
/* Ask for that proof. */
void pilot_prove_cleared_port(struct pilot *pilot);
/* True if the pilot can tell a pad from a field. */
bool pilot_has_sites(const struct pilot *pilot);
/* True if the route's ports are fresh enough for a booking. */
bool pilot_has_read_route(const struct pilot *pilot);
/* Plan the rest of the mission. */
void pilot_plan_route(struct pilot *pilot);
/* Warn once if the aircraft stands far above or below its pad. */
void pilot_check_elevation(struct pilot *pilot);

#endif
