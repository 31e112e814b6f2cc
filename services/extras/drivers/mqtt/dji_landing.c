/* drivers/mqtt/dji_landing.c -- brings a flight into a DJI dock.
 *
 * A dock receives only the aircraft of its own task, and that aircraft lands by
 * itself at the end of its route. If it has no clearance by then, the dock is
 * told to let it hover. That is said once for a flight: an aircraft that
 * returns again has a pilot's command, or a low battery. An aircraft that
 * reports a reason why it cannot wait is never held. An abort, a stop or a
 * closure holds any other one again, also in its final descent.
 *
 * The dock's own aircraft can also come back without a booked landing. Nobody
 * would clear it, so it hovers only while the pad is stopped or closed.
 */
#include "dji_landing.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "controller/io/marks.h"
#include "dji_aircraft.h"
#include "dji_call.h"
#include "dji_read.h"
#include "dji_settings.h"
#include "po/po.h"
#include "service/log.h"

enum { SILENCE_MS = 30000 }; /* between two warnings of one kind */
/* A sender repeats its task within this time. */
enum { KEPT_MS = DIALECT_REPEAT_MS + 1000 };
enum { RESUMED_MS = 60000 }; /* a task that is prepared again lasts so long */
enum { ABOVE_M = 30 }; /* an aircraft this near to a dock may descend onto it */

static const char no_task[] =
	N_("the dock takes only an aircraft that has started in a dock");
static const char no_origin[] =
	N_("the flight's take-off cannot be read; check the evaluator");

/* True if a reservation without a pair is for the return of the dock's own
 * aircraft from this flight. */
static bool is_return(const struct mqtt *m, size_t pad, const char *flight,
	const struct perch_reservation *r)
{
	const struct mqtt_pad *p = &m->pads[pad];
	struct aircraft_id paired = dji_name(m, dji_dock(m, pad)->aircraft);
	const char *own =
		p->order.aircraft[0] != '\0' ? p->order.aircraft : paired.text;
	if (p->has_destination && mqtt_is_uuid(flight, &p->destination.pair))
		return false;
	return r->start < m->now + DJI_FLIGHT_MS_MAX &&
	       !mqtt_is_uuid(flight, &r->id) &&
	       (r->aircraft[0] == '\0' || strcmp(r->aircraft, own) == 0);
}

/* Return the landing of this flight on this pad, or NULL. */
static const struct perch_reservation *find_landing(
	const struct mqtt *m, size_t pad, const char *flight, bool needs_pair)
{
	const struct perch_reservation *single = NULL;

	for (size_t i = 0; i < m->reservation_count; i++) {
		const struct perch_reservation *r = &m->timetable[i];
		if (r->movement == PERCH_DEPARTURE || !mqtt_may_move(r) ||
			strcmp(r->pad, m->setup.pads[pad]) != 0)
			continue;
		if (r->has_pair && mqtt_is_uuid(flight, &r->pair))
			return r;
		if (!r->has_pair && !needs_pair &&
			is_return(m, pad, flight, r) &&
			(single == NULL || (single->aircraft[0] == '\0' &&
						   r->aircraft[0] != '\0')))
			single = r;
	}

	return single;
}

/* `r` is NULL for an unbooked return. An aircraft that hovers when its landing
 * is booked must still be called in. */
static void expect(struct dji_dock *dock, const struct perch_reservation *r,
	const char *flight, const struct dji_dock *origin)
{
	if (!dock->is_unbooked || strcmp(dock->landing, flight) != 0)
		dock->steering = DJI_SENT_NOTHING;
	snprintf(dock->landing, sizeof(dock->landing), "%s", flight);
	dock->is_unbooked = r == NULL;
	if (r != NULL)
		memcpy(dock->landing_aircraft, r->aircraft,
			sizeof(r->aircraft));
	dock->origin = origin;
	dock->guest[0] = '\0';
	cJSON_Delete(dock->landing_file);
	dock->landing_file = NULL;
}

static struct pad_mark landing_mark(const char *dock)
{
	return (struct pad_mark){"dji-landing", dock, ""};
}

/* Store a landing before its flight starts. keep_landing needs the dock's first
 * report, and a process that restarts before it would hold no aircraft. */
static void store_start(const struct mqtt *m, const struct dji_dock *dock,
	const char *flight, const char *guest, const struct dji_dock *origin)
{
	cJSON *json = cJSON_CreateObject();
	char text[MARK_TEXT_SIZE];

	cJSON_AddStringToObject(json, "flight_id", flight);
	cJSON_AddStringToObject(json, "guest", guest);
	cJSON_AddStringToObject(
		json, "origin", origin != NULL ? origin->serial : "");
	cJSON_AddBoolToObject(json, "is_starting", true);
	cJSON_AddBoolToObject(json, "is_unbooked",
		dock->is_unbooked && strcmp(flight, dock->landing) == 0);
	cJSON_AddNumberToObject(json, "time", (double)m->now);
	if (cJSON_PrintPreallocated(json, text, sizeof(text), false))
		marks_put_text(m->setup.data, landing_mark(dock->serial), text);
	cJSON_Delete(json);
}

