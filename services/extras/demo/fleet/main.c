/* demo/fleet/main.c -- perch-fleet: books and flies one company's aircraft on
 * their routes, for run/cluster.sh. */
#include "fleet.h"

#include <stdio.h>
#include <string.h>

#include "client/host.h"
#include "service/log.h"
#include "service/options.h"
#include "service/process.h"

#define NAME_FORMAT "%32[-_a-zA-Z0-9]"

enum {
	AIRCRAFT_MAX = 32,
	ROUND_MS = 1000,
	CATCH_UP_MS = 10, /* the evaluator has a block a moment after a node */
	CATCH_UP_TRIES = 20,
	STAGGER_MINUTES = 2, /* between the first take-offs of two aircraft */
};

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file of the network", NULL, true},
	{"key", "FILE", "key file of the company", NULL, true},
	{"evaluator", "KEY@TCP",
		"public key and address of the evaluator (default: those that "
		"the nodes name)"},
	{"route", "ROUTE...",
		"an aircraft and the pads that it visits in turn, like "
		"PARCEL1,fukue/A,naru/B",
		""},
	{"on-call", "ROUTE...",
		"like --route, for an aircraft that leaves its first port only "
		"for urgent flights, at random times",
		""},
	{"shuttle", "ROUTE...",
		"like --route, for an aircraft without a schedule, which "
		"leaves 20 s after each landing",
		""},
	{"tier", "N", "priority tier of urgent flights (default: 0)", "0"},
	{"speed", "KM/H", "cruising speed in km/h, 10 to 500 (default: 60)",
		"60"},
	{"turnaround", "MINUTES",
		"minutes from a landing to the next take-off (default: 12)",
		"12"},
	{"divert", "SECONDS",
		"seconds for which an aircraft waits to land before it takes "
		"another place, 10 to 3600 (default: 30)",
		"30"},
	{"ahead", "HOURS",
		"hours for which the schedule is booked ahead (default: 4)",
		"4"},
	{0},
};

static struct options options = {
	.program = "perch-fleet",
	.doc = "Book and fly a company's aircraft on simulated pads until "
	       "stopped.",
	.settings = settings,
	.has_config = true,
};

static const char *const duty_settings[] = {[FLEET_SCHEDULED] = "route",
	[FLEET_ON_CALL] = "on-call",
	[FLEET_SHUTTLE] = "shuttle"};

static struct fleet_aircraft aircraft[AIRCRAFT_MAX];
static size_t aircraft_count;

/* Read one route at *text, and move *text past it. False: it is malformed. */
static bool read_route(struct fleet_aircraft *out, const char **text)
{
	int size = 0;

	if (sscanf(*text, " %32[A-Z0-9]%n", out->name, &size) != 1)
		return false;
	for (*text += size; **text == ','; *text += size) {
		struct fleet_stop *stop = &out->route[out->stop_count];

		if (out->stop_count++ == FLEET_STOPS_MAX ||
			sscanf(*text, "," NAME_FORMAT "/" NAME_FORMAT "%n",
				stop->port, stop->pad, &size) != 2)
			return false;
	}
	return out->stop_count >= 2;
}

static void read_routes(enum fleet_duty duty)
{
	const char *setting = duty_settings[duty];

	for (const char *at = options_text(&options, setting); *at != '\0';
		aircraft_count++) {
		struct fleet_aircraft *one = &aircraft[aircraft_count];

		if (aircraft_count == AIRCRAFT_MAX || !read_route(one, &at))
			options_refuse(&options, setting,
				"expected up to 32 aircraft, each with 2 to 8 "
				"pads, like PARCEL1,fukue/A,naru/B");
		one->duty = duty;
		one->free_at = perch_now() + (time_ms)aircraft_count *
						     STAGGER_MINUTES *
						     FLEET_MINUTE_MS;
	}
}

