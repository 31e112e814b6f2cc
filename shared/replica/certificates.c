/* replica/certificates.c -- certificates that clients wait for.
 *
 * Most blocks have one, because the voters sign the newest blocks anyway. For
 * the others, this node asks the voters for their signatures. It also compares
 * its newest block with theirs now and then.
 */
#include "replica/internal.h"

#include <string.h>

enum {
	GATHER_MS = 1500, /* time limit to gather a certificate */
	AGAIN_MS = 50,    /* time until the voters are asked again */
	COMPARE_MS = 5000,
};

static struct node_certificate *find(struct node_core *core, uint64_t height)
{
	for (size_t i = 0; i < NODE_CERTIFICATES_MAX; i++) {
		if (core->certificates[i].statement.height == height)
			return &core->certificates[i];
	}
	return NULL;
}

void core_note_certified(struct node_core *core, uint64_t height)
{
	struct node_certificate *waiting =
		core->certificate_count > 0 ? find(core, height) : NULL;
	if (waiting == NULL)
		return;
	memset(waiting, 0, sizeof(*waiting));
	core->certificate_count--;
}

static void ask_voters(const struct node_core *core, uint64_t height,
	struct replica_effects *out)
{
	struct signers voters;
	replica_signers(core->replica, &voters);
	for (size_t i = 0; i < voters.count; i++) {
		if (key_equal(&voters.keys[i], &core->config.self->key))
			continue;
		struct replica_effect *query =
			replica_effects_add(out, REPLICA_PRECOMMIT_QUERY);
		query->to = voters.keys[i];
		query->height = height;
	}
}

static bool is_certified(const struct replica_effects *out, uint64_t height)
{
	for (size_t i = 0; i < out->count; i++) {
		if (out->items[i].type == REPLICA_CERTIFIED &&
			out->items[i].height == height)
			return true;
	}
	return false;
}

void core_certify(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	uint64_t height = event->statement->height;
	if (find(core, height) != NULL)
		return;

	struct node_certificate *waiting = find(core, 0);
	if (waiting == NULL) {
		struct replica_effect *refusal =
			replica_effects_add(out, REPLICA_CERTIFIED);
		refusal->height = height;
		refusal->err = ERR_BUSY;
		return;
	}

	core->certificate_count++;
	*waiting = (struct node_certificate){
		.statement = *event->statement,
		.until = core->tick.now + GATHER_MS,
		.again_at = core->tick.now + AGAIN_MS,
	};

	replica_certify(
		core->replica, &core->tick, event->statement, true, out);
	if (is_certified(out, height))
		return; /* this node already had enough signatures */

	ask_voters(core, height, out);
	waiting->has_own = core_sign(
		core, event->statement, event->bytes, &waiting->own, out);
}

/* Continue with a certificate. False: it has to wait. */
static bool go_on(struct node_core *core, struct node_certificate *waiting,
	struct replica_effects *out)
{
	uint64_t height = waiting->statement.height;
	const struct tick *tick = &core->tick;

	if (waiting->has_own) {
		waiting->has_own = false;
		replica_signed(core->replica, tick, &waiting->own, out);
		return true;
	}

	if (height == 0 || tick->now < waiting->again_at)
		return false;
	if (tick->now < waiting->until) {
		waiting->again_at = tick->now + AGAIN_MS;
		ask_voters(core, height, out);
		return true;
	}

	replica_certify(core->replica, tick, &waiting->statement, false, out);
	if (!is_certified(out, height)) /* too few voters have signed in time */
		replica_effects_add(out, REPLICA_CERTIFIED)->height = height;
	return true;
}

/* Ask the voters for their signatures at the highest height that this node has
 * signed or finalised. If a quorum has signed another block there, the replica
 * detects the contradiction (replica/precommit.c). */
static bool compare_heads(struct node_core *core, struct replica_effects *out)
{
	struct engine_status status;
	if (core->tick.now < core->compare_at)
		return false;
	core->compare_at = core->tick.now + COMPARE_MS;
	replica_status(core->replica, &status);
	uint64_t height =
		status.promised > status.final ? status.promised : status.final;
	if (height > 0)
		ask_voters(core, height, out);
	return true;
}

bool core_gather(struct node_core *core, struct replica_effects *out)
{
	for (size_t i = 0;
		i < NODE_CERTIFICATES_MAX && core->certificate_count > 0; i++) {
		if (go_on(core, &core->certificates[i], out))
			return true;
	}
	return compare_heads(core, out);
}

bool core_give_up(struct node_core *core, struct replica_effects *out)
{
	for (size_t i = 0; i < NODE_CERTIFICATES_MAX; i++) {
		uint64_t height = core->certificates[i].statement.height;
		if (height == 0)
			continue;
		replica_effects_add(out, REPLICA_CERTIFIED)->height = height;
		return true;
	}
	return false;
}

time_ms node_core_due(const struct node_core *core)
{
	time_ms at = INT64_MAX;
	for (size_t i = 0;
		i < NODE_CERTIFICATES_MAX && core->certificate_count > 0; i++) {
		const struct node_certificate *waiting = &core->certificates[i];
		if (waiting->statement.height != 0 && waiting->again_at < at)
			at = waiting->again_at;
	}
	return at;
}
