/* sim/apron/tally.c -- runs the seeds of `perch-sim --flights` in separate
 * processes, and prints their counts. */
#include "tally.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "lab/faults/bug.h"
#include "lab/world/world.h"
#include "story.h"

enum { JOBS_MAX = 64 };

/* Memory that the processes share. */
struct apron_jobs {
	volatile bool has_failed;
	struct apron_job {
		struct apron_tally tally;
		uint64_t seed; /* that runs now */
		bool is_done;
	} jobs[JOBS_MAX];
};

static void add(struct apron_tally *to, const struct apron_tally *from)
{
	to->seeds += from->seeds;
	to->voids += from->voids;
	to->failed_seeds += from->failed_seeds;
	for (size_t i = 0; i < APRON_RULES; i++)
		to->broken[i] += from->broken[i];
	for (size_t i = 0; i < EXCUSES; i++) {
		for (size_t k = 0; k < APRON_RULES; k++)
			to->excused[i][k] += from->excused[i][k];
	}
	to->flights += from->flights;
	to->as_planned += from->as_planned;
	to->diverted += from->diverted;
	to->by_hand += from->by_hand;
	to->in_field += from->in_field;
	to->forced_down += from->forced_down;
	to->looks += from->looks;
	to->missions += from->missions;
	to->given_up += from->given_up;
	to->wait_ms += from->wait_ms;
	to->troubles += from->troubles;
	to->sent += from->sent;
	to->refused += from->refused;
	to->queries += from->queries;
	to->actions += from->actions;
	to->blocks += from->blocks;
	to->simulated_ms += from->simulated_ms;
	if (from->wait_ms_max > to->wait_ms_max) {
		to->wait_ms_max = from->wait_ms_max;
		to->wait_seed = from->wait_seed;
	}
}

static void run_job(const struct apron_options *options,
	struct apron_jobs *shared, unsigned index)
{
	struct apron_job *job = &shared->jobs[index];
	uint64_t seeds = (options->flights - 1) / APRON_SEED_FLIGHTS + 1;

	crypto_start();
	for (uint64_t i = index; i < seeds && !shared->has_failed;
		i += options->jobs) {
		job->seed = options->seed + i;
		struct apron_tally tally = options->run(options, job->seed);

		add(&job->tally, &tally);
		if (tally.voids != 0)
			printf("void: seed %" PRIu64 ": too little has flown\n",
				job->seed);
		if (tally.failed_seeds != 0 && !options->go_on)
			shared->has_failed = true;
	}
	job->is_done = true;
}

static double percent(uint64_t part, uint64_t whole)
{
	return whole == 0 ? 0 : 100 * (double)part / (double)whole;
}

static void print_excuses(const struct apron_tally *tally)
{
	printf("excused outcomes, by cause and rule:\n");
	for (enum excuse i = EXCUSE_NONE + 1; i < EXCUSES; i++) {
		uint64_t sum = 0;

		for (unsigned rule = 0; rule < APRON_RULES; rule++)
			sum += tally->excused[i][rule];
		printf("%6" PRIu64 " %s", sum, story_excuse_name(i));
		for (unsigned rule = 0; rule < APRON_RULES; rule++) {
			if (tally->excused[i][rule] != 0)
				printf(", rule %u: %" PRIu64, rule,
					tally->excused[i][rule]);
		}
		printf("\n");
	}
}