void dji_landing_announce(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);

	if (find_landing(m, pad, dock->flight, false) == NULL) {
		if (m->pads[pad].has_destination)
			return;
		expect(dock, NULL, dock->flight, NULL);
	}
	store_start(m, dock, dock->flight, "", NULL);
}

/* ---- the commands of the take-off's controller ---- */

/* The task keeps the dock from the take-off on. That must take no other
 * reservation's time. */
static bool can_wait_for(const struct mqtt *m, size_t pad,
	const struct perch_reservation *landing)
{
	for (const struct perch_reservation *r = m->timetable; r < landing;
		r++) {
		if (strcmp(r->pad, m->setup.pads[pad]) == 0 &&
			r->end > m->now && mqtt_may_move(r))
			return false;
	}
	return landing->start < m->now + DJI_FLIGHT_MS_MAX;
}

static const char *guest_of(const cJSON *task)
{
	return message_text(task, "wireless_link_topo.center_node.sn");
}

/* True if the task only lets the reserved aircraft land here. Any other one
 * could start this dock's aircraft. */
static bool only_lands(
	const struct mqtt *m, const struct dji_dock *dock, const cJSON *task)
{
	const cJSON *infos = message_at(task, "dock_infos"), *info;
	const char *serial = guest_of(task);
	unsigned roles = 0;

	cJSON_ArrayForEach (info, infos) {
		const char *role = message_text(info, "dock_type");
		const struct dji_dock *named =
			dji_find(m, message_text(info, "sn"));
		roles |= named == dock && strcmp(role, "landing") == 0 ? 1u : 0;
		roles |= named == dock->origin && strcmp(role, "takeoff") == 0
				 ? 2u
				 : 0;
	}

	return roles == 3 && cJSON_GetArraySize(infos) == 2 &&
	       mqtt_is_id(serial) && dock->landing_aircraft[0] != '\0' &&
	       strcmp(dji_name(m, serial).text, dock->landing_aircraft) == 0;
}

static bool has_origin(const struct mqtt *m, size_t pad,
	const struct perch_reservation *landing)
{
	return memcmp(&m->pads[pad].origin.id, &landing->pair,
		       sizeof(landing->pair)) == 0;
}

/* True if the ledger has the take-off of this landing at that dock. */
static bool starts_at(struct mqtt *m, size_t pad,
	const struct perch_reservation *landing, struct dji_dock *from)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct perch_reservation *origin = &m->pads[pad].origin;

	if (!has_origin(m, pad, landing)) {
		mqtt_uuid(dock->no_origin, &landing->pair);
		if (dock->no_origin_since == 0)
			dock->no_origin_since = m->now;
		return false;
	}
	if (dji_dock_at(m, origin) == from)
		return true;

	if (!mqtt_is_recent(m, from->ignored_at, SILENCE_MS)) {
		from->ignored_at = m->now;
		log_warn("dji",
			"%s takes no task from %s, because that flight starts "
			"at %s/%s; if the sending dock is located there, "
			"correct \"docks\" in the file of --dji",
			dock->serial, from->serial, origin->port, origin->pad);
	}
	return false;
}

/* Replace a kept command by a copy of this one, which may be NULL. */
static void keep(cJSON **kept, const cJSON *command)
{
	cJSON *old = *kept;

	*kept = cJSON_Duplicate(command, true);
	cJSON_Delete(old);
}

static bool accepts(
	struct mqtt *m, size_t pad, struct dji_dock *from, const cJSON *command)
{
	const char *method = message_text(command, "method");
	const cJSON *data = message_at(command, "data");
	struct dji_dock *dock = dji_dock(m, pad);
	const char *flight = message_text(data, "flight_id");
	const cJSON *cancelled = message_at(data, "flight_ids");
	const struct perch_reservation *r = find_landing(m, pad, flight, true);
	/* The pad may be stopped after the take-off's clearance. A task would
	 * move the cover beside a person, and start the aircraft towards it. */
	bool is_barred = m->pads[pad].is_barred;
	bool is_empty =
		m->pads[pad].state.is == PAD_EMPTY && dock->step == DJI_IDLE;

