/* observer/report.c -- `--status`: query every node once, and print a table or
 * JSON.
 */
#include "observer.h"

#include <stdio.h>

#include "client/host.h"
#include "clock/clock.h"
#include "config/engine_names.h"
#include "monitor/ahead.h"
#include "monitor/describe.h"
#include "monitor/engine.h"
#include "monitor/model_update.h"
#include "monitor/replay_cache.h"
#include "service/limit_use.h"

enum {
	REPORT_BYTES = 256 << 10,
	MEMBERS_MS = 1000,
	ANSWER_MS = 1000, /* time limit for the nodes' answers */
	SLOW_MS = 10000,  /* the same if the link or name server is slow */
};

static void report_json(const struct model *model, struct quorum quorum)
{
	static char buffer[REPORT_BYTES];
	struct json json = json_of(buffer, sizeof(buffer));

	json_object(&json, NULL);
	json_array(&json, "nodes");
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		bool up = node->liveness == LIVENESS_UP;

		json_object(&json, NULL);
		json_text(&json, "name", node->name);
		json_bool(&json, "up", up);
		describe_text(
			&json, "role", up ? model_role(node->role) : NULL);

		json_array(&json, "chains");
		for (unsigned chain = 0; up && chain < CHAINS; chain++) {
			if (!node->chains[chain].is_reported)
				continue;
			json_object(&json, NULL);
			describe_chain(
				&json, model, chain, &node->chains[chain]);
			json_end(&json);
		}
		json_end(&json);

		json_number(&json, "mempool", up ? node->mempool : 0);
		json_number(&json, "peers", up ? node->peers : 0);
		json_end(&json);
	}
	json_end(&json);

	json_object(&json, "final");
	json_number(&json, "signatures_needed", (int64_t)quorum.needed);
	json_number(&json, "voters", (int64_t)quorum.voters);
	json_number(&json, "voters_up", (int64_t)quorum.up);
	json_end(&json);
	json_end(&json);

	enum err err = json_print(&json, stdout);
	if (err == ERR_FULL)
		fprintf(stderr, "perch-observer: %s\n", err_text(err));
}

/* Format a node's hashes per second: "11.8M", or "-" if it does not mine. */
static const char *rate_text(
	char out[12], const struct observed_chain *observed_chain)
{
	double rate =
		(double)observed_chain_number(observed_chain, "hash_rate");
	if (rate == 0)
		snprintf(out, 12, "-");
	else if (rate < 1e6)
		snprintf(out, 12, "%.1fk", rate / 1e3);
	else
		snprintf(out, 12, "%.1fM", rate > 1e12 ? 1e6 : rate / 1e6);
	return out;
}

/* Format the size of the blocks on a node's disk, and the limit above which it
 * deletes the oldest ones: "3.1/50 GB", or "3.1 GB" without a limit. */
static const char *size_text(
	char out[24], const struct observed_chain *observed_chain)
{
	double size =
		(double)observed_chain_number(observed_chain, "log_bytes") /
		1e9;
	double max =
		(double)observed_chain_number(observed_chain, "log_bytes_max") /
		1e9;
	if (max == 0)
		snprintf(out, 24, "%.1f GB", size);
	else
		snprintf(out, 24, "%.1f/%.3g GB", size, max);
	return out;
}

static void report_table(const struct model *model)
{
	printf("%-20s %-9s %-8s %10s %10s %-10s %-10s %7s %5s %8s %12s\n",
		"node", "role", "engine", "height", "final", "hash",
		"state root", "mempool", "peers", "hashes/s", "blocks");

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		if (node->liveness != LIVENESS_UP)
			printf("%-20s %-9s %s\n", node->name,
				node->is_hidden ? "hidden" : "down", node->why);
		else if (node->invented != 0)
			printf("%-20s %-9s false report\n", node->name,
				model_role(node->role));

		for (unsigned chain = 0; chain < CHAINS; chain++) {
			const struct observed_chain *observed_chain =
				&node->chains[chain];
			struct observed_engine engine =
				observed_chain_engine(observed_chain, chain);
			const char *silent = monitor_why_silent(node);
			char hash[11], root[11], rate[12], size[24];

			if (node->liveness != LIVENESS_UP ||
				!observed_chain->is_reported)
				continue;
			printf("%-20s %-9s %-8s %10llu %10llu %-10s %-10s "
			       "%7u %5u %8s %12s\n",
				node->name,
				silent ? silent : model_role(node->role),
				engine_name(engine.now),
				(unsigned long long)observed_chain->height,
				(unsigned long long)
					observed_chain->final_height,
				perch_hex(hash, &observed_chain->final_hash, 5),
				perch_hex(root, &observed_chain->state_root, 5),
				node->mempool, node->peers,
				rate_text(rate, observed_chain),
				size_text(size, observed_chain));
		}
	}
}

/* Print the weights of the voters, like "Weights: sky 5, sea 1." Return false
 * if each voter has one vote. */
