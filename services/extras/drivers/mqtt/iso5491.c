/* drivers/mqtt/iso5491.c -- the dialect of ports that follow ISO
 * 5491, as Japan's drone airways publish it (ODS-IS-UASL/asset,
 * AsyncAPI 1.0.0).
 *
 * Perch takes the place of the traffic system. It asks the port to prepare for
 * a reservation; the port answers "accepted", then "ready"; only then is the
 * aircraft cleared. No message here moves an aircraft: its operator flies it.
 * The telemetry names no aircraft, so the one on the pad is the one for which
 * the port is ready. Such a name lasts only while the pad is watched, and a
 * take-off that was cleared gives none: its aircraft may have left. An object
 * gets the name of the aircraft that was ordered to land only if it came while
 * the pad was watched, and it stays unidentified.
 */
#include "dialect.h"

#include <stdio.h>
#include <string.h>

#include "config/duration.h"
#include "port/core/interlock.h"
#include "iso5491_sensors.h"
#include "mqtt/iso5491_words.h"
#include "po/po.h"

#define COMMAND "airway/operator/%s/vis/droneport/%s/cmd"
#define QUESTION "cmd/dadc/hitachi/droneport/booking/list/%s"
#define ANSWER "res/dadc/vis/droneport/booking/list/%s"

enum { READY_MS = 60000 }; /* time for a port to become ready */

/* request_kind of a take-off's command. That of a landing is one more. */
enum { KIND_PREPARE = 0, KIND_DONE = 2, KIND_CANCEL = 4 };

/* The port's preparation for one reservation. */
struct preparation {
	enum { ISO_NONE, ISO_ASKED, ISO_ACCEPTED, ISO_READY } step;
	struct movement movement;
	char reservation[DIALECT_UUID_SIZE]; /* "": not known after a restart */
	int64_t sequence;
	time_ms since, sent_at;
	unsigned session;
	bool is_presumed; /* ready only by a resumed order */
	bool has_landed; /* or a passer-by has come; the port is not told yet */
};

struct iso_port {
	struct iso_sensors sensors;
	struct pad_state seen; /* the last known state; perhaps too old */
	time_ms visible_at;    /* when the port has last measured `seen` */
	bool is_over;          /* the last order cannot be flown any more */
	bool has_moved;        /* `seen` is the flight that was ordered last */
	struct preparation preparation;
	struct movement listed; /* last order that the timetable has shown */
};

struct iso {
	const char *operator_id, *telemetry_topic;
	int64_t sequence;
	struct iso_port ports[PERCH_PADS_MAX];
};

static const struct {
	const char *info;
	const char *reason;
} refusals[] = {
	{ISO_INFO_NO_RESERVATION,
		N_("the port does not know this reservation")},
	{ISO_INFO_OUT_OF_SERVICE, N_("the port is out of service")},
	{ISO_INFO_DEVICE_FAILED, N_("a device of the port has failed")},
	{ISO_INFO_GIVEN_UP, N_("the port has given up its preparation")},
	{ISO_INFO_UNSAFE, N_("the port judges it unsafe")},
};

static const char declined[] = N_("the port refuses");
static const char no_answer[] =
	N_("the port does not accept the preparation in time");
static const char not_ready[] = N_("the port does not become ready in time");

static struct iso_port *port_of(const struct mqtt *m, size_t pad)
{
	return &((struct iso *)m->own)->ports[pad];
}

/* ---- commands ---- */

static int64_t next_sequence(struct mqtt *m)
{
	struct iso *iso = m->own;
	return iso->sequence = (iso->sequence + 1) % INT32_MAX;
}

static void send_command(struct mqtt *m, size_t pad, int kind, int64_t sequence)
{
	const struct preparation *p = &port_of(m, pad)->preparation;
	cJSON *json = cJSON_CreateObject();
	cJSON_AddStringToObject(
		json, "utm_id", options_text(m->setup.options, "iso5491-utm"));
	cJSON_AddStringToObject(json, "dronePortId", m->pads[pad].device);
	cJSON_AddStringToObject(json, "dronePortReservationId", p->reservation);
	cJSON_AddNumberToObject(
		json, "request_kind", kind + p->movement.is_arrival);
	cJSON_AddNumberToObject(json, "seq_number", (double)sequence);
	/* Only a preparation gets an answer, and is repeated without one. */
	mqtt_publish(m, json,
		kind == KIND_PREPARE ? DELIVER_NOW : DELIVER_SURELY, COMMAND,
		((struct iso *)m->own)->operator_id, m->pads[pad].device);
}

