/* evaluator/evaluator.h -- state and functions that the evaluator's files
 * share.
 *
 * The evaluator executes each final block again on a state of its own, and
 * raises an alarm if the result differs from the block. It answers queries from
 * that state and from the history of all reservations.
 */
#ifndef PERCH_EVALUATOR_H
#define PERCH_EVALUATOR_H

#include <sys/queue.h>

#include "archive.h"
#include "bus/key_map.h"
#include "client/host.h"
#include "client/next_page.h"
#include "gen/request.h"
#include "lacked.h"
#include "ledger/envelope.h"
#include "monitor/state_download.h"
#include "service/parties.h"
#include "service/server.h"
#include "service/verifier.h"
#include "stored.h"

/* Blocks between two commits of the archive, which keeps all that changes
 * between them in memory. */
enum { SAVE_BLOCKS = 1000 };

/* Timetables that clients read (timetable.c). All zeros: none. */
struct copies {
	struct copy *of_client[BUS_CLIENTS_MAX]; /* client % BUS_CLIENTS_MAX */
	TAILQ_HEAD(, copy) all;                  /* the oldest first */
	size_t bytes;
	struct key_map parties; /* the bytes of each party, as a size_t */
};

/* Where a connection continues its list, for `next_page_query`. Connections can
 * share an entry: the one that loses its position needs another round trip. */
enum { LIST_POSITIONS = 4096 };
struct list_position {
	uint32_t client;                  /* number of the connection */
	uint8_t request[REQUEST_ID_SIZE]; /* id of the query for the last page
					   */
	struct page_query next;
};

/* The newest state, while the archive lacks blocks (present.c). */
struct present {
	bool is_needed;
	struct perch *client; /* follows the newest blocks; or NULL */
	time_ms open_at;      /* when to open the client */
	time_ms archive_at;   /* when the archive follows, at the latest */
	size_t node;          /* index of the node that is asked first */
	struct replay replay;
	uint64_t since;  /* height of the state that was loaded; 0: none */
	uint64_t target; /* final height of the nodes, or UINT64_MAX */
	struct state_download download;
	time_ms ask_at; /* when to ask for the next head */
	uint64_t head_request;
	struct lacked_block lacked;
};

struct archived_gap {
	struct history_gap blocks; /* first > last: the gap is filled */
	struct hash hash;          /* a quorum has signed its last block */
	uint64_t sequence;         /* for the first change in the gap */
	uint64_t marks; /* first sequence number of the gap's marks */
	uint64_t stale; /* bits of the kinds of marks that are not right yet */
};

/* The work on the marks of a gap (gaps.c). */
struct marking {
	bool is_needed; /* some marks are stale, so the history must not be read
			 */
	struct archived_gap gap;
	bool is_cleared;       /* the old marks of this kind are removed */
	uint64_t count;        /* marks removed so far, and then marks made */
	uint32_t cursor;       /* position in the state */
	struct replay *before; /* the state before the gap, or NULL */
};

struct evaluator {
	struct parties parties;
	const struct keypair *self;
	const struct genesis *genesis;
	struct perch *client;
	struct bus *bus; /* owned by the member `client` */
	struct server server;
	struct replay replay; /* state after the last archived block */
	struct saver saver;   /* for `replay` */
	struct marking marking;
	bool follows; /* `client` follows the blocks after those */
	struct present present;
	struct replay *newest; /* state from which queries are answered */
	unsigned chain_number; /* chain to execute */
	struct archive *archive;
	struct copies copies;
	struct list_position positions[LIST_POSITIONS];
	/* ERR_ROOT: a block is invalid or needs an upgrade. ERR_RESTORED: the
	 * nodes have replaced final blocks. Then do nothing more. */
	enum err alarm;
	bool is_stalled; /* no node has sent the block after `replay` */
	bool is_ahead;   /* most nodes lack its last block: do not answer */
	struct verifier verifier;
	struct verify_job *next_job; /* signatures to verify next */
	struct block block_body;
	time_ms save_at;       /* when the history is stored next */
	uint64_t saved_height; /* height of the last commit */
};

