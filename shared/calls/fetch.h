/* calls/fetch.h -- fetch the planner's facts from an evaluator.
 *
 * Independent queries share a round trip (pipeline.h), and no page of a
 * timetable is fetched twice. Only fetch_proofs and fetch_rates verify an
 * answer.
 */
#ifndef PERCH_CALLS_FETCH_H
#define PERCH_CALLS_FETCH_H

#include <perch/reading.h>

#include "calls/company.h"
#include "calls/history_reader.h"
#include "client/schedule_port.h"
#include "plan/proof.h"

struct fetched_port {
	struct schedule_port port;
	bool has_record, has_policy; /* it exists if both have arrived */
	bool lacks_clock;
	bool has_pad_rules; /* its hours or rules can differ between pads */
	bool lacks_week;    /* its closed times are not fetched yet */
	/* The highest rates of overstay that the company has agreed to here,
	 * and at the alternates of its landings here. They are proved. */
	uint64_t hourly, alternate_hourly;
	/* For each, the highest rate without a proof, and its window's start.
	 */
	struct claimed_rate {
		uint64_t hourly;
		time_ms start;
	} claimed[2];
	struct period *read; /* the times that pages have covered; owned */
	size_t read_count;
	struct fetched_port *next;
};

/* The block and the evaluator of an answer. */
struct fetch_source {
	bool is_known;
	uint64_t height;
	unsigned evaluator;
};

struct fetcher {
	struct perch_call *call;
	struct own_company *company;
	struct reported_head head; /* a proof must be of this block, or later */
	struct plan_facts *facts;
	struct fetched_port *ports;
	bool has_failed;   /* a query has had no answer */
	bool has_rules;    /* a port has hours or rules */
	bool has_aircraft; /* an import has read its aircraft's logs */

	struct perch_schedule window;    /* the last one that was proved */
	struct fetch_source list, proof; /* this try's first list, last proof */
	/* `failures` counts the tries whose answer was false, not just
	 * outdated. */
	unsigned tries, failures;
};

void fetch_open(struct fetcher *self, struct perch_call *call,
	struct own_company *company, struct reported_head head);
void fetch_close(struct fetcher *self);

/* Add the facts of some needs, or set has_failed. */
void fetch_needs(
	struct fetcher *self, const struct plan_need *needs, size_t count);
/* Drop all facts, and read the ports again. The ports' addresses stay. */
void fetch_restart(struct fetcher *self);
/* Add the times of a week at which the port's pads are closed. */
void fetch_add_week(struct plan_facts *facts, const struct perch_week *week,
	const struct perch_port *port);
/* Return a port, which is fetched once. NULL: there is none, or has_failed. */
struct fetched_port *fetch_port(struct fetcher *self, const char *name);
/* List the flight log's lines of live reservations: those of an aircraft, or
 * with "" those of the company. Return their number. The caller frees *out. */
size_t fetch_live_lines(struct fetcher *self, struct perch_logged_flight **out,
	const char *aircraft, time_ms from);
/* The same for all of the company's reservations that start at `from` or later,
 * also waitlisted and ended ones. */
size_t fetch_all_lines(
	struct fetcher *self, struct perch_logged_flight **out, time_ms from);
/* Find the company's landing that is an aircraft's last movement before `time`.
 */
bool fetch_last_landing(struct fetcher *self, struct perch_reservation *out,
	const char *aircraft, time_ms time);
/* Return a reservation's rate of overstay at its pad, or at its alternate. */
uint64_t fetch_hourly(const struct perch_reservation *r, bool is_alternate);

/* ---- fetch_proofs.c ---- */

/* Sort and prove some windows, and add the company's records there. The error
 * is PERCH_UNPROVED also if the proofs lack one of those reservations. */
bool fetch_proofs(
	struct fetcher *self, struct plan_window *windows, size_t count);
/* Fail with PERCH_UNPROVED, because a list contradicts its proof. */
bool fetch_reject(struct fetcher *self);
/* After PERCH_UNPROVED, turn to the next evaluator, call fetch_restart, and
 * return true. Each evaluator may fail once. If a block has come between the
 * lists and their proof, that is no failure, and the error after too many tries
 * is "busy". */
bool fetch_retry(struct fetcher *self);
/* Raise a port's two rates as far as the evaluator can prove them. */
void fetch_rates(struct fetcher *self, struct fetched_port *port);

#endif
