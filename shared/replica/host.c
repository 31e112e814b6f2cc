/* replica/host.c -- events for the engine, and what becomes of its effects. */
#include "replica/host.h"

#include <string.h>

#include "base/check.h"
#include "replica/replica_state.h"

void host_begin_step(struct replica *replica)
{
	replica->host.random = replica->tick.random;
}

/* ---- the engine's effects ---- */

static void send(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_SEND);
	effect->to = request->send.to;
	effect->message = epoch_wrap(replica, request->send.message, out);
	effect->blocks_from = request->send.blocks_from;
	effect->block_count = request->send.block_count;
	effect->hash = request->send.stored;
	effect->headers = request->send.headers;
}

static void save(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	size_t count = request->save.block_count;
	struct engine_block *kept = saves_room(&replica->saves, count);
	struct view record = request->save.record;

	for (size_t i = 0; i < count; i++)
		ledger_keep_block(replica, &kept[i], &request->save.blocks[i]);
	/* With the engine `bft`, a node signs a block as soon as it is on
	 * disk. */
	if (count > 0)
		rollback_note_signed(&replica->rollback,
			kept[0].ref.header.height + count - 1);

	if (record.size > 0)
		record = epoch_keep_record(replica, record);
	saves_add(&replica->saves, record, kept, count, out);
	CHECK(replica->saves.last ==
		replica->host.save_base + request->save.task);
}

static void finalise(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	ledger_finalise(replica, height, out);
	tally_note_final(replica);
}

void host_fetch_wanted(struct replica *replica, struct replica_effects *out)
{
	const struct effect *wanted = &replica->host.job;
	if (wanted->type != EFFECT_FETCH_SNAPSHOT ||
		replica->catchup.fetch_task != 0)
		return;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_FETCH);
	effect->task = replica->host.task_base + wanted->job.task;
	effect->height = wanted->job.height;
	effect->to = wanted->job.peer;
}

/* A block is built at the end of the step. */
static void take_job(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	replica->host.job = *request;
	host_fetch_wanted(replica, out);
}

static void read_done(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	for (size_t i = 0; i < replica->host.read_count; i++) {
		if (replica->host.reads[i] == request->read_done.task)
			replica->host.reads[i] =
				replica->host.reads[--replica->host.read_count];
	}
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_READ_DONE);
	effect->task = request->read_done.task;
	effect->ok = request->read_done.ok;
	effect->height = request->read_done.height;
}

static void ask_etcd(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_ETCD);
	effect->etcd = request->etcd;
	effect->etcd.task += replica->host.task_base;
	if (!request->etcd.put)
		return;
	bool found = cache_find(
		&replica->ledger.cache, request->etcd.from + 1, &effect->bytes);
	CHECK(found); /* etcd has all blocks but the last few */
}

static void connect_stored(struct replica *replica,
	const struct effect *request, struct replica_effects *out)
{
	CHECK(!replica->host.connecting.event_due);
	CHECK(request->connect.height ==
		chain_tip(replica->ledger.chain).height + 1);
	replica->host.connecting.hash = request->connect.hash;
	replica->host.connecting.err =
		ledger_connect_stored(replica, &request->connect.hash, out);
	replica->host.connecting.event_due = true;
}

static void vote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct engine_host *host = &replica->host;

	CHECK(host->own_vote_count < OWN_VOTES_MAX);
	if (tally_sign_vote(replica, request,
		    &host->own_votes[host->own_vote_count], out))
		host->own_vote_count++;
}

static void replay(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	CHECK(height >= replica->ledger.final);
	replica_effects_add(out, REPLICA_EFFECT_REPLAY)->height = height;
	replica->halted = true;
}

static void revert(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	uint64_t height = request->revert.height;

	if (ledger_can_revert(replica, height))
		ledger_revert(replica, height, request->revert.keep_to, out);
	else
		replay(replica, height, out);
}

static void set_timer(
	struct replica *replica, time_ms at, struct replica_effects *out)
{
	replica->host.timer_at = at;
	replica_effects_add(out, REPLICA_EFFECT_TIMER)->at = at;
}

static void prove(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	tally_prove(replica, REPLICA_EFFECT_PRECOMMIT, &request->prove.to,
		replica->tally.certified, out);
	tally_prove(replica, REPLICA_EFFECT_PREVOTE, &request->prove.to,
		request->prove.justified, out);
}

