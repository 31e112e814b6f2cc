/* node/etcd/http.c -- libcurl, loaded when it is needed. */
#include "http.h"

#include <curl/curl.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "service/log.h"

enum {
	CONNECT_MS = 1000,
	REQUEST_MS = 3000,
	/* A firewall or a load balancer can drop an idle connection without
	 * closing it, so a watch is replaced after this time without data. */
	WATCH_IDLE_MS = 30000,
	ENDPOINTS_MAX = 16,
	URL_MAX = 400,
	ANSWER_MAX = 4 << 20,
};

/* The functions of libcurl that this file calls. */
#define CURL_FUNCTIONS(X)                                                      \
	X(easy_init)                                                           \
	X(easy_setopt)                                                         \
	X(easy_perform)                                                        \
	X(easy_getinfo)                                                        \
	X(easy_cleanup)                                                        \
	X(easy_strerror)                                                       \
	X(slist_append)                                                        \
	X(slist_free_all)                                                      \
	X(multi_init)                                                          \
	X(multi_add_handle)                                                    \
	X(multi_remove_handle)                                                 \
	X(multi_perform)                                                       \
	X(multi_poll)                                                          \
	X(multi_wakeup)                                                        \
	X(multi_cleanup)

struct curl {
#define X(name) __typeof__(curl_##name) *name;
	CURL_FUNCTIONS(X)
#undef X
};

struct http {
	struct http_config config;
	struct curl curl;
	void *library;
	CURL *request, *watch;
	CURLM *multi;
	struct curl_slist *watch_headers;
	char *watch_body;
	bool is_watching, has_data;
	time_ms watch_until;
	size_t count, current;
	char endpoints[ENDPOINTS_MAX][URL_MAX];
};

static enum err load_curl(struct http *http, char why[300])
{
	http->library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
	if (http->library == NULL) {
		snprintf(why, 300,
			"the engine etcd needs libcurl (%.100s); apt-get "
			"install libcurl4",
			dlerror());
		return ERR_NOT_FOUND;
	}

	/* A function pointer cannot be assigned from a void * directly. */
#define X(name)                                                                \
	*(void **)&http->curl.name = dlsym(http->library, "curl_" #name);
	CURL_FUNCTIONS(X)
#undef X
#define X(name) CHECK(http->curl.name != NULL);
	CURL_FUNCTIONS(X)
#undef X
	return ERR_OK;
}

static enum err read_endpoints(struct http *http, char why[300])
{
	const char *text = http->config.endpoints;
	while (*(text += strspn(text, " ")) != '\0') {
		size_t size = strcspn(text, " ");
		if (http->count == ENDPOINTS_MAX || size >= URL_MAX ||
			(strncmp(text, "http://", 7) != 0 &&
				strncmp(text, "https://", 8) != 0)) {
			snprintf(why, 300,
				"etcd = \"%.100s\": expected URLs like "
				"https://192.0.2.7:2379, %d at most",
				text, ENDPOINTS_MAX);
			return ERR_CONFIG;
		}

		while (size > 0 && text[size - 1] == '/')
			size--;
		memcpy(http->endpoints[http->count++], text, size);
		text += strcspn(text, " ");
	}
	return ERR_OK;
}

static int on_progress(
	void *context, curl_off_t a, curl_off_t b, curl_off_t c, curl_off_t d)
{
	struct http *http = context;
	(void)a, (void)b, (void)c, (void)d;
	return atomic_load(http->config.stops); /* not 0: abort */
}

static CURL *new_handle(struct http *http)
{
	const struct http_config *config = &http->config;
	CURL *curl = http->curl.easy_init();
	CHECK(curl != NULL);

	http->curl.easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	http->curl.easy_setopt(curl, CURLOPT_TCP_NODELAY, 1L);
	http->curl.easy_setopt(curl, CURLOPT_PROXY, "");
	http->curl.easy_setopt(
		curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	http->curl.easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
	http->curl.easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
	http->curl.easy_setopt(curl, CURLOPT_XFERINFODATA, http);

	if (config->ca != NULL)
		http->curl.easy_setopt(curl, CURLOPT_CAINFO, config->ca);
	if (config->certificate != NULL)
		http->curl.easy_setopt(
			curl, CURLOPT_SSLCERT, config->certificate);
	if (config->key != NULL)
		http->curl.easy_setopt(curl, CURLOPT_SSLKEY, config->key);
	return curl;
}

enum err http_open(
	struct http **out, const struct http_config *config, char why[300])
{
	struct http *http = calloc(1, sizeof(*http));
	CHECK(http != NULL);
	http->config = *config;

	enum err err = read_endpoints(http, why);
	if (err == ERR_OK)
		err = load_curl(http, why);
	if (err != ERR_OK) {
		free(http);
		return err;
	}

	http->request = new_handle(http);
	http->watch = new_handle(http);
	http->multi = http->curl.multi_init();
	CHECK(http->multi != NULL);
	*out = http;
	return ERR_OK;
}

static void end_watch(struct http *http)
{
	if (http->is_watching)
		http->curl.multi_remove_handle(http->multi, http->watch);
	http->is_watching = false;
	http->curl.slist_free_all(http->watch_headers);
	http->watch_headers = NULL;
}

void http_close(struct http **closed)
{
	struct http *http = *closed;
	*closed = NULL;
	if (http == NULL)
		return;
	end_watch(http);
	http->curl.easy_cleanup(http->request);
	http->curl.easy_cleanup(http->watch);
	http->curl.multi_cleanup(http->multi);
	free(http->watch_body);
	/* Do not unload the library: it has set up OpenSSL. */
	free(http);
}

/* ---- one request ---- */

static size_t on_answer(char *bytes, size_t one, size_t size, void *context)
{
	struct http_text *answer = context;
	(void)one; /* always 1 */
	if (answer->size + size > ANSWER_MAX)
		return 0; /* not `size`: abort */
	answer->bytes = realloc(answer->bytes, answer->size + size + 1);
	CHECK(answer->bytes != NULL);
	memcpy(answer->bytes + answer->size, bytes, size);
	answer->size += size;
	answer->bytes[answer->size] = '\0';
	return size;
}

static struct curl_slist *new_headers(struct http *http, const char *token)
{
	char line[1000];
	/* Without this, libcurl waits for "100 Continue" before a large body.
	 */
	struct curl_slist *headers = http->curl.slist_append(NULL, "Expect:");
	if (token == NULL)
		return headers;
	snprintf(line, sizeof(line), "Authorization: %s", token);
	return http->curl.slist_append(headers, line);
}

/* Set the address and the body of a request to the current member. */
static void aim(
	struct http *http, CURL *curl, const char *path, const char *body)
{
	char url[URL_MAX + 100];
	snprintf(
		url, sizeof(url), "%s%s", http->endpoints[http->current], path);
	http->curl.easy_setopt(curl, CURLOPT_URL, url);
	if (body == NULL) {
		http->curl.easy_setopt(curl, CURLOPT_HTTPGET, 1L);
		return;
	}
	http->curl.easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)strlen(body));
	http->curl.easy_setopt(curl, CURLOPT_POSTFIELDS, body);
}

