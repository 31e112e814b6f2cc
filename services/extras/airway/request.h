/* airway/request.h -- perch-airway's additions to http/request.h: its routes,
 * checked input, and answers in JSON. */
#ifndef PERCH_AIRWAY_REQUEST_H
#define PERCH_AIRWAY_REQUEST_H

#include "airway.h"

#define PATH_PORTS "/asset/api/droneport"
#define PATH_AIRCRAFT "/asset/api/aircraft"

enum airway_access { FOR_COMPANY, FOR_OWNER, FOR_API_KEY, FOR_ANYBODY };

/* Each file api/NAME.c defines an array of these, airway_routes_NAME, which
 * ends with {{0}}. The build lists the arrays in airway_routes. */
struct airway_route {
	struct http_route
		http; /* if its path ends with a slash, an id follows */
	void (*serve)(struct airway_request *request);
	enum airway_access access;
	bool has_health_format; /* its 503 is that of http/health.h */
	bool ignores_alarms;    /* its answer has nothing from the ledger */
};

extern const struct airway_route *const airway_routes[];

static inline const struct airway_route *airway_route_of(
	const struct airway_request *request)
{
	return (const struct airway_route *)request->http.route;
}

/* Return the first and the next request that waits for the ledger, or NULL. An
 * answer takes a request out of this list. */
static inline struct airway_request *airway_first_waiting(
	const struct airway *airway)
{
	return (struct airway_request *)http_server_waiting(airway->server);
}

static inline struct airway_request *airway_next_waiting(
	const struct airway_request *request)
{
	return (struct airway_request *)request->http.next_waiting;
}

/* Answer with status 200 and this object, which is taken. NULL: no body. */
void airway_answer(struct airway_request *request, cJSON *object);
/* The same with a text of JSON, which is copied. */
void airway_answer_text(struct airway_request *request, const char *text);
void airway_refuse(struct airway_request *request, unsigned status,
	const char *format, ...) __attribute__((format(printf, 3, 4)));
/* Refuse because the database has failed, or with 403. */
void airway_fail(struct airway_request *request);
void airway_forbid(struct airway_request *request);
/* Refuse with 429. */
void airway_refuse_busy(struct airway_request *request);
/* Refuse because a dronePortId is unknown. */
void airway_refuse_port(struct airway_request *request, const char *id);
/* Like fields_read, but refuse the request and return false if one is wrong. */
bool airway_check(struct airway_request *request, cJSON *to,
	const struct field *table, const cJSON *from);
/* Check the request's input, and add it to request->values. */
bool airway_read(struct airway_request *request, const struct field *table);
/* The same for a UUID in the request's path, which becomes `id`. */
bool airway_read_id(struct airway_request *request);
/* Refuse the request and return false if these times are no window. */
bool airway_check_window(
	struct airway_request *request, time_ms start, time_ms end);
/* Refuse the request with request->refusal, after the id that it concerns. */
void airway_explain(struct airway_request *request, const char *id);

#endif
