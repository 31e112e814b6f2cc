/* observer/report.c -- `--status` and `--may-stop`: query every node, and print
 * the result as text or JSON.
 */
#include "observer.h"

#include <stdio.h>

#include "client/host.h"
#include "clock/clock.h"
#include "config/engine_names.h"
#include "monitor/ahead.h"
#include "monitor/describe.h"
#include "monitor/engine.h"
#include "monitor/node_names.h"
#include "monitor/replay_cache.h"
#include "service/limit_use.h"

enum { REPORT_BYTES = 256 << 10 };

static void report_json(const struct monitor *monitor, struct quorum quorum)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	const struct model *model = &monitor->model;
	struct protocol_offer offer = progress_protocol(model, network);
	char text[PROGRESS_TEXT_SIZE];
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
		describe_text(&json, "fault", up ? progress_fault(node) : NULL);
		json_bool(&json, "may_stop",
			progress_may_stop(model, text, network, i, false));
		json_end(&json);
	}
	json_end(&json);

	json_object(&json, "final");
	json_number(&json, "signatures_needed", (int64_t)quorum.needed);
	json_number(&json, "voters", (int64_t)quorum.voters);
	json_number(&json, "voters_up", (int64_t)quorum.up);
	json_end(&json);

	json_bool(&json, "stalled", progress_is_stalled(model));
	json_object(&json, "protocol");
	json_number(&json, "version", (int64_t)offer.version);
	json_number(&json, "planned", (int64_t)offer.planned);
	json_number(&json, "available", (int64_t)offer.available);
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
			const char *silent = progress_fault(node);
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
 * run without progress are missing, too: the table shows why. Without a
 * quorum, all running voters are alone, which is not their fault. */
static void report_quorum(const struct monitor *monitor, struct quorum quorum)
{
	bool is_leaderless = monitor_is_leaderless(monitor, 0);
	bool is_stalled = progress_is_stalled(&monitor->model);
	const struct observed_node *fetching =
		progress_find_fetching(&monitor->model, SIZE_MAX);
	size_t alone = quorum.up < quorum.needed ? quorum.alone : 0;
	size_t down = quorum.voters - quorum.up - alone;
	bool has_weights = report_weights(monitor);

	printf("\nFinal needs %zu of %zu %s; ", quorum.needed, quorum.voters,
		has_weights ? "votes" : "signatures");
	/* Scripts wait for "all voters are up" before they stop the next node.
	 */
	if (down == 0 && alone == 0 && fetching != NULL)
		printf("%s still fetches old blocks", fetching->name);
	else if (down == 0)
		printf(is_stalled || alone > 0 ? "all voters answer"
					       : "all voters are up");
	else
		printf("%zu %s%s missing", down, has_weights ? "vote" : "voter",
			down == 1 ? " is" : "s are");

	if (alone > 0 && quorum.up + alone >= quorum.needed)
		printf(", %s links between voters are cut",
			down == 0 ? "but" : "and");
	else if (quorum.up >= quorum.needed && is_leaderless)
		printf(", but no node leads");
	else if (quorum.up >= quorum.needed && is_stalled)
		printf(", but transactions wait");
	printf("%s.\n", quorum.up < quorum.needed || is_leaderless || is_stalled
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
			"perch-observer: the clock of %s is %llu s %s the "
			"clocks of the other nodes; that node does not lead "
			"until its clock is corrected\n",
			node->name, (unsigned long long)(ahead + behind) / 1000,
			ahead > 0 ? "ahead of" : "behind");

	if (unconfirmed)
		fprintf(stderr,
			"perch-observer: the clock of %s may be far ahead; "
			"that node does not lead until a time service has "
			"synchronised the clock, or until 30 s have passed\n",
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
			"perch-observer: packets of %llu bytes are lost on the "
			"way from %s to another node. Run perch-node doctor on "
			"the sending node's machine for the fix\n",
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
			"exist, so its report is ignored. Install the same "
			"release on that node as on the other nodes, or "
			"replace the node\n",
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
				"the network's limits; the node's log shows "
				"how much it needs\n",
				node->name);
	}
}

