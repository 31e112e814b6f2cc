/* service/machine.c -- see machine.h, and cgroups(7) for the files. */
#include "service/machine.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Peak of a node's resident memory, in bytes, as `run/bench.sh fill --prices`
 * shows it. */
enum {
	RESERVATION_BYTES = 320, /* with its price, indexes and hashes */
	PORT_BYTES = 9000,       /* with its controller, a rule and a price */
	OPERATOR_BYTES = 1000,
	REST_BYTES = 200000000, /* buffers, and the replay cache under load */
};

uint64_t machine_memory_needed(struct record_limits limits)
{
	return REST_BYTES + limits.reservations * RESERVATION_BYTES +
	       limits.ports * PORT_BYTES + limits.operators * OPERATOR_BYTES;
}

/* Lower `least` to the number in a file. The word "max" is no limit. */
static void lower_by_file(uint64_t *least, const char *path)
{
	FILE *file = fopen(path, "re");
	char text[32], *end;

	if (file == NULL)
		return;
	if (fgets(text, sizeof(text), file) != NULL) {
		uint64_t bytes = strtoull(text, &end, 10);

		if (end != text && *end == '\n' && bytes < *least)
			*least = bytes;
	}
	fclose(file);
}

/* Lower `least` to the limits of a group and of those above it. `group` is a
 * path like "/system.slice/perch-node.service", which this shortens. */
static void lower_by_group(uint64_t *least, const char *root, const char *mount,
	char *group, const char *name)
{
	char path[PATH_MAX], *slash;

	do {
		int size = snprintf(path, sizeof(path), "%s%s%s/%s", root,
			mount, group, name);

		if (size < PATH_MAX)
			lower_by_file(least, path);
		slash = strrchr(group, '/');
		if (slash != NULL)
			*slash = '\0';
	} while (slash != NULL);
}

uint64_t machine_memory(const char *root)
{
	static const char first[] = ":memory:", second[] = "0::"; /* versions */
	uint64_t least = (uint64_t)sysconf(_SC_PHYS_PAGES) *
			 (uint64_t)sysconf(_SC_PAGESIZE);
	char line[PATH_MAX];

	snprintf(line, sizeof(line), "%s/proc/self/cgroup", root);
	FILE *groups = fopen(line, "re");
	if (groups == NULL)
		return least;

	while (fgets(line, sizeof(line), groups) != NULL) {
		line[strcspn(line, "\n")] = '\0';
		char *memory = strstr(line, first);

		if (strncmp(line, second, strlen(second)) == 0)
			lower_by_group(&least, root, "/sys/fs/cgroup",
				line + strlen(second), "memory.max");
		else if (memory != NULL)
			lower_by_group(&least, root, "/sys/fs/cgroup/memory",
				memory + strlen(first),
				"memory.limit_in_bytes");
	}
	fclose(groups);
	return least;
}
