/* wallet/commands/inquire.c -- `inquire`: print the ports, a port's
 * reservations, or the free pads of a time window.
 *
 * `inquire` only reads. It needs no enrolled key if the genesis admits any
 * observer.
 */
#include "wallet/quote.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "calls/schedule.h"
#include "client/history.h"
#include "client/port_reader.h"
#include "config/duration.h"
#include "contract/contract.h"
#include "monitor/describe.h"
#include "service/output.h"
#include "wallet/locks.h"
#include "wallet/profile.h"
#include "wallet/restrictions.h"
#include "wallet/values.h"

static const struct setting own[] = {
	{"port", "NAME", "name of the port, instead of PORT"},
	{"prefix", "TEXT",
		"without PORT: list only the ports whose names begin with "
		"TEXT"},
	{"pad", "NAME", "show only this pad"},
	{"from", "TIME",
		"show which pads are free from this time on: +10m or "
		"2026-01-31T08:30:00Z"},
	{"for", "DURATION",
		"with --from: how long the pad must be free (default: 5m)",
		"5m"},
	{"aircraft", "SERIAL", "show only which operator owns this aircraft"},
	{"party", "KEY",
		"show this operator's names and telephone number, and nothing "
		"else"},
	{"prove", NULL,
		"verify the list of reservations with a proof from the ledger; "
		"with --from, show no prices"},
	{"all", NULL,
		"list all reservations of PORT, not only the first 1,000"},
	{0},
};

static void refuse_names(struct wallet *wallet)
{
	wallet_refuse_values(wallet, "--prefix --from --for");
}

/* Wait for the evaluator's answer. `err`: the result of sending the query.
 * Return EXIT_GRANTED, or the exit code after printing the error. */
static int await_answer(struct wallet *wallet, enum perch_err err,
	uint64_t request, struct perch_event *event)
{
	if (err != PERCH_OK)
		refuse_names(wallet);
	if (!wallet_wait(wallet, request, event))
		return EXIT_UNKNOWN;
	if (event->type == PERCH_EVENT_FAILED)
		return wallet_print_failure(wallet, event);
	return EXIT_GRANTED;
}

static void print_as_of(
	const struct wallet *wallet, const struct perch_as_of *as_of)
{
	char when[64];

	printf("%s %" PRIu64 ", %s\n",
		wallet_localize(wallet, "as of final height"), as_of->height,
		wallet_format_time(when, as_of->time));
}

static void print_pad(const struct wallet *wallet, const char *port,
	const struct perch_pad *pad)
{
	int64_t now = perch_now();
	const char *reason = perch_pad_unusable(pad, now);
	const struct perch_pad_position *at = pad->position;
	char name[256];

	int size = snprintf(name, sizeof(name), "%s %s%s", port, pad->name,
		pad->position_count > 0 ? "  " : "");
	if (pad->position_count > 0)
		snprintf(name + size, sizeof(name) - (size_t)size,
			wallet_localize(
				wallet, "at %.7f,%.7f, %.1f m above sea level"),
			at->latitude, at->longitude, at->elevation);

	if (pad->stops_count > 0)
		output_line(
			"%s  (%s)", name, wallet_localize(wallet, "stopped"));
	else if (perch_pad_closure(pad, now, now + 1) != NULL)
		output_line(
			"%s  (%s)", name, wallet_localize(wallet, "closed"));
	else if (reason != NULL)
		output_line("%s  (%s: %s)", name,
			wallet_localize(wallet, "unusable"), reason);
	else
		output_line("%s", name);
}

/* Print the locks, stops and closures. This may send a query, so `port` must
 * not be used afterwards if it is a part of the last answer. */
static void print_restrictions(
	struct wallet *wallet, struct json *json, const struct perch_port *port)
{
	static struct restrictions list;

	locks_print(wallet, json, port, wallet_text(wallet, "pad"));
	restrictions_list(&list, port, wallet_text(wallet, "pad"),
		RESTRICTION_STOP | RESTRICTION_CLOSURE, perch_now());
	restrictions_name(wallet, &list);
	restrictions_print(wallet, json, &list);
}

