/* node/io/etcd_events.c -- starts the client of etcd, and logs what is wrong
 * there.
 */
#include "etcd_events.h"

#include <stdio.h>

#include "base/hex.h"
#include "service/log.h"

enum err io_etcd_start(struct io *io, char why[300])
{
	const struct io_config *config = &io->config;
	if (config->etcd == NULL)
		return ERR_OK;
	return etcd_start(&io->etcd, config->etcd, &config->genesis->network,
		&config->self->key, config->bus, why);
}

void io_etcd_contradicted(
	const struct io *io, const struct replica_effect *effect)
{
	char prefix[ETCD_PREFIX_MAX], hash[2 * HASH_SIZE + 1], head[32];
	uint64_t since = state_epoch(io_ledger(io)).since;

	etcd_prefix(prefix, &io->config.genesis->network);
	hex_encode(hash, view_of(effect->hash.bytes, HASH_SIZE));
	snprintf(head, sizeof(head), since == 0 ? "head" : "head/%016llu",
		(unsigned long long)since);

	log_error("etcd",
		"etcd_rolled_back: after block %llu, etcd does not have the "
		"blocks of this node. Either etcd was restored from a backup, "
		"or this is a different etcd cluster, or a member has written "
		"an invalid block. No final block is lost. First check the "
		"setting etcd. If no node produces blocks any more, find the "
		"node that logs this message with the highest block, and run "
		"the command from its message: etcdctl del --prefix %sblock && "
		"etcdctl put %s%s '%llu %s'",
		(unsigned long long)effect->height, prefix, prefix, head,
		(unsigned long long)effect->height, hash);
}
