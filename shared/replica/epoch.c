/* replica/epoch.c -- changing the engine of a running ledger.
 *
 * An epoch is the time in which one engine makes the blocks. The authority
 * plans the next one (`set_engine`): the present engine makes the blocks up to
 * a height. When that block is final here, the next engine starts with an empty
 * log after it.
 *
 * An engine's messages and its record on disk have a meaning only in their
 * epoch. So after the first change of the engine, both name it. An engine that
 * mines is never changed, and its record never names an epoch.
 *
 * A node may miss the change, because it was down or cut off. The members that
 * have made the change no longer answer its engine. Then the node fetches a
 * state of the new epoch from one of them.
 */
#include "replica/replica_state.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "gen/peer.h"

/* The first byte of a record names the engine, and the next eight the height.
 * Before the first change of the engine, a record is just the engine's data.
 * replica_keep_record ensures that this data cannot begin with such a byte. */
enum { RECORD_MARK = 0x80, RECORD_HEAD = 9 };
/* With this bit in the first byte, eight more have `signed_lost`. */
enum { RECORD_LOST = 0x40 };
/* Start with this many election timeouts to wait for a state, and double it
 * each time. */
enum { FETCH_TIMEOUTS = 10, FETCH_DOUBLINGS = 6 };
/* The tasks of an engine have lower numbers. */
#define FETCH_TASKS ((uint64_t)1 << 62)

static const struct engine_ops *engine_of(uint8_t number)
{
	size_t i = 0;
	while (engines[i] != NULL && engines[i]->chain != number)
		i++;
	CHECK(engines[i] != NULL); /* `set_engine` refuses other numbers */
	return engines[i];
}

/* ---- the record on disk ---- */

struct epoch_head {
	struct epoch epoch;
	uint64_t signed_lost;
};

/* Split a record into its head and the engine's part. */
static struct epoch_head open_record(
	const struct engine_ops *first_engine, struct view *record)
{
	struct epoch_head head = {.epoch.engine = first_engine->chain};
	size_t size = RECORD_HEAD;
	if (first_engine->mines || record->size < RECORD_HEAD ||
		record->data[0] < RECORD_MARK)
		return head;
	head.epoch.engine = record->data[0] % RECORD_LOST;
	head.epoch.since = big_get64(record->data + 1);
	if ((record->data[0] & RECORD_LOST) != 0 && record->size >= size + 8) {
		head.signed_lost = big_get64(record->data + size);
		size += 8;
	}
	*record = view_of(record->data + size, record->size - size);
	return head;
}

uint64_t replica_signed_height(
	const struct engine_ops *first_engine, struct view record)
{
	struct epoch_head head = open_record(first_engine, &record);
	uint64_t height = engine_of(head.epoch.engine)->signed_height(record);
	if (head.signed_lost > height)
		height = head.signed_lost;
	return height > head.epoch.since ? height : head.epoch.since;
}

/* Return the last block of the epoch before the one of the record on disk. */
static uint64_t record_since(const struct replica *replica)
{
	struct view record = view_of(replica->record, replica->record_size);
	return open_record(replica->config.engine, &record).epoch.since;
}

bool replica_lost_epoch(const struct replica *replica)
{
	return record_since(replica) > state_epoch(replica->state).since;
}

struct view replica_keep_record(struct replica *replica, struct view record)
{
	size_t head = replica->epoch.since == 0 ? 0 : RECORD_HEAD;

	CHECK(head > 0 || record.size == 0 || replica->ops->mines ||
		record.data[0] < RECORD_MARK);

	if (head > 0) {
		replica->record[0] = RECORD_MARK + replica->epoch.engine;
		big_put64(replica->record + 1, replica->epoch.since);
	}
	if (head > 0 && replica->signed_lost > 0) {
		replica->record[0] |= RECORD_LOST;
		big_put64(replica->record + head, replica->signed_lost);
		head += 8;
	}

	CHECK(head + record.size <= sizeof(replica->record));
	if (record.size > 0)
		memcpy(replica->record + head, record.data, record.size);
	replica->record_size = head + record.size;
	return replica_copy_bytes(
		replica, view_of(replica->record, replica->record_size));
}

/* Blocks can be lost after this node has signed them (replica_may_lose_signed).
 * Later engines must not sign others at these heights. UINT64_MAX: unknown. */