static void apply(struct replica *replica, const struct effect *request,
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
		finalise(replica, request->finalise.height, out);
		return;
	case EFFECT_REVERT:
		revert(replica, request, out);
		return;
	case EFFECT_REPLAY:
		replay(replica, request->replay.height, out);
		return;
	case EFFECT_TIMER:
		set_timer(replica, request->timer.at, out);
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
		ledger_store_body(replica, &request->keep.block->ref);
		return;
	case EFFECT_DROP:
		ledger_drop_body(replica, &request->drop.hash);
		return;
	case EFFECT_CONNECT:
		connect_stored(replica, request, out);
		return;
	case EFFECT_PREVOTE:
		tally_sign_prevote(replica, request, out);
		return;
	case EFFECT_SIGN:
		tally_request_signature(replica, request, out);
		return;
	case EFFECT_PROVE:
		prove(replica, request, out);
		return;
	case EFFECT_FAULT:
		replica_effects_add_fault(out, &request->fault.from,
			request->fault.fault, request->fault.height,
			&request->fault.hash);
		return;
	case EFFECT_ETCD:
		ask_etcd(replica, request, out);
		return;
	case EFFECT_VOTE:
		vote(replica, request, out);
		return;
	case EFFECT_PASS_VOTE:
		tally_pass_vote(request, out);
		return;
	case EFFECT_COLLECT:
		tally_keep_vote(replica, request, out);
		return;
	case EFFECT_DOUBLE_VOTE:
		tally_report_double_signing(&request->double_vote[0],
			&request->double_vote[1], out);
		return;
	}
}

/* ---- the engine's events ---- */

static bool same_members(
	const struct engine_status *a, const struct engine_status *b)
{
	if (a->member_count != b->member_count)
		return false;
	for (size_t i = 0; i < a->member_count; i++) {
		if (!key_equal(&a->members[i].key, &b->members[i].key) ||
			a->members[i].role != b->members[i].role)
			return false;
	}
	return true;
}

static bool is_block_due(const struct replica *replica)
{
	return pool_has_txs(replica) ||
	       state_block_due(replica->ledger.state) <= replica->tick.wall;
}

static void step_once(struct replica *replica, struct event *event,
	struct replica_effects *out)
{
	if (replica->halted)
		return;

	event->now = replica->tick.now;
	event->wall = replica->tick.wall;
	event->random = replica->host.random;
	replica->host.random += 0x9e3779b97f4a7c15u; /* one number per event */
	event->is_last = epoch_ends(replica);

	struct engine_member members[ENGINE_MEMBERS_MAX];
	if (!replica->host.ops->leads && !replica->host.ops->mines) {
		event->due = is_block_due(replica);
		event->members = members;
		ledger_members(replica, members, &event->member_count);
	}

	effects_clear(&replica->host.effects);
	replica->host.ops->step(
		replica->host.engine, &replica->host.effects, event);

	struct engine_status before = replica->host.status;
	replica->host.ops->status(replica->host.engine, &replica->host.status);
	if (!same_members(&before, &replica->host.status))
		replica_effects_add(out, REPLICA_EFFECT_MEMBERS);

	for (size_t i = 0; i < replica->host.effects.count; i++) {
		if (replica->halted)
			return;
		apply(replica, &replica->host.effects.items[i], out);
	}
}

void host_answer(struct replica *replica, struct replica_effects *out)
{
	while (replica->host.own_vote_count > 0 && !replica->halted) {
		struct engine_vote vote = replica->host.own_votes[0];
		struct event own = {.type = EVENT_VOTE, .vote.vote = &vote};
		memmove(replica->host.own_votes, replica->host.own_votes + 1,
			--replica->host.own_vote_count * sizeof(vote));
		step_once(replica, &own, out);
	}

	while (replica->host.connecting.event_due && !replica->halted) {
		struct engine_member members[ENGINE_MEMBERS_MAX];
		struct event answer = {.type = EVENT_CONNECTED};
		replica->host.connecting.event_due = false;
		answer.connected.hash = replica->host.connecting.hash;
		answer.connected.err = replica->host.connecting.err;
		answer.connected.undo_limit =
			chain_undo_limit(replica->ledger.chain);
		answer.connected.members = members;
		ledger_members(
			replica, members, &answer.connected.member_count);
		step_once(replica, &answer, out);
	}
}

void host_step(struct replica *replica, struct event *event,
	struct replica_effects *out)
{
	step_once(replica, event, out);
	host_answer(replica, out);
}

void host_relay(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out)
{
	struct engine_host *host = &replica->host;
	struct event relayed = {.type = EVENT_FLUSH};

	if (event->type == REPLICA_EVENT_TRANSFER) {
		relayed.type = EVENT_TRANSFER;
	} else if (event->type == REPLICA_EVENT_ABSTAIN) {
		relayed.type = EVENT_ABSTAIN;
		relayed.abstain.on = event->abstain.on;
	} else if (event->type == REPLICA_EVENT_COMPACTED) {
		relayed.type = EVENT_COMPACTED;
		relayed.compacted.height = event->compacted.height;
		epoch_compacted(replica, event->compacted.height);
	} else if (event->type == REPLICA_EVENT_READ) {
		relayed.type = EVENT_READ;
		relayed.read.task = event->read.task;
		if (host->read_count < READS_MAX)
			host->reads[host->read_count++] = event->read.task;
	} else {
		CHECK(event->type == REPLICA_EVENT_FLUSH);
	}
	host_step(replica, &relayed, out);
}

