/* fly/pilot/autopilot/hold.c -- see hold.h.
 */
#include "hold.h"

#include <math.h>
#include <string.h>

#include "flat.h"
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
	MOVED_M = 8, /* more than wind moves an aircraft that holds */
	/* A remote control's switch passes through other modes on its way to
	 * the mission. One heartbeat may show such a mode. */
	SWITCH_MS = 2500,
	/* A pilot needs this time to read why the aircraft is held. An earlier
	 * switch may be a ground station that repeats its last command. */
	READING_MS = 3000,
	/* Another thread looks for pads that a new mission passes too low. */
	CHECKING_MS = 1000,
};

static const double still_m_s = 0.5;

static const char interrupted[] = N_("failsafe interrupted: take over");
static const char cannot_hold[] = N_("NOT cleared and cannot hold: take over");
static const char cannot_resume[] = N_("cannot resume the mission: take over");
static const char ended[] = N_("hold ended: continue by hand when cleared");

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
	/* A VTOL that already brakes for its landing hovers if it can, because
	 * a circle from there would cross the pad. A slow VTOL counts as
	 * hovering even in a transition: a change of mode in a hover shows that
	 * state for a moment. */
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

/* Show a text. Texts can be lost, so the ground station gets a lasting warning
 * again every WARN_MS. */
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

/* Leave the present mode to the pilot or the failsafe. That ends no protection:
 * back in its mission, the aircraft is held again. */
static void release(const struct hold_turn *t)
{
	enter(t->hold, HOLD_NONE);
	if (t->hold->warning != interrupted)
		announce(t, SEVERITY_WARNING,
			t->status->is_failsafe
				? N_("failsafe: no hold, no resume")
				: ended);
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

/* Skip the delay in which the hold began. After a resume, both autopilots would
 * wait for the whole delay again. PX4 gets the message MISSION_SET_CURRENT,
 * because it lacks the command. ArduPilot gets the command, because it is
 * phasing out the message. */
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

/* Return why the aircraft must not be stopped, or NULL. */
static const char *obstacle(const struct hold_turn *t)
{
	if (t->status->is_failsafe)
		return N_("failsafe: NOT cleared, no hold");
	if (t->facts->is_too_late || !t->status->can_hold ||
		mode_for_hold(t->reports) == 0)
		return cannot_hold;
	return NULL;
}

static bool would_restart(const struct hold_turn *t)
{
	return parameters_get(&t->reports->parameters, MIS_RESTART) > 0;
}

/* True if the upload is read and checked now, and its landing is too far for a
 * hold. A mission that is refused has no leg, and may land anywhere. */
static bool is_needless(const struct hold_turn *t)
{
	return t->hold->is_precaution && !t->hold->is_on_ground &&
	       !t->status->mission.is_replaced &&
	       t->now >= t->hold->read_at + CHECKING_MS &&
	       t->status->leg < t->status->mission.leg_count &&
	       !t->facts->is_due;
}

static bool should_resume(const struct hold_turn *t)
{
	if (t->status->is_failsafe || would_restart(t) ||
		(t->hold->is_on_ground && t->status->is_battery_low))
		return false;
	if (is_needless(t))
		return true;
	return t->facts->is_cleared && !t->facts->is_too_early;
}

/* True if the autopilot took our mode, and somebody has changed it back. */
static bool was_reverted(const struct hold_turn *t)
{
	return t->hold->accepted_at != 0 &&
	       t->now - t->hold->accepted_at >= SHOWN_MS;
}

/* True if our last command may still take effect, or has. Steps count as well
 * as time, so that a radio gap alone does not make a command seem lost. */
static bool is_pending(const struct hold_turn *t)
{
	return t->hold->accepted_at != 0 || t->hold->steps <= PENDING_STEPS ||
	       reports_is_fresh(t->hold->sent_at, t->now);
}

/* A hold can begin while an upload is still being read. That mission is older
 * than the hold, so it is the one to resume. */
static void note_mission(const struct hold_turn *t)
{
	if (t->hold->generation != 0 || t->status->mission.is_replaced)
		return;
	t->hold->generation = t->status->mission.generation;
	t->hold->leg = t->status->leg;
	t->hold->read_at = t->now;
}

/* True if the crew has started another mission or leg since the hold began. The
 * wallet must not resume that one, even if it needs no clearance. */
static bool was_replanned(const struct hold_turn *t)
{
	return t->hold->generation != 0 &&
	       (t->hold->generation != t->status->mission.generation ||
		       t->hold->leg != t->status->leg);
}

/* ---- steering within a hold ---- */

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
	memset(t->hold->flown_m, 0, sizeof(t->hold->flown_m));
}

