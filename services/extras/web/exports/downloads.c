/* web/exports/downloads.c -- see downloads.h.
 *
 * The lines come from the evaluator, 64 in each round of the main loop. A file
 * is collected before its first byte is sent. So the status can say that it is
 * not whole, and Content-Length lets a client notice that it was cut off.
 */
#include "downloads.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/hex.h"
#include "clock/clock.h"
#include "config/duration.h"
#include "monitor/flight_log.h"
#include "monitor/statement.h"
#include "wire/aircraft_id.h"
#include "web/api/flights.h"
#include "web/request.h"

enum {
	FILE_BYTES_MAX = 24 << 20, /* about 100,000 lines of a statement */
	TIMEOUT_MS = 50000,        /* less than a proxy waits */
	CATCH_UP_MS = 5000, /* time for the evaluator to reach the last block */
	AGAIN_MS = 50,
	NAME_SIZE = 100,
};

struct download {
	struct http_request *request;
	bool is_statement;
	struct statement_reader statement;
	struct flight_log_reader log;
	/* The list is about one of these three. */
	struct perch_key operator_key;
	const char *port;
	struct aircraft_id aircraft;

	char name[NAME_SIZE]; /* the file's name without its ending */
	uint64_t allows_gaps;
	uint64_t height; /* last block when the request came */
	time_ms began;
	time_ms again_at; /* 0: a request to the evaluator is open */
	FILE *file;       /* writes `text` */
	char *text;
	size_t size;
};

/* The members that both kinds of answers have. */
struct download_part {
	uint64_t height;
	const struct perch_gap *gaps;
	size_t gaps_count;
	struct listed_days days;
};

/* ---- the evaluator's answers ---- */

static void drop(struct download **download)
{
	fclose((*download)->file);
	free((*download)->text);
	free(*download);
	*download = NULL;
}

/* Ask for the next part. False: the request is refused. */
static bool ask(struct download *download)
{
	struct http_request *request = download->request;
	struct perch *client = web_of(request)->monitor.client;
	enum perch_err err =
		download->is_statement
			? statement_ask(&download->statement, client,
				  &web_request_of(request)->ledger_request)
			: flight_log_ask(&download->log, client,
				  &web_request_of(request)->ledger_request);

	download->again_at = 0;
	if (err != PERCH_OK)
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy", "%s",
			perch_err_text(err));
	return err == PERCH_OK;
}

static struct download_part part_of(
	const struct download *download, const struct perch_event *event)
{
	if (download->is_statement)
		return (struct download_part){event->statement->as_of.height,
			event->statement->gaps, event->statement->gaps_count,
			download->statement.days};
	return (struct download_part){event->flight_log->as_of.height,
		event->flight_log->gaps, event->flight_log->gaps_count,
		download->log.days};
}

/* Return the first gap that can hide a line, or NULL. */
static const struct perch_gap *find_gap(const struct download_part *part)
{
	for (size_t i = 0; i < part->gaps_count; i++) {
		if (gap_matters(&part->gaps[i], part->days))
			return &part->gaps[i];
	}
	return NULL;
}

static void refuse_gap(
	struct http_request *request, const struct perch_gap *gap)
{
	char from[32], until[32];

	if (gap->is_restore) {
		web_refuse(request, HTTP_CONFLICT, "old_blocks",
			"lines may be missing or out of date: the ledger was "
			"restored from a backup, and may have lost the blocks "
			"from "
			"%s to %s; add &partial=1 to get the other lines",
			utc_format(from, gap->from),
			utc_format(until, gap->until));
		return;
	}
	web_refuse(request, HTTP_CONFLICT, "old_blocks",
		"lines may be missing or out of date: the evaluator lacks the "
		"blocks %llu to %llu, up to %s; have them added from a backup "
		"with `perch-evaluator --fill`, or add &partial=1 to get the "
		"other lines",
		(unsigned long long)gap->first, (unsigned long long)gap->last,
		utc_format(until, gap->until));
}

/* For a silent peer, libperch's texts speak of other nodes and transactions. */
void refuse_evaluator_failure(
	struct http_request *request, const struct perch_event *event)
{
	bool is_silent = event->err == PERCH_ERR_TIMEOUT ||
			 event->err == PERCH_ERR_UNREACHABLE;

