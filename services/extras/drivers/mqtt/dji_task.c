/* drivers/mqtt/dji_task.c -- starts the flight of an aircraft in a
 *DJI dock.
 *
 *	idle --cleared--> prepare --agreed--> execute --agreed--> starting
 *	  ^                  |                   |                  |  |
 *	  +------ undo <-----+-- withdrawn, or refused -------------+  |
 *	  +------------------------- the aircraft has left ------------+
 *
 * Nothing is sent before the clearance is final. The task is a conditional one
 * that ends with the permission, so a dock refuses a command that comes late.
 * An aircraft that has left is never called back: its landing is elsewhere.
 */
#include "dji_task.h"

#include <stdio.h>
#include <string.h>

#include "dji_aircraft.h"
#include "dji_call.h"
#include "dji_landing.h"
#include "dji_read.h"
#include "dji_settings.h"
#include "po/po.h"
#include "service/log.h"

enum { EARLY_MS = 5000 }; /* the dock's clock may be behind */

static const char no_route[] = N_("the dock has no route to %s");
static const char no_destination[] = N_("the flight's landing cannot be read");
static const char busy[] = N_("the dock is busy with another task");
static const char no_answer[] = N_("the dock does not answer the task");
static const char no_peer[] =
	N_("the landing dock takes no task; its pad may be stopped or closed");
static const char no_pairing[] =
	N_("a dock has not sent its position or pairing; restart it");
static const char other_rtk[] =
	N_("calibrate both docks with the same network RTK source");
static const char too_slow[] =
	N_("the dock did not start in time; allow a longer clearance");
static const char peer_says[] = N_("at the landing: %s");

/* ---- the route ---- */

static const struct perch_reservation *destination_of(const struct mqtt_pad *p)
{
	return p->has_destination ? &p->destination : NULL;
}

const cJSON *dji_task_file(struct mqtt *m, size_t pad, const char *flight)
{
	const struct mqtt_pad *p = &m->pads[pad];
	const struct dji_dock *dock = dji_dock(m, pad);
	/* Without its route, the aircraft waits for the landing dock. */
	if (!p->is_permitted || p->order.is_arrival ||
		(dock->step == DJI_EXECUTE && dock->peer != NULL &&
			!dock->call.peer_done))
		return NULL;
	if (strcmp(flight, dock->flight) == 0)
		return dock->route;
	/* An earlier process has started it. */
	return p->has_destination && mqtt_is_uuid(flight, &p->destination.pair)
		       ? dji_place(m, "routes", &p->destination)
		       : NULL;
}

/* ---- commands ---- */

static void add_default(cJSON *object, const char *name, double value)
{
	if (message_at(object, name) == NULL)
		cJSON_AddNumberToObject(object, name, value);
}

static void set(cJSON *object, const char *name, cJSON *value)
{
	cJSON_DeleteItemFromObjectCaseSensitive(object, name);
	cJSON_AddItemToObject(object, name, value);
}

static cJSON *copy_of(const cJSON *object, const char *path)
{
	const cJSON *field = message_at(object, path);
	return cJSON_IsObject(field) ? cJSON_Duplicate(field, true)
				     : cJSON_CreateObject();
}

static cJSON *prepare_data(const struct mqtt *m, size_t pad)
{
	const struct dji_dock *dock = dji_dock(m, pad);
	cJSON *data = copy_of(((struct dji *)m->own)->settings, "task");
	cJSON *conditions = copy_of(data, "ready_conditions");

	add_default(conditions, "battery_capacity", 50);
	set(conditions, "begin_time",
		cJSON_CreateNumber((double)(m->now - EARLY_MS)));
	set(conditions, "end_time",
		cJSON_CreateNumber((double)m->pads[pad].order.until));
	set(data, "ready_conditions", conditions);

	set(data, "flight_id", cJSON_CreateString(dock->flight));
	set(data, "task_type", cJSON_CreateNumber(2));
	set(data, "file", cJSON_Duplicate(dock->route, true));

	add_default(data, "rth_altitude", 100);
	add_default(data, "rth_mode", 1);
	add_default(data, "out_of_control_action", 0);
	add_default(data, "exit_wayline_when_rc_lost", 0);
	add_default(data, "wayline_precision_type", 1);
	return data;
}

