/* wallet/agree.c -- let the same command of several authority keys be one
 * proposal.
 *
 * The ledger counts approvals of identical bytes. But `--until +3h` and a
 * default height depend on the moment of the command. So if the ledger answers
 * that more keys must sign, the wallet looks for an older proposal that the
 * same command has made. It then withdraws its own, and signs that one.
 *
 * Only values that the user has left to the moment may differ. A port's
 * controller, and an authority that needs one key, never get here.
 */
#include "policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "contract/contract.h"
#include "gen/table.h"
#include "ledger/block.h"
#include "service/op_text.h"
#include "wire/explain.h"
#include "wire/wire.h"

enum {
	/* The ledger keeps a proposal so long. */
	PROPOSAL_MS = 24 * 60 * 60 * 1000,
	/* A relative time is signed at most this much earlier than typed. */
	JOIN_MS = 30 * 60 * 1000,
	SKEW_MS = 30000, /* between a signer's clock and its block's time */
	ASK_MS = 5000,
	KEY_BLOCKS = 3,    /* a key proposes, withdraws, and signs */
	MEASURE_MS = 3000, /* time over which the rate of blocks is measured */
	/* Time that a default height leaves to the other keys. */
	SIGNING_MS = 10 * 60 * 1000,
	QUIET_BLOCKS = 4, /* with fewer in that time, the near height lasts */
	/* Another key's estimate of blocks may exceed this one's so much. */
	ESTIMATE_FACTOR = 10,
	ESTIMATE_SLACK = 1000,
};

/* `set_time` needs this signer's time, and `reset_nodes` goes to one node. */
static bool can_copy(const struct perch_op *op)
{
	return op->kind != PERCH_OP_SET_TIME &&
	       op->kind != PERCH_OP_RESET_NODES &&
	       op->body.size <= PERCH_OP_BYTES_MAX;
}

bool proposal_copy(struct perch_tx *tx, const struct perch_proposal *proposal)
{
	struct tx plain = {.ops_count = proposal->ops_count};

	perch_tx_start(tx, PERCH_ALL);
	for (size_t i = 0; i < proposal->ops_count; i++) {
		const struct perch_op *op = &proposal->ops[i];

		if (!can_copy(op))
			return false;
		plain.ops[i] = (struct op){
			op->kind, view_of(op->body.data, op->body.size)};
		tx->ops[i].kind = (uint8_t)op->kind;
		tx->ops[i].size = (uint16_t)op->body.size;
		memcpy(tx->ops[i].body, op->body.data, op->body.size);
	}
	tx->op_count = proposal->ops_count;

	/* Only the hash has the mode. */
	for (plain.mode = PERCH_ALL; plain.mode <= PERCH_EACH; plain.mode++) {
		struct hash hash = approval_hash(&plain);

		tx->mode = (enum perch_mode)plain.mode;
		if (memcmp(&hash, &proposal->hash, sizeof(hash)) == 0)
			return true;
	}
	return false;
}

/* ---- compare a proposal with this command ---- */

/* Return the option that sets a field: it has the field's name, or ends with it
 * like --end-devices-since. NULL: the command has none. */
static const char *option_of(const struct wallet *wallet, const char *field)
{
	for (const struct setting *own = wallet->command->settings;
		own != NULL && own->name != NULL; own++) {
		const char *dash = strrchr(own->name, '-');

		if (strcmp(dash == NULL ? own->name : dash + 1, field) == 0)
			return own->name;
	}
	return NULL;
}

static bool is_relative(const struct wallet *wallet, const char *field)
{
	const char *option = option_of(wallet, field);

	return option != NULL && wallet_time_is_relative(wallet, option);
}

struct comparison {
	const struct wallet *wallet;
	int64_t proposed_at; /* time of the block that began the proposal */
	uint64_t height;     /* the ledger's newest block */
	uint64_t blocks;     /* estimate_blocks */
	bool is_unbounded;   /* accept any height and age; never for signing */
};

/* True if this command gave the value when the proposal was made, and it has
 * not passed since. The proposer and the evaluator may lie, so the value must
 * also be near this wallet's own. */
static bool was_meant(const struct comparison *with,
	const struct schema_field *field, uint64_t value)
{
	const struct wallet *wallet = with->wallet;
	int64_t now = perch_now();

	if (strcmp(field->name, "height") == 0)
		return wallet->has_default_height &&
		       (with->is_unbounded ||
			       (value >= with->height + KEY_BLOCKS &&
				       value - with->height <=
					       ESTIMATE_SLACK +
						       ESTIMATE_FACTOR *
							       with->blocks));
	if (strcmp(field->type, "time") != 0 ||
		!is_relative(wallet, field->name))
		return false;

	int64_t offset =
		wallet_time(wallet, option_of(wallet, field->name)) - now;
	int64_t typed_at = (int64_t)value - offset;
	bool is_near = typed_at >= now - JOIN_MS && typed_at <= now + SKEW_MS &&
		       (offset <= SKEW_MS || (int64_t)value > now);

	return llabs(typed_at - with->proposed_at) <= SKEW_MS &&
	       (is_near || with->is_unbounded);
}

