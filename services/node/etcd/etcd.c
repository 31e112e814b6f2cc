/* node/etcd/etcd.c -- the thread that talks to etcd.
 *
 * It has one request at a time. Between requests it renews no lease: a node
 * whose main loop hangs must not lead for ever.
 */
#include "etcd.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "config/secret.h"
#include "http.h"
#include "json.h"
#include "service/log.h"
#include "text/number.h"

enum {
	WAIT_MS = 500, /* longest time until a request is answered */
	LEASE_S = 3,   /* the leader is replaced when it is silent so long */
	FAULT_MS = 60000,
	CHECK_MS = 60000,
	QUOTA_PERCENT = 75,
	REVISIONS_MAX = 100000, /* changes without a compaction */
	PASSWORD_MAX = 256,
};

struct call {
	struct etcd_request request;
	size_t size;
	uint8_t block[];
};

struct etcd_client {
	struct etcd_config config;
	const struct key *self;
	struct bus *bus;
	struct http *http;
	pthread_t thread;
	_Atomic bool stops;
	pthread_mutex_t lock; /* for the next two members */
	struct call *next;
	struct etcd_result *result;

	/* Only the thread uses the following members. */
	char prefix[ETCD_PREFIX_MAX];
	char password[PASSWORD_MAX];
	char *token;    /* NULL until etcd requires authentication */
	uint64_t lease; /* lease of this leader; 0: no leader */
	time_ms lease_at;
	bool has_changed; /* etcd may have changed since the last answer */
	uint64_t head;    /* height of the last answer */
	struct etcd_request last;
	const struct etcd_fault *fault; /* the last one that was logged */
	time_ms fault_at, check_at;
	struct http_text answer;
	char body[ETCD_BODY_MAX];
};

/* ---- faults of etcd, each with its fix ---- */

static const struct etcd_fault {
	const char *sign; /* part of etcd's message */
	const char *name, *fix;
} faults[] = {
	{"space exceeded", "etcd_full",
		"etcd is full and accepts no new blocks. Compact and "
		"defragment etcd, enable its auto-compaction, and then run "
		"etcdctl alarm disarm"},
	{"permission denied", "etcd_rights",
		"the etcd user may not write keys with the prefix perch/. Run "
		"etcdctl role grant-permission ROLE --prefix=true readwrite "
		"perch/"},
	{"authentication failed", "etcd_password",
		"etcd does not accept this user and password. Correct "
		"etcd-user "
		"and the file etcd-password"},
	{"user name is empty", "etcd_user",
		"etcd requires authentication. Set etcd-user and "
		"etcd-password"},
	{"CommonName", "etcd_tls",
		"with authentication, etcd's JSON gateway takes only "
		"certificates without a common name (CN). Issue such a "
		"certificate for this node"},
	{"ertificate", "etcd_tls",
		"this node and etcd do not accept each other's certificate. "
		"Correct etcd-ca, etcd-cert and etcd-key"},
	{"Server returned nothing", "etcd_tls",
		"etcd requires TLS. Begin its address with https://"},
	{"SSL", "etcd_tls",
		"the TLS handshake with etcd failed. Correct etcd-ca, "
		"etcd-cert and etcd-key"},
	{"", "etcd_unreachable",
		"no block can be ordered until a majority of etcd's members "
		"answers. Start the etcd members, or correct the setting etcd"},
};
static const struct etcd_fault not_understood = {NULL, "etcd_answer",
	"this node cannot parse a response from etcd, and will retry. If "
	"another program answers at that address, correct the setting etcd"};

static void report_as(struct etcd_client *etcd, const struct etcd_fault *fault,
	const char *text)
{
	time_ms now = clock_monotonic();
	if (fault == etcd->fault && now < etcd->fault_at)
		return;
	etcd->fault = fault;
	etcd->fault_at = now + FAULT_MS;
	log_error("etcd", "%s: %s (%.300s)", fault->name, fault->fix, text);
}

