/* mqtt/broker.c -- see broker.h.
 *
 * The thread is our own, so that it can wait in mosquitto_connect.
 * mosquitto_connect_async tries only the first address of a name, and so misses
 * a broker at 127.0.0.1 if "localhost" is also ::1.
 */
#include "mqtt/broker.h"

#include <errno.h>
#include <inttypes.h>
#include <mosquitto.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "config/secret.h"
#include "inet/endpoint.h"
#include "sockets/interrupt.h"
#include "service/log.h"

enum {
	KEEP_ALIVE_S = 5, /* a silent link is noticed after twice this time */
	CONNECT_S = 4,    /* time for one address to accept a connection */
	GREETING_MS =
		10000, /* time from then until the topics are subscribed */
	RETRY_MS = 500,
	HANDSHAKE_MS = 10,
	END_S = 2,
	WAIT_MS = 1000, /* the library checks the keep-alive time this often */
	REFUSED_TOPIC = 0x80, /* MQTT 3.1.1 §3.9.3 */
	WHY_SIZE = 200,
	/* AWS IoT Core closes the connection if one SUBSCRIBE has more. */
	PACKET_TOPICS_MAX = 8,
};

struct broker {
	struct mosquitto *client;
	struct endpoint at;
	char address[ENDPOINT_SIZE]; /* the same, for the log */
	char **topics;
	size_t topic_count;
	pthread_t thread;
	atomic_bool shall_end;
	atomic_uint session;
	int fd;
	struct mosquitto_message taken; /* lent to the caller */
	pthread_mutex_t lock;           /* guards the queue */
	struct mosquitto_message queue[BROKER_QUEUE_MAX];
	size_t first, count;
	/* The lock also guards these. */
	char followed[BROKER_PLACES][BROKER_TOPIC_SIZE];
	bool is_accepted; /* the broker has accepted this connection */
	int followed_ids[BROKER_PLACES]; /* of their SUBSCRIBE packets, or 0 */
	/* Packets with `topics` that have no SUBACK yet. Until there is none,
	 * messages stay in the queue: the caller could not reply to them. */
	size_t unacknowledged;
	/* Only the thread uses these. */
	int *topic_ids; /* at the first topic of each such packet, its id */
	unsigned sessions;
	char why[WHY_SIZE], logged[WHY_SIZE]; /* why the link has failed */
};

/* ---- the thread ---- */

static void on_connect(struct mosquitto *client, void *self, int code)
{
	struct broker *b = self;
	if (code != 0) {
		snprintf(b->why, sizeof(b->why), "%s",
			mosquitto_connack_string(code));
		return;
	}

	pthread_mutex_lock(&b->lock);
	b->is_accepted = true;
	for (size_t i = 0; i < BROKER_PLACES; i++) {
		if (b->followed[i][0] != '\0')
			mosquitto_subscribe(
				client, &b->followed_ids[i], b->followed[i], 1);
	}

	for (size_t i = 0; i < b->topic_count; i += PACKET_TOPICS_MAX) {
		size_t left = b->topic_count - i;

		mosquitto_subscribe_multiple(client, &b->topic_ids[i],
			left < PACKET_TOPICS_MAX ? (int)left
						 : PACKET_TOPICS_MAX,
			b->topics + i, 1, 0, NULL);
		b->unacknowledged++;
	}
	pthread_mutex_unlock(&b->lock);
}

/* Let broker_next return messages again. The caller has the lock. */
static void release_queue(struct broker *b)
{
	b->unacknowledged = 0;
	if (b->count > 0)
		eventfd_write(b->fd, 1);
}

static void check_granted(const char *topic, int granted)
{
	if (granted == REFUSED_TOPIC)
		log_warn("mqtt",
			"the broker refuses the topic %s; give mqtt-user read "
			"access to it in the broker's ACL, and check the "
			"broker's limit of subscriptions per connection",
			topic);
}

static void on_subscribe(struct mosquitto *client, void *self, int id,
	int count, const int *granted)
{
	struct broker *b = self;
	size_t first = 0;
	(void)client;

	pthread_mutex_lock(&b->lock);
	for (size_t i = 0; i < BROKER_PLACES; i++) {
		if (b->followed_ids[i] == id && count > 0) {
			check_granted(b->followed[i], granted[0]);
			b->followed_ids[i] = 0;
		}
	}

	while (first < b->topic_count && b->topic_ids[first] != id)
		first += PACKET_TOPICS_MAX;
	for (size_t i = 0; i < (size_t)count && first + i < b->topic_count; i++)
		check_granted(b->topics[first + i], granted[i]);

	if (first < b->topic_count && b->unacknowledged > 0) {
		b->topic_ids[first] = 0;
		if (--b->unacknowledged == 0) {
			log_info("mqtt", "connected to %s", b->address);
			b->logged[0] = '\0';
			b->session = ++b->sessions;
			release_queue(b);
		}
	}
	pthread_mutex_unlock(&b->lock);
}

