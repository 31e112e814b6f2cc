/* contract/state/lock.c -- see lock.h. */
#include "contract/state/lock.h"

#include "contract/rule_changes.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"

enum { UNDO_LOCK = 256 };
_Static_assert(
	sizeof(struct pad_lock) + UNDO_TRAILER + UNDO_NUMBER <= UNDO_LOCK,
	"the charge covers what an edit saves");

bool lock_is_for(const struct pad *pad, const struct reservation *self)
{
	return pad_is_locked(pad) &&
	       id_equal(&pad->lock.reservation, &self->id);
}

uint32_t lock_party(const struct state *state, const struct pad_lock *lock)
{
	return table_find(&state->parties, &lock->operator_key);
}

/* Compare the operators, too. Otherwise an operator could name another
 * operator's aircraft, and be cleared in spite of that aircraft's lock. */
static bool has_same_aircraft(const struct state *state,
	const struct pad_lock *lock, const struct reservation *self)
{
	return view_equal(name_view(&lock->aircraft),
		       reservation_aircraft(state, self)) &&
	       lock_party(state, lock) == self->party;
}

bool lock_is_in_way(const struct state *state, const struct reservation *self,
	uint64_t movement)
{
	const struct port *port = &state->ports[self->port];
	const struct pad *own = &port->pads[self->pad];

	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad *pad = &port->pads[i];

		if (pad_is_locked(pad) && pad->group == own->group &&
			!has_same_aircraft(state, &pad->lock, self))
			return true;
	}

	/* On its own pad, a clearance can only renew a lock for the same
	 * direction. The lock of another take-off must first get its own
	 * report. The lock of a landing may be renewed for any landing of that
	 * aircraft. */
	return pad_is_locked(own) && (own->lock.movement != movement ||
					     (movement != MOVEMENT_ARRIVAL &&
						     !lock_is_for(own, self)));
}

bool locks_clash(const struct state *state, const struct port *port)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad *a = &port->pads[i];

		for (size_t k = 0; k < i && pad_is_locked(a); k++) {
			const struct pad *b = &port->pads[k];

			if (pad_is_locked(b) && a->group == b->group &&
				(lock_party(state, &a->lock) !=
						lock_party(state, &b->lock) ||
					!view_equal(
						name_view(&a->lock.aircraft),
						name_view(&b->lock.aircraft))))
				return true;
		}
	}
	return false;
}

static struct pad *edit(struct state *state, uint32_t port, uint8_t pad)
{
	struct pad *self = &state->ports[port].pads[pad];

	undo_charge(state, UNDO_LOCK);
	arena_touch(state->arena, &self->lock, sizeof(self->lock));
	mark_port(state, port);
	return self;
}

/* A renewed lock gets a new number, so that no `unused` from before the renewal
 * ends it. It keeps `first`, because the report of its movement may be on its
 * way with an earlier number. */
void lock_set(struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_LOCKS))
		return;

	struct pad *pad = edit(state, self->port, self->pad);
	uint32_t number = pad->last_lock % UINT32_MAX + 1;
	bool is_renewed = pad_is_locked(pad) && pad->lock.first < number;

	set_u32(state, &pad->last_lock, number);
	pad->lock = (struct pad_lock){
		.number = number,
		.first = is_renewed ? pad->lock.first : number,
		.reservation = self->id,
		.operator_key = state_party_at(state, self->party)->key,
		.from = state->time,
		.until = self->until,
		.movement = self->movement,
		.is_unseen = self->emergency && !self->seen,
	};
	name_set(&pad->lock.aircraft, reservation_aircraft(state, self));
}

void lock_withdraw(
	struct state *state, const struct reservation *self, bool by_operator)
{
	if (!lock_is_for(&state->ports[self->port].pads[self->pad], self))
		return;

	struct pad_lock *lock = &edit(state, self->port, self->pad)->lock;
	if (lock->withdrawn == 0)
		lock->withdrawn = earlier_of(state->time, lock->until);
	lock->by_operator |= by_operator;
}

void lock_end_unused(struct state *state, const struct window *where)
{
	edit(state, where->port, where->pad)->lock = (struct pad_lock){0};
}

void lock_end_used(struct state *state, const struct window *where)
{
	struct pad *pad = edit(state, where->port, where->pad);

	set_u32(state, &pad->used_lock, pad->lock.number);
	pad->lock = (struct pad_lock){0};
}

static void replace_key_at(struct state *state, uint32_t number,
	const struct key *former, const struct key *key)
{
	struct port *port = &state->ports[number];
	bool is_changed = false;

	work_add(state, WORK_SCAN * (size_t)port->pad_count);
	for (size_t i = 0; i < port->pad_count; i++) {
		struct key *stored = &port->pads[i].lock.operator_key;

		if (!pad_is_locked(&port->pads[i]) ||
			!key_equal(stored, former))
			continue;
		undo_charge(state, KEY_SIZE + UNDO_TRAILER);
		arena_touch(state->arena, stored, KEY_SIZE);
		*stored = *key;
		is_changed = true;
	}
	if (is_changed)
		mark_port(state, number);
}

void locks_replace_key(
	struct state *state, const struct key *former, const struct key *key)
{
	if (!rule_active(state, RULE_LOCKS))
		return;

	for (uint32_t i = 0; i < state->port_count && !undo_is_exceeded(state);
		i++)
		replace_key_at(state, i, former, key);
}

/* ---- records ---- */

void lock_record(const struct pad *pad, struct record_pad *out)
{
	const struct pad_lock *lock = &pad->lock;

	out->last_lock = pad->last_lock;
	out->used_lock = pad->used_lock;
	out->reports = pad->reports;
	out->lock_count = pad_is_locked(pad);
	out->lock[0] = (struct record_lock){
		.number = lock->number,
		.first = lock->first,
		.reservation = lock->reservation,
		.operator_key = lock->operator_key,
		.aircraft = name_view(&lock->aircraft),
		.movement = lock->movement,
		.from = (uint64_t)lock->from,
		.until = (uint64_t)lock->until,
		.withdrawn = (uint64_t)lock->withdrawn,
		.by_operator = lock->by_operator,
		.unseen = lock->is_unseen,
	};
}

bool lock_fill(struct pad *pad, const struct record_pad *record)
{
	const struct record_lock *in = record->lock;

	pad->last_lock = (uint32_t)record->last_lock;
	pad->used_lock = (uint32_t)record->used_lock;
	pad->reports = (uint32_t)record->reports;
	if (record->lock_count == 0)
		return true;

	pad->lock = (struct pad_lock){
		.number = (uint32_t)in->number,
		.first = (uint32_t)in->first,
		.reservation = in->reservation,
		.operator_key = in->operator_key,
		.from = (time_ms)in->from,
		.until = (time_ms)in->until,
		.withdrawn = (time_ms)in->withdrawn,
		.movement = (uint8_t)in->movement,
		.by_operator = in->by_operator != 0,
		.is_unseen = in->unseen != 0,
	};
	name_set(&pad->lock.aircraft, in->aircraft);
	return in->first != 0 && in->first <= in->number &&
	       in->number == record->last_lock && in->movement != MOVEMENT_ANY;
}
