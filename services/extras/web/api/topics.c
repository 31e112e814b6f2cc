/* web/api/topics.c -- a stream that reports which chosen topics have changed.
 *
 * A topic, such as a port, has a version that is read from the present state.
 * The stream sends those that differ from the last ones that it has sent. So it
 * needs no list of operations and no history, and a reader that is slow or
 * comes back misses nothing. The reader then asks for the data itself.
 */
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "contract/keys.h"
#include "contract/versions.h"
#include "http/stream.h"
#include "web/events/outlet.h"
#include "web/request.h"

enum { TOPICS_MAX = 128, TOPIC_TEXT_MAX = 80, HEARTBEAT_MS = 3000 };

struct watched_topic {
	char text[TOPIC_TEXT_MAX + 1];
	const struct watch_kind *kind;
	union {
		struct key key;
		struct id id;
		struct view name; /* a part of `text` */
	} of;
	bool is_sent;
	uint64_t version; /* the one that was sent */
};

struct watch_kind {
	const char *prefix;
	size_t bytes; /* size of the key or id that follows; 0: a name follows
		       */
	/* Return 0 for something that does not exist yet. */
	uint64_t (*version)(struct web *web, const struct watched_topic *topic);
};

struct topic_reader {
	struct web *web;
	struct outlet outlet;
	time_ms heartbeat_at;
	bool was_working; /* the value in the last heartbeat */
	bool is_due;      /* no comparison has followed that heartbeat yet */
	size_t count;
	struct watched_topic topics[];
};

/* ---- topics ---- */

static uint64_t party_version(
	struct web *web, const struct watched_topic *topic)
{
	const struct state *state = web->replay.state;
	uint32_t party;

	if (!state_key(state, &topic->of.key, &party, NULL))
		return 0;
	return state_party_version(state, party) ^
	       state_protocol(state).version;
}

static uint64_t flights_version(
	struct web *web, const struct watched_topic *topic)
{
	return flight_index_version(web->flights, &topic->of.key);
}

static uint64_t flight_version(
	struct web *web, const struct watched_topic *topic)
{
	return flight_index_aircraft_version(web->flights, &topic->of.id);
}

static uint64_t port_version(struct web *web, const struct watched_topic *topic)
{
	const struct state *state = web->replay.state;
	uint32_t port;

	if (!state_port_number(state, topic->of.name, &port))
		return 0;
	return state_port_version(state, port) ^
	       (uint64_t)readings_watch(&web->readings, state, topic->of.name)
		       .state;
}

static uint64_t timetable_version(
	struct web *web, const struct watched_topic *topic)
{
	const struct state *state = web->replay.state;
	uint32_t port;

	if (!state_port_number(state, topic->of.name, &port))
		return 0;
	return state_timetable_version(state, port);
}

static const struct watch_kind kinds[] = {
	{"party/", sizeof(struct key), party_version},
	{"flights/", sizeof(struct key), flights_version},
	{"flight/", sizeof(struct id), flight_version},
	{"port/", 0, port_version},
	{"timetable/", 0, timetable_version},
};

/* `out` has zeros. */
static bool parse_topic(struct watched_topic *out, struct view text)
{
	if (text.size > TOPIC_TEXT_MAX)
		return false;
	memcpy(out->text, text.data, text.size);

	for (size_t i = 0; i < sizeof(kinds) / sizeof(*kinds); i++) {
		size_t size = strlen(kinds[i].prefix);
		const char *rest = out->text + size;

		if (strncmp(out->text, kinds[i].prefix, size) != 0)
			continue;
		out->kind = &kinds[i];
		if (kinds[i].bytes > 0)
			return perch_unhex(&out->of, kinds[i].bytes, rest) ==
			       PERCH_OK;
		out->of.name = view_text(rest);
		return out->of.name.size <= PERCH_NAME_MAX;
	}
	return false;
}

/* Return a reader of the topics in a list with commas, or NULL if it is wrong.
 */
static struct topic_reader *parse_topics(const char *list)
{
	size_t count = list[0] != '\0';

