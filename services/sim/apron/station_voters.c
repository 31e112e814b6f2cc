/* sim/apron/station_voters.c -- four voters with the real record of heartbeats.
 * During STATION_LIED_TO, the last one lies. */
#include <string.h>

#include "gen/export.h"
#include "station_state.h"

static const struct voters_quorum QUORUM = {
	.honest = STATION_FEEDS, .weight = ARCHIVE_VOTERS - 1};

static bool lies(const struct station *station, size_t node)
{
	return node == ARCHIVE_VOTERS - 1 &&
	       station->now < station->until[STATION_LIED_TO];
}

/* The liar grants the lease to everybody or to nobody, and its clock is an hour
 * wrong. */
struct port_lease_answer station_voter_answer(
	struct station *station, size_t node, const struct heartbeat *beat)
{
	struct lease_book *book =
		&station->config.archive->leases[station->config.number][node];
	bool is_granted = lease_book_record(book, beat, station->now);
	struct lease lease =
		lease_book_answer(book, beat, is_granted, station->now);
	struct port_lease_answer out = {
		{{(uint8_t)node}}, 1, QUORUM, (time_ms)beat->sequence};
	time_ms time = station->now;

	if (lies(station, node)) {
		bool grants = station->until[STATION_LIED_TO] % 4 < 2;

		lease.holder = grants ? HOLDER_SENDER : HOLDER_SERVING;
		lease.standby = lease.second = !grants;
		lease.other_age = LEASE_NEVER_MS;
		time += grants ? LEASE_NEVER_MS : -LEASE_NEVER_MS;
	}
	lease.time = (uint64_t)time;
	lease_export(&out.lease, &lease);
	return out;
}

static uint64_t state_of(const struct station *station, size_t node,
	const struct readiness *flight, struct view aircraft, size_t index)
{
	const struct sim_archive *archive = station->config.archive;
	uint32_t port;

	if (index >= flight->ports_count ||
		!state_port_number(
			archive->state, flight->ports[index].port, &port))
		return READINESS_UNKNOWN;
	return lease_book_read(
		&archive->leases[port][node], aircraft, station->now)
		.state;
}

struct readiness_verdict station_voters_read(
	const struct station *station, const struct perch_id *take_off)
{
	struct readiness_verdict out = {0};
	struct readiness_votes votes = {0};
	struct id id;
	struct readiness flight;

	memcpy(&id, take_off, sizeof(id));

	if (!flight_landing_ports(station->config.archive->state, &id, &flight))
		return out;

	struct view aircraft =
		flight_aircraft(station->config.archive->state, &id);
	for (size_t node = 0; node < ARCHIVE_VOTERS; node++) {
		uint64_t state = readiness_of_flight(
			state_of(station, node, &flight, aircraft, 0),
			state_of(station, node, &flight, aircraft, 1));

		if (lies(station, node))
			state = readiness_grounds(state) ? READINESS_READY
							 : READINESS_SILENT;
		readiness_vote(&votes, state);
	}
	out.is_known = readiness_count(&votes, QUORUM.honest, &out.state);
	return out;
}
