/* sim/run.c -- runs seeds in separate processes, and reports the results.
 */
#include "run.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "sim/flights/sky.h"
#include "sim/with_model.h"
#include "lab/world/world_run.h"

enum { TWICE_EVERY = 50, HANG_S = 120 /* CPU time */ };

enum { DAY_KINDS_MIN = 4 }; /* a day with fewer kinds of events is void */

static bool is_void(const struct sim_world *world, bool has_cluster)
{
	const struct totals *totals = &world->totals;
	size_t kinds = 0;

	for (size_t i = 0; i < SKY_EVENTS; i++)
		kinds += totals->day_events[i] > 0;
	if (totals->evenings > 0 && kinds < DAY_KINDS_MIN)
		return true;
	if (!has_cluster)
		return totals->landings[1] == 0;
	return totals->acknowledged < 10 || totals->blocks < 10 ||
	       world->fault.count < 5;
}

static void run_cluster(struct sim_world *world)
{
	struct sim_plan plan;
	world_begin_cluster(world);
	while (world->result == RESULT_PASSED &&
		world->now_us < world->end_us &&
		queue_take(&world->plans, &plan)) {
		sim_world_step(world, &plan);
		if (!world->options->no_sky)
			sky_step(world);
	}

	world->totals.upgrades =
		check_protocol(world) > world->setup->genesis->protocol_version;
	if (!world->options->no_sky)
		sky_follow(world);
	if (world->result == RESULT_PASSED)
		check_end(world);
}

/* Run one seed: its day of flights, and then its cluster. */
static enum sim_result run_world(struct sim_world *world,
	const struct sim_options *options, uint64_t seed)
{
	/* A planted bug has to be found in the part of a run that it is for. */
	bool is_for_day = bug_is_of_flights(options->bug);
	bool has_day = !options->no_sky && options->hours > 0 &&
		       (options->bug == BUG_NONE || is_for_day);
	bool has_cluster = options->seconds > 0 && !is_for_day;

	world_reset(world, options, seed);
	world_draw_settings(world, options);
	if (has_day)
		sky_run_day(world);
	if (has_cluster && world->result == RESULT_PASSED)
		run_cluster(world);
	sky_end(world);

	world->totals.runs = 1;
	world->totals.virtual_us = (uint64_t)world->now_us;
	if (world->result == RESULT_PASSED && is_void(world, has_cluster))
		return RESULT_VOID;
	return world->result;
}

/* The report of this process, for the signal handler. */
static struct report *running;

static void on_crash(int signal)
{
	running->result = signal == SIGVTALRM ? RESULT_STUCK : RESULT_CRASH;
	snprintf(running->why, sizeof(running->why), "%s",
		signal == SIGVTALRM ? "a step does not end"
		: signal == SIGABRT ? "a CHECK failed"
				    : "a signal");
	_exit((int)running->result);
}

void run_catch_crashes(void)
{
	static const int signals[] = {
		SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGVTALRM};
	static uint8_t stack[64 * 1024];
	stack_t other = {.ss_sp = stack, .ss_size = sizeof(stack)};
	struct sigaction action = {
		.sa_handler = on_crash,
		.sa_flags = SA_ONSTACK,
	};
	int rc = sigaltstack(&other, NULL);
	CHECK(rc == 0);
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		rc = sigaction(signals[i], &action, NULL);
		CHECK(rc == 0);
	}
}

void totals_add(struct totals *to, const struct totals *from)
{
	uint64_t *sum = (uint64_t *)to;
	const uint64_t *more = (const uint64_t *)from;
	uint64_t settle = to->settle_percent > from->settle_percent
				  ? to->settle_percent
				  : from->settle_percent;
	uint64_t bytes = to->block_bytes_max > from->block_bytes_max
				 ? to->block_bytes_max
				 : from->block_bytes_max;

	for (size_t i = 0; i < sizeof(*to) / sizeof(*sum); i++)
		sum[i] += more[i];
	to->settle_percent = settle;
	to->block_bytes_max = bytes;
}

/* Run the same seed again. Return false if its trace is different. */
static bool is_same_again(struct sim_world *world,
	const struct sim_options *options, uint64_t seed)
{
	struct sim_options quiet = *options;
	struct totals totals = world->totals;
	uint64_t hash = world->trace.hash;
	uint64_t count = world->trace.count;
	quiet.trace = false;
	run_world(world, &quiet, seed);
	bool same = world->trace.hash == hash && world->trace.count == count;
	world->totals = totals;
	world->trace.hash = hash;
	return same;
}

static void run_one(struct sim_world *world, const struct sim_options *options,
	struct report *report, bool again)
{
	report->result = run_world(world, options, report->seed);
	if (report->result <= RESULT_VOID && again &&
		!is_same_again(world, options, report->seed)) {
		report->result = RESULT_WRONG;
		snprintf(world->why, sizeof(world->why),
			"the same seed made another trace");
	}

