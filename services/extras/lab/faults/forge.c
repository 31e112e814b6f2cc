/* lab/faults/forge.c -- blocks and votes that a Byzantine node signs. */
#include "forge.h"

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "gen/peer.h"
#include "gen/table.h"
#include "ledger/envelope.h"
#include "lab/cluster/nonce.h"
#include "lab/world/world.h"

/* Search a new nonce for the changed header, for engines that mine. */
static void mine_again(struct sim_world *world, struct mining *mining)
{
	uint64_t extra;
	struct pow_field field = pow_field_of(mining->header + mining->field);
	mining->bits = field.bits;
	field.nonce = nonce_search(world, mining, &extra);
	field.extra = extra;
	pow_field_put(mining->header + mining->field, &field);
}

const struct sim_block *forge_keep(
	struct sim_world *world, const struct block *body)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	size_t size = block_encode(bytes, sizeof(bytes), body);
	CHECK(size > 0);
	return block_store_unlisted(&world->store,
		&(struct block_ref){.bytes = view_of(bytes, size)},
		&world->setup->genesis->network);
}

const struct sim_block *forge_block(struct sim_world *world,
	const struct keypair *byzantine, const struct header *header,
	struct block *body, bool must_mine)
{
	static struct mining mining;
	mining.header_size =
		header_encode(mining.header, sizeof(mining.header), header);
	CHECK(mining.header_size > 0);
	mining.field = mining.header_size - header->engine.size;
	if (must_mine)
		mine_again(world, &mining);
	body->header = view_of(mining.header, mining.header_size);
	signature_make(&body->signature, byzantine, message_name(MESSAGE_BLOCK),
		&world->setup->genesis->network, body->header);
	return forge_keep(world, body);
}

void forge_vote(struct sim_world *world, struct packet *packet,
	const struct vote_statement *statement)
{
	struct signed_vote precommit =
		vote_sign(packet->kind == PACKET_PRECOMMIT ? MESSAGE_PRECOMMIT
							   : MESSAGE_PREVOTE,
			statement, &world->setup->nodes[packet->from],
			&world->setup->genesis->network);
	packet->message_size = vote_to_bytes(packet->message, &precommit);
}
