/* drivers/mqtt/driver.c -- `mqtt`: docks and ports behind an MQTT
 * broker.
 *
 * A dialect (dialect.h) speaks the device's language. This file decides when a
 * measurement counts, and names the cause when none does.
 */
#include "controller/driver.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "port/core/interlock.h"
#include "dialect.h"
#include "mqtt/telemetry.h"
#include "po/po.h"
#include "service/log.h"
#include "wire/wire.h"

#define STOP_TOPIC "perch/device/%s/stop"

enum {
	CONFIRM_MS = 500,
	/* A dialect may tell a device about a flight this long before. */
	AHEAD_MS = 2 * 60 * 60 * 1000,
	ORDER_MS_MIN = 1000, /* with less time left, no order is sent */
	/* A DJI dock can need 2 minutes for a take-off, and 90 s for a landing.
	 */
	DOCK_CLEARANCE_MS = 180000,
};

static const char no_broker[] = N_("no link to the MQTT broker");
static const char no_device[] =
	N_("add this pad to mqtt-devices; restart the controller");
static const char rival[] = N_("two controllers command this pad; stop one");
static const char silent[] = N_("the pad's device is silent");
static const char no_echo[] =
	N_("the broker does not pass the topics perch/#; permit them");
static const char ahead[] = N_("the device's clock is %s ahead; set it");
static const char behind[] = N_("the device's clock or link is %s behind");

/* ---- settings ---- */

static void read_device(struct mqtt *m, const char *item)
{
	size_t pad = m->setup.pad_count;
	char name[DRIVER_NAME_SIZE] = "";
	int size = 0;

	sscanf(item, "%32[^:]:%n", name, &size);
	if (size == 0 || pad == PERCH_PADS_MAX || !mqtt_is_id(item + size))
		driver_refuse(&m->setup, "mqtt-devices", item,
			"expected a pad of this port and its device, like "
			"A:DOCK1");
	for (size_t i = 0; i < pad; i++) {
		if (strcmp(m->pads[i].device, item + size) == 0 ||
			strcmp(m->setup.pads[i], name) == 0)
			driver_refuse(&m->setup, "mqtt-devices", item,
				"specify each pad and each device only once");
	}

	memcpy(m->setup.pads[pad], name, sizeof(name));
	snprintf(m->pads[pad].device, DIALECT_ID_SIZE, "%s", item + size);
	m->setup.pad_count++;
}

/* All devices are served from the start, so a new pad only needs its index. */
static void mqtt_add_pads(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mqtt *m = self;

	(void)now;
	m->served_count = setup->pad_count;
	for (size_t i = 0; i < setup->pad_count; i++) {
		m->served[i] = driver_pad(&m->setup, setup->pads[i]);
		if (m->served[i] < 0)
			log_warn("mqtt",
				"pad %s has no device, so its state is "
				"unknown. Add the pad to mqtt-devices, like "
				"%s:DOCK2, and restart the controller",
				setup->pads[i], setup->pads[i]);
	}
}

static void read_devices(struct mqtt *m, const struct driver_setup *setup)
{
	const char *at = options_text(setup->options, "mqtt-devices");

	m->setup.pad_count = 0;
	while (at != NULL && *at != '\0') {
		char item[BROKER_TOPIC_SIZE];
		size_t size = strcspn(at, ",");
		snprintf(item, sizeof(item), "%.*s", (int)size, at);
		read_device(m, item);
		at += size + (at[size] == ',');
	}
}

static void check_devices(struct mqtt *m, const struct driver_setup *setup)
{
	bool has_device = false;

	for (size_t i = 0; i < m->setup.pad_count; i++) {
		if (driver_pad(setup, m->setup.pads[i]) >= 0)
			has_device = true;
		else
			driver_warn_of_pad("mqtt-devices", m->setup.pads[i]);
	}
	if (!has_device)
		driver_refuse(setup, "mqtt-devices", setup->pads[0],
			"this pad has no device; use the form A:DOCK1,B:DOCK2");
}

static void read_settings(
	struct mqtt *m, const struct driver_setup *setup, time_ms now)
{
	const char *name = options_text(setup->options, "dialect");

	m->setup = *setup;
	m->now = m->opened_at = now;
	if (name != NULL && strcmp(name, dialect_iso5491.name) == 0)
		m->dialect = &dialect_iso5491;
	else if (name != NULL && strcmp(name, dialect_dji.name) == 0)
		m->dialect = &dialect_dji;
	else
		options_refuse(
			setup->options, "dialect", "expected iso5491 or dji");
	read_devices(m, setup);
}

