/* mqtt/telemetry.h -- the measurements of a port that follows ISO 5491.
 *
 * Source: the port service of Japan's drone airways (ODS-IS-UASL/asset,
 * TelemetryInfo). There, all ports publish on one topic, and each names itself.
 * So each can speak for another, unless it has a topic of its own.
 */
#ifndef PERCH_MQTT_TELEMETRY_H
#define PERCH_MQTT_TELEMETRY_H

#include "mqtt/broker.h"
#include "mqtt/message.h"
#include "service/options.h"

/* No all-clear ends a warning sooner. A port repeats its warning within 3 s, so
 * false messages between its own cannot hide it. */
enum { TELEMETRY_WARNING_MS = 3500 };

/* Texts are borrowed from the message or from `digits`, and "" if it lacks
 * them. A number that it lacks is NAN: unknown wind is not calm. */
struct telemetry {
	/* The first field that is not understood, or is needed and missing.
	 * Its value below is that of a missing one. NULL: there is none. */
	const char *unclear;
	const char *port;   /* droneportId */
	const char *status; /* droneportStatus: each maker has its own words */
	const char *error_code, *error_reason; /* both "": no error */
	time_ms observed; /* by the port's clock; 0: unclear */
	bool detects_intruders, has_intruder;
	double wind, gust;     /* m/s; negative: the sensor has failed */
	double wind_limit;     /* m/s; 0: the port has none */
	double wind_direction; /* degrees; negative: the sensor has failed */
	double rain;           /* mm; negative: the sensor has failed */
	double temperature, pressure;
	char digits[4][MESSAGE_DIGITS_SIZE];
};

/* Return the topic of TELEMETRY_SETTING, which may have one level "+". A wrong
 * one ends the program. */
const char *telemetry_topic(const struct options *options);
/* Write the topic on which this port publishes. Return `out`. */
char *telemetry_topic_of(
	char out[BROKER_TOPIC_SIZE], const char *topic, const char *port);
void telemetry_read(struct telemetry *out, const cJSON *message);
/* True if the message came on the topic of this port's telemetry. */
bool telemetry_is_on_topic(const struct broker_message *message,
	const char *topic, const char *port);
/* True if a message without a readable droneportId is from this port: it is on
 * that port's own topic, or has the id somewhere in its text. */
bool telemetry_seems_from(const struct broker_message *message,
	const char *topic, const char *port);

#endif
