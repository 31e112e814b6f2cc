/* calls/fetch.h -- fetch the planner's facts from an evaluator.
 *
 * Only one query is open at a time, so a rate limit delays a large plan, and
 * does not refuse it. Each query has the call's time limit. Only fetch_proofs
 * and fetch_rates verify an answer.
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

/* Add the facts of a need, or set has_failed. */
void fetch_need(struct fetcher *self, const struct plan_need *need);
/* Add the times of a week at which the port's pads are closed. */
void fetch_add_week(struct plan_facts *facts, const struct perch_week *week,
	const struct perch_port *port);
/* Return a port, which is fetched once. NULL: there is none, or has_failed. */
struct fetched_port *fetch_port(struct fetcher *self, const char *name);
/* Find the company's landing that is an aircraft's last movement before `time`.
 */
bool fetch_last_landing(struct fetcher *self, struct perch_reservation *out,
	const char *aircraft, time_ms time);
/* Read a reservation of the company, live or ended. False: there is none, or
 * has_failed. */
bool fetch_reservation(struct fetcher *self, struct perch_reservation *out,
	const struct perch_id *id);

/* Prove the windows of plan.unproved, and add the company's records there. The
 * error is PERCH_UNPROVED also if the proofs lack one of those reservations. */
bool fetch_proofs(struct fetcher *self, const struct plan *plan);
/* Fail with PERCH_UNPROVED, because a list contradicts its proof. */
bool fetch_reject(struct fetcher *self);
/* After PERCH_UNPROVED, drop all facts, turn to the next evaluator, read the
 * ports again, and return true. The ports' addresses stay. Each evaluator may
 * fail once. If a block has come between the lists and their proof, that is no
 * failure, and the error after too many tries is "busy". */
bool fetch_retry(struct fetcher *self);
/* Raise a port's two rates as far as the evaluator can prove them. */
void fetch_rates(struct fetcher *self, struct fetched_port *port);

#endif