/* Return the entry of a dock in its own list of paired devices, or NULL. */
static const cJSON *leaf_of(const struct dji_dock *dock)
{
	const cJSON *leaf;
	cJSON_ArrayForEach (leaf,
		message_at(dock->properties, "wireless_link_topo.leaf_nodes")) {
		if (strcmp(message_text(leaf, "sn"), dock->serial) == 0)
			return leaf;
	}
	return NULL;
}

/* Return the path of the pairing of the aircraft in the dock, or NULL. */
static const char *pairing_of(const struct dji_dock *dock)
{
	static const char *const paths[] = {
		"aircraft_topo", "wireless_link_topo"};
	for (size_t i = 0; i < 2; i++) {
		if (strcmp(message_text(message_at(dock->properties, paths[i]),
				   "center_node.sn"),
			    dock->aircraft) == 0)
			return paths[i];
	}
	return NULL;
}

static bool is_described(const struct dji_dock *dock)
{
	static const char *const names[] = {"latitude", "longitude", "height",
		"heading", "alternate_land_point", "rtcm_info"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (message_at(dock->properties, names[i]) == NULL)
			return false;
	}
	return leaf_of(dock) != NULL &&
	       message_integer(dock->properties, "home_position_is_valid") == 1;
}

/* Return the dock's radio channel, 1 or 2; anything else: it is not known. */
static int64_t channel_of(const struct dji_dock *dock)
{
	return dji_read_code(&(struct message_reader){.object = leaf_of(dock)},
		"control_source_index", 2);
}

static cJSON *two_docks(const struct dji_dock *dock)
{
	const struct dji_dock *both[] = {dock, dock->peer};
	cJSON *task = cJSON_CreateObject(), *leaves = cJSON_CreateArray();
	cJSON *infos = cJSON_AddArrayToObject(task, "dock_infos");
	cJSON *topo = copy_of(dock->properties, pairing_of(dock));
	/* The landing dock takes the radio channel that is left. */
	int source = channel_of(dock) == 2;

	for (int i = 0; i < 2; i++) {
		cJSON *info = cJSON_Duplicate(both[i]->properties, true);
		cJSON *leaf = cJSON_Duplicate(leaf_of(both[i]), true);

		cJSON_DeleteItemFromObject(info, "wireless_link_topo");
		cJSON_DeleteItemFromObject(info, "aircraft_topo");
		cJSON_AddStringToObject(info, "sn", both[i]->serial);
		cJSON_AddStringToObject(
			info, "dock_type", i == 0 ? "takeoff" : "landing");
		cJSON_AddNumberToObject(info, "index", i + 1);
		cJSON_AddItemToArray(infos, info);

		set(leaf, "control_source_index",
			cJSON_CreateNumber(1 + (source ^ i)));
		cJSON_AddItemToArray(leaves, leaf);
	}

	set(topo, "leaf_nodes", leaves);
	set(task, "wireless_link_topo", topo);
	return task;
}

/* Return why the aircraft cannot fly to the landing dock, or NULL. With another
 * RTK source, it would miss that dock. */
static const char *find_mismatch(const struct dji_dock *dock)
{
	if (dock->peer == NULL)
		return NULL;
	if (!is_described(dock) || !is_described(dock->peer) ||
		pairing_of(dock) == NULL || channel_of(dock) < 1)
		return no_pairing;
	return dji_share_rtk(dock, dock->peer) ? NULL : other_rtk;
}

/* ---- steps ---- */

static void undo(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const char *flights[] = {dock->flight};
	cJSON *data = cJSON_CreateObject();
	set(data, "flight_ids", cJSON_CreateStringArray(flights, 1));
	dji_call(m, pad, "flighttask_undo", data);
	dock->step = DJI_UNDO;
	dock->must_stop = dock->executed_at != 0;
}

/* A dock does not undo a task that it executes. DJI describes flighttask_stop
 * for a task of two docks only, so the aircraft may take off all the same. */
