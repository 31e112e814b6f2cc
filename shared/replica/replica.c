/* replica/replica.c -- one step of a replica, and reading its state.
 *
 * This file only routes an event to the module that handles it. Most modules
 * turn it into an event for the engine (host.c), and then do the work that has
 * become due (upkeep.c).
 */
#include "replica/replica.h"

#include <string.h>

#include "base/check.h"
#include "replica/replica_state.h"
#include "replica/upkeep.h"
#include "replica/votes.h"

static void start(struct replica *replica, struct replica_effects *out)
{
	(void)host_restore(replica);
	host_start(replica, out);
	upkeep(replica, out);

	rollback_note_signed(&replica->rollback, replica->host.status.promised);
	/* If this node must recover, this is UINT64_MAX: then no signature
	 * proves a rollback. */
	rollback_note_signed(
		&replica->rollback, replica->host.status.sign_above);
}

static void on_timer(struct replica *replica, struct replica_effects *out)
{
	struct event event = {.type = EVENT_TIMER};

	if (replica->tick.now >= replica->host.timer_at)
		host_step(replica, &event, out);
	else if (replica->host.ops->mines)
		replica_effects_add(out, REPLICA_EFFECT_TIMER)->at =
			replica->host.timer_at;
	upkeep(replica, out);
}

/* Report the writes that are both durable and verified to the engine. */
static void report_saves(struct replica *replica, struct replica_effects *out)
{
	uint64_t task = saves_take_done(&replica->saves);

	if (task == 0)
		return;
	host_saved(replica, task, out);
	upkeep(replica, out);
}

static void on_verified(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	bool is_in_log = saves_verified(&replica->saves, event->verified.task);

	if (is_in_log && event->verified.height != 0)
		receive_invalid_signature(replica, event->verified.height,
			&event->verified.hash, out);
}

/* ---- work that waits until the last effects are dispatched ---- */

static bool must_execute(const struct replica *replica)
{
	return !replica->halted && !replica->host.ops->mines &&
	       saves_first_above(&replica->saves,
		       chain_tip(replica->ledger.chain).height) <
		       replica->saves.block_count;
}

static bool has_more(const struct replica *replica)
{
	if (replica->halted)
		return replica->gather.count > 0;
	return must_execute(replica) || saves_have_done(&replica->saves) ||
	       gather_is_due(replica);
}

static void resume(struct replica *replica, struct replica_effects *out)
{
	if (must_execute(replica))
		receive_execute(replica, out);
	else if (saves_have_done(&replica->saves))
		report_saves(replica, out);
	else
		gather_work(replica, out);
}

/* ---- one step ---- */

static enum err on_precommit(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	if (rollback_detect(replica, event, out))
		return ERR_OK;
	tally_note_signer(replica, &event->receive.from);
	return votes_on_precommit(
		replica, &event->receive.from, event->receive.message, out);
}

static enum err handle(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	switch (event->type) {
	case REPLICA_EVENT_START:
		start(replica, out);
		break;
	case REPLICA_EVENT_CONTINUE:
		resume(replica, out);
		break;
	case REPLICA_EVENT_TIMER:
		on_timer(replica, out);
		break;
	case REPLICA_EVENT_HALT:
		replica->halted = true;
		break;
	case REPLICA_EVENT_TRANSFER:
	case REPLICA_EVENT_ABSTAIN:
	case REPLICA_EVENT_FLUSH:
	case REPLICA_EVENT_READ:
	case REPLICA_EVENT_COMPACTED:
		host_relay(replica, event, out);
		upkeep(replica, out);
		break;

	case REPLICA_EVENT_SUBMIT:
		return pool_submit(
			replica, event->submit.tx, event->submit.is_local, out);
	case REPLICA_EVENT_CERTIFY:
		gather_start(replica, event, out);
		break;
	case REPLICA_EVENT_RECEIVE:
		return receive_message(replica, event, out);
	case REPLICA_EVENT_PREVOTE:
		return votes_on_prevote(replica, &event->receive.from,
			event->receive.message, out);
	case REPLICA_EVENT_PRECOMMIT:
		return on_precommit(replica, event, out);
	case REPLICA_EVENT_QUERY:
		signer_answer_query(replica, event, out);
		break;

	case REPLICA_EVENT_SAVED:
		saves_durable(&replica->saves, event->saved.task);
		report_saves(replica, out);
		break;
	case REPLICA_EVENT_VERIFIED:
		on_verified(replica, event, out);
		break;
	case REPLICA_EVENT_SIGN:
		signer_sign_next(replica, out);
		break;
	case REPLICA_EVENT_FETCHED:
		receive_snapshot(replica, event, out);
		break;
	case REPLICA_EVENT_LOAD:
		receive_state(replica, event->load, out);
		break;
	case REPLICA_EVENT_SNAPSHOT:
		snapshots_write(replica, event->snapshot.gives_up);
		break;
	case REPLICA_EVENT_MINED:
		return mining_on_nonce(replica, event, out);
	case REPLICA_EVENT_ETCD:
		return receive_etcd(replica, event, out);
	case REPLICA_EVENT_JUSTIFIED:
		return votes_on_justified(replica, event->certificate, out);
	case REPLICA_EVENT_CERTIFICATE:
		return votes_on_certificate(replica, event->certificate, out);
	case REPLICA_EVENT_CHANGE:
		return votes_on_change(replica, event->change, out);
	}
	return ERR_OK;
}