	if (strcmp(method, "flighttask_prepare") == 0) {
		if (r == NULL || !is_empty || is_barred ||
			!can_wait_for(m, pad, r) ||
			dock->fields[DJI_MODE].value == DJI_AT_WORK ||
			!dji_share_rtk(dock, from) ||
			!starts_at(m, pad, r, from))
			return false;
		/* The dock's measurements show a new task some seconds late. */
		if (from != dock->origin &&
			mqtt_is_recent(
				m, dock->landing_executed_at, DIALECT_FRESH_MS))
			return false;

		expect(dock, r, flight, from);
		keep(&dock->landing_file, message_at(data, "file"));
		keep(&dock->landing_prepare, command);
		dock->landing_prepared_at = m->now;
		dock->landing_executed_at = 0;
		return true;
	}

	if (from != dock->origin)
		return false;
	if (strcmp(method, "flighttask_execute") == 0) {
		const cJSON *task = message_at(data, "multi_dock_task");

		if (r == NULL || !is_empty ||
			strcmp(flight, dock->landing) != 0 ||
			!only_lands(m, dock, task) ||
			!starts_at(m, pad, r, from))
			return false;
		if (is_barred) {
			keep(&dock->withheld, command);
			return false;
		}
		snprintf(
			dock->guest, sizeof(dock->guest), "%s", guest_of(task));
		dock->landing_executed_at = m->now;
		if (!dji_aircraft_is_coming(dock))
			store_start(m, dock, flight, dock->guest, from);
		return true;
	}

	/* After flighttask_execute, the aircraft may fly in spite of an undo.
	 */
	return strcmp(method, "flighttask_undo") == 0 &&
	       dock->landing_executed_at == 0 &&
	       cJSON_GetArraySize(cancelled) == 1 &&
	       cJSON_IsString(cancelled->child) &&
	       strcmp(cancelled->child->valuestring, dock->landing) == 0;
}

/* Return true if the pad's dock gets a copy of the command. */
static bool copy(
	struct mqtt *m, size_t pad, struct dji_dock *from, const cJSON *command)
{
	if (from == dji_dock(m, pad) || !claim_holds(m, pad) ||
		message_is_ambiguous(command) ||
		!accepts(m, pad, from, command))
		return false;

	mqtt_publish(m, cJSON_Duplicate(command, true), DELIVER_NOW, DJI_TOPIC,
		dji_dock(m, pad)->serial, "services");
	return true;
}

static void forget_prepare(struct dji_dock *dock)
{
	cJSON_Delete(dock->prepare);
	dock->prepare = NULL;
}

void dji_landing_copy(
	struct mqtt *m, struct dji_dock *from, const cJSON *command)
{
	bool is_copied = false;

	for (size_t pad = 0; pad < m->setup.pad_count; pad++)
		is_copied |= copy(m, pad, from, command);

	forget_prepare(from);
	if (!is_copied && strcmp(message_text(command, "method"),
				  "flighttask_prepare") == 0) {
		from->prepare = cJSON_Duplicate(command, true);
		from->prepare_at = m->now;
	}
}

/* A task can come before the ledger shows its flight here. It is copied as soon
 * as the ledger does, unless its sender has stopped repeating it. */
static void copy_kept(struct mqtt *m, size_t pad)
{
	struct dji *dji = m->own;

	for (struct dji_dock *from = dji->docks; from < dji->docks + dji->count;
		from++) {
		if (from->prepare != NULL &&
			(!mqtt_is_recent(m, from->prepare_at, KEPT_MS) ||
				copy(m, pad, from, from->prepare)))
			forget_prepare(from);
	}
}

/* Copy a kept command as a new one, which no dock takes for a repetition. */
static void copy_anew(struct mqtt *m, size_t pad, const cJSON *kept)
{
	struct dji *dji = m->own;
	cJSON *command = cJSON_Duplicate(kept, true);
	cJSON *end =
		(cJSON *)message_at(command, "data.ready_conditions.end_time");
	char tid[DIALECT_UUID_SIZE];

	cJSON_DeleteItemFromObjectCaseSensitive(command, "tid");
	cJSON_AddStringToObject(command, "tid", mqtt_uuid(tid, NULL));
	if (cJSON_IsNumber(end))
		cJSON_SetNumberHelper(end, (double)(m->now + RESUMED_MS));
	(void)copy(m, pad, &dji->docks[dji_dock(m, pad)->origin - dji->docks],
		command);
	cJSON_Delete(command);
}

/* The other dock has got the flighttask_execute that a barred pad has not, and
 * may have started its aircraft in spite of the undo. That aircraft can land
 * only in a dock with its task. By the release, the prepared task is undone or
 * has run out, so it is prepared again. */
