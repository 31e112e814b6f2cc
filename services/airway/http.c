/* airway/http.c -- connections, routes and tokens, with libmicrohttpd.
 *
 * A connection belongs to the company whose token it has shown last. Each
 * company has its own places for connections, and so have all connections
 * without a token together. A new connection takes the place of an old one of
 * the same kind only. So nobody can keep a company out.
 *
 * A call's token is checked at once. Each further step waits for its company's
 * turn (scheduler.h): a part of the body, the handler, or a refusal.
 */
#include "http.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"
#include "airway/auth/access.h"
#include "airway/api/aircraft.h"
#include "airway/api/bookings.h"
#include "call.h"
#include "airway/api/change.h"
#include "airway/api/describe.h"
#include "airway/ledger/dispatch.h"
#include "airway/api/environment.h"
#include "airway/api/fleet.h"
#include "airway/api/health.h"
#include "airway/store/list.h"
#include "airway/api/ports.h"
#include "airway/api/prices.h"
#include "airway/api/reserve.h"

#define PORTS "/asset/api/droneport"
#define AIRCRAFT "/asset/api/aircraft"

enum {
	IDLE_S = 120, /* more than the 90 s for which Go keeps a connection */
	MEMORY_MAX = 32 << 10,
	BODY_MAX = 64 << 10,
	PORT_BODY_MAX = 3 << 20, /* has a picture of 2 MB in base64 */
	/* A body may have this many commas and opening brackets. Each begins a
	 * value, and the parser cannot be interrupted. */
	BODY_MARKS_MAX = 2048,
	QUEUED_US_MAX = 5000000, /* then a call is refused */
	CALL_US = 100, /* the cost of a call in libmicrohttpd and the kernel */
};

enum api_access { FOR_COMPANY, FOR_OWNER, FOR_API_KEY, FOR_ANYBODY };

struct api_route {
	const char *method;
	const char *path; /* if it ends with a slash, an id follows */
	void (*serve)(struct api_call *call);
	enum api_access access;
};

static const struct api_route routes[] = {
	{"POST", PORTS "/reserve", serve_reserve},
	{"PUT", PORTS "/reserve", serve_change},
	{"DELETE", PORTS "/reserve/", serve_cancel_of_any},
	{"GET", PORTS "/reserve/list", serve_bookings},
	{"GET", PORTS "/reserve/detail/", serve_booking_of_any},
	{"GET", PORTS "/reserve/publicDataExtract", serve_bookings,
		FOR_API_KEY},
	{"POST", PORTS "/info", serve_add_pad, FOR_OWNER},
	{"PUT", PORTS "/info", serve_change_pad, FOR_OWNER},
	{"DELETE", PORTS "/info/", serve_remove_pad, FOR_OWNER},
	{"GET", PORTS "/info/list", serve_pads},
	{"GET", PORTS "/info/detail/", serve_pad},
	{"GET", PORTS "/info/publicDataExtract", serve_pads, FOR_API_KEY},
	{"GET", PORTS "/environment/", serve_environment},
	{"GET", "/asset/api/price/info/resourcePriceList", serve_prices},
	{"POST", AIRCRAFT "/reserve", serve_aircraft_reserve},
	{"DELETE", AIRCRAFT "/reserve/", serve_aircraft_cancel},
	{"GET", AIRCRAFT "/reserve/list", serve_aircraft_bookings},
	{"GET", AIRCRAFT "/reserve/detail/", serve_aircraft_booking},
	{"GET", AIRCRAFT "/info/list", serve_fleet},
	{"GET", AIRCRAFT "/info/detail/", serve_aircraft},
	{"GET", "/awshealth/check.html", serve_health, FOR_ANYBODY},
};

/* ---- connections ---- */

struct guest {
	struct guest *next;
	int fd;
	const struct company *company; /* NULL: it has shown no token */
	bool is_busy;                  /* a call of its company is open */
	bool is_ending;
	struct api_call *call; /* the open one, or NULL */
};

