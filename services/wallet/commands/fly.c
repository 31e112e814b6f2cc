/* wallet/commands/fly.c -- `fly`: do all that an operator does for one flight,
 * until the pad is empty again.
 *
 * `fly` reserves a take-off and a landing as a pair. It requests each clearance
 * when the reservation's window has begun, and again if the clearance was
 * revoked or has expired. It follows the flight in the history of both
 * reservations, which has only final state changes. After an abort it asks for
 * no other take-off, and a signal aborts a take-off that it has requested.
 */
#include "wallet/lookup.h"
#include "wallet/print/clearance_file.h"
#include "wallet/policy.h"
#include "wallet/quote.h"
#include "wallet/request_status.h"
#include "wallet/take_off.h"
#include "wallet/turnaround.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "clock/clock.h"
#include "service/log.h"
#include "service/output.h"

enum {
	POLL_MS = 250,
	ASK_AGAIN_MS = 3000, /* minimum time between clearance requests */
	HEAD_MS = 2000,
	PAIR_TRIES = 8,
	TRY_AGAIN = -1, /* try_pair returns this to be called again */
	SOON_MS = 2000, /* minimum time from now to the take-off's window */
	/* A port needs up to 110 s after a clearance to report that the
	   aircraft has stayed. */
	UNREPORTED_MS = 120000,
	FLIGHT_MS = 60000, /* ledger's minimum time from take-off to landing */
};

static const struct setting own[] = {
	{"from", "PORT",
		"port of the take-off (default: that of the aircraft's last "
		"landing, or a random one)"},
	{"pad", "NAME",
		"pad of the take-off (default: that of the aircraft's last "
		"landing, or a free one)"},
	{"to", "PORT",
		"port of the landing; that of --from for a round trip "
		"(default: a random other one)"},
	{"to-pad", "NAME",
		"pad of the landing (default: that of the aircraft's next "
		"take-off, or a free one)"},
	{"aircraft", "SERIAL",
		"serial number of the aircraft (default: random)"},
	{"depart", "TIME",
		"start of the take-off's window: +3s (default) or "
		"2026-01-31T08:30:00Z",
		"+3s"},
	{"flight", "TIME",
		"time between the starts of both windows, at least 60s "
		"(default: 60s)",
		"60s"},
	{"for", "TIME", "length of each window (default: 3m)", "3m"},
	{"tier", "N",
		"priority tier from 0 (default) to 7, as granted by the "
		"authority; a higher one displaces a lower one",
		"0"},
	{"again", NULL, "when a flight has ended, start another one"},
	{"emergency", "PERCENT",
		"percentage of flights that declare an emergency in the air "
		"(default: 0)",
		"0"},
	{"clearance-out", "FILE",
		"file for the newest clearance: first for the take-off, then "
		"for the landing"},
	SETTING_CARRIED_AWAY,
	SETTINGS_PRICE,
	{0},
};

/* Half of the flight: the take-off or the landing. */
struct leg {
	bool is_arrival;
	struct perch_reservation reservation; /* newest state that was read */
	struct history_cursor cursor;
	uint64_t nonce;      /* the open clearance request; 0: none */
	uint64_t sent_nonce; /* the last one that was signed; 0: none */
	int64_t ask_at, explain_at;
	bool was_on_pad, changed;
	uint64_t cleared_height;
	struct uncleared uncleared;
};

struct flight {
	struct wallet *wallet;
	struct leg legs[2];
	struct quotes quotes;
	struct stop last; /* the landing before this flight */
	char ports[2][PERCH_NAME_MAX + 1];
	char aircraft[PERCH_NAME_MAX + 1];
	uint64_t
		closure_height; /* block of the last closure that was printed */
	int64_t head_at;        /* when to ask for the final height again */
	int64_t began;
	bool interrupted, is_aborted;
	struct start_verdict start;
	bool has_emergency; /* an emergency is planned, not yet declared */
};

/* ---- printing the flight's steps ---- */