static void add_flown(const struct hold_turn *t)
{
	double seconds = (double)(t->now - t->hold->step_at) / 1000;

	if (!reports_is_fresh(t->hold->step_at, t->now) ||
		speed_of(t) < still_m_s)
		return;
	t->hold->flown_m[0] += seconds * t->status->north_m_s;
	t->hold->flown_m[1] += seconds * t->status->east_m_s;
	t->hold->flown_m[2] += seconds * t->status->sink_m_s;
}

/* True if the pilot has moved the aircraft, so that the wallet must not resume
 * the mission from there. A "Go to" or "Change altitude" leaves it in PX4's
 * Hold, and in GUIDED. A radio gap can hide any other mode.
 *
 * After a GNSS error the position jumps at a speed of 0, and the autopilot may
 * fly back to its target. So the speeds must lead away, too. */
static bool was_steered(const struct hold_turn *t)
{
	const struct mission_hold *hold = t->hold;
	const double *flown = hold->flown_m;
	struct flat_map map = flat_map_at(hold->place);
	struct flat_point at = flat_point_of(&map, t->status->position);
	double down_m = hold->height_m - t->status->height_m;
	double across_m = hypot(at.north_m, at.east_m);
	double away_m = hypot(across_m, down_m);
	bool is_guided = hold->hold_mode == ARDUPLANE_GUIDED;

	if (reports_has_wing(t->reports) && !is_guided)
		return false;
	if (!reports_is_fresh(hold->step_at, t->now))
		return across_m > hold->radius_m + GNSS_ERROR_M ||
		       fabs(down_m) > hold->radius_m;

	return (is_guided || t->reports->autopilot == AUTOPILOT_PX4) &&
	       away_m > hold->radius_m &&
	       (flown[0] * at.north_m + flown[1] * at.east_m +
		       flown[2] * down_m) /
			       away_m >
		       hold->radius_m;
}

/* ---- stages ---- */

static void on_none(const struct hold_turn *t)
{
	/* Repeat the warning while the restored mode lasts. The failsafe may
	 * have begun because the pilot's link was lost, so the first text may
	 * not have arrived. */
	if (t->hold->warning == interrupted &&
		t->reports->mode == t->hold->their_mode &&
		t->reports->mode != t->reports->modes->mission) {
		announce(t, SEVERITY_CRITICAL, interrupted);
		return;
	}
	if (!t->facts->is_due || t->facts->is_cleared ||
		t->status->mode != FLIGHT_MISSION)
		return;
	if (obstacle(t) != NULL) {
		announce(t, SEVERITY_WARNING, obstacle(t));
		return;
	}

	enter(t->hold, HOLD_STOPPING);
	t->hold->mission_mode = t->reports->mode;
	t->hold->hold_mode = mode_for_hold(t->reports);
	t->hold->item = t->status->item;
	t->hold->generation = 0;
	t->hold->is_precaution = t->status->mission.is_replaced;
	note_mission(t);
	t->hold->was_paused = false;
	t->hold->rests = 0;
	t->hold->warning = NULL; /* each hold is announced at once */
	try_mode(t, t->hold->hold_mode);
}

/* Say why the hold lasts, and whether the pilot must end it. */
static void announce_hold(const struct hold_turn *t)
{
	bool is_in_air = !t->hold->is_on_ground;

	if (t->status->is_failsafe)
		announce(t, SEVERITY_WARNING,
			N_("failsafe during the hold: take over"));
	else if (is_in_air && t->status->is_battery_low &&
		 !t->facts->is_cleared)
		announce(t, SEVERITY_CRITICAL,
			N_("battery low, NOT cleared: take over"));
	else if (t->status->is_battery_low || would_restart(t))
		announce(t, SEVERITY_WARNING, cannot_resume);
	else if (is_in_air && !t->status->can_hold)
		announce(t, SEVERITY_CRITICAL,
			N_("the hold is not safe: take over"));
	else if (t->facts->is_overflight)
		announce(
			t, SEVERITY_WARNING, N_("holding: change the mission"));
	else if (!t->facts->is_cleared)
		announce(t, SEVERITY_WARNING,
			is_in_air ? N_("holding: not cleared to land")
				  : N_("holding: not cleared to take off"));
}