static bool is_unreported(
	const struct mqtt *m, size_t pad, const char *aircraft)
{
	for (size_t i = 0; i < m->reservation_count; i++) {
		const struct perch_reservation *r = &m->timetable[i];

		if ((r->flags & PERCH_UNREPORTED) != 0 &&
			strcmp(r->pad, m->setup.pads[pad]) == 0 &&
			strcmp(r->aircraft, aircraft) == 0)
			return true;
	}
	return false;
}

/* True if the ledger waits for the outcome of this aircraft's take-off. The
 * order can come before the timetable that shows its clearance. */
static bool is_outcome_due(
	const struct mqtt *m, size_t pad, const char *aircraft)
{
	const struct iso_port *port = port_of(m, pad);
	const struct movement *order = &m->pads[pad].order;

	return is_unreported(m, pad, aircraft) ||
	       (m->has_timetable && !port->is_over && !order->is_arrival &&
		       strcmp(order->aircraft, aircraft) == 0 &&
		       !driver_same_movement(order, &port->listed));
}

/* Drop a name that only a reservation has given to the aircraft. It stays while
 * the ledger waits for the outcome of its take-off: `stayed` needs it. */
static void forget_name(struct mqtt *m, size_t pad)
{
	struct pad_state *seen = &port_of(m, pad)->seen;

	if (!seen->by_air && !is_outcome_due(m, pad, seen->aircraft))
		seen->aircraft[0] = '\0';
}

/* True if an aircraft that was ordered to land may still come down. An abort
 * does not show that it has turned away, nor an object that it is down. */
static bool may_descend(const struct mqtt *m, size_t pad)
{
	const struct mqtt_pad *p = &m->pads[pad];
	const struct preparation *prepared = &port_of(m, pad)->preparation;
	bool is_open = prepared->has_landed ||
		       (p->state.is != PAD_OCCUPIED && !p->is_spent);

	return is_open && p->order.is_arrival &&
	       prepared->movement.is_arrival &&
	       strcmp(prepared->movement.aircraft, p->order.aircraft) == 0 &&
	       m->now < p->order.until + INTERLOCK_SETTLE_MS;
}

/* Tell the port that the movement is done or cancelled. A cancellation may
 * close the cover. */
static void finish(struct mqtt *m, size_t pad, int kind)
{
	struct preparation *p = &port_of(m, pad)->preparation;
	if (kind == KIND_CANCEL && !p->movement.is_arrival)
		forget_name(m, pad);
	if (p->reservation[0] != '\0' && !claim_has_rival(m, pad) &&
		(kind != KIND_CANCEL || !may_descend(m, pad)))
		send_command(m, pad, kind, next_sequence(m));
	*p = (struct preparation){0};
}

static void refuse(
	struct mqtt *m, size_t pad, const char *reason, const char *detail)
{
	char text[DRIVER_REASON_SIZE];
	iso_write_reason(m, text, reason, detail);
	finish(m, pad, KIND_CANCEL);
	mqtt_refuse(m, pad, text);
}

static bool is_live(const struct mqtt *m, const char *reservation)
{
	for (size_t i = 0; i < m->reservation_count; i++) {
		if (mqtt_is_uuid(reservation, &m->timetable[i].id))
			return true;
	}
	return false;
}

/* Begin the preparation for the next movement, and cancel one that is not
 * wanted any more. A port that is ready stays so after an abort: that permits
 * nothing, and a cancellation may close its cover. Without a ledger (--try), a
 * reservation's id is random. */