static void copy_withheld(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);

	if (dock->withheld == NULL)
		return;

	const char *flight = message_text(dock->withheld, "data.flight_id");
	const struct perch_reservation *r = find_landing(m, pad, flight, true);
	if (r == NULL || dock->origin == NULL ||
		dock->landing_executed_at != 0 ||
		strcmp(flight, dock->landing) != 0) {
		keep(&dock->withheld, NULL);
		return;
	}
	if (m->pads[pad].is_barred || (r->flags & PERCH_SEEN) == 0)
		return;

	if (!mqtt_is_recent(m, dock->landing_prepared_at, DIALECT_ANSWER_MS))
		copy_anew(m, pad, dock->landing_prepare);
	else if (!mqtt_is_recent(
			 m, dock->landing_prepared_at, DIALECT_REPEAT_MS))
		copy_anew(m, pad, dock->withheld);
}

/* Name the reason when a task has waited for the ledger as long as its sender
 * waits for an answer. */
static void check_origin(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct perch_reservation *r;

	if (dock->no_origin_since == 0)
		return;

	r = find_landing(m, pad, dock->no_origin, true);
	if (r == NULL || has_origin(m, pad, r)) {
		dock->no_origin_since = 0;
	} else if (!mqtt_is_recent(
			   m, dock->no_origin_since, DIALECT_ANSWER_MS)) {
		dock->no_origin_since = 0;
		mqtt_refuse(m, pad, mqtt_localize(m, no_origin));
	}
}

/* ---- the flight ---- */

/* True if a command whose method begins so is not answered yet. */
static bool is_calling(const struct dji_dock *dock, const char *method)
{
	return strncmp(message_text(dock->call.message, "method"), method,
		       strlen(method)) == 0;
}

/* True if another dock reports this task, and not an earlier attempt at it. */
static bool is_same_task(
	const struct dji_progress *other, const struct dji_progress *own)
{
	return strcmp(other->flight, own->flight) == 0 &&
	       (!dji_is_final(other) || other->at >= own->began_at);
}

/* Return the progress of the other dock of this one's task, or NULL. After a
 * restart, that is any dock which reports this task. */
static const struct dji_progress *peer_progress(
	const struct mqtt *m, size_t pad)
{
	const struct dji *dji = m->own;
	const struct dji_dock *dock = &dji->docks[pad], *peer = NULL;
	const struct dji_progress *own = &dock->progress;

	if (strcmp(own->flight, dock->flight) == 0)
		peer = dock->peer != NULL ? dock->peer : dock;
	else if (strcmp(own->flight, dock->landing) == 0)
		peer = dock->origin;

	for (size_t i = 0; i < dji->count; i++) {
		const struct dji_progress *other = &dji->docks[i].progress;
		if (i != pad && (peer == NULL || peer == &dji->docks[i]) &&
			is_same_task(other, own))
			return other;
	}
	return NULL;
}

/* True if the progress is this flight's, and no failure. */
static bool is_sound(const struct dji_progress *progress, const char *flight)
{
	return strcmp(progress->flight, flight) == 0 &&
	       (!dji_is_final(progress) || strcmp(progress->status, "ok") == 0);
}

/* True if the aircraft may still need this dock. The other dock's word that the
 * task has failed says nothing about where the aircraft is. */
static bool is_needed(const struct mqtt *m, size_t pad, bool lands_here,
	const struct dji_progress *other)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct perch_reservation *r =
		find_landing(m, pad, dock->progress.flight, false);

	if (m->only_holds)
		return true; /* it has no timetable */
	if (dji_aircraft_flies(m, pad) || dock->fields[DJI_INSIDE].at == 0 ||
		mqtt_is_recent(m, m->opened_at, DIALECT_ANSWER_MS))
		return true;
	if (dock->fields[DJI_INSIDE].value == 1)
		return false;
	if (lands_here)
		return r != NULL && (r->flags & PERCH_AIRBORNE) != 0;

	/* An aircraft that cannot land returns to the dock of its take-off. */
	return strcmp(other->status, "ok") != 0 &&
	       dji_aircraft_phase(m, pad) != DJI_ON_GROUND &&
	       mqtt_is_recent(m, other->at, DJI_FLIGHT_MS_MAX);
}

/* A dock may end its task when it reads that the other one has failed. So the
 * landing dock reads the last progress before that, while it is needed. */
const struct dji_progress *dji_landing_progress(
	const struct mqtt *m, size_t pad, const struct dji_dock *other)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *kept = &dock->origin_progress;

	if (!dji_aircraft_is_coming(dock) ||
		is_sound(&other->progress, dock->landing) ||
		!is_needed(m, pad, true, NULL))
		return &other->progress;
	return is_sound(kept, dock->landing) ? kept : NULL;
}

/* True if a task for two docks is over: the other dock has ended it. If that
 * one has never begun, the end of the landing's reservation shows it. */
static bool is_over(const struct mqtt *m, size_t pad, bool lands_here)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *other = peer_progress(m, pad);

	if (other != NULL ? !dji_is_final(other)
			  : !lands_here || dock->origin == NULL ||
				    find_landing(m, pad, dock->landing,
					    false) != NULL)
		return false;
	return !is_needed(m, pad, lands_here, other);
}

