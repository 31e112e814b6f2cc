/* contract/governance/approvals.c -- operations that need several keys of the
 * authority.
 *
 * Each key signs the same operations in a transaction of its own. The ledger
 * stores the operations' hash and the keys that have signed them. When there
 * are enough keys, the operations take effect. So one stolen key can change
 * nothing, and the other keys can replace it.
 */
#include "contract/governance/approvals.h"

#include <string.h>

#include "contract/booking/window.h"
#include "contract/rule_changes.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/restriction.h"
#include "contract/state/undo.h"
#include "gen/policy.h"
#include "gen/table.h"

enum {
	/* Limit of pending approvals per key, so that no key fills the list. */
	BEGUN_MAX = 2,
	WAIT_MS = 24 * 60 * 60 * 1000,
};

uint32_t authority_key_count(const struct state *state)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < state->parties.count; i++)
		count += party_has_seat(state_party_at(state, i));
	return count;
}

/* Each signer of `set_time` gives the present time, so these operations count
 * as the same. The time in the last transaction takes effect. */
static struct view body_to_agree(const struct op *op)
{
	return op->kind == OP_SET_TIME ? view_of(NULL, 0) : op->body;
}

struct hash approval_hash(const struct tx *tx)
{
	uint8_t mode = (uint8_t)tx->mode;
	struct hasher hasher;

	hash_start(&hasher);
	hash_add(&hasher, view_text("perch/approval"));
	hash_add(&hasher, view_of(&mode, 1));
	for (size_t i = 0; i < tx->ops_count; i++) {
		struct view body = body_to_agree(&tx->ops[i]);
		uint8_t head[3] = {(uint8_t)tx->ops[i].kind,
			(uint8_t)(body.size >> 8), (uint8_t)body.size};

		hash_add(&hasher, view_of(head, sizeof(head)));
		hash_add(&hasher, body);
	}
	return hash_end(&hasher);
}

/* True if the authority may sign one of the operations. Only `withdraw` is
 * exempt: a key that can close pads or cancel reservations alone can stop the
 * network. An operation of a later protocol version does not count: a release
 * that lacks it must do the same. */
static bool needs_authority(const struct state *state, const struct tx *tx)
{
	for (size_t i = 0; i < tx->ops_count; i++) {
		const struct op_kind *kind = op_find(tx->ops[i].kind);

		if (op_is_in_version(kind, state->protocol.version) &&
			tx->ops[i].kind != OP_WITHDRAW &&
			(kind->roles >> ROLE_AUTHORITY & 1) != 0)
			return true;
	}
	return false;
}

static void touch(struct state *state)
{
	undo_charge(state, sizeof(state->approvals) + 2 * UNDO_NUMBER);
	arena_touch(state->arena, state->approvals, sizeof(state->approvals));
	arena_touch(state->arena, &state->approval_count,
		sizeof(state->approval_count));
}

static void drop(struct state *state, uint32_t place)
{
	state->approval_count--;
	memmove(&state->approvals[place], &state->approvals[place + 1],
		(state->approval_count - place) * sizeof(state->approvals[0]));
}

/* Remove keys that the authority no longer has from a pending approval. */
static void drop_former(const struct state *state, struct approval *approval)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < approval->count; i++) {
		uint32_t party =
			table_find(&state->parties, &approval->keys[i]);

		if (party != TABLE_NONE &&
			party_has_seat(state_party_at(state, party)))
			approval->keys[kept++] = approval->keys[i];
	}
	approval->count = kept;
}

static void drop_old(struct state *state, time_ms now)
{
	for (uint32_t i = state->approval_count; i-- > 0;) {
		drop_former(state, &state->approvals[i]);
		if (state->approvals[i].until <= now ||
			state->approvals[i].count == 0)
			drop(state, i);
	}
}

/* Add a pending approval at the end. False: the key has begun too many, or the
 * list is full. */
static bool begin(
	struct state *state, const struct hash *ops, const struct key *signer)
{
	uint32_t begun = 0;

	for (uint32_t i = 0; i < state->approval_count; i++)
		begun += key_equal(&state->approvals[i].keys[0], signer);
	if (begun >= BEGUN_MAX ||
		state->approval_count == APPROVALS_WAITING_MAX)
		return false;

	state->approvals[state->approval_count++] =
		(struct approval){.ops = *ops, .until = state->time + WAIT_MS};
	return true;
}

static bool has_signed(
	const struct approval *approval, const struct key *signer)
{
	for (uint32_t i = 0; i < approval->count; i++) {
		if (key_equal(&approval->keys[i], signer))
			return true;
	}
	return false;
}

/* Return the position of a pending approval, or their count if none is this. */
static uint32_t find(const struct state *state, const struct hash *ops)
{
	uint32_t place = 0;

	while (place < state->approval_count &&
		!hash_equal(&state->approvals[place].ops, ops))
		place++;
	return place;
}

bool approval_is_stored(const struct state *state, const struct tx *tx)
{
	struct hash ops = approval_hash(tx);
	uint32_t place = find(state, &ops);

	return place < state->approval_count &&
	       state->approvals[place].until > state->time &&
	       has_signed(&state->approvals[place], &tx->wallet);
}

bool approval_withdraw(
	struct state *state, const struct hash *ops, const struct key *signer)
{
	touch(state);
	drop_old(state, state->time);

