/* replica/saves.c -- the writes to the log that are not done yet. */
#include "replica/saves.h"

#include <string.h>

#include "base/check.h"

struct engine_block *saves_room(struct saves *saves, size_t count)
{
	size_t at = saves->block_count;

	CHECK(at + count <= SAVES_BLOCKS_MAX);
	saves->block_count += count;
	memset(&saves->is_reverted[at], 0, count);
	return &saves->blocks[at];
}

void saves_add(struct saves *saves, struct view record,
	const struct engine_block *blocks, size_t count,
	struct replica_effects *out)
{
	uint64_t task = ++saves->last;

	CHECK(task - saves->done <= SAVES_PENDING_MAX);
	saves->pending[task % SAVES_PENDING_MAX] = (struct pending_save){
		.height = count > 0 ? blocks[0].ref.header.height : 0,
	};

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_SAVE);
	effect->task = task;
	effect->blocks = blocks;
	effect->block_count = (uint32_t)count;
	if (record.size > 0)
		effect->message = replica_effects_copy(out, record);
}

void saves_truncate(
	struct saves *saves, uint64_t height, struct replica_effects *out)
{
	for (uint64_t task = saves->done + 1; task <= saves->last; task++) {
		struct pending_save *save =
			&saves->pending[task % SAVES_PENDING_MAX];
		save->is_refused = save->is_refused || save->height > height;
	}
	replica_effects_add(out, REPLICA_EFFECT_TRUNCATE)->height = height;
}

bool saves_are_full(const struct saves *saves)
{
	return saves->last - saves->done > SAVES_PENDING_MAX / 2 ||
	       saves->unverified + ENGINE_ATTACH_MAX > REPLICA_UNVERIFIED_MAX;
}

/* ---- verified and durable ---- */

/* The transactions in this node's own blocks were verified before. */
static bool has_foreign_block(const struct replica_effect *save)
{
	for (size_t i = 0; i < save->block_count; i++) {
		if (!save->blocks[i].is_own)
			return true;
	}
	return false;
}

void saves_request_verify(struct saves *saves, struct replica_effects *out)
{
	for (size_t i = 0, count = out->count; i < count; i++) {
		const struct replica_effect *save = &out->items[i];
		if (save->type != REPLICA_EFFECT_SAVE ||
			!has_foreign_block(save))
			continue;

		saves->pending[save->task % SAVES_PENDING_MAX].unverified =
			save->block_count;
		saves->unverified += save->block_count;

		struct replica_effect *verify =
			replica_effects_add(out, REPLICA_EFFECT_VERIFY);
		verify->task = save->task;
		verify->blocks = save->blocks;
		verify->block_count = save->block_count;
	}
}

bool saves_verified(struct saves *saves, uint64_t task)
{
	struct pending_save *save = &saves->pending[task % SAVES_PENDING_MAX];

	CHECK(task > saves->done && task <= saves->last &&
		save->unverified > 0);
	saves->unverified -= save->unverified;
	save->unverified = 0;
	return !save->is_refused;
}

void saves_durable(struct saves *saves, uint64_t task)
{
	saves->durable = task;
}

bool saves_have_done(const struct saves *saves)
{
	uint64_t task = saves->done + 1;

	return task <= saves->last && task <= saves->durable &&
	       saves->pending[task % SAVES_PENDING_MAX].unverified == 0;
}

uint64_t saves_take_done(struct saves *saves)
{
	uint64_t task = 0;

	while (saves_have_done(saves))
		task = ++saves->done;
	return task;
}

/* ---- the blocks of this step ---- */

void saves_revert(struct saves *saves, uint64_t height)
{
	for (size_t i = 0; i < saves->block_count; i++)
		saves->is_reverted[i] |=
			saves->blocks[i].ref.header.height > height;
}

bool saves_is_replaced(const struct saves *saves, size_t at)
{
	uint64_t height = saves->blocks[at].ref.header.height;

	for (size_t i = at + 1; i < saves->block_count; i++) {
		if (saves->blocks[i].ref.header.height <= height)
			return true;
	}
	return saves->is_reverted[at];
}

size_t saves_first_above(const struct saves *saves, uint64_t tip)
{
	size_t at = 0;

	while (at < saves->block_count &&
		(saves->blocks[at].ref.header.height <= tip ||
			saves_is_replaced(saves, at)))
		at++;
	return at;
}

void saves_forget_blocks(struct saves *saves)
{
	saves->block_count = 0;
}
