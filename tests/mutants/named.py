"""tests/mutants/named.py -- faults that the controller or the pilot has had: title, file,
the right text and the wrong one."""

NAMED = [
    (
        "A closure gives no stop",
        "core/decision.c",
        "core_is_barred(core, reservation->pad, reservation))",
        "core_is_stopped(core, reservation->pad))",
    ),
    (
        '`contingent` is read as "land now"',
        "core/query.c",
        "return core_is_emergency(core, reservation) &&",
        "return reservation->ledger.state == PERCH_CONTINGENT &&",
    ),
    (
        "A stop in the timetable does not count",
        "core/query.c",
        "return p->ledger.stops_count != 0 ||",
        "return",
    ),
    (
        "A go-around orders a landing",
        "core/query.c",
        "return note != NULL && note->is_emergency;",
        "return note != NULL;",
    ),
    (
        "An emergency on the ground holds its pad",
        "core/operations.c",
        "origin->is_grounded = op->kind == PERCH_OP_STAYED;",
        "origin->is_grounded = false;",
    ),
    (
        "The old order stays when an emergency moves",
        "core/decision.c",
        "/* Rule 1: an order ends when its reservation moves. */",
        "const struct core_note *note = core_note_of(core, &p->ordered_id);"
        " if (note && note->is_emergency && note->pad != (int)pad) return true;",
    ),
    (
        "A report is renewed by the port's own clock",
        "core/receipts.c",
        "if (event->as_of <= limit) {",
        "if (core->now <= limit) {",
    ),
    (
        "Measured movements are not kept on disk",
        "core/core.c",
        "core->pads[i].inherited = kept->count;",
        "kept->count = 0;",
    ),
    (
        "A request from before its arrival starts the aircraft",
        "core/query.c",
        "asked + CORE_SKEW_MS < core->pads[reservation->pad].stands_since;",
        "false;",
    ),
    (
        "A third port's word stops a diversion",
        "core/query.c",
        "return core_has_unreported_landing(core, r->aircraft) ||",
        "return core_has_unreported_landing(core, r->aircraft) || (r->flags & PERCH_DISPUTED) ||",
    ),
    (
        "`depart` goes on without the ledger",
        "core/decision.c",
        "if (!is_arrival && has_lost_ledger(core))",
        "if (false)",
    ),
    (
        "The interlock runs on the wall clock",
        "port.c",
        "return port->clock.now;",
        "interlock_prove_time(port->config.interlock, clocks.wall); return clocks.wall;",
    ),
    (
        "A new pad stops the port",
        "view/reading.c",
        "has_other_pads(step->core, event->timetable.port);",
        "step->core->has_ledger &&"
        " event->timetable.port->pads_count > step->core->port.pads_count;",
    ),
    (
        "A take-off does not wait for a dead port",
        "core/destination.c",
        "!readiness_grounds(self->verdict.state)",
        "true",
    ),
    (
        "A port keeps the wrong clock of its start",
        "view/port_clock.c",
        "return !clock->is_bounded ||",
        "return true ||",
    ),
    (
        "A spare takes a silent port",
        "duty/tenure.c",
        "!(self->is_standby && has_deferred)",
        "!has_deferred",
    ),
    (
        "One voter's grant makes a second controller",
        "duty/tenure.c",
        "tally.granted >= self->quorum.weight",
        "tally.granted > 0",
    ),
    (
        "A standby does not take over",
        "duty/tenure.c",
        "!(self->is_standby && has_deferred)",
        "true",
    ),
    (
        "A standby ignores the orders in force",
        "core/predecessor.c",
        "return order->until != 0 &&",
        "return false &&",
    ),
    (
        "A controller without the lease keeps its pads",
        "duty/duty.c",
        "if (!self->is_fenced)",
        "if (true)",
    ),
]

PILOT = "../../shared/pilot/"
NAMED_IN_MISSIONS = [
    (
        "Each return is taken to end at home",
        PILOT + "goal.c",
        "follow_return(goal, sites, aircraft, now)",
        "sites_pad(sites, aircraft->home)",
    ),
    (
        "A radio gap in the descent revokes the aircraft's own clearance",
        "core/guard.c",
        "return unheard_at > p->unknown_since ? unheard_at : p->unknown_since;",
        "return p->unknown_since;",
    ),
    (
        "A radio gap on the ground counts as a new battery",
        PILOT + "pause.c",
        "pilot_serve_unheard(pilot);",
        "pilot_serve_unheard(pilot); pause->restarts = is->restarts - 1;",
    ),
    (
        "A VTOL is booked, but not held",
        PILOT + "autopilot/tracker.c",
        "if (tracker->may_hold && tracker->has_heartbeat &&",
        "if (tracker->may_hold && tracker->has_heartbeat && !reports_has_wing(reports) &&",
    ),
]
