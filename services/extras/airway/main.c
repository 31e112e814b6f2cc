/* airway/main.c -- perch-airway: its settings, and its loop. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "base/check.h"
#include "base/hex.h"
#include "client/host.h"
#include "clock/clock.h"
#include "config/duration.h"
#include "config/genesis.h"
#include "mqtt/telemetry.h"
#include "monitor/node_names.h"
#include "service/log.h"
#include "service/options.h"
#include "service/process.h"
#include "service/translate.h"
#include "airway/auth/access.h"
#include "airway/store/db.h"
#include "airway/ledger/dispatch.h"
#include "airway/api/environment.h"
#include "server.h"
#include "airway/ledger/identity.h"
#include "airway/ledger/ledger.h"
#include "airway/ledger/names.h"
#include "airway/store/list.h"

enum {
	TICK_MS = 1000,
	TIMEOUT_MS_MAX =
		4 * 60 * 1000, /* a transaction is valid for 5 minutes */
	EVENTS_ROUND = 64,
};

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file, which defines the network", NULL,
		true},
	{"company", "ID=FILE...",
		"a company's id, which its tokens may contain as operator_id, "
		"and the company's key file: the operator's own key, or the "
		"key of a device with the role book. Repeat the option for "
		"each company",
		NULL, true},
	{"user", "USER=ID...",
		"the operator_id in a user's tokens, and the id of the user's "
		"company. Repeat the option for each user"},
	{"rescind", "ID=BY...",
		"allow the company BY, an airway operator, to read and cancel "
		"the reservations of the company ID"},
	{"key", "FILE",
		"key file of an enrolled observer, for the connections to the "
		"nodes (default: the key of one of the companies)"},
	{"data", "DIR",
		"directory of the service's database, for data that is not on "
		"the ledger, such as descriptions of ports",
		NULL, true},
	{"jwt-keys", "FILE",
		"file with the token issuer's keys: a JWKS, a JWK, or a public "
		"key in PEM; the file is reloaded when it changes",
		NULL, true},
	{"jwt-issuer", "TEXT", "value that the claim iss of a token must have",
		NULL, true},
	{"jwt-audience", "TEXT",
		"value that the claim aud of a token must have", NULL, true},
	{"listen", "HOST:PORT",
		"address of the service, like [::]:8081 for all of IPv4 and "
		"IPv6 (default: 127.0.0.1:8081, which only this machine can "
		"reach)",
		"127.0.0.1:8081"},
	{"owner", "ID",
		"id of the company that may edit the descriptions of ports, "
		"and can see ports that are not public"},
	{"controller", "FILE...",
		"key file of a port's controller, or of a device of that port. "
		"The service uses this key when the owner (--owner) closes or "
		"opens the port's pads, or sets their prices"},
	{"port-id", "ID=PORT/PAD...",
		"dronePortId of a pad (default: PORT for a port's first pad, "
		"and PORT.PAD for the others)"},
	{"aircraft", "UUID=SERIAL...",
		"serial number on the ledger for an aircraftId (default: the "
		"UUID without dashes)"},
	{"no-outside-ports", NULL,
		"declare that every flight begins and ends at a port of the "
		"ledger. A booking of only a take-off or only a landing, of up "
		"to 15 minutes, is then treated as a round trip"},
	{"max-untold", "AMOUNT",
		"highest amount in yen that the service accepts without having "
		"quoted it to the caller. The limit applies to a window whose "
		"price the caller has not requested, to an hour of overstay "
		"above the quoted rate, and to a booking's alternate (default: "
		"0)",
		"0"},
	{"api-key", "HASH",
		"SHA-256 hash, in hex, of the value that the header "
		"ASSET-API-Key must have; without this option, "
		"publicDataExtract is refused"},
	BROKER_SETTINGS,
	TELEMETRY_SETTING,
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"node", "NAME", "node to contact first"},
	{"timeout", "TIME",
		"how long a call waits for the ledger before it reports an "
		"unknown outcome, up to 4m (default: 20s)",
		"20s"},
	{"lang", "LANG",
		"language of error messages for requests without "
		"Accept-Language: en or ja (default: the locale's language)"},
	{"log-level", "LEVEL",
		"lowest level that is logged: debug, info (default), warn or "
		"error",
		"info"},
	{"json", NULL, "write log lines as JSON objects"},
	{0},
};