/* Let a queued call go on. */
static void step_call(struct api_call *call)
{
	scheduler_remove(&call->airway->scheduler, &call->ticket);
	if (call->waits) {
		dispatch_resume(call);
		return;
	}
	call->airway->has_answers = true;
	MHD_resume_connection(call->connection);
}

static void end_guest(struct guest *guest)
{
	/* libmicrohttpd notices this, and closes the connection. */
	shutdown(guest->fd, SHUT_RDWR);
	guest->is_ending = true;
	if (guest->call == NULL || !guest->call->ticket.is_queued)
		return;

	if (guest->call->list != NULL)
		call_refuse_busy(guest->call);
	step_call(guest->call);
}

/* Make room for one more connection of a company, or of nobody: end its oldest
 * idle one. False: all are busy. */
static bool make_room(struct airway *airway, const struct company *company)
{
	struct guest *oldest = NULL;
	size_t count = 0;

	for (struct guest *at = airway->guests; at != NULL; at = at->next) {
		if (at->company != company || at->is_ending)
			continue;
		count++;
		oldest = at->is_busy ? oldest : at;
	}

	if (count < (company == NULL ? UNKNOWN_CONNECTIONS_MAX
				     : COMPANY_CONNECTIONS_MAX))
		return true;
	if (oldest == NULL)
		return false;

	end_guest(oldest);
	return true;
}

static void on_connection(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_ConnectionNotificationCode code)
{
	struct airway *airway = context;
	struct guest *guest = *state, **at = &airway->guests;

	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		while (*at != guest)
			at = &(*at)->next;
		*at = guest->next;
		free(guest);
		return;
	}

	make_room(airway, NULL);
	*state = guest = calloc(1, sizeof(*guest));
	CHECK(guest != NULL);
	guest->fd = MHD_get_connection_info(
		connection, MHD_CONNECTION_INFO_CONNECTION_FD)
			    ->connect_fd;

	guest->next = airway->guests;
	airway->guests = guest;
}

static struct guest *guest_of(struct MHD_Connection *connection)
{
	return MHD_get_connection_info(
		connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)
		->socket_context;
}

/* Count the call's connection as its company's, unless that has too many. */
static void admit(struct api_call *call)
{
	struct guest *guest = guest_of(call->connection);
	if (guest->is_ending ||
		call->company->unread_bytes > UNREAD_BYTES_MAX ||
		(guest->company != call->company &&
			!make_room(call->airway, call->company))) {
		call_refuse_busy(call);
		return;
	}

	guest->company = call->company;
	guest->is_busy = true;
}

/* ---- credentials ---- */

static const char *header(const struct api_call *call, const char *name)
{
	const char *value = MHD_lookup_connection_value(
		call->connection, MHD_HEADER_KIND, name);
	return value == NULL ? "" : value;
}

/* Only the log has the reason: it would help somebody who guesses. */
static void refuse_unknown(struct api_call *call, const char *why)
{
	log_info("token", "refused a call: %s", why);
	call_refuse(call, MHD_HTTP_UNAUTHORIZED,
		TEXT(call, "valid credentials are needed"));
}

static void check_api_key(struct api_call *call)
{
	struct view key = view_text(header(call, "ASSET-API-Key"));
	struct hash hash = sha256_parts(&key, 1);
	if (key.size > 0 && hash_equal(&hash, &call->airway->api_key))
		call->company = &call->airway->open_data;
	else
		refuse_unknown(
			call, "its ASSET-API-Key does not fit --api-key");
}

static void check_token(struct api_call *call, bool needs_owner)
{
	struct airway *airway = call->airway;
	const char *value = header(call, "Authorization");
	const char *why = "it has no bearer token", *id = NULL;

	if (strncasecmp(value, "Bearer ", 7) == 0)
		id = tokens_verify(&airway->tokens, strrchr(value, ' ') + 1,
			clock_wall(), &why);
	if (id == NULL) {
		refuse_unknown(call, why);
		return;
	}

	call->company = access_company(airway, id);
	if (call->company != NULL &&
		(!needs_owner || call->company == airway->owner))
		return;

	log_info("token", "refused a call: %s does not name %s",
		call->company == NULL ? "--company or --user" : "--owner", id);
	call_forbid(call);
}

