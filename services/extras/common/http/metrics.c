/* http/metrics.c -- see metrics.h. */
#include "http/metrics.h"

#include "base/check.h"
#include "http/internal.h"

static void put_family(FILE *out, const char *service, const char *name,
	const char *type, const char *help)
{
	fprintf(out, "# HELP %s_%s %s\n# TYPE %s_%s %s\n", service, name, help,
		service, name, type);
}

static void put_gauge(FILE *out, const char *service, const char *name,
	const char *help, size_t value)
{
	put_family(out, service, name, "gauge", help);
	fprintf(out, "%s_%s %zu\n", service, name, value);
}

static void put_server(FILE *out, const struct http_server *server)
{
	const char *service = server->service.name;

	put_family(out, service, "answers_total", "counter",
		"Number of HTTP responses, by status code.");
	for (unsigned status = 0; status < HTTP_STATUS_MAX; status++) {
		if (server->responses[status] > 0)
			fprintf(out, "%s_answers_total{code=\"%u\"} %llu\n",
				service, status,
				(unsigned long long)server->responses[status]);
	}

	put_gauge(out, service, "connections",
		"Number of open HTTP connections. At the limit, a new "
		"connection evicts an idle connection.",
		server->connection_count);
	if (server->service.streams_max > 0)
		put_gauge(out, service, "event_readers",
			"Number of open event streams. At the limit, a new "
			"stream is refused, or evicts a stream of the client "
			"that has the most.",
			server->stream_count);
}

void http_respond_metrics(
	struct http_request *request, void (*put_own)(FILE *out, void *context))
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);
	CHECK(out != NULL);

	if (put_own != NULL)
		put_own(out, request->context);
	put_server(out, request->server);
	int err = fclose(out);
	CHECK(err == 0);

	http_respond_owned(request, HTTP_OK,
		"text/plain; version=0.0.4; charset=utf-8", &text, size);
}
