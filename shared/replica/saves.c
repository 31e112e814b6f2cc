/* replica/saves.c -- when a write to the log counts as done.
 *
 * A node writes blocks to its log while their signatures are verified. The
 * replica hears of a write when both are done, for it and all earlier ones.
 * Only then this node acknowledges the blocks or signs them.
 */
#include "replica/internal.h"

#include "base/check.h"

static struct node_save *save_of(struct node_core *core, uint64_t task)
{
	return &core->saves[task % NODE_SAVES_MAX];
}

/* True if the blocks of this write need a check of their signatures. Those of
 * the transactions in an own block were verified before. Anybody can mine an
 * invalid block, so the replica verifies mined ones before it executes them. */
static bool must_verify(
	const struct node_core *core, const struct replica_effect *save)
{
	for (size_t i = 0; i < save->block_count; i++) {
		if (!save->blocks[i].is_own)
			return !core->config.engine->mines;
	}
	return false;
}

bool core_is_full(const struct node_core *core)
{
	return core->saves_next - core->saves_first > NODE_SAVES_MAX / 2 ||
	       core->unverified + ENGINE_ATTACH_MAX > NODE_UNVERIFIED_MAX;
}

void core_note_save(struct node_core *core, const struct replica_effect *effect,
	struct replica_effects *out)
{
	struct node_save *save = save_of(core, effect->task);

	if (core->saves_next == 0)
		core->saves_first = effect->task;
	CHECK(core->saves_next == 0 || effect->task == core->saves_next);
	CHECK(effect->task - core->saves_first < NODE_SAVES_MAX);
	core->saves_next = effect->task + 1;

	*save = (struct node_save){.height = 0};
	if (effect->block_count == 0)
		return;

	save->height = effect->blocks[0].ref.header.height;
	/* With the engine `bft`, a node signs a block as soon as it is on
	 * disk. */
	core_raise_signed(core, save->height + effect->block_count - 1);

	if (!must_verify(core, effect))
		return;
	save->unverified = effect->block_count;
	core->unverified += save->unverified;
	struct replica_effect *verify =
		replica_effects_add(out, REPLICA_VERIFY);
	verify->task = effect->task;
	verify->blocks = effect->blocks;
	verify->block_count = effect->block_count;
}

void core_note_truncate(struct node_core *core, uint64_t height)
{
	for (uint64_t task = core->saves_first; task < core->saves_next;
		task++) {
		struct node_save *save = save_of(core, task);
		save->is_refused = save->is_refused || save->height > height;
	}
}

void core_verified(struct node_core *core, const struct node_event *event,
	struct replica_effects *out)
{
	struct node_save *save = save_of(core, event->task);
	CHECK(event->task >= core->saves_first &&
		event->task < core->saves_next && save->unverified > 0);
	core->unverified -= save->unverified;
	save->unverified = 0;
	if (event->height != 0 && !save->is_refused)
		replica_bad_signature(core->replica, &core->tick, event->height,
			&event->hash, out);
}

bool core_report_saves(struct node_core *core, struct replica_effects *out)
{
	struct event saved = {.type = EVENT_SAVED};
	while (core->saves_first < core->saves_next &&
		core->saves_first <= core->saves_durable &&
		save_of(core, core->saves_first)->unverified == 0)
		saved.saved.task = core->saves_first++;
	if (saved.saved.task == 0)
		return false;
	replica_event(core->replica, &core->tick, saved, out);
	return true;
}
