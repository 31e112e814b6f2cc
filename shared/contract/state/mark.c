/* contract/state/mark.c -- marks the parts of the state root that must be
 * hashed again, and that a snapshot must save before they are lost.
 */
#include "contract/state/mark.h"

#include "contract/state/changes.h"
#include "contract/state/live.h"
#include "contract/state/undo.h"

/* A marked reservation may have been saved twice, with the counts that depend
 * on it. The state root saves each hash on its path. */
enum {
	UNDO_RESERVATION = 2 * (sizeof(struct reservation) + UNDO_TRAILER) +
			   12 * UNDO_NUMBER +
			   (BRANCH_DEPTH_MAX + 1) * UNDO_HASH + UNDO_TREE_PATH,
};

static void mark_leaf(struct state *state, struct tree *tree, uint32_t leaf)
{
	undo_charge(state, UNDO_TREE_PATH);
	tree_mark(tree, leaf);
}

void mark_new_port(struct state *state, uint32_t port)
{
	tree_grow(&state->ports_tree);
	tree_grow(&state->live_tree);
	tree_grow(&state->waiting_tree);
	tree_grow(&state->locations_tree);
	tree_grow(&state->policies_tree);
	mark_port(state, port);
}

void mark_new_party(struct state *state, uint32_t party)
{
	tree_grow(&state->parties_tree);
	tree_grow(&state->fleets_tree);
	mark_party(state, party);
}

void mark_location(struct state *state, uint32_t port)
{
	mark_leaf(state, &state->locations_tree, port);
	changes_note(state, UNIT_PORT, port);
}

void mark_port_profile(struct state *state, uint32_t port)
{
	mark_leaf(state, &state->locations_tree, port);
	changes_note(state, UNIT_POLICY, port);
}

void mark_policy(struct state *state, uint32_t port)
{
	mark_leaf(state, &state->policies_tree, port);
	changes_note(state, UNIT_POLICY, port);
}

void mark_port(struct state *state, uint32_t port)
{
	mark_leaf(state, &state->ports_tree, port);
	changes_note(state, UNIT_PORT, port);
}

void mark_party(struct state *state, uint32_t party)
{
	mark_leaf(state, &state->parties_tree, party);
	changes_note(state, UNIT_PARTY, party);
	changes_note(state, UNIT_FLEET, party);
}

void mark_key_group(struct state *state, uint32_t party)
{
	set_u32(state, &state->group_versions[party % KEY_GROUPS],
		++state->keys_version);
}

void mark_fleet(struct state *state, uint32_t party)
{
	mark_leaf(state, &state->fleets_tree, party);
	mark_party(state, party);
}

void mark_reservation(
	struct state *state, const struct reservation *reservation)
{
	undo_charge(state, UNDO_RESERVATION);
	changes_note(
		state, UNIT_RESERVATION, reservation_index(state, reservation));
	if (reservation->state == RESERVATION_WAITLISTED) {
		tree_mark(&state->waiting_tree, reservation->port);
		return;
	}

	work_add(state, WORK_CHANGE);
	live_mark(state, reservation);
}

/* Note no change for a snapshot. Its item of a reservation has the operator's
 * number, and not its key. */
void mark_operator_key(
	struct state *state, const struct reservation *reservation)
{
	work_add(state, WORK_CHANGE);
	live_mark(state, reservation);
}
