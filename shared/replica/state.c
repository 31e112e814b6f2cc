/* replica/state.c -- check a state that was fetched from a peer. */
#include "replica/node_core.h"

size_t node_core_state_bytes(const struct node_core *core)
{
	const struct replica_limits *limits = core->config.limits;
	return (state_bytes(limits->state) + 63) / 64 * 64 +
	       limits->journal_bytes;
}

/* Load the state into memory of its own, so that the one in use does not
 * change. */
enum err node_core_check_state(const struct node_core *core,
	const struct header *header, struct view bytes, void *memory)
{
	const struct replica_limits *limits = core->config.limits;
	const struct genesis *genesis = core->config.genesis;
	size_t size = node_core_state_bytes(core) - limits->journal_bytes;
	struct arena arena;
	struct state *state;
	arena_init(&arena, memory, size, (uint8_t *)memory + size,
		limits->journal_bytes);
	enum err err = state_init(&state, &arena, limits->state, genesis);
	if (err == ERR_OK)
		err = state_load(state, genesis, bytes, &header->state_root);
	if (err == ERR_OK && !replica_accepts(core->replica, state, header))
		err = ERR_BEHIND;
	return err;
}
