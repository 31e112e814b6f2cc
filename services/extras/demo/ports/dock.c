/* demo/ports/dock.c -- a simulated DJI dock and its aircraft.
 *
 * Dock 1 and 2 follow Cloud API 1.11.3. Dock 3 follows a recorded flight, as do
 * the times of all messages. A route whose URL ends in "back.kmz" returns to
 * this dock. A task for two docks lands in the other one. Any other route ends
 * outside of a dock.
 */
#include "dock.h"

#include <stdio.h>
#include <string.h>

#include "device.h"

#define THING "thing/product/%s/"
#define HEAD "{'tid':'%s','bid':'b','timestamp':%lld,'gateway':'%s',"

enum {
	OSD_MS = 1300,
	OSD_LATE_MS = 600, /* age of a measurement when it is sent */
	AIRCRAFT_MS = 2000,
	ASK_MS = 1000,
	REPEAT_MS_MIN = 2000, /* an unanswered state; the pause doubles */
	REPEAT_MS_MAX = 8000,
};

static const struct {
	int numbers[3];   /* current_step of Dock 1, 2 and 3 */
	int mode;         /* the aircraft's mode_code */
	int cover;        /* cover_state */
	time_ms lasts[2]; /* the demo's time, and the recorded one */
	int route;        /* wayline_mission_state, as documented */
} steps[DOCK_STEPS] = {
	[DOCK_STARTS] = {{7, 7, 7}, 1, 1, {2500, 2500}, 2},
	[DOCK_FLIES] = {{23, 25, 27}, 5, 0, {2000, 62000}, 6},
	[DOCK_RETURNS] = {{24, 26, 27}, 9, 0, {3000, 31000}, 9},
	[DOCK_LANDS] = {{25, 27, 27}, 10, 1, {1500, 37000}, 9},
	[DOCK_CLOSES] = {{26, 28, 27}, 0, 2, {500, 19000}, 9},
	[DOCK_ENDS] = {{33, 35, 36}},
};

static int number_of(const struct simulated_port *dock, enum dock_step step)
{
	return steps[step].numbers[dock->model - 1];
}

static void publish(struct simulated_ports *ports, struct simulated_port *dock,
	const char *topic, const char *tid, const char *method,
	const char *data)
{
	bool is_osd = strstr(topic, "/osd") != NULL;
	bool needs_reply = strstr(topic, "/events") || strstr(topic, "/state");

	ports_publish(ports, dock, topic,
		HEAD "'method':'%s','need_reply':%d,'data':%s}", tid,
		(long long)ports_clock(ports, dock) - is_osd * OSD_LATE_MS,
		dock->id, method, needs_reply, data);
}

/* ---- the aircraft ---- */

/* Pass a message of the aircraft on, under its own serial number. */
static void relay(struct simulated_ports *ports, struct simulated_port *dock,
	const char *kind, const char *data)
{
	char topic[BROKER_TOPIC_SIZE];

	if (dock->paired[0] == '\0' || strpbrk(dock->paired, "%/+#") != NULL)
		return;
	snprintf(topic, sizeof(topic), THING "%s", dock->paired, kind);
	publish(ports, dock, topic, "t", "", data);
}

static void relay_pairing(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	char data[200];

	snprintf(data, sizeof(data),
		"{'mode_code_reason':0,"
		"'wireless_link_topo':{'secret_code':[1,2,3],"
		"'center_node':{'sn':'%s','sdr_id':99}}}",
		dock->paired);
	relay(ports, dock, "state", data);

	dock->pairing_at = ports->now + dock->pairing_ms;
	if (dock->pairing_ms < REPEAT_MS_MAX)
		dock->pairing_ms *= 2;
}

/* A hovering aircraft reports 3, as under a pilot's hand. */
static void relay_mode(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	const struct dock_task *task = &dock->task;
	bool is_near = task->is_landing ? task->step > DOCK_STARTS
					: task->step != DOCK_IDLE;
	char data[40];

	dock->relay_at = ports->now + AIRCRAFT_MS;
	snprintf(data, sizeof(data), "{'mode_code':%d}",
		task->is_held ? 3 : steps[task->step].mode);
	if (dock->aircraft[0] != '\0' || (is_near && !task->is_handed_over))
		relay(ports, dock, "osd", data);
}

/* ---- measurements ---- */