static bool report_weights(const struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	char room[PERCH_NAME_MAX + 1];
	bool all_are_one = true;

	for (size_t i = 0; i < network->signer_count; i++)
		all_are_one &= network->weights[i] == 1;

	for (size_t i = 0; !all_are_one && i < network->signer_count; i++) {
		const char *name =
			monitor_name(monitor, &network->signers[i], room);
		printf("%s%s %u", i == 0 ? "\nWeights: " : ", ",
			name == NULL ? "?" : name, network->weights[i]);
	}
	if (!all_are_one)
		printf(".");
	return !all_are_one;
}

/* Print a line like "Final needs 4 of 5 signatures; 2 voters are missing:
 * nothing becomes final." If votes have weights, it counts votes. Voters that
 * are cut off from the others are missing, too: the table shows them as
 * "alone". */
static void report_quorum(const struct monitor *monitor, struct quorum quorum)
{
	bool is_leaderless = monitor_is_leaderless(monitor, 0);
	size_t down = quorum.voters - quorum.up;
	bool has_weights = report_weights(monitor);

	printf("\nFinal needs %zu of %zu %s; ", quorum.needed, quorum.voters,
		has_weights ? "votes" : "signatures");
	if (down == 0)
		printf("all voters are up");
	else
		printf("%zu %s%s missing", down, has_weights ? "vote" : "voter",
			down == 1 ? " is" : "s are");

	if (quorum.up >= quorum.needed && is_leaderless)
		printf(", but no node leads");
	printf("%s.\n", quorum.up < quorum.needed || is_leaderless
				? ": nothing becomes final"
				: "");
}

/* Print the planned changes of engines. */
static void report_plans(const struct model *model)
{
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		const struct observed_engine *engine = &model->engines[chain];
		if (engine->next_from > 0)
			printf("Planned: %s makes the blocks from %llu on.\n",
				engine_name(engine->next),
				(unsigned long long)engine->next_from);
	}
}

/* Return false if a node does not lead because of its clock, and print that. */
static bool report_clock(const struct observed_node *node)
{
	const struct observed_chain *observed_chain = model_first_chain(node);
	uint64_t ahead =
		observed_chain_number(observed_chain, "clock_ahead_ms");
	uint64_t behind =
		observed_chain_number(observed_chain, "clock_behind_ms");
	bool differs =
		observed_chain_number(observed_chain, "clock_wrong") != 0;
	bool unconfirmed =
		observed_chain_number(observed_chain, "clock_unconfirmed") != 0;

	if (differs)
		fprintf(stderr,
			"perch-observer: the clock of %s is %llu s %s those of "
			"the others; it does not lead until it is set\n",
			node->name, (unsigned long long)(ahead + behind) / 1000,
			ahead > 0 ? "ahead of" : "behind");

	if (unconfirmed)
		fprintf(stderr,
			"perch-observer: the clock of %s may be far ahead; it "
			"does not lead until a time service has synchronised "
			"the clock, or for half a minute\n",
			node->name);
	return !differs && !unconfirmed;
}

/* Print which nodes have a wrong clock, and whether the ledger's time is wrong.
 * Return false if anything is. */
static bool report_clocks(const struct model *model)
{
	char text[AHEAD_TEXT_SIZE];
	int64_t ahead = model_ahead(model, clock_wall());
	bool good = ahead == 0;
	if (!good)
		fprintf(stderr, "perch-observer: %s\n",
			ahead_text(text, ahead));
	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].liveness == LIVENESS_UP)
			good = report_clock(&model->nodes[i]) && good;
	}
	return good;
}

/* Print which nodes have a link that loses large packets. Return false if there
 * are any. */
static bool report_lost_packets(const struct model *model)
{
	bool good = true;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		uint64_t size = observed_chain_number(
			model_first_chain(node), "lost_packets");
		if (node->liveness != LIVENESS_UP || size == 0)
			continue;

		fprintf(stderr,
			"perch-observer: packets of %llu bytes vanish on the "
			"way from %s to another node. Run perch-node doctor "
			"there: it has the fix\n",
			(unsigned long long)size, node->name);
		good = false;
	}
	return good;
}

/* Print which nodes report blocks that cannot exist. Return false if there are
 * any. */
static bool report_impossible(const struct model *model)
{
	bool good = true;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		if (node->invented == 0)
			continue;
		fprintf(stderr,
			"perch-observer: %s reports block %llu, which cannot "
			"exist, so its report is ignored. Install the release "
			"of the other nodes there, or replace the node\n",
			node->name, (unsigned long long)node->invented);
		good = false;
	}
	return good;
}

/* Return false if the replay cache fills, and print that. */
static bool report_replay_cache(const struct model *model)
{
	char text[REPLAY_CACHE_TEXT_SIZE];
	unsigned percent = model_replay_cache_full(model);
	if (percent > 0)
		fprintf(stderr, "perch-observer: %s\n",
			replay_cache_text(text, percent));
	return percent == 0;
}

/* Return the chain of the running node that is furthest, or NULL. */
static const struct observed_chain *furthest_chain(const struct model *model)
{
	const struct observed_chain *best = NULL;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		const struct observed_chain *chain =
			&node->chains[model->chain];

		if (node->liveness == LIVENESS_UP && node->invented == 0 &&
			chain->is_reported &&
			(best == NULL ||
				chain->final_height > best->final_height))
			best = chain;
	}
	return best;
}

