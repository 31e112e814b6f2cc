/* web/api/metrics.c -- numbers for Prometheus.
 *
 * The counters of blocks start when the state is up to date for the first time.
 * Otherwise, each start would look like a burst of old transactions.
 */
#include "metrics.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "http/metrics.h"
#include "ledger/block.h"
#include "monitor/ahead.h"
#include "monitor/replay_cache.h"
#include "service/limit_use.h"
#include "web/request.h"

enum { UNKNOWN_CODE = 255 };

/* ---- the format ---- */

/* A metric: its samples follow each other, and differ by their labels. */
struct family {
	const char *name, *type, *help;
};

static void put_family(FILE *out, const struct family *family)
{
	fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", family->name, family->help,
		family->name, family->type);
}

/* Write a sample. Its labels follow as pairs of a name and a value, up to NULL.
 * The values are printable ASCII. */
__attribute__((sentinel)) static void put_sample(
	FILE *out, const char *name, double value, ...)
{
	const char *label, *separator = "{";
	va_list labels;

	fputs(name, out);
	va_start(labels, value);
	while ((label = va_arg(labels, const char *)) != NULL) {
		fprintf(out, "%s%s=\"", separator, label);
		for (const char *c = va_arg(labels, const char *); *c != '\0';
			c++) {
			if (*c == '\\' || *c == '"')
				fputc('\\', out);
			fputc(*c, out);
		}
		fputc('"', out);
		separator = ",";
	}
	va_end(labels);

	fprintf(out, "%s %.15g\n", separator[0] == ',' ? "}" : "", value);
}

/* Write a metric that has one sample without labels. */
static void put_single(FILE *out, const char *name, const char *type,
	const char *help, double value)
{
	put_family(out, &(struct family){name, type, help});
	put_sample(out, name, value, NULL);
}

/* ---- counters ---- */

/* Return the code, or UNKNOWN_CODE if this release has no name for it. */
static unsigned known_code(uint64_t code)
{
	if (code >= UNKNOWN_CODE ||
		strcmp(perch_refusal_name((unsigned)code), "unknown") == 0)
		return UNKNOWN_CODE;
	return (unsigned)code;
}

static void count_results(
	struct metrics *metrics, const struct perch_block *block)
{
	static struct block decoded;
	enum err err =
		block_decode(&decoded, view_of(block->bytes, block->size));
	CHECK(err == ERR_OK); /* the client library has verified the block */

	for (size_t i = 0; i < decoded.txs_count; i++) {
		struct tx_view tx;
		struct receipt receipt;
		if (tx_open(&tx, decoded.txs[i]) != ERR_OK ||
			receipt_decode(&receipt, decoded.receipts[i]) != ERR_OK)
			continue;

		unsigned code = known_code(receipt.code);
		metrics->transactions[code]++;
		if (receipt.code != 0)
			metrics->operations[code] += tx.body.ops_count;
		for (size_t j = 0; j < receipt.ops_count; j++)
			metrics->operations[known_code(receipt.ops[j].code)]++;
	}
}

/* Upper limits of the histogram's buckets, in seconds. The engine `raft`
 * needs milliseconds, `pow` some intervals between blocks. */
static const double limits[FINAL_BUCKETS] = {0.005, 0.01, 0.025, 0.05, 0.1,
	0.25, 0.5, 1, 2.5, 5, 10, 15, 20, 30, 60, 120, 300};

static void count_time(struct metrics *metrics, time_ms time)
{
	/* The proposer's clock can be ahead of this one. */
	double seconds = time < 0 ? 0 : (double)time / 1000;
	size_t bucket = 0;
	while (bucket < FINAL_BUCKETS && seconds > limits[bucket])
		bucket++;
	metrics->final_times[bucket]++;
	metrics->final_seconds += seconds;
}

void metrics_take(struct web *web, const struct perch_event *event)
{
	struct metrics *metrics = &web->metrics;
	metrics->has_begun =
		metrics->has_begun ||
		freshness_age(&web->freshness, &web->monitor) <= FRESH_S;
	if (!metrics->has_begun || event->type != PERCH_EVENT_BLOCK)
		return;
	metrics->blocks++;
	count_results(metrics, event->block);
	count_time(metrics, clock_wall() - event->block->time);
}

static void put_codes(FILE *out, const struct family *family, const char *chain,
	const uint64_t counts[UNKNOWN_CODE + 1])
{
	put_family(out, family);
	for (unsigned code = 0; code <= UNKNOWN_CODE; code++) {
		if (code == known_code(code))
			put_sample(out, family->name, (double)counts[code],
				"chain", chain, "code",
				perch_refusal_name(code), NULL);
	}
}