static void write_location(
	struct json *json, const struct perch_ports *page, const char *port)
{
	for (size_t i = 0; i < page->locations_count; i++) {
		const struct perch_location *at = &page->locations[i];

		if (strcmp(at->port, port) != 0)
			continue;
		json_degrees(json, "latitude", at->latitude);
		json_degrees(json, "longitude", at->longitude);
	}
}

static void write_positions(struct json *json, const struct perch_port *port)
{
	json_array(json, "positions");
	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		if (pad->position_count == 0)
			continue;
		json_object(json, NULL);
		json_text(json, "pad", pad->name);
		json_degrees(json, "latitude", pad->position->latitude);
		json_degrees(json, "longitude", pad->position->longitude);
		json_degrees(json, "elevation", pad->position->elevation);
		json_end(json);
	}
	json_end(json);
}

static void print_port(struct wallet *wallet, struct json *json,
	const struct perch_port *port, const struct perch_ports *page,
	const struct perch_profiles *profiles)
{
	json_object(json, NULL);
	json_text(json, "name", port->name);
	profile_print(
		wallet, json, port->name, profiles_find(profiles, port->name));
	write_location(json, page, port->name);
	json_array(json, "pads");
	for (size_t i = 0; i < port->pads_count; i++) {
		json_text(json, NULL, port->pads[i].name);
		if (!wallet->json)
			print_pad(wallet, port->name, &port->pads[i]);
	}
	json_end(json);
	write_positions(json, port);
	print_restrictions(wallet, json, port);
	json_end(json);
}

static int print_ports(struct wallet *wallet)
{
	const char *prefix = wallet_text(wallet, "prefix");
	struct perch_as_of as_of = {0};
	struct json json = wallet_json();
	static struct perch_ports page; /* both outlast the next request */
	static struct perch_profiles kept;
	unsigned count = 0;

	for (bool more = true; more;) {
		struct perch_event event;
		uint64_t request = 0;
		enum perch_err err = perch_ports_after(
			wallet->client, prefix, count, &request);
		int code = await_answer(wallet, err, request, &event);

		if (code != EXIT_GRANTED)
			return code;

		page = *event.ports;
		if (count == 0) {
			as_of = page.as_of;
			wallet_json_as_of(&json, &as_of);
			json_array(&json, "ports");
		}

		const struct perch_profiles *profiles =
			profiles_ask(wallet, prefix, count);
		if (profiles != NULL) {
			kept = *profiles;
			profiles = &kept;
		}
		for (size_t i = 0; i < page.ports_count; i++)
			print_port(
				wallet, &json, &page.ports[i], &page, profiles);
		count += (unsigned)page.ports_count;
		more = page.more && page.ports_count > 0;
	}
	json_end(&json);
	if (wallet->json)
		wallet_json_print(&json);
	else
		print_as_of(wallet, &as_of);
	return EXIT_GRANTED;
}

/* ---- an aircraft ---- */

static int print_aircraft(struct wallet *wallet, const char *serial)
{
	struct perch_event event;
	uint64_t request = 0;
	enum perch_err err = perch_aircraft(wallet->client, serial, &request);
	int code = await_answer(wallet, err, request, &event);

	if (code != EXIT_GRANTED)
		return code;

	const struct perch_aircraft_owner *owner = event.owner;
	if (!wallet->json) {
		output_line("%s: %s%s", serial,
			owner->has_party ? owner->name
					 : wallet_localize(wallet, "free"),
			owner->has_party && !owner->registered
				? wallet_localize(wallet,
					  " (has reservations for this "
					  "aircraft, but has not "
					  "registered it)")
				: "");
		if (owner->mass > 0)
			printf(wallet_localize(wallet, "  class %u, %u g\n"),
				owner->aircraft_class, owner->mass);
		print_as_of(wallet, &owner->as_of);
		return EXIT_GRANTED;
	}

	struct json json = wallet_json();
	json_text(&json, "aircraft", serial);
	wallet_json_as_of(&json, &owner->as_of);
	if (owner->has_party) {
		json_hex(&json, "party",
			view_of(&owner->party, sizeof(owner->party)));
		json_text(&json, "name", owner->name);
		json_bool(&json, "registered", owner->registered);
	}
	if (owner->mass > 0) {
		json_number(&json, "class", owner->aircraft_class);
		json_number(&json, "mass", owner->mass);
	}
	wallet_json_print(&json);
	return EXIT_GRANTED;
}

