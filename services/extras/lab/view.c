/* lab/view.c -- one moment of a run as JSON, for the page. */
#include "lab.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/refusal.h"
#include "gen/peer.h"
#include "text/json.h"

enum {
	HEIGHTS_MAX = 100,
	BLOCKS_MAX = 300,
	MESSAGES_MAX = 400,
	REQUESTS_MAX = 12
};

static void write_count(struct json *json, const char *name, uint64_t number)
{
	json_number(json, name, (int64_t)number);
}

/* Nodes are A to G, etcd is Z, and the wallets are W. */
static void write_party(struct json *json, const char *name, uint32_t number)
{
	char letter[2] = {number == LAB_ETCD ? 'Z' : 'W'};
	if (number < LAB_NODES_MAX)
		letter[0] = (char)('A' + number);
	if (number == UINT32_MAX)
		json_null(json, name);
	else
		json_text(json, name, letter);
}

static void write_hash(
	struct json *json, const char *name, const struct hash *hash)
{
	if (hash)
		json_hex(json, name, view_of(hash->bytes, 5));
	else
		json_null(json, name);
}

static const struct hash *hash_of(const struct sim_block *block)
{
	return block ? &block->ref.hash : NULL;
}

static uint32_t proposer_of(
	const struct lab *lab, const struct sim_block *block)
{
	uint32_t number = 0;
	while (!key_equal(
		&lab->setup.nodes[number].key, &block->ref.header.proposer))
		number++;
	return number;
}

/* ---- nodes and blocks ---- */

static void write_links(
	struct json *json, const struct sim_world *world, uint32_t number)
{
	json_array(json, "links");
	for (uint32_t i = 0; i < world->node_count; i++) {
		if (i != number && !world->net.links[number][i].cut)
			write_party(json, NULL, i);
	}
	if (world->options->engine->is_ordered_outside &&
		!world->etcd.links[number].cut)
		write_party(json, NULL, LAB_ETCD);
	json_end(json);
}

static void write_node(
	struct json *json, const struct lab *lab, uint32_t number)
{
	static const char *const roles[] = {
		"follower", "candidate", "leader", "learner", "miner", "voter"};
	const struct sim_world *world = &lab->world;
	const struct sim_node *node = &world->nodes[number];
	const struct lab_node *seen = &lab->watch.nodes[number];
	enum lie_way way = world->lies.ways[number];
	uint64_t score = 0;

	for (uint64_t height = 1; height <= world->checker.final_tip; height++)
		score += proposer_of(lab, world->checker.final[height]) ==
			 number;

	json_object(json, NULL);
	write_party(json, "node", number);
	json_bool(json, "up", seen->up);
	json_number(json, "since", seen->down_us);
	json_text(json, "role", roles[node->status.role]);
	write_count(json, "term", node->status.term);

	write_hash(json, "tip", hash_of(seen->tip));
	write_count(json, "height", node->disk.written.tip);
	write_count(json, "final", node->status.final);
	write_links(json, world, number);

	if (way == LIE_NO)
		json_null(json, "lie");
	else
		json_text(json, "lie", lab_lie_words[way]);
	json_number(json, "clock", node->wall_us / 1000000);
	json_bool(json, "recovers", node->disk.written.must_recover);
	write_count(json, "score", score);
	write_count(json, "share",
		lab->link.engine->mines ? 100 / world->node_count : 0);

	if (seen->vote) {
		json_object(json, "vote");
		write_count(json, "height", seen->vote->ref.header.height);
		write_hash(json, "hash", hash_of(seen->vote));
		json_end(json);
	} else {
		json_null(json, "vote");
	}
	json_end(json);
}

static void write_block(
	struct json *json, const struct lab *lab, const struct lab_block *seen)
{
	const struct header *header = &seen->block->ref.header;
	char signers[LAB_NODES_MAX + 1] = "", *at = signers;
	for (int i = 0; i < LAB_NODES_MAX; i++) {
		if (seen->signers >> i & 1)
			*at++ = (char)('A' + i);
	}
	json_object(json, NULL);
	write_hash(json, "hash", hash_of(seen->block));
	write_count(json, "height", header->height);
	write_hash(json, "parent", header->height > 1 ? &header->parent : NULL);
	write_party(json, "by", proposer_of(lab, seen->block));
	write_count(json, "txs", seen->block->tx_count);
	json_text(json, "signers", signers);
	json_bool(json, "forged", seen->is_forged);
	json_end(json);
}

