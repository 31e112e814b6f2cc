/* calls/emergency.c -- declares an emergency.
 *
 * The ledger grants an emergency even if it gives the aircraft another pad than
 * the pilot has named, or opens no pad. So the result is checked.
 */
#include <string.h>

#include "calls/exchange.h"
#include "contract/refusal.h"

/* Return the time up to which the pilot can have seen closures. A slow clock
 * would insist on no recent closure, and a fast one on those that begin while
 * the emergency is on its way. */
static time_ms seen_until(const struct exchange *self)
{
	return self->ledger_time != 0 ? self->ledger_time : perch_now();
}

/* Name the present landing, so that the emergency undoes no later move if it is
 * late. The caller's copy may be older than its own last move. */
static bool add_present(struct exchange *self,
	struct perch_declare_emergency *op, struct sighting *present)
{
	const struct perch_reservation *landing = &present->reservation;

	if (!exchange_look(self, present))
		return false;
	op->version = landing->version;
	op->from_port = landing->port;
	op->from_pad = landing->pad;
	op->from_start = landing->start;
	return true;
}

/* The ledger has this aircraft on the ground. It takes the pilot's word for a
 * flight that is due, but only after a request to land. Send both, so that
 * neither counts alone. If the ledger does not take that word either, the first
 * refusal stays the error. */
static bool declare_unreported(
	struct exchange *self, const struct perch_declare_emergency *op)
{
	struct perch_reservation shown = {.id = *op->reservation};
	struct perch_error grounded = self->call->error;
	unsigned first = self->decisive;

	if (exchange_probe(self, &shown)) {
		struct perch_tx *tx = exchange_new_tx();
		enum perch_err err = perch_tx_request_clearance(
			tx, &(struct perch_request_clearance){&shown.id,
				    PERCH_ARRIVAL, shown.port, shown.pad,
				    shown.version});

		/* The request names the place, and may change the version. */
		if (err == PERCH_OK)
			err = perch_tx_declare_emergency(
				tx, &(struct perch_declare_emergency){&shown.id,
					    op->port, op->pad, op->insists});
		if (exchange_send(self, &tx, err, false))
			return true;
		if (self->call->error.kind != PERCH_REFUSED)
			return false;
	}
	self->call->error = grounded;
	self->decisive = first;
	return false;
}

/* No receipt shows that a pad stays closed. */
static bool stays_closed(struct exchange *self, const struct perch_id *landing)
{
	struct perch_reservation present;

	return self->is_final &&
	       exchange_read(self, landing, EXCHANGE_READ_MS, &present) &&
	       (present.flags & (PERCH_EMERGENCY | PERCH_INSISTS)) ==
		       PERCH_EMERGENCY;
}

static bool check_declared(struct exchange *self,
	const struct perch_reservation *landing, const struct perch_place *to,
	bool insists)
{
	if (strcmp(landing->port, to->port) != 0 ||
		strcmp(landing->pad, to->pad) != 0)
		return call_fail(self->call, PERCH_NOT_AS_DECLARED, "other_pad",
			"the emergency is for %s/%s", landing->port,
			landing->pad);
	if (insists && stays_closed(self, &landing->id))
		return call_fail(self->call, PERCH_NOT_AS_DECLARED,
			"pad_closed",
			"the pad stays closed: a closure has just begun");
	return true;
}

bool exchange_emergency(struct exchange *self,
	struct perch_reservation *landing, const struct perch_place *to,
	bool insists)
{
	struct sighting present = {.reservation.id = landing->id};
	struct perch_declare_emergency op = {&present.reservation.id};

	/* An emergency that names no pad moves nothing, so it reads nothing. */
	if (to != NULL) {
		op.port = to->port;
		op.pad = to->pad;
		if (!add_present(self, &op, &present))
			return false;
		op.insists = insists ? seen_until(self) : 0;
	}

	struct perch_tx *tx = exchange_new_tx();
	enum perch_err err = perch_tx_declare_emergency(tx, &op);
	if (!exchange_send(self, &tx, err, false) &&
		(exchange_refusal(self, REFUSAL_GROUNDED) == NULL ||
			!declare_unreported(self, &op)))
		return false;

	/* The caller may have named the take-off. */
	if (self->granted.has_reservation)
		landing->id = self->granted.reservation;
	landing->movement = PERCH_ARRIVAL;
	sighting_update(landing, &self->granted, PERCH_EMERGENCY);
	return to == NULL || check_declared(self, landing, to, insists);
}

bool perch_mayday(struct perch_call *call, const struct perch_reservation *seen,
	const struct perch_place *to, bool insists,
	struct perch_reservation *out)
{
	struct perch_reservation landing = *seen;
	bool is_as_declared = exchange_emergency(
		&(struct exchange){call}, &landing, to, insists);

	if (is_as_declared || call->error.kind == PERCH_NOT_AS_DECLARED)
		*out = landing;
	return is_as_declared;
}
