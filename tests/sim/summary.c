/* sim/summary.c -- runs all seeds or all planted bugs, and prints the results.
 */
#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "run.h"

enum {
	JOBS_MAX = 64,
	SERIES_DAYS = 14, /* so many days must have each kind of event */
};

static double seconds_now(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void print_summary(const struct sim_options *options,
	const struct totals *totals, uint64_t hash, double took)
{
	uint64_t faults = 0;
	for (int i = 0; i < FAULT_KINDS; i++)
		faults += totals->faults[i];

	printf("sim %s: %" PRIu64 " seeds, %" PRIu64 " failed, %" PRIu64
	       " void; %.2f virtual hours in %.1f s; %" PRIu64 " faults (",
		options->engine->name, totals->runs, totals->failures,
		totals->voids, (double)totals->virtual_us / 3.6e9, took,
		faults);
	for (int i = 0; i < FAULT_KINDS; i++)
		printf("%s%s %" PRIu64, i ? ", " : "",
			fault_name((enum sim_fault)i), totals->faults[i]);

	printf("); %" PRIu64 " blocks, %" PRIu64 " transactions, %" PRIu64
	       " acknowledged, %" PRIu64 " refused, %" PRIu64 " reads; %" PRIu64
	       " leaders, %" PRIu64 " changes of the engine, %" PRIu64
	       " of a weight, %" PRIu64 " upgrades, %" PRIu64
	       " reverts, %" PRIu64 " snapshots, %" PRIu64 " fetched; ",
		totals->blocks, totals->txs, totals->acknowledged,
		totals->refusals, totals->reads, totals->leaders,
		totals->changes, totals->weights, totals->upgrades,
		totals->reverts, totals->snapshots, totals->fetches);
	printf("largest block %" PRIu64 " bytes; ", totals->block_bytes_max);
	printf("%" PRIu64 " days (", totals->evenings);
	for (int i = 0; i < SKY_EVENTS; i++)
		printf("%s%s %" PRIu64, i ? ", " : "",
			sky_event_name((enum sky_event)i),
			totals->day_events[i]);
	printf("), %" PRIu64 " flights in their evenings; ",
		totals->evening_flights);
	printf("%" PRIu64 " take-offs and %" PRIu64
	       " landings, and in the days %" PRIu64 " and %" PRIu64
	       " with %" PRIu64 " transactions; slowest end %.1f election "
	       "timeouts; trace %016" PRIx64 "\n",
		totals->take_offs[0], totals->landings[0], totals->take_offs[1],
		totals->landings[1], totals->day_txs,
		(double)totals->settle_percent / 100, hash);
}

/* A run with too few events is void. If more than one run in ten is void, the
 * whole result is void. So is a series of days that lacks a kind of event. */
static enum sim_result overall_result(
	const struct totals *totals, enum sim_result worst)
{
	if (worst > RESULT_VOID)
		return worst;

	for (int i = 0; i < SKY_EVENTS; i++) {
		if (totals->evenings >= SERIES_DAYS &&
			totals->day_events[i] == 0)
			return RESULT_VOID;
	}
	return totals->voids * 10 > totals->runs ? RESULT_VOID : RESULT_PASSED;
}

/* One of the worker processes, and the seeds that are left for it. */
struct job {
	struct run_process process;
	uint64_t next, left;
};

static void start(const struct sim_options *options, struct job *job)
{
	job->process =
		run_start(options, job->next, options->jobs, job->left, false);
}

/* All results so far. */
struct sum {
	struct totals totals;
	uint64_t hash, failed_seed;
	enum sim_result worst;
};

/* Wait for a process, and add its results to the sum. Return true if it failed
 * and a new process must run the seeds that are left. */
static bool collect(
	const struct sim_options *options, struct job *job, struct sum *sum)
{
	enum sim_result result = run_wait(&job->process);
	const struct report *report = job->process.report;

	totals_add(&sum->totals, &report->totals);
	sum->hash += report->hash;
	if (report->worst > sum->worst) {
		sum->worst = report->worst;
		sum->failed_seed = report->failed_seed;
	}
	if (result > sum->worst)
		sum->worst = result;

	bool more = false;
	if (result > RESULT_VOID && !(report->done && options->go_on)) {
		print_failure(options, report);
		sum->failed_seed = report->seed;
		uint64_t seen = (report->seed - job->next) / options->jobs + 1;
		job->next = report->seed + options->jobs;
		job->left -= seen;
		more = options->go_on && job->left > 0;
	}

	run_end(&job->process);
	return more;
}

int run_all(const struct sim_options *options)
{
	struct job jobs[JOBS_MAX];
	struct sum sum;
	double began = seconds_now();
	memset(&sum, 0, sizeof(sum));
	for (unsigned i = 0; i < options->jobs; i++) {
		jobs[i].next = options->seed + i;
		jobs[i].left = (options->seeds + options->jobs - 1 - i) /
			       options->jobs;
		start(options, &jobs[i]);
	}
	for (unsigned i = 0; i < options->jobs; i++) {
		while (collect(options, &jobs[i], &sum))
			start(options, &jobs[i]);
	}
	if (sum.worst > RESULT_VOID && options->shrink)
		run_shrink(options, sum.failed_seed);
	print_summary(options, &sum.totals, sum.hash, seconds_now() - began);
	return (int)overall_result(&sum.totals, sum.worst);
}

/* ---- planted bugs ---- */

/* Search for a planted bug. Return false if no seed finds it. `*last` gets the
 * highest seed that a search has needed. */
static bool find_bug(
	const struct sim_options *options, enum bug bug, uint64_t *last)
{
	struct sim_options planted = *options;
	planted.bug = bug;
	struct run_process process =
		run_start(&planted, options->seed, 1, options->seeds, true);
	enum sim_result result = run_wait(&process);
	/* A bug of flights counts only if a check finds it, not if it crashes.
	 */
	bool is_found = bug_is_of_flights(bug) ? result == RESULT_WRONG
					       : result > RESULT_VOID;
	uint64_t seed = process.report->seed;
	if (is_found)
		printf("%-16s found at seed %" PRIu64 ": %d: %s\n",
			bug_name(bug), seed, result, process.report->why);
	else
		printf("%-16s NOT FOUND in %" PRIu64 " seeds: %s\n",
			bug_name(bug), options->seeds, bug_text(bug));
	if (is_found && seed > *last)
		*last = seed;
	run_end(&process);
	return is_found;
}

int run_planted(const struct sim_options *options)
{
	uint64_t last = options->seed;
	unsigned missed = 0;
	for (int bug = BUG_NONE + 1; bug < BUGS; bug++) {
		if (options->bug ? options->bug != (enum bug)bug
				 : !bug_is_for((enum bug)bug, options->engine,
					   options->byzantine))
			continue;
		if (!options->bug && (bug_is_of_flights((enum bug)bug)
						     ? options->no_sky
						     : options->seconds == 0))
			continue;
		missed += !find_bug(options, (enum bug)bug, &last);
	}
	struct sim_options clean = *options;
	clean.bug = BUG_NONE;
	clean.seeds = last - options->seed + 1;
	printf("the same seeds without a plant:\n");
	int code = run_all(&clean);
	if (code > RESULT_VOID)
		return code;
	return missed > 0 ? RESULT_VOID : RESULT_PASSED;
}

/* ---- a smaller run that fails ---- */

static bool fails(const struct sim_options *options, uint64_t seed)
{
	struct run_process process = run_start(options, seed, 1, 1, true);
	enum sim_result result = run_wait(&process);
	run_end(&process);
	return result > RESULT_VOID;
}

void run_shrink(const struct sim_options *options, uint64_t seed)
{
	struct sim_options best = *options;
	best.trace = best.verbose = best.go_on = false;
	for (int kind = 0; kind < FAULT_KINDS; kind++) {
		struct sim_options fewer = best;
		fewer.faults &= ~(1u << kind);
		if (fewer.faults != best.faults && fails(&fewer, seed))
			best = fewer;
	}
	for (;;) {
		struct sim_options sooner = best;
		sooner.seconds = best.seconds * 3 / 4;
		if (sooner.seconds == 0 || !fails(&sooner, seed))
			break;
		best = sooner;
	}
	printf("still fails with less:\n");
	print_replay(&best, seed);
}
