/* node/main.c -- perch-node: reads the settings, and runs the node or one of
 * the commands on its data directory, such as `backup`.
 */
#include <errno.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backups.h"
#include "base/check.h"
#include "clock/clock.h"
#include "config/engine_names.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "node/doctor/doctor.h"
#include "node/rpc/evaluators.h"
#include "loop.h"
#include "package_user.h"
#include "crypto/ed25519.h"
#include "service/log.h"
#include "service/options.h"
#include "service/process.h"
#include "service/progress_line.h"

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file, which defines the network", NULL,
		true},
	{"key", "FILE", "key file of this node", NULL, true},
	{"data", "DIR", "directory that stores the blocks and the state", NULL,
		true},
	{"etcd", "URL...",
		"address of a member of an etcd cluster; may be repeated. The "
		"node needs this option to use the engine etcd, or to change "
		"to it later (default if the chain starts with etcd: "
		"http://127.0.0.1:2379)"},
	{"etcd-ca", "FILE",
		"etcd: CA certificate that signs the certificates of etcd's "
		"members, in PEM (default: the system's CAs)"},
	{"etcd-cert", "FILE",
		"etcd: TLS client certificate of this node, in PEM"},
	{"etcd-key", "FILE", "etcd: private key of --etcd-cert, in PEM"},
	{"etcd-user", "NAME",
		"etcd: user that may write keys with the prefix perch/"},
	{"etcd-password", "FILE",
		"etcd: file with the password of --etcd-user"},
	{"topology", "star|mesh",
		"send transactions to the leader only (star, the default) or "
		"to every node (mesh)",
		"star"},
	{"mine", "WHEN",
		"pow: when to mine: always (default), demand (while "
		"transactions are pending) or never",
		"always"},
	{"miners", "N", "pow: mining threads, 0 to 16 (default: 1)", "1"},
	{"hash-rate", "N",
		"pow: limit on the total hash rate of all mining threads, in "
		"hashes per second. With a limit, mining continues under load. "
		"The default, 0, uses only idle CPU time",
		"0"},
	{"request", "ENDPOINT",
		"address where clients send requests, like "
		"tcp://192.0.2.4:7001 (default: as in the genesis)"},
	{"publish", "ENDPOINT",
		"address where clients subscribe to events (default: as in the "
		"genesis)"},
	{"listen", "ENDPOINT",
		"address where other nodes connect (default: as in the "
		"genesis)"},
	{"peer", "NAME=ENDPOINT...",
		"try this address of another node first, like "
		"blue=tcp://192.0.2.1:7003; may be repeated"},
	{"dns", "HOST:PORT...",
		"resolve this host name, and look for the other nodes at all "
		"of its addresses; may be repeated"},
	{"discover", "SOURCE...",
		"sources of the other nodes' addresses: command, saved, dns, "
		"genesis, peers; may be repeated (default: all of them)"},
	{"evaluator-key", "KEY...",
		"public key of an evaluator that this node advertises to "
		"clients; may be repeated, up to 8 times"},
	{"election", "MS",
		"shortest election timeout in ms, 10 to 60000 (default: 500)",
		"500"},
	{"heartbeat", "MS",
		"interval between the leader's heartbeats in ms, 1 to 10000; "
		"must be well below --election. An idle leader uses up to "
		"three times this interval (default: 100)",
		"100"},
	{"skew", "MS",
		"largest tolerated clock skew: how far the time of a block may "
		"be ahead of this machine's clock, in ms (default: 10000)",
		"10000"},
	{"keep-gb", "N",
		"delete the oldest blocks when all blocks together take more "
		"than N GB; 0 keeps all blocks. By default, the node keeps the "
		"last 24 months while the disk has room, and older blocks up "
		"to 50 GB or half of the disk. With pow, all blocks are kept"},
	{"keep-blocks", "N",
		"instead of --keep-gb: keep at least the newest N blocks, and "
		"delete older blocks; 0 keeps all blocks"},
	{"disk-limit", "PERCENT",
		"refuse new transactions when disk usage reaches this "
		"percentage (default: 90)",
		"90"},
	{"log-level", "LEVEL",
		"lowest level that is logged: debug, info (default), warn or "
		"error",
		"info"},
	{"json", NULL, "write log lines as JSON objects"},
	{0},
};