/* Only the library's log says why TLS has failed. */
static void on_log(
	struct mosquitto *client, void *self, int level, const char *text)
{
	struct broker *b = self;
	(void)client;
	if (level == MOSQ_LOG_ERR && b->why[0] == '\0')
		snprintf(b->why, sizeof(b->why), "%s", text);
}

static void on_message(struct mosquitto *client, void *self,
	const struct mosquitto_message *message)
{
	struct broker *b = self;
	struct mosquitto_message copy = {0}, dropped = {0};
	(void)client;

	if (message->payloadlen > BROKER_MESSAGE_MAX) {
		log_warn("mqtt",
			"dropped a message of %d bytes: it is too long; the "
			"limit is %d",
			message->payloadlen, BROKER_MESSAGE_MAX);
		return;
	}

	CHECK(mosquitto_message_copy(&copy, message) == MOSQ_ERR_SUCCESS);
	pthread_mutex_lock(&b->lock);
	if (b->count == BROKER_QUEUE_MAX) {
		dropped = b->queue[b->first];
		b->first = (b->first + 1) % BROKER_QUEUE_MAX;
		b->count--;
		if (b->unacknowledged == 0)
			b->session = ++b->sessions;
	}
	b->queue[(b->first + b->count++) % BROKER_QUEUE_MAX] = copy;
	if (b->count == 1)
		eventfd_write(b->fd, 1);
	pthread_mutex_unlock(&b->lock);

	mosquitto_message_free_contents(&dropped);
}

static void log_failure(struct broker *b, int code)
{
	if (b->why[0] == '\0')
		snprintf(b->why, sizeof(b->why), "%s",
			code == MOSQ_ERR_KEEPALIVE
				? "no response to the keep-alive"
				: mosquitto_strerror(code));
	if (strcmp(b->why, b->logged) != 0)
		log_warn("mqtt",
			"no link to the broker %s (%s); check that the broker "
			"is running, and check mqtt-broker, mqtt-user, "
			"mqtt-password, mqtt-ca, mqtt-cert and mqtt-key",
			b->address, b->why);
	memcpy(b->logged, b->why, sizeof(b->logged));
	b->why[0] = '\0';
}

/* On a silent link, the kernel tries for two minutes, with pauses of up to one.
 * The library has no limit for that. Each interruption sends it to the next
 * address.
 */
static int connect_briefly(struct broker *b)
{
	char ip[IP_TEXT_SIZE];
	const char *host =
		endpoint_has_name(&b->at) ? b->at.name : ip_print(ip, b->at.ip);

	timer_t timer = interrupt_begin(CONNECT_S);
	int code = mosquitto_connect(b->client, host, b->at.port, KEEP_ALIVE_S);
	if (code == MOSQ_ERR_ERRNO && errno == EINTR)
		code = MOSQ_ERR_KEEPALIVE;

	interrupt_end(timer);
	return code;
}

/* Receive until the link fails. Return the cause. */
static int serve(struct broker *b)
{
	time_ms limit = clock_monotonic() + GREETING_MS;
	int code = MOSQ_ERR_SUCCESS;

	while (code == MOSQ_ERR_SUCCESS && !b->shall_end) {
		if (b->session == 0 && clock_monotonic() > limit)
			return MOSQ_ERR_KEEPALIVE;
		code = mosquitto_loop(
			b->client, b->session == 0 ? RETRY_MS : WAIT_MS, 1);
		/* Version 2.0.11 does not wait during a TLS handshake. */
		if (b->session == 0)
			poll(NULL, 0, HANDSHAKE_MS);
	}
	return code;
}

static void *run(void *self)
{
	struct broker *b = self;

	while (!b->shall_end) {
		int code = connect_briefly(b);
		if (code == MOSQ_ERR_SUCCESS)
			code = serve(b);

		pthread_mutex_lock(&b->lock);
		b->is_accepted = false;
		b->session = 0;
		release_queue(b);
		pthread_mutex_unlock(&b->lock);
		if (b->shall_end)
			break;
		log_failure(b, code);
		poll(NULL, 0, RETRY_MS);
	}

	/* Send what is left. No DISCONNECT follows, so the will is published.
	 */
	(void)mosquitto_loop_write(b->client, 1);
	return NULL;
}

