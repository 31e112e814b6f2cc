/* node/rpc/publish.c -- publishes what happens, as signed and numbered messages
 * by topic.
 *
 * The messages are only hints: a subscriber that missed one asks for the data.
 * If a topic has no subscriber, its messages are not made: six signatures for
 * each block would be a third of the work of a node that catches up.
 *
 * The other messages wait in a queue, which is sent at most every PAUSE_MS.
 * Each time, libzmq and the proxy make five system calls for every subscriber,
 * whether it gets one message or several.
 */
#include "node/node.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "clock/clock.h"
#include "config/engine_names.h"
#include "gen/topic.h"
#include "service/limit_use.h"
#include "service/log.h"

enum topic { TOPIC_BLOCK, TOPIC_TX, TOPIC_SLOT, TOPIC_CHAIN, TOPIC_STATUS };
static const char *const topic_names[] = {
	"block", "tx", "slot", "chain", "status"};
/* Largest number that the schemas allow. */
static const uint64_t NUMBER_MAX = (UINT64_C(1) << 53) - 1;
/* Times between two status messages: usually, and if a mined chain has
 * changed. */
enum { STATUS_MS = 1000, STATUS_TIP_MS = 100 };
enum { PAUSE_MS = 20, TRANSITIONS_MESSAGE_MAX = 64 };

void publish_topics(struct node *node)
{
	for (size_t i = 0; i < sizeof(topic_names) / sizeof(*topic_names); i++)
		bus_add_topic(node->publisher.socket, topic_names[i]);
}

/* Return false if the topic has no subscriber: then the caller makes and signs
 * no message. Count the message all the same, so that a subscriber that was
 * away for a moment sees the gap. */
static bool has_subscriber(struct node *node, enum topic topic)
{
	struct publisher *publisher = &node->publisher;
	bool subscribed =
		bus_has_subscriber(publisher->socket, topic_names[topic]);
	if (!subscribed)
		publisher->counters[topic]++;
	return subscribed;
}

/* Queue a message whose body is in node->body. */
static void publish(struct node *node, enum topic topic, enum message_type type,
	size_t body_size)
{
	struct publisher *publisher = &node->publisher;
	CHECK(body_size > 0);
	if (publisher->count == PUBLICATIONS_MAX ||
		body_size > sizeof(publisher->bodies) - publisher->bodies_size)
		publish_queued(node);
	publisher->queue[publisher->count++] = (struct publication){
		.topic = topic_names[topic],
		.type = type,
		.sequence = ++publisher->counters[topic],
		.body_size = body_size,
	};
	memcpy(publisher->bodies + publisher->bodies_size, node->body,
		body_size);
	publisher->bodies_size += body_size;
}

static void send_publication(struct node *node,
	const struct publication *publication, const uint8_t *body)
{
	struct publisher *publisher = &node->publisher;
	uint8_t sequence[16], bytes[BUS_FRAME_MAX];

	size_t size = envelope_build(bytes, sizeof(bytes), publication->type,
		view_of(body, publication->body_size), node->self,
		&node->genesis->network);
	CHECK(size > 0);

	big_put64(sequence, publisher->boot);
	big_put64(sequence + 8, publication->sequence);
	struct view frames[3] = {
		view_text(publication->topic),
		view_of(sequence, sizeof(sequence)),
		view_of(bytes, size),
	};

	/* A slow subscriber loses messages, and sees a gap in the counter. */
	enum err err = bus_send(publisher->socket, frames, 3);
	if (err != ERR_OK)
		log_debug(
			"publish", "%s: %s", publication->topic, err_name(err));
}

void publish_queued(struct node *node)
{
	struct publisher *publisher = &node->publisher;
	const uint8_t *body = publisher->bodies;
	for (size_t i = 0; i < publisher->count; i++) {
		send_publication(node, &publisher->queue[i], body);
		body += publisher->queue[i].body_size;
	}
	publisher->count = publisher->bodies_size = 0;
	publisher->send_at = clock_monotonic() + PAUSE_MS;
}