static void stop_with_peer(struct mqtt *m, size_t pad, bool lands_here)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *other = peer_progress(m, pad);
	const char *flight = dock->progress.flight;
	cJSON *data;

	if (other != NULL && is_sound(other, flight))
		dock->origin_progress = *other;

	/* A task that only the broker has kept may be an earlier flight's. */
	if (dji_is_final(&dock->progress) || dock->progress.at == 0)
		return;

	if (!is_over(m, pad, lands_here)) {
		if (is_calling(dock, "flighttask_stop")) {
			dji_end_call(dock);
			dock->stopped[0] = '\0';
		}
		return;
	}
	if (strcmp(dock->stopped, flight) == 0)
		return;

	data = cJSON_CreateObject();
	cJSON_AddStringToObject(data, "flight_id", flight);
	cJSON_AddNumberToObject(data, "reason",
		other == NULL || strcmp(other->status, "ok") != 0);
	dji_call(m, pad, "flighttask_stop", data);
	memcpy(dock->stopped, flight, sizeof(dock->stopped));
}

/* An aircraft that has not reached the dock blocks it, until a person has put
 * it in, or has worked on the dock. */
static void note_loss(struct mqtt *m, size_t pad, bool lands_here)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *progress = &dock->progress;
	int64_t code = progress->result, mode = dock->fields[DJI_MODE].value;
	char reason[DRIVER_REASON_SIZE];

	if (dji_is_final(progress) && code > 0 &&
		progress->at != dock->noted_at) {
		dock->noted_at = progress->at;
		dji_translate(m, code, reason);
		/* Each flight to another kind of port ends "outside". */
		log_print(lands_here || code != 316051 ? LOG_LEVEL_WARN
						       : LOG_LEVEL_INFO,
			"dji", "the task of %s has ended: %s", dock->serial,
			reason);
		if (lands_here &&
			(code == 316016 || (code >= 316050 && code <= 316053)))
			dock->lost = code;
	}

	if (dock->fields[DJI_INSIDE].value == 1 ||
		(mode != 0 && mode != DJI_AT_WORK))
		dock->lost = 0;
}

/* True if a command to hover or to land is not answered yet. */
static bool is_steering(const struct dji_dock *dock)
{
	return is_calling(dock, "return_");
}

static bool may_hover(const struct dji_dock *dock)
{
	return dock->steering == DJI_SENT_HOLD ||
	       dock->steering == DJI_SENT_UNANSWERED;
}

static void end_steering(struct dji_dock *dock)
{
	if (is_steering(dock))
		dji_end_call(dock);
}

/* Return the other dock that reports this dock's task, or NULL. */
static const struct dji_dock *find_partner(const struct mqtt *m, size_t pad)
{
	const struct dji *dji = m->own;

	for (size_t i = 0; i < dji->count; i++) {
		if (i != pad && is_same_task(&dji->docks[i].progress,
					&dji->docks[pad].progress))
			return &dji->docks[i];
	}
	return NULL;
}

/* True if the aircraft's last report shows that it comes back to this dock. It
 * reports a return also on its way into a landing dock, which may be unheard,
 * or to that dock's alternate site. So a known position decides. A landing
 * without a return may be at another kind of port. */
static bool turns_back(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_dock *partner = find_partner(m, pad);
	const struct dji_aircraft *aircraft = &dock->followed;
	double here = dji_aircraft_distance(aircraft, dock);
	double there = partner == NULL
			       ? INFINITY
			       : dji_aircraft_distance(aircraft, partner);

	if (aircraft->phase == DJI_LANDS)
		return here < ABOVE_M && here < there;
	if (aircraft->phase != DJI_RETURNS ||
		(isfinite(here) && here >= ABOVE_M))
		return false;
	if (partner != NULL &&
		is_sound(&partner->progress, dock->progress.flight))
		return here < ABOVE_M && there >= ABOVE_M;
	/* A new process may not have heard the landing dock yet. */
	return !mqtt_is_recent(m, m->opened_at, DIALECT_ANSWER_MS);
}

/* True if the aircraft of an unbooked return goes elsewhere after all. */
static bool flies_on(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_dock *partner = find_partner(m, pad);
	enum dji_phase phase = dock->followed.phase;
	double here = dji_aircraft_distance(&dock->followed, dock);

	if (phase == DJI_LANDS && isfinite(here))
		return !turns_back(m, pad);
	if (phase == DJI_ON_ROUTE)
		return strcmp(dock->flight, dock->landing) == 0 &&
		       dock->route != dji_place(m, "routes", NULL);
	return partner != NULL && is_sound(&partner->progress, dock->landing) &&
	       (phase == DJI_RETURNS || phase == DJI_LANDS) &&
	       !turns_back(m, pad);
}

