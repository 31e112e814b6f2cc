/* sim/apron/tally.c -- runs the seeds of `perch-sim --flights` in separate
 * processes, and prints their counts. */
#include "tally.h"

#include <inttypes.h>
#include <math.h>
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

enum { JOBS_MAX = 64, LIMITS_SEEDS_MIN = 30 };
enum { EXCUSES_FREE = 10, EXCUSES_ROUGH_FACTOR = 5 };

#define DESCENT(cause, text, limit)                                            \
	[EXCUSE_DESCENT + (cause)] = {                                         \
		"descents onto an aircraft or a stopped pad: " text, 0,        \
		(limit)}
#define UNCLEARED(cause, text, limit)                                          \
	[EXCUSE_UNCLEARED + (cause)] = {                                       \
		"other landings without a clearance: " text, 0, (limit)}

/* The limits are for 1,000 flights or missions. Those for flights are about
 * twice what a long run has, and those for missions 1.3 times. */
static const struct {
	const char *text;
	double max, missions_max;
} excuses[APRON_EXCUSES] = {
	[EXCUSE_UNREPORTED] = {"movements without a report: not measured, or "
			       "lost with a disk",
		20, 13},
	[EXCUSE_MISTIMED] =
		{"reports with a wrong time: not watched, or a wrong clock", 40,
			95},
	[EXCUSE_INCURSION] = {"cleared movements as incursions: the same, or "
			      "after the staff's `unused`",
		8, 1.3},
	[EXCUSE_LATE_STOP] = {"orders that ended late: the controller could "
			      "not read the ledger",
		5, 3.8},
	[EXCUSE_LOST_PRESS] =
		{"short presses of a stop button that were lost with a disk",
			0.3, 0.3},
	[EXCUSE_STOPPED_PAD] = {"movements on a stopped pad: too late to break "
				"off, or without an order",
		13, 7.4},
	[EXCUSE_OCCUPIED_PAD] =
		{"ordered descents onto something that has come meanwhile", 5,
			0.1},
	[EXCUSE_WITHDRAWAL] =
		{"clearances withdrawn without a reason, after an outage", 0.2,
			0.1},
	[EXCUSE_NO_EMERGENCY] =
		{"emergencies refused in the air: the ledger knew of no flight",
			26, 0.2},
	[EXCUSE_LONG_WAIT] =
		{"waits of over 5 minutes in the air, each with a cause", 14,
			1.4},
	DESCENT(CAUSE_LATE, "the clearance ended too late", 0.9),
	DESCENT(CAUSE_FAILSAFE, "a failsafe", 1.4),
	DESCENT(CAUSE_PILOT, "the crew flew", 5.8),
	DESCENT(CAUSE_OVERRIDE, "the crew overrode the hold", 0.7),
	DESCENT(CAUSE_UNLINKED, "no wallet or no radio", 0.2),
	DESCENT(CAUSE_UNINFORMED, "no current evaluator", 0.1),
	UNCLEARED(CAUSE_LATE, "the clearance ended too late", 0.7),
	UNCLEARED(CAUSE_FAILSAFE, "a failsafe", 3.8),
	UNCLEARED(CAUSE_PILOT, "the crew flew", 37),
	UNCLEARED(CAUSE_OVERRIDE, "the crew overrode the hold", 0.8),
	UNCLEARED(CAUSE_UNLINKED, "no wallet or no radio", 0.2),
	UNCLEARED(CAUSE_UNINFORMED, "no current evaluator", 0.1),
	[EXCUSE_UNHEARD_AIRCRAFT] = {"cleared descents onto an aircraft that "
				     "the port could not know of",
		0, 0.2},
	[EXCUSE_UNCLEARED_START] = {"take-offs without a clearance: it ended "
				    "too late, or no hold was possible",
		0, 6.8},
	[EXCUSE_ANY_INCURSION] = {"incursions of any cause", 0, 73},
	[EXCUSE_FIELD_START] = {"starts elsewhere as incursions: the staff "
				"had not reported the pad empty",
		0, 21},
	[EXCUSE_BESIDE_PAD] = {"landings beside the pad: a GNSS error", 0, 48},
	[EXCUSE_OWN_CLEARANCE] = {"clearances that the own wallet ended: not "
				  "read yet, or too short",
		0, 0.8},
	[EXCUSE_CROSSED_FAILSAFE] =
		{"failsafes or takeovers that a wallet's command has crossed",
			0, 0.1},
	[EXCUSE_LOW_HOLD] = {"warnings of a way that is low above a pad, which "
			     "excuse a hold",
		0, 6.8},
	[EXCUSE_CROWDED] = {"landing clearances without an order: another "
			    "aircraft was above the pad",
		0, 0.1},
	[EXCUSE_LOST_LANDING] = {"waits of a take-off to a field, after a "
				 "landing was taken away",
		0, 0.2},
	[EXCUSE_GIVEN_UP] =
		{"missions given up on the ground, each wait with a cause", 0,
			135},
};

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
	for (size_t i = 0; i < APRON_EXCUSES; i++)
		to->excused[i] += from->excused[i];
	to->flights += from->flights;
	to->as_planned += from->as_planned;
	to->diverted += from->diverted;
	to->by_hand += from->by_hand;
	to->in_field += from->in_field;
	to->forced_down += from->forced_down;
	to->missions += from->missions;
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

