/* sim/run.h -- runs many seeds: in parallel, with planted bugs, or with fewer
 * faults after a failure.
 */
#ifndef PERCH_SIM_RUN_H
#define PERCH_SIM_RUN_H

#include "lab/world/world.h"

/* Results of a process, in memory that it shares with its parent, so that they
 * survive a crash. */
struct report {
	bool done; /* the process ended normally */
	uint64_t seed;
	enum sim_result result; /* result of this seed */
	/* With --go-on: the worst failure so far, and its seed. */
	enum sim_result worst;
	uint64_t failed_seed;
	uint64_t hash; /* sum of all trace hashes (order-independent) */
	char why[400];
	struct totals totals;
};

/* Handle crashes and hangs of this process: write the cause to the report, and
 * exit with RESULT_CRASH or RESULT_STUCK. */
void run_catch_crashes(void);

struct run_process {
	int pid;
	struct report *report;
};

/* Run the seeds `from`, `from + step` ... in a new process, `count` at most.
 * Without --go-on, stop at the first failure. With `quiet`, print no messages
 * on standard error. */
struct run_process run_start(const struct sim_options *options, uint64_t from,
	uint64_t step, uint64_t count, bool quiet);
/* Wait for the process, and complete its report after a crash. The caller frees
 * the report with run_end. */
enum sim_result run_wait(struct run_process *process);
void run_end(struct run_process *process);

/* Run all seeds of the options in options->jobs processes, and print the
 * summary. Return the exit code. */
int run_all(const struct sim_options *options);
/* Check that each planted bug is found, and that the same seeds pass without
 * it. Return the exit code. */
int run_planted(const struct sim_options *options);
/* Find and print a smaller run that still fails: fewer kinds of faults, less
 * time. */
void run_shrink(const struct sim_options *options, uint64_t seed);

void totals_add(struct totals *to, const struct totals *from);
/* Print the failure and the command that repeats it. */
void print_failure(
	const struct sim_options *options, const struct report *report);
void print_replay(const struct sim_options *options, uint64_t seed);

#endif
