/* wallet/commands/watch.c -- `watch`: print every operation of each new final
 * block, and its result. With --json, a line for the block follows.
 *
 * The blocks are verified, and come in order without gaps. One reachable node
 * is enough.
 */
#include "wallet/wallet.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "monitor/describe.h"
#include "wallet/names.h"
#include "service/output.h"

static const struct setting own[] = {
	{"height", "N", "first block to print (default: the next new one)",
		"0"},
	{"port", "NAME", "print only operations at this port"},
	{0},
};

enum { FINAL_IDS_MAX = 4096 };

/* This wallet's newest final transactions. A node's message about an earlier
 * step can arrive after the final block, and must not be printed then. */
static struct {
	struct perch_id ids[FINAL_IDS_MAX];
	size_t count; /* all so far; a new id replaces the oldest */
} finals;

static bool is_final(const struct perch_id *id)
{
	for (size_t i = 0; i < finals.count && i < FINAL_IDS_MAX; i++) {
		if (memcmp(&finals.ids[i], id, sizeof(*id)) == 0)
			return true;
	}
	return false;
}

static bool is_own(const struct wallet *wallet, const struct perch_key *key)
{
	struct perch_key self = perch_self(wallet->client);

	return memcmp(key, &self, sizeof(self)) == 0;
}

static const char *kind_name(unsigned kind)
{
	const struct op_kind *found = op_find(perch_op_newest(kind));

	return found == NULL ? "?" : found->name;
}

/* Print the rest of an operation that makes or ends a stop or closure. */
static void print_restriction(const struct wallet *wallet,
	const struct perch_block_tx *tx, const struct perch_op *op,
	const struct perch_outcome *outcome)
{
	unsigned number = describe_restriction_number(op, outcome);
	char signer[9];

	if (number == 0)
		return;
	output_line(
		wallet_localize(wallet, "    pad %s, number %u, key %s%s%s%s"),
		op->pad[0] != '\0' ? op->pad : "*", number,
		perch_hex(signer, &tx->wallet, 4),
		op->override ? ", override" : "",
		op->reason[0] != '\0' ? ": " : "", op->reason);
}

static void print_op(const struct wallet *wallet,
	const struct perch_block *block, const struct perch_block_tx *tx,
	const struct perch_op *op, const struct perch_outcome *outcome)
{
	bool has_slot = outcome->has_slot;
	int64_t start = has_slot ? outcome->start : op->start;
	char hex[33], when[160];
	struct json json;

	perch_hex(hex, &tx->id, sizeof(tx->id));
	if (!wallet->json) {
		printf("%" PRIu64 "  %s  %s: %s  %s %s\n", block->height, hex,
			kind_name(op->kind), perch_refusal_name(outcome->code),
			has_slot ? outcome->port : op->port,
			start == 0
				? ""
				: wallet_format_slot(when,
					  has_slot ? outcome->pad : op->pad,
					  start,
					  has_slot ? outcome->end : op->end));
		print_restriction(wallet, tx, op, outcome);
		fflush(stdout);
		return;
	}
	json = wallet_json();
	json_number(&json, "height", (int64_t)block->height);
	json_number(&json, "time", block->time);
	json_text(&json, "id", hex);
	json_hex(&json, "wallet", view_of(&tx->wallet, sizeof(tx->wallet)));
	json_text(&json, "op", kind_name(op->kind));
	describe_restriction(&json, op, outcome);
	json_array(&json, "receipts");
	wallet_json_outcome(wallet, &json, outcome);
	json_end(&json);
	wallet_json_print(&json);
}

/* Print a line that ends the block, also of an empty one. So a script sees that
 * it has all blocks, and everything in them. */
static void print_block_end(const struct perch_block *block)
{
	struct json json = wallet_json();

	json_number(&json, "height", (int64_t)block->height);
	json_number(&json, "time", block->time);
	json_hex(&json, "hash", view_of(&block->hash, sizeof(block->hash)));
	json_hex(&json, "parent",
		view_of(&block->parent, sizeof(block->parent)));
	json_number(&json, "txs", (int64_t)block->tx_count);
	wallet_json_print(&json);
}

static void print_block(
	const struct wallet *wallet, const struct perch_block *block)
{
	const char *port = wallet_text(wallet, "port");

	for (size_t i = 0; i < block->tx_count; i++) {
		struct perch_block_tx tx;
		struct perch_op op;
		struct perch_outcome outcome;

		if (!perch_block_tx_at(block, i, &tx))
			continue;
		if (is_own(wallet, &tx.wallet))
			finals.ids[finals.count++ % FINAL_IDS_MAX] = tx.id;
		for (size_t j = 0; j < tx.op_count; j++) {
			if (!perch_block_op_at(block, i, j, &op, &outcome))
				continue;
			if (port == NULL || strcmp(port, op.port) == 0 ||
				strcmp(port, outcome.port) == 0)
				print_op(wallet, block, &tx, &op, &outcome);
		}
	}
	if (wallet->json)
		print_block_end(block);
}

