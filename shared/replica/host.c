/* replica/host.c -- carrying out the effects of an engine.
 *
 * Each effect becomes an effect for the node, or it changes the chain, the
 * body store or the current request for a block. The order of the effects is
 * kept.
 */
#include "replica/signatures.h"

#include <string.h>

#include "base/check.h"

static void send(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct replica_effect *effect = replica_effects_add(out, REPLICA_SEND);
	effect->to = request->send.to;
	effect->message = replica_wrap(replica, request->send.message);
	effect->blocks_from = request->send.blocks_from;
	effect->block_count = request->send.block_count;
	effect->hash = request->send.stored;
	effect->headers = request->send.headers;
}

void replica_halt(struct replica *replica, enum err err,
	const struct block_ref *block, struct replica_effects *out)
{
	struct replica_effect *effect = replica_effects_add(out, REPLICA_HALT);
	effect->err = err;
	effect->block = *block;
	effect->height = block->header.height;
	replica->halted = true;
}

bool replica_halt_outdated(struct replica *replica, struct replica_effects *out)
{
	struct block_ref block = {
		.header.height = chain_tip(replica->chain).height + 1,
	};
	if (chain_supports_next(replica->chain))
		return false;
	if (!replica->halted)
		replica_halt(replica, ERR_VERSION, &block, out);
	return true;
}

void replica_report_fault(const struct key *culprit, enum engine_fault fault,
	uint64_t height, const struct hash *hash, struct replica_effects *out)
{
	struct replica_effect *effect = replica_effects_add(out, REPLICA_FAULT);
	effect->to = *culprit;
	effect->fault = fault;
	effect->height = height;
	effect->hash = *hash;
}

/* If the body does not match the header, a peer may have replaced the body of a
 * valid block. So the hash of that block is not stored as refused. */
void replica_refuse(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out)
{
	static const struct hash unknown = {{0}};
	bool whole = block_decode(&replica->body, block->bytes) == ERR_OK &&
		     block_is_whole(&block->header, &replica->body);
	replica_report_fault(&replica->status.leader, ENGINE_FAULT_INVALID,
		block->header.height, &block->hash, out);
	replica->refused = (struct refused_block){
		.event_due = true,
		.height = block->header.height,
		.hash = whole ? block->hash : unknown,
	};
}

/* Let an opened block borrow from a copy of its bytes. */
static void move_views(struct block_ref *block, struct view copy)
{
	const uint8_t *from = block->bytes.data;
	block->header_bytes.data =
		copy.data + (block->header_bytes.data - from);
	block->header.engine.data =
		copy.data + (block->header.engine.data - from);
	block->bytes = copy;
}

/* Copy a block to the cache, unless this node built it there. */
static struct view cache_copy(
	struct replica *replica, uint64_t height, struct view bytes)
{
	struct view cached;
	bool is_there = cache_find(&replica->cache, height, &cached) &&
			view_equal(cached, bytes);
	return is_there ? cached : cache_put(&replica->cache, height, bytes);
}

/* Copy a block, with bytes that are valid until the SAVE is carried out. */
static void keep_block(struct replica *replica, struct engine_block *kept,
	const struct engine_block *block)
{
	uint64_t height = block->ref.header.height;
	struct view bytes;

	if (block->ref.bytes.size == 0) {
		bool found = body_store_find(
			&replica->body_store, &block->ref.hash, &bytes);
		CHECK(found);
		enum err err = replica_open_block(replica, kept, bytes);
		CHECK(err == ERR_OK);
		height = kept->ref.header.height;
		/* A mined block is cached once it is executed. */
		if (!replica->ops->mines)
			move_views(
				&kept->ref, cache_copy(replica, height, bytes));
		return;
	}

	*kept = *block;
	if (!cache_find(&replica->cache, height, &bytes) ||
		bytes.data != block->ref.bytes.data)
		move_views(&kept->ref,
			cache_put(&replica->cache, height, block->ref.bytes));
}

/* True if this node has just built this block. A copy from another node can
 * have an invalid signature, also if it names this node as the proposer. */
static bool is_own(const struct replica *replica, const struct block_ref *block)
{
	return hash_equal(&block->hash, &replica->built_hash) &&
	       memcmp(&block->signature, &replica->built_signature,
		       sizeof(block->signature)) == 0;
}

