/* store/segment.h -- one preallocated file of the log.
 *
 * A segment is a head of 64 bytes, then records, then zeros. The space after
 * the last record is durably zero before the next one is written. So a torn
 * record has zeros where bytes should be, and a record that was damaged later
 * does not.
 */
#ifndef PERCH_STORE_SEGMENT_H
#define PERCH_STORE_SEGMENT_H

#include "store/disk.h"
#include "store/record.h"

enum {
	SEGMENT_HEAD = 64,
	SEGMENT_SIZE_MIN = SEGMENT_HEAD + RECORD_SPAN_MAX,
	SEGMENT_SIZE_MAX = 1 << 30,
};

struct segment {
	uint64_t first; /* height of the first record */
	/* The log's generation when the file was created. */
	uint64_t generation;
	uint32_t size;
	uint32_t used;     /* end of the last record in the file */
	uint32_t count;    /* number of records */
	uint32_t capacity; /* allocated entries of `offsets` */
	uint32_t *offsets;
};

void segment_name(char out[DISK_NAME_MAX], const struct segment *segment);
/* Get `first` and `generation` from a file name. Return false if it is not the
 * name of a segment. */
bool segment_parse_name(struct segment *out, const char *name);

/* Create a new empty segment, durably, and set segment->used. `link` is the
 * start of the last checksum before this segment. Return the file number. */
int segment_make(struct segment *segment, const struct disk *disk,
	const uint8_t link[RECORD_LINK], const uint8_t salt[RECORD_SALT]);

/* Return the offset at which record i ends. */
uint32_t segment_end(const struct segment *segment, uint32_t i);
/* Add a record of `span` bytes, written at the offset `used`, to `offsets`. */
void segment_add(struct segment *segment, uint32_t span);
void segment_free(struct segment *segment);

/* Conditions for a valid record: it has this salt, and above the height `cut`
 * also this generation. */
struct segment_rules {
	const uint8_t *salt;
	uint64_t cut;
	uint64_t generation;
};

/* State while a segment is read. */
struct segment_walk {
	const struct disk *disk;
	int file;
	struct segment_rules rules;
	uint8_t link[RECORD_LINK]; /* start of the last record's checksum */
	uint8_t *window;           /* part of the file: SEGMENT_WINDOW bytes */
	uint32_t window_at, window_size;
};
enum { SEGMENT_WINDOW = 1 << 18 };

/* Read the segment's head, and set walk->link from it. Return false if the head
 * does not match the segment. If `check_link` is true, the segment must also
 * follow the last record that was read (walk->link). */
bool segment_walk_head(
	struct segment_walk *walk, struct segment *segment, bool check_link);
/* Read all valid records, and list them in `segment`. If `whole` is true,
 * verify their blocks, too. */
void segment_walk_records(
	struct segment_walk *walk, struct segment *segment, bool whole);

/* Content of the file after the last valid record. */
enum segment_tail {
	TAIL_EMPTY,      /* only zeros */
	TAIL_OLD,        /* a record that a truncation removed */
	TAIL_TORN,       /* a record that was only partly written */
	TAIL_ROT,        /* a record that was complete and has changed */
	TAIL_UNREADABLE, /* the file is too short, or the disk fails */
};
/* Result of segment_check_tail, which examines the file beyond the last valid
 * record. */
struct segment_tail_info {
	enum segment_tail tail;
	uint64_t durable; /* highest height that a record reports as durable */
	uint32_t dirty;   /* end of the bytes that are not zeros */
};
struct segment_tail_info segment_check_tail(
	struct segment_walk *walk, const struct segment *segment);

/* Return the highest height in the valid record heads of a file, even if it is
 * damaged; 0: there is none. The checksum of a record head needs the log's
 * salt. Read the salt from this file, because the file `vote` may be lost. */
uint64_t segment_highest(const struct disk *disk, int file);

#endif
