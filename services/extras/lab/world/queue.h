/* lab/world/queue.h -- the planned events of a run, ordered by (time,
 * sequence).
 *
 * Events of the same time happen in the order in which they were planned, so
 * the seed alone decides a run.
 */
#ifndef PERCH_LAB_WORLD_QUEUE_H
#define PERCH_LAB_WORLD_QUEUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Kinds of events. Those up to PLAN_FETCH wait while their node is stopped. */
enum plan_kind {
	PLAN_PACKET,         /* a packet arrives */
	PLAN_TIMER,          /* a node's timer is due */
	PLAN_DISK,           /* the oldest sync of a node's disk is done */
	PLAN_SAVED,          /* planted bug: a write is reported too early */
	PLAN_SLICE,          /* a node writes a slice of a snapshot */
	PLAN_SNAPSHOT_SAVED, /* a snapshot of a node is durable */
	PLAN_RECEIVED,       /* a transaction is on a node's disk */
	PLAN_BUILD,          /* a node makes a block from its mempool */
	PLAN_FOUND,          /* a miner finds a nonce */
	PLAN_SIGN,           /* a node signs a block */
	PLAN_VERIFIED,       /* the signatures in new blocks were verified */
	PLAN_JUSTIFIED, /* a certificate of the first voting round is on disk */
	PLAN_ANSWER,    /* etcd's answer arrives at a node */
	PLAN_FETCH,     /* a node requests a snapshot */
	PLAN_ETCD,      /* a request arrives at etcd */
	PLAN_START,     /* a node starts */
	PLAN_CLIENT,    /* a client retries a request, or starts one */
	PLAN_FAULT,     /* the next fault */
	PLAN_MEND,      /* a fault ends */
	PLAN_WIPE,      /* the disk of a node that left is erased */
	PLAN_LOSE,      /* a disk is lost at the worst moment */
	PLAN_HEAL,      /* all faults end */
	PLAN_SETTLE,    /* check whether the run can end */
	PLAN_END,
};

struct sim_plan {
	int64_t at_us;
	int64_t sent_us; /* when a message left; 0: the event is no message */
	uint64_t sequence;
	enum plan_kind kind;
	uint32_t who; /* node number or request slot */
	/* The node's incarnation when the event was planned. After another
	 * start or crash, the event is dropped. */
	uint64_t incarnation;
	uint64_t value;
	/* PLAN_PACKET: the packet; PLAN_SNAPSHOT_SAVED: the snapshot;
	 * PLAN_RECEIVED: the transaction; PLAN_VERIFIED: the first
	 * of several blocks, if one of them has an invalid signature;
	 * PLAN_JUSTIFIED: `value` bytes. */
	void *what;
};

struct plan_queue {
	size_t count;
	size_t room;
	uint64_t sequence;
	struct sim_plan *items;
};

void queue_clear(struct plan_queue *queue);
void queue_free(struct plan_queue *queue);
/* Add a planned event. The queue sets its sequence number. */
void queue_put(struct plan_queue *queue, struct sim_plan plan);
/* Take the next planned event. Return false if there is none. */
bool queue_take(struct plan_queue *queue, struct sim_plan *out);

#endif