static void on_held(const struct hold_turn *t)
{
	struct mission_hold *hold = t->hold;

	if (was_steered(t) || was_replanned(t)) {
		release(t);
		return;
	}
	if (speed_of(t) < still_m_s && ++hold->rests == RESTS)
		anchor(t, MOVED_M);

	if (should_resume(t)) {
		enter(hold, HOLD_RESUMING);
		try_mode(t, hold->mission_mode);
	} else {
		announce_hold(t);
	}
}

static void on_stopping(const struct hold_turn *t)
{
	/* The mode was accepted, and is the mission's again. That is no
	 * override, because the hold was never announced. So send the command
	 * again. */
	if (t->reports->mode == t->hold->mission_mode && was_reverted(t))
		t->hold->accepted_at = 0;

	/* After TRIES_QUIET unanswered commands, the pilot was told to take
	 * over, and may have chosen the same mode. The wallet must not take
	 * that for its own hold, and resume it. */
	bool is_ours = t->hold->accepted_at != 0 ||
		       (is_pending(t) && t->hold->tries <= TRIES_QUIET);

	if (t->reports->mode == t->hold->sent_mode && is_ours) {
		enter(t->hold, HOLD_HELD);
		t->hold->held_at = t->hold->shown_at = t->now;
		anchor(t, reports_has_wing(t->reports)
				  ? hold_distance_m(t->reports, speed_of(t))
				  : 2 * MOVED_M + BRAKING_S * speed_of(t));
		on_held(t);
	} else if (t->reports->mode != t->hold->mission_mode) {
		release(t);
	} else if (t->facts->is_due && !t->facts->is_cleared &&
		   obstacle(t) == NULL &&
		   mode_for_hold(t->reports) == t->hold->hold_mode) {
		try_mode(t, t->hold->sent_mode);
		if (t->hold->tries > TRIES_QUIET)
			announce(t, SEVERITY_WARNING, cannot_hold);
	} else if (!is_pending(t)) {
		enter(t->hold, HOLD_NONE);
	}
}

static void on_resuming(const struct hold_turn *t)
{
	if (t->reports->mode == t->hold->mission_mode && is_pending(t)) {
		enter(t->hold, HOLD_NONE);
		announce(t, SEVERITY_NOTICE, N_("mission resumed"));
		t->hold->speed_tries = SPEED_TRIES;
	} else if (t->reports->mode != t->hold->hold_mode || was_reverted(t) ||
		   was_steered(t) || was_replanned(t)) {
		release(t);
	} else if (should_resume(t)) {
		try_mode(t, t->hold->mission_mode);
		if (t->hold->tries > TRIES_QUIET)
			announce(t, SEVERITY_WARNING, cannot_resume);
	} else if (!is_pending(t)) {
		enter(t->hold, HOLD_HELD);
	}
}

/* True while the aircraft flies on to the movement that the pilot has chosen to
 * make without a clearance, and the pilot knows all that is in its way. After a
 * clearance, its revocation is a new hold. A pilot who ends the hold of an
 * upload far from its landing has decided nothing about that pad. */
static bool is_override_valid(const struct hold_turn *t)
{
	const struct mission_hold *hold = t->hold;
	const struct aircraft_status *status = t->status;
	const struct hold_facts *facts = t->facts;
	bool is_same_way = !was_replanned(t) &&
			   status->mission.is_replaced == hold->is_unread &&
			   (status->item == hold->item || facts->is_due ||
				   status->is_near);
	bool has_same_cause =
		!facts->is_cleared &&
		facts->is_overflight == hold->is_overflight &&
		(facts->hazards == 0 || facts->hazards == hold->hazards);

	return status->mode == FLIGHT_MISSION && !status->is_failsafe &&
	       is_same_way && has_same_cause && !is_needless(t);
}

