/* airway/environment.c -- GET /environment: a port's last telemetry.
 *
 * A value that is missing or old is null, as the published service answers for
 * a port without telemetry. It is never 0: unknown wind is not calm.
 */
#include "airway.h"

#include <math.h>

#include "clock/clock.h"
#include "mqtt/telemetry.h"
#include "service/log.h"

enum {
	FRESH_MS = 5 * 60 * 1000,
	AHEAD_MS = 30000, /* the port's clock may be ahead */
	MESSAGES_ROUND = 64,
};

static void add_number(cJSON *object, const char *name, double number)
{
	cJSON_AddItemToObject(object, name,
		isnan(number) ? cJSON_CreateNull()
			      : cJSON_CreateNumber(number));
}

/* Keep the newest measurements of each pad of the ledger. They may arrive in
 * any order, and a retained message may be years old. */
static void keep(struct airway *airway, const cJSON *message)
{
	struct telemetry read;
	struct named_pad pad;

	const char *wrong = telemetry_read(&read, message);
	if (wrong == NULL && read.observed > clock_wall() + AHEAD_MS)
		wrong = "its observationTime is in the future; set the port's "
			"clock";
	if (wrong != NULL) {
		log_warn("telemetry", "ignored a message: %s", wrong);
		return;
	}

	if (!pad_find(airway, read.port, &pad) ||
		read.observed <
			member_integer(member_of(airway->weather, read.port),
				"observationTime", 0))
		return;

	cJSON_DeleteItemFromObjectCaseSensitive(airway->weather, read.port);
	cJSON *kept = cJSON_AddObjectToObject(airway->weather, read.port);
	add_number(kept, "windSpeed", read.wind);
	add_number(kept, "windDirection", read.wind_direction);
	add_number(kept, "rainfall", read.rain);
	add_number(kept, "temp", read.temperature);
	add_number(kept, "pressure", read.pressure);
	add_number(kept, "observationTime", (double)read.observed);
	if (message_at(message, "invasionFlag") != NULL)
		cJSON_AddBoolToObject(
			kept, "obstacleDetected", read.has_intruder);
}

void environment_take(struct airway *airway)
{
	struct broker_message received;
	for (int i = 0; i < MESSAGES_ROUND && airway->broker != NULL &&
			broker_next(airway->broker, &received);
		i++) {
		cJSON *message = message_parse(received.payload);
		keep(airway, message);
		cJSON_Delete(message);
	}
}

void serve_environment(struct api_call *call)
{
	static const char *const names[] = {"windSpeed", "windDirection",
		"rainfall", "temp", "pressure", "obstacleDetected"};
	char text[TIME_SIZE];

	cJSON *port = pad_read(call);
	if (port == NULL)
		return;
	cJSON_Delete(port);

	const cJSON *kept = member_of(call->airway->weather, call->id);
	time_ms observed = member_integer(kept, "observationTime", 0);
	bool is_fresh = clock_wall() - observed <= FRESH_MS;

	cJSON *answer = cJSON_CreateObject();
	cJSON_AddStringToObject(answer, "dronePortId", call->id);
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		const cJSON *value = member_of(kept, names[i]);
		cJSON_AddItemToObject(answer, names[i],
			is_fresh && value != NULL
				? cJSON_Duplicate(value, false)
				: cJSON_CreateNull());
	}
	cJSON_AddItemToObject(answer, "observationTime",
		is_fresh ? cJSON_CreateString(rfc3339_write(text, observed))
			 : cJSON_CreateNull());

	call_answer(call, answer);
}