/* ---- execute.c: execution of blocks ---- */
/* Load the newest stored state, or else start with that of the genesis. */
MUST_CHECK enum err execute_open(struct evaluator *evaluator, char *why);
/* Execute the next final block. False: `alarm` is set, and says why. */
bool execute_block(struct evaluator *evaluator, struct view bytes);
/* Execute the next block of a gap, and archive its changes from the number
 * *sequence on, which advances. Return false after an alarm. */
bool execute_missed(
	struct evaluator *evaluator, struct view bytes, uint64_t *sequence);
/* Let `replay` have the stored state of this name, which is that after the
 * block `height`. Errors: see stored_load. */
MUST_CHECK enum err execute_load(
	struct evaluator *evaluator, uint64_t name, uint64_t height);
/* Let `replay` have the state of the genesis. */
void execute_reset(struct evaluator *evaluator);
/* The caller has put a later state into `replay`. Let the archive go on from
 * there, after a gap that follows the block `before`. False: the state cannot
 * be stored, and `replay` is that of the archive again. */
bool execute_skip(struct evaluator *evaluator, struct chain_tip before);
void execute_close(struct evaluator *evaluator);
/* Execute the next block of the present state. */
void execute_newest(struct evaluator *evaluator, struct view bytes);
/* Raise an alarm: the nodes have replaced final blocks that this replay has. A
 * quorum can do this if the nodes were restored from a backup, but also if it
 * lies. So the operator decides. */
void execute_restored(struct evaluator *evaluator, const struct replay *replay);
/* Let this client deliver the blocks after those of the replay. */
void execute_follow(struct perch *client, const struct replay *replay);
/* Wait for the signatures, so that an alarm comes soon. Every SAVE_BLOCKS
 * blocks, if the archive is due, and always if `last` is true, write the
 * history to disk, in the background unless `last`. A restart continues from
 * there. Nothing is written after an alarm: the restart finds the invalid block
 * again. */
void execute_save(struct evaluator *evaluator, bool last);

/* ---- present.c: the newest state, while the archive lacks blocks ---- */
void present_open(struct evaluator *evaluator);
void present_close(struct evaluator *evaluator);
/* Process what has arrived for the present state. Close it when the archive has
 * caught up. */
void present_work(struct evaluator *evaluator);
/* Return how long the main loop may wait, at most wait_ms. */
time_ms present_wait(const struct evaluator *evaluator, time_ms wait_ms);

/* ---- signatures.c: verification of signatures ---- */
/* Let other threads verify the signatures of an executed block's
 * transactions. */
void signatures_submit(
	struct evaluator *evaluator, const struct block_ref *block);
/* True while so many signatures wait that no further block should be executed.
 * bus_wait ends when some are verified. */
bool signatures_are_behind(struct evaluator *evaluator);
/* Wait until the signatures of all executed blocks are verified. Return false
 * after an alarm. */
bool signatures_wait(struct evaluator *evaluator);

/* ---- gaps.c: blocks that the archive lacks ---- */
/* Let the archive go on after the block `after`, without the blocks between
 * `before` and it. */
void gaps_add(struct archive *archive, struct chain_tip before,
	struct chain_tip after);
/* Read the oldest gap that ends above this height. False: there is none. */
bool gaps_next(const struct archive *archive, uint64_t height,
	struct archived_gap *out);
/* Let a gap begin after this block. */
void gaps_narrow(struct archive *archive, struct archived_gap *gap,
	struct chain_tip tip);
/* After a start, gaps_add or gaps_narrow: find out if marks are stale. */
void gaps_check_marks(struct evaluator *evaluator);
/* While marking.is_needed: write or remove some marks, which takes some
 * milliseconds, and remove a gap that is filled. After gaps_add, `replay` must
 * stay as it is until all is done. */
