/* client/voters.c -- see voters.h. */
#include "client/voters.h"

#include <string.h>

#include "base/check.h"
#include "client/confirm.h"
#include "client/host.h"
#include "client/internal.h"
#include "clock/clock.h"
#include "contract/readiness/lease_book.h"

enum {
	ANSWER_MS = 3000,
	/* A node waits so long for a majority (consensus/reads.h). */
	FRESH_MS = 2000,
	CURRENT_MS = LEASE_HEARTBEAT_MS + FRESH_MS, /* until the next lease */
	/* After a quorum, the other voters get so long. */
	STRAGGLER_MS = 250,
};

struct voters_quorum voters_quorum(const struct perch *client)
{
	return (struct voters_quorum){
		confirm_count(client), client->signers.needed};
}

size_t voters_weight(const struct perch *client, int node)
{
	return node < 0 ? 0
			: signers_weight(
				  &client->signers, &client->conns[node].key);
}

void voters_filter_signatures(
	const struct perch *client, struct certified *certified)
{
	size_t kept = 0;

	for (size_t i = 0; i < certified->signatures_count; i++) {
		struct commit_signature each = certified->signatures[i];

		if (signers_weight(&client->signers, &each.signer) > 0)
			certified->signatures[kept++] = each;
	}
	certified->signatures_count = kept;
}

bool voters_take(struct voters_round *round, const struct perch_event *event)
{
	for (size_t i = 0; i < round->open; i++) {
		if (round->requests[i] != event->request)
			continue;
		round->requests[i] = round->requests[--round->open];
		return true;
	}
	return false;
}

void voters_cancel(struct voters_round *round, struct perch *client)
{
	while (round->open > 0)
		perch_abandon(client, round->requests[--round->open]);
}

static void end_by(struct perch *client, struct request *request, time_ms at)
{
	request->deadline = earliest(request->deadline, at);
	requests_check_by(client, at);
}

void voters_hurry(struct voters_round *round, struct perch *client)
{
	for (size_t i = 0; i < round->open; i++) {
		struct request *request =
			request_find(client, round->requests[i]);

		if (request != NULL)
			end_by(client, request,
				clock_monotonic() + STRAGGLER_MS);
	}
}

static void ask_all(struct voters_round *round, struct perch *client,
	uint8_t type, uint8_t answer_type, struct view body, time_ms wait_ms)
{
	time_ms now = clock_monotonic();

	voters_cancel(round, client);
	for (int i = 0; i < (int)client->net.node_count; i++) {
		struct conn *conn = &client->conns[i];
		struct request *request;

		if (voters_weight(client, i) == 0 ||
			request_new(client, &request, REQUEST_USER, type,
				answer_type, body) != ERR_OK)
			continue;
		request->pinned = true;
		request->pin = i;
		round->requests[round->open++] = request->number;
		if (conn->state == PERCH_IDLE)
			conn_open(client, conn);
		request->wait_ms = wait_ms;
		end_by(client, request,
			now + wait_ms + ANSWER_MS + 3 * conn->round_trip);
		conns_send(client, request, now);
	}
}

void voters_send_heartbeat(
	struct voters_round *round, struct perch *client, struct heartbeat beat)
{
	uint8_t body[HEARTBEAT_BYTES_MAX];

	beat.chain = client->chain;
	beat.fresh = 1;
	ask_all(round, client, MESSAGE_HEARTBEAT, MESSAGE_LEASE,
		view_of(body, heartbeat_encode(body, sizeof(body), &beat)),
		FRESH_MS);
}

uint64_t voters_on_lease(struct perch *client, const struct perch_event *event)
{
	if (event->node < 0)
		return 0;

	struct conn *conn = &client->conns[event->node];
	time_ms now = clock_monotonic();
	if (event->type == PERCH_EVENT_LEASE && event->lease->height != 0) {
		conn->current_until = now + CURRENT_MS;
		conn->holder = event->lease->holder < HOLDER_OTHER
				       ? (uint8_t)event->lease->holder
				       : HOLDER_OTHER;
	} else {
		conn->current_until = 0;
		/* A node that is cut off passes no transaction on. */
		conn_avoid(conn, now + CLIENT_BACKOFF_MAX_MS);
	}
	return conn->hello_id;
}