	for (const char *at = list; *at != '\0'; at++)
		count += *at == ',';
	if (count > TOPICS_MAX)
		return NULL;

	struct topic_reader *reader =
		calloc(1, sizeof(*reader) + count * sizeof(*reader->topics));
	CHECK(reader != NULL);
	while (reader->count < count) {
		struct view text = view_of(list, strcspn(list, ","));

		if (!parse_topic(&reader->topics[reader->count++], text)) {
			free(reader);
			return NULL;
		}
		list += text.size + 1;
	}
	return reader;
}

/* ---- the stream ---- */

static void push_heartbeat(struct topic_reader *reader, bool is_working)
{
	const struct hash *network = &reader->web->monitor.genesis->network;
	struct json *json = json_start();

	json_hex(json, "network", view_of(network, sizeof(*network)));
	json_number(json, "now", clock_wall());
	json_bool(json, "working", is_working);
	outlet_set(&reader->outlet, "heartbeat", json);

	reader->heartbeat_at = clock_monotonic() + HEARTBEAT_MS;
	reader->was_working = is_working;
	reader->is_due = true;
}

static void push_changes(struct topic_reader *reader)
{
	struct json *json = json_start();
	bool has_changed = false;

	json_array(json, "topics");
	for (size_t i = 0; i < reader->count; i++) {
		struct watched_topic *topic = &reader->topics[i];
		uint64_t version = topic->kind->version(reader->web, topic);

		if (topic->is_sent && version == topic->version)
			continue;
		topic->is_sent = has_changed = true;
		topic->version = version;
		json_object(json, NULL);
		json_text(json, "topic", topic->text);
		json_hex(json, "version", view_of(&version, sizeof(version)));
		json_end(json);
	}
	json_end(json);

	if (has_changed)
		outlet_set(&reader->outlet, "changed", json);
	reader->is_due = false;
}

/* A throttled client gets its changes only after each heartbeat. */
static void push(struct topic_reader *reader)
{
	const struct monitor *monitor = &reader->web->monitor;
	bool needs_heartbeat = clock_monotonic() >= reader->heartbeat_at;

	if (!needs_heartbeat && !reader->is_due &&
		!outlet_is_admitted(&reader->outlet, CONCURRENCY_NONE))
		return;

	uint64_t begun_us = clock_monotonic_us();
	struct quorum quorum = monitor_quorum(monitor);
	bool is_working =
		!web_is_stale(reader->web) && quorum.up >= quorum.needed;

	if (!reader->is_due &&
		(needs_heartbeat || is_working != reader->was_working))
		push_heartbeat(reader, is_working);
	else
		push_changes(reader);
	outlet_charge(&reader->outlet, begun_us);
}

static int64_t on_read(void *context, char *out, size_t size)
{
	struct topic_reader *reader = context;

	if (reader->outlet.text == NULL)
		push(reader);
	return outlet_read(&reader->outlet, out, size);
}

static void on_free(void *context)
{
	struct topic_reader *reader = context;

	free(reader->outlet.text);
	free(reader);
}

static void serve_topics(struct http_request *request)
{
	const char *list = http_parameter(request, "watch");
	struct topic_reader *reader = parse_topics(list != NULL ? list : "");

	if (reader == NULL) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"watch: expected up to %d topics, separated by commas, "
			"of the forms party/KEY, flights/KEY, flight/ID, "
			"port/NAME and timetable/NAME",
			TOPICS_MAX);
		return;
	}
	if (!http_stream_has_room(request)) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "full",
			"%d readers are connected, which is the limit; close "
			"some streams, or start another perch-web",
			STREAMS_MAX);
		free(reader);
		return;
	}

	reader->web = web_of(request);
	reader->outlet.rates = &reader->web->rates;
	reader->outlet.ticket.client = request->ticket.client;
	http_respond_stream(request, "text/event-stream",
		(struct http_source){on_read, on_free, reader});
}

const struct web_route routes_topics[] = {
	{{"GET", "/api/v1/events/topics"}, serve_topics, .is_urgent = true},
	{{0}},
};
