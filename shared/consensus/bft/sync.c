/* consensus/bft/sync.c -- messages, and how a node gets what it lacks.
 *
 * While a height takes long, each node tells the others how far it is, and
 * which votes it has. They send it the rest. So a lost message, a cut link or a
 * member that sends its votes to only some of the others delays a decision, and
 * does not prevent it. A node that is behind fetches final blocks instead, or a
 * state if the blocks are gone.
 */
#include "consensus/bft/sync.h"

#include <string.h>

#include "base/check.h"
#include "consensus/bft/behind.h"
#include "consensus/bft/decide.h"
#include "consensus/bft/log.h"
#include "consensus/bft/members.h"
#include "consensus/bft/send.h"
#include "consensus/bft/votes.h"

enum { VOTES_MAX = 24 /* maximum of votes sent in one answer */ };

/* ---- the state of a peer ---- */

static void pass_votes(const struct bft *b, struct effects *out, size_t to,
	const struct bft_round *round, bool precommit, uint32_t known,
	size_t *sent)
{
	uint32_t mask = bft_votes(
		precommit ? &round->precommits : &round->prevotes, NULL);
	mask &= ~known; /* after a restart, a peer lacks its own votes, too */
	for (size_t i = 0; i < b->member_count && *sent < VOTES_MAX; i++) {
		if ((mask >> i & 1) == 0)
			continue;
		struct effect *effect = effects_add(out, EFFECT_PASS_VOTE);
		effect->given.to = b->members[to].key;
		effect->given.vote = bft_vote_at(b, round, precommit, i);
		++*sent;
	}
}

/* Send a peer the votes that it lacks. */
static void send_missing(const struct bft *b, struct effects *out, size_t to,
	const struct bft_message *message)
{
	static const struct bft_seen none = {.round = 0};
	size_t sent = 0;

	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *round = &b->rounds[i];
		const struct bft_seen *seen = &none;
		if (round->height != b->final + 1)
			continue;

		for (size_t s = 0; s < message->seen_count; s++) {
			if (message->seen[s].round == round->round)
				seen = &message->seen[s];
		}

		pass_votes(b, out, to, round, true, (uint32_t)seen->precommits,
			&sent);
		if (bft_is_voter(b, to))
			pass_votes(b, out, to, round, false,
				(uint32_t)seen->prevotes, &sent);
	}
}

/* A block is final if an honest member says so. So the same claim by more
 * members than may lie is enough, if the signatures are lost: nodes keep them
 * in memory for a second before they are on disk. */
static void accept_claim(
	struct bft *b, size_t from, const struct bft_message *claim)
{
	struct bft_peer *peer = &b->peers[from];
	uint32_t mask = 0;
	struct hash here;
	uint64_t height = claim->height - 1;

	if (claim->hash.size != HASH_SIZE || claim->height == 0)
		return;

	peer->final_height = height;
	memcpy(peer->final.bytes, claim->hash.data, HASH_SIZE);

	for (size_t i = 0; i < b->member_count; i++)
		mask |= (uint32_t)(b->peers[i].final_height == height &&
				   hash_equal(&b->peers[i].final, &peer->final))
			<< i;
	if (height > b->final && bft_has_honest(b, mask) &&
		entries_hash(&b->entries, height, &here))
		bft_note_decided(b, height, &peer->final);
}

/* Vote for this node's final block in the round of peers that have not decided
 * yet. If this node has lost the signatures, the peer may need its vote. In
 * earlier rounds, this node may have voted for another block. */
static void help(struct bft *b, struct effects *out)
{
	uint64_t round = bft_reached_round(b, b->final);
	struct hash hash;
	if (b->has_proof || round <= b->final_round || !bft_may_vote(b) ||
		!entries_hash(&b->entries, b->final, &hash))
		return;
	for (int precommit = 0; precommit < 2; precommit++) {
		struct effect *effect = effects_add(out, EFFECT_VOTE);
		effect->vote.precommit = precommit == 1;
		effect->vote.height = b->final;
		effect->vote.round = round;
		effect->vote.hash = hash;
	}
}