/* ---- readiness ---- */

static void begin(struct readiness_reader *reader, struct perch *client,
	struct readiness_query *query)
{
	uint8_t body[READINESS_QUERY_BYTES_MAX];

	query->chain = client->chain;
	reader->is_flight = query->reservation.size > 0;
	reader->count = reader->is_flight ? READINESS_FLIGHT_VERDICTS
					  : query->ports_count;
	reader->weight = 0;
	memset(reader->votes, 0, sizeof(reader->votes));
	ask_all(&reader->round, client, MESSAGE_READINESS_QUERY,
		MESSAGE_READINESS,
		view_of(body,
			readiness_query_encode(body, sizeof(body), query)),
		0);
}

void readiness_read_ports(struct readiness_reader *reader, struct perch *client,
	const char *const *ports, size_t count)
{
	struct readiness_query query = {.ports_count = count};

	CHECK(count <= READINESS_PORTS_MAX);
	for (size_t i = 0; i < count; i++)
		query.ports[i] = view_text(ports[i]);
	begin(reader, client, &query);
}

void readiness_read_flight(struct readiness_reader *reader,
	struct perch *client, const struct perch_id *reservation,
	uint64_t height)
{
	struct readiness_query query = {.height = height,
		.reservation = view_of(reservation, sizeof(*reservation))};

	begin(reader, client, &query);
}

static struct perch_port_readiness entry_of(
	const struct perch_readiness *answer, size_t index)
{
	return index < answer->ports_count ? answer->ports[index]
					   : (struct perch_port_readiness){0};
}

static void add_votes(
	struct readiness_reader *reader, const struct perch_readiness *answer)
{
	size_t first = reader->is_flight ? READINESS_DESTINATION : 0;

	/* A flight to a field needs no port. */
	if (reader->is_flight && answer->ports_count == 0)
		readiness_vote(
			&reader->votes[READINESS_TAKE_OFF], READINESS_READY);
	else if (reader->is_flight)
		readiness_vote(&reader->votes[READINESS_TAKE_OFF],
			readiness_of_flight(entry_of(answer, 0).state,
				entry_of(answer, 1).state));

	for (size_t i = first; i < reader->count; i++) {
		struct perch_port_readiness entry = entry_of(answer, i - first);

		readiness_vote(&reader->votes[i], entry.state);
		reader->votes[i].standby += entry.standby != 0;
		reader->votes[i].second += entry.second != 0;
	}
}

struct readiness_verdict readiness_verdict(
	const struct readiness_reader *reader, const struct perch *client,
	size_t index)
{
	const struct readiness_votes *votes = &reader->votes[index];
	unsigned honest = confirm_count(client);
	struct readiness_verdict out = {.has_standby = votes->standby >= honest,
		.has_second = votes->second >= honest};

	out.is_known = readiness_count(votes, honest, &out.state);
	return out;
}

/* No later answer can change the verdict "ready". */
static bool may_start(
	const struct readiness_reader *reader, const struct perch *client)
{
	return reader->is_flight &&
	       readiness_verdict(reader, client, READINESS_DESTINATION).state ==
		       READINESS_READY;
}

bool readiness_on_event(struct readiness_reader *reader, struct perch *client,
	const struct perch_event *event)
{
	struct voters_round *round = &reader->round;

	if (!voters_take(round, event))
		return false;
	if (event->type != PERCH_EVENT_READINESS)
		return true;

	add_votes(reader, event->readiness);
	reader->weight += voters_weight(client, event->node);
	if (may_start(reader, client))
		voters_cancel(round, client);
	if (reader->weight >= client->signers.needed)
		voters_hurry(round, client);
	return true;
}
