/* monitor/monitor.h -- all nodes of a network and its ledger, for programs
 * that show them to people.
 *
 * A monitor follows the reports of every node and verifies every final block.
 * It can also execute the blocks, which gives the timetables. Any two reports
 * about a final height must be equal: otherwise the model gets an alarm.
 *
 *	monitor_open(&monitor, &genesis, path, chain, seed, why);
 *	monitor_execute(&monitor, &replay);
 *	monitor_follow(&monitor, 0);
 *	for (;;) {
 *		if (perch_next(monitor.client, &event, timeout))
 *			monitor_event(&monitor, &event);
 *		monitor_tick(&monitor);
 *	}
 */
#ifndef PERCH_MONITOR_MONITOR_H
#define PERCH_MONITOR_MONITOR_H

#include "monitor/model.h"
#include "monitor/progress.h"
#include "monitor/state_download.h"

enum {
	EVIDENCE_MAX = 64,
	MONITOR_TIMEOUT_MS = 5000, /* time limit of a request to a node */
};

struct monitor {
	const struct genesis *genesis;
	struct perch *client;
	unsigned chain; /* chain whose blocks are followed */
	/* Set these four before monitor_open, or leave them 0. */
	bool only_follows;     /* connect to few nodes, without their reports */
	unsigned requests_max; /* as in struct perch_config */
	const struct perch_node *evaluator; /* the same */
	bool learns_evaluators;             /* the same */
	size_t evaluator_count;             /* the same */
	struct model model;
	bool subscribes;     /* has subscribed to the nodes' messages */
	bool answered;       /* some node has answered */
	size_t unanswered;   /* number of requests without an answer */
	unsigned violations; /* alarms that only report a broken invariant */
	/* A quorum has signed an invalid block, or has replaced a final one. */
	bool has_false_block;
	/* the last cases of double signing */
	size_t evidence_count;
	struct perch_double_signing evidence[EVIDENCE_MAX];
	/* operations in the last block */
	size_t granted, refused;
	/* The ledger after the last block, and how that block has changed
	 * reservations. NULL: blocks are verified, but not executed. */
	struct replay *replay;
	struct state_download download; /* a recent state, to begin with */
	size_t state_node; /* the node at which the next download begins */
	time_ms led_at; /* monotonic time when a node was last seen to lead */
	struct {
		uint64_t request; /* open request for a node's links; 0: none */
		time_ms ask_at;   /* monotonic time of the next request */
	} links[PERCH_NODES_MAX];
};

/* Connect to all nodes. seed: 32 bytes, or NULL for a temporary key. `why`:
 * PERCH_WHY_MAX bytes to explain an error. `genesis` is borrowed. */
enum perch_err monitor_open(struct monitor *monitor,
	const struct genesis *genesis, const char *path, const char *chain,
	const uint8_t *seed, char *why);
void monitor_close(struct monitor *monitor);
/* Execute the blocks that monitor_follow delivers. ERR_CONFIG: the genesis
 * cannot be used. */
MUST_CHECK enum err monitor_execute(
	struct monitor *monitor, struct replay *replay);
/* Subscribe to the nodes' messages, and follow the final blocks from this
 * height on; 0: from the newest one. A monitor that executes blocks begins
 * after the nodes' newest snapshot below that height, or else with the first
 * block of the ledger, so it also gets blocks below `from`. */
void monitor_follow(struct monitor *monitor, uint64_t from);

/* Update the model by an event of the client library. */
void monitor_event(struct monitor *monitor, const struct perch_event *event);
/* Mark nodes as down that were silent for 3.5 s, and repeat requests. Call this
 * in every round of the main loop. */
void monitor_tick(struct monitor *monitor);
/* Return after how many ms monitor_tick has to be called at the latest. */
time_ms monitor_timeout(const struct monitor *monitor);

/* Count the granted and refused operations of a verified block. Add the granted
 * ones to the totals of their operators in `monitor`, unless that is NULL. */
void monitor_count_ops(const struct perch_block *block, struct monitor *monitor,
	size_t *granted, size_t *refused);

/* The voters of the network, each counted as often as its weight says. Nothing
 * becomes final if up < needed. */
struct quorum {
	size_t voters;
	size_t needed; /* signatures that a final block needs */
	size_t up;     /* voters that can sign now */
	size_t alone;  /* voters that run, but reach too few others */
};
struct quorum monitor_quorum(const struct monitor *monitor);
/* Return the highest final height that a running node reports. Ignore it if too
 * few voters have that block: they must have signed it. */
uint64_t monitor_final_height(const struct monitor *monitor);
/* True if a quorum of the nodes lacks the block of this height. */
bool monitor_lacks(const struct monitor *monitor, uint64_t height);
/* True if the engine has a leader and no node has led for `how_long` ms. Then
 * nothing becomes final. */
bool monitor_is_leaderless(const struct monitor *monitor, time_ms how_long);

/* Return the name of the party or node that has or had this key, or NULL. A
 * device has the name of its party. */
const char *monitor_name(const struct monitor *monitor,
	const struct perch_key *key, char room[PERCH_NAME_MAX + 1]);
/* Return the present label of a device, also of one that was removed, or else
 * the first digits of its key. NULL: this is no device. */
enum { MONITOR_LABEL_SIZE = 65 };
const char *monitor_device(const struct monitor *monitor,
	const struct perch_key *key, char room[MONITOR_LABEL_SIZE]);

/* ---- survey.c: for programs that ask once ---- */
/* Ask all nodes for their status, and again until it is clear whether they make
 * progress. That takes up to 6 s more if they do not. Return false if a signal
 * ends the wait. */
bool monitor_survey(struct monitor *monitor);

/* ---- links.c: which nodes reach each other ---- */
void links_event(struct monitor *monitor, const struct perch_event *event);

/* ---- evidence.c: nodes that signed two blocks of one height ---- */
/* If a node's status counts new double signings, ask the node for evidence. */
void evidence_status(struct monitor *monitor, size_t node);
void evidence_event(struct monitor *monitor, const struct perch_event *event);

/* True if an alarm shows that final blocks cannot be trusted. A broken
 * invariant does not show that. Neither does what one node says or signs, if
 * the network tolerates `max_faulty` Byzantine nodes. */
bool monitor_distrusts_ledger(
	const struct monitor *monitor, uint32_t max_faulty);

#endif