static void on_state(struct bft *b, struct effects *out, size_t from,
	const struct bft_message *message)
{
	uint64_t height = b->final + 1;

	/* A member that was restarted may have forgotten its last decision. */
	if (message->height < b->peers[from].height)
		b->peers[from].height = 0;
	bft_note(b, from, message->height, message->round,
		(enum bft_step)message->step, (uint8_t)message->nil);
	accept_claim(b, from, message);

	/* The answers are long, so a member gets only a few. */
	if (b->now < b->peers[from].answered_at + b->heartbeat_ms / 4)
		return;
	b->peers[from].answered_at = b->now;

	if (message->height == b->final && b->has_proof)
		effects_add(out, EFFECT_PROVE)->prove.to = b->members[from].key;
	else if (message->height == b->final && bft_is_voter(b, from))
		help(b, out);
	if (message->height < height)
		bft_send_state(b, out, from); /* the peer asks for blocks */

	if (message->height != height || b->begins_height)
		return;
	bft_verify_prevotes(b, out);
	send_missing(b, out, from, message);
	if (message->step == BFT_PROPOSE &&
		bft_proposer(b, height, message->round) == b->self_at)
		bft_send_proposal(b, out, from, message->round);
}

/* ---- a node that is behind ---- */

/* Return the height from which to request blocks. An answer may have room for
 * only one block, so each request continues the last answer. Without an answer,
 * a single block above the final one may be a proposal that has lost. */
static uint64_t first_wanted(const struct bft *b)
{
	if (b->ask_from > b->final && b->ask_from <= b->entries.tip + 1)
		return b->ask_from;
	return b->entries.tip > b->final + 1 ? b->entries.tip + 1
					     : b->final + 1;
}

/* Only the newest block has a proof, so each answer of a lying peer can undo
 * what the others have sent. After a conflict, peers therefore take turns,
 * which grow until an honest one can send all blocks. */
static void begin_turn(struct bft *b)
{
	if (b->has_conflict && b->turn_ms < 256 * b->election_ms)
		b->turn_ms = 2 * (b->turn_ms > 0 ? b->turn_ms : b->election_ms);
	b->has_conflict = false;
	if (b->turn_ms == 0)
		return;

	b->turn_until = b->now + b->turn_ms;
	b->newcomer_asked = 0;
	for (size_t i = 0; i < b->member_count; i++)
		b->peers[i].asked_height = 0;
}

/* Ask one peer for what is missing. Ask another one when its turn is over. */
static void ask(struct bft *b, struct effects *out)
{
	uint32_t ahead = bft_members_above(b, b->final + 1);
	struct bft_message message = {
		.kind = BFT_GET,
		.height = first_wanted(b),
	};

	/* If no block follows that single one, it may be false. */
	if (b->entries.tip <= b->final + 1)
		b->ask_from = 0;

	if (!bft_is_behind(b)) {
		message.kind = BFT_WANT;
		message.height = b->final + 1;
		message.hash = view_of(b->missing.bytes, HASH_SIZE);
		ahead = 0;
	}

	if (b->now >= b->turn_until) {
		begin_turn(b);
		b->ask_turn++;
	}
	if (bft_is_behind(b) && ahead == 0) {
		b->newcomer_asked = message.height;
		bft_send(out, &b->newcomer, &message);
		return;
	}

	for (size_t i = 0; i < b->member_count; i++, b->ask_turn++) {
		size_t to = b->ask_turn % b->member_count;
		if (to == b->self_at || (ahead != 0 && (ahead >> to & 1) == 0))
			continue;
		if (message.kind == BFT_GET)
			b->peers[to].asked_height = message.height;
		bft_send(out, &b->members[to].key, &message);
		return;
	}
}

static bool lacks_something(const struct bft *b)
{
	return bft_is_behind(b) || !hash_is_zero(&b->missing);
}

/* Report that only this node was restored. It refuses the blocks that the
 * others have made since the backup. */