/* ---- requests ---- */

static const struct api_route *find_route(
	struct api_call *call, const char *method, const char *path)
{
	for (size_t i = 0; i < sizeof(routes) / sizeof(*routes); i++) {
		size_t size = strlen(routes[i].path);
		bool has_id = routes[i].path[size - 1] == '/';
		if (strcmp(method, routes[i].method) == 0 &&
			strncmp(path, routes[i].path, size) == 0 &&
			has_id == (path[size] != '\0')) {
			call->id = has_id ? path + size : NULL;
			return &routes[i];
		}
	}
	return NULL;
}

static bool is_too_long(const struct api_call *call)
{
	return strtoull(header(call, "Content-Length"), NULL, 10) >
	       call->body_max;
}

static void refuse_size(struct api_call *call)
{
	call_refuse(call, MHD_HTTP_CONTENT_TOO_LARGE,
		TEXT(call, "the body has more than %zu bytes; send less"),
		call->body_max);
}

/* Check all that the headers show. */
static void begin(struct api_call *call, const char *method, const char *path)
{
	const struct api_route *route = find_route(call, method, path);
	call->is_japanese = language_is_japanese(
		header(call, "Accept-Language"), call->airway->is_japanese);
	call->body_max = BODY_MAX;

	if (route == NULL)
		call_refuse(call, MHD_HTTP_NOT_FOUND,
			TEXT(call, "there is no such call; check its method "
				   "and its path"));
	else if (route->access == FOR_ANYBODY)
		call->company = &call->airway->open_data;
	else if (route->access == FOR_API_KEY)
		check_api_key(call);
	else
		check_token(call, route->access == FOR_OWNER);
	if (call->status != 0)
		return;

	call->serve = route->serve;
	call->needs_key = route->access == FOR_COMPANY &&
			  (strstr(route->path, "/reserve") != NULL ||
				  strstr(route->path, AIRCRAFT) != NULL);
	if (route->access == FOR_OWNER)
		call->body_max = PORT_BODY_MAX;
	if (route->access != FOR_ANYBODY)
		admit(call);
}

/* Keep a part of the body. That of a refused call is only counted: a client
 * that is still sending would lose the answer. False: it is too long. */
static bool take_body(struct api_call *call, const char *data, size_t size)
{
	if (size > call->body_max - call->body_size)
		return false;

	for (size_t i = 0; i < size; i++)
		call->body_marks +=
			data[i] == ',' || data[i] == '[' || data[i] == '{';
	if (call->status == 0 && call->body_marks > BODY_MARKS_MAX)
		call_refuse(call, MHD_HTTP_CONTENT_TOO_LARGE,
			TEXT(call,
				"the body has more than %d values; send less"),
			BODY_MARKS_MAX);

	if (call->status == 0) {
		call->body = realloc(call->body, call->body_size + size);
		CHECK(call->body != NULL);
		memcpy(call->body + call->body_size, data, size);
	}
	call->body_size += size;
	return true;
}

/* An empty parameter is no filter. */
static enum MHD_Result on_parameter(void *input, enum MHD_ValueKind kind,
	const char *name, const char *value)
{
	(void)kind;
	if (value != NULL && value[0] != '\0')
		cJSON_AddStringToObject(input, name, value);
	return MHD_YES;
}

static void serve(struct api_call *call, const char *method)
{
	if (method[0] == 'P') { /* POST or PUT */
		call->input =
			fields_parse(view_of(call->body, call->body_size));
	} else {
		call->input = cJSON_CreateObject();
		if (call->id != NULL)
			cJSON_AddStringToObject(call->input, "id", call->id);
		MHD_get_connection_values(call->connection,
			MHD_GET_ARGUMENT_KIND, on_parameter, call->input);
	}

	if (call->input != NULL)
		dispatch_call(call);
	else
		call_refuse(call, MHD_HTTP_BAD_REQUEST,
			TEXT(call,
				"the body has to be a JSON object in UTF-8"));
}

static enum MHD_Result queue(struct api_call *call)
{
	struct MHD_Response *response = MHD_create_response_from_buffer(
		call->answer_size, call->answer, MHD_RESPMEM_PERSISTENT);
	CHECK(response != NULL);