/* Expect the dock's own aircraft while it comes back without a booking. */
static void follow_unbooked(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);

	if (dji_is_final(&dock->progress) || dji_aircraft_is_coming(dock) ||
		!mqtt_is_recent(m, dock->followed.at, DIALECT_FRESH_MS))
		return;

	if (!dji_aircraft_may_come(dock)) {
		if (turns_back(m, pad))
			expect(dock, NULL, dock->progress.flight, NULL);
	} else if (flies_on(m, pad)) {
		dock->landing[0] = '\0';
		end_steering(dock);
	}
}

static void call_home(struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	cJSON *data = cJSON_CreateObject();
	bool has_two = dock->origin != NULL || find_partner(m, pad) != NULL;

	if (has_two)
		cJSON_AddStringToObject(data, "home_dock_sn", dock->serial);
	dji_call(
		m, pad, has_two ? "return_specific_home" : "return_home", data);
}

/* Let an aircraft land that was told to hover. */
static void release(struct mqtt *m, size_t pad, enum dji_phase phase)
{
	struct dji_dock *dock = dji_dock(m, pad);

	/* An aircraft that lands anyway must not climb for a new return. A
	 * silent one only seems to return, and may hover. */
	if (phase == DJI_LANDS ||
		(phase == DJI_RETURNS && dock->urged_at != 0 &&
			mqtt_is_recent(
				m, dock->followed.at, DIALECT_FRESH_MS))) {
		end_steering(dock);
		return;
	}

	call_home(m, pad);
	dock->steering = DJI_SENT_LAND;
}

static void warn_of_silence(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	struct dji_aircraft *aircraft = &dock->followed;

	if (mqtt_is_recent(m, aircraft->at, SILENCE_MS) ||
		mqtt_is_recent(m, aircraft->missed_at, SILENCE_MS))
		return;

	aircraft->missed_at = m->now;
	log_warn("dji",
		"%s reports no mode_code, so it may land at %s without a "
		"clearance; check the aircraft's radio link, and give the MQTT "
		"user read access to thing/product/%s/osd",
		dock->landing_aircraft, dock->serial, aircraft->serial);
}

/* True if an aircraft without a clearance must be told to hover. */
static bool must_hold(const struct mqtt *m, size_t pad, enum dji_phase phase)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct mqtt_pad *p = &m->pads[pad];
	/* The order may be an earlier process's. */
	bool was_cleared =
		p->order.is_arrival && !p->is_spent && m->now < p->order.until;

	if ((phase == DJI_RETURNS || phase == DJI_LANDS) && p->must_stop &&
		p->order.is_arrival)
		return true;
	if (phase == DJI_LANDS)
		return dock->steering == DJI_SENT_NOTHING && !was_cleared;
	if (phase == DJI_RETURNS)
		return dock->steering != DJI_SENT_HOLD;
	/* The command to land may be on its way, and must not be repeated. */
	return dock->steering == DJI_SENT_LAND &&
	       (is_steering(dock) || (phase == DJI_SILENT && p->must_stop));
}

/* True if the aircraft may be called in. Only a controller that has read the
 * ledger's stops can say so of an unbooked return. */
static bool may_land(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	const struct mqtt_pad *p = &m->pads[pad];

	if (dock->is_unbooked)
		return m->has_timetable && !p->is_barred &&
		       !p->state.is_stop_pressed &&
		       !mqtt_is_recent(m, m->opened_at, DIALECT_ANSWER_MS);
	return p->is_permitted && p->order.is_arrival &&
	       strcmp(p->order.aircraft, dock->landing_aircraft) == 0;
}

static void steer(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	struct mqtt_pad *p = &m->pads[pad];
	enum dji_phase phase = dji_aircraft_phase(m, pad);
	bool returns = phase == DJI_RETURNS, lands = phase == DJI_LANDS;

	warn_of_silence(m, pad);

	/* A pilot who has overridden a hold has not overridden a later stop. A
	 * silent aircraft only seems to return, and may hover. */
	bool is_new_stop = false;
	if (mqtt_is_recent(m, dock->followed.at, DIALECT_FRESH_MS)) {
		is_new_stop = p->is_barred && !dock->was_barred;
		dock->was_barred = p->is_barred;
	}

	/* A dock sees a landed aircraft only when its cover has closed. Neither
	 * that aircraft gets a command, nor one that is back on its route. */
	if ((dock->followed.phase == DJI_ON_GROUND && !returns) ||
		phase == DJI_MUST_LAND || phase == DJI_ON_ROUTE) {
		end_steering(dock);
		if (phase == DJI_ON_ROUTE)
			dock->steering = DJI_SENT_NOTHING;
	} else if (dock->urged_at != 0 && (p->is_barred || p->is_waved_off)) {
		end_steering(
			dock); /* neither held, nor called to a stopped pad */
	} else if (may_land(m, pad) || dock->urged_at != 0) {
		if (may_hover(dock))
			release(m, pad, phase);
		else if (returns || lands)
			dock->steering = DJI_SENT_LAND;
	} else if ((p->is_barred || !dock->is_unbooked) &&
		   (must_hold(m, pad, phase) ||
			   (is_new_stop && (returns || lands)))) {
		p->must_stop = false;
		log_info("dji", "%s hovers at %s until %s",
			dock->landing_aircraft, dock->serial,
			dock->is_unbooked ? "the pad is open again"
					  : "it is cleared to land");
		dock->steering = DJI_SENT_HOLD;
		dji_call(m, pad, "return_home_cancel", cJSON_CreateObject());
	}
}