static void print_tally(const struct apron_tally *tally, bool has_table)
{
	if (tally->missions != 0)
		printf("%" PRIu64 " missions, %" PRIu64
		       " given up on the ground\n",
			tally->missions, tally->given_up);
	printf("%" PRIu64 " flights in %" PRIu64 " seeds: %.0f hours, %" PRIu64
	       " blocks, %" PRIu64 " troubles\n",
		tally->flights, tally->seeds,
		(double)tally->simulated_ms / 3600000, tally->blocks,
		tally->troubles);
	printf("landed: %.1f %% as planned, %.1f %% on another pad, %.1f %% "
	       "%s, %.1f %% in a field\n",
		percent(tally->as_planned, tally->flights),
		percent(tally->diverted, tally->flights),
		percent(tally->by_hand, tally->flights),
		tally->missions != 0 ? "without a clearance" : "by hand",
		percent(tally->in_field, tally->flights));
	if (tally->missions != 0)
		printf("in a field: %.1f %% after an injected failsafe or "
		       "recall, %.1f %% otherwise\n",
			percent(tally->forced_down, tally->flights),
			percent(tally->in_field - tally->forced_down,
				tally->flights));
	if (tally->missions > 0)
		printf("a pad needed a person's look after %.1f %% of the "
		       "flights\n",
			percent(tally->looks, tally->flights));
	printf("wait in the air: %.0f s on average, %.0f s at most (seed "
	       "%" PRIu64 ")\n",
		percent(tally->wait_ms, tally->flights) / 100000,
		(double)tally->wait_ms_max / 1000, tally->wait_seed);
	printf("controllers: %.2f transactions a flight, %.1f %% refused, %.0f "
	       "queries a minute\n",
		percent(tally->sent, tally->flights) / 100,
		percent(tally->refused, tally->sent),
		percent(tally->queries, tally->simulated_ms) * 600);
	print_excuses(tally);
	printf("actions: %016" PRIx64 "\n", tally->actions);

	for (unsigned i = 1; has_table && i <= APRON_RULES; i++)
		printf("%6" PRIu64 " seeds broke: %s\n",
			tally->broken[i % APRON_RULES],
			story_rule_name(i % APRON_RULES));
	printf("%" PRIu64 " seeds broke a rule, %" PRIu64 " were void\n",
		tally->failed_seeds, tally->voids);
}

int apron_run_all(const struct apron_options *options)
{
	struct apron_jobs *shared = mmap(NULL, sizeof(*shared),
		PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	struct apron_tally tally = {0};
	bool has_crashed = false;

	CHECK(shared != MAP_FAILED && options->jobs <= JOBS_MAX);
	fflush(stdout);
	for (unsigned i = 0; i < options->jobs; i++) {
		pid_t pid = fork();

		CHECK(pid >= 0);
		if (pid > 0)
			continue;
		run_job(options, shared, i);
		exit(0);
	}
	while (wait(NULL) > 0)
		continue;

	for (unsigned i = 0; i < options->jobs; i++) {
		const struct apron_job *job = &shared->jobs[i];

		add(&tally, &job->tally);
		if (job->is_done)
			continue;
		has_crashed = true;
		printf("CRASH: seed %" PRIu64 "\n", job->seed);
		story_print_replay(options, job->seed);
	}
	munmap(shared, sizeof(*shared));

	print_tally(&tally, options->go_on);
	if (has_crashed) {
		printf("CRASH: the run is incomplete; see above for the "
		       "seed\n");
		return RESULT_CRASH;
	}
	if (tally.failed_seeds != 0)
		return RESULT_WRONG;
	/* A rare seed has so many troubles that little flies. */
	return 100 * tally.voids > tally.seeds ? RESULT_VOID : RESULT_PASSED;
}

/* A finding counts only if its seed passes without the bug. */
static bool find_bug(const struct apron_options *options, enum bug bug)
{
	struct apron_options planted = *options;
	uint64_t end =
		options->seed + (options->flights - 1) / APRON_SEED_FLIGHTS + 1;

	planted.is_planted = true;
	for (uint64_t seed = options->seed; seed < end; seed++) {
		bug_plant(bug);
		if (options->run(&planted, seed).failed_seeds == 0)
			continue;

		bug_plant(BUG_NONE);
		planted.trace = false;
		if (options->run(&planted, seed).failed_seeds != 0)
			break;
		printf("%-16s found at seed %" PRIu64 "\n", bug_name(bug),
			seed);
		return true;
	}
	printf("%-16s NOT FOUND: %s\n", bug_name(bug), bug_text(bug));
	return false;
}

int apron_run_planted(const struct apron_options *options, const char *name)
{
	unsigned missed = 0;

	crypto_start();
	for (enum bug bug = BUG_NONE; bug < BUGS; bug++) {
		if (name != NULL ? strcmp(name, bug_name(bug)) == 0
				 : bug_is_of_pads(bug))
			missed += !find_bug(options, bug);
	}
	return missed > 0 ? RESULT_VOID : RESULT_PASSED;
}