static void send_pairing(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	char data[600];

	snprintf(data, sizeof(data),
		"{'rtcm_info':{'host':'localhost','port':'%d','source_type':3,"
		"'mount_point':'M'},"
		"'wireless_link_topo':{'leaf_nodes':[{'sn':'%s','sdr_id':%d,"
		"'control_source_index':1}]}}",
		dock->rtk_port, dock->id, (int)(dock - ports->list) + 1);
	publish(ports, dock, THING "state", "t", "", data);

	dock->pairing_ms = REPEAT_MS_MIN;
	relay_pairing(ports, dock);
}

static int cover_of(
	const struct simulated_ports *ports, const struct simulated_port *dock)
{
	if (ports_has(ports, dock, PORT_COVER))
		return 3;
	/* A dock has no sensor for intruders: a person has opened it. */
	if (ports_has(ports, dock, PORT_INTRUDER))
		return 1;
	return dock->task.is_landing && dock->task.step == DOCK_STARTS
		       ? 0
		       : steps[dock->task.step].cover;
}

static void send_osd(struct simulated_ports *ports, struct simulated_port *dock)
{
	bool is_new = !dock->is_known || dock->report_at == 0;
	char data[400];

	if (!dock->is_known)
		publish(ports, dock, THING "requests", "t", "config",
			"{'config_type':'json','config_scope':'product'}");

	dock->report_at = ports->now + OSD_MS;
	snprintf(data, sizeof(data),
		"{'mode_code':%d,'cover_state':%d,'emergency_stop_state':%d}",
		dock->task.step != DOCK_IDLE ? 4 : 0, cover_of(ports, dock),
		ports_has(ports, dock, PORT_STOP));
	publish(ports, dock, THING "osd", "t", "", data);

	snprintf(data, sizeof(data),
		"{'drone_in_dock':%d,'sub_device':{'device_sn':'%s'},"
		"'rainfall':%d,'wind_speed':2.5,'latitude':35.5494,"
		"'longitude':139.7798,'height':40.2,'heading':12.5,"
		"'home_position_is_valid':1,'alternate_land_point':{}}",
		dock->aircraft[0] != '\0', dock->paired,
		3 * ports_has(ports, dock, PORT_RAIN));
	publish(ports, dock, THING "osd", "t", "", data);

	if (is_new)
		send_pairing(ports, dock);
}

/* ---- the task ---- */

static void report(struct simulated_ports *ports, struct simulated_port *dock,
	enum dock_step step, int result)
{
	const char *running = dock->task.is_held ? "paused" : "in_progress";
	char data[400];

	snprintf(data, sizeof(data),
		"{'result':%d,'output':{'status':'%s','ext':{'flight_id':'%s',"
		"'wayline_mission_state':%d},"
		"'progress':{'current_step':%d,'percent':%d}}}",
		result,
		step != DOCK_ENDS ? running
		: result == 0     ? "ok"
				  : "failed",
		dock->task.flight, steps[step].route, number_of(dock, step),
		(int)step * 100 / DOCK_ENDS);

	/* The recorded dock sent no progress during a pause. */
	if (!dock->task.was_held || step == DOCK_ENDS)
		publish(ports, dock, THING "events", "t", "flighttask_progress",
			data);
	dock->task.asked_at = ports->now;
}

static void go_to(struct simulated_ports *ports, struct simulated_port *dock,
	enum dock_step step, int result)
{
	report(ports, dock, step, result);
	if (step == DOCK_ENDS)
		dock->task = (struct dock_task){0};
	else
		dock->task.step = step;
	dock->task.since = dock->report_at = ports->now;
}

static int refusal_of(
	const struct simulated_ports *ports, const struct simulated_port *dock)
{
	return ports_has(ports, dock, PORT_STOP)    ? 316026
	       : ports_has(ports, dock, PORT_COVER) ? 514107
	       : ports_has(ports, dock, PORT_RAIN)  ? 514134
						    : 0;
}

static void ask(struct simulated_ports *ports, struct simulated_port *dock)
{
	struct dock_task *task = &dock->task;
	char data[300];

	report(ports, dock, task->step, 0);
	snprintf(data, sizeof(data), "{'flight_id':'%s','%s':'%s'}",
		task->flight, dock->model == 3 ? "sn" : "target_sn",
		task->peer);
	if (!task->has_file && task->step == DOCK_STARTS)
		publish(ports, dock, THING "requests", "t",
			"flighttask_resource_get", data);
	if (task->is_landing && task->step == DOCK_STARTS)
		publish(ports, dock, THING "requests", "t",
			"flighttask_progress_get", data);
}

