/* sim/apron/station_voters.c -- four voters with the real record of heartbeats.
 * During STATION_LIED_TO, the last one lies. */
#include <string.h>

#include "gen/export.h"
#include "station_state.h"

static const struct voters_quorum QUORUM = {
	.honest = STATION_FEEDS, .weight = ARCHIVE_VOTERS - 1};

static bool has(const struct station *station, enum station_trouble trouble)
{
	return station->now < station->until[trouble];
}

bool station_voter_is_reached(const struct station *station, size_t node)
{
	return !has(station, STATION_NARROWED) || node == STATION_FIRST_VOTER ||
	       node == STATION_LIAR;
}

bool station_voter_lies(const struct station *station, size_t node)
{
	return node == STATION_LIAR && has(station, STATION_LIED_TO);
}

time_ms station_voter_confirmed_from(const struct station *station, size_t node)
{
	time_ms from = station->config.archive->leaderless_until;
	time_ms isolated = station->until[STATION_ISOLATED];

	if (station_voter_lies(station, node))
		return 0;
	return node == STATION_FIRST_VOTER && isolated > from ? isolated : from;
}

/* ---- troubles ---- */

static void starve(struct station *station, time_ms until)
{
	until = earlier_of(until, station->until[STATION_NARROWED]);
	if (until > station->now && until > station->until[STATION_STARVED])
		station->until[STATION_STARVED] = until;
}

/* The voters restart in turn. A liar restarts when it is repaired. */
void station_voters_disturb(
	struct station *station, enum station_trouble trouble)
{
	const time_ms *until = station->until;

	for (time_ms i = 0; trouble == STATION_UNFED && i < ARCHIVE_VOTERS; i++)
		station->voters[i].restart_at =
			station->now +
			(until[trouble] - station->now) * i / ARCHIVE_VOTERS;
	if (trouble == STATION_LIED_TO)
		station->lied_from = station->config.archive->height;
	if (has(station, STATION_LIED_TO))
		station->voters[STATION_LIAR].restart_at =
			until[STATION_LIED_TO];

	starve(station, until[STATION_LIED_TO]);
	starve(station, until[STATION_ISOLATED]);
	starve(station, until[STATION_UNFED]);
	if (station->has_standby)
		starve(station, INT64_MAX);
}

/* ---- leases ---- */

static void restart_if_due(struct station *station, struct station_voter *voter)
{
	if (voter->restart_at == 0 || station->now < voter->restart_at)
		return;
	*voter = (struct station_voter){voter->connection + 1,
		archive_height_at(station->config.archive, voter->restart_at)};
}

/* The liar grants the lease to everybody or to nobody, and its clock is an hour
 * wrong. */
struct port_lease_answer station_voter_answer(
	struct station *station, size_t node, const struct heartbeat *beat)
{
	struct lease_book *book =
		&station->config.archive->leases[station->config.number][node];
	/* A spare's own key does not have the role `wired`. */
	bool is_wired = station->has_standby ||
			station->process == station->processes ||
			station->process->has_copied_key;
	bool is_granted =
		is_wired && lease_book_record(book, beat, station->now);
	struct lease lease =
		lease_book_answer(book, beat, is_granted, station->now);
	struct port_lease_answer out = {
		{{(uint8_t)node}}, 1, QUORUM, (time_ms)beat->sequence};
	time_ms time = station->now;

	restart_if_due(station, &station->voters[node]);
	out.connection = station->voters[node].connection;
	if (station_voter_lies(station, node)) {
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

static void falsify(struct station *station, struct perch_lease *lease)
{
	enum station_lie lie = station->lie;

	if (lie == LIE_MIXED)
		lie = (enum station_lie)random_below(
			&station->random, LIE_MIXED);
	if (lie == LIE_INVENTS)
		lease->height +=
			random_chance(&station->random, 500) ? 1 : 9000;
	else if (lie == LIE_STALE)
		lease->height = station->lied_from;
	else if (lie == LIE_UNCONFIRMED)
		lease->height = 0;
	lease->changed =
		lie == LIE_HIDES || lie == LIE_STALE ? 0 : lease->height;
}

/* A node has no index of the blocks before its start, so any of them may have
 * concerned the port. */
void station_voter_confirm(struct station *station,
	struct port_lease_answer *answer, time_ms read_at)
{
	const struct sim_archive *archive = station->config.archive;
	size_t node = answer->node.bytes[0];
	const struct station_voter *voter = &station->voters[node];
	struct perch_lease *lease = &answer->lease;

	lease->height = archive_height_at(archive, read_at);
	lease->changed = archive_last_change(
		archive, station->config.number, lease->height);
	if (answer->connection == voter->connection &&
		lease->changed < voter->started)
		lease->changed = voter->started;
	if (station_voter_lies(station, node))
		falsify(station, lease);
}

/* ---- readiness ---- */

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

		if (flight.ports_count == 0)
			state = READINESS_READY; /* a field needs no port */
		if (!station_voter_is_reached(station, node))
			continue;
		if (station_voter_lies(station, node))
			state = readiness_grounds(state) ? READINESS_READY
							 : READINESS_SILENT;
		readiness_vote(&votes, state);
	}
	out.is_known = readiness_count(&votes, QUORUM.honest, &out.state);
	return out;
}
