/* monitor/branches.h -- the part of the model that records forks: competing
 * blocks, reverted ones, and their totals. fork.c fills it.
 */
#ifndef PERCH_MONITOR_BRANCHES_H
#define PERCH_MONITOR_BRANCHES_H

#include <perch/client.h>

enum {
	MODEL_RECENT_MAX = 16,   /* number of last blocks drawn for each node */
	MODEL_HEIGHTS_MAX = 256, /* number of last heights checked for forks */
	MODEL_RIVALS_MAX = 16,   /* maximum of blocks stored for one height */
};

/* The last branch that a node reverted when it switched to other blocks. */
struct branch {
	/* heights of the block below the branch, and of its highest block */
	uint64_t above, top;
	struct perch_hash blocks[MODEL_RECENT_MAX]; /* index: height % size */
	int64_t time;
	bool open; /* true until the first block of the new branch comes */
};

/* Different blocks of one height that nodes have or had. */
struct rivals {
	uint64_t height; /* 0: unused entry */
	size_t count;
	struct perch_hash blocks[MODEL_RIVALS_MAX];
	struct perch_hash parents[MODEL_RIVALS_MAX];
	bool has_parent[MODEL_RIVALS_MAX];
	struct perch_key proposers[MODEL_RIVALS_MAX]; /* zeros: not known */
	bool is_reverted[MODEL_RIVALS_MAX];           /* by at least one node */
};

/* Sums of the nodes' reports about a chain, since the monitor's start. */
struct chain_totals {
	uint64_t forks;    /* a fork counts once, whatever its length */
	uint64_t reverted; /* a block counts once, however many nodes had it */
};

#endif
