/* web/server.c -- the clients of perch-web, and its errors and headers.
 *
 * A browser sends requests for any site that a person has open. So pages of
 * other sites must not read or change anything here:
 * - No answer allows other origins, and each POST has a type or a header that
 *   makes browsers ask first.
 * - A name of another site can be made to point to this server (DNS rebinding).
 *   So it only answers requests for an address or a name of its own.
 * - Data hold the texts of strangers. A browser must not guess that they are a
 *   page or a script, and shows them in a sandbox. api/page.c has the
 * exceptions.
 */
#include "server.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "service/log.h"
#include "request.h"

enum {
	IDLE_S = 30,
	HOST_LOG_MS = 60000,
	HOST_NAME_SIZE = 256,
	UNREAD_BYTES_MAX = 64 << 20,
};

/* ---- clients ---- */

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

/* Copy the name or address of a host, without its port and brackets. */
static void read_name(char out[HOST_NAME_SIZE], const char *host)
{
	bool is_v6 = host[0] == '[';

	host += is_v6;
	snprintf(out, HOST_NAME_SIZE, "%.*s",
		(int)strcspn(host, is_v6 ? "]" : ":"), host);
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
static void check_host(struct http_request *request)
{
	const char *host = http_header(request, "Host");

	if (host == NULL)
		return;

	char name[HOST_NAME_SIZE];

	read_name(name, host);
	if (is_own_name(web_of(request), name))
		return;

	web_refuse(request, HTTP_MISDIRECTED_REQUEST, "host",
		"the request is for %.100s; if this is a name of this server, "
		"start perch-web with --host %.100s",
		name, name);

	if (clock_monotonic() < web_of(request)->host_log_at)
		return;
	web_of(request)->host_log_at = clock_monotonic() + HOST_LOG_MS;
	log_warn("host",
		"refused a request for %.100s; if this is a name of this "
		"server, use --host %.100s",
		name, name);
}

/* Unlike in `Host`, not every address counts: it can be another server's. A
 * loopback address means the signer's own machine, as with a tunnel. */
bool web_check_signed_host(struct http_request *request, const char *host)
{
	char name[HOST_NAME_SIZE];
	struct ip ip, local;

	read_name(name, host);
	if (strcasecmp(name, "localhost") == 0 ||
		(name[0] != '\0' && has_word(web_of(request)->hosts, name)))
		return true;
	if (ip_parse(&ip, view_text(name)) &&
		(ip_is_loopback(ip) || (http_local_address(request, &local) &&
					       ip_equal(ip, local))))
		return true;

	web_refuse(request, HTTP_FORBIDDEN, "host",
		"the sign-in was signed for the host %.100s; if this is a name "
		"or an IPv4 address of this server, start perch-web with "
		"--host %.100s",
		name, name);
	return false;
}

static void check_proxy(const struct http_request *request)
{
	struct web *web = web_of(request);
	const char *forwarded = http_header(request, "X-Forwarded-For");
	char text[IP_TEXT_SIZE];

	if (forwarded == NULL || forwarded[0] == '\0' || web->has_named_proxy ||
		proxies_have(&web->proxies, request->peer))
		return;

	web->has_named_proxy = true;
	log_warn("proxy",
		"%s forwards requests, and all its clients share one rate "
		"limit; if it is your proxy, specify it with --proxy",
		ip_print(text, request->peer));
}

static void identify(struct http_request *request)
{
	const struct web_route *route = (const void *)request->route;

	request->ticket.client = web_client_of_address(&web_of(request)->rates,
		request->address, route != NULL && route->is_urgent);
	if (route != NULL && route->body_max != 0)
		request->body_max = route->body_max;
	check_host(request);
	check_proxy(request);
}

/* ---- answers ---- */

static void serve(struct http_request *request)
{
	const struct web_route *route = (const void *)request->route;

	if (route->is_public || access_check(request))
		route->serve(request);
}

static void refuse(struct http_request *request, enum http_error error)
{
	switch (error) {
	case HTTP_ERROR_PATH: /* the target is no path: the page has all others
			       */
		request->allowed = "GET";
		/* fall through */
	case HTTP_ERROR_METHOD:
		web_refuse(request, HTTP_METHOD_NOT_ALLOWED, "method",
			"the method %.10s is not allowed for this path; use %s",
			request->method, request->allowed);
		break;
	case HTTP_ERROR_LENGTH:
		web_refuse(request, HTTP_CONTENT_TOO_LARGE, "length",
			"the body has more than %zu bytes; split the "
			"transaction or the file",
			request->body_max);
		break;
	case HTTP_ERROR_BUSY:
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy",
			"the server is busy, and this client has exceeded its "
			"rate limit; send fewer requests at a time, and retry "
			"in a second");
		break;
	case HTTP_ERROR_MEMORY:
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "busy",
			"the server's response buffers are full, because "
			"clients read too slowly; retry in a second");
		break;
	case HTTP_ERROR_STOPPING:
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "unreachable",
			"the server is shutting down; retry later");
		break;
	}
}

static void on_send(struct http_request *request)
{
	web_release(request);
	http_add_header(request, "X-Content-Type-Options", "nosniff");
	http_add_header(request, "Content-Security-Policy",
		"default-src 'none'; frame-ancestors 'none'; sandbox");
}

void web_server_open(struct web *web, const struct service_listener *listener)
{
	const struct http_service service = {
		.name = "perch_web",
		.routes = (const void *const *)web_routes,
		.route_size = sizeof(struct web_route),
		.request_size = sizeof(struct web_request),
		.rates = &web_http_rates,
		.rates_context = &web->rates,
		.proxies = &web->proxies,
		.connections_max = CONNECTIONS_MAX,
		.streams_max = STREAMS_MAX,
		.unread_bytes_max = UNREAD_BYTES_MAX,
		.body_max = PERCH_TX_BYTES_MAX,
		.idle_s = IDLE_S,
		.identify = identify,
		.serve = serve,
		.refuse = refuse,
		.on_send = on_send,
		.on_end = web_release,
	};

	web->rates.secret[0] = clock_random();
	web->rates.secret[1] = clock_random();
	web->server = http_server_open(&service, listener, web);
}
