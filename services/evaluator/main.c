/* evaluator/main.c -- perch-evaluator: executes every final block again, and
 * answers queries about the ledger.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/stream.h"
#include "clock/clock.h"
#include "config/genesis.h"
#include "config/keyfile.h"
#include "evaluator.h"
#include "inet/endpoint.h"
#include "monitor/admission.h"
#include "service/log.h"
#include "service/options.h"
#include "service/process.h"
#include "service/progress_line.h"

enum { SAVE_MS = 1000, BEHIND_MS = 5, ALARM_CODE = 1 };

static struct setting settings[] = {
	{"genesis", "FILE", "genesis file, which defines the network", NULL,
		true},
	{"key", "FILE", "key file of the evaluator", NULL, true},
	{"data", "DIR",
		"directory that stores the ledger's state and the history of "
		"all reservations",
		NULL, true},
	{"request", "ENDPOINT",
		"address where clients send queries, like tcp://127.0.0.1:7100",
		NULL, true},
	{"announce", "ENDPOINT",
		"address that the nodes advertise to clients, like "
		"tcp://chart.example:7100; needed behind NAT, or if the host "
		"in --request is * (default: the address of --request)"},
	{"chain", "NAME",
		"chain to use, if the genesis defines several (default: the "
		"first chain)"},
	{"fill", "BACKUP",
		"fill the gaps in the history from BACKUP, a directory that "
		"`perch-node backup` has written, and exit. Further backup "
		"directories may follow as arguments. Blocks that are in no "
		"backup are fetched from the nodes. The exit code is 1 if a "
		"gap remains"},
	{"log-level", "LEVEL",
		"lowest level that is logged: debug, info (default), warn or "
		"error",
		"info"},
	{"json", NULL, "write log lines as JSON objects"},
	{0},
};

static struct options options = {
	.program = "perch-evaluator",
	.doc = "Run the evaluator of a Perch network. The evaluator is a read "
	       "replica: it executes every final block again, raises an alarm "
	       "if its result differs from the result recorded in the block, "
	       "and answers queries about ports and reservations, with proofs.",
	.examples =
		"Examples:\n"
		"  perch-evaluator --config evaluator.conf\n"
		"  perch-evaluator --genesis demo.zpl --key evaluator.key \\\n"
		"      --data evaluator/ --request tcp://127.0.0.1:7100\n"
		"  perch-evaluator --config evaluator.conf --fill "
		"/mnt/backups/*\n"
		"The passphrase of an encrypted key file is read from "
		"PERCH_PASSPHRASE.\n",
	.settings = settings,
	.has_config = true,
	.args_doc = "[BACKUP...]",
	.args_max = OPTIONS_ARGS_MAX,
};

static bool may_connect(
	void *context, enum bus_kind kind, const struct key *party_key)
{
	struct evaluator *evaluator = context;
	struct record_party party;
	(void)kind;

	return evaluator->genesis->observers_anyone ||
	       (party_key != NULL && state_party(evaluator->newest->state,
					     party_key, &party));
}

static bool read_network(struct perch_network *network, char *why)
{
	return perch_genesis_read(options_text(&options, "genesis"), network,
		       why) == PERCH_OK &&
	       perch_chain_select(network, options_text(&options, "chain"),
		       why) == PERCH_OK;
}

static bool open_client(struct evaluator *evaluator,
	const struct perch_network *network, char *why)
{
	struct perch_config config = {0};
	char cause[PERCH_WHY_MAX];

	config.network = network;
	config.seed = evaluator->self->secret;
	/* Perhaps a single node still has the oldest blocks. */
	config.links_max = PERCH_NODES_MAX;
	if (perch_open(&evaluator->client, &config, cause) == PERCH_OK) {
		evaluator->bus = perch_bus(evaluator->client);
		return true;
	}

	snprintf(why, WHY_MAX, "%s", cause);
	return false;
}

/* Return true if work is left. */
static bool update_keys(struct evaluator *evaluator)
{
	evaluator->parties.is_open = evaluator->genesis->observers_anyone;
	return parties_update(&evaluator->parties, evaluator->bus,
		evaluator->newest->state, clock_wall());
}

static void announce(struct evaluator *evaluator, const char *bound)
{
	const char *given = options_text(&options, "announce");
	struct endpoint address;
	const char *why = endpoint_parse(&address,
		view_text(given != NULL ? given : bound), ENDPOINT_CONNECT);

	if (why == NULL)
		perch_announce(evaluator->client, &address);
	else if (given != NULL)
		options_refuse(&options, "announce", why);
	else
		log_warn("evaluator",
			"the nodes cannot advertise this evaluator to clients, "
			"because clients cannot connect to the address %s. Add "
			"the setting announce, like tcp://chart.example:7100",
			bound);
}

