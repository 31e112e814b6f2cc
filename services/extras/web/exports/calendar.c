/* web/exports/calendar.c -- see calendar.h.
 *
 * Each reservation is one event, in UTC and without a rule of recurrence:
 * readers disagree about zones and rules. A subscriber deletes the events that
 * the feed lacks, so the feed is whole and fresh, or else an error. That is
 * also how a reservation without a slot leaves a calendar: some readers show an
 * event with STATUS:CANCELLED like any other.
 */
#include "calendar.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/hex.h"
#include "contract/keys.h"
#include "plan/stop.h"
#include "po/po.h"
#include "web/model/flight_index.h"
#include "web/api/flights.h"
#include "web/request.h"
#include "ical.h"

enum { CALENDAR_EVENTS_MAX = 50000, TEXT_SIZE = 400, NETWORK_BYTES = 8 };

struct calendar {
	FILE *out;
	bool is_japanese;
	char network[2 * NETWORK_BYTES + 1]; /* the beginning of its id */
	time_ms time;                        /* time of the last block */
};

/* The states that a calendar shows. Readers need not show the status, so the
 * title says it, too, and first. */
static const struct {
	const char *status, *title;
} states[RESERVATION_REVOKED + 1] = {
	[RESERVATION_HELD] = {"TENTATIVE", N_("Not confirmed: ")},
	[RESERVATION_CONFIRMED] = {"CONFIRMED", ""},
	[RESERVATION_CLEARED] = {"CONFIRMED", ""},
	[RESERVATION_OCCUPIED] = {"CONFIRMED", ""},
	[RESERVATION_OVERSTAY] = {"CONFIRMED", N_("Overstay: ")},
	[RESERVATION_CONTINGENT] = {"TENTATIVE", N_("Contingent: ")},
	[RESERVATION_WAITLISTED] = {"TENTATIVE", N_("Waiting list: ")},
	[RESERVATION_RELEASED] = {"CONFIRMED", ""},
};

static const char *const movements[] = {
	[MOVEMENT_ANY] = NC_("calendar", "Slot"),
	[MOVEMENT_DEPARTURE] = NC_("calendar", "Take-off"),
	[MOVEMENT_ARRIVAL] = NC_("calendar", "Landing"),
};

/* An unidentified landing stays contingent after its pad is vacated. */
static unsigned shown_state(const struct perch_reservation *r)
{
	return stop_is_vacated(r) ? PERCH_RELEASED : r->state;
}

static void write_texts(
	const struct calendar *calendar, const struct perch_reservation *r)
{
	bool japanese = calendar->is_japanese;
	char text[TEXT_SIZE], id[2 * sizeof(r->id) + 1];

	perch_hex(id, &r->id, sizeof(r->id));
	snprintf(text, sizeof(text), "%s-%s@perch", id, calendar->network);
	ical_text(calendar->out, "UID", text);

	snprintf(text, sizeof(text), "%s%s %s/%s%s%s",
		po_text(japanese, states[shown_state(r)].title),
		po_text(japanese, movements[r->movement]), r->port, r->pad,
		r->aircraft[0] != '\0' ? " " : "", r->aircraft);
	ical_text(calendar->out, "SUMMARY", text);

	snprintf(text, sizeof(text), "%s/%s", r->port, r->pad);
	ical_text(calendar->out, "LOCATION", text);

	snprintf(text, sizeof(text),
		po_text(japanese, "Reservation %s\n"
				  "This is not a clearance, and a calendar can "
				  "be hours out of date."),
		id);
	ical_text(calendar->out, "DESCRIPTION", text);
}

static void write_event(
	const struct calendar *calendar, const struct flight_row *row)
{
	const struct perch_reservation *r = &row->reservation;
	FILE *out = calendar->out;

	CHECK(r->movement <= MOVEMENT_ARRIVAL);
	ical_text(out, "BEGIN", "VEVENT");
	write_texts(calendar, r);

	/* Without METHOD, DTSTAMP is the time of the last change (3.8.7.2). */
	ical_time(out, "DTSTAMP",
		row->past.last.height != 0 ? row->past.last.time
					   : calendar->time);
	fprintf(out, "SEQUENCE:%u\r\n", r->version - 1);
	ical_time(out, "DTSTART", r->start);
	ical_time(out, "DTEND", r->end + 999);

	ical_text(out, "STATUS", states[shown_state(r)].status);
	ical_text(out, "END", "VEVENT");
}

static void write_head(const struct calendar *calendar, struct view name)
{
	char title[TEXT_SIZE];

	fputs("BEGIN:VCALENDAR\r\n"
	      "VERSION:2.0\r\n"
	      "PRODID:-//Perch//perch-web//EN\r\n"
	      "REFRESH-INTERVAL;VALUE=DURATION:PT5M\r\n"
	      "X-PUBLISHED-TTL:PT5M\r\n",
		calendar->out);
	snprintf(title, sizeof(title), "Perch %.*s", (int)name.size, name.data);
	ical_text(calendar->out, "X-WR-CALNAME", title);
}

