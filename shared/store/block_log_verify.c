/* store/block_log_verify.c -- see block_log_verify.h. */
#include "store/block_log_verify.h"

#include <errno.h>
#include <stdlib.h>

#include "base/check.h"
#include "store/block_log_state.h"

struct log_verification {
	struct segment segment; /* `used` and `count`: the verified part */
	struct segment next;    /* first 0: none follows `last` */
	uint64_t last;          /* height of the last block to verify */
	uint64_t removals;      /* the log's, at the beginning */
	enum err result;        /* ERR_BUSY: not done */
	struct segment_walk walk;
	uint8_t window[SEGMENT_WINDOW];
};

struct log_verification *block_log_verify_begin(struct block_log *log)
{
	struct log_verification *self = malloc(sizeof(*self));

	CHECK(self);
	block_log_lock(log);
	if (log->unverified <= log->base) {
		block_log_unlock(log);
		free(self);
		return NULL;
	}

	size_t index = block_log_find_segment(log, log->unverified);
	self->segment = log->segments[index];
	self->last = log->unverified;
	self->next = (struct segment){.first = 0};
	if (index + 1 < log->segment_count &&
		log->segments[index + 1].first == self->last + 1)
		self->next = log->segments[index + 1];
	self->removals = log->removals;
	self->walk = (struct segment_walk){
		.disk = &log->disk,
		.rules = log->rules,
		.window = self->window,
	};
	block_log_unlock(log);

	self->segment.used = 0;
	self->segment.count = 0;
	self->result = ERR_BUSY;
	return self;
}

static enum err verify_part(struct log_verification *self, size_t bytes)
{
	struct segment *segment = &self->segment;

	if (segment->used == 0 &&
		!segment_walk_head(&self->walk, segment, false))
		return ERR_DAMAGED;

	uint32_t from = segment->used;
	while (segment->first + segment->count <= self->last) {
		if (segment->used - from >= bytes)
			return ERR_BUSY;
		if (!segment_walk_record(&self->walk, segment))
			return ERR_DAMAGED;
	}
	if (self->next.first == 0)
		return ERR_OK;

	enum err err = segment_precedes(&self->walk, &self->next);
	return err == ERR_IO ? ERR_BUSY : err;
}

void block_log_verify_step(struct log_verification *self, size_t bytes)
{
	const struct disk *disk = self->walk.disk;
	char name[DISK_NAME_MAX];

	CHECK(self->result == ERR_BUSY && bytes > 0);
	segment_name(name, &self->segment);
	int file = disk->ops->open(disk->context, name, false);
	if (file == -EMFILE || file == -ENFILE)
		return;
	if (file < 0) {
		self->result = ERR_DAMAGED;
		return;
	}

	self->walk.file = file;
	self->result = verify_part(self, bytes);

	/* The end of the last segment stays in the cache, for the writer. */
	bool is_left = self->result != ERR_BUSY && self->next.first != 0;
	disk->ops->uncache(disk->context, file,
		is_left ? self->segment.size : self->segment.used);
	disk->ops->close(disk->context, file);
}

bool block_log_verify_is_done(const struct log_verification *self)
{
	return self->result != ERR_BUSY;
}

uint64_t block_log_verify_end(
	struct block_log *log, struct log_verification **ended)
{
	struct log_verification *self = *ended;
	uint64_t first = self->segment.first, bad = 0;

	block_log_lock(log);
	if (self->result != ERR_BUSY && self->removals == log->removals) {
		struct segment *segment =
			&log->segments[block_log_find_segment(log, first)];

		/* Damage in a block leaves the links intact: a reader decides.
		 */
		segment->links =
			self->result == ERR_OK ? LINKS_INTACT : LINKS_UNKNOWN;
		bad = self->result == ERR_OK ? 0 : first + self->segment.count;
	}
	if (bad > log->damaged)
		log->damaged = bad;
	if ((bad > 0 || self->result == ERR_OK) && log->unverified >= first)
		log->unverified = first - 1;
	block_log_unlock(log);

	free(self);
	*ended = NULL;
	return bad;
}

void block_log_verify_again(struct block_log *log)
{
	block_log_lock(log);
	log->unverified = log->tip;
	block_log_unlock(log);
}

uint64_t block_log_unverified(const struct block_log *log)
{
	block_log_lock(log);
	uint64_t count =
		log->unverified > log->base ? log->unverified - log->base : 0;
	block_log_unlock(log);
	return count;
}

uint64_t block_log_damaged(const struct block_log *log)
{
	block_log_lock(log);
	uint64_t height = log->damaged > log->base ? log->damaged : 0;
	block_log_unlock(log);
	return height;
}
