/* node/doctor/doctor_state.h -- data and functions shared by the files of the
 * doctor.
 */
#ifndef PERCH_NODE_DOCTOR_DOCTOR_STATE_H
#define PERCH_NODE_DOCTOR_DOCTOR_STATE_H

#include "client/host.h"
#include "config/genesis.h"
#include "crypto/crypto.h"
#include "doctor.h"

/* The result of an attempt to open a TCP connection. */
struct doctor_attempt {
	int error;       /* 0 or errno */
	const char *why; /* the cause of an error, and the fix */
};

struct diagnosis {
	const struct doctor_config *config;
	struct genesis genesis;
	struct keypair self;
	unsigned faults;
	bool runs; /* this machine's node is running */
	struct perch *client;
	const struct perch_network *network; /* the client's list of nodes */
	/* The nodes' answers, indexed like the client's list of nodes: */
	struct perch_node_status answers[PERCH_NODES_MAX];
	/* This machine's clock minus the node's clock. */
	time_ms clock_ahead[PERCH_NODES_MAX];
	bool answered[PERCH_NODES_MAX];
	struct doctor_attempt attempts[PERCH_NODES_MAX];
};

/* ---- print.c ---- */

/* Print the result of a check. A fault is counted, too. */
void doctor_good(const char *format, ...) __attribute__((format(printf, 1, 2)));
void doctor_fault(struct diagnosis *diagnosis, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Print advice, which is neither good nor a fault. */
void doctor_note(const char *text);

/* Open a TCP connection to tcp://HOST:PORT, and close it. Of the addresses of a
 * name, the one that comes furthest counts. */
struct doctor_attempt doctor_connect(const char *endpoint);

/* ---- nodes.c ---- */

bool doctor_is_self(
	const struct diagnosis *diagnosis, const struct perch_key *key);
/* Return the answer of the node with this key, or NULL. */
const struct perch_node_status *doctor_answer(
	const struct diagnosis *diagnosis, const struct perch_key *key);
/* True if the node must recover what its disk has lost, and has no vote. */
bool doctor_recovers(const struct perch_node_status *status);

/* Open the client, with the key of the node. */
bool doctor_open_client(struct diagnosis *diagnosis, char why[PERCH_WHY_MAX]);
/* Ask all nodes for their status. Return the index of this node, or the number
 * of nodes if it is none of them. */
size_t doctor_ask_nodes(struct diagnosis *diagnosis);
/* Compare this node with the others. */
void doctor_check_nodes(struct diagnosis *diagnosis, size_t self);
/* If no fault explains it, report that no node leads. */
void doctor_check_leader(struct diagnosis *diagnosis);

/* ---- links.c ---- */

/* Check the links between this node and the others, which consensus uses. */
void doctor_check_links(struct diagnosis *diagnosis, size_t self);

/* ---- progress.c ---- */

/* Report nodes without progress, whether this one may be stopped, and a
 * possible upgrade. */
void doctor_check_progress(struct diagnosis *diagnosis);

#endif
