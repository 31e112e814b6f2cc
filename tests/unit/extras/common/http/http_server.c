/* tests/unit/extras/common/http/http_server.c -- the HTTP server on loopback
 * sockets, with a small service. One thread plays the server and its clients.
 */
/* test: short sanitized needs=web,airway */
#include "unit/unit.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "http/health.h"
#include "http/metrics.h"
#include "http/server.h"
#include "http/stream.h"

enum {
	CONNECTIONS = 8,
	POOL_CONNECTIONS = 2,
	STREAMS = 3,
	QUEUED = 4,
	BODY = 100,
	LONG_BODY = 1000,
	LARGE = 8 << 20, /* more than the kernel takes for a client */
	WAIT_MS = 60000,
	/* The clients are 127.0.0.N. */
	ALICE = 2,
	BOB,
	CAROL,
	CLIENTS,
};

struct test_route {
	struct http_route http;
	void (*serve)(struct http_request *request);
};

struct test_request {
	struct http_request http;
	unsigned turns;
};

static struct http_server *server;
static uint16_t ports[2];
static struct http_rates rates;
static struct http_usage usages[CLIENTS];
static bool is_throttled[CLIENTS], is_unhealthy;
static bool has_single_turns; /* each charge throttles its client */
static uint64_t charged_us[CLIENTS];
static struct http_pool pool;
static unsigned identified, served, ended, freed_streams;
static const char *news; /* the next bytes of a stream, or NULL */
static int sockets[64];
static size_t socket_count;

/* ---- the service ---- */

static void respond(
	struct http_request *request, unsigned status, const char *text)
{
	http_respond(request, status, "text/plain", view_text(text));
}

static void serve_route(struct http_request *request)
{
	char text[100];

	snprintf(text, sizeof(text), "%s|%s", request->route->path,
		request->rest);
	respond(request, HTTP_OK, text);
}

static void serve_echo(struct http_request *request)
{
	http_respond(request, HTTP_OK, "text/plain", request->body);
}

static void serve_count(struct http_request *request)
{
	char text[20];

	snprintf(text, sizeof(text), "%u", ++served);
	respond(request, HTTP_OK, text);
}

static void serve_turns(struct http_request *request)
{
	if (++((struct test_request *)request)->turns < 3)
		http_yield(request);
	else
		respond(request, HTTP_OK, "3 turns");
}

static void serve_large(struct http_request *request)
{
	static uint8_t bytes[LARGE];

	http_respond(request, HTTP_OK, NULL, view_of(bytes, sizeof(bytes)));
}

static int64_t read_news(void *context, char *out, size_t size)
{
	(void)context;
	int64_t got = snprintf(out, size, "%s", news != NULL ? news : "");
	news = NULL;
	return got;
}

static void free_news(void *context)
{
	(void)context;
	freed_streams++;
}

static void serve_stream(struct http_request *request)
{
	bool is_optional = http_parameter(request, "optional") != NULL;

	if (http_stream_has_room(request))
		http_respond_stream(request, "text/event-stream",
			(struct http_source){
				read_news, free_news, NULL, is_optional});
	else
		respond(request, HTTP_SERVICE_UNAVAILABLE, "full");
}

static void serve_health(struct http_request *request)
{
	struct http_health health = {0};

	if (http_parameter(request, "warn") != NULL)
		http_health_warn(&health, "disk", "nearly full");
	if (is_unhealthy)
		http_health_fail(&health, "behind", "for %d s", 11);
	http_respond_health(request, &health);
}

static void serve_metrics(struct http_request *request)
{
	http_respond_metrics(request, NULL);
}

static const struct test_route some_routes[] = {
	{{"GET", "/things/"}, serve_route},
	{{"GET", "/things/special"}, serve_route},
	{{"POST", "/echo"}, serve_echo},
	{{"GET", "/count"}, serve_count},
	{{"GET", "/turns"}, serve_turns},
	{{0}},
};

static const struct test_route more_routes[] = {
	{{"GET", "/things/deep/"}, serve_route},
	{{"GET", "/later"}, http_wait},
	{{"GET", "/large"}, serve_large},
	{{"GET", "/stream"}, serve_stream},
	{{"GET", "/healthz"}, serve_health},
	{{"GET", "/metrics"}, serve_metrics},
	{{0}},
};

static const void *const routes[] = {some_routes, more_routes, NULL};

