/* notify/outbox.h -- all that `notify` keeps on its disk.
 *
 * One database has the undelivered messages, what was reported (news.h), and
 * the ledger's state: a snapshot and the blocks after it. A block and the
 * messages that it causes are written at once. So after a kill, a block either
 * has its messages, or is taken again.
 */
#ifndef PERCH_NOTIFY_OUTBOX_H
#define PERCH_NOTIFY_OUTBOX_H

#include "message.h"
#include "service/replay.h"

/* How far the sender has come. */
struct outbox_marks {
	/* The sequences of the newest such messages. A stored message below
	 * `delivered` is late (attempts.h). */
	uint64_t written, delivered;
	/* Blocks up to this time are no news: they are older than the first
	 * start, or than the last block before a restore. */
	time_ms quiet_until;
	bool has_begun;   /* news_begin was called for the present state */
	bool has_started; /* NEWS_STARTED was reported */
};

struct outbox {
	struct database *database;
	char owner[128];
	struct outbox_marks marks, saved_marks;
	struct news_memory saved;
	bool is_changed; /* the database has changes that are not written */
	uint64_t snapshot_bytes, block_bytes;
};

/* A stored message. Its texts point into `bytes`, which the caller frees. */
struct outbox_message {
	char *bytes;
	const char *id, *title;
	const char *body[2], *json[2]; /* the full form, and the bare one */
};

/* Open or create the database, and read `memory`. `owner` names the network and
 * the reader. ERR_CONFIG: the database has another owner. Other errors: see
 * database_open. */
MUST_CHECK enum err outbox_open(struct outbox *outbox, const char *directory,
	const char *owner, struct news_memory *memory, char why[200]);
void outbox_close(struct outbox *outbox);
/* Bring a new replay to the stored state. ERR_NOT_FOUND: none is stored. After
 * other errors, the replay is of no use. */
MUST_CHECK enum err outbox_load(struct outbox *outbox, struct replay *replay);

/* These three take effect with outbox_write. */
void outbox_put_state(struct outbox *outbox, const struct replay *replay);
/* `block` is the last one that `replay` has executed. */
void outbox_put_block(
	struct outbox *outbox, const struct replay *replay, struct view block);
void outbox_put_message(
	struct outbox *outbox, const struct message_draft *draft);
/* Write all changes at once. New messages are durable afterwards. */
void outbox_write(struct outbox *outbox, const struct news_memory *memory);

/* Return the first late message from the sequence `from` on, or else the first
 * of all. 0: there is none. */
uint64_t outbox_find_late(struct outbox *outbox, uint64_t from);
/* Read a message that is stored. */
void outbox_read(
	struct outbox *outbox, struct outbox_message *out, uint64_t sequence);
/* Remove a message, with the next outbox_write. */
void outbox_remove(struct outbox *outbox, uint64_t sequence);

#endif
