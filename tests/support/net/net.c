/* tests/support/net/net.c -- nodes, their disks, and the steps of their
 * engines. */
#include "support/net/net.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "consensus/raft/members.h"

/* ---- the simulated cluster ---- */

void net_init(struct net *net, size_t voters, size_t learners, size_t others)
{
	memset(net, 0, sizeof(*net));
	net->node_count = voters + learners + others;
	CHECK(net->node_count <= NET_NODES_MAX);

	net->election_ms = 1000;
	net->heartbeat_ms = 100;
	net->now = 1000000;
	net->block_size = 1000;
	net->saves_at_once = true;
	net->proposes_own = true;
	net->payload = 1;
	random_seed(&net->random, 1);

	net->messages = calloc(NET_MESSAGES_MAX, sizeof(*net->messages));
	net->blocks = net_blocks_new();
	CHECK(net->messages != NULL);

	for (size_t i = 0; i < net->node_count; i++) {
		struct net_node *node = &net->nodes[i];
		node->engine = calloc(1, sizeof(struct raft));
		CHECK(node->engine != NULL);
		node->timer_at = INT64_MAX;
		if (i >= voters + learners)
			continue;

		struct engine_member *member =
			&net->genesis.list[net->genesis.count++];
		member->key = net_key(i);
		member->role = i < voters ? MEMBER_VOTER : MEMBER_LEARNER;
		member->weight = 1;
	}
}

void net_free(struct net *net)
{
	for (size_t i = 0; i < net->node_count; i++) {
		free(net->nodes[i].engine);
		free(net->nodes[i].chain.blocks);
		free(net->nodes[i].disk.blocks);
	}
	free(net->final.blocks);
	free(net->messages);
	net_blocks_drop(net->blocks);
	memset(net, 0, sizeof(*net));
}

/* ---- a step of one engine ---- */

/* Blocks as the engine gets them. `fields` has the term of each block, encoded
 * as in its header. */
struct view_of_blocks {
	struct engine_block blocks[ENGINE_ATTACH_MAX];
	uint8_t fields[ENGINE_ATTACH_MAX][RAFT_FIELD_BYTES_MAX];
};

static void fill_block(const struct net *net, struct view_of_blocks *view,
	size_t at, uint32_t number)
{
	const struct net_block *block = net_block(net, number);
	struct engine_block *out = &view->blocks[at];
	struct raft_field field = {.term = block->term};
	memset(out, 0, sizeof(*out));
	out->ref.hash = block->hash;
	out->ref.header.height = block->height;
	out->ref.header.parent = net_hash_of(net, block->parent);
	size_t size = raft_field_encode(
		view->fields[at], sizeof(view->fields[at]), &field);
	out->ref.header.engine = view_of(view->fields[at], size);
	/* The engine reads only the size of a block, not its bytes. */
	out->ref.bytes = view_of(NULL, block->size);
	out->has_change = block->has_change;
	out->change = block->change;
}

static uint32_t number_of(const struct engine_block *block)
{
	uint32_t number = 0;
	for (int i = 0; i < 4; i++)
		number = number << 8 | block->ref.hash.bytes[i];
	return number;
}

static void dispatch_send(
	struct net *net, size_t at, const struct effect *effect)
{
	struct net_node *node = &net->nodes[at];

	net_check_send(net, at, effect);
	size_t to = net_find(net, &effect->send.to);
	if (to == net->node_count || net->cut[at][to])
		return;

	CHECK(net->message_count < NET_MESSAGES_MAX);
	struct net_message *message = &net->messages[net->message_count++];
	memset(message, 0, sizeof(*message));
	message->number = ++net->message_number;
	message->from = (uint8_t)at;
	message->to = (uint8_t)to;
	message->size = effect->send.message.size;
	memcpy(message->bytes, effect->send.message.data, message->size);

	message->first_height = effect->send.blocks_from;
	message->count = effect->send.block_count;
	CHECK(message->count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < message->count; i++) {
		message->blocks[i] =
			net_log_at(&node->chain, message->first_height + i);
		if (message->blocks[i] == 0)
			net_violated(net, "a block is sent that is not there");
	}
}