static void write_chain(struct json *json, const struct lab *lab)
{
	const struct lab_watch *watch = &lab->watch;
	const struct checker *checker = &lab->world.checker;
	uint64_t top = 0;
	size_t first = watch->block_count > BLOCKS_MAX
			       ? watch->block_count - BLOCKS_MAX
			       : 0;

	for (size_t i = 0; i < watch->block_count; i++) {
		if (top < watch->blocks[i].block->ref.header.height)
			top = watch->blocks[i].block->ref.header.height;
	}

	write_count(json, "top", top);
	write_count(json, "final", checker->final_tip);
	write_hash(json, "final_hash",
		checker->final_tip > 0
			? hash_of(checker->final[checker->final_tip])
			: NULL);

	json_array(json, "blocks");
	for (size_t i = first; i < watch->block_count; i++) {
		if (watch->blocks[i].block->ref.header.height + HEIGHTS_MAX >
			top)
			write_block(json, lab, &watch->blocks[i]);
	}
	json_end(json);
}

/* ---- messages ---- */

/* True for the first four kinds of a raft_message (schemas/peer.cddl). */
static bool is_election(const struct lab *lab, const struct packet *packet)
{
	struct raft_message message;
	struct view bytes = view_of(packet->message, packet->message_size);
	return lab->link.engine->leads &&
	       raft_message_decode(&message, bytes) == ERR_OK &&
	       message.kind <= 4;
}

static const char *kind_of(const struct lab *lab, const struct packet *packet)
{
	if (packet->kind == PACKET_PRECOMMIT || packet->kind == PACKET_PREVOTE)
		return "vote";
	if (packet->kind == PACKET_SUBMIT || packet->kind == PACKET_FORWARD)
		return "request";
	if (packet->kind == PACKET_ANSWER)
		return "answer";
	if (packet->block_count > 0)
		return "block";
	return is_election(lab, packet) ? "election" : "other";
}

static void write_message(
	struct json *json, const struct lab *lab, const struct sim_plan *plan)
{
	const struct packet *packet =
		plan->kind == PLAN_PACKET ? plan->what : NULL;
	bool to_etcd = plan->kind == PLAN_ETCD;
	json_object(json, NULL);
	write_party(json, "from",
		packet    ? packet->from
		: to_etcd ? plan->who
			  : LAB_ETCD);
	write_party(json, "to", to_etcd ? LAB_ETCD : plan->who);
	json_number(json, "sent", plan->sent_us);
	json_number(json, "arrives", plan->at_us);
	json_text(json, "kind",
		packet            ? kind_of(lab, packet)
		: plan->value > 0 ? "block"
				  : "other");
	json_bool(json, "false", packet && packet->is_false);
	json_end(json);
}

static void write_messages(struct json *json, const struct lab *lab)
{
	const struct plan_queue *plans = &lab->world.plans;
	json_array(json, "messages");
	for (size_t i = 0, count = 0; i < plans->count && count < MESSAGES_MAX;
		i++) {
		if (plans->items[i].sent_us != 0) {
			write_message(json, lab, &plans->items[i]);
			count++;
		}
	}
	json_end(json);
}

/* ---- ports and requests ---- */

static void write_ports(struct json *json, const struct genesis *genesis)
{
	json_array(json, "ports");
	for (size_t i = 0; i < genesis->port_count; i++) {
		json_object(json, NULL);
		json_view(json, "name", genesis->ports[i].name);
		json_array(json, "pads");
		for (size_t k = 0; k < genesis->ports[i].pads_count; k++) {
			json_object(json, NULL);
			json_view(json, "name", genesis->ports[i].pads[k].name);
			json_bool(json, "open", true);
			json_array(json, "stops");
			json_end(json);
			json_array(json, "closures");
			json_end(json);
			json_end(json);
		}
		json_end(json);
		json_end(json);
	}
	json_end(json);
}

static void write_window(struct json *json, const struct lab *lab,
	const struct lab_request *request)
{
	const struct genesis *genesis = lab->setup.genesis;
	const struct record_port *port = &genesis->ports[request->port];
	for (size_t i = 0; i < genesis->party_count; i++) {
		if (key_equal(&genesis->parties[i].key,
			    &request->tx->view.body.wallet))
			json_view(json, "operator", genesis->parties[i].name);
	}
	json_view(json, "port", port->name);
	json_view(json, "pad", port->pads[request->pad].name);
	json_number(json, "start", request->start);
	json_number(json, "end", request->end);
}