static void identify(struct http_request *request)
{
	size_t client = request->address.bytes[15];
	const char *owner = http_header(request, "Owner"); /* two characters */

	identified++;
	if (owner != NULL)
		http_set_owner(request, (uint8_t)owner[0], (uint8_t)owner[1]);
	request->ticket.client = (struct http_client){{&usages[client]}, 1};
	request->ticket.has_no_timeout =
		http_header(request, "Patient") != NULL;
	if (http_header(request, "Long") != NULL)
		request->body_max = LONG_BODY;
	if (http_header(request, "Token") != NULL &&
		!http_join_pool(request, &pool, POOL_CONNECTIONS))
		respond(request, HTTP_TOO_MANY_REQUESTS, "pool");
}

static void serve(struct http_request *request)
{
	((const struct test_route *)request->route)->serve(request);
}

static void refuse(struct http_request *request, enum http_error error)
{
	static const struct {
		unsigned status;
		const char *text;
	} errors[] = {
		[HTTP_ERROR_PATH] = {HTTP_NOT_FOUND, "path"},
		[HTTP_ERROR_METHOD] = {HTTP_METHOD_NOT_ALLOWED, "method"},
		[HTTP_ERROR_LENGTH] = {HTTP_CONTENT_TOO_LARGE, "length"},
		[HTTP_ERROR_BUSY] = {HTTP_TOO_MANY_REQUESTS, "busy"},
		[HTTP_ERROR_MEMORY] = {HTTP_SERVICE_UNAVAILABLE, "memory"},
		[HTTP_ERROR_STOPPING] = {HTTP_SERVICE_UNAVAILABLE, "stopping"},
	};

	respond(request, errors[error].status, errors[error].text);
}

static void on_end(struct http_request *request)
{
	(void)request;
	ended++;
}

/* The tests throttle a client, so the machine's speed changes nothing. */
static uint64_t ready_at(
	void *context, const struct http_ticket *ticket, uint64_t now)
{
	(void)context;
	(void)now;
	return is_throttled[ticket->client.levels[0] - usages] ? UINT64_MAX : 0;
}

static void charge(void *context, const struct http_ticket *ticket,
	uint64_t cost_us, uint64_t now)
{
	ptrdiff_t client = ticket->client.levels[0] - usages;
	(void)context;
	(void)now;

	charged_us[client] += cost_us;
	is_throttled[client] |= has_single_turns;
}

static void set_up(void)
{
	static struct proxies proxies;
	struct service_listener listener = {.count = 2};
	const struct http_service service = {
		.name = "test",
		.routes = routes,
		.route_size = sizeof(struct test_route),
		.request_size = sizeof(struct test_request),
		.rates = &rates,
		.proxies = &proxies,
		.connections_max = CONNECTIONS,
		.pooled_max = POOL_CONNECTIONS,
		.streams_max = STREAMS,
		.unread_bytes_max = 2 * LARGE,
		.body_max = BODY,
		.idle_s = 600,
		.identify = identify,
		.serve = serve,
		.refuse = refuse,
		.on_end = on_end,
	};

	signal(SIGPIPE, SIG_IGN);
	assert_true(proxies_parse(&proxies, "127.0.0.1"));
	rates = (struct http_rates){ready_at, charge, .request_us = 1000,
		.timeout_us = 10000 * WAIT_MS, .queue_max = QUEUED};
	memset(usages, 0, sizeof(usages));
	memset(is_throttled, 0, sizeof(is_throttled));
	memset(charged_us, 0, sizeof(charged_us));
	identified = served = ended = freed_streams = 0;
	is_unhealthy = has_single_turns = false;

	for (size_t i = 0; i < listener.count; i++) {
		union socket_address bound;
		socklen_t size = sizeof(bound);

		listener.fds[i] = ip_bind(ip_loopback_v4, 0, SOCK_STREAM);
		assert_int_equal(listen(listener.fds[i], SOMAXCONN), 0);
		assert_int_equal(
			getsockname(listener.fds[i], &bound.any, &size), 0);
		ports[i] = socket_address_port(&bound.any);
	}
	server = http_server_open(&service, &listener, NULL);
}

static void tear_down(void)
{
	if (server != NULL)
		http_server_close(&server);
	while (socket_count > 0)
		close(sockets[--socket_count]);
	assert_int_equal(ended, identified);
	assert_int_equal(pool.count, 0);
}

AROUND_EACH(set_up, tear_down);

/* ---- the clients ---- */

/* Run the server as a service does, until it has work or `fd` is readable. A
 * wrong descriptor or timeout of the server fails here. */
