/* contract/state/changes.h -- the parts of a state that have changed before a
 * snapshot has saved them; for shared/contract only.
 *
 * A snapshot takes many blocks to write (snapshot.h). It divides the state into
 * units, and saves them in order of their numbers. mark.c notes each unit that
 * a block changes ahead of this order.
 */
#ifndef PERCH_CONTRACT_STATE_CHANGES_H
#define PERCH_CONTRACT_STATE_CHANGES_H

#include "contract/state/layout.h"

/* Each unit is one item of a snapshot, which begins with this number. But a
 * slot of the replay cache gives an item for each of its transactions.
 * snapshot.cddl has their records. */
enum unit_kind {
	UNIT_PARTY,
	UNIT_PORT,
	UNIT_NETWORK, /* nodes, and all else of which a state has only one */
	UNIT_FLEET,   /* a party's aircraft */
	UNIT_POLICY,
	UNIT_RESERVATION, /* by its index in the table */
	UNIT_SLOT,        /* a part of the replay cache */
	UNIT_KINDS,
};

/* Since protocol version 2, a fleet's unit and a policy's can have a second
 * item, and since version 3 a fleet's can have a third. */
enum { ITEM_ACCOUNT = UNIT_KINDS, ITEM_PORT_PROFILE, ITEM_MOVES };

/* This struct is outside the arena: a rollback leaves the notes. */
struct changes {
	/* The units of kind k have the numbers [first[k], first[k + 1]). */
	uint32_t first[UNIT_KINDS + 1];
	uint32_t next;  /* the units below this number are saved */
	uint8_t *noted; /* a bit for each unit; NULL: nothing can change */
	uint32_t count;
	uint32_t *unsaved; /* `count` units that are noted, but not saved yet */
};

static inline bool changes_has(const struct changes *changes, uint32_t unit)
{
	return changes->noted != NULL &&
	       (changes->noted[unit / 8] >> unit % 8 & 1) != 0;
}

/* Note that the present block changes the `index`th unit of a kind. */
static inline void changes_note(
	const struct state *state, enum unit_kind kind, uint32_t index)
{
	struct changes *changes = state->changes;

	if (changes == NULL)
		return;
	uint32_t unit = changes->first[kind] + index;
	if (unit < changes->next || unit >= changes->first[kind + 1] ||
		changes_has(changes, unit))
		return;
	changes->noted[unit / 8] |= (uint8_t)(1u << unit % 8);
	changes->unsaved[changes->count++] = unit;
}

#endif