/* The aircraft's radio link passes to the landing dock. */
static void take_over(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	for (size_t i = 0; i < ports->count; i++) {
		if (strcmp(ports->list[i].id, dock->task.peer) == 0)
			ports->list[i].task.is_handed_over = true;
	}
	memcpy(dock->paired, dock->task.aircraft, PORTS_ID);
	go_to(ports, dock, DOCK_FLIES, 0);
}

static void start(struct simulated_ports *ports, struct simulated_port *dock)
{
	struct dock_task *task = &dock->task;
	if (refusal_of(ports, dock) != 0 && !task->is_landing) {
		go_to(ports, dock, DOCK_ENDS, refusal_of(ports, dock));
	} else if (task->has_file && task->is_landing) {
		if (task->peer_has_left)
			take_over(ports, dock);
	} else if (task->has_file) {
		memcpy(task->aircraft, dock->aircraft, PORTS_ID);
		dock->aircraft[0] = '\0';
		go_to(ports, dock, DOCK_FLIES, 0);
	} else if (ports->now - task->since > 10000) {
		go_to(ports, dock, DOCK_ENDS, 314008);
	}
}

/* The recorded task "failed" after a good landing, as it was interrupted. */
static void end_landing(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	bool misses = ports_has(ports, dock, PORT_OUTSIDE) ||
		      ports_has(ports, dock, PORT_COVER) ||
		      ports_has(ports, dock, PORT_STOP);

	if (!misses) {
		ports_put(ports, dock, dock->task.aircraft);
		send_osd(ports, dock);
	}
	go_to(ports, dock, DOCK_ENDS,
		misses ? 316051 : dock->task.was_held * 322283);
}

static void fly(struct simulated_ports *ports, struct simulated_port *dock)
{
	struct dock_task *task = &dock->task;
	bool comes_here = task->is_landing || strstr(task->url, "back.kmz");

	if (task->is_held ||
		ports->now - task->since <
			steps[task->step].lasts[ports->is_real_time])
		return;

	if (task->step == DOCK_STARTS) {
		start(ports, dock);
	} else if (task->step == DOCK_CLOSES) {
		end_landing(ports, dock);
	} else if (comes_here) {
		go_to(ports, dock, task->step + 1, 0);
		relay_mode(ports, dock);
	} else if (task->peer[0] == '\0') {
		go_to(ports, dock, DOCK_ENDS, 316051);
	}
}

void dock_step(struct simulated_ports *ports, struct simulated_port *dock)
{
	if (dock->task.step != DOCK_IDLE)
		fly(ports, dock);
	if (dock->task.step != DOCK_IDLE &&
		ports->now - dock->task.asked_at >= ASK_MS)
		ask(ports, dock);

	if (ports->now >= dock->report_at)
		send_osd(ports, dock);
	if (ports->now >= dock->relay_at)
		relay_mode(ports, dock);
	if (dock->pairing_at != 0 && ports->now >= dock->pairing_at)
		relay_pairing(ports, dock);
}

/* ---- commands ---- */

static int prepare(struct simulated_port *dock, const cJSON *data)
{
	struct dock_task *task = &dock->task;
	if (task->step != DOCK_IDLE)
		return 319001;
	if (message_integer(data, "task_type") != 2 ||
		message_integer(data, "ready_conditions.battery_capacity") <
			0 ||
		message_integer(data, "rth_altitude") < 20 ||
		message_text(data, "file.fingerprint")[0] == '\0')
		return 325001;
	*task = (struct dock_task){
		.begin = message_integer(data, "ready_conditions.begin_time"),
		.end = message_integer(data, "ready_conditions.end_time")};
	snprintf(task->flight, PORTS_ID, "%s", message_text(data, "flight_id"));
	snprintf(task->url, sizeof(task->url), "%s",
		message_text(data, "file.url"));
	return 0;
}