void gaps_mark(struct evaluator *evaluator);
/* True if the history may be read: it is of the state that answers queries. */
bool archive_is_ready(const struct evaluator *evaluator);
/* Write the gaps for an answer, and return their number. */
size_t gaps_list(const struct archive *archive,
	struct history_gap out[HISTORY_GAPS_MAX]);
/* The same, after the recorded restores: for a statement, a flight log, or the
 * history of one reservation. */
size_t gaps_list_with_restores(const struct evaluator *evaluator,
	struct history_gap out[HISTORY_GAPS_MAX]);
/* Return the time after which the archive has every block, as `since` of a
 * struct history. */
uint64_t archive_since(const struct archive *archive);
/* Warn of a gap in the log, with the fix. */
void gaps_log(const struct archived_gap *gap);

/* ---- fill.c: the blocks of gaps, from a backup ---- */
/* Fill the gaps from these backups, and from the nodes. Return true if none is
 * left. The log says why not. `replay` is of no use afterwards. */
bool fill_gaps(struct evaluator *evaluator, const char *const *directories,
	size_t count);

/* ---- flights.c, flights_answer.c: the flight log ---- */
/* Archive what a granted operation of the last block means for the log, apart
 * from its changes of reservations. */
void flights_add_op(struct archive *archive, const struct replay *replay,
	const struct tx *tx, size_t tx_index, size_t op_index,
	const struct op_receipt *receipt);
/* Add the history's entry of this number to the log. `body` is the block that
 * has caused it, or NULL for the mark of a gap. */
void flights_add_transition(struct archive *archive, const struct state *state,
	uint64_t sequence, const struct transition *transition,
	const struct block *body);
void flights_remove_transition(struct archive *archive, uint64_t sequence);
/* Answer a flight_log_query. ERR_NOT_FOUND: there is no such port. */
MUST_CHECK enum err flights_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out);

/* ---- charges.c: the lines of statements ---- */
/* Archive the lines of the block that led to `state`, and has these
 * transactions. */
void charges_add_lines(struct archive *archive, const struct state *state,
	const struct transitions *transitions, const struct view *txs);
/* Write the part of a statement that a query asks for. Its `next` is kept in
 * `room`. It reads at most CHARGES_READ_MAX lines, and may leave all out. */
enum { CHARGES_NEXT_BYTES = 40, CHARGES_READ_MAX = 1024 };
void charges_list(const struct archive *archive, const struct state *state,
	const struct statement_query *asked, struct statement *out,
	uint8_t room[CHARGES_NEXT_BYTES]);
/* Answer a statement_query. ERR_NOT_FOUND: there is no such port. */
MUST_CHECK enum err charges_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out);

/* ---- proposals.c: operations that wait for more keys of the authority ---- */
/* Archive a transaction that was refused with `approvals`. */
void proposals_add(
	struct archive *archive, const struct tx *tx, struct view bytes);
MUST_CHECK enum err proposals_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out);

/* ---- as_of.c ---- */
/* Return the block from whose state queries are answered. */
struct as_of as_of_newest(const struct evaluator *evaluator);

/* ---- answer.c: answers to queries ---- */
void answer_requests(struct evaluator *evaluator);

/* ---- timetable.c: timetables, page by page ---- */
/* Copy a port's timetable for the client that sent this query. Its next queries
 * for the timetable, the first one from the time `from`, read the copy. It has
 * `count_max` reservations at most. */
void timetable_copy(struct evaluator *evaluator, const struct query *query,
	size_t port, time_ms from, size_t count_max);
/* The same for the `count` reservations that start next after `last`. The
 * client has those up to this time, and asks from it. */
void timetable_copy_rest(struct evaluator *evaluator, const struct query *query,
	size_t port, time_ms last, size_t count);
/* Answer a timetable_query. ERR_NOT_FOUND: there is no such port. */
MUST_CHECK enum err timetable_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out);
void timetable_close(struct evaluator *evaluator);

#endif