static struct options options = {
	.program = "perch-airway",
	.doc = "Serve the port API of Japan's drone airways "
	       "(/asset/api/droneport) from the ledger.",
	.examples = "Examples:\n"
		    "  perch-airway --config /etc/perch/airway.conf\n"
		    "  perch-airway --genesis demo.zpl --company "
		    "alice=alice.key \\\n"
		    "      --data airway --jwt-keys jwks.json \\\n"
		    "      --jwt-issuer https://login.example "
		    "--jwt-audience ports\n"
		    "The passphrase of an encrypted key file is read from "
		    "PERCH_PASSPHRASE.\n",
	.settings = settings,
	.has_config = true,
};

static struct airway airway;

/* ---- settings ---- */

static _Noreturn void end_with(const char *why)
{
	fprintf(stderr, "perch-airway: %s\n", why);
	exit(EXIT_USAGE);
}

static void read_key(struct keypair *out, const char *path)
{
	char why[PERCH_WHY_MAX];
	uint8_t seed[32];
	if (perch_key_read(path, getenv("PERCH_PASSPHRASE"), seed, why) !=
		PERCH_OK)
		end_with(why);
	keypair_from_seed(out, seed);
	explicit_bzero(seed, sizeof(seed));
}

static const char *add_company(char *word)
{
	const char *id = strsep(&word, "=");
	if (word == NULL || id[0] == '\0' || strlen(id) > OPERATOR_ID_MAX ||
		strchr(id, ' ') != NULL)
		return "use the form OPERATOR_ID=alice.key, with an id without "
		       "spaces";
	if (airway.company_count == COMPANIES_MAX)
		return "too many companies; the limit is 250 per service, so "
		       "start another service";

	struct company *company = &airway.companies[airway.company_count];
	company->id = id;
	read_key(&company->pair, word);
	for (struct company *other = airway.companies; other < company;
		other++) {
		if (strcmp(other->id, id) == 0 ||
			key_equal(&other->pair.key, &company->pair.key))
			return "each company needs a unique id and a unique "
			       "key";
	}

	const char *owner = options_text(&options, "owner");
	if (owner != NULL && strcmp(owner, id) == 0)
		airway.owner = company;
	airway.company_count++;
	return NULL;
}

static const char *add_user(char *word)
{
	return access_add_user(&airway, word);
}

static const char *add_rescind(char *word)
{
	return access_add_rescind(&airway, word);
}

static const char *add_controller(char *word)
{
	if (airway.controller_count == CONTROLLER_KEYS_MAX)
		return "too many controller keys; the limit is 64 per service";
	read_key(&airway.controllers[airway.controller_count++], word);
	return NULL;
}

static const char *add_alias(char *word)
{
	const char *uuid = strsep(&word, "=");
	if (airway.alias_count == ALIASES_MAX)
		return "given too often; the limit is 1024 per service";
	struct alias *alias = &airway.aliases[airway.alias_count++];
	if (word == NULL || word[0] == '\0' ||
		!uuid_read(&alias->aircraft, uuid))
		return "expected a UUID, =, and a serial number";

	enum err err = aircraft_id_read(&alias->serial, view_text(word));
	return err == ERR_OK ? NULL : aircraft_id_advice(err, false);
}