static struct options options = {
	.program = "perch-node",
	.doc = "Run a node of a Perch network. The node orders, validates, "
	       "stores and publishes reservations of landing pads.\n\n"
	       "The following commands prepare, copy or check the data "
	       "directory, and then exit:\n"
	       "  init        prepare the directory of a node whose key was\n"
	       "              never used. Run init once, before the first\n"
	       "              start, and never after a disk was lost: a node\n"
	       "              with an empty directory recovers from the\n"
	       "              other nodes.\n"
	       "  restore     accept a backup or another copied directory as\n"
	       "              the original, so that the node need not\n"
	       "              recover. Use restore when all nodes start from\n"
	       "              a copy. It prints the age of the copy. The\n"
	       "              ledger then records the restore, and stops\n"
	       "              every pad.\n"
	       "  moved       accept a copied directory as the original. Use\n"
	       "              moved only if no node has run since the\n"
	       "              directories were copied. No block is lost, so\n"
	       "              no pad is stopped. Never start a node from the\n"
	       "              old directories again.\n"
	       "  rejoin      make the node recover from the other nodes at\n"
	       "              its next start. Use rejoin after the node's\n"
	       "              whole disk was rolled back, for example to a\n"
	       "              VM snapshot.\n"
	       "  backup DIR  copy the data directory to DIR; the node may be\n"
	       "              running. If DIR contains the previous backup,\n"
	       "              only new data is copied, and DIR keeps the\n"
	       "              blocks that the node has since deleted. Exit\n"
	       "              code 1: nothing was copied; 3: the node is down\n"
	       "              or behind, so the copy may be out of date.\n"
	       "  doctor      find out why the node does not start or does\n"
	       "              not follow the other nodes. This command\n"
	       "              changes nothing.",
	.examples =
		"Examples:\n"
		"  perch-node init --config node.conf\n"
		"  perch-node --config node.conf\n"
		"  perch-node backup /mnt/backup --config node.conf\n"
		"  perch-node --genesis demo.zpl --key blue.key --data blue/\n"
		"  perch-node --config node.conf --peer "
		"white_noise=tcp://10.0.0.5:7003\n"
		"The passphrase of an encrypted key file is read from "
		"PERCH_PASSPHRASE.\n",
	.settings = settings,
	.has_config = true,
	.args_doc = "[init|restore|moved|rejoin|backup DIR|doctor]",
	.args_max = 2,
};

/* Decide who may connect. Peer socket: members. Other sockets: keys that are on
 * the ledger, and anyone if the genesis allows it. */
static bool may_connect(
	void *context, enum bus_kind kind, const struct key *key)
{
	struct node *node = context;
	struct record_node member;
	if (node->chain_count == 0)
		return false;
	const struct state *state = io_ledger(node->chains[0].io);
	if (kind == BUS_PEER_SERVER)
		return key != NULL &&
		       ((state_node(state, key, &member) && member.role != 0) ||
			       links_find(node->chains[0].io->links, key) !=
				       NULL);
	return node->genesis->observers_anyone ||
	       (key != NULL &&
		       parties_refusal(&node->parties, state, key, clock_wall())
				       .text == NULL);
}

static const struct record_node *find_self(const struct node *node)
{
	for (size_t i = 0; i < node->genesis->node_count; i++) {
		const struct record_node *record = &node->genesis->nodes[i];
		if (key_equal(&record->key, &node->self->key))
			return record;
	}
	return NULL;
}

/* Refuse endpoints whose port changes with each start: nobody finds them. */
static void check_ports(void)
{
	static const char *const names[] = {"request", "publish", "listen"};
	for (size_t i = 0; i < 3; i++) {
		const char *text = options_text(&options, names[i]);
		struct endpoint parsed;
		if (text != NULL &&
			endpoint_parse(&parsed, view_text(text),
				ENDPOINT_LISTEN) == NULL &&
			parsed.port == 0)
			options_refuse(&options, names[i],
				"other programs cannot find this node without "
				"a fixed port; use an address like "
				"tcp://*:7003");
	}
}

/* Return an endpoint of this node: from the settings, or else from the
 * genesis. */