static const struct etcd_fault *find_fault(const char *text)
{
	const struct etcd_fault *fault = faults;
	while (strstr(text, fault->sign) == NULL)
		fault++;
	return fault;
}

/* Report an answer that is of no use, and ask another member next time. */
static void misunderstand(struct etcd_client *etcd, const char *why)
{
	char text[300];
	snprintf(text, sizeof(text), "%s: %s", http_skip(etcd->http), why);
	report_as(etcd, &not_understood, text);
}

/* Report a request that has failed. status: see http_request. */
static void report(struct etcd_client *etcd, long status)
{
	char why[200];
	const char *text = etcd->answer.bytes;
	const struct etcd_fault *fault = find_fault(text);
	snprintf(why, sizeof(why), "HTTP status %ld: %.100s", status, text);
	if (atomic_load(&etcd->stops))
		return;
	if (status == 0 || fault->sign[0] != '\0')
		report_as(etcd, fault, text);
	else
		misunderstand(etcd, why);
}

/* ---- requests ---- */

static bool log_in(struct etcd_client *etcd);

static cJSON *parse(struct etcd_client *etcd)
{
	cJSON *json =
		cJSON_ParseWithLength(etcd->answer.bytes, etcd->answer.size);
	if (json == NULL)
		misunderstand(etcd, "it is not JSON");
	return json;
}

/* True if etcd requires a new token. The request had none, or the token has
 * expired, or it is a JWT from before a change of any user or role. Only the
 * second case has the status 401. */
static bool needs_token(const struct etcd_client *etcd, long status)
{
	const char *text = etcd->answer.bytes;

	return etcd->config.user != NULL &&
	       (status == 401 || strstr(text, "user name is empty") != NULL ||
		       strstr(text, "revision of auth store") != NULL);
}

/* Return etcd's answer, which the caller deletes, or NULL. */
static cJSON *post(struct etcd_client *etcd, const char *path, const char *body)
{
	long status = http_request(
		etcd->http, path, body, etcd->token, &etcd->answer);

	if (status != 200 && needs_token(etcd, status)) {
		if (!log_in(etcd))
			return NULL;
		status = http_request(
			etcd->http, path, body, etcd->token, &etcd->answer);
	}
	if (status == 200)
		return parse(etcd);

	report(etcd, status);
	return NULL;
}

/* Replace the token. While etcd's authentication is disabled, it refuses both
 * logins and old tokens, so that case succeeds without a token. */
static bool log_in(struct etcd_client *etcd)
{
	cJSON *body = cJSON_CreateObject();
	cJSON_AddStringToObject(body, "name", etcd->config.user);
	cJSON_AddStringToObject(body, "password", etcd->password);
	char *text = cJSON_PrintUnformatted(body);
	CHECK(text != NULL);

	long status = http_request(
		etcd->http, "/v3/auth/authenticate", text, NULL, &etcd->answer);

	cJSON *answer = cJSON_Parse(etcd->answer.bytes);
	const char *token =
		cJSON_GetStringValue(cJSON_GetObjectItem(answer, "token"));
	free(etcd->token);
	etcd->token = status == 200 && token != NULL ? strdup(token) : NULL;
	bool may_retry = etcd->token != NULL ||
			 strstr(etcd->answer.bytes,
				 "authentication is not enabled") != NULL;
	if (!may_retry)
		report(etcd, status);

	cJSON_Delete(answer);
	cJSON_Delete(body);
	free(text);
	return may_retry;
}

/* ---- leading: a key with a lease ---- */

static void revoke(struct etcd_client *etcd)
{
	char body[60];
	snprintf(body, sizeof(body), "{\"ID\":\"%" PRIu64 "\"}", etcd->lease);
	etcd->lease = 0;
	cJSON_Delete(post(etcd, "/v3/lease/revoke", body));
}