void host_saved(
	struct replica *replica, uint64_t task, struct replica_effects *out)
{
	struct event event = {.type = EVENT_SAVED};

	if (task <= replica->host.save_base)
		return; /* an earlier engine has requested it */
	event.saved.task = task - replica->host.save_base;
	host_step(replica, &event, out);
}

void host_job_done(struct replica *replica, const struct engine_block *block,
	struct replica_effects *out)
{
	struct engine_member members[ENGINE_MEMBERS_MAX];
	struct effect *job = &replica->host.job;
	struct event event = {
		.type = EVENT_JOB_DONE,
		.job_done.task = job->job.task,
		.job_done.block = block,
	};

	if (job->type == EFFECT_FETCH_SNAPSHOT) {
		event.job_done.members = members;
		ledger_members(replica, members, &event.job_done.member_count);
	}
	/* A mined block may lose, so the search goes on until the engine
	 * replaces its job. */
	if (!replica->host.ops->mines)
		job->type = EFFECT_CANCEL_JOB;
	host_step(replica, &event, out);
}

void host_reject_leader(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	struct event event = {
		.type = EVENT_REJECT_LEADER,
		.reject_leader.height = height,
	};

	host_step(replica, &event, out);
}

/* ---- starting an engine ---- */

void host_init(struct replica *replica, struct view field, bool leads_first)
{
	struct chain_tip tip = chain_tip(replica->ledger.chain);

	epoch_follow_state(replica);
	replica->host.ops =
		replica->epoch.current.since == 0
			? replica->config.engine
			: epoch_engine(replica->epoch.current.engine);
	/* Drop what an earlier engine has requested. */
	replica->host.job.type = EFFECT_CANCEL_JOB;
	replica->host.own_vote_count = 0;

	struct engine_config config = {
		.self = replica->config.self->key,
		.chain = replica->config.engine->chain,
		.base_height = tip.height,
		.base_hash = tip.hash,
		.base_field = field,
		.base_time = tip.time,
		.since = replica->epoch.current.since,
		.leads_first = leads_first,
		.skew_ms = replica->config.skew_ms,
		.network = replica->config.genesis->network,
		.max_faulty = replica->config.genesis->max_faulty,
		.pow = replica->config.genesis->pow,
		.election_ms = replica->config.election_ms,
		.heartbeat_ms = replica->config.heartbeat_ms,
		.distant_ms = replica->config.distant_ms,
		.lost_height = replica->recovery.lost_height,
		.final_height = replica->config.disk.final_height,
		.must_recover = replica->recovery.needed,
		.restored = epoch_restored(replica),
	};

	ledger_members(replica, config.members, &config.member_count);
	replica->host.ops->init(replica->host.engine, &config);
	replica->host.is_ready = true;
}

bool host_restore(struct replica *replica)
{
	bool ends = replica->host.is_ready && epoch_ends(replica);
	/* If the record on disk is of the next epoch, this node took part in
	 * the change, so the newest block is final. */
	if (ends && epoch_of_record(replica) <
			    state_epoch(replica->ledger.state).since)
		return false;
	if (ends || !replica->host.is_ready)
		host_init(replica, view_of(NULL, 0), false);
	return true;
}

void host_restore_block(
	struct replica *replica, const struct engine_block *block)
{
	replica->host.ops->restore(replica->host.engine, block);
}

void host_start(struct replica *replica, struct replica_effects *out)
{
	struct event event = {.type = EVENT_START};

	event.start.undo_limit = chain_undo_limit(replica->ledger.chain);
	/* Persist that this node is in a new epoch. Until then, it starts the
	 * earlier engine again after a crash. */
	if (!epoch_load_record(replica, &event.start.record) &&
		replica->epoch.current.since > 0)
		saves_add(&replica->saves,
			epoch_keep_record(replica, view_of(NULL, 0)), NULL, 0,
			out);

	/* The engine numbers its tasks from 1 on. */
	replica->host.save_base = replica->saves.last;
	replica->host.task_base += (uint64_t)1 << 40;
	if (replica->epoch.log_base > replica->ledger.final)
		finalise(replica, replica->epoch.log_base, out);
	host_step(replica, &event, out);

	if (replica->epoch.current.since == 0 ||
		replica->tally.certified < replica->epoch.log_base)
		return;
	/* Other nodes may have signed blocks of this epoch already. */
	struct event certified = {.type = EVENT_CERTIFIED};
	certified.certified.height = replica->tally.certified;
	certified.certified.hash = replica->tally.certified_hash;
	host_step(replica, &certified, out);
}

void host_repeat_reads(struct replica *replica, struct replica_effects *out)
{
	uint64_t reads[READS_MAX];
	size_t count = replica->host.read_count;
	memcpy(reads, replica->host.reads, sizeof(reads));
	for (size_t i = 0; i < count; i++) {
		struct event event = {
			.type = EVENT_READ, .read.task = reads[i]};
		host_step(replica, &event, out);
	}
}
