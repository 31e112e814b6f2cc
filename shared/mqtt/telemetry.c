/* mqtt/telemetry.c -- see telemetry.h. */
#include "mqtt/telemetry.h"

#include <math.h>
#include <string.h>

#include "config/duration.h"
#include "mqtt/broker.h"
#include "wire/wire.h"

/* Some sensors send a negative number when they have failed. */
static double amount(const cJSON *message, const char *name)
{
	double number = message_number(message, name);
	return number >= 0 ? number : NAN;
}

const char *telemetry_topic(const struct options *options)
{
	const char *topic = options_text(options, "mqtt-telemetry");
	size_t size = strlen(topic);
	if (size == 0 || size >= BROKER_TOPIC_SIZE ||
		strcspn(topic, "+#") != size ||
		!text_is_plain(view_text(topic)))
		options_refuse(options, "mqtt-telemetry",
			"say one topic, without + and #");
	return topic;
}

const char *telemetry_read(struct telemetry *out, const cJSON *message)
{
	const cJSON *flag = message_at(message, "invasionFlag");
	struct telemetry t = {
		.port = message_text(message, "droneportId"),
		.status = message_text(message, "droneportStatus"),
		.error_code = message_text(message, "errorCode"),
		.error_reason = message_text(message, "errorReason"),
		/* A port without this sensor leaves the flag out. */
		.has_intruder = flag != NULL && !cJSON_IsFalse(flag),
		.wind = amount(message, "windSpeed"),
		.gust = amount(message, "maxinstWindSpeed"),
		.wind_limit = amount(message, "thresholdWindSpeed"),
		.wind_direction = amount(message, "windDirection"),
		.rain = amount(message, "rainfall"),
		.temperature = message_number(message, "temp"),
		.pressure = message_number(message, "pressure"),
	};

	if (t.port[0] == '\0')
		return "it has no droneportId";
	if (rfc3339_parse(message_text(message, "observationTime"),
		    &t.observed) != ERR_OK)
		return "its observationTime is not like 2026-01-31T08:30:00Z";

	if (t.error_code[strspn(t.error_code, "0")] == '\0')
		t.error_code = t.error_reason = "";
	*out = t;
	return NULL;
}
