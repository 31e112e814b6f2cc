/* contract/contract.c -- starts a block and executes its transactions.
 */
#include "contract/contract.h"

#include <string.h>

#include "base/check.h"
#include "contract/booking/deadline.h"
#include "contract/booking/outage.h"
#include "contract/booking/overdue.h"
#include "contract/booking/rehash.h"
#include "contract/booking/time.h"
#include "contract/booking/tolerance.h"
#include "contract/booking/waiting.h"
#include "contract/chain.h"
#include "contract/governance/approvals.h"
#include "contract/governance/epoch.h"
#include "contract/governance/protocol.h"
#include "contract/booking/restore.h"
#include "contract/replay_cache.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/party.h"
#include "contract/state/undo.h"
#include "contract/upgrade.h"
#include "gen/table.h"

_Static_assert((size_t)UNDO_BLOCK_MAX <= CHAIN_JOURNAL_BYTES_MIN,
	"each block can be reverted");

/* ---- starting a block ---- */

enum { FREED_PORTS_MAX = 32 };

/* Stop while there is room for the lines of the block's transactions, and in
 * the undo journal for the waiting lists that get the freed windows. */
static void apply_deadlines(struct state *state, const struct cause *cause)
{
	for (int i = 0; i < TIME_EFFECTS_MAX && state->lines < DUES_MAX / 8 &&
			state->freed_count < FREED_PORTS_MAX &&
			state->undo <= UNDO_EFFECTS_MAX &&
			state_deadline(state) <= state->time;
		i++)
		time_apply_deadline(state, deadline_first(state), cause);

	arena_touch(state->arena, &state->is_behind, sizeof(state->is_behind));
	state->is_behind = state_deadline(state) <= state->time;
}

void contract_begin(struct state *state, uint64_t height, time_ms now,
	struct transitions *transitions)
{
	struct cause cause = {.transitions = transitions};
	time_ms before = state->time;

	CHECK(height == state->height + 1);
	CHECK(now > state_time_floor(state));
	if (transitions != NULL)
		transitions->due_count = transitions->dues_lost = 0;

	epoch_begin(state);
	arena_touch(state->arena, &state->height, sizeof(state->height));
	arena_touch(state->arena, &state->time, sizeof(state->time));
	state->height = height;
	state->time = now;
	state->freed_count = 0;
	set_u32(state, &state->effort, 0);
	set_u32(state, &state->lines, 0);
	set_u32(state, &state->rehash_cost, 0);
	arena_touch(state->arena, &state->undo, sizeof(state->undo));
	state->undo = 0;

	struct upgrade_flight awaited;
	struct upgrade_pads close_pads;
	if (upgrade_list_flights(state, &awaited, 1) == 0 &&
		!upgrade_find_close_pads(state, &close_pads))
		protocol_begin(state);
	outage_begin(state, before);
	replay_cache_sweep(state);
	rehash_step(state);
	tolerance_step(state);
	restore_step(state, &cause);
	apply_deadlines(state, &cause);
	waiting_serve(state, &cause, false);
	/* Transactions have their own room, whatever time has done. */
	state->undo = 0;
}

void contract_renew_trial(struct state *state, arena_mark begun)
{
	set_u32(state, &state->lines, 0);
	state->undo = arena_now(state->arena) - begun;
}

/* ---- transactions ---- */

/* A savepoint within a block, to which the state can be rolled back. */
struct savepoint {
	arena_mark mark;
	struct transitions_mark listed;
	bool member_free;
};

static struct savepoint savepoint_take(const struct op_context *context)
{
	return (struct savepoint){
		.mark = arena_now(context->state->arena),
		.listed = transitions_now(context->cause.transitions),
		.member_free = *context->member_free,
	};
}

static void savepoint_restore(
	struct op_context *context, const struct savepoint *savepoint)
{
	arena_rollback(context->state->arena, savepoint->mark);
	*context->member_free = savepoint->member_free;
	context->state->freed_count = 0;
	transitions_rollback(context->cause.transitions, savepoint->listed);
}

