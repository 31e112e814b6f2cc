/* sim/apron/rules.h -- checks the rules of safety against the world.
 *
 * rules_order.c checks the orders at the pads (rules 1 to 5, 7, 8 and 10),
 * rules_wait.c the waits (rule 6, and pads that are held for ever),
 * rules_record.c the reports (rule 9), rules_lock.c the ends of locks and the
 * order of emergencies (rules 1 and 8), rules_view.c the controller's view
 * (rules 8 and 10), and rules_service.c what else a user would call a fault.
 * The limits and the excuses are those of excuse.h.
 */
#ifndef PERCH_SIM_APRON_RULES_H
#define PERCH_SIM_APRON_RULES_H

#include "apron.h"

enum { RULES_EVERY_MS = SECOND_MS };

/* A controller's `landed` or `departed`. */
struct apron_report {
	bool is_arrival;
	time_ms time;
	bool is_incursion;
	time_ms made_at; /* when the controller has sent it */
	bool is_identified;
	bool ends_flight; /* the report has changed a reservation */
};

/* Call each of these every RULES_EVERY_MS. */
void rules_check_controllers(struct apron *apron, struct apron_port *port);
void rules_check_view(struct apron *apron, struct apron_port *port);
void rules_check_orders(struct apron *apron, struct apron_pad *pad);
void rules_check_records(struct apron *apron, struct apron_pad *pad);
void rules_check_held(struct apron *apron, struct apron_pad *pad);
void rules_check_lock(struct apron *apron, struct apron_pad *pad);
void rules_check_duties(struct apron *apron, struct apron_pad *pad);
void rules_check_wait(struct apron *apron, struct apron_aircraft *aircraft);

/* Call this after each block that has changed a port. */
void rules_check_move(struct apron *apron, struct apron_aircraft *aircraft);
/* A pilot who waits in the air has read the list of places. */
void rules_on_list(struct apron *apron, const struct apron_booking *landing,
	bool looks_usable);

/* Call this after an order, and before a stop takes effect. */
void rules_on_order(
	struct apron *apron, struct apron_pad *pad, enum station_change change);
void rules_on_movement(struct apron *apron, struct apron_pad *pad,
	struct apron_aircraft *aircraft, bool is_arrival);
/* An aircraft that descends on an order finds something on the pad. */
void rules_on_blocked_descent(
	struct apron *apron, const struct apron_aircraft *aircraft);
/* An aircraft takes off from a stopped pad, or lands on one. */
void rules_on_stopped_pad(struct apron *apron, const struct apron_pad *pad,
	const struct apron_aircraft *aircraft);
/* A crate or a passer-by has come onto the pad. */
void rules_on_object(struct apron *apron, struct apron_pad *pad);
/* Call this after station_disturb and ledger_stall. */
void rules_on_disturbance(struct apron *apron, struct apron_port *port);

/* Call this after STATION_DEAD and STATION_PARTED, too. */
void rules_on_strike(struct apron *apron, struct apron_port *port);

/* Call this after station_wipe, too. */
void rules_on_wipe(struct apron *apron, struct apron_port *port);

/* These are for final operations. `aircraft` is NULL if the report names none.
 */
void rules_on_report(struct apron *apron, struct apron_pad *pad,
	struct apron_aircraft *aircraft, const struct apron_report *report);
/* A block has set or withdrawn the pad's lock. */
void rules_on_lock(struct apron *apron, struct apron_pad *pad);
/* These are for a controller's `clear`, `unused` and `end_emergency`. */
void rules_on_locked(struct apron *apron, const struct apron_booking *cleared);
void rules_on_unused(struct apron *apron, struct apron_pad *pad);
void rules_on_emergency_ended(
	struct apron *apron, const struct apron_booking *before);
/* A controller has revoked this reservation. */
void rules_on_withdrawal(
	struct apron *apron, const struct apron_booking *before);
void rules_on_take_off_cleared(
	struct apron *apron, const struct apron_booking *take_off);
void rules_on_refused_emergency(struct apron *apron,
	const struct apron_letter *letter, enum refusal code);
/* The ledger has refused to let this take-off begin now. */
void rules_on_refused_leave(
	struct apron *apron, const struct apron_booking *take_off);
/* These are for a controller's final operations. `vacated` has no aircraft. */
void rules_on_cleared(struct apron *apron, const struct apron_booking *before,
	const struct op_clear *op);
void rules_on_presence(struct apron *apron, struct apron_pad *pad,
	const struct apron_aircraft *aircraft, time_ms time);
void rules_on_unusable(
	struct apron *apron, const struct apron_pad *pad, bool is_unusable);
void rules_on_refusal(struct apron *apron, const struct apron_booking *before,
	uint64_t kind, enum refusal code);

/* Return until when a port has a lying voter and one that is cut off. */
time_ms rules_two_faulty_until(const struct apron_port *port);
/* Return the last cause that has kept a port from clearing an airborne aircraft
 * to land. One Byzantine node is no such cause. */
struct downtime rules_landing_outage(
	const struct apron *apron, const struct apron_port *port);
/* The same for any movement, which a suspension of the port also prevents. */
struct downtime rules_outage(
	const struct apron *apron, const struct apron_port *port);
/* Return the end of that outage, which is in the future while it lasts. */
time_ms rules_healthy_since(
	const struct apron *apron, const struct apron_port *port);
/* Return this outage, or a later cause that delays the answer to the aircraft's
 * request for the pad. */
struct downtime rules_request_outage(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft,
	struct downtime outage);
/* Return the last cause that has kept a port from measuring a pad. */
struct downtime rules_sensor_outage(const struct apron_pad *pad);
/* Return how much longer a round trip takes during STATION_SLOW, and until its
 * last messages have arrived; else 0. */
time_ms rules_link_delay(
	const struct apron *apron, const struct apron_port *port);
/* True if the port's rule about storms may refuse a clearance now. */
bool rules_may_be_stormy(
	const struct apron *apron, const struct apron_port *port);
/* True if nothing in the world keeps an aircraft off the pad itself. */
bool rules_is_in_order(const struct apron *apron, const struct apron_pad *pad);
/* True if no other aircraft has a lock in the group, or may obey an old order.
 */
bool rules_is_group_quiet(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft);
/* Return a pad of another group that an unseen emergency of the aircraft's
 * company holds, or NULL. */
const struct apron_pad *rules_find_share(const struct apron *apron,
	const struct apron_pad *pad, const struct apron_aircraft *aircraft);
/* True if the final ledger has an aircraft on the pad. */
bool rules_has_occupant(const struct apron *apron, const struct apron_pad *pad);
/* True if the pad's aircraft has not used a clearance, and a report is due. */
bool rules_owes_stay(const struct apron *apron, const struct apron_pad *pad);
/* True if the staff have closed the pad at some time in [now, until]. */
bool rules_is_closed(
	const struct apron *apron, const struct apron_pad *pad, time_ms until);

#endif