static void run(int fd)
{
	struct pollfd fds[] = {{http_server_fd(server), POLLIN}, {fd, POLLIN}};
	time_ms timeout = http_server_timeout(server);
	int ready = poll(fds, 2, timeout < WAIT_MS ? (int)timeout : WAIT_MS);

	assert_true(ready > 0 || timeout < WAIT_MS);
	http_server_run(server);
}

static int connect_to(uint16_t port, uint8_t client)
{
	struct ip from = ip_loopback_v4;
	from.bytes[15] = client;
	union socket_address own = socket_address_of(from, 0);
	union socket_address to = socket_address_of(ip_loopback_v4, port);
	int fd = sockets[socket_count++] = socket(AF_INET, SOCK_STREAM, 0);
	const int small = 4096;

	setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &small, sizeof(small));
	assert_int_equal(bind(fd, &own.any, sizeof(own.v4)), 0);
	assert_int_equal(connect(fd, &to.any, sizeof(to.v4)), 0);
	return fd;
}

static void put(int fd, const char *text)
{
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
}

/* Send a request, and return `fd` when the server has read its headers. */
static int send_on(
	int fd, const char *line, const char *headers, const char *body)
{
	unsigned before = identified;
	char text[1000];

	snprintf(text, sizeof(text), "%s HTTP/1.1\r\nHost: x\r\n%s\r\n%s", line,
		headers, body);
	put(fd, text);
	while (identified == before)
		run(-1);
	return fd;
}

static int send_with(uint8_t client, const char *line, const char *headers)
{
	return send_on(connect_to(ports[0], client), line, headers, "");
}

static int send_as(uint8_t client, const char *line)
{
	return send_with(client, line, "");
}

/* Return the next byte of a connection, or -1 at its end. */
static int next_byte(int fd)
{
	uint8_t byte;
	ssize_t got;

	while ((got = recv(fd, &byte, 1, MSG_DONTWAIT)) < 0 &&
		errno == EAGAIN) {
		assert_non_null(server);
		run(fd);
	}
	return got == 1 ? byte : -1;
}

static char head[1000];

/* Read until a text has come, into `head`. */
static void read_until(int fd, const char *end)
{
	memset(head, 0, sizeof(head));
	for (size_t size = 0; strstr(head, end) == NULL; size++) {
		int byte = next_byte(fd);
		assert_true(byte >= 0 && size < sizeof(head) - 1);
		head[size] = (char)byte;
	}
}

static int number_after(const char *text)
{
	const char *at = strstr(head, text);
	char *end;

	assert_non_null(at);
	int number = (int)strtoull(at + strlen(text), &end, 10);
	assert_true(*end == ' ' || *end == '\r');
	return number;
}

static int status_of(int fd)
{
	read_until(fd, "\r\n\r\n");
	return number_after("HTTP/1.1 ");
}

static const char *body_of(int fd)
{
	static char body[2000];
	int size = number_after("Content-Length: ");

	for (int i = 0; i < size; i++)
		body[i] = (char)next_byte(fd);
	body[size] = '\0';
	return body;
}

static void expect(int fd, int status, const char *body)
{
	assert_int_equal(status_of(fd), status);
	assert_string_equal(body_of(fd), body);
}

static bool has_header(const char *line)
{
	return strstr(head, line) != NULL;
}

static bool is_silent(int fd)
{
	return poll(&(struct pollfd){fd, POLLIN}, 1, 0) == 0;
}

/* Return a connection that has had one request, and is idle. */
static int idle(uint8_t client, const char *headers)
{
	int fd = send_with(client, "GET /things/", headers);

	expect(fd, 200, "/things/|");
	return fd;
}

static void expect_open(int fd)
{
	expect(send_on(fd, "GET /things/", "", ""), 200, "/things/|");
}

/* ---- routes and bodies ---- */

TEST(the_longest_route_wins)
{
	expect(send_as(ALICE, "GET /things/a/b?c=d"), 200, "/things/|a/b");
	expect(send_as(ALICE, "GET /things/special"), 200, "/things/special|");
	expect(send_as(ALICE, "GET /things/specials"), 200,
		"/things/|specials");
	expect(send_as(ALICE, "GET /things/deep/x"), 200, "/things/deep/|x");
}

TEST(every_socket_of_the_listener_is_served)
{
	expect_open(connect_to(ports[1], ALICE));
}

TEST(head_has_the_headers_of_get_and_no_body)
{
	int fd = send_as(ALICE, "HEAD /things/a");

	assert_int_equal(status_of(fd), 200);
	assert_true(has_header("Content-Length: 10\r\n"));
	expect_open(fd);
	assert_int_equal(status_of(send_as(ALICE, "HEAD /nothing")), 404);
}

