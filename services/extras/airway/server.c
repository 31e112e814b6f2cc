/* airway/server.c -- the clients of perch-airway, its input and its errors.
 *
 * A connection belongs to the company whose token it has shown last. Each
 * company has a pool of connections, and all connections without a token share
 * another pool. A new connection evicts only from its own pool, so nobody can
 * keep a company out.
 *
 * The token is checked at once, and the handler waits for its company's turn
 * (rates.h).
 */
#include "server.h"

#include <string.h>
#include <strings.h>

#include "service/log.h"
#include "airway/auth/access.h"
#include "airway/ledger/dispatch.h"
#include "airway/ledger/ledger.h"
#include "airway/store/list.h"
#include "request.h"

enum {
	IDLE_S = 120, /* more than the 90 s for which Go keeps a connection */
	BODY_MAX = 64 << 10,
	PORT_BODY_MAX = 3 << 20, /* has a picture of 2 MB in base64 */
	/* A body may have this many commas and opening brackets. Each begins a
	 * value, and the parser cannot be interrupted. */
	BODY_MARKS_MAX = 2048,
	/* The clients of rates.h. */
	CLIENT_OPEN_DATA = AIRWAY_ANONYMOUS + 1,
	CLIENT_FIRST_COMPANY,
};

_Static_assert(CLIENT_FIRST_COMPANY + COMPANIES_MAX <= (int)AIRWAY_CLIENTS_MAX,
	"each company is a client");

/* ---- credentials ---- */

static const char *header(
	const struct airway_request *request, const char *name)
{
	const char *value = http_header(&request->http, name);
	return value == NULL ? "" : value;
}

/* Only the log has the reason: it would help somebody who guesses. */
static void refuse_unknown(struct airway_request *request, const char *why)
{
	log_info("token", "refused a call: %s", why);
	airway_refuse(request, HTTP_UNAUTHORIZED,
		TEXT(request,
			"valid credentials are needed: send a current bearer "
			"token, or ASSET-API-Key for publicDataExtract. The "
			"service's log has the cause"));
}

static void check_api_key(struct airway_request *request)
{
	struct view key = view_text(header(request, "ASSET-API-Key"));
	struct hash hash = sha256_parts(&key, 1);
	if (key.size > 0 && hash_equal(&hash, &request->airway->api_key))
		request->company = &request->airway->open_data;
	else
		refuse_unknown(request,
			"the header ASSET-API-Key does not match --api-key");
}

static void check_token(struct airway_request *request, bool needs_owner)
{
	struct airway *airway = request->airway;
	const char *value = header(request, "Authorization");
	const char *why = "the request has no bearer token", *id = NULL;

	if (strncasecmp(value, "Bearer ", 7) == 0)
		id = tokens_verify(&airway->tokens, strrchr(value, ' ') + 1,
			clock_wall(), &why);
	if (id == NULL) {
		refuse_unknown(request, why);
		return;
	}

	request->company = access_company(airway, id);
	if (request->company != NULL &&
		(!needs_owner || request->company == airway->owner))
		return;

	log_info("token", "refused a call: %s does not list %s",
		request->company == NULL ? "--company or --user" : "--owner",
		id);
	airway_forbid(request);
}

/* ---- clients ---- */

/* Count the request and its connection as its company's, unless the company has
 * too many. */
static void admit(struct airway_request *request)
{
	struct airway *airway = request->airway;
	struct company *company = request->company;

	if (company->pool.unread_bytes > UNREAD_BYTES_MAX ||
		!http_join_pool(&request->http, &company->pool,
			COMPANY_CONNECTIONS_MAX)) {
		airway_refuse_busy(request);
		return;
	}

	request->http.ticket.client = airway_client(&airway->rates,
		company == &airway->open_data
			? CLIENT_OPEN_DATA
			: CLIENT_FIRST_COMPANY +
				  (size_t)(company - airway->companies));
}

static void refuse_path(struct airway_request *request)
{
	airway_refuse(request, HTTP_NOT_FOUND,
		TEXT(request, "there is no such API endpoint; check the method "
			      "and the path"));
}

/* Check the id in the path, and the credentials that the route needs. */
static void check_access(
	struct airway_request *request, const struct airway_route *route)
{
	const char *path = route->http.path;

	request->id = path[strlen(path) - 1] == '/' ? request->http.rest : NULL;
	if (request->id != NULL && request->id[0] == '\0')
		refuse_path(request);
	else if (route->access == FOR_ANYBODY)
		request->company = &request->airway->open_data;
	else if (route->access == FOR_API_KEY)
		check_api_key(request);
	else
		check_token(request, route->access == FOR_OWNER);
}