/* Print changes of this wallet's transactions that are not final yet:
 * "ordered", or "reverted" if the block was. */
static void print_steps(
	const struct wallet *wallet, const struct perch_tx_hint *hint)
{
	for (size_t i = 0; i < hint->steps_count; i++) {
		enum perch_status status = hint->steps[i].status;
		const char *code = perch_refusal_name(hint->steps[i].code);
		char hex[33];
		struct json json;

		if (status == PERCH_FINAL || status == PERCH_UNKNOWN ||
			!is_own(wallet, &hint->steps[i].wallet) ||
			is_final(&hint->steps[i].id))
			continue;
		if (status == PERCH_RECEIVED)
			code = "reverted";
		perch_hex(hex, &hint->steps[i].id, sizeof(struct perch_id));
		if (!wallet->json) {
			printf("%" PRIu64 "  %s  %s: %s\n",
				hint->steps[i].height, hex,
				perch_status_name(status), code);
			fflush(stdout);
			continue;
		}
		json = wallet_json();
		json_number(&json, "height", (int64_t)hint->steps[i].height);
		json_text(&json, "id", hex);
		json_text(&json, "status", perch_status_name(status));
		json_text(&json, "code", code);
		json_text(&json, "chain",
			perch_chain_name(wallet->network, hint->chain));
		wallet_json_print(&json);
	}
}

/* Subscribe to a node's messages about transactions. `next`: `*node` went down,
 * so subscribe to the node after it. */
static void subscribe(struct wallet *wallet, size_t *node, bool next)
{
	size_t count = wallet->network->node_count;

	for (size_t i = 0; i < count; i++) {
		if (next &&
			perch_subscribe(wallet->client, *node, 0) != PERCH_OK)
			return;
		if (next)
			*node = (*node + 1) % count;
		next = true;
		perch_prefer(wallet->client, *node);
		if (perch_subscribe(wallet->client, *node, PERCH_TOPIC_TX) ==
			PERCH_OK)
			return;
	}
}

static void skip(void *context)
{
	const struct wallet *wallet = context;
	if (wallet->client != NULL)
		perch_skip(wallet->client);
}

static int run_command(struct wallet *wallet)
{
	struct perch_event event;
	struct perch_node_info info;
	uint64_t height;
	size_t node = 0;
	bool steps;

	height = options_number(&wallet->options, "height", 0, INT64_MAX);
	wallet_open(wallet, NEED_NODES);
	names_check_filter(wallet);
	output_on_blocked(skip, wallet);
	if (perch_follow(wallet->client, height, NULL) != PERCH_OK)
		return wallet_close(wallet, EXIT_USAGE);

	steps = wallet->wait == PERCH_ORDERED;
	if (steps && wallet_text(wallet, "node") != NULL)
		node = wallet_node(wallet, wallet_text(wallet, "node"));
	if (steps)
		subscribe(wallet, &node, false);

	for (;;) {
		perch_next(wallet->client, &event, -1);
		if (steps && event.type == PERCH_EVENT_HINT_TX &&
			event.tx_hint->chain == wallet->network->chain)
			print_steps(wallet, event.tx_hint);
		if (steps && event.type == PERCH_EVENT_NODE &&
			event.node == (int)node &&
			perch_node_at(wallet->client, event.node, &info) &&
			info.link == PERCH_DOWN)
			subscribe(wallet, &node, true);

		if (event.type == PERCH_EVENT_BLOCK)
			print_block(wallet, event.block);
		else if (event.type == PERCH_EVENT_STALLED)
			fprintf(stderr, "%s: %s: %s\n", wallet->program,
				event.failure->code,
				wallet_failure_text(
					wallet, event.err, event.failure));
		else if (event.type == PERCH_EVENT_WAKE)
			return wallet_close(wallet, EXIT_GRANTED);
		if (ferror(stdout))
			return wallet_close(wallet, EXIT_GRANTED);
	}
}

const struct command command_watch = {
	.name = "watch",
	.group = GROUP_ASK,
	.summary = "print the operations of new final blocks",
	.doc = "Print every operation of each new final block. Blocks are "
	       "verified, and none is left out. With --json, each block ends "
	       "with a line that contains its height and hash. With --wait "
	       "ordered, also print this wallet's transactions before they are "
	       "final: as ordered, and again as reverted if their block is "
	       "reverted.",
	.examples = "  perch-wallet watch\n"
		    "  perch-wallet watch --height 1 --json\n"
		    "  perch-wallet watch --wait ordered",
	.settings = own,
	.run = run_command,
};