	if (call->answer != NULL)
		MHD_add_response_header(
			response, "Content-Type", "application/json");
	MHD_add_response_header(response, "Cache-Control", "no-store");
	if (call->status == MHD_HTTP_UNAUTHORIZED)
		MHD_add_response_header(response, "WWW-Authenticate", "Bearer");
	if (call->status == MHD_HTTP_TOO_MANY_REQUESTS ||
		call->status == MHD_HTTP_SERVICE_UNAVAILABLE)
		MHD_add_response_header(response, "Retry-After", "1");

	enum MHD_Result queued =
		MHD_queue_response(call->connection, call->status, response);
	MHD_destroy_response(response);
	return queued;
}

/* Return the account that pays for a call whose headers are checked. */
_Static_assert(
	SCHEDULER_UNKNOWN + 2 + COMPANIES_MAX <= (int)SCHEDULER_ACCOUNTS_MAX,
	"each has an account");

static size_t account_of(const struct api_call *call)
{
	const struct airway *airway = call->airway;
	if (!guest_of(call->connection)->is_busy) /* the call is not admitted */
		return SCHEDULER_UNKNOWN;
	if (call->company == &airway->open_data)
		return SCHEDULER_UNKNOWN + 1;
	return SCHEDULER_UNKNOWN + 2 +
	       (size_t)(call->company - airway->companies);
}

static struct api_call *new_call(struct airway *airway,
	struct MHD_Connection *connection, const char *method, const char *path)
{
	struct api_call *call = calloc(1, sizeof(*call));
	CHECK(call != NULL);
	call->airway = airway;
	call->connection = connection;
	guest_of(connection)->call = call;

	begin(call, method, path);
	scheduler_start(&airway->scheduler, &call->ticket, account_of(call));
	call_charge(call, CALL_US);
	return call;
}

/* Take the next step of a call, or let it wait for its turn. After a wait,
 * libmicrohttpd offers the same step again. */
static enum MHD_Result step(struct api_call *call, const char *method,
	const char *data, size_t *size)
{
	if (guest_of(call->connection)->is_ending)
		return MHD_NO;
	if (!call_admit(call)) {
		MHD_suspend_connection(call->connection);
		return MHD_YES;
	}

	if (*size > 0) {
		bool fits = take_body(call, data, *size);
		*size = 0;
		return fits ? MHD_YES : MHD_NO;
	}

	if (call->status == 0 && is_too_long(call))
		refuse_size(call);
	if (call->status == 0)
		serve(call, method);
	call->is_served = true;
	return call->status == 0 ? MHD_YES : queue(call);
}

static enum MHD_Result on_request(void *context,
	struct MHD_Connection *connection, const char *path, const char *method,
	const char *version, const char *data, size_t *size, void **state)
{
	uint64_t begun = clock_monotonic_us();
	struct api_call *call = *state;
	enum MHD_Result result = MHD_YES;
	bool is_new = call == NULL;
	(void)version;

	if (is_new)
		*state = call = new_call(context, connection, method, path);
	if (call->is_served)
		result = queue(call);
	else if (!is_new || is_too_long(call))
		result = step(call, method, data, size);

	call_charge(call, clock_monotonic_us() - begun);
	return result;
}

static void on_end(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_RequestTerminationCode code)
{
	struct api_call *call = *state;
	(void)context;
	(void)code;

	if (call == NULL)
		return;

	CHECK(!call->waits && !call->ticket.is_queued);
	guest_of(connection)->call = NULL;
	guest_of(connection)->is_busy = false;
	if (call->company != NULL)
		call->company->unread_bytes -= call->answer_size;

	list_close(call);
	cJSON_Delete(call->values);
	cJSON_Delete(call->input);
	cJSON_free(call->answer);
	free(call->body);
	free(call);
	*state = NULL;
}

/* ---- the server ---- */

