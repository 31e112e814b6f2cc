/* replica/gather.c -- certificates that clients wait for.
 *
 * Most blocks have one, because the voters sign the newest blocks anyway. For
 * the others, this node asks the voters for their signatures. It also compares
 * its newest block with theirs now and then.
 */
#include "replica/gather.h"

#include <string.h>

#include "replica/replica_state.h"
#include "replica/votes.h"

enum {
	GATHER_MS = 1500, /* time limit to gather a certificate */
	AGAIN_MS = 50,    /* time until the voters are asked again */
	COMPARE_MS = 5000,
};

static struct wanted_certificate *find(struct replica *replica, uint64_t height)
{
	for (size_t i = 0; i < REPLICA_CERTIFICATES_MAX; i++) {
		if (replica->gather.wanted[i].statement.height == height)
			return &replica->gather.wanted[i];
	}
	return NULL;
}

static void ask_voters(const struct replica *replica, uint64_t height,
	struct replica_effects *out)
{
	struct signers voters;
	replica_signers(replica, &voters);
	for (size_t i = 0; i < voters.count; i++) {
		if (key_equal(&voters.keys[i], &replica->config.self->key))
			continue;
		struct replica_effect *query = replica_effects_add(
			out, REPLICA_EFFECT_PRECOMMIT_QUERY);
		query->to = voters.keys[i];
		query->height = height;
	}
}

static bool is_certified(const struct replica_effects *out, uint64_t height)
{
	for (size_t i = 0; i < out->count; i++) {
		if (out->items[i].type == REPLICA_EFFECT_CERTIFIED &&
			out->items[i].height == height)
			return true;
	}
	return false;
}

void gather_start(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out)
{
	uint64_t height = event->certify.statement->height;
	if (find(replica, height) != NULL)
		return;

	struct wanted_certificate *waiting = find(replica, 0);
	if (waiting == NULL) {
		struct replica_effect *refusal =
			replica_effects_add(out, REPLICA_EFFECT_CERTIFIED);
		refusal->height = height;
		refusal->err = ERR_BUSY;
		return;
	}

	replica->gather.count++;
	*waiting = (struct wanted_certificate){
		.statement = *event->certify.statement,
		.began_at = replica->tick.now,
		.until = replica->tick.now + GATHER_MS,
		.again_at = replica->tick.now + AGAIN_MS,
	};

	votes_certify(replica, event->certify.statement, true, out);
	if (is_certified(out, height))
		return; /* this node already had enough signatures */

	ask_voters(replica, height, out);
	waiting->has_own = signer_sign_final(replica, event->certify.statement,
		event->certify.signed_before, &waiting->own, out);
}

void gather_drop_answered(
	struct replica *replica, const struct replica_effects *effects)
{
	for (size_t i = 0; i < effects->count && replica->gather.count > 0;
		i++) {
		const struct replica_effect *effect = &effects->items[i];
		struct wanted_certificate *waiting =
			effect->type == REPLICA_EFFECT_CERTIFIED
				? find(replica, effect->height)
				: NULL;
		if (waiting == NULL)
			continue;
		memset(waiting, 0, sizeof(*waiting));
		replica->gather.count--;
	}
}

/* Return the index of the first certificate that needs work now, or
 * REPLICA_CERTIFICATES_MAX. */
static size_t first_due(const struct replica *replica)
{
	for (size_t i = 0;
		i < REPLICA_CERTIFICATES_MAX && replica->gather.count > 0;
		i++) {
		const struct wanted_certificate *waiting =
			&replica->gather.wanted[i];
		if (waiting->has_own ||
			(waiting->statement.height != 0 &&
				replica->tick.now >= waiting->again_at))
			return i;
	}
	return REPLICA_CERTIFICATES_MAX;
}

/* Count this node's signature, ask the voters again, or give up. */
static void go_on(struct replica *replica, struct wanted_certificate *waiting,
	struct replica_effects *out)
{
	uint64_t height = waiting->statement.height;

	if (waiting->has_own) {
		waiting->has_own = false;
		votes_add_own(replica, &waiting->own, out);
		return;
	}

	/* A quorum has answered, and only genesis' voters are missing. One of
	 * them may be a liar that never answers, so wait only as long again. */
	time_ms soon = 2 * replica->tick.now - waiting->began_at;
	if (soon < waiting->until &&
		!tally_needs_former(replica, &waiting->statement) &&
		tally_has_quorum(replica, &waiting->statement))
		waiting->until = soon;
	if (replica->tick.now < waiting->until) {
		waiting->again_at = replica->tick.now + AGAIN_MS;
		ask_voters(replica, height, out);
		return;
	}

	tally_note_silent(replica, &waiting->statement);
	votes_certify(replica, &waiting->statement, false, out);
	if (!is_certified(out, height))
		tally_answer_without_former(replica, &waiting->statement, out);
}

/* Ask the voters for their signatures at the highest height that this node has
 * signed or finalised. If a quorum has signed another block there, the tally
 * detects the contradiction. */
static void compare_heads(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->host.status;
	uint64_t height = status->promised > status->final ? status->promised
							   : status->final;

	replica->gather.compare_at = replica->tick.now + COMPARE_MS;
	if (height > 0)
		ask_voters(replica, height, out);
}

bool gather_is_due(const struct replica *replica)
{
	return first_due(replica) < REPLICA_CERTIFICATES_MAX ||
	       replica->tick.now >= replica->gather.compare_at;
}

void gather_work(struct replica *replica, struct replica_effects *out)
{
	size_t due = first_due(replica);

	if (due < REPLICA_CERTIFICATES_MAX)
		go_on(replica, &replica->gather.wanted[due], out);
	else if (replica->tick.now >= replica->gather.compare_at)
		compare_heads(replica, out);
}

void gather_give_up(struct replica *replica, struct replica_effects *out)
{
	for (size_t i = 0; i < REPLICA_CERTIFICATES_MAX; i++) {
		uint64_t height = replica->gather.wanted[i].statement.height;
		if (height == 0)
			continue;
		replica_effects_add(out, REPLICA_EFFECT_CERTIFIED)->height =
			height;
		return;
	}
}

time_ms replica_due(const struct replica *replica)
{
	time_ms at = INT64_MAX;
	for (size_t i = 0;
		i < REPLICA_CERTIFICATES_MAX && replica->gather.count > 0;
		i++) {
		const struct wanted_certificate *waiting =
			&replica->gather.wanted[i];
		if (waiting->statement.height != 0 && waiting->again_at < at)
			at = waiting->again_at;
	}
	return at;
}
