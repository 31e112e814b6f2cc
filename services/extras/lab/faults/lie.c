/* lab/faults/lie.c -- changes the Byzantine nodes' messages, blocks and
 * signatures.
 *
 * Messages are changed as canonical msgpack, so the code is the same for all
 * engines: one number or one hash is replaced by another plausible one. Changed
 * blocks and signatures are signed again.
 */
#include "lie.h"

#include <string.h>

#include "base/check.h"
#include "forge.h"
#include "gen/peer.h"
#include "gen/table.h"
#include "ledger/envelope.h"
#include "lie_chosen.h"
#include "lab/world/world.h"

void lie_begin(struct sim_world *world, size_t voters)
{
	struct lies *lies = &world->lies;
	uint64_t first = world_random(world, voters);
	lies->count = world->options->byzantine;
	for (uint32_t i = 0; i < lies->count; i++)
		lies->mask |= (uint32_t)1 << (first + i) % voters;
	lies->are_eager =
		world->options->engine->leads && world_chance(world, 330);
	lies->permille =
		(unsigned)world_between(world, 50, lies->are_eager ? 50 : 900);
}

/* ---- changed messages, for all engines ---- */

static const struct sim_block *any_block(struct sim_world *world)
{
	size_t first = world_random(world, BLOCK_STORE_BUCKETS);
	for (size_t i = 0; i < BLOCK_STORE_BUCKETS; i++) {
		const struct sim_block *block =
			world->store.buckets[(first + i) % BLOCK_STORE_BUCKETS];
		if (block)
			return block;
	}
	return NULL;
}

static uint64_t other_number(struct sim_world *world, uint64_t value)
{
	switch (world_random(world, 5)) {
	case 0:
		return 0;
	case 1:
		return value + 1;
	case 2:
		return value > 0 ? value - 1 : 1;
	case 3:
		return value + world_random(world, 300);
	default:
		return random_next(&world->random) >> world_random(world, 64);
	}
}

static void other_bytes(struct sim_world *world, uint8_t *out, size_t size)
{
	const struct sim_block *block = any_block(world);
	if (size == HASH_SIZE && block && world_chance(world, 700))
		memcpy(out, block->ref.hash.bytes, size);
	else if (size > 0)
		out[world_random(world, size)] ^=
			(uint8_t)(1 << world_random(world, 8));
}

/* Copy one value or, with `change`, write another one instead. Return false for
 * the head of an array, which is not a value. */
static bool copy_value(struct sim_world *world, struct wire_reader *from,
	struct wire_writer *to, bool change)
{
	uint8_t bytes[ENGINE_MESSAGE_MAX];
	uint8_t head = *from->at;

	if (head >= 0x90 && head <= 0x9f) {
		wire_write_array(to, wire_read_list(from, 0, 15));
		return false;
	}
	if (head == 0xdc) {
		wire_write_array(to, wire_read_list(from, 16, 1000));
		return false;
	}

	if (head < 0x80 || (head >= 0xcc && head <= 0xcf)) {
		uint64_t value = wire_read_uint(from, UINT64_MAX);
		wire_write_uint(to, change ? other_number(world, value) : value,
			UINT64_MAX);
		return true;
	}

	struct view value = wire_read_bytes(from, 0, sizeof(bytes));
	if (value.size > 0)
		memcpy(bytes, value.data, value.size);
	if (change)
		other_bytes(world, bytes, value.size);
	wire_write_bytes(to, view_of(bytes, value.size), 0, sizeof(bytes));
	return true;
}

/* Copy all values and change the one with index `which`. Return their
 * number. */
static size_t copy_all(struct sim_world *world, struct view from,
	struct wire_writer *to, size_t which)
{
	struct wire_reader reader = wire_reader_of(from);
	size_t count = 0;
	while (reader.err == ERR_OK && reader.at < reader.end)
		count += copy_value(world, &reader, to, count == which);
	return count;
}

/* Change one value of a message. Return its size, or 0 if it has no value. */
static size_t change_value(struct sim_world *world, struct view message,
	uint8_t bytes[ENGINE_MESSAGE_MAX])
{
	struct wire_writer to = wire_writer_of(bytes, ENGINE_MESSAGE_MAX);
	size_t count = copy_all(world, message, &to, SIZE_MAX);
	if (count == 0)
		return 0;
	to = wire_writer_of(bytes, ENGINE_MESSAGE_MAX);
	copy_all(world, message, &to, world_random(world, count));
	return wire_write_end(&to);
}