static const char *state_word(const struct wallet *wallet, unsigned state)
{
	static const char *const words[] = {NC_("state", "unknown"),
		NC_("state", "held"), NC_("state", "confirmed"),
		NC_("state", "cleared"), NC_("state", "occupied"),
		NC_("state", "overstay"), NC_("state", "contingent"),
		NC_("state", "waitlisted"), NC_("state", "released"),
		NC_("state", "cancelled"), NC_("state", "expired"),
		NC_("state", "no_show"), NC_("state", "preempted"),
		NC_("state", "revoked")};

	if (!wallet->japanese || state > PERCH_REVOKED)
		return wallet_state_name(state);
	return wallet_localize(wallet, words[state]);
}

static void print_step(
	const struct flight *flight, const struct leg *leg, const char *step)
{
	const struct perch_reservation *r = &leg->reservation;
	const struct wallet *wallet = flight->wallet;
	struct json json;
	char when[160];

	if (!wallet->json) {
		printf("%s: %s %s  %s\n",
			leg->is_arrival ? wallet_localize(wallet, "landing")
					: wallet_localize(wallet, "take-off"),
			step != NULL ? step : state_word(wallet, r->state),
			r->port,
			wallet_format_slot(when, r->pad, r->start, r->end));
		fflush(stdout);
		return;
	}
	json = wallet_json();
	json_text(&json, "leg", leg->is_arrival ? "arrival" : "departure");
	json_text(&json, "step",
		step != NULL ? "requested" : wallet_state_name(r->state));
	json_number(&json, "time", perch_now());
	json_number(&json, "nonce", (int64_t)leg->nonce);
	wallet_json_reservation(&json, "reservation", r);
	wallet_json_print(&json);
}

static int print_end(const struct flight *flight, int code, const char *word)
{
	const struct wallet *wallet = flight->wallet;
	const struct perch_id *id = &flight->legs[0].reservation.id;
	char hex[2 * sizeof(*id) + 1];
	struct json json;

	if (!wallet->json) {
		printf("%s: %s\n", flight->aircraft,
			code == EXIT_GRANTED
				? wallet_localize(wallet, "arrived")
			: code == EXIT_REFUSED
				? wallet_localize(
					  wallet, "the flight has ended")
				: wallet_localize(
					  wallet, "the outcome is not known"));
		if (flight->start.text != NULL) {
			puts(flight->start.text);
			printf("  %s %s\n", wallet_localize(wallet, "take-off"),
				perch_hex(hex, id, sizeof(*id)));
		}
		return code;
	}
	json = wallet_json();
	json_text(&json, "result",
		code == EXIT_GRANTED   ? "granted"
		: code == EXIT_REFUSED ? "refused"
				       : "unknown");
	json_text(&json, "code", word);
	json_text(&json, "aircraft", flight->aircraft);
	wallet_json_start(&json, &flight->start);
	wallet_json_print(&json);
	return code;
}

/* ---- reserving the take-off and the landing ---- */