static void dispatch_save(
	struct net *net, size_t at, const struct effect *effect)
{
	struct net_node *node = &net->nodes[at];

	CHECK(node->save_count < NET_SAVES_MAX);
	struct net_save *save = &node->saves[node->save_count++];
	memset(save, 0, sizeof(*save));
	save->task = effect->save.task;

	save->record_size = effect->save.record.size;
	CHECK(save->record_size <= NET_RECORD_MAX);
	if (save->record_size > 0)
		memcpy(save->record, effect->save.record.data,
			save->record_size);

	save->count = effect->save.block_count;
	CHECK(save->count <= ENGINE_ATTACH_MAX);
	if (save->count > 0)
		save->first_height = effect->save.blocks[0].ref.header.height;

	for (size_t i = 0; i < save->count; i++) {
		uint64_t height = save->first_height + i;
		uint32_t number = number_of(&effect->save.blocks[i]);
		save->blocks[i] = number;
		if (height <= net_log_tip(&node->chain)) {
			/* This node made the block itself, so the block is
			 * already in its chain. */
			if (net_log_at(&node->chain, height) != number)
				net_violated(net, "a save without a revert");
		} else if (height == net_log_tip(&node->chain) + 1) {
			net_log_push(&node->chain, number);
		} else {
			net_violated(net, "a save leaves a gap");
		}
	}
}

static void dispatch_read_done(
	struct net *net, size_t at, const struct effect *effect)
{
	struct net_node *node = &net->nodes[at];
	for (size_t i = 0; i < node->read_count; i++) {
		struct net_read *read = &node->reads[i];
		if (read->task != effect->read_done.task)
			continue;
		if (read->answered)
			net_violated(net, "a read is answered twice");
		read->answered = true;
		read->ok = effect->read_done.ok;
		read->height = effect->read_done.height;
		/* Without real signatures, an engine cannot notice that its
		 * final height is old, so a stale read is allowed. */
		if (read->ok && read->height < read->min_height &&
			net->certificates == NET_SIGNED)
			net_violated(net, "a read is older than its question");
		return;
	}
	net_violated(net, "a read is answered that was not asked");
}

static void dispatch(struct net *net, size_t at, const struct effect *effect)
{
	struct net_node *node = &net->nodes[at];
	switch (effect->type) {
	case EFFECT_SEND:
		dispatch_send(net, at, effect);
		return;
	case EFFECT_SAVE:
		dispatch_save(net, at, effect);
		return;
	case EFFECT_FINALISE:
		net_check_final(net, at, effect->finalise.height);
		return;
	case EFFECT_REVERT:
		if (effect->revert.height < node->final)
			net_violated(net, "a final block is reverted");
		net_log_cut(&node->chain, effect->revert.height);
		return;
	case EFFECT_TIMER:
		node->timer_at = effect->timer.at;
		return;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		node->wanted = *effect;
		return;
	case EFFECT_READ_DONE:
		dispatch_read_done(net, at, effect);
		return;
	case EFFECT_SIGN:
		node->signed_height = effect->sign.height;
		node->signed_block =
			net_log_at(&node->chain, effect->sign.height);
		return;
	case EFFECT_REPLAY:
		node->must_restart = true;
		node->restart_height = effect->replay.height;
		return;
	case EFFECT_KEEP:
	case EFFECT_DROP:
	case EFFECT_CONNECT:
	case EFFECT_PREVOTE:
	case EFFECT_PROVE:
	case EFFECT_FAULT:
	case EFFECT_ETCD:
	case EFFECT_VOTE:
	case EFFECT_PASS_VOTE:
	case EFFECT_COLLECT:
	case EFFECT_DOUBLE_VOTE:
		net_violated(net, "an effect that no leader's engine has");
		return;
	}
}

