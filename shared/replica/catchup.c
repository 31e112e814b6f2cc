/* replica/catchup.c -- claims of a newer epoch, and which snapshot to fetch. */
#include "replica/catchup.h"

#include "gen/peer.h"
#include "replica/replica_state.h"

/* The first fetch gets FETCH_TIMEOUTS election timeouts. Each further one gets
 * twice as long, up to FETCH_DOUBLINGS times, so that a large state can also
 * arrive over a slow link. */
enum { FETCH_TIMEOUTS = 10, FETCH_DOUBLINGS = 6 };
/* This file numbers its fetches from here on. An engine's tasks have lower
 * numbers, so an answer cannot be taken for the wrong fetch. */
#define FETCH_TASKS ((uint64_t)1 << 62)

void catchup_clear(struct replica *replica)
{
	replica->catchup.claim_count = 0;
	replica->catchup.fetches = 0;
	replica->catchup.fetch_task = 0;
}

/* Record a peer's claim that it has a state of a newer epoch. Each peer has one
 * claim, so a single liar cannot count as several. A state from before that
 * epoch would not help, and is ignored. */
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

	/* The peer from which this node fetches now names another state, and
	 * may have deleted the old one. Do not wait for that fetch to time out.
	 */
	if (at < newer->claim_count && newer->fetch_task != 0 &&
		key_equal(from, &newer->fetch_from) &&
		newer->claims[at].state != message->state)
		newer->fetch_at = replica->tick.now;
	newer->claims[at] = (struct epoch_claim){*from, message->state};

	if (at < newer->claim_count)
		return;
	/* Wait one election timeout before the first fetch. This node may be
	 * only a moment behind, and reach the new epoch by itself. */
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

/* Announce this node's epoch to all members, every two election timeouts. A
 * member that has missed the change of the engine may send nothing that this
 * node answers, and would never learn of the new epoch. */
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

/* Fetch a state of the newer epoch. Each call asks the next peer that has made
 * a claim, so a liar cannot block the fetch. Also ask for the signatures of
 * this node's newest block, if that is not final. It may be the last block of
 * the old epoch, and then the node needs only those signatures. */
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

/* Give up the fetch of the newer epoch, and resume the engine's own fetch, if
 * it wants one. */
static void stop_fetching(struct replica *replica, struct replica_effects *out)
{
	if (replica->catchup.fetch_task == 0)
		return;
	replica->catchup.fetch_task = 0;
	host_fetch_wanted(replica, out);
}

/* Alternate between two fetches: a state of the newer epoch, and the state that
 * the engine wants. A lying member could announce an epoch that does not exist,
 * and must not block the engine's own fetch. */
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
	/* Act only on more than max_faulty claims, of which one is honest.
	 * Otherwise lying nodes could invent an epoch, and interrupt the fetch
	 * that the engine needs. */
	if (newer->claim_count <= replica->config.genesis->max_faulty ||
		replica->halted)
		return;

	if (newer->final != replica->ledger.final) {
		/* The present engine still makes blocks final, so this node may
		 * reach the change by itself. Put the fetch off. */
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

/* A fetch for a newer epoch accepts only a state of a newer epoch. Otherwise a
 * lying member could announce a change of the engine that never happened, and
 * make this node load an old state. */
bool replica_accepts(const struct replica *replica, const struct header *header,
	struct epoch epoch)
{
	return !is_lost(replica, &epoch, header) &&
	       (replica->catchup.fetch_task == 0 ||
		       epoch.since > replica->epoch.current.since);
}
