/* web/model/readings.h -- the last reading of each port's readiness.
 *
 * The pages, the API and the metrics share it, so they agree, and no request
 * waits for the nodes. One query reads a batch of ports that are neighbours in
 * order of name. A batch that somebody looks at is read more often.
 */
#ifndef PERCH_WEB_READINGS_H
#define PERCH_WEB_READINGS_H

#include "bus/key_map.h"
#include "client/voters.h"
#include "contract/limits.h"

enum {
	READINGS_BATCHES_MAX = LIMIT_PORTS_MAX / READINESS_PORTS_MAX + 1,
	READINGS_OPEN_MAX = 4,
	READINGS_FLIGHTS_MAX = 128,
};

/* A query that is under way. A new port changes the batches meanwhile. */
struct open_reading {
	struct readiness_reader reader;
	char ports[READINESS_PORTS_MAX][KEY_SIZE + 1]; /* padded with zeros */
};

struct reading_batch {
	time_ms read_at, watched_until;  /* monotonic */
	const struct open_reading *open; /* NULL: no query is under way */
};

/* Only a query about a flight shows whether its ports list the aircraft. */
struct flight_reading {
	struct perch_id take_off;
	time_ms read_at, watched_until; /* monotonic */
	bool is_unlisted[2]; /* at the destination, and at the alternate */
};

/* All zeros: every port's readiness is unknown. */
struct readings {
	struct key_map verdicts; /* by the port's name */
	struct reading_batch batches[READINGS_BATCHES_MAX];
	struct open_reading open[READINGS_OPEN_MAX];
	size_t turn; /* the batch that was last checked for being due */

	struct flight_reading flights[READINGS_FLIGHTS_MAX];
	struct flight_reading
		*last_flight; /* that of `flight_reader`, or NULL */
	struct readiness_reader flight_reader;
};

/* Send the queries that are due. */
void readings_work(struct readings *readings, struct perch *client,
	const struct state *state);
/* Call this with each event. */
void readings_take(struct readings *readings, struct perch *client,
	const struct perch_event *event);
void readings_free(struct readings *readings);

/* Return a port's verdict: READINESS_UNKNOWN also if too few nodes answer. */
struct readiness_verdict readings_find(
	const struct readings *readings, struct view port);
/* The same for a person who waits for a change. */
struct readiness_verdict readings_watch(
	struct readings *readings, const struct state *state, struct view port);
/* Return the last reading of a take-off that waits, or NULL without room. */
const struct flight_reading *readings_watch_flight(
	struct readings *readings, const struct perch_id *take_off);

#endif