static void watch_restore(struct bft *b, struct effects *out)
{
	uint32_t mask = 0;

	for (size_t i = 0; i < b->member_count; i++) {
		const struct bft_peer *peer = &b->peers[i];
		/* The round is 0 until a member has begun its height. */
		bool is_later = peer->height > b->restored.height + 1 &&
				peer->round > 0 &&
				bft_is_lost(b, peer->height, peer->round);
		mask |= (uint32_t)is_later << i;
	}

	if (b->is_alone_restored || !bft_has_honest(b, mask))
		return;

	b->is_alone_restored = true;
	struct effect *effect = effects_add(out, EFFECT_FAULT);
	effect->fault.fault = ENGINE_FAULT_RESTORED;
	effect->fault.height = b->restored.height;
}

void bft_sync(struct bft *b, struct effects *out)
{
	watch_restore(b, out);
	bft_repeat_state(b, out);
	if (!bft_is_behind(b)) {
		b->has_conflict = false;
		b->turn_ms = b->turn_until = 0;
	}

	/* A vote of a peer may arrive before the votes that it is based on. So
	 * wait a little before asking. */
	if (!lacks_something(b)) {
		b->ask_at = 0;
	} else if (b->ask_at == 0) {
		b->ask_at = b->now + b->heartbeat_ms;
	} else if (b->now >= b->ask_at) {
		b->ask_at = b->now + 2 * b->heartbeat_ms;
		ask(b, out);
	}
}

time_ms bft_sync_deadline(const struct bft *b)
{
	return b->ask_at != 0 && b->ask_at < b->state_at ? b->ask_at
							 : b->state_at;
}

/* Return how many blocks to attach. The size of old blocks is not stored, so
 * the node leaves out those that do not fit. One block in each answer would be
 * less than a busy network makes meanwhile. */
static uint32_t batch_from(const struct bft *b, uint64_t height)
{
	uint32_t size;

	return entries_size(&b->entries, height, &size)
		       ? entries_batch(&b->entries, height, b->final)
		       : (uint32_t)min(
				 ENGINE_ATTACH_MAX, b->final - height + 1);
}

static void on_get(const struct bft *b, struct effects *out,
	const struct key *from, uint64_t height)
{
	struct bft_message message = {.kind = BFT_BLOCKS, .height = height};

	if (height == 0)
		return;
	if (height > b->final) { /* the peer has all blocks, but no proof */
		effects_add(out, EFFECT_PROVE)->prove.to = *from;
		return;
	}

	if (height <= b->entries.base) {
		message.kind = BFT_SNAPSHOT;
		message.height = b->entries.base;
		bft_send(out, from, &message);
		return;
	}

	uint32_t count = batch_from(b, height);
	bft_send(out, from, &message);
	struct effect *effect = &out->items[out->count - 1];
	effect->send.blocks_from = height;
	effect->send.block_count = count;

	/* The signatures under the newest block prove all blocks below it. */
	if (height + count > b->final)
		effects_add(out, EFFECT_PROVE)->prove.to = *from;
}

/* Accept only the answer to a request. A Byzantine node could otherwise replace
 * the blocks of others at any time. */
static bool is_answer(uint64_t *asked_height, uint64_t height)
{
	bool is_asked = height > 0 && height == *asked_height;
	if (is_asked)
		*asked_height = 0;
	return is_asked;
}

/* True if the blocks follow each other, from this height on. */
static bool is_chain(const struct bft *b, const struct engine_block *blocks,
	size_t count, uint64_t height)
{
	for (size_t i = 0; i < count; i++) {
		if (!blocks[i].whole ||
			blocks[i].ref.header.height != height + i ||
			bft_is_lost(b, height + i,
				bft_made_in(blocks[i].ref.header.engine)) ||
			(i > 0 && !hash_equal(&blocks[i].ref.header.parent,
					  &blocks[i - 1].ref.hash)))
			return false;
	}
	return count > 0;
}