static void put_final_times(
	FILE *out, const struct metrics *metrics, const char *chain)
{
	static const struct family family = {"perch_block_final_seconds",
		"histogram",
		"Seconds from the creation of a block until perch-web has "
		"verified it as final."};
	uint64_t count = 0;
	char limit[20];

	put_family(out, &family);
	for (size_t i = 0; i < FINAL_BUCKETS; i++) {
		count += metrics->final_times[i];
		snprintf(limit, sizeof(limit), "%g", limits[i]);
		put_sample(out, "perch_block_final_seconds_bucket",
			(double)count, "chain", chain, "le", limit, NULL);
	}

	put_sample(out, "perch_block_final_seconds_bucket",
		(double)metrics->blocks, "chain", chain, "le", "+Inf", NULL);
	put_sample(out, "perch_block_final_seconds_sum", metrics->final_seconds,
		"chain", chain, NULL);
	put_sample(out, "perch_block_final_seconds_count",
		(double)metrics->blocks, "chain", chain, NULL);
}

/* ---- the nodes' reports ---- */

enum { VALUES_MAX = 13 };

/* The numbers of a node, or of one of its chains. */
struct measured {
	const char *node, *chain;  /* chain: NULL for the node itself */
	double values[VALUES_MAX]; /* NAN: not reported */
};

static struct measured measured_start(const char *node, const char *chain)
{
	struct measured out = {.node = node, .chain = chain};
	for (size_t i = 0; i < sizeof(out.values) / sizeof(*out.values); i++)
		out.values[i] = NAN;
	return out;
}

/* Write metrics: the first one has the first value of each item, and so on. */
static void put_measured(FILE *out, const struct family *families,
	size_t family_count, const struct measured *items, size_t count)
{
	for (size_t i = 0; i < family_count; i++) {
		put_family(out, &families[i]);
		for (size_t j = 0; j < count; j++) {
			if (isnan(items[j].values[i]))
				continue;
			put_sample(out, families[i].name, items[j].values[i],
				"node", items[j].node,
				items[j].chain == NULL ? NULL : "chain",
				items[j].chain, NULL);
		}
	}
}

/* Return a number in a larger unit, or NAN if the node does not report it. */
static double number_of(
	const struct observed_chain *chain, const char *name, double unit)
{
	uint64_t number = observed_chain_number(chain, name);
	return number == 0 ? NAN : (double)number / unit;
}

static double count_double_signings(
	const struct monitor *monitor, const struct observed_node *node)
{
	size_t count = 0;
	for (size_t i = 0; i < monitor->evidence_count && i < EVIDENCE_MAX; i++)
		count += memcmp(&monitor->evidence[i].signer, &node->key,
				 sizeof(node->key)) == 0;
	return (double)count;
}

enum {
	NODE_UP,
	NODE_DOUBLE_SIGNINGS,
	NODE_TERM,
	NODE_MEMPOOL,
	NODE_PEERS,
	NODE_UPTIME,
	NODE_CLOCK,
	NODE_DISK_FREE,
	NODE_DISK_FULL,
	NODE_LOG_UNVERIFIED,
	NODE_LOG_MISSING,
	NODE_LOG_DAMAGED,
	NODE_BACKUP_AGE,
	NODE_FAMILIES
};
_Static_assert((int)NODE_FAMILIES <= VALUES_MAX, "struct measured has room");