static void choose_preparation(struct mqtt *m, size_t pad)
{
	struct preparation *p = &port_of(m, pad)->preparation;
	const struct movement *next = &m->pads[pad].next;
	const struct perch_reservation *r = mqtt_reservation(m, pad, next);
	bool is_wanted = mqtt_has_next(m, pad);
	bool is_other = strcmp(p->movement.aircraft, next->aircraft) != 0 ||
			p->movement.is_arrival != next->is_arrival;
	bool is_aborted = next->aircraft[0] == '\0' && p->step != ISO_READY;

	if (p->step != ISO_NONE && !may_descend(m, pad) &&
		(is_aborted || (is_wanted && is_other) ||
			(m->has_timetable &&
				(!is_live(m, p->reservation) ||
					mqtt_reservation(m, pad,
						&p->movement) == NULL))))
		finish(m, pad, KIND_CANCEL);

	if (p->step != ISO_NONE || !is_wanted)
		return;
	*p = (struct preparation){.step = ISO_ASKED,
		.movement = *next,
		.sequence = next_sequence(m),
		.since = m->now};
	p->movement.until = m->now; /* so that a shorter window still matches */
	mqtt_uuid(p->reservation, r == NULL ? NULL : &r->id);
}

/* End the order when the pad's new state counts, and report a take-off. */
static void report_flight(struct mqtt *m, size_t pad)
{
	struct iso_port *port = port_of(m, pad);
	if (!port->has_moved || m->pads[pad].state.is != port->seen.is)
		return;
	port->has_moved = false;
	port->is_over = true;
	if (port->seen.is == PAD_OCCUPIED && port->preparation.step != ISO_NONE)
		port->preparation.has_landed = true;
	else
		finish(m, pad, KIND_DONE);
	mqtt_spend(m, pad);
}

/* The landing may have been a passer-by, and "done" may close the cover under
 * the aircraft. So it waits until that cannot come any more, or until the core
 * prepares another movement. A landing that is recalled keeps the port ready.
 */
static void report_landing(struct mqtt *m, size_t pad)
{
	struct preparation *p = &port_of(m, pad)->preparation;
	const struct movement *next = &m->pads[pad].next;
	bool is_recalled = next->is_arrival &&
			   strcmp(next->aircraft, p->movement.aircraft) == 0;

	if (!p->has_landed)
		return;
	if (mqtt_has_next(m, pad) ? !is_recalled : !may_descend(m, pad))
		finish(m, pad, KIND_DONE);
	else if (m->pads[pad].is_permitted)
		p->has_landed = false;
}

static void iso_step(struct mqtt *m, size_t pad)
{
	struct preparation *p = &port_of(m, pad)->preparation;
	const struct perch_reservation *r =
		mqtt_reservation(m, pad, &p->movement);

	if (p->step != ISO_NONE && p->reservation[0] == '\0' && r != NULL)
		mqtt_uuid(p->reservation, &r->id);
	if (is_unreported(m, pad, m->pads[pad].order.aircraft))
		port_of(m, pad)->listed = m->pads[pad].order;
	report_flight(m, pad);
	report_landing(m, pad);
	if (p->step == ISO_NONE)
		forget_name(m, pad);

	/* After its reservation, the port may put an aircraft away. */
	if (m->pads[pad].is_permitted)
		port_of(m, pad)->is_over = false;
	else if (m->has_timetable && !m->pads[pad].order.is_arrival &&
		 mqtt_reservation(m, pad, &m->pads[pad].order) == NULL)
		port_of(m, pad)->is_over = true;
	if (!mqtt_is_recent(m, m->pads[pad].state.measured, DIALECT_FRESH_MS))
		p->session =
			0; /* the port's own link may have lost an answer */
	if (!claim_holds(m, pad) || m->pads[pad].state.is == PAD_UNKNOWN) {
		p->since = m->now; /* the port cannot have answered */
		return;
	}

	choose_preparation(m, pad);
	/* Ask again if "ready" may have been lost. */
	if (p->step == ISO_ACCEPTED && p->session != m->session)
		p->step = ISO_ASKED;
	if (p->step == ISO_ACCEPTED && !mqtt_is_recent(m, p->since, READY_MS))
		refuse(m, pad, not_ready, "");
	if (p->step == ISO_ASKED &&
		!mqtt_is_recent(m, p->since, DIALECT_ANSWER_MS))
		refuse(m, pad, no_answer, "");

	/* An emergency is cleared before the port is ready, so the earlier
	 * process may not have asked the port. */
	bool is_unasked = p->is_presumed && m->pads[pad].is_permitted &&
			  r != NULL && (r->flags & PERCH_EMERGENCY) != 0;
	if ((p->step != ISO_ASKED && !is_unasked) ||
		mqtt_is_recent(m, p->sent_at, DIALECT_REPEAT_MS))
		return;
	p->sent_at = m->now;
	p->session = m->session;
	send_command(m, pad, KIND_PREPARE, p->sequence);
}

