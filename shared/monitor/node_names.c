/* monitor/node_names.c -- see node_names.h. */
#include "monitor/node_names.h"

#include <stdio.h>
#include <stdlib.h>

#include "client/host.h"
#include "po/po.h"
#include "service/nearest.h"

size_t node_names_find(const struct options *options,
	const struct perch_network *network, const char *name, bool is_japanese)
{
	struct nearest nearest = {.typed = name};
	char hint[NEAREST_TEXT_SIZE];
	int node = perch_node_named(network, name);

	if (node >= 0)
		return (size_t)node;

	for (size_t i = 0; i < network->node_count; i++)
		nearest_offer(&nearest, view_text(network->nodes[i].name));
	fprintf(stderr, "%s: %s: %s%s\n", options->program, name,
		po_text(is_japanese, "the network has no node of this name"),
		nearest_text(hint, &nearest, is_japanese));
	exit(EXIT_USAGE);
}
