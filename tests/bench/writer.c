/* tests/bench/writer.c -- see writer.h. */
#include "writer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/check.h"
#include "service/memory.h"

void writer_open(struct writer *writer, const char *directory,
	const struct genesis *genesis, const struct keypair *self,
	uint64_t snapshot_every)
{
	char why[200];
	uint64_t first_bad;
	struct replica_config config = {
		.engine = engine_find("raft"),
		.genesis = genesis,
		.self = self,
		.limits = replica_limits_default,
		.election_ms = 500,
		.heartbeat_ms = 100,
		.skew_ms = 10000,
	};

	CHECK(config.engine != NULL);
	config.limits.snapshot_every = snapshot_every;
	enum err err = replica_init(
		&writer->replica, memory_new(replica_bytes(&config)), &config);
	CHECK(err == ERR_OK);

	mkdir(directory, 0700);
	if (block_log_init(directory, why) == ERR_OK &&
		block_log_open(&writer->log, directory, &first_bad, why) ==
			ERR_OK &&
		disk_open(&writer->snapshots, directory, SNAPSHOT_DIRECTORY,
			why) == ERR_OK)
		return;
	fprintf(stderr, "run/bench.sh: %s\n", why);
	exit(1);
}

void writer_close(struct writer *writer)
{
	block_log_sync(writer->log);
	block_log_save_vote(
		writer->log, view_of(writer->vote, writer->vote_size));
	block_log_close(&writer->log);
	snapshot_draft_drop(&writer->draft);
	writer->snapshots.ops->shut(writer->snapshots.context);
}

static void append(struct writer *writer, const struct block_ref *block)
{
	static uint8_t room[LOG_BLOCK_MAX];
	struct view bytes = block->bytes;

	if (block->header.height <= writer->padded) {
		memcpy(room, bytes.data, bytes.size);
		memset(room + bytes.size, 0, sizeof(room) - bytes.size);
		bytes = view_of(room, sizeof(room));
	}
	block_log_append(writer->log, block->header.height, bytes);
}

static void save(struct writer *writer, const struct replica_effect *effect)
{
	writer->written = effect->task;
	for (uint32_t k = 0; k < effect->block_count; k++)
		append(writer, &effect->blocks[k].ref);
	if (effect->message.size > 0) {
		CHECK(effect->message.size <= sizeof(writer->vote));
		writer->vote_size = effect->message.size;
		memcpy(writer->vote, effect->message.data, writer->vote_size);
	}
}

static void add_part(struct writer *writer, const struct replica_effect *effect)
{
	if (effect->offset == 0)
		snapshot_draft_begin(&writer->draft, &writer->snapshots,
			"own.draft", effect->height);
	snapshot_draft_write(&writer->draft, effect->bytes);
}

static void keep_snapshot(struct writer *writer, const struct block_ref *block)
{
	int error = snapshot_draft_finish(
		&writer->draft, block->header_bytes, &block->signature);

	if (error == 0)
		error = snapshot_draft_publish(&writer->draft);
	if (error != 0)
		disk_failed(&writer->snapshots, "write", "own.draft", error);
	writer->snapshot_height = block->header.height;
}

static void dispatch(struct writer *writer)
{
	for (size_t i = 0; i < writer->effects.count; i++) {
		const struct replica_effect *effect = &writer->effects.items[i];

		CHECK(effect->type != REPLICA_EFFECT_HALT);
		if (effect->type == REPLICA_EFFECT_SAVE)
			save(writer, effect);
		else if (effect->type == REPLICA_EFFECT_SNAPSHOT_PART)
			add_part(writer, effect);
		else if (effect->type == REPLICA_EFFECT_SNAPSHOT)
			keep_snapshot(writer, &effect->block);
	}
}

void writer_run(struct writer *writer, enum replica_event_type type)
{
	struct replica_event event = {.type = type, .tick = writer->tick};

	for (;;) {
		replica_step(writer->replica, &event, &writer->effects);
		dispatch(writer);

		event = (struct replica_event){.tick = writer->tick};
		if (writer->effects.more) {
			event.type = REPLICA_EVENT_CONTINUE;
		} else if (writer->written != 0) {
			event.type = REPLICA_EVENT_SAVED;
			event.saved.task = writer->written;
			writer->written = 0;
		} else if (replica_wants_to_sign(writer->replica)) {
			event.type = REPLICA_EVENT_SIGN;
		} else if (replica_wants_to_snapshot(writer->replica)) {
			event.type = REPLICA_EVENT_SNAPSHOT;
		} else {
			return;
		}
	}
}
