/* web/main.c -- perch-web: a page, an API and metrics about a network. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/host.h"
#include "clock/clock.h"
#include "config/genesis.h"
#include "config/secret.h"
#include "config/zpl.h"
#include "crypto/crypto.h"
#include "http/stream.h"
#include "monitor/admission.h"
#include "service/log.h"
#include "service/options.h"
#include "service/process.h"
#include "web/api/archive.h"
#include "web/api/basemap.h"
#include "web/api/demo.h"
#include "web/api/explorer.h"
#include "web/exports/downloads.h"
#include "web/events/events.h"
#include "web/api/flight_stream.h"
#include "web/api/flights.h"
#include "web/api/metrics.h"
#include "web/api/plan.h"
#include "web/model/probes.h"
#include "web/api/proofs.h"
#include "server.h"
#include "web/api/transactions.h"

enum {
	EVENTS_BYTES_MAX = 64 << 20,
	FEED_BRIEF_BYTES_MAX = 1 << 20,
	FEED_LIVE_BYTES_MAX = 4 << 20,
	ARCHIVE_MS = 5, /* pause between two looks for old blocks */
	CONTROL_MS = 50,
	PUSH_MS = 100, /* pause between two looks at the pilots' streams */
	EVENTS_ROUND = 256,
};

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file, which defines the network", NULL,
		true},
	{"listen", "HOST:PORT",
		"address of the page, like [::]:8080 for all of IPv4 and IPv6 "
		"(default: 127.0.0.1:8080, which only this machine can reach)",
		"127.0.0.1:8080"},
	{"host", "NAME...",
		"host name under which browsers and other programs reach this "
		"server, like perch.example.com. IP addresses and localhost do "
		"not need this option, except for the address of a proxy if "
		"the network admits only enrolled keys"},
	{"proxy", "ADDRESS...",
		"address of your reverse proxy, like 127.0.0.1; its header "
		"X-Forwarded-For is trusted, so that each of its clients has "
		"its own rate limit"},
	{"key", "FILE",
		"key file; needed if the genesis admits only enrolled "
		"observers"},
	{"public", NULL,
		"let anybody read the ledger's data, although the genesis "
		"admits only enrolled keys"},
	{"evaluator", "KEY@ADDRESS",
		"public key and address of the evaluator, like "
		"KEY@tcp://127.0.0.1:7100, or several, separated by commas "
		"(default: the evaluators that the nodes announce)"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"tiles", "URL",
		"tile server for the map, like "
		"https://tile.example.com/{z}/{x}/{y}.png (default: built-in "
		"coastlines, for which browsers contact no other server)"},
	{"tiles-credit", "TEXT",
		"attribution text that the tile server requires; if the text "
		"ends with an https address, the attribution links to that "
		"address"},
	{"leaflet", "DIR",
		"folder of Leaflet, which the map needs (default: "
		"/usr/share/javascript/leaflet)",
		"/usr/share/javascript/leaflet"},
	{"control", "FILE",
		"program that cuts links and stops nodes of a demo cluster"},
	{"token", "TEXT",
		"secret that a viewer needs to use --control; the page reads "
		"the secret from the fragment of its URL, like "
		"http://127.0.0.1:8080/#TEXT"},
	{"log-level", "LEVEL",
		"lowest level that is logged: debug, info (default), warn or "
		"error",
		"info"},
	{"json", NULL, "write log lines as JSON objects"},
	{0},
};

static struct options options = {
	.program = "perch-web",
	.doc = "Show a network in the browser: the chain of every node, the "
	       "timetables, and a map. Programs get the same data from an API "
	       "(/openapi.yaml).",
	.examples = "Examples:\n"
		    "  perch-web --genesis demo.zpl\n"
		    "  perch-web --genesis demo.zpl --listen 0.0.0.0:8080 "
		    "--host desk\n"
		    "The passphrase of an encrypted key file is read from "
		    "PERCH_PASSPHRASE.\n",
	.settings = settings,
	.has_config = true,
	.reads_any_file = true,
};

/* An initializer would put all 16 MB of it into the program's file. */
static struct web web;