static void save(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct engine_block *kept = &replica->saves[replica->save_count];
	size_t count = request->save.block_count;

	CHECK(replica->save_count + count <= REPLICA_SAVES_MAX);
	replica->save_count += count;
	for (size_t i = 0; i < count; i++) {
		keep_block(replica, &kept[i], &request->save.blocks[i]);
		kept[i].is_own = is_own(replica, &kept[i].ref);
	}
	memset(&replica->is_save_reverted[kept - replica->saves], 0, count);

	struct replica_effect *effect = replica_effects_add(out, REPLICA_SAVE);
	effect->task = replica->save_base + request->save.task;
	replica->save_task = effect->task;
	effect->blocks = kept;
	effect->block_count = (uint32_t)count;
	if (request->save.record.size > 0)
		effect->message =
			replica_keep_record(replica, request->save.record);
}

void replica_fetch_wanted(struct replica *replica, struct replica_effects *out)
{
	const struct effect *wanted = &replica->wanted;
	if (wanted->type != EFFECT_FETCH_SNAPSHOT ||
		replica->newer.fetch_task != 0)
		return;
	struct replica_effect *effect = replica_effects_add(out, REPLICA_FETCH);
	effect->task = replica->task_base + wanted->job.task;
	effect->height = wanted->job.height;
	effect->to = wanted->job.peer;
}

/* A block is built at the end of the step. */
static void take_job(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	replica->wanted = *request;
	replica_fetch_wanted(replica, out);
}

static void read_done(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	for (size_t i = 0; i < replica->read_count; i++) {
		if (replica->reads[i] == request->read_done.task)
			replica->reads[i] =
				replica->reads[--replica->read_count];
	}
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_READ_DONE);
	effect->task = request->read_done.task;
	effect->ok = request->read_done.ok;
	effect->height = request->read_done.height;
}

static void ask_etcd(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct replica_effect *effect = replica_effects_add(out, REPLICA_ETCD);
	effect->etcd = request->etcd;
	effect->etcd.task += replica->task_base;
	if (!request->etcd.put)
		return;
	bool found = cache_find(
		&replica->cache, request->etcd.from + 1, &effect->bytes);
	CHECK(found); /* etcd has all blocks but the last few */
}

void replica_carry_out(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	switch (request->type) {
	case EFFECT_SEND:
		send(replica, request, out);
		return;
	case EFFECT_SAVE:
		save(replica, request, out);
		return;
	case EFFECT_FINALISE:
		replica_finalise(replica, request->finalise.height, out);
		return;
	case EFFECT_REVERT:
		replica_revert(replica, request->revert.height,
			request->revert.keep_to, out);
		return;
	case EFFECT_REPLAY:
		CHECK(request->replay.height >= replica->final);
		replica_effects_add(out, REPLICA_REPLAY)->height =
			request->replay.height;
		replica->halted = true;
		return;
	case EFFECT_TIMER:
		replica->timer_at = request->timer.at;
		replica_effects_add(out, REPLICA_TIMER)->at = request->timer.at;
		return;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		take_job(replica, request, out);
		return;
	case EFFECT_READ_DONE:
		read_done(replica, request, out);
		return;
	case EFFECT_KEEP:
		body_store_put(&replica->body_store,
			&request->keep.block->ref.hash,
			request->keep.block->ref.bytes);
		return;
	case EFFECT_DROP:
		body_store_drop(&replica->body_store, &request->drop.hash);
		return;
	case EFFECT_CONNECT:
		replica_connect_stored(replica, request, out);
		return;
	case EFFECT_PREVOTE:
		replica_sign_prevote(replica, request, out);
		return;
	case EFFECT_SIGN:
		replica_sign(replica, request, out);
		return;
	case EFFECT_PROVE:
		replica_prove(replica, REPLICA_PRECOMMIT, &request->prove.to,
			replica->certified, out);
		replica_prove(replica, REPLICA_PREVOTE, &request->prove.to,
			request->prove.justified, out);
		return;
	case EFFECT_FAULT:
		replica_report_fault(&request->fault.from, request->fault.fault,
			request->fault.height, &request->fault.hash, out);
		return;
	case EFFECT_ETCD:
		ask_etcd(replica, request, out);
		return;
	case EFFECT_VOTE:
	case EFFECT_PASS_VOTE:
	case EFFECT_COLLECT:
	case EFFECT_DOUBLE_VOTE:
		replica_carry_out_vote(replica, request, out);
		return;
	}
}