time_ms publish_timeout(const struct node *node)
{
	const struct publisher *publisher = &node->publisher;
	time_ms now = clock_monotonic(), due = INT64_MAX;
	if (publisher->count > 0)
		due = publisher->send_at;
	if (publisher->new_tip && publisher->status_at + STATUS_TIP_MS < due)
		due = publisher->status_at + STATUS_TIP_MS;
	if (due == INT64_MAX)
		return due;
	return due > now ? due - now : 0;
}

static void publish_transitions(
	struct node *node, const struct replica_effect *effect)
{
	const struct transitions *transitions = effect->transitions;
	size_t count = transitions == NULL ? 0 : transitions->count;
	struct topic_slot slot;

	if (count == 0 || !has_subscriber(node, TOPIC_SLOT))
		return;

	for (size_t first = 0; first < count;
		first += TRANSITIONS_MESSAGE_MAX) {
		memset(&slot, 0, sizeof(slot));
		slot.chain = effect->block.header.chain;
		slot.height = effect->height;
		slot.time = effect->block.header.time;

		for (size_t i = first;
			i < count && i < first + TRANSITIONS_MESSAGE_MAX; i++) {
			const struct transition *transition =
				&transitions->items[i];
			slot.transitions[slot.transitions_count++] =
				(struct history_entry){
					.sequence = i,
					.height = effect->height,
					.time = effect->block.header.time,
					.from = transition->from,
					.to = transition->to,
					.cause = transition->cause,
					.reservation = transition->record,
				};
		}

		publish(node, TOPIC_SLOT, MESSAGE_TOPIC_SLOT,
			topic_slot_encode(
				node->body, sizeof(node->body), &slot));
	}
}

void publish_block(struct node *node, const struct replica_effect *effect)
{
	struct topic_block block = {
		.chain = effect->block.header.chain,
		.height = effect->height,
		.hash = effect->block.hash,
		.final = 1,
		.block = effect->block.bytes,
	};
	if (has_subscriber(node, TOPIC_BLOCK))
		publish(node, TOPIC_BLOCK, MESSAGE_TOPIC_BLOCK,
			topic_block_encode(
				node->body, sizeof(node->body), &block));
	publish_transitions(node, effect);
}

void publish_chain(struct node_chain *chain, uint8_t event, uint64_t height,
	const struct hash *hash, const struct hash *parent)
{
	struct node *node = chain->node;
	struct topic_chain body = {
		.chain = chain->number,
		.event = event,
		.height = height,
		.hash = *hash,
		.parent = *parent,
	};
	if (has_subscriber(node, TOPIC_CHAIN))
		publish(node, TOPIC_CHAIN, MESSAGE_TOPIC_CHAIN,
			topic_chain_encode(
				node->body, sizeof(node->body), &body));
}

void fill_tx_topic(
	struct node *node, const struct block_ref *block, struct topic_tx *out)
{
	enum err err = block_decode(&node->decoded, block->bytes);
	CHECK(err == ERR_OK); /* an executed block is valid */

	out->chain = block->header.chain;
	out->steps_count = 0;

	for (size_t i = 0; i < node->decoded.txs_count; i++) {
		struct tx_step *step = &out->steps[out->steps_count++];
		struct receipt receipt;
		err = receipt_decode(&receipt, node->decoded.receipts[i]);
		CHECK(err == ERR_OK);
		*step = (struct tx_step){
			.height = block->header.height,
			.code = receipt.code,
		};
		tx_read_id(&step->wallet, &step->id, node->decoded.txs[i]);
	}
}

void publish_txs(struct node *node, struct topic_tx *txs, enum tx_stage status)
{
	if (txs->steps_count == 0 || !has_subscriber(node, TOPIC_TX))
		return;
	for (size_t i = 0; i < txs->steps_count; i++)
		txs->steps[i].status = status;
	publish(node, TOPIC_TX, MESSAGE_TOPIC_TX,
		topic_tx_encode(node->body, sizeof(node->body), txs));
}

void publish_final_txs(struct node *node, const struct block_ref *block)
{
	if (!has_subscriber(node, TOPIC_TX))
		return;
	fill_tx_topic(node, block, &node->final_txs);
	publish_txs(node, &node->final_txs, TX_FINAL);
}

/* Make sure that chain->recent has the block at this height.
 * If it is missing, because the block is older than this process or came with a
 * downloaded state, read the block from the store. Return false if the store
 * lacks it. */
