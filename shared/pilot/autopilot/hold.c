/* pilot/autopilot/hold.c -- see hold.h.
 */
#include "hold.h"

#include <math.h>

#include "po/po.h"

enum {
	RETRY_MS = 800,
	SHOWN_MS = 500, /* after this, heartbeats show an accepted mode */
	TRIES_QUIET = 3,
	SPEED_TRIES = 5,
	WARN_MS = 20000,
	PAD_CLEAR_M = 30,
	BRAKING_M_S2 = 2,
	TURN_M_S2 = 7,  /* a bank of 35 degrees */
	AIRBRAKE_S = 2, /* ArduPlane leaves its wing this much earlier */
	HOVER_M_S = 5,
	PENDING_STEPS = 3,
	BRAKING_S = 5,
	RESTS = 3,   /* PX4 overshoots, stands for a moment, and comes back */
	MOVED_M = 8, /* more than wind and GNSS move an aircraft that holds */
};

static const char interrupted[] = N_("failsafe interrupted: take over");
static const char occupied[] = N_("battery low, pad occupied: take over");

/* The arguments of hold_step. */
struct hold_turn {
	struct mission_hold *hold;
	struct autopilot_outbox *out;
	const struct autopilot_reports *reports;
	const struct aircraft_status *status;
	const struct hold_facts *facts;
	time_ms now;
};

bool hold_is_ours(const struct mission_hold *hold)
{
	return hold->stage == HOLD_HELD || hold->stage == HOLD_RESUMING;
}

static void enter(struct mission_hold *hold, enum hold_stage stage)
{
	hold->stage = stage;
	hold->tries = hold->speed_tries = 0;
	hold->accepted_at = 0;
}

/* ---- the shape of a hold ---- */

static bool can_hover(const struct autopilot_reports *reports)
{
	return parameters_get(&reports->parameters, Q_GUIDED_MODE) > 0;
}

bool hold_would_circle(const struct autopilot_reports *reports)
{
	/* A circle from the braking would cross the pad. A change of mode in a
	 * hover shows a transition for a moment. */
	bool is_hovering = reports->vtol_state != VTOL_ON_WING &&
			   reports->status.speed_m_s < HOVER_M_S;

	if (is_hovering ||
		(reports->vtol_state == VTOL_BRAKING && can_hover(reports)))
		return false;
	return reports->parameters.airframe == ARDUPLANE &&
	       reports->vtol_state != VTOL_ON_ROTORS &&
	       reports->status.landed != LANDING;
}

/* LOITER circles around the place at which it begins. */
double hold_room_m(const struct autopilot_reports *reports, double speed_m_s)
{
	if (!reports_has_wing(reports))
		return PAD_CLEAR_M;
	return PAD_CLEAR_M +
	       fmax(fabsf(reports->parameters.values[WP_LOITER_RAD]),
		       speed_m_s * speed_m_s / TURN_M_S2);
}

/* A VTOL has room to brake from each point of its circle. */
double hold_distance_m(
	const struct autopilot_reports *reports, double speed_m_s)
{
	double braking = reports->parameters.values[Q_TRANS_DECEL];

	if (braking < 0.1)
		braking = BRAKING_M_S2;
	return hold_room_m(reports, speed_m_s) +
	       speed_m_s * speed_m_s / (2 * braking) +
	       (reports_has_wing(reports) ? AIRBRAKE_S * speed_m_s : 0);
}

/* Return the mode for a hold that begins now, or 0 if none is safe. From a
 * hover, LOITER would fly off on the wing at any height, and so would GUIDED
 * without Q_GUIDED_MODE. */
static uint32_t mode_for_hold(const struct autopilot_reports *reports)
{
	if (reports->parameters.airframe != ARDUPLANE ||
		hold_would_circle(reports))
		return reports->modes->hold;
	return can_hover(reports) ? ARDUPLANE_GUIDED : 0;
}

/* ---- texts and commands ---- */

/* The ground station gets a lasting warning again, because texts can be lost.
 */
static void announce(
	const struct hold_turn *t, enum mav_severity severity, const char *text)
{
	if (t->hold->warning != text)
		outbox_note(t->out, text);
	else if (t->now < t->hold->warn_at)
		return;

	outbox_text(t->out, severity, text);
	t->hold->warning = text;
	t->hold->warn_at = t->now + WARN_MS;
}

