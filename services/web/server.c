/* web/server.c -- the HTTP server, with libmicrohttpd: its routes and requests.
 *
 * A browser sends requests for any site that a person has open. So pages of
 * other sites must not read or change anything here:
 * - No answer allows other origins, and each POST has a type or a header that
 *   makes browsers ask first.
 * - A name of another site can be made to point to this server (DNS rebinding).
 *   So it only answers requests for an address or a name of its own.
 * - Data hold the texts of strangers. A browser must not guess that they are a
 *   page or a script, and shows them in a sandbox. page.c has the exceptions.
 */
#include "server.h"

#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/check.h"
#include "clock/clock.h"
#include "inet/ip.h"
#include "service/log.h"
#include "web/api/archive.h"
#include "web/exports/calendar.h"
#include "web/api/changes.h"
#include "web/api/day.h"
#include "web/api/demo.h"
#include "web/exports/downloads.h"
#include "web/api/flights.h"
#include "http.h"
#include "web/api/metrics.h"
#include "web/api/page.h"
#include "web/api/parties.h"
#include "web/api/policy.h"
#include "web/api/ports.h"
#include "web/api/preview.h"
#include "web/api/proofs.h"
#include "web/api/proposals.h"
#include "shares.h"
#include "web/api/state.h"
#include "web/api/stream.h"
#include "web/api/transactions.h"
#include "web/api/dry_run.h"
#include "visitors.h"

enum {
	IDLE_S = 30, /* a client that neither sends nor takes anything */
	HOST_LOG_MS = 60000,
	MEMORY_MAX = 32 << 10,
	BODY_MAX = PERCH_TX_BYTES_MAX,
};

static const struct route routes[] = {
	{"GET", "/api/v1/status", serve_status},
	{"GET", "/api/v1/ports", serve_ports},
	{"GET", "/api/v1/map", serve_map},
	{"GET", "/api/v1/changes", serve_changes},
	{"GET", "/api/v1/reservations", serve_reservations},
	{"GET", "/api/v1/reservations/", serve_reservation},
	{"GET", "/api/v1/flights", serve_flights},
	{"GET", "/api/v1/flights/", serve_flight, .is_urgent = true},
	{"GET", "/api/v1/policies/", serve_policy},
	{"GET", "/api/v1/parties/", serve_party},
	{"GET", "/api/v1/free-slots/", serve_free_slots},
	{"POST", "/api/v1/simulate", serve_simulate},
	{"GET", "/api/v1/days/", serve_day},
	{"GET", "/api/v1/previews/", serve_preview},
	{"POST", "/api/v1/previews/", serve_preview},
	{"GET", "/api/v1/forbidden", serve_forbidden},
	{"GET", "/api/v1/proposals", serve_proposals},
	{"GET", "/api/v1/refusals", serve_refusals},
	{"GET", "/api/v1/blocks", serve_blocks},
	{"GET", "/api/v1/genesis", serve_genesis},
	{"GET", "/api/v1/members", serve_members},
	{"GET", "/api/v1/certified/", serve_certified, .is_urgent = true},
	{"GET", "/api/v1/statement.csv", serve_statement},
	{"GET", "/api/v1/flight-log.csv", serve_flight_log},
	{"GET", "/api/v1/calendar.ics", serve_calendar},
	{"GET", "/api/v1/events", serve_events},
	{"GET", "/api/v1/transactions/", serve_transaction},
	{"POST", "/api/v1/transactions", serve_submit, .is_urgent = true},
	{"POST", "/api/v1/demo/", serve_demo},
	{"GET", "/metrics", serve_metrics},
	{"GET", "/healthz", serve_health, .is_urgent = true},
	{"GET", "/lab", serve_lab},
	{"GET", "/desk", serve_desk},
	{"GET", "/check", serve_checker},
	{"GET", "/verifier.wasm", serve_verifier},
	{"GET", "/", serve_page},
};

/* ---- requests ---- */

static const char *header(const struct exchange *exchange, const char *name)
{
	const char *value = MHD_lookup_connection_value(
		exchange->connection, MHD_HEADER_KIND, name);
	return value == NULL ? "" : value;
}

/* True if this word is in a list with spaces. */
static bool has_word(const char *list, const char *word)
{
	size_t size = strlen(word);
	for (; list != NULL && *list != '\0'; list += strcspn(list, " ")) {
		list += strspn(list, " ");
		if (strcspn(list, " ") == size &&
			strncasecmp(list, word, size) == 0)
			return true;
	}
	return false;
}

/* True if the header `Host` names this server. No other site can have an
 * address as its name. But a name that only begins like one can belong to any
 * site. */