/* ---- a party ---- */

static int print_party(struct wallet *wallet, const struct perch_key *key)
{
	struct perch_event event;
	uint64_t request = 0;
	enum perch_err err = perch_ask_party(wallet->client, key, &request);
	int code = await_answer(wallet, err, request, &event);

	if (code != EXIT_GRANTED)
		return code;

	const struct perch_party_info *party = event.party;
	if (!party->has_party)
		return wallet_print_not_found(wallet,
			"no party has this key; the authority can "
			"`register` it");

	struct json json = wallet_json();
	wallet_json_as_of(&json, &party->as_of);
	json_hex(&json, "party", view_of(&party->party, sizeof(party->party)));
	json_text(&json, "name", party->name);
	if (!profile_print(wallet, &json, party->name, &party->profile) &&
		!wallet->json)
		output_line("%s", party->name);
	if (wallet->json)
		wallet_json_print(&json);
	else
		print_as_of(wallet, &party->as_of);
	return EXIT_GRANTED;
}

/* ---- a time window ---- */

static void print_reservation(const struct wallet *wallet, struct json *json,
	const struct perch_reservation *r)
{
	if (wallet->json)
		wallet_json_reservation(json, NULL, r);
	else
		wallet_print_reservation(wallet, r);
}

static void print_free_pad(const struct wallet *wallet, struct json *json,
	const char *port, const char *pad)
{
	json_text(json, NULL, pad);
	if (!wallet->json)
		output_line("%s %s %s", wallet_localize(wallet, "free:"), port,
			pad);
}

static void print_free(const struct wallet *wallet, struct json *json,
	const char *port, const struct perch_inquire *answer)
{
	json_array(json, "free");
	for (size_t i = 0; i < answer->free_count; i++)
		print_free_pad(wallet, json, port, answer->free[i]);
	json_end(json);
}

/* True if each pad, or the one that --pad names, has a closure in the window.
 */
static bool is_closed(const struct wallet *wallet,
	const struct perch_port *port, int64_t start, int64_t end)
{
	const char *name = wallet_text(wallet, "pad");

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		if ((name == NULL || strcmp(name, pad->name) == 0) &&
			perch_pad_closure(pad, start, end) == NULL)
			return false;
	}
	return true;
}

/* Print why no pad is free in a window without reservations. `now` is the
 * ledger's time. */
static void print_none_free(struct wallet *wallet, const char *port,
	int64_t start, int64_t end, int64_t now)
{
	struct perch_event event;
	uint64_t request;
	char lead[32];

	if (end - start < WINDOW_MS_MIN || end - start > WINDOW_MS_MAX)
		puts(wallet_localize(wallet, "no pad is free: a window lasts "
					     "1s to 24h; change --for"));
	else if (end - now > HORIZON_MS)
		puts(wallet_localize(wallet,
			"no pad is free: a window must end within 30 "
			"days; give an earlier --from"));
	else if (start < now)
		puts(wallet_localize(wallet, "no pad is free: the start is in "
					     "the past; give a later --from"));
	else if (perch_timetable(wallet->client, port, end, &request) !=
			 PERCH_OK ||
		 !wallet_wait(wallet, request, &event) ||
		 event.type != PERCH_EVENT_TIMETABLE)
		puts(wallet_localize(wallet, "no pad is free"));
	else if (is_closed(wallet, &event.timetable->port, start, end))
		puts(wallet_localize(wallet,
			"no pad is free: a closure overlaps this "
			"window; choose another time"));
	else if (start < now + event.timetable->port.lead)
		output_line(wallet_localize(wallet,
				    "no pad is free: this port must be booked "
				    "%s ahead; give a later --from"),
			duration_format(lead, event.timetable->port.lead));
	else
		output_line(wallet_localize(wallet,
				    "no pad is free: the port's hours or rules "
				    "forbid this window (`perch-wallet rules "
				    "%s`), or another reservation is too close "
				    "(`perch-wallet inquire %s`)"),
			port, port);
}

