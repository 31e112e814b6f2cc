/* replica/node_core.c -- one event after the other.
 *
 * Each event goes to the replica. The core then looks at the effects: some
 * change what it knows, and some need an effect of its own.
 */
#include "replica/node_core.h"

#include <string.h>

#include "base/check.h"
#include "replica/internal.h"

void node_core_open(struct node_core *core,
	const struct node_core_config *config, struct replica *replica)
{
	memset(core, 0, sizeof(*core));
	core->config = *config;
	core->replica = replica;
	core->is_idle = true;
	core->signed_height = config->log_tip;
	/* A crash can lose a signed block that another one was replacing. */
	if (!config->engine->mines)
		core_raise_signed(core,
			replica_signed_height(config->engine, config->record));
	core->rolled_back = core->halted =
		!config->must_recover && replica_lost_epoch(replica);
}

static void start(struct node_core *core, struct replica_effects *out)
{
	struct engine_status status;
	replica_start(core->replica, &core->tick, out);
	replica_status(core->replica, &status);
	core_raise_signed(core, status.promised);
	/* If this node must recover, this is UINT64_MAX: then no signature
	 * proves a rollback. */
	core_raise_signed(core, status.sign_above);
}

/* Replace the ledger's state. Empty the log before anything is written to it.
 */
static void take_state(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	/* If the missing blocks have arrived meanwhile, the engine no longer
	 * wants the state. */
	if (replica_fetching(core->replica) != event->task)
		return;
	replica_fetched(core->replica, &core->tick, event->task, event->block,
		event->bytes, out);
	replica_effects_add_first(out, REPLICA_RESET)->height =
		event->block->header.height;
}

static enum err handle(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	struct replica *replica = core->replica;
	const struct tick *tick = &core->tick;
	switch (event->type) {
	case NODE_START:
		start(core, out);
		return ERR_OK;
	case NODE_TIMER:
		replica_timer(replica, tick, out);
		return ERR_OK;
	case NODE_ENGINE:
		replica_event(replica, tick, event->engine, out);
		return ERR_OK;
	case NODE_RECEIVE:
		if (core_is_full(core))
			return ERR_OK; /* the sender repeats it */
		return replica_receive(replica, tick, &event->from,
			event->bytes, event->blocks, event->block_count, out);
	case NODE_SUBMIT:
		return replica_submit(
			replica, tick, event->tx, event->is_local, out);
	case NODE_SAVED:
		core->saves_durable = event->task;
		(void)core_report_saves(core, out);
		return ERR_OK;
	case NODE_VERIFIED:
		core_verified(core, event, out);
		return ERR_OK;
	case NODE_FETCHED:
		take_state(core, event, out);
		return ERR_OK;
	case NODE_MINED: {
		bool meets = replica_mined(replica, tick, event->task,
			event->extra, event->nonce, out);
		CHECK(meets);
		return ERR_OK;
	}
	case NODE_ETCD:
		return replica_etcd_answer(replica, tick, event->etcd,
			event->blocks, event->block_count, out);
	case NODE_PRECOMMIT:
		if (core_find_rollback(core, event, out))
			return ERR_OK;
		return replica_precommit(
			replica, tick, &event->from, event->bytes, out);
	case NODE_PREVOTE:
		return replica_prevote(
			replica, tick, &event->from, event->bytes, out);
	case NODE_QUERY:
		core_answer_query(core, event, out);
		return ERR_OK;
	case NODE_SIGN:
		core_sign_next(core, out);
		return ERR_OK;
	case NODE_CERTIFY:
		core_certify(core, event, out);
		return ERR_OK;
	case NODE_CERTIFICATE:
		return replica_restore_certificate(
			replica, tick, event->bytes, out);
	case NODE_JUSTIFIED:
		return replica_justified(replica, tick, event->bytes, out);
	}
	return ERR_OK;
}

/* After this node has halted, it ignores all but its clients. */
static enum err refuse(
	const struct node_event *event, struct replica_effects *out)
{
	if (event->type == NODE_ENGINE && event->engine.type == EVENT_READ)
		replica_effects_add(out, REPLICA_READ_DONE)->task =
			event->engine.read.task;
	if (event->type == NODE_CERTIFY)
		replica_effects_add(out, REPLICA_CERTIFIED)->height =
			event->statement->height;
	return event->type == NODE_SUBMIT ? ERR_BEHIND : ERR_OK;
}

/* Look at the replica's effects. */
static void follow(struct node_core *core, struct replica_effects *out)
{
	size_t count = out->count;
	for (size_t i = 0; i < count; i++) {
		const struct replica_effect *effect = &out->items[i];
		if (effect->type == REPLICA_SAVE)
			core_note_save(core, effect, out);
		else if (effect->type == REPLICA_TRUNCATE)
			core_note_truncate(core, effect->height);
		else if (effect->type == REPLICA_SIGN)
			core_queue_signing(core, effect);
		else if (effect->type == REPLICA_CERTIFIED)
			core_note_certified(core, effect->height);
		else if (effect->type == REPLICA_HALT ||
			 effect->type == REPLICA_REPLAY ||
			 effect->type == REPLICA_CONTRADICTION)
			core->halted = true;
	}
}

enum err node_core_step(struct node_core *core, const struct tick *tick,
	const struct node_event *event, struct replica_effects *out)
{
	CHECK(core->is_idle); /* no effect may lead to an event at once */
	core->is_idle = false;
	core->tick = *tick;
	out->count = 0;
	enum err err =
		core->halted ? refuse(event, out) : handle(core, event, out);
	follow(core, out);
	return err;
}

bool node_core_next(struct node_core *core, struct replica_effects *out)
{
	bool more = replica_execute(core->replica, out);
	if (!more)
		out->count = 0;
	if (!more && core->halted)
		more = core_give_up(core, out);
	else if (!more)
		more = core_report_saves(core, out) || core_gather(core, out);
	core->is_idle = !more;
	follow(core, out);
	return more;
}