static void on_blocks(struct bft *b, struct effects *out,
	const struct engine_block *blocks, size_t count, uint64_t height)
{
	struct hash hash;
	size_t first = 0;

	if (!bft_is_behind(b) || !is_chain(b, blocks, count, height))
		return;

	while (first < count &&
		entries_hash(&b->entries, height + first, &hash) &&
		hash_equal(&hash, &blocks[first].ref.hash))
		first++;
	b->ask_from = height + count;
	if (first == count) {
		b->ask_at = b->now + 2 * BFT_SERVE_MS;
		return;
	}

	if (height > b->final && height + first <= b->entries.tip) {
		/* A cut can cost a restart, so a late answer causes none. */
		if (height > b->final + 1 && b->turn_ms == 0) {
			b->has_conflict = true;
			b->ask_from = height;
			return;
		}
		bft_cut(b, out); /* other blocks came from a peer before */
		first = 0;
	}

	if (height + first != b->entries.tip + 1 ||
		!entries_hash(&b->entries, b->entries.tip, &hash))
		return;
	if (!hash_equal(&hash, &blocks[first].ref.header.parent)) {
		/* One of two peers lies. Ask the next one for all blocks that
		 * are not proved. */
		b->has_conflict = true;
		b->ask_from = b->final + 1;
		return;
	}

	for (size_t i = first; i < count; i++)
		bft_append(b, &blocks[i].ref);
	bft_save(b, out, blocks + first, count - first);

	bft_cancel(b, out, EFFECT_FETCH_SNAPSHOT);
	bft_cancel(b, out, EFFECT_PROPOSE);
	b->ask_at = b->now + 2 * BFT_SERVE_MS; /* ask for the next ones */
}

/* Fetch the state that a peer offers. If it does not arrive, accept another
 * peer's offer. Wait longer each time, because a large state takes long. */
static void on_snapshot(
	struct bft *b, struct effects *out, const struct key *from, uint64_t at)
{
	if (!bft_is_behind(b) || at <= b->final ||
		(b->wanted.type == EFFECT_FETCH_SNAPSHOT &&
			b->now < b->state_until))
		return;
	b->state_ms = b->wanted.type == EFFECT_FETCH_SNAPSHOT
			      ? 2 * b->state_ms
			      : 10 * b->election_ms;
	b->state_until = b->now + b->state_ms;
	struct effect *state = bft_new_job(b, EFFECT_FETCH_SNAPSHOT);
	state->job.height = at;
	state->job.peer = *from;
	*effects_add(out, EFFECT_FETCH_SNAPSHOT) = *state;
}

void bft_on_fetched_state(
	struct bft *b, struct effects *out, const struct event *event)
{
	const struct block_ref *ref = &event->job_done.block->ref;
	uint64_t height = ref->header.height;
	CHECK(height == b->wanted.job.height && height > b->final);
	b->wanted.type = EFFECT_CANCEL_JOB;
	entries_init(&b->entries, height, &ref->hash,
		rounds_first(bft_made_in(ref->header.engine)));
	b->final = height;
	b->begins_height = true;
	b->stored_height = 0; /* the log on disk is empty */
	bft_save(b, out, NULL, 0);
	b->tip_task = b->save_task;
	b->ask_at = b->now;
}

/* ---- single blocks ---- */

/* Send a block that was proposed or is final. */
static void on_want(const struct bft *b, struct effects *out,
	const struct key *from, const struct bft_message *want)
{
	struct hash wanted, here;
	struct bft_message message = {.kind = BFT_BODY, .height = want->height};

	if (want->hash.size != HASH_SIZE)
		return;

	memcpy(wanted.bytes, want->hash.data, HASH_SIZE);
	bool is_final = want->height > b->entries.base &&
			want->height <= b->final &&
			entries_hash(&b->entries, want->height, &here) &&
			hash_equal(&here, &wanted);
	if (!is_final && bft_find_block(b, &wanted) == NULL)
		return;

	bft_send(out, from, &message);
	struct effect *effect = &out->items[out->count - 1];
	effect->send.block_count = 1;
	if (is_final)
		effect->send.blocks_from = want->height;
	else
		effect->send.stored = wanted;
}

static void on_body(
	struct bft *b, struct effects *out, const struct engine_block *block)
{
	if (hash_equal(&block->ref.hash, &b->missing) &&
		block->ref.header.height == b->final + 1 &&
		bft_keep(b, out, block))
		b->missing = (struct hash){{0}};
}