/* After a change of the engine, the message is inside of another one. */
static void change_message(struct sim_world *world, struct packet *packet)
{
	uint8_t bytes[ENGINE_MESSAGE_MAX], inner[ENGINE_MESSAGE_MAX];
	struct view message = view_of(packet->message, packet->message_size);
	struct epoch_message epoch;
	size_t size = 0;
	if (epoch_message_decode(&epoch, message) == ERR_OK &&
		world_chance(world, 700))
		size = change_value(world, epoch.message, inner);
	epoch.message = view_of(inner, size);
	size = size > 0 ? epoch_message_encode(bytes, sizeof(bytes), &epoch)
			: change_value(world, message, bytes);
	if (size == 0)
		return;
	memcpy(packet->message, bytes, size);
	packet->message_size = size;
}

/* Claim that another engine makes the blocks now, and that this node has a
 * state of that time. In fact the state is an old one. */
static void claim_epoch(struct sim_world *world, struct packet *packet)
{
	const struct sim_disk *disk = &world->nodes[packet->from].disk;
	const struct sim_snapshot *snapshot =
		disk->snapshots[world_random(world, 2)];
	if (snapshot == NULL)
		return;
	struct epoch_message claim = {
		.since = 1,
		.state = snapshot->block->ref.header.height,
	};
	packet->block_count = 0;
	packet->message_size = epoch_message_encode(
		packet->message, sizeof(packet->message), &claim);
}

/* ---- forged blocks ---- */

static void change_header(struct sim_world *world, struct header *header)
{
	struct hash *const hashes[] = {&header->parent, &header->tx_root,
		&header->receipt_root, &header->state_root};
	size_t which = world_random(world, 7);
	if (which < 4)
		other_bytes(world, hashes[which]->bytes, HASH_SIZE);
	else if (which == 4)
		header->height = 1 + other_number(world, header->height) % 1000;
	else if (which == 5)
		header->time += world_random(world, 4 * SKEW_MS);
	else /* an earlier time gives the block another hash */
		header->time -= 1;
}

/* Make a block of the Byzantine node from this one. Either one field of the
 * header is changed, and sometimes the body is missing. Or only the signature
 * is invalid: then the block has the same hash. */
static const struct sim_block *forge(struct sim_world *world,
	const struct keypair *byzantine, const struct sim_block *block,
	bool is_signed)
{
	static struct block body;
	struct header header = block->ref.header;
	enum err err = block_decode(&body, block->ref.bytes);
	CHECK(err == ERR_OK);
	if (!is_signed) {
		signature_make(&body.signature, byzantine,
			message_name(MESSAGE_BLOCK),
			&world->setup->genesis->network, body.header);
		body.signature.bytes[0] ^= 1;
		return forge_keep(world, &body);
	}
	header.proposer = byzantine->key;
	change_header(world, &header);
	if (world_chance(world, 200))
		body.txs_count = body.receipts_count = 0;
	return forge_block(world, byzantine, &header, &body,
		world->options->engine->mines);
}

/* Some of its own blocks, a Byzantine node sends to nobody with a valid
 * signature. So another leader replaces them. */
static void spoil_own_blocks(struct sim_world *world, struct packet *packet)
{
	const struct keypair *byzantine = &world->setup->nodes[packet->from];
	for (size_t i = 0; i < packet->block_count; i++) {
		const struct block_ref *ref = &packet->blocks[i]->ref;
		if (ref->hash.bytes[0] < 16 &&
			key_equal(&ref->header.proposer, &byzantine->key))
			packet->blocks[i] = forge(
				world, byzantine, packet->blocks[i], false);
	}
}

static void change_blocks(struct sim_world *world, struct packet *packet)
{
	size_t at = world_random(world, packet->block_count);
	if (world_chance(world, 500))
		packet->blocks[at] =
			forge(world, &world->setup->nodes[packet->from],
				packet->blocks[at], world_chance(world, 700));
	else if (world_chance(world, 500))
		packet->headers = !packet->headers;
	else
		packet->block_count = at;
}

/* ---- changed signatures ---- */