long http_request(struct http *http, const char *path, const char *body,
	const char *token, struct http_text *answer)
{
	char why[URL_MAX + 200] = "no endpoint is set";
	struct curl_slist *headers = new_headers(http, token);
	long status = 0;
	CURL *curl = http->request;

	http->curl.easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
	http->curl.easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)REQUEST_MS);
	http->curl.easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_answer);
	http->curl.easy_setopt(curl, CURLOPT_WRITEDATA, answer);

	for (size_t tries = 0; tries < http->count; tries++) {
		aim(http, curl, path, body);
		/* An answer can be without a body. */
		answer->size = 0;
		on_answer("", 1, 0, answer);

		CURLcode code = http->curl.easy_perform(curl);
		if (code == CURLE_OK)
			http->curl.easy_getinfo(
				curl, CURLINFO_RESPONSE_CODE, &status);
		/* 5xx: this member has lost the others. */
		if (status != 0 && status < 500) {
			if (tries > 0)
				log_warn("etcd",
					"an etcd member failed (%.300s), so "
					"this node uses %s",
					why, http->endpoints[http->current]);
			break;
		}

		snprintf(why, sizeof(why), "%s: %s", http_skip(http),
			code == CURLE_OK ? answer->bytes
					 : http->curl.easy_strerror(code));
		status = 0;
	}

	http->curl.easy_setopt(curl, CURLOPT_HTTPHEADER, NULL);
	http->curl.slist_free_all(headers);

	if (status == 0) {
		answer->size = 0;
		on_answer(why, 1, strlen(why), answer);
	}
	return status;
}

const char *http_skip(struct http *http)
{
	const char *address = http->endpoints[http->current];

	/* A member without power or network does not close the watch. */
	end_watch(http);
	http->current = (http->current + 1) % http->count;
	return address;
}

/* ---- the watch ---- */

static size_t on_data(char *bytes, size_t one, size_t size, void *context)
{
	static const char canceled[] = "\"canceled\":true";
	struct http *http = context;
	(void)one;
	http->has_data = true;
	http->watch_until = clock_monotonic() + WATCH_IDLE_MS;
	return memmem(bytes, size, canceled, strlen(canceled)) == NULL ? size
								       : 0;
}

void http_watch(struct http *http, const char *path, const char *body,
	const char *token)
{
	if (http->is_watching && clock_monotonic() < http->watch_until)
		return;

	end_watch(http);
	http->watch_until = clock_monotonic() + WATCH_IDLE_MS;
	free(http->watch_body);
	http->watch_body = strdup(body);
	CHECK(http->watch_body != NULL);

	http->watch_headers = new_headers(http, token);
	aim(http, http->watch, path, http->watch_body);
	http->curl.easy_setopt(
		http->watch, CURLOPT_HTTPHEADER, http->watch_headers);
	http->curl.easy_setopt(http->watch, CURLOPT_WRITEFUNCTION, on_data);
	http->curl.easy_setopt(http->watch, CURLOPT_WRITEDATA, http);

	http->curl.multi_add_handle(http->multi, http->watch);
	http->is_watching = true;
	int running;
	http->curl.multi_perform(http->multi, &running);
}

bool http_poll(struct http *http, time_ms most)
{
	int running;
	http->has_data = false;
	http->curl.multi_poll(http->multi, NULL, 0, (int)most, NULL);
	http->curl.multi_perform(http->multi, &running);
	if (running == 0)
		end_watch(http);
	/* The data of a request that has ended at once tell of no change. */
	return http->has_data && running > 0;
}

void http_wake(struct http *http)
{
	http->curl.multi_wakeup(http->multi);
}