static const struct family node_families[NODE_FAMILIES] = {
	[NODE_UP] = {"perch_node_up", "gauge",
		"1 if the node reports its status to perch-web, otherwise 0."},
	[NODE_DOUBLE_SIGNINGS] = {"perch_node_double_signings", "gauge",
		"Number of proved cases in which the node signed two different "
		"blocks at the same height."},
	[NODE_TERM] = {"perch_node_term", "gauge",
		"Election term of the node. With the engine bft: the voting "
		"round of the next block."},
	[NODE_MEMPOOL] = {"perch_node_mempool_transactions", "gauge",
		"Number of transactions that wait for a block in the node's "
		"mempool."},
	[NODE_PEERS] = {"perch_node_peers", "gauge",
		"Number of other nodes to which the node is connected."},
	[NODE_UPTIME] = {"perch_node_uptime_seconds", "gauge",
		"Seconds since the node started."},
	[NODE_CLOCK] = {"perch_node_clock_offset_seconds", "gauge",
		"Difference between the node's clock and the median of the "
		"voters' clocks, in seconds. Above 0: the node's clock is "
		"ahead."},
	[NODE_DISK_FREE] = {"perch_node_disk_free_bytes", "gauge",
		"Free bytes on the disk of the node's data directory."},
	[NODE_DISK_FULL] = {"perch_node_disk_full", "gauge",
		"1 if the node's disk usage has reached its setting "
		"disk-limit, so that it refuses new transactions, otherwise "
		"0."},
	[NODE_LOG_UNVERIFIED] = {"perch_node_unverified_blocks", "gauge",
		"Old blocks whose checksums the node still has to verify."},
	[NODE_LOG_MISSING] = {"perch_node_missing_blocks", "gauge",
		"Old blocks that the node still has to fetch from its peers."},
	[NODE_LOG_DAMAGED] = {"perch_node_damaged_height", "gauge",
		"Height of a block that is damaged on the node's disk; 0: "
		"none."},
	[NODE_BACKUP_AGE] = {"perch_node_backup_age_seconds", "gauge",
		"Seconds since the last complete backup of the node's data "
		"directory. A node without a backup has no sample."},
};

static struct measured measure_node(
	const struct web *web, const struct observed_node *node)
{
	struct measured out = measured_start(node->name, NULL);
	const struct observed_chain *chain = model_first_chain(node);

	out.values[NODE_UP] = node->liveness == LIVENESS_UP;
	out.values[NODE_DOUBLE_SIGNINGS] =
		count_double_signings(&web->monitor, node);

	if (node->liveness != LIVENESS_UP)
		return out;

	out.values[NODE_TERM] = (double)node->term;
	out.values[NODE_MEMPOOL] = node->mempool;
	out.values[NODE_PEERS] = node->peers;
	out.values[NODE_UPTIME] = (double)node->uptime / 1000;
	out.values[NODE_CLOCK] =
		((double)observed_chain_number(chain, "clock_ahead_ms") -
			(double)observed_chain_number(
				chain, "clock_behind_ms")) /
		1000;
	out.values[NODE_DISK_FULL] =
		(double)observed_chain_number(chain, "disk_full");
	out.values[NODE_DISK_FREE] = number_of(chain, "disk_free", 1);
	out.values[NODE_LOG_UNVERIFIED] =
		(double)observed_chain_number(chain, "log_unverified");
	out.values[NODE_LOG_MISSING] =
		(double)observed_chain_number(chain, "log_missing");
	out.values[NODE_LOG_DAMAGED] =
		(double)observed_chain_number(chain, "log_damaged");
	out.values[NODE_BACKUP_AGE] = number_of(chain, "backup_age_ms", 1000);
	return out;
}

/* Write the metrics whose labels have a node's state and release. */
static void put_states(FILE *out, const struct model *model)
{
	static const struct family state = {"perch_node_state", "gauge",
		"Always 1. The label state is the node's current state: "
		"leader, follower, candidate, learner, miner, voter, alone, "
		"recovers, behind, mute, stopped or down."};
	static const struct family info = {"perch_node_info", "gauge",
		"Always 1. The label release is the node's software release."};

	put_family(out, &state);
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		const char *silent = progress_fault(node);
		put_sample(out, state.name, 1, "node", node->name, "state",
			node->liveness != LIVENESS_UP ? "down"
			: silent != NULL              ? silent
						      : model_role(node->role),
			NULL);
	}

	put_family(out, &info);
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		if (node->liveness == LIVENESS_UP)
			put_sample(out, info.name, 1, "node", node->name,
				"release", node->release, NULL);
	}
}

enum {
	CHAIN_HEIGHT,
	CHAIN_FINAL_HEIGHT,
	CHAIN_REORGANISATIONS,
	CHAIN_DEEPEST,
	CHAIN_TXS_RECEIVED,
	CHAIN_TXS_ORDERED,
	CHAIN_TXS_FINAL,
	CHAIN_HASHES,
	CHAIN_FAMILIES
};
_Static_assert((int)CHAIN_FAMILIES <= VALUES_MAX, "struct measured has room");