/* Return the role in which the signer acts. The genesis registers its nodes as
 * parties. A removed node loses its role, or it would act for another node. */
static uint8_t role_of(const struct op_context *context)
{
	const struct state *state = context->state;
	struct record_node node;

	if (context->party == TABLE_NONE)
		return ROLE_NODE;
	uint8_t role = state_party_at(state, context->party)->role;
	return role == ROLE_NODE && !state_node(state,
					    &context->tx->body.wallet, &node)
		       ? ROLE_NONE
		       : role;
}

/* True if the signer is no device, or one with a role for this operation. An
 * earlier operation of its transaction may have changed or removed it. */
static bool device_may_sign(
	const struct op_context *context, const struct op_kind *kind)
{
	const struct party_key *device =
		account_find_key(context->state, &context->tx->body.wallet);

	if (device == NULL || device->role == DEVICE_REPLACED)
		return true;

	unsigned role =
		device->role == DEVICE_WIRED ? DEVICE_CONTROL : device->role;
	return (kind->devices >> role & 1) != 0;
}

static bool waits_for_join_v1(const struct op_context *context)
{
	const struct tx *tx = &context->tx->body;

	for (size_t i = context->op_index + 1; i < tx->ops_count; i++) {
		if (tx->ops[i].kind == OP_JOIN)
			return tx->mode == TX_MODE_ALL;
	}
	return false;
}

/* A transaction may free a window and take it again, as when a delayed
 * take-off passes its time to the turnaround. If it takes effect as a whole,
 * the waiting lists get only what is still free at its end. */
static bool serves_later(const struct op_context *context)
{
	const struct tx *tx = &context->tx->body;

	if (!rule_active(context->state, RULE_WAITERS_AFTER_ALL))
		return waits_for_join_v1(context);
	return tx->mode == TX_MODE_ALL && context->op_index + 1 < tx->ops_count;
}

/* A transaction's first operation may be a fact or an emergency. Then it does
 * not suffer from the effects of time that were made before it. */
static bool has_undo_room(const struct op_context *context, const struct op *op)
{
	return undo_has_room(context->state) ||
	       (context->op_index == 0 &&
		       (op->kind == OP_DECLARE_EMERGENCY ||
			       op->kind == OP_DECLARE_EMERGENCY_V2 ||
			       op_find(op->kind)->when_suspended));
}

/* Execute an operation, and give what it has freed to the waiting lists. */
static enum refusal apply_op(struct op_context *context, const struct op *op)
{
	RETURN_IF_REFUSED(op_apply(context, op));

	waiting_note_op(context->state, op, context->party);
	if (!serves_later(context)) {
		struct cause freed = context->cause;

		freed.kind = 0;
		waiting_serve(context->state, &freed, true);
	}
	return REFUSAL_GRANTED;
}

static enum refusal run_op(struct op_context *context, const struct op *op)
{
	const struct op_kind *kind = op_find(op->kind);
	uint8_t role = role_of(context);

	if (!op_is_in_version(kind, context->state->protocol.version))
		return REFUSAL_MALFORMED;
	if ((kind->roles >> role & 1) == 0)
		return REFUSAL_ROLE;
	if (!device_may_sign(context, kind))
		return REFUSAL_DEVICE_ROLE;
	if (!has_undo_room(context, op))
		return REFUSAL_FULL;
	undo_charge(context->state,
		role == ROLE_OPERATOR ? UNDO_SMALL_OP : UNDO_OP);
	context->cause.kind = (uint8_t)op->kind;
	context->cause.signer = context->party;

	enum refusal code = apply_op(context, op);
	if (!undo_is_exceeded(context->state) &&
		(code != REFUSAL_GRANTED || context->state->lines <= DUES_MAX))
		return code;

	/* No block could hold all changes or lines of this operation. */
	context->details_size = 0;
	return REFUSAL_FULL;
}

