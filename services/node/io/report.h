/* node/io/report.h -- a node's own reports on the ledger: the protocol version
 * that it supports, the engines that it can run, and voters that have signed
 * twice.
 */
#ifndef PERCH_NODE_IO_REPORT_H
#define PERCH_NODE_IO_REPORT_H

#include "replica/effect.h"
#include "gen/vote.h"
#include "service/limit_use.h"

struct io;

/* The newest evidence that a voter has signed twice, until the voter has lost
 * its weight. */
struct slash {
	struct key culprit;
	time_ms at;  /* when to send it again */
	size_t size; /* the evidence's size; 0: none */
	uint8_t evidence[DOUBLE_SIGNING_BYTES_MAX];
};

/* When this node reports, and what it has logged. */
struct reports {
	time_ms protocol_at;      /* next check of the version */
	time_ms announce_at;      /* earliest next announcement of it */
	time_ms protocol_warn_at; /* next warning about an upgrade */
	time_ms flights_warn_at;  /* next list of flights that it waits for */
	bool has_flights;         /* an upgrade would have to wait now */
	bool has_close_pads;      /* version 4 would have to wait for pads */
	uint64_t restored_next;   /* first block after the last restore, or 0 */
	uint64_t restored_time;   /* time of the block before it, or 0 */
	time_ms restore_at;       /* earliest next report of a restore */
	time_ms restore_warn_at;  /* next warning that none is possible */
	time_ms far_since;        /* when the other voters were last near */
	time_ms far_warn_at;      /* next warning that they are far away */
	time_ms election_needed;  /* then: the setting that helps; else 0 */
	time_ms kept_at;          /* next look at the executed transactions */
	time_ms replay_cache_warn_at;  /* next warning that the cache fills */
	uint64_t replay_cache_percent; /* used part of that cache */
	time_ms limits_at;             /* next look at the limits */
	time_ms limits_warn_at[LIMIT_KINDS]; /* next warning that it is near */
	uint64_t memory_needed;  /* for the limits when last checked */
	uint64_t memory_short;   /* bytes of it that the machine lacks */
	time_ms signers_at;      /* next check of who signs */
	uint64_t signers_height; /* final height at the last one */
	uint64_t mute_voters;    /* bit i: node i of the ledger does not */
	time_ms engines_at;      /* when to report the engines again */
	time_ms etcd_warn_at;    /* next error that there is no etcd */
	struct epoch epoch;      /* the engine that was logged */
	struct engine_plan plan; /* planned change when last checked */
};

/* Read from the log whether this node was restored. Call this before the log's
 * thread starts. */
void io_note_restore(struct io *io);
/* If requested, announce on the ledger which protocol version this release
 * supports. Warn before the ledger changes to a version that it does not
 * support, and log the flights that a planned version waits for. If a change of
 * the engine is planned, report which engines this node can run. */
void io_protocol_work(struct io *io, time_ms now);
/* Report whether a port is down, if the ledger needs that. `port`: its position
 * in order of name. True if a report was signed, even if a full queue has lost
 * it. */
bool io_report_outage(struct io *io, size_t port, bool is_down);
/* With the engine `raft`, warn if the voters are so far apart that no leader
 * can stay. */
void io_distance_work(struct io *io, time_ms now);
/* Warn if the ledger's replay cache fills, and name the party
 * that sends most. */
void io_replay_cache_work(struct io *io, time_ms now);
/* Warn if the network is near one of its limits, and if this machine has too
 * little memory for them: at the start, and when they are raised. */
void io_limits_work(struct io *io, time_ms now);
/* With the engine `bft`, take the weight of a voter that has signed twice. */
void io_slash(struct io *io, const struct replica_effect *effect);
void io_slash_work(struct io *io, time_ms now);

/* Update `mute_voters`, once a second (signers.c). */
void io_signers_work(struct io *io, time_ms now);

#endif
