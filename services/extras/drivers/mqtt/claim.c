/* drivers/mqtt/claim.c -- lets only one controller command a device
 * over MQTT.
 *
 * Each second, a controller publishes a claim on perch/device/ID, and it reads
 * that topic. Its own claim shows that the link works in both directions, so no
 * command waits in a dead socket. Another one's claim stops both controllers.
 * The last will only ends a claim sooner: after a power cut, a broker sends
 * none. The claim also tells ground crews which aircraft is next, and which one
 * may move.
 */
#include "dialect.h"

#include <stdio.h>
#include <string.h>

#define TOPIC "perch/device/%s"

enum {
	CLAIM_LASTS_MS = 3000,
	LISTEN_MS =
		2000, /* within this time, a rival's claim would have come */
};

void claim_connect(struct mqtt *m)
{
	char topic[BROKER_TOPIC_SIZE], will[100];
	for (size_t i = 0; i < m->setup.pad_count; i++)
		mqtt_subscribe(m, TOPIC, m->pads[i].device);
	snprintf(topic, sizeof(topic), TOPIC, m->pads[0].device);
	snprintf(will, sizeof(will), "{\"controller\":\"%s\",\"online\":false}",
		mqtt_uuid(m->id, NULL));
	m->broker = broker_open(&(struct broker_setup){
		.options = m->setup.options,
		.topics = (const char *const *)m->topics,
		.topic_count = m->topic_count,
		.will_topic = topic,
		.will = will,
	});
}

/* Return since when a rival's claim would have come, at the first echo. */
static time_ms listens_since(const struct mqtt *m)
{
	return mqtt_is_recent(m, m->connected_at, LISTEN_MS + CLAIM_MS)
		       ? m->connected_at
		       : m->now;
}

static void on_claim(struct mqtt *m, struct mqtt_pad *pad, const cJSON *json)
{
	const char *id = message_text(json, "controller");
	time_ms sent = message_integer(json, "time");

	if (strcmp(id, m->id) == 0) {
		if (sent < 0)
			return; /* the will of our last connection */
		if (!mqtt_is_recent(m, pad->echo_at, CLAIM_LASTS_MS))
			pad->echo_since = listens_since(m);
		pad->echo_at = m->now;
		if (mqtt_is_recent(m, sent, DIALECT_FRESH_MS))
			pad->prompt_at = m->now;
	} else if (!cJSON_IsFalse(message_at(json, "online"))) {
		/* Listen anew: a controller without the lease leaves now. */
		if (!mqtt_is_recent(m, pad->rival_at, CLAIM_LASTS_MS))
			pad->echo_since = m->now;
		snprintf(pad->rival, sizeof(pad->rival), "%s", id);
		pad->rival_at = m->now;
	} else {
		for (size_t i = 0; i < m->setup.pad_count; i++) {
			if (strcmp(m->pads[i].rival, id) == 0)
				m->pads[i].rival_at = 0;
		}
	}
}

void claim_receive(
	struct mqtt *m, const struct broker_message *message, const cJSON *json)
{
	for (size_t i = 0; i < m->setup.pad_count; i++) {
		if (!message->is_retained &&
			mqtt_is_topic(message->topic, TOPIC, m->pads[i].device))
			on_claim(m, &m->pads[i], json);
	}
}

bool claim_has_rival(const struct mqtt *m, size_t pad)
{
	return mqtt_is_recent(m, m->pads[pad].rival_at, CLAIM_LASTS_MS);
}

bool claim_holds(const struct mqtt *m, size_t pad)
{
	const struct mqtt_pad *p = &m->pads[pad];
	return m->session != 0 && !claim_has_rival(m, pad) &&
	       mqtt_is_recent(m, p->prompt_at, CLAIM_LASTS_MS) &&
	       !mqtt_is_recent(m, p->echo_since, LISTEN_MS);
}

bool claim_may_stop(const struct mqtt *m, size_t pad)
{
	const struct mqtt_pad *p = &m->pads[pad];
	return m->session != 0 && !m->only_holds &&
	       mqtt_is_recent(m, p->echo_at, CLAIM_LASTS_MS) &&
	       !mqtt_is_recent(m, p->echo_since, LISTEN_MS);
}

static void add_movement(
	cJSON *claim, const char *name, const struct movement *movement)
{
	cJSON *json = cJSON_AddObjectToObject(claim, name);
	cJSON_AddStringToObject(json, "aircraft", movement->aircraft);
	cJSON_AddStringToObject(
		json, "movement", movement->is_arrival ? "land" : "depart");
	cJSON_AddNumberToObject(json, "until", (double)movement->until);
}

/* A controller loses its cable, and its standby takes over. The cable comes
 * back during a descent. A claim would make the standby withdraw that landing,
 * so the controller first listens, and leaves if it hears a rival (duty.c). A
 * driver that has just been opened with the lease need not wait. */
static bool must_listen(const struct mqtt *m, const struct mqtt_pad *p)
{
	return mqtt_is_recent(m, m->connected_at, LISTEN_MS) &&
	       !mqtt_is_recent(m, p->echo_at, CLAIM_LASTS_MS) &&
	       !mqtt_is_recent(m, m->opened_at, DIALECT_FRESH_MS);
}

bool claim_must_be_silent(const struct mqtt *m)
{
	bool may_have_rival = mqtt_is_recent(m, m->connected_at, LISTEN_MS);

	for (size_t i = 0; i < m->setup.pad_count; i++)
		may_have_rival |= claim_has_rival(m, i);
	return m->only_holds && may_have_rival;
}

void claim_step(struct mqtt *m, size_t pad)
{
	struct mqtt_pad *p = &m->pads[pad];
	cJSON *claim;

	if (m->session == 0 || must_listen(m, p) || claim_must_be_silent(m) ||
		mqtt_is_recent(m, p->claim_at, CLAIM_MS))
		return;

	p->claim_at = m->now;
	claim = cJSON_CreateObject();
	cJSON_AddStringToObject(claim, "controller", m->id);
	cJSON_AddBoolToObject(claim, "online", true);
	cJSON_AddNumberToObject(claim, "time", (double)m->now);

	if (claim_holds(m, pad) && mqtt_has_next(m, pad))
		add_movement(claim, "next", &p->next);
	if (claim_holds(m, pad) && p->is_permitted &&
		(p->order.is_arrival || p->state.refusal[0] == '\0'))
		add_movement(claim, "order", &p->order);

	mqtt_publish(m, claim, DELIVER_NOW, TOPIC, p->device);
}

void claim_end(struct mqtt *m)
{
	cJSON *end = cJSON_CreateObject();

	cJSON_AddStringToObject(end, "controller", m->id);
	cJSON_AddBoolToObject(end, "online", false);
	mqtt_publish(m, end, DELIVER_NOW, TOPIC, m->pads[0].device);
}
