/* fly/command.c -- `fly`: do all that an operator does for one flight,
 * until the pad is empty again.
 *
 * Without an autopilot, `fly` first reserves a take-off and a landing as a
 * pair. All later decisions are those of pilot/pilot.h.
 */
#include "command.h"

#include "wallet/devices.h"
#include "fly/fly.h"
#include "wallet/ledger/single.h"
#include "wallet/print/clearance_file.h"
#include "wallet/names.h"
#include "wallet/policy.h"
#include "wallet/protocol.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "contract/limits.h"
#include "service/log.h"
#include "service/output.h"

enum {
	PAIR_TRIES = 8,
	QUERY_MS = 10000,  /* the default of --timeout */
	TRY_AGAIN = -1,    /* try_pair returns this to be called again */
	SOON_MS = 2000,    /* minimum time from now to the take-off's window */
	FLIGHT_MS = 60000, /* ledger's minimum time from take-off to landing */
	DIVERT_MS_MIN = 10000,
};

static const struct setting own[] = {
	{"from", "PORT",
		"port of the take-off (default: the port of the aircraft's "
		"last landing, or a random port)"},
	{"pad", "NAME",
		"pad of the take-off (default: the pad of the aircraft's last "
		"landing, or a free pad)"},
	{"to", "PORT",
		"port of the landing; for a round trip, give the same port as "
		"in --from (default: another port, chosen at random)"},
	{"to-pad", "NAME",
		"pad of the landing (default: the pad of the aircraft's next "
		"take-off, or a free pad)"},
	{"aircraft", "SERIAL",
		"serial number of the aircraft (default: random)"},
	{"depart", "TIME",
		"start of the take-off's window: +3s (default) or "
		"2026-01-31T08:30:00Z",
		"+3s"},
	{"flight", "DURATION",
		"time from the start of the take-off's window to the start of "
		"the landing's window, at least 60s (default: 60s)",
		"60s"},
	{"for", "DURATION", "length of each window (default: 3m)", "3m"},
	{"tier", "N",
		"priority tier from 0 (default) to 7, as granted by the "
		"authority; a higher tier displaces a lower tier",
		"0"},
	{"again", NULL, "repeat: start another flight when a flight has ended"},
	{"emergency", "PERCENT",
		"percentage of flights that declare an emergency in the air "
		"(default: 0)",
		"0"},
	{"divert", "DURATION",
		"divert to another pad, within --max-price, when the aircraft "
		"has been unable to land for this long; cannot be combined "
		"with --no-hold (default: wait, and list the possible pads)"},
	{"clearance-out", "FILE",
		"file to which the newest clearance is written: first the "
		"take-off's clearance, then the landing's"},
	{"mavlink", "ADDRESS",
		"listen for an autopilot on this UDP address, like "
		"127.0.0.1:14551, book the flights of its mission, and request "
		"their clearances; needs --aircraft"},
	{"mavlink-key", "FILE",
		"file with the aircraft's signing passphrase, or its key as 64 "
		"hex digits"},
	{"mavlink-system", "ID",
		"MAVLink system id of the aircraft; needed if several aircraft "
		"share the link"},
	{"hold", NULL,
		"with --mavlink: hold (pause) the mission before the aircraft "
		"reaches each pad, until the landing is cleared (default)"},
	{"no-hold", NULL,
		"with --mavlink: never hold the mission; the aircraft then "
		"lands even without a clearance, unless the pilot takes over"},
	{"field", "LAT,LON...",
		"with --mavlink: declare the area within 30 m of this position "
		"to be a field, where a mission may take off and land without "
		"a clearance; repeat the option for each field"},
	SETTINGS_STOPS,
	SETTINGS_PRICE,
	{0},
};

/* ---- reserving the take-off and the landing ---- */

