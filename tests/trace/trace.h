/* trace/trace.h -- describes the events of a cluster in plain sentences. */
#ifndef PERCH_TESTS_TRACE_TRACE_H
#define PERCH_TESTS_TRACE_TRACE_H

#include <stdio.h>

#include "support/net/net.h"

struct trace {
	struct net net;
	FILE *out;
	bool silent;
	bool is_bft; /* bft.c has the cluster, `net` only its violation */
	/* Status of each node after its last step. */
	struct engine_status before[NET_NODES_MAX];
	uint64_t reads;
};

/* Add lines for one step of a node: the event, the effects, a new role. */
void trace_step(struct trace *trace, size_t node, const struct event *event,
	const struct effects *effects);
/* Add a line for each node: its role, term, log, final height and members. */
void trace_show(struct trace *trace);

/* ---- bft.c ---- */

/* Make a cluster of the engine `bft`, if the line says so. */
bool bft_begin(struct trace *trace, const char *line);
/* Carry out a command for it. False: there is no such command. */
bool bft_do_line(const char *line);
void bft_end(void);

#endif
