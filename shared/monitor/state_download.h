/* monitor/state_download.h -- download the ledger's state after a recent block
 * from the nodes.
 *
 * To execute a long ledger from its first block takes minutes or hours. The
 * downloaded state replaces that. It is used only if a quorum has signed its
 * block. Two nodes' snapshots can differ in their bytes, so all come from the
 * node that sends the first ones. They wait in a file without a name, in
 * /var/tmp or $TMPDIR.
 *
 * An attempt fails if a request fails, if the node is silent or too slow
 * (service/download_pace.h), or if its state is invalid. The download then
 * pauses, and fails over to the next node. It never gives up by itself.
 *
 *	state_download_start(&download, &options);
 *	while (state_download_is_running(&download)) {
 *		if (perch_next(client, &event, until download.deadline))
 *			result = state_download_event(&download, &event);
 *		result = state_download_tick(&download);
 *	}
 *	state_download_stop(&download);
 */
#ifndef PERCH_MONITOR_STATE_DOWNLOAD_H
#define PERCH_MONITOR_STATE_DOWNLOAD_H

#include "service/replay.h"
#include <perch/client.h>

enum {
	DOWNLOAD_SILENT_MS = 10000, /* timeout for the next answer */
	DOWNLOAD_RETRY_MS = 1000,   /* pause after a failed attempt */
	DOWNLOAD_WINDOW = 16,       /* maximum of unanswered requests */
};

struct download_options {
	/* Borrowed. The download changes the client's preferred node. */
	struct perch *client;
	struct replay *replay; /* borrowed; continues from the state */
	size_t node;           /* the node to ask, modulo their number */
	time_ms delay_ms;      /* time until the first request */
	/* Borrowed, or NULL. A state must be newer than this replay, which may
	 * advance during the download. */
	const struct replay *newer_than;
	uint64_t height_max; /* of the state; 0: no limit */
};

enum download_result {
	DOWNLOAD_NO_NEWS,
	DOWNLOAD_REJECTED, /* a node's state was dropped because of `err` */
	/* These two end the download. */
	DOWNLOAD_LOADED,   /* the replay has the state */
	DOWNLOAD_NO_STATE, /* the nodes have none of use, as in a young ledger
			    */
};

enum download_phase {
	DOWNLOAD_IDLE,
	DOWNLOAD_PAUSED,
	DOWNLOAD_RECEIVING,
};

/* The transfer of one node's state. Zeros: no chunk has arrived yet. */
struct download_attempt {
	uint64_t requests[DOWNLOAD_WINDOW]; /* the unanswered ones; 0: free */
	uint64_t total, chunk, asked, got;  /* sizes in bytes */
	time_ms began_at;                   /* monotonic */
	size_t sender;                      /* index of the node */
	int file;                           /* owned */
	struct block_ref head;              /* borrows from `header` */
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

/* Zeroed memory is an idle download. */
struct state_download {
	struct download_options options; /* each failover advances `node` */
	enum download_phase phase;
	time_ms deadline; /* monotonic; the end of the pause or the timeout */
	unsigned old_states;   /* answers with a state that is of no use */
	uint64_t old_senders;  /* the nodes that sent those, one bit each */
	unsigned late_senders; /* outlasts a stop */
	enum err err; /* ERR_TIMEOUT: the node was silent or too slow */
	struct download_attempt attempt;
};

/* Stop a running download, and begin another. */
void state_download_start(struct state_download *download,
	const struct download_options *options);
/* Ignore all later answers, and free the file. Call this also after the end. */
void state_download_stop(struct state_download *download);
bool state_download_is_running(const struct state_download *download);

/* Pass each event of the client. Those of other requests are ignored. */
enum download_result state_download_event(
	struct state_download *download, const struct perch_event *event);
/* End the pause, or time out. Call this at `deadline`, while the download is
 * running; other calls do nothing. */
enum download_result state_download_tick(struct state_download *download);

/* Load the same state into another replay, after DOWNLOAD_LOADED and before
 * state_download_stop. */
MUST_CHECK enum err state_download_restore(
	const struct state_download *download, struct replay *replay);

#endif