/* ---- reads ---- */

static void on_read(const struct bft *b, struct effects *out,
	const struct key *from, uint64_t query)
{
	struct bft_message reply = {
		.kind = BFT_READ_REPLY,
		.height = bft_signed_height(b),
		.round = query,
	};
	if (!b->must_recover)
		bft_send(out, from, &reply);
}

void bft_update_reads(struct bft *b, struct effects *out)
{
	const struct reads_context context = {
		.now = b->now,
		/* The last final block may have changed the members, and only
		 * those after it can confirm a read. */
		.final = b->begins_height ? 0 : b->final,
		.members = b->members,
		.member_count = b->member_count,
		.max_faulty = b->max_faulty,
		.self = b->self,
		.signed_height =
			b->must_recover ? UINT64_MAX : bft_signed_height(b),
	};

	if (!reads_update(&b->reads, out, &context))
		return;

	struct bft_message message = {
		.kind = BFT_READ, .round = b->reads.round};
	for (size_t i = 0; i < b->member_count; i++) {
		if (i != b->self_at && bft_is_voter(b, i))
			bft_send(out, &b->members[i].key, &message);
	}
}

/* ---- messages ---- */

/* Get final blocks from a node that is no member yet, as far as this node
 * knows. The blocks say who the members are, and their signatures make them
 * final. */
static void on_newcomer(struct bft *b, struct effects *out,
	const struct event *event, const struct bft_message *message)
{
	const struct key *from = &event->receive.from;
	if (message->kind == BFT_STATE) {
		b->newcomer = *from;
		b->newcomer_height = message->height;
	} else if (message->kind == BFT_BLOCKS &&
		   is_answer(&b->newcomer_asked, message->height)) {
		on_blocks(b, out, event->receive.blocks,
			event->receive.block_count, message->height);
	} else if (message->kind == BFT_SNAPSHOT) {
		on_snapshot(b, out, from, message->height);
	}
}

/* True if this member gets blocks now. A short question has a long answer, so a
 * lying member could keep this node busy with questions. */
static bool may_serve(struct bft *b, size_t member)
{
	struct bft_peer *peer = &b->peers[member];
	if (b->now < peer->served_at + BFT_SERVE_MS)
		return false;
	peer->served_at = b->now;
	return true;
}

void bft_on_message(
	struct bft *b, struct effects *out, const struct event *event)
{
	const struct key *from = &event->receive.from;
	const struct engine_block *blocks = event->receive.blocks;
	size_t count = event->receive.block_count;
	size_t member = bft_find(b, from);
	struct bft_message message;

	if (bft_message_decode(&message, event->receive.message) != ERR_OK ||
		key_equal(from, &b->self))
		return;

	if (member < b->member_count)
		b->peers[member].received_at = b->now;
	if (member == b->member_count) {
		on_newcomer(b, out, event, &message);
		return;
	}

	switch (message.kind) {
	case BFT_GET:
		if (may_serve(b, member))
			on_get(b, out, from, message.height);
		return;
	case BFT_STATE:
		on_state(b, out, member, &message);
		return;
	case BFT_PROPOSAL:
		if (count == 1 && !b->begins_height)
			bft_on_proposal(b, out, member, &message, blocks);
		return;
	case BFT_WANT:
		if (may_serve(b, member))
			on_want(b, out, from, &message);
		return;
	case BFT_BODY:
		if (count == 1)
			on_body(b, out, blocks);
		return;
	case BFT_BLOCKS:
		if (is_answer(&b->peers[member].asked_height, message.height))
			on_blocks(b, out, blocks, count, message.height);
		return;
	case BFT_SNAPSHOT:
		on_snapshot(b, out, from, message.height);
		return;
	case BFT_READ:
		on_read(b, out, from, message.round);
		return;
	case BFT_READ_REPLY:
		reads_answer(&b->reads, from, message.round, message.height);
		return;
	default: /* a kind of a later release */
		return;
	}
}