/* Keep the file's bytes, too: browsers verify blocks against them. */
static bool load_genesis(struct genesis *genesis, char *why)
{
	const char *path = options_text(&options, "genesis");

	return zpl_read(&web.genesis_text, path, why) == ERR_OK &&
	       genesis_parse(genesis, path, web.genesis_text, why) == ERR_OK &&
	       perch_genesis_read(path, &web.network, why) == PERCH_OK;
}

static void read_evaluator(void)
{
	static struct perch_node evaluators[PERCH_EVALUATORS_MAX];
	const char *text = options_text(&options, "evaluator");

	web.monitor.learns_evaluators = text == NULL;
	if (text == NULL)
		return;
	const char *fault = perch_evaluators_parse(
		evaluators, &web.monitor.evaluator_count, text);
	if (fault != NULL)
		options_refuse(&options, "evaluator", fault);
	web.monitor.evaluator = evaluators;
}

static bool open_monitor(const struct genesis *genesis, char *why)
{
	static uint8_t seed[32];
	const char *key = options_text(&options, "key");

	if (key != NULL && perch_key_read(key, getenv("PERCH_PASSPHRASE"), seed,
				   why) != PERCH_OK)
		return false;
	web.seed = key != NULL ? seed : NULL;

	if (monitor_open(&web.monitor, genesis,
		    options_text(&options, "genesis"),
		    options_text(&options, "chain"), web.seed, why) != PERCH_OK)
		return false;

	enum err err = monitor_execute(&web.monitor, &web.replay);
	if (err != ERR_OK)
		snprintf(why, PERCH_WHY_MAX, "the genesis cannot be used: %s",
			err_text(err));
	return err == ERR_OK;
}

/* Name each node once that reports a block which cannot exist. */
static void log_impossible(const struct model *model)
{
	static uint64_t named;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		if (node->invented == 0 || (named >> i & 1) != 0)
			continue;
		named |= UINT64_C(1) << i;
		log_warn("report",
			"%s reports block %llu, which cannot exist, so its "
			"report is ignored; install the same release on that "
			"node as on the other nodes, or replace the node",
			node->name, (unsigned long long)node->invented);
	}
}

static void log_event(const struct perch_event *event)
{
	const struct model *model = &web.monitor.model;
	static unsigned alarms;
	if (event->type == PERCH_EVENT_STALLED)
		log_warn("follow", "cannot fetch blocks: %s",
			event->failure->text);
	admission_log(web.monitor.client, event);
	log_impossible(model);
	for (const char *text;
		(text = model_next_alarm(model, &alarms)) != NULL;)
		log_error("alarm", "%s", text);
}

static void take_event(const struct perch_event *event)
{
	monitor_event(&web.monitor, event);
	events_take(&web, event);
	transactions_take(&web, event);
	proofs_take(&web, event);
	explorer_take(&web, event);
	flights_take(&web, event);
	flight_stream_take(&web, event);
	downloads_take(&web, event);
	plans_take(&web, event);
	probes_take(&web, event);
	readings_take(&web.readings, web.monitor.client, event);
	freshness_update(&web.freshness, &web.monitor);
	metrics_take(&web, event);
	log_event(event);
}

/* Return how long to wait for the next event. */
static time_ms next_timeout(void)
{
	time_ms wait_ms = events_timeout(&web),
		http_ms = http_server_timeout(web.server);
	time_ms tick_ms = monitor_timeout(&web.monitor);
	if (wait_ms > http_ms)
		wait_ms = http_ms;
	if (wait_ms > tick_ms)
		wait_ms = tick_ms;
	if ((archive_is_busy(&web) || downloads_are_busy(&web) ||
		    plans_are_busy(&web) || explorer_is_busy(&web)) &&
		wait_ms > ARCHIVE_MS)
		wait_ms = ARCHIVE_MS;
	if (web.controller != NULL && wait_ms > CONTROL_MS)
		wait_ms = CONTROL_MS;
	if (web.flight_readers != NULL && wait_ms > PUSH_MS)
		wait_ms = PUSH_MS;
	return wait_ms;
}

/* Five busy nodes send hundreds of messages a second. To wake for each would
 * take most of the processor time. So let them gather until the next flush,
 * unless somebody waits for an answer. Return true after such a pause. */
