/* lab/faults/bug.c -- the code of the planted bugs. */
#include "bug.h"

#include <string.h>

#include "consensus/raft/follower.h"
#include "replica/saves.h"
#include "replica/signer.h"
#include "lab/world/world.h"

struct bug_row {
	const char *name, *text;
};

static const struct bug_row rows[BUGS] = {
#define X(name, word, what) [BUG_##name] = {(word), (what)},
	BUG_LIST(X) BUG_BFT_LIST(X) BUG_FLIGHT_LIST(X) BUG_PAD_LIST(X)
#undef X
};

const char *bug_name(enum bug bug)
{
	return rows[bug].name;
}

const char *bug_text(enum bug bug)
{
	return rows[bug].text;
}

bool bug_find(const char *name, enum bug *bug)
{
	for (int i = 0; i < BUGS; i++) {
		if (strcmp(rows[i].name, name) == 0) {
			*bug = (enum bug)i;
			return true;
		}
	}
	return false;
}

bool bug_is_for(
	enum bug bug, const struct engine_ops *engine, unsigned byzantine)
{
	if (bug_is_of_pads(bug))
		return false;
	if (byzantine > 0)
		return bug == BUG_ANY_SIGNATURE ||
		       (bug == BUG_LATE_RESULT && engine->chain == CHAIN_RAFT);
	return bug < BUG_ANY_SIGNATURE || bug_is_of_flights(bug)
		       ? engine->chain != CHAIN_BFT
		       : bug >= BUG_EARLY_VOTE && engine->chain == CHAIN_BFT;
}

bool bug_is_of_flights(enum bug bug)
{
	return bug >= BUG_LAPSE_GROUNDS && !bug_is_of_pads(bug);
}

bool bug_is_of_pads(enum bug bug)
{
	return bug >= BUG_RELEASE_ALL;
}

bool bug_is_planted(const struct sim_world *world, enum bug bug)
{
	return world->options->bug == bug;
}

/* ---- bugs of the disk ---- */

bool bug_allows_saved(
	struct sim_world *world, const struct sim_node *node, uint64_t *task)
{
	if (bug_is_planted(world, BUG_EARLY_SAVED))
		return false; /* the bug has already reported this write */
	if (bug_is_planted(world, BUG_SAVED_AHEAD) &&
		node->disk.write_count > 0) {
		const struct disk_write *last =
			&node->disk.writes[node->disk.write_count - 1];
		*task = last->task;
	}
	return true;
}

void bug_after_crash(struct sim_world *world, struct sim_node *node)
{
	struct sim_disk *disk = &node->disk;
	if (bug_is_planted(world, BUG_FORGET_VOTE))
		disk->durable.record_size = disk->written.record_size = 0;
	if (bug_is_planted(world, BUG_BEGIN_ANEW) && world_chance(world, 300))
		disk_wipe(disk);
	if (bug_is_planted(world, BUG_FORGET_LOG) &&
		disk->durable.tip >= disk->durable.base + 3) {
		disk_damage(disk, disk->durable.tip - 3);
		disk->lost_tip = 0; /* the node does not notice the loss */
	}
}

/* ---- bugs of the network and the clock ---- */

uint32_t bug_change_sender(struct sim_world *world, const struct packet *packet)
{
	if (!bug_is_planted(world, BUG_WRONG_SENDER) ||
		!world_chance(world, 800))
		return packet->from;
	uint32_t other = (uint32_t)world_random(world, world->node_count);
	return other == packet->to ? packet->from : other;
}

bool bug_loses_timer(struct sim_world *world)
{
	return bug_is_planted(world, BUG_LOST_TIMER) && world_chance(world, 20);
}

/* ---- bugs in answers to clients ---- */

struct view bug_change_receipt(struct sim_world *world, struct view receipt)
{
	if (!bug_is_planted(world, BUG_FORGED_RECEIPT) ||
		!world_chance(world, 20))
		return receipt;
	uint8_t *forged = block_store_alloc(&world->store, receipt.size);
	memcpy(forged, receipt.data, receipt.size);
	forged[receipt.size - 1] ^= 1;
	return view_of(forged, receipt.size);
}

bool bug_loses_received(const struct sim_world *world)
{
	return bug_is_planted(world, BUG_FORGET_RECEIVED);
}