static bool find_recent(struct node_chain *chain, uint64_t height)
{
	struct node *node = chain->node;
	struct recent_block *recent = &chain->recent[height % RECENT_KEPT];
	struct block_ref block;
	if (recent->height == height)
		return true;
	if (io_open_block(chain->io, height, node->block, &block) != ERR_OK)
		return false;
	*recent = (struct recent_block){
		.height = height,
		.hash = block.hash,
		.proposer = block.header.proposer,
	};
	return true;
}

/* Add the hashes and proposers of the last blocks to the status, up to the tip
 * and without a gap. */
static void put_recent(struct node_chain *chain, struct chain_status *status)
{
	uint64_t first = status->height;
	while (first > 0 && status->height - first < RECENT_MAX &&
		find_recent(chain, first))
		first--;
	for (uint64_t height = first + 1; height <= status->height; height++) {
		const struct recent_block *recent =
			&chain->recent[height % RECENT_KEPT];
		status->recent[status->recent_count++] = recent->hash;
		status->recent_by[status->recent_by_count++] = recent->proposer;
	}
}

static void put_number(
	struct chain_status *status, const char *name, uint64_t value)
{
	if (value == 0)
		return;

	/* A full list loses its first number: a statistic, not an alarm. */
	if (status->numbers_count == CHAIN_STATUS_NUMBERS_MAX)
		memmove(status->numbers, status->numbers + 1,
			--status->numbers_count * sizeof(status->numbers[0]));
	status->numbers[status->numbers_count++] = (struct named_number){
		.name = view_text(name),
		.value = value < NUMBER_MAX ? value : NUMBER_MAX,
	};
}

static void put_clock(struct node_chain *chain, struct chain_status *status)
{
	time_ms ahead = links_clock_ahead(chain->io->links, clock_monotonic());
	put_number(status, "clock_ahead_ms", ahead > 0 ? (uint64_t)ahead : 0);
	put_number(status, "clock_behind_ms", ahead < 0 ? (uint64_t)-ahead : 0);
	put_number(
		status, "clock_wrong", chain->io->clock_fault == CLOCK_DIFFERS);
	put_number(status, "clock_unconfirmed",
		chain->io->clock_fault == CLOCK_UNCONFIRMED);
}

/* Add the protocol versions to the status: current, supported by
 * this release, announced by this node, and planned. */
static void put_protocol(struct node_chain *chain, struct chain_status *status)
{
	const struct state *state = io_ledger(chain->io);
	struct protocol protocol = state_protocol(state);
	put_number(status, "protocol_version", protocol.version);
	put_number(status, "protocol_supported", protocol_supported());
	put_number(status, "protocol_signalled",
		state_node_protocol(state, &chain->node->self->key));
	put_number(status, "protocol_next", protocol.next);
	put_number(status, "protocol_from", protocol.height);
	put_number(status, "protocol_flights", chain->io->reports.has_flights);
	put_number(status, "protocol_close_pads",
		chain->io->reports.has_close_pads);
}

/* Add the engine of the next block to the status, the planned one, and those
 * that this node has reported. */
static void put_engines(struct node_chain *chain, struct chain_status *status)
{
	const struct state *state = io_ledger(chain->io);
	struct epoch epoch = state_epoch(state);
	struct engine_plan plan = state_engine_plan(state);
	put_number(status, "engine", epoch.engine);
	put_number(status, "engine_since", epoch.since);
	put_number(status, "engine_next", plan.engine);
	put_number(status, "engine_last", plan.height);
	put_number(status, "engines_signalled",
		state_node_engines(state, &chain->node->self->key));
}

/* Without a leader, transactions go to every node, whatever the setting. */
static void put_topology(struct node_chain *chain, struct chain_status *status)
{
	enum { STAR = 1, MESH = 2 };
	unsigned engine = state_epoch(io_ledger(chain->io)).engine;
	bool has_leader = engine_find(engine_name(engine))->leads;

	put_number(status, "topology",
		has_leader && !chain->io->config.mesh ? STAR : MESH);
}

static void put_limits(struct node_chain *chain, struct chain_status *status)
{
	for (size_t i = 0; i < LIMIT_KINDS; i++) {
		struct limit_use use = limit_use_of(io_ledger(chain->io), i);

		put_number(status, use.kind->name, use.taken);
		put_number(status, use.kind->limit_name, use.limit);
	}
	put_number(status, "memory_short", chain->io->reports.memory_short);
}

