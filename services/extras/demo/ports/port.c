/* demo/ports/port.c -- a simulated port that follows ISO 5491, as Japan's
 * drone airways publish it. Its droneportStatus is EMPTY or OCCUPIED.
 */
#include "port.h"

#include <stdio.h>
#include <string.h>

#include "config/duration.h"
#include "device.h"
#include "mqtt/iso5491_words.h"

#define RESULTS "airway/operator/" PORTS_OPERATOR "/vis/droneport/%s/cmdRes"

enum { TELEMETRY_MS = 1000, PREPARE_MS = 1000, MOVE_MS = 1000 };

/* The message has each field of the published TelemetryInfo, with its type. */
static void send_telemetry(
	struct simulated_ports *ports, struct simulated_port *port)
{
	bool is_stopped = ports_has(ports, port, PORT_STOP);
	bool has_intruder = ports_has(ports, port, PORT_INTRUDER);
	char time[32];

	port->report_at = ports->now + TELEMETRY_MS;
	ports_publish(ports, port,
		ports->has_own_topics ? PORTS_TELEMETRY "/%s" : PORTS_TELEMETRY,
		"{'droneportId':'%s','droneportIpAddress':'192.0.2.1',"
		"'droneportName':'demo','droneportStatus':'%s',"
		"'visStatus':'UP','droneportLat':35.55,'droneportLon':139.78,"
		"'droneportAlt':0.5,'windDirection':270.0,'windSpeed':2.5,"
		"'maxinstWindDirection':265.0,'maxinstWindSpeed':4.1,"
		"'rainfall':%d.0,'temp':12.5,'humidity':60.0,'pressure':1013.2,"
		"'illuminance':null,'ultraviolet':null,'observationTime':'%s',"
		"'invasionFlag':%s,'invasionCategory':%s,"
		"'thresholdWindSpeed':10.0,'baseId':'demo','baseAddress':null,"
		"'baseName':null,'baseStatus':'UP','usage':1,%s}",
		port->id, port->aircraft[0] == '\0' ? "EMPTY" : "OCCUPIED",
		12 * ports_has(ports, port, PORT_RAIN),
		utc_format(time, ports_clock(ports, port)),
		has_intruder ? "true" : "false",
		has_intruder ? "'person'" : "null",
		is_stopped ? "'errorCode':'E001','errorReason':'emergency stop'"
			   : "'errorCode':null,'errorReason':null");
}

/* `refusal` NULL: the result is true. */
static void answer(struct simulated_ports *ports, struct simulated_port *port,
	const struct port_booking *booking, bool is_second, const char *refusal)
{
	ports_publish(ports, port, RESULTS,
		"{'dronePortId':'%s','dronePortReservationId':'%s',"
		"'seq_number':%lld,'request_kind':%d,'result':%s,'info':'%s'}",
		port->id, booking->reservation, (long long)booking->sequence,
		2 * booking->is_landing + is_second,
		refusal == NULL ? "true" : "false",
		refusal == NULL ? ISO_INFO_NONE : refusal);
}

static void accept(struct simulated_ports *ports, struct simulated_port *port,
	bool is_booked)
{
	answer(ports, port, &port->booking, false,
		is_booked ? NULL : ISO_INFO_NO_RESERVATION);
	port->booking.step = is_booked ? BOOKING_ACCEPTED : BOOKING_NONE;
	port->booking.since = ports->now;
}

static void on_prepare(struct simulated_ports *ports,
	struct simulated_port *port, const struct port_booking *asked)
{
	if (port->booking.step > BOOKING_ASKED &&
		strcmp(port->booking.reservation, asked->reservation) == 0) {
		answer(ports, port, asked, false,
			ISO_INFO_PREPARATION ISO_INFO_ACCEPTED);
		return;
	}
	port->booking = *asked;
	if (ports->checks_bookings)
		ports_publish(ports, port,
			"cmd/dadc/hitachi/droneport/booking/list/%s",
			"{'droneport_reservation_id':'%s'}",
			asked->reservation);
	else
		accept(ports, port, true);
}

void iso_port_receive(struct simulated_ports *ports,
	struct simulated_port *port, const char *topic, const cJSON *json)
{
	int64_t kind = message_integer(json, "request_kind");
	struct port_booking asked = {.step = BOOKING_ASKED,
		.sequence = message_integer(json, "seq_number"),
		.is_landing = kind % 2 == 1};
	snprintf(asked.reservation, PORTS_ID, "%s",
		message_text(json, "dronePortReservationId"));
	if (strncmp(topic, "res/", 4) == 0) {
		const cJSON *info = cJSON_GetArrayItem(
			message_at(json, "reservation_info"), 0);
		if (port->booking.step == BOOKING_ASKED)
			accept(ports, port,
				strcmp(message_text(info, "reservation_id"),
					port->booking.reservation) == 0);
	} else if (kind == 0 || kind == 1) {
		on_prepare(ports, port, &asked);
	} else if (strcmp(port->booking.reservation, asked.reservation) == 0) {
		port->booking.step = BOOKING_NONE;
	}
}

static void become_ready(
	struct simulated_ports *ports, struct simulated_port *port)
{
	const char *refusal = ports_has(ports, port, PORT_COVER)
				      ? ISO_INFO_DEVICE_FAILED
			      : ports_has(ports, port, PORT_RAIN)
				      ? ISO_INFO_MOVEMENT ISO_INFO_UNSAFE
				      : NULL;
	answer(ports, port, &port->booking, true, refusal);
	port->booking.step = refusal == NULL ? BOOKING_READY : BOOKING_NONE;
	if (refusal == NULL && !port->booking.is_landing &&
		port->aircraft[0] == '\0')
		ports_put(ports, port, "aircraft");
}

/* The operator flies the aircraft that is cleared. */
static void obey(struct simulated_ports *ports, struct simulated_port *port)
{
	const cJSON *order = message_at(port->claim, "order");
	bool lands = strcmp(message_text(order, "movement"), "land") == 0;
	if (ports->now >= message_integer(order, "until") ||
		lands != (port->aircraft[0] == '\0') ||
		(lands && ports_has(ports, port, PORT_OUTSIDE)))
		port->ordered_since = ports->now;
	if (ports->now - port->ordered_since >= MOVE_MS)
		ports_put(ports, port,
			lands ? message_text(order, "aircraft") : "");
}

void iso_port_step(struct simulated_ports *ports, struct simulated_port *port)
{
	if (port->booking.step == BOOKING_ACCEPTED &&
		ports->now - port->booking.since >= PREPARE_MS)
		become_ready(ports, port);
	obey(ports, port);
	if (ports->now >= port->report_at)
		send_telemetry(ports, port);
}