/* ---- settings ---- */

/* Read the host and the port. Return true for TLS. */
static bool read_url(struct broker *b, const struct options *options)
{
	const char *url = options_text(options, "mqtt-broker");
	bool has_tls = url != NULL && strncmp(url, "mqtts://", 8) == 0;
	char text[2 * ENDPOINT_SIZE];

	if (!has_tls && (url == NULL || strncmp(url, "mqtt://", 7) != 0))
		options_refuse(options, "mqtt-broker",
			"expected mqtts://HOST:PORT, or mqtt://HOST:PORT "
			"without TLS");

	const char *host = url + (has_tls ? 8 : 7),
		   *bracket = strchr(host, ']');
	bool has_port = strchr(bracket != NULL ? bracket : host, ':') != NULL;
	snprintf(text, sizeof(text), "%s%s", host,
		has_port  ? ""
		: has_tls ? ":8883"
			  : ":1883");

	const char *why =
		endpoint_parse_bare(&b->at, view_text(text), ENDPOINT_CONNECT);
	if (why != NULL)
		options_refuse(options, "mqtt-broker", why);
	endpoint_print_bare(b->address, &b->at);
	return has_tls;
}

static void set_user(struct broker *b, const struct options *options)
{
	const char *user = options_text(options, "mqtt-user");
	const char *path = options_text(options, "mqtt-password");
	char password[4096] = "";

	if (path != NULL) {
		if (user == NULL)
			options_refuse(options, "mqtt-user",
				"is required if mqtt-password is set");
		if (!secret_may_send(options_text(options, "mqtt-broker")))
			options_refuse(options, "mqtt-broker",
				"mqtt:// would send the password to another "
				"machine unencrypted; use mqtts://, or a "
				"tunnel that begins at 127.0.0.1");

		const char *why =
			secret_read_file(path, password, sizeof(password));
		if (why != NULL)
			options_refuse(options, "mqtt-password", why);
	}

	if (mosquitto_username_pw_set(b->client, user,
		    path == NULL ? NULL : password) != MOSQ_ERR_SUCCESS)
		options_refuse(options, "mqtt-user", "is not valid UTF-8");
	explicit_bzero(password, sizeof(password));
}

/* Without this, OpenSSL would ask on the terminal. */
static int refuse_passphrase(char *out, int size, int is_writing, void *self)
{
	(void)out, (void)size, (void)is_writing, (void)self;
	return 0;
}

/* Return the file of a setting for TLS, or NULL. */
static const char *tls_file(
	const struct options *options, const char *setting, bool has_tls)
{
	const char *file = options_text(options, setting);

	if (file != NULL && !has_tls)
		options_refuse(options, setting,
			"needs TLS; set mqtt-broker to an address that begins "
			"with mqtts://");
	if (file != NULL && access(file, R_OK) != 0)
		options_refuse(options, setting,
			"cannot read this file; specify a readable file in PEM "
			"format");
	return file;
}

static void set_tls(
	struct broker *b, const struct options *options, bool has_tls)
{
	const char *ca = tls_file(options, "mqtt-ca", has_tls);
	const char *certificate = tls_file(options, "mqtt-cert", has_tls);
	const char *key = tls_file(options, "mqtt-key", has_tls);

	if ((certificate == NULL) != (key == NULL))
		options_refuse(options, key == NULL ? "mqtt-key" : "mqtt-cert",
			"a certificate needs its key: set mqtt-cert and "
			"mqtt-key");

	const char *why = key == NULL ? NULL : secret_check_file(key);
	if (why != NULL)
		options_refuse(options, "mqtt-key", why);
	if (has_tls &&
		mosquitto_tls_set(b->client, ca,
			ca == NULL ? "/etc/ssl/certs" : NULL, certificate, key,
			refuse_passphrase) != MOSQ_ERR_SUCCESS)
		options_refuse(options, "mqtt-ca",
			"specify a readable file with certificates in PEM "
			"format");
}

/* ---- the caller's side ---- */

static void start_thread(struct broker *b)
{
	sigset_t all, old;
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	CHECK(pthread_create(&b->thread, NULL, run, b) == 0);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
}

struct broker *broker_open(const struct broker_setup *setup)
{
	struct broker *b = calloc(1, sizeof(*b));
	char id[24]; /* each broker accepts 23 letters and digits */
	CHECK(b != NULL && setup->topic_count > 0);

	bool has_tls = read_url(b, setup->options);
	snprintf(id, sizeof(id), "perch%016" PRIx64, clock_random());