/* A price that reads the aircraft or the movement has no quote here. */
static void print_unquoted(const struct wallet *wallet, struct json *json,
	const struct perch_reserve *want)
{
	json_object(json, NULL);
	json_text(json, "port", want->port);
	json_text(json, "pad", want->pad);
	json_null(json, "price");
	json_end(json);

	if (!wallet->json)
		output_line(wallet_localize(wallet,
				    "  the price of %s %s is not known; see "
				    "`perch-wallet reserve --dry-run`"),
			want->port, want->pad);
}

/* Print what the window would cost on each free pad that has a price. */
static void print_quotes(struct wallet *wallet, struct json *json,
	const struct perch_inquire *answer, struct perch_reserve want)
{
	struct perch_outcome quote;
	struct perch_tx tx;

	json_array(json, "quotes");
	for (size_t i = 0; i < answer->free_count; i++) {
		want.pad = answer->free[i];
		perch_tx_start(&tx, PERCH_ALL);

		if (perch_tx_reserve(&tx, &want) != PERCH_OK ||
			!quote_ask(wallet, &tx, 0, &quote)) {
			print_unquoted(wallet, json, &want);
			continue;
		}

		if (quote.price + quote.hourly > 0) {
			describe_quote(json, NULL, &quote);
			if (!wallet->json)
				quote_print(wallet, stdout, &quote);
		}
	}
	json_end(json);
}

static bool has_reservation(
	const struct perch_inquire *answer, const struct perch_id *id)
{
	for (size_t i = 0; i < answer->reservations_count; i++) {
		if (memcmp(&answer->reservations[i].id, id, sizeof(*id)) == 0)
			return true;
	}
	return false;
}

/* Print the reservations of an answer that the last one did not have. Return
 * true if there are more, after those. */
static bool print_new(const struct wallet *wallet, struct json *json,
	const struct perch_inquire *answer, const struct perch_inquire *last)
{
	bool found = false;

	for (size_t i = 0; i < answer->reservations_count; i++) {
		const struct perch_reservation *r = &answer->reservations[i];

		if (has_reservation(last, &r->id))
			continue;
		found = true;
		print_reservation(wallet, json, r);
	}
	return found && answer->more;
}

/* An answer has a part of a long list. So ask again from the start of its last
 * reservation, until the list is whole. */
static int print_window(struct wallet *wallet, const char *port, int64_t start)
{
	static struct perch_inquire answer, last;
	int64_t end = start + wallet_duration(wallet, "for");
	struct perch_as_of as_of = {0};
	struct json json = wallet_json();

	json_text(&json, "port", port);
	for (bool more = true; more;) {
		struct perch_event event;
		uint64_t request = 0;
		enum perch_err err = perch_inquire(wallet->client, port,
			wallet_text(wallet, "pad"), start, end, &request);
		int code = await_answer(wallet, err, request, &event);

		if (code != EXIT_GRANTED)
			return code;
		answer = *event.inquire;
		if (as_of.height == 0) {
			as_of = answer.as_of;
			wallet_json_as_of(&json, &as_of);
			print_free(wallet, &json, port, &answer);
			if (!wallet->json &&
				answer.free_count + answer.reservations_count ==
					0)
				print_none_free(
					wallet, port, start, end, as_of.time);
			print_quotes(wallet, &json, &answer,
				(struct perch_reserve){.port = port,
					.start = start,
					.end = end});
			json_array(&json, "reservations");
		}
		more = print_new(wallet, &json, &answer, &last);
		last = answer;
		if (more)
			start = last.reservations[last.reservations_count - 1]
					.start;
	}
	json_end(&json);
	if (wallet->json)
		wallet_json_print(&json);
	else
		print_as_of(wallet, &as_of);
	return EXIT_GRANTED;
}

/* ---- a port's timetable ---- */

enum { LISTED_MAX = 1000, PROVED_TRIES_MAX = 8 };

