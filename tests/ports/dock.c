/* tests/ports/dock.c -- a simulated DJI Dock 2, after Cloud API 1.11.3.
 *
 * A route whose URL ends in "back.kmz" returns to this dock. A task for two
 * docks lands in the other one. Any other route ends outside of a dock.
 */
#include <stdio.h>
#include <string.h>

#include "ports/ports.h"

#define THING "thing/product/%s/"
#define HEAD "{'tid':'%s','bid':'b','timestamp':%lld,'gateway':'%s',"

enum { OSD_MS = 2000, START_MS = 2500, ROUTE_MS = 2000, APPROACH_MS = 1500 };
enum { STARTS = 7, FLIES = 24, RETURNS = 26, LANDS = 27, ENDS = 35 };

static void publish(struct simulated_ports *ports, struct simulated_port *dock,
	const char *topic, const char *tid, const char *method,
	const char *data)
{
	ports_publish(ports, dock, topic,
		HEAD "'method':'%s','need_reply':%d,'data':%s}", tid,
		(long long)ports_clock(ports, dock), dock->id, method,
		strstr(topic, "events") != NULL, data);
}

/* ---- measurements ---- */

static void send_pairing(
	struct simulated_ports *ports, struct simulated_port *dock)
{
	char data[600], topic[BROKER_TOPIC_SIZE];
	snprintf(data, sizeof(data),
		"{'rtcm_info':{'host':'localhost','port':'8002','source_type':"
		"3},"
		"'wireless_link_topo':{'leaf_nodes':[{'sn':'%s','sdr_id':%d,"
		"'control_source_index':1}]}}",
		dock->id, (int)(dock - ports->list) + 1);
	publish(ports, dock, THING "state", "t", "", data);
	if (dock->aircraft[0] == '\0' ||
		strpbrk(dock->aircraft, "%/+#") != NULL)
		return;
	snprintf(data, sizeof(data),
		"{'wireless_link_topo':{'secret_code':[1,2,3],"
		"'center_node':{'sn':'%s','sdr_id':99}}}",
		dock->aircraft);
	snprintf(topic, sizeof(topic), THING "state", dock->aircraft);
	publish(ports, dock, topic, "t", "", data);
}

static void send_osd(struct simulated_ports *ports, struct simulated_port *dock)
{
	char data[400];
	/* A dock has no sensor for intruders: a person has opened it. */
	int cover = ports_has(ports, dock, PORT_COVER)
			    ? 3
			    : dock->is_open ||
				      ports_has(ports, dock, PORT_INTRUDER);

	if (!dock->is_known)
		publish(ports, dock, THING "requests", "t", "config",
			"{'config_type':'json','config_scope':'product'}");

	bool is_new = !dock->is_known || dock->report_at == 0;
	dock->report_at = ports->now + OSD_MS;
	snprintf(data, sizeof(data),
		"{'mode_code':%d,'cover_state':%d,'emergency_stop_state':%d}",
		dock->task.step != 0 ? 4 : 0, cover,
		ports_has(ports, dock, PORT_STOP));
	publish(ports, dock, THING "osd", "t", "", data);

	snprintf(data, sizeof(data),
		"{'drone_in_dock':%d,'sub_device':{'device_sn':'%s'},"
		"'rainfall':%d,'wind_speed':2.5,'latitude':35.5494,"
		"'longitude':139.7798,'height':40.2,'heading':12.5,"
		"'home_position_is_valid':1,'alternate_land_point':{}}",
		dock->aircraft[0] != '\0', dock->aircraft,
		3 * ports_has(ports, dock, PORT_RAIN));
	publish(ports, dock, THING "osd", "t", "", data);

	if (is_new)
		send_pairing(ports, dock);
}

/* ---- the task ---- */

static void report(struct simulated_ports *ports, struct simulated_port *dock,
	int step, int result)
{
	char data[400];
	snprintf(data, sizeof(data),
		"{'result':%d,'output':{'status':'%s','ext':{'flight_id':'%s'},"
		"'progress':{'current_step':%d,'percent':%d}}}",
		result,
		step != ENDS  ? "in_progress"
		: result == 0 ? "ok"
			      : "failed",
		dock->task.flight, step, step * 100 / ENDS);
	publish(ports, dock, THING "events", "t", "flighttask_progress", data);
	dock->task.asked_at = ports->now;
}

static void go_to(struct simulated_ports *ports, struct simulated_port *dock,
	int step, int result)
{
	report(ports, dock, step, result);
	if (step == ENDS)
		dock->task = (struct dock_task){0};
	else
		dock->task.step = step;
	dock->task.since = ports->now;
	dock->is_open =
		step == LANDS || (step == STARTS && !dock->task.is_landing);
	dock->report_at = ports->now;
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
	snprintf(data, sizeof(data), "{'flight_id':'%s','target_sn':'%s'}",
		task->flight, task->peer);
	if (!task->has_file && task->step == STARTS)
		publish(ports, dock, THING "requests", "t",
			"flighttask_resource_get", data);
	if (task->is_landing && task->step == STARTS)
		publish(ports, dock, THING "requests", "t",
			"flighttask_progress_get", data);
}