TEST(a_wrong_path_differs_from_a_wrong_method)
{
	expect(send_as(ALICE, "GET /things"), 404, "path");
	expect(send_as(ALICE, "GET /echo"), 405, "method");
	assert_true(has_header("Allow: POST\r\n"));

	/* The refusal comes after the body, and the connection goes on. */
	int fd = send_on(connect_to(ports[0], ALICE), "PUT /count",
		"Content-Length: 4\r\n", "ab");
	assert_true(is_silent(fd));
	put(fd, "cd");
	expect(fd, 405, "method");
	expect_open(fd);
}

TEST(a_body_has_a_limit)
{
	char body[BODY + 1] = "";
	memset(body, 'x', BODY);

	int fd = send_with(ALICE, "POST /echo", "Content-Length: 100\r\n");
	put(fd, body);
	expect(fd, 200, body);
	expect(send_as(ALICE, "POST /echo"), 200, "");
	expect(send_with(ALICE, "POST /echo", "Content-Length: 101\r\n"), 413,
		"length");

	fd = send_on(connect_to(ports[0], ALICE), "POST /echo",
		"Transfer-Encoding: chunked\r\n", "64\r\n");
	put(fd, body);
	put(fd, "\r\n1\r\nx\r\n0\r\n\r\n");
	assert_int_equal(next_byte(fd), -1);
}

TEST(a_handler_responds_later_or_in_several_turns)
{
	int fd = send_as(ALICE, "GET /later");

	expect(send_as(BOB, "GET /turns"), 200, "3 turns");
	assert_true(is_silent(fd));
	respond(http_server_waiting(server), HTTP_OK, "now");
	assert_null(http_server_waiting(server));
	expect(fd, 200, "now");
}

/* ---- throttling ---- */

TEST(a_throttled_client_waits_alone_and_keeps_its_order)
{
	is_throttled[ALICE] = true;
	int first = send_as(ALICE, "GET /count");
	int wrong = send_as(ALICE, "GET /nothing");
	int second = send_as(ALICE, "GET /count");

	expect(send_as(BOB, "GET /count"), 200, "1");
	assert_true(is_silent(first) && is_silent(wrong) && is_silent(second));
	assert_true(charged_us[BOB] >= rates.request_us);
	assert_int_equal(charged_us[ALICE], 0);

	is_throttled[ALICE] = false;
	expect(second, 200, "3");
	expect(first, 200, "2");
	expect(wrong, 404, "path");
	assert_true(charged_us[ALICE] >= 3 * rates.request_us);
}

TEST(the_client_that_has_used_less_goes_first)
{
	is_throttled[ALICE] = is_throttled[BOB] = true;
	usages[ALICE].bucket.full_at = UINT64_MAX / 2;
	int heavy = send_as(ALICE, "GET /count");
	int light = send_as(BOB, "GET /count");

	is_throttled[ALICE] = is_throttled[BOB] = false;
	expect(light, 200, "1");
	expect(heavy, 200, "2");
}

TEST(no_client_fills_the_queue)
{
	int flood[QUEUED];

	is_throttled[ALICE] = is_throttled[BOB] = true;
	for (size_t i = 0; i < QUEUED; i++)
		flood[i] = send_as(ALICE, "GET /count");
	expect(send_as(ALICE, "GET /count"), 429, "busy");
	assert_true(has_header("Retry-After: 1\r\n"));

	int other = send_as(BOB, "GET /count");
	expect(flood[QUEUED - 1], 429, "busy");
	is_throttled[BOB] = false;
	expect(other, 200, "1");
	assert_true(is_silent(flood[0]));
}

TEST(a_long_wait_is_refused)
{
	rates.timeout_us = 20000;
	is_throttled[ALICE] = true;
	int patient = send_with(ALICE, "GET /count", "Patient: yes\r\n");

	expect(send_as(ALICE, "GET /count"), 429, "busy");
	is_throttled[ALICE] = false;
	expect(patient, 200, "1");
}

/* Begin a body, and send LONG_BODY chunks of one byte. */
static int send_chunks(uint8_t client, const char *line)
{
	int fd = send_with(
		client, line, "Long: yes\r\nTransfer-Encoding: chunked\r\n");

	for (size_t i = 0; i < LONG_BODY; i++)
		put(fd, "1\r\nx\r\n");
	return fd;
}

