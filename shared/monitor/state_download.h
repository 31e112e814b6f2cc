/* monitor/state_download.h -- download the ledger's state after a recent block
 * from the nodes.
 *
 * To execute a long ledger from its first block takes minutes or hours. The
 * downloaded state replaces that. It is used only if a quorum has signed its
 * block. Two nodes' snapshots can differ in their bytes, so all come from the
 * node that sends the first ones. They wait in a file without a name, in
 * /var/tmp or $TMPDIR.
 *
 *	perch_ask_state(client, 0, 0, &request);
 *	PERCH_EVENT_STATE:       state_download_take(...)
 *	PERCH_EVENT_CERTIFICATE: state_download_load(...)
 */
#ifndef PERCH_MONITOR_STATE_DOWNLOAD_H
#define PERCH_MONITOR_STATE_DOWNLOAD_H

#include "service/replay.h"
#include <perch/client.h>

enum {
	/* A node must keep a pace at which all bytes take so long. This
	 * program's own line may be too slow for that, so after a late node the
	 * next one gets twice the time. */
	DOWNLOAD_PACE_MS = 120000,
	DOWNLOAD_LATE_MS = 30000, /* a node may be so far behind that pace */
};

/* Zeros: no chunk has arrived yet. */
struct state_download {
	uint64_t total, chunk, asked, got; /* sizes in bytes */
	time_ms began_at;                  /* monotonic */
	bool is_late;                      /* the sender has lost the pace */
	unsigned doublings;                /* late nodes; outlasts a drop */
	int node;                          /* index of the sender */
	int file;                          /* owned */
	struct block_ref head;             /* borrows from `header` */
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
};

bool state_download_has_begun(const struct state_download *download);
void state_download_drop(struct state_download *download);
/* Store the chunk of a PERCH_EVENT_STATE, and ask for more ones or, at the end,
 * for the certificate of the state's block. After an error, the download cannot
 * continue. ERR_TIMEOUT: the node sends too slowly. */
MUST_CHECK enum err state_download_take(struct state_download *download,
	struct perch *client, const struct perch_event *event,
	const struct hash *network);
/* Let the replay continue from the downloaded state. The certificate, from any
 * node, must prove that a quorum has signed the state's block. */
MUST_CHECK enum err state_download_load(const struct state_download *download,
	const struct perch_network *network,
	const struct perch_certificate *certificate, struct replay *replay);
/* Load a state that state_download_load has accepted into another replay. */
MUST_CHECK enum err state_download_restore(
	const struct state_download *download, struct replay *replay);

#endif