static const char *endpoint(
	const char *name, struct view genesis, char room[ENDPOINT_SIZE])
{
	const char *text = options_text(&options, name);
	if (text != NULL)
		return text;
	if (genesis.size == 0)
		options_refuse(&options, options_text(&options, "key"),
			"no node of the genesis has this key; correct the "
			"setting key. Only a node that joins later needs the "
			"settings request, publish and listen");
	endpoint_to_listen(room, genesis);
	return room;
}

static bool bind_one(struct node *node, struct bus_socket **socket,
	enum bus_kind kind, const char *setting, const char *where)
{
	char bound[128];
	enum err err = bus_bind(node->bus, socket, kind, where, bound);
	if (err != ERR_OK)
		log_error("node", "%s: cannot listen on %s: %s", setting, where,
			bus_bind_text(err, where));
	return err == ERR_OK;
}

static bool is_mesh(void)
{
	const char *topology = options_text(&options, "topology");
	bool mesh = strcmp(topology, "mesh") == 0;
	if (!mesh && strcmp(topology, "star") != 0)
		options_refuse(&options, "topology", "expected star or mesh");
	return mesh;
}

static enum replica_mine read_mine(void)
{
	static const char *const words[] = {"always", "demand", "never"};
	const char *word = options_text(&options, "mine");
	for (int i = 0; i < 3; i++) {
		if (strcmp(words[i], word) == 0)
			return (enum replica_mine)i;
	}
	options_refuse(&options, "mine", "expected always, demand or never");
}

/* Return the access to etcd. NULL: this node has none, so the ledger cannot
 * change to the engine `etcd`. */
static const struct etcd_config *read_etcd(const struct engine_ops *engine)
{
	static struct etcd_config config;
	const char *endpoints = options_text(&options, "etcd");
	if (endpoints == NULL && strcmp(engine->name, "etcd") == 0)
		endpoints = "http://127.0.0.1:2379";
	config = (struct etcd_config){
		.endpoints = endpoints,
		.ca = options_text(&options, "etcd-ca"),
		.certificate = options_text(&options, "etcd-cert"),
		.key = options_text(&options, "etcd-key"),
		.user = options_text(&options, "etcd-user"),
		.password = options_text(&options, "etcd-password"),
	};
	return endpoints == NULL ? NULL : &config;
}

static uint64_t read_keep_blocks(void)
{
	if (options_text(&options, "keep-blocks") == NULL)
		return 0;
	if (options_text(&options, "keep-gb") != NULL)
		options_refuse(&options, "keep-blocks",
			"use only one of keep-gb and keep-blocks");
	return options_number(&options, "keep-blocks", 0, UINT32_MAX);
}

static uint64_t read_keep_bytes(void)
{
	if (options_text(&options, "keep-blocks") != NULL)
		return 0;
	if (options_text(&options, "keep-gb") == NULL)
		return KEEP_DEFAULT;
	return options_number(&options, "keep-gb", 0, 1000000) * 1000000000;
}

/* Open one more chain of this node. With two engines, each chain has its own
 * directory, and the second chain uses the first one's links. */
static bool open_chain(struct node *node, const struct engine_ops *engine,
	const char *directory, const char *peer)
{
	char why[300];
	struct node_chain *chain = &node->chains[node->chain_count];

	chain->node = node;
	chain->number = engine->chain;
	chain->mines = engine->mines;

	struct io_config config = {
		.engine = engine,
		.genesis = node->genesis,
		.self = node->self,
		.bus = node->bus,
		.directory = directory,
		.genesis_file = options_text(&options, "genesis"),
		.peer_endpoint = peer,
		.finder = &node->finder,
		.first = node->chain_count == 0 ? NULL : node->chains[0].io,
		.mesh = is_mesh(),
		.etcd = read_etcd(engine),
		.mine = read_mine(),
		.miners = options_number(
			&options, "miners", 0, MINER_THREADS_MAX),
		.hash_rate =
			options_number(&options, "hash-rate", 0, 100000000),
		.election_ms = (time_ms)options_number(
			&options, "election", 10, 60000),
		.heartbeat_ms = (time_ms)options_number(
			&options, "heartbeat", 1, 10000),
		.skew_ms =
			(time_ms)options_number(&options, "skew", 1, 86400000),
		.keep_blocks = read_keep_blocks(),
		.keep_bytes = read_keep_bytes(),
		.disk_percent =
			(int)options_number(&options, "disk-limit", 1, 100),
	};

	node_set_callbacks(chain, &config);
	mkdir(directory, 0700);
	enum err err = io_open(&chain->io, &config, why);
	if (err != ERR_OK) {
		log_error("node", "cannot start: %s", why);
		return false;
	}

	leases_open(&chain->leases, directory);
	node->chain_count++;
	return true;
}