/* Print why no answer was proved, and return the exit code. */
static int print_unproved(struct wallet *wallet, enum port_read_result result)
{
	bool is_false = result == PORT_READ_FALSE;

	fprintf(stderr, "%s: %s: %s\n", wallet->program,
		is_false ? perch_err_name(PERCH_ERR_ROOT) : "busy",
		wallet_localize(wallet,
			is_false ? N_("the evaluator's response does not match "
				      "the ledger's proof; do not use the "
				      "response")
				 : N_("the list of reservations changed while "
				      "it was being verified; try again")));
	return EXIT_UNKNOWN;
}

/* Read a port's reservations and their proof. Both must be of one height, so
 * read both again if a block became final in between. On success, `event` has
 * the last page of reservations. */
static int read_port(struct wallet *wallet, struct port_reader *reader,
	struct perch_event *event)
{
	enum port_read_result result = PORT_READ_OUTDATED;

	for (int i = 0; i < PROVED_TRIES_MAX; i++) {
		port_reader_request(reader, wallet->client);
		do {
			enum perch_err err = reader->request == 0
						     ? PERCH_ERR_LENGTH
						     : PERCH_OK;
			int exit_code = await_answer(
				wallet, err, reader->request, event);

			if (exit_code != EXIT_GRANTED)
				return exit_code;
			result = port_reader_on_answer(
				reader, wallet->client, event);
		} while (result == PORT_READ_PARTIAL);

		if (result == PORT_READ_PROVED || result == PORT_READ_UNPROVED)
			return EXIT_GRANTED;
		if (!perch_switch_evaluator(wallet->client) &&
			result == PORT_READ_FALSE)
			break;
	}
	return print_unproved(wallet, result);
}

static int print_no_pad(struct wallet *wallet)
{
	return wallet_print_not_found(wallet,
		"this port has no such pad; see `perch-wallet inquire`");
}

static struct perch_as_of as_of_proof(const struct perch_proof *proof)
{
	return (struct perch_as_of){.height = proof->height,
		.time = proof->time,
		.hash = proof->hash,
		.state_root = proof->state_root};
}

static void print_proved(const struct wallet *wallet)
{
	printf("%s\n", wallet_localize(wallet,
			       "proved: nothing is missing, added or changed"));
}

static bool is_wanted(const struct wallet *wallet, const char *pad)
{
	const char *wanted = wallet_text(wallet, "pad");

	return wanted == NULL || strcmp(wanted, pad) == 0;
}

static int print_timetable(struct wallet *wallet, struct port_reader *reader)
{
	const char *port = reader->port;
	bool proved = options_flag(&wallet->options, "prove");
	const char *pad = wallet_text(wallet, "pad");
	struct perch_event event;
	struct perch_as_of as_of;
	struct json json;
	int code;

	reader->needs_no_proof = !proved;
	reader->first = options_flag(&wallet->options, "all") ? 0 : LISTED_MAX;
	code = read_port(wallet, reader, &event);
	if (code != EXIT_GRANTED)
		return code;

	/* The evaluator may have claimed another block than it has proved. */
	as_of = proved ? as_of_proof(&reader->proof) : event.timetable->as_of;
	if (pad != NULL && port_pad_named(&event.timetable->port, pad) == NULL)
		return print_no_pad(wallet);

	json = wallet_json();
	json_text(&json, "port", port);
	wallet_json_as_of(&json, &as_of);
	json_bool(&json, "proved", proved);
	json_bool(&json, "more", reader->has_more);
	print_restrictions(wallet, &json,
		proved ? &reader->proof.port : &event.timetable->port);
	if (!proved) /* no proof covers the profile */
		profile_print(wallet, &json, port,
			profiles_find(profiles_ask(wallet, port, 0), port));

	json_array(&json, "reservations");
	for (size_t i = 0; i < reader->count; i++) {
		if (is_wanted(wallet, reader->list[i].pad))
			print_reservation(wallet, &json, &reader->list[i]);
	}
	json_end(&json);

	if (wallet->json) {
		wallet_json_print(&json);
		return EXIT_GRANTED;
	}

	if (reader->has_more)
		printf("%s\n", wallet_localize(wallet,
				       "the port has later reservations; --all "
				       "lists them"));
	if (proved)
		print_proved(wallet);
	print_as_of(wallet, &as_of);
	return EXIT_GRANTED;
}

/* ---- a proved window ---- */