static void plant_bug(struct net *net, struct raft *r)
{
	if (net->bug == NET_OLD_TERMS_COUNT && r->role == ENGINE_LEADER &&
		r->term_start > r->entries.base + 1)
		r->term_start = r->entries.base + 1;
	if (net->bug == NET_VOTES_TWICE && r->role == ENGINE_FOLLOWER)
		r->has_vote = false;
	for (size_t i = 0; net->bug == NET_COPIES_COUNT && i < r->peer_count;
		i++)
		r->peers[i].must_recover = false;
	if (net->bug == NET_LEADER_ASSUMED && r->role == ENGINE_FOLLOWER &&
		r->has_leader)
		raft_find_peer(r, &r->leader)->match = r->leader_match;
}

static void step(struct net *net, size_t at, struct event *event)
{
	struct net_node *node = &net->nodes[at];
	event->now = net->now + node->skew;
	event->random = net->draws_random ? random_next(&net->random)
					  : net->random_value;
	event->is_last =
		net->last != 0 && net_log_tip(&node->chain) == net->last;
	effects_clear(&net->effects);
	plant_bug(net, node->engine);
	bool led = node->engine->role == ENGINE_LEADER;
	if (led && net->distant_ms == 0)
		node->engine->is_distant = net->is_distant;
	engine_raft.step(node->engine, &net->effects, event);
	for (size_t i = 0; i < net->effects.count; i++)
		dispatch(net, at, &net->effects.items[i]);
	if (!led && node->engine->role == ENGINE_LEADER)
		net_check_leader(net, at);
	net_check_state(net, at);
	if (net->watch != NULL)
		net->watch(net->watch_context, net, at, event, &net->effects);
}

static void certified(
	struct net *net, size_t at, uint64_t height, const struct hash *hash)
{
	struct event event = {.type = EVENT_CERTIFIED};
	event.certified.height = height;
	event.certified.hash = *hash;
	step(net, at, &event);
}

static bool certify_committed(struct net *net, size_t at)
{
	const struct net_node *node = &net->nodes[at];
	const struct raft *r = node->engine;
	uint64_t height = r->commit < r->durable ? r->commit : r->durable;
	if (height <= node->final)
		return false;
	struct hash hash = net_hash_of(net, net_log_at(&node->chain, height));
	certified(net, at, height, &hash);
	return true;
}

static bool certify_signed(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	uint64_t tip = net_log_tip(&node->chain);

	/* As a replica does, count again when the block has arrived. */
	if (node->lacks_certified && node->certified_height <= tip)
		node->certified_height = 0;

	uint32_t number = net_newly_signed(net, at);
	if (number == 0)
		return false;
	const struct net_block *block = net_block(net, number);
	node->certified_height = block->height;
	node->lacks_certified = block->height > tip;
	certified(net, at, block->height, &block->hash);
	return true;
}

/* Give a node a new certificate. Return false if there is none. */
static bool certify(struct net *net, size_t at)
{
	if (!net->nodes[at].up || net->certificates == NET_NONE)
		return false;
	return net->certificates == NET_SIGNED ? certify_signed(net, at)
					       : certify_committed(net, at);
}

/* True if the node lost its disk, and the block that announces its return is
 * final in its chain. */
static bool has_returned(const struct net *net, const struct net_node *node)
{
	uint64_t end = net->bug == NET_RETURNS_EARLY ? net_log_tip(&node->chain)
						     : node->final;
	for (uint64_t height = node->chain.base + 1; height <= end; height++) {
		uint32_t number = net_log_at(&node->chain, height);
		if (net_block(net, number)->payload == node->return_payload)
			return true;
	}
	return false;
}

/* Report EVENT_RECOVERED to an engine. Return false if the node has lost no
 * disk, or if the block that announces its return is not final yet. */
static bool recover(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	struct event event = {.type = EVENT_RECOVERED};
	if (!node->up || !node->engine->must_recover ||
		!has_returned(net, node))
		return false;
	step(net, at, &event);
	CHECK(node->save_count > 0);
	node->saves[node->save_count - 1].recovered = true;
	return true;
}