/* Warn of limits that are near, and of nodes that are too small for them. The
 * network works all the same, so the exit code stays. */
static void report_limits(const struct model *model)
{
	const struct observed_chain *chain = furthest_chain(model);
	char text[LIMIT_TEXT_SIZE];

	for (size_t i = 0; chain != NULL && i < LIMIT_KINDS; i++) {
		const struct limit_kind *kind = &limit_kinds[i];
		struct limit_use use = {kind,
			observed_chain_number(chain, kind->name),
			observed_chain_number(chain, kind->limit_name)};

		if (limit_is_near(use))
			fprintf(stderr, "perch-observer: %s\n",
				limit_text(text, use));
	}

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];

		if (node->liveness == LIVENESS_UP &&
			observed_chain_number(&node->chains[model->chain],
				"memory_short") > 0)
			fprintf(stderr,
				"perch-observer: %s has too little memory for "
				"the network's limits; its log says how much "
				"it needs\n",
				node->name);
	}
}

/* Wait up to 1 s for the network's current list of nodes. Return false if a
 * signal ends the wait. */
static bool await_members(struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	struct perch_event event;
	time_ms until = clock_monotonic() + MEMBERS_MS, now;
	while (!network->settled && (now = clock_monotonic()) < until) {
		if (perch_next(monitor->client, &event, until - now))
			monitor_event(monitor, &event);
		if (event.type == PERCH_EVENT_WAKE)
			return false;
	}
	return true;
}

/* Ask those of these nodes (one bit each) that have not answered yet. Return
 * false if a signal ends the wait. */
static bool ask_nodes(struct observer *observer, uint64_t nodes)
{
	struct monitor *monitor = &observer->monitor;
	struct perch_event event;

	for (size_t i = 0; i < monitor->model.node_count; i++) {
		uint64_t request;
		if ((nodes >> i & 1) != 0 &&
			monitor->model.nodes[i].liveness == LIVENESS_UNKNOWN &&
			perch_ask_status(monitor->client, i, &request) ==
				PERCH_OK)
			monitor->unanswered++;
	}

	while (monitor->unanswered > 0) {
		perch_next(monitor->client, &event, -1);
		if (event.type == PERCH_EVENT_WAKE)
			return false;
		if (event.request == 0)
			continue;
		monitor_event(monitor, &event);
		print_alarm(observer);
	}
	return true;
}

/* Return the nodes that may answer if they get more time, one bit each. */
static uint64_t find_late(const struct monitor *monitor)
{
	uint64_t late = 0;
	if (!monitor->answered && perch_is_reached(monitor->client))
		return UINT64_MAX;
	for (size_t i = 0; i < monitor->model.node_count; i++) {
		if (perch_is_resolving(monitor->client, i))
			late |= UINT64_C(1) << i;
	}
	return late;
}

static void ask_all_nodes(struct observer *observer)
{
	struct monitor *monitor = &observer->monitor;
	struct perch_node_info info;

	if (!ask_nodes(observer, UINT64_MAX))
		return;

	uint64_t late = find_late(monitor);
	if (late != 0) {
		perch_set_timeout(monitor->client, SLOW_MS);
		if (!ask_nodes(observer, late))
			return;
	}

	for (size_t i = 0; i < monitor->model.node_count; i++) {
		if (monitor->model.nodes[i].liveness != LIVENESS_UP &&
			perch_node_at(monitor->client, (int)i, &info))
			model_link(&monitor->model, i, false,
				info.link == PERCH_UP ? "does not answer"
				: info.why[0] != '\0' ? info.why
						      : "no answer",
				clock_wall());
	}
}

int report_status(struct observer *observer, bool as_json)
{
	const struct monitor *monitor = &observer->monitor;
	const struct model *model = &monitor->model;

	perch_set_timeout(monitor->client, ANSWER_MS);
	ask_all_nodes(observer);
	if (monitor->answered && await_members(&observer->monitor))
		ask_all_nodes(observer);
	print_alarm(observer);

	struct quorum quorum = monitor_quorum(monitor);
	if (as_json)
		report_json(model, quorum);
	else
		report_table(model);
	if (!as_json && monitor->answered)
		report_quorum(monitor, quorum);
	if (!as_json)
		report_plans(model);
	fflush(stdout);

	if (model->alarms > 0)
		return 1;
	if (!monitor->answered)
		return 3;
	if (!perch_network_of(monitor->client)->settled) {
		fprintf(stderr,
			"perch-observer: no node says who votes now; look at "
			"the nodes' logs if it stays so\n");
		return 1;
	}

	bool good = report_clocks(model);
	good &= report_lost_packets(model);
	good &= report_impossible(model);
	good &= report_replay_cache(model);
	report_limits(model);
	return good && quorum.up >= quorum.needed &&
			       !monitor_is_leaderless(monitor, 0)
		       ? 0
		       : 1;
}