	if (event->err == PERCH_ERR_CONFIG) {
		web_refuse(request, HTTP_NOT_IMPLEMENTED, "no_evaluator",
			"histories, statements and flight logs come from an "
			"evaluator, but %s",
			event->failure->text);
		return;
	}
	if (event->err == PERCH_ERR_ROLE) {
		web_refuse(request, HTTP_NOT_IMPLEMENTED, "no_evaluator",
			"the evaluator has refused the key of this server; "
			"start perch-web with the key of an enrolled observer");
		return;
	}
	web_refuse(request, HTTP_GATEWAY_TIMEOUT, event->failure->code, "%s",
		is_silent
			? "the evaluator does not answer; check that it is "
			  "running, and check its address in the evaluator's "
			  "setting `announce`, or in this server's --evaluator"
			: event->failure->text);
}

/* A person who has just booked must find that line. False: the request is
 * refused. */
static bool wait_for_evaluator(struct download *download, uint64_t height)
{
	if (clock_monotonic() < download->began + CATCH_UP_MS) {
		download->again_at = clock_monotonic() + AGAIN_MS;
		return true;
	}
	web_refuse(download->request, HTTP_SERVICE_UNAVAILABLE, "behind",
		"the evaluator has only reached block %llu of %llu, so lines "
		"may be missing; ask again later",
		(unsigned long long)height,
		(unsigned long long)download->height);
	return false;
}

static void answer(struct download *download, bool has_gap)
{
	struct http_request *request = download->request;
	char disposition[NAME_SIZE + 50];

	http_respond(request, HTTP_OK, "text/csv; charset=utf-8",
		view_of(download->text, download->size));
	if (request->status != HTTP_OK)
		return;
	snprintf(disposition, sizeof(disposition),
		"attachment; filename=\"%s%s.csv\"", download->name,
		has_gap ? "-partial" : "");
	http_add_header(request, "Content-Disposition", disposition);
}

/* Take one answer. False: the request is answered or refused. */
static bool take(struct download *download, const struct perch_event *event)
{
	struct http_request *request = download->request;

	if (event->failure != NULL) {
		refuse_evaluator_failure(request, event);
		return false;
	}

	struct download_part part = part_of(download, event);
	const struct perch_gap *gap = find_gap(&part);
	if (part.height < download->height)
		return wait_for_evaluator(download, part.height);
	if (gap != NULL && !download->allows_gaps) {
		refuse_gap(request, gap);
		return false;
	}

	struct viewer viewer = access_viewer(request);
	bool has_more =
		download->is_statement
			? statement_take(&download->statement, event->statement,
				  download->file)
			: flight_log_take(&download->log, event->flight_log,
				  &viewer, download->file);
	int err = fflush(download->file);
	CHECK(err == 0 && !ferror(download->file));

	if (!has_more)
		answer(download, gap != NULL);
	else if (download->size > FILE_BYTES_MAX ||
		 clock_monotonic() > download->began + TIMEOUT_MS)
		web_refuse(request, HTTP_CONFLICT, "too_long",
			"the list is larger than %d MiB, or takes more than %d "
			"s to produce; request fewer days, or use "
			"perch-wallet, which has no limit",
			FILE_BYTES_MAX >> 20, TIMEOUT_MS / 1000);
	else
		return ask(download);
	return false;
}

void downloads_take(struct web *web, const struct perch_event *event)
{
	for (size_t i = 0; i < DOWNLOADS_MAX && event->request != 0; i++) {
		struct download *download = web->downloads[i];

		if (download == NULL ||
			web_request_of(download->request)->ledger_request !=
				event->request)
			continue;

		struct http_request *request = download->request;
		uint64_t began_us = clock_monotonic_us();
		if (!take(download, event))
			drop(&web->downloads[i]);
		http_charge(request, clock_monotonic_us() - began_us);
	}
}

void downloads_work(struct web *web)
{
	for (size_t i = 0; i < DOWNLOADS_MAX; i++) {
		struct download *download = web->downloads[i];

		if (download != NULL && download->again_at != 0 &&
			download->again_at <= clock_monotonic() &&
			!ask(download))
			drop(&web->downloads[i]);
	}
}

bool downloads_are_busy(const struct web *web)
{
	for (size_t i = 0; i < DOWNLOADS_MAX; i++) {
		if (web->downloads[i] != NULL)
			return true;
	}
	return false;
}

void downloads_close(struct web *web)
{
	for (size_t i = 0; i < DOWNLOADS_MAX; i++) {
		if (web->downloads[i] != NULL)
			drop(&web->downloads[i]);
	}
}

/* ---- requests ---- */

