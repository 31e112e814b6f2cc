/* wallet/commands/limits.c -- `limits`: print how much the network may hold.
 *
 * The numbers are those of the nodes' status, which has no proof.
 */
#include "wallet/lookup.h"

#include <stdio.h>

#include "client/host.h"
#include "service/limit_use.h"

enum { STATUS_MS = 2000 };

struct limits_report {
	bool has_answer;
	uint64_t height; /* the furthest node's, which has reported `uses` */
	struct limit_use uses[LIMIT_KINDS];
	uint64_t memory_short[PERCH_NODES_MAX]; /* bytes */
};

static void take_status(
	void *context, size_t node, const struct perch_chain_status *chain)
{
	struct limits_report *report = context;

	report->memory_short[node] = perch_status_number(chain, "memory_short");
	if (report->has_answer && chain->height <= report->height)
		return;

	report->has_answer = true;
	report->height = chain->height;
	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		const struct limit_kind *kind = &limit_kinds[i];

		report->uses[i] = (struct limit_use){kind,
			perch_status_number(chain, kind->name),
			perch_status_number(chain, kind->limit_name)};
	}
}

static void print_json(
	const struct wallet *wallet, const struct limits_report *report)
{
	struct json json = wallet_json();

	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		json_object(&json, limit_kinds[i].name);
		json_number(&json, "taken", (int64_t)report->uses[i].taken);
		json_number(&json, "limit", (int64_t)report->uses[i].limit);
		json_bool(&json, "near", limit_is_near(report->uses[i]));
		json_end(&json);
	}

	json_array(&json, "small_nodes");
	for (size_t i = 0; i < wallet->network->node_count; i++) {
		if (report->memory_short[i] > 0)
			json_text(&json, NULL, wallet->network->nodes[i].name);
	}
	json_end(&json);
	wallet_json_print(&json);
}

static void print_text(
	const struct wallet *wallet, const struct limits_report *report)
{
	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		struct limit_use use = report->uses[i];

		printf("%-12s %7llu / %llu\n", use.kind->name,
			(unsigned long long)use.taken,
			(unsigned long long)use.limit);
		if (limit_is_near(use) && use.limit < use.kind->max)
			printf(wallet_localize(wallet,
				       "  nearly full; the authority can run "
				       "`perch-wallet set-limits --%s N`\n"),
				use.kind->name);
		else if (limit_is_near(use))
			printf("  %s\n",
				wallet_localize(wallet,
					"nearly full, and this limit cannot be "
					"raised any further"));
	}

	for (size_t i = 0; i < wallet->network->node_count; i++) {
		if (report->memory_short[i] > 0)
			printf(wallet_localize(wallet,
				       "%s has too little memory for "
				       "these limits; its log shows "
				       "how much it needs\n"),
				wallet->network->nodes[i].name);
	}
}

static int run_command(struct wallet *wallet)
{
	struct limits_report report = {0};
	struct perch_event event;

	wallet_open(wallet, NEED_NODES | NEED_EVERY_NODE);
	int code = lookup_head(wallet, false, &event);
	if (code != EXIT_GRANTED)
		return wallet_close(wallet, code);

	if (!lookup_all_statuses(wallet, STATUS_MS, take_status, &report))
		return wallet_close(wallet, EXIT_UNKNOWN);

	if (!report.has_answer)
		code = wallet_print_error(wallet, EXIT_UNKNOWN, "timeout",
			wallet_localize(wallet, "no node has sent its status "
						"in time; try again"));
	else if (wallet->json)
		print_json(wallet, &report);
	else
		print_text(wallet, &report);
	return wallet_close(wallet, code);
}

const struct command command_limits = {
	.name = "limits",
	.group = GROUP_ASK,
	.summary = "show the network's capacity limits and their use",
	.doc = "Show how many live reservations, ports and operators the "
	       "network has, and how many it may have. The command also lists "
	       "each node that has too little memory for these limits. The "
	       "authority can raise the limits with set-limits.",
	.examples = "  perch-wallet limits",
	.run = run_command,
};
