/* monitor/flight_log.h -- reads a flight log from the evaluator, and writes it
 * as CSV (RFC 4180).
 *
 * The caller waits for each answer in its own way: it calls flight_log_ask and
 * flight_log_take in turn, until the second one returns false.
 */
#ifndef PERCH_MONITOR_FLIGHT_LOG_H
#define PERCH_MONITOR_FLIGHT_LOG_H

#include <stdio.h>

#include "monitor/listing.h"
#include "monitor/viewer.h"

/* Zero this struct, set one of the first three members, which are borrowed, and
 * call flight_log_set_days. */
struct flight_log_reader {
	const struct perch_key *wallet;
	const char *aircraft, *port;
	struct listed_days days;
	struct listing_place place;
};

enum flight_log_fault {
	FLIGHT_LOG_OK,
	FLIGHT_LOG_BAD_FROM,
	FLIGHT_LOG_BAD_TO,
	FLIGHT_LOG_NO_DAY, /* the last day is before the first one */
};
/* from, to: the first and the last date, like 2027-01-31; NULL: no limit. */
enum flight_log_fault flight_log_set_days(
	struct flight_log_reader *reader, const char *from, const char *to);

/* Ask for the next part. The errors are those of perch_ask_flight_log. */
enum perch_err flight_log_ask(const struct flight_log_reader *reader,
	struct perch *client, uint64_t *request);
/* True if `viewer` may read this line of an aircraft's log. */
bool flight_log_is_readable(
	const struct viewer *viewer, const struct perch_logged_flight *line);
/* Write the lines of an answer. Of an aircraft's log, write only those that
 * `viewer` may read, unless that is NULL. Return true if more parts follow. */
bool flight_log_take(struct flight_log_reader *reader,
	const struct perch_flight_log *part, const struct viewer *viewer,
	FILE *out);

#endif