/* The checker's ledger has executed the final blocks, and no others. */
static void write_reservations(struct json *json, const struct lab *lab)
{
	const struct state *state = lab->world.checker.ledger.state;
	json_array(json, "reservations");
	for (size_t i = 0; i < lab->requests.count; i++) {
		const struct lab_request *request = &lab->requests.items[i];
		struct record_reservation record;
		if (request->is_cancel ||
			!state_reservation(
				state, &request->reservation, &record))
			continue;
		json_object(json, NULL);
		json_hex(
			json, "reservation", view_of(&request->reservation, 5));
		write_window(json, lab, request);
		json_text(json, "state", "confirmed");
		json_end(json);
	}
	json_end(json);
}

/* Return the height at which some node's log has this open request, or 0. */
static uint64_t ordered_at(
	const struct sim_world *world, const struct sim_tx *tx)
{
	for (size_t i = 0; i < world->node_count; i++) {
		uint64_t height = world->checker.final_tip;
		const struct sim_block *block;
		while ((block = disk_written(
				&world->nodes[i].disk, ++height))) {
			for (size_t k = 0; k < block->tx_count; k++) {
				if (block->txs[k] == tx)
					return height;
			}
		}
	}
	return 0;
}

static void write_outcome(struct json *json, const struct lab *lab,
	const struct lab_request *request)
{
	static struct receipt receipt;
	const struct sim_tx *tx = request->tx;

	if (!tx->final) {
		uint64_t height = ordered_at(&lab->world, tx);
		json_text(json, "state",
			height > 0                     ? "ordered"
			: lab_is_expired(lab, request) ? "expired"
						       : "waiting");
		write_count(json, "height", height);
		json_null(json, "code");
		json_null(json, "took");
		return;
	}

	enum err err =
		receipt_decode(&receipt, tx->final->receipts[tx->final_index]);
	CHECK(err == ERR_OK);

	json_text(json, "state", "final");
	write_count(json, "height", tx->final->ref.header.height);
	json_text(json, "code",
		refusal_name((enum refusal)(receipt.ops_count > 0
						    ? receipt.ops[0].code
						    : receipt.code)));
	json_number(json, "took", request->took_us);
}

static void write_requests(struct json *json, const struct lab *lab)
{
	size_t count = lab->requests.count;
	json_array(json, "requests");
	for (size_t i = count; i-- > 0 && i + REQUESTS_MAX >= count;) {
		const struct lab_request *request = &lab->requests.items[i];
		json_object(json, NULL);
		write_count(json, "number", i + 1);
		json_text(json, "kind",
			request->is_cancel ? "cancel" : "reserve");
		write_window(json, lab, request);
		json_number(json, "sent", request->sent_us);
		json_bool(json, "clash", request->is_clash);
		write_outcome(json, lab, request);
		json_end(json);
	}
	json_end(json);
}

/* ---- figures and news ---- */

static int by_size(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return (x > y) - (x < y);
}

/* A block that became final after all does not count as reverted. */
static size_t count_reverted(const struct lab *lab)
{
	const struct checker *checker = &lab->world.checker;
	size_t count = 0;
	for (size_t i = 0; i < lab->watch.block_count; i++) {
		const struct block_ref *ref = &lab->watch.blocks[i].block->ref;
		count +=
			lab->watch.blocks[i].was_reverted &&
			(ref->header.height > checker->final_tip ||
				!hash_equal(&ref->hash,
					hash_of(checker->final
							[ref->header.height])));
	}
	return count;
}

static void write_figures(struct json *json, const struct lab *lab)
{
	int64_t took[LAB_REQUESTS_MAX];
	size_t final = 0, lost = 0;

	for (size_t i = 0; i < lab->requests.count; i++) {
		const struct lab_request *request = &lab->requests.items[i];
		if (request->tx->final)
			took[final++] = request->took_us;
		else
			lost += lab_is_expired(lab, request) &&
				ordered_at(&lab->world, request->tx) == 0;
	}
	qsort(took, final, sizeof(*took), by_size);

	json_object(json, "figures");
	if (final > 0)
		json_number(json, "to_final", took[final / 2]);
	else
		json_null(json, "to_final");
	write_count(json, "final", final);
	write_count(json, "waiting", lab->requests.count - final - lost);
	write_count(json, "messages", lab->watch.messages);
	write_count(json, "reverted", count_reverted(lab));
	write_count(json, "lost", lost);
	json_end(json);
}