static void yield(const struct hold_turn *t)
{
	enter(t->hold, HOLD_YIELDED);
	if (t->hold->warning == interrupted)
		return;
	announce(t, SEVERITY_WARNING,
		t->status->is_failsafe
			? N_("failsafe: no hold, no resume")
			: N_("pilot has control: no hold, no resume"));
}

static void set_mode(const struct hold_turn *t, uint32_t mode)
{
	/* MAV_MODE_FLAG_CUSTOM_MODE_ENABLED. Both ignore the flag "armed". */
	float parameters[7] = {1, (float)mode};

	if (t->reports->autopilot == AUTOPILOT_PX4) {
		parameters[1] = (float)(mode >> 16 & 0xFF);
		parameters[2] = (float)(mode >> 24);
	}
	outbox_frame(t->out, mavlink_command(t->status->system, CMD_SET_MODE,
				     parameters, 0));
	t->hold->tries++;
	t->hold->steps = 0;
	t->hold->sent_at = t->now;
}

/* Both autopilots would wait for the whole delay again. ArduPilot is phasing
 * out the message, and PX4 lacks the command. */
static void skip_delay(const struct hold_turn *t)
{
	uint16_t item = (uint16_t)(t->hold->item + 1);
	struct mavlink_mission_set_current order = {
		item, t->status->system, COMPONENT_AUTOPILOT};

	if (t->reports->autopilot == AUTOPILOT_PX4)
		outbox_frame(t->out, mavlink_pack_mission_set_current(order));
	else
		outbox_command(t->out, t->status->system,
			CMD_SET_MISSION_CURRENT, item, 0);
}

static void try_mode(const struct hold_turn *t, uint32_t mode)
{
	struct mission_hold *hold = t->hold;
	uint8_t system = t->status->system;

	if (hold->accepted_at != 0 ||
		(hold->tries > 0 && t->now - hold->sent_at < RETRY_MS))
		return;

	if (hold->stage == HOLD_RESUMING && hold->is_on_ground &&
		t->status->item == hold->item)
		skip_delay(t);
	outbox_command(
		t->out, system, CMD_REQUEST_MESSAGE, MAVLINK_HEARTBEAT, 0);
	set_mode(t, mode);
	hold->sent_mode = mode;
}

/* ArduPilot forgets the mission's speed when it leaves AUTO. */
static void restore_speed(const struct hold_turn *t)
{
	enum { AIRSPEED, SPEED_OVER_GROUND };

	if (t->hold->speed_tries == 0)
		return;
	t->hold->speed_tries--;
	if (t->reports->autopilot == AUTOPILOT_ARDUPILOT &&
		t->status->mode == FLIGHT_MISSION && t->facts->speed_m_s > 0)
		outbox_command(t->out, t->status->system, CMD_CHANGE_SPEED,
			reports_has_wing(t->reports) ? AIRSPEED
						     : SPEED_OVER_GROUND,
			(float)t->facts->speed_m_s);
}

/* ---- conditions ---- */

static bool must_land(const struct hold_turn *t)
{
	return !t->hold->is_on_ground &&
	       (t->status->is_battery_low || t->reports->level_heartbeats == 0);
}

/* The mission would land on another aircraft or a person. Only the pilot or
 * the failsafe can choose a better place. */
static bool has_no_place(const struct hold_turn *t)
{
	return must_land(t) && t->facts->is_pad_occupied &&
	       !t->facts->is_cleared;
}

/* Return why the aircraft must not be stopped, or NULL. */
static const char *obstacle(const struct hold_turn *t)
{
	if (t->status->is_failsafe)
		return N_("failsafe: no hold, no resume");
	if (must_land(t) && t->status->is_battery_low && !has_no_place(t))
		return N_("battery low: no hold, NOT cleared");
	if (t->facts->is_too_late || !t->status->can_hold ||
		mode_for_hold(t->reports) == 0)
		return has_no_place(t) && t->status->is_battery_low
			       ? occupied
			       : N_("NOT cleared and cannot hold: take over");
	return NULL;
}

static bool would_restart(const struct hold_turn *t)
{
	return parameters_get(&t->reports->parameters, MIS_RESTART) > 0;
}