static void stop(struct mqtt *m, size_t pad)
{
	cJSON *data = cJSON_CreateObject();
	cJSON_AddStringToObject(data, "flight_id", dji_dock(m, pad)->flight);
	cJSON_AddNumberToObject(data, "reason", 1);
	dji_call(m, pad, "flighttask_stop", data);
	dji_dock(m, pad)->step = DJI_UNDO;
	dji_dock(m, pad)->must_stop = false;
}

static void fail(struct mqtt *m, size_t pad, const char *reason)
{
	struct dji_dock *dock = dji_dock(m, pad);
	driver_copy_reason(dock->failure, view_text(reason));
	mqtt_spend(m, pad);
	if (dock->step != DJI_IDLE)
		undo(m, pad);
}

static void execute(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const char *mismatch = find_mismatch(dock);
	cJSON *data;

	if (mismatch != NULL) {
		fail(m, pad, mqtt_localize(m, mismatch));
		return;
	}

	data = cJSON_CreateObject();
	cJSON_AddStringToObject(data, "flight_id", dock->flight);
	if (dock->peer != NULL)
		set(data, "multi_dock_task", two_docks(dock));
	dji_landing_announce(m, pad);
	dji_call(m, pad, "flighttask_execute", data);
	dock->step = DJI_EXECUTE;
	dock->executed_at = m->now;
}

/* Find the route and the landing dock. */
static void find_route(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct perch_reservation *to = destination_of(&m->pads[pad]);

	dock->route = dji_place(m, "routes", to);
	dock->peer = dji_dock_at(m, to);
	if (dock->peer == dock)
		dock->peer = NULL;
}

/* Do the same, and fail if there is no route. */
static bool choose_route(struct mqtt *m, size_t pad)
{
	const struct mqtt_pad *p = &m->pads[pad];
	char text[2 * DRIVER_REASON_SIZE];
	find_route(m, pad);
	if (dji_dock(m, pad)->route != NULL)
		return true;
	snprintf(text, sizeof(text), mqtt_localize(m, no_route),
		p->has_destination ? p->destination.port : "*");
	fail(m, pad, text);
	return false;
}

/* True if the take-off's landing is read, or it has none. The clearance itself
 * may give it one, and its order comes before the timetable that shows this. */
static bool knows_landing(
	const struct mqtt_pad *p, const struct perch_reservation *r)
{
	if (r == NULL || r->state != PERCH_CLEARED)
		return false;
	return !r->has_pair ||
	       (p->has_destination && memcmp(&r->pair, &p->destination.id,
					      sizeof(r->pair)) == 0);
}

static void begin(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct mqtt_pad *p = &m->pads[pad];
	const struct perch_reservation *r = mqtt_reservation(m, pad, &p->order);
	const char *wait = NULL;

	if (dock->fields[DJI_MODE].value == DJI_AT_WORK)
		wait = busy;
	else if (m->has_timetable && !knows_landing(p, r))
		wait = no_destination;
	else if (choose_route(m, pad))
		wait = find_mismatch(dock);
	else
		return;

	if (dock->waits_since == 0)
		dock->waits_since = m->now;
	if (wait != NULL &&
		!mqtt_is_recent(m, dock->waits_since, DIALECT_ANSWER_MS))
		fail(m, pad, mqtt_localize(m, wait));
	if (wait != NULL)
		return;

	mqtt_uuid(dock->flight, r == NULL ? NULL : &r->id);
	dji_call(m, pad, "flighttask_prepare", prepare_data(m, pad));
	dock->step = DJI_PREPARE;
	dock->must_stop = false;
}

void dji_task_answered(
	struct mqtt *m, size_t pad, const struct dji_dock *from, int64_t result)
{
	struct dji_dock *dock = dji_dock(m, pad);
	bool *done =
		from == dock ? &dock->call.own_done : &dock->call.peer_done;
	char reason[DRIVER_REASON_SIZE], text[2 * DRIVER_REASON_SIZE],
		method[32];

