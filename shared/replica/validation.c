/* replica/validation.c -- see validation.h. */
#include "replica/validation.h"

size_t validation_bytes(const struct replica_limits *limits)
{
	return (state_bytes(limits->state) + 63) / 64 * 64 +
	       limits->journal_bytes;
}

enum err validation_begin(struct snapshot_validation *validation, void *memory,
	const struct replica_limits *limits, const struct genesis *genesis,
	const struct header *header, uint64_t size)
{
	size_t state_size = validation_bytes(limits) - limits->journal_bytes;

	arena_init(&validation->arena, memory, state_size,
		(uint8_t *)memory + state_size, limits->journal_bytes);
	enum err err = state_init(
		&validation->state, &validation->arena, limits->state, genesis);
	if (err != ERR_OK)
		return err;

	snapshot_load_begin(&validation->loader, validation->state, genesis,
		size, &header->state_root);
	return ERR_BUSY;
}

enum err validation_step(
	struct snapshot_validation *validation, struct view bytes)
{
	enum err err = snapshot_load_step(&validation->loader, bytes);

	if (err == ERR_OK)
		validation->epoch = state_epoch(validation->state);
	return err;
}
