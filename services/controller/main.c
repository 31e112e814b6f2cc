/* controller/main.c -- perch-controller: settings and start of a port's
 * controller.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "client/host.h"
#include "clock/clock.h"
#include "config/duration.h"
#include "config/genesis.h"
#include "controller/io/crashes.h"
#include "controller/io/identity.h"
#include "loop.h"
#include "monitor/node_names.h"
#include "po/po.h"
#include "print.h"
#include "service/log.h"
#include "service/output.h"
#include "service/process.h"
#include "service/translate.h"
#include "try.h"

enum { SETTINGS_MAX = 64 };

static const struct setting own[] = {
	{"port", "NAME", "name of the port", NULL, true},
	{"genesis", "FILE", "genesis file, which defines the network"},
	{"key", "FILE",
		"key file: either the key of a device of the port with the "
		"role wired, or the port's own key; \"-\" reads the key from "
		"standard input"},
	{"evaluator", "KEY@TCP",
		"public key and address of the evaluator, like "
		"b1c4...@tcp://127.0.0.1:7100; for failover, list several, "
		"separated by commas (default: the evaluators that the nodes "
		"announce)"},
	{"node", "NAME",
		"name of the node to contact first (default: chosen by the "
		"port's name)"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"clearance", "TIME",
		"how long a clearance is valid, 15s to 290s (default: 60s; "
		"180s at a DJI dock, and for a landing with the driver "
		"mavlink)"},
	{"weather-span", "TIME",
		"period over which the worst measured weather is reported, 1s "
		"to 30m (default: 2m)",
		"2m"},
	{"data", "DIR",
		"directory in which open orders are stored, in the "
		"subdirectory PORT.pads (default: the directory of the key "
		"file)"},
	{"standby", NULL,
		"take over the port when its other controller stops "
		"responding. Set this option on both controllers, and only if "
		"both are wired to the port's pads"},
	{"health-file", "FILE",
		"file for health checks: its modification time is updated "
		"every few seconds while this controller can land an aircraft; "
		"use a file system in memory, like /dev/shm"},
	{"free", "PAD",
		"delete the open order of this pad, and exit. First stop the "
		"controller, and check on site that nothing moves there"},
	{"driver", "NAME",
		"driver of the devices at the pads: program, mqtt, mavlink or "
		"sim",
		NULL, true},
	{"buttons", "COMMAND",
		"command that starts the button program, which prints \"A "
		"stop\" when the stop button of pad A is pressed. Required if "
		"--standby is used with the driver `program`; give \"none\" if "
		"the pads have no buttons"},
	{"mavlink-buttons", "COMMAND", "older name of --buttons"},
	{"try", NULL,
		"test the devices manually: read commands from standard input, "
		"without connecting to the ledger"},
	{"pads", "LIST", "pads for --try and --fault, like A,B (default: A)",
		"A"},
	{"fault", "NAME",
		"sim: simulate a fault on --pads, and exit: lost, goaround, "
		"stuck, overstay, intruder, wind or stop (a press of the stop "
		"button)"},
	{"for", "TIME", "how long a fault of --fault lasts (default: 10s)",
		"10s"},
	{"json", NULL, "print one JSON object per line"},
	{"lang", "LANG", "output language: en or ja (default: the locale's)"},
	{0},
};

static struct setting settings[SETTINGS_MAX];

static struct options options = {
	.program = "perch-controller",
	.doc = "Control the pads of a drone port. The controller measures the "
	       "pads, clears take-offs and landings on the ledger, and lets "
	       "an aircraft move only when its clearance is final.",
	.examples =
		"Examples:\n"
		"  perch-controller --port haneda --driver sim --sim-world w "
		"\\\n      --config haneda.conf\n"
		"  perch-controller --port haneda --driver sim --sim-world w "
		"--try --pads A,B\n"
		"      prepare A JA01XY\n"
		"      depart A JA01XY 30s\n"
		"  perch-controller --port haneda --driver sim --sim-world w "
		"\\\n      --fault lost --pads A --for 30s\n"
		"  perch-controller --config haneda.conf --free A\n"
		"  perch-controller --port haneda --driver program --program "
		"./pads.py --try\n"
		"  perch-controller --port haneda --driver mavlink --pads A "
		"--try \\\n      --mavlink-listen 127.0.0.1:14560 "
		"--mavlink-vehicles 1:JA01XY:A\n"
		"The passphrase of an encrypted key file is read from "
		"PERCH_PASSPHRASE.\n"
		"Press Ctrl-C to stop. Exit code: 0 done, 1 no such order, 2 "
		"wrong usage, 3 no\nanswer from the device.\n",
	.settings = settings,
	.has_config = true,
	.reads_any_file = true,
};

/* Join the settings of the program and those of every pad driver. */
static void collect_settings(void)
{
	size_t count = 0;

	for (size_t i = 0; own[i].name != NULL; i++)
		settings[count++] = own[i];
	for (size_t i = 0; drivers[i] != NULL; i++) {
		for (const struct setting *s = drivers[i]->settings;
			s->name != NULL; s++) {
			CHECK(count + 1 < SETTINGS_MAX);
			settings[count++] = *s;
		}
	}
}