static void identify(struct http_request *http)
{
	struct airway_request *request = (struct airway_request *)http;
	struct airway *airway = request->airway = http->context;
	const struct airway_route *route = airway_route_of(request);

	http->ticket.client = airway_client(&airway->rates, AIRWAY_ANONYMOUS);
	request->is_japanese = language_is_japanese(
		header(request, "Accept-Language"), airway->is_japanese);
	if (route == NULL)
		return;

	check_access(request, route);
	if (http->status != 0)
		return;

	request->needs_key =
		route->access == FOR_COMPANY &&
		(strstr(route->http.path, "/reserve") != NULL ||
			strstr(route->http.path, PATH_AIRCRAFT) != NULL);
	if (route->access == FOR_OWNER)
		http->body_max = PORT_BODY_MAX;

	/* A load balancer would take 429 for an unhealthy service. */
	if (route->access == FOR_ANYBODY)
		http->ticket.has_no_timeout = true;
	else
		admit(request);
}

/* ---- input ---- */

static bool has_too_many_values(struct view body)
{
	size_t marks = 0;

	for (size_t i = 0; i < body.size && marks <= BODY_MARKS_MAX; i++)
		marks += body.data[i] == ',' || body.data[i] == '[' ||
			 body.data[i] == '{';
	return marks > BODY_MARKS_MAX;
}

/* An empty parameter is no filter. */
static void add_parameter(void *input, const char *name, const char *value)
{
	if (value[0] != '\0')
		cJSON_AddStringToObject(input, name, value);
}

/* Set request->input. False: the request is refused. */
static bool read_input(struct airway_request *request)
{
	if (has_too_many_values(request->http.body)) {
		airway_refuse(request, HTTP_CONTENT_TOO_LARGE,
			TEXT(request, "the body has more than %d values; send "
				      "fewer values"),
			BODY_MARKS_MAX);
		return false;
	}

	if (request->http.method[0] == 'P') { /* POST or PUT */
		request->input = fields_parse(request->http.body);
	} else {
		request->input = cJSON_CreateObject();
		if (request->id != NULL)
			cJSON_AddStringToObject(
				request->input, "id", request->id);
		http_visit_parameters(
			&request->http, add_parameter, request->input);
	}

	if (request->input == NULL)
		airway_refuse(request, HTTP_BAD_REQUEST,
			TEXT(request,
				"the body has to be a JSON object in UTF-8"));
	return request->input != NULL;
}

/* ---- answers ---- */

static void serve(struct http_request *http)
{
	struct airway_request *request = (struct airway_request *)http;

	if (request->input != NULL || read_input(request))
		dispatch_turn(request);
}

static void refuse(struct http_request *http, enum http_error error)
{
	struct airway_request *request = (struct airway_request *)http;

	switch (error) {
	case HTTP_ERROR_PATH:
	case HTTP_ERROR_METHOD:
		refuse_path(request);
		break;
	case HTTP_ERROR_LENGTH:
		airway_refuse(request, HTTP_CONTENT_TOO_LARGE,
			TEXT(request, "the body has more than %zu bytes; send "
				      "a smaller body"),
			http->body_max);
		break;
	case HTTP_ERROR_BUSY:
	case HTTP_ERROR_MEMORY:
		airway_refuse_busy(request);
		break;
	case HTTP_ERROR_STOPPING:
		ledger_give_up(request, PERCH_ERR_TIMEOUT,
			"the service is shutting down; try again later");
		break;
	}
}

static void on_send(struct http_request *http)
{
	if (http->status == HTTP_UNAUTHORIZED)
		http_add_header(http, "WWW-Authenticate", "Bearer");
}

static void on_end(struct http_request *http)
{
	struct airway_request *request = (struct airway_request *)http;

	list_close(request);
	cJSON_Delete(request->values);
	cJSON_Delete(request->input);
}

void airway_server_open(
	struct airway *airway, const struct service_listener *listener)
{
	const struct http_service service = {
		.name = "perch_airway",
		.routes = (const void *const *)airway_routes,
		.route_size = sizeof(struct airway_route),
		.request_size = sizeof(struct airway_request),
		.rates = &airway_http_rates,
		.rates_context = &airway->rates,
		.connections_max = ANONYMOUS_CONNECTIONS_MAX,
		.pooled_max =
			(airway->company_count + 1) * COMPANY_CONNECTIONS_MAX,
		.connections_burst = COMPANY_CONNECTIONS_MAX,
		.body_max = BODY_MAX,
		.idle_s = IDLE_S,
		.identify = identify,
		.serve = serve,
		.refuse = refuse,
		.on_send = on_send,
		.on_end = on_end,
	};

	airway->server = http_server_open(&service, listener, airway);
}