static bool open_server(struct evaluator *evaluator, char *why)
{
	char bound[128];
	const char *where = options_text(&options, "request");

	bus_set_admission(evaluator->bus, may_connect, evaluator);
	while (update_keys(evaluator))
		continue;

	struct server *server = &evaluator->server;
	server->self = evaluator->self;
	server->network = &evaluator->genesis->network;
	enum err err = bus_bind(evaluator->bus, &server->socket,
		BUS_REQUEST_SERVER, where, bound);
	if (err == ERR_OK) {
		perch_wake_on_socket(evaluator->client, server->socket);
		log_info("evaluator", "answers on %s", bound);
		announce(evaluator, bound);
		return true;
	}

	snprintf(why, WHY_MAX, "cannot listen on %s: %s", where,
		bus_bind_text(err, where));
	return false;
}

static void log_members(const struct perch_network *network)
{
	log_info("members", "there are %zu nodes now", network->node_count);
	if (network->unkept[0] != '\0')
		log_warn("members", "%s", network->unkept);
}

static void on_stalled(struct evaluator *evaluator, enum perch_err err)
{
	uint64_t next = chain_tip(evaluator->replay.chain).height + 1;

	/* present.c then asks all nodes for their oldest blocks. */
	evaluator->is_stalled |= err == PERCH_ERR_NOT_FOUND;
	/* A refused key is logged already, and `err` would blame the nodes. */
	if (admission_is_refused(evaluator->client))
		return;
	if (err == PERCH_ERR_AHEAD)
		return; /* check_nodes logs that, with an evaluator's remedy */

	if (err == PERCH_ERR_RESTORED)
		execute_restored(evaluator, &evaluator->replay);
	else if (err != PERCH_ERR_NOT_FOUND)
		log_warn("follow", "cannot fetch the next block: %s",
			perch_err_text(err));
	else if (next > 1)
		log_warn("follow",
			"no node that answers has block %llu. Start the nodes "
			"that are down. If the nodes have deleted the block, "
			"the history continues after a gap",
			(unsigned long long)next);
}

/* After the nodes were restored, they may have no new block for a while, so
 * that nothing contradicts this evaluator yet. */
static void check_nodes(struct evaluator *evaluator)
{
	bool was_ahead = evaluator->is_ahead;
	evaluator->is_ahead = perch_is_rolled_back(evaluator->client);
	if (evaluator->is_ahead && !was_ahead && evaluator->alarm == ERR_OK)
		log_warn("follow",
			"most nodes lack block %llu, although it was final. "
			"All queries are refused until the nodes have that "
			"block again. If the nodes were restored from a "
			"backup, " ARCHIVE_RESTART,
			(unsigned long long)chain_tip(evaluator->replay.chain)
				.height);
}

static void on_event(
	struct evaluator *evaluator, const struct perch_event *event)
{
	admission_log(evaluator->client, event);
	if (event->type == PERCH_EVENT_BLOCK)
		progress_line_blocks("catching up", event->block->height,
			event->block->final_height);
	if (event->type == PERCH_EVENT_BLOCK && evaluator->alarm == ERR_OK)
		execute_block(evaluator,
			view_of(event->block->bytes, event->block->size));
	else if (event->type == PERCH_EVENT_STALLED)
		on_stalled(evaluator, event->err);
	else if (event->type == PERCH_EVENT_MEMBERS)
		log_members(perch_network_of(evaluator->client));
}

/* Commit the archive, unless that would wait for the last commit. */
static void save(struct evaluator *evaluator)
{
	if (!archive_is_committing(evaluator->archive))
		execute_save(evaluator, false);
}

/* Take one step of the archive's work, or wait for one. While the disk or the
 * signatures are behind, execute no block, and answer queries. Return true if
 * it has executed a block, and the next one is at hand. */