static void note_lost(struct replica *replica, uint64_t height)
{
	if (height != UINT64_MAX && height > replica->signed_lost)
		replica->signed_lost = height;
}

/* Persist that this node is in a new epoch. Until then, it starts the earlier
 * engine again after a crash. */
static void save_epoch(struct replica *replica, struct replica_effects *out)
{
	struct replica_effect *effect = replica_effects_add(out, REPLICA_SAVE);
	effect->task = ++replica->save_task;
	effect->message = replica_keep_record(replica, view_of(NULL, 0));
}

/* ---- starting an engine ---- */

struct restored replica_restored(const struct replica *replica)
{
	/* The votes of an epoch that began later are all new. */
	return replica->epoch.since > replica->config.restored.height
		       ? (struct restored){.round = 0}
		       : replica->config.restored;
}

void replica_engine_init(
	struct replica *replica, struct view field, bool leads_first)
{
	struct chain_tip tip = chain_tip(replica->chain);

	replica->epoch = state_epoch(replica->state);
	replica->ops = replica->epoch.since == 0
			       ? replica->config.engine
			       : engine_of(replica->epoch.engine);
	replica->log_base = tip.height;

	struct engine_config config = {
		.self = replica->config.self->key,
		.chain = replica->config.engine->chain,
		.base_height = tip.height,
		.base_hash = tip.hash,
		.base_field = field,
		.base_time = tip.time,
		.since = replica->epoch.since,
		.leads_first = leads_first,
		.skew_ms = replica->config.skew_ms,
		.network = replica->config.genesis->network,
		.max_faulty = replica->config.genesis->max_faulty,
		.pow = replica->config.genesis->pow,
		.election_ms = replica->config.election_ms,
		.heartbeat_ms = replica->config.heartbeat_ms,
		.lost_height = replica->config.lost_height,
		.final_height = replica->config.final_height,
		.must_recover = replica->recovery.needed,
		.restored = replica_restored(replica),
	};

	replica_members(replica, config.members, &config.member_count);
	replica->ops->init(replica->engine, &config);
	replica->engine_ready = true;
}

bool replica_engine_restore(struct replica *replica)
{
	bool ends = replica->engine_ready && replica_epoch_ends(replica);
	/* If the record on disk is of the next epoch, this node took part in
	 * the change, so the newest block is final. */
	if (ends && record_since(replica) < state_epoch(replica->state).since)
		return false;
	if (ends || !replica->engine_ready)
		replica_engine_init(replica, view_of(NULL, 0), false);
	return true;
}

void replica_engine_start(struct replica *replica, struct replica_effects *out)
{
	struct view record = view_of(replica->record, replica->record_size);
	struct event event = {.type = EVENT_START};

	event.start.undo_limit = chain_undo_limit(replica->chain);
	struct epoch_head head = open_record(replica->config.engine, &record);
	const struct engine_ops *writer = engine_of(head.epoch.engine);
	note_lost(replica, head.signed_lost);

	if (head.epoch.since == replica->epoch.since) {
		event.start.record = record;
	} else if (replica->epoch.since > 0) {
		if (writer->is_ordered_outside) /* a state has skipped its end
						 */
			note_lost(replica, writer->signed_height(record));
		save_epoch(replica, out);
	}

	/* The engine numbers its tasks from 1 on. */
	replica->save_base = replica->save_task;
	replica->task_base += (uint64_t)1 << 40;
	if (replica->log_base > replica->final)
		replica_finalise(replica, replica->log_base, out);
	replica_step(replica, &event, out);

	if (replica->epoch.since == 0 || replica->certified < replica->log_base)
		return;
	/* Other nodes may have signed blocks of this epoch already. */
	struct event certified = {.type = EVENT_CERTIFIED};
	certified.certified.height = replica->certified;
	certified.certified.hash = replica->certified_hash;
	replica_step(replica, &certified, out);
}

/* Drop what the earlier engine has requested. */
static void drop_requests(struct replica *replica)
{
	replica->wanted.type = EFFECT_CANCEL_JOB;
	replica->own_vote_count = 0;
	/* A block of the next engine is refused before the change. */
	replica->refused = (struct refused_block){.height = 0};
	replica->reset_term = 0;
	replica->forward_at = 0; /* another node may lead now */
	replica->newer.claim_count = 0;
	replica->newer.fetches = 0;
	replica->newer.fetch_task = 0;
}

