/* drivers/mqtt/dialect.h -- the part of the pad driver `mqtt` that
 * depends on the device: one constant table for each dialect.
 *
 * driver.c keeps the link, the permission to move, and the rules that hold
 * for every device. A dialect reads the device's messages. At each poll, it
 * compares what the device was told with what is permitted, and sends the
 * difference. So a lost, late or repeated message does no harm.
 */
#ifndef PERCH_DRIVERS_MQTT_DIALECT_H
#define PERCH_DRIVERS_MQTT_DIALECT_H

#include <perch/client.h>

#include "controller/driver.h"
#include "mqtt/broker.h"
#include "mqtt/message.h"

enum {
	DIALECT_ID_SIZE = 65,      /* a device's id, with its NUL */
	DIALECT_UUID_SIZE = 37,    /* a UUID as text, with its NUL */
	DIALECT_FRESH_MS = 5000,   /* how long a measurement counts */
	DIALECT_REPEAT_MS = 2000,  /* an unanswered command is sent again */
	DIALECT_ANSWER_MS = 10000, /* then the device counts as refusing */
	DIALECT_TOPICS_MAX = 700,
	CLAIM_MS = 1000, /* time between two claims */
};

struct mqtt_pad {
	char device[DIALECT_ID_SIZE];
	struct pad_state state; /* as of the last poll */
	struct movement next;   /* the last one that was prepared */
	struct movement order;  /* the last one that was cleared */
	bool is_permitted;      /* `order` may begin now */
	bool is_spent;          /* `order` is done or refused */
	/* `order` was aborted, and a dialect may have to stop what has begun.
	 */
	bool must_stop;
	bool is_barred;    /* the pad is stopped or closed */
	bool is_waved_off; /* a landing was aborted, and nothing has followed */
	bool has_destination;
	struct perch_reservation destination;
	struct perch_reservation origin;  /* a landing's take-off; id 0: none */
	char refusal[DRIVER_REASON_SIZE]; /* why an order was refused */
	time_ms refused_at;
	time_ms pressed_at; /* the last poll that has read a stop button */
	time_ms skew;       /* how far the device's clock was ahead */
	time_ms skew_at;
	time_ms stamp;  /* the device's time in its newest measurement */
	enum pad_is is; /* the state since `changed_at`, perhaps unconfirmed */
	time_ms changed_at;
	enum pad_is known; /* the last state that was not PAD_UNKNOWN */
	time_ms moved_at;  /* time of the first message that showed it */
	/* claim.c */
	time_ms claim_at;            /* time of the last claim; 0: one is due */
	time_ms echo_since, echo_at; /* the link works since; our last echo */
	time_ms prompt_at; /* arrival of the last echo that was not too late */
	char rival[DIALECT_UUID_SIZE];
	time_ms rival_at;
};

struct mqtt {
	/* `setup` has the pads of mqtt-devices, also those that the port lacks
	 * so far. A dialect's pad is an index into it. */
	struct driver_setup setup;
	int served[PERCH_PADS_MAX]; /* that index by the port's pad; -1: none */
	size_t served_count;
	const struct dialect *dialect;
	void *own; /* state of the dialect */
	struct broker *broker;
	unsigned session; /* broker_session at this poll */
	time_ms now, opened_at;
	time_ms connected_at;       /* when `session` has last changed */
	char id[DIALECT_UUID_SIZE]; /* names this process in claims */
	struct mqtt_pad pads[PERCH_PADS_MAX];
	bool only_holds;    /* see open_to_hold in driver.h */
	bool only_watches;  /* see open_to_watch; `only_holds` is set, too */
	bool has_timetable; /* false: there is no ledger (--try) */
	struct perch_reservation *timetable;
	size_t reservation_count;
	char *topics[DIALECT_TOPICS_MAX];
	size_t topic_count;
};