void http_open(struct airway *airway)
{
	/* The second half is for connections that are ending. */
	size_t limit = 2 * UNKNOWN_CONNECTIONS_MAX +
		       (airway->company_count + 1) * COMPANY_CONNECTIONS_MAX;

	airway->daemon = MHD_start_daemon(
		MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL,
		on_request, airway, MHD_OPTION_LISTEN_SOCKET,
		airway->listener.fds[0], MHD_OPTION_NOTIFY_COMPLETED, on_end,
		airway, MHD_OPTION_NOTIFY_CONNECTION, on_connection, airway,
		MHD_OPTION_CONNECTION_LIMIT, (unsigned)limit,
		MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S,
		MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)MEMORY_MAX,
		MHD_OPTION_SIGPIPE_HANDLED_BY_APP, 1, MHD_OPTION_END);
	CHECK(airway->daemon != NULL);
}

static void accept_others(struct airway *airway)
{
	for (size_t i = 1; i < airway->listener.count; i++) {
		union socket_address from;
		int fd = listener_accept(airway->listener.fds[i], &from);

		if (fd >= 0)
			MHD_add_connection(airway->daemon, fd, &from.any,
				socket_address_size(&from.any));
	}
}

/* libmicrohttpd cannot stop while connections are suspended. */
void http_close(struct airway *airway)
{
	do {
		for (struct guest *at = airway->guests; at != NULL;
			at = at->next) {
			if (at->call != NULL && at->call->ticket.is_queued)
				end_guest(at);
		}
		dispatch_expire(airway, INT64_MAX);
		http_run(airway);
	} while (airway->waiting != NULL ||
		 scheduler_next_at(&airway->scheduler) != UINT64_MAX);
	MHD_stop_daemon(airway->daemon);
}

int http_fd(const struct airway *airway)
{
	return MHD_get_daemon_info(airway->daemon, MHD_DAEMON_INFO_EPOLL_FD)
		->epoll_fd;
}

time_ms http_timeout(const struct airway *airway)
{
	uint64_t at = scheduler_next_at(&airway->scheduler),
		 now = clock_monotonic_us();
	MHD_UNSIGNED_LONG_LONG timeout;

	if (airway->has_answers || at <= now)
		return 0;
	time_ms due_ms = at == UINT64_MAX ? INT64_MAX
					  : (time_ms)((at - now + 999) / 1000);
	return MHD_get_timeout(airway->daemon, &timeout) == MHD_YES &&
			       (time_ms)timeout < due_ms
		       ? (time_ms)timeout
		       : due_ms;
}

/* Refuse a company's calls that have waited too long, unless they have begun to
 * change the ledger, or to write a list. */
static void refuse_overdue(struct airway *airway, size_t account, uint64_t now)
{
	struct scheduler_ticket *next =
		airway->scheduler.accounts[account].queue;

	while (next != NULL) {
		struct api_call *call = (struct api_call *)next;
		next = next->next;
		if (now <= call->ticket.queued_at + QUEUED_US_MAX ||
			call->has_sent || call->list != NULL ||
			call->status != 0)
			continue;

		call_refuse_busy(call);
		step_call(call);
		scheduler_start(
			&airway->scheduler, &call->ticket, SCHEDULER_UNKNOWN);
	}
}

/* Each company takes one turn. Then the nodes' answers are read again. */
static void step_due_calls(struct airway *airway)
{
	for (size_t i = 0; i < airway->scheduler.count; i++) {
		uint64_t now = clock_monotonic_us();
		size_t left = scheduler_turn_calls(&airway->scheduler, i, now);
		struct scheduler_ticket *due;

		while (left-- > 0 && (due = scheduler_due(&airway->scheduler, i,
					      now)) != NULL)
			step_call((struct api_call *)due);
		if (i != SCHEDULER_UNKNOWN)
			refuse_overdue(airway, i, now);
	}
}

void http_run(struct airway *airway)
{
	step_due_calls(airway);
	accept_others(airway);

	/* One answer takes two rounds. A third one is left to the main loop. */
	for (int i = 0; i == 0 || (i == 1 && http_timeout(airway) == 0); i++) {
		airway->has_answers = false;
		enum MHD_Result ran = MHD_run(airway->daemon);
		CHECK(ran == MHD_YES);
	}
}
