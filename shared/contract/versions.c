/* contract/versions.c -- see versions.h. */
#include "contract/versions.h"

#include "base/check.h"
#include "base/integers.h"
#include "contract/state/layout.h"
#include "contract/state/standing.h"

/* A dry run leaves marks, but a mark keeps the second half of the hash. */
static uint64_t leaf_version(const struct tree *tree, uint32_t leaf)
{
	CHECK(leaf < tree->count);
	return big_get64(tree->levels[0][leaf].bytes + MARK_BYTES);
}

uint64_t state_party_version(const struct state *state, uint32_t party)
{
	return leaf_version(&state->parties_tree, party) ^
	       leaf_version(&state->fleets_tree, party);
}

uint64_t state_port_version(const struct state *state, uint32_t port)
{
	uint64_t version = leaf_version(&state->ports_tree, port) ^
			   leaf_version(&state->locations_tree, port);

	for (uint8_t pad = 0; pad < state->ports[port].pad_count; pad++)
		version = version * 31 +
			  (uint64_t)standing_until(state, port, pad);
	return version;
}

uint64_t state_timetable_version(const struct state *state, uint32_t port)
{
	return leaf_version(&state->live_tree, port) ^
	       leaf_version(&state->waiting_tree, port) ^
	       leaf_version(&state->policies_tree, port);
}