static bool is_own_name(const struct web *web, const char *name)
{
	struct ip ip;
	return name[0] == '\0' || /* HTTP/1.0; browsers always send a name */
	       strcasecmp(name, "localhost") == 0 ||
	       ip_parse(&ip, view_text(name)) || has_word(web->hosts, name);
}

/* Refuse a request for another site. Log the name now and then: programs like
 * Prometheus do not show the answer. */
static void check_host(struct exchange *exchange)
{
	const char *host = header(exchange, "Host");
	bool is_v6 = host[0] == '[';
	char name[256];

	host += is_v6;
	snprintf(name, sizeof(name), "%.*s",
		(int)strcspn(host, is_v6 ? "]" : ":"), host);

	if (is_own_name(exchange->web, name))
		return;

	http_refuse(exchange, MHD_HTTP_MISDIRECTED_REQUEST, "host",
		"the request is for %.100s; if this is a name of this server, "
		"start perch-web with --host %.100s",
		name, name);

	if (clock_monotonic() < exchange->web->host_log_at)
		return;
	exchange->web->host_log_at = clock_monotonic() + HOST_LOG_MS;
	log_warn("host",
		"refused a request for %.100s; if this is a name of this "
		"server, use --host %.100s",
		name, name);
}

static bool matches(const struct route *route, const char *path)
{
	size_t size = strlen(route->path);
	return route->path[size - 1] == '/'
		       ? strncmp(path, route->path, size) == 0
		       : strcmp(path, route->path) == 0;
}

/* Find the resource. Answer with an error if there is none. */
static void find_route(
	struct exchange *exchange, const char *method, const char *path)
{
	const struct route *other = NULL;

	if (strcmp(method, "HEAD") == 0)
		method = "GET";

	for (size_t i = 0; i < sizeof(routes) / sizeof(*routes); i++) {
		if (!matches(&routes[i], path))
			continue;
		if (strcmp(method, routes[i].method) == 0) {
			exchange->route = &routes[i];
			exchange->rest = path + strlen(routes[i].path);
			return;
		}
		other = other == NULL ? &routes[i] : other;
	}

	http_refuse(exchange, MHD_HTTP_METHOD_NOT_ALLOWED, "method",
		"%.10s is not possible here; use %s", method,
		other == NULL ? "GET" : other->method);
	http_add_header(exchange->response, "Allow",
		other == NULL ? "GET" : other->method);
}

static enum MHD_Result on_header(void *context, enum MHD_ValueKind kind,
	const char *name, const char *value)
{
	struct view *forwarded = context;
	(void)kind;

	if (value != NULL && strcasecmp(name, "X-Forwarded-For") == 0)
		*forwarded = view_text(value);
	return MHD_YES;
}

/* Find the client that the request counts for. */
static void find_payer(struct exchange *exchange)
{
	struct web *web = exchange->web;
	struct ip peer = visitors_peer(exchange->visitor);
	struct view forwarded = {0};
	char text[IP_TEXT_SIZE];

	MHD_get_connection_values(
		exchange->connection, MHD_HEADER_KIND, on_header, &forwarded);
	struct ip client = proxies_client(&web->proxies, peer, forwarded);
	visitors_set_client(web, exchange->visitor, client);
	exchange->payer = payer_of_address(
		&web->accounts, client, exchange->route->is_urgent);

	if (forwarded.size == 0 || web->has_named_proxy ||
		proxies_have(&web->proxies, peer))
		return;
	web->has_named_proxy = true;
	log_warn("proxy",
		"%s forwards requests, and all its clients have one share; if "
		"it is your proxy, name it with --proxy",
		ip_print(text, peer));
}

/* Prepare an exchange. Answer at once if the request is wrong: libmicrohttpd
 * then reads no body. */
static struct exchange *begin(struct web *web,
	struct MHD_Connection *connection, const char *method, const char *path)
{
	struct exchange *exchange = calloc(1, sizeof(*exchange));
	CHECK(exchange != NULL);

	exchange->web = web;
	exchange->connection = connection;
	exchange->visitor = visitors_find(connection);
	exchange->visitor->since = clock_monotonic();

	check_host(exchange);
	if (exchange->response == NULL)
		find_route(exchange, method, path);
	if (exchange->response == NULL)
		find_payer(exchange);

	if (exchange->response == NULL && strcmp(method, "POST") == 0) {
		uint64_t size =
			strtoull(header(exchange, "Content-Length"), NULL, 10);
		if (size > BODY_MAX)
			http_refuse(exchange, MHD_HTTP_CONTENT_TOO_LARGE,
				"length",
				"the body has more than %d bytes; split the "
				"transaction",
				BODY_MAX);
		exchange->body = malloc(BODY_MAX);
		CHECK(exchange->body != NULL);
	}
	return exchange;
}