/* The engine and the directory of one chain of this node. */
struct chain_config {
	const struct engine_ops *engine;
	char directory[4096];
};

/* List the chains of a genesis. If there are two, each has a directory with
 * its name. */
static size_t list_chains(struct chain_config configs[NODE_CHAINS_MAX],
	const struct genesis *genesis)
{
	const char *data = options_text(&options, "data");
	bool has_two = genesis->chain_count > 1;

	CHECK(genesis->chain_count <= NODE_CHAINS_MAX);
	if (has_two)
		mkdir(data, 0700);

	for (size_t i = 0; i < genesis->chain_count; i++) {
		const struct genesis_chain *chain = &genesis->chains[i];
		configs[i].engine = engine_find(engine_name(chain->number));
		CHECK(configs[i].engine != NULL);
		snprintf(configs[i].directory, sizeof(configs[i].directory),
			"%s%s%s", data, has_two ? "/" : "",
			has_two ? chain->name : "");
	}
	return genesis->chain_count;
}

static bool open_chains(struct node *node, const char *peer)
{
	/* Static, because the chains keep pointers to the directory names. */
	static struct chain_config configs[NODE_CHAINS_MAX];
	size_t count = list_chains(configs, node->genesis);
	for (size_t i = 0; i < count; i++) {
		if (!open_chain(node, configs[i].engine, configs[i].directory,
			    peer))
			return false;
	}
	return true;
}

/* Return the settings for the commands that ask the nodes. */
static struct doctor_config read_doctor_config(const struct genesis *genesis)
{
	/* Static, because the result points to the directory names. */
	static struct chain_config configs[NODE_CHAINS_MAX];
	struct doctor_config config = {
		.genesis = options_text(&options, "genesis"),
		.key = options_text(&options, "key"),
		.count = list_chains(configs, genesis),
		.endpoints = {options_text(&options, "request"),
			options_text(&options, "publish"),
			options_text(&options, "listen")},
		.disk_percent =
			(int)options_number(&options, "disk-limit", 1, 100),
		.skew_ms =
			(int64_t)options_number(&options, "skew", 1, 86400000),
	};

	for (size_t i = 0; i < config.count; i++) {
		config.directories[i] = configs[i].directory;
		config.chains[i] = configs[i].engine->chain;
	}
	return config;
}

static int run_doctor(const struct genesis *genesis)
{
	struct doctor_config config = read_doctor_config(genesis);

	return doctor(&config);
}

static int run_backup(const struct genesis *genesis, const char *to)
{
	if (to == NULL || to[0] == '\0') {
		fprintf(stderr,
			"perch-node: backup needs the directory to copy to, "
			"like: perch-node backup /mnt/backup\n");
		return EXIT_USAGE;
	}

	struct doctor_config config = read_doctor_config(genesis);
	return backups_make(&config, options_text(&options, "data"), to);
}

/* Print why a command has failed. A disk that was rolled back looks like any
 * log in use, so its owner may take `restore` for `rejoin`. */
static void print_failure(const char *word, enum err err, const char *why)
{
	const char *fix = "";

	if (err == ERR_EXISTS && strcmp(word, "restore") == 0)
		fix = ", and it is not a copy that can be restored. Nothing "
		      "was changed. If this disk was rolled back, run "
		      "perch-node rejoin before you start the node; otherwise "
		      "start the node without a command";
	else if (err == ERR_EXISTS && strcmp(word, "moved") == 0)
		fix = ", and it is not a copy of a stopped node's directory. "
		      "Nothing was changed. For a backup, run perch-node "
		      "restore";
	else if (err == ERR_NOT_FOUND && strcmp(word, "restore") == 0)
		fix = ", so nothing was restored. Copy the backup into the "
		      "data directory first, or correct the setting data";
	else if (err == ERR_NOT_FOUND)
		fix = ". Check the setting data. A node with an empty "
		      "directory needs no rejoin: start it without a command";
	else if (err == ERR_EXISTS || err == ERR_DAMAGED)
		fix = ". Nothing was changed: start the node without a command";
	fprintf(stderr, "perch-node: %s%s\n", why, fix);
}