/* Return a text that names the drivers which this build lacks, or NULL. */
static const char *missing_drivers(void)
{
	if (driver_find("mavlink") == NULL)
		return N_("this program was built with the drivers program and "
			  "sim only; for mavlink and mqtt, build with "
			  "-DPERCH_EXTRAS=ON");
	if (driver_find("mqtt") == NULL)
		return N_("this program was built with the drivers program, "
			  "mavlink and sim only; for mqtt, build with "
			  "-DPERCH_MQTT=ON");
	return NULL;
}

static _Noreturn void refuse_driver(const char *name)
{
	bool is_extra =
		strcmp(name, "mavlink") == 0 || strcmp(name, "mqtt") == 0;

	options_refuse(&options, "driver",
		is_extra ? options.lacks
			 : "expected program, mqtt, mavlink or sim");
}

/* Read a list of pads, such as "A,B". */
static void read_pads(struct driver_setup *setup)
{
	const char *at = options_text(&options, "pads");

	setup->lacks_ledger = true;
	while (*at != '\0') {
		size_t size = strcspn(at, ",");

		if (size == 0 || size > PERCH_NAME_MAX ||
			setup->pad_count == PERCH_PADS_MAX)
			options_refuse(&options, "pads",
				"expected 1 to 16 names of up to 32 "
				"characters, like A,B");
		memcpy(setup->pads[setup->pad_count++], at, size);
		at += size + (at[size] == ',');
	}
}

/* Simulate a fault on all pads of the setting `pads`. */
static int make_fault(struct controller *controller, const char *name)
{
	const struct driver *driver = controller->driver;
	time_ms how_long;

	if (driver->fault == NULL)
		options_refuse(&options, "fault",
			"only simulated pads can have a fault injected; use "
			"--driver sim");
	if (duration_parse(options_text(&options, "for"), &how_long) != ERR_OK)
		options_refuse(
			&options, "for", "expected a duration like 90s or 5m");
	controller_open(controller, clock_wall());
	for (size_t i = 0; i < controller->setup.pad_count; i++) {
		enum err err =
			driver->fault(controller->device, i, name, how_long);

		if (err == ERR_NOT_FOUND)
			options_refuse(&options, "fault",
				"expected lost, goaround, stuck, overstay, "
				"intruder, wind or stop");
		if (err != ERR_OK) {
			fprintf(stderr, "%s: %s: %s\n", options.program,
				driver->name, err_text(err));
			return EXIT_SILENCE;
		}
	}
	controller_close(controller);
	return 0;
}

/* ---- open orders ---- */

/* Return the setting `data`, else the folder of the key file, else NULL. */
static const char *data_folder(void)
{
	static char folder[PATH_MAX];
	const char *data = options_text(&options, "data");
	const char *key = options_text(&options, "key"), *slash;

	if (data != NULL || key == NULL)
		return data;
	slash = strrchr(key, '/');
	if (slash == NULL)
		return ".";
	snprintf(folder, sizeof(folder), "%.*s",
		slash == key ? 1 : (int)(slash - key), key);
	return folder;
}

static void open_orders(struct controller *controller)
{
	char why[ORDERS_WHY];

	if (orders_open(&controller->orders, data_folder(),
		    options_text(&options, "port"), why) == ERR_OK)
		return;
	fprintf(stderr, "%s: %s\n", options.program, why);
	exit(EXIT_USAGE);
}