/* Write the receipt of one operation. Returns the unused part of `scratch`. */
static uint8_t *write_op_receipt(const struct op_context *context,
	enum refusal code, struct op_receipt *out, uint8_t *scratch)
{
	out->code = code;
	out->reservation = view_of(scratch, 0);
	if (code == REFUSAL_GRANTED && context->has_reservation) {
		memcpy(scratch, &context->reservation, ID_SIZE);
		out->reservation = view_of(scratch, ID_SIZE);
		scratch += ID_SIZE;
	}
	memcpy(scratch, context->details, context->details_size);
	out->details = view_of(scratch, context->details_size);
	return scratch + context->details_size;
}

/* Report all operations but the refused one as rolled back. */
static void write_rolled_back(struct receipt *receipt, size_t refused)
{
	for (size_t i = 0; i < receipt->ops_count; i++) {
		if (i != refused)
			receipt->ops[i] = (struct op_receipt){
				.code = REFUSAL_ROLLED_BACK,
				.reservation = view_of("", 0),
				.details = view_of("", 0),
			};
	}
}

static void run_ops(
	struct op_context *context, struct receipt *receipt, uint8_t *scratch)
{
	const struct tx *tx = &context->tx->body;
	struct savepoint before = savepoint_take(context);

	receipt->ops_count = tx->ops_count;
	for (size_t i = 0; i < tx->ops_count; i++) {
		struct savepoint between = savepoint_take(context);

		context->op_index = i;
		context->has_reservation = false;
		context->details_size = 0;
		context->displaced = 0;
		context->has_price = false;
		enum refusal code = run_op(context, &tx->ops[i]);
		scratch = write_op_receipt(
			context, code, &receipt->ops[i], scratch);
		if (code == REFUSAL_GRANTED)
			continue;
		if (tx->mode == TX_MODE_ALL) {
			savepoint_restore(context, &before);
			write_rolled_back(receipt, i);
			return;
		}
		savepoint_restore(context, &between);
	}
}

/* True if a transaction sets one rule, price or hours of a port, after its
 * location or local time at most. */
static bool sets_clause(const struct tx *tx)
{
	for (size_t i = 0; i < tx->ops_count; i++) {
		uint64_t kind = tx->ops[i].kind;

		if (kind != OP_SET_LOCATION && kind != OP_SET_LOCAL_TIME)
			return i + 1 == tx->ops_count &&
			       (kind == OP_SET_PORT_RULE ||
				       kind == OP_SET_PRICE ||
				       kind == OP_SET_HOURS);
	}
	return false;
}

/* Try a proposal without effect. True, with its receipt: it is refused with
 * PORT_SETTING. Each key must learn that before its approval counts, because
 * all of them must then sign the port's setting, too. */
static bool lacks_setting(
	struct op_context dry_run, struct receipt *receipt, uint8_t *scratch)
{
	const struct tx *tx = &dry_run.tx->body;

	if (!approvals_apply(&dry_run) || tx->mode != TX_MODE_ALL ||
		!sets_clause(tx))
		return false;

	struct savepoint before = savepoint_take(&dry_run);
	run_ops(&dry_run, receipt, scratch);
	savepoint_restore(&dry_run, &before);
	if (receipt->ops[tx->ops_count - 1].code == REFUSAL_PORT_SETTING)
		return true;

	receipt->ops_count = 0;
	dry_run.state->rules_work = 0;
	return false;
}

/* Store a transaction as executed. EXPIRED: its time limit is past or too far
 * ahead. FULL: the table of transactions, or the wallet's share of it, is
 * full, or the block has little room for lines of statements or changes. */
static enum refusal record_executed(
	struct state *state, const struct tx_view *tx, uint16_t tx_index)
{
	struct record_executed_tx record = {
		.wallet = tx->body.wallet,
		.id = tx->body.id,
		.tx = tx->hash,
		.height = state->height,
		.index = tx_index,
		.valid_until = tx->body.valid_until,
	};
	time_ms until = (time_ms)tx->body.valid_until;

	if (until <= state->time || until - state->time > TX_VALID_MS_MAX)
		return REFUSAL_EXPIRED;
	if (state->lines > DUES_MAX / 4 || state->undo > UNDO_TXS_MAX)
		return REFUSAL_FULL;
	if (state_share_is_used(state, &record.wallet, 0) ||
		!replay_cache_put(state, &record))
		return REFUSAL_FULL;
	return REFUSAL_GRANTED;
}

