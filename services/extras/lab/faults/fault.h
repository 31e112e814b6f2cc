/* lab/faults/fault.h -- the faults of a run: their kinds, times and durations.
 *
 * Each seed draws which kinds may happen and how often: runs with few kinds
 * find other bugs than runs with all of them.
 */
#ifndef PERCH_LAB_FAULTS_FAULT_H
#define PERCH_LAB_FAULTS_FAULT_H

#include "lab/cluster/net.h"

/* X(NAME, word on the command line) */
#define FAULT_LIST(X)                                                          \
	X(CRASH, "crash") /* a process dies, or its machine loses power */     \
	X(POWER, "power") /* all processes crash at once */                    \
	X(STOP, "stop")   /* a process does not run for a while */             \
	X(SPLIT, "split") /* two groups of nodes without links between them */ \
	X(ONE_WAY, "one-way") /* a node can only send, or only receive */      \
	X(CLOG, "clog")       /* packets are held back, then all arrive */     \
	X(SLOW, "slow-link")                                                   \
	X(LOSS, "loss")                                                        \
	X(TWICE, "twice") /* packets are doubled and reordered */              \
	X(DISK, "slow-disk")                                                   \
	X(IO, "io")           /* a sync fails: the process stops */            \
	X(VOTE, "vote-crash") /* a node crashes just after it voted */         \
	X(CLOCK, "clock")     /* a wall clock jumps */                         \
	X(HOURS, "hours")   /* all wall clocks are hours ahead for a moment */ \
	X(DAMAGE, "damage") /* a record is damaged while a node is down */     \
	X(LOSE, "lost-disk") /* a node gets an empty disk or a backup */       \
	X(COMPACT, "compact")                                                  \
	X(TRANSFER, "transfer") /* the leader hands over its role */           \
	X(MEMBER, "member") /* a member joins, leaves or changes its role */   \
	X(ENGINE, "engine") /* another engine makes the next blocks */         \
	X(LARGE, "large")   /* a node misses blocks of the largest size */     \
	X(RENEW, "renew")   /* all nodes get empty disks, in turn */

enum sim_fault {
#define X(name, word) FAULT_##name,
	FAULT_LIST(X)
#undef X
		FAULT_KINDS
};

struct sim_world;
struct sim_node;
struct sim_plan;

struct fault_state {
	unsigned allowed;               /* allowed kinds of faults, as bits */
	int64_t gap_us;                 /* longest time between two faults */
	bool sync_fails[SIM_NODES_MAX]; /* the next sync of this node fails */
	/* The node crashes after its next vote. */
	bool crash_after_vote[SIM_NODES_MAX];
	int64_t ahead_us; /* by how much all wall clocks are ahead now */
	int64_t late_us;  /* for how long the network was switched off */
	uint64_t member_changes;
	unsigned bursts;  /* bursts of large transactions so far */
	size_t old_disks; /* disks that are still to be renewed */
	uint64_t count;
};

const char *fault_name(enum sim_fault kind);
/* Convert a comma-separated list of fault names to bits. Return false if a name
 * is unknown. */
bool fault_parse(const char *text, unsigned *bits);

void fault_begin(struct sim_world *world);
/* Carry out a planned event: PLAN_START, PLAN_FAULT, PLAN_MEND, PLAN_WIPE or
 * PLAN_LOSE. */
void fault_on_plan(struct sim_world *world, const struct sim_plan *plan);
/* End all faults. From now on, at least a majority of the voters is healthy. */
void fault_heal(struct sim_world *world);
/* Reset all links to their normal latency, without faults. */
void fault_reset_links(struct sim_world *world);

#endif
