/* replica/effect.c -- filling a list of effects. */
#include "replica/effect.h"

#include <string.h>

#include "base/check.h"

void replica_effects_clear(struct replica_effects *out)
{
	out->count = 0;
	out->more = false;
	out->scratch_used = 0;
}

struct replica_effect *replica_effects_add(
	struct replica_effects *out, enum replica_effect_type type)
{
	CHECK(out->count < REPLICA_EFFECTS_MAX);
	struct replica_effect *effect = &out->items[out->count++];
	memset(effect, 0, sizeof(*effect));
	effect->type = type;
	return effect;
}

struct replica_effect *replica_effects_add_first(
	struct replica_effects *out, enum replica_effect_type type)
{
	struct replica_effect effect = *replica_effects_add(out, type);
	memmove(out->items + 1, out->items,
		(out->count - 1) * sizeof(out->items[0]));
	out->items[0] = effect;
	return out->items;
}

void replica_effects_add_fault(struct replica_effects *out,
	const struct key *culprit, enum engine_fault fault, uint64_t height,
	const struct hash *hash)
{
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_FAULT);
	effect->to = *culprit;
	effect->fault = fault;
	effect->height = height;
	effect->hash = *hash;
}

struct view replica_effects_copy(struct replica_effects *out, struct view bytes)
{
	CHECK(bytes.size <= sizeof(out->scratch) - out->scratch_used);
	uint8_t *to = out->scratch + out->scratch_used;
	if (bytes.size > 0)
		memcpy(to, bytes.data, bytes.size);
	out->scratch_used += bytes.size;
	return view_of(to, bytes.size);
}