static bool follow(struct evaluator *evaluator, time_ms wait_ms)
{
	bool is_full = archive_is_due(evaluator->archive) &&
		       archive_is_committing(evaluator->archive);
	bool has_query;
	bool is_saving = saver_step(&evaluator->saver);
	bool is_behind = signatures_are_behind(evaluator) || is_full;
	bool has_more = false;
	struct perch_event event;

	bus_set_idle(evaluator->server.socket,
		!is_behind && !is_saving && !evaluator->marking.is_needed);
	if (evaluator->marking.is_needed && !is_full) {
		gaps_mark(evaluator);
		bus_wait(evaluator->bus, NULL, NULL, 0, -1, NULL, 0);
	} else if (is_behind) {
		bus_wait(evaluator->bus, &evaluator->server.socket, &has_query,
			1, -1, NULL, is_saving ? 0 : BEHIND_MS);
	} else if (perch_next(evaluator->client, &event,
			   present_wait(evaluator, is_saving ? 0 : wait_ms))) {
		on_event(evaluator, &event);
		/* More blocks may wait, and they come first. */
		if (event.type == PERCH_EVENT_BLOCK) {
			bus_set_idle(evaluator->server.socket, false);
			has_more = stream_has_more(evaluator->client);
		}
	}

	if (archive_is_due(evaluator->archive))
		save(evaluator);
	return has_more;
}

static int run(struct evaluator *evaluator, int signal_fd)
{
	struct archived_gap gap = {0};
	bool has_keys_left = false;

	while (gaps_next(evaluator->archive, gap.blocks.last, &gap))
		gaps_log(&gap);

	systemd_ready();
	present_open(evaluator);
	perch_wake_on(evaluator->client, signal_fd);
	while (signals_take(signal_fd) == 0) {
		bool has_more = follow(evaluator, has_keys_left ? 0 : SAVE_MS);

		present_work(evaluator);
		check_nodes(evaluator);
		/* Proofs need a certificate, which only the last one of the
		 * blocks that came together has. */
		if (!has_more || evaluator->newest != &evaluator->replay)
			answer_requests(evaluator);
		has_keys_left = update_keys(evaluator);

		time_ms now = clock_monotonic();
		if (now >= evaluator->save_at) {
			server_log_refused(evaluator->bus);
			save(evaluator);
			if (evaluator->is_stalled &&
				!evaluator->present.is_needed)
				present_open(evaluator);
			evaluator->save_at = now + SAVE_MS;
		}
	}

	log_info("evaluator", "stopping");
	execute_save(evaluator, true);
	return evaluator->alarm == ERR_OK ? 0 : ALARM_CODE;
}

static int fill(struct evaluator *evaluator, const char *first)
{
	const char *backups[1 + OPTIONS_ARGS_MAX] = {first};

	memcpy(backups + 1, options.args, sizeof(options.args));
	return !fill_gaps(evaluator, backups, 1 + options.arg_count);
}

int main(int argc, char **argv)
{
	static struct genesis genesis;
	static struct perch_network network;
	static struct evaluator evaluator;
	static struct keypair pair;
	char why[WHY_MAX] = "";

	options_read(&options, argc, argv);
	options_start_log(&options);
	if (!options_flag(&options, "json"))
		progress_line_start();
	limits_set();
	crypto_start();

	/* A signal may end the filling at any moment. */
	const char *backup = options_text(&options, "fill");
	if (backup == NULL && options.arg_count > 0)
		options_refuse(&options, "fill",
			"missing; arguments are accepted only as backup "
			"directories after --fill");
	int fd = backup == NULL ? signals_open_service() : -1;

	evaluator.self = &pair;
	evaluator.genesis = &genesis;

	if (genesis_load(&genesis, options_text(&options, "genesis"), why) !=
			ERR_OK ||
		!read_network(&network, why) ||
		keyfile_load(options_text(&options, "key"),
			getenv("PERCH_PASSPHRASE"), &pair, why) != ERR_OK) {
		fprintf(stderr, "perch-evaluator: %s\n", why);
		return EXIT_USAGE;
	}

	int code = 1;
	evaluator.chain_number = network.chain;
	if (archive_open(&evaluator.archive, options_text(&options, "data"),
		    why) == ERR_OK &&
		execute_open(&evaluator, why) == ERR_OK &&
		open_client(&evaluator, &network, why) &&
		(backup != NULL || open_server(&evaluator, why))) {
		verifier_start(&evaluator.verifier, evaluator.bus);
		code = backup == NULL ? run(&evaluator, fd)
				      : fill(&evaluator, backup);
	} else {
		fprintf(stderr, "perch-evaluator: %s\n", why);
	}

	verifier_stop(&evaluator.verifier);
	free(evaluator.next_job);
	present_close(&evaluator);
	timetable_close(&evaluator);
	execute_close(&evaluator);
	parties_free(&evaluator.parties);
	perch_close(&evaluator.client);
	archive_close(&evaluator.archive);
	return code;
}