	snprintf(method, sizeof(method), "%s",
		message_text(dock->call.message, "method"));
	if ((from != dock && from != dock->peer) || *done)
		return; /* a dock may refuse the second copy of a command */

	*done = true;
	if (result == 0)
		return;

	dji_translate(m, result, reason);
	snprintf(text, sizeof(text),
		from == dock ? "%s" : mqtt_localize(m, peer_says), reason);
	if (dock->step == DJI_PREPARE || dock->step == DJI_EXECUTE) {
		fail(m, pad, text);
		return;
	}

	if (from != dock)
		return;
	if (strcmp(method, "flighttask_undo") != 0)
		log_warn("dji", "%s at %s: %s", method, dock->serial, text);

	/* Repeat a refused command to hover or to land. */
	if (dock->step == DJI_IDLE && strncmp(method, "return_", 7) == 0)
		*done = false;
}

/* Use the dock's reports about the task. They also show that it has the command
 * whose reply was lost. */
static void follow_progress(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct dji_progress *progress = &dock->progress;
	char reason[DRIVER_REASON_SIZE];
	if (strcmp(progress->flight, dock->flight) != 0 ||
		progress->at == dock->old_progress_at)
		return;
	dock->call.own_done = true;
	if (!dji_is_final(progress) || progress->result == 0)
		return;
	dji_translate(m, progress->result, reason);
	fail(m, pad, reason);
}

/* After flighttask_execute, only measurements show whether the aircraft flies.
 * Report a failure when the dock is idle again, with the aircraft in it. */
static void follow_aircraft(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct pad_state *state = &m->pads[pad].state;
	/* A rival makes the pad unknown. The start must end all the same,
	 * because the aircraft cannot be ordered to hover before that. */
	bool has_left = state->is == PAD_EMPTY ||
			(state->has_rival && m->pads[pad].known == PAD_EMPTY &&
				dji_aircraft_flies(m, pad));

	if (dock->executed_at != 0 && has_left) {
		mqtt_spend(m, pad);
		dji_end_call(dock);
		dock->step = DJI_IDLE;
		dock->executed_at = 0;
		dock->left_at = m->now;
		dock->failure[0] = '\0';
	}

	if (dock->step == DJI_EXECUTE || dock->step == DJI_STARTING)
		dock->executed_at = m->now;
	if (state->is == PAD_OCCUPIED &&
		dock->fields[DJI_MODE].value != DJI_AT_WORK &&
		state->measured > dock->executed_at + DIALECT_REPEAT_MS)
		dock->executed_at = 0;

	if (dock->failure[0] != '\0' && dock->executed_at == 0) {
		mqtt_refuse(m, pad, dock->failure);
		dock->failure[0] = '\0';
	}
}

/* True if the controller may yet repeat the order of an earlier process. */
static bool may_be_renewed(const struct mqtt *m, size_t pad)
{
	const struct perch_reservation *r =
		mqtt_reservation(m, pad, &m->pads[pad].order);

	return !m->pads[pad].must_stop &&
	       mqtt_is_recent(m, m->opened_at, DIALECT_ANSWER_MS) &&
	       (!m->has_timetable || (r != NULL && r->state == PERCH_CLEARED));
}

static const struct perch_reservation *find_unreported(
	const struct mqtt *m, size_t pad)
{
	for (size_t i = m->reservation_count; i-- > 0;) {
		const struct perch_reservation *r = &m->timetable[i];

		if ((r->flags & PERCH_UNREPORTED) != 0 &&
			strcmp(r->pad, m->setup.pads[pad]) == 0)
			return r;
	}
	return NULL;
}

/* True if the dock works, and has reported no task to this process. Its next
 * report may be the take-off. */
static bool has_unknown_task(const struct dji_dock *dock)
{
	return dock->progress.at == 0 &&
	       dock->fields[DJI_MODE].value == DJI_AT_WORK;
}