static const char *add_pad_alias(char *word)
{
	struct pad_alias alias = {.id = strsep(&word, "=")};
	alias.port = strsep(&word, "/");
	alias.pad = word;

	if (word == NULL || alias.id[0] == '\0' ||
		strlen(alias.id) > PAD_ID_MAX ||
		!text_is_plain(view_text(alias.id)))
		return "use the form OPERATOR-MAKER-101=haneda/A, with an ID "
		       "of 100 bytes at most";
	if (airway.pad_alias_count == ALIASES_MAX)
		return "given too often; the limit is 1024 per service";

	for (size_t i = 0; i < airway.pad_alias_count; i++) {
		const struct pad_alias *other = &airway.pad_aliases[i];
		if (strcmp(other->id, alias.id) == 0 ||
			(strcmp(other->port, alias.port) == 0 &&
				strcmp(other->pad, alias.pad) == 0))
			return "each pad can have only one ID, and each ID "
			       "must be unique";
	}

	airway.pad_aliases[airway.pad_alias_count++] = alias;
	return NULL;
}

/* Pass each word of a repeated setting to `add`, which returns what is wrong
 * with it. The words are split in place, and stay until the program ends. */
static void read_words(
	const char *name, const char *separator, const char *(*add)(char *word))
{
	char *rest = (char *)(uintptr_t)options_text(&options, name), *word;
	while ((word = strsep(&rest, separator)) != NULL) {
		const char *wrong = add(word);
		if (wrong != NULL)
			options_refuse(&options, name, wrong);
	}
}

static void read_settings(void)
{
	const char *api_key = options_text(&options, "api-key");

	airway.identity.has_own = options_text(&options, "key") != NULL;
	if (airway.identity.has_own)
		read_key(&airway.identity.own, options_text(&options, "key"));
	read_words("company", "\n", add_company);
	read_words("user", " ", add_user);
	read_words("rescind", " ", add_rescind);
	read_words("controller", "\n", add_controller);
	read_words("port-id", " ", add_pad_alias);
	read_words("aircraft", " ", add_alias);

	if (options_text(&options, "owner") != NULL && airway.owner == NULL)
		options_refuse(&options, "owner",
			"expected one of the IDs that --company defines");
	if (api_key != NULL &&
		hex_decode(airway.api_key.bytes, HASH_SIZE, api_key) != ERR_OK)
		options_refuse(&options, "api-key",
			"expected the 64 digits that `printf %s KEY | "
			"sha256sum` prints");
	if (duration_parse(options_text(&options, "timeout"),
		    &airway.timeout_ms) != ERR_OK ||
		airway.timeout_ms == 0 || airway.timeout_ms > TIMEOUT_MS_MAX)
		options_refuse(&options, "timeout",
			"expected a time like 20s, 4m at most");

	airway.max_untold =
		options_number(&options, "max-untold", 0, PERCH_PRICE_ANY - 1);
	airway.is_japanese = options_japanese(&options);
	airway.has_no_outside_ports =
		options_flag(&options, "no-outside-ports");
	airway.tokens.path = options_text(&options, "jwt-keys");
	airway.tokens.issuer = options_text(&options, "jwt-issuer");
	airway.tokens.audience = options_text(&options, "jwt-audience");
}

static void open_ledger(const struct genesis *genesis)
{
	struct monitor *monitor = &airway.monitor;
	const char *name = options_text(&options, "node");
	char why[PERCH_WHY_MAX];

	monitor->only_follows = true;
	/* A request can stay open for a moment after its request has ended. */
	monitor->requests_max = 2 * COMPANY_CONNECTIONS_MAX *
				((unsigned)airway.company_count + 1);
	if (monitor_open(monitor, genesis, options_text(&options, "genesis"),
		    options_text(&options, "chain"),
		    identity_key(&airway)->secret, why) != PERCH_OK)
		end_with(why);

	enum err err = monitor_execute(monitor, &airway.replay);
	if (err != ERR_OK)
		options_refuse(&options, "genesis", err_text(err));

	monitor->state_node =
		name == NULL ? 0
			     : node_names_find(&options,
				       perch_network_of(monitor->client), name,
				       uses_japanese());

	perch_follow_lazily(monitor->client);
	perch_set_timeout(monitor->client, airway.timeout_ms);
}

