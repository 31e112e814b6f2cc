/* sim/main.c -- perch-sim: a whole cluster in one thread, decided by a seed. */
#include <string.h>

#include "sim/apron/run.h"
#include "sim/island/run.h"
#include "replay.h"
#include "run.h"
#include "service/options.h"
#include "study.h"

#define FAULT_WORD(name, word) " " word

static struct setting settings[] = {
	{"engine", "NAME", "consensus engine: raft (default), pow, bft or etcd",
		"raft"},
	{"seed", "S", "first seed (default: 1)", "1"},
	{"seeds", "N", "number of seeds to run (default: 100)", "100"},
	{"nodes", "N",
		"number of voters; 0 (default): the seed decides. With engine "
		"pow and 15 to 10000 nodes, measure forks and retargeting, "
		"without ledgers",
		"0"},
	{"seconds", "T",
		"simulated seconds with faults in each run; 0: no cluster "
		"(default: 30)",
		"30"},
	{"hours", "H",
		"simulated hours of flights before the cluster (default: 1)",
		"1"},
	{"no-sky", NULL, "simulate no flights, also not beside the cluster"},
	{"mode", "NAME",
		"live: the faults end, and all transactions must be final soon "
		"after; harsh: the faults never end; mixed (default): the seed "
		"decides",
		"mixed"},
	{"jobs", "N", "number of parallel processes (default: 2)", "2"},
	{"faults", "A,B",
		"inject only these kinds of faults, like crash,split (default: "
		"all)"},
	{"byzantine", "N",
		"number of voters that send false messages, 0 to 2 (default: "
		"0)",
		"0"},
	{"flights", "N",
		"simulate N flights with the real controllers, without a "
		"cluster; of the other options, only --seed, --plant, "
		"--plant-all, "
		"--rough, --jobs, --go-on and --trace count"},
	{"missions", "N",
		"like --flights, with the real pilots, models of autopilots, "
		"and radios that fail"},
	{"rough", NULL, "with --flights: three times as many troubles"},
	{"plant", "NAME", "plant this bug; a run must find it"},
	{"plant-all", NULL, "plant each bug in turn; the runs must find it"},
	{"shrink", NULL, "after a failure, search for a shorter run with it"},
	{"go-on", NULL, "go on after a seed that fails"},
	{"trace", NULL, "print every event"},
	{"verbose", NULL, "print a line for each seed"},
	{"replay", "LINK",
		"run a link of the laboratory; of the other options, only "
		"--trace and --view count"},
	{"view", NULL, "with --replay: print what the page shows, as JSON"},
	{0},
};

static struct options given = {
	.program = "perch-sim",
	.doc = "Simulate clusters with faults. The seed decides everything in "
	       "a run. Exit codes: 0 passed; 1 too little happened in a run, "
	       "or a planted bug was not found; 2 wrong usage; 127 crash; 128 "
	       "no progress; 129 wrong result.",
	.examples = "  perch-sim --seed 42 --seeds 1 --trace | less",
	.settings = settings,
};

static unsigned number(const char *name, unsigned min, unsigned max)
{
	return (unsigned)options_number(&given, name, min, max);
}

static enum sim_mode read_mode(void)
{
	static const char *const names[] = {"live", "harsh", "mixed"};
	for (int i = 0; i < 3; i++) {
		if (strcmp(names[i], options_text(&given, "mode")) == 0)
			return (enum sim_mode)i;
	}
	options_refuse(&given, "mode", "expected live, harsh or mixed");
}

static int replay(const char *text)
{
	static struct lab_link link;
	char error[LAB_ERROR_MAX];
	if (strchr(text, '=') == NULL)
		options_refuse(&given, "replay",
			"this is not a link of the laboratory; copy it there, "
			"and put it in single quotes");
	if (!lab_link_read(&link, error, view_text(text)))
		options_refuse(&given, "replay", error);
	return lab_replay(&link, options_flag(&given, "trace"),
		options_flag(&given, "view"));
}

static int run_flights(bool has_missions)
{
	struct apron_options options = {
		.seed = options_number(&given, "seed", 0, UINT64_MAX),
		.flights = options_number(&given,
			has_missions ? "missions" : "flights", 1, UINT32_MAX),
		.has_missions = has_missions,
		.run = has_missions ? island_run : apron_run,
		.jobs = number("jobs", 1, 64),
		.rough = options_flag(&given, "rough"),
		.trace = options_flag(&given, "trace"),
		.go_on = options_flag(&given, "go-on"),
	};

	if (options.trace)
		options.jobs = 1;

	const char *name = options_text(&given, "plant");
	enum bug bug;
	if (name != NULL && !(bug_find(name, &bug) && bug_is_of_pads(bug)))
		options_refuse(&given, "plant",
			"the closed loop has no such bug; BUG_PAD_LIST in "
			"tests/sim/faults/bug_flight.h lists the names");
	if (name != NULL || options_flag(&given, "plant-all"))
		return apron_run_planted(&options, name);
	return apron_run_all(&options);
}

int main(int argc, char **argv)
{
	options_read(&given, argc, argv);
	if (options_text(&given, "replay") != NULL)
		return replay(options_text(&given, "replay"));
	if (options_text(&given, "flights") != NULL)
		return run_flights(false);
	if (options_text(&given, "missions") != NULL)
		return run_flights(true);

	struct sim_options options = {
		.engine = engine_find(options_text(&given, "engine")),
		.seed = options_number(&given, "seed", 0, UINT64_MAX),
		.seeds = options_number(&given, "seeds", 0, UINT32_MAX),
		.nodes = number("nodes", 0, STUDY_NODES_MAX),
		.seconds = number("seconds", 0, 100000),
		.hours = number("hours", 0, 48),
		.no_sky = options_flag(&given, "no-sky"),
		.mode = read_mode(),
		.jobs = number("jobs", 1, 64),
		.faults = (1u << FAULT_KINDS) - 1,
		.planted = options_flag(&given, "plant-all"),
		.byzantine = number("byzantine", 0, 2),
		.shrink = options_flag(&given, "shrink"),
		.go_on = options_flag(&given, "go-on"),
		.trace = options_flag(&given, "trace"),
		.verbose = options_flag(&given, "verbose"),
	};

	const char *faults = options_text(&given, "faults");
	const char *bug = options_text(&given, "plant");
	if (options.engine == NULL)
		options_refuse(
			&given, "engine", "expected raft, pow, bft or etcd");
	if (faults != NULL && !fault_parse(faults, &options.faults))
		options_refuse(&given, "faults",
			"expected some of these, with commas:" FAULT_LIST(
				FAULT_WORD));
	if (bug != NULL && !bug_find(bug, &options.bug))
		options_refuse(&given, "plant",
			"unknown bug; tests/sim/faults/bug.h and "
			"bug_flight.h list the names");
	if (bug_is_of_pads(options.bug))
		options_refuse(&given, "plant",
			"only the closed loop finds this bug; add --flights "
			"3000");

	if (options.nodes > ENGINE_MEMBERS_MAX - 2) {
		if (!options.engine->mines)
			options_refuse(&given, "nodes",
				"too many nodes; use 14 at most, or --engine "
				"pow");
		return study_run(&options);
	}

	if (options.trace)
		options.jobs = 1;
	return options.planted ? run_planted(&options) : run_all(&options);
}
