/* drivers/mqtt/iso5491_sensors.h -- reads the telemetry of an ISO
 * 5491 port.
 *
 * Good news needs a message that is current, the newest, and understood in each
 * field. A warning needs none of that, and no all-clear ends it at once. So a
 * message that is late, repeated or dated ahead hides nothing.
 */
#ifndef PERCH_DRIVERS_MQTT_ISO5491_SENSORS_H
#define PERCH_DRIVERS_MQTT_ISO5491_SENSORS_H

#include "dialect.h"
#include "mqtt/telemetry.h"

/* The gravest kind is first. */
enum iso_warning_kind {
	WARNING_BLIND, /* the pad is unknown */
	WARNING_ERROR,
	WARNING_WEATHER,
	WARNING_KINDS,
};

struct iso_warning {
	char reason[DRIVER_REASON_SIZE]; /* "": there is none */
	time_ms at;                      /* its last arrival */
};

struct iso_sensors {
	time_ms newest;   /* observationTime of the newest message */
	time_ms measured; /* the same, but not after that message's arrival */
	enum pad_is is;   /* as that message has shown the pad */
	struct weather_reading wind, gust, rain;
	double wind_limit; /* the last one that the port has stated; 0: none */
	time_ms intruder_at;   /* the last "true"; 0: "false" has followed */
	bool says_no_intruder; /* the port has ever sent "false" */
	struct iso_warning warnings[WARNING_KINDS];
};

/* Take in a message. Return the state of the pad that it shows, or PAD_UNKNOWN
 * if it shows none, or is not the newest. */
enum pad_is iso_sensors_take(struct iso_sensors *sensors, struct mqtt *m,
	size_t pad, const struct telemetry *telemetry);
/* Make the pad unknown, because this field is not understood. */
void iso_sensors_reject(
	struct iso_sensors *sensors, const struct mqtt *m, const char *field);
/* True if a warning has made the pad unknown at any time since this one. */
bool iso_sensors_were_blind(const struct iso_sensors *sensors, time_ms since);
/* Add the time, the weather and the gravest warning to a pad's state. */
void iso_sensors_measure(
	const struct iso_sensors *sensors, struct pad_state *state);
/* True if the reading has a value that still counts. */
bool iso_is_measured(
	const struct mqtt *m, const struct weather_reading *reading);
/* Write a reason, and after it a text of the port, if there is one. */
void iso_write_reason(const struct mqtt *m, char out[DRIVER_REASON_SIZE],
	const char *reason, const char *detail);

#endif