TEST(a_body_of_tiny_chunks_waits_for_its_turns)
{
	is_throttled[ALICE] = true;
	int echo = send_chunks(ALICE, "POST /echo");
	int wrong = send_chunks(ALICE, "POST /nothing");

	while (usages[ALICE].queued < 2)
		run(-1);
	expect(send_as(BOB, "GET /count"), 200, "1");

	/* The client pays before its body ends, which may be never. */
	is_throttled[ALICE] = false;
	while (charged_us[ALICE] < 2 * rates.request_us + LONG_BODY)
		run(-1);
	put(echo, "0\r\n\r\n");
	put(wrong, "0\r\n\r\n");
	assert_int_equal(status_of(echo), 200);
	assert_int_equal(strspn(body_of(echo), "x"), LONG_BODY);
	expect(wrong, 404, "path");
}

/* Strangers and health checks are one client in perch-airway. */
TEST(a_request_waits_for_one_slice_of_an_earlier_body)
{
	is_throttled[ALICE] = has_single_turns = true;
	send_chunks(ALICE, "POST /echo");
	int later = send_as(ALICE, "GET /count");

	for (int turn = 0; turn < 2; turn++) {
		while (usages[ALICE].queued < 2)
			run(-1);
		is_throttled[ALICE] = false;
		while (!is_throttled[ALICE])
			run(-1);
	}
	assert_int_equal(served, 1);
	expect(later, 200, "1");
}

TEST(a_body_that_cannot_wait_ends_its_connection)
{
	is_throttled[ALICE] = true;
	int oldest = send_chunks(ALICE, "POST /echo");

	for (size_t i = 1; i < QUEUED; i++)
		send_as(ALICE, "GET /count");
	while (usages[ALICE].queued < QUEUED)
		run(-1);
	assert_int_equal(next_byte(send_chunks(ALICE, "POST /echo")), -1);

	http_server_close(&server);
	assert_int_equal(next_byte(oldest), -1);
}

TEST(only_a_trusted_proxy_names_the_client)
{
	const char *header = "X-Forwarded-For: 127.0.0.4\r\n";

	idle(ALICE, header);
	assert_int_equal(charged_us[CAROL], 0);
	idle(1, header);
	assert_true(charged_us[CAROL] > 0 && charged_us[1] == 0);
}

/* ---- eviction ---- */

TEST(the_fullest_address_loses_its_oldest_idle_connection)
{
	int other = idle(BOB, ""), waiting = send_as(ALICE, "GET /later");
	int oldest = idle(ALICE, ""), next = idle(ALICE, "");

	for (size_t i = 4; i < CONNECTIONS; i++)
		idle(ALICE, "");
	idle(CAROL, "");
	assert_int_equal(next_byte(oldest), -1);
	expect_open(other);
	expect_open(next);
	respond(http_server_waiting(server), HTTP_OK, "kept");
	expect(waiting, 200, "kept");
}

TEST(a_queue_without_a_limit_keeps_nobody_out)
{
	rates.queue_max = 0;
	is_throttled[ALICE] = true;
	int oldest = send_as(ALICE, "GET /count");

	for (size_t i = 1; i < CONNECTIONS; i++)
		send_as(ALICE, "GET /count");
	expect(send_as(BOB, "GET /count"), 200, "1");
	assert_int_equal(next_byte(oldest), -1);
}

TEST(a_pool_is_safe_from_other_clients_and_has_a_limit)
{
	const char *token = "Token: yes\r\n";
	int first = idle(ALICE, token), second = idle(ALICE, token);

	for (size_t i = 0; i < 2 * CONNECTIONS; i++)
		idle(ALICE, "");
	expect_open(first);

	send_with(ALICE, "GET /later", token);
	assert_int_equal(next_byte(second), -1);
	send_on(first, "POST /echo", "Token: yes\r\nContent-Length: 1\r\n", "");
	expect(send_with(ALICE, "GET /count", token), 429, "pool");
}

TEST(no_client_keeps_the_memory_for_responses)
{
	assert_int_equal(status_of(send_as(ALICE, "GET /large")), 200);
	assert_int_equal(status_of(send_as(ALICE, "GET /large")), 200);
	expect(send_as(ALICE, "GET /large"), 503, "memory");
	expect(send_as(ALICE, "GET /count"), 200, "1");

	/* Then both have the same, so neither evicts the other. */
	assert_int_equal(status_of(send_as(BOB, "GET /large")), 200);
	expect(send_as(ALICE, "GET /large"), 503, "memory");
}

