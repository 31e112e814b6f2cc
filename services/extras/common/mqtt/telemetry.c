/* mqtt/telemetry.c -- see telemetry.h. */
#include "mqtt/telemetry.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "config/duration.h"
#include "wire/wire.h"

/* This leaves room for a port's id. */
enum { TOPIC_BYTES_MAX = BROKER_TOPIC_SIZE - 66 };

const char *telemetry_topic(const struct options *options)
{
	const char *topic = options_text(options, "mqtt-telemetry");
	const char *plus = strchr(topic, '+');
	size_t size = strlen(topic);
	bool is_level =
		plus == NULL || ((plus == topic || plus[-1] == '/') &&
					(plus[1] == '\0' || plus[1] == '/') &&
					plus == strrchr(topic, '+'));

	if (size == 0 || size > TOPIC_BYTES_MAX || !is_level ||
		strchr(topic, '#') != NULL || !text_is_plain(view_text(topic)))
		options_refuse(options, "mqtt-telemetry",
			"expected one topic without #. One level may be + for "
			"the port's id, like dt/droneport/+");
	return topic;
}

char *telemetry_topic_of(
	char out[BROKER_TOPIC_SIZE], const char *topic, const char *port)
{
	const char *plus = strchr(topic, '+');

	if (plus == NULL)
		snprintf(out, BROKER_TOPIC_SIZE, "%s", topic);
	else
		snprintf(out, BROKER_TOPIC_SIZE, "%.*s%s%s",
			(int)(plus - topic), topic, port, plus + 1);
	return out;
}

bool telemetry_is_on_topic(const struct broker_message *message,
	const char *topic, const char *port)
{
	char own[BROKER_TOPIC_SIZE];

	return strcmp(message->topic, telemetry_topic_of(own, topic, port)) ==
	       0;
}

bool telemetry_seems_from(const struct broker_message *message,
	const char *topic, const char *port)
{
	char id[BROKER_TOPIC_SIZE];

	snprintf(id, sizeof(id), "\"%s\"", port);
	return telemetry_is_on_topic(message, topic, port) &&
	       (strchr(topic, '+') != NULL ||
		       (message->payload.size > 0 &&
			       memmem(message->payload.data,
				       message->payload.size, id,
				       strlen(id)) != NULL));
}

static double number(struct message_reader *reader, const char *name)
{
	double value = NAN;
	message_read_number(reader, &value, name);
	return value;
}

static const char *text(struct message_reader *reader,
	char digits[MESSAGE_DIGITS_SIZE], const char *name)
{
	const char *value = "";
	message_read_text(reader, &value, digits, name);
	return value;
}

/* Read a text in which a blank and "null" stand for none. */
static const char *text_or_none(struct message_reader *reader,
	char digits[MESSAGE_DIGITS_SIZE], const char *name)
{
	const char *value = text(reader, digits, name);

	value += strspn(value, " ");
	return strcmp(value, "null") == 0 ? "" : value;
}

static time_ms read_time(struct message_reader *reader)
{
	char digits[MESSAGE_DIGITS_SIZE];
	const char *written = text(reader, digits, "observationTime");
	time_ms time;

	if (rfc3339_parse(written, &time) == ERR_OK && time > 0)
		return time;
	message_reject(reader, "observationTime");
	return 0;
}

/* Perch uses none of these. But a port that garbles one may garble others, and
 * the published service drops its message. */
static void check_others(struct message_reader *reader)
{
	static const char *const numbers[] = {"usage", "droneportLat",
		"droneportLon", "droneportAlt", "maxinstWindDirection",
		"humidity", "illuminance", "ultraviolet"};
	static const char *const texts[] = {"visStatus", "invasionCategory",
		"droneportIpAddress", "droneportName", "baseId", "baseAddress",
		"baseName", "baseStatus"};
	char digits[MESSAGE_DIGITS_SIZE];

	for (size_t i = 0; i < sizeof(numbers) / sizeof(*numbers); i++)
		number(reader, numbers[i]);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++)
		text(reader, digits, texts[i]);
}

void telemetry_read(struct telemetry *t, const cJSON *message)
{
	struct message_reader reader = {.object = message};

	*t = (struct telemetry){0};
	t->port = text(&reader, t->digits[0], "droneportId");
	if (t->port[0] == '\0')
		message_reject(&reader, "droneportId");
	t->observed = read_time(&reader);

	t->status = text(&reader, t->digits[1], "droneportStatus");
	t->error_code = text_or_none(&reader, t->digits[2], "errorCode");
	t->error_reason = text_or_none(&reader, t->digits[3], "errorReason");
	if (t->error_code[0] == '0' &&
		t->error_code[strspn(t->error_code, "0")] == '\0')
		t->error_code = t->error_reason = "";
	t->detects_intruders = message_read_flag(&reader, &t->has_intruder,
				       "invasionFlag") == VALUE_READ;

	t->wind = number(&reader, "windSpeed");
	t->gust = number(&reader, "maxinstWindSpeed");
	t->wind_limit = number(&reader, "thresholdWindSpeed");
	if (t->wind_limit < 0) {
		message_reject(&reader, "thresholdWindSpeed");
		t->wind_limit = NAN;
	}
	t->wind_direction = number(&reader, "windDirection");
	t->rain = number(&reader, "rainfall");
	t->temperature = number(&reader, "temp");
	t->pressure = number(&reader, "pressure");

	check_others(&reader);
	t->unclear = reader.unclear;
}
