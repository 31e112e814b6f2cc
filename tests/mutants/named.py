"""tests/mutants/named.py -- faults that the controller or the pilot has had, or their relatives:
title, file, the right text and the wrong one."""

NAMED = [
    (
        "An emergency gets no clearance",
        "core/clear.c",
        "return r->state != PERCH_CLEARED || needs_renewal(core, reservation);",
        "return false;",
    ),
    (
        "A stop in the timetable does not count",
        "core/query.c",
        "return p->ledger.stops_count != 0 ||",
        "return",
    ),
    (
        "A withdrawn lock ends at once",
        "core/facts.c",
        "if (is_claimed(core, pad, lock))",
        "if (true)",
    ),
    (
        "A lock without a movement stays for ever",
        "core/facts.c",
        "find_unused(core, pad, out);",
        "",
    ),
    (
        "An order outlasts its lock",
        "core/decision.c",
        "if (find_permitted(core, pad) == NULL || gives_way(core, pad))",
        "if (find_permitted(core, pad) == NULL) return true; if (gives_way(core, pad))",
    ),
    (
        "A report is not counted",
        "core/movements.c",
        ".sequence = movement->sequence,",
        ".sequence = 0,",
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
        "asked + CORE_SKEW_MS < p->stands_since ||",
        "false ||",
    ),
    (
        "A passer-by counts as identified",
        "core/query.c",
        "return state->aircraft[0] != '\\0' && !state->is_unidentified;",
        "return state->aircraft[0] != '\\0';",
    ),
    (
        "`depart` goes on without the ledger",
        "core/decision.c",
        "if (!p->order.is_arrival && has_lost_ledger(core))",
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
        "A new controller does not stop the orders of the locks",
        "core/core.c",
        "p->has_order = true;",
        "",
    ),
    (
        "A controller without the lease keeps its pads",
        "duty/duty.c",
        "if (!self->is_fenced)",
        "if (true)",
    ),
]

PILOT = "../../services/extras/fly/pilot/"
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
    (
        "A braking distance lacks its square",
        PILOT + "autopilot/hold.c",
        "speed_m_s * speed_m_s / (2 * braking)",
        "speed_m_s / (2 * braking)",
    ),
    (
        "A low battery resumes the mission towards an occupied pad",
        PILOT + "autopilot/hold.c",
        "return t->facts->is_cleared && !t->facts->is_too_early;",
        "return t->status->is_battery_low || (t->facts->is_cleared && !t->facts->is_too_early);",
    ),
    (
        "A stale view ends the landing's clearance, and not the take-off's",
        PILOT + "leg.c",
        "(end == LEG_TAKE_OFF && pilot_is_stale(pilot))",
        "(end == LEG_LANDING && pilot_is_stale(pilot))",
    ),
    (
        "With a stale view, an emergency ends the aircraft's own clearance",
        PILOT + "air.c",
        "!(is_kept_up(pilot) && site_is_booked(",
        "!(false && site_is_booked(",
    ),
    (
        "A position on the ground frees a pad",
        "../../services/extras/drivers/mavlink/fleet_ground.c",
        "if (has_flown_unheard(fleet, vehicle))",
        "vehicle->stood &= ~vehicle->off; if (has_flown_unheard(fleet, vehicle))",
    ),
    (
        "A takeover ends the later holds",
        PILOT + "autopilot/hold.c",
        "bool is_switching = !t->status->is_failsafe && t->hold->held_at != 0 &&",
        "bool is_switching = !t->status->is_failsafe ||",
    ),
    (
        "A new mission ends the later holds",
        PILOT + "autopilot/hold.c",
        "if (!t->facts->is_due || t->facts->is_cleared ||",
        "if (!t->facts->is_due || t->facts->is_cleared || was_replanned(t) ||",
    ),
    (
        "An override lasts until the touchdown",
        PILOT + "autopilot/hold.c",
        "if (is_override_valid(t)) {",
        "if (true) {",
    ),
    (
        "A jump of the position ends a hold",
        PILOT + "autopilot/hold.c",
        "if (was_steered(t) || was_replanned(t)) {",
        "if (was_replanned(t) || (!reports_has_wing(t->reports) &&"
        " position_distance(hold->place, t->status->position) > hold->radius_m)) {",
    ),
]