	uint32_t place = find(state, ops), kept = 0;
	struct approval *approval = &state->approvals[place];
	if (place == state->approval_count || !has_signed(approval, signer))
		return false;

	for (uint32_t i = 0; i < approval->count; i++) {
		if (!key_equal(&approval->keys[i], signer))
			approval->keys[kept++] = approval->keys[i];
	}
	approval->count = kept;
	if (kept == 0)
		drop(state, place);
	return true;
}

static bool continues_closure_v2(const struct op_context *context)
{
	const struct state *state = context->state;
	const struct tx *tx = &context->tx->body;
	struct op_close_pad_v2 op;
	struct window window;

	if (!rule_active(state, RULE_CLOSURE_CONTINUES))
		return false;
	if (tx->ops_count != 1 || tx->ops[0].kind != OP_CLOSE_PAD_V2 ||
		op_close_pad_v2_decode(&op, tx->ops[0].body) != ERR_OK ||
		window_find_pad(state, op.port, op.pad, &window) !=
			REFUSAL_GRANTED)
		return false;

	const struct pad *pad = &state->ports[window.port].pads[window.pad];
	struct pad_closure agreed =
		pad->closures[closure_entry_v2(true, op.from != 0).number - 1];
	time_ms until = op.until == 0 ? CLOSED_FOR_EVER : (time_ms)op.until;

	if (context->now >= agreed.until)
		return false;
	if (op.from == 0)
		return agreed.from <= context->now && until <= agreed.until;
	return (time_ms)op.from == agreed.from && until == agreed.until;
}

/* True if the transaction only names a closure that exists. That closes nothing
 * more: it handles the next reservations of a busy pad (ops/close_pad.c). */
static bool continues_closure(const struct op_context *context)
{
	const struct tx *tx = &context->tx->body;
	struct op_close_pad op;

	if (!rule_active(context->state, RULE_NUMBERED_RECORDS))
		return continues_closure_v2(context);
	return tx->ops_count == 1 && tx->ops[0].kind == OP_CLOSE_PAD &&
	       op_close_pad_decode(&op, tx->ops[0].body) == ERR_OK &&
	       op.number != 0;
}

bool approvals_apply(const struct op_context *context)
{
	const struct state *state = context->state;

	return state->approvals_needed > 1 && context->party != TABLE_NONE &&
	       state_party_at(state, context->party)->role == ROLE_AUTHORITY &&
	       needs_authority(state, &context->tx->body) &&
	       !continues_closure(context);
}

enum refusal approvals_check(const struct op_context *context)
{
	struct state *state = context->state;
	const struct tx *tx = &context->tx->body;

	if (!approvals_apply(context))
		return REFUSAL_GRANTED;

	const struct party *signer = state_party_at(state, context->party);
	struct hash ops = approval_hash(tx);
	touch(state);
	drop_old(state, context->now);
	uint32_t place = find(state, &ops);
	if (place == state->approval_count && !begin(state, &ops, &signer->key))
		return REFUSAL_PROPOSALS;
	struct approval *approval = &state->approvals[place];
	if (!has_signed(approval, &signer->key))
		approval->keys[approval->count++] = signer->key;
	if (approval->count < state->approvals_needed)
		return REFUSAL_APPROVALS;
	drop(state, place);
	return REFUSAL_GRANTED;
}

void state_proposals(
	const struct state *state, time_ms now, struct proposals *out)
{
	out->needed = state->approvals_needed;
	out->waiting_count = 0;

	for (uint32_t i = 0; i < state->approval_count; i++) {
		struct approval approval = state->approvals[i];
		struct proposal *proposal = &out->waiting[out->waiting_count];

		drop_former(state, &approval);
		*proposal = (struct proposal){
			.hash = approval.ops,
			.until = (uint64_t)approval.until,
			.approvers_count = approval.count,
		};
		for (uint32_t k = 0; k < approval.count; k++) {
			const struct party *party = state_party_at(state,
				table_find(&state->parties, &approval.keys[k]));
			proposal->approvers[k] = (struct approver){
				party->key, name_view(&party->name)};
		}

		out->waiting_count +=
			approval.count > 0 && approval.until > now;
	}
}

/* ---- state root and snapshots ---- */

void record_of_approvals(
	const struct state *state, struct record_approvals *out)
{
	out->needed = state->approvals_needed;
	out->waiting_count = state->approval_count;
	for (uint32_t i = 0; i < state->approval_count; i++) {
		const struct approval *approval = &state->approvals[i];

		out->waiting[i] = (struct record_approval){
			.ops = approval->ops,
			.until = (uint64_t)approval->until,
			.keys = view_of(
				approval->keys, approval->count * KEY_SIZE),
		};
	}
}

enum err state_add_approvals(
	struct state *state, const struct record_approvals *record)
{
	if (record->needed == 0)
		return ERR_ENCODING;

	state->approvals_needed = (uint32_t)record->needed;
	state->approval_count = (uint32_t)record->waiting_count;
	for (size_t i = 0; i < record->waiting_count; i++) {
		const struct record_approval *from = &record->waiting[i];
		struct approval *approval = &state->approvals[i];

		if (from->keys.size % KEY_SIZE != 0)
			return ERR_ENCODING;
		approval->ops = from->ops;
		approval->until = (time_ms)from->until;
		approval->count = (uint32_t)(from->keys.size / KEY_SIZE);
		memcpy(approval->keys, from->keys.data, from->keys.size);
	}
	return ERR_OK;
}
