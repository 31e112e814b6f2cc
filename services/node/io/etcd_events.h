/* node/io/etcd_events.h -- connects the replica with the thread that talks to
 * etcd.
 */
#ifndef PERCH_NODE_IO_ETCD_EVENTS_H
#define PERCH_NODE_IO_ETCD_EVENTS_H

#include "io_state.h"

/* Start the thread, if the engine needs it. */
MUST_CHECK enum err io_etcd_start(struct io *io, char why[300]);
/* Log that etcd and this node have different blocks, with the fix. */
void io_etcd_contradicted(
	const struct io *io, const struct replica_effect *effect);

#endif
