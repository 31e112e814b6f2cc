/* node/rpc/leases.c -- see leases.h. */
#include "node/rpc/leases.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "clock/clock.h"
#include "contract/suspension.h"
#include "contract/readiness/lease_book.h"
#include "contract/readiness/outage.h"
#include "contract/contract.h"
#include "gen/table.h"
#include "node/io/io.h"
#include "node/io/report.h"
#include "service/log.h"

enum {
	BEHIND_RETRY_MS = 10,
	OUTAGES_CHECK_MS = 2000,
	OUTAGES_AT_ONCE = 8,     /* reports in one check */
	PORTS_AT_ONCE = 128,     /* a clearance waits for no more of a check */
	OUTAGE_AGAIN_MS = 60000, /* a report has expired by then */
};

/* 64 bytes, so that no record spans two sectors. */
struct lease_record {
	uint8_t port[KEY_SIZE]; /* the name, padded with zeros */
	struct id holder;
	uint8_t has_heartbeats;
	uint8_t unused[15];
};

struct port_lease {
	struct lease_book book;
	struct lease_record saved;
	struct outage_view outage;
	time_ms report_at; /* earliest time of the next report of `outage` */
	size_t number;     /* 1 + its place in the file; 0: it has none yet */
};

void leases_open(struct leases *leases, const char *directory)
{
	struct lease_record record;
	char path[PATH_MAX + 8];

	snprintf(path, sizeof(path), "%s/leases", directory);
	*leases = (struct leases){
		.fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600)};
	if (leases->fd < 0) {
		log_warn("leases",
			"cannot open %s (%s), so after a restart this node has "
			"no record of which ports send heartbeats; make the "
			"file writable",
			path, strerror(errno));
		return;
	}

	while (read(leases->fd, &record, sizeof(record)) == sizeof(record)) {
		struct port_lease *port =
			key_map_at(&leases->ports, record.port, sizeof(*port));

		port->saved = record;
		port->number = ++leases->records;
		if (record.has_heartbeats != 0)
			port->book = lease_book_resume(
				&record.holder, clock_uptime());
	}
}

void leases_close(struct leases *leases)
{
	if (leases->fd > 0)
		close(leases->fd);
	key_map_free(&leases->ports);
}

static struct lease_record record_of(struct view port)
{
	struct lease_record record = {0};

	memcpy(record.port, port.data, port.size);
	return record;
}

static struct lease_book book_of(const struct leases *leases, struct view name)
{
	struct lease_record record = record_of(name);
	const struct port_lease *port =
		key_map_find(&leases->ports, record.port);

	return port != NULL ? port->book : (struct lease_book){0};
}

/* After an error, the next heartbeat writes the record again. */
static void store(
	struct leases *leases, struct view name, const struct lease_book *book)
{
	struct lease_record record = record_of(name);
	struct port_lease *port =
		key_map_at(&leases->ports, record.port, sizeof(*port));

	port->book = *book;
	record.holder = book->holder;
	record.has_heartbeats = book->state != READINESS_UNKNOWN;
	if (leases->fd < 0 ||
		memcmp(&record, &port->saved, sizeof(record)) == 0)
		return;

	if (port->number == 0)
		port->number = ++leases->records;
	off_t at = (off_t)((port->number - 1) * sizeof(record));
	if (pwrite(leases->fd, &record, sizeof(record), at) == sizeof(record))
		port->saved = record;
}

/* Only the key that the connection has authenticated counts, so nobody can pass
 * on another one's heartbeat. The role `control` is not enough: a spare in a
 * workshop would serve a silent port, and report its pads as empty. A manager
 * may end the heartbeats, because the controller may be gone. */
static bool is_entitled(const struct state *state, const struct query *query)
{
	const struct key *key = &query->sender;
	time_ms now = clock_wall();
	size_t port;

	if (!state_port_find(state, query->beat.port, &port))
		return false;
	return port_has_key(state, port, key, DEVICE_WIRED, now) ||
	       (query->beat.state == READINESS_UNKNOWN &&
		       port_has_key(state, port, key, DEVICE_MANAGE, now));
}