/* True if a node signed the transaction, and all operations are for nodes. This
 * node is no party, so it is allowed to send nothing else. */
static bool is_from_node(const struct state *state, const struct tx *tx)
{
	struct record_node node;

	for (size_t i = 0; i < tx->ops_count; i++) {
		const struct op_kind *kind = op_find(tx->ops[i].kind);

		if (!op_is_in_version(kind, state->protocol.version) ||
			(kind->roles >> ROLE_NODE & 1) == 0)
			return false;
	}
	return state_node(state, &tx->wallet, &node);
}

/* True if a suspended party may send this operation. One of a later protocol
 * version is unknown, as it is to a release that lacks it. */
static bool is_for_suspended(
	const struct state *state, uint8_t role, uint64_t kind)
{
	const struct op_kind *found = op_find(kind);

	if (!op_is_in_version(found, state->protocol.version))
		return false;
	if (!rule_active(state, RULE_SUSPENDED_LANDING))
		return found->when_suspended;

	/* A port that can clear a landing must be able to stop it. And it may
	 * have to report the weather first, in the transaction of `clear`. */
	return found->when_suspended || kind == OP_DECLARE_EMERGENCY ||
	       (role == ROLE_CONTROLLER &&
		       (kind == OP_CLEAR || kind == OP_REVOKE ||
			       kind == OP_REPORT_UNUSABLE ||
			       kind == OP_REPORT_WEATHER ||
			       kind == OP_CLOSE_PAD || kind == OP_OPEN_PAD));
}

/* Check that the signer is allowed to act now. Refusals: ROLE, SUSPENDED. */
static enum refusal check_party(
	const struct state *state, uint32_t party, const struct tx *tx)
{
	if (party == TABLE_NONE)
		return is_from_node(state, tx) ? REFUSAL_GRANTED : REFUSAL_ROLE;

	const struct party *signer = state_party_at(state, party);
	if (signer->up)
		return REFUSAL_GRANTED;
	for (size_t i = 0; i < tx->ops_count; i++) {
		if (!is_for_suspended(state, signer->role, tx->ops[i].kind))
			return REFUSAL_SUSPENDED;
	}
	return REFUSAL_GRANTED;
}

bool contract_should_wait(const struct state *state, const struct tx_view *tx)
{
	return overdue_may_refuse(state, &tx->body);
}

bool contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions)
{
	struct op_context context = {
		.state = state,
		.now = state->time,
		.height = state->height,
		.tx = tx,
		.party = party_of_signer(state, &tx->body.wallet),
		.cause = {.transitions = transitions, .tx_index = tx_index},
		.member_free = member_free,
	};
	const struct executed_tx *executed =
		replay_cache_find(state, &tx->body.wallet, &tx->body.id);

	state->rules_work = 0;
	state->walked = TABLE_NONE;
	state->work = WORK_OP * tx->body.ops_count;
	receipt->tx = tx->hash;
	receipt->ops_count = 0;
	receipt->code = REFUSAL_REPLAY;
	if (executed != NULL)
		return !hash_equal(&executed->tx, &tx->hash);

	receipt->code = record_executed(state, tx, tx_index);
	if (receipt->code != REFUSAL_GRANTED)
		return true;

	/* Only the rollback of a whole transaction takes its charges back. */
	arena_touch(state->arena, &state->undo, sizeof(state->undo));
	undo_charge(state, UNDO_SMALL_OP); /* for the replay cache */
	receipt->code = check_party(state, context.party, &tx->body);
	if (receipt->code != REFUSAL_GRANTED ||
		lacks_setting(context, receipt, scratch))
		return true;

	receipt->code = approvals_check(&context);
	if (receipt->code != REFUSAL_GRANTED)
		return true;

	overdue_apply(state, &tx->body, &context.cause);
	waiting_serve_before(state, &tx->body, &context.cause);
	run_ops(&context, receipt, scratch);

	return true;
}

uint64_t contract_charged(const struct state *state)
{
	return state->undo;
}