static bool should_resume(const struct hold_turn *t)
{
	if (t->status->is_failsafe || has_no_place(t) || would_restart(t))
		return false;
	return must_land(t) ||
	       (t->facts->is_cleared && !t->facts->is_too_early &&
		       !t->status->is_battery_low);
}

/* True if the autopilot took our mode, and somebody has changed it back. */
static bool was_reverted(const struct hold_turn *t)
{
	return t->hold->accepted_at != 0 &&
	       t->now - t->hold->accepted_at >= SHOWN_MS;
}

/* True if our last command may still take effect, or has. Time alone does not
 * decide that, because it also passes in a radio gap. */
static bool is_pending(const struct hold_turn *t)
{
	return t->hold->accepted_at != 0 || t->hold->steps <= PENDING_STEPS ||
	       reports_is_fresh(t->hold->sent_at, t->now);
}

/* A pilot's "Go to" or "Change altitude" leaves PX4 in the mode Hold. */
static bool was_moved(const struct hold_turn *t)
{
	if (reports_has_wing(t->reports) &&
		t->hold->hold_mode != ARDUPLANE_GUIDED)
		return false;
	return hypot(position_distance(t->hold->place, t->status->position),
		       t->hold->height_m - t->status->height_m) >
	       t->hold->radius_m;
}

/* The pilot starts another mission or leg, also one that needs no clearance. */
static bool was_replanned(const struct hold_turn *t)
{
	return t->hold->generation != 0 &&
	       (t->hold->generation != t->status->mission.generation ||
		       t->hold->leg != t->status->leg);
}

static double speed_of(const struct hold_turn *t)
{
	return hypot(t->status->speed_m_s, t->status->sink_m_s);
}

/* Expect the aircraft to stay within this radius of its present place. */
static void anchor(const struct hold_turn *t, double radius_m)
{
	t->hold->place = t->status->position;
	t->hold->height_m = t->status->height_m;
	t->hold->radius_m = radius_m;
}

/* ---- stages ---- */

static void on_none(const struct hold_turn *t)
{
	if (!t->facts->is_due)
		return;
	if (t->status->mode != FLIGHT_MISSION) {
		yield(t);
		return;
	}
	if (t->facts->is_cleared)
		return;
	if (obstacle(t) != NULL) {
		announce(t, SEVERITY_WARNING, obstacle(t));
		return;
	}

	enter(t->hold, HOLD_STOPPING);
	t->hold->mission_mode = t->reports->mode;
	t->hold->hold_mode = mode_for_hold(t->reports);
	t->hold->item = t->status->item;
	t->hold->leg = t->status->leg;
	t->hold->generation = t->status->mission.generation;
	t->hold->was_paused = false;
	t->hold->rests = 0;
	try_mode(t, t->hold->hold_mode);
}

static void on_held(const struct hold_turn *t)
{
	struct mission_hold *hold = t->hold;

	if (was_moved(t) || was_replanned(t)) {
		yield(t);
		return;
	}
	if (speed_of(t) < 0.5 && ++hold->rests == RESTS)
		anchor(t, MOVED_M);

	if (should_resume(t)) {
		enter(hold, HOLD_RESUMING);
		try_mode(t, hold->mission_mode);
	} else if (t->status->is_failsafe) {
		announce(t, SEVERITY_WARNING,
			N_("failsafe during the hold: take over"));
	} else if (has_no_place(t)) {
		announce(t, SEVERITY_CRITICAL, occupied);
	} else if (t->status->is_battery_low || would_restart(t)) {
		announce(t, SEVERITY_WARNING,
			N_("cannot resume the mission: take over"));
	} else if (!t->facts->is_cleared) {
		announce(t, SEVERITY_WARNING,
			hold->is_on_ground
				? N_("holding: not cleared to take off")
				: N_("holding: not cleared to land"));
	}
}

static void on_stopping(const struct hold_turn *t)
{
	/* A pilot who was told to take over may choose the same mode. */
	bool is_ours = t->hold->accepted_at != 0 ||
		       (is_pending(t) && t->hold->tries <= TRIES_QUIET);

	if (t->reports->mode == t->hold->sent_mode && is_ours) {
		enter(t->hold, HOLD_HELD);
		anchor(t, reports_has_wing(t->reports)
				  ? hold_distance_m(t->reports, speed_of(t))
				  : 2 * MOVED_M + BRAKING_S * speed_of(t));
		on_held(t);
	} else if (t->reports->mode != t->hold->mission_mode ||
		   was_reverted(t)) {
		yield(t);
	} else if (t->facts->is_due && !t->facts->is_cleared &&
		   obstacle(t) == NULL &&
		   mode_for_hold(t->reports) == t->hold->hold_mode) {
		try_mode(t, t->hold->sent_mode);
		if (t->hold->tries > TRIES_QUIET)
			announce(t, SEVERITY_WARNING,
				N_("NOT cleared and cannot hold: take over"));
	} else if (!is_pending(t)) {
		enter(t->hold, HOLD_NONE);
	}
}