/* ---- messages of the port ---- */

static const char *find_refusal(const char *info)
{
	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		if (strstr(info, refusals[i].info) != NULL)
			return refusals[i].reason;
	}
	return NULL;
}

static void on_refusal(struct mqtt *m, size_t pad, const char *info)
{
	const struct iso_sensors *sensors = &port_of(m, pad)->sensors;
	const char *reason = find_refusal(info);
	char weather[DRIVER_REASON_SIZE] = "";

	if (strstr(info, ISO_INFO_UNSAFE) != NULL &&
		iso_is_measured(m, &sensors->wind) &&
		iso_is_measured(m, &sensors->rain))
		snprintf(weather, sizeof(weather),
			po_text(m->setup.japanese,
				"wind %.3g m/s, rain %.3g mm"),
			sensors->wind.value, sensors->rain.value);

	if (reason == NULL)
		refuse(m, pad, declined, info);
	else
		refuse(m, pad, reason, weather);
}

/* The port's answer to a preparation. */
struct port_answer {
	int64_t kind; /* 0: accepted; 1: ready. For a landing, 2 more */
	bool result;
	const char *info;
	char digits[MESSAGE_DIGITS_SIZE];
};

/* Return false if the answer is surely for another command. */
static bool read_answer(struct port_answer *out, struct message_reader *reader,
	const struct preparation *p)
{
	const char *id = p->reservation;
	int64_t sequence = p->sequence;

	if (message_read_text(reader, &id, out->digits,
		    "dronePortReservationId") != VALUE_READ)
		message_reject(reader, "dronePortReservationId");
	if (message_read_integer(reader, &sequence, "seq_number") != VALUE_READ)
		message_reject(reader, "seq_number");
	if (sequence != p->sequence || strcasecmp(id, p->reservation) != 0)
		return false;

	if (message_read_integer(reader, &out->kind, "request_kind") !=
			VALUE_READ ||
		out->kind < 0 || out->kind > 3 ||
		(out->kind >= 2) != p->movement.is_arrival)
		message_reject(reader, "request_kind");
	if (message_read_flag(reader, &out->result, "result") != VALUE_READ)
		message_reject(reader, "result");
	message_read_text(reader, &out->info, out->digits, "info");
	return true;
}

/* An answer that is not understood may be a refusal, so it ends "ready". */
static void reject_answer(struct mqtt *m, size_t pad, const char *field)
{
	char text[DRIVER_REASON_SIZE];

	iso_sensors_reject(&port_of(m, pad)->sensors, m, field);
	mqtt_name_unclear(m, text, field);
	finish(m, pad, KIND_CANCEL);
	mqtt_refuse(m, pad, text);
}

static void on_result(struct mqtt *m, size_t pad, const cJSON *json)
{
	struct preparation *p = &port_of(m, pad)->preparation;
	struct message_reader reader = {.object = json};
	struct port_answer answer = {.info = ""};

	if (p->step == ISO_NONE || !read_answer(&answer, &reader, p))
		return;

	p->is_presumed = false;
	bool is_second = answer.kind % 2 == 1;
	if (reader.unclear != NULL) {
		reject_answer(m, pad, reader.unclear);
	} else if (strstr(answer.info, ISO_INFO_ACCEPTED) != NULL &&
		   !is_second) {
		/* "Already accepted". If we have missed the first answer, we
		 * may have missed "ready", too. So begin anew, but not under an
		 * aircraft. */
		if (p->step == ISO_ASKED && may_descend(m, pad))
			p->step = ISO_READY;
		if (p->step != ISO_ASKED)
			return;
		send_command(m, pad, KIND_CANCEL, next_sequence(m));
		p->sequence = next_sequence(m);
	} else if (!answer.result || find_refusal(answer.info) != NULL) {
		on_refusal(m, pad, answer.info);
	} else if (is_second) {
		p->step = ISO_READY;
	} else if (p->step == ISO_ASKED) {
		p->step = ISO_ACCEPTED;
		p->since = m->now;
	}
}