static void put_chain(struct node_chain *chain, struct chain_status *status)
{
	static const char *const latency_names[STEPS] = {
		"received_us", "ordered_us", "final_us"};
	const struct replica *replica = chain->io->replica;
	struct chain_tip tip = chain_tip(replica_chain(replica));
	struct engine_status engine;
	struct replica_head final;

	replica_status(replica, &engine);
	replica_final_head(replica, &final);

	status->chain = chain->number;
	status->height = tip.height;
	status->hash = tip.hash;
	status->time = (uint64_t)tip.time;
	status->final_height = final.tip.height;
	status->final_hash = final.tip.hash;
	status->state_root = final.state_root;

	put_recent(chain, status);
	status->numbers_count = io_mining_stats(chain->io, status->numbers);
	for (size_t i = 0; i < STEPS; i++)
		put_number(status, latency_names[i],
			latencies_median(&chain->latencies[i]));

	put_topology(chain, status);
	put_number(status, "recovering", engine.sign_above == UINT64_MAX);
	put_number(status, "mute_voters", chain->io->reports.mute_voters);
	put_number(status, "mempool_idle", replica_mempool_is_idle(replica));
	put_clock(chain, status);
	put_number(status, "lost_packets",
		links_lost_packets(chain->io->links, clock_monotonic()));
	put_number(status, "election_needed",
		(uint64_t)chain->io->reports.election_needed);

	put_number(status, "replay_cache_percent",
		chain->io->reports.replay_cache_percent);
	put_number(status, "disk_free", chain->io->space.free);
	put_number(status, "disk_full", chain->io->space.is_low);
	put_number(
		status, "backup_age_ms", (uint64_t)chain->io->space.backup_age);
	put_number(status, "log_bytes", block_log_bytes(chain->io->log));
	put_number(status, "log_bytes_max", chain->io->space.log_max);
	put_number(
		status, "log_unverified", block_log_unverified(chain->io->log));
	put_number(status, "log_missing", chain->io->backfill.missing);
	put_number(status, "log_damaged", block_log_damaged(chain->io->log));

	put_limits(chain, status);
	put_protocol(chain, status);
	put_engines(chain, status);
	put_number(status, "contradiction", chain->io->contradiction);
	put_number(status, "certified", chain->io->certified_height);
	put_number(status, "evidence", index_evidence_count(chain->io->index));
}

size_t encode_status(struct node *node, uint8_t out[STATUS_BYTES_MAX])
{
	struct io *io = node->chains[0].io;
	struct engine_status engine;

	replica_status(io->replica, &engine);
	time_ms now = clock_monotonic();

	struct status status = {
		.name = view_text(node->name),
		.key = node->self->key,
		.release = view_text(PERCH_RELEASE),
		.role = engine.role,
		.term = engine.term,
		.chains_count = node->chain_count,
		.mempool = mempool_count(replica_mempool(io->replica)),
		.peers = links_up(io->links, now),
		.time = (uint64_t)clock_wall(),
		.uptime = (uint64_t)(now - node->started_at),
		.sent = io->links->sent,
		.sent_bytes = io->links->sent_bytes,
	};

	if (engine.has_leader)
		status.leader = view_of(&engine.leader, sizeof(engine.leader));
	for (size_t i = 0; i < node->chain_count; i++)
		put_chain(&node->chains[i], &status.chains[i]);
	return status_encode(out, STATUS_BYTES_MAX, &status);
}

void publish_status(struct node *node, time_ms now)
{
	struct publisher *publisher = &node->publisher;
	struct engine_status engine;

	replica_status(node->chains[0].io->replica, &engine);
	time_ms due =
		publisher->new_tip
			? publisher->status_at + STATUS_TIP_MS
			: clock_next_multiple(publisher->status_at, STATUS_MS);
	if (now < due && engine.role == publisher->published_role)
		return;

	publisher->status_at = now;
	publisher->new_tip = false;
	publisher->published_role = engine.role;
	if (has_subscriber(node, TOPIC_STATUS))
		publish(node, TOPIC_STATUS, MESSAGE_STATUS,
			encode_status(node, node->body));
}