/* Write the operator's next row that is an event. False: there is none. */
static bool next_event(const struct flight_index *index, const struct key *key,
	struct flight_cursor *cursor, struct flight_row *out)
{
	while (flight_index_next(index, key, cursor, out)) {
		CHECK(out->reservation.state <= RESERVATION_REVOKED);
		if (states[out->reservation.state].status != NULL)
			return true;
	}
	return false;
}

/* Counting is much cheaper than writing, so a refusal comes quickly. */
static bool is_too_long(const struct flight_index *index, const struct key *key)
{
	struct flight_cursor cursor = flight_index_begin(index);
	struct flight_row row;
	size_t count = 0;

	while (count <= CALENDAR_EVENTS_MAX &&
		next_event(index, key, &cursor, &row))
		count++;
	return count > CALENDAR_EVENTS_MAX;
}

/* Write the events and the end. */
static void write_events(const struct calendar *calendar,
	const struct flight_index *index, const struct key *key)
{
	struct flight_cursor cursor = flight_index_begin(index);
	struct flight_row row;
	size_t count = 0;

	for (; next_event(index, key, &cursor, &row); count++)
		write_event(calendar, &row);

	/* A calendar must have a component (3.6). This one shows nothing. */
	if (count == 0)
		fputs("BEGIN:VTIMEZONE\r\nTZID:UTC\r\n"
		      "BEGIN:STANDARD\r\nDTSTART:19700101T000000\r\n"
		      "TZOFFSETFROM:+0000\r\nTZOFFSETTO:+0000\r\n"
		      "END:STANDARD\r\nEND:VTIMEZONE\r\n",
			calendar->out);
	fputs("END:VCALENDAR\r\n", calendar->out);
}

static void answer(struct http_request *request, const struct key *key,
	struct view name, bool is_japanese)
{
	const struct web *web = web_of(request);
	char *text;
	size_t size;
	struct calendar calendar = {
		.out = open_memstream(&text, &size),
		.is_japanese = is_japanese,
		.time = chain_tip(web->replay.chain).time,
	};

	CHECK(calendar.out != NULL);
	hex_encode(calendar.network,
		view_of(&web->monitor.genesis->network, NETWORK_BYTES));
	write_head(&calendar, name);
	write_events(&calendar, web->flights, key);
	CHECK(!ferror(calendar.out));
	int err = fclose(calendar.out);
	CHECK(err == 0);

	if (http_has_room(request, size))
		http_respond_owned(request, HTTP_OK,
			"text/calendar; charset=utf-8", &text, size);
	free(text);
}

/* Each wrong address gets the same answer, so none shows whose a key is. The
 * secret's holder becomes the request's reader, as the key of a token does. */
static bool check_access(struct http_request *request)
{
	struct web *web = web_of(request);
	const struct state *state = web->replay.state;
	const char *owner = http_parameter(request, "operator");
	const char *secret = http_parameter(request, "secret");
	struct calendar_secret given;
	struct key key;
	uint32_t party;

	if (!web->access.is_closed || secret == NULL)
		return access_check(request);
	if (!access_check_state(request))
		return false;

	if (owner != NULL &&
		perch_unhex(&key, sizeof(key), owner) == PERCH_OK &&
		perch_unhex(&given, sizeof(given), secret) == PERCH_OK &&
		state_key(state, &key, &party, NULL)) {
		struct calendar_secret wanted =
			calendar_secret(&web->access.issuer, &given.holder,
				party, state_calendar(state, party));

		web_request_of(request)->reader = given.holder;
		if (mac_equal(&given.mac, &wanted.mac) &&
			access_admits(web, &given.holder))
			return true;
	}
	web_refuse(request, HTTP_FORBIDDEN, "secret",
		"this calendar address is wrong, the company has changed the "
		"address, or the key that obtained the address is no longer "
		"enrolled; copy a new address from the desk");
	return false;
}

void serve_calendar(struct http_request *request)
{
	bool is_japanese;
	const struct state *state = web_of(request)->replay.state;
	struct record_party party;
	uint32_t number;

	if (!check_access(request))
		return;
	if (!web_language(request, &is_japanese))
		return;
	if (web_is_stale(web_of(request))) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "behind",
			"this server lacks the newest blocks; ask again later");
		return;
	}

	struct viewer viewer = access_viewer(request);
	if (!flights_party(
		    request, http_parameter(request, "operator"), &number) ||
		!access_check_list(
			request, viewer_reads_party(&viewer, number)))
		return;

	struct key key = state_party_key(state, number);
	bool is_known = state_party(state, &key, &party);
	CHECK(is_known);
	if (is_too_long(web_of(request)->flights, &key))
		web_refuse(request, HTTP_CONFLICT, "too_long",
			"this operator has more than %d reservations; read "
			"them with /api/v1/flights",
			CALENDAR_EVENTS_MAX);
	else
		answer(request, &key, party.name, is_japanese);
}
