/* tests/attack/short_list.c -- a node whose ledger stores only a few executed
 * transactions, so that a test can fill the list in seconds.
 */
/* test: links=perch_node */
#include "replica/replica.h"

enum { REPLAY_CACHE_MAX = 2000 };

enum err __real_replica_init(struct replica **out, void *memory,
	const struct replica_config *config);
enum err __wrap_replica_init(struct replica **out, void *memory,
	const struct replica_config *config);

enum err __wrap_replica_init(
	struct replica **out, void *memory, const struct replica_config *config)
{
	static struct state_limits limits;
	struct replica_config own = *config;

	limits = state_limits_default;
	limits.replay_cache_max = REPLAY_CACHE_MAX;
	own.limits.state = &limits;
	return __real_replica_init(out, memory, &own);
}