/* After a step, do what the test leaves to the harness: make empty blocks,
 * finish writes, and report certificates and recoveries. */
static void finish_step(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	for (;;) {
		if (net->proposes_own && node->wanted.type == EFFECT_PROPOSE &&
			node->wanted.job.empty)
			net_propose(net, at);
		else if (net->saves_at_once && node->save_count > 0)
			net_saved(net, at, node->save_count);
		else if (!certify(net, at) && !recover(net, at))
			return;
	}
}

static void run_event(struct net *net, size_t at, struct event *event)
{
	step(net, at, event);
	finish_step(net, at);
}

/* ---- start, crash and loss of a node ---- */

void net_start(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	CHECK(!node->up);

	uint32_t base = node->disk.base_block;
	struct net_members members = net_members_after(net, base);
	struct raft_field field = {0};
	uint8_t bytes[RAFT_FIELD_BYTES_MAX];
	if (base > 0)
		field.term = net_block(net, base)->term;

	struct engine_config config = {
		.self = net_key(at),
		.member_count = members.count,
		.base_height = node->disk.base,
		.base_hash = net_hash_of(net, base),
		.base_field = view_of(
			bytes, raft_field_encode(bytes, sizeof(bytes), &field)),
		.election_ms = net->election_ms,
		.heartbeat_ms = net->heartbeat_ms,
		.distant_ms = net->distant_ms,
		.max_faulty = net->max_faulty,
		.lost_height = node->lost_height,
		.must_recover = node->return_payload != 0 &&
				net->bug != NET_LOSS_UNKNOWN,
	};
	memcpy(config.members, members.list, sizeof(config.members));

	net_log_copy(&node->chain, &node->disk);
	node->up = true;
	node->final = node->disk.base;
	node->save_count = node->reported_count = node->read_count = 0;
	node->timer_at = INT64_MAX;
	memset(&node->wanted, 0, sizeof(node->wanted));
	node->signed_height = 0;
	node->certified_height = 0;
	node->must_restart = false;

	engine_raft.init(node->engine, &config);
	for (size_t i = 0; i < node->disk.count; i++) {
		struct view_of_blocks view;
		fill_block(net, &view, 0, node->disk.blocks[i]);
		engine_raft.restore(node->engine, &view.blocks[0]);
	}

	struct event event = {.type = EVENT_START};
	event.start.record = view_of(node->record, node->record_size);
	run_event(net, at, &event);
}

void net_start_all(struct net *net)
{
	for (size_t i = 0; i < net->node_count; i++) {
		if (!net->nodes[i].up)
			net_start(net, i);
	}
}

static void disk_write(
	struct net *net, struct net_node *node, const struct net_save *save)
{
	if (save->record_size > 0 && net->bug != NET_RECORD_LOST) {
		node->record_size = save->record_size;
		memcpy(node->record, save->record, save->record_size);
	}
	if (save->recovered)
		node->return_payload = 0;
	if (save->state_block > 0)
		net_log_begin(&node->disk,
			net_block(net, save->state_block)->height,
			save->state_block);
	if (save->count == 0 || save->first_height <= node->disk.base)
		return;
	net_log_cut(&node->disk, save->first_height - 1);
	CHECK(net_log_tip(&node->disk) == save->first_height - 1);
	for (size_t i = 0; i < save->count; i++)
		net_log_push(&node->disk, save->blocks[i]);
}

static void disk_write_first(struct net *net, struct net_node *node, size_t n)
{
	for (size_t i = 0; i < n; i++)
		disk_write(net, node, &node->saves[i]);
	node->save_count -= n;
	memmove(node->saves, node->saves + n,
		node->save_count * sizeof(node->saves[0]));
}

void net_crash(struct net *net, size_t at, size_t kept)
{
	struct net_node *node = &net->nodes[at];
	CHECK(node->up && kept <= node->save_count);
	disk_write_first(net, node, kept);
	node->up = false;
	node->save_count = node->reported_count = node->read_count = 0;
	node->timer_at = INT64_MAX;
	memset(&node->wanted, 0, sizeof(node->wanted));
	net_log_copy(&node->chain, &node->disk);
}