static const struct family chain_families[CHAIN_FAMILIES] = {
	[CHAIN_HEIGHT] = {"perch_node_height", "gauge",
		"Height of the node's newest block."},
	[CHAIN_FINAL_HEIGHT] = {"perch_node_final_height", "gauge",
		"Height of the newest block that the node reports as final."},
	[CHAIN_REORGANISATIONS] = {"perch_node_reorganisations_total",
		"counter",
		"Number of chain reorganisations, in which the node replaced "
		"blocks by those of another branch."},
	[CHAIN_DEEPEST] = {"perch_node_deepest_reorganisation_blocks", "gauge",
		"Largest number of blocks that the node replaced in one "
		"reorganisation."},
	[CHAIN_TXS_RECEIVED] = {"perch_node_received_median_seconds", "gauge",
		"Median seconds until the node had stored a transaction, over "
		"the recent transactions of its clients."},
	[CHAIN_TXS_ORDERED] = {"perch_node_ordered_median_seconds", "gauge",
		"Median seconds until a transaction was in a block, over the "
		"recent transactions of the node's clients."},
	[CHAIN_TXS_FINAL] = {"perch_node_final_median_seconds", "gauge",
		"Median seconds until a transaction was final, over the recent "
		"transactions of the node's clients."},
	[CHAIN_HASHES] = {"perch_node_hashes_total", "counter",
		"Hashes that the node has computed to mine blocks."},
};

static struct measured measure_chain(const struct model *model,
	const struct observed_node *node, unsigned number)
{
	struct measured out =
		measured_start(node->name, model_chain_name(model, number));
	const struct observed_chain *chain = &node->chains[number];
	out.values[CHAIN_REORGANISATIONS] = (double)chain->reorganisations;
	out.values[CHAIN_DEEPEST] = (double)chain->deepest;
	if (node->liveness != LIVENESS_UP)
		return out;
	out.values[CHAIN_HEIGHT] = (double)chain->height;
	out.values[CHAIN_FINAL_HEIGHT] = (double)chain->final_height;
	out.values[CHAIN_TXS_RECEIVED] = number_of(chain, "received_us", 1e6);
	out.values[CHAIN_TXS_ORDERED] = number_of(chain, "ordered_us", 1e6);
	out.values[CHAIN_TXS_FINAL] = number_of(chain, "final_us", 1e6);
	out.values[CHAIN_HASHES] = number_of(chain, "hashes", 1);
	return out;
}

static void put_nodes(FILE *out, const struct web *web)
{
	const struct model *model = &web->monitor.model;
	struct measured nodes[PERCH_NODES_MAX],
		chains[PERCH_NODES_MAX * CHAINS];
	size_t count = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		nodes[i] = measure_node(web, node);
		for (unsigned chain = 0; chain < CHAINS; chain++) {
			if (node->chains[chain].is_reported &&
				model->chain_names[chain][0] != '\0')
				chains[count++] =
					measure_chain(model, node, chain);
		}
	}

	put_states(out, model);
	put_measured(
		out, node_families, NODE_FAMILIES, nodes, model->node_count);
	put_measured(out, chain_families, CHAIN_FAMILIES, chains, count);
}

/* ---- the network, and perch-web itself ---- */

static void put_network(FILE *out, const struct web *web)
{
	const struct monitor *monitor = &web->monitor;
	struct quorum quorum = monitor_quorum(monitor);

	put_single(out, "perch_voters", "gauge",
		"Number of nodes that may vote.", (double)quorum.voters);
	put_single(out, "perch_voters_up", "gauge",
		"Number of voters that are up, are not behind, and sign "
		"blocks.",
		(double)quorum.up);
	put_single(out, "perch_voters_needed", "gauge",
		"Quorum: the number of signatures that a final block needs. "
		"With fewer voters up, nothing new becomes final.",
		(double)quorum.needed);

	put_single(out, "perch_stalled_seconds", "gauge",
		"Seconds for which no block has become final although "
		"transactions are pending. The time counts only while more "
		"than `max-faulty` voters have pending transactions. The "
		"setting `max-faulty` is the number of faulty nodes that the "
		"network tolerates.",
		(double)monitor->model.stalled_ms / 1000);
	put_single(out, "perch_contradictions_total", "counter",
		"Contradictions between final blocks or state roots. Always 0 "
		"if all is well.",
		monitor->model.alarms - (double)monitor->evidence_count -
			monitor->violations);
	put_single(out, "perch_invariant_violations_total", "counter",
		"Final blocks that have broken an invariant of the ledger. "
		"Always 0 if all is well.",
		monitor->violations);
	put_single(out, "perch_ledger_ahead_seconds", "gauge",
		"Seconds by which the ledger's time is ahead of perch-web's "
		"clock. A difference of up to 15 s is reported as 0. A larger "
		"difference can make new transactions expire. Always 0 if all "
		"is well.",
		(double)model_ahead(&monitor->model, clock_wall()) / 1000);
	put_single(out, "perch_replay_cache_full_ratio", "gauge",
		"Used fraction of the ledger's replay cache, 0 to 1. Reported "
		"as 0 until about half is used.",
		(double)model_replay_cache_full(&monitor->model) / 100);

	put_single(out, "perch_state_height", "gauge",
		"Height of the newest final block that perch-web has verified "
		"and executed.",
		(double)chain_tip(web->replay.chain).height);
	put_single(out, "perch_state_age_seconds", "gauge",
		"Seconds for which perch-web has been missing final blocks, or "
		"has been unable to reach any node.",
		freshness_age(&web->freshness, &web->monitor));
}