static enum MHD_Result queue(struct exchange *exchange)
{
	struct MHD_Response *response = exchange->response;
	metrics_answer(exchange->web, exchange->status);
	http_add_header(response, "X-Content-Type-Options", "nosniff");
	if (MHD_get_response_header(response, "Content-Security-Policy") ==
		NULL)
		http_add_header(response, "Content-Security-Policy",
			"default-src 'none'; frame-ancestors 'none'; sandbox");
	enum MHD_Result queued = MHD_queue_response(
		exchange->connection, exchange->status, response);
	MHD_destroy_response(response);
	exchange->response = NULL;
	return queued;
}

static enum MHD_Result on_request(void *context,
	struct MHD_Connection *connection, const char *path, const char *method,
	const char *version, const char *data, size_t *size, void **state)
{
	struct exchange *exchange = *state;
	(void)version;

	if (exchange == NULL) {
		*state = exchange = begin(context, connection, method, path);
		return exchange->response == NULL ? MHD_YES : queue(exchange);
	}

	if (*size > 0) {
		if (exchange->body == NULL ||
			*size > BODY_MAX - exchange->body_size)
			return MHD_NO; /* close the connection */
		memcpy(exchange->body + exchange->body_size, data, *size);
		exchange->body_size += *size;
		*size = 0;
		return MHD_YES;
	}

	if (exchange->response == NULL)
		shares_serve(exchange);
	return exchange->response == NULL ? MHD_YES : queue(exchange);
}

static void on_end(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_RequestTerminationCode code)
{
	struct exchange *exchange = *state;
	(void)context;
	(void)connection;
	(void)code;
	if (exchange == NULL)
		return;
	CHECK(!exchange->is_suspended);
	if (exchange->response != NULL)
		MHD_destroy_response(exchange->response);
	visitors_drop_answer(exchange->web, exchange->visitor);
	free(exchange->body);
	free(exchange);
}

/* ---- the server ---- */

/* End a connection whose client takes nothing for IDLE_S seconds. Accepted
 * sockets inherit this from the one that listens. */
static void set_send_timeout(int fd)
{
	const unsigned timeout_ms = 1000 * IDLE_S;
	int err = setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms,
		sizeof(timeout_ms));
	CHECK(err == 0);
}

void server_open(struct web *web)
{
	web->accounts.secret[0] = clock_random();
	web->accounts.secret[1] = clock_random();
	for (size_t i = 0; i < web->listener.count; i++)
		set_send_timeout(web->listener.fds[i]);
	web->daemon = MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME,
		0, NULL, NULL, on_request, web, MHD_OPTION_LISTEN_SOCKET,
		web->listener.fds[0], MHD_OPTION_NOTIFY_COMPLETED, on_end, web,
		MHD_OPTION_NOTIFY_CONNECTION, visitors_notify, web,
		MHD_OPTION_CONNECTION_LIMIT, (unsigned)VISITORS_MAX,
		MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S,
		MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)MEMORY_MAX,
		MHD_OPTION_SIGPIPE_HANDLED_BY_APP, 1, MHD_OPTION_END);
	CHECK(web->daemon != NULL);
}

void server_close(struct web *web)
{
	/* libmicrohttpd cannot stop while connections are suspended. */
	shares_close(web);
	while (web->waiting != NULL)
		http_refuse(web->waiting, MHD_HTTP_SERVICE_UNAVAILABLE,
			"unreachable", "the server stops; ask again later");
	streams_wake(web);
	if (web->daemon != NULL)
		MHD_stop_daemon(web->daemon);
	web->daemon = NULL;
}

int server_fd(const struct web *web)
{
	return MHD_get_daemon_info(web->daemon, MHD_DAEMON_INFO_EPOLL_FD)
		->epoll_fd;
}

time_ms server_timeout(const struct web *web)
{
	MHD_UNSIGNED_LONG_LONG timeout;
	time_ms queue_ms = shares_timeout(web);

	return MHD_get_timeout(web->daemon, &timeout) == MHD_YES &&
			       (time_ms)timeout < queue_ms
		       ? (time_ms)timeout
		       : queue_ms;
}

void server_run(struct web *web)
{
	for (size_t i = 1; i < web->listener.count; i++) {
		union socket_address from;
		int fd = listener_accept(web->listener.fds[i], &from);

		if (fd >= 0)
			MHD_add_connection(web->daemon, fd, &from.any,
				socket_address_size(&from.any));
	}

	/* A queued request comes before a new one of the same client. */
	shares_work(web);
	enum MHD_Result ran = MHD_run(web->daemon);
	CHECK(ran == MHD_YES);
}
