/* node/rpc/leases.h -- records heartbeats, and answers queries for readiness.
 *
 * The file `leases` names each port that sends heartbeats, and its last holder.
 * So a restarted node neither grants a lease twice, nor takes a dead port for
 * one with an older controller. The file is not synced, and is in no backup:
 * the other nodes make up for its loss.
 */
#ifndef PERCH_NODE_RPC_LEASES_H
#define PERCH_NODE_RPC_LEASES_H

#include "bus/key_map.h"
#include "contract/state.h"
#include "service/server.h"

struct io;

struct leases {
	time_ms outages_at;   /* next check for outages */
	size_t next_port;     /* position of that check, in order of name */
	size_t reports_left;  /* reports that it may still send */
	struct key_map ports; /* by name; only ports of the ledger get in */
	int fd;               /* -1: the file cannot be opened */
	size_t records;       /* the file's length */
};

/* Read the file in a chain's directory. An error is only logged. */
void leases_open(struct leases *leases, const char *directory);
void leases_close(struct leases *leases);
/* Record a `heartbeat`, and return its answer without time and heights. One
 * without a right to its port changes nothing. */
struct lease leases_record(struct leases *leases, const struct state *state,
	const struct query *query);
/* Answer or refuse a `readiness_query`. */
void leases_serve_readiness(const struct leases *leases,
	const struct state *state, struct server *server,
	const struct query *query);
/* Report on the ledger which ports are down (contract/readiness/outage.h).
 * Return true if work is left. */
bool leases_report_outages(struct leases *leases, struct io *io);

#endif