	mosquitto_lib_init();
	b->client = mosquitto_new(id, true, b);
	b->topics = calloc(setup->topic_count, sizeof(*b->topics));
	b->topic_ids = calloc(setup->topic_count, sizeof(*b->topic_ids));
	b->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	CHECK(b->client != NULL && b->topics != NULL && b->topic_ids != NULL &&
		b->fd >= 0);

	for (; b->topic_count < setup->topic_count; b->topic_count++) {
		const char *topic = setup->topics[b->topic_count];
		CHECK((b->topics[b->topic_count] = strdup(topic)) != NULL);
	}

	set_user(b, setup->options);
	set_tls(b, setup->options, has_tls);
	if (setup->will != NULL)
		CHECK(mosquitto_will_set(b->client, setup->will_topic,
			      (int)strlen(setup->will), setup->will, 1,
			      false) == MOSQ_ERR_SUCCESS);

	mosquitto_threaded_set(b->client, true);
	mosquitto_int_option(b->client, MOSQ_OPT_TCP_NODELAY, 1);
	mosquitto_connect_callback_set(b->client, on_connect);
	mosquitto_subscribe_callback_set(b->client, on_subscribe);
	mosquitto_message_callback_set(b->client, on_message);
	mosquitto_log_callback_set(b->client, on_log);

	pthread_mutex_init(&b->lock, NULL);
	start_thread(b);
	return b;
}

void broker_close(struct broker **broker)
{
	struct broker *b = *broker;
	struct broker_message unread;
	struct timespec limit = {.tv_sec = clock_wall() / 1000 + 1 + END_S};

	if (b == NULL)
		return;

	*broker = NULL;
	b->shall_end = true;
	if (b->session != 0) /* any packet to send wakes the thread */
		(void)mosquitto_unsubscribe(b->client, NULL, b->topics[0]);

	/* A dead network can hold the thread longer. It keeps its memory. */
	if (pthread_timedjoin_np(b->thread, NULL, &limit) != 0) {
		pthread_detach(b->thread);
		return;
	}

	while (broker_next(b, &unread))
		;
	mosquitto_destroy(b->client);
	mosquitto_lib_cleanup();
	for (size_t i = 0; i < b->topic_count; i++)
		free(b->topics[i]);
	free(b->topics);
	free(b->topic_ids);
	close(b->fd);
	free(b);
}

unsigned broker_session(struct broker *broker)
{
	return broker->session;
}

int broker_fd(const struct broker *broker)
{
	return broker->fd;
}

bool broker_next(struct broker *b, struct broker_message *out)
{
	eventfd_t signals;

	mosquitto_message_free_contents(&b->taken);
	b->taken = (struct mosquitto_message){0};

	pthread_mutex_lock(&b->lock);
	if (b->unacknowledged > 0) {
		eventfd_read(b->fd, &signals);
	} else if (b->count > 0) {
		b->taken = b->queue[b->first];
		b->first = (b->first + 1) % BROKER_QUEUE_MAX;
		if (--b->count == 0)
			eventfd_read(b->fd, &signals);
	}
	pthread_mutex_unlock(&b->lock);

	if (b->taken.topic == NULL)
		return false;
	*out = (struct broker_message){
		.topic = b->taken.topic,
		.payload =
			view_of(b->taken.payload, (size_t)b->taken.payloadlen),
		.is_retained = b->taken.retain,
	};
	return true;
}

void broker_follow(struct broker *b, size_t place, const char *topic)
{
	size_t copies = 0;
	CHECK(place < BROKER_PLACES && strlen(topic) < BROKER_TOPIC_SIZE);
	char *old = b->followed[place];

	pthread_mutex_lock(&b->lock);
	for (size_t i = 0; i < BROKER_PLACES; i++)
		copies += strcmp(b->followed[i], old) == 0;
	if (b->is_accepted && old[0] != '\0' && copies == 1)
		(void)mosquitto_unsubscribe(b->client, NULL, old);
	b->followed_ids[place] = 0;
	if (b->is_accepted && topic[0] != '\0')
		(void)mosquitto_subscribe(
			b->client, &b->followed_ids[place], topic, 1);
	snprintf(old, BROKER_TOPIC_SIZE, "%s", topic);
	pthread_mutex_unlock(&b->lock);
}

void broker_publish(struct broker *broker, const char *topic, const char *text,
	enum delivery delivery)
{
	if (delivery == DELIVER_NOW && broker->session == 0)
		return;
	/* With QoS 1, the library says "not connected" and delivers later. */
	(void)mosquitto_publish(broker->client, NULL, topic, (int)strlen(text),
		text, delivery != DELIVER_NOW, delivery == DELIVER_RETAINED);
}