/* True if the ledger waits for this aircraft's landing here. */
static bool is_expected(const struct mqtt *m, const char *aircraft)
{
	for (size_t i = 0; i < m->reservation_count; i++) {
		const struct perch_reservation *r = &m->timetable[i];
		bool may_land =
			r->state == PERCH_CLEARED ||
			(r->state == PERCH_CONTINGENT && mqtt_may_move(r));

		if (strcmp(r->aircraft, aircraft) == 0 &&
			((r->flags & PERCH_AIRBORNE) != 0 ||
				(may_land && r->movement == PERCH_ARRIVAL)))
			return true;
	}
	return false;
}

/* Take the name from an object that may not be the aircraft. */
static void drop_identity(struct iso_port *port)
{
	port->seen.aircraft[0] = '\0';
	port->seen.is_unidentified = false;
	port->seen.by_air = port->has_moved = false;
}

/* A change is the flight that was ordered. A take-off counts even after a gap,
 * because the aircraft may be in the air. For that same reason, a landing does
 * not. */
static void on_seen(struct mqtt *m, size_t pad, enum pad_is is)
{
	const struct movement *order = &m->pads[pad].order;
	struct iso_port *port = port_of(m, pad);
	const struct preparation *p = &port->preparation;
	struct pad_state *seen = &port->seen;
	bool fits = !port->is_over &&
		    order->is_arrival == (is == PAD_OCCUPIED) &&
		    order->until != 0 &&
		    port->visible_at < order->until + INTERLOCK_SETTLE_MS;

	if (is != seen->is) {
		seen->is = is;
		seen->is_assumed = false;
		seen->by_air = port->has_moved = fits;
		seen->is_unidentified = fits && order->is_arrival;
		snprintf(seen->aircraft, sizeof(seen->aircraft), "%s",
			seen->is_unidentified ? order->aircraft : "");
	}

	/* The object may have come, or have been exchanged, in a gap. */
	if (is == PAD_OCCUPIED &&
		(!mqtt_is_recent(m, port->visible_at, DIALECT_FRESH_MS) ||
			(port->has_moved &&
				iso_sensors_were_blind(
					&port->sensors, port->visible_at))))
		drop_identity(port);
	port->visible_at = port->sensors.measured;

	if (is == PAD_OCCUPIED && seen->aircraft[0] == '\0' &&
		p->step == ISO_READY && !p->movement.is_arrival &&
		!is_outcome_due(m, pad, p->movement.aircraft) &&
		!is_expected(m, p->movement.aircraft)) {
		memcpy(seen->aircraft, p->movement.aircraft,
			sizeof(seen->aircraft));
		seen->is_assumed = true;
	}
}

static void on_telemetry(struct mqtt *m, size_t pad,
	const struct broker_message *message, const cJSON *json)
{
	const char *topic = ((struct iso *)m->own)->telemetry_topic;
	struct iso_port *port = port_of(m, pad);
	struct telemetry telemetry;

	telemetry_read(&telemetry, json);
	if (strcmp(telemetry.port, m->pads[pad].device) == 0) {
		enum pad_is is =
			iso_sensors_take(&port->sensors, m, pad, &telemetry);
		if (is != PAD_UNKNOWN)
			on_seen(m, pad, is);
	} else if (telemetry.port[0] == '\0' &&
		   telemetry_seems_from(message, topic, m->pads[pad].device)) {
		iso_sensors_reject(&port->sensors, m,
			json == NULL ? "no JSON" : "droneportId");
	}
}