struct flight {
	struct wallet *wallet;
	struct fly *fly;
	const char *aircraft;
	struct single booking;
	struct plan_wish wish;
	struct perch_reservation last; /* the landing before it, or zero */
	int64_t buffers_ms;            /* the buffers of its port */
	char ports[2][PERCH_NAME_MAX + 1];
	bool lacks_device; /* its role or end forbids the flight */
};

static int choose_ports(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	const char *names[2] = {
		wallet_text(wallet, "from"), wallet_text(wallet, "to")};
	struct perch_event event;
	uint64_t request;

	if (names[0] == NULL && flight->last.port[0] != '\0')
		names[0] = flight->last.port;
	for (size_t i = 0; i < 2; i++) {
		if (names[i] != NULL)
			snprintf(flight->ports[i], sizeof(flight->ports[i]),
				"%s", names[i]);
	}
	if (names[0] != NULL && names[1] != NULL)
		return EXIT_GRANTED;
	if (perch_ports(wallet->client, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return EXIT_UNKNOWN;
	if (event.type != PERCH_EVENT_PORTS)
		return wallet_print_failure(wallet, &event);
	if (event.ports->ports_count < 2)
		return wallet_print_not_found(wallet,
			"the network has fewer than two ports; specify the "
			"same port in --from and --to for a round trip");
	for (size_t i = 0; i < 2; i++) {
		const char *other = flight->ports[1 - i];

		while (flight->ports[i][0] == '\0' ||
			strcmp(flight->ports[i], other) == 0) {
			const struct perch_ports *found = event.ports;
			size_t pick = clock_random() % found->ports_count;

			memcpy(flight->ports[i], found->ports[pick].name,
				sizeof(flight->ports[i]));
		}
	}
	return EXIT_GRANTED;
}

/* True if the wallet's key can serve a flight up to then. Otherwise print why
 * not. Without an answer, the last one counts. */
static bool check_device(struct flight *flight, int64_t end)
{
	(void)company_ask(
		wallet_call(flight->wallet), wallet_company(flight->wallet));
	const struct perch_party_key *device =
		company_device(&flight->wallet->company);

	if (device != NULL && !device_is_present(device))
		fly_show(flight->fly,
			&(struct pilot_action){PILOT_SHOW_LOCKOUT});
	else if (device != NULL && !pilot_device_lasts(device->until, end))
		fly_print_device_ends(flight->fly);
	else
		return true;
	flight->lacks_device = true;
	return false;
}

/* Both halves of a round trip may need the same pad. So its take-off leaves
 * half of the time before the landing to the port's buffers. */
static int64_t take_off_end(
	const struct flight *flight, int64_t depart, int64_t arrive)
{
	int64_t end = depart + wallet_duration(flight->wallet, "for");
	int64_t middle = depart + (arrive - depart) / 2;

	return strcmp(flight->ports[0], flight->ports[1]) == 0 && middle < end
		       ? middle
		       : end;
}

/* Try once to reserve take-off and landing, on pads that are free now. Return
 * TRY_AGAIN if the ledger refuses because somebody was faster: another try
 * takes other pads and times. If this was the last try, or a port has no free
 * pad, print why, and the next free slots. */
static int try_pair(
	struct flight *flight, int64_t depart, int64_t arrive, bool is_last)
{
	struct wallet *wallet = flight->wallet;
	int64_t length = wallet_duration(wallet, "for");
	struct single *booking = &flight->booking;
	const struct result *result = &booking->result;
	struct plan_slot *halves = flight->wish.halves;

	if (!check_device(flight, arrive + length))
		return EXIT_REFUSED;

	halves[0].start = depart;
	halves[0].length_ms = take_off_end(flight, depart, arrive) - depart;
	halves[1].start = arrive;
	halves[1].length_ms = length;
	int code = single_book(booking, "--depart --flight --for");
	if (code != EXIT_GRANTED)
		return code;

	single_send(booking);
	flight->lacks_device = strcmp(result->reason, "device_role") == 0;
	if (!is_last && !flight->lacks_device &&
		(booking->may_retry || strcmp(result->reason, "past") == 0))
		return TRY_AGAIN;
	if (result->tx_status == NULL || result->exit_code != EXIT_GRANTED)
		return wallet_print_result(wallet, result);

	const struct perch_outcome *ops = result->tx_status->ops;
	for (size_t i = 0; i < 2; i++)
		flight->fly->settings.flight[i] =
			ops[result->first_op + i].reservation;
	for (size_t i = result->first_op;
		i < booking->tx.op_count && !wallet->json; i++)
		policy_print_price(wallet, &ops[i]);
	return EXIT_GRANTED;
}

static void find_last_landing(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	struct planning *planning = &flight->booking.planning;
	struct perch_reservation last;

	if (wallet_text(wallet, "aircraft") == NULL ||
		options_flag(&wallet->options, "carried-away") ||
		!lookup_can_ask(wallet))
		return;
	planning_begin(planning);
	if (!fetch_last_landing(&planning->fetch, &last, flight->aircraft,
		    wallet_time(wallet, "depart")))
		return;

	const struct fetched_port *at = fetch_port(&planning->fetch, last.port);
	flight->last = last;
	if (at != NULL)
		flight->buffers_ms =
			at->port.record.before + at->port.record.after;
}

/* An aircraft on its pad leaves after the port's buffers, which begin when the
 * window of its landing ends. That window can end at `soonest`. */
static int64_t first_start(const struct flight *flight, int64_t soonest)
{
	int64_t start =
		earlier_of(flight->last.end, soonest) + flight->buffers_ms;

	return flight->last.state == PERCH_OCCUPIED && start > soonest
		       ? start
		       : soonest;
}

/* Write the request, without its times. */
static void read_request(struct flight *flight)
{
	const struct wallet *wallet = flight->wallet;
	struct plan_wish *wish = &flight->wish;

	snprintf(
		wish->aircraft, sizeof(wish->aircraft), "%s", flight->aircraft);
	wish->tier = (unsigned)options_number(&wallet->options, "tier", 0, 7);
	for (size_t i = 0; i < 2; i++) {
		memcpy(wish->halves[i].port, flight->ports[i], PLAN_NAME_SIZE);
		planning_read_name(
			wallet, wish->halves[i].pad, i == 0 ? "pad" : "to-pad");
	}

	flight->booking.planning.request =
		(struct plan_request){PLAN_BOOK, wish, 1};
	planning_read_stops(&flight->booking.planning);
}

static int reserve_pair(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	int64_t flight_ms = wallet_duration(wallet, "flight"), start;
	int64_t soon_ms = SOON_MS;
	int code = TRY_AGAIN;

	if (wallet_duration(wallet, "for") <= 0)
		wallet_refuse(
			wallet, "--for", "the duration must be longer than 0s");
	if (flight_ms < FLIGHT_MS)
		wallet_refuse(wallet, "--flight",
			"the flight time must be at least 60s");

	read_request(flight);
	wallet_await_evaluator(wallet);
	for (int i = 1; code == TRY_AGAIN; i++) {
		start = wallet_time(wallet, "depart");
		int64_t begun = perch_now();
		int64_t first = first_start(flight, begun + soon_ms);
		if (start < first)
			start = first;
		code = try_pair(
			flight, start, start + flight_ms, i == PAIR_TRIES);
		/* Over a slow link, the ledger gets the next try later. */
		soon_ms = SOON_MS + perch_now() - begun;
		flight->booking.planning.request.first_pad =
			(unsigned)(clock_random() % UINT16_MAX);
	}
	return code;
}

/* ---- flying ---- */

/* A new evaluator refuses queries for the history for a while, and then nothing
 * would show how the flight goes on. */
static int check_history(struct wallet *wallet)
{
	static const struct perch_id none;
	struct history_reader history = {.reservation = &none};

	(void)history_next(wallet, &history);
	return history_check(wallet, &history);
}

static int fly_missions(struct fly *fly, struct wallet *wallet)
{
	fly_prepare_missions(fly, wallet);
	fly_load_bookings(fly);

	/* The system provides memory only for the sites that are used. */
	struct sites *sites = &fly->settings.sites;
	sites->room = LIMIT_PORTS_MAX * PERCH_PADS_MAX;
	sites->all = calloc(sites->room, sizeof(*sites->all));
	CHECK(sites->all != NULL);

	/* With a port's old buffers, a mission's own slots would collide. */
	wallet_await_evaluator(wallet);
	int code = check_history(wallet);
	if (code == EXIT_GRANTED) {
		/* The crew must learn soon that the ledger is silent. */
		wallet->is_urgent = true;
		if (wallet->timeout_ms > QUERY_MS)
			fly->settings.timeout_ms = wallet->timeout_ms =
				QUERY_MS;
		perch_set_timeout(wallet->client, wallet->timeout_ms);

		fly->autopilot = autopilot_open(&wallet->options);
		code = fly_run(fly);
		autopilot_close(&fly->autopilot);
	}
	free(sites->all);
	return code;
}

static int fly_once(struct fly *fly, struct wallet *wallet)
{
	struct flight flight = {wallet, fly, fly->settings.aircraft,
		{{wallet, .limits = quotes_read(wallet)}}};

	fly_prepare(fly, wallet);
	fly->settings.declares_emergency =
		clock_random() % 100 <
		options_number(&wallet->options, "emergency", 0, 100);
	find_last_landing(&flight);
	int code = choose_ports(&flight);
	if (code == EXIT_GRANTED)
		code = check_history(wallet);
	if (code == EXIT_GRANTED)
		code = reserve_pair(&flight);
	planning_close(&flight.booking.planning);
	if (code == EXIT_GRANTED)
		return fly_run(fly);

	fly->end.ending.may_repeat =
		!flight.lacks_device &&
		!flight.booking.planning.limits.was_refused;
	return fly_print_end(
		fly, code, "not_reserved", (struct start_verdict){0});
}

/* Return false if a signal came. */
static bool pause_between_flights(struct wallet *wallet)
{
	struct perch_event event = {0};
	int64_t until = perch_now() + SOON_MS, left;

	while (event.type != PERCH_EVENT_WAKE &&
		(left = until - perch_now()) > 0)
		perch_next(wallet->client, &event, left);
	return event.type != PERCH_EVENT_WAKE;
}

static void on_hangup(int number)
{
	sigaction(number, &(struct sigaction){.sa_handler = SIG_IGN}, NULL);
	kill(getpid(), SIGTERM);
}

/* A closed terminal aborts the take-off as Ctrl-C does, except under nohup. */
static void catch_hangup(void)
{
	struct sigaction action;

	if (sigaction(SIGHUP, NULL, &action) == 0 &&
		action.sa_handler != SIG_IGN)
		sigaction(SIGHUP,
			&(struct sigaction){.sa_handler = on_hangup,
				.sa_flags = SA_RESTART},
			NULL);
}

/* True with --mavlink. Exit if an option belongs to the other mode. */
static bool has_autopilot(const struct wallet *wallet)
{
	static const char *const planned[] = {"--from", "--pad", "--to",
		"--to-pad", "--flight", "--emergency"};
	static const char *const flown[] = {"--hold", "--no-hold", "--field"};

	if (wallet_text(wallet, "mavlink") == NULL) {
		for (size_t i = 0; i < sizeof(flown) / sizeof(*flown); i++) {
			if (options_was_given(&wallet->options, flown[i] + 2))
				wallet_refuse(wallet, flown[i],
					"this option needs --mavlink");
		}
		return false;
	}

	for (size_t i = 0; i < sizeof(planned) / sizeof(*planned); i++) {
		if (options_was_given(&wallet->options, planned[i] + 2))
			wallet_refuse(wallet, planned[i],
				"with --mavlink, the mission determines this "
				"value; leave the option out");
	}
	if (wallet_text(wallet, "aircraft") == NULL)
		wallet_refuse(wallet, "--aircraft",
			"--mavlink needs the serial number under which the "
			"ports list the aircraft");
	if (wallet_duration(wallet, "for") < 30000)
		wallet_refuse(wallet, "--for",
			"give 30s or more; a port cannot clear a shorter "
			"window in time");
	return true;
}

/* The setting "hold" is on unless the user has turned it off. */
static void settle_hold(const struct wallet *wallet)
{
	bool opts_out = options_flag(&wallet->options, "no-hold");

	options_set_default(&wallet->options, "hold", opts_out ? "0" : "1");
	if (opts_out && options_flag(&wallet->options, "hold"))
		wallet_refuse(wallet, "--hold --no-hold",
			"these settings contradict each other; remove one from "
			"the command line or the config file");
}

static void check_policy(const struct wallet *wallet, bool is_mission)
{
	if (wallet_text(wallet, "divert") == NULL)
		return;
	if (wallet_duration(wallet, "divert") < DIVERT_MS_MIN)
		wallet_refuse(wallet, "--divert",
			"give 10s or more; a port may need that long to clear "
			"a free pad");
	if (is_mission && !options_flag(&wallet->options, "hold"))
		wallet_refuse(wallet, "--divert",
			"remove --no-hold; without a hold, the mission would "
			"still land on the original pad after the diversion "
			"has released it");
}

static int run_command(struct wallet *wallet)
{
	const char *path = wallet_text(wallet, "clearance-out");
	bool is_mission = has_autopilot(wallet);
	static struct fly fly;
	int code;

	if (is_mission)
		settle_hold(wallet);
	check_policy(wallet, is_mission);
	if (path != NULL)
		clearance_check_path(wallet, path);
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	(void)names_correct(wallet);
	const char *advice = protocol_advice(wallet);
	if (advice != NULL)
		return wallet_close(
			wallet, wallet_print_error(wallet, EXIT_REFUSED,
					OLD_PROTOCOL, advice));
	catch_hangup();

	/* An aircraft in the air cannot wait until somebody reads. */
	log_start(LOG_LEVEL_INFO, false);
	output_in_background(wallet->json);
	wallet->wait = PERCH_FINAL; /* --wait has no effect here */
	if (is_mission)
		return wallet_close(wallet, fly_missions(&fly, wallet));

	do
		code = fly_once(&fly, wallet);
	while (options_flag(&wallet->options, "again") &&
		fly.end.ending.may_repeat && pause_between_flights(wallet));
	return wallet_close(wallet, code);
}

const struct command fly_command = {
	.name = "fly",
	.doc = "Carry out a whole flight: reserve a take-off and a landing, "
	       "request each clearance, and follow the flight until the pad is "
	       "empty again. Ctrl-C aborts a take-off that was requested. If "
	       "the port revokes the take-off's clearance, or a colleague "
	       "orders a go-around, `fly` waits until you run "
	       "`request-clearance`. If the aircraft cannot land, `fly` prints "
	       "the reason and lists other places to land; it diverts the "
	       "aircraft only with --divert. With --mavlink, `fly` takes the "
	       "flights from the autopilot's mission: it requests each landing "
	       "as the aircraft approaches, holds the mission until that "
	       "landing is cleared, and shows the results on the ground "
	       "station. `fly` never arms or disarms the aircraft. If you sign "
	       "with a device's key, that key must stay valid for an hour "
	       "after the landing's window.",
	.examples =
		"  perch-wallet fly --from haneda --to kansai\n"
		"  perch-wallet fly --to kansai --divert 30s\n"
		"  perch-wallet fly --clearance-out landing.clearance --json\n"
		"  perch-wallet fly --mavlink 127.0.0.1:14551 --aircraft JA01 "
		"\\\n"
		"      --again",
	.settings = own,
	.run = run_command,
};