/* All operations with such a time or height have no lists. */
static bool is_same_op(const struct comparison *with, uint8_t kind,
	struct view own, struct view other)
{
	const struct schema_rule *rule = schema_of_op(kind);
	struct wire_reader a = wire_reader_of(own), b = wire_reader_of(other);

	if (view_equal(own, other))
		return true;
	if (!schema_accepts(rule, other))
		return false;

	wire_read_array(&a, rule->field_count);
	wire_read_array(&b, rule->field_count);
	for (size_t i = 0; i < rule->field_count; i++) {
		const struct schema_field *field = &rule->fields[i];
		bool is_same = false;

		if (field->kind == SCHEMA_TEXT && !field->is_list) {
			is_same = view_equal(wire_read_text(&a, 0, field->max),
				wire_read_text(&b, 0, field->max));
		} else if (field->kind == SCHEMA_BYTES && !field->is_list) {
			is_same = view_equal(wire_read_bytes(&a, 0, field->max),
				wire_read_bytes(&b, 0, field->max));
		} else if (field->kind == SCHEMA_UINT && !field->is_list) {
			uint64_t value = wire_read_uint(&b, field->max);

			is_same = value == wire_read_uint(&a, field->max) ||
				  was_meant(with, field, value);
		}
		if (!is_same)
			return false;
	}
	return true;
}

static struct view body_of(const struct perch_tx *tx, size_t index)
{
	return view_of(tx->ops[index].body, tx->ops[index].size);
}

static bool is_same_command(const struct comparison *with,
	const struct perch_tx *own, const struct perch_tx *other)
{
	bool is_same =
		own->mode == other->mode && own->op_count == other->op_count;

	for (size_t i = 0; is_same && i < own->op_count; i++)
		is_same = own->ops[i].kind == other->ops[i].kind &&
			  is_same_op(with, own->ops[i].kind, body_of(own, i),
				  body_of(other, i));
	return is_same;
}

static struct perch_hash hash_of(const struct perch_tx *tx)
{
	struct tx plain = {.mode = tx->mode, .ops_count = tx->op_count};
	struct perch_hash out;

	for (size_t i = 0; i < tx->op_count; i++)
		plain.ops[i] = (struct op){tx->ops[i].kind, body_of(tx, i)};
	struct hash hash = approval_hash(&plain);
	memcpy(&out, &hash, sizeof(out));
	return out;
}

/* Copy the oldest proposal of the same command, unless that is `own` itself. So
 * two keys that sign at one moment choose the same. */
static bool find_older(struct comparison with, struct perch_tx *out,
	const struct perch_proposals *all, const struct perch_tx *own)
{
	struct perch_hash hash = hash_of(own);

	for (size_t i = 0; i < all->waiting_count; i++) {
		const struct perch_proposal *at = &all->waiting[i];

		with.proposed_at = at->until - PROPOSAL_MS;
		if (memcmp(&at->hash, &hash, sizeof(hash)) == 0)
			return false;
		if (proposal_copy(out, at) && is_same_command(&with, own, out))
			return true;
	}
	return false;
}

/* ---- default heights ---- */