static void on_resuming(const struct hold_turn *t)
{
	if (t->reports->mode == t->hold->mission_mode && is_pending(t)) {
		enter(t->hold, HOLD_NONE);
		if (t->facts->is_cleared || !must_land(t))
			announce(t, SEVERITY_NOTICE, N_("mission resumed"));
		else if (has_no_place(t))
			announce(t, SEVERITY_CRITICAL, occupied);
		else
			announce(t, SEVERITY_WARNING, obstacle(t));

		t->hold->speed_tries = SPEED_TRIES;
	} else if (t->reports->mode != t->hold->hold_mode || was_reverted(t) ||
		   was_moved(t) || was_replanned(t)) {
		yield(t);
	} else if (should_resume(t)) {
		try_mode(t, t->hold->mission_mode);
		if (t->hold->tries > TRIES_QUIET)
			announce(t, SEVERITY_WARNING,
				N_("cannot resume the mission: take over"));
	} else if (!is_pending(t)) {
		enter(t->hold, HOLD_HELD);
	}
}

/* PX4 takes a command for the pilot's takeover, and ends its failsafe. No
 * command starts that again, so only its mode can be restored. */
static bool is_px4_failsafe(const struct autopilot_reports *reports)
{
	return reports->autopilot == AUTOPILOT_PX4 &&
	       reports->status.is_failsafe;
}

static void on_restoring(const struct hold_turn *t)
{
	struct mission_hold *hold = t->hold;

	if (!reports_is_fresh(hold->sent_at, t->now) ||
		hold->tries > TRIES_QUIET) {
		yield(t);
	} else if (t->reports->mode == hold->sent_mode &&
		   !is_px4_failsafe(t->reports)) {
		set_mode(t, hold->their_mode);
		if (hold->was_failsafe)
			announce(t, SEVERITY_CRITICAL, interrupted);
	} else if (hold->tries > 0 || t->reports->mode != hold->their_mode) {
		yield(t);
	}
}

/* ---- frames ---- */

static void begin_restoring(struct mission_hold *hold,
	const struct autopilot_reports *reports, time_ms now)
{
	enter(hold, HOLD_RESTORING);
	hold->their_mode = reports->mode;
	hold->was_failsafe = is_px4_failsafe(reports);
	hold->sent_at = now;
}

static bool is_changing(const struct mission_hold *hold)
{
	return hold->stage == HOLD_STOPPING || hold->stage == HOLD_RESUMING;
}

/* Several heartbeats can arrive between two steps, and each change of mode
 * counts. */
static void on_heartbeat(struct mission_hold *hold,
	const struct autopilot_reports *reports, time_ms now)
{
	uint32_t mode = reports->mode;

	if (hold->stage == HOLD_HELD && mode != hold->hold_mode)
		enter(hold, HOLD_YIELDING);
	if (!is_changing(hold) || hold->accepted_at != 0)
		return;

	if (is_px4_failsafe(reports) ||
		(mode != hold->mission_mode && mode != hold->hold_mode))
		begin_restoring(hold, reports, now);
	else if (hold->stage == HOLD_STOPPING && hold->tries == 1)
		hold->was_paused = mode == hold->hold_mode;
}

/* Both autopilots answer before a heartbeat shows the new mode. So the last one
 * has the mode that our command replaced. */
static void on_accepted(struct mission_hold *hold,
	const struct autopilot_reports *reports, time_ms now)
{
	if (hold->was_paused &&
		(hold->stage == HOLD_STOPPING || hold->stage == HOLD_HELD))
		enter(hold, HOLD_YIELDING);
	else if (is_changing(hold))
		hold->accepted_at = now;
	else if (reports->mode != hold->sent_mode || is_px4_failsafe(reports))
		begin_restoring(hold, reports, now);
}

