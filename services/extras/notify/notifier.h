/* notify/notifier.h -- the loop of `notify`: it follows the ledger, lets
 * news.h decide, and passes the messages through the outbox to the courier.
 *
 * A block does not list the flights that a closure has ended. So the notifier
 * executes each verified block on a state of its own, and needs no evaluator.
 */
#ifndef PERCH_NOTIFY_NOTIFIER_H
#define PERCH_NOTIFY_NOTIFIER_H

#include "client/voters.h"
#include "courier.h"
#include "monitor/state_download.h"

enum { NOTIFIER_CURRENT_MS = 5000 }; /* a state counts as current so long */

/* Zero this struct, set the members of its first paragraph, and open `outbox`.
 * Times are monotonic. */
struct notifier {
	struct perch *client;
	const struct genesis *genesis;
	struct message_options options;
	time_ms lost_after_ms;
	struct news news;
	struct courier courier;
	struct outbox outbox;

	/* A failed download spoils its replay, so it has the spare one. */
	struct replay replays[2], *replay, *spare;
	bool has_state;  /* `replay` is that of the outbox */
	bool has_reader; /* the state has the company or the port */
	struct state_download download;
	enum news_kind download_cause; /* NEWS_STARTED, _GAP or _RESTORED */
	time_ms block_at;              /* when the last block was taken */
	time_ms ticked_at;

	/* The newest head that a majority has confirmed, and when it was asked
	 * for. The state was current then if it has that block. */
	uint64_t head_request, head_height;
	time_ms head_asked_at, head_at, current_at, started_at;

	struct readiness_reader readiness;
	char read_ports[READINESS_PORTS_MAX][NEWS_NAME_SIZE];
	size_t next_port;
	time_ms read_at;
};

/* Run until a signal comes. False: the ledger has no such company or port. */
bool notifier_run(struct notifier *notifier);

#endif
