/* config/engine_names.c -- the names and the numbers of the engines. */
#include "config/engine_names.h"

#include <string.h>

static const char *const names[CHAINS] = {"raft", "pow", "bft", "etcd"};

const char *engine_name(unsigned engine)
{
	return engine < CHAINS ? names[engine] : "unknown";
}

unsigned engine_number(const char *name)
{
	unsigned engine = 0;
	while (engine < CHAINS && strcmp(name, names[engine]) != 0)
		engine++;
	return engine;
}
