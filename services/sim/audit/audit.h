/* sim/audit/audit.h -- holds each step of a controller to its manual
 * (run/docs/explanation/controller.md).
 *
 * The rules of safety look at the world, so they must allow for late messages,
 * and one guard of the controller can hide the failure of another. The audit
 * sees each event that the controller gets, so it needs no such allowance.
 *
 * First it compares the controller's copy of the ledger with those events and
 * with the true state. Then it asks of each possible action whether that copy
 * forbids it, allows it or makes it due. It calls no decision of the
 * controller. It knows only what a station has: its device, its settings and
 * its troubles.
 */
#ifndef PERCH_SIM_AUDIT_AUDIT_H
#define PERCH_SIM_AUDIT_AUDIT_H

#include "controller/port.h"
#include "sim/apron/station.h"

struct audit;

/* Begin with a process that has just started. Breaches go to the station's
 * host. The caller frees the result. */
struct audit *audit_new(
	const struct station *station, const struct port_logic *port);

/* Call this after each port_step, before its actions are carried out. */
void audit_step(struct audit *audit, const struct port_event *event,
	const struct port_actions *actions);

#endif
