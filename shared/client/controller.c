/* client/controller.c -- the public calls for heartbeats and readiness
 * (schemas/protocol.md, "Readiness and the lease").
 */
#include <perch/controller.h>

#include <sodium.h>

#include "client/internal.h"
#include "client/voters.h"
#include "client/write.h"
#include "clock/clock.h"
#include "contract/readiness/lease_book.h"

/* The caller gets the rest of a node's LEASE_MS to end its orders. */
enum { TENURE_MS = LEASE_MS - 3000 };

static_assert((int)PERCH_PORT_READY == (int)READINESS_READY &&
		      (int)PERCH_PORT_OTHER == (int)READINESS_OTHER,
	"perch/controller.h and readiness.h list the same states");

const char *perch_port_state_name(enum perch_port_state state)
{
	return readiness_name((unsigned)state < READINESS_STATES
				      ? (enum readiness_state)state
				      : READINESS_OTHER);
}

/* Only a complete call can wait beside other requests. */
static bool is_in_use(const struct perch *client)
{
	return client->calling == NULL && client->in_flight > 0;
}

/* Wait for the next event. False: the round has ended, or was interrupted. */
static bool next_event(struct perch *client, struct voters_round *round,
	struct perch_event *event)
{
	if (round->open == 0)
		return false;
	if (client->calling != NULL)
		return call_next(client->calling->call, event, INT64_MAX);

	client->watch_paused = true;
	perch_next(client, event, -1);
	client->watch_paused = false;
	if (event->type == PERCH_EVENT_WAKE)
		voters_cancel(round, client);
	return event->type != PERCH_EVENT_WAKE;
}

/* ---- heartbeats ---- */

struct lease_tally {
	size_t granted, answered; /* weights */
	unsigned answers, others;
	int64_t other_age_ms;
};

static struct lease_tally exchange(struct perch *client,
	struct perch_tenure *tenure, enum perch_port_state state,
	enum lease_claim claim)
{
	struct lease_tally tally = {.other_age_ms = LEASE_NEVER_MS};
	struct voters_round round = {0};
	struct perch_event event;

	voters_send_heartbeat(&round, client,
		(struct heartbeat){.port = view_text(tenure->port),
			.controller = write_id(&tenure->id),
			.sequence = ++tenure->sequence,
			.state = state,
			.claim = claim,
			.standby = tenure->is_standby});

	while (next_event(client, &round, &event)) {
		size_t weight = voters_weight(client, event.node);

		if (!voters_take(&round, &event) ||
			event.type != PERCH_EVENT_LEASE || weight == 0)
			continue;
		tally.answers++;
		tally.answered += weight;
		tally.granted +=
			event.lease->holder == HOLDER_SENDER ? weight : 0;
		tally.others += event.lease->holder >= HOLDER_OTHER;
		if (event.lease->other_age < tally.other_age_ms)
			tally.other_age_ms = event.lease->other_age;
		if (tally.answered >= voters_quorum(client).weight)
			voters_hurry(&round, client);
	}
	return tally;
}

enum perch_err perch_send_heartbeat(struct perch *client,
	struct perch_tenure *tenure, enum perch_port_state state)
{
	enum err err = ERR_OK;

	(void)write_name(&err, tenure->port);
	if (err != ERR_OK)
		return (enum perch_err)err;
	if (state < PERCH_PORT_READY || state > PERCH_PORT_OTHER)
		return PERCH_ERR_CONFIG;
	if (is_in_use(client))
		return PERCH_ERR_IN_USE;
	if (tenure->sequence == 0)
		randombytes_buf(&tenure->id, sizeof(tenure->id));

	time_ms sent_at = clock_uptime();
	enum lease_claim claim =
		perch_has_lease(tenure) ? LEASE_SERVES : LEASE_ASKS;
	struct lease_tally tally = exchange(client, tenure, state, claim);
	struct voters_quorum quorum = voters_quorum(client);
	bool is_granted = tally.granted >= quorum.weight;

	/* Give a minority's grants back, or two controllers could block each
	 * other for ever. */
	if (is_granted)
		tenure->until = sent_at + TENURE_MS;
	else if (claim == LEASE_ASKS && tally.granted > 0)
		(void)exchange(client, tenure, state, LEASE_DECLINES);

	if (tally.answers < quorum.honest)
		return PERCH_ERR_TIMEOUT;
	tenure->is_taken = !is_granted && tally.others >= quorum.honest;
	tenure->other_age_ms = tally.other_age_ms;
	return PERCH_OK;
}

bool perch_has_lease(const struct perch_tenure *tenure)
{
	return clock_uptime() < tenure->until;
}

/* ---- readiness ---- */

/* `port`, `take_off`: the places of the reader's two verdicts. */
static enum perch_err await_verdict(struct perch *client,
	struct readiness_reader *reader, size_t port, size_t take_off,
	struct perch_port_verdict *out)
{
	struct perch_event event;
	uint64_t denying = 0;

	while (next_event(client, &reader->round, &event)) {
		if (readiness_on_event(reader, client, &event) &&
			event.err == PERCH_ERR_NOT_FOUND && event.node >= 0)
			denying |= UINT64_C(1) << event.node;
	}

	struct readiness_verdict own = readiness_verdict(reader, client, port);
	struct readiness_verdict flight =
		readiness_verdict(reader, client, take_off);
	if (!flight.is_known)
		return conns_are_quorum(client, denying) ? PERCH_ERR_NOT_FOUND
							 : PERCH_ERR_TIMEOUT;
	*out = (struct perch_port_verdict){(enum perch_port_state)own.state,
		readiness_grounds(flight.state), own.has_standby,
		own.has_second};
	return PERCH_OK;
}

enum perch_err perch_read_readiness(
	struct perch *client, const char *port, struct perch_port_verdict *out)
{
	struct readiness_reader reader = {0};
	enum err err = ERR_OK;

	(void)write_name(&err, port);
	if (err != ERR_OK)
		return (enum perch_err)err;
	if (is_in_use(client))
		return PERCH_ERR_IN_USE;

	readiness_read_ports(&reader, client, &port, 1);
	return await_verdict(client, &reader, 0, 0, out);
}

enum perch_err perch_read_destination(struct perch *client,
	const struct perch_id *reservation, uint64_t height,
	struct perch_port_verdict *out)
{
	struct readiness_reader reader = {0};

	if (is_in_use(client))
		return PERCH_ERR_IN_USE;

	readiness_read_flight(&reader, client, reservation, height);
	return await_verdict(client, &reader, READINESS_DESTINATION,
		READINESS_TAKE_OFF, out);
}
