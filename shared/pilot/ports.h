/* pilot/ports.h -- keep the sites in step with the ledger.
 *
 * The evaluator's list of all ports has no proof. It only shows which ports a
 * mission uses. Their records are then read with a proof, again and again, and
 * a clearance counts only for a pad whose position is proved. So an evaluator
 * cannot send an aircraft to another pad than the cleared one. It can still
 * leave a pad out of the list: the crew then reads that the mission lands in a
 * field.
 */
#ifndef PERCH_PILOT_PORTS_H
#define PERCH_PILOT_PORTS_H

#include "pilot_state.h"

void pilot_poll_ports(struct pilot *pilot);
/* Take an answer if it is about the ports. True if it was. */
bool pilot_on_ports(struct pilot *pilot, const struct pilot_answer *answer);
/* True if the pilot can tell a pad from a field. */
bool pilot_has_sites(const struct pilot *pilot);
/* True if the route's ports are fresh enough for a booking. */
bool pilot_has_read_route(const struct pilot *pilot);
/* Plan the rest of the mission. */
void pilot_plan_route(struct pilot *pilot);
/* Like sites_match, for a landing of the mission. */
struct site_match pilot_match_landing(
	const struct pilot *pilot, struct position at);
/* Warn once if the aircraft stands far above or below its pad. */
void pilot_check_elevation(struct pilot *pilot);

#endif