const struct sim_snapshot *bug_change_snapshot(
	struct sim_world *world, const struct sim_snapshot *state)
{
	if (!bug_is_planted(world, BUG_OLD_STATE))
		return state;
	for (const struct sim_snapshot *older = world->store.snapshots; older;
		older = older->next) {
		if (older->block->ref.header.height >=
			state->block->ref.header.height)
			continue;
		struct sim_snapshot *mixed =
			block_store_alloc(&world->store, sizeof(*mixed));
		*mixed = *state;
		mixed->bytes = older->bytes;
		return mixed;
	}
	return state;
}

/* ---- functions that the linker replaces ---- */

/* The planted bug. It is global, because the replaced functions get no struct
 * sim_world. */
static enum bug planted;

void bug_plant(enum bug bug)
{
	planted = bug;
}

enum bug bug_planted(void)
{
	return planted;
}

bool __real_state_executed_tx(const struct state *state,
	const struct key *wallet, const struct id *id,
	struct record_executed_tx *out);
bool __wrap_state_executed_tx(const struct state *state,
	const struct key *wallet, const struct id *id,
	struct record_executed_tx *out);
bool __wrap_state_executed_tx(const struct state *state,
	const struct key *wallet, const struct id *id,
	struct record_executed_tx *out)
{
	if (planted == BUG_TWICE)
		return false;
	return __real_state_executed_tx(state, wallet, id, out);
}

void __real_arena_rollback(struct arena *arena, arena_mark mark);
void __wrap_arena_rollback(struct arena *arena, arena_mark mark);
void __wrap_arena_rollback(struct arena *arena, arena_mark mark)
{
	if (planted != BUG_NO_UNDO)
		__real_arena_rollback(arena, mark);
}

bool __real_contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions);
bool __wrap_contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions);
bool __wrap_contract_execute(struct state *state, const struct tx_view *tx,
	uint16_t tx_index, bool *member_free, struct receipt *receipt,
	uint8_t *scratch, struct transitions *transitions)
{
	arena_mark mark = arena_now(state_arena(state));
	bool done = __real_contract_execute(state, tx, tx_index, member_free,
		receipt, scratch, transitions);
	if (planted == BUG_OVERLAP && done && tx->hash.bytes[0] < 64)
		__real_arena_rollback(state_arena(state), mark);
	return done;
}

/* ---- decisions of the replica ---- */

void __real_signer_answer_query(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);
void __wrap_signer_answer_query(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);
void __wrap_signer_answer_query(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	__real_signer_answer_query(replica, event, out);
	if (planted != BUG_SIGN_ANY || event->query.statement == NULL)
		return;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_SIGNED);
	effect->height = event->query.height;
	effect->hash = event->query.statement->hash;
}

bool __real_saves_have_done(const struct saves *saves);
bool __wrap_saves_have_done(struct saves *saves);
bool __wrap_saves_have_done(struct saves *saves)
{
	if (planted == BUG_FORGET_SAVE)
		saves->durable = saves->last;
	return __real_saves_have_done(saves);
}

bool __real_saves_verified(struct saves *saves, uint64_t task);
bool __wrap_saves_verified(struct saves *saves, uint64_t task);
bool __wrap_saves_verified(struct saves *saves, uint64_t task)
{
	return __real_saves_verified(saves, task) || planted == BUG_LATE_RESULT;
}

void __real_raft_on_peer_ack(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);
void __wrap_raft_on_peer_ack(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message);
void __wrap_raft_on_peer_ack(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	__real_raft_on_peer_ack(r, out, from, message);
	for (size_t i = 0; planted == BUG_PEER_ACK && i < r->peer_count; i++)
		__real_raft_on_peer_ack(r, out, &r->peers[i].key, message);
}

/* Overlook an invalid signature, or take the result of a write for the block
 * that is at its height now. */
void bug_change_result(const struct sim_world *world,
	const struct sim_node *node, struct replica_event *result)
{
	struct block_ref here;
	struct view bytes;

	if (bug_is_planted(world, BUG_ANY_SIGNATURE))
		result->verified.height = 0;
	if (bug_is_planted(world, BUG_LATE_RESULT) &&
		result->verified.height != 0 &&
		replica_block(node->replica, result->verified.height, &bytes) &&
		block_open(&here, bytes, &world->setup->genesis->network) ==
			ERR_OK)
		result->verified.hash = here.hash;
}