void net_lose(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	if (node->up)
		net_crash(net, at, 0);
	net_log_begin(&node->disk, 0, 0);
	node->record_size = 0;
	node->lost_height = 0;
	node->return_payload = NET_RETURN + net->payload++;
	net_start(net, at);
}

void net_disk_put(struct net *net, size_t at, uint64_t term, size_t count)
{
	struct net_log *disk = &net->nodes[at].disk;
	for (size_t i = 0; i < count; i++) {
		uint64_t tip = net_log_tip(disk);
		struct net_block block = {
			.parent = net_log_at(disk, tip),
			.height = tip + 1,
			.term = term,
			.size = net->block_size,
		};
		net_log_push(disk, net_make(net, &block));
	}
}

void net_disk_record(struct net *net, size_t at, uint64_t term)
{
	struct net_node *node = &net->nodes[at];
	node->record_size = 8 + 1 + KEY_SIZE + 8 + 16;
	memset(node->record, 0, sizeof(node->record));
	big_put64(node->record, term);
	big_put64(node->record + 9 + KEY_SIZE, term);
}

/* ---- events that a test causes ---- */

void net_timer(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	if (!node->up || node->timer_at == INT64_MAX)
		return;
	if (net->now + node->skew < node->timer_at)
		node->skew = node->timer_at - net->now;
	node->timer_at = INT64_MAX;
	struct event event = {.type = EVENT_TIMER};
	run_event(net, at, &event);
}

void net_saved(struct net *net, size_t at, size_t n)
{
	struct net_node *node = &net->nodes[at];
	struct event event = {.type = EVENT_SAVED};
	if (net->bug == NET_DISK_LIES) {
		size_t reported = node->reported_count;
		disk_write_first(net, node, reported);
		n = n > reported ? n - reported : 0;
		node->reported_count = n;
	}
	if (n == 0)
		return;
	event.saved.task = node->saves[n - 1].task;
	if (net->bug != NET_DISK_LIES)
		disk_write_first(net, node, n);
	run_event(net, at, &event);
}

void net_saved_all(struct net *net, size_t at)
{
	while (net->nodes[at].save_count > net->nodes[at].reported_count)
		net_saved(net, at, net->nodes[at].save_count);
}

static bool propose(struct net *net, size_t at, struct net_block block)
{
	struct net_node *node = &net->nodes[at];
	struct raft_field field;

	if (!node->up || node->wanted.type != EFFECT_PROPOSE ||
		(block.has_change && !node->wanted.job.member_free))
		return false;

	uint64_t tip = net_log_tip(&node->chain);
	enum err err = raft_field_decode(&field,
		view_of(node->wanted.job.field, node->wanted.job.field_size));
	CHECK(err == ERR_OK && node->wanted.job.height == tip + 1);

	block.parent = net_log_at(&node->chain, tip);
	block.height = tip + 1;
	block.term = field.term;
	block.size = net->block_size;
	struct hash parent = net_hash_of(net, block.parent);
	if (!hash_equal(&parent, &node->wanted.job.hash))
		net_violated(net, "a block is sought on another parent");

	uint32_t number = net_make(net, &block);
	net_log_push(&node->chain, number);

	struct view_of_blocks view;
	fill_block(net, &view, 0, number);
	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = node->wanted.job.task;
	event.job_done.block = &view.blocks[0];
	node->wanted.type = EFFECT_CANCEL_JOB;
	run_event(net, at, &event);
	return true;
}

bool net_propose(struct net *net, size_t at)
{
	struct net_block block = {.payload = 0};
	if (!net->nodes[at].wanted.job.empty)
		block.payload = net->payload++;
	return propose(net, at, block);
}

bool net_propose_return(struct net *net, size_t leader, size_t at)
{
	struct net_block block = {.payload = net->nodes[at].return_payload};
	return block.payload != 0 && propose(net, leader, block);
}

