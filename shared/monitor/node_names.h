/* monitor/node_names.h -- find the node that a user has named. */
#ifndef PERCH_MONITOR_NODE_NAMES_H
#define PERCH_MONITOR_NODE_NAMES_H

#include <perch/client.h>

#include "service/options.h"

/* Return the index of the node with this name. If there is none, print the
 * nearest names, and end the program with EXIT_USAGE. */
size_t node_names_find(const struct options *options,
	const struct perch_network *network, const char *name,
	bool is_japanese);

#endif