static void connect_devices(struct mqtt *m, const struct driver_setup *setup)
{
	mqtt_add_pads(m, setup, m->now);
	CHECK((m->own = calloc(1, m->dialect->size)) != NULL);
	m->dialect->open(m);
	for (size_t i = 0; i < m->setup.pad_count; i++)
		mqtt_subscribe(m, STOP_TOPIC, m->pads[i].device);
	claim_connect(m);
}

static void mqtt_open(void *self, const struct driver_setup *setup, time_ms now)
{
	read_settings(self, setup, now);
	check_devices(self, setup);
	connect_devices(self, setup);
}

static bool mqtt_open_to_hold(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mqtt *m = self;

	read_settings(m, setup, now);
	for (size_t i = 0; i < m->setup.pad_count; i++)
		m->only_holds |= m->dialect->expects_aircraft != NULL &&
				 (setup->has_take_off ||
					 m->dialect->expects_aircraft(m, i));
	if (!m->only_holds)
		return false;

	log_info("mqtt",
		"an aircraft may be on its way; it will be ordered to hover "
		"until this controller is in service and clears it");
	connect_devices(m, setup);
	return true;
}

/* A dock's aircraft may also come although the disk names none: the disk is
 * new, or the aircraft turns back. So a port's only controller holds, too. */
static bool mqtt_open_to_watch(
	void *self, const struct driver_setup *setup, time_ms now)
{
	struct mqtt *m = self;

	read_settings(m, setup, now);
	m->only_holds = true;
	m->only_watches =
		setup->is_shared || m->dialect->expects_aircraft == NULL;
	connect_devices(m, setup);
	return true;
}

static time_ms mqtt_clearance_ms(const struct options *options)
{
	const char *name = options_text(options, "dialect");

	return name != NULL && strcmp(name, dialect_dji.name) == 0
		       ? DOCK_CLEARANCE_MS
		       : 0;
}

/* ---- the state of a pad ---- */

static void write_skew(const struct mqtt *m, time_ms skew, char *out)
{
	long long seconds = (llabs(skew) + 500) / 1000;
	char amount[24];
	/* Whole seconds would change the text with each message. */
	if (seconds < 10)
		snprintf(amount, sizeof(amount), "3-10 s");
	else if (seconds < 7200)
		snprintf(amount, sizeof(amount), "%lld s",
			(seconds + 5) / 10 * 10);
	else
		snprintf(amount, sizeof(amount), "%lld h", seconds / 3600);
	snprintf(out, DRIVER_REASON_SIZE,
		mqtt_localize(m, skew > 0 ? ahead : behind), amount);
}

static void set_reason(
	const struct mqtt *m, struct pad_state *state, const char *reason)
{
	driver_copy_reason(state->refusal, view_text(mqtt_localize(m, reason)));
}

static void explain_silence(
	const struct mqtt *m, const struct mqtt_pad *p, struct pad_state *state)
{
	if (mqtt_is_recent(m, m->opened_at, DIALECT_FRESH_MS))
		state->refusal[0] = '\0';
	else if (m->session == 0 ||
		 (p->echo_at != 0 &&
			 !mqtt_is_recent(m, p->echo_at, DIALECT_FRESH_MS / 2)))
		set_reason(m, state, no_broker);
	else if (mqtt_is_recent(m, p->skew_at, DIALECT_FRESH_MS))
		write_skew(m, p->skew, state->refusal);
	else
		set_reason(m, state, silent);
}

/* One message must not clear a pad. So a new state counts only when later
 * messages have confirmed it. That replaces settle_ms: with both, a pad would
 * be unknown for so long that it is reported. */
static bool is_confirmed(struct mqtt_pad *p, const struct pad_state *state)
{
	if (state->is != p->is || p->stamp < p->changed_at) {
		p->is = state->is;
		p->changed_at = p->stamp;
	}
	return state->measured >= p->changed_at + CONFIRM_MS;
}

/* A movement counts some seconds late, perhaps after its clearance has ended.
 * So it gets the time of its first message. */
static void date_movement(
	const struct mqtt *m, struct mqtt_pad *p, struct pad_state *state)
{
	if (state->is != PAD_UNKNOWN && state->is != p->known) {
		p->known = state->is;
		p->moved_at = p->stamp < m->now ? p->stamp : m->now;
	}
	driver_set_moved(state, p->moved_at);
}

