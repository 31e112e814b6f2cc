/* replica/catchup.c -- claims of a newer epoch, and which snapshot to fetch. */
#include "replica/catchup.h"

#include "gen/peer.h"
#include "replica/replica_state.h"

/* Start with this many election timeouts to wait for a state, and double it
 * each time. */
enum { FETCH_TIMEOUTS = 10, FETCH_DOUBLINGS = 6 };
/* The tasks of an engine have lower numbers. */
#define FETCH_TASKS ((uint64_t)1 << 62)

void catchup_clear(struct replica *replica)
{
	replica->catchup.claim_count = 0;
	replica->catchup.fetches = 0;
	replica->catchup.fetch_task = 0;
}

/* Note that a node has a state of a newer epoch. */
static void note_claim(struct replica *replica, const struct key *from,
	const struct epoch_message *message)
{
	struct catchup *newer = &replica->catchup;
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
		newer->final = replica->ledger.final;
		newer->fetch_at =
			replica->tick.now + replica->config.election_ms;
	}
}

bool catchup_unwrap(
	struct replica *replica, const struct key *from, struct view *message)
{
	struct epoch_message wrapped;
	if (epoch_message_decode(&wrapped, *message) != ERR_OK)
		wrapped = (struct epoch_message){.message = *message};
	*message = wrapped.message;
	if (wrapped.since > replica->epoch.current.since)
		note_claim(replica, from, &wrapped);
	return wrapped.since == replica->epoch.current.since &&
	       message->size > 0;
}

/* Tell all members which epoch this is. One that missed the change may send
 * nothing to which this node would answer. */
static void announce_epoch(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->host.status;

	if (replica->epoch.current.since == 0 ||
		replica->tick.now < replica->catchup.announce_at)
		return;

	replica->catchup.announce_at =
		replica->tick.now + 2 * replica->config.election_ms;

	struct view message = epoch_wrap(replica, view_of(NULL, 0), out);
	for (size_t i = 0; i < status->member_count; i++) {
		const struct key *to = &status->members[i].key;
		if (!key_equal(to, &replica->config.self->key)) {
			struct replica_effect *effect =
				replica_effects_add(out, REPLICA_EFFECT_SEND);
			effect->to = *to;
			effect->message = message;
		}
	}
}

/* Fetch a state of the newer epoch. Also ask for the signatures of the newest
 * block: perhaps it is the last one of this epoch, and only they are missing.
 */
static void fetch_state(struct replica *replica, struct replica_effects *out)
{
	struct catchup *newer = &replica->catchup;
	const struct epoch_claim *claim =
		&newer->claims[newer->task_count % newer->claim_count];
	uint64_t tip = chain_tip(replica->ledger.chain).height;

	if (tip > replica->ledger.final) {
		struct replica_effect *query = replica_effects_add(
			out, REPLICA_EFFECT_PRECOMMIT_QUERY);
		query->to = claim->from;
		query->height = tip;
	}

	newer->fetch_task = FETCH_TASKS + ++newer->task_count;
	newer->fetch_from = claim->from;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_FETCH);
	effect->task = newer->fetch_task;
	effect->height = claim->state;
	effect->to = claim->from;
}

static void stop_fetching(struct replica *replica, struct replica_effects *out)
{
	if (replica->catchup.fetch_task == 0)
		return;
	replica->catchup.fetch_task = 0;
	host_fetch_wanted(replica, out);
}

/* Fetch a state of the newer epoch, or the one that the engine wants. They take
 * turns, because a member could invent the newer epoch. */
static void take_turns(struct replica *replica, struct replica_effects *out)
{
	struct catchup *newer = &replica->catchup;
	newer->fetch_at = replica->tick.now +
			  ((time_ms)FETCH_TIMEOUTS << newer->fetches) *
				  replica->config.election_ms;
	newer->fetches += newer->fetches < FETCH_DOUBLINGS;
	if (newer->fetch_task != 0 &&
		replica->host.job.type == EFFECT_FETCH_SNAPSHOT)
		stop_fetching(replica, out);
	else
		fetch_state(replica, out);
}

void catchup_work(struct replica *replica, struct replica_effects *out)
{
	struct catchup *newer = &replica->catchup;

	announce_epoch(replica, out);
	/* Byzantine nodes alone must not keep this node from fetching another
	 * state. */
	if (newer->claim_count <= replica->config.genesis->max_faulty ||
		replica->halted)
		return;

	if (newer->final != replica->ledger.final) {
		/* This engine still makes blocks final. */
		newer->final = replica->ledger.final;
		newer->fetches = 0;
		newer->fetch_at =
			replica->tick.now + replica->config.election_ms;
		stop_fetching(replica, out);
	} else if (replica->tick.now >= newer->fetch_at) {
		take_turns(replica, out);
	}
}

/* ---- checking a fetched snapshot ---- */

uint64_t replica_fetching(const struct replica *replica)
{
	if (replica->catchup.fetch_task != 0)
		return replica->catchup.fetch_task;
	return replica->host.job.type == EFFECT_FETCH_SNAPSHOT
		       ? replica->host.task_base + replica->host.job.job.task
		       : 0;
}

/* True if the state belongs to blocks that were lost when all nodes restored a
 * backup. */
static bool is_lost(const struct replica *replica, const struct epoch *epoch,
	const struct header *header)
{
	struct restored restored = epoch_restored(replica);
	struct bft_field field;
	return replica->host.ops->needs_vote != NULL &&
	       epoch->since == replica->epoch.current.since &&
	       bft_field_decode(&field, header->engine) == ERR_OK &&
	       rounds_are_lost(&restored, header->height, field.round);
}

/* If this node has missed a change of the engine, it accepts only a state from
 * after the change. A member could invent a change, and send an old state. */
bool replica_accepts(const struct replica *replica, const struct header *header,
	struct epoch epoch)
{
	return !is_lost(replica, &epoch, header) &&
	       (replica->catchup.fetch_task == 0 ||
		       epoch.since > replica->epoch.current.since);
}