/* Run the command init, restore, moved or rejoin. Each records in the data
 * directories whether the node has all its earlier votes. If not, the node must
 * recover before it votes again. */
static int run_command(const struct genesis *genesis, const char *word)
{
	enum { INIT, RESTORE, MOVED, REJOIN, COUNT };
	static const struct {
		const char *word;
		enum err (*run)(const char *directory, char why[200]);
	} commands[COUNT] = {
		[INIT] = {"init", block_log_init},
		[RESTORE] = {"restore", block_log_restore},
		[MOVED] = {"moved", block_log_accept_move},
		[REJOIN] = {"rejoin", block_log_mark_rolled_back},
	};
	struct chain_config configs[NODE_CHAINS_MAX];
	size_t command = 0;

	while (command < COUNT && strcmp(word, commands[command].word) != 0)
		command++;
	if (command == COUNT) {
		fprintf(stderr,
			"perch-node: unknown command \"%s\"; expected init, "
			"restore, moved, rejoin, backup or doctor. To run the "
			"node, "
			"give no command\n",
			word);
		return EXIT_USAGE;
	}

	if (command == RESTORE || command == MOVED) {
		struct doctor_config config = read_doctor_config(genesis);
		if (!backups_check_copy(&config))
			return 1;
	}

	size_t count = list_chains(configs, genesis);
	for (size_t i = 0; i < count; i++) {
		char why[200];
		enum err err = commands[command].run(configs[i].directory, why);
		if (err != ERR_OK) {
			print_failure(word, err, why);
			return 1;
		}
	}

	if (command == REJOIN)
		printf("this node recovers from the other nodes at its next "
		       "start. To start all nodes from a backup instead, run "
		       "perch-node restore\n");
	return 0;
}

/* Read the settings that help to find other nodes. */
static void read_finder_settings(struct finder *finder)
{
	static const struct {
		const char *name;
		enum err (*read)(
			struct finder *finder, const char *text, char why[200]);
	} readers[] = {
		{"discover", finder_set_sources},
		{"peer", finder_set_peers},
		{"dns", finder_set_dns},
	};

	for (size_t i = 0; i < 3; i++) {
		const char *text = options_text(&options, readers[i].name);
		char why[200];
		if (text != NULL &&
			readers[i].read(finder, text, why) != ERR_OK)
			options_refuse(&options, readers[i].name, why);
	}
}

static void read_evaluator_keys(struct node *node)
{
	static struct named_evaluators evaluators;
	const char *text = options_text(&options, "evaluator-key");
	const char *why =
		text == NULL ? NULL : evaluators_set_keys(&evaluators, text);

	if (why != NULL)
		options_refuse(&options, "evaluator-key", why);
	node->evaluators = &evaluators;
}

static void close_chains(struct node *node)
{
	while (node->chain_count > 0)
		io_close(&node->chains[--node->chain_count].io);
}

static int serve(struct node *node, int fd)
{
	char room[3][ENDPOINT_SIZE];
	struct record_node none = {0};
	const struct record_node *self = find_self(node);

	if (self == NULL)
		self = &none;
	const char *request = endpoint("request", self->request, room[0]);
	const char *publish = endpoint("publish", self->publish, room[1]);
	const char *peer = endpoint("listen", self->peer, room[2]);

	char name[33] = "learner";
	if (self->name.size > 0)
		snprintf(name, sizeof(name), "%.*s", (int)self->name.size,
			(const char *)self->name.data);
	node->name = name;

	node->parties.is_open = node->genesis->observers_anyone;
	bus_set_admission(node->bus, may_connect, node);
	int code = 1;
	if (open_chains(node, peer) &&
		bind_one(node, &node->server.socket, BUS_REQUEST_SERVER,
			"request", request) &&
		bind_one(node, &node->publisher.socket, BUS_PUBLISH, "publish",
			publish)) {
		publish_topics(node);
		log_info("node", "%s of %s answers on %s", name,
			node->genesis->name, request);
		log_info("node", "%s verifies signatures", ed25519_library());
		systemd_ready();
		code = node_run(node, fd);
	}

	close_chains(node);
	return code;
}

