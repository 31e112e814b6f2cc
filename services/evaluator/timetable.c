/* evaluator/timetable.c -- answers queries for a port's timetable.
 *
 * A long timetable does not fit into one answer, and new blocks come while a
 * client reads the next pages. So the evaluator copies the timetable for this
 * client, and all pages are of one height: that of the first page, or of the
 * port's proof if the client has asked for it before. Without this, no page
 * would match the proof while the port changes often.
 *
 * A client has one copy. If all copies take too much memory, the key with the
 * largest ones loses its oldest. Its clients then read the newest state.
 */
#include "evaluator.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	PAGE_MAX = 64, /* number of reservations in an answer */
	LATE_MAX = PAGE_MAX / 2,
	FRAME_BYTES = AS_OF_BYTES_MAX + 8, /* bytes beside the records */
	UNPROVED_MAX = 2048, /* reservations in a copy that no proof covers */
	COPY_MS = 10000,     /* how long a copy waits for the next query */
	COPIES_BYTES_MAX = 64 << 20,
};

_Static_assert(FRAME_BYTES + RECORD_PORT_BYTES_MAX +
			       (LATE_MAX + 2) * RECORD_RESERVATION_BYTES_MAX <=
		       ENVELOPE_BODY_BYTES_MAX,
	"each page gets past the late reservations");

struct copy {
	TAILQ_ENTRY(copy) link;
	uint32_t client;  /* number of the connection */
	struct key party; /* the client's share.party */
	time_ms used_at;
	struct as_of as_of;
	time_ms next; /* `from` of the query that continues here */
	size_t at;    /* position of the next reservation in `bytes` */
	bool is_cut;  /* the timetable has more reservations than the copy */
	size_t size, room, port_size;
	uint8_t bytes[]; /* the record of the port, then the reservations */
};

/* ---- storing copies ---- */

static size_t *bytes_of(struct copies *copies, const struct key *party)
{
	return key_map_at(&copies->parties, party->bytes, sizeof(size_t));
}

static void drop(struct copies *copies, struct copy *copy)
{
	if (copy == NULL)
		return;
	copies->of_client[copy->client % BUS_CLIENTS_MAX] = NULL;
	copies->bytes -= copy->room;
	*bytes_of(copies, &copy->party) -= copy->room;
	TAILQ_REMOVE(&copies->all, copy, link);
	free(copy);
}

static bool is_over(const struct copy *copy, time_ms now)
{
	return now - copy->used_at > COPY_MS;
}

/* Drop the oldest copy if its time is over, or else the oldest one of the party
 * whose copies take the most memory. All clients that are not enrolled count as
 * one. */
static void make_room(struct copies *copies, time_ms now)
{
	struct copy *worst = TAILQ_FIRST(&copies->all), *copy;
	size_t most = 0;

	if (is_over(worst, now)) {
		drop(copies, worst);
		return;
	}
	TAILQ_FOREACH (copy, &copies->all, link) {
		size_t sum = *bytes_of(copies, &copy->party);
		if (sum > most) {
			worst = copy;
			most = sum;
		}
	}
	drop(copies, worst);
}

static struct copy **place_of(
	struct evaluator *evaluator, const struct origin *origin)
{
	return &evaluator->copies.of_client[origin->client % BUS_CLIENTS_MAX];
}

/* Return a writer for one more record at the end of the copy. */
static struct wire_writer extend(struct copy **copy, size_t bytes_max)
{
	struct copy *old = *copy;
	if (old->room - old->size < bytes_max) {
		size_t room = 2 * old->room + bytes_max;
		*copy = realloc(old, sizeof(*old) + room);
		CHECK(*copy != NULL);
		(*copy)->room = room;
	}
	return wire_writer_of((*copy)->bytes + (*copy)->size, bytes_max);
}

static void extended(struct copy *copy, const struct wire_writer *writer)
{
	CHECK(!writer->failed);
	copy->size += writer->used;
}

/* Count the reservations that are over at `from`, but whose aircraft is still
 * in the air or on the pad. */
static size_t count_late(const struct state *state, size_t port, time_ms from)
{
	struct record_reservation record;
	uint64_t cursor = 0;
	size_t count = 0;
	while (state_timetable_next(state, port, from, &cursor, &record) &&
		(time_ms)record.start < from)
		count += (time_ms)record.end <= from;
	return count;
}

/* Copy the reservations that a query from this time gets. If a client has lost
 * its copy, it asks again from the start of the last reservation. Many aircraft
 * can be late then. So only LATE_MAX of them are copied: otherwise they could
 * fill the answer, and the client would not get on. */