static void write_news(struct json *json, const struct lab_watch *watch)
{
	json_array(json, "news");
	for (size_t i = watch->news_count;
		i-- > 0 && i + LAB_NEWS_MAX >= watch->news_count;) {
		const struct lab_news *item = &watch->news[i % LAB_NEWS_MAX];
		json_object(json, NULL);
		json_number(json, "time", item->at_us);
		json_text(json, "kind", item->kind);
		write_party(json, "node", item->node);
		write_party(json, "other", item->other);
		write_count(json, "height", item->height);
		write_count(json, "number", item->number);
		json_text(json, "word", item->word);
		json_end(json);
	}
	json_end(json);
}

/* ---- the whole view ---- */

/* The checkers say "node 0" and "nodes 0 and 1". The page has letters. */
static void write_why(struct json *json, const struct sim_world *world)
{
	char why[sizeof(world->why)];
	memcpy(why, world->why, sizeof(why));
	for (char *at = why; (at = strstr(at, "node")) != NULL; at++) {
		bool are_two = at[4] == 's';
		char *digit = at + 5 + are_two;
		if (strlen(at) < 6u + 7 * are_two || *digit < '0' ||
			*digit > '6')
			continue;
		digit[0] += 'A' - '0';
		if (are_two)
			digit[6] += 'A' - '0';
	}
	json_text(json, "why", why);
}

static void write_stop(struct json *json, const struct sim_world *world)
{
	const struct checker *checker = &world->checker;
	if (world->result == RESULT_PASSED) {
		json_null(json, "stopped");
		return;
	}
	json_object(json, "stopped");
	json_text(json, "kind",
		checker->two_finals > 0     ? "two_finals"
		: checker->contradicted > 0 ? "contradiction"
		: checker->two_leaders      ? "two_leaders"
					    : "other");
	write_count(json, "height",
		checker->two_finals > 0 ? checker->two_finals
					: checker->contradicted);
	write_why(json, world);
	json_end(json);
}

static void write_moment(struct json *json, const struct lab *lab)
{
	const struct sim_world *world = &lab->world;
	int64_t at_us = world->result == RESULT_PASSED ? lab->link.at_us
						       : world->now_us;
	int64_t until_us = lab_next_event_us(lab);
	char hash[17];
	snprintf(hash, sizeof(hash), "%016" PRIx64, world->trace.hash);
	json_number(json, "at", at_us);
	json_number(json, "before",
		lab->step_us < at_us ? lab->step_us : lab->step_before_us);
	json_number(
		json, "until", until_us < LAB_END_US ? until_us : LAB_END_US);
	write_count(json, "steps", lab->steps);
	json_text(json, "hash", hash);
	json_number(json, "wall_ms", lab->setup.start + at_us / 1000);
	json_number(json, "ledger_ms", check_ledger_time(world));
	write_stop(json, world);
}

void lab_write_view(char out[LAB_VIEW_BYTES], const struct lab *lab)
{
	const struct engine_ops *engine = lab->link.engine;
	struct json json = json_of(out, LAB_VIEW_BYTES);

	json_object(&json, NULL);
	write_moment(&json, lab);
	json_text(&json, "engine", engine->name);
	json_bool(&json, "mines", engine->mines);
	json_bool(&json, "has_etcd", engine->is_ordered_outside);
	write_count(&json, "quorum",
		quorum_of(lab->link.nodes, lab->link.max_faulty));
	json_number(&json, "slow", lab->slowness);

	json_array(&json, "nodes");
	for (uint32_t i = 0; i < lab->link.nodes; i++)
		write_node(&json, lab, i);
	json_end(&json);

	write_chain(&json, lab);
	write_messages(&json, lab);
	write_ports(&json, lab->setup.genesis);
	write_reservations(&json, lab);
	write_requests(&json, lab);
	write_figures(&json, lab);
	write_news(&json, &lab->watch);

	json_end(&json);
	CHECK(json_line(&json) != NULL);
}