static int read_two_docks(struct simulated_port *dock, const cJSON *both)
{
	const cJSON *leaves = message_at(both, "wireless_link_topo.leaf_nodes");
	const cJSON *info;
	int64_t sources = 0;

	cJSON_ArrayForEach (info, leaves)
		sources += message_integer(info, "control_source_index");

	cJSON_ArrayForEach (info, message_at(both, "dock_infos")) {
		const char *serial = message_text(info, "sn");
		if (message_at(info, "rtcm_info.host") == NULL ||
			message_at(info, "latitude") == NULL)
			return 325001;
		if (strcmp(serial, dock->id) == 0)
			dock->task.is_landing =
				strcmp(message_text(info, "dock_type"),
					"landing") == 0;
		else
			snprintf(dock->task.peer, PORTS_ID, "%s", serial);
	}

	snprintf(dock->task.aircraft, PORTS_ID, "%s",
		message_text(both, "wireless_link_topo.center_node.sn"));
	return sources == 1 + 2 && dock->task.aircraft[0] != '\0' ? 0 : 325001;
}

static int execute(struct simulated_ports *ports, struct simulated_port *dock,
	const cJSON *data)
{
	const cJSON *both = message_at(data, "multi_dock_task");
	struct dock_task *task = &dock->task;
	time_ms now = ports_clock(ports, dock);
	if (task->step != DOCK_IDLE)
		return 319001;
	if (strcmp(message_text(data, "flight_id"), task->flight) != 0 ||
		now < task->begin || now >= task->end)
		return 314001;
	if (both != NULL &&
		(dock->model == 1 || read_two_docks(dock, both) != 0))
		return 325001;
	if (refusal_of(ports, dock) != 0)
		return refusal_of(ports, dock);
	if (task->is_landing == (dock->aircraft[0] != '\0'))
		return task->is_landing ? 514159 : 325012;
	go_to(ports, dock, DOCK_STARTS, 0);
	return 0;
}

static void hold(struct simulated_ports *ports, struct simulated_port *dock,
	bool is_held)
{
	struct dock_task *task = &dock->task;

	task->is_held = is_held;
	task->step = DOCK_RETURNS;
	task->since = dock->relay_at = ports->now;
	if (is_held)
		report(ports, dock, task->step, 0);
	task->was_held |= is_held;
}

static int dispatch(struct simulated_ports *ports, struct simulated_port *dock,
	const char *method, const cJSON *data)
{
	struct dock_task *task = &dock->task;
	bool holds = strcmp(method, "return_home_cancel") == 0;
	bool calls = !holds && strncmp(method, "return_", 7) == 0;

	if (strcmp(method, "flighttask_prepare") == 0)
		return prepare(dock, data);
	if (strcmp(method, "flighttask_execute") == 0)
		return execute(ports, dock, data);

	if (strcmp(method, "flighttask_undo") == 0 && task->step == DOCK_IDLE)
		*task = (struct dock_task){0};
	else if (strcmp(method, "flighttask_stop") == 0 &&
		 task->step != DOCK_IDLE)
		go_to(ports, dock, DOCK_ENDS, 0);
	else if (((holds || calls) && task->step == DOCK_RETURNS) ||
		 (calls && task->step == DOCK_FLIES))
		hold(ports, dock, holds);
	else
		return 314000;
	return 0;
}

void dock_receive(struct simulated_ports *ports, struct simulated_port *dock,
	const char *topic, const cJSON *json)
{
	const char *method = message_text(json, "method");
	const char *tid = message_text(json, "tid");
	const cJSON *data = message_at(json, "data");
	char result[40];

	if (strstr(topic, "/state_reply") != NULL) {
		if (strstr(topic, dock->id) == NULL)
			dock->pairing_at = 0;
		return;
	}

	if (strstr(topic, "/requests_reply") != NULL) {
		dock->is_known |= message_at(data, "app_license") != NULL;
		dock->task.has_file |=
			message_at(data, "output.file.url") != NULL;
		dock->task.peer_has_left |=
			strcmp(message_text(data, "output.flight_id"),
				dock->task.flight) == 0 &&
			message_integer(data, "output.progress.current_step") ==
				number_of(dock, DOCK_FLIES);
		return;
	}

	if (strcmp(tid, dock->last_tid) != 0)
		dock->last_result = dispatch(ports, dock, method, data);
	snprintf(dock->last_tid, PORTS_ID, "%s", tid);

	snprintf(result, sizeof(result), "{'result':%d}", dock->last_result);
	publish(ports, dock, THING "services_reply", tid, method, result);
}
