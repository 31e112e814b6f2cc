/* store/vote_file.h -- the engine's record (Raft: term and vote), and the data
 * that the log needs to verify itself, in four checksummed sectors of the file
 * `vote`.
 *
 * The sectors form two pairs: the even ones and the odd ones. vote_file_save
 * writes the older pair, and syncs once. So one pair is complete at any moment,
 * and damage to two neighbouring sectors loses nothing. vote_file_save_async
 * writes one sector of the older pair, and does not wait for the disk.
 */
#ifndef PERCH_STORE_VOTE_FILE_H
#define PERCH_STORE_VOTE_FILE_H

#include "base/rounds.h"
#include "store/disk.h"
#include "store/record.h"

enum {
	VOTE_RECORD_MAX = 256,
	VOTE_SECTORS = 4,
	VOTE_STRIDE = 4096, /* bytes from one sector to the next */
};

#define RESTORED_AT_TIP UINT64_MAX

/* Content of one sector. */
struct vote_data {
	uint64_t counter;    /* the newest sector has the highest counter */
	uint64_t generation; /* increased by every truncation */
	uint64_t cut; /* valid blocks above this height have `generation` */
	uint8_t cut_link[RECORD_LINK]; /* start of the checksum of block `cut`
					*/
	uint64_t base;                 /* height before the log's first block */
	uint64_t acked;    /* blocks were acknowledged at least up to here */
	uint64_t lost_tip; /* highest acknowledged block now lost; 0: none */
	bool must_recover; /* earlier votes and signatures are unknown */
	bool is_copy;      /* must_recover is set only because this is a copy */
	uint64_t identity; /* the file's identity (disk.h) when written */
	struct key owner;  /* node that has cast the votes; zeros: unknown */
	struct restored backup;   /* see seal in backup.c */
	uint64_t backup_final;    /* the backup's blocks are final up to here */
	bool is_restoring;        /* all nodes are restored from this backup */
	struct restored restored; /* see block_log_set_restored */
	/* See block_log_restored_next. RESTORED_AT_TIP: the log has not been
	 * used since the restore. */
	uint64_t restored_next;
	uint8_t salt[RECORD_SALT]; /* random, different for each log */
	uint32_t record_size;
	uint8_t record[VOTE_RECORD_MAX]; /* engine's data, e.g. term and vote */
};

struct vote_file {
	const struct disk *disk;
	int file;
	int durable; /* sector pair saved last; the next save uses the other */
	/* To change the file, set `data` and call a vote_file_save function. */
	struct vote_data data;
};

/* Read the newest valid sector, and write it to a new file, which has a new
 * identity. So a copy that was made before this call is recognised later, even
 * if it is written over this file: then data.must_recover is set.
 * ERR_NOT_FOUND: there is no file; ERR_DAMAGED: no sector is valid, or the file
 * is too short; ERR_IO: errno has the cause. */
MUST_CHECK enum err vote_file_open(
	struct vote_file *out, const struct disk *disk);
/* Read the newest valid sector, and change nothing. Errors as above. */
MUST_CHECK enum err vote_file_read(
	struct vote_data *out, const struct disk *disk);
/* Create the file `vote` with the content of `data`, in place of an existing
 * one. */
void vote_file_create(struct vote_file *vote_file, const struct disk *disk);
/* The same, but return 0 or -errno instead of ending the process. */
MUST_CHECK int vote_file_try_create(
	struct vote_file *vote_file, const struct disk *disk);
void vote_file_close(struct vote_file *vote_file);

/* Write `data` to two sectors. It is durable when this returns. */
void vote_file_save(struct vote_file *vote_file);
/* Write `data` without waiting for the disk. It survives a crash of the process
 * at once, but a power failure only after a while. Use this for values that may
 * be slightly old, such as acked. */
void vote_file_save_async(struct vote_file *vote_file);

#endif