	memcpy(report->why, world->why, sizeof(report->why));
	report->hash += world->trace.hash;
	world->totals.voids = report->result == RESULT_VOID;
	world->totals.failures = report->result > RESULT_VOID;
	totals_add(&report->totals, &world->totals);

	if (options->verbose)
		printf("seed %" PRIu64 ": trace %016" PRIx64 " (%" PRIu64
		       " events), %" PRIu64
		       " acknowledged, done %.1f election timeouts after the "
		       "faults%s\n",
			report->seed, world->trace.hash, world->trace.count,
			world->totals.acknowledged,
			(double)world->totals.settle_percent / 100,
			report->result == RESULT_VOID ? ", void" : "");
}

static const char *result_text(enum sim_result result)
{
	switch (result) {
	case RESULT_PASSED:
		return "passed";
	case RESULT_VOID:
		return "void";
	case RESULT_CRASH:
		return "CRASH";
	case RESULT_STUCK:
		return "NO PROGRESS";
	case RESULT_WRONG:
		return "WRONG";
	}
	return "?";
}

void print_failure(
	const struct sim_options *options, const struct report *report)
{
	printf("%s: seed %" PRIu64 ": %s\n", result_text(report->result),
		report->seed, report->why);
	print_replay(options, report->seed);
	fflush(stdout); /* the next seed may crash */
}

static void run_here(const struct sim_options *options, struct report *report,
	uint64_t from, uint64_t step, uint64_t count)
{
	static struct sim_world world;
	static struct setup setup;

	running = report;
	run_catch_crashes();
	crypto_start();
	const struct itimerval limit = {.it_value.tv_sec = HANG_S}, none = {0};

	setup_open(&setup);
	setup_add_sky(&setup);
	sim_world_open(&world, &setup);
	sim_use_model(&world);

	for (uint64_t i = 0; i < count; i++) {
		report->seed = from + i * step;
		setitimer(ITIMER_VIRTUAL, &limit, NULL);
		run_one(&world, options, report,
			report->seed % TWICE_EVERY == 0);
		if (report->result <= RESULT_VOID)
			continue;

		if (!options->go_on)
			break;
		print_failure(options, report);
		if (report->result > report->worst) {
			report->worst = report->result;
			report->failed_seed = report->seed;
		}
	}

	setitimer(ITIMER_VIRTUAL, &none, NULL);
	report->done = true;
	sim_world_close(&world);
	setup_close(&setup);
}

struct run_process run_start(const struct sim_options *options, uint64_t from,
	uint64_t step, uint64_t count, bool quiet)
{
	struct run_process process;
	process.report = mmap(NULL, sizeof(*process.report),
		PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	CHECK(process.report != MAP_FAILED);
	fflush(stdout);
	process.pid = fork();
	CHECK(process.pid >= 0);
	if (process.pid > 0)
		return process;
	if (quiet && !freopen("/dev/null", "w", stderr))
		_exit(2);
	run_here(options, process.report, from, step, count);
	fflush(stdout);
	_exit(0);
}

enum sim_result run_wait(struct run_process *process)
{
	int status;
	pid_t pid = waitpid(process->pid, &status, 0);
	CHECK(pid == process->pid);
	struct report *report = process->report;
	if (!report->done && report->result <= RESULT_VOID) {
		/* The process was killed before it could report. */
		report->result = RESULT_CRASH;
		snprintf(report->why, sizeof(report->why),
			"the process ended with status %#x", status);
	}
	if (!report->done) {
		report->totals.runs++;
		report->totals.failures++;
	}
	return report->result;
}

void run_end(struct run_process *process)
{
	munmap(process->report, sizeof(*process->report));
	process->report = NULL;
}

void print_replay(const struct sim_options *options, uint64_t seed)
{
	static const char *const modes[] = {"live", "harsh", "mixed"};

	printf("  run/sim.sh --engine %s --seed %" PRIu64
	       " --seeds 1 --seconds %u --mode %s",
		options->engine->name, seed, options->seconds,
		modes[options->mode]);
	if (options->hours != HOURS_DEFAULT)
		printf(" --hours %u", options->hours);
	if (options->no_sky)
		printf(" --no-sky");
	if (options->nodes)
		printf(" --nodes %u", options->nodes);
	if (options->byzantine)
		printf(" --byzantine %u", options->byzantine);
	if (options->bug)
		printf(" --plant %s", bug_name(options->bug));
	if (options->faults != (1u << FAULT_KINDS) - 1) {
		printf(" --faults ");
		for (int i = 0, more = 0; i < FAULT_KINDS; i++) {
			if (options->faults >> i & 1)
				printf("%s%s", more++ ? "," : "",
					fault_name((enum sim_fault)i));
		}
	}

	printf(" --trace\n");
}
