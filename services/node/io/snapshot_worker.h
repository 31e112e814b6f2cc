/* node/io/snapshot_worker.h -- a thread for all slow work on snapshot files.
 *
 * The I/O loop only copies bytes into jobs. Checksums, writes, syncs, deletions
 * and the validation of a fetched snapshot happen here.
 */
#ifndef PERCH_NODE_IO_SNAPSHOT_WORKER_H
#define PERCH_NODE_IO_SNAPSHOT_WORKER_H

#include <stdatomic.h>

#include "replica/replica.h"
#include "service/worker.h"
#include "store/snapshot_file.h"

/* A node can write a snapshot while it fetches one. Each has its draft. */
enum snapshot_source { SOURCE_OWN, SOURCE_FETCHED, SOURCES };

enum snapshot_command {
	/* ---- on the source's draft, which an error drops ---- */
	SNAPSHOT_JOB_WRITE, /* append `bytes`; offset 0 begins a new draft */
	SNAPSHOT_JOB_KEEP,  /* finish it with the header `bytes`, and name it */
	SNAPSHOT_JOB_VALIDATE, /* finish it, and validate it */
	SNAPSHOT_JOB_PUBLISH,  /* name it, once it is validated */
	SNAPSHOT_JOB_DROP,

	/* ---- on named files ---- */
	SNAPSHOT_JOB_PRUNE,  /* thin out those below `height` */
	SNAPSHOT_JOB_VERIFY, /* delete the one at `height` if it is damaged */
};

struct snapshot_job {
	enum snapshot_command command;
	enum snapshot_source source;
	uint64_t serial; /* the sender's number of this draft */
	uint64_t height;
	uint64_t offset; /* KEEP, TRY: the size of the snapshot */
	struct signature signature;
	/* PRUNE: keep these two, and no other one below `oldest`. */
	uint64_t spared[2], oldest;
	bool spares_memory; /* TRY: let the system move the state to the disk */

	int error; /* -errno of a write; -ECANCELED: an earlier job has failed
		    */
	enum err err;       /* the result of TRY and VERIFY */
	struct epoch epoch; /* TRY: that of the state */

	size_t size, room;
	uint8_t bytes[];
};

struct snapshot_worker {
	struct disk disk;
	const char *directory; /* the node's */
	const struct genesis *genesis;
	const struct replica_limits *limits;
	atomic_bool stops; /* end a validation at once */
	struct snapshot_draft drafts[SOURCES];
};

/* Return a job of zeros with room for so many bytes. free() it when the worker
 * has returned it. */
struct snapshot_job *snapshot_job_new(
	enum snapshot_command command, size_t room);
void snapshot_worker_start(
	struct worker **out, struct bus *bus, struct snapshot_worker *worker);
/* Finish the pending jobs, but no validation. Then drop the drafts. */
void snapshot_worker_stop(
	struct worker **thread, struct snapshot_worker *worker);

#endif
