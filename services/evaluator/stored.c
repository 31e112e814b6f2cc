/* evaluator/stored.c -- see stored.h. The keys in the archive are:
 *
 *   'F' name      the height of the state's snapshot; none: the genesis
 *   'b' height    a block after a snapshot
 */
#include "stored.h"

#include <errno.h>
#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "service/log.h"
#include "service/memory.h"

enum {
	NUMBER_KEY_BYTES = 9,
	STEP_BYTES = 256 << 10,
	BLOCKS_PART = 4, /* see saver_begin_if_due */
};

static struct view key_of(
	uint8_t out[NUMBER_KEY_BYTES], char kind, uint64_t number)
{
	out[0] = (uint8_t)kind;
	big_put64(out + 1, number);
	return view_of(out, NUMBER_KEY_BYTES);
}

static uint64_t file_of(const struct archive *archive, uint64_t name)
{
	uint8_t key[NUMBER_KEY_BYTES];
	struct view value = archive_get(archive, key_of(key, 'F', name));

	return value.size == 8 ? big_get64(value.data) : 0;
}

static void set_file(struct archive *archive, uint64_t name, uint64_t height)
{
	uint8_t key[NUMBER_KEY_BYTES], value[8];

	big_put64(value, height);
	archive_put(
		archive, key_of(key, 'F', name), view_of(value, sizeof(value)));
}

/* ---- loading ---- */

static enum err read_file(
	const void *file, uint8_t *out, size_t size, uint64_t offset)
{
	struct view got;
	enum err err = snapshot_file_read(file, &got, offset, out, size);

	return err == ERR_OK && got.size != size ? ERR_DAMAGED : err;
}

static enum err load_file(struct replay *replay, uint64_t *size,
	const struct disk *disk, uint64_t height)
{
	struct snapshot_file file;
	struct block_ref head;
	enum err err = snapshot_file_open(&file, disk, height);

	if (err != ERR_OK)
		return err == ERR_NOT_FOUND ? ERR_DAMAGED : err;
	err = block_open_header(&head, view_of(file.header, file.header_size),
		&file.signature, &replay->genesis->network);
	if (err == ERR_OK)
		err = replay_restore_from(
			replay, &head, file.size, read_file, &file);
	*size = file.size;
	snapshot_file_close(&file);
	return err;
}

enum err stored_load(struct replay *replay, struct saver *saver,
	const struct archive *archive, uint64_t name, uint64_t height)
{
	uint64_t at = file_of(archive, name), state_bytes = 0, block_bytes = 0;
	enum err err = ERR_OK;

	if (at > 0)
		err = load_file(
			replay, &state_bytes, archive_snapshots(archive), at);

	while (err == ERR_OK && at < height) {
		uint8_t key[NUMBER_KEY_BYTES];
		char alarm[REPLAY_ALARM_MAX];
		struct block_ref block;
		struct view bytes =
			archive_get(archive, key_of(key, 'b', ++at));

		err = bytes.size == 0
			      ? ERR_DAMAGED
			      : replay_block(replay, bytes, &block, alarm);
		block_bytes += bytes.size;
		archive_release(archive);
	}

	if (saver != NULL) {
		saver->state_bytes = state_bytes;
		saver->block_bytes = block_bytes;
	}
	return err;
}

/* ---- names and files ---- */

/* Remove the blocks of a stored state up to this height. */
static void remove_blocks(
	struct archive *archive, uint64_t name, uint64_t height)
{
	uint8_t key[NUMBER_KEY_BYTES];

	for (uint64_t at = file_of(archive, name) + 1; at <= height; at++)
		archive_remove(archive, key_of(key, 'b', at));
}

void stored_remove(struct archive *archive, uint64_t name, uint64_t height)
{
	uint8_t key[NUMBER_KEY_BYTES];

	remove_blocks(archive, name, height);
	archive_remove(archive, key_of(key, 'F', name));
}

static bool is_needed(const struct archive *archive, uint64_t file)
{
	uint8_t from[NUMBER_KEY_BYTES];

	for (uint64_t name = 0;; name++) {
		struct view key =
			archive_next_key(archive, key_of(from, 'F', name));

		if (key.size != NUMBER_KEY_BYTES || key.data[0] != 'F')
			return false;
		name = big_get64(key.data + 1);
		if (file_of(archive, name) == file)
			return true;
	}
}