/* A halted replica refuses its clients, and ignores its peers. It still signs
 * its final blocks on request, because a node on the other side of a
 * contradiction needs those signatures to detect it. */
static enum err refuse(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	if (event->type == REPLICA_EVENT_CONTINUE)
		gather_give_up(replica, out);
	if (event->type == REPLICA_EVENT_QUERY && !replica->rollback.is_found)
		signer_answer_query(replica, event, out);
	if (event->type == REPLICA_EVENT_READ)
		replica_effects_add(out, REPLICA_EFFECT_READ_DONE)->task =
			event->read.task;
	if (event->type == REPLICA_EVENT_CERTIFY)
		replica_effects_add(out, REPLICA_EFFECT_CERTIFIED)->height =
			event->certify.statement->height;
	return event->type == REPLICA_EVENT_SUBMIT ? ERR_BEHIND : ERR_OK;
}

/* Take the event's time, and release what the last effects have borrowed. */
static void begin_step(
	struct replica *replica, const struct replica_event *event)
{
	bool continues = event->type == REPLICA_EVENT_CONTINUE;

	CHECK(continues || !replica->must_continue);
	CHECK((event->type == REPLICA_EVENT_LOAD) ==
		replica_is_loading(replica));
	if (!continues)
		replica->tick = event->tick;
	pool_begin_step(replica);
	ledger_begin_step(replica);

	/* Executing the saved blocks completes the step that has saved them. */
	if (continues && must_execute(replica))
		return;
	saves_forget_blocks(&replica->saves);
	host_begin_step(replica);
}

enum err replica_step(struct replica *replica,
	const struct replica_event *event, struct replica_effects *effects)
{
	replica_effects_clear(effects);
	begin_step(replica, event);

	if (event->type == REPLICA_EVENT_HALT && event->halt.is_rolled_back)
		rollback_halt(replica);
	enum err err = replica->halted ? refuse(replica, event, effects)
				       : handle(replica, event, effects);
	snapshots_report(replica, effects);
	if (replica_is_loading(replica) ||
		event->type == REPLICA_EVENT_SNAPSHOT)
		return err;

	/* Anybody can mine an invalid block, so a mined one is verified before
	 * it is executed. Other blocks are verified last in the list, so that
	 * no message or write waits for that. */
	if (!replica->config.engine->mines)
		saves_request_verify(&replica->saves, effects);
	signer_queue_requested(replica, effects);
	gather_drop_answered(replica, effects);

	effects->more = replica->must_continue = has_more(replica);
	return err;
}

/* ---- reading the replica ---- */

void replica_status(const struct replica *replica, struct engine_status *out)
{
	*out = replica->host.status;
}

struct epoch replica_epoch(const struct replica *replica)
{
	return replica->epoch.current;
}

uint64_t replica_log_base(const struct replica *replica)
{
	return replica->epoch.log_base;
}

bool replica_is_halted(const struct replica *replica)
{
	return replica->halted;
}

bool replica_is_rolled_back(const struct replica *replica)
{
	return replica->rollback.is_found;
}

bool replica_is_consistent(const struct replica *replica)
{
	struct chain_tip tip = chain_tip(replica->ledger.chain);
	if (!replica->host.is_ready || replica->halted ||
		replica_is_loading(replica))
		return true;
	struct engine_status status;
	replica->host.ops->status(replica->host.engine, &status);
	return replica->host.ops->is_consistent(replica->host.engine) &&
	       status.tip == tip.height &&
	       status.final == replica->ledger.final &&
	       replica->ledger.final <= tip.height;
}

const struct chain *replica_chain(const struct replica *replica)
{
	return replica->ledger.chain;
}

struct mempool *replica_mempool(struct replica *replica)
{
	return replica->pool.txs;
}

uint64_t replica_final(const struct replica *replica)
{
	return replica->ledger.final;
}

uint64_t replica_members_height(const struct replica *replica)
{
	const struct replica_ledger *ledger = &replica->ledger;

	return ledger->change.height != 0 ? ledger->change.height
					  : chain_tip(ledger->chain).height;
}

void replica_final_head(const struct replica *replica, struct replica_head *out)
{
	*out = replica->ledger.final_head;
}

bool replica_tx_status(const struct replica *replica, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out)
{
	struct record_executed_tx executed;
	memset(out, 0, sizeof(*out));
	if (state_executed_tx(replica->ledger.state, wallet, id, &executed)) {
		out->status = executed.height <= replica->ledger.final
				      ? TX_FINAL
				      : TX_ORDERED;
		out->tx = executed.tx;
		out->height = executed.height;
		out->index = (uint16_t)executed.index;
		return true;
	}
	if (!mempool_find(replica->pool.txs, wallet, id, &out->tx))
		return false;
	out->status = TX_RECEIVED;
	return true;
}
