/* service/machine.h -- whether this machine can hold a network's state. */
#ifndef PERCH_SERVICE_MACHINE_H
#define PERCH_SERVICE_MACHINE_H

#include "contract/limits.h"

/* Return how many bytes of memory this process may use: the machine's, or the
 * lowest limit of its control groups (systemd's MemoryMax, a container's
 * limit). Swap does not count. `root` stands before /proc and /sys: "", unless
 * a test has copies. */
uint64_t machine_memory(const char *root);

/* Return about how many bytes of memory a node needs for one chain, when the
 * network has reached these limits. */
uint64_t machine_memory_needed(struct record_limits limits);

#endif
