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

/* Whether each record follows the one before, up to the next segment. */
enum segment_links { LINKS_UNKNOWN, LINKS_INTACT, LINKS_BROKEN };

struct segment {
	uint64_t first; /* height of the first record */
	/* The log's generation when the file was created. */
	uint64_t generation;
	uint64_t count; /* number of records */
	/* End of the last record; 0: the file was not read yet, and `size` is
	 * that of the log's last segment. */
	uint32_t used;
	uint32_t size;
	enum segment_links links;
};

void segment_name(char out[DISK_NAME_MAX], const struct segment *segment);
/* Get `first` and `generation` from a file name. Return false if it is not the
 * name of a segment. */
bool segment_parse_name(struct segment *out, const char *name);

/* Encode the head of a segment's file. `link`: see segment_make. */
void segment_encode_head(uint8_t head[SEGMENT_HEAD],
	const struct segment *segment, const uint8_t link[RECORD_LINK],
	const uint8_t salt[RECORD_SALT]);
/* Create a new empty segment, durably, and set segment->used. `link` is the
 * start of the last checksum before this segment. Return the file number. */
int segment_make(struct segment *segment, const struct disk *disk,
	const uint8_t link[RECORD_LINK], const uint8_t salt[RECORD_SALT]);

/* Conditions for a valid record: it has this salt, and above the height `cut`
 * also this generation. At `cut`, its checksum begins with cut_link,
 * unless that is zeros: the truncation has left no block. */
struct segment_rules {
	const uint8_t *salt;
	uint64_t cut;
	uint64_t generation;
	uint8_t cut_link[RECORD_LINK];
};

/* False if a truncation has removed the record with this head. */
bool segment_rules_allow(
	const struct segment_rules *rules, const struct record_head *head);

/* State while a segment is read. */
struct segment_walk {
	const struct disk *disk;
	int file;
	struct segment_rules rules;
	uint8_t link[RECORD_LINK]; /* start of the last record's checksum */
	uint64_t generation;       /* the last record's generation */
	uint8_t *window;           /* part of the file: SEGMENT_WINDOW bytes */
	uint32_t window_at, window_size;
};
enum { SEGMENT_WINDOW = 1 << 18 };

/* Read the segment's head, and set walk->link from it. Return false if the head
 * does not match the segment. If `check_link` is true, the segment must also
 * follow the last record that was read (walk->link). */
bool segment_walk_head(
	struct segment_walk *walk, struct segment *segment, bool check_link);
/* Verify the record at segment->used, and add it to `segment`. Return false if
 * it is invalid, or does not follow the last one. */
bool segment_walk_record(struct segment_walk *walk, struct segment *segment);
/* True if the head of each record follows the one before. This sets walk->link
 * from the last one, and does not use walk->window. */
bool segment_walk_links(
	struct segment_walk *walk, const struct segment *segment);
/* Check that the file of `next` continues the record that was read last
 * (walk->link). ERR_DAMAGED, ERR_IO (no file descriptor is left). */
MUST_CHECK enum err segment_precedes(
	const struct segment_walk *walk, const struct segment *next);

/* Find the head of the record at `height` with a few reads, and return its
 * offset. 0: it is missing, or damage in the file hides it. segment->count may
 * be 0 if it is unknown. This does not use walk->window. */
uint32_t segment_seek(const struct segment_walk *walk,
	const struct segment *segment, uint64_t height,
	struct record_head *out);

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
