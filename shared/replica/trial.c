/* replica/trial.c -- see trial.h. */
#include "replica/trial.h"

size_t trial_bytes(const struct replica_limits *limits)
{
	return (state_bytes(limits->state) + 63) / 64 * 64 +
	       limits->journal_bytes;
}

enum err trial_begin(struct state_trial *trial, void *memory,
	const struct replica_limits *limits, const struct genesis *genesis,
	const struct header *header, uint64_t size)
{
	size_t state_size = trial_bytes(limits) - limits->journal_bytes;

	arena_init(&trial->arena, memory, state_size,
		(uint8_t *)memory + state_size, limits->journal_bytes);
	enum err err = state_init(
		&trial->state, &trial->arena, limits->state, genesis);
	if (err != ERR_OK)
		return err;

	snapshot_load_begin(&trial->loader, trial->state, genesis, size,
		&header->state_root);
	return ERR_BUSY;
}

enum err trial_step(struct state_trial *trial, struct view bytes)
{
	enum err err = snapshot_load_step(&trial->loader, bytes);

	if (err == ERR_OK)
		trial->epoch = state_epoch(trial->state);
	return err;
}
