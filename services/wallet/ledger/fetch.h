/* wallet/ledger/fetch.h -- fetch the planner's facts from an evaluator.
 *
 * Only one query is open at a time, so a rate limit delays a large plan, and
 * does not refuse it. Only the last two functions verify an answer.
 */
#ifndef PERCH_WALLET_LEDGER_FETCH_H
#define PERCH_WALLET_LEDGER_FETCH_H

#include "plan/proof.h"
#include "sheet/schedule.h"
#include "wallet/proved.h"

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

struct fetcher {
	struct wallet *wallet;
	struct plan_facts *facts;
	struct fetched_port *ports;
	struct proved_tries tries;
	bool has_failed;   /* a query has had no answer */
	bool has_rules;    /* a port has hours or rules */
	bool has_aircraft; /* an import has read its aircraft's logs */
};

void fetch_open(struct fetcher *self, struct wallet *wallet);
void fetch_close(struct fetcher *self);
/* Drop all facts, and read the ports again. Their addresses stay. */
void fetch_restart(struct fetcher *self);

/* Wait for a query that has returned `err`. False: it has no answer, or the
 * thing does not exist. */
bool fetch_await(struct fetcher *self, enum perch_err err,
	const uint64_t *request, struct perch_event *event);
/* Add the facts of a need, or set has_failed. */
void fetch_need(struct fetcher *self, const struct plan_need *need);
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

/* Prove the windows of plan.unproved, and add the company's records there.
 * PORT_READ_FALSE also if the proofs lack one of those reservations. */
enum port_read_result fetch_proofs(
	struct fetcher *self, const struct plan *plan);
/* Raise a port's two rates as far as the evaluator can prove them. */
void fetch_rates(struct fetcher *self, struct fetched_port *port);

#endif
