/* node/etcd/etcd.h -- a thread that carries out the requests of the engine
 *`etcd` (consensus/etcd/request.h).
 *
 * All keys begin with perch/ID/, where ID is the beginning of the network id,
 * so several networks can share one etcd:
 *
 *	block/HEIGHT  a block; the newest ETCD_KEEP are there
 *	head          height and hash of the last block, as text
 *	leader        public key of the leader. It has a lease, so it vanishes
 *	              when the leader does
 *
 * If another engine made the blocks up to a height, the last two keys are
 * head/HEIGHT and leader/HEIGHT.
 */
#ifndef PERCH_NODE_ETCD_ETCD_H
#define PERCH_NODE_ETCD_ETCD_H

#include <stdio.h>

#include "base/hex.h"
#include "bus/bus.h"
#include "consensus/engine.h"

struct etcd_client;

enum { ETCD_KEEP = 1000, ETCD_PREFIX_MAX = 32 };

struct etcd_config {
	const char *endpoints;              /* as in struct http_config */
	const char *ca, *certificate, *key; /* likewise */
	const char *user, *password;        /* password: a file; NULL: none */
};

/* Write the beginning of all keys of a network. */
static inline void etcd_prefix(
	char out[ETCD_PREFIX_MAX], const struct hash *network)
{
	char id[17];
	hex_encode(id, view_of(network->bytes, 8));
	snprintf(out, ETCD_PREFIX_MAX, "perch/%s/", id);
}

/* Start the thread. The configuration and `self` are borrowed until etcd_stop.
 * why: 300 bytes for the cause of an error. */
MUST_CHECK enum err etcd_start(struct etcd_client **out,
	const struct etcd_config *config, const struct hash *network,
	const struct key *self, struct bus *bus, char why[300]);
void etcd_stop(struct etcd_client **etcd);

/* Carry out this request in place of the one that waits. block: the one to add,
 * which is copied. */
void etcd_ask(struct etcd_client *etcd, const struct etcd_request *request,
	struct view block);

struct etcd_result {
	struct etcd_answer answer;
	size_t block_count;
	struct view blocks[ENGINE_ATTACH_MAX]; /* point into `bytes` */
	uint8_t bytes[];
};
/* Return the answer to the last request, or NULL if there is none yet. free()
 * it. bus_wake is called when an answer is ready. */
struct etcd_result *etcd_take(struct etcd_client *etcd);

#endif
