/* controller/core/permit.c -- permits to move, and their proof.
 *
 * An aircraft may move on a clearance that this controller has signed itself.
 * Nothing moves before a certificate proves the block with the clearance. If
 * the receipt has come without one, guard.c withdraws the clearance.
 */
#include "permit.h"

#include <string.h>

#include "actions.h"
#include "query.h"

bool core_has_permit(const struct core_reservation *reservation)
{
	return reservation->permit.height != 0 &&
	       reservation->ledger.state == PERCH_CLEARED &&
	       reservation->permit.nonce == reservation->ledger.nonce;
}

/* Blocks, timetables and receipts arrive in any order. The height keeps an
 * older one from restoring the clearance. */
void core_withdraw(const struct core *core,
	struct core_reservation *reservation, uint64_t height)
{
	if (reservation == NULL || height <= core->read_height ||
		height < reservation->permit.height ||
		height < reservation->withdrawn_height)
		return;
	reservation->withdrawn_height = height;
	if (reservation->ledger.state == PERCH_CLEARED)
		reservation->ledger.state = PERCH_CONFIRMED;
}

void core_apply_clear(const struct core *core,
	struct core_reservation *reservation, const struct core_event *event)
{
	const struct perch_outcome *clearance = event->outcome;
	int pad = core_pad_named(core, clearance->pad);
	struct perch_reservation *r = &reservation->ledger;

	if (event->height <= reservation->withdrawn_height)
		return;
	r->state = PERCH_CLEARED;
	r->movement = clearance->movement;
	r->until = clearance->until;
	r->asked = 0;
	if (r->movement == PERCH_DEPARTURE)
		r->flags |= PERCH_UNREPORTED;

	/* The timetable may be from before the request. */
	if (r->nonce < clearance->nonce)
		r->nonce = clearance->nonce;
	memcpy(r->aircraft, clearance->aircraft, sizeof(r->aircraft));
	if (pad >= 0) {
		reservation->pad = (size_t)pad;
		memcpy(r->pad, clearance->pad, sizeof(r->pad));
	}
}

/* Take the permit from the transaction's receipt, not from the evaluator. */
void core_permit_clear(struct core *core, struct core_reservation *reservation,
	const struct core_event *event)
{
	const struct perch_outcome *clearance = event->outcome;
	int pad = core_pad_named(core, clearance->pad);

	if (clearance->until > reservation->cleared_until)
		reservation->cleared_until = clearance->until;
	reservation->unordered_since = 0;
	if (pad < 0 || event->height <= reservation->permit.height)
		return;
	reservation->permit = (struct permit){
		.nonce = clearance->nonce,
		.height = event->height,
		.is_certified = event->is_certified,
		.since = core->now,
		.from = clearance->from,
		.pad = (size_t)pad,
		.movement = {.is_arrival = clearance->movement == PERCH_ARRIVAL,
			.until = clearance->until - CORE_MARGIN_MS},
	};
	memcpy(reservation->permit.movement.aircraft, clearance->aircraft,
		sizeof(reservation->permit.movement.aircraft));
}

bool core_require_proof(
	struct core_reservation *reservation, struct core_actions *out)
{
	const struct permit *permit = &reservation->permit;

	if (core_has_permit(reservation) && !permit->is_certified)
		core_report_obstacle(
			reservation, permit->pad, OBSTACLE_UNPROVED, out);
	return core_has_permit(reservation) && permit->is_certified;
}