static void open_broker(void)
{
	airway.telemetry_topic = telemetry_topic(&options);
	const struct broker_setup setup = {.options = &options,
		.topics = &airway.telemetry_topic,
		.topic_count = 1};
	airway.weather = cJSON_CreateObject();
	if (options_text(&options, "mqtt-broker") != NULL)
		airway.broker = broker_open(&setup);
}

/* ---- the loop ---- */

/* Let perch_next return when a signal, an HTTP request or telemetry has
 * arrived. */
static void wake_on(int signal_fd)
{
	int fds[] = {signal_fd, http_server_fd(airway.server),
		airway.broker == NULL ? -1 : broker_fd(airway.broker)};
	int all = epoll_create1(EPOLL_CLOEXEC);
	CHECK(all >= 0);
	for (size_t i = 0; i < sizeof(fds) / sizeof(*fds) && fds[i] >= 0; i++) {
		struct epoll_event event = {.events = EPOLLIN};
		int err = epoll_ctl(all, EPOLL_CTL_ADD, fds[i], &event);
		CHECK(err == 0);
	}
	perch_wake_on(airway.monitor.client, all);
}

static void take_event(const struct perch_event *event)
{
	const struct model *model = &airway.monitor.model;
	unsigned alarms = model->alarms;
	dispatch_event(&airway, event);
	identity_take(&airway, event);
	if (event->type == PERCH_EVENT_STALLED)
		log_warn("follow", "cannot fetch blocks: %s",
			event->failure->text);
	if (model->alarms != alarms)
		log_error("alarm", "%s", model->alarm);
}

/* Do the work that is due once a second. Only a state that has been the newest
 * one shows which notes are no longer needed. */
static void tick(void)
{
	monitor_tick(&airway.monitor);
	identity_tick(&airway);
	tokens_refresh(&airway.tokens);
	lists_expire(&airway, clock_monotonic());
	db_sync();
	if (airway.was_fresh)
		db_purge(clock_wall());
}

static time_ms earlier(time_ms a, time_ms b)
{
	return a < b ? a : b;
}

static void run(int signal_fd)
{
	struct perch_event event;
	time_ms tick_at = 0;
	unsigned events = 0; /* since the server has run */

	monitor_follow(&airway.monitor, 0);
	for (;;) {
		time_ms now = clock_monotonic();
		if (now >= tick_at) {
			tick();
			tick_at = now + TICK_MS;
		}

		time_ms until = earlier(tick_at, dispatch_expire(&airway, now));
		airway_rates_set_idle(&airway.rates, ledger_is_idle(&airway));
		if (perch_next(airway.monitor.client, &event,
			    earlier(until - now,
				    http_server_timeout(airway.server))) &&
			event.type != PERCH_EVENT_WAKE) {
			take_event(&event);
			if (!http_server_has_responses(airway.server) &&
				++events < EVENTS_ROUND)
				continue;
		}

		environment_take(&airway);
		http_server_run(airway.server);
		events = 0;
		if (signals_take(signal_fd) != 0)
			return;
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
	read_settings();
	if (genesis_load(&genesis, options_text(&options, "genesis"), why) !=
			ERR_OK ||
		!tokens_open(&airway.tokens, why))
		end_with(why);

	open_broker();
	open_ledger(&genesis);
	(void)companies_find_parties(&airway);
	if (!db_open(&airway, options_text(&options, "data"), why))
		end_with(why);

	struct service_listener listener =
		listener_open(&options, "listen", SOCK_STREAM);
	airway_server_open(&airway, &listener);

	wake_on(signal_fd);
	log_info("airway", "the service is at http://%s/asset/api/droneport",
		listener.address);
	systemd_ready();
	run(signal_fd);

	log_info("airway", "stopping");
	http_server_close(&airway.server);
	lists_expire(&airway, INT64_MAX);
	db_close();
	if (airway.broker != NULL)
		broker_close(&airway.broker);
	tokens_close(&airway.tokens);
	monitor_close(&airway.monitor);
	return 0;
}