static int print_proved_window(
	struct wallet *wallet, const char *name, int64_t start)
{
	static struct perch_schedule schedule;
	const struct perch_port *port = &schedule.proof.port;
	const char *pad = wallet_text(wallet, "pad");
	int64_t end = start + wallet_duration(wallet, "for");

	if (!schedule_ask_window(
		    wallet_call(wallet), 0, name, start, end, &schedule)) {
		if (wallet->call.error.kind == PERCH_INVALID)
			refuse_names(wallet);
		return wallet->call.error.kind == PERCH_UNPROVED
			       ? print_unproved(wallet, PORT_READ_FALSE)
			       : wallet_print_call_error(wallet);
	}
	if (pad != NULL && port_pad_named(port, pad) == NULL)
		return print_no_pad(wallet);

	struct perch_as_of as_of = as_of_proof(&schedule.proof);
	struct json json = wallet_json();
	json_text(&json, "port", port->name);
	wallet_json_as_of(&json, &as_of);
	json_bool(&json, "proved", true);

	json_array(&json, "free");
	for (size_t i = 0; i < port->pads_count; i++) {
		if (is_wanted(wallet, port->pads[i].name) &&
			perch_schedule_is_free(
				&schedule, &port->pads[i], start, end))
			print_free_pad(
				wallet, &json, port->name, port->pads[i].name);
	}
	json_end(&json);

	json_array(&json, "reservations");
	for (size_t i = 0; i < schedule.count; i++) {
		const struct perch_reservation *r = &schedule.reservations[i];

		if (r->start < end && start < r->end &&
			is_wanted(wallet, r->pad))
			print_reservation(wallet, &json, r);
	}
	json_end(&json);

	if (wallet->json) {
		wallet_json_print(&json);
		return EXIT_GRANTED;
	}
	print_proved(wallet);
	printf("%s\n", wallet_localize(wallet, "the port's hours and rules can "
					       "still refuse a free pad"));
	print_as_of(wallet, &as_of);
	return EXIT_GRANTED;
}

static int run_command(struct wallet *wallet)
{
	static struct port_reader reader;
	bool proved = options_flag(&wallet->options, "prove");
	const char *port, *aircraft = wallet_aircraft(
				  wallet, wallet_text(wallet, "aircraft"));
	bool has_party = wallet_text(wallet, "party") != NULL;
	struct perch_key party = has_party ? wallet_key(wallet, "party")
					   : (struct perch_key){{0}};
	int64_t start;
	int code;

	start = wallet_start(wallet, "from");
	if (wallet_duration(wallet, "for") <= 0)
		wallet_refuse(
			wallet, "--for", "the duration must be longer than 0s");
	port = wallet_text(wallet, "port");
	if (wallet->options.arg_count == 1)
		port = wallet->options.args[0];
	reader.port = port;
	reader.request = 0; /* of a run before a name was corrected */
	if (proved && port == NULL)
		wallet_refuse(wallet, "--prove",
			"only a port's list of reservations can be proved; "
			"give PORT");
	wallet_open(wallet, NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	if (aircraft != NULL)
		code = print_aircraft(wallet, aircraft);
	else if (has_party)
		code = print_party(wallet, &party);
	else if (port == NULL)
		code = print_ports(wallet);
	else if (start >= 0 && proved)
		code = print_proved_window(wallet, port, start);
	else if (start >= 0)
		code = print_window(wallet, port, start);
	else
		code = print_timetable(wallet, &reader);
	return wallet_close(wallet, code);
}

const struct command command_inquire = {
	.name = "inquire",
	.alias = "inquiry",
	.group = GROUP_ASK,
	.summary = "list ports, reservations or free pads",
	.doc = "List all ports, their display names, telephone numbers, pads, "
	       "locks, stops and closures. With PORT, list its reservations. "
	       "With PORT and --from, list the pads that are free at that "
	       "time, their prices, and the conflicting reservations. With "
	       "--aircraft, show which operator owns an aircraft.",
	.words = "[PORT]",
	.examples = "  perch-wallet inquire\n"
		    "  perch-wallet inquire haneda\n"
		    "  perch-wallet inquire --port haneda --from +10m --for 5m",
	.settings = own,
	.run = run_command,
};
