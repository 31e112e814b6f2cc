/* node/etcd/absent.c -- replaces this folder in a build without PERCH_ETCD.
 *
 * The engine itself is in every build, so the ledger's rules are the same. But
 * no client starts, so the node never reports that it can run the engine.
 */
#include "etcd.h"

#include "base/check.h"

enum err etcd_start(struct etcd_client **out, const struct etcd_config *config,
	const struct hash *network, const struct key *self, struct bus *bus,
	char why[300])
{
	(void)out, (void)config, (void)network, (void)self, (void)bus;
	snprintf(why, 300,
		"the genesis or the setting etcd requires etcd, but this "
		"program was built without etcd support. Install libcurl and "
		"cJSON with their headers, and build with -DPERCH_ETCD=ON");
	return ERR_CONFIG;
}

void etcd_stop(struct etcd_client **etcd)
{
	CHECK(*etcd == NULL);
}

void etcd_ask(struct etcd_client *etcd, const struct etcd_request *request,
	struct view block)
{
	(void)etcd, (void)request, (void)block;
	check_failed("no client has started", __FILE__, __LINE__);
}

struct etcd_result *etcd_take(struct etcd_client *etcd)
{
	(void)etcd;
	return NULL;
}