/* Take over a start that an earlier process has commanded. */
static void take_over(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	bool is_permitted = m->pads[pad].is_permitted;

	if (dock->flight[0] != '\0' || dock->executed_at == 0 ||
		(!is_permitted && may_be_renewed(m, pad)))
		return;

	const struct perch_reservation *r = find_unreported(m, pad);
	if (!dji_is_final(&dock->progress))
		memcpy(dock->flight, dock->progress.flight,
			sizeof(dock->flight));
	else if (!is_permitted && r != NULL && has_unknown_task(dock))
		mqtt_uuid(dock->flight, &r->id);
	else
		return;
	find_route(m, pad);
	dock->step = DJI_STARTING;
}

/* True if the dock goes on with a withdrawn start, whatever it has answered to
 * flighttask_undo. */
static bool ignores_undo(const struct dji_dock *dock)
{
	return dock->must_stop &&
	       (has_unknown_task(dock) || (!dji_is_final(&dock->progress) &&
						  strcmp(dock->progress.flight,
							  dock->flight) == 0));
}

/* True if the aircraft is measured in the dock. A rival makes the pad unknown,
 * but must not let the aircraft start from a stopped pad. */
static bool may_stop(const struct mqtt *m, size_t pad)
{
	const struct mqtt_pad *p = &m->pads[pad];

	return p->state.is == PAD_OCCUPIED ||
	       (p->state.has_rival && p->known == PAD_OCCUPIED &&
		       p->is_barred && claim_may_stop(m, pad));
}

static void await_answers(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	bool agreed = dock->call.own_done &&
		      (dock->peer == NULL || dock->call.peer_done);

	if (agreed && dock->step == DJI_EXECUTE) {
		dji_end_call(dock);
		dock->step = DJI_STARTING;
	}

	if (!claim_holds(m, pad) || m->pads[pad].state.is != PAD_OCCUPIED)
		return;
	if (agreed && dock->step == DJI_PREPARE) {
		dock->old_progress_at = dock->progress.at;
		execute(m, pad);
	}

	if ((dock->step == DJI_PREPARE || dock->step == DJI_EXECUTE) &&
		!dji_repeat_call(m, pad))
		fail(m, pad,
			mqtt_localize(
				m, dock->call.own_done ? no_peer : no_answer));
}

void dji_task_step(struct mqtt *m, size_t pad)
{
	struct dji_dock *dock = dji_dock(m, pad);
	const struct mqtt_pad *p = &m->pads[pad];

	follow_aircraft(m, pad);
	take_over(m, pad);

	bool may_start = p->is_permitted && !p->order.is_arrival;
	bool is_begun = dock->step != DJI_IDLE && dock->step != DJI_UNDO;
	if (!may_start)
		dock->waits_since = 0;
	if (is_begun && !may_start && dock->fields[DJI_INSIDE].value == 1) {
		if (mqtt_is_recent(m, p->order.until, DIALECT_REPEAT_MS))
			fail(m, pad, mqtt_localize(m, too_slow));
		else
			undo(m, pad);
	} else if (is_begun && dock->step != DJI_PREPARE &&
		   dock->fields[DJI_INSIDE].value == 1) {
		follow_progress(m, pad);
	} else if (dock->step == DJI_PREPARE &&
		   dock->fields[DJI_INSIDE].value == 0) {
		undo(m, pad);
	}

	if (p->state.is == PAD_EMPTY)
		dock->must_stop = false;
	if (may_stop(m, pad) && ignores_undo(dock) &&
		(dock->step == DJI_IDLE || dock->call.own_done))
		stop(m, pad);

	if (dock->step == DJI_IDLE && may_start && dock->executed_at == 0 &&
		p->state.is == PAD_OCCUPIED && claim_holds(m, pad))
		begin(m, pad);
	if (may_start &&
		(dock->step == DJI_PREPARE || dock->step == DJI_EXECUTE))
		await_answers(m, pad);

	if (dock->step == DJI_UNDO && p->state.is == PAD_UNKNOWN)
		dock->call.since = m->now; /* the dock cannot have answered */
	if (dock->step == DJI_UNDO &&
		(dock->call.own_done || !dji_repeat_call(m, pad))) {
		dock->is_undo_unanswered = !dock->call.own_done;
		dji_end_call(dock);
		dock->step = DJI_IDLE;
	}
}