static int free_pad(struct controller *controller, const char *pad)
{
	const struct interlock_record *record =
		&controller->orders.interlock.record;
	char why[ORDERS_WHY] = "";
	enum err err;

	if (data_folder() == NULL)
		options_refuse(&options, "free",
			"the directory that contains the orders is unknown; "
			"give the controller's --config, or --data");
	for (size_t i = 0; i < record->count; i++)
		printf("%s: %s was ordered to %s\n", record->orders[i].pad,
			record->orders[i].movement.aircraft,
			record->orders[i].movement.is_arrival ? "land"
							      : "depart");
	err = orders_remove(&controller->orders, pad, why);
	if (err == ERR_NOT_FOUND)
		snprintf(why, sizeof(why), "no order is open on pad %s", pad);
	if (err != ERR_OK) {
		fprintf(stderr, "%s: %s\n", options.program, why);
		return EXIT_REFUSED;
	}
	printf("%s: forgotten\n", pad);
	return 0;
}

/* ---- connection to the ledger ---- */

static const char *require_text(const char *name)
{
	const char *text = options_text(&options, name);

	if (text == NULL || text[0] == '\0')
		options_refuse(&options, name,
			"is required, except with --try or --fault");
	return text;
}

static void prefer(struct perch *client)
{
	const char *name = options_text(&options, "node");

	if (name != NULL)
		perch_prefer(client,
			node_names_find(&options, perch_network_of(client),
				name, uses_japanese()));
}

static struct perch *open_client(size_t *evaluator_count)
{
	static struct perch_network network;
	struct perch_node evaluators[PERCH_EVALUATORS_MAX];
	struct perch_config config = {
		.spread_by = options_text(&options, "port"), .prove = true};
	struct perch *client;
	char why[PERCH_WHY_MAX] = "";
	uint8_t seed[32];
	enum perch_err err;

	const char *fault = perch_evaluators_configure(
		&config, evaluators, options_text(&options, "evaluator"));
	if (fault != NULL)
		options_refuse(&options, "evaluator", fault);
	err = perch_genesis_read(require_text("genesis"), &network, why);
	if (err == PERCH_OK)
		err = perch_key_read(require_text("key"),
			getenv("PERCH_PASSPHRASE"), seed, why);
	config.network = &network;
	config.seed = seed;
	if (err == PERCH_OK)
		err = perch_chain_select(
			&network, options_text(&options, "chain"), why);
	if (err == PERCH_OK)
		err = perch_open(&client, &config, why);
	memset(seed, 0, sizeof(seed));
	unsetenv("PERCH_PASSPHRASE"); /* a pad driver may start a program */
	if (err != PERCH_OK) {
		fprintf(stderr, "%s: %s\n", options.program, why);
		exit(EXIT_USAGE);
	}
	prefer(client);
	*evaluator_count = config.evaluator_count;
	return client;
}

/* A new disk lacks the names of the pads, so a press before the nodes are
 * reached would stop all pads. Take the names from the genesis. */
static void name_pads(struct journal *journal, const char *port)
{
	char why[GENESIS_WHY];

	if (journal->pads[0].name[0] != '\0')
		return;

	struct genesis *genesis = calloc(1, sizeof(*genesis));
	CHECK(genesis != NULL);
	bool is_loaded = genesis_load_as_client(genesis,
				 require_text("genesis"), why) == ERR_OK;
	for (size_t i = 0; is_loaded && i < genesis->port_count; i++) {
		const struct record_port *record = &genesis->ports[i];

		if (!view_equal(record->name, view_text(port)))
			continue;
		for (size_t k = 0; k < record->pads_count; k++)
			memcpy(journal->pads[k].name, record->pads[k].name.data,
				record->pads[k].name.size);
	}
	genesis_free(genesis);
	free(genesis);
}

/* Open the health file, and date it back to 1970: a controller that has just
 * started does not follow the ledger yet. Return -1 if there is none. A full or
 * read-only disk fails the health check, but must not close the port. */