/* Answer for this pad's reservations only. */
static void on_question(struct mqtt *m, size_t pad, const cJSON *json)
{
	const char *id = message_text(json, "droneport_reservation_id");
	const struct perch_reservation *found = NULL;
	cJSON *answer = cJSON_CreateObject();
	char text[DIALECT_UUID_SIZE];

	for (size_t i = 0; i < m->reservation_count && found == NULL; i++) {
		const struct perch_reservation *r = &m->timetable[i];
		if (strcmp(r->pad, m->setup.pads[pad]) == 0 &&
			r->state != PERCH_WAITLISTED &&
			mqtt_is_uuid(id, &r->id))
			found = r;
	}

	cJSON_AddStringToObject(answer, "droneport_id", m->pads[pad].device);
	cJSON_AddBoolToObject(answer, "response_status", found != NULL);
	if (found == NULL) {
		cJSON_AddNullToObject(answer, "reservation_info");
		cJSON_AddStringToObject(
			answer, "info", ISO_INFO_NO_RESERVATION);
	} else {
		cJSON *info = cJSON_CreateObject();
		cJSON_AddStringToObject(
			info, "reservation_id", mqtt_uuid(text, &found->id));
		cJSON_AddStringToObject(
			info, "start_time", utc_format(text, found->start));
		cJSON_AddStringToObject(
			info, "end_time", utc_format(text, found->end));
		cJSON_AddItemToArray(
			cJSON_AddArrayToObject(answer, "reservation_info"),
			info);
		cJSON_AddNullToObject(answer, "info");
	}

	mqtt_publish(m, answer, DELIVER_NOW, ANSWER, m->pads[pad].device);
}

static void iso_receive(
	struct mqtt *m, const struct broker_message *message, const cJSON *json)
{
	const struct iso *iso = m->own;

	for (size_t i = 0; i < m->setup.pad_count && !message->is_retained;
		i++) {
		const char *device = m->pads[i].device;

		if (mqtt_is_topic(message->topic, COMMAND "Res",
			    iso->operator_id, device))
			on_result(m, i, json);
		if (mqtt_is_topic(message->topic, QUESTION, device))
			on_question(m, i, json);
		if (telemetry_is_on_topic(
			    message, iso->telemetry_topic, device))
			on_telemetry(m, i, message, json);
	}
}

/* ---- functions of the dialect ---- */

static void iso_measure(const struct mqtt *m, size_t pad, struct pad_state *out)
{
	const struct iso_port *port = port_of(m, pad);
	*out = port->seen;
	iso_sensors_measure(&port->sensors, out);
	out->must_be_ready = true;
	if (port->preparation.step == ISO_READY)
		out->ready = port->preparation.movement;
}

/* A clearance shows that the port was ready. */
static void iso_resume(struct mqtt *m, size_t pad)
{
	port_of(m, pad)->preparation = (struct preparation){.step = ISO_READY,
		.movement = m->pads[pad].order,
		.sequence = next_sequence(m),
		.is_presumed = true};
}

static void iso_open(struct mqtt *m)
{
	static const char *const needed[] = {
		"iso5491-utm", "iso5491-empty", "iso5491-occupied"};
	const struct options *options = m->setup.options;
	struct iso *iso = m->own;

	iso->operator_id = options_text(options, "iso5491-operator");
	iso->telemetry_topic = telemetry_topic(options);
	if (iso->operator_id == NULL || !mqtt_is_id(iso->operator_id))
		options_refuse(options, "iso5491-operator",
			"expected the id that follows airway/operator/ in the "
			"port's topics");

	for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
		if (options_text(options, needed[i]) == NULL)
			options_refuse(options, needed[i],
				"is required; ask the manufacturer of the port "
				"for the value");
	}

	/* The port must not take a new command for one of the last process. */
	iso->sequence = m->now / 100 % INT32_MAX;

	for (size_t i = 0; i < m->setup.pad_count; i++) {
		char topic[BROKER_TOPIC_SIZE];

		if (i == 0 || strchr(iso->telemetry_topic, '+') != NULL)
			mqtt_subscribe(m, "%s",
				telemetry_topic_of(topic, iso->telemetry_topic,
					m->pads[i].device));
		mqtt_subscribe(
			m, COMMAND "Res", iso->operator_id, m->pads[i].device);
		mqtt_subscribe(m, QUESTION, m->pads[i].device);
	}
}

const struct dialect dialect_iso5491 = {
	.name = "iso5491",
	.size = sizeof(struct iso),
	.open = iso_open,
	.receive = iso_receive,
	.reads_garbage = true,
	.measure = iso_measure,
	.step = iso_step,
	.resume = iso_resume,
};