static void start(struct simulated_ports *ports, struct simulated_port *dock)
{
	struct dock_task *task = &dock->task;
	if (refusal_of(ports, dock) != 0 && !task->is_landing) {
		go_to(ports, dock, ENDS, refusal_of(ports, dock));
	} else if (task->has_file && task->is_landing) {
		if (task->peer_has_left)
			go_to(ports, dock, FLIES, 0);
	} else if (task->has_file) {
		snprintf(task->aircraft, PORTS_ID, "%s", dock->aircraft);
		ports_put(ports, dock, "");
		go_to(ports, dock, FLIES, 0);
	} else if (ports->now - task->since > 10000) {
		go_to(ports, dock, ENDS, 314008);
	}
}

static void fly(struct simulated_ports *ports, struct simulated_port *dock)
{
	struct dock_task *task = &dock->task;
	time_ms spent = ports->now - task->since;
	bool comes_here = task->is_landing || strstr(task->url, "back.kmz");

	if (task->step == STARTS && spent >= START_MS) {
		start(ports, dock);
	} else if (task->step == FLIES && spent >= ROUTE_MS) {
		if (comes_here)
			go_to(ports, dock, RETURNS, 0);
		else if (task->peer[0] == '\0')
			go_to(ports, dock, ENDS, 316051);
	} else if (task->step == RETURNS && spent >= 2 * APPROACH_MS &&
		   !task->is_held) {
		go_to(ports, dock, LANDS, 0);
	} else if (task->step == LANDS && spent >= APPROACH_MS) {
		bool misses = ports_has(ports, dock, PORT_OUTSIDE) ||
			      ports_has(ports, dock, PORT_COVER) ||
			      ports_has(ports, dock, PORT_STOP);
		if (!misses) {
			ports_put(ports, dock, task->aircraft);
			send_osd(ports, dock);
		}
		go_to(ports, dock, ENDS, misses ? 316051 : 0);
	}
}

void dock_step(struct simulated_ports *ports, struct simulated_port *dock)
{
	if (dock->task.step != 0)
		fly(ports, dock);
	if (dock->task.step != 0 && ports->now - dock->task.asked_at >= 1000)
		ask(ports, dock);
	if (ports->now >= dock->report_at)
		send_osd(ports, dock);
}

/* ---- commands ---- */

static int prepare(struct simulated_port *dock, const cJSON *data)
{
	struct dock_task *task = &dock->task;
	if (task->step != 0)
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
	if (task->step != 0)
		return 319001;
	if (strcmp(message_text(data, "flight_id"), task->flight) != 0 ||
		now < task->begin || now >= task->end)
		return 314001;
	if (both != NULL && read_two_docks(dock, both) != 0)
		return 325001;
	if (refusal_of(ports, dock) != 0)
		return refusal_of(ports, dock);
	if (task->is_landing == (dock->aircraft[0] != '\0'))
		return task->is_landing ? 514159 : 325012;
	go_to(ports, dock, STARTS, 0);
	return 0;
}

static int carry_out(struct simulated_ports *ports, struct simulated_port *dock,
	const char *method, const cJSON *data)
{
	struct dock_task *task = &dock->task;
	bool holds = strcmp(method, "return_home_cancel") == 0;
	if (strcmp(method, "flighttask_prepare") == 0)
		return prepare(dock, data);
	if (strcmp(method, "flighttask_execute") == 0)
		return execute(ports, dock, data);
	if (strcmp(method, "flighttask_undo") == 0 && task->step == 0)
		*task = (struct dock_task){0};
	else if (strcmp(method, "flighttask_stop") == 0 && task->step != 0)
		go_to(ports, dock, ENDS, 0);
	else if (strncmp(method, "return_", 7) == 0 && task->step == RETURNS)
		task->is_held = holds;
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

	if (strstr(topic, "/requests_reply") != NULL) {
		dock->is_known |= message_at(data, "app_license") != NULL;
		dock->task.has_file |=
			message_at(data, "output.file.url") != NULL;
		dock->task.peer_has_left |=
			strcmp(message_text(data, "output.flight_id"),
				dock->task.flight) == 0 &&
			message_integer(data, "output.progress.current_step") ==
				FLIES;
		return;
	}

	if (strcmp(tid, dock->last_tid) != 0)
		dock->last_result = carry_out(ports, dock, method, data);
	snprintf(dock->last_tid, PORTS_ID, "%s", tid);

	snprintf(result, sizeof(result), "{'result':%d}", dock->last_result);
	publish(ports, dock, THING "services_reply", tid, method, result);
}