static void ask_reads_again(
	struct replica *replica, struct replica_effects *out)
{
	uint64_t reads[READS_MAX];
	size_t count = replica->read_count;
	memcpy(reads, replica->reads, sizeof(reads));
	for (size_t i = 0; i < count; i++) {
		struct event event = {
			.type = EVENT_READ, .read.task = reads[i]};
		replica_step(replica, &event, out);
	}
}

/* The blocks that a repair has removed were those of the earlier engine. The
 * next one needs none of them, also after a restart. */
static void forget_lost_blocks(
	struct replica *replica, struct replica_effects *out)
{
	if (replica->config.lost_height > replica->final &&
		!replica->recovery.needed)
		replica_effects_add(out, REPLICA_RECOVERED)->height =
			replica->final;
	replica->config.lost_height = 0;
}

void replica_enter_epoch(
	struct replica *replica, struct view field, struct replica_effects *out)
{
	struct block_ref last;
	/* The proposer of the last block was up a moment ago. */
	bool leads_first =
		field.size == 0 && !replica->recovery.needed &&
		replica_open_recent(replica, replica->final, &last) &&
		key_equal(&last.header.proposer, &replica->config.self->key);
	drop_requests(replica);
	forget_lost_blocks(replica, out);
	replica_engine_init(replica, field, leads_first);
	replica_engine_start(replica, out);
	ask_reads_again(replica, out);
}

bool replica_epoch_ends(const struct replica *replica)
{
	return state_epoch(replica->state).since != replica->epoch.since;
}

void replica_change_engine(struct replica *replica, struct replica_effects *out)
{
	if (replica->halted || !replica_epoch_ends(replica) ||
		replica->final != chain_tip(replica->chain).height)
		return;
	/* All other blocks that the engine's record names are final. */
	if (replica_may_lose_signed(replica))
		note_lost(replica, replica->status.sign_above);
	(void)replica_keep_record(replica, view_of(NULL, 0));
	replica_enter_epoch(replica, view_of(NULL, 0), out);
}

/* ---- messages that name their epoch ---- */

struct view replica_wrap(struct replica *replica, struct view message)
{
	uint8_t bytes[EPOCH_MESSAGE_BYTES_MAX];
	struct epoch_message wrapped = {
		.since = replica->epoch.since,
		.state = replica->log_base,
		.message = message,
	};
	if (replica->epoch.since == 0)
		return replica_copy_bytes(replica, message);
	size_t size = epoch_message_encode(bytes, sizeof(bytes), &wrapped);
	CHECK(size > 0);
	return replica_copy_bytes(replica, view_of(bytes, size));
}

/* Note that a node has a state of a newer epoch. */
static void note_claim(struct replica *replica, const struct key *from,
	const struct epoch_message *message)
{
	struct newer_epoch *newer = &replica->newer;
	size_t at = 0;

	if (message->state < message->since)
		return;

	while (at < newer->claim_count &&
		!key_equal(&newer->claims[at].from, from))
		at++;
	if (at == ENGINE_MEMBERS_MAX)
		return;

	/* The peer may have deleted the state that is being fetched. */
	if (at < newer->claim_count && newer->fetch_task != 0 &&
		key_equal(from, &newer->fetch_from) &&
		newer->claims[at].state != message->state)
		newer->fetch_at = replica->tick.now;
	newer->claims[at] = (struct epoch_claim){*from, message->state};

	if (at < newer->claim_count)
		return;
	if (newer->claim_count++ == 0) {
		newer->final = replica->final;
		newer->fetch_at =
			replica->tick.now + replica->config.election_ms;
	}
}

bool replica_unwrap(
	struct replica *replica, const struct key *from, struct view *message)
{
	struct epoch_message wrapped;
	if (epoch_message_decode(&wrapped, *message) != ERR_OK)
		wrapped = (struct epoch_message){.message = *message};
	*message = wrapped.message;
	if (wrapped.since > replica->epoch.since)
		note_claim(replica, from, &wrapped);
	return wrapped.since == replica->epoch.since && message->size > 0;
}

/* Tell all members which epoch this is. One that missed the change may send
 * nothing to which this node would answer. */
