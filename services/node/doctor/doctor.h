/* node/doctor/doctor.h -- perch-node doctor: finds out why a node does not
 * start, or why it does not follow the other nodes.
 */
#ifndef PERCH_NODE_DOCTOR_DOCTOR_H
#define PERCH_NODE_DOCTOR_DOCTOR_H

#include <stddef.h>
#include <stdint.h>

/* The node's settings. endpoints: request, publish, listen; NULL if not set. */
struct doctor_config {
	const char *genesis, *key;
	/* One directory for each chain, and the chain's number. */
	const char *directories[2];
	unsigned chains[2];
	size_t count;
	const char *endpoints[3];
	int disk_percent;
	int64_t skew_ms;
};

/* Print a line for each check: "good", or "FAULT" with the cause and the fix.
 * Return the exit code: 0, or 1 when there is a fault. Nothing is changed. */
int doctor(const struct doctor_config *config);

#endif