static bool gather(int wake_fd, time_ms wait_ms)
{
	struct pollfd wake = {.fd = wake_fd, .events = POLLIN};
	time_ms pause_ms = events_pause(&web);
	if (pause_ms == 0 || http_server_waiting(web.server) != NULL ||
		web.monitor.model.is_stale)
		return false;
	poll(&wake, 1, (int)(wait_ms < pause_ms ? wait_ms : pause_ms));
	return true;
}

static void run(int signal_fd, int wake_fd)
{
	struct perch_event event;
	int count = 0;

	monitor_follow(&web.monitor, 0);
	while (signals_take(signal_fd) == 0) {
		time_ms wait_ms = next_timeout();
		/* After a full round, more events are waiting. */
		if (count == EVENTS_ROUND || gather(wake_fd, wait_ms))
			wait_ms = 0;

		for (count = 0; count < EVENTS_ROUND &&
				perch_next(web.monitor.client, &event,
					count == 0 ? wait_ms : 0) &&
				event.type != PERCH_EVENT_WAKE;
			count++)
			take_event(&event);

		monitor_tick(&web.monitor);
		access_work(&web);
		archive_work(&web);
		explorer_work(&web);
		downloads_work(&web);
		plans_work(&web);
		probes_work(&web);
		flight_stream_work(&web);
		readings_work(
			&web.readings, web.monitor.client, web.replay.state);
		demo_work(&web);
		if (events_flush(&web))
			http_streams_wake(web.server);
		http_server_run(web.server);
	}
}

int main(int argc, char **argv)
{
	static struct genesis genesis;
	char why[GENESIS_WHY + PERCH_WHY_MAX] = "";

	options_read(&options, argc, argv);
	options_start_log(&options);
	limits_set();
	crypto_start();
	int signal_fd = signals_open_service();

	web.blocks.bytes_max = EVENTS_BYTES_MAX;
	web.brief.feed.bytes_max = FEED_BRIEF_BYTES_MAX;
	web.live.bytes_max = FEED_LIVE_BYTES_MAX;

	web.control.program = options_text(&options, "control");
	web.token = options_text(&options, "token");
	web.hosts = options_text(&options, "host");
	if (web.hosts != NULL && strpbrk(web.hosts, ":/") != NULL)
		options_refuse(&options, "host",
			"use only the host name, without http:// and the port; "
			"an IP address does not need this setting");
	read_evaluator();
	if (!proxies_parse(&web.proxies, options_text(&options, "proxy")))
		options_refuse(&options, "proxy",
			"use up to 16 addresses like 127.0.0.1 or ::1, without "
			"a port");
	if (web.token != NULL && web.control.program == NULL)
		options_refuse(
			&options, "token", "this option also needs --control");

	const char *exposure =
		web.token == NULL || options_was_given(&options, "token")
			? NULL
			: secret_check_file(options.config);
	if (exposure != NULL)
		options_refuse(&options, "token", exposure);

	if (!load_genesis(&genesis, why) || !open_monitor(&genesis, why)) {
		fprintf(stderr, "perch-web: %s\n", why);
		return EXIT_USAGE;
	}

	basemap_open(&options);
	access_open(&web, options_flag(&options, "public"));
	web.started_wall = clock_wall();
	web.started_monotonic = clock_monotonic();
	flights_begin(&web);
	struct service_listener listener =
		listener_open(&options, "listen", SOCK_STREAM);
	web_server_open(&web, &listener);
	int wake_fd = signals_join(signal_fd, http_server_fd(web.server));
	perch_wake_on(web.monitor.client, wake_fd);
	log_info("web", "the page is at http://%s/", listener.address);
	systemd_ready();
	run(signal_fd, wake_fd);

	log_info("web", "stopping");
	downloads_close(&web);
	http_server_close(&web.server);
	perch_close(&web.other_client);
	monitor_close(&web.monitor);
	feed_clear(&web.blocks);
	feed_clear(&web.live);
	feed_clear(&web.brief.feed);
	flight_index_free(&web.flights);
	port_search_free(&web.search);
	readings_free(&web.readings);
	suspensions_free(&web.access.suspensions);
	free(web.changes);
	free(web.proposed);
	return 0;
}