/* ---- restarts ---- */

/* Return the disk's copy of the pad's landing, or NULL. The caller deletes it.
 */
static cJSON *load_landing(const struct mqtt *m, size_t pad)
{
	char text[MARK_TEXT_SIZE];

	marks_text(m->setup.data, landing_mark(m->pads[pad].device), text);
	return message_parse(view_text(text));
}

bool dji_landing_is_stored(const struct mqtt *m, size_t pad)
{
	cJSON *saved = load_landing(m, pad);
	bool is_stored = mqtt_is_id(message_text(saved, "flight_id"));

	cJSON_Delete(saved);
	return is_stored;
}

/* A standby reads the broker's copy. The disk's copy outlasts a power cut,
 * after which a broker has an old copy, or none. */
static void store_landing(
	struct mqtt *m, const struct dji_dock *dock, const cJSON *landing)
{
	cJSON *dated = cJSON_Duplicate(landing, true);
	char text[MARK_TEXT_SIZE];

	cJSON_AddNumberToObject(dated, "time", (double)m->now);
	if (!cJSON_PrintPreallocated(dated, text, sizeof(text), false))
		text[0] = '\0';
	mqtt_publish(
		m, dated, DELIVER_RETAINED, DJI_KEPT, dock->serial, "landing");
	marks_put_text(m->setup.data, landing_mark(dock->serial), text);
}

/* A dock reports no progress while its aircraft hovers, and the aircraft's mode
 * does not say who has stopped it. So the landing is stored. So is its failure:
 * a closed dock looks free while its aircraft lies beside it. */
static void keep_landing(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	cJSON *json = cJSON_CreateObject();

	if (dji_aircraft_may_come(dock)) {
		cJSON_AddStringToObject(json, "flight_id", dock->landing);
		cJSON_AddBoolToObject(json, "is_unbooked", dock->is_unbooked);
		cJSON_AddStringToObject(json, "guest", dock->guest);
		cJSON_AddStringToObject(json, "origin",
			dock->origin != NULL ? dock->origin->serial : "");
		cJSON_AddBoolToObject(
			json, "is_held", may_hover(dock) || is_steering(dock));
		cJSON_AddBoolToObject(json, "is_answered",
			dock->steering == DJI_SENT_HOLD && !is_steering(dock));
		cJSON_AddBoolToObject(json, "is_urgent", dock->urged_at != 0);
		cJSON_AddBoolToObject(json, "is_barred",
			m->pads[pad].is_barred || m->pads[pad].is_waved_off);
	}

	if (dock->lost != 0)
		cJSON_AddNumberToObject(json, "lost", (double)dock->lost);

	if ((dock->landing[0] != '\0' || dock->is_unbooked ||
		    dock->has_resumed_loss) &&
		(dock->kept_session != m->session ||
			!cJSON_Compare(json, dock->kept_landing, true)))
		store_landing(m, dock, json);
	cJSON_Delete(dock->kept_landing);
	dock->kept_landing = json;
	dock->kept_session = m->session;
}

static void resume(struct mqtt *m, size_t pad, const cJSON *kept)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const char *flight = message_text(kept, "flight_id");
	const char *guest = message_text(kept, "guest");

	if (dock->landing[0] != '\0' || !mqtt_is_id(flight))
		return;

	snprintf(dock->landing, sizeof(dock->landing), "%s", flight);
	snprintf(dock->guest, sizeof(dock->guest), "%s",
		mqtt_is_id(guest) ? guest : "");
	dock->origin = dji_find(m, message_text(kept, "origin"));
	dock->is_unbooked = cJSON_IsTrue(message_at(kept, "is_unbooked"));
	dock->landing_executed_at = m->now;
	if (cJSON_IsTrue(message_at(kept, "is_urgent")))
		dock->urged_at = m->now;
	/* A controller in service reads the pad's stops from the ledger. */
	if (m->only_holds && cJSON_IsTrue(message_at(kept, "is_barred")))
		m->pads[pad].is_barred = true;
	if (cJSON_IsTrue(message_at(kept, "is_held")))
		dock->steering = cJSON_IsTrue(message_at(kept, "is_answered"))
					 ? DJI_SENT_HOLD
					 : DJI_SENT_UNANSWERED;

	/* The next event replaces this, and an idle dock ends it. */
	if (dock->progress.at == 0) {
		dock->progress = (struct dji_progress){.status = "paused"};
		memcpy(dock->progress.flight, dock->landing, DIALECT_ID_SIZE);
	}
}