static void check_ports(const struct demo_fleet *fleet)
{
	char why[128];

	for (size_t i = 0; i < aircraft_count; i++) {
		for (size_t j = 0; j < aircraft[i].stop_count; j++) {
			const char *port = aircraft[i].route[j].port;

			if (fleet_port(fleet, port) != NULL)
				continue;
			snprintf(why, sizeof(why),
				"there is no port %.32s; `perch-wallet "
				"inquire` lists the ports",
				port);
			options_refuse(
				&options, duty_settings[aircraft[i].duty], why);
		}
	}
}

static void open_client(struct demo_fleet *fleet)
{
	static struct perch_network network;
	struct perch_node evaluators[PERCH_EVALUATORS_MAX];
	char why[PERCH_WHY_MAX];
	uint8_t seed[32];
	struct perch_config config = {.network = &network, .seed = seed};

	const char *fault = perch_evaluators_configure(
		&config, evaluators, options_text(&options, "evaluator"));
	if (fault != NULL)
		options_refuse(&options, "evaluator", fault);
	if (perch_genesis_read(options_text(&options, "genesis"), &network,
		    why) != PERCH_OK)
		options_refuse(&options, "genesis", why);
	if (perch_key_read(options_text(&options, "key"), NULL, seed, why) !=
			PERCH_OK ||
		perch_open(&fleet->client, &config, why) != PERCH_OK)
		options_refuse(&options, "key", why);
}

/* Return false after a signal. */
static bool pause_for(struct demo_fleet *fleet, time_ms ms)
{
	struct perch_event event;

	perch_next(fleet->client, &event, ms);
	return event.type != PERCH_EVENT_WAKE;
}

static bool await_log(struct demo_fleet *fleet, struct fleet_aircraft *one)
{
	for (int i = 1; !fleet_read_log(fleet, one); i++) {
		if (i == CATCH_UP_TRIES || !pause_for(fleet, CATCH_UP_MS))
			return false;
	}
	return true;
}

/* Take one step for each aircraft. Return false if there is more to do now. */
static bool run_round(struct demo_fleet *fleet)
{
	bool is_done = true;

	if (!fleet_read_ports(fleet))
		return false;
	check_ports(fleet);

	for (size_t i = 0; i < aircraft_count; i++) {
		if (!await_log(fleet, &aircraft[i]))
			return false;

		/* Shuttles come last, and wait for the schedule. So their first
		 * take-off follows the start of the demo by seconds. */
		bool may_book = is_done || aircraft[i].duty != FLEET_SHUTTLE;
		if (may_book && fleet_dispatch(fleet, &aircraft[i]))
			is_done = false;
		else
			fleet_pilot(fleet, &aircraft[i]);
	}
	return is_done;
}

int main(int argc, char **argv)
{
	static struct demo_fleet fleet;

	options_read(&options, argc, argv);
	limits_set();
	read_routes(FLEET_SCHEDULED);
	read_routes(FLEET_ON_CALL);
	read_routes(FLEET_SHUTTLE);
	fleet.urgent_tier = (unsigned)options_number(&options, "tier", 0, 7);
	fleet.speed_kmh = (unsigned)options_number(&options, "speed", 10, 500);
	fleet.turnaround_ms =
		FLEET_MINUTE_MS *
		(time_ms)options_number(&options, "turnaround", 1, 600);
	fleet.divert_ms =
		1000 * (time_ms)options_number(&options, "divert", 10, 3600);
	fleet.ahead_ms = 60 * FLEET_MINUTE_MS *
			 (time_ms)options_number(&options, "ahead", 1, 48);

	int signals = signals_open();
	log_start(LOG_LEVEL_INFO, false);
	open_client(&fleet);
	perch_wake_on(fleet.client, signals);

	bool is_booked = false; /* run/cluster.sh waits for the line below */
	while (pause_for(&fleet, is_booked ? ROUND_MS : CATCH_UP_MS)) {
		if (run_round(&fleet) && !is_booked) {
			log_info("dispatch", "the schedule is booked");
			is_booked = true;
		}
	}
	perch_close(&fleet.client);
	return 0;
}
