/* replica/epoch.c -- the epoch in an engine's record and messages. */
#include "replica/epoch.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "gen/peer.h"
#include "replica/replica_state.h"

/* The first byte of a record names the engine, and the next eight the height.
 * Before the first change of the engine, a record is just the engine's data.
 * epoch_keep_record ensures that this data cannot begin with such a byte. */
enum { RECORD_MARK = 0x80, RECORD_HEAD = 9 };
/* With this bit in the first byte, eight more have `signed_lost`. */
enum { RECORD_LOST = 0x40 };

const struct engine_ops *epoch_engine(uint8_t number)
{
	size_t i = 0;
	while (engines[i] != NULL && engines[i]->chain != number)
		i++;
	CHECK(engines[i] != NULL); /* `set_engine` refuses other numbers */
	return engines[i];
}

void epoch_follow_state(struct replica *replica)
{
	replica->epoch.current = state_epoch(replica->ledger.state);
	replica->epoch.log_base = chain_tip(replica->ledger.chain).height;
}

bool epoch_ends(const struct replica *replica)
{
	return state_epoch(replica->ledger.state).since !=
	       replica->epoch.current.since;
}

void epoch_compacted(struct replica *replica, uint64_t height)
{
	if (height > replica->epoch.log_base)
		replica->epoch.log_base = height;
}

/* ---- blocks that were lost after they were signed ---- */

struct restored epoch_restored(const struct replica *replica)
{
	/* The votes of an epoch that began later are all new. */
	return replica->epoch.current.since >
			       replica->config.disk.restored.height
		       ? (struct restored){.round = 0}
		       : replica->config.disk.restored;
}

bool epoch_has_lost(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct restored restored = epoch_restored(replica);
	return replica->host.ops->needs_vote != NULL &&
	       rounds_are_lost(&restored, statement->height, statement->round);
}

bool epoch_may_lose_signed(const struct replica *replica)
{
	return replica->host.ops->is_ordered_outside ||
	       (replica->host.ops->leads &&
		       replica->config.genesis->max_faulty > 0);
}

void epoch_note_lost(struct replica *replica, uint64_t height)
{
	if (height != UINT64_MAX && height > replica->epoch.signed_lost)
		replica->epoch.signed_lost = height;
}

static bool is_just_below(uint64_t height, uint64_t top)
{
	return height <= top && height + UNFINAL_MAX > top;
}

bool epoch_signed_another(const struct replica *replica, uint64_t height)
{
	return is_just_below(height, replica->epoch.signed_lost) ||
	       (epoch_may_lose_signed(replica) &&
		       is_just_below(height, replica->host.status.sign_above));
}

/* ---- the record on disk ---- */

struct epoch_head {
	struct epoch epoch;
	uint64_t signed_lost;
};

/* Split a record into its head and the engine's part. */
static struct epoch_head open_record(
	const struct engine_ops *first_engine, struct view *record)
{
	struct epoch_head head = {.epoch.engine = first_engine->chain};
	size_t size = RECORD_HEAD;
	if (first_engine->mines || record->size < RECORD_HEAD ||
		record->data[0] < RECORD_MARK)
		return head;
	head.epoch.engine = record->data[0] % RECORD_LOST;
	head.epoch.since = big_get64(record->data + 1);
	if ((record->data[0] & RECORD_LOST) != 0 && record->size >= size + 8) {
		head.signed_lost = big_get64(record->data + size);
		size += 8;
	}
	*record = view_of(record->data + size, record->size - size);
	return head;
}

uint64_t epoch_signed_height(const struct replica *replica)
{
	struct view record =
		view_of(replica->epoch.record, replica->epoch.record_size);
	struct epoch_head head = open_record(replica->config.engine, &record);
	uint64_t height =
		epoch_engine(head.epoch.engine)->signed_height(record);
	if (head.signed_lost > height)
		height = head.signed_lost;
	return height > head.epoch.since ? height : head.epoch.since;
}

bool epoch_may_replace_signed(const struct replica *replica, struct view bytes)
{
	struct view record =
		view_of(replica->epoch.record, replica->epoch.record_size);
	struct epoch_head head = open_record(replica->config.engine, &record);
	const struct engine_ops *engine = epoch_engine(head.epoch.engine);
	struct block_ref block;

	return engine->may_replace_signed != NULL &&
	       block_open(&block, bytes, &replica->config.genesis->network) ==
		       ERR_OK &&
	       block.header.height > head.epoch.since &&
	       engine->may_replace_signed(record, &block);
}

uint64_t epoch_of_record(const struct replica *replica)
{
	struct view record =
		view_of(replica->epoch.record, replica->epoch.record_size);
	return open_record(replica->config.engine, &record).epoch.since;
}

bool epoch_load_record(struct replica *replica, struct view *out)
{
	struct view record =
		view_of(replica->epoch.record, replica->epoch.record_size);
	struct epoch_head head = open_record(replica->config.engine, &record);
	const struct engine_ops *writer = epoch_engine(head.epoch.engine);

	epoch_note_lost(replica, head.signed_lost);
	if (head.epoch.since == replica->epoch.current.since) {
		*out = record;
		return true;
	}

	/* The record is of another epoch: a fetched state has skipped that
	 * epoch's end. The last blocks that this node signed there may have
	 * lost against others. Note their height, so that the next engine does
	 * not sign a second block at it. */
	bool may_be_deceived = writer->leads &&
			       replica->config.genesis->max_faulty > 0 &&
			       head.epoch.since < replica->epoch.current.since;
	if (replica->epoch.current.since > 0 &&
		(writer->is_ordered_outside || may_be_deceived))
		epoch_note_lost(replica, writer->signed_height(record));
	return false;
}

struct view epoch_keep_record(struct replica *replica, struct view record)
{
	size_t head = replica->epoch.current.since == 0 ? 0 : RECORD_HEAD;

	CHECK(head > 0 || record.size == 0 || replica->host.ops->mines ||
		record.data[0] < RECORD_MARK);

	if (head > 0) {
		replica->epoch.record[0] =
			RECORD_MARK + replica->epoch.current.engine;
		big_put64(replica->epoch.record + 1,
			replica->epoch.current.since);
	}
	if (head > 0 && replica->epoch.signed_lost > 0) {
		replica->epoch.record[0] |= RECORD_LOST;
		big_put64(replica->epoch.record + head,
			replica->epoch.signed_lost);
		head += 8;
	}

	CHECK(head + record.size <= sizeof(replica->epoch.record));
	if (record.size > 0)
		memcpy(replica->epoch.record + head, record.data, record.size);
	replica->epoch.record_size = head + record.size;
	return view_of(replica->epoch.record, replica->epoch.record_size);
}

/* ---- messages ---- */

struct view epoch_wrap(const struct replica *replica, struct view message,
	struct replica_effects *out)
{
	uint8_t bytes[EPOCH_MESSAGE_BYTES_MAX];
	struct epoch_message wrapped = {
		.since = replica->epoch.current.since,
		.state = replica->epoch.log_base,
		.message = message,
	};
	if (replica->epoch.current.since == 0)
		return replica_effects_copy(out, message);
	size_t size = epoch_message_encode(bytes, sizeof(bytes), &wrapped);
	CHECK(size > 0);
	return replica_effects_copy(out, view_of(bytes, size));
}