static void announce_epoch(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->status;

	if (replica->epoch.since == 0 ||
		replica->tick.now < replica->newer.announce_at)
		return;

	replica->newer.announce_at =
		replica->tick.now + 2 * replica->config.election_ms;

	struct view message = replica_wrap(replica, view_of(NULL, 0));
	for (size_t i = 0; i < status->member_count; i++) {
		const struct key *to = &status->members[i].key;
		if (!key_equal(to, &replica->config.self->key)) {
			struct replica_effect *effect =
				replica_effects_add(out, REPLICA_SEND);
			effect->to = *to;
			effect->message = message;
		}
	}
}

/* ---- a node that missed the change ---- */

uint64_t replica_fetching(const struct replica *replica)
{
	if (replica->newer.fetch_task != 0)
		return replica->newer.fetch_task;
	return replica->wanted.type == EFFECT_FETCH_SNAPSHOT
		       ? replica->task_base + replica->wanted.job.task
		       : 0;
}

/* True if the state belongs to blocks that were lost when all nodes restored a
 * backup. */
static bool is_lost(const struct replica *replica, const struct epoch *epoch,
	const struct header *header)
{
	struct restored restored = replica_restored(replica);
	struct bft_field field;
	return replica->ops->needs_vote != NULL &&
	       epoch->since == replica->epoch.since &&
	       bft_field_decode(&field, header->engine) == ERR_OK &&
	       rounds_are_lost(&restored, header->height, field.round);
}

bool replica_accepts(const struct replica *replica, const struct state *state,
	const struct header *header)
{
	struct epoch epoch = state_epoch(state);
	return !is_lost(replica, &epoch, header) &&
	       (replica->newer.fetch_task == 0 ||
		       epoch.since > replica->epoch.since);
}

/* Fetch a state of the newer epoch. Also ask for the signatures of the newest
 * block: perhaps it is the last one of this epoch, and only they are missing.
 */
static void fetch_state(struct replica *replica, struct replica_effects *out)
{
	struct newer_epoch *newer = &replica->newer;
	const struct epoch_claim *claim =
		&newer->claims[newer->task_count % newer->claim_count];
	uint64_t tip = chain_tip(replica->chain).height;

	if (tip > replica->final) {
		struct replica_effect *query =
			replica_effects_add(out, REPLICA_PRECOMMIT_QUERY);
		query->to = claim->from;
		query->height = tip;
	}

	newer->fetch_task = FETCH_TASKS + ++newer->task_count;
	newer->fetch_from = claim->from;
	struct replica_effect *effect = replica_effects_add(out, REPLICA_FETCH);
	effect->task = newer->fetch_task;
	effect->height = claim->state;
	effect->to = claim->from;
}

static void stop_fetching(struct replica *replica, struct replica_effects *out)
{
	if (replica->newer.fetch_task == 0)
		return;
	replica->newer.fetch_task = 0;
	replica_fetch_wanted(replica, out);
}

/* Fetch a state of the newer epoch, or the one that the engine wants. They take
 * turns, because a member could invent the newer epoch. */
static void take_turns(struct replica *replica, struct replica_effects *out)
{
	struct newer_epoch *newer = &replica->newer;
	newer->fetch_at = replica->tick.now +
			  ((time_ms)FETCH_TIMEOUTS << newer->fetches) *
				  replica->config.election_ms;
	newer->fetches += newer->fetches < FETCH_DOUBLINGS;
	if (newer->fetch_task != 0 &&
		replica->wanted.type == EFFECT_FETCH_SNAPSHOT)
		stop_fetching(replica, out);
	else
		fetch_state(replica, out);
}

void replica_follow_epoch(struct replica *replica, struct replica_effects *out)
{
	struct newer_epoch *newer = &replica->newer;

	announce_epoch(replica, out);
	/* Byzantine nodes alone must not keep this node from fetching another
	 * state. */
	if (newer->claim_count <= replica->config.genesis->max_faulty ||
		replica->halted)
		return;

	if (newer->final != replica->final) {
		/* This engine still makes blocks final. */
		newer->final = replica->final;
		newer->fetches = 0;
		newer->fetch_at =
			replica->tick.now + replica->config.election_ms;
		stop_fetching(replica, out);
	} else if (replica->tick.now >= newer->fetch_at) {
		take_turns(replica, out);
	}
}