/* True if this block is younger than SIGNING_MS. */
static bool is_recent(struct wallet *wallet, uint64_t height)
{
	struct perch_event event;
	struct block_ref block;
	struct hash network;
	uint64_t request;

	if (perch_ask_blocks(wallet->client, height, 1, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_BLOCKS ||
		event.blocks->blocks_count == 0)
		return false;

	const struct perch_bytes *bytes = &event.blocks->blocks[0];
	memcpy(&network, &wallet->network->id, sizeof(network));
	return block_open(&block, view_of(bytes->data, bytes->size),
		       &network) == ERR_OK &&
	       (int64_t)block.header.time > perch_now() - SIGNING_MS;
}

/* Estimate the number of blocks in the next SIGNING_MS: as many as in the last,
 * rounded up, or more if traffic has just begun. Update the ledger's `height`.
 */
static uint64_t estimate_blocks(struct wallet *wallet, uint64_t *height)
{
	int64_t until = perch_now() + MEASURE_MS, now;
	struct perch_event event = {0};
	uint64_t request, past = 0, first = *height;

	for (uint64_t back = QUIET_BLOCKS;
		back < first && is_recent(wallet, first - back); back *= 2)
		past = 2 * back;

	while ((now = perch_now()) < until && event.type != PERCH_EVENT_WAKE)
		perch_next(wallet->client, &event, until - now);
	if (perch_ask_head(wallet->client, true, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_HEAD ||
		event.head->final_height <= first)
		return past;

	/* A single block shows no rate. */
	*height = event.head->final_height;
	uint64_t present = (*height - first - 1) * SIGNING_MS / MEASURE_MS;
	return present > past ? present : past;
}

/* Write the same plan for a later block, if the default height would pass
 * before the other keys have signed. A quiet ledger keeps the near height,
 * because it would take long to reach a far one. */
static bool postpone(struct perch_tx *out, const struct perch_tx *own,
	uint64_t blocks, unsigned keys)
{
	uint64_t delay = blocks + (keys > 2 ? keys * KEY_BLOCKS : 0);
	struct op_upgrade upgrade;
	struct op_set_engine engine;

	if (delay == 0)
		return false;

	perch_tx_start(out, PERCH_ALL);
	if (own->ops[0].kind == PERCH_OP_UPGRADE) {
		CHECK(op_upgrade_decode(&upgrade, body_of(own, 0)) == ERR_OK);
		return perch_tx_upgrade(out, (unsigned)upgrade.version,
			       upgrade.height + delay) == PERCH_OK;
	}
	CHECK(op_set_engine_decode(&engine, body_of(own, 0)) == ERR_OK);
	return perch_tx_set_engine(out, (unsigned)engine.engine,
		       engine.height + delay) == PERCH_OK;
}

/* ---- exchange this key's proposal ---- */

/* Return NULL if no evaluator answers. */
static const struct perch_proposals *ask_proposals(struct wallet *wallet)
{
	struct perch_event event;
	uint64_t request;

	if (!wallet_has_evaluator(wallet))
		return NULL;
	wallet_await_evaluator(wallet);
	perch_set_timeout(wallet->client, ASK_MS);
	bool is_answered =
		perch_ask_proposals(wallet->client, &request) == PERCH_OK &&
		wallet_wait(wallet, request, &event) &&
		event.type != PERCH_EVENT_FAILED;
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	return is_answered ? event.proposals : NULL;
}

bool proposal_withdraw(struct wallet *wallet, const struct perch_tx *own)
{
	static struct perch_tx tx;
	struct perch_hash hash = hash_of(own);

	perch_tx_start(&tx, PERCH_ALL);
	CHECK(perch_tx_withdraw(&tx, &hash) == PERCH_OK);
	return wallet_send(wallet, &tx).exit_code == EXIT_GRANTED;
}

static void print_op(const char *heading, const struct perch_tx *tx)
{
	char text[OP_TEXT_SIZE];
	size_t last = tx->op_count - 1;

	fprintf(stderr, "%s\n  %s\n", heading,
		op_text(text, tx->ops[last].kind, body_of(tx, last)));
}

struct result proposal_send(struct wallet *wallet, struct perch_tx *tx)
{
	static struct perch_tx_status status;
	static struct perch_tx other;
	struct result first = wallet_send(wallet, tx);

	if (first.tx_status == NULL || wallet->is_dry_run ||
		!(wallet->has_default_height || is_relative(wallet, "from") ||
			is_relative(wallet, "until") ||
			is_relative(wallet, "since")))
		return first;
	bool is_proposed = strcmp(first.reason, "approvals") == 0;
	if (!is_proposed && strcmp(first.reason, "proposals") != 0)
		return first;

	/* The next request overwrites the client's copy. */
	status = *first.tx_status;
	first.tx_status = &status;
	struct comparison with = {.wallet = wallet, .height = status.height};
	if (wallet->has_default_height && wallet_has_evaluator(wallet))
		with.blocks = estimate_blocks(wallet, &with.height);
	const struct perch_proposals *all = ask_proposals(wallet);
	if (all == NULL) {
		print_op(wallet_localize(wallet,
				 "No evaluator returned the list of "
				 "proposals, so all keys must give "
				 "exactly the same times and heights:"),
			tx);
		return first;
	}

	if (find_older(with, &other, all, tx)) {
		if (is_proposed)
			(void)proposal_withdraw(
				wallet, tx); /* else it expires */
		print_op(wallet_localize(wallet,
				 "The same command was proposed before. Your "
				 "key signs the existing proposal:"),
			&other);
		*tx = other;
		return wallet_send(wallet, tx);
	}

	with.is_unbounded = true;
	if (find_older(with, &other, all, tx))
		print_op(wallet_localize(wallet,
				 "The wallet does not sign this earlier "
				 "proposal, because it is too old or too far "
				 "in the future. The keys that signed it can "
				 "withdraw it, and repeat their command:"),
			&other);
	if (!is_proposed || !wallet->has_default_height)
		return first;

	/* The withdrawal fails if the other keys have agreed meanwhile. */
	if (postpone(&other, tx, with.blocks, all->needed) &&
		proposal_withdraw(wallet, tx)) {
		*tx = other;
		first = wallet_send(wallet, tx);
	}
	print_op(wallet_localize(wallet,
			 "The other keys must sign before the ledger "
			 "reaches this height. If they need more time, "
			 "give a greater height:"),
		tx);
	return first;
}

int proposal_submit(struct wallet *wallet, struct perch_tx *tx)
{
	struct result result = proposal_send(wallet, tx);

	return wallet_finish(wallet, tx, &result);
}