static void refuse_parameter(struct http_request *request, const char *text)
{
	web_refuse(request, HTTP_BAD_REQUEST, "parameter", "%s", text);
}

static bool read_operator(struct download *download)
{
	struct http_request *request = download->request;
	struct viewer viewer = access_viewer(request);
	uint32_t party;

	if (!flights_party(
		    request, http_parameter(request, "operator"), &party) ||
		!access_check_list(request, viewer_reads_party(&viewer, party)))
		return false;

	struct key key = state_party_key(web_of(request)->replay.state, party);
	memcpy(&download->operator_key, &key, sizeof(key));
	hex_encode(download->name + strlen(download->name), view_of(&key, 4));
	return true;
}

static bool read_port(struct download *download)
{
	struct viewer viewer = access_viewer(download->request);
	struct view name = view_text(download->port);
	size_t index;

	if (!state_port_find(viewer.state, name, &index)) {
		web_refuse(download->request, HTTP_NOT_FOUND, "not_found",
			"no port has this name; /api/v1/ports lists them");
		return false;
	}
	return access_check_list(
		download->request, viewer_reads_port(&viewer, name));
}

/* Read whose list is wanted, and add that to the file's name. The name of a
 * port and the id of an aircraft have no character that a header must quote. */
static bool read_subject(struct download *download)
{
	struct http_request *request = download->request;
	const char *aircraft = download->is_statement
				       ? NULL
				       : http_parameter(request, "aircraft");
	bool has_operator = http_parameter(request, "operator") != NULL;
	size_t used = strlen(download->name);

	download->port = http_parameter(request, "port");
	if (has_operator + (download->port != NULL) + (aircraft != NULL) != 1) {
		refuse_parameter(
			request, download->is_statement
					 ? "give exactly one of the parameters "
					   "operator and port"
					 : "give exactly one of the parameters "
					   "operator, port and aircraft");
		return false;
	}
	if (has_operator)
		return read_operator(download);

	if (aircraft != NULL && (aircraft_id_read(&download->aircraft,
					 view_text(aircraft)) != ERR_OK ||
					aircraft[0] == '\0')) {
		refuse_parameter(request,
			"aircraft: expected 1 to 32 letters and digits");
		return false;
	}
	snprintf(download->name + used, NAME_SIZE - used, "%s",
		aircraft != NULL ? download->aircraft.text : download->port);
	return aircraft != NULL || read_port(download);
}

/* Point the readers to the subject, which must not move any more. */
static void set_subject(struct download *download)
{
	download->statement.wallet = download->operator_key;
	download->statement.port = download->log.port = download->port;
	if (download->aircraft.text[0] != '\0')
		download->log.aircraft = download->aircraft.text;
	else if (download->port == NULL)
		download->log.wallet = &download->operator_key;
}

static void start(struct download *wanted)
{
	struct http_request *request = wanted->request;
	struct web *web = web_of(request);
	struct download **download = web->downloads;

	if (!read_subject(wanted) ||
		!web_number(request, "partial", 1, &wanted->allows_gaps) ||
		!web_acquire(request, CONCURRENCY_DOWNLOAD))
		return;

	while (*download != NULL)
		download++;
	CHECK(download < web->downloads + DOWNLOADS_MAX);
	struct download *begun = *download = malloc(sizeof(*begun));
	CHECK(begun != NULL);

	*begun = *wanted;
	set_subject(begun);
	begun->height = chain_tip(web->replay.chain).height;
	begun->began = clock_monotonic();
	begun->file = open_memstream(&begun->text, &begun->size);
	CHECK(begun->file != NULL);

	if (ask(begun))
		http_wait(request);
	else
		drop(download);
}

void serve_statement(struct http_request *request)
{
	struct download download = {request, .is_statement = true};
	const char *month = http_parameter(request, "month");

	if (month == NULL || !statement_set_month(&download.statement, month)) {
		refuse_parameter(
			request, "month: expected a month like 2027-01");
		return;
	}
	snprintf(download.name, NAME_SIZE, "statement-%s-", month);
	start(&download);
}

void serve_flight_log(struct http_request *request)
{
	struct download download = {request, .name = "flight-log-"};

	if (flight_log_set_days(&download.log, http_parameter(request, "from"),
		    http_parameter(request, "to")) != FLIGHT_LOG_OK) {
		refuse_parameter(request,
			"from, to: expected the first and the last day, like "
			"2027-01-31");
		return;
	}
	start(&download);
}
