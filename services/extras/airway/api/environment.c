/* airway/api/environment.c -- GET /environment: a port's last telemetry.
 *
 * A value that is missing, old or not understood is null, as the published
 * service answers for a port without telemetry. It is never 0: unknown wind is
 * not calm.
 */
#include "environment.h"

#include <math.h>
#include <string.h>

#include "clock/clock.h"
#include "mqtt/telemetry.h"
#include "service/log.h"
#include "airway/request.h"
#include "airway/ledger/names.h"
#include "ports.h"

enum {
	FRESH_MS = 5 * 60 * 1000,
	AHEAD_MS = 30000, /* the port's clock may be ahead */
	MESSAGES_ROUND = 64,
};

/* Set a field. NAN is null. */
static void set_number(cJSON *object, const char *name, double number)
{
	cJSON_DeleteItemFromObjectCaseSensitive(object, name);
	cJSON_AddItemToObject(object, name,
		isnan(number) ? cJSON_CreateNull()
			      : cJSON_CreateNumber(number));
}

/* Some sensors send a negative number when they have failed. */
static double amount(double number)
{
	return number >= 0 ? number : NAN;
}

static cJSON *object_in(cJSON *parent, const char *name)
{
	cJSON *object = cJSON_GetObjectItemCaseSensitive(parent, name);
	return object != NULL ? object : cJSON_AddObjectToObject(parent, name);
}

/* Return the worst value of a field that has just arrived, or NAN. */
static double recent_peak(const cJSON *kept, const char *name)
{
	const cJSON *peak = field_of(field_of(kept, "peaks"), name);
	time_ms age = clock_monotonic() - field_integer(peak, "at", 0);

	return age < TELEMETRY_WARNING_MS ? message_number(peak, "value") : NAN;
}

/* Keep a value of which more is worse. A worse one counts even from an older
 * message, and outlasts a better one for a while. */
static void keep_warning(
	cJSON *kept, const char *name, double value, bool is_newest)
{
	if (is_newest || (value > 0 && !(value < message_number(kept, name))))
		set_number(kept, name, value);
	if (!(value > 0) || value < recent_peak(kept, name))
		return;

	cJSON *peak = object_in(object_in(kept, "peaks"), name);
	set_number(peak, "value", value);
	set_number(peak, "at", (double)clock_monotonic());
}

/* Return the value to report. A low wind a moment ago does not replace an
 * unknown one. */
static double value_of(const cJSON *kept, const char *name)
{
	double value = message_number(kept, name),
	       peak = recent_peak(kept, name);
	return peak > value ? peak : value;
}

/* Keep the newest measurements of a pad. They may arrive in any order, and a
 * retained message may be years old. One that is dated ahead counts as of its
 * arrival, or it would hide those that follow. With a wrong time, only its
 * warnings count. */
static void keep(cJSON *kept, const struct telemetry *read)
{
	time_ms now = clock_wall();
	time_ms at = read->observed < now ? read->observed : now;
	bool is_newest = at != 0 && read->observed <= now + AHEAD_MS &&
			 at >= field_integer(kept, "at", 0);

	if (at == 0) /* the last values may be wrong by now */
		set_number(kept, "at", 0);
	else if (now - at > FRESH_MS)
		return;
	keep_warning(kept, "windSpeed", amount(read->wind), is_newest);
	keep_warning(kept, "rainfall", amount(read->rain), is_newest);
	keep_warning(kept, "obstacleDetected",
		read->detects_intruders ? (double)read->has_intruder : NAN,
		is_newest);
	if (!is_newest)
		return;

	set_number(kept, "windDirection", amount(read->wind_direction));
	set_number(kept, "temp", read->temperature);
	set_number(kept, "pressure", read->pressure);
	set_number(kept, "observationTime", (double)read->observed);
	set_number(kept, "at", (double)at);
}

/* The last values of a port that sends unreadable messages may be wrong. */
static void forget_sender(
	struct airway *airway, const struct broker_message *received)
{
	cJSON *kept;

	cJSON_ArrayForEach (kept, airway->weather) {
		if (telemetry_seems_from(
			    received, airway->telemetry_topic, kept->string))
			set_number(kept, "at", 0);
	}
}

static void take(struct airway *airway, const struct broker_message *received,
	const cJSON *message)
{
	struct telemetry read;
	struct named_pad pad;

	telemetry_read(&read, message);
	if (read.unclear != NULL)
		log_warn("telemetry",
			"cannot interpret the %s of a message, so the value is "
			"treated as unknown; ask the manufacturer of the port",
			read.unclear);
	if (read.port[0] == '\0')
		forget_sender(airway, received);
	if (!pad_find(airway, read.port, &pad))
		return;

	if (!telemetry_is_on_topic(
		    received, airway->telemetry_topic, read.port)) {
		log_warn("telemetry",
			"ignored a message about %s on another port's topic; "
			"check that port's droneportId",
			read.port);
		return;
	}

	if (read.observed > clock_wall() + AHEAD_MS)
		log_warn("telemetry",
			"ignored a message, except for its "
			"warnings, because its observationTime is "
			"in the future; correct the port's clock");
	keep(object_in(airway->weather, read.port), &read);
}

void environment_take(struct airway *airway)
{
	struct broker_message received;
	for (int i = 0; i < MESSAGES_ROUND && airway->broker != NULL &&
			broker_next(airway->broker, &received);
		i++) {
		cJSON *message = message_parse(received.payload);
		take(airway, &received, message);
		cJSON_Delete(message);
	}
}

static void serve_environment(struct airway_request *request)
{
	static const char *const names[] = {
		"windSpeed", "windDirection", "rainfall", "temp", "pressure"};
	char text[TIME_SIZE];

	cJSON *port = pad_read(request);
	if (port == NULL)
		return;
	cJSON_Delete(port);

	const cJSON *kept = field_of(request->airway->weather, request->id);
	time_ms observed = field_integer(kept, "observationTime", 0);
	bool is_fresh = clock_wall() - field_integer(kept, "at", 0) <= FRESH_MS;
	if (!is_fresh)
		kept = NULL;
	double obstacle = recent_peak(kept, "obstacleDetected") > 0
				  ? 1
				  : message_number(kept, "obstacleDetected");

	cJSON *answer = cJSON_CreateObject();
	cJSON_AddStringToObject(answer, "dronePortId", request->id);
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		set_number(answer, names[i], value_of(kept, names[i]));
	cJSON_AddItemToObject(answer, "obstacleDetected",
		isnan(obstacle) ? cJSON_CreateNull()
				: cJSON_CreateBool(obstacle > 0));
	cJSON_AddItemToObject(answer, "observationTime",
		is_fresh ? cJSON_CreateString(rfc3339_write(text, observed))
			 : cJSON_CreateNull());

	airway_answer(request, answer);
}

const struct airway_route airway_routes_environment[] = {
	{{"GET", PATH_PORTS "/environment/"}, serve_environment},
	{{0}},
};