struct lease leases_record(struct leases *leases, const struct state *state,
	const struct query *query)
{
	const struct heartbeat *beat = &query->beat;
	struct lease_book book = book_of(leases, beat->port);
	time_ms now = clock_uptime();
	bool is_granted = false;

	if (is_entitled(state, query)) {
		is_granted = lease_book_record(&book, beat, now);
		store(leases, beat->port, &book);
	}

	return lease_book_answer(&book, beat, is_granted, now);
}

static enum err list_ports(struct readiness *out, struct view *aircraft,
	const struct state *state, struct view body)
{
	struct readiness_query asked;
	struct id id;
	enum err err = readiness_query_decode(&asked, body);

	if (err != ERR_OK)
		return err;
	if (state_height(state) < asked.height)
		return ERR_BUSY;

	if (asked.reservation.size == 0) {
		out->ports_count = asked.ports_count;
		for (size_t i = 0; i < asked.ports_count; i++)
			out->ports[i].port = asked.ports[i];
		return ERR_OK;
	}

	if (asked.reservation.size != sizeof(id))
		return ERR_LENGTH;
	memcpy(&id, asked.reservation.data, sizeof(id));
	if (!flight_landing_ports(state, &id, out))
		return ERR_NOT_FOUND;
	*aircraft = flight_aircraft(state, &id);
	return ERR_OK;
}

void leases_serve_readiness(const struct leases *leases,
	const struct state *state, struct server *server,
	const struct query *query)
{
	struct readiness out;
	struct view aircraft = {0};
	enum err err = list_ports(&out, &aircraft, state, query->body);

	if (err != ERR_OK) {
		server_refuse_until(server, &query->origin, err,
			err == ERR_BUSY ? BEHIND_RETRY_MS : 0);
		return;
	}

	for (size_t i = 0; i < out.ports_count; i++) {
		struct view name = out.ports[i].port;
		struct lease_book book = book_of(leases, name);

		out.ports[i] = lease_book_read(&book, aircraft, clock_uptime());
		out.ports[i].port = name;
		if (state_port_is_suspended(state, name))
			out.ports[i].state = READINESS_KEY;
	}
	server_answer(server, &query->origin, MESSAGE_READINESS,
		readiness_encode(server->body, sizeof(server->body), &out));
}

static void watch_port(
	struct leases *leases, struct io *io, size_t rank, time_ms now)
{
	const struct state *state = io_ledger(io);
	struct record_port found;

	state_port_at(state, rank, &found);
	struct lease_record record = record_of(found.name);
	struct port_lease *port =
		key_map_at(&leases->ports, record.port, sizeof(*port));
	uint64_t readiness =
		state_port_is_suspended(state, found.name)
			? READINESS_KEY
			: lease_book_read(&port->book, view_text(""), now)
				  .state;

	if (!outage_view_update(&port->outage, readiness, now) ||
		leases->reports_left == 0 || now < port->report_at ||
		!io_report_outage(io, rank, port->outage.is_down))
		return;
	port->report_at = now + OUTAGE_AGAIN_MS;
	leases->reports_left--;
}

bool leases_report_outages(struct leases *leases, struct io *io)
{
	const struct state *state = io_ledger(io);
	time_ms now = clock_uptime();

	if (now < leases->outages_at ||
		state_protocol(state).version <
			op_find(OP_REPORT_OUTAGE)->since)
		return false;
	if (leases->next_port == 0)
		leases->reports_left = OUTAGES_AT_ONCE;

	while (leases->next_port < state_port_count(state)) {
		watch_port(leases, io, leases->next_port++, now);
		if (leases->next_port % PORTS_AT_ONCE == 0)
			return true;
	}
	leases->next_port = 0;
	leases->outages_at = now + OUTAGES_CHECK_MS;
	return false;
}
