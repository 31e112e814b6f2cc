/* sim/apron/tally.h -- the options and the counts of `perch-sim --flights` and
 * `--missions`. */
#ifndef PERCH_SIM_APRON_TALLY_H
#define PERCH_SIM_APRON_TALLY_H

#include <stdbool.h>
#include <stdint.h>

#include "excuse.h"

enum {
	APRON_SEED_FLIGHTS = 100, /* flights of one seed */
	/* Rules 1 to 11 are those of safety. This index counts pad groups that
	 * are held for ever. */
	APRON_RULE_HELD = 0,
	APRON_RULE_SERVICE = 12, /* rules_service.c */
	APRON_RULES = 13,
};

struct apron_options {
	uint64_t seed, flights;
	unsigned jobs;
	bool trace, go_on;
	bool has_missions; /* sim/island flies, and `flights` counts missions */
	bool has_rogues;   /* sim/flights adds parties, and the phantoms are
			      theirs */
	struct apron_tally (*run)(
		const struct apron_options *options, uint64_t seed);
	/* A bug is planted, so only the rules of safety count. */
	bool is_planted;
	bool rough; /* about three times as many troubles */
};

struct apron_tally {
	uint64_t seeds, voids, failed_seeds;
	uint64_t broken[APRON_RULES]; /* seeds that broke each rule */
	uint64_t excused[EXCUSES][APRON_RULES];
	uint64_t flights;
	/* How flights ended: on an order on the booked pad, on an order on
	 * another pad, by hand on a pad, and in a field. */
	uint64_t as_planned, diverted, by_hand, in_field;
	uint64_t wait_ms, wait_ms_max, wait_seed; /* hovering at a port */
	/* With missions, `by_hand` counts the landings without a clearance. */
	uint64_t missions, given_up;
	/* The part of `in_field` after an injected failsafe or recall. */
	uint64_t forced_down;
	/* The staff's reports of an empty pad, except after they have carried
	 * an aircraft off it. */
	uint64_t looks;
	uint64_t troubles, blocks, simulated_ms;
	uint64_t sent, refused; /* sums over the controllers */
	uint64_t queries;       /* the average per controller */
	uint64_t actions; /* a hash of all orders and controllers' transactions
			   */
};

/* Run the seeds, print the result, and return the program's exit code. */
int apron_run_all(const struct apron_options *options);
/* Plant a bug of faults/bug_flight.h, or each one for NULL, and run seeds until
 * one breaks a rule of safety. Return the program's exit code. */
int apron_run_planted(const struct apron_options *options, const char *name);

#endif