static void measure(struct mqtt *m, size_t pad)
{
	struct mqtt_pad *p = &m->pads[pad];
	struct pad_state state = {0};

	m->dialect->measure(m, pad, &state);
	if (state.is == PAD_OCCUPIED && state.aircraft[0] == '\0')
		state.is_unidentified = true;
	date_movement(m, p, &state);
	if (!mqtt_is_recent(m, state.measured, DIALECT_FRESH_MS)) {
		state.is = PAD_UNKNOWN;
		explain_silence(m, p, &state);
	} else if (claim_has_rival(m, pad)) {
		state.is = PAD_UNKNOWN;
		set_reason(m, &state, rival);
	} else if (mqtt_is_recent(m, p->refused_at, DRIVER_REFUSAL_MS)) {
		memcpy(state.refusal, p->refusal, sizeof(state.refusal));
		state.is_weather = false;
	} else if (!mqtt_is_recent(m, p->prompt_at, DIALECT_FRESH_MS) &&
		   !mqtt_is_recent(m, m->connected_at, DIALECT_FRESH_MS) &&
		   is_confirmed(p, &state)) {
		set_reason(m, &state, p->echo_at == 0 ? no_echo : no_broker);
	}

	if (mqtt_is_recent(m, state.measured, DIALECT_FRESH_MS) &&
		!is_confirmed(p, &state))
		state.is = PAD_UNKNOWN;
	if (state.measured > m->now)
		state.measured = m->now;
	state.is_stop_pressed |= driver_shows_press(p->pressed_at, m->now);
	state.has_rival = claim_has_rival(m, pad);

	p->state = state;
}

/* ---- functions of the driver ---- */

/* Return true if the message is a press of a stop button. Any content counts,
 * so that a button from a shop needs no programming. A retained message counts,
 * too: it may be a press from a time when the link was down. */
static bool take_press(struct mqtt *m, const struct broker_message *message)
{
	for (size_t i = 0; i < m->setup.pad_count; i++) {
		if (!mqtt_is_topic(
			    message->topic, STOP_TOPIC, m->pads[i].device))
			continue;

		m->pads[i].pressed_at = m->now;
		if (message->is_retained)
			log_warn("mqtt",
				"a retained message on %s stops pad %s "
				"whenever the controller connects to the "
				"broker. Delete the message with mosquitto_pub "
				"-r -n, and release the stop",
				message->topic, m->setup.pads[i]);
		return true;
	}
	return false;
}

static void receive(struct mqtt *m, const struct broker_message *message)
{
	if (take_press(m, message))
		return;

	cJSON *json = message_parse(message->payload);
	char topic[BROKER_TOPIC_SIZE];
	if (json != NULL) {
		claim_receive(m, message, json);
		m->dialect->receive(m, message, json);
		cJSON_Delete(json);
		return;
	}

	if (m->dialect->reads_garbage)
		m->dialect->receive(m, message, NULL);
	snprintf(topic, sizeof(topic), "%s", message->topic);
	text_make_plain(topic);
	log_warn("mqtt", "ignored a message on %s: it is not a JSON object",
		topic);
}

static void withdraw(struct mqtt_pad *p)
{
	if (p->is_permitted)
		p->claim_at = 0;
	p->is_permitted = false;
}

/* Return the state of a pad of the port, or NULL if it has no device. */
static struct mqtt_pad *find_pad(struct mqtt *m, size_t pad)
{
	return m->served[pad] < 0 ? NULL : &m->pads[m->served[pad]];
}

static void abort_order(const struct mqtt *m, struct mqtt_pad *p)
{
	withdraw(p);
	p->must_stop =
		!p->is_spent && m->now < p->order.until + INTERLOCK_SETTLE_MS;
	p->is_waved_off |=
		p->next.is_arrival || (p->must_stop && p->order.is_arrival);
	p->next = (struct movement){0};
}

static enum err mqtt_abort(void *self, size_t pad)
{
	struct mqtt *m = self;
	struct mqtt_pad *p = find_pad(m, pad);

	if (p == NULL)
		return ERR_UNREACHABLE;

	abort_order(m, p);
	return claim_holds(m, (size_t)m->served[pad]) &&
			       p->state.is != PAD_UNKNOWN
		       ? ERR_OK
		       : ERR_UNREACHABLE;
}

static void mqtt_bar(void *self, size_t pad, bool is_barred)
{
	struct mqtt_pad *p = find_pad(self, pad);

	if (p == NULL)
		return;
	p->is_barred = is_barred;
	p->is_waved_off = false;
}

/* A driver that only holds gets no abort from the core. So it ends a resumed
 * order itself if the pad is stopped. */