/* Return another block of this height, or NULL. */
static const struct sim_block *rival(
	struct sim_world *world, uint64_t height, const struct hash *hash)
{
	for (size_t i = 0; i < BLOCK_STORE_BUCKETS; i++) {
		for (const struct sim_block *block = world->store.buckets[i];
			block; block = block->next) {
			if (block->ref.header.height == height &&
				!hash_equal(&block->ref.hash, hash))
				return block;
		}
	}
	return NULL;
}

/* Change a signature: replace the Byzantine node's own by its signature under
 * another block or by an invalid one, and damage signatures of other nodes. */
static void change_precommit(struct sim_world *world, struct packet *packet)
{
	struct signed_vote precommit;
	struct view message = view_of(packet->message, packet->message_size);

	if (vote_open(&precommit, message) != ERR_OK)
		return;
	if (!key_equal(&precommit.signer,
		    &world->setup->nodes[packet->from].key)) {
		packet->message[world_random(world, packet->message_size)] ^= 1;
		return;
	}

	if (packet->kind == PACKET_PREVOTE && world_chance(world, 300)) {
		precommit.signature.bytes[0] ^= 1;
		packet->message_size =
			vote_to_bytes(packet->message, &precommit);
		return;
	}

	struct vote_statement *statement = &precommit.statement;
	uint64_t round = statement->round;
	const struct sim_block *other =
		rival(world, statement->height, &statement->hash);

	if (other)
		*statement = statement_in_round(&other->ref, round,
			statement->voter_set, statement->voter_set_count);
	else
		other_bytes(world, statement->hash.bytes, HASH_SIZE);

	if (round > 0 && world_chance(world, 300))
		statement->round = other_number(world, round) % 100;
	forge_vote(world, packet, statement);
}

void lie_countersign(struct sim_world *world, const struct packet *received)
{
	struct signed_vote precommit;
	if (vote_open(&precommit, view_of(received->message,
					  received->message_size)) != ERR_OK)
		return;
	struct packet *packet = packet_new(
		&world->net, received->kind, received->to, received->from);
	forge_vote(world, packet, &precommit.statement);
	net_send(world, packet);
}

/* ---- outgoing packets ---- */

static void copy_packet(struct packet *to, const struct packet *from)
{
	struct packet *next = to->next;
	*to = *from;
	to->next = next;
}

/* Send an old packet again, to a random node. */
static void replay_packet(struct sim_world *world, uint32_t byzantine)
{
	const struct lies *lies = &world->lies;
	if (lies->old_count == 0)
		return;
	struct packet *packet =
		packet_new(&world->net, PACKET_RELAY, byzantine, 0);
	copy_packet(packet, &lies->old[world_random(world, lies->old_count)]);
	packet->from = byzantine;
	packet->to = (uint32_t)world_random(world, world->node_count);
	if (packet->to == byzantine)
		packet_drop(&world->net, packet);
	else
		net_send(world, packet);
}

static void keep_packet(struct sim_world *world, const struct packet *packet)
{
	struct lies *lies = &world->lies;
	size_t at = lies->old_count < LIE_OLD_MAX
			    ? lies->old_count++
			    : world_random(world, LIE_OLD_MAX);
	copy_packet(&lies->old[at], packet);
}

bool lie_change_packet(struct sim_world *world, struct packet *packet)
{
	if (world->options->by_hand)
		return lie_send(world, packet);

	if (world_chance(world, 100))
		keep_packet(world, packet);
	spoil_own_blocks(world, packet);
	if (!world_chance(world, world->lies.permille))
		return true;

	world_note(world, &world->nodes[packet->from], NOTE_LIE, packet->kind,
		packet->to, 0);
	if (world_chance(world, 100))
		replay_packet(world, packet->from);
	if (world_chance(world, 200))
		return false;

	switch (packet->kind) {
	case PACKET_RELAY:
		if (!world->options->engine->mines && world_chance(world, 100))
			claim_epoch(world, packet);
		else if (packet->block_count > 0 && world_chance(world, 500))
			change_blocks(world, packet);
		else
			change_message(world, packet);
		return true;
	case PACKET_PRECOMMIT:
	case PACKET_PREVOTE:
		change_precommit(world, packet);
		return true;
	case PACKET_PRECOMMIT_QUERY:
	case PACKET_ASK_STATE:
		packet->number = other_number(world, packet->number);
		return true;
	case PACKET_FORWARD:
	case PACKET_STATE:
		return false;
	case PACKET_SUBMIT:
	case PACKET_READ:
	case PACKET_ANSWER:
		break;
	}
	return true;
}