/* Print which nodes are up without progress, and whether the network is. Return
 * false if any is. */
static bool report_progress(const struct model *model)
{
	char text[PROGRESS_TEXT_SIZE];
	bool good = !progress_is_stalled(model);

	if (!good)
		fprintf(stderr, "perch-observer: " PROGRESS_STALLED_TEXT "\n");
	for (size_t i = 0; i < model->node_count; i++) {
		if (!progress_explain(model, text, &model->nodes[i]))
			continue;
		fprintf(stderr, "perch-observer: %s\n", text);
		good = false;
	}
	return good;
}

/* Print which running nodes may be stopped, and a possible upgrade. */
static void report_advice(const struct monitor *monitor)
{
	const struct perch_network *network = perch_network_of(monitor->client);
	const struct model *model = &monitor->model;
	char text[PROGRESS_TEXT_SIZE];
	size_t count = 0;

	for (size_t i = 0; i < model->node_count; i++) {
		if (model->nodes[i].liveness == LIVENESS_UP &&
			progress_may_stop(model, text, network, i, false))
			printf("%s%s",
				count++ == 0 ? "You may stop one of these "
					       "nodes now: "
					     : ", ",
				model->nodes[i].name);
	}
	puts(count > 0 ? "."
		       : "Stop no node now; --may-stop NODE prints the "
			 "reason.");

	if (progress_explain_protocol(text, progress_protocol(model, network)))
		puts(text);
}

int report_may_stop(
	struct observer *observer, const struct options *options, bool as_json)
{
	struct monitor *monitor = &observer->monitor;
	const struct perch_network *network = perch_network_of(monitor->client);
	const char *name = options_text(options, "may-stop");
	char text[PROGRESS_TEXT_SIZE], buffer[2 * PROGRESS_TEXT_SIZE];

	if (!monitor_survey(monitor))
		return 3;
	print_alarm(observer);
	size_t node = node_names_find(options, network, name, false);
	bool may_stop = progress_may_stop(&monitor->model, text, network, node,
		options_flag(options, "keep-disk"));

	if (as_json) {
		struct json json = json_of(buffer, sizeof(buffer));

		json_object(&json, NULL);
		json_text(&json, "node", name);
		json_bool(&json, "may_stop", may_stop);
		json_text(&json, "text", text);
		json_end(&json);
		if (json_print(&json, stdout) != ERR_OK)
			return 3;
	} else {
		printf("%s.\n", text);
	}
	return may_stop ? 0 : monitor->answered ? 1 : 3;
}

int report_status(struct observer *observer, bool as_json)
{
	const struct monitor *monitor = &observer->monitor;
	const struct model *model = &monitor->model;

	(void)monitor_survey(&observer->monitor);
	print_alarm(observer);

	struct quorum quorum = monitor_quorum(monitor);
	if (as_json)
		report_json(monitor, quorum);
	else
		report_table(model);
	if (!as_json && monitor->answered)
		report_quorum(monitor, quorum);
	if (!as_json)
		report_plans(model);
	if (!as_json && monitor->answered)
		report_advice(monitor);
	fflush(stdout);

	if (model->alarms > 0)
		return 1;
	if (!monitor->answered)
		return 3;
	if (!perch_network_of(monitor->client)->settled) {
		fprintf(stderr, "perch-observer: the nodes have not confirmed "
				"the current set of voters; if this persists, "
				"read the nodes' logs\n");
		return 1;
	}

	bool good = report_clocks(model);
	good &= report_progress(model);
	good &= report_lost_packets(model);
	good &= report_impossible(model);
	good &= report_replay_cache(model);
	report_limits(model);
	return good && quorum.up >= quorum.needed &&
			       !monitor_is_leaderless(monitor, 0)
		       ? 0
		       : 1;
}