static void renew(struct etcd_client *etcd)
{
	char body[60];
	time_ms now = clock_monotonic();
	if (now < etcd->lease_at)
		return;
	snprintf(body, sizeof(body), "{\"ID\":\"%" PRIu64 "\"}", etcd->lease);
	cJSON_Delete(post(etcd, "/v3/lease/keepalive", body));
	etcd->lease_at = now + WAIT_MS;
}

/* Become the leader, unless another node is faster. */
static void lead(struct etcd_client *etcd, uint64_t since, uint64_t term)
{
	char body[60];
	snprintf(body, sizeof(body), "{\"TTL\":\"%d\"}", LEASE_S);
	cJSON *granted = post(etcd, "/v3/lease/grant", body);
	etcd->lease = etcd_number(granted, "ID");
	etcd->lease_at = clock_monotonic() + WAIT_MS;
	if (granted != NULL && etcd->lease == 0)
		misunderstand(etcd, "a lease has no valid ID");
	cJSON_Delete(granted);
	if (etcd->lease != 0)
		cJSON_Delete(post(etcd, "/v3/kv/txn",
			etcd_lead_body(etcd->body, etcd->prefix, since, term,
				etcd->lease, etcd->self)));
}

/* ---- answers ---- */

static struct etcd_result *read_view(struct etcd_client *etcd,
	const cJSON *answer, const struct etcd_request *request,
	uint64_t *lease)
{
	char why[ETCD_WHY_MAX];
	struct etcd_result *out =
		etcd_read_view(answer, etcd->prefix, request, lease, why);
	if (out == NULL)
		misunderstand(etcd, why);
	return out;
}

static struct etcd_result *view(
	struct etcd_client *etcd, const struct etcd_request *request)
{
	uint64_t lease = 0;
	struct etcd_result *out = NULL;
	cJSON *answer = post(etcd, "/v3/kv/txn",
		etcd_view_body(etcd->body, etcd->prefix, request));
	if (answer != NULL)
		out = read_view(etcd, answer, request, &lease);
	cJSON_Delete(answer);
	if (out != NULL && lease != etcd->lease)
		etcd->lease = 0; /* another node leads, or none */
	return out;
}

/* Answer a request that has added its block. */
static struct etcd_result *added(
	struct etcd_client *etcd, const struct etcd_request *request)
{
	struct etcd_result *out = calloc(1, sizeof(*out));
	CHECK(out != NULL);
	out->answer = (struct etcd_answer){
		.ok = true,
		.head = request->from + 1,
		.head_hash = request->next,
		.term = request->term,
		.leader = *etcd->self,
	};
	return out;
}

static struct etcd_result *put(
	struct etcd_client *etcd, const struct call *call)
{
	uint64_t lease = 0;
	cJSON *answer = post(etcd, "/v3/kv/txn",
		etcd_put_body(etcd->body, etcd->prefix, &call->request,
			view_of(call->block, call->size)));
	if (answer == NULL)
		return NULL;
	struct etcd_result *out =
		cJSON_IsTrue(cJSON_GetObjectItem(answer, "succeeded"))
			? added(etcd, &call->request)
			: read_view(etcd, answer, &call->request, &lease);
	cJSON_Delete(answer);
	return out;
}

/* True if this node should become the leader now. */
static bool should_lead(const struct etcd_client *etcd,
	const struct etcd_request *request, const struct etcd_answer *answer)
{
	return request->lead && etcd->lease == 0 &&
	       (answer->term == 0 || answer->term == request->replace ||
		       key_equal(&answer->leader, etcd->self));
}

static struct etcd_result *dispatch(
	struct etcd_client *etcd, const struct call *call)
{
	const struct etcd_request *request = &call->request;

	etcd->has_changed = false;
	if (request->since != etcd->last.since)
		etcd->lease = 0; /* the old lease will expire */
	if (etcd->lease != 0 && request->lead)
		renew(etcd);
	else if (etcd->lease != 0)
		revoke(etcd);

	if (request->put)
		return put(etcd, call);