static double percent_sent_to_field(const struct apron_tally *tally)
{
	return percent(tally->in_field - tally->forced_down, tally->flights);
}

static double excuse_limit(const struct apron_tally *tally, size_t index)
{
	return tally->missions != 0 ? excuses[index].missions_max
				    : excuses[index].max;
}

static void print_excuses(const struct apron_tally *tally)
{
	size_t count = tally->missions != 0 ? APRON_EXCUSES : EXCUSE_DESCENT;

	printf("excused: count, in 1,000 flights, limit\n");
	for (size_t i = 0; i < count; i++)
		printf("%6" PRIu64 " %6.2f %5.1f  %s\n", tally->excused[i],
			10 * percent(tally->excused[i], tally->flights),
			excuse_limit(tally, i), excuses[i].text);
}

static void print_tally(const struct apron_tally *tally, bool has_table)
{
	if (tally->missions != 0)
		printf("%" PRIu64 " missions\n", tally->missions);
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
			percent_sent_to_field(tally));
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

/* Rules excuse a port in trouble, so they do not notice one that copes badly.
 * Each limit is far beyond the spread of so many seeds. */
static bool is_poor(const struct apron_tally *tally)
{
	const struct {
		const char *text;
		double value, max;
	} limits[] = {
		{"% of the flights have not landed as planned",
			100 - percent(tally->as_planned, tally->flights), 22},
		{"% of the flights have ended in a field",
			percent_sent_to_field(tally), 3},
		{"s is the average wait in the air",
			percent(tally->wait_ms, tally->flights) / 100000, 28},
		{"transactions a flight",
			percent(tally->sent, tally->flights) / 100, 7},
		{"% of the transactions are refused",
			percent(tally->refused, tally->sent), 16},
		{"queries a minute",
			percent(tally->queries, tally->simulated_ms) * 600,
			100},
	};

	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		if (tally->seeds < LIMITS_SEEDS_MIN ||
			limits[i].value <= limits[i].max)
			continue;
		printf("POOR: %.1f %s; the limit is %.0f\n", limits[i].value,
			limits[i].text, limits[i].max);
		return true;
	}
	return false;
}

/* The limits of missions are tight, so they get four standard deviations of the
 * count. A seed's own rate varies by about half of the average. */
static double chance_of(const struct apron_tally *tally, double count)
{
	if (tally->missions == 0)
		return 0;
	return 4 * sqrt(count + count * count / (4 * (double)tally->seeds));
}

/* A small count varies much, so a few outcomes are always allowed. */
static bool is_overexcused(const struct apron_tally *tally, double factor)
{
	for (size_t i = 0; i < APRON_EXCUSES; i++) {
		double count = factor * excuse_limit(tally, i) *
			       (double)tally->flights / 1000;
		double max =
			count + fmax(chance_of(tally, count), EXCUSES_FREE);

		if ((double)tally->excused[i] <= max)
			continue;
		printf("POOR: %" PRIu64 " %s; the limit is %.0f\n",
			tally->excused[i], excuses[i].text, max);
		return true;
	}
	return false;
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
	if (tally.failed_seeds != 0 || (!options->rough && is_poor(&tally)) ||
		is_overexcused(
			&tally, options->rough ? EXCUSES_ROUGH_FACTOR : 1))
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
