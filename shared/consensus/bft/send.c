/* consensus/bft/send.c -- send this node's state and its proposals. */
#include "consensus/bft/send.h"

#include "base/check.h"
#include "consensus/bft/members.h"
#include "consensus/bft/votes.h"

void bft_send(struct effects *out, const struct key *to,
	const struct bft_message *message)
{
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	size_t size = bft_message_encode(bytes, sizeof(bytes), message);
	CHECK(size > 0);
	struct effect *effect = effects_add(out, EFFECT_SEND);
	effect->send.to = *to;
	effect->send.message = effects_bytes(out, view_of(bytes, size));
}

/* List the votes that this node has. If it lacks the votes that release its
 * lock, it lists only votes for the proposed block there: a member may have
 * sent it another vote. */
static void list_votes(const struct bft *b, struct bft_message *message)
{
	const struct bft_proposal *proposal =
		bft_find_proposal(b, b->final + 1, b->round);

	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *round = &b->rounds[i];
		if (round->height != b->final + 1)
			continue;

		bool releases = proposal != NULL &&
				proposal->valid_round == round->round &&
				!round->prevotes.has_quorum;
		message->seen[message->seen_count++] = (struct bft_seen){
			.round = round->round,
			.prevotes = releases
					    ? bft_equal_votes(&round->prevotes,
						      &proposal->hash)
					    : bft_votes(&round->prevotes, NULL),
			.precommits = bft_votes(&round->precommits, NULL),
		};
	}
}

/* final: room for the hash of the newest final block. */
static struct bft_message state_message(const struct bft *b, struct hash *final)
{
	const struct bft_peer *self = &b->peers[b->self_at];
	struct bft_message message = {
		.kind = BFT_STATE,
		.height = b->final + 1,
		.round = b->round,
	};

	/* Others count the steps of this node as its votes. */
	if (bft_may_vote(b) && !b->begins_height) {
		message.step = self->step;
		message.nil = self->nil;
	}

	list_votes(b, &message);
	if (entries_hash(&b->entries, b->final, final))
		message.hash = view_of(final->bytes, HASH_SIZE);
	return message;
}

void bft_send_state(struct bft *b, struct effects *out, size_t to)
{
	struct hash final;
	struct bft_message message = state_message(b, &final);
	bft_send(out, &b->members[to].key, &message);
}

void bft_send_states(struct bft *b, struct effects *out)
{
	struct hash final;
	struct bft_message message = state_message(b, &final);
	b->state_at = b->now + b->heartbeat_ms;
	for (size_t i = 0; i < b->member_count; i++) {
		if (i != b->self_at)
			bft_send(out, &b->members[i].key, &message);
	}
}

static bool is_idle(const struct bft *b)
{
	return !bft_may_vote(b) || (b->step == BFT_PROPOSE && b->step_at == 0 &&
					   b->round == b->first_round);
}

void bft_repeat_state(struct bft *b, struct effects *out)
{
	if (b->now < b->state_at)
		return;

	bft_send_states(b, out);
	if (is_idle(b))
		b->state_at = b->now + b->election_ms;
}

void bft_send_proposal(
	const struct bft *b, struct effects *out, size_t to, uint64_t round)
{
	uint64_t height = b->final + 1;
	const struct bft_proposal *proposal =
		bft_find_proposal(b, height, round);
	if (proposal == NULL)
		return;

	struct bft_message message = {
		.kind = BFT_PROPOSAL,
		.height = height,
		.round = round,
		.valid_round = proposal->valid_round,
	};
	bft_send(out, &b->members[to].key, &message);
	struct effect *effect = &out->items[out->count - 1];
	effect->send.block_count = 1;
	effect->send.stored = proposal->hash;
}