bool net_propose_change(struct net *net, size_t at, size_t who, uint8_t role)
{
	struct net_block block = {
		.payload = net->payload++,
		.has_change = true,
		.change = {.key = net_key(who), .role = role},
	};
	return propose(net, at, block);
}

bool net_fetch(struct net *net, size_t at)
{
	struct net_node *node = &net->nodes[at];
	const struct effect *wanted = &node->wanted;

	if (!node->up || wanted->type != EFFECT_FETCH_SNAPSHOT)
		return false;

	size_t peer = net_find(net, &wanted->job.peer);
	uint32_t number = net->nodes[peer].chain.base_block;
	if (!net->nodes[peer].up || number == 0 ||
		net->nodes[peer].chain.base != wanted->job.height)
		return false;

	struct net_members members = net_members_after(net, number);
	struct view_of_blocks view;
	fill_block(net, &view, 0, number);
	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = wanted->job.task;
	event.job_done.block = &view.blocks[0];
	event.job_done.members = members.list;
	event.job_done.member_count = members.count;

	net_log_begin(&node->chain, wanted->job.height, number);
	node->final = wanted->job.height;
	node->wanted.type = EFFECT_CANCEL_JOB;

	size_t before = node->save_count;
	bool at_once = net->saves_at_once;
	net->saves_at_once = false;
	step(net, at, &event);
	if (node->save_count > before)
		node->saves[before].state_block = number;
	else
		net_violated(net, "a state without a save");
	net->saves_at_once = at_once;
	finish_step(net, at);
	return true;
}

void net_receive(struct net *net, const struct net_message *message)
{
	struct view_of_blocks view;
	for (size_t i = 0; i < message->count; i++)
		fill_block(net, &view, i, message->blocks[i]);
	struct event event = {.type = EVENT_RECEIVE};
	event.receive.from = net_key(message->from);
	event.receive.message = view_of(message->bytes, message->size);
	event.receive.blocks = view.blocks;
	event.receive.block_count = message->count;
	run_event(net, message->to, &event);
}

void net_certify(struct net *net, size_t at, uint32_t number)
{
	const struct net_block *block = net_block(net, number);
	certified(net, at, block->height, &block->hash);
	finish_step(net, at);
}

void net_reject_leader(struct net *net, size_t at, uint64_t height)
{
	struct event event = {.type = EVENT_REJECT_LEADER};
	event.reject_leader.height = height;
	run_event(net, at, &event);
}

void net_read(struct net *net, size_t at, uint64_t task)
{
	struct net_node *node = &net->nodes[at];
	if (node->read_count == NET_READS_MAX) {
		node->read_count--;
		memmove(node->reads, node->reads + 1,
			node->read_count * sizeof(node->reads[0]));
	}
	node->reads[node->read_count++] = (struct net_read){
		.task = task, .min_height = net_log_tip(&net->final)};
	struct event event = {.type = EVENT_READ};
	event.read.task = task;
	run_event(net, at, &event);
}

void net_compact(struct net *net, size_t at, uint64_t height)
{
	struct net_node *node = &net->nodes[at];
	struct net_log *logs[] = {&node->chain, &node->disk};
	for (size_t i = 0; i < 2; i++) {
		struct net_log *log = logs[i];
		CHECK(height >= log->base && height <= net_log_tip(log));
		uint32_t number = net_log_at(log, height);
		size_t gone = height - log->base;
		log->count -= gone;
		if (log->count > 0)
			memmove(log->blocks, log->blocks + gone,
				log->count * sizeof(*log->blocks));
		log->base = height;
		log->base_block = number;
	}
	struct event event = {.type = EVENT_COMPACTED};
	event.compacted.height = height;
	run_event(net, at, &event);
}

void net_lead_alone(struct net *net, size_t at)
{
	struct event event = {.type = EVENT_LEAD_ALONE};
	run_event(net, at, &event);
}

void net_transfer(struct net *net, size_t at)
{
	struct event event = {.type = EVENT_TRANSFER};
	run_event(net, at, &event);
}
