/* mqtt/broker.h -- a connection to an MQTT broker, which heals itself.
 *
 * A thread connects, subscribes and receives, so that no call here waits for a
 * name server or a dead link. Each connection is a clean session of MQTT 3.1.1
 * with a random client id: the broker keeps no old messages for it, and two
 * programs never throw each other out. The log says when the link fails, and
 * why. The thread takes the signal SIGRTMIN for itself.
 */
#ifndef PERCH_MQTT_BROKER_H
#define PERCH_MQTT_BROKER_H

#include "service/options.h"

enum {
	BROKER_MESSAGE_MAX = 1 << 16, /* bytes; longer messages are dropped */
	BROKER_QUEUE_MAX =
		512, /* unread messages; then the oldest is dropped */
	BROKER_TOPIC_SIZE = 256,
	BROKER_PLACES = 64, /* topics that can change (broker_follow) */
};

/* Rows for a program's table of settings. */
/* clang-format off */
#define BROKER_SETTINGS \
	{"mqtt-broker", "URL", \
		"MQTT broker, like mqtts://broker.example:8883 (TLS) or " \
		"mqtt://127.0.0.1:1883"}, \
	{"mqtt-user", "NAME", "user name at the MQTT broker"}, \
	{"mqtt-password", "FILE", "file with the password of --mqtt-user in its first line. A broker on another machine needs mqtts://"}, \
	{"mqtt-ca", "FILE", \
		"CA certificates that sign the broker's certificate, in PEM (default: the system's CAs)"}, \
	{"mqtt-cert", "FILE", \
		"TLS client certificate in PEM, if the broker requires one"}, \
	{"mqtt-key", "FILE", "private key of --mqtt-cert in PEM, without a passphrase"}
#define TELEMETRY_SETTING \
	{"mqtt-telemetry", "TOPIC", \
		"topic of the ports' telemetry. A topic level that consists of + is a placeholder for each port's id (default: dt/dadc/hitachi/droneport/information)", \
		"dt/dadc/hitachi/droneport/information"}
/* clang-format on */

struct broker;

struct broker_setup {
	const struct options *options; /* with BROKER_SETTINGS */
	const char *const *topics;     /* to subscribe to; copied */
	size_t topic_count;
	/* The broker publishes this when the link ends. NULL: no last will. */
	const char *will_topic, *will;
};

struct broker_message {
	const char *topic;
	struct view payload;
	bool is_retained; /* the broker has stored it, perhaps for years */
};

enum delivery {
	/* QoS 0: lost if the link is down, so it never arrives much later. */
	DELIVER_NOW,
	/* QoS 1: also after an outage, and perhaps twice. Send it once. */
	DELIVER_SURELY,
	DELIVER_RETAINED, /* the same, and to each later subscriber */
};

/* Begin to connect. A wrong setting ends the program; a broker that is down is
 * no error. */
struct broker *broker_open(const struct broker_setup *setup);
/* This takes three seconds at most. */
void broker_close(struct broker **broker);

/* Return 0 while the link is down. Else return a number that changes whenever
 * messages may have been lost. */
unsigned broker_session(struct broker *broker);
/* Return a descriptor that is readable until broker_next has returned false. */
int broker_fd(const struct broker *broker);
/* Take the oldest message, which is valid until the next call. Return false if
 * there is none. */
bool broker_next(struct broker *broker, struct broker_message *out);
/* Subscribe to a topic that was not known at the start, instead of the one that
 * had this place. "": none. Several places may have the same topic. */
void broker_follow(struct broker *broker, size_t place, const char *topic);
void broker_publish(struct broker *broker, const char *topic, const char *text,
	enum delivery delivery);

#endif
