/* web/model/readings.c -- see readings.h. */
#include "readings.h"

#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	WATCH_MS = 15000, /* a batch is watched for so long after a request */
	WATCHED_PERIOD_MS = 1000,
	PERIOD_MS = 5000,
	/* Each batch makes the periods longer: 16,384 ports are read in 37 s,
	 * and in 3.6 s if all are watched. */
	BATCH_MS = 250,
	WATCHED_BATCH_MS = 20,
	FLIGHT_GAP_MS = 250, /* between two queries about flights */
};

static bool is_due(const struct reading_batch *batch, size_t count, time_ms now)
{
	time_ms period_ms =
		now < batch->watched_until
			? WATCHED_PERIOD_MS + WATCHED_BATCH_MS * (time_ms)count
			: PERIOD_MS + BATCH_MS * (time_ms)count;

	return batch->open == NULL &&
	       (batch->read_at == 0 || now - batch->read_at >= period_ms);
}

static struct open_reading *find_unused(struct readings *readings)
{
	for (size_t i = 0; i < READINGS_OPEN_MAX; i++) {
		if (readings->open[i].reader.round.open == 0)
			return &readings->open[i];
	}
	return NULL;
}

static void begin(struct open_reading *open, struct perch *client,
	const struct state *state, size_t first)
{
	const char *names[READINESS_PORTS_MAX];
	struct record_port port;
	size_t count = 0;

	memset(open->ports, 0, sizeof(open->ports));
	for (; count < READINESS_PORTS_MAX &&
		first + count < state_port_count(state);
		count++) {
		state_port_at(state, first + count, &port);
		memcpy(open->ports[count], port.name.data, port.name.size);
		names[count] = open->ports[count];
	}
	readiness_read_ports(&open->reader, client, names, count);
}

static void finish_if_ended(struct readings *readings,
	const struct perch *client, const struct open_reading *open)
{
	if (open->reader.round.open > 0)
		return;

	for (size_t i = 0; i < open->reader.count; i++) {
		struct readiness_verdict *verdict = key_map_at(
			&readings->verdicts, (const uint8_t *)open->ports[i],
			sizeof(*verdict));
		struct readiness_verdict read =
			readiness_verdict(&open->reader, client, i);

		/* A missed reading must not end an alert. */
		if (read.is_known || !readiness_is_fault(verdict->state))
			*verdict = read;
	}
	for (size_t i = 0; i < READINGS_BATCHES_MAX; i++) {
		if (readings->batches[i].open == open)
			readings->batches[i].open = NULL;
	}
}

/* The watched flights take turns. */
static void read_flight(
	struct readings *readings, struct perch *client, time_ms now)
{
	const struct flight_reading *last = readings->last_flight;
	struct flight_reading *next = NULL;

	if (readings->flight_reader.round.open > 0 ||
		(last != NULL && now - last->read_at < FLIGHT_GAP_MS))
		return;

	for (size_t i = 0; i < READINGS_FLIGHTS_MAX; i++) {
		struct flight_reading *flight = &readings->flights[i];

		if (now < flight->watched_until &&
			(next == NULL || flight->read_at < next->read_at))
			next = flight;
	}
	if (next == NULL || now - next->read_at < WATCHED_PERIOD_MS)
		return;

	next->read_at = now;
	readings->last_flight = next;
	readiness_read_flight(
		&readings->flight_reader, client, &next->take_off, 0);
}

static void take_flight(struct readings *readings, struct perch *client,
	const struct perch_event *event)
{
	struct readiness_reader *reader = &readings->flight_reader;

	if (!readiness_on_event(reader, client, event) ||
		reader->round.open > 0)
		return;

	for (size_t i = 0; i < 2; i++) {
		struct readiness_verdict read = readiness_verdict(
			reader, client, READINESS_DESTINATION + i);

		readings->last_flight->is_unlisted[i] =
			read.state == READINESS_UNLISTED;
	}
}

void readings_work(struct readings *readings, struct perch *client,
	const struct state *state)
{
	size_t count = (state_port_count(state) + READINESS_PORTS_MAX - 1) /
		       READINESS_PORTS_MAX;
	struct open_reading *open = find_unused(readings);
	time_ms now = clock_monotonic();

	CHECK(count <= READINGS_BATCHES_MAX);
	for (size_t i = 0; i < count && open != NULL; i++) {
		size_t at = readings->turn = (readings->turn + 1) % count;
		struct reading_batch *batch = &readings->batches[at];

		if (!is_due(batch, count, now))
			continue;
		batch->read_at = now;
		batch->open = open;
		begin(open, client, state, at * READINESS_PORTS_MAX);
		finish_if_ended(readings, client, open);
		open = find_unused(readings);
	}
	read_flight(readings, client, now);
}

void readings_take(struct readings *readings, struct perch *client,
	const struct perch_event *event)
{
	for (size_t i = 0; i < READINGS_OPEN_MAX; i++) {
		struct open_reading *open = &readings->open[i];

		if (readiness_on_event(&open->reader, client, event))
			finish_if_ended(readings, client, open);
	}
	take_flight(readings, client, event);
}

void readings_free(struct readings *readings)
{
	key_map_free(&readings->verdicts);
}

struct readiness_verdict readings_find(
	const struct readings *readings, struct view port)
{
	uint8_t name[KEY_SIZE] = {0};

	CHECK(port.size <= sizeof(name));
	memcpy(name, port.data, port.size);

	const struct readiness_verdict *verdict =
		key_map_find(&readings->verdicts, name);
	return verdict != NULL ? *verdict : (struct readiness_verdict){0};
}

struct readiness_verdict readings_watch(
	struct readings *readings, const struct state *state, struct view port)
{
	size_t index;

	if (state_port_find(state, port, &index))
		readings->batches[index / READINESS_PORTS_MAX].watched_until =
			clock_monotonic() + WATCH_MS;
	return readings_find(readings, port);
}

const struct flight_reading *readings_watch_flight(
	struct readings *readings, const struct perch_id *take_off)
{
	struct flight_reading *unused = NULL;
	time_ms now = clock_monotonic();

	for (size_t i = 0; i < READINGS_FLIGHTS_MAX; i++) {
		struct flight_reading *flight = &readings->flights[i];

		if (now >= flight->watched_until) {
			if (flight != readings->last_flight)
				unused = flight;
		} else if (memcmp(&flight->take_off, take_off,
				   sizeof(*take_off)) == 0) {
			flight->watched_until = now + WATCH_MS;
			return flight;
		}
	}

	if (unused != NULL)
		*unused = (struct flight_reading){
			*take_off, .watched_until = now + WATCH_MS};
	return unused;
}