static int open_health_file(void)
{
	const char *path = options_text(&options, "health-file");
	const struct timespec never[2] = {{0}};

	if (path == NULL)
		return -1;
	int fd = open(path,
		O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
	if (fd < 0 || futimens(fd, never) != 0)
		log_warn("health-file",
			"cannot write %s (%s), so the health check will fail; "
			"specify a file in /dev/shm, and restart the "
			"controller",
			path, strerror(errno));
	else /* a monitor must open the empty file, whatever the umask is */
		(void)fchmod(fd, 0644);
	return fd;
}

static time_ms default_clearance(const struct driver *driver)
{
	time_ms length = driver->clearance_ms != NULL
				 ? driver->clearance_ms(&options)
				 : 0;

	return length != 0 ? length : 60000;
}

/* A standby starts no pad program until it is in service, so a press would be
 * lost while both controllers are cut off, or during a takeover. */
static void check_standby(const struct driver *driver)
{
	if (options_flag(&options, "standby") &&
		strcmp(driver->name, "program") == 0 &&
		buttons_setting(&options) == NULL)
		options_refuse(&options, "buttons",
			"a standby does not run the pad program while it "
			"waits, so it would miss the stop buttons; specify a "
			"program that only reads the stop buttons, or give "
			"\"none\" if the pads have no buttons");
}

static int run(struct controller *controller)
{
	static struct loop loop;
	struct core_config config = {.interlock = &controller->orders.interlock,
		.journal = &controller->orders.journal,
		.japanese = controller->japanese,
		.check_aircraft = controller->driver->check_aircraft,
		.device = &controller->device};
	const char *length = options_text(&options, "clearance");
	time_ms clearance = default_clearance(controller->driver);

	check_standby(controller->driver);
	if (length == NULL)
		config.landing_ms = controller->driver->landing_ms;
	else if (duration_parse(length, &clearance) != ERR_OK ||
		 clearance < CORE_CLEARANCE_MIN || clearance > 290000)
		options_refuse(&options, "clearance",
			"expected a duration from 15s to 290s");
	config.clearance_ms = clearance;
	if (duration_parse(options_text(&options, "weather-span"),
		    &config.weather_ms) != ERR_OK ||
		config.weather_ms < 1000 || config.weather_ms > 30 * 60000)
		options_refuse(&options, "weather-span",
			"expected a duration from 1s to 30m");
	snprintf(config.port, sizeof(config.port), "%s",
		options_text(&options, "port"));

	struct port_config port = {.core = config,
		.interlock = &controller->orders.interlock,
		.takes_vacated = controller->driver->vacated != NULL,
		.takes_timetable = controller->driver->timetable != NULL,
		.id = identity_of(&controller->orders.directory),
		.is_standby = options_flag(&options, "standby"),
		.is_second = controller_was_second(controller),
		.was_replaced = controller_was_replaced(controller)};
	loop.controller = controller;
	loop.health_fd = open_health_file();
	loop.link.host = &loop_host;
	loop.link.context = &loop;
	loop.link.client = open_client(&port.evaluator_count);
	name_pads(&controller->orders.journal, config.port);

	if (port.is_standby && !port.is_second)
		port.pause_ms = crashes_count_start(
			&controller->orders.directory, clock_wall());
	if (port.pause_ms > 0)
		print_crash_loop(controller);
	port_link_start(&loop.link, &port);
	buttons_open(&controller->buttons, &controller->setup);
	controller_open_to_hold(controller, &loop.link.port);

	systemd_ready();
	int code = loop_run(&loop);
	if (port.is_standby)
		crashes_forget(&controller->orders.directory);
	port_end(&loop.link.port);
	perch_close(&loop.link.client);
	return code;
}

int main(int argc, char **argv)
{
	static struct controller controller;
	const char *fault, *pad;
	int code;

	collect_settings();
	options.lacks = missing_drivers();
	options_read(&options, argc, argv);
	log_start(LOG_LEVEL_INFO, options_flag(&options, "json"));
	limits_set();

	controller = (struct controller){
		.json = options_flag(&options, "json"),
		.japanese = options_japanese(&options),
		.driver = driver_find(options_text(&options, "driver")),
		.setup = {.port = options_text(&options, "port"),
			.options = &options,
			.japanese = options_japanese(&options)},
	};
	if (controller.driver == NULL)
		refuse_driver(options_text(&options, "driver"));

	fault = options_text(&options, "fault");
	pad = options_text(&options, "free");
	controller.signals = signals_open_service();
	if (fault != NULL) {
		read_pads(&controller.setup);
		return make_fault(&controller, fault);
	}

	open_orders(&controller);
	if (pad == NULL)
		output_in_background(controller.json);

	if (pad != NULL) {
		code = free_pad(&controller, pad);
	} else if (!options_flag(&options, "try")) {
		code = run(&controller);
	} else {
		read_pads(&controller.setup);
		controller_open(&controller, clock_wall());
		buttons_open(&controller.buttons, &controller.setup);
		code = controller_try(&controller);
		controller_close(&controller);
	}

	buttons_close(&controller.buttons);
	orders_close(&controller.orders);
	return code;
}
