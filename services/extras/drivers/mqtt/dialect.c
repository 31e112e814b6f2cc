/* drivers/mqtt/dialect.c -- see dialect.h.
 */
#include "dialect.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "clock/clock.h"
#include "po/po.h"
#include "wire/wire.h"

/* A larger difference of the clocks would leave a measurement no time. */
enum { SKEW_MS_MAX = 3000 };

#define FORMAT_TOPIC(out, format)                                              \
	do {                                                                   \
		va_list arguments;                                             \
		va_start(arguments, format);                                   \
		vsnprintf(out, sizeof(out), format, arguments);                \
		va_end(arguments);                                             \
	} while (0)

void mqtt_subscribe(struct mqtt *m, const char *topic, ...)
{
	char text[BROKER_TOPIC_SIZE];
	FORMAT_TOPIC(text, topic);
	CHECK(m->topic_count < DIALECT_TOPICS_MAX);
	CHECK((m->topics[m->topic_count++] = strdup(text)) != NULL);
}

bool mqtt_is_topic(const char *text, const char *topic, ...)
{
	char expected[BROKER_TOPIC_SIZE];
	FORMAT_TOPIC(expected, topic);
	return strcmp(text, expected) == 0;
}

void mqtt_publish(struct mqtt *m, cJSON *message, enum delivery delivery,
	const char *topic, ...)
{
	char name[BROKER_TOPIC_SIZE], *text = cJSON_PrintUnformatted(message);
	FORMAT_TOPIC(name, topic);
	CHECK(text != NULL);
	if (!m->only_watches)
		broker_publish(m->broker, name, text, delivery);
	cJSON_free(text);
	cJSON_Delete(message);
}

bool mqtt_is_id(const char *text)
{
	size_t size = strlen(text);
	return size > 0 && size < DIALECT_ID_SIZE &&
	       strcspn(text, "/+# ") == size && text_is_plain(view_text(text));
}

bool mqtt_is_current(struct mqtt *m, size_t pad, time_ms stamp)
{
	struct mqtt_pad *p = &m->pads[pad];
	if (!mqtt_is_recent(m, stamp, SKEW_MS_MAX)) {
		p->skew = stamp - m->now;
		p->skew_at = m->now;
		return false;
	}
	if (stamp > p->stamp || !mqtt_is_recent(m, p->stamp, SKEW_MS_MAX))
		p->stamp = stamp;
	return true;
}

bool mqtt_is_recent(const struct mqtt *m, time_ms at, time_ms how_long)
{
	return at > m->now - how_long && at < m->now + how_long;
}

const char *mqtt_localize(const struct mqtt *m, const char *reason)
{
	return po_text(m->setup.japanese, reason);
}

void mqtt_name_unclear(
	const struct mqtt *m, char out[DRIVER_REASON_SIZE], const char *path)
{
	static const char unclear[] = N_("unreadable value of the device");
	const char *dot = strrchr(path, '.');
	char text[4 * DRIVER_REASON_SIZE];

	snprintf(text, sizeof(text), "%s: %s", mqtt_localize(m, unclear),
		dot == NULL ? path : dot + 1);
	driver_copy_reason(out, view_text(text));
}

void mqtt_spend(struct mqtt *m, size_t pad)
{
	m->pads[pad].is_permitted = m->pads[pad].must_stop = false;
	m->pads[pad].is_spent = true;
	m->pads[pad].next = (struct movement){0};
	m->pads[pad].claim_at = 0;
}

void mqtt_refuse(struct mqtt *m, size_t pad, const char *reason)
{
	mqtt_spend(m, pad);
	/* An aircraft in the air must come down, so its order may be repeated.
	 */
	m->pads[pad].is_spent = !m->pads[pad].order.is_arrival;
	driver_copy_reason(m->pads[pad].refusal, view_text(reason));
	m->pads[pad].refused_at = m->now;
}

bool mqtt_may_move(const struct perch_reservation *r)
{
	bool has_landed = (r->flags & (PERCH_ON_PAD | PERCH_UNIDENTIFIED)) != 0;

	return r->state == PERCH_CONFIRMED || r->state == PERCH_CLEARED ||
	       (r->state == PERCH_CONTINGENT && !has_landed);
}

const struct perch_reservation *mqtt_reservation(
	const struct mqtt *m, size_t pad, const struct movement *movement)
{
	unsigned other = movement->is_arrival ? PERCH_DEPARTURE : PERCH_ARRIVAL;
	for (size_t i = 0; i < m->reservation_count; i++) {
		const struct perch_reservation *r = &m->timetable[i];
		if (strcmp(r->pad, m->setup.pads[pad]) == 0 &&
			strcmp(r->aircraft, movement->aircraft) == 0 &&
			r->movement != other && r->end >= movement->until &&
			mqtt_may_move(r))
			return r;
	}
	return NULL;
}

bool mqtt_has_next(const struct mqtt *m, size_t pad)
{
	const struct movement *next = &m->pads[pad].next;
	return m->now < next->until &&
	       (!m->has_timetable || mqtt_reservation(m, pad, next) != NULL);
}

char *mqtt_uuid(char out[DIALECT_UUID_SIZE], const struct perch_id *id)
{
	char hex[2 * sizeof(*id) + 1];
	if (id != NULL) {
		hex_encode(hex, view_of(id, sizeof(*id)));
	} else {
		uint64_t bits[2] = {clock_random(), clock_random()};
		hex_encode(hex, view_of(bits, sizeof(bits)));
		hex[12] = '4'; /* RFC 9562 §5.4 */
		hex[16] = '8';
	}
	snprintf(out, DIALECT_UUID_SIZE, "%.8s-%.4s-%.4s-%.4s-%.12s", hex,
		hex + 8, hex + 12, hex + 16, hex + 20);
	return out;
}

bool mqtt_is_uuid(const char *text, const struct perch_id *id)
{
	char uuid[DIALECT_UUID_SIZE];
	return strcasecmp(text, mqtt_uuid(uuid, id)) == 0;
}