static int choose_ports(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	const char *names[2] = {
		wallet_text(wallet, "from"), wallet_text(wallet, "to")};
	struct perch_event event;
	uint64_t request;

	if (names[0] == NULL && flight->last.exists)
		names[0] = flight->last.other.port;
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
		return wallet_print_not_found(
			wallet, "there are no two ports to fly between");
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

/* Check that the evaluator answers queries for the history. A new one refuses
 * them for a while, and then nothing would show how the flight goes on. */
static int check_history(struct wallet *wallet)
{
	static const struct perch_id none;
	struct history_reader history = {.reservation = &none};

	(void)history_next(wallet, &history);
	return history_check(wallet, &history);
}

static bool store_half(struct leg *leg, const struct perch_outcome *outcome)
{
	if (outcome->code != 0 || !outcome->has_reservation)
		return false;
	leg->reservation.id = outcome->reservation;
	return true;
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
	struct planned_flight plan = {0};
	struct perch_reserve *halves = plan.halves;
	unsigned tier =
		(unsigned)options_number(&wallet->options, "tier", 0, 7);
	struct perch_tx tx;
	struct result result;
	uint64_t request;

	for (size_t i = 0; i < 2; i++) {
		halves[i].port = flight->ports[i];
		halves[i].pad = wallet_text(wallet, i == 0 ? "pad" : "to-pad");
		halves[i].start = i == 0 ? depart : arrive;
		halves[i].end = i == 0 ? take_off_end(flight, depart, arrive)
				       : arrive + length;
		halves[i].aircraft = flight->aircraft;
		halves[i].tier = tier;
	}
	if (wallet_text(wallet, "aircraft") != NULL)
		turnaround_find(wallet, &plan);
	perch_tx_start(&tx, PERCH_ALL);
	int code = turnaround_book(wallet, &tx, &plan);
	if (code != EXIT_GRANTED)
		return code;

	result = turnaround_send(wallet, &flight->quotes, &tx, &request);
	if (turnaround_explain(wallet, &result) || result.tx_status == NULL ||
		flight->quotes.was_refused)
		return wallet_print_result(wallet, &result);

	const struct perch_outcome *ops = result.tx_status->ops;
	if (result.tx_status->op_count == tx.op_count &&
		store_half(&flight->legs[0], &ops[plan.first_op]) &&
		store_half(&flight->legs[1], &ops[plan.first_op + 1])) {
		for (size_t i = plan.first_op; i < tx.op_count && !wallet->json;
			i++)
			policy_print_price(wallet, &ops[i]);
		return EXIT_GRANTED;
	}
	return is_last || plan.is_full || plan.stops.is_busy
		       ? wallet_print_result(wallet, &result)
		       : TRY_AGAIN;
}

static void find_last_landing(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	int64_t start = wallet_time(wallet, "depart");
	struct stops stops;

	if (wallet_text(wallet, "aircraft") != NULL &&
		!options_flag(&wallet->options, "carried-away") &&
		stops_can_ask(wallet) &&
		stops_find(
			wallet, &stops, flight->aircraft, start, start, NULL))
		flight->last = stops.before;
}

/* An aircraft on its pad leaves after the port's buffers, which begin when the
 * window of its landing ends. That window can end at `soonest`. */
static int64_t first_start(const struct stop *last, int64_t soonest)
{
	int64_t end = last->other.end < soonest ? last->other.end : soonest;

	return last->exists && last->other.state == PERCH_OCCUPIED &&
			       end + last->buffers_ms > soonest
		       ? end + last->buffers_ms
		       : soonest;
}

static int reserve_pair(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	int64_t flight_ms = wallet_duration(wallet, "flight"), start;
	int64_t soon_ms = SOON_MS;
	int code = TRY_AGAIN;

	if (wallet_duration(wallet, "for") <= 0)
		wallet_refuse(wallet, "--for", "longer than 0s");
	if (flight_ms < FLIGHT_MS)
		wallet_refuse(wallet, "--flight", "at least 60s");
	wallet_await_evaluator(wallet);
	for (int i = 1; code == TRY_AGAIN; i++) {
		start = wallet_time(wallet, "depart");
		int64_t begun = perch_now();
		int64_t first = first_start(&flight->last, begun + soon_ms);
		if (start < first)
			start = first;
		code = try_pair(
			flight, start, start + flight_ms, i == PAIR_TRIES);
		/* Over a slow link, the ledger gets the next try later. */
		soon_ms = SOON_MS + perch_now() - begun;
	}
	return code;
}

/* ---- following the flight ---- */

/* Wait for how_long milliseconds. Return false if a signal came. */
static bool pause_for(struct flight *flight, int64_t how_long)
{
	struct perch_event event;
	int64_t until = perch_now() + how_long;

	while (perch_now() < until) {
		perch_next(flight->wallet->client, &event, until - perch_now());
		if (event.type == PERCH_EVENT_WAKE) {
			flight->interrupted = true;
			return false;
		}
	}
	return true;
}

static void on_transition(struct flight *flight, struct leg *leg,
	const struct perch_transition *transition)
{
	leg->reservation = transition->reservation;
	leg->changed = true;
	if (transition->to != PERCH_CONFIRMED ||
		transition->reservation.asked == 0)
		leg->nonce = 0;
	/* The report of the take-off voids an earlier request to land. */
	if (!leg->is_arrival)
		flight->legs[1].nonce = 0;
	if (transition->to == PERCH_OCCUPIED ||
		(transition->reservation.flags & PERCH_ON_PAD) != 0)
		leg->was_on_pad = true;
	if (transition->to == PERCH_CLEARED)
		leg->cleared_height = transition->height;
	if (transition->cause == PERCH_OP_ABORT_TAKE_OFF)
		flight->is_aborted = true;
	print_step(flight, leg, NULL);
}

/* Read this reservation's state changes since the last call. Return false if
 * the evaluator did not answer. */
static bool read_history(struct flight *flight, struct leg *leg)
{
	struct history_reader history = {
		.reservation = &leg->reservation.id,
		.cursor = leg->cursor,
	};
	const struct perch_transition *transition;
	struct perch_transition closure = {0};

	while ((transition = history_next(flight->wallet, &history)) != NULL) {
		on_transition(flight, leg, transition);
		if (transition->cause == PERCH_OP_CLOSE_PAD)
			closure = *transition;
	}
	leg->cursor = history.cursor;

	if (closure.height > flight->closure_height) {
		flight->closure_height = closure.height;
		lookup_print_closure(flight->wallet, &closure);
	}
	return history.event.type == PERCH_EVENT_HISTORY;
}

/* True if the aircraft has taken off, or must be taken to have: its take-off
 * was cleared, and its port has said nothing for too long. */
static bool has_left(const struct flight *flight)
{
	const struct perch_reservation *r = &flight->legs[0].reservation;

	if (r->state == PERCH_RELEASED || r->state == PERCH_CONTINGENT ||
		r->state == PERCH_EXPIRED)
		return true;
	return (r->flags & PERCH_UNREPORTED) != 0 &&
	       perch_now() >= r->until + UNREPORTED_MS;
}

/* An abort refuses the nonces up to its own time. Those of a take-off count
 * from the flight's beginning, so none can undo an abort that was not read yet.
 */
static uint64_t next_nonce(const struct flight *flight, const struct leg *leg)
{
	uint64_t last = leg->sent_nonce > leg->reservation.nonce
				? leg->sent_nonce
				: leg->reservation.nonce;
	uint64_t least =
		(uint64_t)(leg->is_arrival ? perch_now() : flight->began);

	return last < least ? least : last + 1;
}

/* Request a clearance if the reservation's window has begun and no request is
 * open. Do not request a landing before the aircraft has taken off. */
static void request_clearance(struct flight *flight, struct leg *leg)
{
	struct wallet *wallet = flight->wallet;
	int64_t now = perch_now();
	struct perch_tx tx;
	struct result result;
	uint64_t request;

	if (leg->reservation.state != PERCH_CONFIRMED || leg->nonce != 0 ||
		now < leg->reservation.start || now >= leg->reservation.end ||
		now < leg->ask_at ||
		(leg->is_arrival ? !has_left(flight) : flight->is_aborted))
		return;
	leg->ask_at = leg->explain_at = now + ASK_AGAIN_MS;
	perch_tx_start(&tx, PERCH_ALL);
	if (!leg->is_arrival)
		tx.valid_until = now + PERCH_REQUEST_VALID_MS;
	leg->sent_nonce = next_nonce(flight, leg);
	if (perch_tx_request_clearance(&tx, &leg->reservation.id,
		    leg->sent_nonce, NULL) != PERCH_OK)
		return;
	result = wallet_send(wallet, &tx, &request);
	if (result.exit_code == EXIT_GRANTED) {
		leg->nonce = leg->sent_nonce;
		leg->uncleared = (struct uncleared){result.tx_status->height};
		print_step(flight, leg, wallet_localize(wallet, "requested"));
		return;
	}
	/* Print a refusal. After a time-out, a later call tries again. */
	if (result.tx_status != NULL && !wallet->json)
		fprintf(stderr, "%s: %s: %s\n", wallet->program, result.reason,
			result.text);
}

/* If a request has no answer, print why. A movement closes a request without an
 * entry in the history, and the flight then needs a new one. */
static void explain_wait(struct flight *flight, struct leg *leg)
{
	struct perch_reservation live = leg->reservation;
	if (leg->nonce == 0 || perch_now() < leg->explain_at)
		return;

	if (request_status_refresh(flight->wallet, &live) &&
		live.nonce == leg->nonce && live.state == PERCH_CONFIRMED &&
		live.asked == 0)
		leg->nonce = 0;
	else
		uncleared_print(flight->wallet, &leg->uncleared, &live);
	leg->explain_at = perch_now() + ASK_AGAIN_MS;
}

/* Declare the emergency that --emergency chose for this flight: once, in the
 * air, when the landing's window has begun. Print nothing, because
 * read_history() prints the new state. */
static void declare_emergency(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	const struct perch_reservation *landing = &flight->legs[1].reservation;
	struct perch_tx tx;
	uint64_t request;

	if (!flight->has_emergency || !has_left(flight) ||
		landing->state != PERCH_CONFIRMED ||
		perch_now() < landing->start ||
		perch_now() < flight->legs[1].ask_at)
		return;
	perch_tx_start(&tx, PERCH_ALL);
	if (perch_tx_declare_emergency(&tx, &landing->id, NULL, NULL) ==
			PERCH_OK &&
		wallet_send(wallet, &tx, &request).exit_code == EXIT_GRANTED)
		flight->has_emergency = false;
	flight->legs[1].ask_at = perch_now() + ASK_AGAIN_MS;
}

/* Write each new clearance once to the file of --clearance-out. */
static void write_clearance(struct flight *flight, struct leg *leg)
{
	const char *path = wallet_text(flight->wallet, "clearance-out");

	if (leg->cleared_height == 0)
		return;
	if (path == NULL || clearance_write(flight->wallet, leg->cleared_height,
				    &leg->reservation.id, path) == EXIT_GRANTED)
		leg->cleared_height = 0;
}

/* True if the reservation has ended in blocks that the evaluator lacks. */
static bool is_unknown(const struct leg *leg)
{
	return leg->cursor.height > 0 && leg->reservation.state == 0;
}

static bool is_over(const struct leg *leg)
{
	return leg->reservation.state >= PERCH_RELEASED || is_unknown(leg);
}

/* With the nodes' final height, libperch can leave an evaluator that answers
 * but no longer follows the ledger. Return false if a signal came. */
static bool refresh_head(struct flight *flight)
{
	struct wallet *wallet = flight->wallet;
	struct perch_node_info spare;
	struct perch_event event;
	uint64_t request;

	if (perch_now() < flight->head_at ||
		!perch_evaluator_at(wallet->client, 1, &spare))
		return true;
	if (perch_ask_head(wallet->client, false, &request) == PERCH_OK &&
		!wallet_wait(wallet, request, &event))
		return false;
	flight->head_at = perch_now() + HEAD_MS;
	return true;
}

/* True if an abort has kept the aircraft on its pad. If it came too late, the
 * aircraft still needs its clearance to land. */
static bool has_stayed(const struct flight *flight)
{
	const struct perch_reservation *r = &flight->legs[0].reservation;

	return flight->is_aborted && r->state == PERCH_CONFIRMED &&
	       (r->flags & PERCH_UNREPORTED) == 0 &&
	       r->nonce >= flight->legs[0].sent_nonce && r->asked == 0;
}

/* Nobody would ask for the landing of an aircraft that starts after the exit.
 */
static int end_by_signal(struct flight *flight)
{
	const struct leg *departure = &flight->legs[0];

	if (departure->sent_nonce != 0 && !is_over(departure))
		flight->start = take_off_abort_at_exit(
			flight->wallet, &departure->reservation.id);
	return print_end(flight, EXIT_UNKNOWN, "interrupted");
}

static int follow(struct flight *flight)
{
	struct leg *departure = &flight->legs[0], *arrival = &flight->legs[1];

	while (pause_for(flight, POLL_MS)) {
		if (!refresh_head(flight) || !read_history(flight, departure) ||
			!read_history(flight, arrival))
			continue;
		write_clearance(flight, departure);
		write_clearance(flight, arrival);
		if (is_over(arrival))
			break;
		if (has_stayed(flight))
			return print_end(flight, EXIT_REFUSED, "aborted");
		declare_emergency(flight);
		request_clearance(flight, departure);
		request_clearance(flight, arrival);
		explain_wait(flight, departure);
		explain_wait(flight, arrival);
	}
	if (flight->interrupted)
		return end_by_signal(flight);
	if (is_unknown(arrival))
		return print_end(flight, EXIT_UNKNOWN, OLD_BLOCKS);
	if (arrival->reservation.state == PERCH_RELEASED && arrival->was_on_pad)
		return print_end(flight, EXIT_GRANTED, "arrived");
	return print_end(flight, EXIT_REFUSED,
		perch_state_name(
			is_over(departure) && departure->reservation.state !=
						      PERCH_RELEASED
				? departure->reservation.state
				: arrival->reservation.state));
}

static void name_aircraft(struct flight *flight)
{
	const char *aircraft = wallet_aircraft(
		flight->wallet, wallet_text(flight->wallet, "aircraft"));

	if (aircraft != NULL)
		snprintf(flight->aircraft, sizeof(flight->aircraft), "%s",
			aircraft);
	else
		snprintf(flight->aircraft, sizeof(flight->aircraft),
			"JA%06" PRIX64, clock_random() % (UINT64_C(1) << 24));
}

static int fly(struct flight *flight)
{
	int code;

	flight->began = perch_now();
	flight->legs[1].is_arrival = true;
	name_aircraft(flight);
	find_last_landing(flight);
	code = choose_ports(flight);
	if (code == EXIT_GRANTED)
		code = check_history(flight->wallet);
	if (code != EXIT_GRANTED)
		return print_end(flight, code, "not_reserved");
	flight->has_emergency =
		clock_random() % 100 <
		options_number(&flight->wallet->options, "emergency", 0, 100);
	code = reserve_pair(flight);
	if (code == EXIT_GRANTED)
		return follow(flight);
	return print_end(flight, code, "not_reserved");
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

static int run_command(struct wallet *wallet)
{
	const char *path = wallet_text(wallet, "clearance-out");
	struct flight flight;
	int code;

	if (path != NULL)
		clearance_check_path(wallet, path);
	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	catch_hangup();

	/* An aircraft in the air cannot wait until somebody reads. */
	log_start(LOG_LEVEL_INFO, false);
	output_in_background(wallet->json);
	wallet->wait = PERCH_FINAL; /* --wait has no effect here */
	do {
		flight = (struct flight){
			.wallet = wallet, .quotes = quotes_read(wallet)};
		code = fly(&flight);
	} while (options_flag(&wallet->options, "again") &&
		 !flight.interrupted && !flight.is_aborted &&
		 !flight.quotes.was_refused && pause_for(&flight, SOON_MS));
	return wallet_close(wallet, code);
}

const struct command command_fly = {
	.name = "fly",
	.group = GROUP_FLY,
	.summary = "do a whole flight, from reserving to leaving the pad",
	.doc = "Do a whole flight: reserve a take-off and a landing, request "
	       "each clearance, and follow the flight until the pad is empty "
	       "again. Ctrl-C aborts a take-off that was requested.",
	.examples = "  perch-wallet fly --from haneda --to kansai --config "
		    "alice.conf\n"
		    "  perch-wallet fly --clearance-out landing.clearance "
		    "--json \\\n"
		    "      --config alice.conf",
	.settings = own,
	.run = run_command,
};
