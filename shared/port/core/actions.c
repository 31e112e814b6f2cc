/* port/core/actions.c -- see actions.h. */
#include "actions.h"

#include <string.h>

#include "contract/contract.h"
#include "ledger/block.h"
#include "query.h"

struct core_action *core_add_action(
	struct core_actions *out, enum core_action_type type, size_t pad)
{
	struct core_action *action;

	if (out->count >= CORE_ACTIONS_MAX - 1) /* see core_add_save */
		return NULL;
	action = &out->items[out->count++];
	*action = (struct core_action){.type = type, .pad = pad};
	return action;
}

void core_add_save(struct core_actions *out)
{
	size_t at = 0;

	while (at < out->count && out->items[at].type != ACTION_SUBMIT)
		at++;
	memmove(&out->items[at + 1], &out->items[at],
		(out->count++ - at) * sizeof(out->items[0]));
	out->items[at] = (struct core_action){.type = ACTION_SAVE};
}

/* ---- transactions ---- */

/*~ A controller that is killed between `clear` and `landed` needs none of its
 * old transactions. The pad's lock on the ledger says what it has permitted,
 * and the ledger takes each report's sequence number only once. So the core may
 * send anything again under a new id, and an id only has to be unused. */
static struct perch_id new_id(struct core *core)
{
	uint64_t numbers[] = {(uint64_t)core->now, core->submitted++};
	struct view parts[] = {view_of(numbers, sizeof(numbers)),
		view_text(core->config.port)};
	struct hash hash = hash_parts(parts, sizeof(parts) / sizeof(parts[0]));
	struct perch_id id;

	memcpy(&id, &hash, sizeof(id));
	return id;
}

struct core_tx core_tx_of(enum core_tx_kind kind, size_t pad,
	const struct core_reservation *reservation)
{
	struct core_tx tx = {.kind = kind, .pad = pad};

	if (reservation == NULL)
		return tx;
	tx.has_reservation = true;
	tx.reservation = reservation->ledger.id;
	tx.nonce = reservation->ledger.nonce;
	return tx;
}

static bool same_tx(const struct core_tx *a, const struct core_tx *b)
{
	return a->kind == b->kind && a->nonce == b->nonce &&
	       a->sequence == b->sequence &&
	       core_same_id(&a->reservation, &b->reservation);
}

bool core_submit(struct core *core, struct pending_submit *pending,
	const struct core_tx *tx, struct core_actions *out)
{
	if (core_is_pending(core, pending) ||
		(same_tx(&pending->tx, tx) && core->now < pending->retry_at))
		return false;

	struct core_action *action =
		core_add_action(out, ACTION_SUBMIT, tx->pad);
	if (action == NULL)
		return false;
	pending->tx = *tx;
	pending->tx.id = new_id(core);
	pending->tx.valid_until = core->now + CORE_VALID_MS;
	pending->is_sent = true;
	pending->retry_at = core->now + CORE_RESEND_MS;
	action->tx = pending->tx;
	return true;
}

/* ---- obstacles ---- */

bool core_add_obstacle(const struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out)
{
	struct core_action *action = core_add_action(out, ACTION_OBSTACLE, pad);

	if (action == NULL)
		return false;
	action->obstacle = obstacle;
	action->must_land = obstacle < OBSTACLE_DISPUTED &&
			    (reservation->ledger.flags & PERCH_EMERGENCY) != 0;
	action->tx = core_tx_of(CORE_TX_NONE, pad, reservation);
	memcpy(action->tx.aircraft, reservation->ledger.aircraft,
		sizeof(action->tx.aircraft));
	return true;
}

void core_report_obstacle(struct core_reservation *reservation, size_t pad,
	enum core_obstacle obstacle, struct core_actions *out)
{
	if (reservation->reported_obstacle == obstacle &&
		reservation->obstacle_nonce == reservation->ledger.nonce)
		return;
	reservation->reported_obstacle = obstacle;
	reservation->obstacle_nonce = reservation->ledger.nonce;
	if (obstacle != OBSTACLE_NONE)
		core_add_obstacle(reservation, pad, obstacle, out);
}

/* True if the ledger has an aircraft on the pad that came after `time`. A
 * report that the pad was empty at `time` says nothing about that aircraft. */
static bool is_overtaken(
	const struct core *core, const struct core_pad *pad, int64_t time)
{
	int64_t came = pad->ledger.standing->time;

	return pad->ledger.standing_count > 0 &&
	       time + MEASURED_MS_MAX < came &&
	       came <= core->now + MEASURED_MS_MAX;
}

bool core_report_empty(
	struct core *core, size_t pad, int64_t time, struct core_actions *out)
{
	struct core_pad *p = &core->pads[pad];
	const struct core_reservation *occupant = core_occupant(core, pad);
	struct core_tx tx = core_tx_of(CORE_TX_VACATED, pad, occupant);

	tx.by_person = p->answers.is_vacated && p->answers.by_person;
	if ((!tx.by_person && core_misses_aircraft(core, pad)) ||
		is_overtaken(core, p, time))
		return false;

	/* The device refutes only the report that the controller has read. The
	 * staff may have reported another aircraft in a later block. */
	const struct perch_standing *refuted = core_staff_saw(core, pad);
	tx.occupied = refuted != NULL ? refuted->time : 0;
	tx.time = time;
	if (occupant != NULL)
		memcpy(tx.aircraft, occupant->ledger.aircraft,
			sizeof(tx.aircraft));
	core_submit(core, &p->pending, &tx, out);
	return true;
}
