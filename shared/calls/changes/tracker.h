/* calls/changes/tracker.h -- what a stream of changes knows: its subject, the
 * proved timetables, and the history that it has not delivered yet. This code
 * is pure. tracker.c checks the history against the timetables, and events.c
 * checks it against the blocks.
 *
 * A function that checks something returns NULL, or what the evaluator has
 * sent, for asking_reject.
 */
#ifndef PERCH_CALLS_CHANGES_TRACKER_H
#define PERCH_CALLS_CHANGES_TRACKER_H

#include <perch/changes.h>

#include "calls/changes/digest.h"
#include "calls/changes/entries.h"

/* Live reservations of one port, in order of id. */
struct records {
	size_t count;
	struct perch_reservation *items;
};

/* A port after the block `height`. */
struct port_table {
	char name[PERCH_NAME_MAX + 1];
	uint64_t height;
	struct records records;
	struct perch_live live; /* it proves the records */
	bool is_due;            /* it needs a new proof */
	uint64_t round;         /* for the reader: when it last got one */
};

/* Zero this, and set the subject and `done`. */
struct tracker {
	/* The subject. Without a port and a company, it is the whole network.
	 */
	char port[PERCH_NAME_MAX + 1];
	struct perch_key company; /* its newest key */
	size_t key_count;         /* 0: no company */
	struct perch_key *keys;   /* of the company and its devices */

	uint64_t done; /* the changes up to this block are delivered */
	/* A port without a table had none of the subject's reservations before
	 * the first entry. Otherwise nothing is known about such a port. */
	bool starts_empty;
	size_t table_count;
	struct port_table **tables; /* in order of name */
	struct entry_list entries;
};

/* The events of one block. Zero this before its first use. */
struct change_list {
	size_t count;
	struct perch_change *items;
};

/* ---- the subject and the tables (tracker.c) ---- */

void tracker_free(struct tracker *self);
void tracker_add_key(struct tracker *self, const struct perch_key *key);
bool tracker_has_key(const struct tracker *self, const struct perch_key *key);
/* True if the subject has no company, or this reservation is the company's. */
bool tracker_covers(
	const struct tracker *self, const struct perch_reservation *record);
/* True if the subject has no port, or this one. */
bool tracker_follows(const struct tracker *self, const char *port);

/* Return the table of a port, or NULL. */
struct port_table *tracker_table(const struct tracker *self, const char *port);
/* Return a table that has this reservation, or NULL. `port` is tried first. */
struct port_table *tracker_home(const struct tracker *self, const char *port,
	const struct perch_id *id);

/* Copy and sort reservations. The caller frees `items`. */
struct records records_of(const struct perch_reservation *items, size_t count);
const struct perch_reservation *records_find(
	const struct records *self, const struct perch_id *id);

/* ---- the history against the timetables (tracker.c) ---- */

/* Set `is_due` in each table that has a reservation with an entry up to this
 * height. For a company, also set it in the other tables with its reservations.
 */
void tracker_mark_due(struct tracker *self, uint64_t height);
/* Return the reservations that a port should have after this block: its table,
 * changed by the entries, and then by the proved reservations `shown`. */
struct records tracker_predict(const struct tracker *self, const char *port,
	uint64_t height, const struct records *shown);
/* Check that the entries lead from a port's table to these proved records, and
 * note what the records confirm. The entries must reach the proof's height. */
const char *tracker_check(struct tracker *self, const struct perch_proof *proof,
	const struct records *records);
/* Make these proved records the port's table, which takes their memory. They
 * may be the table's own. */
struct port_table *tracker_store(struct tracker *self,
	const struct perch_proof *proof, struct records records);

/* ---- the history against a block (events.c) ---- */

/* Follow the company's keys through a block. True: its key was replaced. */
bool tracker_follow_keys(struct tracker *self, const struct digest *block);
/* Check the entries up to this block, replace `out` by the block's events, and
 * move `done` on. After a failed check, `out` is empty. */
const char *tracker_deliver(struct tracker *self, const struct digest *block,
	struct change_list *out);

#endif