static void put_limits(FILE *out, const struct state *state)
{
	static const struct family limit = {"perch_limit", "gauge",
		"The network's limit on the number of live reservations, ports "
		"or operators. The label `of` identifies the limit."};
	static const struct family taken = {"perch_limit_taken", "gauge",
		"Current number of live reservations, ports or operators. "
		"Compare it with perch_limit."};

	put_family(out, &limit);
	for (size_t i = 0; i < LIMIT_KINDS; i++)
		put_sample(out, limit.name,
			(double)limit_use_of(state, i).limit, "of",
			limit_kinds[i].name, NULL);

	put_family(out, &taken);
	for (size_t i = 0; i < LIMIT_KINDS; i++)
		put_sample(out, taken.name,
			(double)limit_use_of(state, i).taken, "of",
			limit_kinds[i].name, NULL);
}

static void put_evaluators(FILE *out, const struct web *web)
{
	static const struct family families[] = {
		{"perch_evaluator_current", "gauge",
			"1 if the evaluator responds and is up to date, "
			"otherwise 0. The evaluator is checked every 5 s, and "
			"is up to date if it has all blocks that perch-web had "
			"at the previous check."},
		{"perch_evaluator_disk_free_bytes", "gauge",
			"Free bytes on the disk of the evaluator's data "
			"directory."},
		{"perch_evaluator_disk_full", "gauge",
			"1 if at least 90 % of the disk of the evaluator's "
			"data directory is used, otherwise 0."},
	};
	struct perch_node_info info;
	char label[PERCH_LABEL_SIZE];

	for (size_t f = 0; f < sizeof(families) / sizeof(families[0]); f++) {
		put_family(out, &families[f]);
		for (unsigned i = 0;
			perch_evaluator_at(web->monitor.client, i, &info);
			i++) {
			const struct evaluator_probe *probe = &web->probes[i];
			const double values[] = {probe->is_current,
				(double)probe->disk_free,
				(double)probe->disk_full};

			if (f == 0 || probe->has_disk)
				put_sample(out, families[f].name, values[f],
					"evaluator",
					perch_evaluator_label(
						label, &info.node),
					NULL);
		}
	}
}

/* ---- the ports ---- */

/* A network can have 16,384 ports, so a port has samples only for exceptions.
 */
struct port_numbers {
	char name[PERCH_NAME_MAX + 1];
	struct readiness_verdict verdict;
	time_ms wait_ms; /* the longest one of an aircraft in the air */
};

static void measure_ports(const struct web *web, struct port_numbers *ports)
{
	const struct state *state = web->replay.state;
	time_ms now = clock_wall(), since;
	struct record_reservation landing;
	struct record_port port;
	size_t cursor = 0, at;

	for (size_t i = 0; i < state_port_count(state); i++) {
		state_port_at(state, i, &port);
		convert_text(ports[i].name, sizeof(ports[i].name), port.name);
		/* A port that has left must not raise an alert for ever. */
		if (!state_port_is_suspended(state, port.name))
			ports[i].verdict =
				readings_find(&web->readings, port.name);
	}

	while (flight_index_next_wait(
		web->flights, &cursor, &landing, &since)) {
		if (state_port_find(state, landing.port, &at) &&
			ports[at].wait_ms < now - since)
			ports[at].wait_ms = now - since;
	}
}

