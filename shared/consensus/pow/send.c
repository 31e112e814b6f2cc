/* consensus/pow/send.c -- send the engine's messages. Each one names the tip.
 */
#include "consensus/pow/send.h"

#include "base/check.h"

struct effect *pow_add_send(
	struct pow *pow, struct effects *out, int slot, struct view bytes)
{
	struct effect *effect = effects_add(out, EFFECT_SEND);
	effect->send.to = pow->peers[slot].key;
	effect->send.message = bytes;
	return effect;
}

struct view pow_encode(
	struct pow *pow, struct effects *out, const struct pow_message *message)
{
	uint8_t bytes[POW_MESSAGE_BYTES_MAX];
	const struct pow_entry *tip = pow_entry_of(pow, pow->active);
	struct pow_message filled = *message;
	filled.height = tip->block.height;
	filled.hash = tip->hash;
	size_t size = pow_message_encode(bytes, sizeof(bytes), &filled);
	CHECK(size > 0);
	return effects_bytes(out, view_of(bytes, size));
}

void pow_send(struct pow *pow, struct effects *out, int slot,
	const struct pow_message *message)
{
	pow_add_send(pow, out, slot, pow_encode(pow, out, message));
}

void pow_announce_tip(struct pow *pow, struct effects *out, bool all)
{
	struct pow_entry *tip = pow_entry_of(pow, pow->active);
	struct pow_message message = {.kind = POW_TIP, .heights_count = 2};
	message.heights[0] = pow->final;
	message.heights[1] = pow->justified.height;

	if (tip->block.height == 0)
		return;

	struct view bytes = {0};
	for (int slot = 0; slot < POW_PEERS_MAX; slot++) {
		if (!pow->peers[slot].used ||
			(!all && (tip->holders >> slot & 1) != 0))
			continue;

		if (bytes.size == 0)
			bytes = pow_encode(pow, out, &message);
		struct effect *effect = pow_add_send(pow, out, slot, bytes);
		effect->send.blocks_from = tip->block.height;
		effect->send.block_count = 1;
		effect->send.headers = true;
		pow->mining_stats.announced++;
	}
}