	struct etcd_result *out = view(etcd, request);
	if (out == NULL || !should_lead(etcd, request, &out->answer))
		return out;

	lead(etcd, request->since, out->answer.term);
	free(out);
	return view(etcd, request);
}

/* ---- warnings for the operators of etcd ---- */

static double metric(const char *text, const char *name)
{
	const char *at = text == NULL ? NULL : strstr(text, name);
	const char *number = at == NULL ? "" : at + strlen(name);
	double value;

	return number_scan(&number, &value) ? value : 0;
}

/* Warn before etcd is full. Only the leader does. */
static void check_room(struct etcd_client *etcd)
{
	time_ms now = clock_monotonic();

	if (etcd->lease == 0 || now < etcd->check_at)
		return;
	etcd->check_at = now + CHECK_MS;

	if (http_request(etcd->http, "/metrics", NULL, NULL, &etcd->answer) !=
		200)
		return;

	const char *text = etcd->answer.bytes;
	double quota = metric(text, "\netcd_server_quota_backend_bytes ");
	double size = metric(text, "\netcd_mvcc_db_total_size_in_bytes ");
	double revision =
		metric(text, "\netcd_debugging_mvcc_current_revision ");
	double compacted =
		metric(text, "\netcd_debugging_mvcc_compact_revision ");

	if (quota > 0 && size * 100 >= quota * QUOTA_PERCENT)
		log_warn("etcd",
			"%.0f %% of etcd's quota is used, and etcd accepts no "
			"new blocks when it is full. Enable its "
			"auto-compaction, defragment it, or raise "
			"--quota-backend-bytes",
			size * 100 / quota);
	else if (revision - compacted > REVISIONS_MAX)
		log_warn("etcd",
			"etcd stores %.0f old revisions, which can fill its "
			"quota. Start etcd with "
			"--auto-compaction-retention=5m, or with a shorter "
			"period if that option is already set",
			revision - compacted);
}

/* ---- the thread ---- */

static bool has_next(struct etcd_client *etcd)
{
	pthread_mutex_lock(&etcd->lock);
	bool has = etcd->next != NULL;
	pthread_mutex_unlock(&etcd->lock);
	return has;
}

static struct call *take_next(struct etcd_client *etcd)
{
	pthread_mutex_lock(&etcd->lock);
	struct call *call = etcd->next;
	etcd->next = NULL;
	pthread_mutex_unlock(&etcd->lock);
	return call;
}

/* True if the answer to this request is news already. */
static bool is_urgent(
	const struct etcd_client *etcd, const struct etcd_request *request)
{
	return request->put || request->from < etcd->head ||
	       request->since != etcd->last.since ||
	       request->lead != etcd->last.lead ||
	       request->replace != etcd->last.replace;
}

/* Wait until etcd has changed, or for WAIT_MS. False: there is another request
 * or the thread must end. */
static bool wait_for_change(struct etcd_client *etcd)
{
	time_ms until = clock_monotonic() + WAIT_MS, now;
	http_watch(etcd->http, "/v3/watch",
		etcd_watch_body(etcd->body, etcd->prefix), etcd->token);
	while (!etcd->has_changed && (now = clock_monotonic()) < until) {
		etcd->has_changed = http_poll(etcd->http, until - now);
		if (has_next(etcd) || atomic_load(&etcd->stops))
			return false;
	}
	return true;
}

static void push_result(struct etcd_client *etcd, const struct call *call,
	struct etcd_result *result)
{
	if (result == NULL)
		result = calloc(1, sizeof(*result));
	CHECK(result != NULL);
	result->answer.task = call->request.task;
	/* After a failure, the next request need not wait. */
	etcd->head = result->answer.ok ? result->answer.head : UINT64_MAX;
	etcd->last = call->request;
	pthread_mutex_lock(&etcd->lock);
	free(etcd->result);
	etcd->result = result;
	pthread_mutex_unlock(&etcd->lock);
	bus_wake(etcd->bus);
}