static void put_readiness(
	FILE *out, const struct port_numbers *ports, size_t count)
{
	static const struct family unready = {"perch_port_unready", "gauge",
		"1 for each port that cannot land an aircraft. The label "
		"`cause` gives the state of the port's controller: `silent` "
		"(no heartbeat), `ledger` (no current timetable), `clock` "
		"(wrong clock), `key` (not permitted to clear aircraft), "
		"`disk` (cannot write to its disk), `pads` (no working pad), "
		"`waiting` (not in service yet) or `other` (another fault)."};
	static const struct family all = {"perch_ports", "gauge",
		"Number of ports, by readiness: ready, one of the causes of "
		"perch_port_unready, or unknown. The readiness is unknown if a "
		"port sends no heartbeats to the nodes or is suspended, or if "
		"too few nodes respond."};
	size_t counts[READINESS_STATES] = {0};

	put_family(out, &unready);
	for (size_t i = 0; i < count; i++) {
		enum readiness_state state = ports[i].verdict.state;

		counts[state]++;
		if (readiness_is_fault(state))
			put_sample(out, unready.name, 1, "port", ports[i].name,
				"cause", readiness_name(state), NULL);
	}

	put_family(out, &all);
	for (enum readiness_state i = 0; i < READINESS_STATES; i++)
		put_sample(out, all.name, (double)counts[i], "readiness",
			readiness_name(i), NULL);
}

static void put_ports(FILE *out, const struct web *web)
{
	static const struct family standby = {"perch_port_standby", "gauge",
		"1 for each port whose standby controller is waiting."};
	static const struct family second = {"perch_port_second_controller",
		"gauge",
		"1 for each port that has a second controller that is not a "
		"standby."};
	static const struct family waits = {"perch_landing_wait_seconds",
		"gauge",
		"Longest wait in seconds, for each port at which an aircraft "
		"waits in the air. A wait begins with a request to land, an "
		"emergency or a lost slot, and lasts until the aircraft is "
		"cleared or has landed."};
	size_t count = state_port_count(web->replay.state);
	struct port_numbers *ports = calloc(count + 1, sizeof(*ports));

	CHECK(ports != NULL);
	measure_ports(web, ports);
	put_readiness(out, ports, count);

	put_family(out, &standby);
	for (size_t i = 0; i < count; i++) {
		if (ports[i].verdict.has_standby)
			put_sample(out, standby.name, 1, "port", ports[i].name,
				NULL);
	}

	put_family(out, &second);
	for (size_t i = 0; i < count; i++) {
		if (ports[i].verdict.has_second)
			put_sample(out, second.name, 1, "port", ports[i].name,
				NULL);
	}

	put_family(out, &waits);
	for (size_t i = 0; i < count; i++) {
		if (ports[i].wait_ms > 0)
			put_sample(out, waits.name,
				(double)ports[i].wait_ms / 1000, "port",
				ports[i].name, NULL);
	}
	free(ports);
}

/* ---- the answer ---- */

static void put_forks(FILE *out, const struct model *model)
{
	static const struct family forks = {"perch_forks_total", "counter",
		"Number of forks: places where the nodes' chains have "
		"branched. "
		"A fork counts once, whatever its length."};
	put_family(out, &forks);
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (model->chain_names[chain][0] != '\0')
			put_sample(out, forks.name,
				(double)model->totals[chain].forks, "chain",
				model->chain_names[chain], NULL);
	}
}

static void put_info(FILE *out, const struct web *web)
{
	static const struct family info = {"perch_web_info", "gauge",
		"Always 1. The labels are the release of perch-web and the "
		"network's name."};

	put_family(out, &info);
	put_sample(out, info.name, 1, "release", PERCH_RELEASE, "network",
		web->monitor.model.network, NULL);
}

static void put_metrics(FILE *out, void *context)
{
	static const struct family transactions = {"perch_transactions_total",
		"counter",
		"Number of final transactions, by result: the label code is "
		"granted or a refusal code."};
	static const struct family operations = {"perch_operations_total",
		"counter",
		"Number of operations in final transactions, by result: the "
		"label code is granted or a refusal code."};
	const struct web *web = context;
	const struct metrics *metrics = &web->metrics;
	const char *chain =
		model_chain_name(&web->monitor.model, web->monitor.chain);

	put_network(out, web);
	put_nodes(out, web);
	put_forks(out, &web->monitor.model);
	put_limits(out, web->replay.state);
	put_evaluators(out, web);
	put_ports(out, web);
	put_codes(out, &transactions, chain, metrics->transactions);
	put_codes(out, &operations, chain, metrics->operations);
	put_final_times(out, metrics, chain);
	put_info(out, web);
}

static void serve_metrics(struct http_request *request)
{
	http_respond_metrics(request, put_metrics);
}

const struct web_route routes_metrics[] = {
	{{"GET", "/metrics"}, serve_metrics, .is_public = true},
	{{0}},
};