static void on_overridden(const struct hold_turn *t)
{
	if (is_override_valid(t)) {
		announce(t, SEVERITY_CRITICAL,
			N_("hold overridden: NOT cleared"));
	} else if (t->reports->mode == t->hold->hold_mode) {
		release(t);
	} else {
		enter(t->hold, HOLD_NONE);
		on_none(t);
	}
}

/* Only a switch from the hold to the mission is an override. After a takeover,
 * a failsafe or a radio gap, nothing shows that the pilot wants to land without
 * a clearance. */
static void on_left(const struct hold_turn *t)
{
	bool is_switching = !t->status->is_failsafe && t->hold->held_at != 0 &&
			    t->now - t->hold->held_at <= SWITCH_MS &&
			    t->now - t->hold->shown_at >= READING_MS;

	if (t->status->mode == FLIGHT_MISSION) {
		enter(t->hold, is_switching ? HOLD_OVERRIDDEN : HOLD_NONE);
		if (is_switching)
			on_overridden(t);
		else
			on_none(t);
	} else if (!is_switching || t->reports->mode == t->hold->hold_mode) {
		release(t);
	}
}

/* True if a command would end a failsafe: PX4 treats a change of mode as a
 * takeover by the pilot. No command starts the failsafe again, so the wallet
 * can restore only its mode. */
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
		release(t);
	} else if (t->reports->mode == hold->sent_mode &&
		   !is_px4_failsafe(t->reports)) {
		set_mode(t, hold->their_mode);
		if (hold->was_failsafe)
			announce(t, SEVERITY_CRITICAL, interrupted);
	} else if (hold->tries > 0 || t->reports->mode != hold->their_mode) {
		release(t);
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
		enter(hold, HOLD_LEFT);
	else if (hold->stage == HOLD_HELD)
		/* A command to resume that seemed lost may yet arrive. That
		 * change of mode must not count as the pilot's override. */
		hold->held_at = hold->sent_mode == mode ? now : 0;
	if (!is_changing(hold) || hold->accepted_at != 0)
		return;

	if (is_px4_failsafe(reports) ||
		(mode != hold->mission_mode && mode != hold->hold_mode))
		begin_restoring(hold, reports, now);
	else if (hold->stage == HOLD_STOPPING && hold->tries == 1)
		hold->was_paused = mode == hold->hold_mode;
}

/* Both autopilots answer before a heartbeat shows the new mode. So the last
 * heartbeat has the mode that our command replaced. */
static void on_accepted(struct mission_hold *hold,
	const struct autopilot_reports *reports, time_ms now)
{
	if (hold->was_paused &&
		(hold->stage == HOLD_STOPPING || hold->stage == HOLD_HELD)) {
		enter(hold, HOLD_LEFT);
		hold->held_at = 0;
	} else if (is_changing(hold)) {
		hold->accepted_at = now;
	} else if (reports->mode != hold->sent_mode ||
		   is_px4_failsafe(reports)) {
		begin_restoring(hold, reports, now);
	}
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

/* ---- each heartbeat ---- */

/* Record the cause that the hold shows. An override covers only that cause, so
 * a new hazard on the pad holds the aircraft again. */
static void note_cause(const struct hold_turn *t)
{
	struct mission_hold *hold = t->hold;
	const struct hold_facts *facts = t->facts;

	if (hold_is_ours(hold))
		hold->is_unread = t->status->mission.is_replaced;

	/* The count begins again when the wallet no longer watches the pad. */
	if (facts->hazards == 0)
		hold->hazards = 0;
	if (!hold_is_ours(hold) ||
		(hold->hazards == facts->hazards &&
			hold->is_overflight == facts->is_overflight))
		return;

	hold->hazards = facts->hazards;
	hold->is_overflight = facts->is_overflight;
	hold->shown_at = t->now;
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
			announce(&turn, SEVERITY_WARNING, ended);
		*hold = (struct mission_hold){.is_on_ground = is_on_ground,
			.step_at = now,
			.speed_tries = hold->speed_tries};
		return;
	}

	hold->steps++;
	hold->has_noted_gap = false;
	add_flown(&turn);
	note_mission(&turn);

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
	case HOLD_LEFT:
		on_left(&turn);
		break;
	case HOLD_OVERRIDDEN:
		on_overridden(&turn);
		break;
	}

	note_cause(&turn);
	hold->step_at = now;
	restore_speed(&turn);
}