/* Restart in the same process, so that a service manager sees no exit. */
static void restart_process(char **argv)
{
	log_flush();
	execv("/proc/self/exe", argv);
	log_error("node",
		"cannot restart itself: %s. Start the node again manually",
		strerror(errno));
}

/* Run the command that the arguments name, in place of the node. */
static int run_arguments(struct genesis *genesis)
{
	const char *word = options.args[0];
	const char *path = options_text(&options, "genesis");
	bool is_doctor = strcmp(word, "doctor") == 0;
	bool is_backup = strcmp(word, "backup") == 0;
	char why[GENESIS_WHY];

	if (options.arg_count > 1 && !is_backup) {
		fprintf(stderr,
			"perch-node: unexpected argument \"%s\" after %s; "
			"specify the data directory with --data or --config\n",
			options.args[1], word);
		return EXIT_USAGE;
	}

	if (!is_doctor && !options_flag(&options, "json"))
		progress_line_start();
	/* Root's backup stays root's: only root may reach its directory. */
	if (is_doctor)
		package_user_become(path);
	else if (is_backup)
		package_user_read_as(path);
	else
		package_user_write_to(path, options_text(&options, "data"));

	crypto_start();
	enum err err = genesis_load(genesis, path, why);
	/* The doctor reports a bad genesis as one of its findings. */
	if (is_doctor)
		return run_doctor(genesis);
	if (err != ERR_OK) {
		fprintf(stderr, "perch-node: %s\n", why);
		return EXIT_USAGE;
	}

	return is_backup ? run_backup(genesis, options.args[1])
			 : run_command(genesis, word);
}

int main(int argc, char **argv)
{
	static struct genesis genesis;
	static struct node node;
	static struct keypair pair;
	char why[300];

	options_read(&options, argc, argv);
	check_ports();

	if (options.arg_count > 0)
		return run_arguments(&genesis);

	options_start_log(&options);
	if (!options_flag(&options, "json"))
		progress_line_start();
	limits_set();
	/* restart_process() changes the process name to "exe". Set the usual
	 * name, so that the process can be found. */
	(void)prctl(PR_SET_NAME, program_invocation_short_name);

	/* By itself, malloc raises both limits to the largest piece that was
	 * freed. Then calloc touches every page of a large table, and the heap
	 * of each thread keeps that much. */
	mallopt(M_MMAP_THRESHOLD, 1 << 20);
	mallopt(M_TRIM_THRESHOLD, 4 << 20);

	crypto_start();
	int fd = signals_open_service();
	if (genesis_load(&genesis, options_text(&options, "genesis"), why) !=
			ERR_OK ||
		keyfile_load(options_text(&options, "key"),
			getenv("PERCH_PASSPHRASE"), &pair, why) != ERR_OK) {
		fprintf(stderr, "perch-node: %s\n", why);
		return EXIT_USAGE;
	}

	node.self = &pair;
	node.genesis = &genesis;
	node.server.self = &pair;
	node.server.network = &genesis.network;
	finder_init(&node.finder, &pair.key);
	read_finder_settings(&node.finder);
	read_evaluator_keys(&node);

	node.started_at = clock_monotonic();
	node.publisher.boot = clock_random();
	node.read_next = 1;
	node.waiters = waiters_new();

	if (bus_open(&node.bus, &pair) != ERR_OK) {
		fprintf(stderr, "perch-node: cannot open sockets; check the "
				"limit of open files (ulimit -n)\n");
		return 1;
	}

	int code = serve(&node, fd);
	finder_close(&node.finder);
	bus_close(&node.bus);
	waiters_free(&node.waiters);
	parties_free(&node.parties);
	for (size_t i = 0; i < NODE_CHAINS_MAX; i++)
		leases_close(&node.chains[i].leases);

	if (node.restart)
		restart_process(argv);
	return code;
}