static void obey_stop(const struct mqtt *m, struct mqtt_pad *p)
{
	if ((p->state.is_stop_pressed || p->is_barred) && !p->is_waved_off) {
		abort_order(m, p);
		p->is_barred = p->is_waved_off = true;
	}
}

static void mqtt_poll(void *self, time_ms now)
{
	struct mqtt *m = self;
	struct broker_message message;
	bool is_set_back = now < m->now; /* a permission would last too long */
	unsigned session = broker_session(m->broker);

	m->now = now;
	if (session != m->session)
		m->connected_at = now;
	m->session = session;
	for (size_t i = 0;
		i < BROKER_QUEUE_MAX && broker_next(m->broker, &message); i++)
		receive(m, &message);

	for (size_t i = 0; i < m->setup.pad_count; i++) {
		const struct movement *order = &m->pads[i].order;
		bool is_over = now + ORDER_MS_MIN > order->until;

		if (is_over && m->pads[i].is_permitted)
			log_warn("mqtt",
				"pad %s did not detect %s %s while the order "
				"was valid; check where the aircraft is",
				m->setup.pads[i], order->aircraft,
				order->is_arrival ? "land" : "take off");
		if (is_over || is_set_back || claim_has_rival(m, i))
			withdraw(&m->pads[i]);

		measure(m, i);
		if (m->only_watches)
			continue;
		if (m->only_holds)
			obey_stop(m, &m->pads[i]);
		m->dialect->step(m, i);
		claim_step(m, i);
	}
}

/* Rest until a message comes, a claim is due, or a measurement is too old. */
static time_ms mqtt_rest(const void *self, int *fd)
{
	const struct mqtt *m = self;
	time_ms until = INT64_MAX;

	if (m->reservation_count > 0 &&
		m->timetable[0].start < m->now + AHEAD_MS)
		return 0;

	for (size_t i = 0; i < m->setup.pad_count; i++) {
		const struct mqtt_pad *p = &m->pads[i];
		if (p->is_permitted || p->state.is_stop_pressed ||
			!claim_holds(m, i))
			return 0;
		if (p->claim_at + CLAIM_MS < until)
			until = p->claim_at + CLAIM_MS;
		if (p->state.measured + DIALECT_FRESH_MS < until)
			until = p->state.measured + DIALECT_FRESH_MS;
	}

	*fd = broker_fd(m->broker);
	return until;
}

static void withdraw_all(struct mqtt *m)
{
	for (size_t i = 0; i < m->setup.pad_count; i++) {
		withdraw(&m->pads[i]);
		m->dialect->step(m, i);
	}
}

static void mqtt_keep_watching(void *self)
{
	struct mqtt *m = self;

	if (m->only_watches)
		return;
	withdraw_all(m);
	claim_end(m);
	m->only_watches = m->only_holds = true;
	m->setup.data = NULL;
}

static void mqtt_end(void *self)
{
	struct mqtt *m = self;

	if (!m->only_watches)
		withdraw_all(m);
	broker_close(&m->broker);
	if (m->dialect->end != NULL)
		m->dialect->end(m);
	for (size_t i = 0; i < m->topic_count; i++)
		free(m->topics[i]);
	free(m->timetable);
	free(m->own);
}

/* True if a button is pressed at a device whose pad the controller lacks. */
static bool has_other_press(const struct mqtt *m)
{
	unsigned pressed = 0;

	for (size_t i = 0; i < m->setup.pad_count; i++)
		pressed |= (unsigned)m->pads[i].state.is_stop_pressed << i;
	for (size_t i = 0; i < m->served_count; i++) {
		if (m->served[i] >= 0)
			pressed &= ~(1u << m->served[i]);
	}
	return pressed != 0;
}

static void mqtt_pad_state(const void *self, size_t pad, struct pad_state *out)
{
	const struct mqtt *m = self;

	if (pad == m->served_count) {
		*out = (struct pad_state){
			.is_stop_pressed = has_other_press(m)};
		return;
	}
	if (m->served[pad] >= 0) {
		*out = m->pads[m->served[pad]].state;
		return;
	}
	*out = (struct pad_state){.is = PAD_UNKNOWN};
	set_reason(m, out, no_device);
}

static void mqtt_timetable(
	void *self, const struct perch_reservation *list, size_t count)
{
	struct mqtt *m = self;
	m->timetable = reallocarray(m->timetable, count + 1, sizeof(*list));
	CHECK(m->timetable != NULL);
	for (size_t i = 0; i < count; i++)
		m->timetable[i] = list[i];
	m->reservation_count = count;
	m->has_timetable = true;
}

