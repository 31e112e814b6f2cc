/* controller/core/actions.c -- see actions.h. */
#include "actions.h"

#include <string.h>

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

/*~ The ledger executes each transaction id only once, so a transaction can
 * safely be sent again. The id is not random: it is a hash of what the
 * transaction is about, such as the port, the reservation and the number of the
 * request. A controller that is killed between `clear` and `landed` restarts,
 * and needs no state of its own for that. It sends the same transaction again,
 * and so gets the result of the first one. Only after the ledger has refused a
 * transaction is it tried again under another id. */
static struct perch_id tx_id(const struct core *core, const struct core_tx *tx,
	uint64_t about, unsigned attempt)
{
	uint64_t numbers[] = {(uint64_t)tx->kind, tx->nonce, about, attempt};
	const char *pad = core->port.pads[tx->pad].name;
	struct view parts[] = {view_text("perch-controller"),
		view_text(core->config.port), view_of("", 1), view_text(pad),
		view_of("", 1),
		view_of(&tx->reservation, sizeof(tx->reservation)),
		view_of(numbers, sizeof(numbers)), view_text(tx->aircraft)};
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
	       core_same_id(&a->reservation, &b->reservation);
}

bool core_submit(struct core *core, struct pending_submit *pending,
	const struct core_tx *tx, uint64_t about, struct core_actions *out)
{
	struct core_action *action;

	if (pending->is_sent)
		return false;
	if (!same_tx(&pending->tx, tx))
		pending->attempt = 0;
	else if (core->now < pending->retry_at)
		return false;
	action = core_add_action(out, ACTION_SUBMIT, tx->pad);
	if (action == NULL)
		return false;
	pending->tx = *tx;
	pending->tx.id = tx_id(core, tx, about, pending->attempt);
	pending->tx.valid_until = core->now + CORE_VALID_MS;
	pending->is_sent = true;
	pending->id_was_used = false;
	pending->retry_at = core->now + CORE_ASK_MS;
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