void hold_read(struct mission_hold *hold,
	const struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now)
{
	struct mavlink_command_ack ack =
		frame->message == MAVLINK_COMMAND_ACK
			? mavlink_unpack_command_ack(frame)
			: (struct mavlink_command_ack){0};
	bool is_answer = ack.target_system == frame->system &&
			 ack.target_component == COMPONENT_WALLET;

	if (is_answer && ack.command == CMD_CHANGE_SPEED)
		hold->speed_tries = 0;
	if (hold->sent_mode == 0 || reports->modes == NULL)
		return;

	if (frame->message == MAVLINK_HEARTBEAT)
		on_heartbeat(hold, reports, now);
	else if (is_answer && ack.command == CMD_SET_MODE &&
		 ack.result == ACCEPTED)
		on_accepted(hold, reports, now);
}

/* ---- radio gaps ---- */

void hold_note_gap(struct mission_hold *hold, struct autopilot_outbox *out)
{
	static const char text[] =
		N_("no link: cannot hold before the landing");

	if (hold->has_noted_gap || hold->stage == HOLD_HELD)
		return;
	hold->has_noted_gap = true;
	outbox_text(out, SEVERITY_WARNING, text);
	outbox_note(out, text);
}

/* Only the pilot's own choice ends the holds of a leg. A gap can hide a
 * failsafe, and also a whole stop. */
static void take_back(const struct hold_turn *t)
{
	struct mission_hold *hold = t->hold;
	bool is_after_gap =
		hold->step_at != 0 && !reports_is_fresh(hold->step_at, t->now);
	bool is_in_mission = t->reports->mode == t->reports->modes->mission;

	if (!is_in_mission && t->reports->mode != hold->hold_mode &&
		t->reports->mode != hold->step_mode)
		hold->was_diverted |= is_after_gap;
	if (t->status->is_failsafe &&
		(!is_in_mission || hold->stage == HOLD_YIELDING))
		hold->was_diverted |= !hold_is_ours(hold);

	if (is_in_mission && !t->status->is_failsafe) {
		if ((hold->stage == HOLD_YIELDING ||
			    hold->stage == HOLD_YIELDED) &&
			(hold->was_diverted ||
				(is_after_gap &&
					hold->step_leg != t->status->leg)))
			enter(hold, HOLD_NONE);
		hold->was_diverted = false;
	}

	hold->steps++;
	hold->step_at = t->now;
	hold->step_leg = t->status->leg;
	hold->step_mode = t->reports->mode;
	hold->has_noted_gap = false;
}

void hold_step(struct mission_hold *hold, struct autopilot_outbox *out,
	const struct autopilot_reports *reports, const struct hold_facts *facts,
	time_ms now)
{
	const struct aircraft_status *status = &reports->status;
	const struct hold_turn turn = {hold, out, reports, status, facts, now};
	bool is_on_ground = status->landed == ON_GROUND;

	if (reports->modes == NULL)
		return;
	if (!status->is_armed || is_on_ground != hold->is_on_ground) {
		if (hold->stage == HOLD_RESUMING &&
			reports->mode == hold->mission_mode)
			on_resuming(&turn);
		else if (hold_is_ours(hold) || hold->stage == HOLD_STOPPING)
			announce(&turn, SEVERITY_WARNING,
				N_("hold ended: continue by hand when "
				   "cleared"));
		*hold = (struct mission_hold){.is_on_ground = is_on_ground,
			.step_at = now,
			.speed_tries = hold->speed_tries};
		return;
	}

	take_back(&turn);
	switch (hold->stage) {
	case HOLD_NONE:
		on_none(&turn);
		break;
	case HOLD_STOPPING:
		on_stopping(&turn);
		break;
	case HOLD_HELD:
		on_held(&turn);
		break;
	case HOLD_RESUMING:
		on_resuming(&turn);
		break;
	case HOLD_RESTORING:
		on_restoring(&turn);
		break;
	case HOLD_YIELDING:
		yield(&turn);
		break;
	case HOLD_YIELDED:
		/* The pilot's link may have been the failsafe's cause. */
		if (hold->warning == interrupted &&
			reports->mode == hold->their_mode)
			announce(&turn, SEVERITY_CRITICAL, interrupted);
		break;
	}
	restore_speed(&turn);
}