static void mqtt_destination(
	void *self, size_t pad, const struct perch_reservation *landing)
{
	struct mqtt_pad *p = find_pad(self, pad);

	if (p == NULL)
		return;
	p->has_destination = landing != NULL;
	if (landing != NULL)
		p->destination = *landing;
}

static void mqtt_origin(
	void *self, size_t pad, const struct perch_reservation *departure)
{
	struct mqtt_pad *p = find_pad(self, pad);

	if (p != NULL)
		p->origin = *departure;
}

static enum err mqtt_prepare(
	void *self, size_t pad, const struct movement *movement)
{
	struct mqtt_pad *p = find_pad(self, pad);
	if (p == NULL || p->state.is == PAD_UNKNOWN)
		return ERR_UNREACHABLE;
	if (!p->is_permitted)
		p->next = *movement;
	p->is_waved_off = false;
	return ERR_OK;
}

static enum err mqtt_clear(
	void *self, size_t pad, const struct movement *movement)
{
	struct mqtt_pad *p = find_pad(self, pad);

	if (p == NULL || p->state.is == PAD_UNKNOWN)
		return ERR_UNREACHABLE;
	if ((p->is_permitted || p->is_spent) &&
		driver_same_movement(&p->order, movement))
		return ERR_OK;
	if (!movement->is_arrival &&
		(p->state.is != PAD_OCCUPIED ||
			strcmp(p->state.aircraft, movement->aircraft) != 0))
		return ERR_NOT_FOUND;
	if (driver_is_in_the_way(&p->state, movement))
		return ERR_BUSY;

	p->order = p->next = *movement;
	p->is_permitted = true;
	p->is_spent = p->must_stop = p->is_waved_off = false;
	p->claim_at = 0;
	return ERR_OK;
}

static void mqtt_resume(void *self, size_t pad, const struct movement *movement)
{
	struct mqtt *m = self;
	struct mqtt_pad *p = find_pad(m, pad);

	if (p == NULL)
		return;
	p->order = *movement;
	m->dialect->resume(m, (size_t)m->served[pad]);
}

static void mqtt_list_aircraft(const void *self, struct aircraft_tags *out)
{
	const struct mqtt *m = self;

	if (m->dialect->list_aircraft != NULL)
		m->dialect->list_aircraft(m, out);
}

static const struct setting settings[] = {
	{"dialect", "NAME", "mqtt: protocol of the devices: iso5491 or dji"},
	{"mqtt-devices", "LIST",
		"mqtt: the device of each pad, like A:7CTDM5900B3X1B,B:...; a "
		"device is identified by a dock's serial number, or by a "
		"port's dronePortId"},
	BROKER_SETTINGS,
	TELEMETRY_SETTING,
	{"iso5491-operator", "ID", "iso5491: the operator's id in the topics"},
	{"iso5491-utm", "UUID", "iso5491: utm_id of the commands"},
	{"iso5491-empty", "LIST",
		"iso5491: the values of droneportStatus that mean an empty "
		"pad"},
	{"iso5491-occupied", "LIST",
		"iso5491: the values of droneportStatus that mean an aircraft "
		"on the pad"},
	{"iso5491-stop", "LIST",
		"iso5491: the values of errorCode, errorReason or "
		"droneportStatus that mean an emergency stop (default: every "
		"error)"},
	{"dji", "FILE", "dji: JSON file with the licence and the routes"},
	{0},
};

const struct driver driver_mqtt = {
	.name = "mqtt",
	.size = sizeof(struct mqtt),
	.settings = settings,
	.clearance_ms = mqtt_clearance_ms,
	.open = mqtt_open,
	.open_to_hold = mqtt_open_to_hold,
	.open_to_watch = mqtt_open_to_watch,
	.keep_watching = mqtt_keep_watching,
	.end = mqtt_end,
	.add_pads = mqtt_add_pads,
	.poll = mqtt_poll,
	.rest = mqtt_rest,
	.pad_state = mqtt_pad_state,
	.list_aircraft = mqtt_list_aircraft,
	.timetable = mqtt_timetable,
	.destination = mqtt_destination,
	.origin = mqtt_origin,
	.prepare = mqtt_prepare,
	.clear_departure = mqtt_clear,
	.clear_arrival = mqtt_clear,
	.resume = mqtt_resume,
	.abort = mqtt_abort,
	.close = mqtt_abort,
	.bar = mqtt_bar,
};