TEST(no_client_keeps_all_streams)
{
	int oldest = send_as(ALICE, "GET /stream");

	assert_int_equal(status_of(oldest), 200);
	news = "hello";
	http_streams_wake(server);
	read_until(oldest, "hello\r\n");

	for (size_t i = 1; i < STREAMS; i++)
		assert_int_equal(status_of(send_as(ALICE, "GET /stream")), 200);
	expect(send_as(ALICE, "GET /stream"), 503, "full");
	assert_int_equal(status_of(send_as(BOB, "GET /stream")), 200);
	assert_int_equal(next_byte(oldest), -1);
	expect(send_as(BOB, "GET /stream"), 503, "full");

	http_server_close(&server);
	assert_int_equal(freed_streams, STREAMS + 1);
}

static int stream_of(uint8_t client, const char *owner)
{
	char header[20];

	snprintf(header, sizeof(header), "Owner: %s\r\n", owner);
	return send_with(client, "GET /stream", header);
}

TEST(no_group_keeps_all_streams_by_addresses_or_members)
{
	int oldest = stream_of(ALICE, "a1");

	assert_int_equal(status_of(oldest), 200);
	assert_int_equal(status_of(stream_of(BOB, "a2")), 200);
	assert_int_equal(status_of(stream_of(CAROL, "a3")), 200);
	expect(stream_of(ALICE, "a4"), 503, "full");
	assert_int_equal(status_of(stream_of(BOB, "b1")), 200);
	assert_int_equal(next_byte(oldest), -1);
}

TEST(no_member_keeps_the_streams_of_its_group)
{
	for (uint8_t client = ALICE; client <= CAROL; client++)
		assert_int_equal(status_of(stream_of(client, "a1")), 200);
	assert_int_equal(status_of(stream_of(ALICE, "a2")), 200);
	expect(stream_of(ALICE, "a1"), 503, "full");
}

TEST(no_group_keeps_the_memory_for_responses)
{
	const char *first = "Owner: a1\r\n", *second = "Owner: b1\r\n";

	assert_int_equal(status_of(send_with(ALICE, "GET /large", first)), 200);
	assert_int_equal(status_of(send_with(BOB, "GET /large", first)), 200);
	assert_int_equal(status_of(send_with(BOB, "GET /large", second)), 200);
}

TEST(an_optional_stream_is_evicted_first)
{
	for (size_t i = 1; i < STREAMS; i++)
		assert_int_equal(status_of(send_as(ALICE, "GET /stream")), 200);

	int newest = send_as(ALICE, "GET /stream?optional=1");
	assert_int_equal(status_of(newest), 200);
	assert_int_equal(status_of(send_as(BOB, "GET /stream")), 200);
	assert_int_equal(next_byte(newest), -1);
}

/* ---- health, metrics and the end ---- */

TEST(health_has_reasons_or_warnings)
{
	expect(send_as(ALICE, "GET /healthz"), 200, "{\"status\":\"ok\"}");
	expect(send_as(ALICE, "GET /healthz?warn=1"), 200,
		"{\"status\":\"ok\",\"warnings\":[{\"error\":\"disk\",\"text\":"
		"\"nearly full\"}]}");
	is_unhealthy = true;
	expect(send_as(ALICE, "GET /healthz?warn=1"), 503,
		"{\"status\":\"unhealthy\",\"reasons\":[{\"error\":\"behind\","
		"\"text\":\"for 11 s\"}]}");
}

TEST(metrics_count_responses_and_connections)
{
	int fd = idle(ALICE, "");

	expect(send_on(fd, "GET /nothing", "", ""), 404, "path");
	assert_int_equal(status_of(send_as(BOB, "GET /stream")), 200);
	assert_int_equal(status_of(send_on(fd, "GET /metrics", "", "")), 200);

	const char *text = body_of(fd);
	assert_non_null(strstr(text, "\ntest_answers_total{code=\"200\"} 2\n"));
	assert_non_null(strstr(text, "\ntest_answers_total{code=\"404\"} 1\n"));
	assert_non_null(strstr(text, "\ntest_connections 2\n"));
	assert_non_null(strstr(text, "\ntest_event_readers 1\n"));
}

TEST(closing_answers_queued_and_waiting_requests)
{
	int waiting = send_as(BOB, "GET /later");
	is_throttled[ALICE] = true;
	int queued = send_as(ALICE, "GET /count");

	http_server_close(&server);
	expect(waiting, 503, "stopping");
	expect(queued, 503, "stopping");
}