static void *work(void *argument)
{
	struct etcd_client *etcd = argument;
	while (!atomic_load(&etcd->stops)) {
		struct call *call = take_next(etcd);
		if (call == NULL)
			http_poll(etcd->http, WAIT_MS);
		else if (is_urgent(etcd, &call->request) ||
			 wait_for_change(etcd))
			push_result(etcd, call, dispatch(etcd, call));
		free(call);
		check_room(etcd);
	}
	return NULL;
}

/* ---- the owner's side ---- */

/* Return NULL, or why the password cannot be used. */
static const char *read_password(struct etcd_client *etcd)
{
	for (const char *url = etcd->config.endpoints;
		*(url += strspn(url, " ")) != '\0'; url += strcspn(url, " ")) {
		if (!secret_may_send(url))
			return "http:// would send the password to another "
			       "machine unencrypted; use https:// in the "
			       "setting etcd";
	}
	return secret_read_file(
		etcd->config.password, etcd->password, sizeof(etcd->password));
}

static enum err read_secrets(struct etcd_client *etcd, char why[300])
{
	const char *password = etcd->config.password, *key = etcd->config.key;
	const char *cause;

	if (password != NULL && (cause = read_password(etcd)) != NULL)
		snprintf(
			why, 300, "etcd-password: %.140s: %s", password, cause);
	else if (key != NULL && (cause = secret_check_file(key)) != NULL)
		snprintf(why, 300, "etcd-key: %.140s: %s", key, cause);
	else
		return ERR_OK;
	return ERR_CONFIG;
}

enum err etcd_start(struct etcd_client **out, const struct etcd_config *config,
	const struct hash *network, const struct key *self, struct bus *bus,
	char why[300])
{
	struct etcd_client *etcd = calloc(1, sizeof(*etcd));
	CHECK(etcd != NULL);

	etcd->config = *config;
	etcd->self = self;
	etcd->bus = bus;
	etcd->head = UINT64_MAX;
	etcd_prefix(etcd->prefix, network);

	const struct http_config http = {
		.endpoints = config->endpoints,
		.ca = config->ca,
		.certificate = config->certificate,
		.key = config->key,
		.stops = &etcd->stops,
	};

	enum err err = read_secrets(etcd, why);
	if (err == ERR_OK)
		err = http_open(&etcd->http, &http, why);
	if (err != ERR_OK) {
		free(etcd);
		return err;
	}

	pthread_mutex_init(&etcd->lock, NULL);
	int failed = pthread_create(&etcd->thread, NULL, work, etcd);
	CHECK(failed == 0);

	*out = etcd;
	return ERR_OK;
}

void etcd_stop(struct etcd_client **stopped)
{
	struct etcd_client *etcd = *stopped;
	*stopped = NULL;
	if (etcd == NULL)
		return;
	atomic_store(&etcd->stops, true);
	http_wake(etcd->http);
	pthread_join(etcd->thread, NULL);
	http_close(&etcd->http);
	pthread_mutex_destroy(&etcd->lock);
	free(etcd->next);
	free(etcd->result);
	free(etcd->token);
	free(etcd->answer.bytes);
	free(etcd);
}

void etcd_ask(struct etcd_client *etcd, const struct etcd_request *request,
	struct view block)
{
	struct call *call = malloc(sizeof(*call) + block.size);
	CHECK(call != NULL);
	call->request = *request;
	call->size = block.size;
	if (block.size > 0)
		memcpy(call->block, block.data, block.size);
	pthread_mutex_lock(&etcd->lock);
	free(etcd->next);
	etcd->next = call;
	pthread_mutex_unlock(&etcd->lock);
	http_wake(etcd->http);
}

struct etcd_result *etcd_take(struct etcd_client *etcd)
{
	pthread_mutex_lock(&etcd->lock);
	struct etcd_result *result = etcd->result;
	etcd->result = NULL;
	pthread_mutex_unlock(&etcd->lock);
	return result;
}