void dji_landing_resume(struct mqtt *m, size_t pad, const cJSON *kept)
{
	struct dji_dock *dock = dji_dock(m, pad);
	cJSON *saved = load_landing(m, pad);
	time_ms saved_at = message_integer(saved, "time");
	bool is_newer = saved_at > message_integer(kept, "time");
	/* A driver that only holds has neither a sure clock nor a timetable. */
	bool may_fly = m->only_holds ||
		       (mqtt_is_recent(m, saved_at, DJI_FLIGHT_MS_MAX) &&
			       !cJSON_IsTrue(message_at(saved, "is_starting")));

	resume(m, pad, is_newer && may_fly ? saved : kept);

	/* A broker that has restarted may send an old copy later. */
	int64_t lost = message_integer(is_newer ? saved : kept, "lost");
	if (lost > 0 && !dock->is_resumed) {
		dock->lost = lost;
		dock->has_resumed_loss = true;
	}
	dock->is_resumed = true;
	cJSON_Delete(saved);
}

/* ---- each poll ---- */

/* Refuse an aircraft that comes without a task, as from another kind of port.
 */
static void check_task(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	if (!mqtt_has_next(m, pad) || !m->pads[pad].next.is_arrival ||
		m->pads[pad].state.is != PAD_EMPTY ||
		dock->fields[DJI_MODE].value == DJI_AT_WORK || dock->lost != 0)
		dock->no_task_since = m->now;
	if (mqtt_is_recent(m, dock->no_task_since, DIALECT_ANSWER_MS))
		return;
	mqtt_refuse(m, pad, mqtt_localize(m, no_task));
	dock->no_task_since = m->now;
}

void dji_landing_step(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *progress = &dock->progress;
	bool is_inside = dock->fields[DJI_INSIDE].value == 1;
	const struct perch_reservation *r =
		dji_is_final(progress)
			? NULL
			: find_landing(m, pad, progress->flight, false);

	if (r != NULL && !dji_aircraft_is_coming(dock))
		expect(dock, r, progress->flight, NULL);
	follow_unbooked(m, pad);
	/* A request for a clearance may name the aircraft only now. */
	if (r != NULL)
		memcpy(dock->landing_aircraft, r->aircraft,
			sizeof(r->aircraft));
	else if (m->only_holds || dock->is_unbooked)
		snprintf(dock->landing_aircraft, sizeof(dock->landing_aircraft),
			"%s", dji_name(m, dock->followed.serial).text);
	if (dji_is_final(progress) &&
		(is_inside ||
			find_landing(m, pad, dock->landing, true) == NULL))
		dock->guest[0] = '\0';

	bool lands_here = dock->landing[0] != '\0' && !dock->is_unbooked &&
			  strcmp(progress->flight, dock->landing) == 0;
	note_loss(m, pad, lands_here);
	check_task(m, pad);
	copy_kept(m, pad);
	copy_withheld(m, pad);
	check_origin(m, pad);
	if (m->pads[pad].state.is == PAD_OCCUPIED && !m->pads[pad].is_spent &&
		m->pads[pad].order.is_arrival)
		mqtt_spend(m, pad);

	/* The other controller may hold or release the aircraft, and then fail.
	 */
	if (m->only_holds && claim_has_rival(m, pad)) {
		dji_end_call(dock);
		dock->steering = DJI_SENT_UNANSWERED;
	}
	/* Without a command, the aircraft would land on a stopped pad. */
	if (!claim_holds(m, pad) &&
		!(m->pads[pad].is_barred && claim_may_stop(m, pad)))
		return;
	if (dji_aircraft_may_come(dock) && !is_inside)
		steer(m, pad);
	stop_with_peer(m, pad, lands_here);

	/* These commands are repeated as long as the task runs. */
	dock->call.since = m->now;
	if (dock->call.own_done || dji_is_final(progress) ||
		(is_inside && is_steering(dock)))
		dji_end_call(dock);
	if (dock->call.message != NULL)
		(void)dji_repeat_call(m, pad);
	/* A driver that only holds knows no later flight, and must not replace
	 * the landing that another controller has stored for one. */
	if (!m->only_holds || dji_aircraft_may_come(dock))
		keep_landing(m, pad);
}