void stored_sweep(const struct archive *archive)
{
	const struct disk *disk = archive_snapshots(archive);

	for (uint64_t file = snapshot_file_newest(disk, UINT64_MAX); file > 0;
		file = snapshot_file_newest(disk, file - 1)) {
		if (!is_needed(archive, file))
			snapshot_file_remove(disk, file);
	}
}

/* ---- writing ---- */

void saver_open(struct saver *saver, struct archive *archive,
	const struct replay *replay, uint64_t name)
{
	void *memory = memory_new(snapshot_writer_bytes(&state_limits_default));

	CHECK(saver->writer == NULL);
	saver->archive = archive;
	saver->replay = replay;
	saver->name = name;
	saver->memory = memory;
	saver->writer = snapshot_writer_init(memory, replay->state);
}

void saver_close(struct saver *saver)
{
	snapshot_draft_drop(&saver->draft);
	memory_free(
		saver->memory, snapshot_writer_bytes(&state_limits_default));
	memset(saver, 0, sizeof(*saver));
}

/* Append what the writer has. saver_finish reports an error. */
static void take_bytes(struct saver *saver)
{
	struct view bytes = snapshot_take(saver->writer);

	if (saver->draft.disk != NULL)
		(void)snapshot_draft_write(&saver->draft, bytes);
}

void saver_add_block(struct saver *saver, struct view bytes)
{
	uint8_t key[NUMBER_KEY_BYTES];

	archive_put(saver->archive,
		key_of(key, 'b', chain_tip(saver->replay->chain).height),
		bytes);
	saver->block_bytes += bytes.size;
	take_bytes(saver);
}

void saver_begin_if_due(struct saver *saver)
{
	const struct block_ref *head = &saver->replay->head;

	if (snapshot_status(saver->writer) != SNAPSHOT_IDLE ||
		BLOCKS_PART * saver->block_bytes < saver->state_bytes)
		return;

	saver->block_bytes = 0;
	saver->signature = head->signature;
	saver->header_size = head->header_bytes.size;
	memcpy(saver->header, head->header_bytes.data, saver->header_size);
	snapshot_begin(saver->writer);
	snapshot_draft_begin(&saver->draft, archive_snapshots(saver->archive),
		"state.draft", head->header.height);
}

bool saver_step(struct saver *saver)
{
	if (snapshot_status(saver->writer) != SNAPSHOT_WRITING)
		return false;
	snapshot_step(saver->writer, STEP_BYTES);
	take_bytes(saver);
	return snapshot_status(saver->writer) == SNAPSHOT_WRITING;
}

/* Give the file its name. Return false after an error. */
static bool publish(struct saver *saver)
{
	struct snapshot_draft *draft = &saver->draft;
	uint64_t height = draft->height, size = draft->size;
	int error =
		snapshot_status(saver->writer) == SNAPSHOT_FAILED
			? -ENOBUFS
			: snapshot_draft_finish(draft,
				  view_of(saver->header, saver->header_size),
				  &saver->signature);

	/* The former snapshot stays, in case the next commit is lost. */
	stored_sweep(saver->archive);
	if (error == 0)
		error = snapshot_draft_publish(draft);
	snapshot_abandon(saver->writer);
	snapshot_draft_drop(draft);

	if (error == 0)
		saver->state_bytes = size;
	else
		log_warn("state",
			"cannot write the snapshot of block %llu: %s; check "
			"the free space of the data directory",
			(unsigned long long)height, strerror(-error));
	return error == 0;
}

bool saver_finish(struct saver *saver)
{
	enum snapshot_status status = snapshot_status(saver->writer);
	uint64_t height = saver->draft.height;

	if (status == SNAPSHOT_IDLE || status == SNAPSHOT_WRITING ||
		!publish(saver))
		return false;
	remove_blocks(saver->archive, saver->name, height);
	set_file(saver->archive, saver->name, height);
	return true;
}

bool saver_skip(struct saver *saver)
{
	uint64_t height = chain_tip(saver->replay->chain).height;

	saver_begin_if_due(saver);
	while (saver_step(saver))
		continue;
	if (!publish(saver))
		return false;

	set_file(
		saver->archive, height, file_of(saver->archive, STORED_NEWEST));
	set_file(saver->archive, STORED_NEWEST, height);
	return true;
}