static struct copy *copy_timetable(const struct state *state, size_t port,
	time_ms from, uint64_t cursor, size_t count_max)
{
	struct copy *copy = calloc(1, sizeof(*copy));
	struct record_port port_record;
	struct record_reservation record;

	CHECK(copy != NULL);
	state_port_at(state, port, &port_record);
	struct wire_writer writer = extend(&copy, RECORD_PORT_BYTES_MAX);
	record_port_write(&writer, &port_record);
	extended(copy, &writer);
	copy->at = copy->port_size = copy->size;

	size_t late = count_late(state, port, from);
	while (state_timetable_next(state, port, from, &cursor, &record)) {
		if ((time_ms)record.end <= from && late-- > LATE_MAX)
			continue;
		copy->is_cut = count_max-- == 0;
		if (copy->is_cut)
			break;
		writer = extend(&copy, RECORD_RESERVATION_BYTES_MAX);
		record_reservation_write(&writer, &record);
		extended(copy, &writer);
	}

	copy->next = from;
	return copy;
}

static void keep(struct evaluator *evaluator, const struct query *query,
	struct copy *copy)
{
	struct copy **place = place_of(evaluator, &query->origin);
	struct copies *copies = &evaluator->copies;

	copy->client = query->origin.client;
	copy->party = query->share.party;
	copy->used_at = clock_monotonic();
	copy->as_of = as_of_newest(evaluator);

	drop(copies, *place);
	while (copies->bytes > 0 &&
		(copies->bytes + copy->room > COPIES_BYTES_MAX ||
			is_over(TAILQ_FIRST(&copies->all), copy->used_at)))
		make_room(copies, copy->used_at);
	if (copies->bytes == 0)
		TAILQ_INIT(&copies->all);
	TAILQ_INSERT_TAIL(&copies->all, copy, link);
	copies->bytes += copy->room;
	*bytes_of(copies, &copy->party) += copy->room;
	*place = copy;
}

void timetable_copy(struct evaluator *evaluator, const struct query *query,
	size_t port, time_ms from, size_t count_max)
{
	keep(evaluator, query,
		copy_timetable(
			evaluator->newest->state, port, from, 0, count_max));
}

void timetable_copy_rest(struct evaluator *evaluator, const struct query *query,
	size_t port, time_ms last, size_t count)
{
	struct copy *copy = copy_timetable(evaluator->newest->state, port, 0,
		state_timetable_cursor(last + 1), count);

	copy->next = last;
	keep(evaluator, query, copy);
}

/* ---- answering ---- */

/* True if this query continues to read the copy. */
static bool continues(const struct copy *copy, const struct query *query)
{
	struct wire_reader reader;
	struct record_port port;
	if (copy == NULL || copy->client != query->origin.client ||
		copy->next != (time_ms)query->timetable.from ||
		is_over(copy, clock_monotonic()))
		return false;
	reader = wire_reader_of(view_of(copy->bytes, copy->size));
	record_port_read(&reader, &port);
	return view_equal(port.name, query->timetable.port);
}

enum err timetable_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct copy **place = place_of(evaluator, &query->origin);
	struct timetable found = {0};
	size_t port;

	if (!continues(*place, query)) {
		if (!state_port_find(evaluator->newest->state,
			    query->timetable.port, &port))
			return ERR_NOT_FOUND;
		timetable_copy(evaluator, query, port,
			(time_ms)query->timetable.from, UNPROVED_MAX);
	}

	struct copy *copy = *place;
	struct wire_reader reader =
		wire_reader_of(view_of(copy->bytes, copy->size));
	found.as_of = copy->as_of;
	record_port_read(&reader, &found.port);

	/* A port with many stops and closures leaves room for fewer. */
	size_t room = out->size - out->used - FRAME_BYTES - copy->port_size;
	const uint8_t *first = copy->bytes + copy->at;

	reader.at = first;
	while (reader.at < reader.end && found.reservations_count < PAGE_MAX &&
		(size_t)(reader.at - first) + RECORD_RESERVATION_BYTES_MAX <=
			room)
		record_reservation_read(&reader,
			&found.reservations[found.reservations_count++]);
	CHECK(reader.err == ERR_OK);

	found.more = reader.at < reader.end || copy->is_cut;
	timetable_write(out, &found);

	copy->at = (size_t)(reader.at - copy->bytes);
	copy->used_at = clock_monotonic();
	if (reader.at < reader.end)
		copy->next = (time_ms)found
				     .reservations[found.reservations_count - 1]
				     .start;
	else
		drop(&evaluator->copies, copy);
	return ERR_OK;
}

void timetable_close(struct evaluator *evaluator)
{
	struct copies *copies = &evaluator->copies;

	while (copies->bytes > 0)
		drop(copies, TAILQ_FIRST(&copies->all));
	key_map_free(&copies->parties);
}