struct dialect {
	const char *name;
	size_t size; /* bytes of `own`, all zero before `open` */
	/* Read the settings, and call mqtt_subscribe. */
	void (*open)(struct mqtt *m);
	void (*end)(struct mqtt *m); /* NULL: nothing to release */
	/* True if the data folder names an aircraft that is on its way to the
	 * pad, and lands by itself. Called before `open`. NULL: none does. */
	bool (*expects_aircraft)(const struct mqtt *m, size_t pad);
	void (*receive)(struct mqtt *m, const struct broker_message *message,
		const cJSON *json);
	/* `receive` also gets messages that are no JSON object, as NULL. */
	bool reads_garbage;
	/* Write what the device last measured, however old it is. */
	void (*measure)(
		const struct mqtt *m, size_t pad, struct pad_state *out);
	/* As in driver.h. NULL: the device takes any aircraft. */
	void (*list_aircraft)(const struct mqtt *m, struct aircraft_tags *out);
	/* Send the commands that are due. */
	void (*step)(struct mqtt *m, size_t pad);
	/* An earlier process has ordered pads[pad].order. */
	void (*resume)(struct mqtt *m, size_t pad);
};

extern const struct dialect dialect_iso5491, dialect_dji;

/* ---- dialect.c: functions for all dialects ---- */
#define MQTT_FORMAT(n) __attribute__((format(printf, n, n + 1)))
MQTT_FORMAT(2) void mqtt_subscribe(struct mqtt *m, const char *topic, ...);
MQTT_FORMAT(2) bool mqtt_is_topic(const char *text, const char *topic, ...);
/* Publish a message, and delete it. */
MQTT_FORMAT(4)
void mqtt_publish(struct mqtt *m, cJSON *message, enum delivery delivery,
	const char *topic, ...);
/* True if the text can be one level of a topic, and fits DIALECT_ID_SIZE. */
bool mqtt_is_id(const char *text);
/* True if a measurement with this time of the device is new enough. If not, the
 * pad's reason names the difference. */
bool mqtt_is_current(struct mqtt *m, size_t pad, time_ms stamp);
/* True if `at` is less than how_long ms away. The clock may have been set back.
 */
bool mqtt_is_recent(const struct mqtt *m, time_ms at, time_ms how_long);
/* Return a reason in the language of the controller. In each language, it has
 * at most 64 bytes. */
const char *mqtt_localize(const struct mqtt *m, const char *reason);
/* Write the reason that names a field whose value is not understood
 * (message_reader.unclear). The dialect reports PAD_UNKNOWN with it. */
void mqtt_name_unclear(
	const struct mqtt *m, char out[DRIVER_REASON_SIZE], const char *path);
/* End the permission for good: repeating the order does not renew it. */
void mqtt_spend(struct mqtt *m, size_t pad);
/* Do the same, and tell the operator why. */
void mqtt_refuse(struct mqtt *m, size_t pad, const char *reason);
/* True if the reservation's movement is still to come. */
bool mqtt_may_move(const struct perch_reservation *r);
/* Return the pad's first live reservation for this movement, or NULL. */
const struct perch_reservation *mqtt_reservation(
	const struct mqtt *m, size_t pad, const struct movement *movement);
/* True if the movement that was prepared last may still take place. */
bool mqtt_has_next(const struct mqtt *m, size_t pad);
/* Write an id as a UUID, or a random one if `id` is NULL. Return `out`. */
char *mqtt_uuid(char out[DIALECT_UUID_SIZE], const struct perch_id *id);
bool mqtt_is_uuid(const char *text, const struct perch_id *id);

/* ---- claim.c: one controller for a device ---- */
/* Subscribe to the claims, and connect to the broker. */
void claim_connect(struct mqtt *m);
void claim_receive(struct mqtt *m, const struct broker_message *message,
	const cJSON *json);
void claim_step(struct mqtt *m, size_t pad);
/* End the claims at once, as the last will does. */
void claim_end(struct mqtt *m);
/* True if a driver that only holds must send nothing, because another
 * controller may have the devices. */
bool claim_must_be_silent(const struct mqtt *m);
bool claim_has_rival(const struct mqtt *m, size_t pad);
/* True if a command reaches the broker now, and no other controller has claimed
 * the device. Only then may a command let anything move. */
bool claim_holds(const struct mqtt *m, size_t pad);
/* True if a command reaches the broker, however late, and this controller has
 * not given way to a rival. That is enough to keep an aircraft from a pad. */
bool claim_may_stop(const struct mqtt *m, size_t pad);

#endif
